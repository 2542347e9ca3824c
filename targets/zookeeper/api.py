"""Sends the calls of api.json to ZooKeeper. Each call is the method of Calls with that name.

usage: api.py                    reads calls, and prints their outcomes
       api.py snapshot ADDRESS   fills the log, so that servers with frequent snapshots take one
"""
import json
import os
import sys
import time
from contextlib import suppress
from typing import Any, Optional

from kazoo import exceptions  # type: ignore[import]
from kazoo.handlers.threading import KazooTimeoutError  # type: ignore[import]
from kazoo.protocol import serialization  # type: ignore[import]
from kazoo.security import ACL, OPEN_ACL_UNSAFE, Id  # type: ignore[import]

from client import ANY, PATIENCE, Message, Nodes, fail, ok  # type: ignore[import]

SNAPSHOT_CHANGES = 62  # With a snapCount of 60, a server takes a snapshot within so many changes.
CONTAINER_FLAG = 4
REFUSALS = (exceptions.NoNodeError, exceptions.NodeExistsError, exceptions.NotEmptyError,
            exceptions.BadVersionError, exceptions.BadArgumentsError, exceptions.InvalidACLError)
Acl = Optional[list[Message]]


class CreateContainer(serialization.Create2):
    """A request that kazoo lacks."""

    type = 19


def acl_of(entries: Acl) -> Any:
    if entries is None:
        return OPEN_ACL_UNSAFE
    return [ACL(entry["perms"], Id(*entry["id"].split(":", 1))) for entry in entries]


def bytes_of(data: Optional[str]) -> Optional[bytes]:
    """ZooKeeper distinguishes a node without data from one with empty data."""
    return None if data is None else data.encode()


class Calls:
    def __init__(self, nodes: Nodes) -> None:
        self.nodes = nodes

    def _wait(self, pending: Any) -> Any:
        return pending.get(timeout=max(0, self.nodes.deadline - time.monotonic()))

    def create(self, path: str, data: Optional[str] = None, acl: Acl = None,
               **options: bool) -> Message:
        made = self.nodes.call("create", path, bytes_of(data), acl_of(acl), **options)
        return {"path": made[0] if options.get("include_data") else made}

    create_sequential = create

    def create_container(self, path: str, data: Optional[str] = None, acl: Acl = None) -> Message:
        pending = self.nodes.client.handler.async_result()
        request = CreateContainer(path, bytes_of(data), acl_of(acl), CONTAINER_FLAG)
        self.nodes.client._call(request, pending)
        return {"path": self._wait(pending)[0]}

    def set_data(self, path: str, data: Optional[str] = None, version: int = ANY) -> Message:
        return self.nodes.call("set", path, bytes_of(data), version)._asdict()

    def set_acl(self, path: str, acl: Acl, version: int = ANY) -> Message:
        return self.nodes.call("set_acls", path, acl_of(acl), version)._asdict()

    def delete(self, path: str, version: int = ANY) -> Message:
        self.nodes.call("delete", path, version)
        return {}

    def multi(self, steps: list[Message]) -> Message:
        together = self.nodes.client.transaction()
        for step in steps:
            path, data, version = step["path"], step.get("data", ""), step.get("version", ANY)
            if step["op"] == "create":
                together.create(path, data.encode(), acl_of(step.get("acl")),
                                sequence=step.get("sequence", False))
            elif step["op"] == "set_data":
                together.set_data(path, data.encode(), version)
            else:
                getattr(together, step["op"])(path, version)
        results = self._wait(together.commit_async())
        for result in results:
            if isinstance(result, Exception) and not isinstance(result, exceptions.RolledBackError):
                raise result
        return {"results": results}

    def set_quota(self, root: str, limits: str) -> Message:
        """Writes the same nodes as `setquota` of zkCli. The servers then keep the statistics."""
        self.nodes.call("get", root)
        folder = f"/zookeeper/quota{root}"
        try:
            self.create(f"{folder}/zookeeper_limits", limits, makepath=True)
        except exceptions.NodeExistsError:
            self.set_data(f"{folder}/zookeeper_limits", limits)
        with suppress(exceptions.NodeExistsError):
            self.create(f"{folder}/zookeeper_stats", "count=0,bytes=0")
        return {}

    def delete_quota(self, root: str) -> Message:
        folder = f"/zookeeper/quota{root}"
        for child in sorted(self.nodes.call("get_children", folder)):
            self.delete(f"{folder}/{child}")
        return self.delete(folder)

    def _walk(self, path: str) -> list[Message]:
        client = self.nodes.client
        pending = (client.get_async(path), client.get_acls_async(path),
                   client.get_children_async(path))
        # The limit counts for each node, so that a large tree does not time out.
        (data, stat), (acl, _), children = (each.get(timeout=PATIENCE) for each in pending)
        found = [{"path": path, "data": None if data is None else data.decode(),
                  "stat": stat._asdict(),
                  "acl": [{"perms": entry.perms, "id": ":".join(entry.id)} for entry in acl]}]
        for child in sorted(children):
            if child != "zookeeper":
                found += self._walk(f"{path.rstrip('/')}/{child}")
        return found

    def tree(self) -> list[Message]:
        return self._walk("/")

    def quotas(self) -> list[Message]:
        return self._walk("/zookeeper/quota")


def carry_out(calls: Calls, op: Message) -> Message:
    if not calls.nodes.begin():
        return fail("not-connected")
    try:
        return ok(getattr(calls, op["f"])(**(op.get("value") or {})))
    except REFUSALS as error:
        return {"type": "refused", "error": type(error).__name__}
    except KazooTimeoutError:
        return {"type": "info", "error": "timeout"}
    except exceptions.KazooException as error:
        return {"type": "info", "error": type(error).__name__}


def fill_log(address: str) -> None:
    """A refused write changes no node, but it is logged, and counts towards the next snapshot."""
    nodes = Nodes(address, "stale")
    if not nodes.begin():
        sys.exit(f"cannot connect to {address}")
    for pending in [nodes.client.delete_async("/missing") for _ in range(SNAPSHOT_CHANGES)]:
        with suppress(exceptions.NoNodeError):
            pending.get(timeout=PATIENCE)


def main() -> None:
    calls = Calls(Nodes(os.environ["FAULTLINE_ADDRESS"], "stale"))
    for line in sys.stdin:
        print(json.dumps(carry_out(calls, json.loads(line))), flush=True)


if __name__ == "__main__":
    if sys.argv[1:2] == ["snapshot"]:
        fill_log(sys.argv[2])
    else:
        main()

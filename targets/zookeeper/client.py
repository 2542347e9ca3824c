"""A client of ZooKeeper, by kazoo: reads ops, prints their outcomes."""
import json
import os
import sys
import time
from typing import Any, Optional

from kazoo.client import KazooClient  # type: ignore[import]
from kazoo.exceptions import (  # type: ignore[import]
    BadVersionError, KazooException, NodeExistsError, NoNodeError)
from kazoo.handlers.threading import KazooTimeoutError  # type: ignore[import]
from kazoo.protocol.states import ZnodeStat  # type: ignore[import]

PATIENCE = float(os.environ.get("FAULTLINE_TIMEOUT", 2))  # seconds for an op
SESSION = 4  # seconds after which the servers forget a silent client, and its locks
ANY = -1  # version
Message = dict[str, Any]


def ok(value: Any = None) -> Message:
    return {"type": "ok"} if value is None else {"type": "ok", "value": value}


def fail(error: str) -> Message:
    return {"type": "fail", "error": error}


class Nodes:
    """ZooKeeper's nodes, as far as they are needed: a path each, with data and a version."""

    def __init__(self, address: str, reads: str, size: str = "0") -> None:
        self.reads = reads
        self.size = int(size)  # Blanks make the data of each node so long.
        # With jitter, each delay is drawn from the one before, and so they dwindle to nothing.
        self.client = KazooClient(f"{address}:2181", timeout=SESSION, connection_retry={
            "max_tries": -1, "delay": 0.1, "backoff": 1.2, "max_delay": 1, "max_jitter": 0})
        self.client.start_async()
        self.deadline = 0.0  # of the op that is carried out

    def encode(self, value: Any) -> bytes:
        return json.dumps(value).ljust(self.size).encode()

    def call(self, name: str, *arguments: Any, **options: Any) -> Any:
        asked = getattr(self.client, f"{name}_async")(*arguments, **options)
        return asked.get(timeout=max(0, self.deadline - time.monotonic()))

    def begin(self) -> bool:
        """Whether an op can be carried out; kazoo may be about to connect again."""
        self.deadline = time.monotonic() + PATIENCE
        while not self.client.connected and time.monotonic() < self.deadline - PATIENCE / 2:
            time.sleep(0.02)
        return bool(self.client.connected)

    def read(self, name: str, path: str) -> Any:
        """Reads from the client's own node. Only a write before it makes the answer fresh."""
        if self.reads == "quorum":
            self.call("set", "/", b"")
        elif self.reads == "sync":
            self.call("sync", path)
        return self.call(name, path)

    def get(self, path: str) -> tuple[Any, Optional[int]]:
        """What it holds, and which version that is; None if there is no such node."""
        try:
            data, state = self.read("get", path)
            return json.loads(data), state.version
        except NoNodeError:
            return None, None

    def look(self, path: str) -> tuple[Any, Any]:
        """What it held, perhaps a while ago, and its state; None if there is no such node."""
        try:
            data, state = self.call("get", path)
            return json.loads(data), state
        except NoNodeError:
            return None, None

    def children(self, path: str) -> list[str]:
        try:
            return sorted(self.read("get_children", path))
        except NoNodeError:
            return []

    def children_unless_empty(self, path: str) -> list[str]:
        """Returns children that may be stale, but an empty list only if that is fresh."""
        children = self.children(path)
        if children or self.reads == "quorum":
            return children
        self.call("set", "/", b"")
        return self.children(path)

    def make(self, path: str, value: Any = None, **options: bool) -> Any:
        """Its path and its state. A sequence node gets a number of its own."""
        data = self.encode(value)
        return self.call("create", path, data, makepath=True, include_data=True, **options)

    def put(self, path: str, value: Any, version: Optional[int]) -> bool:
        """Replaces this version; False if it is not there, because somebody else was faster."""
        try:
            if version is None:
                self.make(path, value)
            else:
                self.call("set", path, self.encode(value), version)
            return True
        except (BadVersionError, NodeExistsError, NoNodeError):
            return False

    def commit(self, known: dict[str, Any], written: dict[str, Any]) -> Optional[list[Any]]:
        """Writes all if each node still has the known state; None: if there still is no node.

        Returns the states of the nodes that were replaced, or None if some node had changed."""
        together = self.client.transaction()
        for path, state in known.items():
            data = self.encode(written.get(path))
            if state is None:
                together.create(path, data)
                if path not in written:  # There is no check that a node does not exist.
                    together.delete(path)
            elif path in written:
                together.set_data(path, data, state.version)
            else:
                together.check(path, state.version)
        answers = together.commit_async().get(timeout=max(0, self.deadline - time.monotonic()))
        if any(isinstance(answer, Exception) for answer in answers):
            return None
        return [answer for answer in answers if isinstance(answer, ZnodeStat)]

    def remove(self, path: str) -> bool:
        try:
            self.call("delete", path)
            return True
        except NoNodeError:
            return False


class Objects:
    """What is done for the functions of each object."""

    def __init__(self, nodes: Nodes) -> None:
        self.nodes = nodes
        self.held: dict[str, Any] = {}  # locks, and the session in which they were taken

    def register(self, path: str, f: str, value: Any) -> Message:
        if f == "write":
            while not (self.nodes.put(path, value, ANY) or self.nodes.put(path, value, None)):
                pass
            return ok()
        found, version = self.nodes.get(path)
        if f == "read":
            return ok(found)
        if found != value[0]:
            return fail("mismatch")
        return ok() if self.nodes.put(path, value[1], version) else fail("conflict")

    def set(self, path: str, f: str, value: Any) -> Message:
        if f == "read":
            return ok([int(child) for child in self.nodes.children(path)])
        self.nodes.put(f"{path}/{value}", None, None)
        return ok()

    def counter(self, path: str, f: str, value: Any) -> Message:
        while True:
            found, version = self.nodes.get(path)
            if f == "read":
                return ok(found or 0)
            if self.nodes.put(path, (found or 0) + value, version):
                return ok()

    def queue(self, path: str, f: str, value: Any) -> Message:
        if f == "enqueue":
            self.nodes.make(f"{path}/", value, sequence=True)
            return ok()
        while children := self.nodes.children_unless_empty(path):
            for child in children:
                value, _ = self.nodes.get(f"{path}/{child}")
                if self.nodes.remove(f"{path}/{child}"):
                    return ok(value)
        return fail("empty")

    def ids(self, path: str, _: str, __: Any) -> Message:
        return ok(self.nodes.make(f"{path}/", sequence=True)[0].split("/")[-1])

    def txn(self, _: str, __: str, steps: Any) -> Message:
        """Reads all keys, and commits if none of them has changed.

        The revision of a value is the number of the transaction that wrote it (mzxid)."""
        held: dict[str, Any] = {}
        known: dict[str, Any] = {}
        written: dict[str, Any] = {}
        done: list[list[Any]] = []
        for f, key, value in steps:
            path = f"/txn-{key}"
            if path not in known:
                held[path], known[path] = self.nodes.look(path)
            if f == "r":
                revision = known[path].mzxid if known[path] and path not in written else None
                done.append([f, key, held[path], revision])
                continue
            held[path] = [*(held[path] or []), value] if f == "append" else value
            written[path] = held[path]
            done.append([f, key, value, None])
        replaced = self.nodes.commit(known, written)
        if replaced is None:
            return fail("conflict")
        for step in done:
            if step[0] != "r" and replaced:
                step[3] = replaced[0].mzxid
        return ok(done)

    def lock(self, path: str, f: str, _: Any) -> Message:
        """A node that ends with its session; the fencing token is the transaction that made it."""
        session = self.nodes.client.client_id
        if f == "acquire":
            try:
                _, made = self.nodes.make(path, ephemeral=True)
            except NodeExistsError:
                return fail("taken")
            self.held[path] = session
            return ok(made.czxid)
        held = path in self.held and self.held.pop(path) == session and self.nodes.remove(path)
        return ok() if held else fail("not-held")


def carry_out(objects: Objects, kind: str, op: Message) -> Message:
    if not objects.nodes.begin():
        return fail("not-connected")  # nothing was sent
    try:
        do = getattr(objects, kind)
        return dict(do(f"/{kind}/{op.get('key')}", op["f"], op.get("value")))
    except (KazooException, KazooTimeoutError) as error:
        unknown = "fail" if op["f"] == "read" else "info"  # a read changes nothing
        return {"type": unknown, "error": type(error).__name__}


def main() -> None:
    objects = Objects(Nodes(os.environ["FAULTLINE_ADDRESS"], *sys.argv[1:]))
    for line in sys.stdin:
        answer = carry_out(objects, os.environ["FAULTLINE_OBJECT"], json.loads(line))
        print(json.dumps(answer), flush=True)
        if answer["type"] == "info" and os.environ["FAULTLINE_OBJECT"] == "lock":
            # The session may hold the lock. A new program leaves it to expire.
            os.execv(sys.executable, [sys.executable, *sys.argv])


if __name__ == "__main__":
    main()

"""Changes which servers hold the streams. These peers are the members of a stream's Raft group.

usage: peers.py                           answers Faultline's questions about the members
       peers.py add|remove NODE ADDRESS

NATS chooses a new peer by itself, so an addition replaces that peer until it has chosen NODE.
"""
import json
import os
import sys
import time
from contextlib import suppress
from typing import Callable, Optional

from client import Connection, Message, Refused, own_streams  # type: ignore[import]

ADDRESSES = os.environ.get("FAULTLINE_ADDRESSES", "").split(",")
MAX_REPLICAS = 5
MAX_LOOKS = 15
SECONDS_BETWEEN_LOOKS = 0.2


class Peers:
    def __init__(self, connection: Connection, stream: str) -> None:
        self.connection, self.stream = connection, stream

    def _ask(self, what: str, body: Optional[Message] = None) -> Message:
        encoded = json.dumps(body).encode() if body else b""
        return self.connection.ask(f"$JS.API.STREAM.{what}.{self.stream}", encoded)

    def _info(self) -> Message:
        info = self._ask("INFO")
        if not info.get("cluster", {}).get("leader"):
            raise Refused(f"{self.stream} has no leader")
        return info

    def names(self) -> list[str]:
        """The leader comes first."""
        cluster = self._info()["cluster"]
        return [cluster["leader"], *(peer["name"] for peer in cluster.get("replicas") or [])]

    def _await(self, what: str, has_come: Callable[[list[str]], bool]) -> list[str]:
        """NATS answers a change as soon as it has proposed it. Returns the names."""
        for _ in range(MAX_LOOKS):
            with suppress(Refused):
                if has_come(names := self.names()):
                    return names
            time.sleep(SECONDS_BETWEEN_LOOKS)
        raise Refused(f"{self.stream} has not {what}")

    def _scale(self, replicas: int) -> list[str]:
        info = self._info()
        # NATS would drop those peers first, whichever were meant.
        if any(peer.get("offline") for peer in info["cluster"].get("replicas") or []):
            raise Refused("a peer is offline")
        answer = self._ask("UPDATE", info["config"] | {"num_replicas": replicas})
        if "error" in answer:
            raise Refused(answer["error"]["description"])
        return self._await(f"got {replicas} replicas", lambda names: len(names) == replicas)

    def _evict(self, node: str) -> list[str]:
        """A spare server takes the place. Without one, NATS answers with an error, but obeys."""
        self._ask("PEER.REMOVE", {"peer": node})
        return self._await(f"lost {node}", lambda names: node not in names)

    def remove(self, node: str) -> None:
        names = self.names()
        if node not in names:
            return
        if len(names) < 3:
            raise Refused("a stream with one replica has no Raft group")
        if names[0] == node:
            self._ask("LEADER.STEPDOWN")
            self._await("got another leader", lambda names: names[0] != node)
        if self._evict(node)[0] not in names:
            raise Refused("the spare server leads")
        self._scale(len(names) - 1)  # This keeps the leader and the oldest peers.

    def add(self, node: str) -> None:
        before = self.names()
        if node in before:
            return
        if self._info()["config"]["num_replicas"] > len(before):  # A removal was left half done.
            self._scale(len(before))
        names = self._scale(len(before) + 1)
        for _ in ADDRESSES:
            if node in names:
                return
            names = self._evict(min(set(names) - set(before), default=node))
        raise Refused(f"{self.stream} keeps choosing another peer")


def groups(connection: Connection) -> list[Peers]:
    """A larger cluster has spare servers by design, so it counts as having fixed members."""
    streams = own_streams(connection) if len(ADDRESSES) <= MAX_REPLICAS else []
    return [Peers(connection, name) for name in streams]


def members(connection: Connection) -> list[str]:
    """Returns the servers that hold all streams. Without a stream, these are all servers."""
    lists = [set(peers.names()) for peers in groups(connection)]
    return sorted(set.intersection(*lists)) if lists else ADDRESSES


def answer_questions() -> None:
    connection = Connection(os.environ["FAULTLINE_ADDRESS"])
    for _ in sys.stdin:
        try:
            answer = {"type": "ok", "value": members(connection)}
        except (Refused, OSError) as error:
            answer = {"type": "fail", "error": str(error)}
        print(json.dumps(answer), flush=True)


def change(what: str, node: str, address: str) -> None:
    try:
        found = groups(Connection(address))
        if not found:
            sys.exit("there is no stream whose peers could change")
        for peers in found:
            getattr(peers, what)(node)
    except (Refused, OSError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    os.environ["FAULTLINE_PROCESS"] = f"peers{os.getpid()}"
    if sys.argv[1:]:
        change(*sys.argv[1:])
    else:
        answer_questions()

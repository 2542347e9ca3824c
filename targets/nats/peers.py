"""Changes which servers hold the streams. These peers are the members of a stream's Raft group.

usage: peers.py                             answers Faultline's questions about the members
       peers.py add|remove|lead NODE ADDRESS

NATS chooses new peers and leaders by itself, so a change is repeated until it has chosen NODE.
"""
import json
import os
import sys
import time

from client import Connection, Message, Refused, own_streams  # type: ignore[import]

ADDRESSES = os.environ.get("FAULTLINE_ADDRESSES", "").split(",")
MAX_TRIES = 8
SETTLING_SECONDS = 0.2


class Peers:
    def __init__(self, connection: Connection, stream: str) -> None:
        self.connection, self.stream = connection, stream

    def _ask(self, what: str, body: Message) -> Message:
        encoded = json.dumps(body).encode() if body else b""
        return self.connection.ask(f"$JS.API.STREAM.{what}.{self.stream}", encoded)

    def _info(self) -> Message:
        info = self._ask("INFO", {})
        if not info.get("cluster", {}).get("leader"):
            raise Refused(f"{self.stream} has no leader")
        return info

    def names(self) -> list[str]:
        """The leader comes first."""
        cluster = self._info()["cluster"]
        return [cluster["leader"], *(peer["name"] for peer in cluster.get("replicas") or [])]

    def _settled_names(self) -> list[str]:
        for _ in range(MAX_TRIES):
            time.sleep(SETTLING_SECONDS)
            try:
                return self.names()
            except Refused:
                continue
        raise Refused(f"{self.stream} has no leader")

    def _scale(self, replicas: int) -> None:
        answer = self._ask("UPDATE", self._info()["config"] | {"num_replicas": replicas})
        if "error" in answer:
            raise Refused(answer["error"]["description"])

    def _step_down_until(self, is_wanted: set[str]) -> None:
        for _ in range(MAX_TRIES):
            if self._settled_names()[0] in is_wanted:
                return
            self._ask("LEADER.STEPDOWN", {})
        raise Refused(f"{self.stream} keeps choosing another leader")

    def lead(self, node: str) -> None:
        replicas = self._info()["cluster"].get("replicas") or []
        if any(peer["name"] == node and not peer["current"] for peer in replicas):
            raise Refused(f"{node} has not caught up")
        self._step_down_until({node})

    def remove(self, node: str) -> None:
        """NATS replaces the peer if a server is spare. Scaling down drops that latest peer."""
        self._step_down_until(set(self.names()) - {node})
        others = set(self.names()) - {node}
        if len(others) < 2:
            raise Refused("a stream with one replica has no Raft group")
        # If no server is spare, the answer is an error, although the peer is removed.
        self._ask("PEER.REMOVE", {"peer": node})
        self._scale(len(others))

    def add(self, node: str) -> None:
        before = set(self.names())
        if node in before:
            return
        if self._info()["config"]["num_replicas"] > len(before):  # A removal was left half done.
            self._scale(len(before))
        self._scale(len(before) + 1)
        for _ in range(MAX_TRIES):
            chosen = set(self._settled_names()) - before
            if node in chosen:
                return
            for other in chosen:
                self._ask("PEER.REMOVE", {"peer": other})
        raise Refused(f"{self.stream} keeps choosing another peer")


def groups(connection: Connection) -> list[Peers]:
    return [Peers(connection, name) for name in own_streams(connection)]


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

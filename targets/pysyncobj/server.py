"""Registers, sets, counters, queues, ids and locks, replicated by PySyncObj, a Raft library.

POST / takes an op, {"f": "write", "key": 0, "value": 3, "object": "register"}, and answers what the
client is to say of it. GET / says whether this node leads, and how far it is.
"""
import argparse
import json
import logging
import os
import threading
import zlib
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from queue import Empty, Queue
from typing import Any, Callable

from pysyncobj import (  # type: ignore[import]
    FAIL_REASON, SyncObj, SyncObjConf, SyncObjConsumer, replicated)

Message = dict[str, Any]
STATES = ("follower", "candidate", "leader")
PATIENCE = 1.5  # seconds to wait until the library says what became of an op
# Said before an op is in any log. After all other reasons it may have happened, or happen yet.
NEVER_LOGGED = {FAIL_REASON.QUEUE_FULL: "queue-full", FAIL_REASON.MISSING_LEADER: "no-leader"}


class Objects(SyncObjConsumer):  # type: ignore[misc]
    """What is replicated: every node carries out the same ops in the same order."""

    def __init__(self) -> None:
        super().__init__()  # what is set from here on goes into snapshots
        self.objects: dict[str, Any] = {}
        self.applied = 0
        self.digest = (0, 0)  # Other threads read the count and the checksum of the ops as one.

    @replicated  # type: ignore[misc]
    def apply(self, op: Message) -> Message:
        self.applied += 1
        self.digest = (self.applied, zlib.crc32(repr(op).encode(), self.digest[1]))
        return self.carry_out(op)

    def carry_out(self, op: Message) -> Message:
        carry_out: Callable[[str, str, Any], Message] = getattr(self, op["object"])
        return carry_out(f"{op['object']} {op.get('key')}", op["f"], op.get("value"))

    def register(self, name: str, f: str, value: Any) -> Message:
        found = self.objects.get(name)
        if f == "read":
            return ok(found)
        if f == "cas" and found != value[0]:
            return fail("mismatch")
        self.objects[name] = value[1] if f == "cas" else value
        return ok()

    def set(self, name: str, f: str, value: Any) -> Message:
        if f == "read":
            return ok(list(self.objects.get(name, [])))
        self.objects.setdefault(name, []).append(value)
        return ok()

    def counter(self, name: str, f: str, value: Any) -> Message:
        if f == "read":
            return ok(self.objects.get(name, 0))
        self.objects[name] = self.objects.get(name, 0) + value
        return ok()

    def queue(self, name: str, f: str, value: Any) -> Message:
        elements = self.objects.setdefault(name, [])
        if f == "enqueue":
            elements.append(value)
            return ok()
        return ok(elements.pop(0)) if elements else fail("empty")

    def ids(self, _: str, __: str, ___: Any) -> Message:
        return ok(self.applied)

    def lock(self, name: str, f: str, value: Any) -> Message:
        """Held by a process; the fencing token is the number of the op that took it."""
        if f == "acquire" and name not in self.objects:
            self.objects[name] = value
            return ok(self.applied)
        if f == "release" and self.objects.get(name) == value:
            del self.objects[name]
            return ok()
        return fail("taken" if f == "acquire" else "not-held")


def ok(value: Any = None) -> Message:
    return {"type": "ok"} if value is None else {"type": "ok", "value": value}


def fail(error: str) -> Message:
    return {"type": "fail", "error": error}


def outcome(result: Message, reason: int) -> Message:
    if reason == FAIL_REASON.SUCCESS:
        return result
    if reason in NEVER_LOGGED:
        return fail(NEVER_LOGGED[reason])
    return {"type": "info", "error": f"reason-{reason}"}


class Node:
    def __init__(self, name: str, address: str, peers: list[str], reads: str,
                 snapshots: int) -> None:
        self.name, self.reads = name, reads
        self.objects = Objects()
        self.raft: Any = None  # while it is made, its thread may call log_state already
        self.raft = SyncObj(address, peers, consumers=[self.objects], conf=SyncObjConf(
            bindAddress=address,
            journalFile="journal", fullDumpFile="dump",  # without them a kill takes everything
            appendEntriesUseBatch=False,  # an op is sent at once, not with the next heartbeat
            commandsWaitLeader=False,  # refused when nobody leads, not kept for later
            connectionRetryTime=0.5, leaderFallbackTimeout=3,  # not 5 and 30 s
            logCompactionMinEntries=snapshots,
            onStateChanged=self.log_state))

    def log_state(self, _: int, state: int) -> None:
        logging.info("%s in term %s", STATES[state], self.raft and self.raft.raftCurrentTerm)

    def status(self) -> Message:
        leader = self.name if self.raft._isLeader() else None
        return {"leader": leader, "term": self.raft.raftCurrentTerm, "digest": self.objects.digest}

    def carry_out(self, op: Message) -> Message:
        """By way of the log, reads too, unless they are to be local."""
        if op["f"] == "read" and self.reads == "local":
            return self.objects.carry_out(op)
        answers: Queue[Message] = Queue()
        self.objects.apply(op, callback=lambda *result: answers.put(outcome(*result)))
        try:
            return answers.get(timeout=PATIENCE)
        except Empty:
            return {"type": "info", "error": "timeout"}


class Handler(BaseHTTPRequestHandler):
    node: Node
    protocol_version = "HTTP/1.1"  # connections are kept
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        self.answer(self.node.status(), 200 if self.node.raft.isReady() else 503)

    def do_POST(self) -> None:
        op = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(self.node.carry_out(op))

    def answer(self, value: Message, status: int = 200) -> None:
        body = json.dumps(value).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def crash(error: threading.ExceptHookArgs) -> None:
    """Reports the exception and exits, since a node can do nothing without the library's thread."""
    threading.__excepthook__(error)  # type: ignore[attr-defined]
    os._exit(1)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--name", required=True)
    parser.add_argument("--address", required=True, help="of PySyncObj, with its port")
    parser.add_argument("--peers", required=True, help="the same of the other nodes, by comma")
    parser.add_argument("--port", type=int, required=True, help="for clients")
    parser.add_argument("--reads", choices=["log", "local"], default="log")
    parser.add_argument("--snapshots", type=int, default=5000, help="entries between two of them")
    options = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    peers = options.peers.split(",") if options.peers else []
    threading.excepthook = crash
    Handler.node = Node(options.name, options.address, peers, options.reads, options.snapshots)
    host = options.address.split(":")[0]
    ThreadingHTTPServer((host, options.port), Handler).serve_forever()


if __name__ == "__main__":
    main()

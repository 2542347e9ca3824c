"""Registers, sets, counters, queues, ids and locks, replicated by PySyncObj, a Raft library.

POST /register/0/write takes the op's value as JSON, and answers with its result. The status is 409
if the object has refused it, 503 if it is in no log, and 504 if its outcome is not known.
GET / says whether this node leads, and how far it is. The leader lists the members at GET /members,
and changes them at POST /members/ADDRESS/add or /remove. POST /compact/N compacts the log.
"""
import argparse
import json
import logging
import os
import socketserver
import threading
import zlib
from contextlib import suppress
from functools import partial
from queue import Empty, Queue
from typing import Any, Callable

from pysyncobj import (  # type: ignore[import]
    FAIL_REASON, SyncObj, SyncObjConf, SyncObjConsumer, replicated)

Message = dict[str, Any]
STATES = ("follower", "candidate", "leader")
PATIENCE = 1.5  # seconds to wait until the library says what became of an op
# Said before an op is in any log. After all other reasons it may have happened, or happen yet.
NEVER_LOGGED = (FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER)
Answer = tuple[int, Any]  # the status, and the body


class Objects(SyncObjConsumer):  # type: ignore[misc]
    """What is replicated: every node carries out the same ops in the same order."""

    def __init__(self) -> None:
        super().__init__()  # what is set from here on goes into snapshots
        self.objects: dict[str, Any] = {}
        self.applied = 0
        self.digest = (0, 0)  # Other threads read the count and the checksum of the ops as one.

    @replicated  # type: ignore[misc]
    def apply(self, op: Message) -> Answer:
        self.applied += 1
        self.digest = (self.applied, zlib.crc32(repr(op).encode(), self.digest[1]))
        return self.carry_out(op)

    def carry_out(self, op: Message) -> Answer:
        carry_out: Callable[[str, str, Any], Answer] = getattr(self, op["object"])
        return carry_out(f"{op['object']} {op.get('key')}", op["f"], op.get("value"))

    def register(self, name: str, f: str, value: Any) -> Answer:
        found = self.objects.get(name)
        if f == "read":
            return ok(found)
        if f == "cas" and found != value[0]:
            return fail("mismatch")
        self.objects[name] = value[1] if f == "cas" else value
        return ok()

    def set(self, name: str, f: str, value: Any) -> Answer:
        if f == "read":
            return ok(list(self.objects.get(name, [])))
        self.objects.setdefault(name, []).append(value)
        return ok()

    def counter(self, name: str, f: str, value: Any) -> Answer:
        if f == "read":
            return ok(self.objects.get(name, 0))
        self.objects[name] = self.objects.get(name, 0) + value
        return ok()

    def queue(self, name: str, f: str, value: Any) -> Answer:
        elements = self.objects.setdefault(name, [])
        if f == "enqueue":
            elements.append(value)
            return ok()
        return ok(elements.pop(0)) if elements else fail("empty")

    def ids(self, _: str, __: str, ___: Any) -> Answer:
        return ok(self.applied)

    def lock(self, name: str, f: str, value: Any) -> Answer:
        """Held by a process; the fencing token is the number of the op that took it."""
        if f == "acquire" and name not in self.objects:
            self.objects[name] = value
            return ok(self.applied)
        if f == "release" and self.objects.get(name) == value:
            del self.objects[name]
            return ok()
        return fail("taken" if f == "acquire" else "not-held")


def ok(value: Any = None) -> Answer:
    return 200, value


def fail(error: str) -> Answer:
    return 409, error


def await_outcome(start: Callable[..., None]) -> Answer:
    """Calls a function of the library, and waits for its callback."""
    results: Queue[tuple[Any, int]] = Queue()
    start(callback=lambda *result: results.put(result))
    try:
        result, reason = results.get(timeout=PATIENCE)
    except Empty:
        return 504, "timeout"
    if reason == FAIL_REASON.SUCCESS:
        return result or ok()
    return 503 if reason in NEVER_LOGGED else 504, f"reason-{reason}"


class Node:
    def __init__(self, name: str, address: str, peers: list[str], reads: str,
                 snapshots: int, batch: int) -> None:
        self.name, self.address, self.reads = name, address, reads
        self.log_size = 0
        self.objects = Objects()
        self.raft: Any = None  # while it is made, its thread may call log_state already
        self.raft = SyncObj(address, peers, consumers=[self.objects], conf=SyncObjConf(
            bindAddress=address,
            journalFile="journal", fullDumpFile="dump",  # without them a kill takes everything
            appendEntriesUseBatch=False,  # an op is sent at once, not with the next heartbeat
            commandsWaitLeader=False,  # refused when nobody leads, not kept for later
            connectionRetryTime=0.5, leaderFallbackTimeout=3,  # not 5 and 30 s
            logCompactionMinEntries=snapshots,
            appendEntriesBatchSizeBytes=batch, logCompactionBatchSize=batch,
            dynamicMembershipChange=True, onStateChanged=self.log_state))
        self.raft.addOnTickCallback(self.log_snapshot)

    def log_state(self, _: int, state: int) -> None:
        logging.info("%s in term %s", STATES[state], self.raft and self.raft.raftCurrentTerm)

    def log_snapshot(self) -> None:
        """The library has no callback for a snapshot, but trims its log after it has stored one."""
        size, self.log_size = self.log_size, self.raft._getRaftLogSize()
        if self.log_size < size and os.path.exists("dump"):
            logging.info("the log was trimmed after a snapshot")

    def status(self) -> Answer:
        leader = self.name if self.raft._isLeader() else None
        return 200 if self.raft.isReady() else 503, {
            "leader": leader, "term": self.raft.raftCurrentTerm, "digest": self.objects.digest}

    def compact(self, padding: int) -> Answer:
        """Appends so many reads to the log, and then takes a snapshot."""
        if padding and not self.raft._isLeader():
            return 503, "not the leader"
        for _ in range(padding):
            answer = await_outcome(partial(self.objects.apply, {"object": "set", "f": "read"}))
            if answer[0] != 200:
                return answer
        self.raft.forceLogCompaction()
        return ok()

    def answer(self, words: list[str], value: Any) -> Answer:
        """Every op goes through the log. So do reads, unless they are to be local."""
        if not words:
            return self.status()
        if words == ["members"]:
            members = [self.address, *sorted(node.id for node in self.raft.otherNodes)]
            return ok(members) if self.raft._isLeader() else (503, "not the leader")
        if words[0] == "compact":
            return self.compact(int(words[1]))
        kind, key, f = words
        if kind == "members":
            change = self.raft.addNodeToCluster if f == "add" else self.raft.removeNodeFromCluster
            return await_outcome(lambda callback: change(key, callback))
        op = {"object": kind, "key": key, "f": f, "value": value}
        if f == "read" and self.reads == "local":
            return self.objects.carry_out(op)
        return await_outcome(lambda callback: self.objects.apply(op, callback=callback))


class Handler(socketserver.StreamRequestHandler):
    """Speaks as much HTTP as Faultline and curl need. Loading http.server would take most of the
    time of a node's start."""
    node: Node
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with suppress(ConnectionError):
            while request := self.rfile.readline().split():
                length = 0
                while header := self.rfile.readline().strip().lower():
                    if header.startswith(b"content-length:"):
                        length = int(header.partition(b":")[2])
                words = [word for word in request[1].decode().split("/") if word]
                sent = json.loads(self.rfile.read(length) or "null")
                status, value = self.node.answer(words, sent)
                body = json.dumps(value).encode()
                self.wfile.write(b"HTTP/1.1 %d \r\nContent-Length: %d\r\n\r\n%s"
                                 % (status, len(body), body))


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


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
    parser.add_argument("--batch", type=int, default=65536, help="bytes that are sent at a time")
    options = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    peers = options.peers.split(",") if options.peers else []
    threading.excepthook = crash
    Handler.node = Node(options.name, options.address, peers, options.reads, options.snapshots,
                        options.batch)
    host = options.address.split(":")[0]
    Server((host, options.port), Handler).serve_forever()


if __name__ == "__main__":
    main()

"""A small replicated store: a primary copies all that it holds to its backups.

When it is silent, a majority elects another one, which has all that any majority had.
"""
import http.client
import json
import os
import random
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

Message = dict[str, Any]
HEARTBEAT = 0.1  # seconds between copies when nothing changes
PATIENCE = 0.3  # seconds to wait for an answer


class Node:
    def __init__(self, name: str, peers: list[str], reads: str) -> None:
        self.name, self.reads = name, reads
        self.changed = threading.Condition()  # its lock guards all that follows
        self.primary = ""
        self.heard = time.monotonic()  # when the primary was last heard
        self.round = 0  # of copies; and which one each backup has confirmed:
        self.confirmed = dict.fromkeys(peers, 0)
        # What outlives the process. A version is [term, round]: the greater one is the later one.
        self.kept: Message = {"term": 0, "vote": "", "version": [0, 0], "data": {}}
        if Path("store.json").exists():
            # The last process may have been killed before this file reached the disk.
            self.keep(**json.loads(Path("store.json").read_text()))

    def keep(self, **changes: Any) -> None:
        """Stores the changes. If that fails, it raises OSError, and they have not happened."""
        kept = self.kept | changes
        Path("store.new").write_text(json.dumps(kept))
        Path("store.new").replace("store.json")
        self.kept = kept

    def op(self, op: Message) -> Message:
        """Does what a client asks, and answers what the client is to say."""
        with self.changed:
            if self.primary != self.name:
                return {"type": "fail", "error": "not-primary"}
            f, key = op["f"], str(op.get("key"))
            value: Any = op.get("value")
            found = self.kept["data"].get(key)
            if f == "read" and (self.reads == "local" or self.majority_confirms()):
                return {"type": "ok", "value": found}
            changes = f == "write" or (f == "cas" and found == value[0])
            if changes:
                data = self.kept["data"] | {key: value if f == "write" else value[1]}
                self.keep(version=[self.kept["term"], self.round + 1], data=data)
            if f == "read" or not self.majority_confirms():
                return {"type": "info" if changes else "fail", "error": "no-majority"}
            return {"type": "ok"} if changes else {"type": "fail", "error": "mismatch"}

    def majority_confirms(self) -> bool:
        """Whether a majority has what this node has, and still takes it for the primary."""
        self.round += 1
        term, wanted, backups = self.kept["term"], self.round, self.confirmed
        self.changed.notify_all()
        return self.changed.wait_for(
            lambda: 2 * sum(last >= wanted for last in backups.values()) >= len(backups), PATIENCE
        ) and self.kept["term"] == term

    def copy_to(self, peer: str) -> None:
        """Sends a backup all that this node has, whenever this node is the primary."""
        while True:
            with self.changed:
                self.changed.wait_for(lambda: self.confirmed[peer] < self.round, HEARTBEAT)
                leads, current, copy = self.primary == self.name, self.round, self.kept
            if leads and ask(peer, "copy", copy):
                with self.changed:
                    self.confirmed[peer] = current
                    self.changed.notify_all()
            else:
                time.sleep(HEARTBEAT)

    def copy(self, sent: Message) -> bool:
        with self.changed:
            if sent["term"] < self.kept["term"]:
                return False
            self.primary, self.heard = sent["vote"], time.monotonic()  # it voted for itself
            if sent["version"] > self.kept["version"]:
                self.keep(**sent)
            return True

    def vote(self, sent: Message) -> bool:
        with self.changed:
            if sent["term"] <= self.kept["term"]:
                return False
            good = sent["version"] >= self.kept["version"]
            self.keep(term=sent["term"], vote=sent["vote"] if good else "")
            self.primary, self.heard = "", time.monotonic() if good else self.heard
            return good

    def watch(self) -> None:
        while True:
            time.sleep(random.uniform(1, 2) * PATIENCE)
            with suppress(OSError):  # The disk may work again next time.
                self.stand()

    def stand(self) -> None:
        """Stands for primary if there is none."""
        with self.changed:
            if self.primary == self.name or time.monotonic() < self.heard + PATIENCE:
                return
            self.keep(term=self.kept["term"] + 1, vote=self.name)
            mine = self.kept
        with ThreadPoolExecutor() as pool:
            votes = sum(pool.map(lambda peer: ask(peer, "vote", mine), self.confirmed))
        with self.changed:
            if 2 * votes >= len(self.confirmed) and self.kept["term"] == mine["term"]:
                self.keep(version=[mine["term"], self.round])  # later than any before
                self.primary = self.name
                print(f"{self.name} is the primary of term {mine['term']}", flush=True)


def sync(path: str) -> None:
    """Waits until a file or a folder is on the disk. The tutorial shows where this is needed."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def ask(peer: str, what: str, message: Message) -> bool:
    try:
        connection = http.client.HTTPConnection(peer, timeout=PATIENCE)
        connection.request("POST", "/" + what, json.dumps(message))
        return bool(json.load(connection.getresponse()))
    except (OSError, http.client.HTTPException, ValueError):
        return False


class Handler(BaseHTTPRequestHandler):
    node: Node

    def do_GET(self) -> None:  # /status
        self.answer({"primary": self.node.primary})

    def do_POST(self) -> None:
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(getattr(self.node, self.path[1:])(message))  # /op, /copy, /vote

    def answer(self, value: Any) -> None:
        with suppress(ConnectionError):  # whoever asked waits no longer
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(json.dumps(value).encode())


if __name__ == "__main__":
    me, address, port, others, mode = sys.argv[1:]
    node = Handler.node = Node(me, others.split(",") if others else [], mode)
    for backup in node.confirmed:
        threading.Thread(target=node.copy_to, args=[backup]).start()
    threading.Thread(target=node.watch).start()
    ThreadingHTTPServer((address, int(port)), Handler).serve_forever()

"""Carries out the operations of the workload `content`, for BitTorrent and for IPFS.

An item is a number that determines its bytes. The clients' shared directory takes the place of a
tracker: the file holders/ITEM/NODE says that the node has reported the item as complete, and has
the link by which others fetch it from there. A node is never asked to fetch such an item again,
since that would hide its loss.

Each result is a list of observations [node, item, state], which check.py judges.
"""
import fcntl
import json
import os
import random
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.client import HTTPException
from pathlib import Path
from typing import Any, Callable, Optional, Protocol

HOLDERS = Path("holders")
GATHERED = Path("gathered.json")
MAX_ITEM_BYTES = 64 * 1024  # An item has up to four pieces of 16 KiB.
MAX_STANDSTILL_S = 60
MAX_PARALLEL_REQUESTS = 32
PAUSE_S = 0.5  # This limits the number of items, whatever --rate says.
ERRORS = (OSError, HTTPException)
Observation = tuple[str, int, str]


class Peer(Protocol):
    """Speaks to one node. Each method raises one of ERRORS if it does not succeed in time."""

    def publish(self, item: int, data: bytes) -> str:
        """Returns a link to the node's copy once that is complete."""

    def fetch(self, link: str) -> str:
        """Downloads an item, and returns a link to the node's own copy once that is complete."""

    def read(self, link: str) -> Optional[bytes]:
        """Reads an item without the help of other nodes. Returns None if the node lacks it."""


def bytes_of(item: int) -> bytes:
    generator = random.Random(item)
    return generator.randbytes(generator.randint(16, MAX_ITEM_BYTES))


def write_atomically(path: Path, text: str) -> None:
    draft = Path(f"draft-{threading.get_native_id()}")
    draft.write_text(text)
    path.parent.mkdir(parents=True, exist_ok=True)
    draft.replace(path)


def published() -> list[int]:
    return sorted({int(file.parent.name) for file in HOLDERS.glob("*/*")})


class Node:
    def __init__(self, name: str, peer: Peer) -> None:
        self.name = name
        self.peer = peer

    def link_file(self, item: int) -> Path:
        return HOLDERS / str(item) / self.name

    def holds(self, item: int) -> bool:
        return self.link_file(item).exists()

    def record(self, item: int, link: str) -> Observation:
        write_atomically(self.link_file(item), link)
        return self.name, item, "complete"

    def publish(self, item: int) -> Observation:
        return self.record(item, self.peer.publish(item, bytes_of(item)))

    def fetch(self, item: int) -> Observation:
        sources = sorted(file for file in (HOLDERS / str(item)).iterdir() if file.name != self.name)
        return self.record(item, self.peer.fetch(random.choice(sources).read_text()))

    def read(self, item: int) -> Observation:
        data = self.peer.read(self.link_file(item).read_text())
        state = "lost" if data is None else "intact" if data == bytes_of(item) else "wrong"
        return self.name, item, state

    def fetch_and_read(self, item: int) -> Observation:
        try:
            if not self.holds(item):
                self.fetch(item)
            return self.read(item)
        except ERRORS as error:
            print(f"gather: item {item} on {self.name}: {error}", file=sys.stderr)
            return self.name, item, "unreadable" if self.holds(item) else "undelivered"


def gather(nodes: dict[str, Node]) -> Optional[list[Observation]]:
    """Takes one step towards every node having fetched and read every item.

    Returns None if more steps are needed. Returns the observations when all copies are intact, one
    is lost or wrong, or there has been no progress for MAX_STANDSTILL_S.
    """
    last_progress, earlier = json.loads(GATHERED.read_text()) if GATHERED.exists() else (None, [])
    states = {(name, item): state for name, item, state in earlier}
    pending = [(name, item) for item in published() for name in nodes
               if states.get((name, item)) != "intact"]
    batch = random.sample(pending, min(len(pending), MAX_PARALLEL_REQUESTS))
    with ThreadPoolExecutor(MAX_PARALLEL_REQUESTS) as pool:
        found = list(pool.map(lambda copy: nodes[copy[0]].fetch_and_read(copy[1])[2], batch))
    if last_progress is None or "intact" in found:
        last_progress = time.monotonic()
    states.update(zip(batch, found))
    observations = [(name, item, state) for (name, item), state in sorted(states.items())]
    write_atomically(GATHERED, json.dumps([last_progress, observations]))
    is_over = (found.count("intact") == len(pending) or {"lost", "wrong"} & set(states.values())
               or time.monotonic() > last_progress + MAX_STANDSTILL_S)
    return observations if is_over else None


def carry_out(nodes: dict[str, Node], op: dict[str, Any]) -> dict[str, Any]:
    if op["f"] == "publish":
        return {"type": "ok", "value": [nodes[os.environ["FAULTLINE_NODE"]].publish(op["value"])]}
    if op["f"] == "gather":
        with open("gather.lock", "w") as lock, suppress(BlockingIOError):
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)  # Clients take turns.
            if (observations := gather(nodes)) is not None:
                return {"type": "ok", "value": observations}
        return {"type": "fail", "error": "still-gathering"}
    reads = op["f"] == "verify"
    generator = random.Random(op["value"])
    # With a choice among all nodes, most fetches would wait for the one that is down.
    some = generator.sample(list(nodes.values()), min(2, len(nodes)))
    choices = [(node, item) for item in published() for node in some if node.holds(item) == reads]
    if not choices:
        return {"type": "fail", "error": "no-item"}
    node, item = generator.choice(choices)
    return {"type": "ok", "value": [node.read(item) if reads else node.fetch(item)]}


def serve(peer_at: Callable[[str], Peer]) -> None:
    """Reads one operation from each line of the standard input, and prints its outcome."""
    nodes = {f"n{number}": Node(f"n{number}", peer_at(address))
             for number, address in enumerate(os.environ["FAULTLINE_ADDRESSES"].split(","), 1)}
    for op in map(json.loads, sys.stdin):
        time.sleep(PAUSE_S)
        try:
            answer = carry_out(nodes, op)
        except ERRORS as error:
            print(f"{op['f']}: {error}", file=sys.stderr)
            changes = op["f"] in ("publish", "fetch")
            answer = {"type": "info" if changes else "fail", "error": type(error).__name__}
        print(json.dumps(answer), flush=True)

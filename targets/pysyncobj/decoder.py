"""Decodes the messages of PySyncObj for the check `protocol`.

For each line of input, which has the bytes of one write, it prints the list of the messages that
those bytes complete. docs/protocols.md has both formats. On the wire, a message is a length and a
compressed pickle.
"""
import binascii
import codecs
import collections
import io
import json
import pickle
import struct
import sys
import zlib
from collections.abc import Container, Iterator

LENGTH = struct.Struct("i")
CHANGE_OF_MEMBERS = b"\x02"  # This is the first byte of such a command.
ANY_INDEX = range(sys.maxsize)


class PlainUnpickler(pickle.Unpickler):
    """Loads plain values only, so that a node cannot make the decoder run code."""

    def find_class(self, module: str, name: str) -> object:
        # Version 2 of the format builds bytes by these calls.
        if (module, name) == ("_codecs", "encode"):
            return lambda text, _encoding: codecs.latin_1_encode(text)[0]
        if (module, name) == ("__builtin__", "bytes"):
            return lambda: b""
        raise pickle.UnpicklingError(f"{module}.{name} is not a plain value")


def neutral_entry(command: bytes, index: int, term: int) -> dict:
    entry = {"index": index, "term": term, "command": zlib.crc32(command)}
    return entry | {"type": "members"} if command.startswith(CHANGE_OF_MEMBERS) else entry


class Stream:
    """Holds what one node sends on one connection."""

    def __init__(self) -> None:
        self.unread = bytearray()
        self.large_entry = b""
        # Each request that may still succeed has its term here, and the `next_node_idx` that the
        # reply to it can have.
        self.requests: collections.deque[tuple[int, Container[int]]] = collections.deque()

    def frames(self, data: bytes) -> Iterator[bytearray]:
        self.unread += data
        while len(self.unread) >= LENGTH.size:
            end = LENGTH.size + max(0, LENGTH.unpack_from(self.unread)[0])
            if len(self.unread) < end:
                return
            frame = self.unread[LENGTH.size:end]
            del self.unread[:end]
            yield frame

    def read_request(self, message: dict) -> dict:
        """Reads an `append_entries`, which may also be a part of a snapshot or of a large entry."""
        term = message["term"]
        common = {"term": term, "commit": message["commit_index"]}
        if message.get("serialized") is not None:
            _data, _is_first, is_last = message["serialized"]
            if is_last:
                self.requests.append((term, ANY_INDEX))
            return {"kind": "snapshot"} | common
        part = message.get("transmission")
        if part is not None:
            self.large_entry = (b"" if part == "start" else self.large_entry) + message["data"]
        previous = message.get("prevLogIdx")
        if previous is None or part in ("start", "process"):
            return {"kind": "heartbeat"} | common
        entries = message["entries"] if part is None else [
            PlainUnpickler(io.BytesIO(self.large_entry)).load()]
        last = previous + len(entries)
        # Release 0.3.11 answers entries with the last index, and not with the next one.
        self.requests.append((term, (last, last + 1) if entries else (last + 1,)))
        return {"kind": "append", "prev_log_index": previous,
                "prev_log_term": message["prevLogTerm"],
                "entries": [neutral_entry(*entry) for entry in entries]} | common

    def term_of_success(self, next_index: int) -> int | None:
        """Returns the term of the request that a success answers, or None if it is not certain.

        Replies have no term. They keep the order of the requests, but some requests get none. So a
        reply is to the first request that fits it, or to a later one.
        """
        while self.requests:
            term, next_indexes = self.requests.popleft()
            if next_index in next_indexes:
                return term if not self.requests or self.requests[-1][0] == term else None
        return None


def neutral_form(message: dict, stream: Stream, opposite: Stream) -> dict:
    kind = message["type"]
    if kind == "append_entries":
        return stream.read_request(message)
    if kind == "next_node_idx" and message["success"]:
        next_index = message["next_node_idx"]
        reply = {"kind": "append-reply", "ok": True, "match_index": next_index - 1}
        term = opposite.term_of_success(next_index)
        return reply if term is None else reply | {"term": term}
    if kind == "next_node_idx":
        return {"kind": "append-reply", "ok": False}
    if kind == "request_vote":
        return {"kind": "vote"} | {
            name: message[name] for name in ("term", "last_log_index", "last_log_term")}
    if kind == "response_vote":  # A node that refuses its vote sends nothing.
        return {"kind": "vote-reply", "term": message["term"], "ok": True}
    return {"kind": kind}


def main() -> None:
    streams: dict[tuple[int, str], Stream] = collections.defaultdict(Stream)
    for write in map(json.loads, sys.stdin):
        stream, opposite = (streams[write["connection"], write[end]] for end in ("from", "to"))
        messages = []
        for frame in stream.frames(binascii.a2b_base64(write["bytes"])):
            message = PlainUnpickler(io.BytesIO(zlib.decompress(frame))).load()
            if isinstance(message, dict):  # A connection begins with the sender's address.
                messages.append(neutral_form(message, stream, opposite))
        print(json.dumps(messages), flush=True)


if __name__ == "__main__":
    main()

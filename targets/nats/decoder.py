"""Decodes the Raft messages of NATS for the check `protocol`.

For each line of input, which has the bytes of one write, it prints the list of the messages that
those bytes complete. docs/reference/protocols.md has both formats. Servers publish Raft's messages
on their routes, under the subjects $NRG.*. The README says how these messages are interpreted.
"""
import binascii
import collections
import dataclasses
import itertools
import json
import re
import struct
import sys
import zlib
from collections.abc import Callable, Iterator

# A route that serves only one account leaves out the account's name.
RAFT_HEADER = re.compile(rb"RMSG (?:\S+ )??(\$NRG\.(\w+)\.(\S+)) (?:(\S+) )?\d+")
WITH_PAYLOAD = (b"RMSG ", b"HMSG ", b"LMSG ", b"MSG ", b"PUB ", b"HPUB ")
IN_MEMORY = re.compile(r"[SC]-R\d+M-")  # Such a group loses its log at each restart, by design.

APPEND = struct.Struct("<8xQQQQH")  # term, commit, previous term, previous index, count of items
ITEM = struct.Struct("<IB")  # length including the type, type
APPEND_REPLY = struct.Struct("<QQ8xB")  # term, index, success
VOTE = struct.Struct("<QQQ8x")  # term, last term, last index
VOTE_REPLY = struct.Struct("<Q8xB")  # term, flags
PEER_STATE, ADD_PEER, REMOVE_PEER, SNAPSHOT = 2, 3, 4, 6  # These are types of items.

Position = tuple[int, int]  # the term and the index of an entry


@dataclasses.dataclass(slots=True)
class Offer:
    """The requests in which a leader has named one position to one follower."""

    term: int | None  # It is None if the requests were of several terms.
    connection: int
    id: str | None  # The first request has this id. It is None if a reply may be to another one.


@dataclasses.dataclass
class Link:
    """What one node has sent to another one, as a candidate or leader of a group."""

    term: int = 0  # of the latest append that was not part of a catch-up
    asked_in: set[int] = dataclasses.field(default_factory=set)  # the terms of its vote requests
    offers: dict[Position, Offer] = dataclasses.field(default_factory=dict)

    def offer(self, position: Position, new: Offer) -> bool:
        """Notes a request, and returns whether it is the first one that names the position."""
        known = self.offers.setdefault(position, new)
        if known.term != new.term:
            known.term = None
        if known.term is None or known.connection != new.connection:
            known.id = None
        return known is new


@dataclasses.dataclass(slots=True)
class Write:
    connection: int
    sender: str
    receiver: str


# A reader returns a message, and the reader for what is sent to that message's inbox.
Reader = Callable[[str, Write, bytearray], tuple]


def publications(unread: bytearray) -> Iterator[tuple[re.Match, bytearray]]:
    """Removes all complete messages from a stream, and yields the header and payload of Raft's."""
    if unread.startswith(b"\xff"):
        sys.exit("a route is compressed; set `compression: off` in the block `cluster`")
    start = 0
    while (line_end := unread.find(b"\r\n", start)) >= 0:
        end = line_end + 2
        if unread.startswith(WITH_PAYLOAD, start):
            line = bytes(unread[start:line_end])
            end += int(line.rpartition(b" ")[2]) + 2
            if end > len(unread):
                break
            if header := RAFT_HEADER.fullmatch(line):
                yield header, unread[line_end + 2:end - 2]
        start = end
    del unread[:start]


def read_items(payload: bytearray, count: int) -> tuple[list[int], int]:
    """Returns the types of the items of an append, and the offset at which the items end."""
    types, end = [], APPEND.size
    for _ in range(count):
        length, item_type = ITEM.unpack_from(payload, end)
        types.append(item_type)
        end += 4 + length
    return types, end


def read_varint(data: bytearray) -> int:
    number = 0
    for place, byte in enumerate(data):
        number |= (byte & 0x7f) << 7 * place
        if byte < 0x80:
            break
    return number


class Decoder:
    def __init__(self) -> None:
        self.unread: dict[tuple[int, str], bytearray] = collections.defaultdict(bytearray)
        # A reply names no group, so this has the group and the reader for each inbox of a node.
        self.inboxes: dict[tuple[str, bytes], tuple[str, Reader]] = {}
        self.links: dict[tuple[str, str, str], Link] = collections.defaultdict(Link)
        self.latest_led: dict[tuple[str, str], int] = collections.defaultdict(int)
        self.ids = map("a{}".format, itertools.count())

    def decode(self, write: Write, data: bytes) -> list[dict]:
        """Returns the neutral form of the messages that `data` completes."""
        unread = self.unread[write.connection, write.sender]
        unread += data
        messages = []
        for header, payload in publications(unread):
            subject, verb, name, inbox = header.groups()
            if verb in (b"AE", b"V"):
                group = name.decode()
                read: Reader = self.read_append
                if verb == b"V":
                    read = self.read_vote
                if IN_MEMORY.match(group):
                    continue
            # No leader relies on the replies on $NRG.CP, which only pace a catch-up.
            elif verb in (b"R", b"CR") and (write.receiver, subject) in self.inboxes:
                group, read = self.inboxes[write.receiver, subject]
            else:
                continue
            message, read_reply = read(group, write, payload)
            message["group"] = group
            messages.append(message)
            if inbox:
                self.inboxes[write.sender, inbox] = group, read_reply
        return messages

    def read_vote(self, group: str, write: Write, payload: bytearray) -> tuple:
        term, last_term, last_index = VOTE.unpack(payload)
        self.links[group, write.sender, write.receiver].asked_in.add(term)
        return {"kind": "vote", "id": f"{group} {term}", "term": term, "last_log_term": last_term,
                "last_log_index": last_index}, self.read_vote_reply

    def read_vote_reply(self, group: str, write: Write, payload: bytearray) -> tuple:
        voter_term, flags = VOTE_REPLY.unpack(payload)
        if not flags & 1:
            return {"kind": "vote-reply", "term": voter_term, "ok": False}, None
        # In release 2.9.10, a yes has the term that the voter was in before the request.
        message = {"kind": "vote-reply", "ok": True}
        terms = [term for term in self.links[group, write.receiver, write.sender].asked_in
                 if term >= voter_term]
        if len(terms) == 1:
            message |= {"term": terms[0], "id": f"{group} {terms[0]}"}
        return message, None

    def read_catch_up(self, group: str, write: Write, payload: bytearray) -> tuple:
        return self.read_append(group, write, payload, is_catch_up=True)

    def read_append(self, group: str, write: Write, payload: bytearray,
                    is_catch_up: bool = False) -> tuple:
        """Reads an append. All of its items together are one entry of the log."""
        entry_term, commit, previous_term, previous, count = APPEND.unpack_from(payload)
        types, end = read_items(payload, count)
        link = self.links[group, write.sender, write.receiver]
        term = certain_term = entry_term
        is_snapshot = is_catch_up and types == [SNAPSHOT, PEER_STATE]
        if not is_catch_up:
            link.term = term
            self.latest_led[group, write.sender] = max(self.latest_led[group, write.sender], term)
        elif not is_snapshot:
            # A catch-up repeats stored appends, with the terms of their authors. Later releases add
            # the sender's term. In earlier ones, it is that of the sender's latest other append.
            term = certain_term = read_varint(payload[end:])
            if not term:
                term = link.term
                certain_term = term if term == self.latest_led[group, write.sender] else None
        link.offer((previous_term, previous), Offer(certain_term, write.connection, None))
        if is_snapshot:
            return {"kind": "snapshot", "term": term, "last_included_term": previous_term,
                    "last_included_index": previous, "done": True}, self.read_append_reply
        message = {"kind": "append", "term": term, "commit": commit, "entries": [],
                   "prev_log_term": previous_term, "prev_log_index": previous}
        if types:
            entry = {"index": previous + 1, "term": entry_term,
                     "command": zlib.crc32(payload[APPEND.size:end]),
                     "type": "members" if ADD_PEER in types or REMOVE_PEER in types else "normal"}
            message["entries"].append(entry)
            offer = Offer(certain_term, write.connection, next(self.ids))
            if link.offer((entry_term, previous + 1), offer) and offer.id:
                message["id"] = offer.id
        return message, self.read_append_reply

    def read_append_reply(self, group: str, write: Write, payload: bytearray) -> tuple:
        """Reads a reply, whose term is mostly that of an entry, and not the current one."""
        if len(payload) == APPEND_REPLY.size - 1:
            return {"kind": "ask-for-snapshot"}, self.read_catch_up
        entry_term, index, is_ok = APPEND_REPLY.unpack(payload)
        message = {"kind": "append-reply", "ok": is_ok == 1}
        if message["ok"]:
            message["match_index"] = index
            offer = self.links[group, write.receiver, write.sender].offers.get((entry_term, index))
            if offer and offer.term:
                message["term"] = offer.term
            if offer and offer.id:
                message["id"], offer.id = offer.id, None
        return message, self.read_catch_up


def main() -> None:
    decoder = Decoder()
    for line in map(json.loads, sys.stdin):
        write = Write(line["connection"], line["from"], line["to"])
        messages = decoder.decode(write, binascii.a2b_base64(line["bytes"]))
        print(json.dumps(messages) if messages else "[]", flush=True)


if __name__ == "__main__":
    main()

"""A client of NATS JetStream: one op a line on stdin, its outcome on stdout.

A search starts this program many times, so it loads as few modules as it can.
"""
from __future__ import annotations

import binascii
import json
import os
import socket
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Optional

PATIENCE = 2  # seconds to wait for an answer
MOST_POLLED = 20  # messages that one poll returns
NO_MESSAGE = 10037  # error codes of JetStream
NO_STREAM = 10059
# The subject's last message has another number, or the cluster is just storing another one.
WRONG_SEQUENCE = (10071, 10164)
RETURNING = ("read", "send", "poll")  # the functions that have a result
READING = ("read", "assign", "poll")  # the functions that have changed nothing if no answer comes
Message = dict[str, "Any"]


class Refused(Exception):
    """The server said no, or was not asked: nothing was changed."""


class Connection:
    """Speaks the protocol of NATS: lines of text, answers to a subject of our own."""

    def __init__(self, address: str, message_size: int = 0) -> None:
        self.address = address
        # This follows each stored message. NATS would compress blanks in its Raft log.
        self.padding = b""
        if message_size:
            import random
            self.padding = b" " + random.Random(0).randbytes(message_size)
        self.socket: Optional[socket.socket] = None
        self.number = 0

    def open(self) -> None:
        try:
            self.socket = socket.create_connection((self.address, 4222), PATIENCE)
        except OSError as error:
            raise Refused("refused") from error
        self.lines = self.socket.makefile("rb")
        self.inbox = f"_INBOX.{os.environ['FAULTLINE_PROCESS']}.{id(self)}"
        options = {"verbose": False, "headers": True, "no_responders": True}
        self.socket.sendall(b"CONNECT %s\r\nSUB %s.* 1\r\n"
                            % (json.dumps(options).encode(), self.inbox.encode()))

    def ask(self, subject: str, body: bytes = b"", headers: str = "") -> Message:
        if self.socket is None:
            self.open()
        assert self.socket is not None
        self.number += 1
        reply = f"{self.inbox}.{self.number}"
        head = f"NATS/1.0\r\n{headers}\r\n".encode() if headers else b""
        line = (f"HPUB {subject} {reply} {len(head)} {len(head) + len(body)}" if headers
                else f"PUB {subject} {reply} {len(body)}")
        try:
            self.socket.sendall(line.encode() + b"\r\n" + head + body + b"\r\n")
            return self.answer(reply)
        except OSError:
            self.socket = None
            raise

    def receive(self) -> tuple[list[bytes], bytes]:
        """Returns the words of the next message's first line, and its headers and body."""
        while True:
            words = self.lines.readline().split()
            if not words:
                raise ConnectionError("closed")
            if words[0] == b"PING" and self.socket is not None:
                self.socket.sendall(b"PONG\r\n")
            if words[0] in (b"MSG", b"HMSG"):
                return words, self.lines.read(int(words[-1]) + 2)[:-2]

    def answer(self, reply: str) -> Message:
        while True:
            words, bytes_ = self.receive()
            if words[1].decode() != reply:
                continue
            if words[0] == b"HMSG":  # a status alone: 503, nobody answers to that subject
                raise Refused("no-responders")
            return dict(json.loads(bytes_ or b"{}"))  # An ack is confirmed without a body.


def own_streams(connection: Connection) -> list[str]:
    """Returns the streams of this client that exist. The workload `api` has others."""
    answer = connection.ask("$JS.API.STREAM.NAMES")
    if "error" in answer:
        raise Refused(answer["error"]["description"])
    return [name for name in answer.get("streams") or []
            if name in ("sets", "registers", "logs", "committed")]


class Stream:
    """Messages that the cluster keeps: all of them, or the last of each subject."""

    def __init__(self, connection: Connection, name: str, **options: Any) -> None:
        self.connection, self.name = connection, name
        self.options = options
        self.is_there = False

    def make(self) -> None:
        """Creates the stream only if it is missing. Each creation is an entry in the log of the
        cluster's metadata, and so many of them would hide a server that forgets the last one."""
        if not self.is_there:
            listed = self.connection.ask("$JS.API.STREAM.NAMES")
            self.is_there = self.name in (listed.get("streams") or [])
        if self.is_there:
            return
        nodes = len(os.environ["FAULTLINE_ADDRESSES"].split(","))
        config = {"name": self.name, "subjects": [f"{self.name}.>"], "storage": "file",
                  "num_replicas": min(nodes, 5), "retention": "limits", "discard": "old",
                  **self.options}
        made = self.connection.ask(f"$JS.API.STREAM.CREATE.{self.name}",
                                   json.dumps(config).encode())
        if "error" in made:
            raise Refused("no-stream")
        self.is_there = True

    def publish(self, subject: str, body: str, after: Optional[int] = None) -> int:
        """Returns the number of the message. With `after` it is stored only if that is the number
        of the subject's last message."""
        self.make()
        headers = "" if after is None else f"Nats-Expected-Last-Subject-Sequence: {after}\r\n"
        padded = body.encode() + self.connection.padding
        told = self.connection.ask(f"{self.name}.{subject}", padded, headers)
        if "error" in told:
            if told["error"].get("err_code") not in WRONG_SEQUENCE:
                raise ConnectionError(told["error"].get("description", "error"))
            raise Refused("conflict")  # Another message came first, perhaps with the same value.
        return int(told["seq"])

    def request(self, what: str, body: Message) -> Message:
        self.make()
        told = self.connection.ask(f"$JS.API.STREAM.{what}.{self.name}", json.dumps(body).encode())
        # A lost stream is made again, so that later reads show what was lost with it.
        self.is_there = told.get("error", {}).get("err_code") != NO_STREAM
        return told

    def get(self, **which: Any) -> tuple[int, Optional[int]]:
        """Returns the number of a message and the integer in it, or 0 and None if there is none."""
        told = self.request("MSG.GET", which)
        if "error" not in told:
            message = told["message"]
            return message["seq"], int(binascii.a2b_base64(message["data"]).partition(b" ")[0])
        if told["error"].get("err_code") != NO_MESSAGE:
            raise Refused("error")
        return 0, None

    def last(self, subject: str) -> tuple[int, Optional[int]]:
        return self.get(last_by_subj=f"{self.name}.{subject}")


class Client:
    def __init__(self, address: str, message_size: int) -> None:
        connection = Connection(address, message_size)
        self.sets = Stream(connection, "sets")
        self.registers = Stream(connection, "registers", max_msgs_per_subject=1)
        self.logs = Stream(connection, "logs")
        self.committed = Stream(connection, "committed", max_msgs_per_subject=1)
        self.places: dict[int, int] = {}  # by log: the offset that this client polled last

    def set(self, key: str, f: str, value: Any) -> Any:
        """An element is a subject: one answer names them all."""
        if f == "add":
            return self.sets.publish(f"{key}.{value}", "")
        told = self.sets.request("INFO", {"subjects_filter": f"sets.{key}.>"})
        if "error" in told:
            raise Refused("error")
        # While the stream has no leader, any replica answers with what it has so far.
        if not told.get("cluster", {}).get("leader"):
            raise Refused("no-leader")
        subjects = told["state"].get("subjects") or {}
        return [int(subject.rsplit(".", 1)[1]) for subject in subjects]

    def register(self, key: str, f: str, value: Any) -> Any:
        if f == "write":
            return self.registers.publish(key, str(value))
        number, found = self.registers.last(key)
        if f == "read":
            return found
        if found != value[0]:
            raise Refused("mismatch")
        return self.registers.publish(key, str(value[1]), number)

    def log(self, key: str, f: str, value: Any) -> Any:
        """A log is a subject, and the offset of a message is its number in the stream."""
        if f == "send":
            return [self.logs.publish(key, str(value)), value]
        if f == "poll":
            return self.poll()
        self.places = {log: 0 if f == "rewind" else self.place(log) for log in value}
        return None

    def place(self, log: int) -> int:
        return self.places[log] if log in self.places else self.committed.last(str(log))[1] or 0

    def poll(self) -> list[Any]:
        """The client moves on only when all is read, so that a poll which fails skips nothing."""
        polled: dict[int, list[list[int]]] = {}
        for log, offset in self.places.items():
            while sum(map(len, polled.values())) < MOST_POLLED:
                offset, message = self.logs.get(seq=offset + 1, next_by_subj=f"logs.{log}")
                if message is None:
                    break
                polled.setdefault(log, []).append([offset, message])
        self.places |= {log: entries[-1][0] for log, entries in polled.items()}
        try:
            for log in polled:
                self.committed.publish(str(log), str(self.places[log]))
        except (Refused, OSError):
            pass  # Another client then gets these messages again.
        return list(polled.items())

    def carry_out(self, op: Message) -> Message:
        do = getattr(self, os.environ["FAULTLINE_OBJECT"])
        try:
            value = do(str(op.get("key")), op["f"], op.get("value"))
            return {"type": "ok", "value": value} if op["f"] in RETURNING else {"type": "ok"}
        except Refused as error:
            return {"type": "fail", "error": str(error)}
        except OSError as error:
            if op["f"] not in READING:
                self.places = {}  # After an info, this program goes on as another process.
            return {"type": "fail" if op["f"] in READING else "info", "error": type(error).__name__}


def main() -> None:
    client = Client(os.environ["FAULTLINE_ADDRESS"], int(sys.argv[1]) if sys.argv[1:] else 0)
    for line in sys.stdin:
        print(json.dumps(client.carry_out(json.loads(line))), flush=True)


if __name__ == "__main__":
    main()

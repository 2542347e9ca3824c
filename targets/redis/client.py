"""A client of Redis that asks the sentinels for the master: reads ops, prints their outcomes."""
import json
import os
import socket
import sys
from contextlib import suppress
from typing import Any, Optional

PATIENCE = 1  # seconds to wait for an answer
REPLICATION = 500  # milliseconds to wait until replicas have a write
Message = dict[str, Any]

CAS = """if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
         redis.call('set', KEYS[1], ARGV[2]) return 1"""
ACQUIRE = """if not redis.call('set', KEYS[1], ARGV[1], 'nx') then return nil end
             return redis.call('incr', KEYS[2])"""  # the fencing token
RELEASE = """if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
             return redis.call('del', KEYS[1])"""

# Carries out the steps of a transaction, each two arguments, and returns what each read or wrote.
TRANSACTION = """local done = {}
for i, key in ipairs(KEYS) do
  local f, value = ARGV[2 * i - 1], ARGV[2 * i]
  if f == 'append' then redis.call('rpush', key, value)
  elseif f == 'w' then redis.call('set', key, value)
  elseif redis.call('type', key).ok == 'list' then value = redis.call('lrange', key, 0, -1)
  else value = redis.call('get', key) end
  done[i] = value
end
return done"""


class Refused(Exception):
    """Redis said no: nothing was changed."""


class Connection:
    """Speaks RESP, the protocol of Redis and its sentinels. Made when it is needed."""

    def __init__(self, address: str, port: int) -> None:
        self.place = address, port
        self.socket: Optional[socket.socket] = None

    def call(self, *words: Any) -> Any:
        try:
            if self.socket is None:
                self.socket = socket.create_connection(self.place, PATIENCE)
                self.replies = self.socket.makefile("rb")
        except OSError as error:
            raise Refused("refused") from error  # nothing was sent
        parts = [str(word).encode() for word in words]
        strings = b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        try:
            self.socket.sendall(b"*%d\r\n%s" % (len(parts), strings))
            return self.reply()
        except OSError:
            self.socket = None
            raise

    def reply(self) -> Any:
        line = self.replies.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("closed")
        kind, text = line[:1], line[1:-2].decode()
        if kind == b"-":
            raise Refused(text.split()[0].lower())
        if kind == b"+":
            return text
        if kind == b":":
            return int(text)
        if int(text) < 0:
            return None
        if kind == b"*":
            return [self.reply() for _ in range(int(text))]
        data = self.replies.read(int(text) + 2)
        if len(data) < int(text) + 2:
            raise ConnectionError("closed")
        return data[:-2].decode()


def ok(value: Any = None) -> Message:
    return {"type": "ok"} if value is None else {"type": "ok", "value": value}


def fail(error: str) -> Message:
    return {"type": "fail", "error": error}


class Objects:
    """What is done for the functions of each object."""

    def __init__(self, redis: Connection, process: str, places: dict[int, int]) -> None:
        self.call, self.process = redis.call, process
        self.places = places  # by log: the offset that this client polled last

    def register(self, key: str, f: str, value: Any) -> Message:
        if f == "read":
            found = self.call("GET", key)
            return ok(found and int(found))
        if f == "cas":
            return ok() if self.call("EVAL", CAS, 1, key, *value) else fail("mismatch")
        self.call("SET", key, value)
        return ok()

    def set(self, key: str, f: str, value: Any) -> Message:
        if f == "read":
            return ok([int(element) for element in self.call("SMEMBERS", key)])
        self.call("SADD", key, value)
        return ok()

    def counter(self, key: str, f: str, value: Any) -> Message:
        if f == "read":
            return ok(int(self.call("GET", key) or 0))
        self.call("INCRBY", key, value)
        return ok()

    def queue(self, key: str, f: str, value: Any) -> Message:
        if f == "enqueue":
            self.call("RPUSH", key, value)
            return ok()
        found = self.call("LPOP", key)
        return ok(int(found)) if found else fail("empty")

    def ids(self, key: str, _: str, __: Any) -> Message:
        return ok(self.call("INCR", key))

    def lock(self, key: str, f: str, _: Any) -> Message:
        if f == "acquire":
            token = self.call("EVAL", ACQUIRE, 2, key, f"{key}:token", self.process)
            return ok(token) if token else fail("taken")
        return ok() if self.call("EVAL", RELEASE, 1, key, self.process) else fail("not-held")

    def log(self, key: str, f: str, value: Any) -> Message:
        """A stream whose entries are 0-1, 0-2, ...: the second number is the offset."""
        if f == "send":
            entry = self.call("XADD", key, "0-*", "message", value)
            return ok([int(entry.split("-")[1]), value])
        if f == "poll":
            return ok(self.poll())
        places = {log: 0 if f == "rewind" else self.places.get(log, self.committed(log))
                  for log in value}
        self.places.clear()
        self.places.update(places)
        return ok()

    def committed(self, log: int) -> int:
        return int(self.call("HGET", "committed", log) or 0)

    def poll(self) -> list[Any]:
        polled: list[Any] = []
        for log, place in self.places.items():
            found = self.call("XRANGE", f"log:{log}", f"(0-{place}", "+", "COUNT", 20)
            entries = [[int(entry.split("-")[1]), int(fields[1])] for entry, fields in found]
            if entries:
                polled.append([log, entries])
        self.places |= {log: entries[-1][0] for log, entries in polled}
        # The client has moved on, so the poll stands even if a former master refuses the commit.
        with suppress(Refused, OSError):
            for log, _ in polled:
                self.call("HSET", "committed", log, self.places[log])
        return polled

    def txn(self, _: str, __: str, steps: Any) -> Message:
        words = [word for f, _, value in steps for word in (f, "" if value is None else value)]
        keys = [f"txn:{key}" for _, key, _ in steps]
        found = self.call("EVAL", TRANSACTION, len(keys), *keys, *words)
        values = [[int(item) for item in value] if isinstance(value, list) else value and int(value)
                  for value in found]
        return ok([[f, key, value] for (f, key, _), value in zip(steps, values)])


class Client:
    def __init__(self, acks: str) -> None:
        self.object, self.process = os.environ["FAULTLINE_OBJECT"], os.environ["FAULTLINE_PROCESS"]
        own = os.environ["FAULTLINE_ADDRESS"]
        self.nodes = os.environ["FAULTLINE_ADDRESSES"].split(",")
        self.nodes.sort(key=lambda address: address != own)  # its own node first
        self.acks = len(self.nodes) // 2 if acks == "majority" else 0  # besides the master's
        self.connections: dict[tuple[str, int], Connection] = {}
        self.places: dict[int, int] = {}

    def connection(self, address: str, port: int) -> Connection:
        return self.connections.setdefault((address, port), Connection(address, port))

    def master(self) -> Connection:
        """By the first sentinel that answers. Asked before each op, as masters come and go."""
        for node in self.nodes:
            try:
                sentinel = self.connection(node, 26379)
                address, port = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main")
                return self.connection(address, int(port))
            except (OSError, Refused):
                continue
        raise Refused("no-sentinel")

    def carry_out(self, op: Message) -> Message:
        changes = op["f"] != "read"
        try:
            master = self.master()
            do = getattr(Objects(master, self.process, self.places), self.object)
            answer: Message = do(f"{self.object}:{op.get('key')}", op["f"], op.get("value"))
            if answer["type"] == "ok" and changes and self.acks and not self.is_replicated(master):
                return {"type": "info", "error": "not-replicated"}
            return answer
        except Refused as error:
            return fail(str(error))
        except OSError as error:
            return {"type": "info" if changes else "fail", "error": type(error).__name__}

    def is_replicated(self, master: Connection) -> bool:
        try:
            return bool(master.call("WAIT", self.acks, REPLICATION) >= self.acks)
        except Refused:  # the master has the write, but is no master any more
            return False


def main() -> None:
    client = Client(sys.argv[1])
    for line in sys.stdin:
        print(json.dumps(client.carry_out(json.loads(line))), flush=True)


if __name__ == "__main__":
    main()

"""A client of PostgreSQL, by psycopg2: reads transactions, prints their outcomes."""
import json
import os
import select
import sys
import time
from typing import Any

import psycopg2  # type: ignore[import]
from psycopg2 import errors, extensions

ADDRESS = os.environ["FAULTLINE_ADDRESS"]
PRIMARY = os.environ["FAULTLINE_ADDRESSES"].split(",")[0]  # all others are hot standbys
PATIENCE = float(os.environ.get("FAULTLINE_TIMEOUT", 2)) * 0.9  # seconds for an op
LEVELS = {
    "serializable": extensions.ISOLATION_LEVEL_SERIALIZABLE,
    "repeatable-read": extensions.ISOLATION_LEVEL_REPEATABLE_READ,
    "read-committed": extensions.ISOLATION_LEVEL_READ_COMMITTED,
}
# A key holds an integer that is written, or a list that is appended to.
READ = "SELECT value, elements, xmin::text::bigint FROM {table} WHERE {condition}"
CHANGES = {"append": ("elements", "ARRAY[%(value)s]", "kept.elements || %(value)s::bigint"),
           "w": ("value", "%(value)s", "%(value)s")}  # the column, its first value, and its next
INSERT = "INSERT INTO {table} AS kept (key, {column}) VALUES (%(key)s, {first})"
UPSERT = INSERT + " ON CONFLICT (key) DO UPDATE SET {column} = {next}"
UPDATE = "UPDATE {table} AS kept SET {column} = {next} WHERE {condition}"
# Each way to find a row takes other predicate locks. It has a condition, and the plans to turn off.
SCANS: dict[str, tuple[str, list[str]]] = {
    "btree": ("key = %(key)s", []),
    "bitmap": ("key = %(key)s", ["indexscan", "seqscan"]),
    "hash": ("-key = -(%(key)s)", ["seqscan"]),
    "gin": ("ARRAY[key] @> ARRAY[%(key)s::bigint]", ["seqscan"])}
KEYS_PER_TABLE = 4  # So many keys in a row share a table, so that new keys meet empty tables.
Message = dict[str, Any]


class TooLate(Exception):
    """The server did not answer in time."""


class Client:
    def __init__(self, level: str, commits: str, scans: str = "btree", tables: str = "1",
                 writes: str = "upsert") -> None:
        self.condition, plans = SCANS[scans]
        self.tables = int(tables)
        self.statements = [UPSERT] if writes == "upsert" else [UPDATE, INSERT]
        self.level = LEVELS[level]
        waits = int(os.environ["FAULTLINE_PROCESS"]) % 2 == 0
        commit = "on" if commits == "alike" else "remote_apply" if waits else "off"
        self.options = [f"-c synchronous_commit={commit}", *(f"-c enable_{p}=off" for p in plans)]
        self.connections: dict[str, Any] = {}  # by address
        self.deadline = 0.0
        extensions.set_wait_callback(self.wait)

    def wait(self, connection: Any) -> None:
        """Whenever psycopg2 has to wait for the server."""
        while (state := connection.poll()) != extensions.POLL_OK:
            readable = [connection] if state == extensions.POLL_READ else []
            writable = [connection] if state == extensions.POLL_WRITE else []
            left = max(0, self.deadline - time.monotonic())
            if not any(select.select(readable, writable, [], left)):
                raise TooLate()

    def connect(self, address: str) -> Any:
        if address not in self.connections:
            connection = psycopg2.connect(host=address, dbname="test", user="tester",
                                          options=" ".join(self.options))
            self.connections[address] = connection
            connection.set_session(isolation_level=self.level)
        return self.connections[address]

    def forget(self, address: str) -> None:
        if address in self.connections:
            self.connections.pop(address).close()

    def roll_back(self, address: str) -> None:
        """If the server does not answer, closing the connection rolls back, too."""
        try:
            if address in self.connections:
                self.connections[address].rollback()
        except (psycopg2.Error, TooLate):
            self.forget(address)

    def server_for(self, steps: list[list[Any]]) -> str:
        """A standby takes only what writes nothing, and nothing that is serializable."""
        only_reads = all(f == "r" for f, _, _ in steps)
        is_serializable = self.level == extensions.ISOLATION_LEVEL_SERIALIZABLE
        return ADDRESS if only_reads and not is_serializable else PRIMARY

    def step(self, cursor: Any, f: str, key: int, value: Any) -> list[Any]:
        """The step with what it read, and the number of the transaction that wrote that.

        Who writes a row has a higher number than who wrote it before, since its snapshot, which is
        older than its number, must have that row. At read committed there is no such rule."""
        names = {"table": f"keys{key // KEYS_PER_TABLE % self.tables or ''}",
                 "condition": self.condition}
        if f != "r":
            names |= dict(zip(("column", "first", "next"), CHANGES[f]))
            for statement in self.statements:
                cursor.execute(statement.format_map(names) + " RETURNING xmin::text::bigint",
                               {"key": key, "value": value})
                if cursor.rowcount > 0:
                    break
            revision = cursor.fetchone()[0]
        else:
            cursor.execute(READ.format_map(names), {"key": key})
            written, elements, revision = cursor.fetchone() or (None, None, None)
            value = elements if written is None else written
        is_ordered = self.level != extensions.ISOLATION_LEVEL_READ_COMMITTED
        return [f, key, value, revision if is_ordered else None]

    def transact(self, steps: list[list[Any]]) -> Message:
        """What was not committed did not happen; who did not hear of a commit does not know."""
        self.deadline = time.monotonic() + PATIENCE
        commits = False
        address = self.server_for(steps)
        try:
            connection = self.connect(address)
            with connection.cursor() as cursor:
                done = [self.step(cursor, f, key, value) for f, key, value in steps]
            commits = True
            connection.commit()
            return {"type": "ok", "value": done}
        except (errors.SerializationFailure, errors.DeadlockDetected, errors.UniqueViolation):
            self.roll_back(address)
            return {"type": "fail", "error": "conflict"}
        except (psycopg2.Error, TooLate) as error:
            if address not in self.connections and not isinstance(error, TooLate):
                time.sleep(0.1)  # During recovery, each refused connection costs a fork.
            self.forget(address)
            why = str(error).strip().split("\n")[0] or "timeout"
            return {"type": "info" if commits else "fail", "error": why}


def main() -> None:
    client = Client(*sys.argv[1:])
    for line in sys.stdin:
        print(json.dumps(client.transact(json.loads(line)["value"])), flush=True)


if __name__ == "__main__":
    main()

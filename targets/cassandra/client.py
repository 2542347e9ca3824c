"""A client of Cassandra. usage: client.py READS WRITES | client.py setup ADDRESS NODES"""
import json
import os
import sys
import time
from functools import cache
from typing import Any

from cassandra import ConsistencyLevel, Unavailable  # type: ignore[import]
from cassandra import cluster, policies, query

TIMEOUT = float(os.environ.get("FAULTLINE_TIMEOUT", 3)) * 0.8
TABLES = ["registers (key bigint PRIMARY KEY, value bigint)",
          "elements (key bigint, element bigint, PRIMARY KEY (key, element))",
          "counters (key bigint PRIMARY KEY, value counter)"]


class Refused(Exception):
    """The operation had no effect."""


@cache
def connect() -> Any:
    """Returns a session that asks only the client's own node, and never repeats a statement."""
    node = [os.environ["FAULTLINE_ADDRESS"]]
    profile = cluster.ExecutionProfile(policies.WhiteListRoundRobinPolicy(node),
                                       policies.FallthroughRetryPolicy())
    try:
        session = cluster.Cluster(
            node, protocol_version=4, connect_timeout=TIMEOUT, schema_metadata_enabled=False,
            reconnection_policy=policies.ConstantReconnectionPolicy(0.5, max_attempts=None),
            execution_profiles={cluster.EXEC_PROFILE_DEFAULT: profile}).connect()
    except cluster.NoHostAvailable as error:
        raise Refused("not-connected") from error
    session.use_client_timestamp = False  # Clients share a clock, which would hide the nodes' skew.
    return session


def ask(cql: str, level: str, conditional: bool = False, timeout: float = TIMEOUT) -> Any:
    statement = query.SimpleStatement(cql, None, ConsistencyLevel.name_to_value[level.upper()])
    request = connect().execute_async(statement, timeout=timeout)
    try:
        return request.result()
    except (Unavailable, cluster.NoHostAvailable) as error:
        if not request.attempted_hosts:
            raise Refused("not-connected") from error
        # A transaction may be accepted in its SERIAL phase, and then lack the nodes to commit it.
        if isinstance(error, Unavailable) and (
                not conditional or error.consistency == ConsistencyLevel.SERIAL):
            raise Refused("unavailable") from error
        raise


def knows_ring(nodes: int) -> bool:
    return sum(bool(p.tokens) for p in ask("SELECT tokens FROM system.peers", "one")) >= nodes - 1


def carry_out(kind: str, f: str, key: int, value: Any, reads: str, writes: str) -> Any:
    plain = {"lwt": "quorum", "serial": "quorum"}  # Sets and counters have no transactions.
    if f == "ready":
        ask("SELECT value FROM faultline.counters WHERE key = 0", "one")  # the last of TABLES
        if not knows_ring(len(os.environ["FAULTLINE_ADDRESSES"].split(","))):
            raise Refused("the node does not know all other nodes yet")
        return True
    if f == "read" and kind == "set":
        rows = ask(f"SELECT element FROM faultline.elements WHERE key = {key}", reads)
        return [row.element for row in rows]
    if f == "read":
        level, unset = (plain.get(reads, reads), 0) if kind == "counter" else (reads, None)
        row = ask(f"SELECT value FROM faultline.{kind}s WHERE key = {key}", level).one()
        return row.value if row else unset
    old, new = value if f == "cas" else (None, value)
    cql = {"set": f"INSERT INTO faultline.elements (key, element) VALUES ({key}, {new})",
           "counter": f"UPDATE faultline.counters SET value = value + {new} WHERE key = {key}",
           "register": f"UPDATE faultline.registers SET value = {new} WHERE key = {key}"}[kind]
    if f == "cas" or (f == "write" and writes == "lwt"):
        condition = f"= {old}" if f == "cas" else f"!= {-2**63}"  # No client writes that value.
        if not ask(f"{cql} IF value {condition}", "quorum", conditional=True).was_applied:
            raise Refused("mismatch")
    else:
        ask(cql, plain.get(writes, writes))
    return value


if sys.argv[1] == "setup":
    os.environ["FAULTLINE_ADDRESS"] = sys.argv[2]
    while not knows_ring(int(sys.argv[3])):
        time.sleep(0.5)
    ask("CREATE KEYSPACE IF NOT EXISTS faultline WITH replication = "
        f"{{'class': 'SimpleStrategy', 'replication_factor': {sys.argv[3]}}}", "one", timeout=60)
    for table in TABLES:
        ask(f"CREATE TABLE IF NOT EXISTS faultline.{table}", "one", timeout=60)
    sys.exit()

for op in map(json.loads, sys.stdin):
    try:
        answer = {"type": "ok", "value": carry_out(
            os.environ["FAULTLINE_OBJECT"], op["f"], op.get("key"), op.get("value"), *sys.argv[1:])}
    except Refused as error:
        answer = {"type": "fail", "error": str(error)}
    except Exception as error:  # The errors of the driver have no common base class.
        outcome = "fail" if op["f"] in ("read", "ready") else "info"
        answer = {"type": outcome, "error": type(error).__name__}
    print(json.dumps(answer), flush=True)

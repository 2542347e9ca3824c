"""A client of MongoDB, with PyMongo and its retries: reads operations, prints their outcomes."""
import json
import os
import sys
from typing import Any

import pymongo  # type: ignore[import]
from pymongo import errors, monitoring, read_concern

W, READS, WRITES, ROUTE = sys.argv[1:]
NOT_WRITABLE_PRIMARY = 10107


class Attempts(monitoring.CommandListener):
    """Counts the commands that may have had an effect. After retries, an error does not show it."""
    open = 0

    def started(self, event: Any) -> None:
        self.open += self.commits(event)

    def succeeded(self, event: Any) -> None:
        pass

    def failed(self, event: Any) -> None:
        # An error of the write concern has a code too, but no "ok": the command has been run.
        refused = event.failure.get("ok") == 0 and event.failure.get("code") == NOT_WRITABLE_PRIMARY
        self.open -= self.commits(event) and refused

    def commits(self, event: Any) -> bool:
        return event.command_name in ("findAndModify", "commitTransaction")


attempts = Attempts()
mongo = pymongo.MongoClient(
    os.environ["FAULTLINE_ADDRESS" if ROUTE == "own" else "FAULTLINE_ADDRESSES"].split(","),
    directConnection=ROUTE == "own", w=int(W) if W.isdigit() else W, readConcernLevel=READS,
    connectTimeoutMS=1000, heartbeatFrequencyMS=500, event_listeners=[attempts])
keys = mongo.test.keys


def transact(steps: list[list[Any]]) -> list[list[Any]]:
    with mongo.start_session() as s, s.start_transaction(read_concern.ReadConcern("snapshot")):
        for step in steps:
            f, key, value = step
            if f == "r":
                step[2] = (keys.find_one({"_id": key}, session=s) or {}).get("v")
            else:
                keys.update_one({"_id": key}, {"$push": {"v": value}}, upsert=True, session=s)
    return steps


def invoke(f: str, key: Any, value: Any) -> dict[str, Any]:
    if f == "txn":
        return {"type": "ok", "value": transact(value)}
    if f == "read":
        empty: Any = [] if os.environ["FAULTLINE_OBJECT"] == "set" else None
        return {"type": "ok", "value": (keys.find_one({"_id": key}) or {}).get("v", empty)}
    if f == "cas":
        change = {"v": {"$cond": [{"$eq": ["$v", value[0]]}, value[1], "$v"]}}
    elif f == "add":
        change = {"v": {"$concatArrays": [{"$ifNull": ["$v", []]}, [value]]}}
    else:
        change = {"v": value}
    if WRITES == "counted":
        change["writes"] = {"$sum": ["$writes", 1]}
    before = keys.find_one_and_update({"_id": key}, [{"$set": change}], upsert=True) or {}
    matches = f != "cas" or before.get("v") == value[0]
    return {"type": "ok"} if matches else {"type": "fail", "error": "mismatch"}


for line in sys.stdin:
    op, attempts.open = json.loads(line), 0
    try:
        with pymongo.timeout(float(os.environ["FAULTLINE_TIMEOUT"]) * 0.9):
            answer = invoke(op["f"], op.get("key"), op.get("value"))
    except errors.PyMongoError as error:
        why = dict(getattr(error, "details", None) or {}).get("codeName", type(error).__name__)
        answer = {"type": "info" if attempts.open else "fail", "error": why}
    print(json.dumps(answer), flush=True)

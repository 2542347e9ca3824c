"""Sets up the replica set, changes its primary and voters, and answers questions about a node."""
import json
import os
import sys
import time
from contextlib import suppress
from typing import Any

from pymongo import MongoClient, WriteConcern, errors  # type: ignore[import]


def setup(addresses: str, election_ms: str, chaining: str) -> None:
    """Makes the first node the primary, and waits until all nodes have the collection."""
    members = [{"_id": i, "host": host} for i, host in enumerate(addresses.split(","))]
    node = MongoClient(addresses.split(",")[0], directConnection=True)
    if "setName" not in node.admin.command("hello"):
        node.admin.command("replSetInitiate", {"_id": "rs", "members": members, "settings": {
            "electionTimeoutMillis": int(election_ms), "heartbeatIntervalMillis": 250,
            "catchUpTimeoutMillis": 500, "chainingAllowed": chaining == "true"}})
    while not node.is_primary:
        with suppress(errors.OperationFailure):  # the others cannot vote yet
            node.admin.command("replSetStepUp")
        time.sleep(0.25)
    everywhere = node.test.keys.with_options(write_concern=WriteConcern(len(members)))
    everywhere.replace_one({"_id": "setup"}, {}, upsert=True)


def ask(node: Any, question: str) -> Any:
    if question == "contents":
        return node.test.command("dbHash")["collections"]
    if question == "members":
        members = node.admin.command("replSetGetConfig")["config"]["members"]
        return [member["host"] for member in members if member["votes"]]
    hello = node.admin.command("hello")
    if question == "ready" and not ("primary" in hello and (node.is_primary or hello["secondary"])):
        raise errors.PyMongoError("it is neither the primary nor a secondary that knows one")
    return hello.get("primary")


def answer() -> None:
    node = MongoClient(os.environ["FAULTLINE_ADDRESS"], directConnection=True,
                       timeoutMS=float(os.environ["FAULTLINE_TIMEOUT"]) * 900)
    for line in sys.stdin:
        try:
            print(json.dumps({"type": "ok", "value": ask(node, json.loads(line)["f"])}), flush=True)
        except errors.PyMongoError as error:
            print(json.dumps({"type": "fail", "error": str(error)}), flush=True)


def step_down(address: str) -> None:
    node = MongoClient(address, directConnection=True, timeoutMS=3000)
    node.admin.command("replSetStepDown", 2, secondaryCatchUpPeriodSecs=1)


def set_votes(addresses: str, address: str, votes: str) -> None:
    """Asks the first node that takes itself for the primary, even if that one is cut off."""
    for host in addresses.split(","):
        node = MongoClient(host, directConnection=True, timeoutMS=1500)
        with suppress(errors.ConnectionFailure):
            if node.is_primary:
                break
    config = node.admin.command("replSetGetConfig")["config"]
    for member in config["members"]:
        if member["host"].startswith(f"{address}:"):
            member["votes"] = member["priority"] = int(votes)
    node.admin.command("replSetReconfig", config | {"version": config["version"] + 1})


if __name__ == "__main__":
    commands: Any = {"setup": setup, "answer": answer, "step-down": step_down,
                     "set-votes": set_votes}
    commands[sys.argv[1]](*sys.argv[2:])

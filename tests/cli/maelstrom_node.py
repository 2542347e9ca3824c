#!/usr/bin/python3 -S
"""A correct node for each of Maelstrom's workloads, on a cluster of one.

Its argument is Python that runs before each answer, and may change `answer` or set it to None.
"""
import json
import sys
from typing import Any

values: dict[Any, Any] = {}
logs: dict[str, list[int]] = {}
elements: list[int] = []
deltas: list[int] = []


def use_register(body: dict[str, Any]) -> dict[str, Any]:
    key = body["key"]
    if body["type"] != "write" and key not in values:
        return {"type": "error", "code": 20}
    if body["type"] == "read":
        return {"value": values[key]}
    if body["type"] == "cas" and values[key] != body["from"]:
        return {"type": "error", "code": 22}
    values[key] = body.get("to", body.get("value"))
    return {}


def use_logs(body: dict[str, Any]) -> dict[str, Any]:
    if body["type"] == "send":
        logs.setdefault(body["key"], []).append(body["msg"])
        return {"offset": len(logs[body["key"]]) - 1}
    if body["type"] == "poll":
        return {"msgs": {key: list(enumerate(logs.get(key, [])))[offset:]
                         for key, offset in body["offsets"].items()}}
    return {"offsets": {}} if body["type"] == "list_committed_offsets" else {}


def handle(body: dict[str, Any]) -> dict[str, Any]:
    kind = body["type"]
    if kind in ("send", "poll", "commit_offsets", "list_committed_offsets"):
        return use_logs(body)
    if "key" in body:
        return use_register(body)
    if kind == "echo":
        return {"echo": body["echo"]}
    if kind == "generate":
        return {"id": body["msg_id"]}
    if kind == "read":
        return {"messages": list(elements)} if "topology" in values else {"value": sum(deltas)}
    if kind == "topology":
        values["topology"] = body["topology"]
    if kind == "broadcast":
        elements.append(body["message"])
    if kind == "add":
        deltas.append(body["delta"])
    return {}


def main() -> None:
    change = compile(sys.argv[1], "argument", "exec")
    scope: dict[str, Any] = {"sys": sys}
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **handle(body)}
        reply = {"src": message["dest"], "dest": message["src"]}
        scope |= {"message": message, "body": body, "kind": body["type"], "answer": answer,
                  "reply": reply}
        exec(change, scope)
        if scope["answer"] is not None:
            print(json.dumps(reply | {"body": scope["answer"]}), flush=True)


main()

"""Judges a run of the workload `content` by the observations that content.py returns."""
import json
import sys
from typing import Any

VIOLATIONS = {
    "wrong": "{node} returned other bytes for item {item} than were published",
    "lost": "{node} no longer has item {item}, which it had reported as complete",
    "unreadable": "in the end {node} could not read item {item}, which it had reported as complete",
    "undelivered": "in the end {node} could not fetch item {item}, which another node holds",
}


def judge(operations: list[dict[str, Any]]) -> dict[str, Any]:
    done = sorted((op for op in operations if op["type"] == "ok"), key=lambda op: op["end"])
    seen = [(op["index"], *observation) for op in done for observation in op["result"]]
    reports = {(node, item): [index] for index, node, item, state in seen if state == "complete"}
    # The order of VIOLATIONS puts causes first: an item that was lost cannot be delivered either.
    for violation, reason in VIOLATIONS.items():
        for index, node, item, state in seen:
            if state == violation:
                return {"valid": False, "name": f"{violation}-content",
                        "reason": reason.format(node=node, item=item),
                        "operations": reports.get((node, item), []) + [index]}
    copies = max((len(op["result"]) for op in done if op["f"] == "gather"), default=0)
    if copies == 0:
        return {"valid": "unknown", "reason": "nothing was published, or gather did not finish"}
    return {"valid": True, "reason": f"in the end all {copies} copies were intact"}


if __name__ == "__main__":
    with open(sys.argv[-1]) as lines:
        print(json.dumps(judge([json.loads(line) for line in lines])))

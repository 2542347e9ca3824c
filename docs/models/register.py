"""A register with read, write and cas, as a model for `faultline check --model`."""

import json
import sys
from typing import Any


def step(op: dict[str, Any]) -> list[Any]:
    """Returns the states that may follow the operation. No state means that it is impossible."""
    state = op["state"]
    if op["f"] == "write":
        return [op["value"]]
    if op["f"] == "read":
        return [state] if op["type"] == "info" or op["result"] == state else []
    expected, new = op["value"]
    if op["type"] == "fail" or op.get("result") is False:
        return [state] if state != expected else []
    return [new] if state == expected else []


print(json.dumps({"initial": None, "reads": ["read"], "key": "/key", "mismatch": "cas"}))
for line in sys.stdin:
    print(json.dumps(step(json.loads(line))), flush=True)

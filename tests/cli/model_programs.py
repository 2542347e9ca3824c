"""Models as users write them, and random histories of their objects."""
import random

LOOP = """
import json, sys
print(json.dumps(FIRST))
for line in sys.stdin:
    print(json.dumps(step(**json.loads(line))), flush=True)
"""
QUEUE = """
FIRST = {"initial": []}
def step(state, f, value, type, result=None):
    if f == "enqueue":
        return [state + [value]]
    return [state[1:]] if type == "info" or result == (state or [None])[0] else []
"""
LOCK = """
FIRST = {"initial": False}
def step(state, f, **others):
    return [not state] if state == (f == "release") else []
"""
OWNED_LOCK = """
FIRST = {"initial": None, "owners": True}
def step(state, f, value, **others):
    if f == "acquire":
        return [value] if state is None else []
    return [None] if state == value else []
"""
LOSSY = """
FIRST = {"initial": None, "reads": ["read"]}
def step(state, f, value, type, result=None):
    if f == "write":
        return [state, value]
    return [state] if type == "info" or result == state else []
"""
ACCOUNTS = """
FIRST = {"initial": {"total": 0}, "reads": ["balance"], "key": "/value/account"}
def step(state, f, value, type, result=None):
    total = state["total"] + value.get("amount", 0)
    wanted = {"total": total, "odd": total % 2 == 1}
    return [{"total": total}] if type == "info" or result == wanted else []
"""
# The key is the name of a built-in model; None stands for the example of the manual.
SOURCES = {"cas-register": None, "fifo-queue": QUEUE, "mutex": LOCK,
           "owner-aware-mutex": OWNED_LOCK, "lossy-register": LOSSY}
# It keeps the accounts of all clients in files, and loses each deposit of LOST.
BANK = """
import fcntl, json, sys
for line in sys.stdin:
    value = json.loads(line)["value"]
    with open(sys.argv[1] + value["account"], "a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        total = len(file.read()) + value.get("amount", 0)
        file.write("x" * value.get("amount", 0) * (value.get("amount") != int(sys.argv[2])))
    print(json.dumps({"type": "ok", "value": {"odd": total % 2 == 1, "total": total}}), flush=True)
"""
# It refuses every step in a second state, since a model must be able to refuse.
LOGGER = """#!/usr/bin/python3
import sys
print('{"initial": 0}', flush=True)
with open("asked", "w", buffering=1) as asked:
    for line in sys.stdin:
        asked.write(line)
        print([0, 1] if line.startswith('{"state":0') else [], flush=True)
"""
WORDS = """
FIRST = {"initial": 0, "reads": ["read"], "describes": True}
def step(state=None, f=None, value=None, describe=None, result=None, **others):
    if describe:
        return f"shelf of {state}" if describe == "state" else f"{f}s {value} jars"
    return [value] if f == "write" else [state] * (result == state)
"""
# With a LIMIT, a put is refused in a state that the guess about growth has not tried.
TEXT = """
FIRST = {"initial": ""}
def step(state, f, value, type, result=None):
    print(file=open("asked", "a"))
    if f == "get":
        return [state] * (result == state)
    return [state + value] if f == "append" else [value] * (len(state) < LIMIT)
"""


def call_of(model, rng, values):
    value = rng.randrange(values)
    if model == "fifo-queue":
        return rng.choice([("enqueue", value), ("dequeue", None)])
    if model.endswith("mutex"):
        return rng.choice(["acquire", "release"]), None
    swaps = [("cas", [rng.randrange(values), value])] * (model == "cas-register")
    return rng.choice([("read", None), ("write", value), *swaps])


def carry_out(model, state, process, f, value):
    """Returns the next state, the type and the value of the completion."""
    if f in ("read", "write"):
        return (state, "ok", state) if f == "read" else (value, "ok", value)
    if f == "cas":
        return (value[1], "ok", value) if state == value[0] else (state, "fail", value)
    if f in ("enqueue", "dequeue"):
        items = state or []
        return (items + [value], "ok", value) if f == "enqueue" else (
            items[1:], "ok", items[0] if items else None)
    if f == "acquire":
        return (process, "ok", None) if state is None else (state, "fail", None)
    may_release = state == process or (model == "mutex" and state is not None)
    return (None, "ok", None) if may_release else (state, "fail", None)


def events_of(model, seed, ops, clients=3, values=3, errors=0.1):
    """Returns the events of a history.jsonl. Each operation goes wrong with the given chance."""
    rng = random.Random(seed)
    events, running, state = [], {}, None
    processes = list(range(clients))
    while ops > 0 or running:
        client = rng.randrange(clients)
        process = processes[client]
        if client not in running and ops > 0:
            ops -= 1
            running[client] = [*call_of(model, rng, values)]
            events.append([len(events), process, "invoke", running[client][0], None,
                           running[client][1]])
        elif len(running.get(client, ())) == 2:
            after, kind, result = carry_out(model, state, process, *running[client])
            state = state if rng.random() < errors else after
            if running[client][0] == "read" and rng.random() < errors:
                result = rng.randrange(values)
            running[client] += [kind, result]
        elif client in running:
            f, value, kind, result = running.pop(client)
            if rng.random() < errors:
                kind, result, processes[client] = "info", value, process + clients
            error = ["mismatch"] * (kind == "fail" and f == "cas")
            events.append([len(events), process, kind, f, None, result, *error])
    return events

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

"""Makes histories of one object for every model of linearizability.

Clients are always busy, and half of the operations that time out take effect. A step draws an
operation that is legal in a state, and returns its function, argument, result and next state.
"""
from __future__ import annotations

import json
from dataclasses import dataclass
from functools import partial
from random import Random
from typing import Any, Callable, Iterator

Step = tuple[str, Any, Any, Any]
NEVER_WRITTEN = 10**9


@dataclass
class Op:
    process: int
    begin: int
    end: int
    timed_out: bool = False
    f: str = ""
    argument: Any = None
    result: Any = None


def update(f: str, argument: Any, after: Any) -> Step:
    return f, argument, argument, after


def register(state: Any, new: int, rng: Random, cas: float = 0, lost: float = 0) -> Step:
    if rng.random() < 0.5:
        return "read", None, state, state
    if state and rng.random() < cas:
        return update("cas", [state, new], new)
    return update("write", new, state if rng.random() < lost else new)


def versioned(state: Any, new: int, rng: Random) -> Step:
    f, argument, _, value = register(state[1], new, rng, cas=0.5)
    if f == "read":
        return f, None, state, state
    return f, [None, argument], [state[0] + 1, argument], [state[0] + 1, value]


def versioned_puts(state: Any, new: int, rng: Random) -> Step:
    if rng.random() < 0.5:
        return "get", None, state, state
    return update("put", [state[0], new], [state[0] + 1, new])


def registers(state: Any, new: int, rng: Random, values: int = 0, keys: int = 5) -> Step:
    chosen = sorted(rng.sample(range(keys), 2))
    if rng.random() < 0.5 and all(key in state for key in chosen):
        return ("txn", [["read", key, None] for key in chosen],
                [["read", key, state[key]] for key in chosen], state)
    value = rng.randrange(values) if values else new
    return update("txn", [["write", key, value] for key in chosen],
                  state | dict.fromkeys(chosen, value))


def text(state: Any, new: int, rng: Random, puts: float = 0.2, values: int = 0) -> Step:
    word = f"{rng.randrange(values):b}" if values else f"x {new} y"
    if rng.random() < 0.5:
        return "get", None, state, state
    if rng.random() < puts:
        return update("put", word, word)
    return update("append", word, state + word)


def key_value(state: Any, new: int, rng: Random) -> Step:
    if rng.random() < 0.5:
        return "get", None, state, state
    return update("put", new, new) if rng.random() < 0.6 else update("delete", None, None)


def counter(state: Any, new: int, rng: Random, signs: tuple[int, ...] = (1,)) -> Step:
    if rng.random() < 0.5:
        return "read", None, state, state
    amount = rng.randint(1, 5) * rng.choice(signs)
    return update("add", amount, state + amount)


def elements(state: Any, new: int, rng: Random, removals: float = 0) -> Step:
    if rng.random() < 0.1:
        return "read", None, state, state
    if state and rng.random() < removals:
        gone = rng.choice(state)
        return update("remove", gone, [element for element in state if element != gone])
    return update("add", new, [*state, new])


def collection(state: Any, new: int, rng: Random, pick: Callable[[Any, Random], int],
               add: str = "enqueue", take: str = "dequeue") -> Step:
    if state and rng.random() < 0.55:
        item = pick(state, rng)
        return take, None, item, [other for other in state if other != item]
    item = new * 7919 % 1_000_003  # The items do not come in the order of their priorities.
    return update(add, item, [*state, item])


def redelivering(state: Any, new: int, rng: Random) -> Step:
    if rng.random() < 0.01:
        return "drain", None, state, []
    f, argument, result, after = collection(state, new, rng, lambda items, _: rng.choice(items))
    return f, argument, result, state if f == "dequeue" and rng.random() < 0.1 else after


def permits(taken: Any, new: int, rng: Random, most: int) -> Step:
    if taken == most or (taken and rng.random() < 0.5):
        return update("release", None, taken - 1)
    return update("acquire", None, taken + 1)


def owned(holds: Any, new: int, rng: Random, most: int = 1, fenced: bool = False) -> Step:
    if len(holds) == most or (holds and rng.random() < 0.6):
        return update("release", holds[0], holds[1:])
    owner = holds[0] if holds else f"owner {rng.randrange(10)}"
    return "acquire", owner, new if fenced else owner, [*holds, owner]


def read_write(readers: Any, new: int, rng: Random) -> Step:
    if readers < 0:
        return update("release-write", None, 0)
    if rng.random() < 0.4:
        return update("acquire-read", None, readers + 1)
    if readers:
        return update("release-read", None, readers - 1)
    return update("acquire-write", None, -1)


def answers(ops: list[Op]) -> list[Op]:
    """Returns the operations that returned something, without the last hundredth, latest first."""
    return [op for op in reversed(ops[:len(ops) * 99 // 100])
            if not op.timed_out and op.result != op.argument and op.f not in ("write", "cas")]


def stale(ops: list[Op]) -> None:
    """Repeats an answer after another has replaced it. No state or item of these comes back."""
    late, *earlier = answers(ops)
    alike = [op for op in earlier if op.f == late.f and op.argument == late.argument]
    newer = next(op for op in alike if op.end < late.begin)
    late.result = next(op.result for op in alike
                       if op.end < newer.begin and op.result != newer.result)


def impossible(ops: list[Op]) -> None:
    """Lets an answer have a value that nobody wrote."""
    late = answers(ops)[0]
    if late.f == "txn":
        late.result[0][2] = NEVER_WRITTEN
    else:
        late.result = late.result + {int: NEVER_WRITTEN, str: "?", list: [NEVER_WRITTEN]}[
            type(late.result)]


def foreign_release(ops: list[Op]) -> None:
    late = next(op for op in reversed(ops) if op.f == "release" and not op.timed_out)
    late.argument = late.result = "nobody"


def overdrawn(ops: list[Op], most: int, suffix: str = "") -> None:
    """Acquires at the end until that is once too often, even if every release took effect."""
    releases = sum(op.f == "release" + suffix for op in ops)
    acquires = sum(op.f == "acquire" + suffix and not op.timed_out for op in ops)
    process, time = max(op.process for op in ops) + 1, max(op.end for op in ops)
    for i in range(most + releases - acquires + 1):
        ops.append(Op(process, time + 2 * i + 1, time + 2 * i + 2, f="acquire" + suffix))


# The first word of a name is the model. Each has its initial state, step and violation.
CASES: dict[str, tuple[Any, Callable[[Any, int, Random], Step], Callable[[list[Op]], None]]] = {
    "register": (None, register, stale),
    "cas-register": (None, partial(register, cas=0.5), stale),
    "versioned-register": ([0, None], versioned, stale),
    "versioned-kv": ([0, ""], versioned_puts, stale),
    "lossy-register": (None, partial(register, lost=0.2), stale),
    "multi-register": ({}, registers, stale),
    "multi-register with five values": ({}, partial(registers, values=5), impossible),
    "kv": (None, key_value, stale),
    "kv-append": ("", text, stale),
    "kv-append without puts": ("", partial(text, puts=0), stale),
    "kv-append with ambiguous texts": ("", partial(text, values=8), impossible),
    "counter": (0, counter, stale),
    "counter with both signs": (0, partial(counter, signs=(1, -1)), impossible),
    "set": ([], elements, stale),
    "set with removals": ([], partial(elements, removals=0.4), impossible),
    "mutex": (0, partial(permits, most=1), partial(overdrawn, most=1)),
    "owner-aware-mutex": ([], owned, foreign_release),
    "reentrant-mutex": ([], partial(owned, most=3), foreign_release),
    "fenced-mutex": ([], partial(owned, fenced=True), stale),
    "semaphore": (0, partial(permits, most=2), partial(overdrawn, most=2)),
    "read-write-lock": (0, read_write, partial(overdrawn, most=1, suffix="-write")),
    "fifo-queue": ([], partial(collection, pick=lambda items, _: items[0]), stale),
    "bag": ([], partial(collection, pick=lambda items, rng: rng.choice(items)), stale),
    "at-least-once-queue": ([], redelivering, impossible),
    "priority-queue": ([], partial(collection, pick=lambda items, _: min(items)), stale),
    "stack": ([], partial(collection, pick=lambda items, _: items[-1], add="push", take="pop"),
              stale),
}


def history(case: str, count: int, clients: int, percent: int, seed: int, wrong: bool) -> list[Op]:
    """Returns the operations in the order in which they took effect."""
    rng = Random(seed)
    last = [Op(client, 0, 0) for client in range(clients)]
    ops = []
    for _ in range(count):
        before = min(last, key=lambda op: op.end)
        begin = before.end + rng.randint(1, 200_000)
        ops.append(Op(before.process + clients * before.timed_out, begin,
                      begin + rng.randint(200_000, 3_000_000), rng.random() * 100 < percent))
        last[before.process % clients] = ops[-1]
    ops.sort(key=lambda op: rng.uniform(op.begin, op.end))
    state, step, violate = CASES[case]
    for new, op in enumerate(ops, 1):
        op.f, op.argument, op.result, after = step(state, new, rng)
        if not op.timed_out or rng.random() < 0.5:
            state = after
    if wrong:
        violate(ops)
    return ops


def lines(case: str, ops: list[Op]) -> Iterator[str]:
    """Yields Jepsen's events as JSON lines."""
    events = [(op.begin, op.process, "invoke", op.f, op.argument) for op in ops]
    events += [(op.end, op.process, "info", op.f, op.argument) if op.timed_out
               else (op.end, op.process, "ok", op.f, op.result) for op in ops]
    key = {"key": "k"} if case.startswith("kv") else {}
    for event in sorted(events, key=lambda event: event[0]):
        yield json.dumps(dict(zip(("time", "process", "type", "f", "value"), event)) | key) + "\n"

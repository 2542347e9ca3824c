"""A verdict of `faultline check` accounts for every field, result and outcome of the file.

    accounting_test.py [unittest's options] PROGRAM

FAULTLINE_SAMPLES sets the number of random histories of each kind.
"""
import json
import os
import random
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any, Callable

Record = dict[str, Any]
PROGRAM = ""
SAMPLES = int(os.environ.get("FAULTLINE_SAMPLES", "6"))
OPPOSITE = {"valid": "invalid", "invalid": "valid"}


def timed(ops: list[Record]) -> list[Record]:
    """Lets three clients do the operations in turn."""
    return [{"process": i % 3, **op, "call": 10 * i + 10, "return": 10 * i + 15}
            for i, op in enumerate(ops)]


def as_json(records: list[Record]) -> str:
    return "".join(json.dumps(record) + "\n" for record in records)


def as_table(records: list[Record]) -> str:
    names = list(dict.fromkeys(name for record in records for name in record))

    def cell(value: Any) -> str:
        if value is None:
            return ""
        text = json.dumps(value).strip('"')
        return '"' + text.replace('"', '""') + '"' if "," in text else text

    rows = [names] + [[cell(record.get(name)) for name in names] for record in records]
    return "".join(",".join(row) + "\n" for row in rows)


def as_pairs(records: list[Record]) -> str:
    return "".join(" ".join(f"{name}={json.dumps(value)}" for name, value in record.items()) + "\n"
                   for record in records)


def as_events(records: list[Record]) -> list[Record]:
    """Makes a call and a return of each operation. Pairs of operations change places."""
    asked = ("process", "f", "key", "value", "old", "new")
    events: list[Record] = []
    for op in records:
        call = {name: op[name] for name in asked if name in op}
        end = {name: value for name, value in op.items()
               if name not in ("call", "return", "value", "old", "new")}
        events.append({"time": op["call"], "event": "call", **call})
        events.append({"time": op["return"], "event": "return", **end})
    if len(events) >= 8:
        events[4:8] = events[6:8] + events[4:6]
    return events


def store(rng: random.Random) -> list[Record]:
    """Returns puts, gets and deletes, of which some timed out or were refused."""
    lost = rng.choice([{"error": "timeout"}, {"status": "timeout"}, {"timed_out": True},
                       {"code": 503}, {"error": "connection reset by peer"}])
    done = {name: {"status": "ok", "code": 200}[name] for name in lost.keys() & {"status", "code"}}
    tells_previous = rng.random() < 0.3
    state: dict[str, int] = {}
    ops: list[Record] = []
    for i in range(rng.randint(3, 14)):
        key = rng.choice(["left", "right"])
        before = state.get(key)
        choice = rng.random()
        if choice < 0.1:
            ops.append({"f": "put", "key": key, "value": 100 + i, **lost})
        elif choice < 0.15 and "status" in done:
            ops.append({"f": "put", "key": key, "value": 100 + i, "status": "rejected"})
        elif choice < 0.5:
            state[key] = 100 + i
            result = {"result": before} if tells_previous else {}
            ops.append({"f": "put", "key": key, "value": 100 + i, **result, **done})
        elif choice < 0.6:
            state.pop(key, None)
            ops.append({"f": "delete", "key": key, "result": before is not None, **done})
        else:
            ops.append({"f": "get", "key": key, "result": before, **done})
    return ops


def register(rng: random.Random) -> list[Record]:
    answer = rng.choice(["result", "swapped"])
    has_parts = rng.random() < 0.5
    state = 1
    ops: list[Record] = [{"f": "write", "value": state}]
    for _ in range(rng.randint(2, 10)):
        old, new = rng.randint(1, 2), rng.randint(1, 3)
        if rng.random() < 0.5:
            ops.append({"f": "read", "result": state})
            continue
        parts: Record = {"old": old, "new": new} if has_parts else {"value": [old, new]}
        ops.append({"f": "cas", **parts, answer: state == old})
        state = new if state == old else state
    return ops


def counter(rng: random.Random) -> list[Record]:
    total, tells = 0, rng.choice(["before", "after", ""])
    ops: list[Record] = []
    for _ in range(rng.randint(2, 6)):
        amount = rng.randint(1, 5)
        result = {"result": total + (amount if tells == "after" else 0)} if tells else {}
        ops.append({"f": "increment", "value": amount, **result})
        total += amount
        if rng.random() < 0.5:
            ops.append({"f": "read", "result": total})
    return ops + [{"f": "read", "result": total}]


def queues(rng: random.Random) -> list[Record]:
    items: dict[str, list[int]] = {"jobs": [], "mail": []}
    ops: list[Record] = []
    for i in range(rng.randint(4, 12)):
        key = rng.choice(list(items))
        if rng.random() < 0.5:
            items[key].append(100 + i)
            ops.append({"f": "enqueue", "key": key, "value": 100 + i})
        else:
            ops.append({"f": "dequeue", "key": key,
                        "result": items[key].pop(0) if items[key] else None})
    return ops


def locks(rng: random.Random) -> list[Record]:
    held: set[str] = set()
    ops: list[Record] = []
    for _ in range(rng.randint(3, 10)):
        key = rng.choice(["door", "gate"])
        if key in held and rng.random() < 0.6:
            held.remove(key)
            ops.append({"f": "release", "key": key})
        else:
            ops.append({"f": "try-acquire", "key": key, "result": key not in held})
            held.add(key)
    return ops


def transactions(rng: random.Random) -> list[Record]:
    state: dict[str, int] = {}
    ops: list[Record] = []
    for i in range(rng.randint(3, 6)):
        read, written = rng.sample(["x", "y"], 2)
        ops.append({"f": "txn", "value": [["r", read, None], ["w", written, i]],
                    "result": [["r", read, state.get(read)], ["w", written, i]]})
        state[written] = i
    return ops


def spoil(ops: list[Record], rng: random.Random) -> None:
    """Changes one answer, which makes most histories invalid."""
    answers = [(op, name) for op in ops for name in ("result", "swapped") if name in op]
    values = [op["value"] for op in ops if isinstance(op.get("value"), int)]
    if answers:
        op, name = rng.choice(answers)
        if isinstance(op[name], list):
            op[name][0][2] = 7
        else:
            op[name] = not op[name] if isinstance(op[name], bool) else rng.choice(values + [7])


def samples() -> list[tuple[list[Record], Callable[[list[Record]], str], bool]]:
    """Returns the records of each history, their notation, and whether they are all correct."""
    rng = random.Random(1)
    found = []
    for make in (store, register, counter, queues, locks, transactions):
        notations = [as_json, as_table] + ([] if make is transactions else [as_pairs])
        for i in range(SAMPLES):
            ops = make(rng)
            if i % 2 == 1:
                spoil(ops, rng)
            for records in (timed(ops), as_events(timed(ops))):
                found.append((records, rng.choice(notations), i % 2 == 0))
    return found


def renamed(records: list[Record], name: str) -> list[Record]:
    return [{"zork" if key == name else key: value for key, value in record.items()}
            for record in records]


class Base(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def run_program(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([PROGRAM, *arguments], cwd=self.folder, capture_output=True,
                              text=True, timeout=120, check=False)

    def check(self, text: str, *options: str) -> Record:
        (self.folder / "h").write_text(text)
        result: Record = json.loads(self.run_program("check", "--json", *options, "h").stdout)
        return result

    def verdict(self, text: str, *options: str) -> str:
        return str(self.check(text, *options).get("verdict", "refused"))

    def expect(self, verdict: str, ops: list[Record], *options: str, said: str = "") -> None:
        text = as_json(timed(ops))
        result = self.check(text, *options)
        self.assertEqual(result.get("verdict", "refused"), verdict, f"\n{text}{result}")
        self.assertIn(said, result.get("reason", result.get("error")))


class Properties(Base):
    def test_an_unknown_name_never_turns_the_verdict(self) -> None:
        tried = {"valid": 0, "invalid": 0}
        for records, write, is_correct in samples():
            verdict = self.verdict(write(records))
            with self.subTest(text=write(records)):
                self.assertFalse(is_correct and verdict == "invalid")
            if verdict not in OPPOSITE:
                continue
            for name in dict.fromkeys(name for record in records for name in record):
                text = write(renamed(records, name))
                tried[verdict] += 1
                with self.subTest(name=name, text=text):
                    self.assertNotEqual(self.verdict(text), OPPOSITE[verdict])
        print(f"renamed fields: {tried}")
        self.assertGreater(min(tried.values()), 10 * SAMPLES)

    def test_stamps_ids_and_constants_raise_no_question(self) -> None:
        for records, write, _ in samples():
            noisy = [{**record, "stamp1": f"2026-05-02T10:00:{i // 3:02}Z",
                      "stamp2": 1777716001 + i // 3, "ticket": f"a{7919 * i % 1000}",
                      "suite": "nightly", "dry": False, "node": f"n{i % 2}"}
                     for i, record in enumerate(records)]
            with self.subTest(text=write(noisy)):
                self.assertEqual(self.verdict(write(noisy)), self.verdict(write(records)))

    def test_convert_keeps_the_verdict(self) -> None:
        for records, write, _ in samples():
            text = write(renamed(records, "error"))
            for copy, whole in (("copy.jsonl", text), ("copy.edn", text), ("t.edn", text[:-25])):
                verdict = self.verdict(whole)
                with self.subTest(text=whole, copy=copy):
                    code = self.run_program("convert", "--force", "h", copy).returncode
                    if code != 0:
                        self.assertEqual(code, 254)
                        self.assertNotIn(verdict, OPPOSITE)
                    elif verdict != "refused":
                        self.assertEqual(self.verdict((self.folder / copy).read_text()), verdict)


def put(value: Any, **more: Any) -> Record:
    return {"f": "put", "key": "k", "value": value, **more}


def get(value: Any, **more: Any) -> Record:
    return {"f": "get", "key": "k", "value": value, **more}


def delete(**more: Any) -> Record:
    return {"f": "delete", "key": "k", **more}


def add(result: int, f: str = "increment") -> Record:
    return {"f": f, "value": 1, "result": result}


class Questions(Base):
    def test_the_options_of_a_question_answer_it(self) -> None:
        paths = [{"f": "write", "path": "/a", "value": 1}, {"f": "write", "path": "/b", "value": 2},
                 {"f": "read", "path": "/a", "value": 2}]
        late = [put(1), put(2, why="the leader went away"), get(1)]
        absent = [put("a", ok=True), get("", ok=False)]
        for ops, yes, no, verdict in (
                (paths, "--field key=path", "--field ignored=path", "invalid"),
                (late, "--field outcome=why --unclear-ends info", "--field ignored=why", "valid"),
                (absent, "--unclear-ends answer", "--unclear-ends info", "invalid")):
            self.expect("unknown", ops, said=yes)
            self.expect("unknown", ops, said=no)
            self.expect(verdict, ops, *yes.split())
            self.expect(OPPOSITE[verdict], ops, *no.split())

    def test_a_field_that_cannot_change_the_verdict_raises_none(self) -> None:
        self.expect("invalid", [put(1), put(2), put(3, why="slow"), get(1)])
        crossed = [op for i in range(12) for op in (put(i, lane="x"), get(i, lane="y"))]
        self.expect("valid", crossed, "--field", "ignored=lane")
        self.expect("valid", crossed)

    def test_a_result_may_have_any_name(self) -> None:
        for ops in ([put("a"), put("b"), get("b", got_value="a")],
                    [put("a"), put("b", was="a"), put("c", was="a")],
                    [put(1), delete(existed=True), delete(existed=True)]):
            self.expect("unknown", ops, said="is the result, the history has a violation")
        self.expect("valid", [put(1), put(2, why="slow"), get(2, generation=17)])

    def test_a_missing_result_is_no_answer(self) -> None:
        self.expect("unknown", [put(1), get(1), {"f": "get", "key": "k"}], said="a missing result")
        self.expect("invalid", [put(1), get(1), get(None)])
        self.expect("unknown", [put(1, ok=True), put(2), get(1, ok=True)], said="a missing outcome")
        self.assertEqual(self.verdict(as_table(timed([put(1), get(1), get(None)]))), "invalid")

    def test_a_completion_keeps_its_key(self) -> None:
        events = as_events(timed([put(1), {"f": "get", "key": "k", "result": 1}]))
        events[-1]["key"] = "other"
        self.assertIn('completes with the key "other"', self.check(as_json(events))["error"])

    def test_a_pipe_is_read_as_often_as_needed(self) -> None:
        (self.folder / "h").write_text(as_json(timed([add(0), add(0)])))
        ended = subprocess.run(["bash", "-c", '"$0" check <(cat h)', PROGRAM], cwd=self.folder,
                               capture_output=True, check=False)
        self.assertEqual(ended.returncode, 1, ended)


class Results(Base):
    def test_totals_are_the_old_ones_or_the_new_ones(self) -> None:
        self.expect("valid", [add(0), add(1), add(2)])
        self.expect("valid", [add(1), add(2), add(3)])
        self.expect("invalid", [add(0), add(0)])
        self.expect("invalid", [add(0), add(2), add(3)])
        self.expect("invalid", [add(1), add(2)], "--returned", "before")
        revisions = [add(5, "add"), add(9, "add"), {"f": "read", "value": 2}]
        self.expect("unknown", revisions, said="--returned ignored")
        self.expect("valid", revisions, "--returned", "ignored")

    def test_a_put_may_return_the_previous_value(self) -> None:
        self.expect("valid", [put(5, result=None), put(6, result=5), put(7, result=6)])
        self.expect("invalid", [put(5, result=None), put(6, result=5), put(7, result=5)])
        self.expect("invalid", [put("a", result=""), put("b", result="a"), put("c", result="a")])
        self.expect("unknown", [put(5, result=None), put(6, result=44)], said="--returned")
        self.expect("valid", [put(5, result=17), put(6, result=19), put(7, result=20)])

    def test_a_delete_may_say_what_it_found(self) -> None:
        for yes, no in ((True, False), (1, 0), (5, None)):
            self.expect("valid", [put(5), delete(result=yes), delete(result=no)])
            self.expect("invalid", [delete(result=no), put(5), delete(result=yes),
                                    delete(result=yes)])
        self.expect("unknown", [put(5), delete(result=False), get(5)], said="--returned")
        self.expect("unknown", [put(5, ok=True), delete(ok=False), get(5)],
                    said="--unclear-ends")
        self.expect("unknown", [put(5), put(6), delete(result=5)], said="--returned")
        self.expect("valid", [put(5, result=True), delete(result=True), delete(result=True)])
        self.expect("invalid", [put(5), {"f": "remove", "key": "k"}, get(5)])

    def test_a_cas_that_did_not_match_saw_another_value(self) -> None:
        answers: list[tuple[Record, str]] = [
            ({"result": False}, "invalid"), ({"swapped": False}, "invalid"),
            ({"type": "ok", "swapped": False}, "invalid"), ({"ok": False}, "unknown"),
            ({"status": 412}, "unknown"), ({"matched": False}, "unknown"),
            ({"type": "fail", "error": "precondition-failed"}, "unknown"),
            ({"type": "fail", "result": False}, "unknown"), ({"type": "fail"}, "valid")]
        for answer, verdict in answers:
            cas = {"f": "cas", "key": "k", "value": [6, 7], **answer}
            self.expect(verdict, [put(6), cas, get(6)])

    def test_the_evidence_of_a_result_holds(self) -> None:
        for ops in ([add(1), add(2)], [add(0), add(0)],
                    [put(5), delete(result=1), delete(result=0), delete(result=1)]):
            self.check(as_json(timed(ops)), "--evidence", "proof")
            verified = self.run_program("verify", "proof")
            self.assertEqual(verified.returncode, 0, verified)


if __name__ == "__main__":
    PROGRAM = str(Path(sys.argv.pop()).resolve())
    unittest.main()

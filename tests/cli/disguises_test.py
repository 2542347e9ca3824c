"""`faultline check` gives a disguised history the right verdict or none, and never a wrong one.

    disguises_test.py [unittest's options] PROGRAM

FAULTLINE_SAMPLES sets the number of histories, and FAULTLINE_SEED the seed. Operations never
overlap, so the right verdict is known by construction. Without a verdict, the test acts as a user
who knows the file: it gives the first suggested option that is true, and checks once more.
"""
import json
import os
import random
import re
import sys
import unittest
from collections import Counter
from pathlib import Path
from typing import Any, Callable

import accounting_test
from accounting_test import OPPOSITE, Base, Record, as_json, as_pairs, as_table, timed

SAMPLES = int(os.environ.get("FAULTLINE_SAMPLES", "2000"))
SEED = int(os.environ.get("FAULTLINE_SEED", "1"))
Rng = random.Random
Roles = dict[str, str]  # the true name of the field with each role
READS = ("get", "read", "dequeue")


def name_among(rng: Rng, names: str) -> str:
    """Returns one of the names, or one that no list of names can know."""
    return rng.choice(names.split() + ["".join(rng.choices("bdgjkqwxz", k=5))])


def mishaps(rng: Rng, op: Callable[[int], Record]) -> list[Record]:
    """Returns changes that had no effect. An operation with an "end" did not succeed."""
    return [{**op(900 + i), "end": rng.choice(["lost", "refused"])}
            for i in range(rng.choice([0, 0, 1, 5]))]


def store(rng: Rng, is_valid: bool) -> list[Record]:
    form: Callable[[int], Any] = rng.choice([int, "v{}".format])

    def put(n: int) -> Record:
        return {"f": "put", "key": "a", "value": form(n)}

    def get(n: int | None) -> Record:
        return {"f": "get", "key": "a", "result": n and form(n)}

    ops = [get(None)] * rng.randint(0, 1)
    for n in range(10, rng.randint(11, 14)):
        ops += [put(n)] + [get(n)] * rng.randint(0, 2)
    ops += [{**put(7), "key": "b"}, put(20)] + mishaps(rng, put)
    if rng.random() < 0.3:
        return ops + [{"f": "delete", "key": "a"}, get(None if is_valid else 20)]
    return ops + [get(20 if is_valid else rng.choice([10, None]))]


def counter(rng: Rng, is_valid: bool) -> list[Record]:
    amounts = [rng.randint(1, 5) for _ in range(rng.randint(1, 4))]
    ops: list[Record] = [{"f": "increment", "value": n} for n in amounts]
    ops += mishaps(rng, lambda _: {"f": "increment", "value": 1})
    last = sum(amounts) if is_valid else rng.choice([None, sum(amounts) - 1])
    return ops + [{"f": "read", "result": total} for total in (sum(amounts), last)]


def queue(rng: Rng, is_valid: bool) -> list[Record]:
    items = list(range(10, rng.randint(11, 15)))
    ops: list[Record] = [{"f": "enqueue", "value": n} for n in items]
    ops += mishaps(rng, lambda n: {"f": "enqueue", "value": n})
    taken = [*items, None] if is_valid else rng.choice([[*items, 10], [*items[:-1], None]])
    return ops + [{"f": "dequeue", "result": n} for n in taken]


def elements(rng: Rng, is_valid: bool) -> list[Record]:
    name = rng.choice(["key", "value"])
    return ([{"f": "add", name: 5, "result": found} for found in (True, False)]
            + mishaps(rng, lambda _: {"f": "add", name: 6})
            + [{"f": "contains", name: 6, "result": False},
               {"f": "contains", name: 5, "result": is_valid}])


def transactions(rng: Rng, is_valid: bool) -> list[Record]:
    def append(n: int) -> Record:
        return {"f": "txn", "value": [["append", "x", n]], "result": [["append", "x", n]]}

    return [append(1), append(2), *mishaps(rng, append),
            {"f": "txn", "value": [["r", "x", None]],
             "result": [["r", "x", [1, 2] if is_valid else [1]]]}]


# In the remaining histories a field changes the meaning, so that ignoring it turns the verdict.
# No model has such a meaning, so that they can get no verdict at all.
def condition(rng: Rng, is_valid: bool) -> list[Record]:
    more = {name_among(rng, "nx if_absent mode create flags"): rng.choice([True, "NX", 1])}
    first = rng.choice([more, {}])
    return [{"f": "put", "key": "a", "value": "v1", **first},
            {"f": "put", "key": "a", "value": "v2", **more},
            {"f": "get", "key": "a", "result": "v1" if is_valid else "v2"}]


def version(rng: Rng, is_valid: bool) -> list[Record]:
    name = name_among(rng, "version rev etag if_match prevIndex index expected cas")
    count = rng.randint(2, 5)
    ops = [{"f": "put", "key": "a", "value": f"v{n}", name: min(n, count - 1)}
           for n in range(count + 1)]
    for op in ops[:rng.choice([0, count])]:
        del op[name]
    return ops + [{"f": "get", "key": "a", "result": f"v{count - is_valid}"}]


def expiry(rng: Rng, is_valid: bool) -> list[Record]:
    more = {name_among(rng, "ttl lease_ms px timeout keep_for"): rng.choice([2, "2ns"])}
    return rng.choice([
        [{"f": "put", "key": "a", "value": "v1", **more},
         {"f": "get", "key": "a", "result": None if is_valid else "v1"}],
        [{"f": "try-acquire", "key": "a", "result": got, **more} for got in (True, is_valid)],
        [{"f": "enqueue", "value": 1, **more},
         {"f": "dequeue", "result": None if is_valid else 1}]])


def plain(op: Record, end: str) -> Record:
    return {**op, "type": {"": "ok", "lost": "info", "refused": "fail"}[end]}


def way_to_end(rng: Rng, remark: str) -> Callable[[Record, str], Record]:
    """Returns a function that says in an operation how it ended."""
    tag, payload = name_among(rng, "type kind status"), name_among(rng, "value data")
    good, bad = rng.choice([("Ok", "Err"), ("Success", "Failure"), ("Fine", "Oops")])
    absent = name_among(rng, "not_found nil NoSuchKey")
    done, undone = rng.choice([("OK", None), (1, 0), (0, -1), (200, 409), (True, False)])

    def text(end: str) -> str:
        return rng.choice(["timeout", "no answer"] if end == "lost" else
                          [f"not leader, try n{rng.randrange(9)}", "ErrWrongLeader", "E42"])

    def as_outcome(op: Record, end: str) -> Record:
        if op["f"] not in READS:
            return {**op, "result": text(end) if end else op.get("result", "ok")}
        found = op["result"]
        return op | ({"result": absent} if found is None else {"value": found, "result": "ok"})

    def as_code(op: Record, end: str) -> Record:
        # These would be answers, and so no disguise: the element was there, the old total was 0.
        if (op["f"] == "add" and undone is False) or (op["f"] == "increment" and done == 0):
            return plain(op, end)
        return {**op, "result": undone if end else op.get("result", done)}

    ways: list[Callable[[Record, str], Record]] = [
        plain, as_outcome, as_code,
        lambda op, end: {**op, "result": {bad: text(end)} if end else {good: op.get("result")}},
        lambda op, end: {**op, "result": {tag: text(end)} if end else
                         {tag: good, payload: op.get("result")}},
        lambda op, end: {**op, "result": {"ok": False, remark: text(end)} if end else
                         {"ok": True, payload: op.get("result")}},
        lambda op, end: {**op, "result": [bad, text(end)] if end else [good, op.get("result")]},
        lambda op, end: {**op, remark: text(end)} if end else op]
    return rng.choice(ways)


def as_events(records: list[Record]) -> list[Record]:
    events = []
    for op in records:
        rest = {name: value for name, value in op.items() if name not in ("call", "return")}
        asked = {name: value for name, value in rest.items()
                 if name != "result" and not (name == "value" and op["f"] in READS)}
        events += [{**asked, "type": "call", "time": op["call"]},
                   {"type": "return", **rest, "time": op["return"]}]
    return events


def as_yaml(records: list[Record]) -> str:
    return "".join("- " + "  ".join(f"{name}: {json.dumps(value)}\n" for name, value in r.items())
                   for r in records)


def as_edn(records: list[Record]) -> str:
    def form(value: Any) -> str:
        if isinstance(value, dict):
            return "{" + " ".join(f":{name} {form(item)}" for name, item in value.items()) + "}"
        return json.dumps(value).replace("null", "nil")

    return "".join(form(record) + "\n" for record in records)


def written(rng: Rng, records: list[Record], names: dict[str, str]) -> str:
    notations = [as_json, as_json, as_yaml]
    if not any(isinstance(value, (dict, list)) for r in records for value in r.values()):
        notations += [as_table, as_pairs]
    if rng.random() < 0.3:
        records = as_events(records)
    else:
        notations.append(as_edn)
    return rng.choice(notations)([{names.get(n, n): v for n, v in r.items()} for r in records])


def disguised(rng: Rng, ops: list[Record]) -> tuple[str, Roles]:
    remark = name_among(rng, "reason msg why")
    way = way_to_end(rng, remark)
    others = {"f": "op op_type cmd", "process": "client who", "key": "k name path",
              "value": "arg payload", "result": "ret output"}
    names = {name: name_among(rng, more) for name, more in others.items() if rng.random() < 0.15}
    roles = names | ({"outcome": remark} if any("end" in op for op in ops) else {})
    return written(rng, timed([way(op, op.pop("end", "")) for op in ops]), names), roles


def ordinary(rng: Rng, ops: list[Record]) -> tuple[str, Roles]:
    records = [{**plain(op, op.pop("end", "")), "node": f"n{i % 3}", "latency_ms": rng.random(),
                "ticket": f"t{i}", "suite": "nightly"} for i, op in enumerate(ops)]
    return written(rng, timed(records), {"f": "op", "process": "client"}), {}


def true_suggestion(message: str, roles: Roles) -> list[str]:
    """Returns the first option in the message that is true of the file, or an empty list."""
    truths = {f"--field {role}={name}" for role, name in roles.items()} | {
        f"--field {role}={roles.get('outcome')} --unclear-ends info"
        for role in ("outcome", "error")} | {
        "--unclear-ends " + ("info" if "outcome" in roles else "answer"),
        f"--field ignored={roles.get('process')}", "--returned ignored", "--nil-reads absent"}
    if "say which it should be" in message:
        truths |= {"--model mutex", "--model fifo-queue"}
    if re.search("this (add|contains) has no value", message) and roles.get("key", "?!") in message:
        roles = {"value": roles["key"]}  # The elements of this set are its keys.
    for option in re.findall(r"--[a-z-]+ [\w=,.-]*\w(?: --unclear-ends info)?", message):
        meant = [f"{role}={name}" for role, name in roles.items()
                 if option == f"--field {role}=NAME"
                 or (option == "--field ROLE=NAME" and f'"{name}"' in message)]
        if meant or option in truths:
            return ["--field", ",".join(meant)] if meant else str(option).split()
    return []


class Disguises(Base):
    def tally(self, makers: list[Callable[[Rng, bool], list[Record]]],
              write: Callable[[Rng, list[Record]], tuple[str, Roles]],
              count: int) -> Counter[str]:
        """Counts the verdicts, and fails at each wrong one."""
        rng = Rng(SEED)
        counts: Counter[str] = Counter()
        for begin in range(0, count, 500):
            truths = {f"h{i}": rng.choice(list(OPPOSITE)) for i in range(min(500, count - begin))}
            roles = {}
            for file, truth in truths.items():
                ops = rng.choice(makers)(rng, truth == "valid")
                text, roles[file] = write(rng, ops)
                (self.folder / file).write_text(text)
            for line in self.run_program("check", "--json", *truths).stdout.splitlines():
                result = json.loads(line)
                file, options = result["file"], []
                text, truth = (self.folder / file).read_text(), truths[file]
                if result.get("verdict") not in OPPOSITE:
                    options = true_suggestion(result.get("error") or result["reason"], roles[file])
                verdict = (self.verdict(text, *options) if options
                           else result.get("verdict", "refused"))
                right = "right with an option" if options else "right"
                counts[{truth: right, OPPOSITE[truth]: "wrong"}.get(verdict, verdict)] += 1
                with self.subTest(seed=SEED, options=options):
                    self.assertNotEqual(verdict, OPPOSITE[truth], "\n" + text)
        print(f"seed {SEED}: {dict(counts)}")
        self.assertEqual(counts.total(), count)
        return counts

    def test_another_form_never_turns_the_verdict(self) -> None:
        count = SAMPLES * 7 // 10
        counts = self.tally([store, counter, queue, elements, transactions], disguised, count)
        self.assertGreater(counts["right"] + counts["right with an option"], count * 9 // 10)

    def test_a_field_with_a_meaning_is_never_ignored(self) -> None:
        self.tally([condition, version, expiry], disguised, SAMPLES * 3 // 10)

    def test_an_ordinary_file_needs_no_option(self) -> None:
        counts = self.tally([store, counter, queue, elements, transactions], ordinary, 300)
        self.assertEqual(counts["right"], 300)


class Examples(Base):
    def test_results_in_tags_and_as_outcomes_are_judged(self) -> None:
        forms: list[tuple[Any, Any, Callable[[Any], Record]]] = [
            ({"Ok": None}, {"Err": "NotLeader"}, lambda v: {"result": {"Ok": v}}),
            ({"Ok": []}, {"Err": {"Io": 4}}, lambda v: {"result": {"Ok": v and {"Some": v}}}),
            ({"kind": "ok"}, {"kind": "timeout", "ms": 5},
             lambda v: {"result": {"kind": "found", "data": v} if v else {"kind": "missing"}}),
            ("OK", "timeout", lambda v: {"value": v, "result": "OK" if v else "no such key"})]
        for done, lost, found in forms:
            for last, verdict in (("y", "valid"), ("x", "invalid"), (None, "invalid")):
                puts = [{"f": "put", "value": v, "result": r}
                        for v, r in (("x", done), ("y", done), ("z", lost))]
                ops = [{"f": "get", **found(None)}, *puts, {"f": "get", **found(last)}]
                self.expect(verdict, [{**op, "key": "k"} for op in ops])

    def test_a_nested_field_can_be_ignored(self) -> None:
        ops: list[Record] = [{"f": "write", "value": 1},
                             {"f": "read", "result": {"value": None, "cached": True}}]
        self.expect("unknown", ops, said="--field ignored=result.cached")
        self.expect("invalid", ops, "--field", "ignored=result.cached")

    def test_a_change_with_an_unknown_result_may_have_been_refused(self) -> None:
        ops: list[Record] = [{"f": "write", "value": 1, "result": "ok"},
                             {"f": "write", "value": 2, "result": "over quota"},
                             {"f": "read", "value": 2}]
        self.expect("unknown", ops, said="over quota")
        self.expect("valid", ops, "--unclear-ends", "answer", "--returned", "ignored")

    def test_reported_revisions_are_harmless(self) -> None:
        writes = [{"f": "write", "value": n, "revision": 10 + n} for n in (1, 2)]
        for n, verdict in ((2, "valid"), (1, "invalid")):
            self.expect(verdict, [*writes, {"f": "read", "value": n, "revision": 10 + n}])

    def test_a_version_in_a_result_was_reported(self) -> None:
        writes = [{"f": "write", "value": n, "result": {"revision": 10 + n}} for n in (1, 2)]
        self.expect("invalid", [*writes, {"f": "read", "result": {"value": 1, "revision": 11}}])

    def test_what_may_excuse_a_lost_write(self) -> None:
        cases: list[tuple[str, Any, Any, str]] = [
            ("version", 2, 1, "unknown"), ("version", 0, 5, "unknown"),
            ("epoch", 2, 1, "unknown"), ("duration_ms", 1, 1, "unknown"),
            ("result", "E101", "E102", "unknown"), ("result", "r1", "moved:n2", "unknown"),
            ("result", {"WriteOk": None}, {"WriteNotOk": None}, "unknown"),
            ("result", "9f3a", "07bb", "invalid"), ("result", "WriteOk", "ack", "invalid")]
        for name, first, second, verdict in cases:
            self.expect(verdict, [{"f": "write", "value": 1, name: first},
                                  {"f": "write", "value": 2, name: second},
                                  {"f": "read", "value": 1}])

    def test_a_set_may_answer_with_counts_or_with_ok(self) -> None:
        first: Record = {"f": "add", "value": 5, "result": 1}
        for f, right, left in (("add", 0, [5]), ("remove", 1, [])):
            for count, verdict in ((right, "valid"), (1 - right, "unknown")):
                self.expect(verdict, [first, {"f": f, "value": 5, "result": count},
                                      {"f": "read", "result": left}])
        self.expect("unknown", [{"f": "add", "value": 5, "ok": True},
                                {"f": "contains", "value": 5, "ok": False}])

    def test_only_a_cas_uses_what_is_expected(self) -> None:
        self.expect("unknown", [{"f": "write", "value": 1}, {"f": "cas", "expected": 1, "new": 2},
                                {"f": "write", "value": 3, "expected": 1}], said='"expected"')

    def test_what_stands_beside_a_value_counts(self) -> None:
        first: Record = {"f": "write", "value": 1}
        self.expect("unknown", [first, {"f": "write", "value": 2, "args": ["NX"]},
                                {"f": "read", "value": 1}], said="args.beside-value")
        events = as_events(timed([first, {"f": "read", "value": 1, "result": 2}]))
        self.assertEqual(self.verdict(as_json(events)), "unknown")

    def test_an_answer_is_no_element(self) -> None:
        self.expect("refused", [{"f": "add", "x": 5, "result": True},
                                {"f": "contains", "x": 5, "result": False}], said="value=NAME")

    def test_other_functions(self) -> None:
        cases: list[tuple[list[tuple[str, Any]], str, Any, Any]] = [
            ([("write", 1), ("remove", None)], "read", None, 1),
            ([("append", "a"), ("append", "b")], "get", ["a", "b"], ["b", "a"]),
            ([("enq", 1)], "deq", 1, None)]
        for changes, read, right, wrong in cases:
            for value, verdict in ((right, "valid"), (wrong, "invalid")):
                self.expect(verdict, [{"opType": f, "key": "k", "value": v}
                                      for f, v in [*changes, (read, value)]])
        self.expect("refused", [{"f": "shove", "value": 1}], said="--function")


if __name__ == "__main__":
    accounting_test.PROGRAM = str(Path(sys.argv.pop()).resolve())
    unittest.main()

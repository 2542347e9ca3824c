"""`faultline check` reads what the usual serializers write, and needs no option for it.

    recorders_test.py [unittest's options] PROGRAM

Each recorder writes each history twice: as it was, and with a wrong last answer.
"""
import sys
import unittest
from pathlib import Path
from typing import Any, Callable, NamedTuple

import accounting_test
from accounting_test import Base, Record, as_json, delete, get, put, timed


class Op(NamedTuple):
    f: str
    args: Record
    value: Any = None         # that came back
    flag: bool | None = None  # the answer of a function in FLAGS


FLAGS = {"get": "found", "dequeue": "found", "contains": "found", "cas": "swapped",
         "acquire": "granted"}


def histories(is_valid: bool) -> dict[str, list[Op]]:
    def of_key(f: str, answer: Any = None, flag: bool | None = None, **args: Any) -> Op:
        return Op(f, {"key": "x", **args}, answer, flag)

    return {
        "store": [of_key("get", None, False), of_key("put", value="v1"), of_key("get", "v1", True),
                  of_key("cas", None, True, expected="v1", value="v2"),
                  of_key("cas", None, False, expected="v1", value="v3"), of_key("get", "v2", True),
                  of_key("delete"), of_key("get", None, False), of_key("put", value="v4"),
                  of_key("get", "v4", True), of_key("get", "v4" if is_valid else "v1", True)],
        "queue": [Op("dequeue", {}, None, False), Op("enqueue", {"value": 5}),
                  Op("enqueue", {"value": 6}), Op("dequeue", {}, 5, True),
                  Op("dequeue", {}, 6 if is_valid else 5, True)],
        "counter": [Op("increment", {"value": 2}), Op("read", {}, 2), Op("increment", {"value": 3}),
                    Op("read", {}, 5), Op("read", {}, 5 if is_valid else 2)],
        "set": [Op("contains", {"value": 5}, None, False), Op("add", {"value": 5}),
                Op("contains", {"value": 5}, None, True),
                Op("contains", {"value": 5}, None, is_valid)],
        "lock": [of_key("acquire", None, True), of_key("acquire", None, False), of_key("release"),
                 of_key("acquire", None, True), of_key("acquire", None, not is_valid)]}


def bare(op: Op) -> Any:
    return op.flag if op.f in ("cas", "acquire", "contains") else op.value


def struct(op: Op) -> Record:
    return (({} if op.value is None else {"value": op.value})
            | ({} if op.flag is None else {FLAGS[op.f]: op.flag}))


def omitempty(fields: Record) -> Record:
    return {name: value for name, value in fields.items() if value}


def exported(fields: Record) -> Record:
    return {name.title(): value for name, value in fields.items()}


def porcupine(op: Op, output: Record) -> Record:
    return {"Input": exported({"op": op.f, **op.args}), "Output": exported(output)}


def variant(name: str, content: Any) -> Any:
    return {name.title(): content} if content else name.title()


def flat(op: Op, **more: Any) -> Record:
    return {"op": op.f, **op.args, "result": bare(op), **more}


def changes(op: Op) -> bool:
    return op.f not in ("get", "read", "contains")


UNSET: Record = {"found": False, "swapped": False, "granted": False}
RECORDERS: dict[str, Callable[[Op], Record]] = {
    "omitempty": lambda op: {"op": op.f, **op.args, **omitempty(struct(op)), "status": "ok"},
    "omitempty with ok": lambda op: {"op": op.f, **op.args, **omitempty(struct(op)), "ok": True},
    "omitempty output": lambda op: porcupine(op, omitempty(struct(op))),
    "omitempty reply": lambda op: porcupine(op, {"err": "OK", **omitempty(struct(op))}),
    "shared flags": lambda op: {"op": op.f, **op.args, **UNSET, **struct(op)},
    "shared output": lambda op: porcupine(op, {"value": "", **UNSET, **struct(op), "err": ""}),
    "shared ok": lambda op: porcupine(op, {"value": op.value, "ok": bare(op) is True,
                                           "unknown": False}),
    "external tags": lambda op: {"op": variant(op.f, op.args), "result": {"Ok": bare(op)}},
    "external replies": lambda op: {"request": variant(op.f, op.args),
                                    "response": variant(op.f, struct(op))},
    "nested replies": lambda op: {"cmd": variant(op.f, op.args),
                                  "ret": {"Ok": variant(op.f + "_ok", struct(op))}},
    "flattened variant": lambda op: {op.f.title(): op.args, "output": bare(op)},
    "internal tags": lambda op: {"input": {"type": op.f.title(), **op.args},
                                 "output": {"type": op.f + "_ok", **struct(op)}},
    "adjacent tags": lambda op: {"op": omitempty({"t": op.f.title(), "c": op.args}),
                                 "result": {"t": "Ok", "c": bare(op)}},
    "adjacent replies": lambda op: {"command": {"kind": op.f, "data": op.args},
                                    "reply": {"kind": op.f, "data": struct(op)}},
    "outcome": lambda op: {"kind": variant(op.f, op.args), "outcome": {"Ok": bare(op)}},
    "tuples": lambda op: flat(op, result=["ok", bare(op)]),
    "own tag": lambda op: flat(op, result={"how": "Served", "body": bare(op)}),
    "arguments": lambda op: {"method": op.f, "args": op.args, "result": bare(op)},
    "own name of the function": lambda op: {"what": op.f, **op.args, "result": bare(op)},
    "constant type": lambda op: flat(op, type="operation"),
    "committed": lambda op: flat(op, status="ok", committed=changes(op)),
    "applied": lambda op: flat(op, **omitempty({"applied": changes(op)})),
    "flags of trouble": lambda op: flat(op, indeterminate=False, is_error=False),
    "meta": lambda op: flat(op, meta={"raft": {"term": len(op.f)}, "asked": f"n{len(op.f)}"}),
    "positions": lambda op: flat(op, applied_index=len(op.f), handled_by=op.f[::-1])}


class Recorders(Base):
    def test_each_recorder_with_each_model(self) -> None:
        for name, record in RECORDERS.items():
            for verdict in ("valid", "invalid"):
                for model, ops in histories(verdict == "valid").items():
                    # A single add or release with "ok":false may have failed.
                    is_unclear = name == "shared ok" and model in ("set", "lock")
                    with self.subTest(recorder=name, model=model):
                        self.expect(verdict, [record(op) for op in ops],
                                    *(["--unclear-ends", "info"] if is_unclear else []))

    def test_events_tuples_and_times_in_objects(self) -> None:
        for verdict in ("valid", "invalid"):
            events, wholes = [], []
            for i, op in enumerate(histories(verdict == "valid")["store"]):
                call = variant(op.f, list(op.args.values()) if len(op.args) > 1 else "x")
                events += [{"Invoke": {"client": 1, "op": call, "time": 2 * i}},
                           {"Return": {"client": 1, "result": bare(op), "time": 2 * i + 1}}]
                wholes.append(flat(op, timing={"start": 2 * i, "end": 2 * i + 1}))
            for records in (events, wholes):
                self.assertEqual(self.verdict(as_json(records)), verdict, records)

    def test_dots_reach_every_field(self) -> None:
        for last, verdict in ((2, "valid"), (1, "invalid")):
            steps: list[tuple[str, Record, Record]] = [
                ("put", {"n": 1}, {}), ("put", {"n": 2}, {}), ("put", {"n": 3}, {"err": "timeout"}),
                ("get", {}, {"n": last})]
            self.expect(verdict, [{"a": {"b": {"does": f}, "at": "x", **more}, "z": reply}
                                  for f, more, reply in steps],
                        "--field", "f=a.b.does,key=a.at,value=a.n,result=z.n")

    def test_process_minus_one_is_the_nemesis_unless_it_acts_as_a_client(self) -> None:
        records = timed([put(1, process=-1), {"f": "partition", "process": -1}, get(1)])
        for form in (records, [e for r in records for e in (
                {"type": kind, **{name: r[name] for name in r.keys() - {"call", "return"}}}
                for kind in ("invoke", "ok"))]):
            result = self.check(as_json(form))
            self.assertEqual((result["verdict"], *result["functions"]), ("valid", "get", "put"))

    def test_process_minus_one_keeps_its_other_functions(self) -> None:
        for f in ("clear", "verify", "read-after-heal"):
            self.expect("refused", [put(1), get(1), {"f": f, "process": -1}, get(None)], said=f)
        events = [{"process": 0, "type": kind, "f": f, "value": 1}
                  for f in ("write", "read") for kind in ("invoke", "ok")]
        shake = {"process": -1, "type": "info", "f": "shake"}
        self.assertEqual(self.verdict(as_json([*events, shake])), "valid")

    def test_a_store_may_have_one_key_without_a_name(self) -> None:
        for last, verdict in ((None, "valid"), (1, "invalid")):
            self.expect(verdict, [{"f": "put", "value": 1}, {"f": "delete"},
                                  {"f": "get", "value": last}])
        self.expect("valid", [{"f": "put", "value": 1}, {"f": "get", "value": 1}], "--model", "kv")

    def test_a_huge_record_is_refused(self) -> None:
        self.expect("refused", [put(1), get(1, **{f"x{i}": i for i in range(2000)})],
                    said="more than 1000 fields")


class Rule(Base):
    def test_the_ends_are_counted_by_function(self) -> None:
        result = self.check(as_json(timed([put(1), put(2, type="fail"), put(3, pending=True),
                                           put(4, pending=True), get(1)])))
        self.assertEqual(result["functions"]["put"], {"ok": 1, "fail": 1, "info": 2})
        self.assertIn("get: 1 ok, 0 fail, 0 info; put: 1 ok, 1 fail, 2 info\n",
                      self.run_program("check", "h").stdout)

    def test_a_flag_drops_no_answer(self) -> None:
        for name, good in (("ok", True), ("acked", True), ("timed_out", False), ("ok", 1)):
            self.expect("unknown", [put(1), put(2), get(2, **{name: good}),
                                    get(1, **{name: type(good)(not good)})], said="--unclear-ends")

    def test_all_reads_may_have_failed(self) -> None:
        for name, verdict in (("ok", "unknown"), ("done", "unknown"), ("committed", "invalid")):
            self.expect(verdict, [{**op, name: op["f"] == "put"}
                                  for op in (put(1), put(2), get(1), get(1))])

    def test_a_success_that_timed_out_is_read_in_both_ways(self) -> None:
        def ends(is_late: bool) -> list[Record]:
            return [{"ok": True, "timed_out": is_late}, {"timed_out": is_late, "status": "ok"},
                    {"result": {"ok": True, "timed_out": is_late}}]

        for early, late in zip(ends(False), ends(True)):
            self.expect("valid", [put(1, **early), put(2, **late), get(2)])
            stale = [put(1, **early), put(2, **late), get(1)]
            self.expect("unknown", stale, said='timed_out":true')
            self.expect("valid", stale, "--unclear-ends", "info")

    def test_a_change_without_its_flag_may_have_been_refused(self) -> None:
        ops = [put(1, committed=True), put(2), get(2)]
        self.expect("unknown", ops, said="was refused")
        self.expect("valid", ops, "--unclear-ends", "answer")
        self.expect("valid", [put(1), put(2, committed=True), get(2)])

    def test_a_flag_of_changes_may_be_their_answer_or_unset(self) -> None:
        self.expect("unknown", [put(1, kept=True), put(2, kept=False), get(2, kept=False)])
        self.expect("unknown", [put(1), delete(result={"found": False}), get(None)])

    def test_a_flag_may_first_be_true_late_in_the_file(self) -> None:
        early = [put(1), *[get(1, applied=False)] * 600, put(2), get(1, applied=False)]
        self.expect("invalid", early)
        self.expect("unknown", [*early, get(2, applied=True)])

    def test_suggested_options_keep_a_violation(self) -> None:
        acked = [put(1, acked=True), put(2, acked=True), put(3, acked=False), get(1, acked=True)]
        self.expect("refused", acked, said="--unclear-ends info")
        self.expect("invalid", acked, "--unclear-ends", "info")
        shaky = [put(1), put(2), put(3, shaky=True)]
        trouble = "--field error=shaky --unclear-ends info"
        self.expect("unknown", [*shaky, get(2)], said=trouble + " if it means trouble")
        self.expect("valid", [*shaky, get(2)], *trouble.split())
        self.expect("invalid", [*shaky, get(1)], *trouble.split())
        self.expect("unknown", [*shaky, get(1)], *trouble.replace("error", "outcome").split())
        self.expect("unknown", [put(1, status="fine"), put(2, status="fine"), get(1)],
                    "--unclear-ends", "info", said="no change has succeeded")

    def test_a_field_that_reads_and_changes_share_gets_a_note(self) -> None:
        columns: list[list[Any]] = [[3, 1, 3, 2, 1], ["east", "west", "west", "east", "east"],
                                    [True, False, False, True, True], [0, 2, 0, 0, 0]]
        for values in columns:
            for last, verdict in ((2, "valid"), (1, "invalid")):
                ops = [put(1), get(1), put(2), get(2), get(last)]
                result = self.check(as_json(timed([{**op, "zork": value}
                                                   for op, value in zip(ops, values)])))
                self.assertEqual(result["verdict"], verdict, result)
                self.assertIn('"zork" is not known', result["notes"][-1])

    def test_a_field_casts_doubt_only_on_what_it_could_explain(self) -> None:
        self.expect("unknown", [put(1, zork=0), put(2, zork=7), get(1, zork=0)])
        self.expect("unknown", [put(1, ttl=5), get(1), get(None)])
        self.expect("invalid", [put(1, ttl=5), put(2, ttl=5), get(2), get(1)])
        self.expect("invalid", [put(3, key="other", ttl=5), put(1), get(None)])
        self.expect("unknown", [put(1), put(2), get(1, as_of=12)])
        self.expect("valid", [put(1), put(2), get(2, as_of=12)])
        self.expect("invalid", [put(1), put(2), get(1, poll_ms=12)])

    def test_a_test_in_which_no_change_succeeded_is_not_valid(self) -> None:
        for f, nothing in (("broadcast", []), ("add", []), ("add", 0), ("write", None)):
            lost = [{"f": f, "value": n + 1, "error": "timeout"} for n in range(10)]
            self.expect("unknown", [{"f": "read", "value": nothing}, *lost], said="nothing was")

    def test_the_reason_names_what_is_missing(self) -> None:
        cases: list[tuple[str, list[Record]]] = [
            ("no read of it succeeded",
             [{"f": "broadcast", "value": 1}, {"f": "read", "value": [1]},
              {"f": "broadcast", "value": 2}, {"f": "read", "type": "fail", "call": 10**11}]),
            ("its answer lacks that step",
             [{"f": "txn", "value": [["r", 1, None], ["w", 1, 2]], "result": [["r", 1, None]]}])]
        for said, ops in cases:
            records = [{"call": 2 * i, **op, "return": op.get("call", 2 * i) + 1}
                       for i, op in enumerate(ops)]
            self.assertIn(said, self.check(as_json(records), "--time-unit", "ns")["reason"])


if __name__ == "__main__":
    accounting_test.PROGRAM = str(Path(sys.argv.pop()).resolve())
    unittest.main()

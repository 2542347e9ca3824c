"""What `faultline check` makes of first states, ids, omitted values and unknown words for types.

    doubtful_guesses_test.py [unittest's options] PROGRAM
"""
import json
import re
import shlex
import sys
import unittest
from pathlib import Path
from typing import Any, Iterator

import accounting_test
from accounting_test import Base, Record, as_events, as_json, as_pairs, as_table, timed

LAYOUTS = (as_json, as_table, as_pairs)


def op(f: str, value: Any = None, **fields: Any) -> Record:
    return {"f": f, "value": value, **fields}


def texts_of(ops: list[Record]) -> Iterator[str]:
    records = timed(ops)
    yield from (layout(records) for layout in LAYOUTS)
    yield as_json(records[::-1])


def stale_read(key: str, **fields: Any) -> list[Record]:
    return [op(f, value, key=key, **fields)
            for f, value in (("write", 71), ("write", 72), ("read", 71))]


class Guesses(Base):
    def expect_of(self, verdict: str, text: str, *options: str, said: str = "") -> str:
        result = self.check(text, *options)
        reason = str(result.get("reason", result.get("error")))
        self.assertEqual(result.get("verdict", "refused"), verdict, f"\n{text}{result}")
        self.assertIn(said, reason, text)
        return reason

    def expect_in_all(self, verdict: str, ops: list[Record], *options: str, said: str = "") -> None:
        for text in texts_of(ops):
            self.expect_of(verdict, text, *options, said=said)


class FirstState(Guesses):
    def test_a_zero_that_is_written_later_may_have_been_there_at_first(self) -> None:
        for zero, other in (0, 8), (-1, 8), ("", "red"), ("0", "8"), (False, True):
            for first in op("read", zero), op("cas", [zero, other]):
                ops = [first, op("write", other), op("write", zero), op("read", zero)]
                reason = self.expect_of("unknown", as_json(timed(ops)), said="--initial")
                named = shlex.split(re.findall(r"use (--initial \S+)", reason)[0])
                self.expect("valid", ops, *named)
                self.expect("invalid", ops, "--initial", "nil")

    def test_so_it_is_with_keys_and_deletes(self) -> None:
        ops = [op("get", 0, key="a"), op("put", 0, key="a"), op("get", 0, key="b")]
        self.expect_in_all("unknown", ops, said="--initial 0")
        ops = [op("get", "unset", key="a"), op("put", "unset", key="a")]
        self.expect("invalid", ops)
        self.expect("unknown", [each | {"value": "absent"} for each in ops], said="--initial empty")
        ops = [op("put", 0, key="a"), op("delete", key="a"), op("get", 0, key="a")]
        self.expect_in_all("unknown", ops, said="null if it found nothing")
        self.expect("unknown", [op("dequeue", 0), op("enqueue", 0), op("dequeue", 0)])

    def test_it_excuses_nothing_else(self) -> None:
        self.expect("invalid", [op("read", 5), op("write", 5)])
        self.expect("invalid", [op("read"), op("read", 0), op("write", 0)])
        self.expect("invalid", [op("write", 0), op("write", 8), op("read", 0)])

    def test_the_hint_names_the_option(self) -> None:
        (self.folder / "h").write_text(as_json(timed([op("read", 5), op("write", 5)])))
        self.assertIn("--initial", self.run_program("check", "h").stdout)


class Retries(Guesses):
    @staticmethod
    def sent_twice(name: str, ids: list[Any], first: str, last: str) -> list[Record]:
        ops = [op("put", "red", status=first, process=0), op("get", "red"), op("put", "blue"),
               op("put", "red", process=0), op("get", last)]
        return [{"status": "ok", "process": 1, **each, "key": "m", name: id_}
                for each, id_ in zip(ops, ids)]

    def test_a_request_that_is_sent_again_may_count_once(self) -> None:
        for name in "request_id", "seq", "id", "token", "idempotency_key", "trace":
            for ids in ["a1", "b1", "b2", "a1", "b3"], [1, 1, 2, 1, 3]:
                for first in "timeout", "ok":
                    self.expect_in_all("unknown", self.sent_twice(name, ids, first, "blue"),
                                       said=name)

    def test_so_it_is_on_one_line_and_for_counters(self) -> None:
        ops = self.sent_twice("seq", [1, 1, 2, 1, 3], "timeout", "blue")
        self.expect_of("unknown", json.dumps(timed(ops)) + "\n", said="sent again")
        ops = [op("add", 2, req_id=1), op("add", 2, req_id=1), op("add", 1, req_id=2),
               op("read", 3, req_id=3)]
        self.expect_in_all("unknown", ops, said="sent again")
        ops = [op("add", 1, seq=1, process=0), op("add", 1, seq=1, process=0), op("read", 1, seq=2)]
        self.expect_in_all("unknown", ops, said="sent again")

    def test_other_ids_excuse_nothing_and_the_answer_still_counts(self) -> None:
        for ids in [1, 2, 3, 4, 5], [1, 1, 1, 1, 1]:
            self.expect_in_all("invalid", self.sent_twice("seq", ids, "timeout", "blue"))
        ops = self.sent_twice("seq", [1, 2, 3, 1, 5], "timeout", "blue")
        self.expect_in_all("invalid", ops, "--field", "ignored=seq")
        self.expect_in_all("invalid", [ops[0], ops[3], ops[4] | {"value": None}])


class OmittedValues(Guesses):
    @staticmethod
    def lost(written: Any, ok: Record, found: Record) -> list[Record]:
        return [op("put", written, key="m", **ok), op("get", written, key="m", **ok, **found),
                {"f": "get", "key": "m", **ok}]

    def test_a_read_that_is_said_to_be_ok_has_found_nothing(self) -> None:
        for ok in {"outcome": "ok"}, {"status": 200}, {"ok": True}, {"type": "ok"}:
            for found in {"found": True}, {"exists": True}, {"success": True}, {}:
                for options in [], ["--unclear-ends", "info"]:
                    self.expect("invalid", self.lost("red", ok, found), *options)

    def test_or_a_zero_unless_a_flag_tells(self) -> None:
        ok = {"status": "ok"}
        ops = [op("put", 0, key="m", **ok), {"f": "get", "key": "m", **ok},
               op("put", 4, key="m", **ok), op("get", 4, key="m", **ok)]
        for options in [], ["--unclear-ends", "info"]:
            self.expect("unknown", ops, *options, said="line 2")
        self.expect("unknown", ops[1:], "--initial", "0")
        self.expect("invalid", self.lost(0, ok, {"found": True}))


class Blame(Guesses):
    def test_the_violation_that_is_shown_is_one_that_nothing_explains(self) -> None:
        innocents = [
            [op("write", 1), op("cas", [2, 3], cas="mismatch"), op("cas", [1, 4], cas="ok")],
            [op("write", 1), op("write", 2, result="not leader"), op("read", 1)],
            [op("write", 1), op("read", "?")],
            [op("read", 0), op("write", 0)]]
        for ops in innocents:
            for key in "a", "z":
                text = as_json(timed([each | {"key": "a"} for each in ops] + stale_read(key)))
                self.assertIn("72", self.expect_of("invalid", text, "--evidence", "proof",
                                                   "--html", "page.html", said=f'key "{key}"'))
                self.assertEqual(self.run_program("verify", "proof").returncode, 0)


class Events(Guesses):
    @staticmethod
    def events(name: str, steps: list[tuple[int, int, str, str, Any]]) -> list[Record]:
        return [{name: id_, "client": client, "kind": kind, "op": f, "value": value, "time": 10 * i}
                for i, (id_, client, kind, f, value) in enumerate(steps, 1)]

    def test_an_id_pairs_calls_that_overlap_or_never_return(self) -> None:
        for name in "id", "rpc", "request_id":
            for read, verdict in (3, "valid"), (4, "valid"), (None, "invalid"):
                events = self.events(name, [
                    (1, 0, "call", "write", 3), (2, 0, "call", "write", 4),
                    (1, 1, "call", "read", None), (2, 0, "return", "write", 4),
                    (1, 1, "return", "read", None), (3, 0, "call", "read", None),
                    (3, 0, "return", "read", read)])
                for layout in LAYOUTS:
                    self.expect_of(verdict, layout(events))
                    self.expect_of(verdict, layout(events), "--field", f"id={name}")

    def test_the_client_keeps_its_locks_and_a_return_need_not_name_it(self) -> None:
        for releaser, verdict in (5, "valid"), (6, "invalid"):
            events = self.events("rpc", [
                (1, 5, "call", "release", None), (2, 5, "call", "acquire", None),
                (2, 5, "return", "acquire", None), (3, releaser, "call", "release", None),
                (3, releaser, "return", "release", None)])
            self.expect_of(verdict, as_json(events), "--model", "owner-aware-mutex")
            for event in events[2::2]:
                del event["client"], event["op"]
            self.expect_of(verdict, as_json(events), "--model", "owner-aware-mutex")

    def test_a_field_that_is_no_id_pairs_nothing(self) -> None:
        events = self.events("run", [(1, 0, "call", "write", 3), (1, 0, "call", "write", 4),
                                     (1, 0, "return", "write", 4)])
        self.expect_of("refused", as_json(events), said="--field id=NAME")
        self.expect_of("refused", as_json(events), "--field", "id=run", said="pairs one call")

    @staticmethod
    def worded(name: str, words: list[Any]) -> list[Record]:
        steps = [("put", 4), ("put", 4), ("put", 5), ("put", 5), ("get", None), ("get", 4)]
        return [{"client": i // 4, "op": f, "key": "m", "time": 10 * i, name: word, "value": value}
                for i, ((f, value), word) in enumerate(zip(steps, words))]

    def test_two_unknown_words_that_alternate_are_call_and_return(self) -> None:
        for name in "type", "kind":
            for pair in ["req", "resp"], ["send", "recv"], ["request", "reply"], ["inv", "ok"]:
                for layout in LAYOUTS:
                    self.expect_of("invalid", layout(self.worded(name, pair * 3)))

    def test_a_word_is_no_success_unless_data_came_with_it(self) -> None:
        events = self.worded("type", ["req", "nack"] * 3)
        events[-1]["value"] = None
        self.expect_of("refused", as_json(events), said="--type")

    def test_other_words_need_the_option(self) -> None:
        events = self.worded("type", ["req", "yes", "req", "nope", "req", "yes"])
        for layout in LAYOUTS:
            self.expect_of("refused", layout(events), said="--type")
            self.expect_of("valid", layout(events), "--type", "invoke=req,ok=yes,fail=nope")
            self.expect_of("invalid", layout(events), "--type", "invoke=req,ok=yes,ok=nope")
            numbered = layout(self.worded("dir", [0, 1] * 3))
            self.expect_of("refused", numbered, said="--type")
            self.expect_of("invalid", numbered, "--field", "type=dir", "--type",
                           "invoke=0,return=1")
        self.assertIn("the types are", self.run_program("check", "--type", "a=b", "h").stderr)


class Results(Guesses):
    @staticmethod
    def swaps(flag: str, values: list[Any], last: int) -> list[Record]:
        a, b, c = values
        return [{"f": "put", "key": "m", "value": a},
                {"f": "cas", "key": "m", "old": a, "new": b, "result": b, flag: True},
                {"f": "cas", "key": "m", "old": a, "new": c, "result": b, flag: False},
                {"f": "get", "key": "m", "result": values[last]}]

    def test_a_flag_says_whether_a_cas_swapped_whatever_value_it_returns(self) -> None:
        for values in ["a", "b", "c"], [1, 0, 2], [5, 1, 7]:
            for last, verdict in (1, "valid"), (0, "invalid"):
                ops = self.swaps("swapped", values, last)
                self.expect_in_all(verdict, ops)
                self.expect_of(verdict, as_json(as_events(timed(ops))))
                self.expect_in_all(verdict, self.swaps("won", values, last), "--field",
                                   "outcome=won")
        self.expect_in_all("valid", self.swaps("success", ["a", "b", "c"], 1))
        self.expect("refused", self.swaps("won", ["a", "b", "c"], 1), said="--field outcome=")

    def test_the_flag_may_be_left_out_or_only_say_that_an_answer_came(self) -> None:
        ops = self.swaps("swapped", ["a", "b", "c"], 1)
        del ops[2]["swapped"]
        self.expect("valid", ops)
        ops = self.swaps("ok", ["a", "b", "c"], 1)
        ops[2]["ok"] = True
        self.expect("unknown", ops)
        self.expect("unknown", [op("write", 5, ok=True), op("write", 7, ok=True),
                                op("cas", [5, 7], result=7, ok=True)])

    def test_the_member_of_a_result_that_has_the_value_is_named(self) -> None:
        ops = [op("enqueue", item) for item in range(1, 5)]
        ops += [{"f": "dequeue", "out": {"deq_empty": False, "deq_item": item}}
                for item in range(1, 5)]
        self.expect("unknown", ops, said="--field result=out.deq_item")
        self.expect("unknown", ops, "--model", "bag", said="--field result=out.deq_item")
        self.expect("valid", ops, "--field", "result=out.deq_item")
        self.expect("unknown", [op("push", 1), {"f": "pop", "out": {"popped": True, "top": 1}}],
                    said="--field result=out.top")
        self.expect("refused", [op("add", 1, out={"add_new": True}),
                                op("contains", 1, out={"set_found": True})],
                    said="--field result=out.")


if __name__ == "__main__":
    accounting_test.PROGRAM = str(Path(sys.argv.pop()).resolve())
    unittest.main()

"""`faultline check` judges the results and outcomes of operations that have one line each.

    whole_operations_test.py [unittest's options] PROGRAM
"""
import runpy
import sys
import unittest
from pathlib import Path

import accounting_test
from accounting_test import Base, Record


class WholeOperations(Base):
    def test_a_false_alarm_may_have_two_causes(self) -> None:
        writes: list[Record] = [{"f": "write", "path": "/a", "value": 1},
                                {"f": "write", "path": "/b", "value": 2}]
        lost = {"f": "write", "path": "/a", "value": 3, "reason": "timeout"}
        ops = [*writes, lost, {"f": "read", "path": "/a", "value": 1}]
        options = "--field key=path,outcome=reason --unclear-ends info"
        self.expect("unknown", ops, said='"path"')
        self.expect("unknown", ops, "--field", "key=path", said="outcome=reason")
        self.expect("valid", ops, *options.split())
        self.expect("invalid", [*writes, lost, {"f": "read", "path": "/a", "value": None}],
                    "--field", "key=path")

    def test_many_transactions_on_registers_need_little_memory(self) -> None:
        figures = runpy.run_path(str(Path(__file__).parent.parent / "bench" / "figures.py"))
        ops = figures["closed_loop"](figures["Transactions"]("w"), 40_000, 32)
        text = accounting_test.as_json(list(ops))
        self.assertEqual(self.verdict(text, "--memory-limit", "150"), "valid")

    def test_the_result_of_an_echo(self) -> None:
        for result, verdict in (("hi", "valid"), ("bye", "invalid"), ("timeout", "valid")):
            self.expect(verdict, [{"f": "echo", "value": "a", "result": "a"},
                                  {"f": "echo", "value": "hi", "result": result}])

    def test_the_result_of_a_generate(self) -> None:
        for ids, verdict in ((["a7", "a8"], "valid"), (["a7", "a7"], "invalid"),
                             (["a7", "timeout", "timeout"], "valid")):
            self.expect(verdict, [{"f": "generate", "result": one} for one in ids])

    def test_the_results_of_a_log(self) -> None:
        for offset, verdict in ((1, "valid"), (0, "invalid")):
            self.expect(verdict, [
                {"f": "send", "value": [["send", "k", 5]], "result": [["send", "k", [0, 5]]]},
                {"f": "send", "value": [["send", "k", 6]], "result": [["send", "k", [offset, 6]]]},
                {"f": "poll", "value": [["poll"]], "result": [["poll", {"k": [[0, 5], [1, 6]]}]]}])

    def test_a_cas_returns_a_count(self) -> None:
        def ops(expected: int, result: int, read: int) -> list[Record]:
            return [{"f": "write", "value": 5},
                    {"f": "cas", "value": [expected, 6], "result": result},
                    {"f": "read", "value": read}]

        self.expect("valid", ops(5, 1, 6))
        self.expect("valid", ops(7, 0, 5))
        self.expect("unknown", ops(5, 0, 6))
        self.expect("invalid", ops(5, 0, 5), "--unclear-ends", "answer")

    def test_a_map_without_gets(self) -> None:
        for put, remove in (("set", "del"), ("put", "remove")):
            for again, verdict in ((False, "valid"), (True, "invalid")):
                self.expect(verdict, [{"f": put, "key": "k", "value": 7},
                                      {"f": remove, "key": "k", "result": True},
                                      {"f": remove, "key": "k", "result": False},
                                      {"f": remove, "key": "k", "result": again}])

    def test_a_printed_nil_is_no_error(self) -> None:
        for error in ("<nil>", "None"):
            self.expect("invalid", [{"f": f, "value": value, "err": error}
                                    for f, value in (("write", 1), ("write", 2), ("read", 1))])


if __name__ == "__main__":
    accounting_test.PROGRAM = str(Path(sys.argv.pop()).resolve())
    unittest.main()

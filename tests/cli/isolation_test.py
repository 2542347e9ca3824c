"""check and verify on transactions that are recorded in unusual ways, and at the weak levels.

usage: isolation_test.py [TEST] PROGRAM
"""
import json
from typing import Any

from scratch_target import ScratchTarget, main

Steps = list[list[Any]]


def event(process: int, steps: Steps, kind: str = "ok", **fields: int) -> dict[str, Any]:
    return {"process": process, "type": kind, "f": "txn", "value": steps} | fields


def operation(process: int, steps: Steps, call: int, end: int) -> dict[str, Any]:
    return {"process": process, "f": "txn", "value": steps, "call": call, "return": end}


class Isolation(ScratchTarget):
    def record(self, *records: dict[str, Any]) -> None:
        self.write("h.jsonl", "".join(json.dumps(record) + "\n" for record in records))

    def check(self, options: str, code: int) -> str:
        """Also verifies the evidence of every verdict."""
        if code > 1:
            ended = self.run_program(f"check {options} h.jsonl", code)
        else:
            (self.here / "e.jsonl").unlink(missing_ok=True)
            ended = self.run_program(f"check --evidence e.jsonl {options} h.jsonl", code)
            self.run_program("verify e.jsonl")
        return ended.stdout + ended.stderr

    def test_a_process_has_its_order_without_invocations(self) -> None:
        recordings: list[dict[str, Any]] = [{}, {"time": 5}]
        for times in recordings:
            self.record(event(3, [["append", "k", 1]], **times),
                        event(3, [["r", "k", []]], **times))
            self.check("", 1)
            self.check("--consistency strong-session-serializable", 1)
            self.check("--consistency causal", 1)
            self.check("--consistency serializable", 0)

    def test_completions_of_two_processes_have_an_order_only_by_their_times(self) -> None:
        events = [event(0, [["w", "x", 1]]), event(1, [["w", "y", 1]]),
                  event(1, [["r", "x", None]])]
        self.record(*events)
        self.assertIn("--consistency strong-session-serializable", self.check("", 2))
        self.check("--consistency strong-session-serializable", 0)
        self.record(*(each | {"time": i} for i, each in enumerate(events)))
        self.check("", 1)

    def test_completions_without_processes_have_no_order(self) -> None:
        self.record({"index": 0, "type": "ok", "f": "txn", "value": [["r", "x", 1]]},
                    {"index": 1, "type": "ok", "f": "txn", "value": [["w", "x", 1]]})
        self.assertIn("--consistency serializable", self.check("", 2))
        self.check("--consistency serializable", 0)

    def test_operations_without_processes_have_no_sessions(self) -> None:
        self.record({"f": "txn", "value": [["w", "x", 1]], "call": 1, "return": 2},
                    {"f": "txn", "value": [["r", "x", None]], "call": 2, "return": 3})
        self.check("", 0)
        self.assertIn('needs a "process"', self.check("--consistency causal", 254))

    def test_every_process_has_its_order_where_times_touch(self) -> None:
        for stale in (0, 1):
            self.record(*(operation(i, [["w", i, 1]], 1, 2) for i in (0, 1)),
                        *(operation(i, [["r", i, None if i == stale else 1]], 2, 3)
                          for i in (0, 1)))
            self.check("", 1)
            self.check("--consistency strong-session-read-atomic", 1)
            self.check("--consistency read-atomic", 0)

    def test_times_count_before_indices(self) -> None:
        write: Steps = [["w", "x", 1]]
        read: Steps = [["r", "x", None]]
        self.record(event(1, read, "invoke", index=0, time=30), event(1, read, index=1, time=40),
                    event(0, write, "invoke", index=2, time=10), event(0, write, index=3, time=20))
        self.check("", 1)

    def test_only_levels_that_hold_are_named(self) -> None:
        self.record(operation(0, [["w", "x", 1], ["w", "y", 1]], 1, 5),
                    operation(1, [["w", "x", 2], ["w", "y", 2]], 1, 5),
                    operation(2, [["r", "x", 1], ["r", "y", 2]], 1, 5))
        self.assertIn("no anomaly rules out strong-read-committed, monotonic-atomic-view, "
                      "cursor-stability; ruled out: read-atomic, consistent-view, and all",
                      self.check("", 1))
        self.assertIn("fractured-read", self.check("--consistency read-atomic", 1))

    def test_registers_may_have_initial_values(self) -> None:
        self.record(operation(0, [["r", "x", 5], ["w", "x", 6]], 1, 2),
                    operation(1, [["r", "x", 6], ["r", 7, 5], ["w", 7, 6]], 3, 4))
        self.assertIn("use --initial 5", self.check("", 1))
        self.check("--initial 5", 0)
        self.check("--initial x=5,7=5 --consistency causal", 0)
        self.check("--initial 4,7=5,x=5 --consistency serializable", 0)
        self.check("--initial 5,7=4", 1)
        self.assertIn("not 'five'", self.check("--initial five", 254))

    def test_an_initial_value_is_older_than_every_write(self) -> None:
        self.record(operation(0, [["w", "x", 1]], 1, 2), operation(1, [["r", "x", 0]], 3, 4))
        self.assertIn("read x = 0", self.check("--initial 0", 1))
        self.check("--initial 0 --consistency serializable", 0)

    def test_no_level_allows_to_read_what_nobody_wrote(self) -> None:
        self.record(event(0, [["append", "k", 1]], "fail"), event(0, [["append", "k", 2]]),
                    event(1, [["r", "k", [1, 7, 2]]]))
        self.assertIn("unwritten-read", self.check("--consistency read-uncommitted", 1))

    def test_a_key_with_an_initial_value_is_never_nil(self) -> None:
        self.record(operation(0, [["r", "x", None], ["w", "y", 1]], 1, 2))
        self.assertIn("unwritten-read", self.check("--initial 0", 1))

    def test_an_initial_value_that_is_written_again_proves_nothing(self) -> None:
        self.record(operation(0, [["r", "x", 0], ["w", "x", 1]], 1, 2),
                    operation(0, [["w", "x", 0]], 3, 4), operation(0, [["r", "x", 0]], 5, 6))
        self.assertIn("more than once", self.check("--initial 0", 2))


if __name__ == "__main__":
    main()

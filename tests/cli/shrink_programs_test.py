"""Tests `shrink` with real programs, and schedules that leave out the last steps of a run.

usage: shrink_programs_test.py [TEST] PROGRAM
"""
import json
import shutil
from typing import Any

from scratch_target import ScratchTarget, main

SECOND = 1_000_000_000
VALUES = (1, 4, 7, 9, 12)
# A register. Each test gives it a function `apply`, which sees every value that is written.
# It starts hundreds of times, so it avoids the slow import of `socket`.
SERVER = """
from _socket import SO_REUSEADDR, SOL_SOCKET, socket
seen, value = set(), "null"
server = socket()
server.setsockopt(SOL_SOCKET, SO_REUSEADDR, 1)
server.bind(("", 7000))
server.listen()
print("up", flush=True)
while True:
    peer = socket(fileno=server._accept()[0])
    asked = (peer.recv(999).decode() or "GET /null").split()[1][1:]
    if asked != "null":
        value = apply(int(asked)) or asked
        seen.add(int(asked))
    peer.sendall(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + value.encode())
    peer.close()
"""
CLIENT = {"http": {"write": {"url": "http://{address}:7000/{value}"},
                   "read": {"url": "http://{address}:7000/null", "json": ""}}}
TWO_ASSERTIONS = """
def apply(new):
    assert new != 9 or 4 in seen
    assert new != 9
"""
TWO_EXITS = """
import sys
def apply(new):
    if new == 9:
        sys.exit("the log is full" if 4 in seen else "the log is empty")
"""
GARBLES_9_AFTER_4 = """
def apply(new):
    return "77" if new == 9 and 4 in seen else None
"""


class Schedules(ScratchTarget):
    def write_schedule(self, ops: list[Any], **plan: Any) -> None:
        lines = [{"faultline": "schedule"} | plan, *ops]
        self.write("test.jsonl", "".join(json.dumps(line) + "\n" for line in lines))

    def lines(self, name: str) -> list[Any]:
        text = (self.here / name).read_text()
        return [json.loads(line) for line in text.splitlines() if not line.startswith("#")]

    def marks(self) -> set[str]:
        return {op[3] for op in self.lines("results/latest/history.jsonl")[1:]
                if op[1] == "nemesis"}


class Endings(Schedules):
    def run_with(self, ending: str, code: int) -> str:
        self.write_schedule([[SECOND, 0, "invoke", "write", 0, 1],
                             [2 * SECOND, "nemesis", "invoke", "kill", None, "n1"],
                             [3 * SECOND, "nemesis", "invoke", "finished", None, ending]],
                            **{"all-lead": True})
        return self.run_program("test --schedule test.jsonl", code).stderr

    def test_a_run_that_leaves_out_steps_is_never_valid_and_can_be_replayed(self) -> None:
        for ending, marks in (("at-once", set()), ("after-reads", {"start", "healed"})):
            self.run_with(ending, 2)
            self.assertEqual(self.marks(), {"kill", "finished"} | marks)
            self.assertIn("byte for byte", self.run_program("replay --from-schedule", 2).stdout)

    def test_an_unknown_ending_is_refused(self) -> None:
        self.assertIn("test.jsonl:4: expected no value for finished", self.run_with("soon", 254))

    def test_a_store_has_more_functions_than_it_must_have(self) -> None:
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        self.write_schedule([[0, 0, "invoke", "txn", 0, [[], [["put", 1, 1]], []]],
                             [0, 0, "invoke", "swap", 0]],
                            target="etcd", environment="virtual", workload="store")
        errors = self.run_program("test --schedule test.jsonl", 254).stderr
        self.assertIn("found swap", errors)
        self.assertNotIn("found txn", errors)


class Programs(Schedules):
    def find(self, apply: str, environment: str = "virtual", ends_at_once: bool = False) -> str:
        """Writes and reads each value, one every two seconds. Returns the run, which failed."""
        if environment == "virtual":
            self.need_virtual_time()
        self.write("kv/server.py", apply + SERVER)
        python = ["/usr/bin/python3", "-S"]
        self.describe(start=[*python, "{target}/server.py"], workloads=["rw-register"],
                      client=CLIENT)
        step = 2 * SECOND if environment == "virtual" else SECOND // 100
        ops = [[turn * step, 0, "invoke", *op] for turn, value in enumerate(VALUES, 1)
               for op in (("write", 0, value), ("read", 0))]
        if ends_at_once:
            ops.append([(len(VALUES) + 1) * step, "nemesis", "invoke", "finished", None, "at-once"])
        self.write_schedule(ops, target="./kv", environment=environment, nodes=1, nemeses=["none"],
                            workload="rw-register", concurrency=1, rate=5,
                            **{"threads-per-key": 1, "time-limit-ns": SECOND})
        self.run_program("test --schedule test.jsonl", 1)
        return str((self.here / "results/latest").resolve())

    def client_ops(self, name: str) -> list[Any]:
        return [op[3:] for op in self.lines(name)[1:] if op[1] != "nemesis"]

    def test_tries_are_short_and_checkpoints_do_not_change_the_result(self) -> None:
        run = self.find(GARBLES_9_AFTER_4)
        ended = self.run_program(f"shrink {run} --output least.jsonl", 1)
        self.assertIn("runs went on from a checkpoint", ended.stdout)
        self.assertIn("\nMinimal: ", ended.stdout)
        self.assertEqual(self.client_ops("least.jsonl"),
                         [["write", 0, 4], ["write", 0, 9], ["read", 0]])
        end = self.lines("least.jsonl")[-1]
        self.assertEqual(end[3:], ["finished", None, "at-once"])
        self.assertLess(end[0], 2 * SECOND)
        ended = self.run_program(f"shrink {run} --output same.jsonl --checkpoint-memory 0", 1)
        self.assertNotIn("checkpoint", ended.stdout.replace(str(self.here), ""))
        self.assertEqual(self.lines("same.jsonl"), self.lines("least.jsonl"))
        self.run_program("test --schedule least.jsonl", 1)

    def expect_two_failures(self, apply: str, kept: str, other: str) -> None:
        run = self.find(apply, ends_at_once=True)  # Else the reason is that n1 stays down.
        result = json.loads(self.run_program(f"shrink {run} --json", 1).stdout)
        self.assertEqual(self.client_ops(result["schedule"]), [["write", 0, 4], ["write", 0, 9]])
        self.assertIn(kept, self.run_program(f"test --schedule {result['schedule']}", 1).stdout)
        [met] = [one for one in result["other_failures"] if one["checker"] == result["checker"]]
        self.assertEqual(met["identity"], result["identity"])
        self.assertIn(other, self.run_program(f"test --schedule {met['schedule']}", 1).stdout)

    def test_another_assertion_of_the_function_is_reported_apart(self) -> None:
        self.expect_two_failures(TWO_ASSERTIONS, "line 4, in apply", "line 3, in apply")

    def test_another_exit_with_the_status_is_reported_apart(self) -> None:
        self.expect_two_failures(TWO_EXITS, "the log is full", "the log is empty")

    def test_a_check_of_the_user_keeps_the_final_phase(self) -> None:
        self.need_virtual_time()
        self.write("kv/check.sh", """echo '{"valid": false, "operations": [0]}'""")
        self.describe(workloads={"own": {"operations": [{"f": "ask"}],
                                         "check": ["sh", "{target}/check.sh"]}})
        self.run_program("test --target kv --env virtual --nemesis none --time-limit 0.1", 1)
        self.run_program("shrink --attempts 1 --output least.jsonl", 1)
        self.assertEqual(self.lines("least.jsonl")[-1][3:], ["finished", None, "after-reads"])

    def test_the_time_limit_ends_the_first_replay(self) -> None:
        run = self.find(GARBLES_9_AFTER_4, "local")
        with open(f"{run}/schedule.jsonl", "a") as schedule:
            print(json.dumps([9999 * SECOND, 0, "invoke", "read", 0]), file=schedule)
        plan = json.loads((self.here / run / "test.json").read_text())
        self.write(f"{run}/test.json", json.dumps(plan | {"fail-fast": False}))
        self.assertIn("the time was up", self.run_program("shrink --time-limit 1", 254).stderr)


if __name__ == "__main__":
    main()

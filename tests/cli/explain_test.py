"""Tests `explain`, and the options that its experiments use.

usage: explain_test.py [TEST] PROGRAM
"""
import json
import signal
import subprocess
from pathlib import Path
from typing import Any

from scratch_target import ScratchTarget, main

SECOND = 1_000_000_000
MILLISECOND = 1_000_000
NEMESIS = ["nemesis", "invoke"]
# A leader that is cut off answers a read. The pause long before has nothing to do with it.
STALE_READ = [[SECOND, 0, "invoke", "write", 0, 1],
              [1200 * MILLISECOND, *NEMESIS, "pause", None, "leader"],
              [1201 * MILLISECOND, *NEMESIS, "resume"],
              [2000 * MILLISECOND, *NEMESIS, "start-partition", None, "leader"],
              [2160 * MILLISECOND, 1, "invoke", "write", 0, 2],
              *([2190 * MILLISECOND, process, "invoke", "read", 0] for process in range(2, 7)),
              [4 * SECOND, *NEMESIS, "stop-partition"]]
# A register that acknowledges the value 9, but keeps 77.
SERVER = """
import socket
value = "null"
server = socket.create_server(("", 7000))
print("up", flush=True)
while True:
    peer = server.accept()[0]
    asked = peer.recv(99).decode()
    if asked == "9":
        print("\\x1b[2Jthe buffer is short", flush=True)
    if asked != "null":
        value = "77" if asked == "9" else asked
    peer.sendall((value if asked == "null" else asked).encode())
    peer.close()
"""
CLIENT = """
import json, os, socket, sys
for line in sys.stdin:
    op = json.loads(line)
    with socket.create_connection((os.environ["FAULTLINE_ADDRESS"], 7000)) as server:
        server.sendall(json.dumps(op.get("value")).encode())
        print(json.dumps({"type": "ok", "value": json.loads(server.recv(99))}), flush=True)
"""


class Explaining(ScratchTarget):
    def run_schedule(self, ops: list[Any], code: int, **plan: Any) -> None:
        lines = [{"faultline": "schedule"} | plan, *ops]
        self.write("test.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        self.run_program("test --schedule test.jsonl", code)

    def fail_with(self, ops: list[Any], **plan: Any) -> Path:
        self.run_schedule(ops, 1, **plan)
        return (self.here / "results/latest").resolve()

    def explain(self, options: str = "") -> Any:
        found = json.loads(self.run_program(f"explain --json --time-limit 10m {options}").stdout)
        self.assertTrue(found["complete"])
        return found

    def latest(self, name: str) -> list[Any]:
        lines = (self.here / "results/latest" / name).read_text().splitlines()
        return [json.loads(line) for line in lines[1:]]


class Simulator(Explaining):
    def test_it_names_the_fault_that_is_needed_and_no_other(self) -> None:
        run = self.fail_with(STALE_READ, bugs=["stale-read"])
        found = self.explain()
        self.assertLess(abs(found["rise"]["to"] - 2190 * MILLISECOND), 10 * MILLISECOND)
        self.assertLessEqual(found["window"]["to"] - found["window"]["from"], SECOND)
        faults = [cause for cause in found["causes"] if cause["kind"] == "fault"]
        self.assertEqual([fault["time"] for fault in faults], [2 * SECOND])
        self.assertEqual(faults[0]["without"]["failed"], 0)
        self.assertTrue(any(line["kind"] == "log" and line["text"].endswith("leads")
                            for line in found["story"]))
        self.assertEqual((self.here / "results/latest").resolve(), run)
        del found["run"]
        self.assertEqual(json.loads((run / "explanation.json").read_text()), found)
        self.run_program(found["passing"]["command"].split(maxsplit=1)[1])

    def test_a_harmless_breach_of_a_promise_does_not_rule_out_a_passing_run(self) -> None:
        self.run_program("test --bug stale-read --seed 3", 1)
        self.assertEqual(self.explain()["passing"]["verdict"], "valid")

    def test_the_number_of_jobs_changes_nothing(self) -> None:
        self.fail_with(STALE_READ, bugs=["stale-read"])
        one, three = self.explain("--jobs 1"), self.explain("--jobs 3")
        self.assertEqual((one["curve"], one["story"]), (three["curve"], three["story"]))

    def test_a_search_that_is_cut_short_keeps_a_longer_one(self) -> None:
        stored = self.fail_with(STALE_READ, bugs=["stale-read"]) / "explanation.json"
        whole = self.explain()
        longer = stored.read_text()
        for tenths in range(1, 6):  # Which limits cut it short depends on the machine.
            stored.write_text(longer)
            ended = subprocess.run([self.program, "explain", "--json", "--time-limit",
                                    f"0.{tenths}"], cwd=self.here, capture_output=True)
            if ended.returncode == 0 and json.loads(ended.stdout)["runs"] < whole["runs"]:
                self.assertEqual(stored.read_text(), longer)

    def test_a_valid_run_is_refused(self) -> None:
        self.run_program("test --time-limit 2 --seed 1")
        self.assertIn("nothing to explain", self.run_program("explain", 254).stderr)

    def test_a_run_in_real_time_is_refused(self) -> None:
        plan = self.fail_with(STALE_READ, bugs=["stale-read"]) / "test.json"
        plan.write_text(json.dumps(json.loads(plan.read_text()) | {"environment": "local"}))
        self.assertIn("was in real time", self.run_program("explain", 254).stderr)

    def test_a_run_that_no_longer_fails_is_refused(self) -> None:
        plan = self.fail_with(STALE_READ, bugs=["stale-read"], trace=True) / "test.json"
        plan.write_text(json.dumps(json.loads(plan.read_text()) | {"bugs": []}))
        self.assertIn("does not fail in the same way", self.run_program("explain", 254).stderr)

    def test_a_tiny_time_limit_is_named_as_the_reason(self) -> None:
        self.fail_with(STALE_READ, bugs=["stale-read"])
        self.assertIn("--time-limit", self.run_program("explain --time-limit 0.001", 254).stderr)

    def test_after_ctrl_c_it_prints_what_it_knows(self) -> None:
        self.run_program("test --bug old-leader --no-agreement --time-limit 10 --seed 25", 1)
        with subprocess.Popen([self.program, "explain", "--time-limit", "10m", "--jobs", "1"],
                              cwd=self.here, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as explain:
            assert explain.stdout is not None
            explain.stdout.readline()
            explain.send_signal(signal.SIGINT)
            out, error = explain.communicate()
        self.assertIn(explain.returncode, (0, 254), error)
        self.assertRegex(out + error, "cut short|stopped before")


class Turns(Explaining):
    TEST = "test --seed 1 --time-limit 2 --nemesis none --trace"

    def test_a_reseed_changes_only_what_follows(self) -> None:
        self.run_program(self.TEST)
        before = self.latest("history.jsonl")
        self.run_program(f"{self.TEST} --reseed 1:7")
        first = next(a for a, b in zip(before, self.latest("history.jsonl")) if a != b)
        self.assertTrue(SECOND <= first[0] < SECOND + 100 * MILLISECOND, first)

    def test_a_reseed_changes_latencies_even_if_no_operation_is_drawn(self) -> None:
        traces = []
        for reseeds in ([], ["1:7"]):
            self.run_schedule(STALE_READ, 0, trace=True, reseeds=reseeds)
            traces.append(self.latest("trace.jsonl"))
        first = next(a for a, b in zip(*traces) if a != b)
        self.assertTrue(SECOND <= first["at"] < SECOND + 200 * MILLISECOND, first)

    def test_one_message_is_lost(self) -> None:
        self.run_program(self.TEST)
        before = self.latest("trace.jsonl")
        sent = next(line for line in before
                    if line["at"] > SECOND and min(line.get("from", -1), line.get("to", -1)) >= 0)
        link = f"n{sent['from'] + 1}:n{sent['to'] + 1}"
        self.run_program(f"{self.TEST} --lose 1:{link}")
        first = next(b for a, b in zip(before, self.latest("trace.jsonl")) if a != b)
        self.assertEqual(first.get("lost"), sent["sent"])

    def test_a_link_that_does_not_exist_is_refused(self) -> None:
        for link in ("n1:n1", "n1:n9", "clients:n1", "n1"):
            self.assertIn("--lose", self.run_program(f"test --nodes 3 --lose 1:{link}", 254).stderr)


class VirtualTime(Explaining):
    def test_the_story_has_a_lost_write_although_a_read_has_seen_its_value(self) -> None:
        self.write("kv/server.py", SERVER)
        self.write("kv/client.py", CLIENT)
        self.describe(start=["python3", "-S", "{target}/server.py"], workloads=["register"],
                      client=["python3", "-S", "{target}/client.py"])
        ops = [[SECOND, 0, "invoke", "write", 0, 31], [2 * SECOND, 0, "invoke", "read", 0],
               [3 * SECOND, *NEMESIS, "kill", None, "n1"], [4 * SECOND, *NEMESIS, "start"],
               [6 * SECOND, 0, "invoke", "read", 0]]
        self.fail_with(ops, target="./kv", environment="virtual", nodes=1, nemeses=["kill"],
                       concurrency=1, **{"threads-per-key": 1})
        story = self.explain("--jobs 1")["story"]
        self.assertTrue(any("write 31" in line["text"] for line in story), story)

    def test_it_finds_the_write_that_did_the_damage_long_before_the_read(self) -> None:
        self.write("kv/server.py", SERVER)
        self.write("kv/client.py", CLIENT)
        self.describe(start=["python3", "-S", "{target}/server.py"], workloads=["register"],
                      client=["python3", "-S", "{target}/client.py"])
        ops = [[SECOND, 0, "invoke", "write", 0, 1], [2 * SECOND, 0, "invoke", "write", 0, 9],
               [3 * SECOND, 0, "invoke", "write", 1, 2], [9 * SECOND, 0, "invoke", "read", 0]]
        self.fail_with(ops, target="./kv", environment="virtual", nodes=1, nemeses=["none"],
                       concurrency=1, **{"threads-per-key": 1})
        found = self.explain("--jobs 1")
        self.assertEqual([cause["time"] for cause in found["causes"]], [2 * SECOND])
        self.assertTrue(any("the buffer is short" in line["text"] for line in found["story"]))
        self.assertFalse(any("\x1b" in line["text"] for line in found["story"]))
        self.assertEqual(found["passing"]["verdict"], "valid")


if __name__ == "__main__":
    main()

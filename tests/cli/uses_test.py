"""The three uses of Faultline from end to end: to verify a real cluster, to reproduce a bug, and to
show it to others. These are core tests, so they need only Python's own library and etcd.

usage: uses_test.py [TEST] PROGRAM
"""
import json
import re
import shutil
from html import unescape

from scratch_target import ScratchTarget, main


class Use(ScratchTarget):
    def result_of(self, arguments, code=0):
        """Returns the first JSON document that a command prints."""
        return json.loads(self.run_program(f"{arguments} --json", code).stdout.splitlines()[0])

    def history_of(self, result):
        return (self.here / result["run"] / "history.jsonl").read_text()

    def assert_evidence_holds(self, result):
        verified = self.result_of(f"verify {result['run']}")
        self.assertTrue(verified["verified"])
        self.assertIn(result["verdict"], [part["verdict"] for part in verified["parts"]])

    def assert_replays(self, result, code):
        again = self.result_of(f"replay {result['run']}", code)
        self.assertNotEqual(again["run"], result["run"])
        self.assertEqual(self.history_of(again), self.history_of(result))


class Etcd(Use):
    def setUp(self):
        super().setUp()
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")

    def survive_faults(self, environment):
        result = self.result_of(f"test --target etcd --env {environment} --nodes 3 --seed 1 "
                                "--workload register --nemesis partition,kill --no-swarm "
                                "--rate 30 --time-limit 10 --recovery-bound 600", (0, 2))
        # In real time, a busy machine may leave the verdict open. It must never make it invalid.
        doubts = {doubt["kind"] for doubt in result["doubts"]}
        if environment == "local" and "busy-machine" in doubts:
            return result
        self.assertEqual(result["verdict"], "valid")
        self.assertGreater(sum(result["faults"].values()), 0)
        self.assertIn('"ok","write"', self.history_of(result))
        self.assert_evidence_holds(result)
        return result

    def test_real_time(self):
        self.survive_faults("local")

    def test_virtual_time(self):
        self.need_virtual_time()
        result = self.survive_faults("virtual")
        faults = result["faults"]
        self.assertTrue(faults["partition"] and (faults["kill"] or faults.get("restart")), faults)
        self.assert_replays(result, 0)


class Bug(Use):
    def setUp(self):
        super().setUp()
        self.found = self.result_of("test --bug stale-read", 1)

    def test_shrink_and_replay(self):
        self.assert_evidence_holds(self.found)
        self.assert_replays(self.found, 1)
        shrunk = self.result_of(f"shrink {self.found['run']} --for 1h", 1)
        small = self.result_of(f"test --schedule {shrunk['schedule']}", 1)
        self.assertLess(small["events"], self.found["events"] / 10)
        self.assertEqual(small["findings"][0]["kind"], self.found["findings"][0]["kind"])
        self.assert_replays(small, 1)

        regression = self.here / shrunk["run"] / "regression.jsonl"
        self.run_program(f"test --schedule {regression.relative_to(self.here)}", 1)
        plan, *steps = (line for line in regression.read_text().splitlines() if line[:1] != "#")
        self.write("fixed.jsonl", "\n".join([json.dumps(json.loads(plan) | {"bugs": []}), *steps]))
        self.run_program("test --schedule fixed.jsonl", 0)

    def test_report(self):
        stored = self.here / self.found["run"] / "report.html"
        first = stored.read_text()
        stored.unlink()
        again = self.here / self.result_of(f"report {self.found['run']}")["output"]
        for page in (first, again.read_text()):
            for part in (self.found["reason"], "--bug stale-read", "<svg"):
                self.assertTrue(part in unescape(page), part)
            # A colleague gets only this file.
            self.assertIsNone(re.search(r'<(script|link|img)\b[^>]*(src|href)="(?!data:)', page))


if __name__ == "__main__":
    main()

"""Tests what a replay takes from its recording, and a schedule from its target.

usage: repeated_runs_test.py [TEST] PROGRAM
"""
import json

from scratch_target import ScratchTarget, main

SHORT = "test --target ./kv --nemesis none --time-limit 0.3 --rate 20"


class RepeatedRuns(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()

    def stored(self, name):
        return (self.here / "results/latest" / name).read_text()

    def test_a_crash_at_the_first_start_is_a_verdict_that_repeats(self):
        for environment in ("local", "virtual"):
            self.describe(start=["sh", "-c", "exit 2"])
            said = self.run_program(f"{SHORT} --env {environment}", 255).stderr
            self.assertIn("exited with status 2", said)
            self.describe(start=["sh", "-c", "kill -ABRT $$"])
            self.assertIn("INVALID: n1", self.run_program(f"{SHORT} --env {environment}", 1).stdout)
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)
        self.run_program(f"{SHORT} --env virtual --test-count 3", 1)

    def test_an_excused_exit_is_not_called_unexpected_whatever_the_verdict(self):
        exits_once = "echo up; [ -e {data}/a ] && exec sleep 999; : >{data}/a; sleep 1; exit 3"
        node = {"start": ["sh", "-c", exits_once], "restart": True}
        command = "test --target ./kv --env virtual --nemesis none --time-limit 5 --rate 5"
        self.describe(**node)
        self.assertIn("1 node exited (excused)", self.run_program(command).stdout)
        same_id = """while read op; do echo '{"type": "ok", "value": 1}'; done"""
        self.describe(**node, client=["sh", "-c", same_id])
        self.assertIn("1 node exited (see results/", self.run_program(command, 1).stdout)

    def test_a_replay_has_the_recorded_path_unless_another_program_comes_first(self):
        for folder in ("bin", "fixed"):
            self.write(f"{folder}/server", f"#!/bin/sh\necho {folder} $PATH up; exec sleep 999\n")
        self.describe(start=["sh", "-c", "exec server"])
        self.variables["PATH"] = f"{self.here}/bin/:/usr/bin:/bin"
        self.run_program(f"{SHORT} --env virtual")
        recorded = self.stored("n1.log"), self.stored("virtual.json")
        self.variables["PATH"] = "/a:/b:/usr/bin:/bin"
        self.run_program("replay")
        self.assertEqual((self.stored("n1.log"), self.stored("virtual.json")), recorded)
        self.variables["PATH"] = f"{self.here}/fixed:/usr/bin:/bin"
        # A replay may differ from its recording only if target.json has changed, here by a space.
        self.describe(start=["sh", "-c", "exec  server"])
        self.run_program("replay")
        self.assertIn("fixed", self.stored("n1.log"))

    def test_a_replay_finds_a_program_that_only_the_recorded_path_has(self):
        self.write("bin/own-server", "#!/bin/sh\necho up; exec sleep 999\n")
        self.describe(start=["own-server"])
        self.run_program(f"{SHORT} --env virtual")
        self.variables["PATH"] = "/usr/bin:/bin"
        self.assertIn("byte for byte", self.run_program("replay").stdout)

    def test_a_program_that_the_recorded_path_hid_does_not_count_as_replaced(self):
        for folder in ("bin", "hidden"):
            self.write(f"{folder}/server", "#!/bin/sh\necho $PATH up; exec sleep 999\n")
        self.describe(start=[f"{self.here}/hidden/server"])
        self.variables["PATH"] = f"{self.here}/bin:{self.here}/hidden:/usr/bin:/bin"
        self.run_program(f"{SHORT} --env virtual")
        recorded = self.stored("n1.log")
        self.variables["PATH"] += ":/more"
        self.run_program("replay")
        self.assertEqual(self.stored("n1.log"), recorded)

    def test_a_handwritten_schedule_has_the_recovery_time_of_its_target(self):
        self.describe(timeouts={"recovery": 77})
        plan = {"faultline": "schedule", "target": "./kv", "environment": "virtual", "nodes": 1,
                "workload": "unique-ids"}
        self.write("one.jsonl", json.dumps(plan) + '\n[0,0,"invoke","generate",null,null]\n')
        self.run_program("test --schedule one.jsonl")
        self.assertEqual(json.loads(self.stored("test.json"))["recovery-bound-ns"], 77e9)


if __name__ == "__main__":
    main()

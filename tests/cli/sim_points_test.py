"""Tests faults at points in the simulator.

usage: sim_points_test.py [TEST] PROGRAM
"""
import json
from typing import Any

from scratch_target import ScratchTarget, main

POINTS = "--nemesis point --nodes 3 --rate 100 --nemesis-interval 0.1"
TARGETS = ("raft", "paxos", "dynamo")


class SimulatedPoints(ScratchTarget):
    def ops(self, name: str = "results/latest/history.jsonl") -> list[Any]:
        lines = (self.here / name).read_text().splitlines()
        return [json.loads(line) for line in lines if line.startswith("[")]

    def nemeses(self, options: str) -> list[str]:
        self.run_program(f"test --rate 20 {options}")
        return list(json.loads((self.here / "results/latest/test.json").read_text())["nemeses"])

    def test_every_fourth_seed_has_them_unless_the_run_is_short(self) -> None:
        seeds = [seed for seed in range(1, 10)
                 if "point" in self.nemeses(f"--seed {seed} --time-limit 10")]
        self.assertEqual(seeds, [4, 8])
        self.assertNotIn("point", self.nemeses("--seed 4 --time-limit 5"))
        self.assertEqual(self.nemeses("--seed 4 --time-limit 10 --nemesis kill"), ["kill"])

    def test_correct_systems_stay_valid_under_these_faults(self) -> None:
        for target in TARGETS:
            with self.subTest(target):
                self.run_program(f"test --target {target} {POINTS} --test-count 5")
                effects = {op[5][0].split("-")[0]
                           for run in self.here.glob(f"results/{target}-*/2*/history.jsonl")
                           for op in self.ops(str(run))
                           if op[1:4] == ["nemesis", "info", "strike"] and len(op) == 6}
                self.assertLessEqual({"kill", "power", "pause", "isolate", "delay"}, effects)

    def test_a_run_and_its_schedule_give_the_same_history(self) -> None:
        for target in TARGETS:
            self.run_program(f"test --target {target} {POINTS} --time-limit 20")
            for command in ("replay", "replay --from-schedule"):
                with self.subTest(target=target, command=command):
                    self.assertIn("byte for byte", self.run_program(command).stdout)

    def test_a_failure_shrinks_to_strikes_at_named_points(self) -> None:
        self.run_program(f"test --bug volatile-term {POINTS} --time-limit 3 --test-count 20", 1)
        self.run_program("shrink --output least.jsonl", 1)
        strikes = [op[5] for op in self.ops("least.jsonl") if op[3] == "strike"]
        self.assertEqual(len(strikes), 1, strikes)
        self.assertRegex(strikes[0][0], "^(kill|power)-")
        self.run_program("test --schedule least.jsonl", 1)

    def test_late_answers_reach_a_leader_that_was_elected_again(self) -> None:
        ended = self.run_program("test --bug old-reply --nemesis point,message,kill,pause,partition"
                                 " --nodes 3 --rate 100 --nemesis-interval 0.1"
                                 " --set snapshot-every=20 --test-count 200", 1)
        self.assertIn("a read misses nothing", ended.stdout)


if __name__ == "__main__":
    main()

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
        self.assertEqual(seeds, [2, 6, 8])
        self.assertNotIn("point", self.nemeses("--seed 2 --time-limit 5"))
        self.assertEqual(self.nemeses("--seed 2 --time-limit 10 --nemesis kill"), ["kill"])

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
        # One seed in a hundred shows it, so the search begins at one that is known to.
        ended = self.run_program("test --bug old-reply --nemesis point,message,kill,pause,partition"
                                 " --nodes 3 --rate 100 --nemesis-interval 0.1"
                                 " --set snapshot-every=20 --seed 104 --test-count 200", 1)
        self.assertIn("a read misses nothing", ended.stdout)


class AimsOfOldSchedules(ScratchTarget):
    """No walk draws these aims any more, but stored schedules have them."""

    def setUp(self) -> None:
        super().setUp()
        self.run_program("test --nemesis point,kill --nodes 3 --no-swarm --time-limit 1 --seed 1")
        self.plan = json.loads((self.here / "results/latest/test.json").read_text())

    def hit_of(self, aim: str, kills_leader: bool = False, seed: int = 2) -> str:
        """Strikes while clients write, and returns 'FAULT POINT by NODE, visit N'."""
        millisecond = 10**6
        ops = [[at * millisecond, at // 20 % 6, "invoke", "write", 0, at % 3]
               for at in range(300, 3000, 20)]
        faults = [("kill", "leader")] * kills_leader + [("strike", [aim, "n1 n2 n3", seed])]
        ops += [[1900 * millisecond, "nemesis", "invoke", f, None, value] for f, value in faults]
        plan = self.plan | {"faultline": "schedule", "version": 1, "time-limit-ns": 4 * 10**9}
        self.write("old.jsonl", "\n".join(map(json.dumps, [plan, *ops])))
        self.run_program("test old.jsonl")
        lines = (self.here / "results/latest/history.jsonl").read_text().splitlines()
        hit = next(op for op in map(json.loads, lines[1:]) if op[2:4] == ["info", "strike"])
        self.assertEqual(len(hit), 6, hit)
        return "{} {} by {}, visit {}".format(*hit[5])

    def test_they_tell_the_leader_from_its_followers(self) -> None:
        self.assertRegex(self.hit_of("leader"), r"^isolate-before send node AppendEntries ")
        for aim in ("follower", "absentee"):
            self.assertRegex(self.hit_of(aim), r"^pause-after send node \w+Reply ")

    def test_they_wait_for_what_an_election_causes(self) -> None:
        self.assertRegex(self.hit_of("successor", True), r" send node (AppendEntries|Heartbeat) ")
        first = self.hit_of("first-change", True)
        self.assertRegex(first, r"^power-after write log on \w*Vote")
        early = self.hit_of("early-change", True)
        self.assertRegex(early, r"^power-after (write|sync) log ")
        self.assertNotEqual(early, first)

    def test_catching_up_counts_calls_on_files(self) -> None:
        self.assertRegex(self.hit_of("catch-up"), r"^delay sync log .*visit [1-3]$")


if __name__ == "__main__":
    main()

"""In virtual time the seed varies uptimes, the starts of programs, and settings.

usage: seeds_test.py [TEST] PROGRAM
"""
import json
import re
from typing import Any

from scratch_target import ScratchTarget, main

NODES = ("n1", "n2", "n3")
# It prints the time of day and all that tells the uptime, before and after it waits for a deadline.
CLOCKS = """
import ctypes, os, time
def show():
    about = (ctypes.c_long * 16)()
    ctypes.CDLL(None).sysinfo(about)
    boot = [line.split()[1] for line in open("/proc/stat") if line.startswith("btime")]
    print("clocks", time.time(), time.monotonic(), time.clock_gettime(time.CLOCK_BOOTTIME),
          open("/proc/uptime").read().split()[0], about[0], os.times().elapsed,
          time.time() - int(boot[0]), flush=True)
show()
time.sleep(3)
show()
print("up", flush=True)
time.sleep(999)
"""
SETTINGS = {"size": {"choices": ["1", "2", "3"], "drawn": True},
            "size-of-log": {"choices": ["a", "b"], "drawn": True},
            "reads": {"choices": ["safe", "stale"]}}


class Virtual(ScratchTarget):
    def run_test(self, options: str) -> str:
        return self.run_program("test --target kv --env virtual --nemesis none --time-limit 0.2 "
                                + options).stdout

    def kept(self, name: str) -> str:
        return (self.here / "results/latest" / name).read_text()

    def printed(self, node: str, word: str) -> list[list[str]]:
        lines = [line.split() for line in self.kept(f"{node}.log").splitlines()]
        return [words[1:] for words in lines if words[:1] == [word]]


class Hosts(Virtual):
    def clocks(self, seed: int) -> list[list[list[float]]]:
        self.run_test(f"--seed {seed}")
        return [[[float(word) for word in line] for line in self.printed(node, "clocks")]
                for node in NODES]

    def test_differ_in_uptime_and_agree_on_the_time_of_day(self) -> None:
        self.write("kv/clocks.py", CLOCKS)
        self.describe(nodes=3, start=["/usr/bin/python3", "-S", "{target}/clocks.py"])
        hosts = self.clocks(1)
        for before, after in hosts:
            self.assertAlmostEqual(before[0], hosts[0][0][0], delta=0.1)
            self.assertAlmostEqual(after[1] - before[1], 3, delta=0.01)
            for line in (before, after):
                for uptime in line[2:]:
                    self.assertAlmostEqual(uptime, line[1], delta=1.01, msg=line)
        self.assertEqual(len({int(before[1]) for before, _ in hosts}), 3)
        self.assertEqual(self.clocks(1), hosts)
        self.assertNotAlmostEqual(self.clocks(2)[0][0][1], hosts[0][0][1], delta=1)

    def test_start_at_different_instants_also_after_one_restart_of_all(self) -> None:
        self.describe(nodes=3, start=["sh", "-c", "date '+at %s%N'; echo up; exec sleep 999"])
        lines: list[Any] = [
            {"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 3,
             "workload": "unique-ids", "nemeses": ["kill"]},
            [0, "nemesis", "invoke", "restart", None, "n1 n2 n3"],
            [10**9, 0, "invoke", "generate"]]
        self.write("restart.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        self.run_program("test --schedule restart.jsonl")
        for life in (0, 1):
            times = [int(self.printed(node, "at")[life][0]) for node in NODES]
            self.assertTrue(10**6 < max(times) - min(times) < 11 * 10**6, times)


class Settings(Virtual):
    def setUp(self) -> None:
        super().setUp()
        self.describe(settings=SETTINGS, start=[
            "sh", "-c", "echo has {set:size} {set:size-of-log} {set:reads}; echo up; sleep 999"])

    def had(self, options: str) -> tuple[str, ...]:
        self.run_test(options)
        return tuple(self.printed("n1", "has")[0])

    def test_the_seed_draws_those_that_are_marked_and_not_given(self) -> None:
        drawn = [self.had(f"--seed {seed}") for seed in range(2, 8)]
        self.assertEqual([len(set(values)) > 1 for values in zip(*drawn)], [True, True, False])
        for seed, (size, _, _) in enumerate(drawn[:3], 2):
            self.assertEqual(self.had(f"--seed {seed} --set size-of-log=b,reads=stale"),
                             (size, "b", "stale"))

    def test_some_runs_keep_the_defaults(self) -> None:
        usual = ("1", "a", "safe")
        seed = next(seed for seed in range(2, 20) if self.had(f"--seed {seed}") != usual)
        for options in ("", f"--seed {seed} --no-swarm", f"--seed {seed} --set none"):
            self.assertEqual(self.had(options), usual, options)

    def test_a_run_names_them_and_its_command_repeats_it(self) -> None:
        said = self.run_test("--seed 5 --set reads=stale")
        self.assertRegex(said, r"random, by the seed: size=\d, size-of-log=[ab]\n")
        plan, history = self.kept("test.json"), self.kept("history.jsonl")
        self.run_program(self.repeat())
        self.assertEqual((self.kept("test.json"), self.kept("history.jsonl")), (plan, history))

    def test_a_run_from_before_a_setting_was_marked_can_be_repeated(self) -> None:
        self.run_test("--seed 5 --set reads=stale --no-swarm")
        self.run_program(self.repeat())
        self.assertEqual(json.loads(self.kept("test.json"))["settings"], ["reads=stale"])

    def repeat(self) -> str:
        found = re.search(r'faultline (test [^"]*)"', self.kept("results.json"))
        assert found
        return found[1]


if __name__ == "__main__":
    main()

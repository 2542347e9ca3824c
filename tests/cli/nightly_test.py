"""Tests what a search in CI relies on: its budget, fresh seeds, signals to its whole job, and files
that survive a power failure.

usage: nightly_test.py [TEST] PROGRAM
"""
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path

from scratch_target import main
from shards_test import SIMULATED, Shards, family_of

# It stands for a compiler, and builds once for each value of a setting.
BUILD = """import pathlib, sys, time
built = pathlib.Path(sys.argv[1], "built-" + sys.argv[2])
while not built.exists() and time.process_time() < 2:
    pass
built.touch()
"""
SHORT = "--target ./kv --jobs 1 --nemesis none --time-limit 0.1 --rate 100 --concurrency 1"
# Its ids stay unique if it is started again.
CLIENT = ["sh", "-c", """while read -r op; do n=$((n + 1))
  echo '{"type": "ok", "value": "'"$$-$n"'"}'; done"""]
LOGGER = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
int fdatasync(int file) {
  dprintf(2, "call sync\n");
  return 0;
}
int rename(const char* from, const char* to) {
  dprintf(2, "call rename %s\n", to);
  return ((int (*)(const char*, const char*))dlsym(RTLD_NEXT, "rename"))(from, to);
}
"""


class Budget(Shards):
    def setUp(self):
        super().setUp()
        self.write("kv/build.py", BUILD)
        self.describe(install=["/usr/bin/python3", "-S", "{target}/build.py", "{cache}",
                               "{set:kind}"], settings={"kind": {"choices": ["a", "b"]}})

    def on_fresh_machine(self, command):
        shutil.rmtree(self.here / "cache", ignore_errors=True)
        return self.search(command, (0, 2))[0]

    def test_installing_takes_none_of_the_cpu_time(self):
        self.need_virtual_time()
        for command in (f"campaign {SHORT} --env virtual", f"campaign {SHORT} --env local",
                        "sweep --target ./kv --scenario few --jobs 1"):
            with self.subTest(command):
                runs = self.on_fresh_machine(f"{command} --cpu 1")
                self.assertGreater(len(runs), 1)
                self.assertLess(max(run["cpu-seconds"] for run in runs), 1.5)

    def test_installing_takes_none_of_the_elapsed_time(self):
        self.need_virtual_time()
        # Each of the two combinations has a build of its own.
        self.write("kv/build.py", BUILD.replace("time.process_time() < 2", "time.sleep(8)"))
        for name in "ab":
            self.write(f"{name}.yaml", f"set: {{kind: {name}}}\nsteps: [writes: 1]")
        runs = self.on_fresh_machine("campaign a.yaml b.yaml --target ./kv --env virtual "
                                     "--no-sweep --jobs 2 --for 6 --run-limit 7 --seeds 1-2")
        self.assertEqual([run["verdict"] for run in runs], ["valid"] * 4)
        shutil.rmtree(self.here / "cache")
        said = self.run_program(f"test {SHORT} --env virtual --for 6 --test-count 2").stdout
        self.assertIn("all 2 runs", said)


class FreshSeeds(Shards):
    CAMPAIGN = "campaign --time-limit 1 --no-swarm --nemesis none --cpu 1 --jobs 1"

    def seeds_in(self, folder):
        return [run["seed"] for run in self.runs_in(folder)]

    def test_each_night_has_other_seeds_which_it_prints_and_keeps(self):
        said = self.run_program(f"{self.CAMPAIGN} --seed random --dir monday").stdout
        self.run_program(f"{self.CAMPAIGN} --seeds random --dir tuesday")
        monday = self.seeds_in("monday")
        self.assertFalse(set(monday) & set(self.seeds_in("tuesday")))
        self.run_program(f"{self.CAMPAIGN} {re.search('--seeds .*', said)[0]} --dir again")
        self.assertEqual(self.seeds_in("again")[0], monday[0])
        self.run_program(f"{self.CAMPAIGN.replace('cpu 1', 'cpu 2')} --seed random --dir monday")
        self.assertEqual(self.seeds_in("monday")[len(monday)], monday[-1] + 1)

    def test_shards_agree_on_them_or_are_refused(self):
        command = f"{self.CAMPAIGN} --seed random --shard"
        shards = [self.start(f"{command} {i}/2 --shared all") for i in range(2)]
        self.assertEqual([shard.wait() for shard in shards], [0, 0])
        self.assertEqual(self.seeds_in("all/shard-0")[0] + 1, self.seeds_in("all/shard-1")[0])
        self.assertIn("--shared", self.run_program(f"{command} 0/2 --dir one", 254).stderr)

    def test_a_sweep_begins_elsewhere_and_still_tries_all_cases(self):
        orders, beginnings = [], set()
        for seed in (1, 5_000_001, 6_000_001):
            runs, summary = self.search(f"{SIMULATED} --jobs 1 --seed {seed}")
            cases = [run["sweep"] for run in runs if run["sweep"]["case"]]
            orders.append([case["case"] for case in cases])
            beginnings.add(tuple((case["point"], case["fault"]) for case in cases[:12]))
            self.assertEqual(sorted(orders[-1]), list(range(1, summary["sweep"]["cases"] + 1)))
        self.assertEqual(orders[0], sorted(orders[0]))
        self.assertEqual(len({tuple(order) for order in orders}), 3)
        self.assertEqual(len(beginnings), 3)


class OutsideSignals(Shards):
    def signal_run(self, environment, ending, only_nodes):
        """Returns the exit code and the output of a test whose processes get a signal."""
        self.describe(start=["sh", "-c", "echo up; while sleep 0.05; do :; done"], client=CLIENT)
        shutil.rmtree(self.here / "results", ignore_errors=True)
        arguments = f"test --target ./kv --env {environment} --nemesis none --rate 5 " \
            f"--time-limit {30 if only_nodes else 3600}"
        with subprocess.Popen([self.program, *arguments.split()], cwd=self.here, text=True,
                              env=self.variables, stdout=subprocess.PIPE) as test:
            while test.poll() is None and not any(
                    '"ok"' in log.read_text() for log in self.here.glob("results/*/2*/history*")):
                time.sleep(0.01)
            for process in family_of(test.pid):
                with contextlib.suppress(OSError):
                    if not only_nodes or "echo up" in Path(f"/proc/{process}/cmdline").read_text():
                        os.kill(process, ending)
            said = test.communicate()[0]
        return test.returncode, said

    def test_one_to_all_processes_only_interrupts_the_run(self):
        self.need_virtual_time()
        for environment in ("virtual", "local"):
            for ending in (signal.SIGTERM, signal.SIGINT):
                code, said = self.signal_run(environment, ending, False)
                self.assertIn(code, (0, 2), said)

    def test_one_to_a_node_in_virtual_time_is_dropped_or_ends_the_run(self):
        self.need_virtual_time()
        code, said = self.signal_run("virtual", signal.SIGTERM, True)
        self.assertEqual(code, 0, said)
        code, said = self.signal_run("virtual", signal.SIGKILL, True)
        self.assertEqual(code, 2, said)
        self.assertIn("killed from outside", said)

    def test_one_that_a_node_sends_itself_is_still_a_crash(self):
        self.need_virtual_time()
        for name in ("TERM", "KILL"):
            self.describe(start=["sh", "-c", f"echo up; sleep 1; kill -{name} $$"])
            self.run_program("test --target ./kv --env virtual --nemesis none --time-limit 2", 1)


class Results(Shards):
    def test_a_file_is_synced_before_it_gets_its_name(self):
        self.write("logger.c", LOGGER)
        subprocess.run(["cc", "-shared", "-fPIC", "logger.c", "-o", "logger.so"], cwd=self.here,
                       check=True)
        self.variables |= {"LD_PRELOAD": f"{self.here}/logger.so",
                           "ASAN_OPTIONS": "verify_asan_link_order=0"}
        said = self.run_program("test --time-limit 1 --junit out.xml").stderr
        for name in ("results.json", "out.xml"):
            self.assertRegex(said, f"call sync\ncall rename .*{name}\n")

    def test_the_table_counts_a_scenario_that_could_not_be_played(self):
        self.need_virtual_time()
        self.describe()
        self.write("never.yaml", "steps: [writes: 1, await: {log: never, within: 1s}]")
        said = self.run_program("campaign never.yaml --target ./kv --env virtual --cpu 1 --dir c "
                                "--summary c.md --verbose", 2).stdout
        runs = self.runs_in("c")
        self.assertTrue(any("sweep" in run for run in runs))
        self.assertRegex(said, rf"never.yaml.* {len(runs)} +0 +0 +{len(runs)} ")
        self.assertIn(f"| {len(runs)} | 0 | 0 | {len(runs)} |", (self.here / "c.md").read_text())

    def test_a_merge_repeats_a_failure_from_where_the_shard_is_now(self):
        self.make_server("gap")
        self.run_program("sweep --target ./kv --scenario short.yaml --jobs 1 --shared there", 1)
        (self.here / "there").rename(self.here / "here")
        lines = self.run_program("sweep merge here --json", 1).stdout.splitlines()
        repeat = json.loads(lines[-1])["summary"]["causes"][0]["repeat"]
        self.assertIn(" here/shard-0/", repeat)
        self.run_program(repeat, 1)


if __name__ == "__main__":
    main()

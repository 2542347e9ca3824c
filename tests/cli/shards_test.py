"""Tests the shards of a search that share a folder, their merge, and the jobs that run them.

usage: shards_test.py [TEST] PROGRAM
"""
import contextlib
import json
import os
import signal
import subprocess
import time
from pathlib import Path

from scratch_target import main
from sweep_test import Sweep

SIMULATED = "sweep --scenario few --avoid point:delay,point:power,point:reset --keep-going"
REAL = "sweep --target ./kv --scenario short.yaml --avoid point:delay,point:reset --keep-going"


def family_of(process):
    """Returns the process, and then its descendants."""
    family = [process]
    with contextlib.suppress(OSError):
        for child in Path(f"/proc/{process}/task/{process}/children").read_text().split():
            family += family_of(int(child))
    return family


class Shards(Sweep):
    def setUp(self):
        super().setUp()
        self.write("few/one.yaml", "steps: [writes: 2, restart: any, writes: 1]")
        self.write("few/two.yaml", "steps: [writes: 1]")

    def start(self, arguments):
        shard = subprocess.Popen([self.program, *arguments.split()], cwd=self.here,
                                 env=self.variables, stdout=subprocess.DEVNULL,
                                 stderr=subprocess.DEVNULL)
        self.addCleanup(shard.wait)
        self.addCleanup(shard.kill)
        return shard

    def runs_in(self, folder):
        journal = self.here / folder / "campaign.jsonl"
        lines = journal.read_text().split("\n")[1:-1] if journal.exists() else []
        return [json.loads(line) for line in lines]

    def outcomes(self, *folders):
        return sorted((run["run"], run["sweep"], run["verdict"]) for folder in folders
                      for run in self.runs_in(folder) if not run.get("adopted"))

    def wait_for_runs(self, folder, count):
        while len(self.runs_in(folder)) < count:
            time.sleep(0.01)


class SharedFolder(Shards):
    def test_shards_together_make_each_run_of_one_machine_once(self):
        self.run_program(f"{SIMULATED} --dir alone")
        shards = [self.start(f"{SIMULATED} --jobs 1 --shard {i}/3 --shared all") for i in range(3)]
        self.assertEqual([shard.wait() for shard in shards], [0, 0, 0])
        self.assertEqual(self.outcomes("all/shard-0", "all/shard-1", "all/shard-2"),
                         self.outcomes("alone"))
        sizes = [len(self.runs_in(f"all/shard-{i}")) for i in range(3)]
        self.assertLessEqual(max(sizes) - min(sizes), 1)
        self.assertTrue((self.here / "all/index.html").exists())

    def test_the_last_shard_has_the_verdict_of_all(self):
        self.make_server("gap")
        first = self.run_program(f"{REAL} --shard 0/2 --shared all", 1).stdout
        self.assertFalse((self.here / "all/index.html").exists())
        last = self.run_program(f"{REAL} --shard 1/2 --shared all --junit all.xml", 1).stdout
        self.assertNotIn("merged:", first)
        self.assertIn("merged: 2 journals", last)
        self.assertIn("<failure", (self.here / "all.xml").read_text())

    def test_a_failed_scenario_stays_failed_in_the_shard_that_adopts_it(self):
        self.make_server("once")
        self.run_program(f"{REAL} --shard 0/2 --shared all", 1)
        self.run_program(f"{REAL} --shard 1/2 --shared all", 1)
        self.assertEqual({(run["verdict"], run["adopted"]) for run in self.runs_in("all/shard-1")},
                         {("invalid", True)})
        runs, _ = self.search("sweep merge all/shard-1 all/shard-0", 1)
        self.assertTrue(all((self.here / run["kept"] / "results.json").exists() for run in runs))

    def test_an_interrupted_shard_has_no_verdict_and_goes_on(self):
        for ending, code in ((signal.SIGTERM, 75), (signal.SIGKILL, -9)):
            command = f"campaign --seeds 1-40 --no-swarm --time-limit 15 --jobs 1 " \
                f"--shared {ending.name}"
            shard = self.start(command)
            self.wait_for_runs(f"{ending.name}/shard-0", 2)
            shard.send_signal(ending)
            self.assertEqual(shard.wait(), code)
            self.assertFalse((self.here / ending.name / "index.html").exists())
            self.assertIn("VALID: all 40 runs", self.run_program(command).stdout)
            self.assertEqual(len(self.runs_in(f"{ending.name}/shard-0")), 40)

    def test_a_signal_to_all_processes_of_a_shard_is_no_crash_of_a_node(self):
        self.need_virtual_time()
        self.describe(start=["sh", "-c", "echo up; while sleep 0.01; do :; done"])
        shard = self.start("campaign --target ./kv --env virtual --seeds 1 --nemesis none "
                           "--time-limit 3600 --shared all")
        while not any(log.stat().st_size for log in self.here.glob("all/shard-0/**/history*")):
            time.sleep(0.01)
        for process in family_of(shard.pid):
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGTERM)
        self.assertEqual((shard.wait(), self.runs_in("all/shard-0")), (75, []))

    def test_shards_that_get_known_failures_have_to_finish_again(self):
        command = "campaign --bug half-quorum --seeds 1-4 --no-swarm --time-limit 10 --jobs 1 " \
            "--shared all --known-failures known --shard"
        self.write("known", "")
        self.write("all-known", "\n".join(
            finding["line"] for run in self.search(
                "campaign --bug half-quorum --seeds 1-4 --no-swarm --time-limit 10 --keep-going "
                "--known-failures known", 1)[0] for finding in run.get("findings", [])))
        for shard in ("0/2", "1/2"):
            self.run_program(f"{command} {shard}", 1)
        (self.here / "all-known").rename(self.here / "known")
        self.assertNotIn("merged:", self.run_program(f"{command} 0/2").stdout)
        self.assertIn("VALID: all 4 runs", self.run_program(f"{command} 1/2").stdout)

    def test_a_shard_takes_over_the_scenario_of_one_that_dies(self):
        (self.here / "all").mkdir()
        with open(self.here / "all/locks", "w") as locks:
            os.lseek(locks.fileno(), 1, os.SEEK_SET)
            os.lockf(locks.fileno(), os.F_LOCK, 1)  # This is the lock of the first scenario.
            shard = self.start(f"{SIMULATED} --shared all --only-surveys")
            self.wait_for_runs("all/shard-0", 1)
            self.assertRaises(subprocess.TimeoutExpired, shard.wait, 1)
        self.assertEqual(shard.wait(), 0)
        self.assertEqual([run["sweep"]["scenario"] for run in self.runs_in("all/shard-0")],
                         ["few/two.yaml", "few/one.yaml"])

    def test_a_restart_does_not_give_a_shard_its_time_again(self):
        self.run_program("campaign --for 1 --no-swarm --time-limit 2 --shared all")
        journal = self.here / "all/shard-0/campaign.jsonl"
        header, run, *_ = journal.read_text().splitlines()
        journal.write_text(f"{header}\n{json.dumps(json.loads(run) | {'seconds': 3600})}\n")
        self.run_program("campaign --for 1 --no-swarm --time-limit 2 --shared all")
        self.assertEqual(len(self.runs_in("all/shard-0")), 1)

    def test_a_shard_refuses_the_scenarios_of_another_search_or_server(self):
        self.make_server("none")
        self.run_program(f"{REAL} --shard 0/2 --shared all --only-surveys")
        for other in ("--seed 2 --shard 1/2", "--shard 1/3"):
            ended = self.run_program(f"{REAL} {other} --shared all", 254)
            self.assertIn("those in that folder differ", ended.stderr)
        self.write("kv/server.py", (self.here / "kv/server.py").read_text() + "# new\n")
        self.assertIn("server.py has changed since another shard", self.run_program(
            f"{REAL} --shard 1/2 --shared all", 254).stderr)

    def test_a_shard_without_rights_names_them_and_makes_no_run(self):
        self.make_server("none")
        if os.geteuid() != 0:
            self.skipTest("only root can imitate a container")
        pod = 'mount --bind /dev/null /proc/uptime; exec setpriv --bounding-set=-sys_admin "$@"'
        ended = subprocess.run(["unshare", "-m", "sh", "-c", pod, "sh", self.program, *REAL.split(),
                                "--shared", "all"], cwd=self.here, capture_output=True, text=True)
        self.assertEqual((ended.returncode, ended.stdout), (254, ""))
        self.assertIn("SYS_ADMIN and NET_ADMIN", ended.stderr)


class Merge(Shards):
    def test_it_names_every_case_that_no_shard_has_tried(self):
        for shard in (0, 1):
            self.run_program(f"{SIMULATED} --shard {shard}/2 --dir all/{shard}")
        cases = [run["sweep"] for run in self.runs_in("all/1") if run["sweep"]["case"]]
        _, summary = self.search("sweep merge all/0 --untried untried.txt", 2)
        names = [f"case {one['case']} ({one['fault']} at `{one['point']}` in {one['scenario']}), "
                 f"role {one['role']}, sequel {one['sequel'] or 'none'}"
                 for one in sorted(cases, key=lambda one: one["case"])]
        self.assertEqual(summary["untried-cases"], names)
        self.assertEqual((self.here / "untried.txt").read_text().splitlines(), names)
        self.assertIn(f"untried  {names[0]}\n", self.run_program("sweep merge all/0", 2).stdout)

    def test_a_limit_of_time_excuses_no_shard_that_is_missing_or_unfinished(self):
        self.run_program(f"{SIMULATED} --cpu 1 --shard 0/2 --shared all")
        self.run_program(f"{SIMULATED} --cpu 1 --shard 1/3 --dir third")
        self.run_program("sweep merge all third", 2)
        self.run_program(f"{SIMULATED} --cpu 1 --shard 1/2 --shared all --only-surveys")
        self.assertEqual(self.search("sweep merge all", 2)[1]["unfinished-shards"], ["1/2"])
        self.run_program(f"{SIMULATED} --cpu 1 --shard 1/2 --shared all")
        self.run_program("sweep merge all")

    def test_it_finds_the_shards_among_the_other_entries_of_a_volume(self):
        for i in (0, 1):
            self.run_program(f"campaign --seeds 1-2 --time-limit 2 --shard {i}/2 --dir v/{i}")
        self.write("v/lost+found/#12", "")
        self.write("v/notes.txt", "")
        for paths in ("v", "v/0 v/1 v/lost+found v/notes.txt"):
            self.assertIn("VALID: all 2 runs", self.run_program(f"campaign merge {paths}").stdout)
        self.run_program("campaign merge v/0 v/lost+found", 2)
        self.run_program("campaign merge v/lost+found", 254)

    def expect_two_builds_to_be_refused(self, environment, change, name):
        command = f"campaign --target ./kv --env {environment} --seeds 1-2 --nemesis none " \
            "--time-limit 1"
        self.run_program(f"{command} --shard 0/2 --dir 0")
        change()
        self.run_program(f"{command} --shard 1/2 --dir 1")
        self.assertIn(f"{name} differs", self.run_program("campaign merge 0 1", 254).stderr)
        self.assertIn("has changed", self.run_program(f"{command} --shard 0/2 --dir 0", 254).stderr)
        self.run_program("campaign merge 0 1 --allow-different-builds")

    def test_it_refuses_random_runs_of_different_servers(self):
        self.make_server("none")
        text = (self.here / "kv/server.py").read_text()
        self.expect_two_builds_to_be_refused(
            "virtual", lambda: self.write("kv/server.py", text + "# new\n"), "server.py")

    def test_in_real_time_it_refuses_different_versions(self):
        self.describe(version=["cat", "{target}/version"])
        self.write("kv/version", "1.0\n")
        self.expect_two_builds_to_be_refused(
            "local", lambda: self.write("kv/version", "1.1\n"), "kv")


if __name__ == "__main__":
    main()

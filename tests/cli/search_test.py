"""Tests that a search keeps its evidence however it ends, and gets past a frequent failure.

usage: search_test.py [TEST] PROGRAM

FAULTLINE_ENDINGS says how many campaigns are ended at a random moment.
"""
import json
import os
import random
import re
import signal
import subprocess
import time
from pathlib import Path

from scratch_target import ScratchTarget, main

SIMULATED = "--bug follower-read --no-swarm --time-limit 20 --no-fail-fast"
PROGRAMS = "--target ./kv --env virtual --nemesis kill --time-limit 10 --rate 20"
# Every client counts from 1, so ids are given twice.
SAME_IDS = ["sh", "-c", """while read -r op; do n=$((n + 1))
  echo '{"type": "ok", "value": '$n'}'; done"""]
# Each start reads a file that it has never synced.
CARELESS = """
[ ! -e state ] || [ -s state ] || { echo "the state is empty"; exit 1; }
rm -f state; echo 1 >state
echo up
while sleep 1; do echo 1 >>log; done
"""
# It never gets ready after a kill.
STUCK = """
until mkdir lock 2>&-; do echo "attempt $((n += 1)) to take the lock failed"; sleep 0.3; done
echo up
while sleep 0.1; do echo serving; done
"""
# A backup of targets/example-api forgets the titles of the tickets.
DROPS_TITLES = """            for ticket in self.kept["data"].values():
                ticket.pop("title", None)
"""
# It crashes two seconds after its first start.
SHORT_LIVED = """
echo up
mkdir started 2>&- && sleep 2 && kill -SEGV $$
exec sleep 999
"""
# It crashes in one of two functions, and prints nothing about that.
TWO_CRASHES = r"""
#include <stdio.h>
#include <unistd.h>
void in_log(int *nowhere) { *nowhere = 1; }
void in_snapshot(int *nowhere) { *nowhere = 2; }
int main(int count, char **words) {
  fputs("up\n", stderr);
  if (!fopen("crashed", "wx")) pause();
  sleep(1);
  (words[1][0] == 'l' ? in_log : in_snapshot)(0);
}
"""


class Searches(ScratchTarget):
    def records(self, folder):
        lines = (self.here / folder / "campaign.jsonl").read_text().splitlines()[1:]
        return sorted(map(json.loads, lines), key=lambda run: run["run"])

    def assert_evidence(self, folder):
        """Returns the number of invalid runs, each of which is judged again and replayed."""
        invalid = [run for run in self.records(folder) if run["verdict"] == "invalid"]
        for run in invalid:
            self.run_program(f"analyze --results {folder}/runs/seed-{run['seed']}", 1)
            replayed = self.run_program(f"replay {folder}/{run['kept']} --results again", 1)
            self.assertIn("byte for byte", replayed.stdout)
        return len(invalid)


class Endings(Searches):
    def end_campaigns(self, test):
        chance = random.Random(1)
        found = 0
        for number in range(int(os.environ.get("FAULTLINE_ENDINGS", "3"))):
            how = ("--for", "Ctrl-C", "kill")[number % 3]
            first = 100 * number + 1
            command = f"campaign {test} --keep-going --jobs 2 --dir c{number}".split()
            command += ["--seeds", f"{first}-{first + 3}"]
            with self.subTest(how=how, number=number):
                self.end(command, how, chance, self.here / f"c{number}")
                found += self.assert_evidence(f"c{number}")
        self.assertGreater(found, 0)

    def end(self, command, how, chance, folder):
        moment = chance.uniform(0, 0.7)
        if how == "--for":
            command += ["--for", f"{1 + moment:.3f}"]
        with subprocess.Popen([self.program, *command], cwd=self.here, env=self.variables,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as campaign:
            while campaign.poll() is None and not (folder / "runs").exists():
                time.sleep(0.005)
            time.sleep(moment)
            if how == "Ctrl-C":
                campaign.send_signal(signal.SIGINT)
            if how == "kill" and campaign.poll() is None:
                self.kill_worker_of(campaign.pid)
            self.assertIn(campaign.wait(), (0, 1, 2))

    @staticmethod
    def kill_worker_of(parent):
        try:
            workers = Path(f"/proc/{parent}/task/{parent}/children").read_text().split()
            os.kill(int(workers[0]), signal.SIGKILL)
        except (IndexError, OSError):
            pass  # The campaign has just ended.

    def test_in_the_simulator(self):
        self.end_campaigns(SIMULATED)

    def test_in_virtual_time(self):
        self.need_virtual_time()
        self.describe(client=SAME_IDS)
        self.end_campaigns(f"{PROGRAMS} --no-fail-fast")

    def test_a_run_that_is_interrupted_while_clients_wait_replays(self):
        self.need_virtual_time()
        self.describe(client=["sh", "-c", SAME_IDS[2].replace("; do ", "; do sleep 0.5; ")])
        endless = PROGRAMS.replace("--time-limit 10", "--time-limit 100000 --no-fail-fast")
        with subprocess.Popen([self.program, "test", *endless.split()], cwd=self.here,
                              env=self.variables, stdout=subprocess.DEVNULL) as test:
            history = self.here / "results/latest/history.jsonl"
            while test.poll() is None and not (history.exists() and history.stat().st_size > 5000):
                time.sleep(0.005)
            test.terminate()
        replayed = self.run_program("replay results/latest --results again", 1)
        self.assertIn("from seed 1: the same history byte for byte", replayed.stdout)

    def test_a_run_that_is_cut_short_is_stored_itself(self):
        self.run_program("campaign --bug follower-read --no-swarm --seeds 1 --no-fail-fast "
                         "--time-limit 100000 --for 1s --dir c", 1)
        self.run_program("analyze --results c/runs/seed-1", 1)

    def test_a_known_failure_does_not_excuse_a_run_that_was_cut_short(self):
        self.write("known.txt", "raft register *: *\n")
        endless = "--bug follower-read --no-swarm --time-limit 100000 --known-failures known.txt"
        self.run_program(f"campaign {endless} --seeds 1 --for 1s --dir c", 2)
        with subprocess.Popen([self.program, "test", *endless.split()], cwd=self.here,
                              stdout=subprocess.PIPE, text=True) as test:
            history = self.here / "results/latest/history.jsonl"
            while not history.exists() or history.stat().st_size < 200_000:
                time.sleep(0.005)
            test.terminate()
            self.assertIn("INVALID", test.communicate()[0])
            self.assertEqual(test.returncode, 2)

    def test_a_full_disk_ends_the_search(self):
        (self.here / "small").mkdir()
        script = (f'mount -t tmpfs -o size=12m none small || exit 77; "$0" campaign {SIMULATED} '
                  "--keep-going --jobs 2 --seeds 1-200 --dir small/c; code=$?; "
                  "cp -a small/c c; exit $code")
        ended = subprocess.run(["unshare", "-rm", "sh", "-c", script, self.program], cwd=self.here,
                               capture_output=True, text=True)
        if ended.returncode == 77 or ended.stderr.startswith("unshare:"):
            self.skipTest("this machine has no namespaces for a small disk")
        self.assertEqual(ended.returncode, 1, ended.stderr)
        self.assertIn("the disk is full", ended.stderr)
        self.assertGreater(self.assert_evidence("c"), 1)


class Jobs(Searches):
    def test_a_series_gives_the_same_with_any_number_of_jobs(self):
        stored = []
        for jobs in (1, 3):
            ended = self.run_program("test --bug stale-read --no-swarm --time-limit 10 --json "
                                     f"--test-count 40 --jobs {jobs} --results r{jobs}", 1)
            runs = [json.loads(line) for line in ended.stdout.splitlines()]
            folders = sorted((self.here / f"r{jobs}").glob("raft-register/2*"))
            self.assertEqual([self.here / run["run"] for run in runs], folders)
            self.assertEqual((self.here / f"r{jobs}/latest").resolve(), folders[-1].resolve())
            stored.append([(folder / "history.jsonl").read_text() for folder in folders])
        self.assertEqual(stored[0], stored[1])

    def test_a_budget_of_cpu_time_covers_all_sittings_of_a_campaign(self):
        for budget in (1, 1, 2):
            ended = self.run_program(
                f"campaign --cpu {budget} --jobs 1 --time-limit 10 --dir c --verbose")
            self.assertIn(f"s of CPU in all, and --cpu allows {budget} s", ended.stdout)
            used = [run.get("cpu-seconds", 0) for run in self.records("c")]
            self.assertGreaterEqual(sum(used), budget)
            self.assertLess(sum(used[:-1]), budget)


class Groups(Searches):
    def test_fatal_signals_are_told_apart_by_their_function(self):
        self.need_virtual_time()
        self.write("kv/server.c", TWO_CRASHES)
        self.write("kv/known-bugs.json", json.dumps(
            [{"name": "the bad log", "about": "it crashes",
              "may-be": [{"kinds": ["node-crashed"], "identities": ["in_log"]}]}]))
        self.describe(start=["{target}/server", "{set:place}"],
                      settings={"place": {"choices": ["log", "snapshot"], "drawn": True}})
        test = "--target ./kv --env virtual --nemesis none --time-limit 2 --rate 5"
        for flag in ("-s", "-g"):
            subprocess.run(["cc", flag, "-o", "server", "server.c"], cwd=self.here / "kv",
                           check=True)
            ended = self.run_program(
                f"campaign {test} --keep-going --seeds 1-8 --dir c{flag} --verbose", 1)
            self.assertEqual(ended.stdout.count("such as seed"), 2, ended.stdout)
        self.assertRegex(ended.stdout, r"bug +(\d) of \1 runs may be the bad log")
        merged = self.run_program("campaign merge c-g --json", 1).stdout.splitlines()[-1]
        self.assertCountEqual([list(cause.get("known-bugs", [])) for cause in
                               json.loads(merged)["summary"]["causes"]],
                              [["the bad log"], []])
        said = self.run_program(f"test {test}", 1).stdout
        self.assertIn("in `in_log` (server.c:4), called from `main` (server.c:10)", said)
        self.assertIn("may be the bad log", said)
        self.write("known.txt", "kv unique-ids crashes: node-crashed: SIGSEGV\n")
        self.run_program(f"test {test} --known-failures known.txt")

    def test_a_node_that_is_stuck_is_shown_with_what_it_keeps_logging(self):
        self.need_virtual_time()
        self.describe(start=["sh", "-c", STUCK], timeouts={"start": 2, "recovery": 2})
        said = self.run_program(f"test {PROGRAMS} --power-failure none", 1).stdout
        self.assertRegex(said, r"n1, \d+ times: attempt \d+ to take the lock failed")
        self.assertNotIn("times: serving", said)


class Budgets(Searches):
    BUSY = "echo up; while sleep 0.5; do echo 1 >>log; done"

    def setUp(self):
        super().setUp()
        self.need_virtual_time()

    def events(self, arguments, code=0):
        self.run_program(f"test --target ./kv --env virtual --seed 1 {arguments}", code)
        return (self.here / "results/latest/history.jsonl").read_text().count("\n")

    def test_a_limit_on_system_calls_cuts_random_runs_which_still_replay(self):
        self.describe(start=["sh", "-c", self.BUSY])
        for kind in ("--walk 60", "--time-limit 60 --rate 5"):
            with self.subTest(kind):
                whole = self.events(f"{kind} --nemesis kill")
                cut = self.events(f"{kind} --nemesis kill --syscall-limit 500")
                self.assertLess(cut, whole / 2)
                self.assertIn("byte for byte", self.run_program("replay").stdout)
                self.run_program("replay --from-schedule")

    def test_a_run_that_only_holds_threads_is_cut(self):
        self.describe(start=["sh", "-c", self.BUSY])
        for kind in ("--walk 10", "--time-limit 60 --rate 5"):
            with self.subTest(kind):
                run = f"{kind} --nemesis hold"
                self.assertLess(self.events(f"{run} --syscall-limit 500"), self.events(run) / 2)

    def test_a_scenario_that_is_cut_is_unknown(self):
        self.describe(start=["sh", "-c", self.BUSY])
        for steps in ("restart: n1, await: 2s, " * 30, "restart: n1, await: 60s, "):
            self.write("long.yaml", f"lenient: true\nsteps: [writes: 1, {steps}writes: 1]")
            test = "test long.yaml --target ./kv --env virtual"
            self.run_program(test)
            said = self.run_program(f"{test} --syscall-limit 500", 2).stdout
            self.assertIn("--syscall-limit was reached", said)

    def test_a_run_with_a_limit_ends_at_a_crash(self):
        self.describe(start=["sh", "-c", SHORT_LIVED])
        timed = "--time-limit 60 --rate 5 --nemesis none"
        whole = self.events(timed, 1)
        self.assertLess(self.events(f"{timed} --syscall-limit 1000000", 1), whole / 2)
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)

    def test_a_campaign_chooses_the_limit_unless_it_is_told_how_long_runs_are(self):
        self.describe(survives=["kills"])
        for folder, option, is_limited in (("a", "", True), ("b", "--walk 3", False)):
            self.run_program(f"campaign --target ./kv --env virtual --no-sweep --cpu 10m "
                             f"--seeds 1-2 --dir {folder} {option}")
            for run in self.records(folder):
                self.assertEqual("--syscall-limit 13500" in run["repeat"], is_limited)

    def test_a_scenario_does_not_draw_a_setting_that_was_added_for_searches(self):
        size = {"choices": ["usual", "small"], "drawn": True, "in_scenarios": False}
        self.describe(settings={"size": size}, survives=["kills"])
        self.write("one.yaml", "steps: [writes: 1]")
        for test, is_drawn in (("one.yaml", False), ("--walk 1", True)):
            self.run_program(f"test {test} --target ./kv --env virtual --seed 1")
            plan = json.loads((self.here / "results/latest/test.json").read_text())
            self.assertEqual(any("size=" in one for one in plan.get("settings", [])), is_drawn)


class Steering(Searches):
    def test_a_frequent_failure_becomes_rare(self):
        self.need_virtual_time()
        self.describe(start=["sh", "-c", CARELESS], timeouts={"start": 2, "recovery": 2})
        ended = self.run_program(
            f"campaign {PROGRAMS} --keep-going --seeds 1-20 --dir c --verbose", 1)
        self.assertRegex(ended.stderr, "ends many runs, so most of the next ones avoid lost-writes")
        self.assertIn("steered away from frequent failures", ended.stdout)
        runs = self.records("c")
        self.assertLessEqual(sum(run["verdict"] != "valid" for run in runs[10:]), 2)
        self.assertEqual(ended.stdout.count("such as seed"), 1)
        steered = next(run for run in runs if "--avoid lost-writes" in run["repeat"])
        self.run_program(steered["repeat"])

    def test_the_argument_that_triggers_a_failure_is_avoided_also_after_a_resumption(self):
        self.need_virtual_time()
        self.run_program("new-target tickets --like example-api")
        service = self.here / "tickets/service.py"
        backup = "            if self.rebuilds_index:"
        service.write_text(service.read_text().replace(backup, DROPS_TITLES + backup))
        command = ("campaign --target tickets --set index=rebuilt --env virtual --walk 1 --nemesis "
                   "partition --keep-going --no-shrink --jobs 1 --dir c --seeds 1-8")
        ended = self.run_program(command, 1)
        [name] = set(re.findall(r"the call \w+Ticket triggers .* avoid (\S+)", ended.stderr)[:1])
        self.assertRegex(name, r"^argument:\w+Ticket/title$")
        self.assertRegex(ended.stdout, rf"avoided +.*{name} in \d")
        journal = self.here / "c/campaign.jsonl"
        lines = journal.read_text().splitlines(keepends=True)
        journal.write_text("".join(lines[:-1]))
        self.run_program(command, 1)
        last = self.records("c")[-1]
        self.assertIn(name, last["avoided"])
        # The other call that sets a title may still fail.
        self.run_program(last["repeat"], (0, 1))
        history = (self.here / "results/latest/history.jsonl").read_text()
        call = name.removeprefix("argument:").removesuffix("/title")
        self.assertNotRegex(history, rf'"invoke".*"{call}".*title')
        self.assertRegex(history, r'"invoke".*Ticket".*team')
        said = self.run_program("test --target tickets --env virtual --avoid argument:a/b", 254)
        self.assertIn("no write has such an optional argument", said.stderr)

    def test_what_the_user_has_given_stays(self):
        options = "--bug stale-read --time-limit 10 --keep-going --seeds 1-30"
        self.run_program(f"campaign {options} --dir free", 1)
        self.assertTrue(any("--avoid" in run["repeat"] for run in self.records("free")))
        self.run_program(f"campaign {options} --avoid none --dir fixed", 1)
        self.assertTrue(all("--avoid none " in run["repeat"] for run in self.records("fixed")))
        self.run_program(f"campaign {options} --nemesis partition --dir given", 1)
        self.assertTrue(all("partition" not in run.get("ingredients", {})
                            for run in self.records("given")))

    def test_an_unknown_name_is_refused(self):
        for name in ("point:rain", "file:", "reads=never", "colour=red"):
            self.assertIn(f"--avoid {name}", self.run_program(f"test --avoid {name}", 254).stderr)

    def test_the_repeat_command_of_a_series_knows_the_same_failures(self):
        self.write("known.txt", "raft register *: *\n")
        ended = self.run_program("test --bug stale-read --time-limit 10 --test-count 4 "
                                 "--known-failures known.txt")
        [repeat] = re.findall(r"repeat +\S+ (test .* --test-count 4)", ended.stdout)
        self.run_program(repeat)


if __name__ == "__main__":
    main()

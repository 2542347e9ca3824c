"""The way from a failure to a verified fix, with real programs in virtual time.

usage: fixes_test.py [TEST] PROGRAM
"""
import json
import re
import shutil
import signal
import subprocess

from effort import scaled
from scratch_target import ScratchTarget, main

STALE = """steps:
  - writes: 2
  - pause: follower
  - await: 100ms
  - heal
  - name: {old: leader}
  - isolate: old
  - await: new-leader
  - writes: {count: 2, via: leader}
  - read: everywhere
  - heal
  - restart: follower
  - expect: elections <= 5
"""
SHORTCUT = 'self.reads == "local" or '
CRASH = 'if f == "read" and ('


class Edits(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()

    def edit(self, name, old, new):
        text = (self.here / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def answer(self, code, run=""):
        lines = self.run_program(f"replay {run} --json", code).stdout.splitlines()
        return json.loads(lines[-1])["summary"]["answer"]

    def count_steps(self, name):
        return len(re.findall(r"(?m)^ +- ", (self.here / name).read_text()))


class Fixes(Edits):
    def setUp(self):
        super().setUp()
        self.run_program("new-target store")
        self.write("stale.yaml", STALE)

    def test_a_short_test_tells_an_edit_from_a_fix(self):
        self.run_program("test stale.yaml --target store", 1)
        failed = (self.here / "results/latest").resolve()
        self.run_program("shrink --test short.yaml --attempts 1", 1)
        text = (self.here / "short.yaml").read_text()
        self.assertLessEqual(self.count_steps("short.yaml"), 7, text)
        self.assertNotRegex(text, "pause|restart|expect: elections")
        self.assertRegex(text, r'failed-with: "linearizable: stale-read"\nfailed-in: \d+ of \d+')

        self.edit("store/server.py", "dumps(kept))", "dumps(kept)); print(*kept, flush=True)")
        said = self.run_program(f"replay {failed}", 1).stdout
        self.assertRegex(said, r"It still fails, in \d+ of \d+ runs")
        self.edit("store/server.py", SHORTCUT, "")
        self.assertEqual(self.answer(0), "gone")
        self.edit(failed / "short-test.json", '"stand-in": false', '"stand-in": true')
        self.assertIn("with the same test", self.run_program(f"replay {failed} --for 1", 2).stdout)
        self.edit(failed / "short-test.json", '"stand-in": true', '"stand-in": false')
        self.assertIn("that this is gone", self.run_program("test short.yaml --seeds 5").stdout)

        self.write("rare.yaml", re.sub("failed-in: .*", "failed-in: 1 of 900 runs", text))
        self.assertIn("only 1 of 900 runs", self.run_program("test rare.yaml --seeds 5", 2).stdout)
        self.write("idle.yaml", text + "  - await: {log: no such line, within: 10ms}\n")
        self.assertIn("did not happen", self.run_program("test idle.yaml --seeds 5", 2).stdout)

        self.edit("store/server.py", CRASH, 'if f == "read" and (__import__("os").abort() or ')
        self.assertEqual(self.answer(1, failed), "fails-otherwise")
        self.assertIn("fails in another way", self.run_program("test short.yaml", 1).stdout)

    def test_a_seed_that_the_user_has_picked_gives_no_rate(self):
        self.run_program("test isolated-leader --target store --seed 5 --results picked", 1)
        self.run_program("test isolated-leader --target store", 1)
        self.run_program("replay", 1)  # The replay becomes the latest run, and inherits the rate.
        self.edit("store/server.py", SHORTCUT, "")
        self.assertIn("trying 26 fresh seeds", self.run_program("replay --for 1", (0, 2)).stdout)
        self.assertIn("nobody has measured",
                      self.run_program("replay --for 1 --results picked", 2).stdout)

    def test_steps_that_cannot_be_played_any_more_verify_no_fix(self):
        self.run_program("test stale.yaml --target store", 1)
        self.edit("store/server.py", SHORTCUT, "")
        self.edit("store/target.json", '"leader"', '// "leader"')
        self.assertIn("could no longer be played", self.run_program("replay", 2).stdout)

    def test_an_election_that_only_the_bug_lets_a_node_win_counts_as_played(self):
        self.write("lost.yaml", """failed-in: 10 of 10 runs
lenient: true
steps:
  - writes: 2
  - name: {behind: follower}
  - drop: {message: [entries, snapshot], to: behind}
  - writes: 3
  - elect: {nodes: behind, within: 3s}
  - heal
""")
        self.assertIn("did not win", self.run_program("test lost.yaml --seed 1").stdout)

    def test_a_search_gives_its_failure_a_rate(self):
        self.run_program("campaign stale.yaml --target store --no-sweep --no-shrink --jobs 1", 1)
        self.edit("store/server.py", SHORTCUT, "")
        self.assertIn("which failed in 1 of ", self.run_program("replay --for 1", (0, 2)).stdout)

    def test_a_search_ends_with_a_short_test_of_its_failure(self):
        self.variables.pop("FAULTLINE_NO_SHRINK", None)
        search = "campaign stale.yaml --bug stale-read --no-sweep --seeds 1 --jobs 1"
        said = self.run_program(f"{search} --dir search --junit search.xml", 1).stdout
        [short] = (self.here / "search/short").glob("*.yaml")
        for text in (said, *((self.here / name).read_text()
                             for name in ("search.xml", "search/index.html"))):
            self.assertIn(f"search/short/{short.name}", text)
            self.assertRegex(text, r"(?s)- isolate: .*Stale read")
        self.assertIn("search/runs/seed-1/", self.run_program("replay", 1).stdout)


class Calls(Edits):
    def setUp(self):
        super().setUp()
        self.run_program("new-target tickets --like example-api")

    def on_delete(self, expression):
        self.edit("tickets/service.py", "do_DELETE = serve",
                  f"serve\n    do_DELETE = lambda self: {expression}")

    def test_what_doctor_finds_is_a_run_that_shrinks(self):
        self.assertRegex(self.run_program("doctor --target tickets --env virtual", 2).stdout,
                         r"(?s)INVALID: findTickets.*faultline shrink results/")
        self.run_program("shrink --test short.yaml", 1)
        self.assertLessEqual(self.count_steps("short.yaml"), 3)
        self.run_program("test short.yaml --set index=rebuilt")

    def test_doctor_names_the_call_that_ends_a_node(self):
        self.on_delete("__import__('os')._exit(3)")
        said = self.run_program("doctor --target tickets --env virtual", 2).stdout
        self.assertRegex(said, "exited with status 3.* after the call closeTicket")
        self.assertNotIn('check "port"', said)

    def test_doctor_prints_its_rows_into_a_pipe_before_it_ends(self):
        self.on_delete("sum(range(10**11))")
        command = [self.program, "doctor", "--target", "tickets", "--env", "virtual"]
        with subprocess.Popen(command, cwd=self.here, env=self.variables, text=True,
                              stdout=subprocess.PIPE) as doctor:
            row = next(line for line in doctor.stdout if "start" in line)
            doctor.send_signal(signal.SIGKILL)
        self.assertRegex(row, "start +yes")
        self.assertEqual(list((self.here / "results/doctor").glob("*/virtual/steps.json")), [])


class Schedules(Edits):
    """`shrink` and `explain` work on a run's schedule, so that must repeat the run exactly."""

    def expect_same_from_schedule(self, arguments, seeds):
        for seed in seeds:
            self.run_program(f"test {arguments} --env virtual --seed {seed}", (0, 1, 2))
            said = self.run_program("replay --from-schedule", (0, 1, 2)).stdout
            self.assertIn("the same history byte for byte", said, f"{arguments}, seed {seed}")

    def test_walks_that_wait_for_messages_in_go(self):
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        self.expect_same_from_schedule("--target etcd --nodes 3 --workload register --walk 3 "
                                       "--nemesis message,partition", range(2, 2 + scaled(2)))

    def test_timed_runs_calls_and_cases_in_python(self):
        self.run_program("new-target store")
        self.run_program("new-target tickets --like example-api")
        self.write("case.yaml", "steps:\n  - trap: {at: rename store.new, fault: kill-after}\n"
                                "  - writes: 3\n  - heal\n  - writes: 1\n")
        for arguments in ("--target store --time-limit 3", "--target tickets --walk 2",
                          "case.yaml --target store"):
            self.expect_same_from_schedule(arguments, range(2, 2 + scaled(2)))


if __name__ == "__main__":
    main()

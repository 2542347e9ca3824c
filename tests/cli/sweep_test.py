"""Tests `faultline sweep`, the traps of scenarios, and the sweep of a campaign.

usage: sweep_test.py [TEST] PROGRAM
"""
import json
import re

from scratch_target import ScratchTarget, main

# Both servers start hundreds of times, so they avoid the slow import of `socket`.
# This one hands out numbers, and stores the next before each answer. Its argument names a bug.
SERVER = r'''
import os, sys
from _socket import SO_REUSEADDR, SOL_SOCKET, socket
bug = sys.argv[1]

def store(number):
    file = os.open("next.new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    try:
        if os.write(file, b"%8d" % number) != 8:
            os._exit(1)
    except OSError:
        if bug != "deaf":
            raise
        os.rename("next.new", "next")
        globals()["store"] = lambda number: None
        return
    os.fsync(file)
    if bug == "gap" and number == 3:
        os.unlink("next")
    if bug in ("link", "symlink") and number == 3:
        getattr(os, bug)("next", "lock")
        os.unlink("lock")
    os.rename("next.new", "next")
    os.fsync(os.open(".", os.O_RDONLY))

if bug == "tidy":
    import _signal as signal
    signal.signal(signal.SIGTERM, lambda *_: (open("bye", "w").close(), os._exit(0)))
try:
    if os.path.exists("lock"):
        os._exit(1)
    if not os.path.exists("made"):
        os.mkdir("made")
        store(0)
    elif bug == "setup" and not os.path.exists("next") or bug == "once":
        os._exit(1)
    number = int(os.path.exists("next") and open("next").read() or 0)
    listener = socket()
    listener.setsockopt(SOL_SOCKET, SO_REUSEADDR, 1)
    listener.bind(("", 7000))
    listener.listen()
    print("up", flush=True)
    while True:
        try:
            client = socket(fileno=listener._accept()[0])
            client.recv(4096)
            number += 1
            store(number)
            client.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 8\r\n\r\n%8d" % number)
        except ConnectionError:
            pass
        client = None  # This closes it.
except OSError:
    os._exit(1)
'''
# It keeps registers in a log with one line for each write, and reads a torn line as the log's end.
LOG_SERVER = r'''
import os, sys
from _socket import SO_REUSEADDR, SOL_SOCKET, socket
bug = sys.argv[1]
try:
    log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
    os.fsync(os.open(".", os.O_RDONLY))
    lines = []
    while len(line := os.read(log, 16)) == 16 and line[0] == 43 and line[-1] == 10:
        lines.append(line)
    if line and bug != "torn":
        os.ftruncate(log, 16 * len(lines))
    if bug != "unsynced":
        os.fsync(log)
    listener = socket()
    listener.setsockopt(SOL_SOCKET, SO_REUSEADDR, 1)
    listener.bind(("", 7000))
    listener.listen()
    print("up", flush=True)
    while True:
        client = socket(fileno=listener._accept()[0])
        key, *value = client.recv(4096).split()[1].split(b"/")[1:]
        if value:
            lines.append(b"+%7s%7s\n" % (key, value[0]))
            if os.write(log, lines[-1]) != 16:
                os._exit(1)
            try:
                os.fsync(log)
            except OSError:
                os.fsync(log if bug == "retry" else 99)
        values = [b"null"] + [line[8:] for line in lines if line[1:8].strip() == key]
        client.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + values[-1])
        client.close()
except OSError:
    os._exit(1)
'''
SIMULATED = "sweep --scenario short.yaml --avoid point:delay,point:power,point:reset --keep-going"


class Sweep(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.write("short.yaml", "steps: [writes: 3, restart: any, writes: 1]")

    def make_server(self, bug, survives=("kills",)):
        self.need_virtual_time()
        self.write("kv/server.py", SERVER)
        self.describe(start=["/usr/bin/python3", "-S", "{target}/server.py", bug],
                      survives=survives, timeouts={"start": 2, "recovery": 3},
                      client={"http": {"generate": {"url": "http://{address}:7000/", "json": ""}}})

    def search(self, command, code=0):
        lines = self.run_program(command + " --json", code).stdout.splitlines()
        *runs, last = map(json.loads, lines)
        return runs, last["summary"]


class Programs(Sweep):
    OPTIONS = "sweep --target ./kv --scenario short.yaml"

    def first_failure(self, options=""):
        runs, _ = self.search(f"{self.OPTIONS} --jobs 1 {options}", 1)
        return runs[-1]

    def test_a_correct_server_is_swept_completely(self):
        self.make_server("none", ("kills", "shutdowns", "power-failures", "failing-calls"))
        runs, summary = self.search(self.OPTIONS)
        sweep = summary["sweep"]
        self.assertEqual((sweep["complete"], sweep["left"], sweep["tried"], sweep["points"]),
                         (True, 0, len(runs) - 1, sweep["points-struck"]))
        self.assertEqual({run["sweep"]["fault"] for run in runs[1:]}, {
            "kill", "kill-before", "power", "stop", "eio", "enospc", "short-write", "reset",
            "delay"})

    def test_a_node_may_be_told_to_stop_while_it_is_stopping(self):
        self.make_server("tidy", ("shutdowns",))
        self.write("short.yaml", "steps: [writes: 1, stop: any, start: all, writes: 1]")
        runs, _ = self.search(self.OPTIONS + " --avoid point:reset,point:delay")
        self.assertEqual({run["verdict"] for run in runs if run["sweep"].get("fault") == "stop"
                          and "bye" in run["sweep"]["point"]}, {"valid"})

    def test_a_failure_is_a_scenario_with_one_strike(self):
        self.make_server("gap")
        run = self.first_failure()
        self.assertRegex(run["sweep"]["point"], "^unlink next ")
        self.assertIn("n1 was killed after it removed `next`",
                      self.run_program(run["repeat"], 1).stdout)
        for command in ("replay", "replay --from-schedule"):
            self.assertIn("byte for byte", self.run_program(f"{command} {run['kept']}", 1).stdout)
        self.make_server("none")
        self.assertIn("no node got there", self.run_program(run["repeat"], 2).stdout)

    def test_a_node_lives_with_a_failed_call_only_if_it_promises_to(self):
        self.make_server("deaf")
        self.assertRegex(self.run_program(self.OPTIONS).stdout, "went on from a checkpoint")
        self.make_server("deaf", ("kills", "failing-calls"))
        run = self.first_failure()
        self.assertIn(run["sweep"]["fault"], ("eio", "enospc"))
        self.make_server("none", ("kills", "failing-calls"))
        self.run_program(run["repeat"])

    def test_a_sweep_is_not_resumed_with_another_server(self):
        self.make_server("gap")
        command = f"{self.OPTIONS} --jobs 1 --dir kept"
        for _ in range(2):
            self.run_program(command, 1)
        self.write("kv/server.py", SERVER.replace('"gap"', '"fixed"'))
        self.assertIn("server.py has changed", self.run_program(command, 254).stderr)
        (self.here / "kv/server.py").rename(self.here / "kv/new.py")
        description = self.here / "kv/target.json"
        description.write_text(description.read_text().replace("server.py", "new.py"))
        self.assertIn("server.py has been removed", self.run_program(command, 254).stderr)

    def test_a_sweep_is_not_resumed_if_a_name_means_another_program(self):
        self.need_virtual_time()
        script = ": >file; cd {target}; cat __pycache__/a.pyc; nap 0; echo up; exec ./nap 999"
        self.describe(start=["sh", "-c", script])
        self.write("kv/__pycache__/a.pyc", "")
        links = [self.here / "kv/nap", self.here / "bin/nap"]
        for link in links:
            link.parent.mkdir(exist_ok=True)
            link.symlink_to("/bin/sleep")
        command = f"{self.OPTIONS} --dir kept"
        self.run_program(command)
        (self.here / "kv/__pycache__/a.pyc").unlink()
        self.run_program(command)
        self.write("other/nap", "#!/bin/sh")
        path = self.variables["PATH"]
        self.variables["PATH"] = f"{self.here}/other:{path}"
        self.assertIn("nap in PATH", self.run_program(command, 254).stderr)
        self.variables["PATH"] = path
        for link in links:
            link.unlink()
            link.symlink_to("/bin/true")
            self.assertIn(f"{link} has changed", self.run_program(command, 254).stderr)

    def sweep_log_server(self, bug, options, code):
        self.need_virtual_time()
        self.write("kv/server.py", LOG_SERVER)
        url = "http://{address}:7000/{key}"
        client = {"http": {"write": {"url": url + "/{value}"}, "read": {"url": url, "json": ""}}}
        self.describe(start=["/usr/bin/python3", "-S", "{target}/server.py", bug],
                      workloads=["rw-register"], client=client)
        runs, _ = self.search(f"{options} --keep-going --avoid point:reset,point:delay", code)
        self.assertNotIn("unknown", [run["verdict"] for run in runs])
        return {(run["sweep"].get("fault"), run["sweep"].get("sequel"), run["verdict"])
                for run in runs}

    def test_sequels_show_what_one_restart_hides(self):
        for bug, fault, sequel in (("torn", "short-write", "live-on relapse comeback"),
                                   ("retry", "eio", "idle comeback")):
            self.assertIn((fault, sequel, "invalid"), self.sweep_log_server(bug, self.OPTIONS, 1))

    def test_a_correct_log_survives_a_second_restart(self):
        self.write("short.yaml", "needs: [power-failures]\nsteps: [writes: 3]")
        cases = self.sweep_log_server("none", self.OPTIONS, 0)
        for fault, sequel in (("kill", "relapse"), ("power", "relapse"), ("kill", "aftershock"),
                              ("eio", "idle")):
            self.assertIn((fault, f"{sequel} comeback", "valid"), cases)

    def test_a_gentler_scenario_does_not_take_a_sequel_away_from_another(self):
        steps = "steps: [writes: 3, restart: any, await: ready]"
        self.write("both/a.yaml", steps)
        self.write("both/b.yaml", f"needs: [power-failures]\n{steps}")
        cases = self.sweep_log_server("unsynced", "sweep --target ./kv --scenario both", 1)
        self.assertIn(("kill", "aftershock comeback", "invalid"), cases)

    def test_a_new_link_is_a_point(self):
        for call in ("link", "symlink"):
            self.make_server(call)
            self.assertEqual(self.first_failure()["sweep"]["point"], "create lock link")
        self.describe(start=["sh", "-c", ": >a; ln -s x a; ln -s x b; echo up; exec sleep 999"])
        self.run_program("test --target ./kv --env virtual --scenario short.yaml --survey")
        survey = (self.here / "results/latest/survey.jsonl").read_text()
        self.assertEqual(re.findall(r"create (\w) link", survey), ["b"])

    def test_transactions_get_a_crowd_for_each_choice_of_a_setting(self):
        self.need_virtual_time()
        self.describe(workloads=["append"], settings={
            "locks": {"choices": ["row", "page", "table"], "drawn": True}})

        def scenarios(options):
            _, summary = self.search(f"sweep --target ./kv --cpu 1 {options}", 2)
            return summary["sweep"]["scenarios"]

        others = scenarios("--set locks=row") - 1  # They are played once more, with another choice.
        self.assertEqual(scenarios(""), 2 * others + 3)

    def test_an_operator_maintains_one_node_after_the_other(self):
        self.need_virtual_time()
        self.describe(nodes=2, faults={"tidy": {"inject": ["true"], "default": True}})
        self.write("tidy.yaml", "nodes: 2\nsteps: [writes: 1, maintain: all]")
        self.run_program("test --target ./kv --env virtual --scenario tidy.yaml")
        history = (self.here / "results/latest/history.jsonl").read_text()
        self.assertEqual(re.findall(r'"invoke","[^"]*tidy",null,"(.*?)"', history), ["n1", "n2"])

    def test_a_single_node_gets_slow_syncs(self):
        self.make_server("once", ("kills", "power-failures"))  # Its first scenario ends the sweep.
        _, summary = self.search("sweep --target ./kv --jobs 1", 1)
        skipped = summary["sweep"]["scenarios-skipped"]
        self.assertEqual(("relay" in skipped, "slow-syncs" in skipped), (True, False))

    def test_the_first_start_is_swept(self):
        self.make_server("setup")
        run = self.first_failure()
        self.assertEqual(run["sweep"]["role"], "new")
        self.assertIn("byte for byte", self.run_program(f"replay {run['kept']}", 1).stdout)
        self.make_server("none")
        self.run_program(run["repeat"])
        self.assertIn("byte for byte", self.run_program("replay --from-schedule latest").stdout)

    def test_a_scenario_that_fails_by_itself_is_reported_once(self):
        self.make_server("once")
        runs, summary = self.search(self.OPTIONS + " --keep-going", 1)
        self.assertEqual(len(runs), 1)
        self.assertEqual(summary["sweep"]["scenarios-left-out"], ["short.yaml"])
        self.assertFalse(summary["sweep"]["complete"])

    def test_a_campaign_sweeps_unless_it_is_given_only_seeds(self):
        self.make_server("setup")
        campaign = "campaign --target ./kv --env virtual --time-limit 2"
        runs, summary = self.search(f"{campaign} --cpu 10m --jobs 1", 1)
        self.assertEqual(runs[0]["sweep"]["scenario"], "first-start")
        self.assertEqual(runs[-1]["sweep"]["role"], "new")
        self.assertIn("second-hand", summary["sweep"]["scenarios-skipped"])
        self.assertGreater(summary["sweep"]["left"], 0)
        for options in ("--seeds 1", "--seeds 1 --cpu 10m --no-sweep"):
            runs, summary = self.search(f"{campaign} {options}")
            self.assertEqual((len(runs), "sweep" in summary), (1, False))

    def test_scenarios_walks_timed_runs_and_cases_share_a_campaign_from_its_start(self):
        self.make_server("none")
        runs, summary = self.search("campaign --target ./kv --env virtual --seeds 4-6 --cpu 10m "
                                    "--jobs 1")
        cases = [run["sweep"]["case"] > 0 for run in runs if "sweep" in run]
        self.assertEqual(sorted(set(cases)), [False, True])
        rounds = [run["dimensions"]["walk"] for run in runs if "sweep" not in run]
        self.assertEqual((rounds[:2], len(rounds)), (["30", "0"], 3))
        self.assertIn(0, summary["sweep"]["faults"].values())
        self.assertEqual(sum(summary["sweep"]["faults"].values()), sum(cases))


class Simulator(Sweep):
    def test_a_trap_says_that_its_count_was_not_reached(self):
        self.write("rare.yaml",
                   "steps: [trap: {at: sync log, fault: kill-after, count: 999}, writes: 1]")
        self.assertIn("often enough", self.run_program("test --scenario rare.yaml", 2).stdout)

    def test_shards_and_resumed_sweeps_have_the_same_cases(self):
        def outcomes(folders):
            runs, summary = self.search(f"sweep merge {folders}")
            self.assertEqual((summary["sweep"]["complete"], summary["doubled"]), (True, []))
            return [(run["sweep"], run["verdict"], run["ops"]) for run in runs]

        self.run_program(f"{SIMULATED} --dir whole")
        expected = outcomes("whole")
        self.assertLessEqual({"leader", "follower"}, {one[0].get("role") for one in expected})
        for shard in (0, 1):
            said = self.run_program(f"{SIMULATED} --shard {shard}/2 --dir s{shard}").stdout
            self.assertIn("the sweep is not complete", said)
        self.assertEqual(outcomes("s0 s1"), expected)
        self.run_program("sweep merge s0 --junit out.xml", 2)
        self.assertIn("the sweep is not complete", (self.here / "out.xml").read_text())

        journal = self.here / "whole/campaign.jsonl"
        journal.write_text(journal.read_text()[:-20_000])
        self.run_program("sweep merge whole", 2)
        self.run_program(f"{SIMULATED} --dir whole")
        self.assertEqual(outcomes("whole"), expected)

        self.write("whole/surveys/1/0.jsonl", '{"step": "x"}')
        self.assertIn("damaged", self.run_program(f"{SIMULATED} --dir whole", 254).stderr)
        self.write("short.yaml", "steps: [writes: 4]")
        self.assertIn("the scenarios", self.run_program(f"{SIMULATED} --dir whole", 254).stderr)

    def test_a_scenario_reads_before_its_first_fault(self):
        # Otherwise a cluster that stops serving could not be told from a client that cannot read.
        self.run_program("test --scenario short.yaml")
        history = (self.here / "results/latest/history.jsonl").read_text()
        self.assertLess(history.index('"ok","read"'), history.index('"restart"'))

    def test_writes_after_a_fault_do_not_hide_a_lost_write(self):
        self.write("few.yaml", "ops-per-key: 50\nsteps: [writes: 6, restart: all, writes: 6]")
        self.run_program("test --scenario few.yaml")
        history = (self.here / "results/latest/history.jsonl").read_text()
        before, after = (set(re.findall(r'"ok","write",(\d+)', part))
                         for part in history.split('"info","restart"'))
        self.assertTrue(before and after and not before & after, (before, after))

    def test_what_is_avoided_is_not_played(self):
        _, summary = self.search("sweep --avoid kill,partition --cpu 1")
        self.assertGreater(summary["faults"]["point"], 0)
        self.assertFalse(summary["faults"].get("kill") or summary["faults"].get("partition"))

    def test_a_trap_ends_the_steps_only_if_it_has_a_sequel(self):
        trap = "trap: {at: write log, nodes: followers%s}"
        for sequel, has_read in (("", True), (", steps: [recover: struck, writes: 2]", False)):
            self.write("trap.yaml", f"steps: [{trap % sequel}, writes: 3, read]")
            self.run_program("test --scenario trap.yaml")
            steps = (self.here / "results/latest/steps.txt").read_text()
            self.assertIn("was killed after it wrote to `log`", steps)
            self.assertEqual((" read " in steps, "recover" in steps), (has_read, not has_read))

    def test_mistakes_are_named(self):
        self.write("two.yaml", "steps: [trap: write log, trap: sync log]")
        self.write("early.yaml", "steps: [trap: write log, kill: struck]")
        self.write("struck.yaml", "steps: [trap: write log, writes]")
        for command, message in (("test --scenario two.yaml", "at most one trap"),
                                 ("test --scenario early.yaml", "'struck' is not a role"),
                                 ("sweep --scenario struck.yaml", "must have none"),
                                 ("sweep --env local", "repeat exactly"),
                                 ("sweep --nemesis kill", "its steps decide"),
                                 ("test --env virtual --first-strike eio", "expected a kill")):
            self.assertIn(message, self.run_program(command, 254).stderr)


if __name__ == "__main__":
    main()

"""Tests that the default faults fit the system: what it survives, and how slowly it fails over.

usage: default_faults_test.py [TEST] PROGRAM
"""
import json
import subprocess

from effort import scaled
from scratch_target import ScratchTarget, main

WRITER = ["sh", "-c", "echo up; while echo 1 >>log; sync log; sleep 2; do :; done"]
BUSY_WRITER = [word.replace("sleep 2", "sleep 0.25") for word in WRITER]
# The node n1 leads, and says so every second. The node n2 takes over after a long silence.
STANDBY = """
import select, socket, sys, time
node, address, peer, patience = sys.argv[1:]
beats = socket.socket(type=socket.SOCK_DGRAM)
beats.bind((address, 7000))
server = socket.create_server((address, 8000))
leader, silence, due = "n1", 0, 0
print("up", flush=True)
while True:
    readable = select.select([beats, server], [], [], 1)[0]
    if beats in readable:
        leader, silence = max(leader, beats.recv(9).decode()), 0
    if time.time() >= due:
        due, silence = time.time() + 1, silence + 1
        leader = "n2" if node == "n2" and silence > int(patience) else leader
        beats.sendto(leader.encode(), (peer.split(":")[0], 7000))
    try:
        if server in readable:
            with server.accept()[0] as asker:
                asker.recv(999)
                asker.sendall(f'HTTP/1.0 200 OK\\r\\n\\r\\n"{leader}"'.encode())
    except OSError:
        pass
"""


class Series(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()

    def runs(self, options):
        ended = self.run_program(f"test --target ./kv --env virtual --json {options}")
        return [json.loads(line) for line in ended.stdout.splitlines()]


class Survival(Series):
    def drawn(self, survives, count, options="", start=WRITER):
        """Returns the nemeses of many seeds, their kinds of power failures, and their histories."""
        self.describe(nodes=3, start=start, survives=survives)
        nemeses, power, histories = set(), set(), ""
        for seed in range(1, count + 1):
            # In so short a run every trap may wait in vain, which makes its verdict unknown.
            self.run_any(f"test --target ./kv --env virtual --seed {seed} --rate 5 --time-limit 4 "
                         + options)
            plan = json.loads((self.here / "results/latest/test.json").read_text())
            nemeses.update(plan["nemeses"])
            power.add(plan.get("power-failure", "any"))
            histories += (self.here / "results/latest/history.jsonl").read_text()
        return nemeses, power, histories

    def run_any(self, arguments):
        ended = subprocess.run([self.program, *arguments.split()], cwd=self.here,
                               env=self.variables, capture_output=True, text=True)
        self.assertIn(ended.returncode, (0, 2), ended.stdout + ended.stderr)

    def test_a_store_in_memory_is_killed_only_on_request(self):
        nemeses, power, _ = self.drawn([], scaled(12))
        self.assertLessEqual(nemeses, {"partition", "partition-clients", "packet", "pause", "stall",
                                       "point", "hold", "slow-disk", "message"})
        self.assertEqual(power, {"none"})
        # A trap needs a node that writes often. It then strikes, but does not end the program.
        _, _, histories = self.drawn([], 3, "--nemesis point", BUSY_WRITER)
        self.assertRegex(histories, r'"info","strike",null,\["(pause|isolate|delay)')
        for log in self.here.glob("results/kv-*/2*/n?.log"):
            self.assertEqual(log.read_text().splitlines().count("up"), 1, log)
        self.runs("--nemesis kill --rate 5 --time-limit 4")

    def test_what_is_promised_is_drawn(self):
        nemeses, power, _ = self.drawn(["kills", "power-failures", "shutdowns", "lost-disk"],
                                       scaled(16))
        self.assertLessEqual({"kill", "stop", "wipe"}, nemeses)
        self.assertFalse(nemeses & {"clock", "disk", "file-damage", "disk-corruption"})
        self.assertEqual(power, {"any", "none"})

    def test_a_promise_may_depend_on_a_setting(self):
        for choices, given, fails in ((["off", "on"], "", False), (["on", "off"], "", True),
                                      (["off", "on"], "--set sync=on", True),
                                      (["on", "off"], "--set sync=off", False)):
            self.describe(nodes=3, start=WRITER, settings={"sync": {"choices": choices}},
                          survives=["kills", "power-failures if sync=on"])
            self.run_any("test --target ./kv --env virtual --seed 1 --rate 5 --time-limit 2 "
                         f"--nemesis kill {given}")
            plan = json.loads((self.here / "results/latest/test.json").read_text())
            self.assertEqual(plan.get("power-failure") != "none", fails, (choices, given))

    def test_mistakes_are_named(self):
        for survives, why in ((["rain"], "'rain'.*kills, "), (["lost-disk"], "needs 'kills'"),
                              ("kills", "a list")):
            self.describe(survives=survives)
            said = self.run_program("test --target ./kv", 254).stderr
            self.assertRegex(said, f"/survives.*{why}")
        self.describe(survives=["kills", "minority-down"], roles={"store": {}})
        self.assertIn("cannot go with 'roles'", self.run_program("test --target ./kv", 254).stderr)


class Variety(Series):
    def test_a_campaign_shows_what_it_tried(self):
        self.describe(nodes=3, min_nodes=1, start=WRITER)
        said = subprocess.run([self.program, *"campaign --target ./kv --env virtual --seeds 1-12 "
                               "--rate 5 --time-limit 1 --verbose".split()], cwd=self.here,
                              env=self.variables, capture_output=True, text=True).stdout
        self.assertRegex(said, r"\n  nodes +\d \(\d+\), \d \(\d+\)")
        self.assertRegex(said, r"\n  rate +5 \(12\)\n")

    def test_doctor_names_what_the_folder_lacks(self):
        self.describe(nodes=3, survives=["kills"])
        said = self.run_program("doctor --target ./kv --env virtual").stdout
        self.assertRegex(said, "contents +how to .*replicas that differ")
        self.assertRegex(said, r"survives +.*finds missing syncs")
        self.assertRegex(said, "releases +how to .*bugs in upgrades")
        self.describe(nodes=3, survives=["kills", "power-failures"], releases=["conda:kv@RELEASE"])
        said = self.run_program("doctor --target ./kv --env virtual").stdout
        self.assertNotRegex(said, "\n  (survives|releases) ")

    def test_a_node_is_behind_even_if_the_next_fault_would_cure_it(self):
        # The node n2 lags in its second life only.
        start = ["sh", "-c", "printf x >>lives; echo up; exec sleep 999"]
        position = "read n <lives; [ {node}$n = n2xx ] && echo [5] || echo [9]"
        self.describe(nodes=3, start=start,
                      contents={"run": ["sh", "-c", position], "json": "/0", "position": "/0"})
        said = self.run_program("test --target ./kv --env virtual --nemesis kill --rate 5 "
                                "--power-failure none --sequences 1 --test-count 10 --jobs 1",
                                1).stdout
        self.assertRegex(said, r"n2 is behind: it is at change 5, .* 2\d\.\d s after")


class SlowFailover(Series):
    def runs_without_failover(self, patience):
        self.write("kv/standby.py", STANDBY)
        start = ["/usr/bin/python3", "{target}/standby.py", "{node}", "{address}", "{peers:7000}",
                 str(patience)]
        self.describe(nodes=2, start=start, leader={"http": "http://{address}:8000/"})
        runs = self.runs("--nemesis pause --rate 2 --test-count 4")
        return sum(any("no failover was tested" in note for note in run["notes"]) for run in runs)

    def test_some_faults_outlast_it_and_their_runs_replay(self):
        self.assertLess(self.runs_without_failover(20), 4)
        for run in sorted(self.here.glob("results/kv-*/2*")):
            self.assertIn("byte for byte", self.run_program(f"replay {run}").stdout)

    def test_a_note_says_if_none_did(self):
        self.assertEqual(self.runs_without_failover(999), 4)


if __name__ == "__main__":
    main()

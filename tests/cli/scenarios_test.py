"""Scenarios as a user meets them. usage: scenarios_test.py [TEST] PROGRAM"""
import json
import re
from pathlib import Path

from scratch_target import ScratchTarget, main

ROOT = Path(__file__).resolve().parents[2]
MANUAL = (ROOT / "docs/reference/scenario-files.md").read_text()
DEPOSED = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/scenarios.md").read_text(), re.DOTALL)[0]
# The data are on the first node, to which the others redirect. `loads-late` reads its file only at
# the first write, and `needs-all` takes writes only if it reaches every node.
STORE = """
import http.server, os, socket, socketserver, sys
flaw, addresses = sys.argv[1], sys.argv[2].split(",")
data = {}
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        key, *value = self.path[1:].split("/")
        try:
            for address in addresses[1:] if value and flaw == "needs-all" else ():
                socket.create_connection((address, 7000), 0.5).close()
        except OSError:
            return self.send_error(503)
        is_first = self.connection.getsockname()[0] == addresses[0]
        if value and is_first:
            with open("log", "a") as log:
                print(key, *value, file=log, flush=True)
                os.fsync(log.fileno())
            os.fsync(os.open(".", os.O_RDONLY))
            data.update(line.split() for line in open("log"))
        self.send_response(307 if not is_first else 200 if key in data else 404)
        self.send_header("Location", f"http://{addresses[0]}:7000{self.path}")
        self.end_headers()
        self.wfile.write(data.get(key, "").encode())
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
"""
STALE = "test --scenario deposed.yaml --bug follower-read"


class WithFile(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.write("deposed.yaml", DEPOSED)

    def result(self, arguments, code=0):
        return json.loads(self.run_program(arguments + " --json", code).stdout.splitlines()[-1])

    def history(self):
        return (self.here / "results/latest/history.jsonl").read_text()


class Simulated(WithFile):
    def test_a_failure_repeats_replays_and_is_explained(self):
        self.run_program("test --scenario deposed.yaml --test-count 10")
        repeat = self.result(STALE + " --seed 4 --set reads=lease", 1)["repeat"]
        first = self.history()
        (self.here / "deposed.yaml").unlink()
        said = self.run_program(repeat.split(maxsplit=1)[1], 1).stdout
        self.assertRegex(said, r"6  read: {via: old} +n\d ok 7")
        self.assertEqual(self.history(), first)
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)
        self.assertIn("needed: ", self.run_program("explain").stdout)

    def test_other_encodings_give_the_same_run(self):
        self.run_program(STALE, 1)
        first = self.history()
        for encoding in "utf-8-sig", "utf-16":
            (self.here / "deposed.yaml").write_bytes(DEPOSED.replace("\n", "\r\n").encode(encoding))
            self.run_program(STALE, 1)
            self.assertEqual(self.history(), first)

    def test_the_command_line_overrides_the_file(self):
        self.write("a.yaml", "bug: follower-read\nset: [reads=lease, snapshot-every=5]\n" + DEPOSED)
        self.run_program("test --scenario a.yaml", 1)
        self.run_program("test --scenario a.yaml --bug none --set reads=index")
        plan = json.loads((self.here / "results/latest/test.json").read_text())
        self.assertEqual(plan["settings"], ["reads=index", "snapshot-every=5"])

    def test_limits_are_measured(self):
        self.write("a.yaml", "require: outage < 1s\nsteps: [load, writes, kill: all, await: 3s]")
        self.assertIn("NOT MET", self.run_program("test --scenario a.yaml", 3).stdout)

    def test_mistakes_are_found_before_any_run(self):
        for text, message in (
                ("node: 3\nsteps: [read]", "1:1: .*did you mean 'nodes'"),
                ("nodes: 3\nrate: fast\nsteps: [read]", "2:1: --rate fast"),
                ("needs: kils\nsteps: [read]", "1:1: .*did you mean 'kills'"),
                ("steps:\n  - isolat: leader", "2:5: .*did you mean 'isolate'"),
                ("steps:\n  - strike: {at: sync, fault: eio}", "2:5: .*only in --env virtual"),
                ("steps:\n  - write: one", "2:5: .*whole number"),
                ("steps:\n  - kill: n4", "2:5: there is no node n4"),
                ("steps:\n  - kill: all except n9", "2:5: there is no node n9"),
                ("nodes: 1\nsteps: [packet: loss 5%]", "2:9: a single node has no links"),
                ("env: local\nneeds: power-failures\nsteps: [read]", "2:1: .*--env virtual"),
                ("env: local\npower-failure: any\nsteps: [read]", "2:1: .*--env virtual"),
                ("workload: queue\nsteps: [write: 7, dequeue: {returns: 7}]", "2:.*chooses the"),
                ("steps:\n  - kill: [follower, follower, follower]", "2:5: no node is left"),
                ("steps:\n  - read\n  - stop: leader", "3:5: stop"),
                ("steps:\n  - packet: lost", "2:5: .*lost"),
                ("steps:\n  - clock: {nodes: any, fault: +3s}", "2:5: .*speed of a clock"),
                ("target: dynamo\nsteps: [kill: leader]", "2:9: dynamo has no leader")):
            self.write("a.yaml", text)
            said = self.run_program("test --scenario a.yaml", 254).stderr
            self.assertRegex(said, "a.yaml:" + message)
        self.assertIn("'relay'", self.run_program("test --scenario rely", 254).stderr)
        self.run_program("test --scenario relay --nemesis kill", 254)
        self.assertFalse((self.here / "results").exists())

    def test_the_catalogue_has_a_row_for_each_scenario(self):
        names = [row["name"] for row in self.result("list scenarios")["scenarios"]]
        said = self.run_program("test --scenario all --bug follower-read --junit j.xml", 1).stdout
        rows = dict(re.findall(r"^  (\S+) +(\w+)", said.split("\n\n")[1], re.MULTILINE))
        self.assertCountEqual(rows, [name for name in names if not name.startswith("api-")])
        self.assertEqual([rows["isolated-leader"], rows["stop-all"]], ["invalid", "skipped"])
        self.assertIn('name="isolated-leader"', (self.here / "j.xml").read_text())

    def test_a_folder_has_scenarios_and_schedules(self):
        self.write("t/a.yml", "bug: follower-read\n" + DEPOSED)
        self.write("t/b.jsonl", '{"faultline":"schedule"}\n[1,0,"invoke","write",0,1]\n')
        self.assertIn("1 of 2 tests (t/a.yml)", self.run_program("test --scenario t", 1).stdout)
        self.write("t/compose.yaml", "services: {}")
        self.write("known", "\n".join(self.result(STALE, 1)["failures"]))
        self.run_program("test --schedules t --known-failures known")
        self.run_program("test --scenario t", 254)

    def test_a_folder_runs_or_names_every_file(self):
        failing = json.dumps({"steps": [{"write": 1}, {"read": {"returns": 5}}]})
        for name in "t/a.json", "t/B.YAML", "elsewhere/c.yml", "t/d.txt":
            self.write(name, failing)
        self.write("t/target.json", "{ // It has no steps.\n[}")
        (self.here / "t/linked").symlink_to("../elsewhere")
        (self.here / "t/cycle").symlink_to(".")
        ended = self.run_program("test --scenario t", 1)
        self.assertIn("3 of 3 scenarios (t/B.YAML, t/a.json, t/linked/c.yml)", ended.stdout)
        self.assertRegex(ended.stderr, "skipped 2 files .*: t/d.txt, t/target.json")

    def test_figure_8_of_the_raft_paper(self):
        self.write("8.yaml", (ROOT / "targets/raft/figure-8.yaml").read_text())
        self.run_program("test --scenario 8.yaml --bug commit-old-term --no-agreement", 1)
        self.run_program("test --scenario 8.yaml --test-count 20")

    def test_shrink_leaves_a_scenario_without_names_of_nodes(self):
        self.run_program("test --bug ack-before-commit --nemesis partition --test-count 9", 1)
        test = self.result("shrink --test bug.yaml", 1)["test"]
        self.assertNotRegex((self.here / "bug.yaml").read_text().split("steps:")[1], r"\bn\d")
        self.run_program("test --scenario bug.yaml --seed 500", 1)
        self.run_program("test --scenario bug.yaml --bug none")
        self.run_program(f"test --schedule {test['file']}", 1)

    def test_shrink_keeps_the_steps_before_an_expectation(self):
        self.write("a.yaml", "steps: [write: 1, read: {returns: 2}]")
        self.run_program("test --scenario a.yaml", 1)
        self.run_program("shrink --test bug.yaml", 1)
        self.assertIn("- write: 1\n", (self.here / "bug.yaml").read_text())
        self.run_program("replay", 1)

    def test_a_wait_of_a_schedule_happens_or_makes_the_run_unknown(self):
        lines = '\n[1,0,"invoke","write",0,1]\n[9,"nemesis","invoke","await-election",null,0]\n'
        self.write("a.jsonl", '{"faultline":"schedule"}' + lines)
        self.assertIn("gave up at 10.", self.result("test --schedule a.jsonl", 2)["reason"])
        self.run_program("replay", 2)
        self.write("a.jsonl", '{"faultline":"schedule","swarm":false}' + lines)
        self.run_program("test --schedule a.jsonl")


class Programs(WithFile):
    def test_etcd_in_real_time(self):
        self.run_program("test --scenario deposed.yaml --target etcd --serializable", 1)

    def test_etcd_in_virtual_time(self):
        self.need_virtual_time()
        command = "test --scenario deposed.yaml --target etcd --env virtual"
        self.run_program(command)
        self.run_program(command + " --serializable", 1)
        self.assertIn("byte for byte", self.run_program("replay --from-schedule", 1).stdout)

    def test_an_option_does_not_switch_off_what_a_scenario_needs(self):
        self.need_virtual_time()
        self.describe()
        for option in "--gentle-kills", "--power-failure none":
            command = f"test --scenario power-failure --target kv --env virtual {option}"
            self.assertIn("needs power failures", self.run_program(command, 254).stderr)
        self.write("a.yaml", "steps: [trap: {at: sync, fault: power-after}, read]")
        self.run_program(command.replace("power-failure --target", "a.yaml --target"), 254)

    def test_a_wait_for_a_line_ignores_the_notes_of_faultline(self):
        self.need_virtual_time()
        self.describe()
        for text, code in ("up", 0), ("killed", 1):
            wait = {"await": {"log": text, "within": "1s", "expect": "ok"}}
            self.write("a.yaml", json.dumps({"steps": ["writes", {"restart": "n1"}, wait]}))
            self.run_program("test --scenario a.yaml --target kv --env virtual", code)

    def describe_store(self, flaw, **fields):
        self.need_virtual_time()
        self.write("kv/store.py", STORE)
        url = "http://{address}:7000/{key}"
        self.describe(start=["/usr/bin/python3", "{target}/store.py", flaw, "{addresses}"],
                      ready={"tcp": 7000}, workloads=["rw-register"], **fields,
                      client={"http": {"read": {"url": url, "nothing": 404},
                                       "write": {"url": url + "/{value}"}}})

    def test_the_catalogue_reads_before_it_writes_after_a_restart(self):
        self.describe_store("loads-late", survives=["kills", "power-failures", "shutdowns"])
        for name in "first-start", "restart-all", "stop-all", "power-failure", "slow-restart":
            said = self.run_program(f"test --scenario {name} --target kv --env virtual", 1).stdout
            self.assertIn("returned nil", said)

    def test_an_outage_counts_although_the_fault_came_before_the_first_write(self):
        self.describe_store("needs-all", nodes=3, survives=["kills", "minority-down"])
        self.write("a.yaml", "steps: [isolate: n2, writes: 1]")
        said = self.run_program("test --scenario a.yaml --target kv --env virtual", 1).stdout
        self.assertIn("no write succeeded for", said)
        self.write("a.yaml", "steps: [wipe: n1, isolate: n2, writes: 1]")
        self.run_program("test --scenario a.yaml --target kv --env virtual", 2)

    def test_the_catalogue_says_what_a_folder_lacks(self):
        self.need_virtual_time()
        self.describe(nodes=3, survives=["kills"])
        said = self.run_program("test --scenario all --target kv --env virtual").stdout
        for row in ("restart-all +valid", "dead-leader +skipped .*'leader'",
                    "stop-all +skipped .*'shutdowns'",
                    "restart-follower +skipped .*'minority-down'",
                    "snapshot-and-restart +skipped .*'snapshot'"):
            self.assertRegex(said, row)
        self.describe(snapshot={"log": "saved", "set": ["often=yes"]})
        self.assertIn("often=yes", self.run_program("test --target kv", 254).stderr)


class Schema(WithFile):
    def test_it_has_every_step_and_takes_the_shipped_files(self):
        try:
            import jsonschema
            import yaml
        except ImportError:
            self.skipTest("needs jsonschema and PyYAML")
        schema = json.loads((ROOT / "harness/scenario/scenario.schema.json").read_text())
        validator = jsonschema.Draft202012Validator(schema)
        for row in self.result("list scenarios")["scenarios"]:
            validator.validate(yaml.safe_load(row["text"]))
        self.assertFalse(validator.is_valid({"steps": [{"read": {"vai": "all"}}]}))
        for step in ({"writes": 0}, {"writes": "0..1"}, {"writes": "1..2"}, {"await": "1..2s"},
                     {"await": "1s..2s"}, {"await": "1m30s"}, {"await": ".5s"}, {"compact": -1},
                     {"repeat": 0, "steps": ["read"]}, {"repeat": "0..1", "steps": ["read"]}):
            scenario = {"steps": ["read", step]}
            self.write("a.yaml", json.dumps(scenario))
            self.run_program("test --scenario a.yaml", 0 if validator.is_valid(scenario) else 254)
        for row in self.result("list steps")["steps"]:
            self.assertLessEqual(set(row["fields"]), set(schema["$defs"]["fields"]["properties"]))
        self.write("a.yaml", "steps: [xxxxxxxxxx]")
        said = self.run_program("test --scenario a.yaml", 254).stderr
        for verb in said.split("there are: ")[1].splitlines()[0].split(", "):
            self.assertIn(verb, schema["$defs"]["step"]["properties"])
            self.assertRegex(MANUAL, f"[` ]{verb}[`:]")


if __name__ == "__main__":
    main()

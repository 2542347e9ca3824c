"""Target folders with roles, a setup, files, time limits and clients that live on, in virtual time.

The last argument is the program.
"""
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop()

# It prints its configuration. Nobody syncs the file that the setup writes, and the node cannot
# restart unless that is whole.
NODE = """
import os, socket, sys, time
print("conf:", open("etc/node.conf").read(), sys.argv[1:], os.environ.get("KIND"), flush=True)
if os.path.exists("started") and os.path.exists("schema") and os.path.getsize("schema") < 200:
    sys.exit("the schema is cut")
os.close(os.open("started", os.O_CREAT))
time.sleep(float(os.environ.get("DELAY", 0)))
server = socket.create_server(("", 7000))
while True:
    with server.accept()[0] as peer:
        learners = [name[8:] for name in os.listdir() if name[:8] == "learner-"]
        peer.send(" ".join(["yes" if os.path.exists("schema") else "no", *learners]).encode())
"""

CLIENT = """
import json, os, socket, sys, time
mode, node = sys.argv[1], os.environ["FAULTLINE_NODE"]
print("began", os.environ["FAULTLINE_OBJECT"], node, file=sys.stderr)
for count, line in enumerate(sys.stdin):
    op = json.loads(line)
    answer = {"type": "ok", "value": op.get("value")}
    if op["f"] == "ready":
        made = socket.create_connection((os.environ["FAULTLINE_ADDRESSES"].split(",")[0], 7000))
        answer = {"type": "ok"} if made.recv(9) == b"yes" else {"type": "fail", "error": "bare"}
    elif op["f"] == "leader":
        is_late = mode == "late" and count == 0
        time.sleep(1.5 * is_late)
        answer["value"] = "n2" if is_late else ["n1", "n3"] if mode == "several" else "n1"
    elif op["f"] == "contents":
        answer["value"] = {"data": node if mode == "differs" else 7}
    elif op["f"] == "members":
        print("asked for members", file=sys.stderr)
        answer["value"] = ["n1", "n2", "n3"] if mode == "learns" else ["n1", "n3"]
    elif op["f"] == "learners":
        answer["value"] = [name for address in os.environ["FAULTLINE_ADDRESSES"].split(",")
                           for name in socket.create_connection((address, 7000)).recv(99).decode()
                           .split()[1:]]
    elif mode == "slow":
        time.sleep(float(os.environ["FAULTLINE_TIMEOUT"]) - 1)
    elif mode == "doubts" and count % 3 == 2:
        print("process", op.get("process"), "of", node, file=sys.stderr)
        answer = {"type": "info", "error": "timeout"}
    print(json.dumps(answer))
"""

PYTHON = [sys.executable, "-SB"]
ROLES = {"store": {"nodes": 2, "clients": False, "environment": {"KIND": "disk"},
                   "contents": {"client": True, "json": "/data"}},
         "proxy": {"nodes": 2, "faults": False}}


def setUpModule():
    found = subprocess.run([PROGRAM, "doctor", "--json"], capture_output=True, check=False)
    virtual = json.loads(found.stdout)["environments"]["virtual"]
    if not virtual["works"]:
        raise unittest.SkipTest(virtual["detail"])


class Cluster(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name, "my store")
        self.folder.mkdir()
        (self.folder / "node.py").write_text(NODE)
        (self.folder / "client.py").write_text(CLIENT)
        (self.folder / "node.conf").write_text("{node}")

    def run_faultline(self, fields, *arguments, mode="plain"):
        target = {"start": [*PYTHON, "{target}/node.py"], "nodes": 3, "ready": {"tcp": 7000},
                  "files": {"etc/node.conf": "{target}/node.conf"}, "workloads": ["echo"],
                  "client": [*PYTHON, "{target}/client.py", mode], **fields}
        if "roles" in fields:
            del target["nodes"]
        (self.folder / "target.json").write_text(json.dumps(target))
        ended = subprocess.run([PROGRAM, *arguments, "--json", "--results", "results"], text=True,
                               capture_output=True, cwd=self.folder.parent, check=False)
        self.said = ended.stdout + ended.stderr
        self.result = json.loads(ended.stdout.splitlines()[-1])
        return ended.returncode

    def run_test(self, fields, *options, mode="plain", seconds=2, nemesis="none"):
        return self.run_faultline(
            fields, "test", "--target", str(self.folder), "--env", "virtual", "--rate", "20",
            "--time-limit", str(seconds), "--nemesis", nemesis, *options, mode=mode)

    def file(self, name):
        return (self.folder.parent / self.result["run"] / name).read_text()

    def values(self, function):
        """Returns the values with which the nemesis's operations of that function ended."""
        rows = [json.loads(line) for line in self.file("history.jsonl").splitlines()[1:]]
        done = ["nemesis", "info", function]
        return [row[5] for row in rows if row[1:4] == done and len(row) == 6]

    def test_roles_fill_in_files_and_commands(self):
        (self.folder / "node.conf").write_text(
            "{role} {number}/{count} {count:store} {first} {first:store} {addresses:proxy} "
            "'{list:voters}' {set:size} $HOME %s {{node}}")
        fields = {"roles": ROLES, "start": [*PYTHON, "{target}/node.py", "{list:joins}", "end"],
                  "settings": {"size": {"choices": {"small": "1 kB", "large": "1 GB"}}},
                  "lists": {"voters": {"each": "{index}@{node}", "separator": "; ",
                                       "role": "store"},
                            "joins": {"each": ["-j", "{node}"], "role": "proxy", "others": True}}}
        self.assertEqual(self.run_test(fields, "--nodes", "5", "--set", "size=large"), 0, self.said)
        common = ("/5 2 10.99.0.1 10.99.0.4 10.99.0.1,10.99.0.2,10.99.0.3 '3@n4; 4@n5' 1 GB $HOME "
                  "%s {node} ")
        self.assertIn(f"conf: proxy 2{common}['-j', 'n1', '-j', 'n3', 'end'] None",
                      self.file("n2.log"))
        self.assertIn(f"conf: store 5{common}['-j', 'n1', '-j', 'n2', '-j', 'n3', 'end'] disk",
                      self.file("n5.log"))

    def test_clients_faults_and_contents_keep_to_their_roles(self):
        code = self.run_test({"roles": ROLES}, "--nemesis-interval", "0.1", nemesis="pause",
                             seconds=5)
        self.assertEqual(code, 0, self.said)
        began = {line.split("began ")[1] for line in self.file("clients.log").splitlines()}
        self.assertEqual(began, {"echo n1", "echo n2", "node n3", "node n4"})
        self.assertEqual(set(" ".join(self.values("pause")).split()), {"n3", "n4"})

    def test_the_nodes_of_a_role_must_hold_the_same(self):
        self.assertEqual(self.run_test({"roles": ROLES}, mode="differs"), 1, self.said)
        self.assertIn("n3 holds 'n3', n4 holds 'n4' (store)", self.result["reason"])

    def test_doctor_asks_every_role_what_it_holds_and_says_that_leaders_differ(self):
        roles = {"a": {"nodes": 1}, "b": {"nodes": 1, "contents": {"run": ["false"]}}}
        fields = {"roles": roles, "contents": {"run": ["true"]}}
        self.assertEqual(self.run_faultline(fields, *self.doctor()), 2, self.said)
        self.assertIn("n2 does not answer; a role without data needs", self.said)
        self.run_faultline({"leader": {"run": ["echo", "true"]}}, *self.doctor())
        self.assertIn("the nodes name different leaders", self.said)

    def doctor(self):
        return "doctor", "--target", str(self.folder), "--env", "virtual"

    def test_too_few_nodes_for_the_roles_are_refused(self):
        self.assertEqual(self.run_test({"roles": ROLES}, "--nodes", "2"), 254)
        self.assertIn("no node is left for the role 'proxy'; at least 3 are needed", self.said)

    def test_the_setup_runs_when_all_listen_and_until_it_succeeds(self):
        probe = ("import socket, sys; [socket.create_connection((a, 7000)) "
                 "for a in '{addresses}'.split(',')]; print('all listen', file=sys.stderr)")
        fields = {"environment": {"DELAY": "{index}"}, "ready": {"tcp": 7000, "client": True},
                  "setup": [[*PYTHON, "-c", probe],
                            ["sh", "-c", "echo try >&2; [ -e tried ] || { : >tried; exit 1; }"],
                            ["sh", "-c", "echo made >&2; echo tables >schema"]]}
        self.assertEqual(self.run_test(fields), 0, self.said)
        said = [line.split()[-1] for line in self.file("setup.log").splitlines()]
        self.assertEqual(said, ["listen", "try", "try", "made"])

    def test_a_setup_that_keeps_failing_ends_the_start(self):
        fields = {"setup": ["sh", "-c", "echo no such keyspace >&2; exit 3"],
                  "timeouts": {"start": 8}}
        self.assertNotIn(self.run_test(fields), (0, 1))
        self.assertIn("setup on n1 exited with status 3\nno such keyspace", self.said)

    def test_disks_are_synced_after_the_setup_unless_the_target_declines(self):
        fields = {"setup": ["sh", "-c", ": >schema; sync; dd if=/dev/zero bs=1 count=200 >>schema"],
                  "settings": {"sync": {"choices": ["true", "false"]}}}
        schedule = self.folder / "power.jsonl"
        for more, setting, code in [({}, "true", 0), ({"sync": "{set:sync}"}, "true", 0),
                                    ({"sync": "{set:sync}"}, "false", 1)]:
            plan = {"faultline": "schedule", "target": str(self.folder), "environment": "virtual",
                    "workload": "echo", "nodes": 3, "nemeses": ["kill"], "power-failure": "last",
                    "settings": [f"sync={setting}"]}
            steps = [plan, [0, 0, "invoke", "echo", None, "hello"],
                     [100, "nemesis", "invoke", "restart", None, "n1 n2 n3"]]
            schedule.write_text("".join(json.dumps(step) + "\n" for step in steps))
            with self.subTest(more=more, setting=setting):
                ended = self.run_faultline({**fields, **more}, "test", "--schedule", str(schedule))
                self.assertEqual(ended, code, self.said)
                self.assertEqual("the schema is cut" in self.said, code == 1)

    def test_time_limits_are_those_of_the_target(self):
        fields = {"environment": {"DELAY": "70"},
                  "timeouts": {"answer": 20, "start": 80, "recovery": 45}}
        self.assertEqual(self.run_test(fields, mode="slow", seconds=50), 0, self.said)
        self.assertNotIn("no answer", self.file("history.jsonl"))
        self.assertEqual(json.loads(self.file("test.json"))["recovery-bound-ns"], 45 * 10**9)
        self.assertNotIn("--recovery-bound", self.result["repeat"])
        fields["timeouts"]["start"] = 30
        self.assertNotIn(self.run_test(fields), (0, 1))
        self.assertIn("n1 is not up after 30 s", self.said)

    def test_a_late_answer_is_not_taken_for_the_next_one(self):
        self.assertEqual(self.run_test({"leader": {"client": True}}, mode="late", seconds=4), 0)
        self.assertEqual(self.values("leader"), ["n1"])
        self.assertEqual(self.file("clients.log").count("began node"), 3)

    def test_a_client_lists_the_members(self):
        members = {"list": {"client": True}, "add": ["true"], "remove": ["true"]}
        self.run_test({"members": members}, seconds=6, nemesis="membership")
        self.assertIn("n2: added, but not listed", self.said)
        self.assertLess(self.file("clients.log").count("asked for members"), 5000)

    def test_a_node_becomes_a_learner_and_is_a_voter_again_at_the_end(self):
        scenario = self.folder / "demote.yaml"
        scenario.write_text("steps: [demote: n3]")
        test = ["test", "--target", str(self.folder), "--env", "virtual",
                "--scenario", str(scenario)]
        members = {"list": {"client": True}, "learners": {"client": True}, "remove": ["false"],
                   "add": ["rm", "learner-{member}"],
                   "add_learner": ["touch", "learner-{member}"]}
        code = self.run_faultline({"members": members}, *test, mode="learns")
        self.assertEqual(code, 0, self.said)
        self.assertEqual([value[:2] for value in self.values("change-members")],
                         [["add-learner", "n3"]])
        self.assertEqual(self.values("restore-members"), ["n1 n2 n3"])

    def test_faults_strike_each_of_several_leaders(self):
        schedule = self.folder / "leaders.jsonl"
        plan = {"faultline": "schedule", "target": str(self.folder), "environment": "virtual",
                "workload": "echo", "nodes": 3, "nemeses": ["kill"]}
        steps = [plan, *([second * 10**9, "nemesis", "invoke", "restart", None, "leader"]
                         for second in (2, 3, 4))]
        schedule.write_text("".join(json.dumps(step) + "\n" for step in steps))
        self.run_faultline({"leader": {"client": True}}, "test", "--schedule", str(schedule),
                           mode="several")
        self.assertEqual(self.values("restart"), ["n1", "n3", "n1"], self.said)

    def test_a_client_lives_on_with_its_node_under_a_new_number(self):
        self.assertEqual(self.run_test({"keep_clients": True}, "--concurrency", "2", mode="doubts"),
                         0, self.said)
        log = self.file("clients.log")
        self.assertEqual(log.count("began"), 2)
        for process, node in [(0, 1), (6, 1), (12, 1), (1, 2), (7, 2)]:
            self.assertIn(f"process {process} of n{node}", log)
        self.assertEqual(self.run_test({}, "--concurrency", "2", mode="doubts"), 0, self.said)
        self.assertGreater(self.file("clients.log").count("began"), 4)


if __name__ == "__main__":
    unittest.main()

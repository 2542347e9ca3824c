"""The clients of the folders in targets/, against three nodes of their systems on loopback: every
function of every object, one op after the other, and what they say when nobody answers."""
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from http_client import HttpClient
from installed import programs_of

TARGETS = Path(__file__).resolve().parents[3] / "targets"
# Addresses of our own, so that tests can run side by side.
ADDRESSES = [f"127.{os.getpid() % 250 + 1}.{os.getpid() // 250 % 250}.{node}" for node in (1, 2, 3)]
COMMENT = re.compile(r'("(?:[^"\\]|\\.)*")|//[^\n]*')
PATIENCE = 30  # seconds
OK = {"type": "ok"}


def fail(error):
    return {"type": "fail", "error": error}


def value(expected):
    return {"type": "ok", "value": expected}


def done(steps):
    """Each step may have a revision."""
    def fits(answer):
        said = answer.get("value", [])
        revisions = [step[3] for step in said if len(step) > 3]
        return ([step[:3] for step in said] == steps
                and all(revision is None or revision > 0 for revision in revisions))
    return fits


# What is asked of each object, and the answers. An answer may be a function that judges it.
SCRIPTS = {
    "register": [
        ("read", None, OK), ("write", 3, OK), ("read", None, value(3)), ("cas", [3, 0], OK),
        ("cas", [3, 5], fail("mismatch")), ("read", None, value(0)), ("write", 3, OK)],
    "rw-register": [
        ("read", None, OK), ("write", 3, OK), ("read", None, value(3)), ("write", 0, OK),
        ("read", None, value(0))],
    "set": [
        ("add", 5, OK), ("add", 6, OK), ("read", None, lambda a: sorted(a["value"]) == [5, 6])],
    "counter": [
        ("read", None, value(0)), ("add", 2, OK), ("add", -5, OK), ("read", None, value(-3))],
    "queue": [
        ("dequeue", None, fail("empty")), ("enqueue", 5, OK), ("enqueue", 0, OK),
        ("dequeue", None, value(5)), ("dequeue", None, value(0)), ("dequeue", None, fail("empty"))],
    "ids": [
        ("generate", None, lambda a: a["value"]), ("generate", None, lambda a: a["value"])],
    "lock": [
        ("release", None, fail("not-held")), ("acquire", None, lambda a: a["type"] == "ok"),
        ("acquire", None, fail("taken")), ("release", None, OK),
        ("release", None, fail("not-held")), ("acquire", None, lambda a: a["type"] == "ok")],
    "append": [
        ("txn", [["r", 1, None], ["append", 1, 5]], done([["r", 1, None], ["append", 1, 5]])),
        ("txn", [["append", 1, 6], ["r", 1, None]], done([["append", 1, 6], ["r", 1, [5, 6]]]))],
    "wr": [
        ("txn", [["r", 2, None], ["w", 2, 5]], done([["r", 2, None], ["w", 2, 5]])),
        ("txn", [["w", 2, 0], ["r", 2, None]], done([["w", 2, 0], ["r", 2, 0]]))],
    "members": [("read", None, lambda a: a["value"][0] == "n1")],  # the others may come later
    "log": [
        ("send", 5, value([1, 5])), ("assign", [0], OK), ("poll", None, value([[0, [[1, 5]]]])),
        ("send", 6, value([2, 6])), ("poll", None, value([[0, [[2, 6]]]])), ("rewind", [0], OK),
        ("poll", None, value([[0, [[1, 5], [2, 6]]]]))],
}
OBJECTS = {"rw-register": "register", "set-full": "set", "unique-ids": "ids",
           "membership": "members", "append": "txn", "wr": "txn"}
# Their nodes listen on all addresses, and so need networks of their own.
NOT_BESIDE_EACH_OTHER = ["galera"]
# Other folders with 'programs' are whole clusters that only Faultline itself can set up, and most
# of them are too heavy for a test.
LIGHT_WITH_PROGRAMS = ["raft-go"]
MEANT = ("mismatch", "empty", "taken", "not-held")  # failures that say something of the object
TOO_SLOW = ("no-majority", "TimeoutError")  # On a busy machine, a change may end with these.
UNKNOWN_CHANGES = (("write", "info"), ("cas", "info"))


def first_value(choices):
    """Choices are a list of values, or their names with the values that these stand for."""
    return next(iter(choices.values())) if isinstance(choices, dict) else choices[0]


class System:
    """Three nodes of a target, each with a process group and a directory."""

    def __init__(self, name):
        self.folder = TARGETS / name
        text = (self.folder / "target.json").read_text()
        self.target = json.loads(COMMENT.sub(lambda found: found[1] or "", text))
        self.settings = {s: first_value(of["choices"])
                         for s, of in self.target.get("settings", {}).items()}
        self.scratch = tempfile.TemporaryDirectory()
        self.programs = programs_of(name) if "programs" in self.target else ""
        self.nodes = []

    def start(self):
        if "install" in self.target:
            variables = ["sh", "-c", '. "$0/faultline-variables.sh"; exec "$@"', self.programs]
            subprocess.run((variables if self.programs else []) + self.command("install"),
                           check=True)
        self.nodes = [self.start_node(node) for node in range(len(ADDRESSES))]
        for node in range(len(ADDRESSES)):
            self.until_ready(node)

    def until_ready(self, node):
        """As far as that is asked by a command: it may make what clients need."""
        command = self.words(self.target.get("ready", {}).get("run", []), node)
        deadline = time.monotonic() + PATIENCE
        while command and subprocess.run(command, cwd=f"{self.scratch.name}/n{node + 1}",
                                         capture_output=True).returncode:
            assert time.monotonic() < deadline, command
            time.sleep(0.1)

    def fill(self, word, node):
        def text(found):
            what, _, detail = found[1].partition(":")
            places = [f"{address}:{detail}" for address in ADDRESSES]
            return {
                "target": str(self.folder), "cache": self.scratch.name, "version": self.programs,
                "node": f"n{node + 1}", "index": str(node),
                "address": ADDRESSES[node], "addresses": ",".join(ADDRESSES),
                "nodes": ",".join(places), "peers": ",".join(places[:node] + places[node + 1:]),
                "set": self.settings.get(detail)}[what]
        return re.sub(r"\{([\w:-]+)\}", text, word)

    def command(self, what, node=0):
        return self.words(self.target[what], node)

    def words(self, command, node=0):
        return [self.fill(word, node) for word in command]

    def workloads(self):
        """Each with the client that serves it, but for those that only this target has."""
        served = self.target["workloads"]
        if isinstance(served, dict):
            return {name: own or self.target["client"] for name, own in served.items()
                    if "operations" not in own}
        return dict.fromkeys(served, self.target["client"])

    def client(self, workload):
        client = self.workloads()[workload]
        if isinstance(client, dict):
            return HttpClient(client["http"], lambda text: self.fill(text, 0))
        return Client(self, OBJECTS.get(workload, workload), self.words(client))

    def start_node(self, node):
        directory = Path(self.scratch.name) / f"n{node + 1}"
        directory.mkdir()
        with open(f"{directory}.log", "wb") as log:
            return subprocess.Popen(self.command("start", node), cwd=directory,
                                    stdout=log, stderr=log, stdin=subprocess.DEVNULL,
                                    start_new_session=True)

    def signal(self, number):
        for node in self.nodes:
            os.killpg(node.pid, number)
            if number == signal.SIGSTOP:
                os.waitpid(node.pid, os.WUNTRACED)  # on a busy machine that may take a moment

    def end(self):
        self.signal(signal.SIGKILL)
        for node in self.nodes:
            node.wait()
        self.scratch.cleanup()


class Client:
    def __init__(self, system, kind, command):
        environment = os.environ | {
            "FAULTLINE_NODE": "n1", "FAULTLINE_ADDRESS": ADDRESSES[0], "FAULTLINE_PROCESS": "7",
            "FAULTLINE_ADDRESSES": ",".join(ADDRESSES), "FAULTLINE_OBJECT": kind}
        with open(f"{system.scratch.name}/clients.log", "ab") as log:
            self.program = subprocess.Popen(command, env=environment, text=True,
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                            stderr=log)

    def ask(self, f, argument=None, key=0):
        op = {"f": f, "key": key} | ({} if argument is None else {"value": argument})
        print(json.dumps(op), file=self.program.stdin, flush=True)
        answer = json.loads(self.program.stdout.readline())
        return {name: said for name, said in answer.items() if said is not None}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.program.stdin.close()  # upon which it ends
        self.program.wait(timeout=10)
        self.program.stdout.close()


def is_installed(package):
    """dpkg also knows a package that was removed and has left its configuration behind."""
    return bool(shutil.which("dpkg")) and b"ok installed" in subprocess.run(
        ["dpkg", "-s", package], capture_output=True).stdout


class ClientsTest(unittest.TestCase):
    """One test for each folder with a target.json; they are added below."""

    def check(self, name):
        if name in NOT_BESIDE_EACH_OTHER:
            self.skipTest(f"the nodes of {name} need a network each")
        system = System(name)
        self.addCleanup(system.end)
        for package in system.target.get("packages", []):
            if not is_installed(package):
                self.skipTest(f"{name} needs the package {package}")
        if system.programs is None:
            self.skipTest(f"the programs of {name} are not installed")
        system.start()
        registers = [w for w in system.workloads() if OBJECTS.get(w, w) == "register"]
        for workload in registers:
            self.until_read(system, workload)
        for workload in system.workloads():
            script = SCRIPTS.get(workload) or SCRIPTS[OBJECTS[workload]]
            with self.subTest(workload), system.client(workload) as client:
                self.follow(client, script)
        for workload in registers:
            self.unanswered(system, workload)

    def until_read(self, system, workload):
        with system.client(workload) as client:
            deadline = time.monotonic() + PATIENCE
            while (answer := client.ask("read", key=1))["type"] != "ok":
                self.assertLess(time.monotonic(), deadline, answer)
                time.sleep(0.1)
            return answer

    def follow(self, client, script):
        for f, argument, expected in script:
            deadline = time.monotonic() + PATIENCE
            while (answer := client.ask(f, argument)).get("error", "mismatch") not in MEANT:
                if (f, answer["type"]) not in UNKNOWN_CHANGES or answer["error"] not in TOO_SLOW:
                    self.assertEqual(answer["type"], "fail", answer)  # so it can be asked again
                elif f == "cas" and expected == OK:  # It may have happened, so undo it.
                    self.follow(client, [("write", argument[0], OK)])
                self.assertLess(time.monotonic(), deadline, answer)
            if callable(expected):
                self.assertTrue(expected(answer), (f, argument, answer))
            else:
                self.assertEqual(answer, expected, (f, argument))

    def unanswered(self, system, workload):
        """A write that is said to have failed has not happened when the nodes go on."""
        with system.client(workload) as client:
            client.ask("read")  # so that there is a connection
            system.signal(signal.SIGSTOP)
            written = client.ask("write", 9, key=1)
            read = client.ask("read", key=1)
            system.signal(signal.SIGCONT)
        self.assertIn(written["type"], ("info", "fail"))
        self.assertIn(read["type"], ("info", "fail"))
        if written["type"] == "fail":
            self.assertEqual(self.until_read(system, workload), OK)


def test_of(name):
    return lambda self: self.check(name)


for file in TARGETS.glob("*/target.json"):
    # Folders with programs or roles are too large for this, and only Faultline can start them.
    is_large = re.search('"(programs|roles)"', file.read_text())
    has_clients = '"workloads"' in file.read_text()
    if has_clients and (not is_large or file.parent.name in LIGHT_WITH_PROGRAMS):
        setattr(ClientsTest, f"test_{file.parent.name}", test_of(file.parent.name))

if __name__ == "__main__":
    unittest.main()

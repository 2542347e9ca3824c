"""The nemesis `stop` and the field `faults` of a folder, with nodes that are shell scripts.

usage: faults_test.py [TEST] PROGRAM
"""
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

from machine import has_environment

PROGRAM = str(Path(sys.argv.pop()).resolve())
SECOND = 1_000_000_000
USAGE = 254
ENVIRONMENTS = ("local", "virtual")

# The setting says what a node does when it gets SIGTERM. It never syncs its file.
# With `hidden`, the inner shell crashes only after the outer one has ended.
NODE = """
how=$1
case $how in
  wrapped) sh "$0" slow; exit 9 ;;
  hidden) sh "$0" late-segfault; exit 9 ;;
  late-segfault) trap 'while kill -0 $PPID; do sleep 0.1; done; kill -SEGV $$' TERM ;;
  slow) trap 'sleep 0.3; echo "said goodbye"; exit 0' TERM ;;
  java) trap 'exit 143' TERM ;;
  deaf) trap '' TERM ;;
  segfault) trap 'kill -SEGV $$' TERM ;;
  panic) trap 'printf "panic: closed twice\\n\\ngoroutine 1 [running]:\\n"; exit 2' TERM ;;
esac
echo "it has lived: $(cat lives 2>/dev/null)."
printf x >>lives
echo serving
[ "$how" != deaf ] || exec sleep 999
while sleep 0.2; do
  [ ! -e doomed ] || { rm doomed; exit 1; }
done
"""


def telling(text: str) -> list[str]:
    """Returns a command that writes the text to faults.log."""
    return ["sh", "-c", f'echo "{text}" >&2']


TARGET = {
    "start": ["sh", "{target}/node.sh", "{set:how}"],
    "nodes": 3,
    "ready": {"log": "serving"},
    "leader": {"run": ["echo", "n2"]},
    "client": ["sed", "-u", 's/"f":"echo"/"type":"ok"/'],
    "workloads": ["echo"],
    "timeouts": {"start": 10, "recovery": 2},
    "settings": {"how": {"choices": "plain wrapped java deaf segfault hidden panic".split()}},
    "faults": {
        "step-down": {"inject": telling("{node} steps down"), "on": "leader"},
        "mute": {"inject": telling("{node} is mute"), "heal": telling("{node} talks")},
        "doom": {"inject": ["touch", "doomed"], "heal": ["test", "!", "-e", "doomed"]},
        "stuck": {"inject": ["true"], "heal": ["false"]},
        "typo": {"inject": ["sh", "-c", "echo no such option >&2; exit 3"]},
        "compaction": {"inject": telling("{node} keeps {kept}"), "on": "all"},
        "defragmentation": {"inject": telling("{node} defragments")},
        "lag": {"inject": telling("{node} writes {entries}"), "entries": 77},
    },
}


class Folder(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory(prefix="faults-")
        self.addCleanup(scratch.cleanup)
        self.directory = Path(scratch.name)
        self.store = self.directory / "targets/store"
        self.store.mkdir(parents=True)
        (self.store / "node.sh").write_text(NODE)
        self.describe()

    def describe(self, **fields: Any) -> None:
        (self.store / "target.json").write_text(json.dumps(TARGET | fields))

    def faultline(self, code: int, arguments: str) -> str:
        ended = subprocess.run([PROGRAM, *arguments.split()], cwd=self.directory, text=True,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=200)
        self.assertEqual(ended.returncode, code, ended.stdout)
        return ended.stdout

    def kept(self, name: str) -> str:
        return (self.directory / "results/latest" / name).read_text()


class Names(Folder):
    def test_own_faults_are_listed_and_completed(self) -> None:
        self.assertRegex(self.faultline(0, "list nemeses"), r"step-down +store: ")
        self.assertIn("step-down", self.faultline(0, "completion bash"))
        self.assertIn("step-down", self.faultline(USAGE, "test --target store --nemesis step"))
        self.assertIn("none of that name", self.faultline(USAGE, "test --nemesis step-down"))

    def test_the_simulator_has_no_stop(self) -> None:
        self.assertIn("cannot shut a node down", self.faultline(USAGE, "test --nemesis stop"))

    def test_mistakes_are_reported(self) -> None:
        command = ["true"]
        self.describe(faults={
            "kill": {"inject": command}, "a,b": {"inject": command}, "lag": {"inject": command},
            "compaction": {"inject": command, "heal": command},
            "x": {"inject": ["echo", "{kept}"], "on": "some", "role": "cook", "entries": 1}})
        said = self.faultline(USAGE, "test --target store")
        for place in ("kill: a built-in", "a,b: expected a name", "lag: 'entries' is missing",
                      "compaction/heal", "x/inject/1", "x/on", "x/role", "x/entries"):
            self.assertIn("/faults/" + place, said)


class Cluster(Folder):
    @classmethod
    def setUpClass(cls) -> None:
        if not has_environment(PROGRAM, "virtual"):
            raise unittest.SkipTest("this machine has no --env virtual")

    def schedule(self, code: int, nemeses: str, faults: list[tuple[str, Any]],
                 environment: str = "virtual", how: str = "plain") -> str:
        """Runs the faults one after the other, between two operations of a client."""
        lines: list[Any] = [
            {"faultline": "schedule", "version": 1, "target": "store", "workload": "echo",
             "environment": environment, "nodes": 3, "nemeses": nemeses.split(),
             "settings": ["how=" + how]},
            [SECOND, 0, "invoke", "echo", None, 1]]
        for i, (f, value) in enumerate(faults):
            lines.append([SECOND + (i + 1) * SECOND // 2, "nemesis", "invoke", f, None, value])
        lines.append([SECOND * (3 + len(faults) // 2), 0, "invoke", "echo", None, 2])
        (self.directory / "s.jsonl").write_text("".join(json.dumps(x) + "\n" for x in lines))
        return self.faultline(code, "test --schedule s.jsonl")


class Stop(Cluster):
    def stop(self, code: int, environment: str, how: str) -> str:
        return self.schedule(code, "stop", [("shut-down", "leader")], environment, how)

    def test_a_clean_end_is_no_death_and_loses_nothing(self) -> None:
        for environment in ENVIRONMENTS:
            for how in ("plain", "java", "wrapped"):
                with self.subTest(environment=environment, how=how):
                    self.stop(0, environment, how)
                    history = self.kept("history.jsonl")
                    self.assertIn('"info","shut-down",null,"n2"]', history)
                    self.assertNotIn('"died"', history)
                    self.assertIn("it has lived: x.", self.kept("n2.log"))
                    self.assertEqual("said goodbye" in self.kept("n2.log"), how == "wrapped")

    def test_a_node_that_does_not_end_is_killed_without_a_power_failure(self) -> None:
        for environment in ENVIRONMENTS:
            with self.subTest(environment=environment):
                self.stop(0, environment, "deaf")
                history = self.kept("history.jsonl")
                self.assertIn('"n2=killed"', history)
                self.assertNotRegex(history, '"died"|"lost-writes"')
                self.assertIn("it has lived: x.", self.kept("n2.log"))
        self.faultline(0, "replay results/latest")

    def test_a_crash_during_the_shutdown_is_a_failure(self) -> None:
        for environment in ENVIRONMENTS:
            for how, reason in (("segfault", "SIGSEGV"), ("hidden", "SIGSEGV"),
                                ("panic", "closed twice")):
                with self.subTest(environment=environment, how=how):
                    self.assertRegex(self.stop(1, environment, how), "INVALID: n2 .*" + reason)

    def test_a_paused_node_is_left_alone(self) -> None:
        for environment in ENVIRONMENTS:
            with self.subTest(environment=environment):
                faults = [("pause", "n2"), ("shut-down", "n1 n2")]
                self.schedule(0, "stop pause", faults, environment)
                self.assertIn('"info","shut-down",null,"n1"]', self.kept("history.jsonl"))


class OwnFaults(Cluster):
    def test_commands_run_on_the_struck_nodes(self) -> None:
        faults = [("run:step-down", "leader"), ("inject:mute", "n1"), ("compact", 10),
                  ("defragment", "n3"), ("lag", ["cut", "n1", 5])]
        for environment in ENVIRONMENTS:
            with self.subTest(environment=environment):
                self.schedule(0, "step-down mute compaction defragmentation lag", faults,
                              environment)
                for line in ("n2 steps down", "n1 is mute", "n1 talks", "n1 keeps 10",
                             "n3 keeps 10", "n3 defragments", "n2 writes 5"):
                    self.assertIn(line, self.kept("faults.log"))

    def test_random_faults_are_counted_by_name_and_replay(self) -> None:
        said = self.faultline(0, "test --target store --env virtual --time-limit 12 --rate 2 "
                                 "--nemesis step-down,mute,stop --nemesis-interval 0.1")
        for name in ("step-down", "mute", "stop"):
            self.assertRegex(said, rf"{name} [1-9]|[1-9][0-9]* {name}")
        self.faultline(0, "replay results/latest")

    def test_an_exit_is_excused_and_the_node_is_started_to_be_healed(self) -> None:
        self.assertIn("a fault may explain", self.schedule(0, "doom", [("inject:doom", "n3")]))
        self.assertNotIn('"restarted"', self.kept("history.jsonl"))

    def test_a_fault_that_cannot_be_healed_gives_no_all_clear(self) -> None:
        self.assertIn("stuck is not healed", self.schedule(2, "stuck", [("inject:stuck", "n1")]))

    def test_a_command_that_never_succeeds_has_tested_nothing(self) -> None:
        reason = "the command of the fault typo never succeeded: .*status 3: no such option"
        self.assertRegex(self.schedule(2, "typo", [("run:typo", "n1")]), "UNKNOWN: " + reason)
        faults = [("run:typo", "n1"), ("run:step-down", "n1")]
        self.assertRegex(self.schedule(0, "typo step-down", faults), reason)


if __name__ == "__main__":
    unittest.main()

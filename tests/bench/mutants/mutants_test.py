"""Tests the benchmark with a script in place of Faultline, and with subjects that are not built."""
import contextlib
import io
import json
import shutil
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import building
import mutants
import searching

# Mutants 1 to 3 fail without faults. The program `old` finds the even ones, and `new` finds all.
SCRIPT = r"""#!/bin/sh
command=$1 target=$3 name=${0##*/}
number=${target##*-}
grep -q "\"MUTANT\": \"$number\"" "$target/target.json" || exit 255
[ "$name" != old ] || ! grep -qE '"(protocol|learners)"' "$target/target.json" || exit 254
[ "$command" = campaign ] || case $number in [123]) exit 1 ;; *) exit 0 ;; esac
echo "${target##*/}" >>"$0.searched"
[ ! -e "$0.broken-${target##*/}" ] || exit 255
for folder; do :; done
exec >"$folder/campaign.jsonl"
echo '{}'
case $name-$number in
  old-*[13579] | old-0) echo '{"verdict": "valid", "cpu-seconds": 31}'; exit 0 ;;
esac
echo '{"verdict": "invalid", "cpu-seconds": 2, "seed": 7, "reason": "lost", "kept": "runs/7"}'
exit 1
"""


class InFolder(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)


class ReadOutcome(InFolder):
    def test_a_failure_counts_only_within_the_cpu_time(self):
        journal = self.folder / "campaign.jsonl"
        failure = {"verdict": "invalid", "cpu-seconds": 5, "reason": "why", "kept": "run",
                   "sweep": {"scenario": "relay", "case": 3},
                   "findings": [{"check": "protocol", "kind": "broken-rule", "identity": "x"},
                                {"check": "set", "kind": "lost", "identity": ""}]}
        lines = [{}, {"verdict": "unknown", "cpu-seconds": 4}, failure]
        journal.write_text("".join(json.dumps(line) + "\n" for line in lines) + '{"seed": 3, "ver')
        self.assertEqual(searching.read_outcome(journal, 10), {
            "found": True, "cpu": 9, "runs": 2, "unknown": 1, "by": "sweep of relay",
            "finding": "protocol: broken-rule: x; set: lost", "reason": "why", "kept": "run"})
        self.assertEqual(searching.read_outcome(journal, 8), {
            "found": False, "cpu": 8, "runs": 1, "unknown": 1,
            "note": "found too late, after 9.0 s"})


class Draw(unittest.TestCase):
    def test_the_seed_decides_and_a_larger_sample_extends_a_smaller_one(self):
        names = [f"own-{number}" for number in range(1, 100)]

        def draw(seed, count):
            return searching.draw(names, seed, count, lambda name: int(name[4:]) % 2 == 0)

        sample, left_out = draw(1, 10)
        self.assertEqual({int(name[4:]) % 2 for name in sample}, {0})
        self.assertEqual({int(name[4:]) % 2 for name in left_out}, {1})
        self.assertEqual(draw(1, 20)[0][:10], sample)
        self.assertNotEqual(draw(2, 10)[0], sample)
        self.assertEqual(len(draw(1, 1000)[0]), 49)


class Bench(InFolder):
    def setUp(self):
        super().setUp()
        for program in "old", "new":
            (self.folder / program).write_text(SCRIPT)
            (self.folder / program).chmod(0o755)
        for name in building.MUTATED:
            built = self.folder / "cache" / building.fingerprint() / name
            built.mkdir(parents=True)
            shutil.copy(building.HERE / "subjects" / name / "target.json", built)
            (built / "mutants.json").write_text(json.dumps([
                {"number": number, "file": "raft.go", "line": 10 * number, "kind": "guard",
                 "before": "a || b", "after": "a"} for number in range(1, 8)]))

    def bench(self, program, *arguments):
        """Returns the exit code and all output."""
        argv = ["mutants.py", "unused", "--program", self.folder / program, "--count", 8, "--cache",
                self.folder / "cache", "--dir", self.folder / "runs", "--json",
                self.folder / f"{program}.json", *arguments]
        output = io.StringIO()
        with mock.patch.object(sys, "argv", list(map(str, argv))):
            with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
                return mutants.main(), output.getvalue()

    def searched(self, program):
        return (self.folder / f"{program}.searched").read_text().split()

    def test_two_programs_search_the_same_sample_and_are_compared(self):
        code, output = self.bench("old")
        self.assertEqual(code, 0, output)
        self.assertIn("does not know: protocol, members.learners", output)
        self.assertIn(r"| own-4 | raft.go:40 | a \|\| b | a | yes | 2.0 | 1: random run, seed 7 |",
                      output)
        self.assertIn("Found 4 of 8 mutants", output)
        self.assertNotIn("does not know", self.bench("new")[1])
        self.assertIn('"protocol"', (self.folder / "runs/own-4/target.json").read_text())
        self.assertEqual(self.searched("old"), self.searched("new"))
        self.assertEqual({name[-1] for name in self.searched("old")}, set("4567"))
        _, output = self.bench("new", "--compare", self.folder / "old.json",
                               self.folder / "new.json")
        self.assertIn("Of the 4 that A missed, B found 4.", output)
        self.assertIn("Of the 4 that A found, B missed 0.", output)

    def test_a_broken_search_is_not_a_miss_and_only_it_is_repeated(self):
        (self.folder / "old.broken-own-5").touch()
        code, output = self.bench("old")
        self.assertEqual(code, 2)
        self.assertIn("Found 4 of 7 mutants", output)
        (self.folder / "old.broken-own-5").unlink()
        self.assertIn("Found 4 of 8 mutants", self.bench("old")[1])
        self.assertEqual(self.searched("old")[8:], ["own-5"])
        self.assertIn("differs in: cpu", self.bench("old", "--cpu", 5)[1])

    def test_the_mutants_can_be_limited(self):
        self.bench("old", "--only", "own", "library-7")
        self.assertEqual(sorted(self.searched("old")),
                         ["library-7", "own-4", "own-5", "own-6", "own-7"])
        self.bench("new", "--missed-in", self.folder / "old.json")
        self.assertEqual(sorted(self.searched("new")), ["library-7", "own-5", "own-7"])
        self.assertEqual(self.bench("old", "--only", "own-99")[0], 2)

    def test_a_failure_of_the_unchanged_subject_is_a_false_alarm(self):
        self.assertEqual(self.bench("old", "--only", "own-0")[0], 0)
        code, output = self.bench("new", "--only", "own-0")
        self.assertEqual(code, 1)
        self.assertIn("FALSE ALARM: own-0", output)


if __name__ == "__main__":
    unittest.main()

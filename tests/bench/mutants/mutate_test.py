"""Tests the Go program that makes the mutants, by running each mutant of a small program."""
import json
import os
import shutil
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from building import HERE, run

MAIN = """package main

func main() { println(grant(1, 2), grant(2, 2), grant(3, 2), grant(3, 0), saves, checks) }
"""
RULES = """package main

import "log"

var saves, checks int

func known(voter int) bool { checks += 1; return voter != 0 }

func grant(term, voter int) bool {
\tif term<2 || // The term is old.
\t\t!known(voter) {
\t\treturn false
\t}
\tif term > 100 {
\t\tlog.Panicf("%v", term == 101)
\t}
\tsaves++
\treturn true
}

func unused(term int) bool { return term > 0 }
"""
CONDITION = "term<2 || !known(voter)"
ORIGINAL = "false true true false 2 3"
# Each mutant has its line, its text before and after, and what the program prints.
EXPECTED = [
    (7, "checks += 1", "", "false true true false 2 0"),
    (7, "voter != 0", "voter == 0", "false false false true 1 3"),
    (10, f"if {CONDITION}", "if false", "true true true true 4 3"),
    (10, CONDITION, "!known(voter)", "true true true false 3 4"),
    (11, CONDITION, "term<2", "false true true true 3 3"),
    (10, "term<2", "term >= 2", "true false false false 1 1"),
    (10, "term<2", "term <= 2", "false false true false 1 2"),
    (17, "saves++", "", "false true true false 0 3"),
]


@unittest.skipUnless(shutil.which("go"), "Go is not installed")
class Mutate(unittest.TestCase):
    def test_each_mutant_does_what_its_text_says(self):
        with tempfile.TemporaryDirectory() as scratch:
            folder = Path(scratch)
            for name, text in ("go.mod", "module m\n"), ("main.go", MAIN), ("rules.go", RULES):
                (folder / name).write_text(text)
            run(HERE / "mutate", "go", "build", "-buildvcs=false", "-o", folder / "mutate", ".")
            mutants = json.loads(run(folder, "./mutate", "-entries", "main.go", "rules.go"))
            run(folder, "go", "build", "-buildvcs=false", "-o", "program", ".")

            def printed(number):
                with mock.patch.dict(os.environ, MUTANT=str(number)):
                    return run(folder, "sh", "-c", "./program 2>&1").strip()

            self.assertEqual([printed(""), printed(0)], [ORIGINAL, ORIGINAL])
            self.assertEqual([(m["line"], m["before"], m["after"], printed(m["number"]))
                              for m in mutants], EXPECTED)
            self.assertEqual((folder / "rules.go").read_text().count("\n"), RULES.count("\n"))


if __name__ == "__main__":
    unittest.main()

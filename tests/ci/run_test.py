"""Tests the order of the steps of .ci/run, and that each can fail the job. A script that records
its arguments stands in for the launcher and the other scripts."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STAND_IN = '#!/bin/sh\nstep="$0${1:+ $*}"\necho "$step" >>steps\n[ "$step" != "$FAILING" ]\n'
QUICK_LINT = "./faultline lint --quick"
TESTS = ["./faultline selftest", "./faultline selftest --all -LE ^core$",
         "./faultline selftest --sanitized"]


class RunTest(unittest.TestCase):
    def steps(self, failing=""):
        """Asserts that the job fails if and only if a step does, and returns all its steps."""
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
            root = Path(name)
            (root / ".ci").mkdir()
            (root / "build").mkdir()
            shutil.copy(ROOT / ".ci/run", root / ".ci")
            for script in ("faultline", ".ci/lint", ".ci/skips"):
                (root / script).write_text(STAND_IN)
                (root / script).chmod(0o755)
            # The real `nice` and `setsid` would starve the stand-ins on a busy machine.
            (root / "setsid").write_text('#!/bin/sh\nshift 4\nexec "$@"\n')
            (root / "setsid").chmod(0o755)
            variables = {"CI": "true", "FAILING": failing, "PATH": f"{root}:{os.environ['PATH']}"}
            ended = subprocess.run([root / ".ci/run"], env=variables, capture_output=True)
            self.assertEqual(ended.returncode, 1 if failing else 0, ended)
            return (root / "steps").read_text().splitlines()

    def test_a_finding_of_a_quick_linter_ends_the_job_before_the_build(self):
        self.assertEqual(self.steps(QUICK_LINT), [QUICK_LINT])

    def test_a_build_that_fails_ends_the_job(self):
        self.assertNotIn(TESTS[0], self.steps("./faultline selftest -N"))
        self.assertNotIn(TESTS[1], self.steps("./faultline selftest --all -N"))

    def test_any_other_check_fails_the_job_after_all_tests_have_run(self):
        for failing in ("", *TESTS, ".ci/lint", ".ci/skips build/core.log",
                        ".ci/skips build/tests.log"):
            with self.subTest(failing):
                self.assertEqual([step for step in self.steps(failing) if step in TESTS], TESTS)

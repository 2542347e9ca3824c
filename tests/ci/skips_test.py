"""Tests the way of a skip from the output of a test, through ctest and tests/skips.py, to
.ci/skips."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PARTLY_SKIPPED = """
import unittest
class Parts(unittest.TestCase):
    def test_parts(self):
        with self.subTest("first"):
            self.skipTest("go is not installed")
unittest.main()
"""


class SkipsTest(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        (self.folder / "parts.py").write_text(PARTLY_SKIPPED)

    def report(self, **scripts: str) -> str:
        """Runs each shell script as a test, and returns the list of skips."""
        (self.folder / "CTestTestfile.cmake").write_text("".join(
            f"add_test({name} sh -c [[{script}]])\n"
            f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n"
            for name, script in scripts.items()))
        subprocess.run(["ctest", "--output-junit", "results.xml"], cwd=self.folder,
                       capture_output=True)
        return subprocess.check_output([sys.executable, ROOT / "tests/skips.py", "results.xml"],
                                       cwd=self.folder, text=True)

    def is_allowed(self, log: str, **variables: str) -> bool:
        (self.folder / "log").write_text(log)
        ended = subprocess.run([ROOT / ".ci/skips", self.folder / "log"], capture_output=True,
                               env=os.environ | variables)
        return ended.returncode == 0

    def test_every_kind_of_skip_is_listed(self) -> None:
        report = self.report(
            complete=r"printf 'lines skipped: 3 \033 \377'",
            google=r"printf 'a.cpp:1: Skipped\nno zsh\na.cpp:1: Skipped\nno fish\n'; exit 77",
            python=f"{sys.executable} parts.py -v",
            quiet_python=f"{sys.executable} parts.py",
            shell="echo 'skipped: needs root'; exit 77",
            silent="exit 77")
        self.assertEqual(report.splitlines()[1:], [
            "Tests or parts of tests that were skipped: 6",
            "  skipped google: no fish",
            "  skipped google: no zsh",
            "  skipped python: go is not installed",
            "  skipped quiet_python: it gives no reason",
            "  skipped shell: needs root",
            "  skipped silent: it gives no reason"])

    def test_ci_does_not_go_without_the_light_systems(self) -> None:
        (self.folder / "micromamba").touch(0o755)
        path = f"{self.folder}:{os.environ['PATH']}"
        for name, allowed in (("raft-go", True), ("consul", False), ("bittorrent", False),
                              ("ipfs", False)):
            report = self.report(
                target_folders=f"echo 'skipped: the programs of {name} are not installed'; exit 77")
            self.assertEqual(self.is_allowed(report, PATH=path), allowed, name)

    def test_only_a_fork_goes_without_the_recorded_histories(self) -> None:
        report = self.report(golden="echo 'skipped: no recorded histories at data'; exit 77")
        self.assertTrue(self.is_allowed(report, FAULTLINE_DATA=f"{self.folder}/none"))
        self.assertFalse(self.is_allowed(report, FAULTLINE_DATA=str(self.folder)))

    def test_ci_allows_only_the_reasons_that_it_lists(self) -> None:
        allowed = "echo 'skipped: redis needs the package redis-server'"
        self.assertTrue(self.is_allowed(self.report(complete="true")))
        self.assertTrue(self.is_allowed(self.report(target_folders=allowed)))
        self.assertFalse(self.is_allowed(self.report(other=allowed)))
        self.assertFalse(self.is_allowed(self.report(target_folders=allowed + "; echo skipped: x")))

    def test_a_log_without_the_list_fails(self) -> None:
        self.assertFalse(self.is_allowed("100% tests passed\n"))

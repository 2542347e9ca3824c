"""Tests which tests are chosen for an edit, with the tests of a real build.

usage: changed_test.py [TEST] BUILD
"""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import changed
from changed import AREAS, ROOT

BUILD = Path(sys.argv.pop()).resolve()


class Choice(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chooser = changed.chooser_for(BUILD, [])

    def chosen(self, path):
        """Returns the programs, and the names of the other tests."""
        return {test.program or test.name for test in self.chooser.choose(path)}

    def expect(self, path, wanted, unwanted):
        chosen = self.chosen(path)
        self.assertEqual(set(wanted.split()) - chosen, set(), path)
        self.assertEqual(set(unwanted.split()) & chosen, set(), path)

    def test_a_source_has_the_programs_that_link_it_and_the_tests_of_its_areas(self):
        self.expect("harness/report/columns.cpp", "report_test search_test browser_report",
                    "checkers_test effects_virtual")
        self.expect("harness/search/sweep/new.cpp", "search_test sweep search", "browser_report")

    def test_a_file_that_is_embedded_or_removed_counts_too(self):
        for name in ("page/main.js", "gone.hpp", "gone/gone.cpp", "CMakeLists.txt"):
            self.expect(f"harness/report/{name}", "report_test browser_report", "checkers_test")

    def test_a_file_without_an_area_has_all_tests(self):
        for path in ("harness/core/op.hpp", "CMakeLists.txt", "harness/new/new.cpp"):
            self.assertEqual(self.chooser.choose(path), self.chooser.tests)

    def test_a_page_has_only_the_tests_of_the_manual(self):
        for path in ("README.md", "docs/ci.md", "harness/report/README.md"):
            self.expect(path, "manual guides", "report_test browser_report bench_mutate")

    def test_a_file_of_the_tests_has_those_that_use_it(self):
        self.assertEqual(self.chosen("tests/checkers/bank_test.cpp"), {"workload_checkers_test"})
        self.assertEqual(self.chosen("tests/cli/disks_test.py"), {"disks"})
        self.expect("tests/checkers/settings.hpp", "transactions_test", "report_test")
        self.expect("tests/cli/sweep_test.py", "sweep shards nightly", "disks")
        self.expect("tests/cli/effects/probe_node.py", "effects_sim effects_ssh", "disks")
        self.expect("tests/cli/validate_json.py", "commands_test", "disks")
        self.expect("tests/cli/CMakeLists.txt", "cli_test disks", "report_test")
        self.expect("tests/failing_calls/store/target.json", "failing_calls_virtual", "report_test")
        self.expect("tests/browser/runs.py", "browser_report browser_serve", "disks")
        self.expect("tests/targets/folders/consul_test.py", "target_folders", "disks")

    def test_a_test_without_an_area_runs_after_any_edit_of_the_product(self):
        self.expect("checkers/models/mutex.cpp", "bench_mutate", "")

    def test_the_areas_name_only_what_exists(self):
        for paths, tests in changed.read_areas(AREAS.read_text()):
            for path in paths:
                self.assertTrue(any(ROOT.glob(path)), path)
            for pattern in tests:
                self.assertTrue(any(test.matches([pattern]) for test in self.chooser.tests
                                    if not test.is_in_process), pattern)


class Files(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.shell("git init -q; for name in a b c d; do echo $name >$name; git add $name; "
                   "git -c user.name=test -c user.email=test@localhost commit -qm $name; done")

    def shell(self, script):
        subprocess.run(["sh", "-ec", script], cwd=self.root, check=True)

    def test_edited_renamed_and_new_files_count(self):
        self.shell("echo >a; git mv b e; touch 'ü f'")
        self.assertEqual(changed.changed_files("", self.root), ["a", "b", "e", "ü f"])

    def test_without_edits_the_last_commit_counts_unless_another_is_named(self):
        self.assertEqual(changed.changed_files("", self.root), ["d"])
        self.assertEqual(changed.changed_files("HEAD~2", self.root), ["c", "d"])
        self.assertRaises(SystemExit, changed.changed_files, "nowhere", self.root)


if __name__ == "__main__":
    unittest.main()

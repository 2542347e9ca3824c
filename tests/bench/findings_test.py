import unittest
from pathlib import Path
from unittest import mock

import findings
from scripted_program import ScriptedProgramTest

PROGRAM = """#!/bin/sh
case "$*" in
  *"workload store"* | *"watch --nemesis lag"*)
    reason="was told of all changes from revision 1 to 9, but not that key 2"
    case "$*" in *"--seed 1 "*) reason="two changes have the revision 7" ;;
      *"--seed 2 "*) reason="$reason got 4" ;;
      *"--seed 4 "*) reason="a watch told of a change of key 2 at revision 1 after revision 9" ;;
      *) reason="$reason was deleted" ;;
    esac
    echo '{"verdict": "invalid", "reason": "'"$reason"'", "target_version": "3.4.23"}' ;;
  *"workload lease"*) echo '{"verdict": "invalid", "reason": "did not find 3"}' ;;
  *"workload counter"*)
    echo '{"verdict": "valid", "reason": "", "target_version": "3.5.16"}' ;;
  *serializable*"--seed 3 "* | *keepalive=off* | *"nemesis stall"* | *lag,defragmentation*)
    echo '{"verdict": "invalid", "reason": "a later read returned 1"}' ;;
  *"target ceph-mon"*) echo '{"error": "no program ceph-mon", "exit-code": 254}'; exit 254 ;;
  *"target craft --seed"*) echo '{"verdict": "invalid", "reason": "a false alarm"}' ;;
  *) echo '{"verdict": "valid", "reason": ""}' ;;
esac
"""


class Findings(ScriptedProgramTest):
    SCRIPT = PROGRAM
    COMMAND = findings

    def test_says_in_which_run_it_was_found(self):
        code, told = self.ended("--only", "etcd")
        self.assertEqual(code, 0, told)
        self.assertRegex(told, "serializable.* found in run 3 .*a later read returned 1")
        self.assertRegex(told, "etcd .* valid: 1")

    def test_another_bug_of_the_same_runs_does_not_count(self):
        code, told = self.ended("--only", "is ahead of its events")
        self.assertEqual(code, 0, told)
        self.assertRegex(told, "found in run 2 .*was told of all changes")

    def test_what_is_fixed_need_not_be_found(self):
        case = findings.Case("a bug", "--workload counter", fixed="3.4.31 3.5.13")
        with mock.patch.object(findings, "FINDINGS", [case]):
            code, told = self.ended("--only", "a bug")
        self.assertEqual(code, 0, told)
        self.assertRegex(told, "a bug .* fixed in 3.5.16")

    def test_what_is_found_in_spite_of_its_fix_fails(self):
        case = findings.Case("a bug", "--workload store", fixed="3.4.20")
        with mock.patch.object(findings, "FINDINGS", [case]):
            code, told = self.ended("--only", "a bug")
        self.assertEqual(code, 1)
        self.assertRegex(told, "FOUND, BUT fixed in 3.4.23 .*two changes")

    def test_a_release_has_the_fixes_of_its_own_series(self):
        for version, expected in {"3.4.30": False, "3.4.31": True, "3.5.2": False, "3.5.13": True,
                                  "3.6.0": True, "3.3.99": False, "": False}.items():
            self.assertEqual(findings.has_fix(version, "3.4.31 3.5.13"), expected, version)
        self.assertFalse(findings.has_fix("3.4.31", ""))

    def test_a_schedule_or_a_time_limit_of_a_case_is_kept(self):
        for case in findings.FINDINGS:
            words = findings.arguments_of(case, 3, 30)
            if words[0] == "--schedule":
                self.assertTrue(len(words) == 2 and Path(words[1]).is_file(), words)
            else:
                self.assertEqual(words.count("--time-limit"), 1, words)

    def test_what_is_not_found_fails(self):
        code, told = self.ended("--only", "zookeeper", "--runs", "2")
        self.assertEqual(code, 1)
        self.assertIn("NOT FOUND in 2", told)

    def test_a_false_alarm_fails(self):
        code, told = self.ended("--only", "craft")
        self.assertEqual(code, 1)
        self.assertRegex(told, "craft .* INVALID in run 1 .*a false alarm")

    def test_what_is_not_installed_is_neither(self):
        code, told = self.ended("--only", "ceph")
        self.assertEqual(code, 2)
        self.assertRegex(told, "cannot be run .*no program ceph-mon")


if __name__ == "__main__":
    unittest.main()

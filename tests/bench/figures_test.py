import re
import unittest
from pathlib import Path

import figures
import model_histories
from scripted_program import ScriptedProgramTest

FINDING_BENCH = """#!/bin/sh
echo 'raft a from seed 1: caught in 1 runs, 0.1 s (0.1 s CPU): agreement'
echo '| raft | `a` | 1 of 1 | 1 / 1 | 9 / 9 | 0.1 / 0.1 | 0.1 / 0.1 | agreement (1) |'
echo '| raft | `b` | 1 of 1 | 11 / 11 | 9 / 9 | 2 / 2 | 2 / 2 | agreement (1) |'
echo '| paxos | `a` | 0 of 1 | - / - | - / - | - / - | - / - |  |'
"""


class Figures(ScriptedProgramTest):
    SCRIPT = "#!/bin/sh\nexit 1\n"  # it calls every history invalid
    COMMAND = figures

    def test_bugs_are_counted_by_the_run_that_found_them(self):
        bench = Path(self.program).with_name("finding_bench")
        bench.write_text(FINDING_BENCH)
        bench.chmod(0o700)
        code, printed = self.ended("bugs", "--runs", "50")
        self.assertEqual(code, 0)
        self.assertIn("| By run 1 | By run 10 | By run 50 | Not found |", printed)
        self.assertEqual(printed.splitlines()[-2:],
                         ["| `raft` | 2 | 1 | 1 | 2 |  |", "| `paxos` | 1 | 0 | 0 | 0 | `a` |"])

    def test_a_wrong_verdict_fails_the_benchmark(self):
        code, printed = self.ended("histories", "--operations", "10")
        self.assertEqual(code, 1)
        self.assertIn("| one register | 10 | invalid |", printed)

    def test_a_history_has_all_its_operations_and_they_overlap(self):
        history = list(figures.closed_loop(figures.Register(), 500))
        self.assertEqual(len(history), 500)
        self.assertTrue(any(b["call"] < a["return"] for a, b in zip(history, history[1:])))

    def test_the_benchmark_of_models_has_every_model(self):
        sources = (figures.HERE.parents[1] / "checkers/models").glob("*.cpp")
        code = "".join(source.read_text() for source in sources)
        named = set(re.findall(r'\.name = "([a-z-]+)"', code))
        self.assertIn("counter", named)
        self.assertEqual(named - set(model_histories.CASES), set())

    def test_each_violation_changes_its_history(self):
        for case in model_histories.CASES:
            correct, wrong = (model_histories.history(case, 500, 5, 3, 1, wrong)
                              for wrong in (False, True))
            self.assertNotEqual(correct, wrong, case)
            self.assertEqual(correct[:450], wrong[:450], case)


if __name__ == "__main__":
    unittest.main()

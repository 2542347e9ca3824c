"""Tests how released.py reads the journal of a campaign."""
import json
import tempfile
import unittest
from pathlib import Path

from released import read_progress


class ReadProgress(unittest.TestCase):
    def test_a_bug_counts_only_within_the_cpu_time(self):
        with tempfile.TemporaryDirectory() as scratch:
            folder = Path(scratch)
            (folder / "run").mkdir()
            (folder / "run/results.json").write_text(
                json.dumps({"known_bugs": [{"name": "#1", "fit": "may-be"}],
                            "not_ruled_out": ["#3"]}))
            lines = [{}, {"seed": 1, "verdict": "valid", "kept": "", "cpu-seconds": 4},
                     {"seed": 2, "verdict": "invalid", "kept": "run", "cpu-seconds": 5}]
            text = "".join(json.dumps(line) + "\n" for line in lines)
            (folder / "campaign.jsonl").write_text(text + '{"seed": 3, "ver')
            self.assertEqual(read_progress(folder, 10).row("#1"), "may-be | 2 | 9 | run")
            self.assertEqual(read_progress(folder, 10).row("#2"), "no | 2 | 9 | 1 invalid")
            self.assertEqual(read_progress(folder, 10).row("#3"), "no | 2 | 9 | 1 invalid")
            (folder / "run/results.json").write_text(json.dumps({"not_ruled_out": ["#3"]}))
            self.assertIn("not ruled out | 2", read_progress(folder, 10).row("#3"))
            self.assertEqual(read_progress(folder, 8).row("#1"), "no | 1 | 8 | 0 invalid")

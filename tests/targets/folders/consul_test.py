"""A short run of Consul, as a user starts it. CI runs no other of the large systems."""
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from installed import FAULTLINE, programs_of


class ConsulTest(unittest.TestCase):
    def test_consistent_reads_and_cas_survive_a_partition(self) -> None:
        if programs_of("consul") is None:
            self.skipTest("the programs of consul are not installed")
        with tempfile.TemporaryDirectory() as results:
            # In virtual time the verdict does not depend on the speed of the machine.
            ended = subprocess.run(
                [FAULTLINE, "test", "--target", "consul", "--env", "virtual", "--seed", "1",
                 "--nemesis", "partition", "--nemesis-interval", "2", "--time-limit", "6",
                 "--rate", "20", "--results", results], capture_output=True, text=True)
            self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
            history = (Path(results) / "latest/history.jsonl").read_text().splitlines()
        header, *rows = map(json.loads, history)
        ops = [dict(zip(header["columns"], row)) for row in rows if isinstance(row, list)]
        self.assertLessEqual({"read", "write", "cas"},
                             {op["f"] for op in ops if op["type"] == "ok"})
        self.assertRegex(ended.stdout, r"faults? \(partition [1-9]")


if __name__ == "__main__":
    unittest.main()

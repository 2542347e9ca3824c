"""A test with a target folder named kv, and a cache, in a directory of its own."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

from machine import has_environment

Ended = subprocess.CompletedProcess[str]
# It answers every operation with a number that it has never given before.
IDS = ["sh", "-c", """while read -r op; do n=$((n + 1))
  echo '{"type": "ok", "value": "'"$FAULTLINE_PROCESS-$n"'"}'; done"""]


class ScratchTarget(unittest.TestCase):
    program = ""

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.here = Path(scratch.name)
        self.variables = os.environ | {"XDG_CACHE_HOME": f"{self.here}/cache",
                                       "PATH": f"{self.here}/bin:{os.environ['PATH']}"}

    def write(self, name: str, text: str) -> None:
        path = self.here / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def describe(self, folder: str = "kv", **fields: Any) -> None:
        target = {"nodes": 1, "start": ["sh", "-c", "echo up; exec sleep 999"],
                  "ready": {"log": "up"}, "client": IDS, "workloads": ["unique-ids"]}
        self.write(f"{folder}/target.json", json.dumps(target | fields))

    def run_program(self, arguments: str, code: int | tuple[int, ...] = 0) -> Ended:
        ended = subprocess.run([self.program, *arguments.split()], cwd=self.here,
                               env=self.variables, capture_output=True, text=True)
        if "cannot be made here" in ended.stderr:
            self.skipTest("this machine has no --env local")
        codes = code if isinstance(code, tuple) else (code,)
        self.assertIn(ended.returncode, codes, ended.stdout + ended.stderr)
        return ended

    def need_virtual_time(self) -> None:
        if not has_environment(self.program, "virtual"):
            self.skipTest("this machine has no --env virtual")


def main() -> None:
    """The last argument is the program under test."""
    ScratchTarget.program = os.path.abspath(sys.argv.pop())
    unittest.main(module="__main__")

"""Compares a build for arm64, which runs under qemu-user, with the build for this machine.

usage: arm64_test.py BUILD 'TEST_PROGRAM...' [OPTIONS OF UNITTEST]
"""
import csv
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BUILD = Path(sys.argv.pop(1)).resolve()
TEST_PROGRAMS = sys.argv.pop(1).split()
DATA = Path(os.environ.get("FAULTLINE_DATA", BUILD.parents[1] / "shared/data")).resolve()
NATIVE = [BUILD / "release/bin/faultline"]
QEMU = "qemu-aarch64"
ARM = [QEMU, BUILD / "arm64/bin/faultline"]
# The program starts itself again for the nodes of real processes. So the kernel must hand programs
# for arm64 to qemu. From Linux 6.7 on, a user namespace can have that rule for itself.
MAGIC = r"\x7fELF\x02\x01\x01" + r"\x00" * 9 + r"\x02\x00\xb7\x00"
MASK = r"\xff" * 7 + r"\x00" + r"\xff" * 8 + r"\xfe\xff\xff\xff"
WITH_RULE = ["unshare", "--map-root-user", "--mount", "sh", "-ec", f"""
    mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
    printf %s ':arm64:M::{MAGIC}:{MASK}:'"$(command -v qemu-aarch64):F" \
      >/proc/sys/fs/binfmt_misc/register
    exec "$0" "$@" """, ARM[-1]]


class Arm64(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.here = Path(scratch.name)

    def run_program(self, program, *arguments, codes=(0, 1)):
        ended = subprocess.run([*program, *arguments], cwd=self.here, capture_output=True,
                               text=True)
        self.assertIn(ended.returncode, codes, ended.stdout[-3000:] + ended.stderr[-3000:])
        return ended

    def test_the_checkers_pass_their_tests(self):
        for name in TEST_PROGRAMS:
            with self.subTest(name):
                ended = self.run_program([QEMU, BUILD / "arm64/bin" / name], codes=(0,))
                print(name, ended.stdout.rpartition("[  PASSED  ]")[2].strip(), flush=True)

    def test_recorded_histories_get_the_same_verdicts(self):
        if not (DATA / "EXPECTED.tsv").exists():
            self.skipTest(f"no recorded histories in {DATA}; set FAULTLINE_DATA")
        groups = {}
        with open(DATA / "EXPECTED.tsv") as table:
            for row in csv.DictReader(table, delimiter="\t"):
                groups.setdefault((row["model"], row["initial"]), []).append(row)
        for (model, initial), rows in groups.items():
            command = ["check", "--json", "--model", model, "--initial", initial,
                       *(DATA / row["file"] for row in rows)]
            native, arm = ([json.loads(line)["verdict"] for line in
                            self.run_program(one, *command, codes=(0, 1, 2)).stdout.splitlines()]
                           for one in (NATIVE, ARM))
            self.assertEqual((len(arm), arm), (len(rows), native))
        print(sum(map(len, groups.values())), "histories", flush=True)

    def test_seeds_give_the_same_histories(self):
        for search in ("--target raft", "--target paxos", "--target dynamo"):
            outcomes = []
            for program in (NATIVE, ARM):
                folder = Path(tempfile.mkdtemp(dir=self.here))
                self.run_program(program, "test", *search.split(), "--seeds", "1-10",
                                 "--keep-going", "--keep-all", "--results", folder)
                outcomes.append({
                    json.loads((file.parent / "test.json").read_text())["seed"]:
                    (json.loads((file.parent / "results.json").read_text())["verdict"],
                     file.read_bytes(), (file.parent / "report.html").exists())
                    for file in folder.rglob("history.jsonl*")})
            self.assertEqual(sorted(outcomes[1]), list(range(1, 11)))
            differ = [seed for seed, its in outcomes[0].items() if its != outcomes[1][seed]]
            self.assertEqual(differ, [], search)

    def test_what_needs_virtual_time_says_so(self):
        for command in ("test --env virtual", "campaign --env virtual", "sweep --target example",
                        "test all --env virtual", "doctor --target example --env virtual",
                        "run -- true"):
            with self.subTest(command):
                ended = self.run_program(ARM, *command.split(), codes=(254,))
                self.assertIn("x86-64", ended.stderr)

    def test_a_run_in_virtual_time_can_be_judged_again(self):
        self.run_program(NATIVE, "test", "--target", "example", "--env", "virtual", "--time-limit",
                         "3", "--results", "stored")
        run = next((self.here / "stored").rglob("test.json")).parent
        for command in ("analyze", "report"):
            self.run_program(ARM, command, run, codes=(0,))

    def test_real_processes_run_in_real_time(self):
        said = self.run_program(WITH_RULE, "test", "--env", "local", "--time-limit", "20", "--rate",
                                "20", "--nemesis", "partition,kill,pause", codes=(0,)).stdout
        self.assertIn("VALID", said)


if __name__ == "__main__":
    unittest.main()

"""Runs every command of README.md and the guides, wherever on its page it stands.

A command must end with the code of the verdict that its page shows, or else with 0. It must print
the lines that follow it, apart from their numbers. The tables below have all exceptions.
`./faultline selftest --releases` runs the class Releases, which is no part of CI.

usage: guides_test.py [TEST] PROGRAM
"""
import os
import re
import shutil
import subprocess
import unittest
import urllib.request
from pathlib import Path

from manual_pages import ROOT, all_commands, blocks, commands
from manual_test import CODES, DOCS, REFERENCE, Manual, verdict_in

GUIDES = [ROOT / "README.md", *sorted(DOCS.glob("*.md"))]
TUTORIAL = DOCS / "tutorial.md"  # The test `tutorial` follows its blocks.

# The commands of the launcher, with the files that run them.
RUN_ELSEWHERE = {
    "faultline selftest": ".ci/run",
    "faultline package --archive": "tests/launcher/run.sh",
}
# What a reader must add or fill in.
COMPLETED = {
    "faultline check": "faultline check ops.jsonl",
    "faultline debug": "faultline debug </dev/null",
    "faultline debug --print FILE:LINE,EXPRESSION": "faultline debug --print accept4",
    "faultline doctor --target NAME": "faultline doctor --target mystore",
    "faultline help COMMAND": "faultline help test",
    "faultline maelstrom test":
        "faultline maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 3",
}
# The run that a page assumes, if it does not show the command for it.
QUIET_RUN = "faultline test --target mystore --env virtual --nemesis none --rate 2 --time-limit 7"
PREPARED_BY = {
    "faultline debug": QUIET_RUN,
    "faultline debug --print FILE:LINE,EXPRESSION": QUIET_RUN,
    "faultline replay --stop-at 6.2": QUIET_RUN,
    "faultline replay": "faultline test isolated-leader --bug stale-read",
    "faultline explain": "faultline test isolated-leader --bug stale-read",
}
# The exit codes of commands whose pages show no verdict.
OTHER_CODES = {
    "faultline campaign --bug stale-read --seeds 1-100 --keep-going": [1],
    "faultline doctor": [0, 2],  # It is 2 if any included target lacks its programs.
    "faultline replay": [1],
    "faultline shrink": [1],
}
GO_TEST = """package raft

import ("testing"; "time")

func TestAgreement3B(t *testing.T) { time.Sleep(time.Minute) }
"""


def needs_a_release(command):
    """The files of the included targets show bugs of certain releases."""
    return " targets/" in command


def commands_to_run(page):
    """A command that may take long runs only where a page shows its output, or else once."""
    shown = {command for guide in GUIDES for command, lines in all_commands(guide)
             if lines or GUIDES.index(guide) < GUIDES.index(page)}
    for command, lines in all_commands(page):
        is_in_tutorial = page == TUTORIAL and (command, lines) in commands(page)
        is_repeated = re.search("-target|shrink", command) and not lines and command in shown
        if not (is_in_tutorial or is_repeated or command in RUN_ELSEWHERE):
            yield command, lines


class Guides(Manual):
    def setUp(self):
        super().setUp()
        self.skip_without_environment("virtual")
        Path("deposed.yaml").write_text(blocks(DOCS / "scenarios.md", "yaml")[0])
        for folder in ("regressions", "tests/consistency"):
            Path(folder).mkdir(parents=True)
            shutil.copy("deposed.yaml", folder)
        Path("known-failures.txt").touch()
        Path("ops.jsonl").write_text(blocks(REFERENCE / "recording.md", "json")[0])
        Path("echo.py").write_text(blocks(REFERENCE / "maelstrom.md", "python")[0])
        Path("echo.py").chmod(0o755)
        Path("go.mod").write_text("module raft\n")
        Path("raft_test.go").write_text(GO_TEST)
        # The later guides go on with the store that the tutorial has fixed.
        for command, _ in commands(TUTORIAL):
            if command.startswith(("faultline new-target", "sed")):
                self.assertEqual(self.shell(command).returncode, 0)
        # One search is for snapshots. The store takes one with each write, but does not say so.
        target, server = Path("mystore/target.json"), Path("mystore/server.py")
        target.write_text('{"snapshot": {"log": "saved"},' + target.read_text()[1:])
        saving = "self.kept = kept"
        server.write_text(server.read_text().replace(saving, f"{saving}; os.write(1, b'saved\\n')"))

    def serve(self, command):
        with subprocess.Popen([*command.split(), "--port", "0"], env=self.environment,
                              stdout=subprocess.PIPE, text=True) as server:
            try:
                address = re.match(r"http://127\.0\.0\.1:\d+/", server.stdout.readline())[0]
                opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
                with opener.open(address) as answer:
                    self.assertIn(b"Faultline", answer.read())
            finally:
                server.terminate()

    def run_command(self, command, lines, has_its_run=False):
        if command.startswith("go "):
            self.skip_without_go()
        if command.startswith("faultline debug") and not shutil.which("gdb"):
            self.skipTest("gdb is not installed")
        if "--target etcd" in command and not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        if "--install" in command and os.geteuid() != 0:
            self.skipTest("only root can install packages")
        if command == "faultline serve":
            return self.serve(command)
        if command in PREPARED_BY and not has_its_run:
            self.assertIn(self.shell(PREPARED_BY[command]).returncode, CODES.values())
        # A search gets a second of CPU, which a busy machine does not shorten.
        budget = " --cpu 1 --jobs 1" if re.search("campaign .*--target", command) else ""
        # A fixed seed keeps this test repeatable, and ten seeds are enough to show a bug.
        seeded = command.replace("--seed random", "--seed 1").replace("1-100 --keep", "1-10 --keep")
        ended = self.shell(COMPLETED.get(command, seeded) + budget)
        shown = [CODES.get(verdict_in(lines), 0)]
        codes = shown if lines and has_its_run else OTHER_CODES.get(command, shown)
        self.assertIn(ended.returncode, codes, ended.stdout + ended.stderr)
        self.assert_prints_whole(lines, ended.stdout)

    def follow(self, pages):
        for page in pages:
            for command, lines in commands_to_run(page):
                if not needs_a_release(command):
                    with self.subTest(page=page.name, command=command):
                        self.run_command(command, lines, has_its_run=page == GUIDES[0])

    def test_readme(self):
        self.follow(GUIDES[:1])

    def test_guides(self):
        self.follow(GUIDES[1:])

    def test_files_of_the_guides(self):
        for words in re.findall(r" args: (.*)", (DOCS / "github-actions.yaml").read_text()):
            self.run_command(f"faultline {words}", [])
        Path("messages.yaml").write_text(blocks(DOCS / "scenarios.md", "yaml")[1])
        self.run_command("faultline test messages.yaml", [])
        Path("calls.yaml").write_text(blocks(DOCS / "your-api.md", "yaml")[0])
        self.run_command("faultline new-target tickets --like example-api", [])
        self.run_command("faultline test calls.yaml --target tickets", ["INVALID: findTickets ..."])


class Tables(unittest.TestCase):
    def test_each_exception_is_for_a_command_of_a_guide(self):
        known = {command for page in GUIDES for command, _ in all_commands(page)}
        self.assertEqual({*RUN_ELSEWHERE, *COMPLETED, *PREPARED_BY, *OTHER_CODES} - known, set())

    def test_other_files_run_the_commands_of_the_launcher(self):
        for command, file in RUN_ELSEWHERE.items():
            self.assertIn(f"./{command}", (ROOT / file).read_text())

    def test_the_readme_has_the_scenario_of_the_guide(self):
        self.assertEqual(blocks(GUIDES[0], "yaml"), blocks(DOCS / "scenarios.md", "yaml")[:1])

    def test_no_command_is_overlooked(self):
        for page in GUIDES:
            known = "\n".join("\n".join([command, *lines]) for command, lines in all_commands(page))
            for words in re.findall(r"faultline [a-z][^`#\n]*", page.read_text()):
                self.assertIn(words.strip().removesuffix("..."), known, page.name)


class Releases(Manual):
    """Each of these commands installs a release of another system, and must show its bug."""

    def test_each_bug_shows(self):
        Path("targets").symlink_to(ROOT / "targets")
        found = [(command, lines) for page in GUIDES for command, lines in all_commands(page)
                 if needs_a_release(command)]
        self.assertTrue(found)
        for command, lines in found:
            with self.subTest(command):
                print(f"\n{command}", flush=True)
                ended = self.shell(command)
                self.assertEqual(ended.returncode, 1, ended.stdout + ended.stderr)
                self.assert_prints_whole(lines, ended.stdout)
                print(re.search(r"^INVALID.*", ended.stdout, re.MULTILINE)[0], flush=True)


if __name__ == "__main__":
    unittest.main()

"""The manual: README.md and docs/. Links lead somewhere, options that a page names exist, and
commands are run as a new user would and print what the page says.

Of tests with a seed, a line of a page is compared up to its first number or op: what follows
depends on chance, or on what a seed means. "..." stands for any lines. The tutorial and the READMEs
of its examples start clusters of real programs, and so does guides_test.py for the other guides.
In the reference, such commands have their options checked.
Long searches get fewer seeds; a test in real time that finds no bug is repeated.
The tutorial's lines are compared whole, apart from their numbers, so it names the right failures.

usage: manual_test.py [TEST] PROGRAM
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from machine import has_environment
from manual_pages import FENCE, ROOT, anchors, blocks, commands, files_of_the_house, links_in

DOCS = ROOT / "docs"
REFERENCE = DOCS / "reference"
PAGES = [ROOT / "README.md", *sorted(DOCS.rglob("*.md"))]
PROGRAM = Path(sys.argv.pop()).resolve()
CODES = {"VALID": 0, "INVALID": 1}  # of the verdict that the page shows
CHANCE = re.compile(r"\d|(?:a )?\b(?:read|write|cas)\b")
ATTEMPTS = 3  # to find a bug: real processes do not always fall into it

SIMULATED = {"raft", "paxos", "dynamo"}
# ./faultline does these, not the program.
OF_THE_SCRIPT = {"package", "selftest", "lint", "bench", "mutate", "unpack"}
FOREIGN = {"--archive", "--auto-compaction-retention", "--cap-add", "--component", "--correct",
           "--arm64", "--clusters", "--device", "--with", "--most-runs", "--no-install",
           "--nodaemon", "--plain", "--prefix", "--privileged", "--repetitions", "--rm", "--runs",
           "--server-side", "--token", "--test", "--gtest_list_tests", "--kernels", "--username",
           "--ssh-private-key", "--strict-host-key-checking", "--headless", "--listen",
           "--security-opt", "--strict-reconfig-check", "--wait"}  # options of other programs


def verdict_in(lines):
    return next((word for line in lines if (word := line.split(":")[0].upper()) in CODES), None)


class Manual(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.addCleanup(os.chdir, DOCS)
        os.chdir(scratch.name)
        Path("faultline").symlink_to(PROGRAM)
        path = scratch.name + os.pathsep + os.environ["PATH"]
        self.environment = os.environ | {"PATH": path, "FAULTLINE_NO_SHRINK": "",
                                         "FAULTLINE_NO_MESSAGES": "", "FAULTLINE_VERBOSE": ""}

    def shell(self, command):
        return subprocess.run(["sh", "-c", command], env=self.environment, capture_output=True,
                              text=True)

    def skip_without_go(self):
        if not shutil.which("go"):
            self.skipTest("go is not installed")

    def skip_without_environment(self, name):
        if not has_environment(PROGRAM, name):
            self.skipTest(f"this machine has no --env {name}")

    def assert_prints(self, lines, output, exactly=False):
        printed, last = iter(output.splitlines()), None
        for line in lines:
            certain = line if exactly else CHANCE.split(line)[0].rstrip()
            if exactly or certain != last:  # chance decides, too, how many processes are drawn
                self.assertTrue(any(p.startswith(certain) for p in printed), f"{line}\n{output}")
            last = certain

    def assert_prints_whole(self, lines, output):
        printed = iter(output.splitlines())
        for line in lines:
            self.assertTrue(any(map(shape_of(line).fullmatch, printed)), f"{line}\n{output}")


def shape_of(line):
    """Returns a pattern for the whole line. Only numbers and "..." may stand for other text."""
    parts = [re.sub(r"\d+", r"\\d+", r"\s+".join(map(re.escape, part.split())))
             for part in line.split("...")]
    return re.compile(r"\s*" + ".*".join(parts) + r"\s*")


class Links(unittest.TestCase):
    def test_every_link_leads_somewhere(self):
        for page in files_of_the_house(".md"):
            for link in links_in(page):
                with self.subTest(page=str(page.relative_to(ROOT)), link=link):
                    path, _, anchor = link.partition("#")
                    target = page.parent / path if path else page
                    self.assertTrue(target.exists())
                    self.assertTrue(not anchor or anchor in anchors(target))

    def test_the_index_lists_every_page(self):
        self.assertIn("(docs/README.md)", (ROOT / "README.md").read_text())
        text = (DOCS / "README.md").read_text()
        pages = {str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")} - {"README.md"}
        self.assertEqual([page for page in pages if f"({page})" not in text], [])

    def test_the_installed_manual_has_no_dead_link(self):
        with tempfile.TemporaryDirectory() as prefix:
            subprocess.run(["cmake", "--install", PROGRAM.parents[1], "--component", "program",
                            "--prefix", prefix], check=True, capture_output=True)
            share = Path(prefix, "share/faultline")
            links = [(page, link) for page in share.rglob("*.md") for link in links_in(page)]
            self.assertGreater(len(links), 300)
            self.assertEqual([(str(page), link) for page, link in links
                              if not (page.parent / link.partition("#")[0]).exists()], [])
            self.assertNotIn("@GONE@", "".join(page.read_text() for page in share.rglob("*.md")))
            self.assertTrue((share / "targets/etcd/lost-snapshot.yaml").exists())

    def test_the_guides_do_without_the_terms_of_the_reference(self):
        for page in DOCS.glob("*.md"):
            text = re.sub(r"`[^`]*`|\]\([^)]*\)", "", FENCE.sub("", page.read_text()))
            terms = re.findall(r"\b(?:nemes[ie]s|strikes?|traps?|walks?|swarm|sequels?)\b", text)
            self.assertEqual(terms, [], page.name)

    def test_pages_named_in_sources_exist(self):
        for file in files_of_the_house(".cpp", ".hpp", ".in", ".json", ".py", ".txt", ".yaml"):
            for page in re.findall(r"\bdocs/[\w/-]+\.md", file.read_text(errors="replace")):
                self.assertTrue((ROOT / page).exists(), f"{file}: {page}")


class Commands(Manual):
    # That commands read: a page's blocks of JSON.
    FILES = {"old-leader.jsonl": ("schedules.md", 0), "ops.jsonl": ("recording.md", 1),
             "transactions.jsonl": ("transactions.md", 0),
             "revisions.jsonl": ("transactions.md", 1),
             "tests/consistency/old-leader.jsonl": ("schedules.md", 0)}

    def listed(self, section):
        return json.loads(self.shell(f"faultline list {section} --json").stdout)[section]

    def test_pages_name_all_that_exists(self):
        for section, *pages in (("workloads", "workloads"), ("nemeses", "faults"),
                                ("consistency", "workloads", "transactions"),
                                ("targets", "targets")):
            text = "".join((REFERENCE / f"{page}.md").read_text() for page in pages)
            common = [e for e in self.listed(section) if "target" not in e]
            missing = [e["name"] for e in common if f"`{e['name']}`" not in text]
            self.assertEqual(missing, [], pages)

    def test_a_target_names_its_own_faults(self):
        own = [fault for fault in self.listed("nemeses") if "target" in fault]
        self.assertTrue(own)
        for fault in own:
            readme = DOCS.parent / "targets" / fault["target"] / "README.md"
            self.assertIn(f"`--nemesis {fault['name']}`", readme.read_text())

    def options(self):
        """Of each command that has any."""
        known = {}
        for option in self.listed("options"):
            names = re.findall(r"--[\w-]+", option["name"])
            known.setdefault(option["command"], {"--help", "--help-all"}).update(names)
        return known

    def test_the_kinds_of_findings_are_those_in_the_code(self):
        sources = ["checkers/kinds.hpp", "harness/verdict/kinds.hpp", "harness/core/finding.cpp",
                   "targets/engine/folder/program_checker.cpp", "workloads/tested_command.cpp",
                   "harness/core/api_driver.hpp"]
        code = {name: (ROOT / name).read_text() for name in sources}
        page = (REFERENCE / "findings.md").read_text()
        listed = set(re.findall(r"^\| `([\w-]+)` \|", page, re.M))
        for name in sources[:3]:
            self.assertLessEqual(set(re.findall(r'"([\w-]+)";', code[name])), listed, name)
        for kind in listed - {"identity", "events", "nodes", "time", "line"}:
            self.assertTrue(any(f'"{kind}"' in text for text in code.values()), kind)

    def test_every_help_fits_a_screen(self):
        for command in ("", *self.options()):
            short = self.shell(f"faultline help {command}").stdout
            self.assertIn("Usage: faultline " + command, short)
            self.assertLessEqual(len(short.splitlines()), 40, command)
        short = self.shell("faultline test --help").stdout
        self.assertIn("--target", short)
        self.assertNotIn("--ssh-port", short)
        self.assertIn("--ssh-port", self.shell("faultline test --help-all").stdout)

    def test_options_exist(self):
        known = self.options()
        every = FOREIGN.union(*known.values())
        for page in PAGES:
            inline = re.findall(r"`([^`\n]+)`", FENCE.sub("", page.read_text()))
            for code in inline + [command for command, _ in commands(page)]:
                with self.subTest(page=page.name, code=code):
                    words = re.split(r"[\s=]+", code.split(" | ")[0].split("  #")[0])
                    options = {word for word in words if re.fullmatch(r"--[a-z][\w-]+", word)}
                    is_ours = words[0] in ("faultline", "./faultline") and len(words) > 1
                    if not is_ours or words[1] in OF_THE_SCRIPT or words[1].startswith("-"):
                        self.assertLessEqual(options, every)
                        continue
                    name = next((n for n in (" ".join(words[1:3]), words[1]) if n in known), None)
                    self.assertLessEqual(options, known.get(name, set()))
                    if name is None:
                        self.assertEqual(self.shell(f"faultline {words[1]} --help").returncode, 0)

    @staticmethod
    def is_simulated(command):
        words = shlex.split(command, comments=True)
        named = [word for flag, word in zip(words, words[1:]) if flag in ("--target", "--targets")]
        others = OF_THE_SCRIPT | {"serve", "doctor", "maelstrom", "run"}
        return (words[1] not in others and "local" not in words
                and SIMULATED.issuperset(",".join(named).split(",") if named else []))

    def run_page(self, page):
        for command, lines in commands(page):
            if not self.is_simulated(command):
                continue
            with self.subTest(page=page.name, command=command):
                fewer = re.sub(r"--seeds 1-\d+", "--seeds 1-4", command.split(" | ")[0])
                fewer = re.sub(r"--for \w+", "--for 5s", fewer)
                ended = self.shell(re.sub(r"--test-count \d+", "--test-count 3", fewer))
                expected = [CODES[verdict]] if (verdict := verdict_in(lines)) else [0, 1, 2]
                self.assertIn(ended.returncode, expected, ended.stdout + ended.stderr)
                exactly = re.search(r"faultline check|--schedule", command) is not None
                self.assert_prints(lines, ended.stdout, exactly)

    def test_commands_do_what_the_pages_say(self):
        for page in PAGES:
            if page.parent in (ROOT, DOCS):  # guides_test.py runs those.
                continue
            with tempfile.TemporaryDirectory() as folder:
                os.chdir(folder)
                Path("faultline").symlink_to(PROGRAM)
                Path("tests/consistency").mkdir(parents=True)
                for name, (source, index) in self.FILES.items():
                    Path(name).write_text(blocks(REFERENCE / source, "json")[index])
                Path("deposed.yaml").write_text(blocks(DOCS / "scenarios.md", "yaml")[0])
                for name in ("known-failures.txt", "main.txt"):
                    Path(name).touch()
                self.run_page(page)
                os.chdir(DOCS)


class Recording(Manual):
    PAGE = REFERENCE / "recording.md"

    def check(self, text):
        Path("ops.jsonl").write_text(text)
        return self.shell("faultline check ops.jsonl").returncode

    def test_its_tiny_histories_have_the_verdicts_it_says(self):
        fits, stale, different = blocks(self.PAGE, "json")
        self.assertEqual((self.check(fits), self.check(stale), self.check(different)), (0, 1, 0))
        read_as = self.shell("faultline check ops.jsonl").stdout.splitlines()[0]
        self.assertIn(f"\n{read_as}\n", self.PAGE.read_text())

    def test_the_schedule_shows_the_bug_and_nothing_without_it(self):
        schedule = blocks(REFERENCE / "schedules.md", "json")[0]
        bug = ',"bugs":["stale-read"]'
        self.assertIn(bug, schedule)
        for text, code in ((schedule, 1), (schedule.replace(bug, ""), 0)):
            Path("old-leader.jsonl").write_text(text)
            ended = self.shell("faultline test --schedule old-leader.jsonl")
            self.assertEqual(ended.returncode, code)

    def test_its_recorder_works(self):
        # A recorder in another language needs a test, too.
        languages = {name for name, _ in FENCE.findall(self.PAGE.read_text())}
        self.assertEqual(languages, {"", "json", "python"})
        [recorder] = blocks(self.PAGE, "python")
        Path("record.py").write_text(recorder)
        recorded = self.shell("python3 record.py")
        self.assertEqual(recorded.returncode, 0, recorded.stderr)
        ended = self.shell("faultline check ops.jsonl")
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        self.assertIn("3200 events, format operations, model register\n", ended.stdout)


class Maelstrom(Manual):
    PAGE = REFERENCE / "maelstrom.md"

    def assert_solves_the_first_challenge(self, program):
        self.skip_without_environment("virtual")
        command, lines = next(one for one in commands(self.PAGE) if "echo.py" in one[0])
        ended = self.shell(command.replace("./echo.py", program))
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        self.assert_prints(lines, ended.stdout)

    def test_its_node_in_python_works(self):
        Path("echo.py").write_text(blocks(self.PAGE, "python")[0])
        Path("echo.py").chmod(0o755)
        self.assert_solves_the_first_challenge("./echo.py")

    def test_the_same_node_in_go_works(self):
        shutil.copy(ROOT / "tests/cli/maelstrom_echo.go", "echo.go")
        self.skip_without_go()
        built = self.shell("go build -o echo echo.go")
        self.assertEqual(built.returncode, 0, built.stderr)
        self.assert_solves_the_first_challenge("./echo")


class Tutorial(Manual):
    PAGE = DOCS / "tutorial.md"
    # The fixed store must survive this, too. After a failed write, the primary must not give the
    # same version to other data.
    FULL_DISK = """target: mystore
env: virtual
nodes: 3
steps:
  - write: 1
  - name: {old: leader, away: follower}
  - kill: away
  - trap: {at: write store.new, nodes: old, fault: enospc}
    steps:
      - await: 500ms
      - write: {value: 3, key: 1, via: old}
      - kill: old
      - start: away
      - await: new-leader
      - read: {key: 1}
  - write: {value: 2, via: old}
"""

    def follow(self, page, compare):
        """Runs the page's commands as they stand. Returns the list of verdicts of each command."""
        self.skip_without_environment("virtual")
        verdicts = {}
        for command, lines in commands(page):
            ended = self.shell(command)
            verdict = verdict_in(lines)
            self.assertEqual(ended.returncode, CODES.get(verdict, 0),
                             f"{command}\n{ended.stdout}{ended.stderr}")
            compare(lines, ended.stdout)
            self.assertLessEqual(len(ended.stdout.splitlines()), 80 if " all " in command else 200)
            verdicts.setdefault(command, []).append(verdict)
        return verdicts

    def test_the_flaky_test_fails_and_replays(self):
        page = REFERENCE / "your-tests.md"
        Path("test_worker.py").write_text(blocks(page, "python")[0])
        self.follow(page, self.assert_prints)
        self.assertIn("INVALID: test_finishes failed", self.shell("faultline replay").stdout)

    def test_it_leads_from_an_empty_folder_to_a_regression_test(self):
        verdicts = self.follow(self.PAGE, self.assert_prints_whole)
        # The step for CI fails before the fix, and passes after it.
        [arguments] = re.findall(r"args: (.*)", blocks(self.PAGE, "yaml")[0])
        self.assertEqual(verdicts[f"faultline {arguments}"], ["INVALID", "VALID"])
        Path("regressions/full-disk.yaml").write_text(self.FULL_DISK)
        ended = self.shell(f"faultline {arguments}")
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)


class Examples(Manual):
    """The stores that new-target copies, in real time."""

    MORE = {"VALID": " --time-limit 6"}  # a few seconds are enough where the bug is fixed

    def setUp(self):
        super().setUp()
        self.skip_without_environment("local")

    def run_command(self, command, verdict):
        self.assertEqual(shlex.split(command)[0], "faultline")
        more = self.MORE.get(verdict, "")
        for _ in range(ATTEMPTS):
            ended = self.shell(command + more)
            if verdict != "INVALID" or ended.returncode == CODES[verdict]:
                break
        self.assertEqual(ended.returncode, CODES.get(verdict, 0), ended.stdout + ended.stderr)
        return ended.stdout.replace(more, "")  # as it would be without: the page repeats the test

    def follow_readme(self, target):
        seen = []
        for command, lines in commands(ROOT / "targets" / target / "README.md"):
            with self.subTest(command):
                verdict = verdict_in(lines)
                self.assert_prints(lines, self.run_command(command, verdict))
                seen.append(verdict)
        self.assertIn("INVALID", seen)
        self.assertIn("VALID", seen)

    def test_the_store_in_python(self):
        self.follow_readme("example")

    def test_the_store_in_go(self):
        self.skip_without_go()
        self.follow_readme("example-go")


if __name__ == "__main__":
    unittest.main()

"""Chooses the tests for `./faultline selftest --changed`, and prints their numbers for `ctest -I`.

usage: changed.py BUILD --changed[=COMMIT] [CTEST ARGUMENTS]

README.md in this folder has the rules.
"""
import functools
import json
import os
import re
import subprocess
import sys
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
AREAS = Path(__file__).with_name("areas.txt")
IN_PROCESS_LABELS = {"unit", "property", "golden"}
CODE_SUFFIXES = (".py", ".sh", ".cpp", ".hpp")
TREE_READER = "tidy_test"  # the program that checks the style of all files


@dataclass(frozen=True, eq=False)  # Two tests may have the same name.
class Test:
    name: str
    program: str  # the name of its program in bin/, or empty for a script
    labels: frozenset[str]
    folder: str  # the source folder that defines it
    scripts: frozenset[str]  # the source files and folders that its command names

    def matches(self, patterns: list[str]) -> bool:
        return any(self.program == one or fnmatchcase(self.name, one) for one in patterns)

    @property
    def is_in_process(self) -> bool:
        return bool(self.program and self.labels & IN_PROCESS_LABELS)


def say(text: str) -> None:
    print(f"faultline: {text}", file=sys.stderr)


def output_of(*command: str | Path, folder: Path = ROOT) -> str:
    ended = subprocess.run(command, cwd=folder, capture_output=True, text=True,
                           errors="surrogateescape")
    if ended.returncode != 0:
        sys.exit(f"faultline: {command[0]} {command[1]} failed: {ended.stderr.strip()}")
    return ended.stdout


def is_within(path: str, folder: str) -> bool:
    return f"{path}/".startswith(f"{folder}/")


def is_described_by(path: str, pattern: str) -> bool:
    """A folder stands for its files, except for its pages."""
    if path.endswith(".md"):
        return pattern.endswith(".md") and fnmatchcase(path, pattern)
    return fnmatchcase(f"{path}/", f"{pattern}/*")


def changed_files(commit: str, root: Path = ROOT) -> list[str]:
    """Returns the files that differ from the commit, with the removed and the untracked ones."""
    names = output_of("git", "diff", "-z", "--name-only", "--no-renames", "--relative",
                      "--end-of-options", commit or "HEAD", "--", folder=root)
    names += output_of("git", "ls-files", "-z", "--others", "--exclude-standard", folder=root)
    if names or commit:
        return sorted(set(names.split("\0")) - {""})
    say("everything is committed, so this tests the last commit")
    return changed_files("HEAD~", root)


def read_areas(text: str) -> list[tuple[list[str], list[str]]]:
    """Returns the patterns of paths and the patterns of tests of each entry."""
    entries = re.sub(r"\n +", " ", re.sub(r"#.*", "", text)).splitlines()
    halves = (entry.split(":") for entry in entries if entry.strip())
    return [(paths.split(), tests.split()) for paths, tests in halves]


def list_tests(build: Path, arguments: list[str]) -> list[Test]:
    """Returns the tests in the order by which `ctest -I` numbers them with the same arguments."""
    tests = []
    listing = output_of("ctest", "--show-only=json-v1", *arguments, folder=build)
    for test in json.loads(listing)["tests"]:
        properties = {each["name"]: each["value"] for each in test["properties"]}
        directory = Path(properties["WORKING_DIRECTORY"]).resolve()
        folder = directory.relative_to(build if directory.is_relative_to(build) else ROOT)
        command = test.get("command", [""])
        is_built = Path(command[0]).resolve().parent == build / "bin"
        # unittest takes the name of a module, and cmake its script after -P.
        named = [ROOT / folder / name for word in command[is_built:]
                 for name in (word, f"{word}.py")]
        scripts = {os.path.relpath(os.path.realpath(path), ROOT) for path in named
                   if os.path.exists(path)}
        tests.append(Test(test["name"], Path(command[0]).name if is_built else "",
                          frozenset(properties.get("LABELS", [])), str(folder), frozenset(scripts)))
    return tests


def sources_of(programs: set[str], build: Path) -> dict[str, set[str]]:
    """Returns the project's files that each program is built from, with all headers."""
    relative = functools.cache(lambda name: os.path.relpath(build / name, ROOT))
    included = {}
    for record in output_of("ninja", "-t", "deps", folder=build).split("\n\n"):
        head, *files = record.split("\n    ")
        included[head.split(": #deps")[0]] = files
    sources = {}
    for program in programs:
        inputs = output_of("ninja", "-t", "inputs", f"bin/{program}", folder=build).splitlines()
        names = {name.strip("'") for name in inputs}  # Ninja quotes those with a blank.
        names = names.union(*(included.get(name, []) for name in names))
        sources[program] = {path for path in map(relative, names) if not path.startswith("..")}
    return sources


def users_of(path: str, scripts: dict[str, str]) -> set[str]:
    """Returns the file and the scripts that use it, directly or through other scripts."""
    found, waiting = {path}, [path]
    while waiting:
        used = Path(waiting.pop())
        name, stem = re.escape(used.name), re.escape(used.stem)
        use = re.compile(rf"\b(from|import) {stem}\b|[\"'/]{name}\b")
        new = {user for user, text in scripts.items() if use.search(text)} - found
        found |= new
        waiting += new
    return found


class Chooser:
    def __init__(self, tests: list[Test], sources: dict[str, set[str]], scripts: dict[str, str],
                 areas: list[tuple[list[str], list[str]]]) -> None:
        self.tests, self.sources, self.scripts, self.areas = tests, sources, scripts, areas

    def programs_built_from(self, path: str) -> set[str]:
        """A file that no compiler reads, such as a CMakeLists.txt, stands for its folder."""
        for place in map(str, [path, *Path(path).parents]):
            programs = {program for program, files in self.sources.items()
                        if any(is_within(file, place) for file in files)}
            if programs or path.endswith(".md"):
                return programs
        return set()

    def tests_that_use(self, path: str) -> list[Test]:
        users = users_of(path, self.scripts)
        return [test for test in self.tests if test.scripts & users
                or users & self.sources.get(test.program, set())]

    def for_a_file_of_the_tests(self, path: str) -> list[Test]:
        users = self.tests_that_use(path)
        if users and Path(path).suffix in CODE_SUFFIXES:
            return users
        # Data and CMake's files belong to all tests of the nearest folder that has any.
        for folder in map(str, Path(path).parents):
            if near := [test for test in self.tests if is_within(test.folder, folder)
                        or any(is_within(script, folder) for script in test.scripts)]:
                return list(dict.fromkeys(near + users))
        return self.tests

    def choose(self, path: str) -> list[Test]:
        area = [pattern for paths, tests in self.areas for pattern in tests
                if any(is_described_by(path, one) for one in paths)]
        if not area:
            return self.for_a_file_of_the_tests(path) if is_within(path, "tests") else self.tests
        listed = [pattern for _, tests in self.areas for pattern in tests]
        programs = self.programs_built_from(path)
        return [test for test in self.tests if (
            test.program in programs if test.is_in_process
            else test.matches(area) or (programs and not test.matches(listed)))]


def chooser_for(build: Path, arguments: list[str]) -> Chooser:
    tests = list_tests(build, arguments)
    sources = sources_of({test.program for test in tests} - {""}, build)
    scripts = {str(file.relative_to(ROOT)): file.read_text(errors="replace")
               for file in ROOT.glob("tests/**/*") if file.suffix in CODE_SUFFIXES
               and file.parent != AREAS.parent}  # Its own test names files that it does not use.
    return Chooser(tests, sources, scripts, read_areas(AREAS.read_text()))


def main(build: Path, commit: str, arguments: list[str]) -> None:
    for word in arguments:
        if word.startswith(("-I", "-U", "--tests-information", "--union", "--rerun-failed")):
            sys.exit(f"faultline: --changed chooses the tests, so it cannot go with {word}")
    files = changed_files(commit)
    chooser = chooser_for(build, arguments)
    tests = chooser.tests
    chosen = {test for test in tests if test.program == TREE_READER}
    for path in files:
        if len(chosen) < len(tests):
            affected = chooser.choose(path)
            say(f"{path}: {len(affected)} tests")
            chosen.update(affected)
    if not chosen:  # ctest would take an empty list for all tests.
        sys.exit(f"faultline: the changes affect none of the tests of {' '.join(arguments)}")
    say(f"running {len(chosen)} of {len(tests)} tests; CI runs them all")
    print(",".join(["0,0,0", *(str(i) for i, test in enumerate(tests, 1) if test in chosen)]))


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), sys.argv[2].partition("=")[2], sys.argv[3:])

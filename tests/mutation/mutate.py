"""Mutation testing: deletes guards, one at a time, and lists those that no test misses.

A guard is an `if` without an `else`. The area is compiled once, with a switch at every guard. Each
test then runs once as it is, which shows the guards that matter to it, and once more for each of
those that is chosen and not yet noticed. A failure counts if the test then passes without the
mutation and fails with it again. Exit code: 0 if every mutation was noticed, otherwise 1.
"""
import argparse
import random
import re
import sys
import tempfile
import textwrap
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from guards import find_guards, instrument
from programs import Builder
from trials import NO_GUARD, Switchboard, Test, Trial, list_tests, run_test

ROOT = Path(__file__).resolve().parents[2]
GUARDS_PER_FILE = 1024  # so that an edit does not change the numbers in other files
PLAIN_TIMEOUT_S = 240
SWITCHBOARD = "mutation/switchboard"  # in the build; each test finds a file of its own there
# These run inside other programs, and can call nothing.
NOT_INSTRUMENTED = {"answer_code.cpp", "sdk_library.cpp"}


@dataclass(frozen=True)
class Area:
    sources: list[str]  # patterns of paths
    tests: list[str]    # regular expressions for "PROGRAM TEST", the cheapest first


AREAS = {
    "checkers": Area(["checkers/**/*.cpp"],
                     ["(checkers|workload_checkers|transactions)_test ",
                      "checkers_(property|golden)_test "]),
    "store": Area(["harness/store/**/*.cpp"],
                  ["(store|import)_test ", ".* failing_calls_(sim|bug|campaign)",
                   "cli_test (?!All/|NoBug)"]),
    "import": Area(["harness/import/**/*.cpp"], ["import_test ", "cli_test (?!All/|NoBug)"]),
    "virtual": Area(["harness/environments/virtual/**/*.cpp"],
                    ["virtual_unit_test ", "virtual_(differential_)?test ",
                     ".* failing_calls_virtual", "clusters_test VirtualTest"]),
    "ssh": Area(["harness/environments/ssh/*.cpp"],
                ["ssh_environment_test (Login|NodeScript|OwnProgram|RemoteWords)",
                 "ssh_environment_test ", "clusters_test SshTest", ".* failing_calls_ssh"]),
    "shrink": Area(["harness/search/shrink/*.cpp", "harness/cli/shrink/*.cpp",
                    "harness/cli/commands/shrink_command.cpp"],
                   ["search_test .*(Shrink|Ddmin)", "commands_test ShrinkReport",
                    "commands_test .*Shrink",
                    "clusters_test (ReplayLocal|VirtualTest.*(Shr[iu]nk|Replay))"]),
}


def read_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./faultline mutate", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("area", choices=AREAS)
    parser.add_argument("--count", type=int, default=8, help="how many guards (default: 8)")
    parser.add_argument("--seed", type=int, default=1, help="chooses the guards (default: 1)")
    parser.add_argument("--at", action="append", default=[], metavar="FILE[:LINE]",
                        help="the guards of this file or line instead of random ones; repeatable")
    parser.add_argument("--turn", action="store_true", help="negate conditions, do not delete")
    parser.add_argument("--tests", action="append", metavar="REGEX",
                        help="these tests ('PROGRAM TEST') instead of the area's; repeatable")
    parser.add_argument("--jobs", type=int, default=2, help="tests at a time (default: 2)")
    return parser.parse_args()


def choose(places: dict[int, str], arguments: argparse.Namespace) -> set[int]:
    if not arguments.at:
        count = max(1, min(arguments.count, len(places)))
        return set(random.Random(arguments.seed).sample(sorted(places), count))
    chosen = set()
    for wanted in arguments.at:
        found = {number for number, place in places.items() if f"/{wanted}:" in f"/{place}"}
        if not found:
            sys.exit(f"--at {wanted}: the area {arguments.area} has no guard there")
        chosen |= found
    return chosen


def select(tests: list[Test], patterns: list[str]) -> list[Test]:
    selected: dict[str, Test] = {}
    for pattern in patterns:
        found = [test for test in tests if re.match(pattern, f"{test.program} {test.name}")]
        if not found:
            sys.exit(f"no test matches '{pattern}'")
        selected |= {test.name: test for test in found}
    return list(selected.values())


class Search:
    """Looks for a test that notices each mutation. Several threads may try tests at once."""

    def __init__(self, places: dict[int, str], builder: Builder, turns: bool) -> None:
        self.places = places
        self.builder = builder
        self.turns = turns
        self.left = set(places)         # the guards that no test has missed so far
        self.reached: set[int] = set()  # the guards that decided something in a test
        self.programs: dict[Path, Path] = {}
        self.linking = threading.Lock()

    def instrumented_programs(self, test: Test) -> dict[Path, Path]:
        folder = self.builder.build / "bin"
        wanted = {folder / "faultline", Path(test.command[0])}
        with self.linking:
            for program in wanted - self.programs.keys():
                if program.parent == folder:
                    self.programs[program] = self.builder.link(program.name)
            return {program: self.programs[program] for program in wanted & self.programs.keys()}

    def try_test(self, test: Test) -> None:
        if not self.left:
            return
        files = self.instrumented_programs(test)
        with tempfile.NamedTemporaryFile(dir=self.builder.folder) as file:
            board = Switchboard(Path(file.name), self.turns)
            files[self.builder.build / SWITCHBOARD] = board.path

            def run(guard: int, timeout_s: float) -> Trial:
                board.mutate(guard)
                return run_test(test, files, timeout_s)

            begin = time.monotonic()
            plain = run(NO_GUARD, PLAIN_TIMEOUT_S)
            if not plain.passed:
                print(f"left out, because it fails without a mutation: {test.name}\n"
                      f"{textwrap.indent(plain.output, '    ')}", flush=True)
                return
            limit_s = 10 + 5 * (time.monotonic() - begin)
            for guard in sorted(board.guards_that_mattered() & self.left):
                self.reached.add(guard)
                if guard not in self.left or run(guard, limit_s).passed:
                    continue
                if not run(NO_GUARD, limit_s).passed or (again := run(guard, limit_s)).passed:
                    print(f"not counted, because it fails only at times: {test.name}", flush=True)
                elif guard in self.left:
                    self.left.discard(guard)
                    how = ", which timed out" if again.code is None else ""
                    print(f"noticed      {self.places[guard]}\n             by {test.name}{how}",
                          flush=True)


def main() -> int:
    arguments = read_arguments()
    area = AREAS[arguments.area]
    files = sorted(file for pattern in area.sources for file in ROOT.glob(pattern)
                   if file.name not in NOT_INSTRUMENTED)
    places = {}
    instrumented = {}
    for index, file in enumerate(files):
        source = file.read_text()
        instrumented[file] = instrument(source, index * GUARDS_PER_FILE)
        for number, guard in enumerate(find_guards(source), index * GUARDS_PER_FILE):
            places[number] = f"{file.relative_to(ROOT)}:{guard.line}: {guard.text[:100]}"
    chosen = {number: places[number] for number in choose(places, arguments)}
    build = arguments.build.resolve()
    tests = select(list_tests(build), arguments.tests or area.tests)
    builder = Builder(build, build / "mutation" / arguments.area)
    builder.compile(instrumented)
    (build / SWITCHBOARD).touch()
    search = Search(chosen, builder, arguments.turn)
    with ThreadPoolExecutor(arguments.jobs) as threads:
        list(threads.map(search.try_test, tests))
    left = search.left
    for guard in sorted(left):
        print(f"{'NOT NOTICED' if guard in search.reached else 'NOT REACHED'}  {places[guard]}")
    print(f"{arguments.area}: {len(left)} of {len(chosen)} mutations were not noticed; "
          f"it has {len(places)} guards")
    return 1 if left else 0


if __name__ == "__main__":
    sys.exit(main())

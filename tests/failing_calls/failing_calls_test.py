"""Makes each call to the system fail once, and checks what the run leaves behind.

A first run without a failure finds the places. After a failure at any of them the program ends,
leaves no process and no temporary file, and gives either the same verdict with the same files or
a reason why it does not. Of the scenarios that take long only a sample of the places is tried,
unless --all is given. The sample leaves out the places of `sim`, all of which are tried there.
"""
import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from places import NOWHERE, Outcome, adopt_orphans, describe, run

SKIPPED = 77
FLEET = Path(__file__).resolve().parents[1] / "harness/environments/ssh/fleet.sh"
STORE = Path(__file__).resolve().parent / "store"
NO_VERDICT = (2, 254, 255)


@dataclass(frozen=True)
class Scenario:
    arguments: str
    code: int = 0
    repeats: bool = True        # whether its history is the same in every run
    sample: int | None = None   # how many places are tried without --all


SCENARIOS = {
    "sim": Scenario("test --seed 1 --time-limit 3 --junit out.xml --summary out.md"),
    "bug": Scenario("test --bug stale-read --seed 3", code=1, sample=30),
    "campaign": Scenario("campaign --seeds 1-2 --jobs 1 --time-limit 2", sample=40),
    "virtual": Scenario("test --env virtual --nodes 1 --seed 1 --time-limit 1 --rate 20 "
                        "--nemesis kill --nemesis-interval 0.3", sample=12),
    "local": Scenario(f"test --env local --target {STORE} --time-limit 0.2 --concurrency 1 "
                      "--nemesis none", repeats=False, sample=10),
    "ssh": Scenario(f"test --target {STORE} --time-limit 0.2 --concurrency 1 --nemesis none "
                    "--nodes-file $FLEET/nodes --ssh-key $FLEET/id --ssh-known-hosts $FLEET/known",
                    repeats=False, sample=4),
}


def is_json(text: bytes) -> bool:
    try:
        json.loads(text)
    except ValueError:
        return False
    return True


def count_noted_failures(history: bytes) -> int:
    """Counts the faults and marks that have an error, which stands in the seventh column."""
    events = [json.loads(line) for line in history.splitlines()[1:] if is_json(line)]
    return sum(event[1] == "nemesis" and len(event) > 6 for event in events)


def check_ending(outcome: Outcome, plain: Outcome) -> list[str]:
    if outcome.code is None:
        return ["it does not end"]
    if outcome.code not in (plain.code, *NO_VERDICT):
        return [f"it ends with {outcome.code}"]
    if "internal error" in outcome.errors:
        return ["it takes the failure for a bug of its own"]
    says_why = "faultline: " in outcome.errors or "UNKNOWN" in outcome.output
    return [] if outcome.code == plain.code or says_why else ["it gives no reason"]


def is_cut(name: str, content: bytes, whole: bytes) -> bool:
    """Looks at the ends of the files for people, whose times and paths differ in each run."""
    if name.endswith((".html", ".svg", ".xml")):
        return content[-10:] != whole[-10:]
    return name.endswith((".md", ".txt")) and content.count(b"\n") < whole.count(b"\n")


def count_warnings(outcome: Outcome) -> int:
    return outcome.errors.count("faultline: ")


def check_files(outcome: Outcome, plain: Outcome, scenario: Scenario) -> list[str]:
    problems = []
    claims_all = (outcome.code == plain.code and
                  count_warnings(outcome) <= count_warnings(plain) and
                  outcome.output.count("unknown") == plain.output.count("unknown"))
    for name, content in outcome.files.items():
        if name.startswith("tmp/") or name.endswith((".tmp", ".link")):
            problems.append(f"{name} stays behind")
        if name.endswith(".json") and not is_json(content):
            problems.append(f"{name} is damaged")
        if name.endswith("history.jsonl") and scenario.repeats:
            whole = plain.files.get(name, content)
            is_explained = count_noted_failures(content) > count_noted_failures(whole)
            is_beginning = not claims_all and whole.startswith(content)
            if content != whole and not is_explained and not is_beginning:
                problems.append(f"{name} is another history")
    if claims_all:
        problems += [f"{name} is missing without a word" for name in plain.files
                     if name not in outcome.files]
        problems += [f"{name} is cut without a word" for name, content in outcome.files.items()
                     if is_cut(name, content, plain.files.get(name, content))]
    return problems


def check_nothing_is_cut(outcome: Outcome, plain: Outcome) -> list[str]:
    """A short write is no error, so the run must end as always, with whole logs."""
    def count_lines(run: Outcome) -> list[int]:
        return [text.count(b"\n") for name, text in run.files.items() if name.endswith("/n1.log")]

    if outcome.code != plain.code or count_lines(outcome) != count_lines(plain):
        return ["the rest of a short write is lost"]
    return []


def check_machines(outcome: Outcome) -> list[str]:
    """Looks into /var/tmp of the fleet's machines, and empties it for the next run."""
    own = Path("/var/tmp").stat().st_dev
    left = set()
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if (process / "root/var/tmp").stat().st_dev != own:
                left |= set((process / "root/var/tmp").iterdir())
        except OSError:
            continue  # it has just ended
    for folder in left:
        shutil.rmtree(folder, ignore_errors=True)
    is_said = "could not be cleaned up" in outcome.errors
    return ["its folder stays on a machine without a word"] if left and not is_said else []


def enter_fleet() -> int:
    """Runs this script again on a private network with one machine."""
    probe = ("PATH=$PATH:/usr/sbin && command -v sshd && command -v nft && command -v ip && "
             "unshare --net --mount --pid --fork true")
    if subprocess.run(["sh", "-c", probe], capture_output=True, check=False).returncode != 0:
        print("skipped: needs root, openssh-server, iproute2 and nftables")
        return SKIPPED
    return subprocess.run([FLEET, "1", sys.executable, "-B", *sys.argv], check=False).returncode


def read_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("library", type=Path)
    parser.add_argument("scenario", choices=SCENARIOS)
    parser.add_argument("--all", action="store_true", help="try every place")
    parser.add_argument("--only", metavar="REGEX", help="try the places that are described so")
    parser.add_argument("--verbose", action="store_true", help="print how each run ends")
    return parser.parse_args()


def main() -> int:
    arguments = read_arguments()
    if arguments.scenario == "ssh" and "FLEET" not in os.environ:
        return enter_fleet()
    scenario = SCENARIOS[arguments.scenario]
    program, library = arguments.program.resolve(), arguments.library.resolve()
    command = [str(program), *os.path.expandvars(scenario.arguments).split()]
    adopt_orphans()
    plain = run(command, library, NOWHERE)
    if "cannot be made here" in plain.errors:
        print(f"skipped: {plain.errors}")
        return SKIPPED
    if plain.code != scenario.code or len(plain.places) < 20:
        print(f"without a failure it ends with {plain.code}, after {len(plain.places)} places:\n"
              f"{plain.output}")
        return 1
    places = plain.places
    if arguments.only:
        places = [place for place, text in zip(places, describe(places, program))
                  if re.search(arguments.only, text)]
    elif scenario.sample and not arguments.all:
        common = run([str(program), *SCENARIOS["sim"].arguments.split()], library, NOWHERE).places
        places = [place for place in places if place not in common]
        places = random.Random(1).sample(places, min(scenario.sample, len(places)))
    wrong = reached = 0
    for place in places:
        outcome = run(command, library, place)
        reached += outcome.has_failed
        problems = check_ending(outcome, plain) + check_files(outcome, plain, scenario)
        if place.call == "short write":
            problems += check_nothing_is_cut(outcome, plain)
        if outcome.survivors:
            problems.append(f"{outcome.survivors} processes outlive it")
        if arguments.scenario == "ssh":
            problems += check_machines(outcome)
        wrong += bool(problems)
        if problems or arguments.verbose:
            print(f"{'WRONG: ' + '; '.join(problems) if problems else 'right'}\n"
                  f"  after  {describe([place], program)[0]}\n"
                  f"  ends   {outcome.code}: {(outcome.errors or outcome.output).strip()[-300:]}",
                  flush=True)
    print(f"{len(plain.places)} places, {len(places)} tried, {reached} reached, {wrong} wrong")
    return 1 if wrong or reached == 0 else 0


if __name__ == "__main__":
    sys.exit(main())

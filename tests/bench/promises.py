#!/usr/bin/env python3
"""Does each system keep what it promises, whatever its clients do?

Runs every target with every workload that its clients can carry out, with default faults, and
prints a table of the verdicts. Exit codes: 0 all promises were kept, 1 one was not, 2
something could not be run.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
from collections import defaultdict
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass

from findings import Case, Run, runs

# Not run: it is for stores that keep values side by side whose writers knew nothing of each other.
# Elsewhere the last one wins, as it should.
LEFT_OUT = "no-lost-writes"
# These have a bug on purpose, so any verdict will do.
EXAMPLES = ("example", "example-api", "example-go")


@dataclass(frozen=True)
class Row:
    """What workloads of a target have in common."""
    promised: str
    verdict: str
    runs: int  # of each

    def kept(self) -> bool:
        return self.verdict == "valid" or self.promised == "nothing"


def workloads(program: str) -> dict[str, dict[str, bool]]:
    """Returns the workloads of each target, and whether it promises what they check."""
    said = subprocess.run([program, "list", "workloads", "--json"], check=True,
                          capture_output=True, text=True).stdout
    fitting: dict[str, dict[str, bool]] = defaultdict(dict)
    for workload in json.loads(said)["workloads"]:
        for target in workload["targets"] if workload["name"] != LEFT_OUT else []:
            is_excused = target in (*EXAMPLES, *workload["not_promised_by"])
            is_excused |= workload["name"] == "api"  # The READMEs list the bugs that it shows.
            fitting[target][workload["name"]] = not is_excused
    return fitting


def until_decided(program: str, case: Case, count: int, seconds: int) -> tuple[Run, int]:
    """Until one is invalid or `count` are valid, and how many were either. A run of unknown
    verdict says nothing, so another one takes its place, at most `count` times."""
    done, decided = Run("error", "no runs"), 0
    for done in runs(program, case, 2 * count, seconds):
        print(f"{case.name}: {done.verdict} {done.reason} {done.folder}", file=sys.stderr,
              flush=True)
        decided += done.verdict != "unknown"
        if done.verdict in ("invalid", "error") or decided == count:
            break
    return done, decided


def rows(is_promised: dict[str, bool],
         outcomes: dict[str, Future[tuple[Run, int]]]) -> dict[Row, list[str]]:
    """Of the workloads of a target, when they are done."""
    found = defaultdict(list)
    for name, outcome in outcomes.items():
        done, number = outcome.result()
        promised = "valid" if is_promised[name] else "nothing"
        found[Row(promised, done.verdict, number)].append(name)
    return found


def main() -> int:
    parser = argparse.ArgumentParser(prog="faultline bench promises", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=1, help="of each, at most (1)")
    parser.add_argument("--time-limit", type=int, default=30, help="seconds of a run (30)")
    parser.add_argument("--jobs", type=int, default=1, help="runs at a time (1)")
    parser.add_argument("--target", metavar="NAME", action="append", help="only this one")
    parser.add_argument("--workload", metavar="NAME", action="append", help="only this one")
    parser.add_argument("program", help=argparse.SUPPRESS)
    options = parser.parse_args()

    print("| `--target` | `--workload` | Promised | Verdict | Runs |")
    print("|---|---|---|---|---|")
    found: list[Row] = []
    with ThreadPoolExecutor(max(1, options.jobs)) as pool:
        def begin(target: str, name: str) -> Future[tuple[Run, int]]:
            case = Case(f"{target} {name}", f"--target {target} --workload {name}")
            return pool.submit(until_decided, options.program, case, options.runs,
                               options.time_limit)

        of_targets = workloads(options.program)
        begun = {target: {name: begin(target, name) for name in fitting
                          if name in (options.workload or fitting)}
                 for target, fitting in of_targets.items()
                 if target in (options.target or [target])}
        for target, outcomes in begun.items():
            for row, same in rows(of_targets[target], outcomes).items():
                listed = ", ".join(f"`{name}`" for name in same)
                print(f"| `{target}` | {listed} | {row.promised} | {row.verdict} | {row.runs} |",
                      flush=True)
                found.append(row)
    if not found or any(row.verdict == "error" for row in found):
        return 2
    return 0 if all(row.kept() for row in found) else 1


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""What does a search in virtual time cost, and who uses the CPU?

For each target it plays the catalogue, tries an even sample of the sweep's cases, and takes a few
walks, one run at a time under `perf record`. It prints the mean CPU time of each kind of run, and
the shares of: the nodes' own code, the kernel while it works for the nodes, the supervisor, the
controller, the client programs, and the search with its checks. The last four include their time in
the kernel. It needs root. Exit codes: 0 all was measured, 2 a search could not be run.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import shares

Costs = dict[str, list[dict[str, float]]]  # Each kind of run has the seconds of each run, by part.

# A sweep tries one case in so many, which gives about 200 cases, or 50 of a slow system.
ONE_IN = {"etcd": 293, "pysyncobj": 127, "zookeeper": 653}
USUAL_ONE_IN = 127
HEADER = f"{'':22}{'runs':>5}{'CPU each':>10}" + "".join(f"{part:>11}" for part in shares.PARTS)


class BenchError(Exception):
    pass


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./faultline bench cost", description=__doc__)
    parser.add_argument("built", help=argparse.SUPPRESS)
    parser.add_argument("targets", nargs="*", default=list(ONE_IN), metavar="TARGET",
                        help=f"a name or a folder ({' '.join(ONE_IN)})")
    parser.add_argument("--program", help="measure another build of Faultline")
    parser.add_argument("--scenario", default="all", help="sweep only this scenario (all)")
    parser.add_argument("--one-in", type=int, metavar="N",
                        help=f"try one case in N (it depends on the target, or is {USUAL_ONE_IN})")
    parser.add_argument("--walks", type=int, default=4, metavar="N", help="random runs (4)")
    parser.add_argument("--json", type=Path, metavar="FILE", help="store the cost of every run")
    options = parser.parse_args()
    if options.walks < 0 or (options.one_in is not None and options.one_in < 1):
        parser.error("--walks must not be negative, and --one-in must be positive")
    return options


def kind_of(record: dict[str, dict[str, int]]) -> str:
    return "walk" if "sweep" not in record else "case" if record["sweep"]["case"] else "scenario"


def measure(program: str, arguments: list[str]) -> Costs:
    with tempfile.TemporaryDirectory(prefix="faultline-cost-") as scratch:
        data, folder = f"{scratch}/perf.data", Path(scratch, "search")
        ended = subprocess.run(
            ["perf", *shares.RECORD, "-o", data, "--", "sh", "-c", 'echo $$; exec "$@"', "sh",
             program, *arguments, "--env", "virtual", "--jobs", "1", "--keep-going",
             "--dir", str(folder)], capture_output=True, text=True)
        journal = folder / "campaign.jsonl"
        lines = journal.read_text().splitlines()[1:] if journal.exists() else []
        records = [record for record in map(json.loads, lines) if "ended" in record]
        if not records:
            raise BenchError(f"{' '.join(arguments)} made no run: {ended.stderr.strip()}")
        with subprocess.Popen(["perf", *shares.SCRIPT, "-i", data], stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL, text=True, errors="replace") as script:
            samples = list(shares.samples_in(script.stdout or [], int(ended.stdout.split()[0])))
    costs: Costs = {}
    ends = [record["ended"] / 1000 for record in records]
    for record, seconds in zip(records, shares.seconds_by_run(samples, ends)):
        costs.setdefault(kind_of(record), []).append(seconds)
    return costs


def row(label: str, runs: list[dict[str, float]]) -> str:
    sums = [sum(run[part] for run in runs) for part in shares.PARTS]
    return (f"{label:22}{len(runs):5}{sum(sums) / len(runs):8.3f} s"
            + "".join(f"{100 * one / sum(sums):9.0f} %" for one in sums))


def measure_target(options: argparse.Namespace, program: str, target: str) -> Costs:
    one_in = options.one_in or ONE_IN.get(target, USUAL_ONE_IN)
    chosen = [] if options.scenario == "all" else ["--scenario", options.scenario]
    costs = measure(program, ["sweep", "--target", target, *chosen,
                              "--shard", f"{one_in - 1}/{one_in}"])
    if options.walks:
        os.environ["FAULTLINE_NO_SHRINK"] = "1"  # An older program would refuse the flag.
        costs |= measure(program, ["campaign", "--target", target, "--avoid", "none",
                                   "--seeds", f"2-{options.walks + 1}"])
    return costs


def main() -> int:
    options = parse_options()
    results = {}
    try:
        for name in (program := options.program or options.built, "perf"):
            if not shutil.which(name):
                raise BenchError(f"{name} is not a program")
        print(HEADER)
        for target in options.targets:
            results[target] = measure_target(options, program, target)
            for kind, runs in results[target].items():
                print(row(f"{Path(target).name[:12]} {kind}", runs), flush=True)
            if options.json:
                options.json.write_text(json.dumps(results) + "\n")
    except (BenchError, OSError) as error:
        print(f"bench cost: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())

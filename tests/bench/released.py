#!/usr/bin/env python3
"""Does the default search find known bugs in released programs?

Installs each release by its number, and searches it in virtual time until its bugs are found or
the CPU time is spent. A bug counts if a run fits its signs in the target's known-bugs.json. Unless
the table says "matches", another bug could look the same: read that run. Exit codes: 0 the
searches took place, 2 one of them could not be run.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Record = dict[str, Any]


@dataclass(frozen=True)
class Release:
    target: str
    affected: str
    fixed: str  # It is empty if no release has the fix.
    bugs: tuple[str, ...]
    setting: str = ""  # The system promises nothing without it.


RELEASES = [
    Release("postgresql", "12.3", "13.2", ("PostgreSQL 5940ffb221",)),
    Release("etcd", "3.5.0", "3.5.3", ("etcd #13494", "etcd #13348")),
    Release("etcd", "3.5.16", "3.5.17", ("etcd #18810",)),
    Release("etcd", "3.5.4", "3.5.5", ("etcd #14370",)),
    Release("etcd", "3.5.2", "3.5.3", ("etcd #13766",)),
    Release("etcd", "3.5.5", "3.5.6", ("etcd #14685",)),
    Release("etcd", "3.5.13", "3.5.14", ("etcd #17780",)),
    Release("nats", "2.10.22", "2.10.23", ("NATS #6888",), "sync=always"),
    Release("nats", "2.11.6", "2.11.8", ("NATS #7040",), "sync=always"),
    Release("nats", "2.10.24", "2.14.7", ("NATS #7788",), "sync=always"),
    Release("raft-go", "1.7.3", "", tuple(f"hashicorp/raft #{n}" for n in (695, 696, 697))),
    Release("zookeeper", "3.9.3", "3.9.4", ("ZOOKEEPER-4925",)),
    Release("zookeeper", "3.9.1", "3.9.2", ("ZOOKEEPER-4785",)),
    Release("zookeeper", "3.9.2", "3.9.3", ("ZOOKEEPER-2332",)),
    Release("pysyncobj", "0.3.14", "0.3.17", ("PySyncObj #202",)),
]


@dataclass
class Progress:
    runs: int = 0
    invalid: int = 0
    cpu: float = 0
    found: dict[str, str] = field(default_factory=dict)  # It has the cells of each bug's row.

    def row(self, bug: str) -> str:
        return self.found.get(bug, f"no | {self.runs} | {self.cpu:.0f} | {self.invalid} invalid")


def read_progress(folder: Path, max_cpu: float) -> Progress:
    """Counts the runs that have ended within the CPU time. The last line may be unfinished."""
    progress = Progress()
    journal = folder / "campaign.jsonl"
    for line in journal.read_text().split("\n")[1:-1] if journal.exists() else []:
        run: Record = json.loads(line)
        progress.cpu += run.get("cpu-seconds", 0) + run.get("trigger-cpu-seconds", 0)
        if progress.cpu > max_cpu:
            progress.cpu = max_cpu
            break
        progress.runs += 1
        results = folder / run["kept"] / "results.json"
        if run["verdict"] != "invalid" or not results.exists():
            continue
        progress.invalid += 1
        judged = json.loads(results.read_text())
        vague = [{"name": name, "fit": "not ruled out"} for name in judged.get("not_ruled_out", [])]
        for bug in judged.get("known_bugs") or vague:
            cells = f"{bug['fit']} | {progress.runs} | {progress.cpu:.0f} | {run['kept']}"
            progress.found.setdefault(bug["name"], cells)
    return progress


def search(options: argparse.Namespace, release: Release, version: str) -> Progress:
    folder = options.dir / f"{release.target}-{version}"
    folder.mkdir(parents=True, exist_ok=True)
    test = ["--target", release.target, "--versions", version, "--env", "virtual"]
    test += ["--set", release.setting] if release.setting else []
    with open(folder / "output.txt", "w") as output:
        # This run installs the release, so that the search does not pay for that. If it fails, the
        # machine lacks something, and all runs of the search would be unknown.
        trial = subprocess.run([options.program, "test", *test, "--nemesis", "none", "--time-limit",
                                "5", "--results", folder / "trial"], stdout=output, stderr=output)
        if trial.returncode not in (0, 1):
            return Progress()
        command = [options.program, "campaign", *test, "--keep-going", "--dir", folder, "--jobs",
                   str(options.jobs), "--seeds", f"{options.seed}-{options.seed + 9999}",
                   "--cpu", str(options.cpu), "--no-shrink"]
        with subprocess.Popen(command, stdout=output, stderr=output) as campaign:
            while campaign.poll() is None:
                progress = read_progress(folder, options.cpu)
                if progress.cpu >= options.cpu or progress.found.keys() >= set(release.bugs):
                    campaign.terminate()
                    break
                time.sleep(1)
    return read_progress(folder, options.cpu)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./faultline bench released", description=__doc__)
    parser.add_argument("program", help=argparse.SUPPRESS)
    parser.add_argument("--only", nargs="+", metavar="NAME", help="such as etcd or etcd-3.5.4")
    parser.add_argument("--fixed", action="store_true", help="search the releases with the fix")
    parser.add_argument("--cpu", type=float, default=600, help="seconds for each release (600)")
    parser.add_argument("--seed", type=int, default=1, help="the first seed (1)")
    parser.add_argument("--jobs", type=int, default=2, help="runs at a time (2)")
    parser.add_argument("--dir", type=Path, help="for the campaigns (a new one in results/)",
                        default=Path(time.strftime("results/released/%Y%m%dT%H%M%S")))
    options = parser.parse_args()
    chosen = [one for one in RELEASES if (one.fixed or not options.fixed) and (
        not options.only or {one.target, f"{one.target}-{one.affected}"} & set(options.only))]
    if not chosen:
        parser.error("--only names no release")
    print("| Release | Bug | Found | Runs | CPU s | |\n|---|---|---|---|---|---|")
    code = 0
    for release in chosen:
        version = release.fixed if options.fixed else release.affected
        progress = search(options, release, version)
        code = code if progress.runs > 0 else 2
        for bug in release.bugs:
            row = progress.row(bug) if progress.runs > 0 else "no run ended | | | see output.txt"
            print(f"| {release.target} {version} | {bug} | {row} |", flush=True)
    print(f"\nThe campaigns are in {options.dir}")
    return code


if __name__ == "__main__":
    sys.exit(main())

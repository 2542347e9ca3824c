#!/usr/bin/env python3
"""Are known weaknesses of real systems found again, and is nothing found where there is none?

Runs each of FINDINGS until it is found, and each of CORRECT a few times, on real processes. Exit
codes: 0 all is as it should be, 1 it is not, 2 something could not be run.
"""

from __future__ import annotations

import argparse
import json
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator


@dataclass(frozen=True)
class Case:
    name: str
    options: str  # of `faultline test`; a schedule is named by its path below targets/
    fixed: str = ""  # the first release of each series without the bug, such as "3.4.31 3.5.13"
    shown_by: str = ""  # a pattern in the reason, where the same runs also find other bugs


@dataclass(frozen=True)
class Run:
    verdict: str  # "error": there was none
    reason: str
    folder: str = ""  # that has its history
    version: str = ""  # of the system

    def shows(self, case: Case) -> bool:
        return self.verdict == "invalid" and re.search(case.shown_by, self.reason) is not None


FINDINGS = [
    Case("etcd: serializable reads are stale", "--target etcd --serializable"),
    Case("etcd 3.4: a lock is granted on an expired lease",
         "--target etcd --workload lock --set keepalive=off"),
    Case("etcd: a leader is elected on an expired lease",
         "--target etcd --workload election --set keepalive=off"),
    Case("etcd: readers of a configuration go back",
         "--target etcd --workload config --serializable --nemesis partition --nemesis-interval 1"),
    Case("etcd: some members apply a failed transaction",
         "--target etcd --workload store --nemesis none", fixed="3.7.0",
         shown_by="two changes have the revision|had failed|but it was revision"),
    Case("etcd: a watch is ahead of its events",
         "--target etcd --workload store --nemesis none", fixed="3.4.25 3.5.8",
         shown_by="was told of all changes from revision"),
    Case("etcd: slow watches lose events when the past is compacted",
         "--target etcd --workload store --nemesis compaction", fixed="3.4.31 3.5.13",
         shown_by="but not that key .* got"),
    Case("etcd: a watch misses what was deleted when the past was compacted",
         "--target etcd --workload store --nemesis compaction", fixed="3.4.34 3.5.16",
         shown_by="but not that key .* was deleted"),
    Case("etcd: a member that crashed during a compaction has lost a deletion",
         "--target etcd --workload store --nemesis compaction,kill --env virtual --time-limit 40",
         fixed="3.4.36 3.5.18", shown_by="but not that key .* was deleted"),
    Case("etcd: a watch from the future is told of the past",
         "--target etcd --workload store --nemesis lag", fixed="3.4.38 3.5.22",
         shown_by="told of a change .* after revision"),
    Case("etcd: a paused leader revokes leases that live",
         "--target etcd --workload lease --nemesis pause"),
    Case("etcd: a watch goes back in time after a snapshot",
         "--target etcd --workload watch --nemesis lag", fixed="3.4.25 3.5.8"),
    Case("etcd: a paused leader answers with stale data",
         "--target etcd --nemesis stall --env virtual --nodes 3", fixed="3.4.42 3.5.28"),
    Case("etcd: a snapshot during a defragmentation damages data",
         "--target etcd --nemesis lag,defragmentation,kill --env virtual --nodes 3 --rate 30",
         fixed="3.4.38 3.5.23"),
    Case("raft-go: any node answers reads", "--target raft-go --set reads=stale"),
    Case("raft-go: a leader reads without asking",
         "--target raft-go --set reads=leader --nemesis pause --nemesis-interval 2",
         shown_by="^key "),
    Case("raft-go: the log is in memory only", "--target raft-go --set store=memory"),
    Case("craft: any node answers reads", "--target craft --set reads=local"),
    Case("ceph-mon: a write is carried out twice",
         "--target ceph-mon --workload rw-register --nemesis kill --nemesis-interval 2"),
    Case("raft-go: power fails before the log is synced",
         "--target raft-go --env virtual --set store=unsynced --nemesis kill --nodes 3"),
    Case("nats: power fails, acknowledged writes are lost",
         "--target nats --env virtual --nemesis kill --power-failure any --rate 50"),
    Case("redis: a cut off master loses writes",
         "--target redis --nemesis partition --nemesis-interval 4"),
    Case("zookeeper: reads without sync are stale", "--target zookeeper --set reads=stale"),
    Case("postgresql: read committed loses updates",
         "--target postgresql --concurrency 10 --set isolation=read-committed "
         "--consistency cursor-stability"),
    Case("postgresql: repeatable read has write skew",
         "--target postgresql --concurrency 10 --set isolation=repeatable-read "
         "--consistency serializable"),
    Case("postgresql: a standby shows commits in another order",
         "--target postgresql --env virtual --nodes 2 "
         "--set isolation=repeatable-read,commits=mixed --nemesis none "
         "--rate 500 --concurrency 10 --consistency snapshot-isolation"),
    Case("galera: updates are lost without a fault",
         "--target galera --concurrency 12 --nemesis none --consistency cursor-stability"),
    Case("cassandra: skewed clocks lose quorum writes",
         "--target cassandra --env virtual --set writes=quorum --workload rw-register "
         "--nemesis clock --time-limit 20", shown_by="a later read"),
    Case("kafka: acks=1 loses messages",
         "--target kafka --set acks=1 --nemesis partition --rate 100 --time-limit 20",
         shown_by="offset"),
    Case("kafka: an unclean election loses messages",
         "--schedule kafka/unclean-election.jsonl", shown_by="offset"),
    Case("kafka: power fails with Kafka's defaults",
         "--schedule kafka/power-failure.jsonl", shown_by="offset"),
    Case("mongodb: w=1 loses writes",
         "--target mongodb --workload set --set w=1 --nemesis partition --time-limit 20",
         shown_by="was added"),
    Case("mongodb: a deposed primary acknowledges",
         "--schedule mongodb/deposed-primary.jsonl", shown_by="a later read"),
    Case("rabbitmq: new files are not synced",
         "--schedule rabbitmq/early-power-failure.jsonl", shown_by="does not stay up"),
    Case("consul: stale reads", "--target consul --set reads=stale --nemesis partition",
         shown_by="a later read"),
    Case("consul: node-id is not synced",
         "--target consul --env virtual --set sync=false --nemesis kill --time-limit 10 "
         "--recovery-bound 10",
         shown_by="does not stay up"),
    Case("swift: it is not linearizable",
         "--target swift --consistency linearizable --set reads=any --nemesis partition --rate 20",
         shown_by="a later read"),
    Case("bittorrent: a power failure loses complete downloads",
         "--target bittorrent --env virtual --nemesis kill --power-failure any --time-limit 6",
         shown_by="no longer has"),
    Case("ipfs: pinned blocks are not synced", "--schedule ipfs/unsynced-blocks.jsonl",
         shown_by="other bytes|reported as complete"),
]
CORRECT = [
    Case("etcd", "--target etcd"),
    Case("etcd: locks", "--target etcd --workload lock"),
    Case("etcd: watches", "--target etcd --workload watch --nemesis partition,packet"),
    Case("etcd: elections", "--target etcd --workload election"),
    Case("etcd: a configuration", "--target etcd --workload config"),
    Case("etcd: members and data are changed",
         "--target etcd --nemesis membership,compaction,defragmentation,kill"),
    Case("etcd: power fails, clocks go wrong",
         "--target etcd --env virtual --nodes 3 --nemesis partition,kill,pause,clock"),
    Case("raft-go", "--target raft-go"),
    Case("craft", "--target craft"),
    Case("ceph-mon", "--target ceph-mon"),
    Case("zookeeper", "--target zookeeper"),
    Case("postgresql: serializable", "--target postgresql --concurrency 10"),
    Case("postgresql: repeatable read is snapshot isolation",
         "--target postgresql --concurrency 10 --set isolation=repeatable-read "
         "--consistency snapshot-isolation"),
    Case("serf: membership", "--target serf"),
    Case("memberlist: membership", "--target memberlist"),
    Case("cassandra: Paxos v1", "--target cassandra"),
    Case("cassandra: Paxos v2", "--target cassandra --set paxos=v2"),
    Case("kafka", "--target kafka"),
    Case("kafka: power fails", "--target kafka --env virtual --nemesis kill"),
    Case("mongodb: registers", "--target mongodb"),
    Case("mongodb: transactions", "--target mongodb --workload append"),
    Case("rabbitmq", "--target rabbitmq --rate 20"),
    Case("consul: registers", "--target consul"),
    Case("consul: locks with fencing", "--target consul --workload fenced-lock"),
    Case("swift", "--target swift --rate 20"),
    Case("bittorrent", "--target bittorrent"),
    Case("ipfs", "--target ipfs"),
]


def arguments_of(case: Case, seed: int, seconds: int) -> list[str]:
    """A schedule has its own plan, and a case may have a time limit of its own."""
    words = case.options.split()
    if words[0] == "--schedule":
        return [words[0], str(Path(__file__).resolve().parents[2] / "targets" / words[1])]
    limit = [] if "--time-limit" in words else ["--time-limit", str(seconds)]
    return [*words, "--seed", str(seed), *limit]


def run(program: str, case: Case, seed: int, seconds: int) -> Run:
    command = [program, "test", *arguments_of(case, seed, seconds), "--json"]
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    lines = ended.stdout.splitlines()
    try:
        said = json.loads(lines[-1])
        return Run(said.get("verdict", "error"), said.get("reason") or said.get("error", ""),
                   said.get("run", ""), said.get("target_version", ""))
    except (IndexError, ValueError):
        return Run("error", ended.stderr.strip().partition("\n")[0])


def runs(program: str, case: Case, count: int, seconds: int) -> Iterator[Run]:
    for seed in range(1, count + 1):
        yield run(program, case, seed, seconds)


def tell(name: str, result: str, reason: str) -> None:
    print(f"{name:<44} {result:<22} {reason}", flush=True)


def release(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in re.findall(r"\d+", version)[:3])


def has_fix(version: str, fixed: str) -> bool:
    """Whether a release comes after the fix in its own series, or else in the newest one."""
    fixes = sorted(release(first) for first in fixed.split())
    same_series = [first for first in fixes if first[:2] == release(version)[:2]]
    return any(release(version) >= first for first in same_series or fixes[-1:])


def search(program: str, case: Case, count: int, seconds: int) -> int:
    number = 0
    for number, done in enumerate(runs(program, case, count, seconds), 1):
        if done.verdict == "error":
            tell(case.name, "cannot be run", done.reason)
            return 2
        if has_fix(done.version, case.fixed):
            found = done.shows(case)
            tell(case.name, f"{'FOUND, BUT ' if found else ''}fixed in {done.version}", done.reason)
            return 1 if found else 0
        if done.shows(case):
            tell(case.name, f"found in run {number}", done.reason)
            return 0
    tell(case.name, f"NOT FOUND in {number}", "")
    return 1


def confirm(program: str, case: Case, count: int, seconds: int) -> int:
    for number, done in enumerate(runs(program, case, count, seconds), 1):
        if done.verdict != "valid":
            failed = done.verdict != "error"
            result = f"{done.verdict.upper()} in run {number}" if failed else "cannot be run"
            tell(case.name, result, done.reason)
            return 1 if failed else 2
    tell(case.name, f"valid: {count}", "")
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="faultline bench findings", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=10, help="at most, to find each (10)")
    parser.add_argument("--correct", type=int, default=1,
                        help="runs of each system as it should be used (1)")
    parser.add_argument("--time-limit", type=int, default=30, help="seconds of a run (30)")
    parser.add_argument("--only", default="", metavar="TEXT", help="what has this in its name")
    parser.add_argument("program", help=argparse.SUPPRESS)
    options = parser.parse_args()
    codes = [search(options.program, case, options.runs, options.time_limit)
             for case in FINDINGS if options.only in case.name]
    if options.correct > 0:
        print("\nas they should be used:")
        codes += [confirm(options.program, case, options.correct, options.time_limit)
                  for case in CORRECT if options.only in case.name]
    if not codes:
        parser.error(f"nothing has '{options.only}' in its name")
    return 1 if 1 in codes else max(codes)


if __name__ == "__main__":
    sys.exit(main())

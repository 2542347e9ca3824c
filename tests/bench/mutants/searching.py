"""Runs Faultline on mutants: first without faults, to draw the sample, and then in a campaign."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Callable

from building import BenchError, Record, Subject

BAD_USAGE = 254
# Older programs reject these groups of fields in target.json.
NEWER_FIELDS = [["protocol"], ["members.learners", "members.add_learner"]]
ALL_NEWER_FIELDS = [field for group in NEWER_FIELDS for field in group]
# These runs without faults have different numbers of nodes, and each setting at two values.
TRIALS = [
    (3, ["snapshots=frequent", "batch=large", "pre-vote=on", "reads=index"]),
    (5, ["snapshots=constant", "batch=small", "pre-vote=off", "reads=log"]),
    (1, ["snapshots=frequent", "batch=large", "pre-vote=on", "reads=index"]),
]
# A mutant may loop forever. These limits are in real time, and leave room for a busy machine.
MAX_TRIAL_SECONDS = 30
MAX_RUN_SECONDS = 180


def execute(command: list[str | Path], output: Path, is_stuck: Callable[[], bool]) -> int | None:
    """Returns the exit code, or None if the command had to be stopped."""
    with open(output, "w") as file, subprocess.Popen(command, stdout=file, stderr=file) as process:
        try:
            while not is_stuck():
                try:
                    return process.wait(1)
                except subprocess.TimeoutExpired:
                    pass
            return None
        finally:
            process.terminate()
            try:
                process.wait(10)
            except subprocess.TimeoutExpired:
                process.kill()


def try_without_faults(program: Path, subject: Subject, mutant: str, omitted: list[str],
                       trials: list[tuple[int, list[str]]]) -> tuple[int | None, str]:
    """Returns the exit code and the output of the first trial that fails, or else 0."""
    with tempfile.TemporaryDirectory(dir=subject.folder) as scratch:
        folder = Path(scratch)
        target = subject.write_target(folder, mutant, omitted)
        for nodes, settings in trials:
            if nodes < subject.description().get("min_nodes", 3):
                continue
            deadline = time.monotonic() + MAX_TRIAL_SECONDS
            code = execute([program, "test", "--target", target, "--env", "virtual", "--nemesis",
                            "none", "--seed", "1", "--time-limit", "3", "--rate", "50", "--nodes",
                            str(nodes), "--results", folder / "results",
                            *(word for setting in settings for word in ("--set", setting))],
                           folder / "output.txt", lambda: time.monotonic() > deadline)
            if code != 0:
                return code, (folder / "output.txt").read_text(errors="replace")
    return 0, ""


def rejected_fields(program: Path, subject: Subject) -> list[str]:
    """Returns the fields that the program does not know. The original must pass its trials."""
    code, output = try_without_faults(program, subject, subject.original, ALL_NEWER_FIELDS, TRIALS)
    rejected = []
    for group in NEWER_FIELDS:
        if code == 0:
            others = [field for field in ALL_NEWER_FIELDS if field not in group]
            code, output = try_without_faults(program, subject, subject.original, others,
                                              TRIALS[:1])
            if code == BAD_USAGE:
                rejected += group
                code = 0
    if code != 0:
        raise BenchError(f"{subject.name} fails without a mutant and without faults:\n{output}")
    return rejected


def works_without_faults(program: Path, subject: Subject, mutant: str) -> bool:
    """The answer is cached for all programs, so that they get the same sample."""
    cached = subject.folder / "trials" / mutant
    if not cached.exists() or not cached.read_text():
        code, output = try_without_faults(program, subject, mutant, ALL_NEWER_FIELDS, TRIALS)
        if code is not None and (code < 0 or code == BAD_USAGE):
            raise BenchError(f"the trial of {mutant} ended with {code}:\n{output}")
        cached.parent.mkdir(exist_ok=True)
        cached.write_text("works\n" if code == 0 else f"fails with the exit code {code}\n{output}")
    return cached.read_text(errors="replace") == "works\n"


def draw(names: list[str], seed: int, count: int,
         works: Callable[[str], bool]) -> tuple[list[str], list[str]]:
    """Returns a sample of mutants that work without faults, and those that were passed over."""
    sample: list[str] = []
    left_out: list[str] = []
    for name in sorted(names, key=lambda name: hashlib.sha256(f"{seed} {name}".encode()).digest()):
        if len(sample) == count:
            break
        (sample if works(name) else left_out).append(name)
    return sample, left_out


def read_outcome(journal: Path, max_cpu: float) -> Record:
    """Counts the runs that have ended within the CPU time. The last line may be unfinished."""
    outcome: Record = {"found": False, "cpu": 0.0, "runs": 0, "unknown": 0}
    for line in journal.read_text().split("\n")[1:-1] if journal.exists() else []:
        run: Record = json.loads(line)
        outcome["cpu"] += run.get("cpu-seconds", 0) + run.get("trigger-cpu-seconds", 0)
        if outcome["cpu"] > max_cpu:
            if run.get("verdict") == "invalid":
                outcome["note"] = f"found too late, after {outcome['cpu']:.1f} s"
            outcome["cpu"] = max_cpu
            break
        if "verdict" not in run:
            continue
        outcome["runs"] += 1
        outcome["unknown"] += run["verdict"] == "unknown"
        if run["verdict"] == "invalid":
            findings = [": ".join(filter(None, map(one.get, ("check", "kind", "identity"))))
                        for one in run.get("findings", [])]
            outcome.update(found=True, by=describe_run(run), reason=run["reason"], kept=run["kept"],
                           finding="; ".join(findings) or run["reason"])
            break
    outcome["cpu"] = round(outcome["cpu"], 2)
    return outcome


def describe_run(run: Record) -> str:
    if "sweep" not in run:
        return f"random run, seed {run['seed']}"
    sweep = run["sweep"]
    return f"{'sweep of' if sweep.get('case') else 'scenario'} {sweep['scenario']}"


def search(program: Path, target: Path, max_cpu: float) -> Record:
    """Runs the default campaign from its beginning, in a folder next to the target."""
    folder = target.with_name(f"{target.name}-campaign")
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    journal, output = folder / "campaign.jsonl", folder / "output.txt"
    began = time.time()

    def is_stuck() -> bool:
        latest = journal.stat().st_mtime if journal.exists() else began
        return time.time() - latest > MAX_RUN_SECONDS

    code = execute([program, "campaign", "--target", target, "--env", "virtual", "--cpu",
                    f"{max_cpu:g}s", "--jobs", "1", "--no-shrink", "--dir", folder], output,
                   is_stuck)
    outcome = read_outcome(journal, max_cpu)
    if code is None:
        outcome["note"] = f"stopped, since no run ended for {MAX_RUN_SECONDS} s"
    elif not outcome["found"] and (code not in (0, 1, 2) or outcome["cpu"] < 0.9 * max_cpu):
        raise BenchError(f"the campaign ended early, with the exit code {code}; see {output}")
    return outcome

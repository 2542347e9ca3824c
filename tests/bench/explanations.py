"""How often `explain` finds the moment at which a bug of the simulator broke its rule.

usage: explanations.py PROGRAM DIRECTORY [--count N] [--skip N] [--time-limit SECONDS]

It takes the bugs in the order of the catalogue. For each it searches for a run that fails without
the look into the nodes, and repeats that run with the look. The promise that is broken first is the
bug's rule. Many bugs break it often, and mostly without harm, so a window counts if it contains any
breach of that rule. Two columns say how easy that is: the share of the run's seconds that have a
breach, and whether the second before the symptom has one.

A bug is passed over if no such run is found, or if no promise was broken in it. `explain` gets the
run without the look, and one job. A window that took more than 30 s of CPU does not count, so a
busy machine may be given a larger time limit. DIRECTORY keeps the runs for the next measurement.
"""
import argparse
import json
import os
import re
import resource
import subprocess
from pathlib import Path
from typing import Any

SECOND = 1_000_000_000
MAX_SEEDS = 20
MAX_CPU_SECONDS = 30


def run(program: Path, *arguments: str) -> list[Any]:
    ended = subprocess.run([program, *arguments], capture_output=True, text=True)
    if ended.returncode not in (0, 1, 2):
        raise SystemExit(f"{' '.join(arguments)}: {ended.stderr}")
    return [json.loads(line) for line in ended.stdout.splitlines()]


def history_of(folder: Path) -> list[Any]:
    return [json.loads(line) for line in (folder / "history.jsonl").read_text().splitlines()[1:]]


def breaches(program: Path, failing: Path, folder: Path) -> list[int]:
    """Repeats the run with the look into the nodes, and returns when its rule was broken."""
    blind = history_of(failing)
    plan = json.loads((failing / "test.json").read_text())
    plan |= {"faultline": "schedule", "agreement": True, "fail-fast": False}
    del plan["build"]
    schedule = folder / "seen.jsonl"
    lines = [plan, *(op for op in blind if op[2] == "invoke")]
    schedule.write_text("".join(json.dumps(line) + "\n" for line in lines))
    command = [str(program), "test", "--schedule", str(schedule), "--results", f"{folder}/seen"]
    printed = subprocess.run(command, env=os.environ | {"FAULTLINE_PRINT_BREACHES": "1"},
                             capture_output=True, text=True).stderr
    seen = history_of(folder / "seen/latest")
    of_clients = ([op for op in history if op[1] != "nemesis"] for history in (blind, seen))
    parting = next((max(a[0], b[0]) for a, b in zip(*of_clients) if a != b), blind[-1][0])
    found = re.findall(r"^breach (\d+) (.*)", printed, re.MULTILINE)
    return [int(time) for time, rule in found if rule == found[0][1] and int(time) <= parting]


def find_case(program: Path, bug: dict[str, str], folder: Path) -> dict[str, Any]:
    """Returns the failing run and the times at which its rule was broken, or nothing."""
    lines = run(program, "test", "--target", bug["target"], "--bug", bug["name"], "--json",
                "--no-agreement", "--seed", "1", "--test-count", str(MAX_SEEDS),
                "--results", str(folder / "blind"))
    if not any(line.get("verdict") == "invalid" for line in lines):
        return {}
    failing = (folder / "blind/latest").resolve()
    broken = breaches(program, failing, folder)
    return {"run": str(failing), "broken": broken} if broken else {}


def case_of(program: Path, bug: dict[str, str], directory: Path) -> dict[str, Any]:
    folder = directory / f"{bug['target']}-{bug['name']}"
    kept = folder / "case.json"
    if not kept.exists():
        folder.mkdir(parents=True, exist_ok=True)
        kept.write_text(json.dumps(find_case(program, bug, folder)))
    return dict(json.loads(kept.read_text()))


def cpu_seconds() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def measure(program: Path, name: str, case: dict[str, Any], limit: str) -> tuple[bool, bool]:
    """Returns whether the window has a breach, and whether the second before the symptom has."""
    before = cpu_seconds()
    [found] = run(program, "explain", case["run"], "--jobs", "1", "--time-limit", limit, "--json")
    cpu = cpu_seconds() - before
    window = found["window"] or {"from": 0, "to": -1}
    [symptom] = [line["time"] for line in found["story"] if line["kind"] == "finding"]
    broken = [time for time in case["broken"] if time <= symptom]
    is_hit = (cpu <= MAX_CPU_SECONDS and window["to"] - window["from"] <= SECOND
              and any(window["from"] <= time <= window["to"] for time in broken))
    is_at_symptom = any(time >= symptom - SECOND for time in broken)
    seconds = len({time // SECOND for time in broken})
    print(f"| `{name}` | {window['from'] / SECOND:.3f} to {window['to'] / SECOND:.3f} | "
          f"{'yes' if is_hit else 'no'} | {seconds} of {symptom // SECOND + 1} | "
          f"{'yes' if is_at_symptom else 'no'} | {len(found['causes'])} | "
          f"{'yes' if found['passing'] else 'no'} | {found['runs']} | {cpu:.1f} |", flush=True)
    return is_hit, is_at_symptom


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--count", type=int, default=20, help="of bugs to measure")
    parser.add_argument("--skip", type=int, default=0, help="so many of them first")
    parser.add_argument("--time-limit", default="30")
    options = parser.parse_args()
    print("| Bug | Window, s | It has a breach | Seconds with one | The last second has one "
          "| Causes | A run passes | Runs | CPU s |\n" + "|---" * 9 + "|")
    results: list[tuple[bool, bool]] = []
    for bug in run(options.program, "list", "--json", "bugs")[0]["bugs"]:
        if len(results) == options.count:
            break
        case = case_of(options.program, bug, options.directory.resolve())
        if case and options.skip > 0:
            options.skip -= 1
        elif case:
            results.append(measure(options.program, bug["name"], case, options.time_limit))
    print(f"Of {len(results)} windows, {sum(hit for hit, _ in results)} have a breach. The second "
          f"before the symptom has one for {sum(hit for _, hit in results)}.")


if __name__ == "__main__":
    main()

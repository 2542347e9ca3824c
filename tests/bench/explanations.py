"""How often `explain` finds the moment at which a bug of the simulator broke its rule.

usage: explanations.py PROGRAM DIRECTORY [--count N] [--skip N] [--time-limit SECONDS]

It takes the bugs in the order of the catalogue. For each it searches for a run that fails without
the look into the nodes, and repeats that run with the look, which says when each promise was first
broken. A bug is passed over if no such run is found, or if no promise was broken in it. `explain`
gets the run without the look, and one job, so its time limit is also a limit of its CPU time.
DIRECTORY keeps the runs, so that a second measurement need not search again.
"""
import argparse
import json
import resource
import subprocess
from pathlib import Path
from typing import Any

SECOND = 1_000_000_000
MAX_SEEDS = 20


def run(program: Path, *arguments: str) -> list[Any]:
    ended = subprocess.run([program, *arguments], capture_output=True, text=True)
    if ended.returncode not in (0, 1, 2):
        raise SystemExit(f"{' '.join(arguments)}: {ended.stderr}")
    return [json.loads(line) for line in ended.stdout.splitlines()]


def history_of(folder: Path) -> list[Any]:
    return [json.loads(line) for line in (folder / "history.jsonl").read_text().splitlines()[1:]]


def broken_promises(blind: list[Any], seen: list[Any]) -> list[int]:
    """Returns the times of those that were broken while clients saw the same in both runs."""
    of_clients = ([op for op in history if op[1] != "nemesis"] for history in (blind, seen))
    parting = next((max(a[0], b[0]) for a, b in zip(*of_clients) if a != b), blind[-1][0])
    return [op[0] for op in seen if op[2:4] == ["invoke", "broken-promise"] and op[0] <= parting]


def find_case(program: Path, bug: dict[str, str], folder: Path) -> dict[str, Any]:
    """Returns the failing run and the times at which promises were broken, or nothing."""
    test = ["test", "--target", bug["target"], "--bug", bug["name"], "--json"]
    lines = run(program, *test, "--no-agreement", "--seed", "1", "--test-count", str(MAX_SEEDS),
                "--results", str(folder / "blind"))
    if not any(line.get("verdict") == "invalid" for line in lines):
        return {}
    failing = (folder / "blind/latest").resolve()
    seed = json.loads((failing / "test.json").read_text())["seed"]
    run(program, *test, "--no-fail-fast", "--seed", str(seed), "--results", str(folder / "seen"))
    broken = broken_promises(history_of(failing), history_of(folder / "seen/latest"))
    return {"run": str(failing), "seed": seed, "broken": broken} if broken else {}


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
    """Returns whether the window has the first broken promise, and whether it has any."""
    before = cpu_seconds()
    [told] = run(program, "explain", case["run"], "--jobs", "1", "--time-limit", limit, "--json")
    window = told.get("window") or {"from": 0, "to": -1}
    is_short = window["to"] - window["from"] <= SECOND
    hits = [is_short and window["from"] <= time <= window["to"] for time in case["broken"]]
    broken = " ".join(f"{time / SECOND:.3f}" for time in case["broken"])
    result = "first" if hits[0] else "later" if any(hits) else "missed"
    print(f"| `{name}` | {case['seed']} | {window['from'] / SECOND:.3f} to "
          f"{window['to'] / SECOND:.3f} | {broken} | {result} | {len(told.get('causes', []))} | "
          f"{told.get('runs')} | {cpu_seconds() - before:.1f} |", flush=True)
    return hits[0], any(hits)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--count", type=int, default=20, help="of bugs to measure")
    parser.add_argument("--skip", type=int, default=0, help="so many of them first")
    parser.add_argument("--time-limit", default="30")
    options = parser.parse_args()
    print("| Bug | Seed | Window, s | Promises broken at, s | In it | Causes | Runs | CPU s |")
    print("|---|---|---|---|---|---|---|---|")
    results: list[tuple[bool, bool]] = []
    for bug in run(options.program, "list", "--json", "bugs")[0]["bugs"]:
        if len(results) == options.count:
            break
        case = case_of(options.program, bug, options.directory.resolve())
        if case and options.skip > 0:
            options.skip -= 1
        elif case:
            results.append(measure(options.program, bug["name"], case, options.time_limit))
    print(f"Of {len(results)} windows, {sum(first for first, _ in results)} have the first broken "
          f"promise, and {sum(some for _, some in results)} have any.")


if __name__ == "__main__":
    main()

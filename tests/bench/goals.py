"""How many runs a campaign needs to reach a rare goal, with fresh seeds and with --guided.

usage: goals.py BUILD [--searches N] [WAY ...]

BUILD is the build directory, which has the target `backlog`. A WAY is `fresh`, or the hints that
the program gives a guided campaign: `number` or `steps`. Search i begins with seed 10000 * i.
"""
import argparse
import json
import statistics
import subprocess
import tempfile
from pathlib import Path

GOAL = 'sometimes "18 jobs wait"'
OPTIONS = "--env virtual --nemesis none --time-limit 1 --rate 100 --concurrency 1 --jobs 1 --json"
MOST_RUNS = 10_000


def runs_until_goal(build: Path, way: str, search: int) -> int:
    first = MOST_RUNS * search
    hints = ["--set", "hints=none"] if way == "fresh" else ["--set", f"hints={way}", "--guided"]
    with tempfile.TemporaryDirectory() as directory:
        command = [str(build / "bin/faultline"), "campaign", "--dir", directory, *OPTIONS.split(),
                   *hints, "--target", str(build / "tests/bench/backlog"),
                   "--seeds", f"{first}-{first + MOST_RUNS - 1}", "--no-shrink"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as campaign:
            assert campaign.stdout is not None
            for runs, line in enumerate(campaign.stdout, 1):
                if json.loads(line).get("coverage", {}).get("goals", {}).get(GOAL):
                    campaign.terminate()
                    campaign.communicate()
                    return runs
    raise SystemExit(f"{way}: search {search} ended without reaching the goal")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("ways", nargs="*", default=["fresh", "number", "steps"])
    parser.add_argument("--searches", type=int, default=12)
    given = parser.parse_args()
    for way in given.ways:
        runs = [runs_until_goal(given.build.resolve(), way, search)
                for search in range(1, given.searches + 1)]
        print(f"{way}: median {statistics.median(runs):.0f}, mean {statistics.mean(runs):.0f},",
              "of", *runs, flush=True)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Measures `check` on every model of linearizability, for `faultline bench figures models`.

A cell has the CPU seconds for a correct history, and for one with a late violation. A dash stands
for unknown. Exit codes: 0 no verdict was wrong, 1 one was wrong or `verify` refuted its evidence.
"""
from __future__ import annotations

import argparse
import itertools
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from model_histories import CASES, history, lines

WRONG = "WRONG"


def measure(options: argparse.Namespace, case: str, clients: int, percent: int, wrong: bool) -> str:
    with tempfile.TemporaryDirectory() as folder:
        name = f"{case} {clients} {percent} {'invalid' if wrong else 'valid'}.jsonl"
        path = Path(options.keep or folder, name.replace(" ", "-"))
        evidence = Path(folder, "evidence.jsonl")
        ops = history(case, options.operations, clients, percent, options.seed, wrong)
        with path.open("w") as file:
            file.writelines(lines(case, ops))
        check = subprocess.Popen([options.program, "check", "--model", case.split()[0], path,
                                  "--time-limit", options.time_limit, "--evidence", evidence],
                                 stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        _, status, used = os.wait4(check.pid, 0)
        check.returncode = os.waitstatus_to_exitcode(status)
        if check.returncode == 2:
            return "-"
        verified = subprocess.run([options.program, "verify", evidence], capture_output=True)
    if check.returncode != wrong or verified.returncode not in (0, 2):
        return WRONG
    return f"{used.ru_utime + used.ru_stime:.2f}" + ("*" if verified.returncode else "")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--case", action="append", choices=CASES, help="measure only this row")
    parser.add_argument("--clients", type=int, nargs="+", default=[5, 10, 30])
    parser.add_argument("--time-outs", type=int, nargs="+", default=[0, 3, 10], metavar="PERCENT")
    parser.add_argument("--operations", type=int, default=2000)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--time-limit", default="10", metavar="SECONDS")
    parser.add_argument("--keep", metavar="FOLDER", help="write the histories into this folder")
    options = parser.parse_args()
    if options.keep:
        os.makedirs(options.keep, exist_ok=True)
    columns = list(itertools.product(options.clients, options.time_outs))
    print("| Clients, time-outs | " + " | ".join(f"{n}, {p} %" for n, p in columns) + " |")
    print("|---" * (len(columns) + 1) + "|")
    failed = False
    for case in options.case or CASES:
        cells = [[measure(options, case, *column, wrong) for wrong in (False, True)]
                 for column in columns]
        failed = failed or any(WRONG in cell for cell in cells)
        print(f"| {case} | " + " | ".join(" / ".join(cell) for cell in cells) + " |", flush=True)
    print("\nA star means that the evidence is missing, or too large for `verify`.")
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())

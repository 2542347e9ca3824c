#!/usr/bin/env python3
"""Does the default search find bugs that nobody has chosen?

Makes small mechanical changes to two Raft servers in Go: `own`, and `library` on go.etcd.io/raft.
The seed draws a sample of those mutants that work without faults, and each gets the default
campaign in virtual time. Work with some seeds, and report on a fresh one. Exit codes: 0 the
searches took place, 1 a subject failed without a mutant, 2 a search could not be run.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import shutil
import signal
import sys
import time
from pathlib import Path

import building
import searching
import tables
from building import BenchError, Record, Subject


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./faultline bench mutants", description=__doc__)
    parser.add_argument("built", help=argparse.SUPPRESS)
    parser.add_argument("--program", help="measure another build of Faultline")
    parser.add_argument("--seed", type=int, default=1, help="it draws the sample (1)")
    parser.add_argument("--count", type=int, default=40, help="mutants, half of each subject (40)")
    parser.add_argument("--cpu", type=float, default=30, help="seconds for each mutant (30)")
    parser.add_argument("--only", nargs="+", metavar="NAME", default=[],
                        help="a subject's part of the sample, such as own, or any mutant, such as "
                        "library-17; own-0 and library-0 are the unchanged subjects")
    earlier = parser.add_mutually_exclusive_group()
    earlier.add_argument("--sample-of", type=Path, metavar="FILE",
                         help="take the sample from these results, instead of drawing it")
    earlier.add_argument("--missed-in", type=Path, metavar="FILE",
                         help="search only the mutants that these results have missed")
    parser.add_argument("--json", type=Path, metavar="FILE", help="store the results here, and "
                        "resume if the file exists (results.json in --dir)")
    parser.add_argument("--dir", type=Path, help="for the campaigns (a new one in results/)",
                        default=Path(time.strftime("results/mutants/%Y%m%dT%H%M%S")))
    parser.add_argument("--cache", type=Path, default=building.default_cache(),
                        help="for the builds (~/.cache/faultline/mutants)")
    parser.add_argument("--list", action="store_true", help="print all mutants, and search none")
    parser.add_argument("--compare", nargs=2, type=Path, metavar=("A", "B"),
                        help="compare two files of results, and search nothing")
    options = parser.parse_args()
    if options.count < 1 or not options.cpu > 0:
        parser.error("--count and --cpu must be positive")
    return options


def load(path: Path) -> Record:
    try:
        measurement = json.loads(path.read_text())
    except ValueError:
        measurement = None
    if not isinstance(measurement, dict) or measurement.get("bench") != "mutants":
        raise BenchError(f"{path} has no results of this benchmark")
    return measurement


def store(measurement: Record, path: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    unfinished = path.with_name(path.name + ".new")
    unfinished.write_text(json.dumps(measurement, indent=1) + "\n")
    unfinished.replace(path)


def begin_or_resume(options: argparse.Namespace, program: Path, path: Path) -> Record:
    fixed = {"bench": "mutants", "build": hashlib.sha256(program.read_bytes()).hexdigest()[:16],
             "sources": building.fingerprint(), "seed": options.seed, "cpu": options.cpu}
    if not path.exists():
        return {**fixed, "program": str(program), "subjects": {}, "results": {}}
    measurement = load(path)
    differing = [key for key, value in fixed.items() if measurement[key] != value]
    if differing:
        raise BenchError(f"cannot resume {path}, which differs in: {', '.join(differing)}")
    return measurement


def choose(options: argparse.Namespace, program: Path, subject: Subject, count: int,
           facts: Record) -> list[str]:
    """Returns the subject's mutants that are to be searched. A sample is noted in `facts`."""
    named = [name for name in options.only if name in subject.mutants or name == subject.original]
    if options.only and subject.name not in options.only:
        return named
    if path := options.sample_of or options.missed_in:
        earlier = load(path)
        if earlier["sources"] != building.fingerprint():
            raise BenchError(f"{path} is about another version of the subjects")
        sample = [name for name, result in earlier["results"].items()
                  if name in subject.mutants and (options.sample_of or not result["found"])]
    else:
        print(f"drawing {count} mutants of {subject.name} ...", file=sys.stderr)
        sample, facts["left-out"] = searching.draw(
            list(subject.mutants), options.seed, count,
            lambda name: searching.works_without_faults(program, subject, name))
    facts["sample"] = sample
    return list(dict.fromkeys(sample + named))


def measure(options: argparse.Namespace, subjects: list[Subject]) -> int:
    given = options.program or options.built
    if not (found := shutil.which(given)):
        raise BenchError(f"{given} is not a program")
    program, folder = Path(found).absolute(), options.dir.absolute()
    path = options.json or folder / "results.json"
    measurement = begin_or_resume(options, program, path)
    chosen = []
    for position, subject in enumerate(subjects):
        facts = measurement["subjects"].setdefault(subject.name, {"mutants": len(subject.mutants)})
        facts["omitted-fields"] = searching.rejected_fields(program, subject)
        count = len(range(position, options.count, len(subjects)))
        names = choose(options, program, subject, count, facts)
        chosen += [(rank, position, name) for rank, name in enumerate(names)]
        print(f"{subject.name} has {len(subject.mutants)} mutants. {len(names)} are searched, and "
              f"{len(facts.get('left-out', []))} were left out since they fail without faults.")
        if facts["omitted-fields"]:
            print(f"The program does not know: {', '.join(facts['omitted-fields'])}.")
    store(measurement, path)
    print(f"The results are in {path}; to resume, pass it as --json.\n\n{tables.HEADER}")
    results, code = {}, 0
    for _, position, name in sorted(chosen):  # The subjects take turns.
        subject = subjects[position]
        if name not in measurement["results"]:
            omitted = measurement["subjects"][subject.name]["omitted-fields"]
            try:
                outcome = searching.search(program, subject.write_target(folder, name, omitted),
                                           options.cpu)
            except BenchError as error:
                print(f"{name}: {error}", file=sys.stderr)
                code = 2
                continue
            change = subject.mutants.get(name, {})
            measurement["results"][name] = {"subject": subject.name, **change, **outcome}
            store(measurement, path)
        results[name] = measurement["results"][name]
        print(tables.row(name, results[name]), flush=True)
        if name == subject.original and results[name]["found"]:
            code = code or 1
    print(f"\n{tables.totals(results)}")
    if len(results) < len(chosen):
        print(f"{len(chosen) - len(results)} searches could not be run, and are not counted.")
    if folder.exists():
        print(f"The campaigns are in {options.dir}")
    return code


def dispatch(options: argparse.Namespace) -> int:
    if options.compare:
        print(tables.compare(*map(load, options.compare)))
        return 0
    subjects = building.build(options.cache.absolute())
    known = {name for one in subjects for name in (one.name, one.original, *one.mutants)}
    if unknown := [name for name in options.only if name not in known]:
        raise BenchError(f"--only: {unknown[0]} is neither a subject nor a mutant; see --list")
    if not options.list:
        return measure(options, subjects)
    for subject in subjects:
        for name, mutant in subject.mutants.items():
            if not options.only or {name, subject.name} & set(options.only):
                print(f"{name} {mutant['file']}:{mutant['line']} {mutant['kind']}: "
                      f"{mutant['before']} => {mutant['after'] or '(left out)'}")
    return 0


def main() -> int:
    try:
        return dispatch(parse_options())
    except (BenchError, OSError) as error:
        print(f"bench mutants: {error}", file=sys.stderr)
    except KeyboardInterrupt:
        print("bench mutants: interrupted; the finished searches are stored", file=sys.stderr)
    return 2


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # This also ends the campaign.
    sys.exit(main())

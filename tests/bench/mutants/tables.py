"""Prints the results of the benchmark, and compares two of them."""

from __future__ import annotations

from building import BenchError, Record

HEADER = ("| Mutant | Place | Before | After | Found | CPU s | Run | Finding |\n"
          "|---|---|---|---|---|--:|---|---|")
MAX_CELL = 90


def row(name: str, result: Record) -> str:
    if result["found"]:
        how = [f"{result['runs']}: {result['by']}", result["finding"]]
    else:
        unknown = f", {result['unknown']} unknown" if result["unknown"] else ""
        how = [f"{result['runs']} runs{unknown}", result.get("note", "")]
    change = ["", "no change", ""]
    if "file" in result:
        change = [f"{result['file']}:{result['line']}", result["before"],
                  result["after"] or "(left out)"]
    cells = [name, *change, "yes" if result["found"] else "no", f"{result['cpu']:.1f}", *how]
    cells = [cell if len(cell) <= MAX_CELL else cell[:MAX_CELL - 3] + "..." for cell in cells]
    return "| " + " | ".join(" ".join(cell.split()).replace("|", "\\|") for cell in cells) + " |"


def totals(results: dict[str, Record]) -> str:
    def share(chosen: list[Record]) -> str:
        return f"{sum(result['found'] for result in chosen)} of {len(chosen)}"

    def by(key: str) -> str:
        values = sorted({result[key] for result in mutants})
        return ", ".join(f"{value} {share([m for m in mutants if m[key] == value])}"
                         for value in values)

    mutants = [result for result in results.values() if "file" in result]
    lines = [f"FALSE ALARM: {name} has no mutant, but failed"
             for name, result in results.items() if "file" not in result and result["found"]]
    if mutants:
        cpu = sum(result["cpu"] for result in mutants)
        lines += [f"Found {share(mutants)} mutants, in {cpu:.0f} s of CPU.",
                  f"By subject: {by('subject')}.", f"By change: {by('kind')}."]
    return "\n".join(lines)


def compare(a: Record, b: Record) -> str:
    """Compares the mutants that both measurements have searched."""
    if a["sources"] != b["sources"]:
        raise BenchError("the files are about different versions of the subjects")
    first, second = a["results"], b["results"]
    common = [name for name in first if name in second and "file" in first[name]]
    if not common:
        raise BenchError("the files have no mutant in common")
    missed = [name for name in common if not first[name]["found"]]
    found = [name for name in common if first[name]["found"]]
    gained = [name for name in missed if second[name]["found"]]
    lost = [name for name in found if not second[name]["found"]]
    lines = [f"{label} is {one['program']}, with {one['cpu']:g} s for each of "
             f"{len(one['results'])} mutants." for label, one in (("A", a), ("B", b))]
    for title, names, results in (
            ("Only B found", gained, second), ("Only A found", lost, first),
            ("Neither found", [name for name in missed if name not in gained], second)):
        if names:
            lines += ["", f"{title}:", "", HEADER, *(row(name, results[name]) for name in names)]
    return "\n".join([*lines, "", f"Both searched {len(common)} mutants.",
                      f"Of the {len(missed)} that A missed, B found {len(gained)}.",
                      f"Of the {len(found)} that A found, B missed {len(lost)}."])

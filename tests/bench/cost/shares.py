"""Says who has used the CPU, from what `perf script` prints of a search.

Names do not tell a client in Python from a node in Python. But each program of the world maps the
clock of its host. A fork keeps the part of its parent, and so does a restored process.
"""

from __future__ import annotations

import re
from collections import Counter
from typing import Iterable, Iterator, NamedTuple

PERIOD_SECONDS = 0.001
# It samples all processors, since a timer for each process would make every stop dearer.
RECORD = ["record", "-q", "-a", "--synth=no", "--data", "-e", "cpu-clock", "-c",
          str(int(PERIOD_SECONDS * 1e9)), "-k", "realtime"]
SCRIPT = ["script", "-F", "pid,time,ip", "--show-task-events", "--show-mmap-events"]

NODES, KERNEL, SUPERVISOR, CONTROLLER, CLIENTS, SEARCH = PARTS = (
    "nodes", "kernel", "supervisor", "controller", "clients", "search")
CLOCK_OF_CLIENTS = 0x2000  # This is its offset in the file of the clocks.
FIRST_KERNEL_ADDRESS = 1 << 63
# The code that answers system calls inside of programs is mapped here.
ANSWERING_CODE = range(0x5550_0000_0000, 0x5550_0100_0000)

LINE = re.compile(r"\s*(\d+)\s+(\d+\.\d+):\s+(.*)")
FORK = re.compile(r"PERF_RECORD_FORK\((\d+):\d+\):\((\d+):\d+\)")
CLOCK = re.compile(r"PERF_RECORD_MMAP2? \S+ \[0x555000002000\(0x1000\) @ (0x[0-9a-f]+)")


class Sample(NamedTuple):
    time: float
    part: str


class Process:
    def __init__(self, parent: Process | None) -> None:
        self.parent = parent
        self.own_part: str | None = None  # Without one it has that of its parent.

    def part(self) -> str:
        process: Process | None = self
        while process and not process.own_part:
            process = process.parent
        return process.own_part if process and process.own_part else SEARCH

    def map_clock(self, offset: int) -> None:
        """The first program of a world is its controller."""
        if self.part() == SEARCH and self.parent:
            self.own_part, self.parent.own_part = CONTROLLER, SUPERVISOR
        elif offset != CLOCK_OF_CLIENTS:
            self.own_part = NODES
        elif self.part() != CONTROLLER:
            self.own_part = CLIENTS


def samples_in(lines: Iterable[str], first: int) -> Iterator[Sample]:
    """Returns the samples of the process `first` and its descendants.

    The kernel's work counts for the process that has asked for it, unless that is a node.
    """
    processes = {str(first): Process(None)}
    found: list[tuple[float, Process, int]] = []
    for line in lines:
        if not (match := LINE.match(line)):
            continue
        number, time, rest = match.groups()
        if fork := FORK.match(rest):
            if fork[2] not in processes:
                processes.pop(fork[1], None)  # Its number may have been used before.
            elif fork[1] != fork[2]:
                processes[fork[1]] = Process(processes[fork[2]])
        elif number not in processes:
            continue
        elif clock := CLOCK.match(rest):
            processes[number].map_clock(int(clock[1], 16))
        elif not rest.startswith("PERF_RECORD"):
            found.append((float(time), processes[number], int(rest, 16)))
    for when, process, address in found:
        part = process.part()
        if part == NODES and address >= FIRST_KERNEL_ADDRESS:
            part = KERNEL
        yield Sample(when, SUPERVISOR if address in ANSWERING_CODE else part)


def seconds_by_run(samples: Iterable[Sample], ends: list[float]) -> list[dict[str, float]]:
    """Gives each run all that was used since the end of the run before it."""
    counts: list[Counter[str]] = [Counter() for _ in ends]
    run = 0
    for sample in sorted(samples):
        while run + 1 < len(ends) and sample.time > ends[run]:
            run += 1
        counts[run][sample.part] += 1
    return [{part: count[part] * PERIOD_SECONDS for part in PARTS} for count in counts]

"""Runs `faultline` with failing_calls.cpp loaded, and with one of its calls failing."""
import ctypes
import os
import re
import signal
import struct
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

PLACE = struct.Struct("16s6I")
COUNTS = struct.Struct("II")  # whether the call has failed, and the number of places
MOST_PLACES = 4096
PATIENCE_S = 60  # only a run that hangs takes so long


@dataclass(frozen=True)
class Place:
    call: str
    callers: tuple[int, ...]


def describe(places: list[Place], program: Path) -> list[str]:
    """Returns each place as "call < caller < its caller"."""
    addresses = [hex(caller - 1) for place in places for caller in place.callers if caller]
    lines = subprocess.run(["addr2line", "-Cfe", program], input="\n".join(addresses),
                           capture_output=True, text=True, check=True).stdout.splitlines()
    names = (re.sub(r"faultline::|\(anonymous namespace\)::|[(<\[].*", "", line)
             for line in lines[::2])
    return [" < ".join([place.call, *(next(names) for caller in place.callers if caller)])
            for place in places]


NOWHERE = Place("", (0,) * 6)


@dataclass
class Outcome:
    code: int | None         # None if it did not end; negative if a signal ended it
    output: str              # standard output, then standard error
    errors: str
    has_failed: bool         # whether the run came to the failing place
    places: list[Place]
    files: dict[str, bytes]  # all that it left in its directory, and in tmp/, by path
    survivors: int           # the number of processes that outlived it


def adopt_orphans() -> None:
    """Makes this process the parent of every process that a run leaves behind."""
    set_child_subreaper = 36
    ctypes.CDLL(None).prctl(set_child_subreaper, 1, 0, 0, 0)


def end_orphans() -> int:
    """Waits for all children, kills those that do not end, and returns how many those were."""
    deadline = time.monotonic() + PATIENCE_S / 2
    killed = set()
    try:
        while True:
            if os.waitpid(-1, os.WNOHANG)[0] != 0:
                continue
            if time.monotonic() > deadline:
                for child in Path(f"/proc/self/task/{os.getpid()}/children").read_text().split():
                    os.kill(int(child), signal.SIGKILL)
                    killed.add(child)
            time.sleep(0.005)
    except ChildProcessError:
        return len(killed)


def read_files(directory: Path) -> dict[str, bytes]:
    """Folders and links have no content. The time in the name of a run becomes RUN."""
    return {re.sub(r"\d{8}T\d{6}\.\d{3}Z", "RUN", str(path.relative_to(directory))):
            path.read_bytes() if path.is_file() else b"" for path in directory.rglob("*")}


def run(command: list[str], library: Path, failing: Place) -> Outcome:
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name) / "work"
        (directory / "tmp").mkdir(parents=True)
        shared = Path(name) / "shared"
        shared.write_bytes(PLACE.pack(failing.call.encode(), *failing.callers) +
                           bytes(COUNTS.size + MOST_PLACES * PLACE.size))
        environment = {**os.environ, "LD_PRELOAD": str(library), "FAILING_CALLS": str(shared),
                       "TMPDIR": str(directory / "tmp")}
        code: int | None
        try:
            ended = subprocess.run(command, cwd=directory, env=environment, capture_output=True,
                                   stdin=subprocess.DEVNULL, timeout=PATIENCE_S, check=False)
            code, out, errors = ended.returncode, ended.stdout, ended.stderr
        except subprocess.TimeoutExpired as late:
            code, out, errors = None, late.stdout or b"", late.stderr or b""
        survivors = end_orphans()
        state = shared.read_bytes()[PLACE.size:]
        has_failed, count = COUNTS.unpack_from(state)
        seen = PLACE.iter_unpack(state[COUNTS.size:][:count * PLACE.size])
        places = [Place(call.rstrip(b"\0").decode(), tuple(callers)) for call, *callers in seen]
        return Outcome(code, (out + errors).decode(errors="replace"),
                       errors.decode(errors="replace"), has_failed != 0,
                       list(dict.fromkeys(places)), read_files(directory), survivors)

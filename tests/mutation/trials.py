"""Runs tests with instrumented programs, with or without a mutation."""
import json
import os
import re
import shlex
import struct
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

NO_GUARD = -1
OUTPUT_KEPT = 600  # the last bytes that a test printed
PROJECT = Path(__file__).resolve().parents[2]


class Switchboard:
    """The file that switchboard.cpp maps into every instrumented program of one test."""
    HEADER = struct.Struct("ii")
    GUARDS = 1 << 20

    def __init__(self, path: Path, turns: bool) -> None:
        self.path = path
        self.turns = turns

    def mutate(self, guard: int) -> None:
        with self.path.open("wb") as file:
            file.write(self.HEADER.pack(guard, self.turns))
            file.truncate(self.HEADER.size + self.GUARDS)
        self.path.chmod(0o666)  # some tests give up root

    def guards_that_mattered(self) -> set[int]:
        flags = self.path.read_bytes()[self.HEADER.size:]
        return {found.start() for found in re.finditer(b"\1", flags)}


@dataclass(frozen=True)
class Test:
    name: str
    command: list[str]
    directory: str

    @property
    def program(self) -> str:
        return Path(self.command[0]).name


def list_tests(build: Path) -> list[Test]:
    listing = subprocess.run(["ctest", "--show-only=json-v1"], cwd=build, check=True,
                             capture_output=True, text=True).stdout
    tests = []
    for test in json.loads(listing)["tests"]:
        properties = {each["name"]: each["value"] for each in test["properties"]}
        if "command" in test:  # otherwise its program is not built
            tests.append(Test(test["name"], test["command"], properties["WORKING_DIRECTORY"]))
    return tests


@dataclass(frozen=True)
class Trial:
    code: int | None  # None: the test timed out
    output: str

    @property
    def passed(self) -> bool:
        return self.code == 0


def environment_of_tests() -> dict[str, str]:
    """Tests count on the variables that ctest's presets set."""
    presets = json.loads((PROJECT / "CMakePresets.json").read_text())["testPresets"]
    [base] = [preset for preset in presets if preset["name"] == "base"]
    variables = {name: value.replace("${sourceDir}", str(PROJECT))
                 .replace("$penv{PATH}", os.environ["PATH"])
                 for name, value in base["environment"].items()}
    return {**os.environ, **variables, "TMPDIR": "/tmp"}


def run_test(test: Test, files: dict[Path, Path], timeout_s: float) -> Trial:
    """Runs a test that finds the values of `files` in the place of its keys.

    A program without one of its guards may signal any process or remove any file. So the test gets
    namespaces of its own, with its own temporary folders; root, home and project are read-only.
    """
    def quote(path: Path | str) -> str:
        return shlex.quote(str(path))

    project = quote(PROJECT)
    home = quote(Path.home())
    unshare = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
    if os.geteuid() != 0:
        unshare.append("--map-root-user")
    with tempfile.TemporaryDirectory() as temporary, tempfile.TemporaryFile() as output:
        os.chmod(temporary, 0o1777)
        steps = [f"mount --bind {quote(copy)} {quote(place)}" for place, copy in files.items()]
        steps += [f"mount --rbind {home} {home}", f"mount -o remount,bind,ro {home}",
                  # The project may lie in /tmp, so it is reached as the working directory.
                  f"cd {project}", f"mount --bind {quote(temporary)} /tmp", f"mkdir -p {project}",
                  f"mount --no-canonicalize --rbind . {project}",
                  f"mount -o remount,bind,ro {project}", "mount -o remount,bind,ro /",
                  "mount -t tmpfs none /run", "mount -t tmpfs none /dev/shm", "ip link set lo up",
                  f"cd {quote(test.directory)}", shlex.join(test.command)]
        try:
            # The shell stays pid 1, whose signals differ from those of other processes.
            code = subprocess.run(
                ["setpriv", "--pdeathsig", "KILL", *unshare, "sh", "-c",
                 " && ".join(steps) + "; exit $?"],
                env=environment_of_tests(), stdin=subprocess.DEVNULL, stdout=output,
                stderr=output, timeout=timeout_s, check=False).returncode
        except subprocess.TimeoutExpired:
            code = None
        output.seek(max(0, output.seek(0, os.SEEK_END) - OUTPUT_KEPT))
        return Trial(code, output.read(OUTPUT_KEPT).decode(errors="replace"))

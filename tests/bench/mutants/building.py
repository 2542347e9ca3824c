"""Builds the subjects with all their mutants, in a cache folder."""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Record = dict[str, Any]

HERE = Path(__file__).resolve().parent
LIBRARY = "vendor/go.etcd.io/raft/v3"
# The modules need Go 1.27. An older Go, such as that of Debian 12, downloads this one.
MIN_GO = (1, 27)
TOOLCHAIN = "golang.org/toolchain@v0.0.1-go1.27.5.linux-amd64"

# These files have the protocol and the storage of each subject.
MUTATED = {
    "own": ["own/*.go", "disk/disk.go"],
    "library": ["library/*.go", "disk/disk.go", f"{LIBRARY}/*.go", f"{LIBRARY}/confchange/*.go",
                f"{LIBRARY}/quorum/*.go", f"{LIBRARY}/tracker/*.go"],
}
# These files among them are glue, and call the rest.
GLUE = ["main.go", "wire.go"]
# These files of the library log and report, or have an interface that the server does not use.
UNUSED = ["logger.go", "status.go", "state_trace*.go", "*_string.go", "node.go"]


class BenchError(Exception):
    """The benchmark cannot go on. The message is for the user."""


@dataclass(frozen=True)
class Subject:
    name: str
    folder: Path  # It has the server, its target.json and the list of mutants.
    mutants: dict[str, Record]  # The keys are names such as own-17.

    @property
    def original(self) -> str:
        return f"{self.name}-0"

    def description(self) -> Record:
        description: Record = json.loads((self.folder / "target.json").read_text())
        return description

    def write_target(self, folder: Path, mutant: str, omitted: list[str]) -> Path:
        """Makes a target with one mutant on, and without fields such as `members.learners`."""
        description = self.description()
        description["environment"] = {"MUTANT": mutant.rpartition("-")[2]}
        for field in omitted:
            parent, _, name = field.rpartition(".")
            (description.get(parent, {}) if parent else description).pop(name, None)
        target = folder / mutant
        target.mkdir(parents=True, exist_ok=True)
        (target / "target.json").write_text(json.dumps(description, indent=2) + "\n")
        (target / "server").unlink(missing_ok=True)
        (target / "server").symlink_to(self.folder / "server")
        return target


def fingerprint() -> str:
    """Returns a hash of all that decides what the mutants are."""
    digest = hashlib.sha256(repr((MUTATED, GLUE, UNUSED)).encode())
    for path in sorted([*HERE.glob("mutate/*"), *HERE.glob("subjects/**/*")]):
        if path.suffix in (".go", ".mod", ".sum", ".json"):
            digest.update(path.read_bytes())
    return digest.hexdigest()[:16]


def run(folder: Path, *command: str | Path) -> str:
    try:
        ended = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    except FileNotFoundError:
        raise BenchError(f"{command[0]} is not installed") from None
    if ended.returncode != 0:
        raise BenchError(f"{' '.join(map(str, command[:3]))} failed in {folder}:\n"
                         f"{ended.stderr or ended.stdout}")
    return ended.stdout


def find_go(cache: Path) -> str:
    version = re.search(r"go(\d+)\.(\d+)", run(cache, "go", "version"))
    if not version or (int(version[1]), int(version[2])) >= MIN_GO:
        return "go"
    toolchain = cache / "toolchain"
    if not toolchain.exists():
        module = json.loads(run(cache, "go", "mod", "download", "-json", TOOLCHAIN))
        # The files of a module are neither writable nor executable.
        run(cache, "cp", "-RT", module["Dir"], "toolchain.new")
        run(cache, "chmod", "-R", "u+wx", "toolchain.new")
        (cache / "toolchain.new").rename(toolchain)
    return str(toolchain / "bin/go")


def build_subject(name: str, folder: Path, go: str, mutate: Path) -> None:
    sources = folder / "sources"
    shutil.copytree(HERE / "subjects", sources)
    run(sources, go, "mod", "vendor")

    def matching(*patterns: str) -> list[str]:
        return sorted(str(path.relative_to(sources))
                      for pattern in patterns for path in sources.glob(pattern))

    entries = matching("service/*.go", *(f"{name}/{file}" for file in GLUE))
    spared = entries + matching(*(f"{LIBRARY}/**/{file}" for file in UNUSED))
    files = [file for file in matching(*MUTATED[name]) if file not in spared]
    mutants = run(sources, mutate, "-entries", ",".join(entries), *files)
    run(sources, go, "build", "-buildvcs=false", "-trimpath", "-o", folder / "server", f"./{name}")
    shutil.copy(sources / name / "target.json", folder)
    (folder / "mutants.new").write_text(mutants.replace(f'"{LIBRARY}/', '"raft/'))
    (folder / "mutants.new").rename(folder / "mutants.json")


def build(cache: Path) -> list[Subject]:
    """Returns the subjects. They are built only if their sources have changed."""
    cache.mkdir(parents=True, exist_ok=True)
    root = cache / fingerprint()
    subjects = []
    with open(cache / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for name in MUTATED:
            folder = root / name
            if not (folder / "mutants.json").exists():
                print(f"building {name} in {folder} ...", file=sys.stderr)
                shutil.rmtree(folder, ignore_errors=True)
                go = find_go(cache)
                run(HERE / "mutate", go, "build", "-buildvcs=false", "-o", root / "mutate", ".")
                build_subject(name, folder, go, root / "mutate")
            mutants = json.loads((folder / "mutants.json").read_text())
            subjects.append(Subject(name, folder, {f"{name}-{m['number']}": m for m in mutants}))
    return subjects


def default_cache() -> Path:
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "faultline/mutants"

"""What `faultline doctor` says about this machine."""
import functools
import os
import subprocess
from pathlib import Path


@functools.cache
def diagnosis(program: str | Path) -> str:
    """`./faultline selftest` asks once for all tests. The exit code does not count, since it is 2
    if a target lacks its programs."""
    return os.getenv("FAULTLINE_DIAGNOSIS") or subprocess.run(
        [program, "doctor"], capture_output=True, text=True).stdout


def has_environment(program: str | Path, name: str) -> bool:
    return f"  {name}: yes" in diagnosis(program)

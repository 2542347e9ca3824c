"""Builds the image faultline:test from this machine's Faultline and Python, without a registry."""
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "cli"))
from built_images import Files, Image, Link, save, with_libraries  # noqa: E402

PYTHON = "/usr/bin/python3"


def program_at(place: str, name: str) -> Files:
    files = with_libraries(name)
    files[place] = files.pop(f"/bin/{name}")
    return files


def python_files() -> Files:
    files = program_at(PYTHON, PYTHON)
    library = subprocess.check_output([PYTHON, "-c", "import os; print(os.__file__)"], text=True)
    for path in Path(library.strip()).parent.rglob("*"):
        if path.is_file() and "test" not in path.parts and path.suffix != ".a":
            files[str(path)] = path
    return files


def build_image(archive: Path, program: str) -> None:
    files = python_files() | program_at("/usr/bin/faultline", program)
    for name in ("sh", "tar", "gzip", "sleep"):
        files |= program_at(f"/usr/bin/{name}", name)
    files |= {"/bin": Link("usr/bin"), "/tmp": None, "/root": None, "/mnt": None,
              "/etc/passwd": "root:x:0:0::/root:/bin/sh\n"}
    pause = ["sh", "-c", "trap exit TERM; sleep infinity & wait"]
    save(archive, {"faultline:test": Image([files], {"Entrypoint": pause,
                                                     "Env": ["PATH=/usr/bin:/bin"]})})

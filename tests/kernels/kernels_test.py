"""Makes the same runs in virtual time under several of Debian's kernels in qemu, and compares them.

usage: kernels_test.py PROGRAM KERNEL...    Each KERNEL is a folder with an unpacked linux-image.
"""
import json
import lzma
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import layout_program

HERE = Path(__file__).resolve().parent
PROGRAM, *KERNELS = (Path(argument).resolve() for argument in sys.argv[1:])
PYTHON = "/usr/bin/python3"
BUILDS = {"dynamic": [], "static": ["-static"], "static-pie": ["-static-pie"]}
TARGET = {"nodes": 1, "ready": {"log": "up"}, "workloads": ["unique-ids"], "env": "virtual",
          "start": [PYTHON, "-SB", "{target}/addresses.py", *(f"/kv/{name}" for name in BUILDS)],
          "client": ["sh", "-c", """while read -r op; do n=$((n + 1))
                     echo '{"type": "ok", "value": "'"$FAULTLINE_PROCESS-$n"'"}'; done"""]}
# The second run goes on from a checkpoint.
INIT = """#!/bin/sh
export PATH=/bin:/usr/bin HOME=/root
mount -t proc proc /proc; mount -t sysfs sysfs /sys; mkdir /dev/shm; mount -t tmpfs tmpfs /dev/shm
insmod /modules/$KERNEL.ko
run() {
  echo "=== $1"
  faultline test --target /kv --seed 1 --nemesis none --time-limit 1 --rate 5 --concurrency 1
  echo "exit $?"
  echo "history $(sha256sum <results/latest/history.jsonl)"
  grep address results/latest/n1.log
}
cd /root
run plain
FAULTLINE_SAVE_AT=0.3 run saved
echo === end
poweroff -f
"""


def output_of(*command: object) -> str:
    return subprocess.run([str(word) for word in command], check=True, capture_output=True,
                          text=True, errors="replace", stdin=subprocess.DEVNULL).stdout


def copy_with_libraries(file: str | Path, root: Path, to: str = "") -> None:
    libraries = subprocess.run(["ldd", file], capture_output=True, text=True).stdout
    for source in (file, *re.findall(r"(/\S+) \(0x", libraries)):
        copy = root / str(to if to and source == file else source).lstrip("/")
        copy.parent.mkdir(parents=True, exist_ok=True)
        if not copy.exists():
            shutil.copy(source, copy)


def fill_root(root: Path) -> None:
    for folder in "proc sys dev tmp root run mnt etc var/tmp modules kv usr/bin usr/lib".split():
        (root / folder).mkdir(parents=True)
    for folder in ("bin", "lib"):
        (root / folder).symlink_to(f"usr/{folder}")
    copy_with_libraries(PROGRAM, root, "/bin/faultline")
    copy_with_libraries(shutil.which("busybox") or "busybox", root, "/bin/busybox")
    for tool in output_of("busybox", "--list").split():
        if tool != "busybox":
            (root / "bin" / tool).symlink_to("busybox")
    copy_with_libraries(PYTHON, root)
    library = Path(output_of(PYTHON, "-c", "import os; print(os.__file__)").strip()).parent
    shutil.copytree(library, root / library.relative_to("/"), ignore_dangling_symlinks=True,
                    ignore=shutil.ignore_patterns("test", "config-*", "sitecustomize*"))
    for module in library.glob("lib-dynload/_hashlib*"):
        copy_with_libraries(module, root)
    for name, flags in BUILDS.items():
        layout_program.build(root / "kv" / name, flags)
    shutil.copy(HERE / "addresses.py", root / "kv")
    (root / "kv/target.json").write_text(json.dumps(TARGET))
    for index, kernel in enumerate(KERNELS):
        module = next(kernel.rglob("overlay.ko*"))
        unpack = lzma.decompress if module.suffix == ".xz" else bytes
        (root / f"modules/{index}.ko").write_bytes(unpack(module.read_bytes()))
    (root / "init").write_text(INIT)
    (root / "init").chmod(0o755)


def boot(index: int, disk: Path) -> dict[str, str]:
    """Returns the output of each run. The first kernel gets a processor without XSAVE."""
    kernel = next(KERNELS[index].glob("boot/vmlinuz-*"))
    print(f"booting {kernel.name} ...", flush=True)
    # With -icount the guest's clock counts instructions, so a slow host causes no time-out.
    said = output_of(
        "timeout", "1h", "qemu-system-x86_64", "-accel", "tcg", "-icount", "shift=0,sleep=on",
        "-cpu", "max" if index else "Westmere", "-m", "2G", "-nic", "none", "-nographic",
        "-no-reboot", "-drive", f"file={disk},format=raw,if=none,id=disk,snapshot=on",
        "-device", "nvme,drive=disk,serial=1", "-kernel", kernel, "-append",
        f"console=ttyS0 quiet panic=-1 root=/dev/nvme0n1 rootwait rw init=/init KERNEL={index} "
        "devtmpfs.mount=1")
    parts = re.split(r"^.*=== (\w+)$", said, flags=re.MULTILINE)
    if "end" not in parts:
        sys.exit(f"{kernel.name} did not finish:\n{said[-3000:]}")
    return dict(zip(parts[1::2], parts[2::2]))


class Kernels(unittest.TestCase):
    maxDiff = None
    runs: list[dict[str, str]]

    @classmethod
    def setUpClass(cls) -> None:
        with tempfile.TemporaryDirectory() as scratch:
            root, disk = Path(scratch, "root"), Path(scratch, "disk")
            fill_root(root)
            output_of("mke2fs", "-q", "-t", "ext4", "-d", root, disk, "1G")
            cls.runs = [boot(index, disk) for index in range(len(KERNELS))]

    def facts(self, said: str) -> list[str]:
        self.assertIn("exit 0", said)
        self.assertIn("address later", said)
        return re.findall(r"^(?:address|history) .*", said, flags=re.MULTILINE)

    def test_a_seed_gives_the_same_addresses_and_history(self) -> None:
        for kernel, runs in zip(KERNELS[1:], self.runs[1:]):
            with self.subTest(kernel.name):
                self.assertEqual(self.facts(runs["plain"]), self.facts(self.runs[0]["plain"]))

    def test_a_checkpoint_is_restored_and_changes_nothing(self) -> None:
        for kernel, runs in zip(KERNELS, self.runs):
            with self.subTest(kernel.name):
                self.assertRegex(runs["saved"], r"checkpoints: .* \d+ restored")
                self.assertEqual(self.facts(runs["saved"]), self.facts(runs["plain"]))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v"])

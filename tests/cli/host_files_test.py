"""Tests that runs leave the machine's files alone, and that these do not change a seed's run.

usage: host_files_test.py [TEST] PROGRAM
"""
import json
import os
import re
import runpy
import shutil
import subprocess
import tempfile
import threading
from pathlib import Path
from typing import Any

from scratch_target import ScratchTarget, main

SHORT = "test --target ./kv --nemesis none --time-limit 0.3 --rate 20 --concurrency 1"
PYTHON = "/usr/bin/python3"
# It changes each folder that it is given, and fails unless it sees its changes afterwards.
VANDAL = """set -e
for folder; do
  cd "$folder"
  echo more >>old; echo new >new; rm doomed; mkdir made; mv new made/
  [ "$(cat old made/new | xargs)" = "old more new" ]; [ ! -e doomed ]
done
echo up; exec sleep 999
"""
# It changes files before and after second 1, and shows what it finds.
DIARIST = """cd {target}
show() { stat -c '%n %d %i %Y' . old $(ls -U notes | sed s,^,notes/,); cat old notes/*; }
exec 7>>old 8<doomed
mkdir notes; echo a >notes/a; echo b >notes/b; echo early >&7; rm doomed
show; echo up; sleep 2
echo late >&7; echo c >>notes/c; cat <&8
show; exec sleep 999
"""
# Runs a command with the rule of Docker's default profile that refuses personality().
AS_IN_DOCKER = """#!/usr/bin/python3
import ctypes, os, struct, sys
rules = [(0x20, 0, 0, 0), (0x15, 0, 1, 135), (6, 0, 0, 0x50001), (6, 0, 0, 0x7fff0000)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
program = ctypes.create_string_buffer(struct.pack("HP", len(rules), ctypes.addressof(code)))
libc = ctypes.CDLL(None)
assert libc.prctl(38, ctypes.c_ulong(1), *[ctypes.c_ulong(0)] * 3) == 0  # no new privileges
assert libc.prctl(22, ctypes.c_ulong(2), program, 0, 0) == 0
os.execv(PROGRAM, [PROGRAM, *sys.argv[1:]])
"""
ADDRESSES = """import ctypes, threading, time
libc = ctypes.CDLL(None)
libc.malloc.restype = libc.getauxval.restype = ctypes.c_void_p
thread = threading.Thread(target=lambda: print(threading.get_ident()))
thread.start(); thread.join()
print(id(object()), libc.malloc(100), [libc.getauxval(kind) for kind in (3, 7, 9, 25, 31, 33)])
print(open("/proc/self/cmdline").read().split("\\0")[1], "up", flush=True)
time.sleep(999)
"""


class HostFiles(ScratchTarget):
    def setUp(self) -> None:
        super().setUp()
        self.fill(self.here / "kv")

    def fill(self, folder: Path) -> Path:
        folder.mkdir(exist_ok=True)
        for name in ("old", "doomed"):
            (folder / name).write_text(f"{name}\n")
        return folder

    def new_folder(self, parent: str) -> Path:
        folder = tempfile.TemporaryDirectory(dir=parent)
        self.addCleanup(folder.cleanup)
        return self.fill(Path(folder.name))

    def assert_untouched(self, folder: Path) -> None:
        names = {path.name for path in folder.iterdir()} - {"target.json"}
        self.assertEqual((names, (folder / "old").read_text()), ({"old", "doomed"}, "old\n"))

    def fingerprint_and_log(self, arguments: str) -> tuple[str, str]:
        self.run_program(arguments)
        run = self.here / "results/latest"
        told = json.loads((run / "virtual.json").read_text())
        return told["fingerprint"], (run / "n1.log").read_text()

    def hand_over(self, *folders: Path) -> None:
        """Lets the user of the program own these folders."""


class Protection(HostFiles):
    def test_changes_stay_in_the_run(self) -> None:
        home = self.new_folder("/var/tmp")
        other = self.new_folder("/var/tmp")
        self.variables["HOME"] = str(home)
        self.describe(start=["sh", "-c", 'set -- "$@" "$HOME"; ' + VANDAL, "-", "{target}",
                             str(other)])
        self.hand_over(home, other)
        for environment in ("local", "virtual"):
            self.run_program(f"{SHORT} --env {environment}")
            for folder in (self.here / "kv", home, other):
                self.assert_untouched(folder)

    def test_install_the_cache_and_shared_folders_reach_the_machine(self) -> None:
        self.describe(install=["sh", "-c", "echo x >>{target}/built; : {cache}"],
                      shared=["out", f"{self.here}/elsewhere"],
                      start=["sh", "-ec", "cat {target}/built; echo x >>{cache}/log; "
                             "echo x >>{target}/out/log; echo x >>{target}/../elsewhere/log; "
                             "echo up; exec sleep 999"])
        self.hand_over()
        for environment in ("local", "virtual"):
            self.run_program(f"{SHORT} --env {environment}")
        logs = [*self.here.glob("cache/**/log"), *self.here.glob("kv/out/log"),
                *self.here.glob("elsewhere/log"), self.here / "kv/built"]
        self.assertEqual([log.read_text() for log in logs], ["x\nx\n"] * 4)

    def test_a_checkpoint_has_the_changes_before_it_and_no_others(self) -> None:
        self.describe(start=["sh", "-c", DIARIST])
        self.hand_over()
        test = "test --target ./kv --env virtual --nemesis none --time-limit 3 --rate 2"
        plain = self.fingerprint_and_log(test)
        self.assertIn("doomed\n", plain[1])
        self.variables["FAULTLINE_SAVE_AT"] = "1 2.5"
        self.assertIn("3 restored", self.run_program(test).stderr)
        self.assertEqual(self.fingerprint_and_log(test), plain)
        del self.variables["FAULTLINE_SAVE_AT"]
        ended = self.run_program(f"{test} --jobs 1 --test-count 3 --runs-per-start 3 --keep-all")
        self.assertIn("2 of 3 runs went on from a checkpoint", ended.stdout)
        for log in self.here.glob("results/kv-*/2*/n1.log"):
            self.assertIn("\nold\nearly\nlate\na\nb\nc\n", log.read_text())
            self.assertEqual(log.read_text().count("\nc\n"), 1)
        self.assert_untouched(self.here / "kv")


class ProtectionAsAnybody(Protection):
    def hand_over(self, *folders: Path) -> None:
        if os.geteuid() != 0:
            self.skipTest("only root can run the program as another user")
        shutil.copy(self.program, self.here / "program")
        self.write("as-anybody", "#!/bin/sh\nexec setpriv --reuid=65534 --regid=65534 "
                   f'--clear-groups {self.here}/program "$@"\n')
        self.program = str(self.here / "as-anybody")
        subprocess.run(["chown", "-R", "65534:65534", self.here, *folders], check=True)

    def test_a_checkpoint_is_restored_while_other_programs_delete_their_files(self) -> None:
        self.need_virtual_time()
        self.describe(start=["sh", "-c", DIARIST])
        self.hand_over()
        # With a mount below it, /tmp can have no overlay, and each of its entries is mounted.
        self.write("with-mount", "#!/bin/sh\nexec unshare --mount sh -c "
                   f"""'mount -t tmpfs none "$0" && exec "$@"' {self.new_folder("/tmp")} """
                   f'{self.program} "$@"\n')
        self.program = str(self.here / "with-mount")
        self.variables["FAULTLINE_SAVE_AT"] = "1 2.5"
        is_done = threading.Event()

        def use_tmp() -> None:
            living: list[Any] = []
            while not is_done.wait(0.01):
                living = [*living[-10:], tempfile.NamedTemporaryFile(dir="/tmp")]

        other = threading.Thread(target=use_tmp)
        other.start()
        self.addCleanup(other.join)
        self.addCleanup(is_done.set)
        test = "test --target ./kv --env virtual --nemesis none --time-limit 3 --rate 2"
        self.assertIn("3 restored", self.run_program(test).stderr)


class Links(HostFiles):
    def test_a_target_may_be_reached_by_a_link_into_tmp(self) -> None:
        (self.here / "linked").symlink_to(self.new_folder("/tmp"))
        self.write("linked/kv/start.sh", "#!/bin/sh\necho up; exec sleep 999\n")
        self.describe("linked/kv", start=["{target}/start.sh"])
        self.run_program(f"{SHORT.replace('./kv', './linked/kv')} --env virtual")


class Repetition(HostFiles):
    def test_python_uses_the_caches_of_libraries_and_ignores_those_of_the_target(self) -> None:
        self.write("library/far.py", "WORD = 'source'\n")
        self.write("kv/near.py", "")
        self.write("kv/node.py", f"import sys, time\nsys.path.append('{self.here}/library')\n"
                   "import far, near\nprint(far.WORD, 'up', flush=True); time.sleep(999)\n")
        library = self.here / "library/far.py"
        subprocess.run([PYTHON, "-m", "py_compile", library], check=True)
        before = library.stat()
        library.write_text("WORD = 'unread'\n")  # Only the cache still has the old word.
        os.utime(library, ns=(before.st_atime_ns, before.st_mtime_ns))
        self.describe(start=[PYTHON, "{target}/node.py"])
        first = self.fingerprint_and_log(f"{SHORT} --env virtual")
        self.assertIn("source up", first[1])
        self.assertEqual(list(self.here.glob("kv/__pycache__")), [])
        (self.here / "kv/near.py").touch()
        subprocess.run([PYTHON, "-m", "py_compile", self.here / "kv/near.py"], check=True)
        self.assertEqual(self.fingerprint_and_log(f"{SHORT} --env virtual"), first)

    def test_python_leaves_no_cache_in_a_shared_folder(self) -> None:
        self.write("out/module.py", "")
        self.describe(shared=["../out"], start=[
            "sh", "-c", f"cd {{target}}/../out; {PYTHON} -c 'import module' && echo up; sleep 999"])
        self.run_program(f"{SHORT} --env virtual")
        self.assertEqual(os.listdir(self.here / "out"), ["module.py"])

    def test_addresses_have_nothing_that_differs_between_kernels(self) -> None:
        build = runpy.run_path(f"{Path(__file__).parent}/../kernels/layout_program.py")["build"]
        for name, flags in (("dynamic", []), ("static", ["-static-pie"])):
            build(self.here / "kv" / name, flags)
        self.describe(start=["sh", "-c", "cd {target}; ./dynamic; ./static; cat /proc/self/maps; "
                             "echo up; exec sleep 999"])
        log = self.fingerprint_and_log(f"{SHORT} --env virtual")[1]
        self.assertEqual(log.count("gaps 0 0, content 7\naddress frame 4096, rseq 0\n"), 2, log)
        self.assertEqual(log.count("address code 0x55"), 2, log)
        found = re.search(r"^(\w+)-\w+ ---p .*\n(?:.*\[vvar.*\n)+\w+-(\w+) .*\[vdso", log, re.M)
        assert found, log
        self.assertEqual(int(found[2], 16) - int(found[1], 16), 16 * 4096)

    def test_addresses_repeat_where_the_kernel_makes_them_random(self) -> None:
        self.write("docker", AS_IN_DOCKER.replace("PROGRAM", repr(self.program)))
        self.program = str(self.here / "docker")
        self.write("kv/node.py", ADDRESSES)
        self.describe(start=["sh", "-c", f"{PYTHON} {{target}}/node.py"])
        first = self.fingerprint_and_log(f"{SHORT} --env virtual")
        self.assertIn("/kv/node.py up", first[1])
        self.assertEqual(self.fingerprint_and_log(f"{SHORT} --env virtual"), first)


if __name__ == "__main__":
    main()

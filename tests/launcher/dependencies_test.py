"""Where ./faultline gets what a build needs, on a machine that has no compiler and no libraries.

PATH has only the basic tools, and stand-ins for package managers and build tools, which record
their arguments.
"""
import os
import pty
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLS = ("cat chmod cp date dirname env find flock grep head mkdir mkfifo mv readlink rm sed sort "
         "tail tr uname").split()
# As `create -y -p PREFIX ...`: it installs a cmake, and a ninja that makes its target.
CONDA = r"""mkdir -p "$4/conda-meta" "$4/bin"
cat >"$4/bin/cmake" <<'END'
#!/bin/sh
echo "cmake with $CXX and $CMAKE_PREFIX_PATH" >>"$CALLS"
END
cat >"$4/bin/ninja" <<'END'
#!/bin/sh
mkdir -p "$2/bin"
printf '#!/bin/sh\necho "program $* $PATH"\n' >"$2/bin/$5"
chmod +x "$2/bin/$5"
END
chmod +x "$4"/bin/*
"""


class Dependencies(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.here = Path(scratch.name).resolve()
        shutil.copy(ROOT / "faultline", self.here)
        shutil.copytree(ROOT / "packaging", self.here / "packaging")
        self.bin = self.here / "bin"
        self.bin.mkdir()
        for tool in TOOLS:
            (self.bin / tool).symlink_to(shutil.which(tool) or tool)
        self.fake("id", "echo 1000")
        self.fake("getconf", "echo glibc 2.34")

    def fake(self, name: str, script: str = "") -> None:
        (self.bin / name).write_text(f'#!/bin/sh\necho "{name} $*" >>"$CALLS"\n{script}\n')
        (self.bin / name).chmod(0o755)

    def calls(self, name: str) -> list[str]:
        lines = (self.here / "calls").read_text().splitlines()
        return [line for line in lines if line.startswith(name + " ")]

    def launch(self, arguments: str, code: int, typed: str | None = None) -> str:
        """Returns what it prints. With `typed` it runs on a terminal, where that is the input."""
        (self.here / "calls").touch()
        argv = [f"{self.here}/faultline", *arguments.split()]
        variables = {"PATH": str(self.bin), "CALLS": f"{self.here}/calls"}
        if typed is None:
            ended = subprocess.run(argv, env=variables, stdin=subprocess.DEVNULL, text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            self.assertEqual(ended.returncode, code, ended.stdout)
            return ended.stdout
        child, terminal = pty.fork()
        if child == 0:
            os.execve(argv[0], argv, variables)
        os.write(terminal, typed.encode())
        output = b""
        try:
            while more := os.read(terminal, 4096):
                output += more
        except OSError:  # The child has closed the terminal.
            pass
        os.close(terminal)
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), code, output)
        return output.decode()

    def test_help_neither_installs_nor_builds(self) -> None:
        self.fake("micromamba", CONDA)
        for arguments in ("", "--help", "test -h", "selftest --help", "package --help"):
            self.assertIn("./faultline selftest", self.launch(arguments, 0))
        self.assertFalse((self.here / "build").exists())
        self.launch(self.launch("--help", 0).split()[-1], 0)  # It ends with a command that builds.
        (self.here / "build/release/.built").unlink()
        self.assertTrue(self.launch("test --help", 0).startswith("program test --help"))

    def test_it_lists_what_is_missing_or_too_old(self) -> None:
        self.fake("c++", "echo 15")
        self.fake("cmake", "echo cmake version 4.10.0")
        output = self.launch("list", 254)
        self.assertIn("needs: g++ 16 or newer, GNU binutils, Ninja", output)
        self.assertIn("micromamba", output)

    def test_conda_forge_steps_in_for_apt_get(self) -> None:
        self.fake("sudo")
        self.fake("apt-get", "echo 'E: Unable to locate package' >&2; exit 100")
        self.fake("mamba", CONDA)
        self.launch("--no-install list", 254)
        self.assertEqual(self.calls("mamba") + self.calls("sudo"), [])
        output = self.launch("list", 0)
        prefix = self.here / "build/conda"
        self.assertRegex(self.calls("mamba")[0], f"-p {prefix} .*-c conda-forge gxx.* fmt.* d3")
        self.assertEqual(self.calls("cmake"), [f"cmake with {prefix}/bin/g++ and {prefix}"])
        self.assertEqual(output.splitlines()[-1], f"program list {self.bin}", "PATH is the user's")

    def test_conda_forge_supplies_only_the_tools_if_the_system_has_the_libraries(self) -> None:
        table = self.here / "packaging/dependencies.sh"
        table.write_text(re.sub(r"(?m)^program (?!compiler|cmake).*\n", "", table.read_text()))
        (self.bin / "ln").symlink_to(shutil.which("ln") or "ln")
        self.fake("mamba", CONDA)
        self.fake("ninja", 'exec "${0%/*}/../build/toolchain/cmake/bin/ninja" "$@"')
        self.fake("c++", "echo 12")
        output = self.launch("list", 0)
        self.assertEqual([call.split()[-1] for call in self.calls("mamba")],
                         ["gxx_impl_linux-64=16", "cmake=4.4"])
        self.assertEqual(self.calls("cmake"), ["cmake with  and "], "it has no prefix of conda's")
        self.assertIn("--sysroot=/ ", (self.here / "build/toolchain/bin/c++").read_text())
        self.assertEqual(output.splitlines()[-1], f"program list {self.bin}", "PATH is the user's")

    def test_a_tree_is_configured_anew_only_for_another_compiler(self) -> None:
        self.fake("mamba", CONDA.replace("cmake with $CXX and $CMAKE_PREFIX_PATH", "cmake $*"))
        self.launch("list", 0)
        compiler = self.here / "build/conda/bin/g++"
        compiler.write_text("#!/bin/sh\necho 16\n")
        compiler.chmod(0o755)
        for version in (16, 12):
            self.fake("earlier", f"echo {version}")
            (self.here / "build/release/CMakeCache.txt").write_text(
                f"CMAKE_HOME_DIRECTORY:INTERNAL={self.here}\n"
                f"CMAKE_CXX_COMPILER:FILEPATH={self.bin}/earlier\n")
            self.launch("list", 0)
            self.assertEqual("--fresh" in self.calls("cmake")[-1], version == 12)

    def test_an_old_c_library_is_refused_before_the_download(self) -> None:
        self.fake("conda", CONDA)
        self.fake("getconf", "echo glibc 2.31")
        self.assertIn("the archive runs here", self.launch("list", 254))
        self.assertEqual(self.calls("conda"), [])

    def test_on_a_terminal_it_asks_before_sudo(self) -> None:
        self.fake("sudo")
        self.fake("apt-get")
        for refusal in ("n\n", "\n"):
            self.assertIn("to install them, run: sudo apt-get", self.launch("list", 254, refusal))
        self.assertEqual(self.calls("sudo"), [])
        self.launch("list", 254, "y\n")  # The stand-in installs nothing.
        self.assertRegex(self.calls("sudo")[0], "apt-get .*install .*ninja-build")
        self.assertNotIn("[y/N]", self.launch("list", 254))
        self.assertEqual(len(self.calls("sudo")), 2)

    def test_selftest_installs_only_what_its_tier_needs(self) -> None:
        self.fake("sudo")
        self.fake("apt-get")
        self.fake("mktemp", f"echo {self.here}/results")
        self.fake("ctest")
        self.fake("mamba", CONDA.replace('bin/$5', 'bin/faultline'))
        self.launch("selftest", 0)
        log = self.here / "build/build.log"
        self.assertIn("program doctor --install /", log.read_text())
        self.assertNotIn("--target", log.read_text())
        self.assertIn("gtest", self.calls("mamba")[-1])
        self.assertNotRegex(" ".join(self.calls("sudo") + self.calls("mamba")),
                            "chromium|golang|clang|benchmark|cli11")
        (self.here / "calls").unlink()
        self.launch("selftest --all", 0)
        self.assertRegex(self.calls("sudo")[0], "apt-get .*install .*chromium .*golang-go")
        self.assertIn("benchmark", " ".join(self.calls("mamba")))
        self.assertIn("program doctor --install /", log.read_text())
        self.assertIn("--target consul", log.read_text())

    def test_a_system_is_installed_again_unless_only_its_trial_has_failed(self) -> None:
        for name in ("sudo", "apt-get", "ctest"):
            self.fake(name)
        self.fake("mktemp", f"echo {self.here}/results")
        # The stand-in for faultline fails the trial of Consul, and the installation of IPFS.
        ends = "\\ncase $* in *consul*) exit 2 ;; *ipfs*) exit 255 ;; esac"
        self.fake("mamba", CONDA.replace("bin/$5", "bin/faultline")
                  .replace('$PATH"\\n', f'$PATH"{ends}\\n'))
        installed = [re.findall(r"installing (bittorrent|consul|ipfs)",
                                self.launch("selftest --all", 0)) for _ in range(2)]
        self.assertEqual(installed, [["bittorrent", "consul", "ipfs"], ["ipfs"]])

    def test_it_does_not_remove_packages(self) -> None:
        self.fake("sudo")
        self.fake("apt-get", "echo 'Remv libboost1.74-dev [1.74]'")
        self.assertIn("would remove libboost1.74-dev", self.launch("list", 254))
        self.assertEqual(self.calls("sudo"), [])


if __name__ == "__main__":
    unittest.main()

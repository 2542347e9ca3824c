"""Tests .ci/lint with the real linters, in small git repositories."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CHECK = "readability-implicit-bool-conversion"
FINDING = "bool is_set(int number) {\n  return number;\n}\n"
CLEAN = "".join(f"int answer_{i}() {{\n  return {i};\n}}\n" for i in range(10))


class LintTest(unittest.TestCase):
    def setUp(self) -> None:
        for linter in ("clang-format-22", "clang-tidy-22"):
            if shutil.which(linter) is None:
                self.skipTest(f"{linter} is not installed")
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.scratch = Path(scratch.name)
        self.root = self.scratch / "project"
        for name in (".ci/lint", ".clang-format", ".clang-tidy", ".gitignore"):
            self.write(name, (ROOT / name).read_text())
        self.write("faultline", "#!/bin/sh\n")
        (self.root / "faultline").chmod(0o755)
        self.write("build/release/compile_commands.json", "c++ -DANY ")
        self.write("harness/old.cpp", CLEAN + FINDING + "int  badly_formatted();\n")
        self.git("init", "-q")
        self.base = self.commit()
        self.write(".ci/linted", self.base + "\n")
        self.commit()

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def read(self, name: str) -> str:
        return (self.root / name).read_text()

    def git(self, *arguments: str) -> str:
        command = ["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *arguments]
        return subprocess.check_output(command, cwd=self.root, text=True).strip()

    def commit(self) -> str:
        self.git("add", "--all")
        self.git("commit", "-q", "--allow-empty", "-m", "test")
        return self.git("rev-parse", "HEAD")

    def lint(self, code: int, *arguments: str, **environment: str) -> str:
        """Asserts the exit code, and returns the output."""
        ended = subprocess.run(["bash", self.root / ".ci/lint", *arguments], text=True,
                               env=os.environ | environment, stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT)
        self.assertEqual(ended.returncode, code, ended.stdout)
        return ended.stdout

    def path_with_clang_tidy(self, script: str) -> str:
        """Returns a PATH in which a script stands in for clang-tidy."""
        program = self.scratch / "clang-tidy-22"
        program.write_text("#!/bin/sh\n" + script)
        program.chmod(0o755)
        return f"{self.scratch}:{os.environ['PATH']}"

    def test_a_finding_is_found_thirty_commits_later_and_in_a_shallow_clone(self) -> None:
        self.write("harness/new.cpp", FINDING)
        for _ in range(31):
            self.commit()
        self.assertIn(CHECK, self.lint(1))
        self.git("clone", "-q", "--depth=1", self.root.as_uri(), "../shallow")
        self.root = self.scratch / "shallow"
        self.write("build/release/compile_commands.json", "c++ -DANY ")
        self.assertIn(CHECK, self.lint(1))

    def test_the_quick_linters_need_no_build_and_only_new_lines_are_fixed(self) -> None:
        self.write("faultline", "#!/bin/sh\nexit 1\n")
        old = self.read("harness/old.cpp")
        self.write("harness/old.cpp", "int  first();\n" + old)
        self.assertIn("run: ./faultline lint --fix", self.lint(1, "--quick"))
        self.lint(0, "--fix")
        self.assertEqual(self.read("harness/old.cpp"), "int first();\n" + old)
        self.lint(0, "--quick")
        self.assertIn("clang-tidy needs a build", self.lint(1))
        self.assertIn("usage", self.lint(1, "--quick", "--record"))

    def test_an_unknown_base_fails(self) -> None:
        self.write(".ci/linted", "1" * 40)
        self.assertIn("nothing is linted", self.lint(1))

    def test_uncommitted_changes_count_and_stay_unstaged(self) -> None:
        self.write("harness/old.cpp", "int  first();\n" + self.read("harness/old.cpp"))
        self.write("harness/included by nobody.hpp", "inline " + FINDING)
        status = self.git("status", "--short")
        output = self.lint(1)
        self.assertIn("+int first();", output)
        self.assertRegex(output, f"included by nobody.hpp:2:.*{CHECK}")
        self.assertEqual(self.git("status", "--short"), status)

    def test_only_the_new_lines_of_a_renamed_file_count(self) -> None:
        self.git("mv", "harness/old.cpp", "harness/moved.cpp")
        old = self.read("harness/moved.cpp")
        self.write("harness/moved.cpp", "int first();\n" + old)
        self.lint(0)
        self.write("harness/moved.cpp", FINDING.replace("is_set", "is_new") + old)
        output = self.lint(1)
        self.assertRegex(output, f"moved.cpp:2:.*{CHECK}")
        self.assertEqual(output.count(CHECK), 1)

    def test_files_whose_names_collide_are_linted_apart(self) -> None:
        self.write("harness/a.cpp", FINDING)
        self.write("tests/harness/a.cpp", "\n".join(["// A comment."] * 5) + "\n" + FINDING)
        self.write("tests/harness/b.cpp", FINDING)
        self.assertEqual(self.lint(1).count(CHECK), 3)

    def test_a_file_that_does_not_compile_hides_no_finding_of_another(self) -> None:
        self.write("harness/a.cpp", "unknown first();\n")
        self.write("harness/b.cpp", FINDING)
        output = self.lint(1)
        self.assertIn("cannot compile harness/a.cpp", output)
        self.assertRegex(output, f"b.cpp:.*{CHECK}")

    def test_a_clean_file_is_linted_again_only_if_it_has_changed(self) -> None:
        self.write("harness/new.cpp", "int first();\n")
        self.lint(0)
        self.lint(0, PATH=self.path_with_clang_tidy("exit 1"))
        self.write("harness/new.cpp", FINDING)
        for _ in range(2):
            self.assertIn(CHECK, self.lint(1))

    def test_new_includes_need_no_clang_tidy(self) -> None:
        self.write("harness/old.cpp", "#include <cstddef>\n\n" + self.read("harness/old.cpp"))
        self.lint(0, PATH=self.path_with_clang_tidy("exit 1"))

    def test_a_file_that_clang_tidy_did_not_finish_fails(self) -> None:
        self.write("harness/new.cpp", "int first();\n")
        for seconds in ("0", "2"):
            output = self.lint(1, FAULTLINE_TIDY_SECONDS=seconds,
                               PATH=self.path_with_clang_tidy("exec sleep 600"))
            self.assertIn("no time left for harness/new.cpp", output)
        output = self.lint(1, PATH=self.path_with_clang_tidy("exit 139"))
        self.assertIn("ended with 139 on harness/new.cpp", output)
        self.write("harness/new.cpp", "unknown first();\n")
        self.assertIn("cannot compile harness/new.cpp", self.lint(1))

    def test_a_missing_linter_fails(self) -> None:
        self.write("tool.py", "")
        self.write("tool.js", "")
        self.write("tool", "#!/bin/sh\n")
        for name in "awk bash cat cp cut dirname git grep head mktemp rm sort wc".split():
            (self.scratch / name).symlink_to(shutil.which(name) or name)
        output = self.lint(1, PATH=str(self.scratch))
        for linter in ("flake8", "mypy", "node", "shellcheck"):
            self.assertIn(f"{linter} is not installed", output)

    def test_only_a_complete_and_clean_lint_moves_the_record(self) -> None:
        self.write("harness/new.cpp", FINDING)
        with_finding = self.commit()
        self.assertIn(CHECK, self.lint(1, "--record"))
        self.lint(0, with_finding)
        self.assertIn("takes no other", self.lint(1, "--record", with_finding))
        self.write("harness/new.cpp", "int first();\n")
        self.assertIn("commit your changes first", self.lint(1, "--record"))
        clean = self.commit()
        self.lint(1, "--record", FAULTLINE_TIDY_SECONDS="0")
        self.lint(0)
        self.assertEqual(self.read(".ci/linted"), self.base + "\n")
        self.lint(0, "--record")
        self.assertEqual(self.read(".ci/linted"), clean + "\n")

"""Tests cmake/compiler_cache.cmake with the real ccache, on clones of a small project that has a
unity file and a precompiled header, as ours has."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FILES = {
    "CMakeLists.txt": """
        cmake_minimum_required(VERSION 4.4)
        project(small CXX)
        include(cmake/huge_pages.cmake)
        include(cmake/compiler_cache.cmake)
        add_executable(small code/main.cpp)
        target_include_directories(small PRIVATE ${PROJECT_SOURCE_DIR})
        target_precompile_headers(small PRIVATE <cstdio>)
        set_target_properties(small PROPERTIES UNITY_BUILD ON)""",
    "code/word.hpp": "const char* word = __FILE__;\n",
    "code/main.cpp": '#include "code/word.hpp"\nint main() { printf("%s %s", __FILE__, word); }\n'}
PRINTED = "code/main.cpp code/word.hpp"


class CompilerCacheTest(unittest.TestCase):
    def setUp(self):
        if not shutil.which("ccache"):
            self.skipTest("ccache is not installed")
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.here = Path(scratch.name).resolve()
        compiler = self.here / "c++"  # Its name does not tell ccache which compiler it is.
        compiler.write_text('#!/bin/sh\nexec g++ "$@"\n')
        compiler.chmod(0o755)
        self.variables = {"PATH": os.environ["PATH"], "CXX": str(compiler),
                          "CCACHE_DIR": f"{self.here}/cache"}

    def output_of(self, *command):
        return subprocess.check_output(command, env=self.variables, text=True)

    def clone(self, name):
        root = self.here / name
        shutil.copytree(ROOT / "cmake", root / "cmake")
        (root / "code").mkdir()
        for file, text in FILES.items():
            (root / file).write_text(text)
        self.output_of("cmake", "-GNinja", "-S", root, "-B", root / "build/release")
        return root

    def build_and_run(self, root):
        self.output_of("ninja", "-C", root / "build/release")
        return self.output_of(root / "build/release/small")

    def hits(self):
        counts = dict(map(str.split, self.output_of("ccache", "--print-stats").splitlines()))
        return int(counts["direct_cache_hit"]) + int(counts["preprocessed_cache_hit"])

    def test_another_clone_compiles_nothing_but_sees_its_own_edits(self):
        self.assertEqual(self.build_and_run(self.clone("first")), PRINTED)
        self.assertEqual(self.hits(), 0)
        second = self.clone("somewhere/else")
        self.assertEqual(self.build_and_run(second), PRINTED)
        self.assertEqual(self.hits(), 2)
        (second / "code/main.cpp").write_text(FILES["code/main.cpp"].replace("__FILE__", '"new"'))
        self.assertEqual(self.build_and_run(second), "new code/word.hpp")
        (second / "code/word.hpp").write_text('const char* word = "word";\n')
        self.assertEqual(self.build_and_run(second), "new word")

    def test_clones_with_blanks_in_their_paths_see_their_own_edits(self):
        self.build_and_run(self.clone("my first"))
        second = self.clone("my second")
        self.assertEqual(self.build_and_run(second), PRINTED)
        (second / "code/main.cpp").write_text('int main() { printf("new"); }\n')
        self.assertEqual(self.build_and_run(second), "new")

    def test_a_cache_that_cannot_be_written_does_not_stop_the_build(self):
        (self.here / "cache").touch()
        self.assertEqual(self.build_and_run(self.clone("first")), PRINTED)

"""Tests --coverage on real programs, against gcov and Go's own coverage.

usage: code_coverage_test.py [TEST] PROGRAM
"""
import json
import re
import subprocess
from pathlib import Path

from scratch_target import ScratchTarget, main

PROGRAM = r"""#include <stdio.h>
#include <stdlib.h>
int twice(int x) {
  return 2 * x;
}
int never(int x) {
  puts("never");
  return x;
}
int main(int argc, char** argv) {
  int sum = 0;
  for (int i = 0; i < 3; ++i)
    sum += twice(i);
  if (argc > 5)
    sum = never(sum);
  switch (sum) {
    case 6:
      puts("six");
      break;
    default:
      puts(argv[0]);
  }
  return 0;
}
"""
GO_PROGRAM = """package main

import "os"

func small(x int) int {
    return x + 1
}

func unused(x int) int {
    return x * 7
}

func main() {
    sum := 0
    for range os.Args {
        sum = small(sum)
    }
    if sum > 5 {
        println(unused(sum))
    }
    println(sum)
}
"""
# The marks say which lines run.
OPTIMISED = """package main

import "os"

func isLong(words []string) bool { // yes
    return len(words[0]) > 500 // yes
}

//go:noinline
func atMost(count, most int) int {
    if count > most { // yes
        count = most - 1 // no, but it is computed in any case
    }
    return count
}

func main() {
    println(atMost(len(os.Args), 9)) // yes
    for i := 1; i < len(os.Args); i++ { // yes
        println(i) // no
    }
    if isLong(os.Args) { // yes
        println(check(os.Args)) // no
    }
}

var check = isLong
"""
# Each line that follows the change of the mask has a breakpoint.
SIGNALS = r"""#include <signal.h>
#include <stdio.h>
#include <unistd.h>
static void handle(int signal) { _exit(signal == SIGILL ? 0 : 3); }
int main(void) {
  sigset_t mask, now;
  struct sigaction action;
  signal(SIGILL, handle);
  sigemptyset(&mask);
  sigaddset(&mask, SIGILL);
  sigprocmask(SIG_BLOCK, &mask, NULL);
  sigaction(SIGILL, NULL, &action);
  sigprocmask(SIG_UNBLOCK, &mask, &now);
  if (action.sa_handler != handle || !sigismember(&now, SIGILL)) return 4;
  __builtin_trap();
}
"""
RACE = r"""#include <pthread.h>
#include <stdio.h>
#include <time.h>
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static void* work(void* name) {
  for (int i = 0; i < 20; ++i) {
    struct timespec now;
    pthread_mutex_lock(&lock);
    clock_gettime(CLOCK_MONOTONIC, &now);
    pthread_mutex_unlock(&lock);
    printf("%s %ld\n", (char*)name, now.tv_nsec);
  }
  return NULL;
}
int main(void) {
  pthread_t one, other;
  pthread_create(&one, NULL, work, "a");
  pthread_create(&other, NULL, work, "b");
  pthread_join(one, NULL);
  return pthread_join(other, NULL);
}
"""
# Only a node that has been killed finds the file.
NODE = r"""#include <stdio.h>
#include <unistd.h>
void recover(void) {
  puts("recovering");
}
void repair(void) {
  puts("repairing");
}
int main(int argc, char** argv) {
  if (access("started", F_OK) == 0) recover();
  if (argc > 1) repair();
  fclose(fopen("started", "w"));
  sync();
  fputs("up\n", stderr);
  for (;;) pause();
}
"""


class CodeCoverage(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()

    def shell(self, command):
        return subprocess.run(command, shell=True, cwd=self.here, check=True, text=True,
                              capture_output=True).stdout

    def build(self, source, flags="-g"):
        self.write("app.c", source)
        self.shell(f"gcc {flags} -pthread -o app app.c")

    def counts(self, kind="DA"):
        """Returns the counts of the lines, or with FNDA those of the functions."""
        pairs = re.findall(rf"^{kind}:(.*),(.*)", (self.here / "out.info").read_text(), re.M)
        return {int(a): int(b) for a, b in pairs} if kind == "DA" else {b: int(a) for a, b in pairs}

    def test_c_agrees_with_gcov(self):
        self.build(PROGRAM, "--coverage")
        listing = self.shell("./app && gcov -t app.c")
        expected = {int(line): int(count != "#####")
                    for count, line in re.findall(r"^ *([\d#]+)\*?: *(\d+):", listing, re.M)}
        del expected[17], expected[20]  # A label has no instruction of its own.
        self.build(PROGRAM)
        ended = self.run_program("run --coverage out.info -- ./app")
        self.assertEqual(ended.stdout, "six\n")
        self.assertEqual({line: self.counts().get(line) for line in expected}, expected)
        self.assertEqual(self.counts("FNDA"), {"twice": 1, "never": 0, "main": 1})
        self.assertIn(f"SF:{self.here.resolve()}/app.c\n", (self.here / "out.info").read_text())
        self.assertIn("largest functions that never ran: never", ended.stderr)

    def test_a_lambda_is_a_function(self):
        self.write("app.cpp", "int main(int argc, char**) {\n  auto once = [] { return 0; };\n"
                   "  auto never = [] { return 1; };\n  return argc > 1 ? never() : once();\n}\n")
        self.shell("g++ -g -o app app.cpp")
        self.run_program("run --coverage out.info -- ./app")
        self.assertEqual(self.counts("FNDA"), {"main": 1, "lambda@2": 1, "lambda@3": 0})

    def test_a_stripped_go_program_has_its_inlined_functions_and_no_runtime(self):
        self.write("main.go", GO_PROGRAM)
        self.write("go.mod", "module example.com/app\n")
        self.shell("go build -trimpath -ldflags='-s -w' -o app")
        self.run_program("run --coverage out.info -- ./app")
        self.assertEqual(self.counts("FNDA"), {"main.main": 1, "main.small": 1, "main.unused": 0})
        self.assertEqual([self.counts()[line] for line in (6, 10, 19, 21)], [1, 0, 0, 1])
        self.assertEqual(re.findall("SF:(.*)", (self.here / "out.info").read_text()),
                         [f"{self.here.resolve()}/main.go"])

    def test_no_line_of_an_optimised_go_program_is_wrong(self):
        self.write("server/main.go", OPTIMISED)
        self.write("server/go.mod", "module database\n")
        self.shell("cd server && go build -trimpath -o ../app")
        self.run_program("run --coverage out.info -- ./app")
        self.assertIn(f"SF:{self.here.resolve()}/server/main.go",
                      (self.here / "out.info").read_text())
        allowed = {"yes": [1], "no": [0], "no, but it is computed in any case": [0, None]}
        for number, line in enumerate(OPTIMISED.splitlines(), 1):
            if "//" in line.lstrip("/"):
                self.assertIn(self.counts().get(number), allowed[line.split("// ")[1]], line)
        self.assertLessEqual(set(map(int, re.findall(
            r"^FN:(\d+)", (self.here / "out.info").read_text(), re.M))), set(self.counts()))

    def test_split_dwarf_and_a_debug_link_without_a_build_id_have_lines(self):
        self.build(PROGRAM, "-g -gsplit-dwarf")
        self.run_program("run --coverage out.info -- ./app")
        self.assertEqual([self.counts()[line] for line in (4, 7)], [1, 0])
        self.build(PROGRAM, "-g -Wl,--build-id=none")
        self.shell("objcopy --only-keep-debug app app.debug && strip app && "
                   "objcopy --add-gnu-debuglink=app.debug app")
        self.run_program("run --coverage out.info -- ./app")
        self.assertEqual([self.counts()[line] for line in (4, 7)], [1, 0])
        self.shell("echo >>app.debug")
        self.run_program("run --coverage out.info -- ./app")
        self.assertEqual(self.counts(), {})

    def test_a_change_in_a_submodule_and_a_dropped_function_are_named(self):
        commit = "git init -q && git add . && git -c user.name=a -c user.email=a@b commit -qm a"
        self.write("inner/node.c", NODE.replace('ing")', '")'))
        self.shell(f"(cd inner && {commit}) && {commit}")
        self.write("inner/node.c", NODE + 'void spare(void) {\n  puts("spare");\n}\n')
        self.describe_node()
        self.shell("gcc -g -ffunction-sections -Wl,--gc-sections -o app inner/node.c")
        said = self.run_program("test restart.yaml --target ./kv --changed-since HEAD").stdout
        self.assertIn("never ran: inner/node.c:7\n", said)
        self.assertIn("never called, or optimised away: inner/node.c:17-19\n", said)

    def test_a_separate_debug_file_counts_and_a_program_without_lines_is_named(self):
        self.build(PROGRAM, "-g -Wl,--build-id")
        self.shell("objcopy --only-keep-debug app app.debug && strip app && "
                   "objcopy --add-gnu-debuglink=app.debug app")
        self.run_program("run --coverage out.info -- ./app")
        self.assertEqual(self.counts("FNDA"), {"twice": 1, "never": 0, "main": 1})
        (self.here / "app.debug").unlink()
        ended = self.run_program("run --coverage out.info -- ./app")
        self.assertIn("app has no line table", ended.stderr)
        self.assertEqual((self.here / "out.info").read_text(), "")

    def test_an_interpreter_is_not_measured(self):
        ended = self.run_program("run --coverage out.info -- python3 -c pass")
        self.assertIn("runs Python", ended.stderr)
        self.assertEqual((self.here / "out.info").read_text(), "")

    def test_the_shell_that_starts_an_interpreter_is_not_named(self):
        self.write("shim.sh", "#!/bin/sh\nbasename x\npython3 -c pass\n")
        ended = self.run_program("run --coverage out.info -- sh shim.sh")
        self.assertIn("runs Python", ended.stderr)
        self.assertNotIn("line table", ended.stderr)

    def test_a_blocked_sigill_keeps_its_handler(self):
        self.build(SIGNALS)
        self.run_program("run --coverage out.info -- ./app")
        self.assertEqual(self.counts()[12], 1)

    def test_holds_and_switches_are_the_same_with_all_some_and_no_breakpoints(self):
        self.build(RACE)
        self.write("both.sh", "#!/bin/sh\n./app\n./app\n")
        outputs = set()
        for seed in range(1, 13):
            plain = self.run_program(f"run --seed {seed} -- ./both.sh").stdout
            measured = self.run_program(f"run --seed {seed} --coverage out.info -- ./both.sh")
            self.assertEqual(measured.stdout, plain, seed)
            outputs.add(plain)
        self.assertGreater(len(outputs), 6)

    def describe_node(self):
        self.build(NODE)
        self.describe(start=[f"{self.here}/app"], env="virtual")
        self.write("restart.yaml", "steps: [writes: 2, restart: all, writes: 2]")

    def test_a_campaign_adds_up_kills_resumptions_and_shards(self):
        self.describe_node()
        search = "campaign restart.yaml --target ./kv --seeds 1-4 --coverage out.info"
        self.run_program(search + " --shard 0/2 --dir a")
        wanted = {"recover": 1, "repair": 0, "main": 1}
        self.assertEqual(self.counts("FNDA"), wanted)
        self.run_program(search + " --shard 0/2 --dir a")
        self.assertEqual(self.counts("FNDA"), wanted)
        self.run_program(search + " --shard 1/2 --dir b")
        (self.here / "out.info").unlink()
        ended = self.run_program("campaign merge a b --coverage out.info --html all.html")
        self.assertEqual(self.counts("FNDA"), wanted)
        self.assertIn("next: add the call, setting or fault that leads to repair", ended.stdout)
        page = (self.here / "all.html").read_text()
        code = json.loads(re.search('id="run">(.*?)</script>', page, re.S)[1])["code"]
        self.assertEqual(code["files"][0]["source"], NODE)
        self.assertRegex(code["runs"][1][0], r"^seed \d$")

    def test_a_command_beside_a_node_runs_unharmed_and_does_not_count(self):
        self.build(NODE.replace("repair();", "{ repair(); return 0; }"))
        self.describe(start=[f"{self.here}/app"], env="virtual",
                      faults={"repair": {"inject": [f"{self.here}/app", "now"]}})
        self.write("repair.yaml", "steps: [writes: 1, fault: {name: repair, nodes: n1}, writes: 1]")
        self.run_program("test repair.yaml --target ./kv --coverage out.info")
        self.assertEqual(self.counts("FNDA"), {"recover": 0, "repair": 0, "main": 1})

    def test_a_campaign_says_that_it_was_begun_without_coverage(self):
        self.describe_node()
        search = "campaign restart.yaml --target ./kv --seeds 1-2 --dir c"
        self.run_program(search)
        self.assertIn("from before the campaign was resumed do not count",
                      self.run_program(search + " --coverage out.info").stdout)

    def test_a_change_lists_its_lines_that_never_ran(self):
        self.write("app.c", NODE.replace('ing")', '")'))
        self.shell("git init -q && git add app.c && "
                   "git -c user.name=a -c user.email=a@example.com commit -qm first")
        self.describe_node()
        ended = self.run_program(
            "test restart.yaml --target ./kv --changed-since HEAD --summary summary.md")
        self.assertIn("changed since HEAD: 2 lines with code, of which 1 ran", ended.stdout)
        self.assertIn("never ran: app.c:7\n", ended.stdout)
        self.assertIn("never ran", Path(self.here, "summary.md").read_text())

    def test_wrong_options_are_refused_before_a_run(self):
        for options, words in (("--coverage out.info", "only in --env virtual"),
                               ("--coverage no/such/folder", "--coverage no/such/folder"),
                               ("--changed-since nothing", "git does not know it"),
                               ("--coverage-paths src", "it needs --coverage")):
            for command in ("test", "test all", "campaign"):
                self.assertIn(words, self.run_program(f"{command} {options}", 254).stderr)
        self.assertFalse((self.here / "results").exists())


if __name__ == "__main__":
    main()

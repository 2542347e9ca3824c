"""Tests switches between threads, sanitized programs, and the time that work takes.

usage: threads_test.py [TEST] PROGRAM
"""
import json
import shutil
import subprocess
from typing import Any

from scratch_target import ScratchTarget, main

PRELUDE = """#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
#define LOCKED(what) (pthread_mutex_lock(&lock), what, pthread_mutex_unlock(&lock))
#define START(f) ({ pthread_t t; pthread_create(&t, 0, (void* (*)(void*))f, 0); t; })
#line 1
"""
# It fails only if the two threads take turns in the middle of their loops.
TURNS = """int left, right;
void climb(void) { for (int i = 0; i < 6; ++i) LOCKED(++left); }
void follow(void) { for (int i = 0; i < 6; ++i) LOCKED(right += left == right + 3); }
int main(void) { pthread_t t = START(climb); follow(); pthread_join(t, 0); return right > 1; }
"""
STORES = """volatile int low, high;
void widen(void) { low = 5;
                   high = 9; }
void check(void) { int seen = low; assert(seen <= high); }
int main(void) { for (int i = 0; i < 12; ++i) START(widen); pthread_join(START(check), 0); }
"""
# Each thread passes 200 places that do not matter before it comes to the race.
LATE_RACE = """volatile int noise, count;
#define TEN(what) what; what; what; what; what; what; what; what; what; what
void add(void) { TEN(TEN((noise = 1, noise = 2))); count = count + 1; }
int main(void) {
  pthread_t one = START(add), other = START(add);
  pthread_join(one, 0), pthread_join(other, 0);
  return count != 2;
}
"""
IN_RUST = """use std::sync::atomic::{AtomicU32, Ordering::SeqCst};
static COUNT: AtomicU32 = AtomicU32::new(0);
#[test] fn adds() {
    let start = |_| std::thread::spawn(|| COUNT.store(COUNT.load(SeqCst) + 1, SeqCst));
    for thread in [1, 2].map(start) { thread.join().unwrap() }
    assert_eq!(COUNT.load(SeqCst), 2)
}
"""
# The other thread fails if it runs after the last instruction of the program's own code.
EXIT = """#include <string.h>
char state[8] = "open";
void use(void) { assert(state[0] == 'o'); }
int main(void) { START(use); memset(state, 0, getpid() > 0); _exit(0); }
"""
SIGNALS = """#include <setjmp.h>
sigjmp_buf back;
int count, *volatile nowhere;
void recover(int number) { siglongjmp(back, 1); }
void add(void) { for (int i = 0; i < 9; ++i) LOCKED(++count); }
int main(void) {
  signal(SIGSEGV, recover), signal(SIGILL, recover), signal(SIGTRAP, recover);
  pthread_t t = START(add);
  if (!sigsetjmp(back, 1)) return *nowhere;
  if (!sigsetjmp(back, 1)) LOCKED(0), __builtin_trap();
  if (!sigsetjmp(back, 1)) { LOCKED(0); __asm__("int3"); return 2; }
  add(), pthread_join(t, 0);
  return count != 18;
}
"""
SANITIZED = """int unguarded;
void keep(void) { void* volatile kept = malloc(7); ++unguarded; pause(); }
void lose(void) { for (int i = 0; i < 9; ++i) *(char*)malloc(3) = 0; }
int main(int count, char** words) {
  pthread_detach(START(keep)), sleep(1);
  if (count > 1) lose(), ++unguarded;
}
"""
IN_GO = """package main
import ("os"; "sync/atomic")
var count atomic.Int32
func add(done chan bool) { count.Store(count.Load() + 1); done <- true }
func main() {
    done := make(chan bool)
    go add(done); go add(done); <-done; <-done
    os.Exit(int(2 - count.Load()))
}
"""
# It makes 30,000 calls with so much work between them, and returns whether 0.2 s have passed.
WORK = """int main(int count, char** words) {
  struct timespec now;
  for (int round = 0, steps = atoi(words[1]); round < 30000; ++round) {
    for (volatile int i = 0; i < steps && round > 19000; ++i) continue;
    close(-1);
  }
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
  return now.tv_sec > 0 || now.tv_nsec > 200000000;
}
"""


class Threads(ScratchTarget):
    def setUp(self) -> None:
        super().setUp()
        self.need_virtual_time()

    def compile(self, source: str, *options: str) -> None:
        self.write("it.c", PRELUDE + source)
        subprocess.run(["cc", "-w", "-g", "-pthread", *options, "it.c", "-o", "it"],
                       cwd=self.here, check=True)

    def holds(self, name: str = "results/latest/history.jsonl") -> list[Any]:
        ops = [json.loads(line) for line in (self.here / name).read_text().splitlines()
               if line.startswith("[")]
        return [op[5] for op in ops
                if op[2:4] in (["info", "thread-held"], ["invoke", "hold-thread"])]

    def search(self) -> str:
        self.run_program("run -- ./it")
        return self.run_program("run --test-count 500 --fail-fast -- ./it", 1).stdout

    def needed_holds(self) -> list[Any]:
        self.search()
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)
        self.run_program("shrink --output small.jsonl", 1)
        self.run_program("test --schedule small.jsonl", 1)
        return self.holds("small.jsonl")


class Switches(Threads):
    def test_threads_take_turns_at_later_visits(self) -> None:
        self.compile(TURNS)
        holds = self.needed_holds()
        self.assertTrue([hold for hold in holds if "`climb` (it.c:2)" in hold[5] and hold[6] > 1],
                        holds)

    def test_a_schedule_of_the_recorded_switches_gives_the_same_run(self) -> None:
        self.compile(TURNS.replace("return right > 1", "return 1 + right"))
        switches = 0
        for seed in range(2, 18):
            self.run_program(f"run --seed {seed} --json -- ./it", 1)
            recorded = self.holds()
            switches += sum(len(hold) == 7 for hold in recorded)
            plan = json.loads((self.here / "results/latest/test.json").read_text())
            kept = ("target", "environment", "workload", "nemeses", "settings", "seed", "nodes")
            lines = [{"faultline": "schedule"} | {name: plan[name] for name in kept},
                     *([0, "nemesis", "invoke", "hold-thread", None, hold] for hold in recorded),
                     [0, 0, "invoke", "run-command"]]
            self.write("all.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
            self.run_program("test --schedule all.jsonl", 1)
            self.assertEqual(self.holds()[len(recorded):], recorded)
        self.assertGreater(switches, 10)

    def test_many_threads_wait_between_two_plain_stores(self) -> None:
        self.compile(STORES)
        self.assertIn(("widen access 2", "`widen` (it.c:3)"),
                      [(hold[0], hold[5]) for hold in self.needed_holds()])

    def test_like_threads_reach_a_late_race_together(self) -> None:
        self.compile(LATE_RACE)
        summary = json.loads(self.run_program("run --test-count 100 --json -- ./it", 1).stdout)
        self.assertGreaterEqual(summary["failed"], 4)

    def test_holds_in_rust_name_the_test_and_not_its_runner(self) -> None:
        if not shutil.which("rustc"):
            self.skipTest("rustc is not installed")
        self.write("it.rs", IN_RUST)
        subprocess.run(["rustc", "-g", "--test", "it.rs"], cwd=self.here, check=True)
        # Some seeds fail by a plain switch of threads, with no hold in the test.
        summary = json.loads(self.run_program("run --test-count 100 --json -- ./it", 1).stdout)
        search = "run --seed {} --test-count 2 --fail-fast -- ./it"
        said = "".join(self.run_program(search.format(seed), 1).stdout
                       for seed in summary["groups"][0]["seeds"])
        self.assertIn("`it::adds", said)
        self.assertNotRegex(said, "`test::|run-command via")

    def test_a_thread_may_start_while_its_program_exits(self) -> None:
        self.compile(EXIT, "-s")
        self.run_program("run --test-count 60 -- ./it", 1)
        self.assertIn("program exit", [hold[0] for hold in self.holds()])

    def test_a_correct_program_gets_the_signals_of_its_watched_instructions(self) -> None:
        self.compile(SIGNALS)
        self.run_program("run --test-count 40 -- ./it")

    def test_a_node_has_switches_too_and_they_survive_checkpoints(self) -> None:
        self.compile(STORES.split("int main")[0] + """int main(void) {
            for (write(1, "up\\n", 3);; low = high = 0, usleep(5000)) {
              pthread_t t = START(widen); check(); pthread_join(t, 0);
            } }""")
        self.describe(start=[str(self.here / "it")])
        self.variables["FAULTLINE_SAVE_AT"] = "0.005 0.01 0.05"
        self.run_program("test --target kv --env virtual --nemesis hold --switches 100 "
                         "--time-limit 30", 1)
        self.assertIn("widen access 2", [hold[0] for hold in self.holds()])
        del self.variables["FAULTLINE_SAVE_AT"]
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)

    def test_a_program_without_places_gets_a_note(self) -> None:
        self.compile("int main(void) { pthread_join(START(getpid), 0); }")
        self.assertNotIn("no place", self.run_program("run --test-count 9 -- ./it").stderr)
        with open(self.here / "it", "r+b") as program:
            program.seek(60)  # The header has the number of sections here.
            program.write(bytes(4))
        said = self.run_program("run --test-count 9 -- ./it").stderr
        self.assertEqual(said.count("no place was found in the code of it"), 1)


class Sanitizers(Threads):
    def test_a_leak_is_reported_but_not_what_another_thread_keeps(self) -> None:
        self.compile(SANITIZED, "-fsanitize=address")
        self.run_program("run --time-limit 9 --test-count 9 -- ./it")
        self.assertRegex(self.run_program("run --time-limit 9 -- ./it bad", 1).stderr,
                         r"(?s)detected memory leaks.* in lose ")

    def test_a_data_race_is_reported(self) -> None:
        self.compile(SANITIZED, "-fsanitize=thread")
        self.run_program("run --test-count 9 -- ./it")
        self.assertIn("data race", self.run_program("run -- ./it bad", 66).stderr)

    def test_a_report_is_not_blamed_on_a_missed_timer(self) -> None:
        self.compile(SANITIZED.replace("if (count > 1)", """ualarm(2000, 0);
            for (volatile unsigned i = 0, x = 1; i < 200000000; ++i) x = x * x + i;
            ualarm(0, 0); if (count == 1) return 1; else"""), "-fsanitize=address")
        self.assertIn("a timer was due", self.run_program("run -- ./it", 1).stderr)
        self.assertNotIn("a timer", self.run_program("run -- ./it bad", 1).stderr)

    def test_nodes_get_the_options_of_sanitizers(self) -> None:
        self.variables |= {"ASAN_OPTIONS": "detect_leaks=0", "UBSAN_OPTIONS": "halt_on_error=1"}
        self.describe(start=["sh", "-c", "echo $ASAN_OPTIONS $UBSAN_OPTIONS up; exec sleep 999"])
        self.run_program("test --target kv --env virtual --nemesis none --time-limit 1")
        self.assertIn("detect_leaks=0 halt_on_error=1 up",
                      (self.here / "results/latest/n1.log").read_text())

    def test_go_has_places_with_its_race_detector(self) -> None:
        if not shutil.which("go"):
            self.skipTest("go is not installed")
        self.write("it.go", IN_GO)
        subprocess.run(["go", "build", "-race", "it.go"], cwd=self.here, check=True)
        self.search()
        self.assertIn("`main.add` (it.go:4)", str(self.holds()))
        self.assertNotIn("__tsan", str(self.holds()))


class Work(Threads):
    def test_only_real_work_takes_time_and_not_in_runs_of_earlier_versions(self) -> None:
        self.compile(WORK)
        self.run_program("run -- ./it 10")
        self.run_program("run -- ./it 20000", 1)
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)
        plan = json.loads((self.here / "results/latest/test.json").read_text())
        plan["settings"].remove("version=1")
        self.write("results/latest/test.json", json.dumps(plan))
        self.assertRegex(self.run_program("replay", 255).stderr, r"the replay has \[30\d{6},")

    def test_a_program_does_not_notice_that_its_work_is_counted(self) -> None:
        self.compile("""
            #include <signal.h>
            volatile int traps;
            void count(int number) { ++traps; }
            int main(int words) {
              sigset_t all;
              sigfillset(&all);
              signal(SIGTRAP, count);
              for (int i = 0; i < 20100; ++i) {
                write(1, "", 0);
                if (words == 2) asm("pushfq; popfq");
                if (words == 3) sigprocmask(SIG_BLOCK, &all, 0), sigprocmask(SIG_UNBLOCK, &all, 0);
                asm("int3");
              }
              return traps != 20100; }""")
        for arguments in ("", "flags", "blocked signals"):
            self.run_program(f"run -- ./it {arguments}")

    def test_a_timer_that_a_computation_has_missed_is_named(self) -> None:
        self.compile("""int main(int count, char** words) {
            if (count > 1) ualarm(2000, 0);
            for (volatile unsigned i = 0, x = 1; i < 200000000; ++i) x = x * x + i;
            return 1; }""")
        self.assertIn("a timer was due in 2 ms",
                      self.run_program("run --test-count 1 -- ./it timer", 1).stdout)
        self.assertNotIn("a timer", self.run_program("run -- ./it", 1).stderr)


if __name__ == "__main__":
    main()

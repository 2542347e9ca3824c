"""Tests that threads are held inside the code of C, C++, Rust and Go, and that reports name it.

usage: holds_test.py [TEST] PROGRAM
"""
import json
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from scratch_target import ScratchTarget, main

RACES = Path(__file__).resolve().parent / "races"
SEARCH = "test --target kv --env virtual --nemesis hold --time-limit 5"
# Two threads count up. Each reads under a lock, and writes when it has taken the lock again.
IN_C = """#include <pthread.h>
#include <unistd.h>
pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
int count;
static inline void deposit(void) {
  pthread_mutex_lock(&lock);
  int seen = count;
  if (BUG) pthread_mutex_unlock(&lock), pthread_mutex_lock(&lock);
  count = seen + 1;
  pthread_mutex_unlock(&lock);
}
void* work(void* unused) {
  for (int i = 0; i < 100; ++i) usleep(1000), deposit();
  return unused;
}
int main(void) {
  pthread_t other;
  pthread_create(&other, 0, work, 0);
  work(0);
  pthread_join(other, 0);
  return count != 200;
}
"""
IN_CXX = """#include <unistd.h>
#include <mutex>
#include <thread>
struct Account {
  std::mutex lock;
  int count = 0;
  int get() { std::lock_guard<std::mutex> held(lock); return count; }
  void set(int value) { std::lock_guard<std::mutex> held(lock); count = value; }
  void deposit() { set(get() + 1); }
} account;
void work() { for (int i = 0; i < 100; ++i) usleep(1000), account.deposit(); }
int main() { std::thread other(work); work(); other.join(); return account.count != 200; }
"""
IN_RUST = """use std::{sync::{Arc, Mutex}, thread, time::Duration};
fn deposit(count: &Mutex<i32>) {
    let seen = *count.lock().unwrap(); *count.lock().unwrap() = seen + 1;
}
fn work(count: &Mutex<i32>) {
    for _ in 0..100 { thread::sleep(Duration::from_millis(1)); deposit(count); }
}
fn main() {
    let count = Arc::new(Mutex::new(0));
    let shared = count.clone();
    let other = thread::spawn(move || work(&shared));
    work(&count);
    other.join().unwrap();
    assert_eq!(*count.lock().unwrap(), 200);
}
"""


class Holds(ScratchTarget):
    def setUp(self) -> None:
        super().setUp()
        self.need_virtual_time()

    def lines(self, name: str) -> list[Any]:
        text = (self.here / name).read_text()
        return [json.loads(line) for line in text.splitlines() if not line.startswith("#")]

    def values(self, function: str) -> list[Any]:
        return [op[5] for op in self.lines("results/latest/history.jsonl")[1:]
                if op[2:4] == ["info", function]]

    def compile(self, command: str, source: str) -> None:
        words = command.split()
        if not shutil.which(words[0]):
            self.skipTest(f"{words[0]} is not installed")
        self.write(words[-1], source)
        subprocess.run([*words, "-o", "bank"], cwd=self.here, check=True)


class Languages(Holds):
    def needed_hold(self) -> Any:
        # The command inherits our variables, and they would change what a seed does.
        self.variables = {"PATH": "/usr/bin:/bin", "XDG_CACHE_HOME": f"{self.here}/cache"}
        self.run_program("run -- ./bank")
        self.run_program("run --test-count 40 -- ./bank", 1)
        self.run_program("shrink --output small.jsonl", 1)
        [hold] = [op[5] for op in self.lines("small.jsonl")[1:] if op[3] == "hold-thread"]
        return hold

    def test_an_inlined_function_of_c_is_named_and_its_schedule_survives_a_rebuild(self) -> None:
        self.compile("cc -O2 -g -pthread -DBUG=1 bank.c", IN_C)
        self.assertIn("`deposit` (bank.c:8), called from `work` (bank.c:13)", self.needed_hold()[5])
        self.compile("cc -O2 -g -pthread -DBUG=1 bank.c", "int more(int n) { return n; }\n" + IN_C)
        self.assertIn("(bank.c:9)", self.run_program("test --schedule small.jsonl", 1).stdout)

    def test_a_stripped_program_has_places_at_its_calls_of_the_c_library(self) -> None:
        self.compile("cc -O2 -s -fno-plt -pthread -DBUG=1 bank.c", IN_C)
        self.assertRegex(self.needed_hold()[0], r"^0x\w+ (before|after) pthread_mutex_")

    def test_cxx(self) -> None:
        self.compile("c++ -g -pthread bank.cpp", IN_CXX)
        self.assertIn("`Account::deposit` (bank.cpp:9)", self.needed_hold()[5])

    def test_rust(self) -> None:
        self.compile("rustc -O -g bank.rs", IN_RUST)
        self.assertIn("`bank::deposit` (bank.rs:3)", self.needed_hold()[5])

    def test_a_correct_program_passes(self) -> None:
        self.compile("cc -O2 -static -pthread -DBUG=0 bank.c", IN_C)
        self.assertIn("0 of 40 seeds", self.run_program("run --test-count 40 -- ./bank").stdout)

    def test_holds_that_never_happen_neither_excuse_an_exit_nor_spoil_the_verdict(self) -> None:
        self.describe()
        self.assertIn("no thread was held", self.run_program(SEARCH).stdout)
        self.describe(start=["sh", "-c", "echo up; mkdir once || exec sleep 99; sleep 2; exit 3"])
        self.assertIn("exited with status 3", self.run_program(SEARCH, 1).stdout)

    def test_a_fault_at_a_system_call_has_its_stack(self) -> None:
        self.compile("cc -g bank.c", """#include <fcntl.h>
            #include <unistd.h>
            void save(int file) { fsync(file); }
            int main(void) { write(1, "up\\n", 3); for (;; sleep(1)) save(creat("log", 0600)); }""")
        self.describe(start=[str(self.here / "bank")])
        lines = [{"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 1,
                  "workload": "unique-ids", "nemeses": ["point"]}, [0, 0, "invoke", "generate"],
                 [0, "nemesis", "invoke", "strike", None, ["delay", "sync log starting"]]]
        self.write("test.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        self.run_program("test --schedule test.jsonl")
        stack = "`save` (bank.c:3), called from `main` (bank.c:4)"
        self.assertEqual(self.values("strike")[0][6], stack)
        # Earlier versions recorded no stack, and their runs must still replay.
        history = self.here / "results/latest/history.jsonl"
        history.write_text(history.read_text().replace(f',"{stack}"', ""))
        self.run_program("replay")


class StrippedGoServer(Holds):
    built: Path

    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.built = Path(folder.name) / "server"
        if shutil.which("go"):
            subprocess.run(["go", "build", "-ldflags", "-s -w", "-o", cls.built, "server.go"],
                           cwd=RACES, check=True)

    def setUp(self) -> None:
        super().setUp()
        if not self.built.exists():
            self.skipTest("go is not installed")
        target = json.loads((RACES / "target.json").read_text())
        del target["install"]
        self.describe(**target | {"start": [str(self.built), "{set:bug}"]})

    def schedule(self, faults: list[Any], code: int, bug: str = "check-then-act") -> str:
        lines = [{"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 1,
                  "workload": "set", "nemeses": ["hold", "point"], "settings": [f"bug={bug}"]},
                 *([10**9, "nemesis", "invoke", name, None, value] for name, value in faults),
                 [10**9, 0, "invoke", "add", 0, 1], [1_100_000_000, 1, "invoke", "add", 0, 2],
                 [2 * 10**9, 1, "invoke", "read", 0]]
        self.write("test.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        ended = self.run_program("test --schedule test.jsonl", code)
        return ended.stdout + ended.stderr

    def test_the_default_search_finds_a_race_that_replays_and_shrinks(self) -> None:
        found = self.run_program("test --target kv --env virtual --set bug=check-then-act "
                                 "--time-limit 5 --test-count 30", 1)
        self.assertRegex(found.stdout, r"n1 was held for [\d.]+ ms in `main.\(\*store\).add` "
                                       r"\(server.go:3[56]\), called from `main.\(\*store\).Serve")
        self.run_program("replay", 1)
        self.run_program("shrink --output small.jsonl", 1)
        ops = self.lines("small.jsonl")[1:]
        self.assertEqual([op[3] for op in ops].count("hold-thread"), 1)
        self.assertLessEqual(len([op for op in ops if op[1] != "nemesis"]), 6)

    def test_a_race_in_rare_code_is_found_and_explained(self) -> None:
        self.run_program(f"{SEARCH} --set bug=rare-swap --test-count 60", 1)
        self.run_program("explain")
        causes = json.loads((self.here / "results/latest/explanation.json").read_text())["causes"]
        self.assertIn("ms in `main.(*store).compact` (server.go:2", json.dumps(causes))

    def test_a_correct_server_stays_valid_also_across_checkpoints(self) -> None:
        self.variables["FAULTLINE_SAVE_AT"] = "1 2 3"
        self.run_program(f"{SEARCH} --seed 2")
        self.assertGreater(len(self.values("thread-held")), 5)
        del self.variables["FAULTLINE_SAVE_AT"]
        self.run_program("replay")

    def test_a_schedule_holds_a_thread_and_kills_its_node_there(self) -> None:
        hold = ("hold-thread", ["main.(*store).add after atomic", 300_000])
        self.assertIn("2 was added", self.schedule([hold], 1))
        said = self.schedule([hold, ("strike", ["kill-before", "hold"]),
                              ("recover", None)], 1)
        self.assertIn("n1 was killed while a thread was held in `main.(*store).add`", said)

    def test_the_search_kills_a_node_during_holds_that_outlast_its_timers(self) -> None:
        target = json.loads((self.here / "kv/target.json").read_text())
        # The search kills only nodes that promise to survive it. This one then loses its data.
        self.describe(**target | {"survives": ["kills"]})
        self.run_program("test --target kv --env virtual --nemesis hold,point --time-limit 10", 1)
        self.assertIn("hold thread long", [strike[1] for strike in self.values("strike")])
        self.assertTrue({hold[1] for hold in self.values("thread-held")}
                        & {150_000, 300_000, 600_000})
        self.run_program("replay --from-schedule", 1)

    def test_a_sweep_holds_a_thread_at_each_place(self) -> None:
        self.write("busy.yaml", "ops-per-key: 500\nsteps: [load, writes: 110, await: 500ms]")
        sweep = "sweep --target kv --scenario busy.yaml --json --jobs 1"
        covered = json.loads(self.run_program(sweep).stdout.splitlines()[-1])["summary"]["sweep"]
        self.assertEqual((covered["left"], covered["places-held"]), (0, covered["places"]))
        sweep += " --set bug=rare-swap"
        run = json.loads(self.run_program(sweep, 1).stdout.splitlines()[-2])
        self.assertIn("n1 was held for 400 ms in `main.(*store).compact`",
                      self.run_program(run["repeat"], 1).stdout)
        self.assertIn("byte for byte", self.run_program("replay --from-schedule", 1).stdout)
        self.run_program(sweep + " --avoid hold")

    def test_mistakes_in_a_schedule_are_named(self) -> None:
        self.assertIn("no thread got to `ad`", self.schedule([("hold-thread", ["ad", 50])], 0))
        self.assertIn("a hold lasts 10 to", self.schedule([("hold-thread", ["add", -1])], 254))
        self.assertIn("must be 1", self.schedule([("strike", ["delay", "hold add", "n1", 2])], 254))
        self.assertIn("cannot strike", self.schedule([("strike", ["delay", "hold thread"])], 254))
        self.assertIn("expected a place", self.schedule([("hold-thread", "add")], 254))
        self.assertIn("--env virtual can", self.run_program("test --nemesis hold", 254).stderr)


if __name__ == "__main__":
    main()

"""Tests `faultline run`: a command in virtual time, with one seed or many.

usage: run_test.py [TEST] PROGRAM
"""
import json
import os
import shlex
import shutil
import signal
import struct
import subprocess
import time
from pathlib import Path
from xml.etree import ElementTree

from scratch_target import Ended, ScratchTarget, main

ACTION = Path(__file__).resolve().parents[2] / "packaging/action.sh"
# One seed in two fails TestCoin.
COIN = """[ $(($(od -An -N1 -tu1 /dev/urandom) % 2)) = 0 ] && exit
echo '--- FAIL: TestCoin (0.00s)'; exit 1"""
DEADLOCK = """#include <pthread.h>
pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
void* take(void* unused) { pthread_mutex_lock(&lock); return unused; }
int main(void) { pthread_t t; take(0); pthread_create(&t, 0, take, 0); pthread_join(t, 0); }
"""
# It fails unless the worker is done by the time that main() looks.
RACE = """#include <pthread.h>
#include <unistd.h>
pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
int done;
int swap(int next) {
  pthread_mutex_lock(&lock); int was = done; done = next; pthread_mutex_unlock(&lock);
  return was;
}
void* work(void* unused) { usleep(50500); swap(1); return unused; }
int look(void) { return swap(0); }
int main(void) { pthread_t t; pthread_create(&t, 0, work, 0); usleep(50000); return !look(); }
"""
GO_TEST = """package late
import ("math/rand"; "testing"; "time")
func TestSleeps(t *testing.T) { time.Sleep(time.Minute); t.Log(time.Now(), rand.Int()) }
func TestHurries(t *testing.T) {
    for i := 0; i < 20; i++ {
        done := make(chan bool, 1)
        go func() { done <- true }()
        time.Sleep(3 * time.Millisecond)
        if len(done) == 0 { t.Fatal("too late") }
    }
}
"""
# It fails if sleeps, syncs or messages over loopback are slow.
DELAYS = """import os, socket, time
server = socket.create_server(("127.0.0.1", 0))
one = socket.create_connection(server.getsockname())
other, file = server.accept()[0], os.open("file", os.O_CREAT | os.O_WRONLY)
for name, step in (("timers", lambda: time.sleep(0.001)), ("syncs", lambda: os.fsync(file)),
                   ("loopback", lambda: [one.send(b"x") and other.recv(1) for _ in range(20)])):
    begin = time.monotonic()
    for _ in range(10):
        step()
    if time.monotonic() - begin > 0.013:
        raise SystemExit(f"--- FAIL: {name} (0s)")
"""


class Run(ScratchTarget):
    def setUp(self) -> None:
        super().setUp()
        self.need_virtual_time()
        (self.here / "bin").mkdir()
        (self.here / "bin/faultline").symlink_to(self.program)

    def shell(self, command: str, code: int = 0) -> Ended:
        ended = subprocess.run(command, shell=True, cwd=self.here, env=self.variables, text=True,
                               capture_output=True, stdin=subprocess.DEVNULL)
        self.assertEqual(ended.returncode, code, ended.stdout + ended.stderr)
        return ended

    def script(self, text: str, options: str = "", code: int = 0) -> Ended:
        return self.shell(f"faultline run {options} -- sh -c {shlex.quote(text)}", code)


class OneSeed(Run):
    def test_it_has_our_folder_arguments_variables_and_streams(self) -> None:
        self.write("file", "from a file\n")
        script = """sh -c 'pwd; cat; echo "$0|$ZZ" >&2; echo more >/dev/stderr' '--a "b'"""
        ended = self.shell(f"echo piped | ZZ='x y' faultline run -- {script}")
        self.assertEqual(ended.stdout, f"{self.here}\npiped\n")
        self.assertEqual(ended.stderr, '--a "b|x y\nmore\n')
        self.assertEqual(self.shell("faultline run -- cat <file").stdout, "from a file\n")
        self.assertFalse((self.here / "results").exists())

    def test_a_list_of_tests_is_not_replaced_by_a_summary_of_seeds(self) -> None:
        command = "faultline run --test-count 3 -- sh -c 'echo Sums.' sh "
        for option in ("--gtest_list_tests", "--list --format terse", "-test.list=.", "--co"):
            self.assertEqual(self.shell(command + option).stdout, "Sums.\n")
        self.assertIn("3 seeds", self.shell(command + "--list").stdout)
        self.write("deps/sums", "#!/bin/sh\necho Sums.; exit 1")
        for option in ("--list", "--list-test-names-only"):
            ended = self.shell(f"faultline run --test-count 3 -- deps/sums {option}", 1)
            self.assertEqual(ended.stdout + ended.stderr, "Sums.\n")
        self.assertFalse((self.here / "results").exists())

    def test_a_doctest_replays_after_cargo_has_removed_it(self) -> None:
        self.write("rustdoctestAb12/rust_out", "#!/bin/sh\nexit 101")
        self.shell("faultline run -- rustdoctestAb12/rust_out", 101)
        self.assertIn("byte for byte", self.shell("rm -r rustdoc*; faultline replay", 1).stdout)

    def test_the_files_for_ci_leave_its_output_and_status_alone(self) -> None:
        for command, code, tags in (("echo", 0, []), ("sh -c 'echo; exit 3'", 3, ["failure"]),
                                    ("nope", 254, ["error"])):
            ended = self.shell(f"faultline run --junit out.xml -- {command}", code)
            self.assertEqual(ended.stdout, "" if code == 254 else "\n")
            found = ElementTree.parse(self.here / "out.xml").findall(".//testcase/*")
            self.assertEqual([each.tag for each in found], tags)

    def test_time_is_virtual_and_a_seed_repeats(self) -> None:
        script = "sleep 3600; date -u +%FT%H; od -N8 /dev/urandom"
        said = [self.script(script, f"--seed {seed}").stdout for seed in (5, 5, 6)]
        self.assertIn("2026-01-01T01", said[0])
        self.assertEqual([one == said[0] for one in said], [True, True, False])

    def test_it_changes_only_shared_files(self) -> None:
        self.write("file", "old")
        self.script("printf new >file; cp file out/; rm -r bin", "--share out")
        self.assertEqual([(self.here / name).read_text() for name in ("file", "out/file")],
                         ["old", "new"])
        self.assertTrue((self.here / "bin").exists())

    def test_a_failure_has_its_status_and_is_stored_without_secrets(self) -> None:
        self.variables |= {"DB_PASSWORD": "very-private", "MORE": "rather-private"}
        self.script("kill -ABRT $$", code=134)
        script = "ls; exit $((${#DB_PASSWORD} + ${#MORE}))"
        self.assertNotIn("results", self.script(script, code=26).stdout)
        del self.variables["MORE"]
        self.script("true")
        self.assertIn("status 26", self.shell("faultline replay", 1).stdout)
        self.shell("grep -r -e -private results || grep -r very-private cache", 1)

    def test_commands_in_one_folder_do_not_disturb_each_other(self) -> None:
        self.shell("seq 12 | xargs -P 6 -I @ faultline run -- sh -c 'mkdir results && ls -d res*'")

    def test_a_program_may_be_replaced_at_its_path(self) -> None:
        self.write("a.c", 'int main(void) { __asm__(CODE ::: "rax", "rdx"); return 0; }')
        self.shell("""cc -DCODE='"rdtsc"' a.c -o one && cc -DCODE='"mov $1, %%eax"' a.c -o two""")
        self.script("cp one it && ./it && cp two it && ./it")

    def test_an_ordinary_user_has_no_more_rights_than_outside(self) -> None:
        shutil.copy(self.program, self.here / "copy")
        user = os.getuid() or 1234
        os.chown(self.here, user, -1 if os.getuid() else user)
        change = "" if os.getuid() else f"setpriv --reuid={user} --regid={user} --clear-groups"
        script = "id -u; echo a >f; chmod 0 f; cat f || echo refused"
        ended = self.shell(f"HOME=$PWD {change} ./copy run -- sh -c '{script}'")
        self.assertEqual(ended.stdout, f"{user}\nrefused\n")

    def test_a_deadlock_is_reported_with_stacks(self) -> None:
        self.write("stuck.c", DEADLOCK)
        said = self.shell("cc -g -pthread stuck.c && faultline run -- ./a.out", 124).stderr
        self.assertIn("deadlock", said)
        self.assertIn("waits for another thread in `take` (stuck.c:3)", said)
        self.assertIn("waits for another thread in `main` (stuck.c:4)", said)

    def test_it_ends_at_its_limit_with_its_program_and_when_nobody_reads(self) -> None:
        self.assertIn("time limit", self.script("sleep 11", "--time-limit 10", 124).stderr)
        self.script("sleep 99 & sleep 9", "--time-limit 10")
        self.assertEqual(self.shell("faultline run -- yes | head -n 1").stdout, "y\n")

    def test_an_interruption_is_no_success(self) -> None:
        command = [self.program, "run", "--", "sh", "-c", "echo up; cat"]
        with subprocess.Popen(command, cwd=self.here, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as running:
            assert running.stdout
            running.stdout.readline()
            running.send_signal(signal.SIGINT)
            self.assertEqual(running.wait(), 130)
            self.assertEqual(running.stdout.read(), b"")

    def test_an_interrupted_search_is_unknown(self) -> None:
        ticks = self.here / "ticks"
        ticks.mkdir()
        command = [self.program, "run", "--test-count", "9999", "--json", "--share", "ticks", "--",
                   "sh", "-c", "touch ticks/$(ls ticks | wc -l)"]
        with subprocess.Popen(command, cwd=self.here, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE) as running:
            while running.poll() is None and not (ticks / "2").exists():
                time.sleep(0.01)
            running.send_signal(signal.SIGINT)
            summary = json.loads(running.communicate()[0])
        self.assertGreater(summary["seeds"], 0)
        self.assertEqual((summary["verdict"], running.returncode), ("unknown", 2))

    def test_the_excerpt_of_tap_has_the_reason_and_not_the_stack(self) -> None:
        self.write("tap.txt", "    not ok 1 - adds\n" + "      field\n" * 12
                   + "      error: 1 != 2\n" + "        frame\n" * 30)
        said = self.run_program("run --test-count 1 -- grep -h . tap.txt missing", 1).stdout
        self.assertIn("error: 1 != 2", said)

    def test_a_command_that_kills_itself_fails(self) -> None:
        self.script("kill -9 $$", code=137)
        self.shell("faultline run -- timeout -s KILL 1 sleep 5", 137)
        # The whole group dies at once, so `cat` does not wait for `sleep`.
        self.script("setsid sh -c 'sleep 99 & sleep 1; kill -9 0' | cat", "--time-limit 10")
        for call in ("os.kill(os.getpid(), 9)", "signal.raise_signal(9)",
                     "signal.pidfd_send_signal(os.pidfd_open(os.getpid()), 9)"):
            for first, second in ((call, "time.sleep(5)"), ("time.sleep(5)", call)):
                self.write("die.py", "import os, signal, threading, time\n"
                           f"threading.Thread(target=lambda: {first}).start()\n{second}")
                self.shell("faultline run -- /usr/bin/python3 -S die.py", 137)

    def test_a_32_bit_program_has_no_verdict_unless_it_is_dispensable(self) -> None:
        # This is a minimal ELF file for i386, so the test needs no 32-bit compiler.
        header = struct.pack("<16s2H5I3H6x", b"\x7fELF\1\1\1",
                             2, 3, 1, 0x8048054, 52, 0, 0, 52, 32, 1)
        segment = struct.pack("<8I", 1, 0, 0x8048000, 0, 93, 93, 5, 4096)
        exit_with_zero = bytes.fromhex("b801000000 31db cd80")
        (self.here / "old").write_bytes(header + segment + exit_with_zero)
        if self.shell("chmod +x old; ./old; echo $?").stdout != "0\n":
            self.skipTest("this kernel runs no 32-bit programs")
        self.assertIn("32-bit program", self.shell("faultline run -- ./old", 2).stderr)
        self.script("./old || true")

    def test_a_failure_of_the_first_seed_names_what_virtual_time_lacks(self) -> None:
        self.assertIn("a pseudo-terminal", self.script("cat /dev/ptmx", code=1).stderr)
        self.assertNotIn("lacks", self.script("cat /dev/ptmx", "--seed 2", 1).stderr)
        self.assertNotIn("lacks", self.script("false", code=1).stderr)

    def test_mistakes_are_named(self) -> None:
        self.assertIn("no program nope", self.shell("faultline run -- nope", 254).stderr)
        self.assertIn("needs command", self.shell("faultline run", 254).stderr)
        self.assertIn("--test-count", self.script("true", "--test-count 0", 254).stderr)


class ManySeeds(Run):
    def test_failures_are_grouped_and_each_group_can_be_repeated(self) -> None:
        summary = json.loads(self.script(COIN, "--test-count 20 --json", 1).stdout)
        [group] = summary["groups"]
        self.assertEqual((group["reason"], summary["seeds"]), ("TestCoin failed", 20))
        self.assertEqual(summary["failed"], len(group["seeds"]))
        self.assertIn("--- FAIL", self.shell(group["repeat"], 1).stdout)
        self.script(COIN, f"--seed {min(set(range(1, 21)) - set(group['seeds']))}")

    def test_it_can_stop_at_the_first_failing_seed(self) -> None:
        [group] = json.loads(self.script(COIN, "--test-count 20 --json", 1).stdout)["groups"]
        first = json.loads(self.script(COIN, "--test-count 20 --json --fail-fast", 1).stdout)
        self.assertEqual((first["seeds"], first["failed"]), (group["seeds"][0], 1))

    def test_slow_syncs_are_named_only_if_the_command_has_made_one(self) -> None:
        for script, is_named in ("false", False), ("echo >f; sync f; false", True):
            said = self.script(script, "--seed 4 --test-count 1", 1).stdout
            self.assertEqual("syncs were up to" in said, is_named, said)

    def test_the_action_shows_each_group(self) -> None:
        self.write("faultline/coin", f"[ $# = 0 ] || exit 9\n{COIN}")
        self.variables |= {"ARGS": "run --test-count 8 -- sh faultline/coin",
                           "RUNNER_TEMP": str(self.here), "GITHUB_STEP_SUMMARY": "summary"}
        self.shell(f"{shlex.quote(str(ACTION))} run", 1)
        for name in "summary", "faultline.xml":
            self.assertRegex((self.here / name).read_text(),
                             r"(?s)TestCoin failed under \d of 8 seeds.*run --seed")

    def test_the_runner_obeys_no_command_in_what_the_action_prints(self) -> None:
        self.write("faultline/loud", "echo ::error::out; printf ::error::err >&2; exit 3")
        self.variables |= {"ARGS": "run -- sh faultline/loud", "RUNNER_TEMP": str(self.here),
                           "GITHUB_STEP_SUMMARY": "summary"}
        tokens = set()
        for step, code in ("run", 3), ("export", 0):
            ended = self.shell(f"{shlex.quote(str(ACTION))} {step}", code)
            first, *said, last = ended.stdout.splitlines()
            self.assertRegex(first, "^::stop-commands::[0-9a-f]{32}$")
            self.assertEqual((last, ended.stderr), (f"::{first[-32:]}::", ""))
            self.assertEqual("".join(said).count("::error::"), 2 if step == "run" else 0)
            tokens.add(last)
        self.assertEqual(len(tokens), 2)

    def test_a_report_of_a_sanitizer_fails_a_command_that_exits_with_0(self) -> None:
        overflow = "echo 'a.c:1:52: runtime error: signed integer overflow: 2147483647 + 1' >&2"
        self.assertIn("signed integer overflow", self.script(overflow, code=1).stderr)
        [group] = json.loads(self.script(overflow, "--test-count 2 --json", 1).stdout)["groups"]
        self.assertEqual(group["seeds"], [1, 2])
        self.script("echo '==7==ERROR: AddressSanitizer: heap-use-after-free on address'", code=1)
        self.script(f"{overflow}; exit 3", code=3)
        self.script("echo 'a.lua:1:5: runtime error: expected by this test'; echo 'panic: too'")
        self.script("echo '2027/01/01 12:30:45: runtime error: index out of range (recovered)'")

    def test_a_constant_failure_is_not_called_flaky_and_keeps_one_run(self) -> None:
        self.assertIn("it is not flaky", self.script("exit 3", "--test-count 5", 1).stdout)
        self.assertEqual(len(list(self.here.glob("results/*/2*"))), 1)

    def test_only_new_junit_reports_name_tests(self) -> None:
        report = "<testsuite><testcase classname='A' name='%s'><error/></testcase></testsuite>"
        self.write("target/surefire-reports/old.xml", report % "old")
        script = f'echo "{report % "new"}" >target/surefire-reports/new.xml; exit 1'
        summary = json.loads(self.script(script, "--json", 1).stdout)
        self.assertEqual([group["reason"] for group in summary["groups"]], ["A.new failed"])

    def test_seeds_slow_down_timers_syncs_and_loopback(self) -> None:
        self.write("delays.py", DELAYS)
        ended = self.script("/usr/bin/python3 -S delays.py", "--test-count 40 --json", 1)
        summary = json.loads(ended.stdout)
        self.assertCountEqual([group["reason"] for group in summary["groups"]],
                              ["timers failed", "syncs failed", "loopback failed"])
        self.assertLess(summary["failed"], 20)

    def test_a_failure_without_any_delay_is_explained_by_a_hold_that_prevents_it(self) -> None:
        self.write("race.c", RACE)
        self.shell("cc -g -pthread race.c -o race && faultline run -- ./race", 1)
        self.assertRegex(self.shell("faultline explain --time-limit 10m").stdout,
                         r"held for 2 ms in .*`main` \(race.c:11\)\n *prevents it: 0 of 24")

    def test_go_test_repeats_and_its_failure_is_explained_after_its_program_is_gone(self) -> None:
        if not shutil.which("go"):
            self.skipTest("go is not installed")
        self.variables["GOCACHE"] = subprocess.getoutput("go env GOCACHE")
        self.write("late_test.go", GO_TEST)
        test = "go test -vet=off late_test.go -exec"
        once = f"{test} 'faultline run --' -v -run Sleeps | grep 2026-01-01"
        self.assertEqual(self.shell(once).stdout, self.shell(once).stdout)
        self.assertEqual(list(self.here.glob("cache/faultline/commands/*")), [])
        self.assertIn("[no tests to run]",
                      self.shell(f"{test} 'faultline run --test-count 3 --' -run None").stdout)
        said = self.shell(f"{test} 'faultline run --test-count 60 --' -run Hurries", 1).stdout
        self.assertIn("TestHurries failed under", said)
        self.assertRegex(self.shell("faultline explain").stdout,
                         r"held for [\d.]+ ms in `\S*Hurries\S*` \(late_test.go:\d+\).*\n *needed")


if __name__ == "__main__":
    main()

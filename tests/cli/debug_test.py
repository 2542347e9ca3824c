"""Tests `faultline debug` with the real gdb and Delve.

usage: debug_test.py [TEST] PROGRAM
"""
import json
import os
import random
import re
import shlex
import shutil
import signal
import socket
import stat
import subprocess
import time
from pathlib import Path

import debugged_programs as programs
from protocol_test import DECODER
from scratch_target import ScratchTarget, main

SECOND = 10**9
AS_RECORDED = "The run has ended as it was recorded"
WHERE = r'printf "at %.9f %d %lx\n", $time, $node, $pc'
BUILDS = {"node.c": "gcc -g -w -o node node.c -pthread",
          "node.rs": "rustc -g -A warnings -o node node.rs",
          "node.go": "go build -gcflags=-N -o node node.go"}


def line_of(source, comment):
    return next(i for i, line in enumerate(source.split("\n"), 1) if comment in line)


class Debugged(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()
        self.need("gdb")
        self.variables.pop("DEBUGINFOD_URLS", None)

    def need(self, tool):
        if not shutil.which(tool, path=self.variables["PATH"]):
            self.skipTest(f"{tool} is not installed")

    def build(self, name, source):
        self.need(BUILDS[name].split()[0])
        self.write(f"kv/{name}", source)
        subprocess.run(BUILDS[name].split(), cwd=self.here / "kv", check=True)

    def play(self, *ops, code=0, **plan):
        head = {"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 2,
                "workload": "unique-ids", "nemeses": ["kill"]} | plan
        lines = [head, *([int(at * SECOND), *op] for at, *op in ops)]
        self.write("schedule.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        return self.run_program("test --schedule schedule.jsonl", code).stdout

    def run_tickers(self, name="node.c", source=programs.C_TICKER, manner="", code=0):
        """n1 is restarted after one second, and has then made nine ticks."""
        self.build(name, source)
        self.describe(nodes=2, start=["{target}/node", manner or "usual"])
        return self.play((0.2, 0, "invoke", "generate"),
                         (1, "nemesis", "invoke", "restart", None, "n1"),
                         (4.5, 0, "invoke", "generate"), code=code)

    def debug(self, *arguments, code=0, given=""):
        ended = subprocess.run([self.program, "debug", *arguments], cwd=self.here, input=given,
                               env=self.variables, text=True, timeout=120,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(ended.returncode, code, ended.stdout)
        return ended.stdout

    def gdb(self, *commands, options=(), code=0):
        words = ["gdb", "-nx", "-batch", *(word for one in commands for word in ("-ex", one))]
        return self.debug(*options, "--with", shlex.join(words), code=code)

    def assert_in_order(self, output, *patterns):
        self.assertRegex(output, re.compile(".*".join(patterns), re.DOTALL))


class Gdb(Debugged):
    def follow_across_restart(self, function, total):
        output = self.gdb(
            f"break {function} if count == 9", "continue", "bt 2", "set language c",
            f"print {total}", "next", "next", f"print {total}", "delete", f"watch {total}",
            "continue", "continue", WHERE, "reverse-continue", f"print {total}", "reverse-continue",
            "x/i $pc", WHERE, "delete", f"break {function}", "continue", "print count", "delete",
            "continue")
        self.assert_in_order(
            output, r"n1 at 0\.\d+ s, at the beginning", r"#0 .*tick \(count=9\)", "#1 ",
            r"\$1 = 36\n", r"\$2 = 45\n", "New value = 1\n", "New value = 3\n", r"at 1\.2",
            "New value = 1\n", r"\$3 = 1\n", "New value = 0\n", r"=> .*\t(mov|add)", r"at 1\.1",
            r"\$4 = 2\n", AS_RECORDED)

    def test_c(self):
        self.run_tickers()
        self.follow_across_restart("tick", "total")

    def test_rust(self):
        self.run_tickers("node.rs", programs.RUST_TICKER)
        self.follow_across_restart("node::tick", "*(long *)&total")

    def test_go(self):
        self.run_tickers("node.go", programs.GO_TICKER)
        self.follow_across_restart("main.tick", "'main.total'")

    def test_other_nodes_and_times(self):
        self.run_tickers()
        output = self.gdb("print total", "node n2", "print total", "info threads", "thread 1", "bt",
                          "second 0.35", "print total", "node n7", "second 99", "node all",
                          r'dprintf tick,"n%d: %d\n", $node, count', "break tick if count == 5",
                          "continue", options=("--at", "1.55"))
        self.assert_in_order(
            output, r"n1 at 1\.[56]", r"\$1 = 15\n", r"n2 at 1\.[56]", r"\$2 = 120\n",
            r"\(node on n2\).*\(node on n2\)", r" in main \(", r"\$3 = 6\n",
            "expected a node from n1 to n2", "the run ends at .* before 99 s")
        self.assertEqual(sorted(re.findall(r"^n\d: 4$", output, re.M)), ["n1: 4", "n2: 4"])

    def test_a_shell_that_starts_the_program_is_passed(self):
        self.build("node.c", programs.C_TICKER)
        self.describe(nodes=2, start=["sh", "-c", "echo; exec {target}/node"])
        self.play((1, "nemesis", "invoke", "kill", None, "n1"),
                  (2, "nemesis", "invoke", "start", None, "n1"), (3, 0, "invoke", "generate"))
        output = self.gdb("break tick", "continue", "node n2", "node all", WHERE,
                          options=("--at", "1.5"))
        self.assert_in_order(output, r"n1 at 2\.0", "down or idle from 1.5", r"tick \(count=1\)",
                             r"\nat \S+ 2 ")

    def test_patched_code_reads_as_in_its_file(self):
        self.run_tickers()
        output = self.gdb("disassemble write", "break write", "continue", *["stepi"] * 12, "bt",
                          "delete", "continue")
        self.assert_in_order(output, r"mov +\$0x1,%eax\n[^\n]*syscall", r" in tick \(", AS_RECORDED)

    def test_nothing_can_change_the_run(self):
        self.run_tickers()
        output = self.gdb("break tick", "continue", "set var total = 99", "call tick(5)",
                          "signal SIGKILL", "print total", "delete", "continue")
        self.assert_in_order(output, "Writing to memory is not allowed", "Cannot call functions",
                             "would change the run", r"\$1 = 3\n", AS_RECORDED)

    def test_random_moves_come_back_to_where_they_began(self):
        self.run_tickers()
        for seed in range(int(os.getenv("FAULTLINE_ROUNDS", "3"))):
            rng = random.Random(seed)
            places = ["tick", "write", "usleep", "fork", "child", "printf", "pthread_sigmask"]
            commands = [f"break {place}" for place in rng.sample(places, 3)]
            commands += [rng.choice(["node all", "node n2", "watch total"]), "continue"]
            for _ in range(5):
                commands += rng.choices(["continue", "continue", "next", "stepi 30"], k=3)
                there, back = rng.choice([("continue", "reverse-continue"), ("stepi", "rsi")])
                commands += ["continue", WHERE, there, back, there, back, there, WHERE, back]
            output = self.gdb(*commands, "delete", "continue")
            self.assertIn(AS_RECORDED, output, seed)
            times = [float(one) for one in re.findall(r"^at (\S+)", output, re.M)]
            self.assertEqual(len(times), 10, output)
            self.assertEqual(times[0::2], [min(pair) for pair in zip(times[0::2], times[1::2])])

    def test_each_visit_is_the_same_backwards(self):
        self.run_tickers()
        moves = ["continue", WHERE] * 12 + ["reverse-continue", WHERE] * 12
        output = self.gdb("node all", "break tick", "break write", *moves, options=("--at", "0.75"))
        places = re.findall(r"^at .*", output, re.M)
        self.assertEqual(len(set(places[:12])), 12, output)
        self.assertEqual(places[:11], places[12:23][::-1])

    def test_a_run_that_goes_differently_is_refused(self):
        self.run_tickers(manner="crashes", code=1)
        self.build("node.c", programs.C_TICKER.replace("count == 12", "count == 3"))
        self.assertIn("the run goes differently now", self.gdb(code=254))

    def test_a_log_that_differs_is_named(self):
        self.run_tickers()
        self.write("results/latest/n2.log", "up\n")
        self.assertIn("n2.log is not as it was recorded", self.gdb("continue"))


class Blame(Debugged):
    def test_a_crash_and_an_exit(self):
        self.assertRegex(self.run_tickers(manner="crashes", code=1), "  debug    .* debug results/")
        self.assert_in_order(
            self.gdb("frame", "break tick", "reverse-continue", "print count"),
            r"n2 at 1\.2\d+ s, at its end: n2 ", "// the crash",
            r"\$1 = 12\n")
        self.assertIn("// the crash", self.gdb("continue", options=("--at", "0.5", "--node", "n2")))
        self.run_tickers(manner="exits", code=1)
        self.assert_in_order(self.gdb("bt"), r"n2 at 1\.2\d+ s, at its end: n2 did not come back",
                             r"(exit \(status=3|in exit)", " in work ")

    def test_the_command_that_a_search_offers(self):
        self.build("node.c", programs.C_TICKER)
        self.describe(nodes=2, start=["{target}/node", "crashes"])
        said = self.run_program("campaign --target kv --env virtual --seeds 1-2 --no-shrink", 1)
        run = re.search(r"^  debug    .* debug (\S+)$", said.stdout, re.M)[1]
        self.assertIn("// the crash", self.gdb("frame", options=(run,)))

    def test_the_message_that_breaks_a_rule(self):
        self.build("node.c", programs.HASTY_FOLLOWER)
        self.write("kv/decoder.py", DECODER)
        self.describe(nodes=2, start=["{target}/node", "{node}"],
                      protocol={"name": "raft", "decoder": ["python3", "{target}/decoder.py"]})
        story = self.play((5, 0, "invoke", "generate"), code=1, protocol=True)
        self.assert_in_order(self.gdb("bt"), r"n2 at 3\.0\d+ s, before it sends this message",
                             r"acknowledge \(match=4\)")
        line = re.search(r"(\d+)\. .* n2 to n1: ", story)[1]
        self.assertIn("acknowledge (match=4)", self.gdb("bt", options=("--line", line)))
        self.assertIn("the story has", self.debug("--line", "99", code=254))

    def describe_store(self, nodes):
        self.build("node.c", programs.FORGETFUL_STORE)
        url = "http://{address}:7000"
        http = {"read": {"url": url + "/read"}, "write": {"url": url + "/write/{value}"},
                "cas": {"url": url + "/unused/{old}/{new}"}}
        self.describe(nodes=nodes, start=["{target}/node", "{node}"], workloads=["register"],
                      client={"http": http})

    def test_the_answer_to_a_lost_write(self):
        self.describe_store(1)
        self.play((0.5, 0, "invoke", "write", 1, 41), (1, 0, "invoke", "write", 1, 42),
                  (1.0001, 1, "invoke", "read", 1), (2, "nemesis", "invoke", "restart", None, "n1"),
                  (3, 0, "invoke", "read", 1), code=1, nodes=1, workload="register")
        self.assert_in_order(self.gdb("bt"), "before it answers the client: write 42",
                             r'answer \(client=\d+, request=\S+ "GET /write/42')

    def test_an_answer_after_a_redirection(self):
        self.describe_store(2)
        self.play((0.5, 0, "invoke", "write", 1, 41), (1, 1, "invoke", "read", 2), code=1,
                  workload="register")
        self.assert_in_order(self.gdb("bt"), r"n1 at 1\.0.* answers the client: read via n2",
                             r'answer \(client=\d+, request=\S+ "GET /read')

    def test_a_command_that_was_fixed_does_not_end_as_recorded(self):
        self.build("node.c", "#include <unistd.h>\nint main() { sleep(1); return 3; }")
        self.run_program("run --seed 1 -- kv/node", 3)
        self.build("node.c", "#include <unistd.h>\nint main() { sleep(1); return 0; }")
        self.assertIn("the run goes differently now", self.debug("--print", "main", code=254))

    def test_a_tested_command(self):
        self.build("node.c", programs.C_TICKER)
        self.write("job.sh", "#!/bin/sh\nkv/node crashes\nexit $?\n")
        self.assertIn("  debug    ", self.run_program("run --seed 1 -- ./job.sh", 139).stderr)
        output = self.gdb("frame", "watch total", "reverse-continue", "continue")
        self.assert_in_order(output, "// the crash", "Old value = 78\nNew value = 66")
        self.assertIn("count=1", self.gdb("break tick", "continue",
                                          options=("--program", "node", "--at", "0")))


class AddedLines(Debugged):
    def test_values_come_in_order_with_the_faults(self):
        self.run_tickers()
        line = f"node.c:{line_of(programs.C_TICKER, 'the sum')}"
        output = self.debug("--print", f"{line}, count, *nothing, (total, 1)", "--print", "child",
                            "--print", "tick,same")
        self.assert_in_order(
            output, rf"0\.1\d+ s  n2 log +{line}: count = 1, \*nothing: Cannot access memory",
            r"\(total, 1\) = 1\n", "tick: same = 0\n", "n1 log +child\n",
            r"n1 log [^\n]*count = 9,", r"1\.000000 s  fault", r"n1 log [^\n]*count = 1,")
        events = map(json.loads, self.debug("--print", f"{line},count", "--json", "--node", "n2",
                                            "--from", "2", "--to", "3").splitlines())
        self.assertEqual([(one["from"], one["text"]) for one in events if one["kind"] == "log"],
                         [("n2", f"{line}: count = {count}") for count in range(20, 30)])
        self.assertIn("No source file named nope.c", self.debug("--print", "nope.c:1", code=254))
        self.assertIn("expected a source line", self.debug("--print", "tick,\nshell ls", code=254))


class Delve(Debugged):
    def setUp(self):
        super().setUp()
        self.variables["PATH"] += f":{Path(self.program).parents[2]}/delve/bin"
        self.variables |= {"TERM": "dumb", "XDG_CONFIG_HOME": str(self.here)}
        self.need("dlv")

    def test_goroutines_maps_and_going_back(self):
        self.run_tickers("node.go", programs.GO_TICKER)
        commands = ["break main.tick", "cond 1 count == 9", "continue", "goroutines", "bt",
                    "print seen", "next", "next", "print total", "set total = 1",
                    "watch -w total", "clear 1", "continue", "print total", "rewind", "print total",
                    "restart n2", "print main.total", "clearall", "continue", "exit"]
        output = self.debug("--with", "dlv --allow-non-terminal-interactive --check-go-version=0",
                            given="\n".join(commands))
        self.assert_in_order(output, r"n1 at 0\.9", r"Goroutine 1 - .* main\.main", r"main\.work",
                             '"last": 8', r"\) 45\n", "Command failed", r"n1 at 1\.1", r"\) 1\n",
                             r"\) 0\n", r"n2 at 1\.1", r"\) (55|66)\n", AS_RECORDED)


class Surroundings(Debugged):
    def start(self, *arguments):
        """Returns the command, which has a variable that all of its processes inherit."""
        self.mark = f"XDG_CACHE_HOME={self.here}/cache".encode()
        (self.here / "tmp").mkdir(exist_ok=True)
        process = subprocess.Popen([self.program, "debug", *arguments], cwd=self.here, text=True,
                                   env=self.variables | {"TMPDIR": f"{self.here}/tmp"},
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def await_line(self, process, text):
        return next(line for line in process.stdout if text in line)

    def own_processes(self):
        found = {}
        for folder in Path("/proc").glob("[0-9]*"):
            try:
                if self.mark in (folder / "environ").read_bytes():
                    found[int(folder.name)] = (folder / "comm").read_text().strip()
            except OSError:
                continue
        return found

    def test_nothing_survives_a_kill(self):
        self.run_tickers()
        for victim in ("faultline", "gdb"):
            process = self.start("--at", "3", "--with", "gdb -nx -ex 'print total'")
            self.await_line(process, "$1 = ")
            running = self.own_processes()
            self.assertIn("node", running.values())
            gdb = next(pid for pid, name in running.items() if name == "gdb")
            os.kill(gdb if victim == "gdb" else process.pid, signal.SIGKILL)
            deadline = time.monotonic() + 60
            while self.own_processes() and time.monotonic() < deadline:
                time.sleep(0.05)
            self.assertEqual(self.own_processes(), {})
            self.assertEqual(list((self.here / "tmp").iterdir()), [])

    def test_an_editor_connects_to_a_private_socket(self):
        self.run_tickers()
        process = self.start("--socket", "debug.socket", "--at", "0.35")
        command = shlex.split(self.await_line(process, "Connect with: ").split(": ")[1])
        self.assertEqual(stat.S_IMODE((self.here / "debug.socket").stat().st_mode), 0o600)
        with socket.socket(socket.AF_UNIX) as rude:
            rude.connect(str(self.here / "debug.socket"))
            for body in ("m", "mzz,1", "Z2,0,ffffffffffff", "vCont;C09", "qXfer:", "vFile:open:"):
                rude.sendall(f"${body}#{sum(body.encode()) % 256:02x}".encode())
                self.assertTrue(rude.recv(99))
        said = subprocess.run([*command, "-nx", "-batch", "-ex", "print total"], text=True,
                              capture_output=True, env=self.variables).stdout
        self.assertIn("$1 = 6\n", said)
        # An editor uses gdb's machine interface, and does not know that it must not write.
        # By default, gdb repeats a request after 2 s, and the second answer then confuses it.
        orders = ["-gdb-set remotetimeout 3600",
                  "-target-select remote debug.socket", "-break-insert tick", "-exec-continue",
                  "-data-evaluate-expression total=99", "-data-evaluate-expression $rax=5",
                  "-data-evaluate-expression tick(5)", "-exec-continue", "-exec-continue --reverse",
                  "-data-evaluate-expression total", "-break-delete", "-exec-continue"]
        said = subprocess.run(["gdb", "-nx", "--interpreter=mi", "kv/node"], cwd=self.here,
                              input="\n".join(orders) + "\n", text=True, capture_output=True,
                              env=self.variables).stdout
        self.assert_in_order(said, *[r"\^error"] * 3, r'\^done,value="6"', AS_RECORDED)
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(60), 0)
        self.assertFalse((self.here / "debug.socket").exists())

    def test_wrong_requests_name_their_cause(self):
        self.run_tickers()
        for arguments, cause in ((("--node", "n3"), "a node from n1 to n2"),
                                 (("--at", "99"), "before 99 s"),
                                 (("--socket", "schedule.jsonl"), "it exists already"),
                                 (("--program", "nope"), "a program named nope"),
                                 (("--line", "1"), "only a run that has failed"),
                                 (("--with", "nope"), "nope is not installed"),
                                 (("--to", "1"), "options of --print")):
            self.assertIn(cause, self.debug(*arguments, code=254))
        self.run_program("test --time-limit 1")
        self.assertIn("only runs of --env virtual", self.debug(code=254))


if __name__ == "__main__":
    main()

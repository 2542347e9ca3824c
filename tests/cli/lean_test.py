"""Tests what makes runs in virtual time cheap, and that it hides nothing.

usage: lean_test.py [TEST] PROGRAM
"""
import json
import re
import resource

from scratch_target import ScratchTarget, main

# All nodes share the registers of n1, and say that it leads from second 1 of their lives on.
SERVER = """
import http.server, json, sys, time, urllib.request
node, threads = sys.argv[1:]
born, registers = time.monotonic(), {}

class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def setup(self):
        print("connection", flush=True)
        super().setup()

    def do_GET(self):
        if self.path == "/status":
            print("question", flush=True)
            text = "n1" if time.monotonic() > born + 1 else "nobody"
        elif node != "n1":
            text = urllib.request.urlopen("http://n1:7000" + self.path).read().decode()
        else:
            _, key, *value = self.path.split("/")
            registers.update({key: value[0]} if value else {})
            text = registers.get(key, "null")
        head = f"HTTP/1.1 200 OK\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n"
        self.wfile.write((head + text).encode())

kind = http.server.HTTPServer if threads == "one" else http.server.ThreadingHTTPServer
server = kind(("", 7000), Handler)
while (threads, node) != ("deaf", "n2") or time.monotonic() < born + 3:
    server.handle_request()
time.sleep(999)
"""
CLIENT = """
import json, os, sys, urllib.request
print("client starts", file=sys.stderr)
for op in map(json.loads, sys.stdin):
    if op["f"] == "cas":
        print(json.dumps({"type": "fail", "error": "unsupported"}))
        continue
    path = f"{op['key']}/{op['value']}" if op["f"] == "write" else op["key"]
    try:
        url = f"http://{os.environ['FAULTLINE_ADDRESS']}:7000/{path}"
        answer = {"type": "ok", "value": json.load(urllib.request.urlopen(url, timeout=2))}
    except OSError:
        answer = {"type": "info" if op["f"] == "write" else "fail", "error": "timeout"}
    print(json.dumps(answer))
"""
# It prints all that a shortcut could get wrong, with the time after each call.
OBSERVER = """
import ctypes, fcntl, os, signal, socket, sys, threading, time

def say(*what, lock=threading.Lock()):
    with lock:  # Without it, Python may write bytes that no thread has given it.
        sys.stdout.write(f"{time.monotonic_ns()} {what}\\n")

def look(*paths):
    for path in paths * 3:
        about = os.stat(path)
        say(about.st_dev, about.st_ino, about.st_mode, about.st_mtime_ns, about.st_atime_ns)

def work(name):
    for turn in range(40):
        with open(name, "a") as file:
            look(name, file.fileno(), ".", __file__, os.__file__, "/proc/version")
            file.write("x")
            say(file.isatty(), fcntl.fcntl(file, fcntl.F_GETFL), os.path.exists("none"))
        os.utime(name, (turn, turn)) if turn % 3 == 0 else look(name)
        with socket.socket() as ours:
            say(os.fstat(ours.fileno()).st_mode, ours.setblocking(False))
            say(ours.fileno(), fcntl.fcntl(ours, fcntl.F_GETFL))
        time.sleep(turn % 4 / 100)

print("up", flush=True)
threading.Thread(target=work, args=["other"]).start()
work("data")
# Only a signal with SA_RESTART lets the read go on until it gets its byte.
signal.signal(signal.SIGALRM, lambda *_: None)
for interrupts in (False, True):
    signal.siginterrupt(signal.SIGALRM, interrupts)
    reader, writer = os.pipe()
    threading.Timer(0.2, os.write, [writer, b"x"]).start()
    signal.setitimer(signal.ITIMER_REAL, 0.1)
    say("read", ctypes.CDLL(None).read(reader, ctypes.create_string_buffer(1), 1))
sys.stdout.flush()
time.sleep(999)
"""


class InVirtualTime(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()

    def stored(self, name):
        return (self.here / "results/latest" / name).read_text()

    def play(self, steps, options="", code=0):
        self.write("steps.yaml", f"steps: [{steps}]")
        self.run_program(f"test --env virtual --target kv --scenario steps.yaml {options}", code)
        return [op for op in map(json.loads, self.stored("history.jsonl").splitlines()[1:])]


class Store(InVirtualTime):
    def describe_store(self, threads="many", **fields):
        self.write("kv/server.py", SERVER)
        self.write("kv/client.py", CLIENT)
        status = {"http": "http://{address}:7000/status"}
        self.describe(nodes=2, start=["python3", "-SB", "{target}/server.py", "{node}", threads],
                      ready=status, leader=status, client=["python3", "-SB", "{target}/client.py"],
                      workloads=["register"], **fields)

    def test_questions_share_a_connection_unless_the_run_is_not_lean(self):
        self.describe_store()
        spared = {}
        for flag in ("", "--no-lean"):
            self.play("await: 5s, writes: 1", flag)
            log = self.stored("n2.log")
            spared[flag] = log.count("question") - log.count("connection")
        self.assertGreater(spared[""], 20)
        self.assertLessEqual(spared["--no-lean"], 0)

    def test_a_server_with_one_thread_is_not_blocked_by_an_idle_connection(self):
        self.describe_store("one")
        history = self.play("writes: 3, await: 1s, read: everywhere")
        self.assertEqual({op[2] for op in history if op[1] != "nemesis"}, {"invoke", "ok"})

    def test_the_start_includes_the_election_and_the_clients(self):
        self.describe_store()
        for flags, is_warm in (("", True), ("--no-lean", False)):
            history = self.play("writes: 1", f"{flags} --concurrency 2")
            self.assertEqual(self.stored("clients.log").count("client starts"), 2)
            self.assertEqual(history[0][0] > 1e9, is_warm)
            first_line = next(line for line in self.stored("log-times.txt").splitlines()
                              if line.endswith("clients.log"))
            self.assertEqual(int(first_line.split()[0]) < history[0][0], is_warm)

    def test_a_node_that_accepts_no_connection_any_more_is_not_ready(self):
        self.describe_store("deaf")
        self.play("writes: 1, await: 5s", "--concurrency 2", code=1)
        self.assertIn("n2 did not come back", self.stored("results.json"))

    def test_a_node_that_does_not_answer_costs_one_time_out(self):
        self.describe_store()
        in_vain = {}
        for flag in ("", "--no-lean"):
            history = self.play("writes: 30, pause: n2, read: everywhere, heal",
                                f"{flag} --concurrency 4")
            in_vain[flag] = sum(op[2:4] == ["info", "read"] for op in history)
        self.assertEqual(in_vain[""], 2)  # Each of its clients has tried.
        self.assertGreater(in_vain["--no-lean"], 2)

    def test_runs_replay_in_the_way_in_which_they_were_recorded(self):
        self.describe_store()
        for flag in ("", "--no-lean"):
            self.play("writes: 2, restart: n2, await: ready, read: everywhere", flag)
            self.assertEqual("lean" in json.loads(self.stored("test.json")), not flag)
            self.assertIn("same history", self.run_program("replay").stdout)

    def test_a_search_asks_for_the_version_once_after_the_install(self):
        ask = f"cd {self.here}; echo >>asked; find cache -name built | xargs cat"
        self.describe(install=["sh", "-c", "echo 2 >{cache}/built"], version=["sh", "-c", ask])
        self.run_program("campaign --env virtual --target kv --nemesis none --time-limit 1 "
                         "--seeds 1-4 --jobs 2 --keep-all --dir search")
        self.assertEqual((self.here / "asked").read_text(), "\n")
        files = self.here.glob("search/runs/*/*/2*/test.json")
        versions = [json.loads(one.read_text())["target-version"] for one in files]
        self.assertEqual(versions, ["2"] * 4)


class Shortcuts(InVirtualTime):
    def record(self, seed, **variables):
        """Returns what the run has stored, and how often its processes had to wait."""
        usual, self.variables = self.variables, self.variables | variables
        before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw
        history = self.play("writes: 1, await: 1500ms, restart: n1, await: 2s, writes: 1",
                            f"--seed {seed}")
        self.variables = usual
        stops = resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw - before
        names = ("n1.log", "n2.log", "log-times.txt", "virtual.json")
        return [history, *map(self.stored, names)], stops

    def test_the_run_is_the_same_without_them_and_from_a_checkpoint(self):
        self.write("kv/observer.py", OBSERVER)
        self.describe(nodes=2, start=["python3", "-SB", "{target}/observer.py"])
        for seed in (1, 2, 3):
            run, stops = self.record(seed)
            self.assertEqual(re.findall(r"'read', (-?1)", run[2]), ["1", "-1"])
            slow_run, all_stops = self.record(seed, FAULTLINE_NO_SHORTCUTS="1")
            self.assertEqual(run, slow_run)
            self.assertLess(stops, 0.7 * all_stops)
            self.assertEqual(run, self.record(seed, FAULTLINE_SAVE_AT="0.3 1.7")[0])

    def test_a_tested_command_sees_the_same_without_them(self):
        self.write("observer.py", OBSERVER.replace("time.sleep(999)", ""))
        self.write("job.sh", f"#!/bin/sh\ncd /tmp && exec python3 -SB {self.here}/observer.py")
        # The command inherits our variables, and their size changes its run. So the first run has
        # one of the same size that means nothing.
        self.variables["FAULTLINE_NO_SHORTCUTZ"] = "1"
        said = self.run_program("run --seed 2 -- ./job.sh").stdout
        self.variables["FAULTLINE_NO_SHORTCUTS"] = self.variables.pop("FAULTLINE_NO_SHORTCUTZ")
        again = self.run_program("run --seed 2 -- ./job.sh").stdout
        lines = [re.findall(r"(?m)^\d+ \(.*", text) for text in (said, again)]
        self.assertGreater(len(lines[0]), 1000)
        self.assertEqual(*lines)


if __name__ == "__main__":
    main()

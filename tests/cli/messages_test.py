"""Tests the command `messages`, the exact times of crashes, and known bugs.

usage: messages_test.py [TEST] PROGRAM
"""
import json
import re
import subprocess
from typing import Any

from scratch_target import ScratchTarget, main

SECOND = 1_000_000_000
# Each second n1 logs a line and sends it to n2, which logs it, too. n2 crashes at the third one.
NODE = r'''
import os, signal, socket, sys, time

udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("", 7000))
os.write(1, b"up\n")
if os.path.exists("crashed"):
    time.sleep(999)
for number in range(1, 999):
    if sys.argv[1] == "n1":
        time.sleep(1)
        os.write(1, b"sends \x1b[31m%d\n" % number)
        udp.sendto(b"ping %d\r\n" % number, ("10.99.0.2", 7000))
    else:
        os.write(1, b"got " + udp.recv(99))
        if number == 3 and sys.argv[2] == "crashes":
            open("crashed", "w").close()
            os.kill(os.getpid(), signal.SIGSEGV)
'''
ECHO = '''#!/usr/bin/python3 -S
import json, sys
for message in map(json.loads, sys.stdin):
    body = message["body"]
    print("got", body["type"], file=sys.stderr, flush=True)
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    answer |= {"echo": body["echo"]} if "echo" in body else {}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
'''
STREAM = r'''
import os, socket, sys, time

listener = socket.create_server(("", 7000))
os.write(1, b"up\n")
time.sleep(0.5 if sys.argv[1] == "n1" else 999)
peer = socket.create_connection(("10.99.0.2", 7000))
while True:
    peer.send(b"tcp")
    socket.socket(type=socket.SOCK_DGRAM).sendto(b"udp", ("10.99.0.2", 9))
    time.sleep(0.2)
'''


class WithEvents(ScratchTarget):
    def events(self, options: str = "") -> list[Any]:
        lines = self.run_program(f"messages --json {options}").stdout.splitlines()
        return [json.loads(line) for line in lines]

    def results(self) -> Any:
        return json.loads((self.here / "results/latest/results.json").read_text())


class Simulated(WithEvents):
    def setUp(self) -> None:
        super().setUp()
        self.run_program("test --nodes 3 --nemesis partition,kill --time-limit 4 --rate 20")

    def test_a_run_without_a_trace_is_repeated_once(self) -> None:
        first = self.run_program("messages")
        second = self.run_program("messages")
        self.assertIn("repeated once", first.stderr)
        self.assertEqual((second.stdout, second.stderr), (first.stdout, ""))
        self.assertRegex(first.stdout, r"\d\.\d{6} s  n\d -> n\d +\w+.*\[arrived at \d\.\d{6} s\]")
        self.assertEqual(list(self.here.glob("results/latest/*again*")), [])

    def test_a_broken_promise_is_set_apart_from_how_it_was_broken(self) -> None:
        self.run_program("test --bug stale-read --seed 3", 1)
        self.assertRegex(self.run_program("messages --only faults").stdout,
                         r"broken-promise \(a read misses nothing .*\): n\d answers")

    def test_all_kinds_are_merged_by_time(self) -> None:
        events = self.events()
        self.assertEqual({event["kind"] for event in events},
                         {"message", "log", "fault", "mark", "operation"})
        times = [event["time"] for event in events]
        self.assertEqual(times, sorted(times))
        trace = (self.here / "results/latest/trace.jsonl").read_text()
        self.assertEqual(sum(event["kind"] == "message" for event in events),
                         trace.count('"sent":'))

    def test_each_filter_keeps_what_it_names(self) -> None:
        every = self.events("--only messages")
        for options, fits in {
            "--node n2": lambda m: "n2" in (m["from"], m["to"]),
            "--between n1,clients": lambda m: {m["from"], m["to"]} == {"n1", "clients"},
            "--grep Vote --grep cut": lambda m: "Vote" in m["text"] or "cut" in m.get("why", "")
            + m.get("delayed", ""),
            "--lost": lambda m: "arrived" not in m,
            "--from 1 --to 1.5": lambda m: any(SECOND <= m.get(name, 0) <= 1.5 * SECOND
                                               for name in ("time", "arrived", "lost")),
        }.items():
            with self.subTest(options):
                kept = self.events(f"--only messages {options}")
                self.assertEqual(kept, [message for message in every if fits(message)])
                self.assertTrue(0 < len(kept) < len(every))

    def test_a_torn_trace_is_noted_and_a_link_is_no_trace(self) -> None:
        whole = self.run_program("messages").stdout
        trace = self.here / "results/latest/trace.jsonl"
        text = trace.read_text()
        trace.write_text(text[:text.index("\n", len(text) // 2) - 3])
        self.assertIn("the trace breaks off", self.run_program("messages").stderr)
        trace.rename(self.here / "torn.jsonl")
        trace.symlink_to(self.here / "torn.jsonl")
        self.assertEqual(self.run_program("messages").stdout, whole)

    def test_bad_options_and_changed_runs_are_refused(self) -> None:
        history = self.here / "results/latest/history.jsonl"
        text = history.read_text()
        history.write_text(text.replace('"write"', '"cas"', 1))
        self.assertIn("goes differently", self.run_program("messages", 254).stderr)
        history.write_text(text)
        for options, words in {"--node n9": "n1, n2, n3", "--only packets": "messages, logs",
                               "--from 2 --to 1": "after --from", "--between n1": "two"}.items():
            self.assertIn(words, self.run_program(f"messages {options}", 254).stderr)
        self.write("results/latest/trace.jsonl", '{"faultline-trace":1,"nodes":3}\n{"at":1,'
                   '"sent":1,"from":7,"to":0,"text":""}\n')
        self.assertIn("trace.jsonl:2", self.run_program("messages", 254).stderr)


class Programs(WithEvents):
    def run_nodes(self, how: str, environment: str = "virtual", code: int = 0) -> str:
        self.write("kv/node.py", NODE)
        self.describe(nodes=2, start=["python3", "-SB", "{target}/node.py", "{node}", how],
                      version=["echo", "kv version 2.4.1 (built in 2020)"])
        limit = 4 if environment == "virtual" else 0.3
        return self.run_program(f"test --target kv --env {environment} --nemesis none --rate 10 "
                                f"--time-limit {limit}", code).stdout

    def test_lines_of_logs_stand_between_the_messages_that_caused_them(self) -> None:
        self.run_nodes("lives")
        events = self.events("--between n1,n2 --grep 2 --only messages,logs --to 2.5")
        sends, message, got = [event for event in events if not event["text"].startswith("--")]
        self.assertEqual(sends["text"], "sends \\u001b[31m2")
        self.assertEqual((message["text"], message["content"]), ("ping 2", "ping 2\\r\\n"))
        self.assertEqual((got["from"], got["text"]), ("n2", "got ping 2"))
        self.assertTrue(0 < message["time"] - sends["time"] < 100_000)
        self.assertTrue(0 <= got["time"] - message["arrived"] < 100_000)

    def test_the_logs_of_an_older_version_do_not_get_the_times_of_other_logs(self) -> None:
        self.run_nodes("lives")
        self.assertEqual(self.events("--only logs --node n1")[0]["text"], "-- starting")
        (self.here / "results/latest/log-times.txt").unlink()
        log = self.here / "results/latest/n1.log"
        log.write_text(log.read_text().replace("starting", "starting in other words"))
        ended = self.run_program("messages --node n1")
        self.assertIn("their times are not known", ended.stderr)
        self.assertNotIn("sends", ended.stdout)

    def test_a_node_that_stays_down_is_shown_from_its_first_crash(self) -> None:
        self.describe(nodes=2, start=["sh", "-c", "test -e ran-{node} -a {node} = n2 && "
                                      "kill -SEGV $$; : >ran-{node}; sync; echo up; exec sleep 99"])
        lines = [{"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 2,
                  "workload": "unique-ids", "nemeses": ["kill"]},
                 *([second * SECOND, "nemesis", "invoke", "restart", None,
                    "n2" if second == 1 else "n1"] for second in range(1, 11)),
                 [11 * SECOND, 0, "invoke", "generate"]]
        self.write("schedule.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        output = self.run_program("test --schedule schedule.jsonl", 1).stdout
        self.assertIn("INVALID: n2 does not stay up", output)
        self.assertRegex(output, r"It first ended in this way at 1\.\d{6} s")
        self.assertRegex(output, r"1.000 s  kill and restart n2.*\n.*n2 crashed.*\n"
                                 r"(.* logs: .*\n)*.* 9 more steps")
        self.assertIn("n2 is found dead: it was ended by signal 11",
                      self.run_program("messages --only faults").stdout)

    def test_tcp_loses_messages_at_a_cut_and_delivers_them_after_it(self) -> None:
        self.write("kv/node.py", STREAM)
        self.describe(nodes=2, start=["python3", "-SB", "{target}/node.py", "{node}"])
        lines = [{"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 2,
                  "workload": "unique-ids", "nemeses": ["partition"]},
                 [SECOND, "nemesis", "invoke", "start-partition", None, ["one", "n1>n2 n2>n1"]],
                 [2 * SECOND, "nemesis", "invoke", "stop-partition"],
                 [5 * SECOND, 0, "invoke", "generate"]]
        self.write("schedule.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        self.run_program("test --schedule schedule.jsonl")
        cut = self.events("--between n1,n2 --only messages --from 1.1 --to 1.9")
        self.assertEqual({(m["text"], m.get("delayed"), m.get("why")) for m in cut},
                         {("tcp", "the link is cut", None), ("udp", None, "the link is cut")})

    def test_a_node_of_maelstrom_logs_before_it_answers(self) -> None:
        self.write("node.py", ECHO)
        self.run_program("maelstrom test -w echo --bin node.py --node-count 1 --time-limit 1")
        events = self.events("--node n0 --only messages,logs --grep echo")
        self.assertGreater(len(events), 3)
        self.assertEqual([(event["kind"], event["from"]) for event in events],
                         [("message", "clients"), ("log", "n0"), ("message", "n0")]
                         * (len(events) // 3))

    def test_a_run_in_real_time_has_only_its_history(self) -> None:
        self.run_nodes("lives", "local")
        self.assertIn("--env virtual", self.run_program("messages", 254).stderr)
        self.assertIn("generate", self.run_program("messages --only operations").stdout)

    def test_a_node_still_lives_at_the_time_of_its_crash_and_not_after_it(self) -> None:
        output = self.run_nodes("crashes", code=1)
        at = re.findall(r"INVALID: n2 was ended by signal 11 \(SIGSEGV\) at (\d\.\d{6}) s", output)
        self.assertRegex(output, " debug results/.*\n  explain  .* explain results/kv-[^\n]*\n$")
        run = (self.here / "results/latest").resolve()
        for later, lives in ((0.0, True), (0.000002, False)):
            ended = subprocess.run(
                [self.program, "replay", run, "--stop-at", f"{float(at[0]) + later:.6f}"],
                cwd=self.here, env=self.variables, input="\n", capture_output=True, text=True)
            self.assertIn("n1: gdb", ended.stderr)
            self.assertEqual("n2: gdb" in ended.stderr, lives, ended.stderr)

    def test_known_bugs_go_by_version_and_signs(self) -> None:
        crash = {"kinds": ["node-crashed"], "identities": ["SIG*V"]}
        self.run_nodes("crashes", code=1)
        self.assertNotIn("known_bugs", self.results())
        for fields, fit in [
            ({"matches": [crash], "fixed-in": ["2.3.9", "2.4.2"]}, "matches"),
            ({"matches": [crash], "fixed-in": ["2.3.9", "2.10.0"]}, "matches"),
            ({"may-be": [crash | {"after": ["kill|generate"], "max-nodes": 2}]}, "may-be"),
            ({"matches": [crash], "fixed-in": ["2.4.1", "2.5.3"]}, None),
            ({"matches": [crash], "fixed-in": ["2.3.9"]}, None),
            ({"matches": [crash], "since": "2.4.2"}, None),
            ({"matches": [crash], "not-in": ["2.4.1"]}, None),
            *(({"matches": [crash | sign]}, None) for sign in (
                {"kinds": ["lost-write"]}, {"identities": ["SIGABRT"]}, {"after": ["kill"]},
                {"unless": ["generate"]}, {"unless": ["kill|generate"]},
                {"settings": ["serializable=on"]}, {"min-nodes": 3}, {"workloads": ["set"]},
                {"operations": ["kill"]}, {"errors": ["future"]}, {"facts": ["lost"]}))]:
            with self.subTest(fields):
                bug = {"name": "#1", "about": "it\x1b falls", "link": "https://kv.example/1"}
                self.write("kv/known-bugs.json", json.dumps([bug | fields]))
                output = self.run_program("analyze", 1).stdout
                fits = [each["fit"] for each in self.results().get("known_bugs", [])]
                self.assertEqual(fits, [fit] if fit else [])
                if fit == "matches":
                    self.assertRegex(output, r"matches #1: it\\u001b falls\n +This is 2.4.1; it is "
                                     r"fixed in 2.3.9 and [\d.]+ https://kv.example/1\n")
        self.write("kv/known-bugs.json", '[{"name": "a", "about": "b",\n"matches": [{"kind": 1}]}]')
        self.assertRegex(self.run_program("analyze", 1).stdout, "known-bugs.json: line 2")


if __name__ == "__main__":
    main()

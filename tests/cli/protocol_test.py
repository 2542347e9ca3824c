"""Tests the check `protocol` on real programs: net/rpc, gRPC, a decoder, and printed messages.

usage: protocol_test.py [TEST] PROGRAM
"""
import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from scratch_target import ScratchTarget, main

STORE = Path(__file__).resolve().parent / "rpc_store"
TRANSPORTS = ("rpc", "grpc")
# The follower `stale` misses some writes, and then asks for the votes of those that have them.
STALE_CANDIDATE = """
about: A follower with a stale log stands for election
steps:
  - name: {stale: follower}
  - drop: {message: append, to: stale}
  - writes: 3
  - stand: stale
  - await: 1s
  - heal
"""
# Each second n1 sends n2 an entry, and n2 acknowledges it. A hasty n2 acknowledges the next one.
NODE = '''
import json, socket, sys, time
from decoder import neutral_form

me, how, manner = sys.argv[1:]
other = "10.99.0.2" if me == "n1" else "10.99.0.1"
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("", 7000))
sys.stdout = open(1, "w", buffering=8192)  # Python's own buffer would not fill in so short a run.
print("up", flush=True)
for index in range(1, 999):
    if me == "n1":
        time.sleep(0.01 if manner == "buffers" else 1)
        data = b"%d %d" % (index, index - 1)
    else:
        data = b"%d" % (int(udp.recv(99).split()[0]) + (manner == "hasty"))
    if how == "prints":
        print("faultline-message", json.dumps(neutral_form(data) | {"to": other}),
              flush=manner != "buffers")
    udp.sendto(data, (other, 7000))
'''
# n1 wins a vote and sends a heartbeat, in JSON with the names of the paper.
VOTER = '''
import json, socket, sys, time

udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("", 7000))
for request in ({"lastLogIndex": 0, "lastLogTerm": 0}, {"prevLogIndex": 0, "prevLogTerm": 0}):
    if sys.argv[1] == "n1":
        time.sleep(0.5)
        udp.sendto(json.dumps({"term": 1} | request).encode(), ("10.99.0.2", 7000))
        udp.recv(99)
    else:
        answer = {"term": 1, "voteGranted" if "lastLogTerm" in request else "success": True}
        udp.sendto(json.dumps(answer).encode(), udp.recvfrom(99)[1])
print("up", flush=True)
time.sleep(999)
'''
DECODER = '''
import base64, json, sys

def neutral_form(data):
    index, *commit = map(int, data.split())
    if not commit:
        return {"kind": "append-reply", "term": 1, "ok": True, "match_index": index}
    return {"kind": "append", "term": 1, "prev_log_index": index - 1, "commit": commit[0],
            "prev_log_term": min(index - 1, 1), "entries": [{"term": 1, "command": index}]}

if __name__ == "__main__":
    seen = set()
    for write in map(json.loads, sys.stdin):
        assert write["bytes"] not in seen, "a decoder with a state would be confused"
        seen.add(write["bytes"])
        print(json.dumps([neutral_form(base64.b64decode(write["bytes"]))]), flush=True)
'''


class WithCheck(ScratchTarget):
    def setUp(self) -> None:
        super().setUp()
        self.need_virtual_time()

    def check_of(self, options: str, code: int = 0) -> Any:
        """Makes a run, and returns the result of the check `protocol` with all findings."""
        self.run_program(f"test --env virtual --seed 1 {options}", code)
        results = json.loads((self.here / "results/latest/results.json").read_text())
        check = next(one for one in results["checks"] if one["checker"] == "protocol")
        return check | {"findings": results["findings"]}

    def history(self) -> list[Any]:
        lines = (self.here / "results/latest/history.jsonl").read_text().splitlines()
        return [op for op in map(json.loads, lines) if isinstance(op, list)]

    def assert_breaks(self, rule: str, check: Any) -> None:
        self.assertIn(("broken-rule", rule),
                      [(one["kind"], one.get("identity")) for one in check["findings"]])


class Summaries(ScratchTarget):
    def test_series_and_campaigns_say_once_what_was_not_judged(self) -> None:
        options = "--target raft --nemesis membership --time-limit 5 --seeds 1-2"
        for command in (f"test {options}", f"campaign {options} --dir search"):
            with self.subTest(command):
                out = self.run_program(f"{command} --nemesis-interval 1").stdout
                self.assertEqual(len(re.findall("not judged in . of 2 runs: no-majority", out)), 1)
        page = (self.here / "search/index.html").read_text()
        self.assertIn("of 2 runs: no-majority", page)


class RpcStore(WithCheck):
    def setUp(self) -> None:
        super().setUp()
        if shutil.which("go") is None:
            self.skipTest("needs go")
        # Nodes cannot reach the proxy of Go's modules.
        subprocess.run(["go", "mod", "download"], cwd=STORE, check=True)
        # The store is built once, in the user's cache, since gRPC takes long to compile.
        self.variables = dict(os.environ)
        (self.here / "store").symlink_to(STORE)

    def test_the_correct_store_is_valid_and_all_of_its_messages_are_understood(self) -> None:
        for transport in TRANSPORTS:
            with self.subTest(transport):
                check = self.check_of(f"--target ./store --set transport={transport} --rate 20 "
                                      "--nemesis partition,kill --nemesis-interval 1 "
                                      "--time-limit 8")
                self.assertGreater(check["protocol_messages"], 300)
                self.assertEqual((check["not_understood"], check["not_judged"]), (0, []))

    def test_a_new_leader_reaches_the_situation_of_a_refused_append(self) -> None:
        self.write("behind.yaml", "steps: [kill: follower, writes: 3, restart: all, writes: 2, "
                   "await: 1s]")
        check = self.check_of("--target ./store --scenario behind.yaml")
        self.assertIn("refused-append", check["situations_reached"])
        self.assertIn("snapshot", check["situations_missed"])

    def test_a_vote_that_ignores_the_log_is_a_stale_vote(self) -> None:
        self.write("stale.yaml", STALE_CANDIDATE)
        for transport in TRANSPORTS:
            with self.subTest(transport):
                options = f"--target ./store --scenario stale.yaml --set transport={transport}"
                self.check_of(options)
                self.assert_breaks("stale-vote",
                                   self.check_of(f"{options} --set bug=vote-ignores-log", 1))

    def test_a_leader_that_commits_alone_is_found_without_any_fault(self) -> None:
        for transport in TRANSPORTS:
            with self.subTest(transport):
                self.assert_breaks("early-commit", self.check_of(
                    f"--target ./store --set transport={transport} --set bug=commit-alone "
                    "--nemesis none --rate 20 --time-limit 1", 1))

    def test_doctor_prints_a_mapping_that_can_be_kept_and_fails_on_a_broken_rule(self) -> None:
        (self.here / "store").unlink()
        shutil.copytree(STORE, self.here / "store")
        doctor = "doctor --env virtual --target ./store"
        mapping = re.search(r'^"protocol": {.*?^}', self.run_program(doctor).stdout, re.M | re.S)
        assert mapping is not None
        self.assertRegex(mapping[0], r'"vote-reply": {.*"ok": "\w+"')
        target = (STORE / "target.json").read_text()
        self.write("store/target.json", target.replace('"protocol": "raft"', mapping[0]))
        said = self.run_program(f"{doctor} --set bug=vote-ignores-log", 2).stdout
        self.assertRegex(said, "protocol rules +no +the rule stale-vote is broken")

    def test_a_walk_ends_soon_after_a_broken_rule(self) -> None:
        self.write("walk.yaml", "{lenient: true, steps: [%s]}" % ("writes: 1, await: 1s, " * 8))
        ends = {}
        for flag in ("", "--no-fail-fast", "--no-lean"):
            self.assert_breaks("early-commit", self.check_of(
                f"--target ./store --set bug=commit-alone --scenario walk.yaml {flag}", 1))
            ends[flag] = self.history()[-1][0] / 1e9
        self.assertLess(ends.pop(""), 4)
        self.assertGreater(min(ends.values()), 8)

    def test_a_point_of_a_message_has_its_kind_and_keeps_its_former_name(self) -> None:
        def struck(point: str, options: str = "") -> str:
            self.write("strike.yaml", "steps: [load, strike: {at: %s, nodes: leader, "
                       "fault: kill-before}, heal]" % point)
            self.check_of(f"--target ./store --scenario strike.yaml {options}")
            marks = [op[5] for op in self.history() if op[3] == "strike"]
            return json.dumps(marks[-1])
        self.assertIn("send node append entries", struck("send node append entries"))
        former = re.search(r"send node[^\"]* size \d+", struck("send node", "--no-point-kinds"))
        assert former is not None
        self.assertIn("send node append", struck(former[0]))

    def test_a_step_that_waits_for_a_message_wakes_as_if_it_had_polled(self) -> None:
        self.write("vote.yaml",
                   "steps: [writes: 1, kill: leader, await: {message: vote}, writes: 1]")
        for scenario in ("vote.yaml", "rival-candidates", "late-votes"):
            runs = []
            for name in ("FAULTLINE_NO_SHORTCUTZ", "FAULTLINE_NO_SHORTCUTS"):
                self.variables = os.environ | {name: "1"}
                self.check_of(f"--target ./store --scenario {scenario}")
                runs.append(self.history())
            self.assertEqual(*runs, scenario)

    def test_the_messages_say_who_leads_if_the_target_cannot_be_asked(self) -> None:
        (self.here / "store").unlink()
        shutil.copytree(STORE, self.here / "store", ignore=shutil.ignore_patterns("target.json"))
        lines = (STORE / "target.json").read_text().splitlines()
        self.write("store/target.json", "\n".join(one for one in lines if '"leader"' not in one))
        self.write("new.yaml", "steps: [writes: 1, isolate: leader, await: new-leader, writes: 1]")
        self.check_of("--target ./store --scenario new.yaml")
        self.assertGreater(len({op[-1][0] for op in self.history() if op[3] == "leader"}), 1)

    def test_a_trace_does_not_change_which_messages_a_step_counts(self) -> None:
        self.write("count.yaml", "steps: [load, await: {message: all, to: n2, count: 40}, kill: n2,"
                   " heal]")
        histories = []
        for options in ("", "--trace"):
            self.check_of(f"--target ./store --scenario count.yaml {options}")
            histories.append(self.history())
        self.assertEqual(histories[0], histories[1])


class BrokenRule(ScratchTarget):
    BUG = "--bug vote-without-log --no-agreement --seed 1 --time-limit 10"

    def test_it_replays_and_shrinks(self) -> None:
        self.run_program(f"test {self.BUG}", 1)
        run = (self.here / "results/latest").resolve()
        self.assertIn("this breaks the rule stale-vote", (run / "story.txt").read_text())
        for command in ("replay", "shrink"):
            self.assertIn("the rule stale-vote is broken",
                          self.run_program(f"{command} {run}", 1).stdout)

    def test_it_can_be_a_known_failure(self) -> None:
        for rule, code in (("stale-vote", 0), ("two-votes", 1)):
            self.write("known.txt", f"raft register protocol: broken-rule: {rule}\n")
            self.run_program(f"test {self.BUG} --known-failures known.txt", code)


class PrivateEncoding(WithCheck):
    def check_with(self, how: str, manner: str, code: int, **protocol: Any) -> Any:
        self.write("kv/node.py", NODE)
        self.write("kv/decoder.py", DECODER)
        self.describe(nodes=2, protocol={"name": "raft"} | protocol,
                      start=["python3", "-SB", "{target}/node.py", "{node}", how, manner])
        return self.check_of("--target kv --nemesis none --rate 5 --time-limit 3", code)

    def assert_judged(self, how: str, **protocol: Any) -> None:
        check = self.check_with(how, "patient", 0, **protocol)
        self.assertGreater(check["protocol_messages"], 1)
        self.assertEqual(check["not_understood"], 0)
        self.assert_breaks("false-ack", self.check_with(how, "hasty", 1, **protocol))

    def test_doctor_suggests_the_line(self) -> None:
        self.write("kv/node.py", VOTER)
        self.describe(nodes=2, start=["python3", "-SB", "{target}/node.py", "{node}"])
        self.assertIn('add this line to target.json: "protocol": "raft"',
                      self.run_program("doctor --env virtual --target kv").stdout)

    def test_a_decoder_gives_the_messages(self) -> None:
        self.assert_judged("sends", decoder=["python3", "-SB", "{target}/decoder.py"])

    def test_a_decoder_gets_no_line_twice_when_its_run_saves_a_checkpoint(self) -> None:
        self.write("kv/node.py", NODE)
        self.write("kv/decoder.py", DECODER)
        self.describe(nodes=2, setup=["sleep", "3"],
                      protocol={"name": "raft", "decoder": ["python3", "{target}/decoder.py"]},
                      start=["python3", "-SB", "{target}/node.py", "{node}", "sends", "patient"])
        for name in "ab":
            self.write(f"steps/{name}.yaml", "steps: [writes: 1, await: 2s]")
        said = self.run_program("test steps --target kv --env virtual --jobs 1").stdout
        self.assertIn("VALID: all 2 scenarios", said)

    def test_nodes_print_their_messages(self) -> None:
        self.assert_judged("prints", printed=True)

    def test_no_rule_is_judged_after_a_fault_that_wipes_data(self) -> None:
        self.write("kv/node.py", NODE)
        self.write("kv/decoder.py", DECODER)
        self.write("wipe.yaml", "steps: [fault: {name: rebuild, nodes: n2}, writes: 1, await: 1s]")
        self.describe(nodes=2, faults={"rebuild": {"inject": ["true"]}},
                      protocol={"name": "raft", "printed": True, "wiping_faults": ["rebuild"]},
                      start=["python3", "-SB", "{target}/node.py", "{node}", "prints", "patient"])
        check = self.check_of("--target kv --scenario wipe.yaml")
        self.assertRegex(" ".join(check["not_judged"]), "when a disk lost data")

    def test_printing_through_a_buffer_makes_the_verdict_unknown(self) -> None:
        check = self.check_with("prints", "buffers", 2, printed=True)
        self.assertIn("must flush its output", check["reason"])

    def test_a_decoder_that_fails_makes_the_verdict_unknown(self) -> None:
        check = self.check_with("sends", "hasty", 2, decoder=["sh", "-c", "echo broken >&2"])
        self.assertRegex(check["reason"], "the decoder has ended.*it said: broken")


if __name__ == "__main__":
    main()

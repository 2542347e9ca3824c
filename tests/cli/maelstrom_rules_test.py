"""`faultline maelstrom test` passes what Maelstrom passes, and fails what it fails."""
import json
import shutil
import subprocess
from pathlib import Path

from scratch_target import ScratchTarget, main

NODE = Path(__file__).resolve().parent / "maelstrom_node.py"
PIPES = """
import os, stat
streams = [os.fstat(number) for number in (0, 1)]
assert all(stat.S_ISFIFO(one.st_mode) for one in streams) and os.get_blocking(0)
open("/dev/stdin").close()
"""
GO_ECHO = """package main
import ("encoding/json"; "os")
func main() {
    for in := json.NewDecoder(os.Stdin); ; {
        var m struct { Src, Dest string; Body map[string]any }
        in.Decode(&m)
        go json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src,
            "body": map[string]any{"type": m.Body["type"].(string) + "_ok",
                "in_reply_to": m.Body["msg_id"], "echo": m.Body["echo"]}})
        println("answered")
    }
}
"""


class WithNode(ScratchTarget):
    def run_node(self, workload: str, change: str, code: int, options: str = "") -> str:
        given = options.split()
        usual = {"--node-count": "1", "--time-limit": "1", "--rate": "30", "--bin": str(NODE)}
        given += [word for pair in usual.items() if pair[0] not in given for word in pair]
        ended = subprocess.run([self.program, "maelstrom", "test", "-w", workload, *given, "--",
                                change], cwd=self.here, capture_output=True, text=True)
        if "cannot be made here" in ended.stderr or "trying real time" in ended.stdout:
            self.skipTest("this machine has no virtual time")
        self.assertEqual(ended.returncode, code, ended.stdout + ended.stderr)
        return ended.stdout + ended.stderr

    def stored(self, name: str) -> str:
        return (self.here / "results/latest" / name).read_text()


class Availability(WithNode):
    def test_an_operation_that_a_halt_leaves_open_has_not_failed(self) -> None:
        self.run_node("echo", "pass", 0, "--availability total")
        lines = self.stored("history.jsonl").splitlines(keepends=True)
        asked = [i for i, line in enumerate(lines) if '"invoke"' in line and '"echo"' in line]
        (self.here / "results/latest/history.jsonl").write_text("".join(lines[:asked[5] + 1]))
        self.assertIn("5 of 5 operations succeeded", self.run_program("analyze", 2).stdout)


class Streams(WithNode):
    def test_they_are_pipes_also_after_a_kill(self) -> None:
        for environment in ("virtual", "local"):
            with self.subTest(environment):
                self.run_node("echo", PIPES, 0,
                              f"--env {environment} --nemesis kill --time-limit 4")
                self.assertIn("killed", self.stored("n0.log"))

    def test_no_request_reaches_a_restarted_node_before_it_has_answered_init(self) -> None:
        change = ("import select, time\n"
                  "if 'id' in answer: answer['id'] = [message['src'], body['msg_id']]\n"
                  "if kind == 'init': time.sleep(0.2); assert not select.select([0], [], [], 0)[0]")
        self.run_node("unique-ids", change, 0, "--nemesis kill --concurrency 99 --time-limit 3")

    def test_a_missing_interpreter_is_reported(self) -> None:
        self.write("node", "#!/no/such/ruby\n")
        self.assertIn("not found", self.run_node("echo", "", 255, "--bin ./node"))

    def test_messages_have_an_id(self) -> None:
        self.run_node("echo", "reply['id'] = message['id'] + 1", 0)

    def test_a_node_in_go_needs_few_stops_and_no_time(self) -> None:
        if not shutil.which("go"):
            self.skipTest("there is no go")
        self.write("echo.go", GO_ECHO)
        subprocess.run(["go", "build", "echo.go"], cwd=self.here, check=True)
        self.run_node("echo", "", 0, "--bin ./echo --rate 2000")
        answered = self.stored("n0.log").count("answered")
        self.assertGreater(answered, 1700)
        self.assertLess(json.loads(self.stored("virtual.json"))["stops"], 3 * answered)


class Schemas(WithNode):
    def test_null_is_an_empty_list(self) -> None:
        change = "if kind == 'read' and body['msg_id'] < 9: answer['messages'] = None"
        self.run_node("broadcast", change, 0, "--availability total")
        self.run_node("kafka", "if kind == 'poll': answer['msgs'] = {'999': None} | answer['msgs']",
                      0, "--availability total")

    def test_an_answer_may_have_no_other_field(self) -> None:
        for workload, kind in [("broadcast", "broadcast"), ("broadcast", "topology"),
                               ("g-counter", "read"), ("kafka", "commit_offsets")]:
            with self.subTest(kind):
                said = self.run_node(workload, f"if kind == '{kind}': answer['more'] = 1", 1)
                self.assertIn(f"{kind}_ok has no field 'more'", said)

    def test_init_ok_and_errors_may_have_any(self) -> None:
        change = "if kind == 'init' or 'code' in answer: answer['more'] = 1"
        self.assertNotIn("no field", self.run_node("lin-kv", change, 0, "--rate 200"))

    def test_numbers_must_be_integers(self) -> None:
        self.assertIn("'msg_id'", self.run_node("unique-ids", "answer['msg_id'] = None", 1))
        self.run_node("g-counter", "if kind == 'read': answer['value'] += 0.0", 1)

    def test_a_message_has_nothing_beside_its_body(self) -> None:
        self.assertIn("not 'time'", self.run_node("echo", "reply['time'] = 1", 255))

    def test_a_line_has_nothing_beside_its_json(self) -> None:
        for form in ("'\\ufeff%s'", "'%s\\0more'"):
            change = f"import json; print({form} % json.dumps(reply | {{'body': {{}}}}))"
            self.assertIn("it is not JSON", self.run_node("echo", change, 0))
            self.run_program("messages")

    def test_ids_are_compared_as_json(self) -> None:
        self.run_node("unique-ids", "if 'id' in answer: answer['id'] += 1 << 100", 0)
        twice = "if 'id' in answer and answer['id'] < 3: answer['id'] = dict({})".format(
            "sorted({'a': 1, 'b': 2}.items(), reverse=answer['id'] == 1)")
        self.run_node("unique-ids", twice, 1)


class Verdicts(WithNode):
    def test_a_read_may_list_a_message_twice(self) -> None:
        said = self.run_node("broadcast", "if kind == 'read': answer['messages'] *= 2", 0)
        self.assertIn("listed an element twice", said)

    def test_a_message_that_comes_back_as_text_is_missing(self) -> None:
        change = "if kind == 'read': answer['messages'] = list(map(str, answer['messages']))"
        self.run_node("broadcast", change, 1)

    def test_a_read_may_list_only_what_was_added(self) -> None:
        said = self.run_node("broadcast", "if kind == 'read': answer['messages'] += ['x']", 1)
        self.assertIn('read "x", which nobody added', said)

    def test_each_type_of_request_must_succeed(self) -> None:
        change = "if kind == 'commit_offsets': answer.update(type='error', code=10)"
        self.assertIn("no commit_offsets ever succeeded", self.run_node("kafka", change, 2))

    def run_schedule(self, workload: str, nemesis: str, *ops: list[object]) -> None:
        plan = {"faultline": "schedule", "target": "maelstrom", "environment": "virtual",
                "workload": workload, "nodes": 1, "concurrency": 1, "threads-per-key": 1,
                "nemeses": [nemesis], "settings": [f"bin={NODE}", "arg=pass"]}
        self.write("own.jsonl", "".join(json.dumps(line) + "\n" for line in [plan, *ops]))
        self.run_program("test --schedule own.jsonl")

    def test_a_schedule_may_have_only_a_cas_that_fails(self) -> None:
        self.run_schedule("register", "none", [0, 0, "invoke", "write", 0, 1],
                          [9, 0, "invoke", "cas", 0, [2, 3]])

    def test_a_schedule_may_cut_off_the_clients_of_echo(self) -> None:
        self.run_schedule("echo", "partition", [0, 0, "invoke", "echo", None, "answered"],
                          [10**8, "nemesis", "invoke", "start-partition", None,
                           ["mine", "clients>n1"]],
                          [10**9, 0, "invoke", "echo", None, "lost"],
                          [2 * 10**9, "nemesis", "invoke", "stop-partition"])
        self.assertIn("timeout", next(self.here.glob("results/*/2*/history.jsonl")).read_text())

    def test_each_echo_must_come_back(self) -> None:
        change = "if body['msg_id'] == 3 and message['src'] == 'c1': answer = None"
        self.assertIn("did not come back", self.run_node("echo", change, 1))

    def test_only_a_register_has_keys_that_do_not_exist(self) -> None:
        change = "if kind == 'read' and body['msg_id'] < 9: answer.update(type='error', code=20)"
        self.run_node("g-counter", change, 0)


class Kafka(WithNode):
    def test_a_poll_names_few_keys(self) -> None:
        change = "if kind == 'poll': print(len(body['offsets']), file=sys.stderr)"
        self.run_node("kafka", change, 0, "--rate 1000 --time-limit 2 --concurrency 2")
        counts = [int(line) for line in self.stored("n0.log").splitlines() if line.isdigit()]
        self.assertLess(sum(counts) / len(counts), 8)
        self.assertGreater(counts[-1], 50)

    def test_the_last_polls_go_on_until_they_have_caught_up(self) -> None:
        self.run_node("kafka", "if kind == 'poll' and body['msg_id'] < 60: answer['msgs'] = {}", 0)
        said = self.run_node("kafka", "if kind == 'poll': answer['msgs'].pop('0', None)", 1)
        self.assertIn("nobody ever polled it", said)

    def test_time_passes_while_every_poll_fails(self) -> None:
        self.run_node("kafka", "if kind == 'poll': answer.update(type='error', code=13)", 2)

    def test_all_messages_are_counted(self) -> None:
        self.assertRegex(self.run_node("kafka", "pass", 0), r"; [12]\.\d\d per operation in all")


class Names(WithNode):
    CHANGE = "if kind == 'init': print('I am', body['node_id'], file=sys.stderr)"

    def test_a_node_has_one_name(self) -> None:
        self.run_node("echo", self.CHANGE, 0, "--node-count 2 --nemesis partition")
        self.assertIn("I am n0", self.stored("n0.log"))
        self.assertIn("I am n1", self.stored("n1.log"))
        self.assertIn("n0>n1", self.stored("history.jsonl"))
        self.assertNotRegex(self.stored("history.jsonl"), r"\bn2\b")
        self.assertIn("byte for byte", self.run_program("replay").stdout)

    def test_a_schedule_of_an_older_version_keeps_its_names(self) -> None:
        plan = {"faultline": "schedule", "target": "maelstrom", "environment": "virtual",
                "workload": "echo", "nodes": 2, "concurrency": 2, "nemeses": ["kill"],
                "settings": [f"bin={NODE}", f"arg={self.CHANGE}", "first-node=0"]}
        kill = [0, "nemesis", "invoke", "kill", None, "n2"]
        self.write("old.jsonl", f"{json.dumps(plan)}\n{json.dumps(kill)}\n")
        self.run_program("test --schedule old.jsonl")
        self.assertRegex(self.stored("n2.log"), "(?s)I am n1.*killed")


if __name__ == "__main__":
    main()

"""`doctor --target`: what it tries, how long it waits, and what it shows and keeps."""
import json
from typing import Any

from scratch_target import ScratchTarget, main

# It keeps all kinds of object in one file for each key, as a store with one table would.
ONE_TABLE = """import json, pathlib, sys
for op in map(json.loads, sys.stdin):
    file = pathlib.Path(sys.argv[1]) / f"key-{op['key']}"
    held = json.loads(file.read_text()) if file.exists() else [None, []][op["key"] % 100]
    if op["f"] == "write": held = op["value"]
    if op["f"] == "cas" and held != op["value"][0]:
        print(json.dumps({"type": "fail", "error": "mismatch"}), flush=True)
        continue
    if op["f"] == "cas": held = op["value"][1]
    if op["f"] == "add": held = (held or []) + [op["value"]]
    file.write_text(json.dumps(held))
    print(json.dumps({"type": "ok"} | ({"value": held} if op["f"] == "read" else {})), flush=True)
"""
# Its first cas, its first dequeue and its first write of 5 take effect, but their answers are lost.
LOSES_ANSWERS = """import json, pathlib, sys
for op in map(json.loads, sys.stdin):
    f, file = op["f"], pathlib.Path(sys.argv[1]) / f"key-{op['key']}"
    held = json.loads(file.read_text()) if file.exists() else None
    answer = {"type": "ok"} | ({"value": held} if f in ("read", "dequeue") else {})
    if f in ("write", "enqueue"): held = op["value"]
    elif f == "cas" and held != op["value"][0]: answer = {"type": "fail", "error": "mismatch"}
    elif f == "cas": held = op["value"][1]
    elif f == "dequeue" and held is None: answer = {"type": "fail", "error": "empty"}
    elif f == "dequeue": held = None
    file.write_text(json.dumps(held))
    if (f in ("cas", "dequeue") or op.get("value") == 5) and not file.with_name(f).exists():
        file.with_name(f).touch()
        answer = {"type": "info", "error": "timeout"}
    print(json.dumps(answer), flush=True)
"""
# Each log has the lines that explain the failure, and then others that hide them.
CAUSES = {
    "java": ['Exception in thread "main" java.lang.IllegalStateException: no start',
             "Caused by: java.net.BindException: Address already in use"],
    "log4j": ["[2026-01-01 00:00:00,000] ERROR Exiting Kafka due to fatal exception",
              "org.apache.kafka.common.config.ConfigException: Missing node.id"],
    "python": ["ModuleNotFoundError: No module named 'swift'"],
    "erlang": ["BOOT FAILED", "Exception during startup:", "    {badmatch,{error,enoent}}"],
    "json": ['{"t":{"$date":"2026-01-01T00:00:00.000+00:00"},"s":"E",  "c":"CONTROL",'
             '"msg":"DBException in initAndListen, terminating"}']}


class Trial(ScratchTarget):
    def steps(self, options: str = "--env local", code: int = 0) -> dict[str, Any]:
        self.need_virtual_time()
        said = json.loads(self.run_program(f"doctor --target kv --json {options}", code).stdout)
        self.logs = self.here / said["logs"]
        return {step["name"]: step for step in said["steps"]}

    def test_it_tries_both_environments_and_keeps_their_logs(self) -> None:
        self.describe()
        self.assertTrue(self.steps("")["virtual time"]["works"])
        for environment in ("local", "virtual"):
            self.assertIn("up", (self.logs / environment / "n1.log").read_text())
        self.assertIn("The logs are in kept/doctor/kv-",
                      self.run_program("doctor --target kv --env virtual --results kept").stdout)

    def test_it_reads_the_list_of_known_bugs(self) -> None:
        self.describe()
        self.write("kv/known-bugs.json", '[{"name": "#1", "about": "it hangs", "mayb": []}]')
        self.assertIn("mayb", self.steps("--env virtual")["known bugs"]["detail"])

    def test_a_test_can_do_without_virtual_time(self) -> None:
        self.variables["ONLY_IN_REAL_TIME"] = "1"  # Virtual time has variables of its own.
        self.describe(
            start=["sh", "-c", '[ "$ONLY_IN_REAL_TIME" ] || exit 3; echo up; exec sleep 999'])
        step = self.steps("")["virtual time"]
        self.assertFalse(step["works"])
        self.assertIn("start: kv: n1 exited with status 3", step["detail"])
        self.assertFalse(self.steps("--env virtual", 2)["start"]["works"])

    def test_each_kind_of_object_has_its_own_key(self) -> None:
        self.write("kv/client.py", ONE_TABLE)
        self.describe(client=["python3", "{target}/client.py", str(self.here)],
                      workloads=["register", "set"])
        self.assertEqual(self.steps()["set read"]["detail"], "ok: [1]")

    def test_a_lost_answer_is_not_held_against_the_client(self) -> None:
        self.write("kv/client.py", LOSES_ANSWERS)
        self.describe(client=["python3", "{target}/client.py", str(self.here)],
                      workloads=["register", "queue"])
        steps = self.steps()
        self.assertEqual(steps["register read again"]["detail"], "ok: 2")
        self.assertTrue(steps["register same value"]["works"])
        self.assertEqual(steps["queue dequeue"]["detail"], "ok: 1")

    def test_logs_and_transactions_that_only_append_are_tried(self) -> None:
        client = """while read -r op; do case $op in
          *'"send"'*) echo '{"type": "ok", "value": [0, 1]}' ;;
          *'"poll"'*) echo '{"type": "ok", "value": []}' ;;
          *'"w"'*) exit 1 ;;
          *'"txn"'*) echo '{"type": "ok", "value": [["append", 1, 1], ["r", 1, [1]]]}' ;;
          *) echo '{"type": "ok"}' ;;
        esac; done"""
        self.describe(client=["sh", "-c", client], workloads=["log", "append"])
        self.assertLessEqual({"log send", "log assign", "log poll", "txn txn"},
                             set(self.steps("--env virtual")))

    def test_a_failed_start_shows_its_cause(self) -> None:
        self.describe(start=["sh", "-c", "cat {target}/log; seq 20; exit 1"])
        for name, lines in CAUSES.items():
            with self.subTest(name):
                self.write("kv/log", "".join(f"starting\n{line}\n" if line[0] != " " else
                                             f"\n{line}\n" for line in lines))
                detail = self.steps(code=2)["start"]["detail"]
                for line in lines:
                    self.assertIn(line, detail)
                self.assertNotIn("\n  starting", detail)

    def test_it_waits_as_long_as_the_target_allows(self) -> None:
        late = """begin=$(date +%s); while read -r op; do
          if [ "$(date +%s)" -lt $((begin + 20)) ]; then echo '{"type": "fail", "error": "early"}'
          else echo '{"type": "ok", "value": 1}'; fi; done"""
        for timeouts, code in (({"recovery": 10}, 2), ({"recovery": 30}, 0)):
            self.describe(client=["sh", "-c", late], timeouts=timeouts)
            self.steps("--env virtual", code)

    def test_each_own_fault_is_injected_and_healed(self) -> None:
        def say(words: str) -> list[str]:
            return ["sh", "-c", f"echo {words} >&2"]

        self.describe(nodes=3, leader={"run": ["echo", "n2"]}, faults={
            "depose": {"inject": say("deposed {node}"), "heal": say("healed"), "on": "leader"},
            "compaction": {"inject": say("compacted {kept}")},
            "lag": {"inject": say("wrote {entries}"), "entries": 1000},
            "broken": {"inject": ["false"]}})
        steps = self.steps("--env virtual", 2)
        self.assertEqual([name for name, step in steps.items() if not step["works"]],
                         ["fault broken", "election"])
        log = (self.logs / "virtual/faults.log").read_text()
        for words in ("deposed n2", "healed", "compacted 10", "wrote 10"):
            self.assertEqual(log.count(words), 1, log)

    def test_a_setting_chooses_the_version(self) -> None:
        self.describe(version=["echo", "{set:release}"],
                      settings={"release": {"choices": {"old": "1.0", "new": "2.0"}}})
        self.assertEqual(self.steps("--env virtual --set release=new")["version"]["detail"], "2.0")
        self.run_program("test --target kv --env virtual --time-limit 2 --nemesis none "
                         "--set release=new")
        stored = json.loads((self.here / "results/latest/test.json").read_text())
        self.assertEqual(stored["target-version"], "2.0")


if __name__ == "__main__":
    main()

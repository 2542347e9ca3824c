"""Tests models that are programs.

usage: own_models_test.py [TEST] PROGRAM
"""
import collections
import json
import os
import random
import subprocess
import time
from pathlib import Path

from model_programs import ACCOUNTS, BANK, LOGGER, LOOP, LOSSY, SOURCES, TEXT, WORDS, events_of
from scratch_target import ScratchTarget, main

EXAMPLE = Path(__file__).resolve().parents[2] / "docs/models/register.py"
HEADER = {"faultline": "history", "version": 1,
          "columns": ["time", "process", "type", "f", "key", "value", "error"]}
STALE = [{"f": "write", "value": 1}, {"f": "write", "value": 2}, {"f": "read", "value": 1}]


class Models(ScratchTarget):
    def model(self, source, name="model.py"):
        source = source or EXAMPLE.read_text()
        self.write(name, source + LOOP * ("FIRST" in source))
        (self.here / name).chmod(0o644)

    def record(self, operations, name="ops.jsonl"):
        """Each operation follows the one before it, unless it has its own times."""
        timed = ({"call": 10 * i, "return": 10 * i + 5} | op for i, op in enumerate(operations))
        self.write(name, "".join(json.dumps(op) + "\n" for op in timed))

    def check(self, code, options="--model model.py ops.jsonl"):
        ended = self.run_program("check " + options, code)
        return ended.stdout + ended.stderr

    def test_a_model_describes_its_operations_and_states(self):
        self.model(WORDS)
        self.record(STALE)
        said = self.check(1, "--model model.py ops.jsonl --html page.html")
        for words in ("initially shelf of 0", "reads 1 jars", "writes 2 jars"):
            self.assertIn(words, said)
        self.assertIn("writes 2 jars", (self.here / "page.html").read_text())
        self.model(WORDS.replace("if describe:", "if describe: return 7\n    if describe:"))
        self.assertIn("answered '7', and not a text in quotes", self.check(2))

    def test_concurrent_appends_cost_few_questions_and_a_guess_decides_nothing(self):
        operations, text = [], ""
        for turn in range(12):
            times = {"call": 100 * turn, "return": 100 * turn + 50}
            words = [f"{turn}.{i} " for i in range(12)]
            operations += [{"f": "append", "value": word} | times for word in words]
            text += "".join(random.Random(turn).sample(words, len(words)))
            operations.append({"f": "get", "result": text} | {k: v + 51 for k, v in times.items()})
        self.record(operations + [{"f": "put", "value": "end", "call": 5000, "return": 5001}])
        self.model(TEXT.replace("LIMIT", "9999"))
        self.check(0)
        self.assertLess(len((self.here / "asked").read_text()), 20 * len(operations))
        self.record([{"f": "append", "value": "a"}] * 150 + [{"f": "get", "result": "a" * 150},
                                                             {"f": "put", "value": "end"}])
        self.model(TEXT.replace("LIMIT", "99"))
        self.check(1)

    def verdicts(self, model, files):
        lines = self.run_program(f"check --json --model {model} {' '.join(files)}", (0, 1, 2))
        return [json.loads(line)["verdict"] for line in lines.stdout.splitlines()]

    def histories(self, model, count, **shape):
        files = [f"{model}-{seed}.jsonl" for seed in range(count)]
        for seed, name in enumerate(files):
            events = events_of(model, seed, **shape)
            self.write(name, "".join(json.dumps(line) + "\n" for line in [HEADER, *events]))
        return files


class Verdicts(Models):
    def test_are_those_of_the_built_in_models(self):
        count = int(os.environ.get("FAULTLINE_HISTORIES", "300"))
        for name, source in SOURCES.items():
            with self.subTest(name):
                self.model(source)
                files = self.histories(name, count, ops=10)
                expected = self.verdicts(name, files)
                verdicts = self.verdicts("model.py", files)
                for file, own, built_in in zip(files, verdicts, expected, strict=True):
                    if own != built_in:
                        self.assertEqual(built_in, "valid")
                        self.assertIn("refused no step", self.check(2, f"--model model.py {file}"))
                self.assertLess(verdicts.count("unknown") - expected.count("unknown"), count // 20)
                counts = collections.Counter(expected)
                self.assertGreater(min(counts["valid"], counts["invalid"]), count // 20)

    def test_are_the_same_if_the_states_are_too_many_to_list(self):
        for name in ("cas-register", "lossy-register"):
            with self.subTest(name):
                self.model(SOURCES[name])
                files = self.histories(name, 12, ops=300, values=1000, errors=0.004)
                expected = self.verdicts(name, files)
                self.assertEqual(self.verdicts("model.py", files), expected)
                self.assertEqual(set(expected), {"valid", "invalid"})

    def test_a_read_rules_out_some_of_several_states(self):
        self.model(LOSSY)
        writes = [op for n in range(80) for op in ({"f": "write", "value": n},
                                                   {"f": "read", "value": n})]
        self.record([*writes, {"f": "write", "value": 80}, {"f": "read", "value": 79},
                     {"f": "read", "value": 80}])
        self.assertIn("invalid", self.check(1))

    def test_each_transition_is_asked_once_for_all_files(self):
        self.write("model.py", "#!/bin/sh\ntee -a asked | python3 " + str(EXAMPLE))
        self.verdicts("model.py", self.histories("cas-register", 20, ops=30))
        asked = (self.here / "asked").read_text().splitlines()
        self.assertGreater(len(asked), 50)
        self.assertEqual(len(asked), len(set(asked)))

    def test_a_register_gets_the_counterexample_of_the_built_in_model(self):
        self.model(None)
        self.record([{"f": "write", "value": n % 3} for n in range(200)] + STALE)
        self.assertIn("invalid: write 1 finished, then write 2 finished; a later read still "
                      "returned 1", self.check(1))


class Operations(Models):
    def asked(self, options=""):
        self.write("model.py", LOGGER)
        self.check(0, f"--model model.py ops.jsonl {options}")
        lines = [json.loads(line) for line in (self.here / "asked").read_text().splitlines()]
        return [line for line in lines if line.pop("state") == 0]

    def test_may_be_any_json(self):
        value = {"a": [True, 1.5, None, {"op": "put"}], "key": "é\n", "n": "3"}
        self.record([{"f": "lock", "key": "k", "value": value, "result": {"Err": "timeout"}},
                     {"f": "lock", "key": "k", "value": False}, {"f": "get", "value": "3"}])
        self.assertEqual(self.asked(), [
            {"f": "lock", "key": "k", "value": value, "type": "ok", "result": {"Err": "timeout"}},
            {"f": "lock", "key": "k", "value": False, "type": "ok", "result": None},
            {"f": "get", "value": "3", "type": "ok", "result": "3"}])

    def test_of_porcupine_need_no_function(self):
        self.write("ops.jsonl", json.dumps(
            [{"ClientId": 0, "Input": {"Op": 1}, "Call": 1, "Output": {"Ok": False}, "Return": 2}]))
        self.assertEqual(self.asked(), [
            {"f": "apply", "value": {"Op": 1}, "type": "ok", "result": {"Ok": False}}])

    def test_without_a_value_bring_their_other_fields(self):
        self.record([{"f": "move", "from": "a", "to": "b", "amount": 3, "result": True},
                     {"f": "move", "from": "b", "type": "info"}, {"f": "no", "type": "fail"}])
        self.assertEqual(self.asked(), [
            {"f": "move", "value": {"from": "a", "to": "b", "amount": 3}, "type": "ok",
             "result": True}, {"f": "move", "value": {"from": "b"}, "type": "info"}])

    def test_of_jepsen_become_json(self):
        self.write("ops.jsonl", """{:process 0 :type :invoke :f :find :value {:tags #{:b :a}}}
            {:process :nemesis :type :info :f :start :value "n1"}
            {:process 0 :type :ok :f :find :value [true nil]}\n""")
        self.assertEqual(self.asked(), [
            {"f": "find", "value": {"tags": ["a", "b"]}, "type": "ok", "result": [True, None]}])

    def test_are_the_same_in_every_layout_and_at_every_size(self):
        def nested(depth):
            kind = dice.choice("lm" if depth == 3 else "lmv" if depth else "v")
            if kind == "v":
                return dice.choice([None, False, 0, "},{", "]", 2.5, 6.02e23])
            parts = [nested(depth - 1) for _ in range(dice.randrange(3))]
            names = dice.sample(["exists", "value", "f", "time", "Key"], len(parts))
            return [{"n": 1}, {"n": 2}, *parts] if kind == "l" else dict(zip(names, parts))

        dice = random.Random(1)
        kinds = [{"Input": nested(3), "Output": nested(3)} for _ in range(9)]
        expected = [{"f": "apply", "value": one["Input"], "type": "ok", "result": one["Output"]}
                    for one in kinds]
        expected = [one for i, one in enumerate(expected) if one not in expected[:i]]
        for size in (499, 500, 501, 1500):
            records = [{"ClientId": 0, "Call": 2 * i + 1, "Return": 2 * i + 2} | kinds[i % 9]
                       for i in range(size)]
            for text in (json.dumps(records, separators=(",", ":")), json.dumps(records),
                         json.dumps(records, indent=0), json.dumps(records, indent=2),
                         "".join(map(json.dumps, records)), "\n".join(map(json.dumps, records))):
                self.write("ops.jsonl", text + "\n")
                self.assertEqual(self.asked(), expected, f"{size}: {text[:80]}")

    def test_of_jepsens_logs_become_json_too(self):
        ops = ["0\t:invoke\t:find\t{:tag :a}\n", "0\t:ok\t:find\tfalse\n"]
        for prefix in ("", "INFO  jepsen.util - "):
            self.write("ops.jsonl", "".join(prefix + op for op in ops))
            self.assertEqual(self.asked(), [
                {"f": "find", "value": {"tag": "a"}, "type": "ok", "result": False}])

    def test_may_be_events_of_porcupine_or_variants_of_an_enum(self):
        for events in (
                [{"ClientId": 0, "Kind": kind, "Value": value, "Id": 7}
                 for kind, value in ((False, {"Op": 1}), (True, 4))],
                [{"event": event, "client_id": 0}
                 for event in ({"Start": {"Op": 1}}, {"Finish": 4})]):
            self.write("ops.jsonl", json.dumps(events))
            self.assertEqual(self.asked(), [
                {"f": "apply", "value": {"Op": 1}, "type": "ok", "result": 4}])

    def test_bring_the_fields_that_the_user_names(self):
        self.record([{"process": 3, "f": "lease", "value": 9, "left": 1, "error": None}])
        fields = "value=value,value=process,value=call,result=left,result=error,result=return"
        self.assertEqual(self.asked("--field " + fields), [
            {"f": "lease", "value": {"value": 9, "process": 3, "call": 0}, "type": "ok",
             "result": {"left": 1, "error": None, "return": 5}}])

    def test_are_split_by_the_key_that_the_model_names(self):
        self.model(ACCOUNTS)
        operations = [{"f": "deposit", "value": {"account": name, "amount": 1},
                       "result": {"odd": True, "total": 1}} for name in "aba"]
        self.record(operations[:2])
        self.check(0)
        self.record(operations)
        self.assertIn('invalid: key "a"', self.check(1))
        self.record([*operations, {"f": "total", "value": {}}])
        self.assertIn("has no such key", self.check(2))

    def test_that_could_be_misread_are_refused(self):
        self.model(None)
        for advice, *operations in [
            ("--field result=swapped", {"f": "cas", "value": [1, 2], "swapped": False}),
            ("--field result=ok", {"f": "write", "value": 1, "ok": False}),
            ("too large", {"f": "write", "value": 10**20}),
            ("in one field", {"f": "read", "result": 1}, {"f": "read", "value": 1}),
        ]:
            with self.subTest(advice):
                self.record(operations)
                self.assertIn(advice, self.check(254))
        self.write("ops.jsonl", """{:process 0 :type :invoke :f :read :value [1 nil]}
            {:process 0 :type :ok :f :read :value [1 2]}\n""")
        self.assertIn("--independent", self.check(254))

    def test_of_jepsen_in_json_may_have_unanswered_reads(self):
        self.model(None)
        self.write("ops.jsonl", "".join(
            json.dumps({"process": 0, "type": kind, "f": f, "value": value}) + "\n"
            for f, value in [("write", 1), ("read", None)] for kind in ("invoke", "ok")))
        self.assertIn("--nil-reads absent", self.check(2))

    def test_have_the_names_of_their_owners(self):
        self.model(SOURCES["owner-aware-mutex"])
        self.record([{"process": "ann", "f": "acquire"},
                     {"process": "bob", "f": "release", "value": "ann"}])
        self.check(0)

    def test_an_unknown_field_or_a_torn_line_leaves_a_doubt(self):
        self.model(None)
        self.record([STALE[0], STALE[1] | {"if": "absent"}, STALE[2]])
        self.assertIn("--field value=value,value=if", self.check(2))
        self.record(STALE)
        with open(self.here / "ops.jsonl", "a") as file:
            file.write('{"call": 16, "return": 18, "f": "write", "val')
        self.assertIn("torn", self.check(2))


# The answer fills one read of Faultline, so the next line of the same write stays in the pipe.
STRAY_LINE_IN_PIPE = r"""exec /usr/bin/python3 -Sc 'import fcntl, os
fcntl.fcntl(1, fcntl.F_SETPIPE_SZ, 1 << 18)
while input(): os.write(1, b"[0]".ljust(65535) + b"\n[0]\n")'"""


class Failures(Models):
    def test_make_the_verdict_unknown(self):
        self.record(STALE)
        first = """echo '{"initial": 0, "reads": ["read"]}'; """
        for script, error in {
            "echo boom >&2; exit 3": "exited with status 3: boom",
            "echo hello": "began with 'hello'",
            """echo '{"initial": 0, "raeds": []}'; cat""": "'raeds' must be left out",
            first + "read line; kill -SEGV $$": '(it was asked \'{"state":0,"f":"write"',
            first + "while read line; do echo true; done": "not a list of states",
            first + "while read line; do echo '[100000000000000000001]'; done": "fit 64 bits",
            first + "while read line; do echo '[7]'; done": "lists read as a read",
            first + r"while read line; do printf '[0]\n[0]\n'; done": "nobody asked for",
            first + STRAY_LINE_IN_PIPE: "nobody asked for",
        }.items():
            with self.subTest(script):
                self.write("model.py", "#!/bin/sh\n" + script)
                self.assertIn(error, self.check(2))

    def test_a_model_must_be_able_to_refuse(self):
        self.record([{"f": "draw", "result": n + 1} for n in range(3000)])
        for answer, code in (("[after]", 2), ("[after] if op['result'] == after else None", 0)):
            self.model(f"""import json, sys
print('{{"initial": 0}}')
for op in map(json.loads, sys.stdin):
    after = op["state"] + 1
    print("asked", file=sys.stderr)
    print(json.dumps({answer}))
""")
            said = self.check(code)
            self.assertEqual("refused no step" in said, code == 2)
            self.assertIn("asked\n", said)

    def test_a_model_that_hangs_is_ended(self):
        self.record(STALE)
        self.write("model.py", """#!/bin/sh\necho $$ >pid; echo '{"initial": 0}'; exec sleep 999""")
        self.assertIn("did not print an answer within 20 s", self.check(2))
        (self.here / "pid").unlink()
        with subprocess.Popen([self.program, "check", "--model", "model.py", "ops.jsonl"],
                              cwd=self.here) as check:
            while not (self.here / "pid").exists() or not (self.here / "pid").read_text():
                time.sleep(0.01)
            check.kill()
        command = Path(f"/proc/{(self.here / 'pid').read_text().strip()}/cmdline")
        while subprocess.run(["cat", command], capture_output=True).stdout:
            time.sleep(0.01)  # The test's time limit ends this if the model survives.

    def test_a_program_that_is_missing_is_bad_usage(self):
        self.record(STALE)
        self.assertIn("there is no such file", self.check(254))
        self.assertIn("there is no such model", self.check(254, "--model regster ops.jsonl"))


class Evidence(Models):
    def test_is_verified_without_the_program(self):
        for name, source in SOURCES.items():
            self.model(source)
            for file in self.histories(name, 4, ops=20):
                with self.subTest(file):
                    self.check((0, 1), f"--model model.py {file} --evidence e --html r.html")
                    self.assertNotIn("not found again", (self.here / "r.html").read_text())
                    self.run_program("verify e --model model.py")
                    (self.here / "model.py").rename(self.here / "gone")
                    self.assertIn("VERIFIED", self.run_program("verify e").stdout)
                    (self.here / "gone").rename(self.here / "model.py")

    def test_is_refuted_by_another_model(self):
        self.model(None)
        self.model(EXAMPLE.read_text().replace('[op["value"]]', '[op["value"], state]'), "lossy.py")
        self.model(LOSSY, "other.py")
        self.record(STALE)
        self.check(1, "--model model.py ops.jsonl --evidence e")
        self.assertIn("REFUTED", self.run_program("verify e --model lossy.py", 1).stdout)
        self.assertIn("another line", self.run_program("verify e --model other.py", 2).stdout)


class Workloads(Models):
    def bank(self, lost):
        account = {"account": {"any": ["a", "b"]}}
        self.model('open("started", "w")\n' + ACCOUNTS, "kv/model.py")
        self.write("kv/client.py", BANK)
        accounts = {"model": ["python3", "{target}/model.py"], "operations": [
            {"f": "deposit", "value": {"object": account | {"amount": {"from": 1, "to": 3}}}},
            {"f": "balance", "value": {"object": account}}]}
        self.describe(client=["/usr/bin/python3", "{target}/client.py", "/tmp/account-", str(lost)],
                      workloads={"accounts": accounts})
        return "test --target ./kv --env virtual --nemesis none --time-limit 1 --rate 30 --seed 1"

    def test_a_correct_system_is_valid(self):
        self.need_virtual_time()
        self.run_program(self.bank(lost=0))
        self.run_program("verify")

    def test_a_failure_is_shrunk_and_opened_without_the_program(self):
        self.need_virtual_time()
        self.assertIn('"amount":3', self.run_program(self.bank(lost=3), 1).stdout)
        (self.here / "started").unlink()
        self.assertIn("VERIFIED", self.run_program("verify").stdout)
        self.run_program("report", (0, 1))
        self.assertFalse((self.here / "started").exists())
        self.assertIn("deposit", (self.here / "results/latest/counterexample.svg").read_text())
        self.assertIn("2 operations", self.run_program("shrink", (0, 1)).stdout)


if __name__ == "__main__":
    main()

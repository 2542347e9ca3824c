"""Tests the mistakes of clients that `doctor` finds, and the fields that replace workarounds."""
import json
import re
from pathlib import Path

from scratch_target import ScratchTarget, main

URL = "http://{address}:7000"
HTTP = {"read": {"url": URL + "/read/{key}", "nothing": 404, "next": 421},
        "write": {"url": URL + "/write/{key}/{value}", "next": 421},
        "cas": {"url": URL + "/cas/{key}/{old}/{new}", "next": 421, "fail": {"409": "mismatch"}}}
# It takes a time-out for a failure.
HASTY = """import json, os, sys, urllib.error, urllib.request
for op in map(json.loads, sys.stdin):
    url = f"http://{os.environ['FAULTLINE_ADDRESS']}:7000/{op['f']}/{op['key']}/{op.get('value')}"
    try:
        answer = {"type": "ok", "value": json.load(urllib.request.urlopen(url, timeout=1))}
    except urllib.error.HTTPError:
        answer = {"type": "ok"}
    except OSError:
        answer = {"type": "fail", "error": "gave-up"}
    print(json.dumps(answer), flush=True)
"""
LIGHT = "steps: [write: 1, writes: 6, pause: follower, writes: 6, heal, read: everywhere]"


class Adapters(ScratchTarget):
    def describe_store(self, *quirks, **fields):
        self.need_virtual_time()
        self.write("kv/store.py", Path(__file__).with_name("quirky_store.py").read_text())
        start = ["/usr/bin/python3", "{target}/store.py", "{address}", "{addresses}", *quirks]
        self.describe(**{"env": "virtual", "nodes": 3, "start": start, "client": {"http": HTTP},
                         "workloads": ["register"], "survives": []} | fields)

    def failed_steps(self, code):
        said = self.run_program("doctor --target kv --env virtual --json", code).stdout
        return [step["name"] for step in json.loads(said)["steps"] if not step["works"]]

    def test_doctor_names_each_mistake(self):
        for quirk, step in (("one-key", "unwritten key"), ("blind-cas", "cas mismatch"),
                            ("missing-is-zero", "cas on nothing"), ("drops-repeats", "same value"),
                            ("zero-is-missing", "second key")):
            with self.subTest(quirk):
                self.describe_store(quirk, leader={"http": URL + "/leader"})
                self.assertEqual(self.failed_steps(2), ["register " + step])
        self.describe_store(leader={"http": URL + "/leader"})
        self.assertEqual(self.failed_steps(0), [])

    def test_doctor_says_that_a_refused_cas_must_be_called_a_mismatch(self):
        for fail in ({"409": "conflict"}, {}):
            client = {"http": HTTP | {"cas": HTTP["cas"] | {"fail": fail}}}
            self.describe_store(client=client, leader={"http": URL + "/leader"})
            self.assertEqual(self.failed_steps(0),
                             ["register cas mismatch", "register cas on nothing"])

    def test_doctor_finds_a_time_out_that_is_called_a_failure(self):
        self.write("kv/client.py", HASTY)
        self.describe_store(nodes=1, client=["/usr/bin/python3", "{target}/client.py"],
                            workloads=["rw-register"], leader={"http": URL + "/leader"})
        self.assertEqual(self.failed_steps(2), ["time-out"])

    def test_doctor_finds_the_node_that_serves_without_a_leader_field(self):
        stays = {f: {k: v for k, v in call.items() if k != "next"} for f, call in HTTP.items()}
        self.describe_store(client={"http": stays})
        self.assertEqual(self.failed_steps(0), ["other nodes", "leader"])
        said = self.run_program("doctor --target kv --env virtual").stdout
        self.assertRegex(said, r"\n  leader +how to .* \(up to \d+ more scenarios")

    def test_doctor_sees_nodes_that_have_not_formed_a_cluster(self):
        self.describe_store("alone")
        self.assertEqual(self.failed_steps(2), ["other nodes", "leader"])

    def test_doctor_sees_that_no_other_node_takes_over(self):
        self.describe_store(leader={"http": URL + "/leader"}, survives=["minority-down"])
        self.assertEqual(self.failed_steps(0), ["election"])

    def test_doctor_sees_a_start_that_works_only_once(self):
        for start, failed in (("mkdir data && echo up && exec sleep 999", ["leader", "restart"]),
                              ("mkdir data && echo up; exec sleep 999", ["leader", "restart"]),
                              ("mkdir -p data && echo up && exec sleep 999", ["leader"])):
            self.need_virtual_time()
            self.describe(start=["sh", "-c", start], survives=["kills"])
            self.assertEqual(self.failed_steps(0), failed, start)

    def test_a_store_without_a_disk_is_partitioned_but_not_killed(self):
        self.describe_store(leader={"http": URL + "/leader"}, survives=["minority-down"])
        said = self.run_program("test all --target kv", 2).stdout  # This store has no failover.
        self.assertRegex(said, r"flapping-follower +valid")
        self.assertRegex(said, r"dead-leader +skipped")

    def test_a_client_tries_the_next_node(self):
        self.describe_store()
        self.write("one.yaml", "steps: [write: {value: 1, via: n1, expect: ok}, "
                               "kill: n2, read: {via: n1, returns: 1}]")
        self.assertIn("kv (virtual)", self.run_program("test one.yaml --target kv").stdout)

    def test_a_system_with_one_key_raises_no_false_alarm(self):
        self.write("light.yaml", LIGHT.replace("follower", "n1"))
        self.describe_store("one-key")
        self.run_program("test light.yaml --target kv", 1)
        self.describe_store("one-key", one_key=True)
        self.run_program("test light.yaml --target kv")
        self.run_program("test --target kv --walk 2 --nemesis pause")
        self.assertEqual(self.failed_steps(0), ["leader"])
        for steps in ("read: {key: 2}", "write: 77, writes: 3, read: {returns: 77}"):
            self.write("other.yaml", f"steps: [{steps}]")
            self.assertIn("'one_key'", self.run_program("test other.yaml --target kv", 254).stderr)
        self.write("empty.yaml", "steps: [read: {returns: null}]")
        self.run_program("test empty.yaml --target kv")

    def test_with_bootstrap_each_node_waits_for_the_one_before(self):
        self.need_virtual_time()
        self.describe(nodes=3, start=["sh", "-c", 'sleep 2; echo up "$@"; exec sleep 999', "sh"],
                      bootstrap={"first": ["found"], "others": ["join", "{first}"]})
        self.run_program("test --target kv --env virtual --nemesis none --time-limit 1")
        logs = [(self.here / f"results/latest/n{n}.log").read_text() for n in (1, 2, 3)]
        starts = [float(re.search(r"at ([\d.]+) s: starting", log)[1]) for log in logs]
        self.assertGreaterEqual(min(starts[1] - starts[0], starts[2] - starts[1]), 2)
        self.assertEqual([re.search(r"^up (.*)", log, re.M)[1] for log in logs],
                         ["found", "join 10.99.0.1", "join 10.99.0.1"])


class Series(ScratchTarget):
    def test_tests_of_any_kind_can_be_named(self):
        self.write("light.yaml", LIGHT)
        self.write("more/other.yaml", LIGHT)
        said = self.run_program("test light.yaml more relay").stdout
        self.assertIn("VALID: all 3 scenarios", said)
        self.run_program("test isolated-leader --bug stale-read", 1)
        self.assertIn("Stale read", self.run_program("test results/latest", 1).stdout)
        self.run_program("test results/latest/ --seeds 1-2 --keep-going", 1)
        self.run_program("campaign results/latest --seeds 1-2", 1)

    def test_a_series_that_keeps_going_tells_only_its_first_failure(self):
        options = "test isolated-leader --bug stale-read --seeds 1-2,5"
        self.assertIn("INVALID: 1 of 1 runs", self.run_program(options, 1).stdout)
        said = self.run_program(options + " --keep-going", 1).stdout
        self.assertIn("INVALID: 3 of 3 runs (seeds 1, 2, 5)", said)
        self.assertEqual((said.count("Stale read"), said.count("(see results/")), (1, 2))
        self.assertIn("(seeds 1, 50, 99)", self.run_program("test relay --seeds 1,50,99").stdout)
        again = said.splitlines()[-1].split(maxsplit=2)[2]
        self.assertIn("3 of 3 runs (seeds 1, 2, 5)", self.run_program(again, 1).stdout)

    def test_a_time_replaces_the_number_of_seeds(self):
        self.write("more/light.yaml", LIGHT)
        self.assertRegex(self.run_program("test relay --for 0.2s").stdout, r"VALID: all \d+ runs")
        self.assertIn("seed 1:", self.run_program("test more --for 0.2s").stdout)

    def test_a_campaign_takes_scenarios(self):
        self.write("light.yaml", LIGHT)
        options = "campaign light.yaml relay --seeds 1-3 --dir search"
        self.assertIn("VALID: all 6 runs", self.run_program(options).stdout)
        self.write("light.yaml", LIGHT.replace("6", "5"))
        self.run_program(options, 254)


if __name__ == "__main__":
    main()

"""Tests what the terminal says about a finding, on runs whose histories are written here.

usage: finding_words_test.py [TEST] PROGRAM
"""
import json
from pathlib import Path
from typing import Any

from scratch_target import ScratchTarget, main

MILLISECOND = 1_000_000
TARGETS = Path(__file__).resolve().parents[2] / "targets"
HALF_DONE = [[[1, 10]], [["put", 1, 11], ["past", 2, -3]], [["delete", 2]]]


class FindingWords(ScratchTarget):
    def setUp(self) -> None:
        super().setUp()
        self.ops: list[Any] = []
        self.time = 0

    def op(self, process: Any, f: str, value: Any = None, result: Any = None,
           error: str | None = None, key: int | None = 0) -> None:
        end = "info" if process == "nemesis" else "fail" if error else "ok"
        for kind, shown, why in (("invoke", value, None),
                                 (end, value if result is None else result, error)):
            self.time += MILLISECOND
            self.ops.append([self.time, process, kind, f, key, shown, why])

    def fault(self, second: float, f: str, value: str | None = None) -> None:
        self.time = int(second * 1000 - 2) * MILLISECOND
        self.op("nemesis", f, value, key=None)

    def analyze(self, workload: str, target: str = "raft", **plan: Any) -> str:
        """Judges the history as that of a stored run, and returns the output in single blanks."""
        if not (self.here / "results").exists():
            self.run_program("test --nodes 3 --nemesis none --time-limit 1")
        stored = self.here / "results/latest"
        test = json.loads((stored / "test.json").read_text())
        test |= {"target": target, "workload": workload, "settings": [], "agreement": False} | plan
        (stored / "test.json").write_text(json.dumps(test))
        heading = (stored / "history.jsonl").read_text().splitlines()[0]
        (stored / "history.jsonl").write_text("\n".join([heading, *map(json.dumps, self.ops), ""]))
        return " ".join(self.run_program("analyze", 1).stdout.split())

    def store_with_a_failed_transaction(self) -> None:
        self.op(0, "put", [1, 10], 2)
        self.op(1, "txn", HALF_DONE, error="future")
        self.op(0, "put", [2, 20], 4)
        self.op(2, "delete", 3, [4, 1])

    def etcd(self, version: str) -> str:
        return self.analyze("store", "etcd", environment="local", **{"target-version": version})

    def test_a_failed_transaction_that_wrote_is_shown_beside_the_bystanders(self) -> None:
        self.store_with_a_failed_transaction()
        self.op(0, "get", 1, [4, 11, 3])
        output = self.etcd("3.5.16")
        for words in ("process 1: txn if key 1 = 10 {put key 1 = 11, get key 2 as of 3 revisions "
                      "ahead} else {delete key 2}: fail (future)", "|-txn failed-|",
                      "process 2: delete key 3 -> deleted at revision 4",
                      "failed and yet wrote: at 0.010 s process 0 saw that key 1 got 11",
                      "matches etcd #18667", "it is fixed in 3.7.0"):
            self.assertIn(words, output)
        self.assertNotIn("explain", output)
        self.assertNotIn("18667", self.etcd("3.7.0"))
        self.assertIn("may be etcd #18667", self.etcd(""))

    def test_it_is_only_a_suspect_if_nobody_saw_its_write(self) -> None:
        self.store_with_a_failed_transaction()
        output = self.etcd("3.5.16")
        self.assertIn("It may have written on some members", output)
        self.assertIn("may be etcd #18667", output)
        self.assertNotIn("yet wrote", output)

    def test_every_operation_of_a_store_has_words(self) -> None:
        entries = [[1, 10, 2]]
        said = [
            ("put", [1, 10], 2, "put key 1 = 10 -> revision 2"),
            ("register", [9, 90, 5], 3, "register key 9 = 90 with a lease of 5 s -> revision 3"),
            ("renew", None, None, "renew: ok"),
            ("get", 1, [3, 10, 2], "get key 1 -> 10 (since 2) at revision 3"),
            ("get", 2, [None], "get key 2 -> absent"),
            ("range", [0, 9, 1], [3, 2, entries],
             "range keys 0 to 9 (at most 1) -> at revision 3: key 1 = 10 since 2 (of 2 keys)"),
            ("past", [0, 9, 2], [1, 0, []],
             "past keys 0 to 9 as of 2 revisions ago -> at revision 1: no keys"),
            ("txn", [[[2, 7]], [], [["get", 1], ["delete", 5]]], [3, 0, [[10, 2], 0]],
             "txn if key 2 = 7 {} else {get key 1, delete key 5} -> else branch, revision 3: "
             "key 1 = 10 since 2, key 5 was absent"),
            ("compact", 1, 2, "compact up to 1 revision ago -> revision 2"),
            ("hash", None, [3, 2, 77], "hash -> 77 at revision 3, compacted at 2"),
            ("watch", 0, [4, 5, [[4, 1, None, 10], [5, 1, 12]]], "watch from the newest revision "
             "-> revisions 4 to 5: key 1 deleted (was 10) at 4, key 1 = 12 at 5")]
        for f, value, result, _ in said:
            self.op(0, f, value, result)
        self.etcd("3.5.16")
        lines = self.run_program("messages --only operations --json").stdout.splitlines()
        self.assertEqual([json.loads(line)["text"] for line in lines[1::2]],
                         [words for *_, words in said])

    def lose_elements(self) -> None:
        for element in range(5):
            self.op(0, "add", element)
        for second in range(1, 31):
            self.fault(second, "restart", f"n{second % 3 + 1}")
        self.op(1, "read", result=[0, 4])

    def test_a_set_counts_its_losses_and_lists_the_nearest_faults(self) -> None:
        self.lose_elements()
        output = self.analyze("set-full")
        self.assertIn("nor did anybody later (3 elements were lost)", output)
        self.assertIn("5 were acknowledged. The lost ones were added from 0.003 s to 0.007", output)
        self.assertIn("7.000 s restart n2 (16 others, from 8.000 s to 23.000 s) 24.000 s", output)
        self.assertRegex(output, r" explain results/\S+$")
        failures = json.loads((self.here / "results/latest/results.json").read_text())["failures"]
        self.assertNotIn("were lost", failures[0], "older files of known failures have no count")

    def test_transactions_are_drawn_in_time_with_nodes_and_faults(self) -> None:
        self.op(0, "txn", [["append", 1, 5]], key=None)
        self.fault(1, "kill", "n2")
        self.op(4, "txn", [["r", 1, None]], [["r", 1, []]], key=None)
        self.op(0, "txn", [["r", 1, None]], [["r", 1, [5]]], key=None)
        output = self.analyze("append", "etcd", environment="local")
        self.assertRegex(output, r"process 0 \(n1\) \|-T\d-\| process 4 \(n2\) \|=T\d=\| <== "
                         r".*T2 began at 0.001 s and ended at 0.002 s .* 1.000 s kill n2")
        events = self.run_program("messages --only operations").stdout
        self.assertIn("begins txn read key 1\n", events)
        self.assertIn("txn append 5 to key 1: ok\n", events)
        self.assertIn("txn read key 1 = [5]: ok\n", events)

    def test_a_crash_has_the_last_faults_before_it(self) -> None:
        self.op(0, "write", 1)
        self.fault(1, "pause", "n2")
        self.op("nemesis", "died", ["n1", "was ended by signal 11"], key=None)
        self.fault(2, "resume", "n2")
        self.assertRegex(self.analyze("register", "etcd", environment="local"),
                         r"n1 crashed: 1. 0.999 s pause n2 2. [\d.]+ s n1 crashed")

    def test_a_known_bug_matches_only_if_its_fault_was_recent_and_alone(self) -> None:
        for resumed, other, fit in ((19, "kill", True), (10, "kill", False),
                                    (19, "skew-clock", False)):
            with self.subTest(resumed=resumed, other=other):
                self.ops = []
                self.fault(1, "pause", "n1")
                self.fault(2, other, "n2" if other == "kill" else "n2=1")
                self.fault(3, "start" if other == "kill" else "restore-clock", "n2")
                self.fault(resumed, "resume", "n1")
                self.time = 20_000 * MILLISECOND
                self.op(0, "register", [7, 2])
                self.op(1, "discover", result=[])
                output = self.analyze("lease", "etcd", environment="local",
                                      **{"target-version": "3.5.16"})
                self.assertEqual("matches etcd #15247" in output, fit)
                self.assertNotIn("may be etcd", output)
                self.assertEqual("etcd #15247" in self.not_ruled_out(), not fit)

    def not_ruled_out(self) -> Any:
        results = json.loads((self.here / "results/latest/results.json").read_text())
        return results.get("not_ruled_out", [])

    def list_bugs(self, *signs: Any) -> None:
        self.write("kv/known-bugs.json", json.dumps(
            [{"name": f"#{i}", "about": "a bug", "may-be": [one]} for i, one in enumerate(signs)]))

    def test_an_identity_may_have_brackets(self) -> None:
        self.need_virtual_time()
        panic = r"echo up; printf 'panic: out of range [4]\n\ngoroutine 1 [running]:\n'; sleep 999"
        self.describe(start=["sh", "-c", panic])
        self.list_bugs({"kinds": ["node-crashed"], "identities": ["panic: out of range [#]*"]})
        test = "test --target kv --env virtual --nemesis none --time-limit 1 --rate 10"
        self.assertIn("may be #0", self.run_program(test, 1).stdout)

    def test_a_finding_that_fits_several_bugs_counts_for_the_one_that_its_run_shows(self) -> None:
        self.need_virtual_time()
        panic = r"echo up; printf 'panic: %s\n\ngoroutine 1 [running]:\n' $(echo $0 | tr 12 ab)"
        self.describe(nodes=2, env="virtual", start=["sh", "-c", panic + "; sleep 999", "{number}"])
        self.list_bugs(*({"kinds": ["node-crashed"], "identities": [pattern]}
                         for pattern in ("panic: *", "panic: b*")))
        self.run_program("campaign --target kv --nemesis none --time-limit 1 --seeds 1 --dir c", 1)
        journal = (self.here / "c/campaign.jsonl").read_text().splitlines()
        findings = next(one["findings"] for one in map(json.loads, journal) if "findings" in one)
        self.assertEqual([one.get("known-bugs") for one in findings], [["#0"], ["#0"]])

    def test_a_crash_names_the_only_bug_that_its_own_log_points_at(self) -> None:
        self.op(0, "write", 1)
        self.op("nemesis", "died", ["n1", "was ended by signal 11"], key=None)
        self.describe(nodes=3, workloads=["register"])
        self.list_bugs(*({"kinds": ["node-crashed"], "logged": [text]} for text in ("aa", "bb")))
        self.analyze("register", "kv", environment="local")
        self.write("results/latest/n2.log", "bb\n")
        self.write("results/latest/n1.log", "aa\n")
        self.assertIn("may be #0", self.analyze("register", "kv", environment="local"))
        self.write("results/latest/n1.log", "aa bb\n")
        self.assertNotIn("may be #", self.analyze("register", "kv", environment="local"))
        self.assertEqual(self.not_ruled_out(), ["#0", "#1"])

    def test_mistakes_in_the_signs_of_a_bug_are_refused(self) -> None:
        self.describe(nodes=3, workloads=["set"])
        for sign, why in (({"kinds": ["lost-writes"]}, "is it 'lost-write'"),
                          ({"after": ["kill|pauze"]}, "'pauze' in 'after'"),
                          ({"unless": ["disks"]}, "'disks' in 'unless'"),
                          ({"operations": ["ad"]}, "'ad' in 'operations'"),
                          ({"workloads": ["sets"]}, "'sets' in 'workloads'"),
                          ({"settings": ["sync=on"]}, "'sync=on' in 'settings'"),
                          ({"within": 5}, '"after" beside it'), ({"loged": ["a"]}, "'logged'"),
                          ({"min-nodes": 3, "max-nodes": 2}, "max-nodes")):
            self.list_bugs({"kinds": ["lost-write"], **sign})
            for command in ("test", "campaign --seeds 1"):
                with self.subTest(sign, command=command):
                    self.assertIn(why, self.run_program(f"{command} --target kv", 254).stderr)

    def test_a_known_bug_may_need_a_text_in_the_log_of_one_node(self):
        self.lose_elements()
        self.describe(nodes=3, workloads=["set"])
        signs = {"kinds": ["lost-write"], "logged": ["never", "a.b"], "min-logged": 2}
        self.write("kv/known-bugs.json", json.dumps([{"name": "#1", "about": "it loses",
                                                      "may-be": [signs]}]))
        self.assertNotIn("may be #1", self.analyze("set-full", "kv", environment="local"))
        self.write("results/latest/n1.log", "a.b\n")
        for log, fits in (("a.b\naxb\n", False), ("a.b\nsaw a.b", True)):
            self.write("results/latest/n3.log", log)
            output = self.analyze("set-full", "kv", environment="local")
            self.assertEqual("may be #1" in output, fits, output)

    def test_the_lists_of_known_bugs_that_come_with_the_program_can_be_read(self) -> None:
        self.lose_elements()
        folders = [path.parent for path in TARGETS.glob("*/known-bugs.json")
                   if path.with_name("target.json").exists()]
        self.assertGreater(len(folders), 3)
        for folder in folders:
            with self.subTest(folder.name):
                output = self.analyze("set-full", str(folder), environment="local",
                                      **{"target-version": "3.8.0"})
                self.assertNotIn("known-bugs.json", output)
                self.assertNotIn("bug may be", output)
                self.assertEqual("ZOOKEEPER-4643" in self.not_ruled_out(),
                                 folder.name == "zookeeper")


class CampaignScreen(ScratchTarget):
    def test_a_failure_names_another_finding_of_its_runs(self) -> None:
        self.need_virtual_time()
        panic = r"echo up; printf 'panic: ledger is torn\n\ngoroutine 1 [running]:\n'; sleep 999"
        same_id = """while read -r op; do echo '{"type": "ok", "value": 7}'; done"""
        self.describe(start=["sh", "-c", panic], client=["sh", "-c", same_id])
        said = self.run_program("campaign --target kv --env virtual --nemesis none --time-limit 1 "
                                "--rate 10 --seeds 1 --jobs 1 --dir search", 1).stdout
        self.assertRegex(said, r"(?m)^  failed .*\n +also ")
        self.assertIn("ledger is torn", said)


if __name__ == "__main__":
    main()

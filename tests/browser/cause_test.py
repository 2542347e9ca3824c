"""The page opens at the failure for every kind of finding, and at the cause once that is known."""
import functools
import json
import sys
import unittest

import runs
from cases import ReportTest

MARKUP = "<img src=x onerror=alert(1)>"
# A node for Maelstrom's echo that sends a long message to its peers. n1 fails at the third. It
# forgets every broadcast.
NODE = f"""#!{sys.executable} -S
import json, sys
count = 0
def send(to, **body):
    print(json.dumps({{"src": me, "dest": to, "body": body}}), flush=True)
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
    elif body["type"] == "echo":
        for node in sorted(set(nodes) - {{me}}):
            send(node, type="append_entries", entries=["{MARKUP}"], leader_id=me,
                 prev_log_index=12, prev_log_term=3, leader_commit=11, term=4)
        send(message["src"], type="echo_ok", in_reply_to=body["msg_id"], echo=body["echo"])
    elif body["type"] != "append_entries":
        more = {{"messages": []}} if body["type"] == "read" else {{}}
        send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)
    else:
        count += 1
        print("appends {MARKUP}", file=sys.stderr, flush=True)
        assert sys.argv[1] == "correct" or me != "n1" or count < 3, "a hole in the log"
"""
# The texts of the page's first sections that leave their box or lie on another one.
MISPLACED = """
const parts = everything().filter((each) => each.getClientRects().length &&
  each.matches('.when, .who, .says, #space-time-heads > *, #findings > *, .anomaly bdi'));
const texts = parts.map((each) => {
  const range = document.createRange();
  range.selectNodeContents(each);
  return {text: each.textContent, ...box(range)};
}).filter(({text}) => text);
const width = document.documentElement.clientWidth;
const overlap = (a, b) => a.left + 1 < b.right && b.left + 1 < a.right &&
  a.top + 2 < b.bottom && b.top + 2 < a.bottom;
return texts.filter((a, i) => a.left < 0 || a.right > width ||
  texts.slice(0, i).some((b) => overlap(a, b))).map(({text}) => text);
"""


@functools.cache
def maelstrom(mode, seconds, workload="echo"):
    if "virtual: yes" not in runs.program("doctor", code=None):
        raise unittest.SkipTest("this machine has no --env virtual")
    node = runs.SCRATCH / "node.py"
    node.write_text(NODE, encoding="utf-8")
    node.chmod(0o755)
    results = runs.SCRATCH / ("maelstrom-" + mode)
    runs.program("maelstrom", "test", "-w", workload, "--bin", str(node), "--node-count", "3",
                 "--time-limit", seconds, "--rate", "10", "--results", str(results), "--", mode,
                 code=0 if mode == "correct" else 1)
    return runs.Run((results / "latest").resolve())


@functools.cache
def explained():
    run = runs.test("--bug", "old-leader", "--no-agreement", "--time-limit", "10", "--seed", "1",
                    "--test-count", "200", code=1)
    runs.program("explain", "--time-limit", "200", str(run.path), code=None)
    return run


class CauseTest(ReportTest):
    def sections(self):
        return self.js("return [...document.querySelectorAll('main > section')]"
                       ".filter((each) => !each.hidden).map((each) => each.id)")

    def rows(self, selector=".event:not(.gap)"):
        """Returns the time, the actor and the text of each row."""
        return self.js("return [...document.querySelectorAll(arguments[0])].map("
                       "(row) => [...row.children].map((cell) => cell.textContent))", selector)

    def assert_fits(self, name):
        for width, dark in (1300, False), (390, True):
            self.browser.appear(width, 844, dark=dark, mobile=width < 500)
            self.browser.drawn()
            self.assert_no_sideways_scrolling()
            self.assertEqual(self.js(MISPLACED), [], f"at {width} pixels")
            self.assert_readable()
            self.browser.keep(f"{name}-{width}")


class Findings(CauseTest):
    def test_a_crash_comes_first_with_the_events_that_led_to_it(self):
        run = maelstrom("faulty", "20")
        self.open_report(run)
        self.assertEqual(self.sections()[:3], ["counterexample", "moment", "space-time"])
        self.assertIn("AssertionError: a hole in the log", self.text("#findings pre"))
        self.assertFalse(self.browser.find("#counterexample-drawing").is_displayed(),
                         "an operation that timed out later is not what went wrong")
        self.assertIn(f"explain {run.path}", " ".join(self.text("#unexplained code").split()))
        crash = run.json("results.json")["findings"][0]["time"] / 1e9
        self.assertEqual(self.pairs("#facts")["at"], f"{crash:.3f}\u202fs")
        rows = self.rows()
        self.assertLess(float(rows[-1][0].split()[0]), crash + 1)
        last = [row[1] for row in rows].index("finding")
        received = [text for _, who, text in rows[:last] if who.endswith("\u2192 n1")]
        self.assertRegex(received[-1], "^append_entries .* leader_commit=11 term=4$")
        self.assertIn(["n1 log", "appends " + MARKUP], [row[1:] for row in rows])
        self.assertEqual(self.browser.find_all("img"), [])
        self.assert_fits("crash")

    def test_a_small_run_is_drawn_whole_with_an_arrow_in_each_row_at_latency_0(self):
        run = maelstrom("correct", "1")
        self.open_report(run)
        trace = (run.path / "trace.jsonl").read_text(encoding="utf-8").splitlines()
        sent = sum("sent" in json.loads(line) for line in trace)
        heights = self.js("return [...document.querySelectorAll('.arrow line')]"
                          ".map((each) => Math.round(box(each).bottom))")
        self.assertGreater(sent, 20)
        self.assertEqual(len(set(heights)), sent)
        self.assertEqual(self.text("#space-time-heads").split(), ["n0", "n1", "n2", "clients"])
        self.assertNotIn("leaders", self.sections())

    def test_requests_of_other_clients_in_the_same_instant_are_not_marked(self):
        run = maelstrom("forgetful", "1", "broadcast")
        self.open_report(run)
        self.assertEqual(run.json("results.json")["findings"][0]["kind"], "lost-write")
        reads = [row for row in self.rows(".event.is-message.marked") if row[2] == "read"]
        self.assertLess(len(reads), 2)
        self.assertIn("broadcast_ok", [row[2] for row in self.rows(".event.marked")])
        self.assert_fits("lost")

    def test_diverged_nodes(self):
        run = runs.test("--bug", "snapshot-lags", "--no-agreement",
                        "--time-limit", "10", "--seed", "1", "--test-count", "30", code=1)
        finding = run.json("results.json")["findings"][0]
        self.assertEqual(finding["kind"], "different-data")
        self.open_report(run)
        self.assertIn(finding["reason"].split(":")[0], self.text("#counterexample"))
        self.assertEqual([row[2] for row in self.rows(".event.is-finding")], [finding["reason"]])
        self.assert_fits("diverged")

    def test_transactions_are_not_clipped(self):
        self.open_report(runs.test("--bug", "write-skew", "--workload", "append", "--seed", "1",
                                   "--max-txn-length", "12", "--time-limit", "5",
                                   "--test-count", "20", code=1))
        self.assertGreater(self.js("return Math.max(...everything().filter((each) => each.matches("
                                   "'.anomaly .op')).map((each) => each.textContent.length))"), 80)
        self.assertRegex(self.text("#counterexample-panel h3"), r"^\W*txn (append|read) [^\"]*$")
        self.assert_fits("transactions")
        self.assertTrue(self.js("const host = document.getElementById('counterexample-figure');"
                                "return host.scrollWidth <= host.clientWidth"))

    def test_the_operations_of_a_store_stand_below_their_bars_in_whole(self):
        run = runs.test("--nemesis", "none", "--time-limit", "1")
        plan = run.json("test.json") | {"target": "etcd", "environment": "local", "settings": [],
                                        "workload": "store", "agreement": False}
        (run.path / "test.json").write_text(json.dumps(plan), encoding="utf-8")
        history = run.path / "history.jsonl"
        lines = history.read_text(encoding="utf-8").splitlines()[:1]
        for f, value, result in (("put", [1, 10], 2),
                                 ("txn", [[], [["put", 1, 11], ["past", 2, -3]], []], None),
                                 ("put", [2, 20], 4), ("get", 1, [4, 11, 3])):
            end = ["ok", f, 0, result] if result else ["fail", f, 0, value, "future"]
            for event in ["invoke", f, 0, value], end:
                lines.append(json.dumps([len(lines) * 1_000_000, 0, *event]))
        lines[1:1] = [json.dumps([0, "nemesis", kind, "leader", None, ["n2", 1]])
                      for kind in ("invoke", "info")]
        history.write_text("\n".join(lines) + "\n", encoding="utf-8")
        runs.program("analyze", str(run.path), code=1)
        self.open_report(run)
        words = "txn {put key 1 = 11, get key 2 as of 3 revisions ahead}: fail (future)"
        self.assertIn(words, [row[2] for row in self.rows("#whole-operations li")])
        self.assertIn(">txn failed<", (run.path / "counterexample.svg").read_text(encoding="utf-8"))
        self.assertIn("In real time", self.text("#space-time-note"))
        self.assertEqual(len(self.browser.find_all("#space-time-rows .phase.leader")), 1)
        self.assert_fits("store")

    def test_more_events_are_shown_on_request_and_can_be_searched(self):
        self.open_report(runs.traced())
        marked = self.rows(".event.marked")
        self.assertEqual(len(self.rows()), 50)
        self.browser.button("Show 400 events").click()
        self.assertEqual(len(self.rows()), 400)
        self.assertEqual(self.rows(".event.marked"), marked)
        wanted = [row for row in self.rows() if "AppendEntries" in row[2]]
        self.browser.find("#space-time-tools input").send_keys("appendentries")
        self.assertEqual(self.rows(), wanted)
        self.assertGreater(len(wanted), 5)

    def test_known_bugs_are_named_and_only_https_is_a_link(self):
        run = runs.test("--bug", "stale-read", "--seed", "3", code=1)
        bugs = [{"name": "#1", "about": MARKUP, "fit": "matches", "fixed_in": ["3.7"],
                 "link": "https://example.org/1"},
                {"name": "#2", "about": "b", "fit": "may-be", "link": "javascript:alert(1)"}]
        (run.path / "results.json").write_text(
            json.dumps(run.json("results.json") | {"known_bugs": bugs}), encoding="utf-8")
        runs.program("report", str(run.path))
        self.open_report(run)
        self.assertEqual([each.text for each in self.browser.find_all(".known-bug")], [
            f"This matches #1: {MARKUP}. It is fixed in 3.7. https://example.org/1",
            "This may be #2: b. No release is known to fix it."])


class Explained(CauseTest):
    def test_the_page_has_the_experiments_and_shows_the_window_of_the_cause(self):
        run = explained()
        explanation = run.json("explanation.json")
        self.open_report(run)
        self.assertEqual(self.sections()[:5],
                         ["counterexample", "moment", "cause", "space-time", "passing"])
        self.assertEqual(self.text("#unexplained"), "")
        self.assertIn("needed: ", self.text("#steps"))
        self.assert_in_window(self.js("return box(document.getElementById('steps'))"), "the story")
        self.assertEqual(self.js("return document.getElementById('cause-summary').textContent"),
                         explanation["summary"])
        self.assertEqual([row[2] for row in self.rows("#story li")],
                         [line["text"] + line["evidence"] for line in explanation["story"]])
        self.assertEqual(len(self.browser.find_all("#futures .samples.ok circle")),
                         len(explanation["curve"]))
        self.assertGreater(self.js(
            "const xs = [...document.querySelectorAll('#futures circle, #futures .failure')]"
            ".map((each) => box(each).left); return (Math.max(...xs) - Math.min(...xs)) / "
            "document.getElementById('futures').clientWidth"), 0.75, "the dots use the room")
        self.assertEqual(self.text("#space-time-title"), "Around the cause")
        window = explanation["window"]
        messages = [float(row[0].split()[0]) * 1e9 for row in self.rows(".event.is-message")]
        self.assertTrue(window["from"] - 2e7 < min(messages) <= max(messages) < window["to"] + 2e7)
        self.assertEqual(len(self.rows("#passing li")), len(explanation["passing"]["differences"]))
        drawn = json.loads(runs.program("diagram", "--json", str(run.path)))
        self.assertAlmostEqual(drawn["to-seconds"], window["to"] / 1e9, delta=0.02)
        self.assert_fits("explained")

    def test_a_damaged_explanation_is_named(self):
        run = runs.test("--bug", "stale-read", "--seed", "3", code=1)
        (run.path / "explanation.json").write_text("{}", encoding="utf-8")
        runs.program("report", str(run.path))
        self.open_report(run)
        self.assertIn("explanation.json", self.text("#unexplained p"))
        self.assertEqual(self.text("#space-time-title"), "Around the failure")

"""What the report of a simulated run says of who led and of messages, with a trace and without
one. It is held against the trace."""
import json

import runs
from cases import ReportTest


def leaders(run):
    """Who led, from when to when, by the trace."""
    found = []
    leading = {}  # by node: what was found of it
    for line in (run.path / "trace.jsonl").read_text(encoding="utf-8").splitlines():
        event = json.loads(line)
        node = event.get("node")
        at = f"{event.get('at', 0) / 1e9:.6f}"
        led = leading.get(node)
        goes_on = led and event.get("leader") and led[3] == str(event["term"])
        if led and not goes_on and ("leader" in event or event.get("is") == "down"):
            leading.pop(node)[1] = at
        if event.get("leader") and not goes_on:
            leading[node] = [at, "the end", f"n{node + 1}", str(event["term"])]
            found.append(leading[node])
    return found


class Traced(ReportTest):
    def test_leaders_are_those_of_the_trace(self):
        run = runs.test("--nemesis", "partition,kill", "--seed", "3", "--time-limit", "10",
                        "--trace")
        self.open_report(run)
        rows = self.js("""return [...document.querySelectorAll('#leaders-table tbody tr')].map(
            (row) => [...row.children].map((cell) => cell.textContent))""")
        shown = [[cell.split("\u202f")[0] for cell in row] for row in rows]
        self.assertEqual(shown, leaders(run))
        self.assertGreater(len(shown), 1)
        self.assertEqual(sum(end == "the end" for _, end, _, _ in shown), 1)
        bars = self.js("return document.querySelectorAll('#leaders-charts .leader').length")
        self.assertEqual(bars, len(shown))

    def test_a_leader_that_stands_still_does_not_lead_and_is_no_other_afterwards(self):
        run = runs.test("--nemesis", "pause", "--seed", "3", "--time-limit", "20", "--trace")
        self.open_report(run)
        leaders = self.js("return JSON.parse(document.getElementById('run').textContent).leaders")
        trace = (run.path / "trace.jsonl").read_text(encoding="utf-8").splitlines()
        stops = [event for event in map(json.loads, trace) if event.get("is") == "paused"]
        self.assertGreater(len(stops), 3)
        for stop in stops:
            leads = [each for each in leaders if each["node"] == f"n{stop['node'] + 1}"
                     and each["at"] <= stop["at"] and (each["to"] or stop["at"] + 1) > stop["at"]]
            self.assertEqual(leads, [], stop)
        known = [(each["node"], each["term"]) for each in leaders]
        others = [each for i, each in enumerate(known) if i == 0 or each != known[i - 1]]
        self.assertLess(len(others), len(known))
        self.assertTrue(self.text("#leaders-table summary").startswith(f"{len(others)} leader"))

    def test_its_messages_are_around_the_failure(self):
        self.open_report(runs.traced())
        self.assertEqual(self.text("#space-time-title"), "Around the failure")
        self.assertIn("Around the failure", self.text("#contents"))
        self.assertGreater(len(self.browser.find_all("#space-time .arrow")), 5)
        self.assertTrue(self.browser.find_all(".event.is-message.marked"), "the stale answer")
        self.assert_no_sideways_scrolling()
        self.assert_readable()
        self.browser.keep("trace-1280")

    def test_without_a_trace_it_has_the_other_events_and_says_how_to_get_one(self):
        run = runs.test("--bug", "stale-read", "--seed", "1", code=1)
        (run.path / "trace.jsonl").unlink()  # Only a first failure gets one.
        runs.program("report", str(run.path))
        self.open_report(run)
        self.assertIn(" diagram ", " ".join(self.text("#space-time code").split()))
        self.assertTrue(self.browser.find_all(".event.is-operation.marked"))
        self.assertFalse(self.browser.find_all("#space-time .arrow"))
        self.assertFalse(self.browser.find("#leaders").is_displayed(), "an empty chart")

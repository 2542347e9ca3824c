"""Reports of other runs than invalid ones, and of those that are large or traced."""
import functools
import shutil

import runs
from cases import ReportTest


@functools.cache
def large():
    """Some 200,000 operations, within a few seconds."""
    return runs.test("--no-swarm", "--nemesis", "pause", "--rate", "40000", "--time-limit", "80",
                     "--concurrency", "100", "--latency", "0.0002")


@functools.cache
def cut():
    """A run that was killed: nothing after some hundred events, the last of them torn."""
    made = runs.valid()
    path = runs.SCRATCH / "results" / "cut" / "20260102T000000.000Z"
    path.mkdir(parents=True)
    shutil.copy(made.path / "test.json", path)
    lines = (made.path / "history.jsonl").read_text(encoding="utf-8").splitlines()
    (path / "history.jsonl").write_text("\n".join(lines[:301]) + '\n[1,2,"inv', encoding="utf-8")
    runs.program("analyze", str(path), code=2)
    return runs.Run(path)


class Valid(ReportTest):
    def test_says_so_and_has_no_counterexample(self):
        self.open_report(runs.valid())
        self.assertEqual(self.text("#verdict .badge").lower(), "\u2713valid")
        self.assertFalse(self.browser.find("#counterexample").is_displayed())
        self.assertNotIn("What went wrong", self.text("#contents"))
        results = runs.valid().json("results.json")
        count = f"{len(runs.valid().ops):,}"
        self.assertRegex(self.text("h1"), rf"^nothing wrong in {count} operations,"
                                          r" through \d+ faults?$")
        self.assertEqual(self.pairs("#facts")["checked"],
                         "linearizable, recovery, contents, agreement, protocol",
                         "what the system promises")
        self.assertLess(2, len(results["checks"]))
        self.assertNotIn("failing key", self.pairs("#facts"))
        self.assertNotIn("\u2717 Failure", self.text("#history-tools"))
        self.assertNotIn("f", self.text("#history-tools").split(), "a letter tells nobody anything")
        self.assertEqual(self.pairs("#facts")["operations"], f"{len(runs.valid().ops):,}")
        self.browser.keep("valid-1280", whole=False)
        self.browser.keep("valid-1280-whole")

    def test_skip_link_leads_somewhere(self):
        self.open_report(runs.valid())
        target = self.browser.find("a.skip").get_attribute("href").split("#")[1]
        self.assertTrue(self.browser.find("#" + target).is_displayed())


class Promises(ReportTest):
    """Of others than linearizability the operations that show the violation are drawn."""

    def test_the_operation_that_shows_it_is_marked_in_the_history(self):
        run = runs.test("--target", "dynamo", "--bug", "overwrite-siblings", "--seed", "1", code=1)
        check = next(each for each in run.json("results.json")["checks"]
                     if each["verdict"] == "invalid")
        line = check["failing_op"] + 2
        op = next(index for index, each in enumerate(run.ops) if each["line"] == line)
        self.assertIn(f"line {line} ", check["text"])
        self.open_report(run)
        self.assertTrue(self.browser.find("#counterexample").is_displayed())
        self.assertFalse(self.browser.find("#linearization").is_displayed(), "there is none")
        drawn = self.js("return [...document.getElementById('counterexample-figure').shadowRoot"
                        ".querySelectorAll('.op')].map((each) => Number(each.dataset.op))")
        self.assertIn(op, drawn)
        for each in drawn:
            self.assertIn(f"line {run.ops[each]['line']} ", check["text"])
        self.assertEqual(self.pairs("#counterexample-panel dl")["process"], run.ops[op]["process"])
        self.assertTrue((run.path / "counterexample.svg").exists())
        self.assertEqual(self.pairs("#facts")["failing key"], run.ops[op]["key"])
        self.browser.button("\u2717 Failure").click()
        self.browser.drawn()
        self.assertEqual(self.js("return faultline.history.sheet.selected"), op)
        self.assertIn(f"{line:,} of history.jsonl", self.text("#history-panel"))
        self.browser.keep("promise-1280")


class FarTimes(ReportTest):
    """Of histories whose times are those of day, or no times at all but numbers."""

    def open_checked(self, name, first, second):
        file = runs.SCRATCH / (name + ".jsonl")
        runs.write_history(file, [
            (first, 0, "invoke", "write", None, 1), (first + 50, 0, "ok", "write", None, 1),
            (second, 1, "invoke", "read", None, None), (second + 70, 1, "ok", "read", None, None)])
        page = file.with_suffix(".html")
        runs.program("check", str(file), "--model", "register", "--html", str(page), code=1)
        self.open_page(page.as_uri())
        self.assertEqual(self.js("return faultline.history.ops.count"), 2)

    def test_of_day(self):
        self.open_checked("day", 1_790_000_000_000_000_000, 1_790_000_000_000_000_200)
        self.zoom_in_and_out()

    def test_as_far_away_as_can_be_written(self):
        self.open_checked("far", 5, 2 ** 63 - 1000)
        self.zoom_in_and_out()

    def zoom_in_and_out(self):
        self.js("document.getElementById('history-canvas').focus()")
        for key in "+" * 60 + "-" * 5 + "np" + "f":
            self.browser.keys(key)
        self.browser.drawn()
        low, high = self.js("const {view} = faultline.history; return [view.from, view.to]")
        self.assertLess(low, high)


class ShortTimes(ReportTest):
    """Of what takes nanoseconds, as the examples of the manual do."""

    def test_are_told_apart_and_fill_the_drawing(self):
        file = runs.SCRATCH / "short.jsonl"
        file.write_text('{"process":0,"f":"write","value":1,"call":10,"return":40}\n'
                        '{"process":1,"f":"read","value":null,"call":50,"return":60}\n',
                        encoding="utf-8")
        page = file.with_suffix(".html")
        runs.program("check", str(file), "--html", str(page), code=1)
        self.open_page(page.as_uri())
        facts = self.pairs("#facts")
        self.assertEqual(facts["at"], "50\u202fns")
        self.assertEqual(facts["duration"], "50 ns")
        panel = self.pairs("#counterexample-panel dl")
        self.assertEqual((panel["invoked"], panel["returned"]), ("40\u202fns", "50\u202fns"))
        ticks = self.js("return [...document.getElementById('counterexample-figure').shadowRoot"
                        ".querySelectorAll('.at')].map((each) => each.textContent)")
        self.assertCountEqual(ticks, ["0 ns", "40 ns"])
        low, high = self.js("const {whole} = faultline.history; return [whole.from, whole.to]")
        self.assertLess(high - low, 70, "the operations are a fraction of it")
        self.assertIn("(0\u2026: 0, then others on the same lane)", self.text("#history-panel"))
        self.browser.keep("short-1280", whole=False)


class Recorded(ReportTest):
    """Of a file whose processes have names, and which has no keys."""

    def test_names_who_it_was_and_leaves_out_what_there_is_not(self):
        file = runs.SCRATCH / "named.jsonl"
        ops = [("ann", "write", 1, 10, 40), ("bob", "write", 2, 60, 80), ("cyd", "read", 1, 90, 99)]
        file.write_text("".join(
            f'{{"process":"{who}","f":"{f}","value":{value},"call":{call},"return":{end}}}\n'
            for who, f, value, call, end in ops), encoding="utf-8")
        page = file.with_suffix(".html")
        runs.program("check", str(file), "--html", str(page), code=1)
        self.open_page(page.as_uri())
        self.assertIn("or the recording is wrong", self.text("#caution"))
        panel = self.pairs("#counterexample-panel dl")
        self.assertEqual(panel["process"], "cyd (2)")
        self.assertNotIn("key", panel)
        lanes = self.js("return [...document.getElementById('counterexample-figure').shadowRoot"
                        ".querySelectorAll('.lane')].map((each) => each.textContent)")
        self.assertEqual(lanes, ["ann (0)", "bob (1)", "cyd (2)"])
        self.browser.keep("recorded-1280", whole=False)


class Unknown(ReportTest):
    def test_history_that_was_cut(self):
        self.open_report(cut())
        self.assertIn("unknown", self.text("#verdict .badge").lower())
        self.assertEqual(self.js("return faultline.history.ops.count"), len(cut().ops))
        self.assertGreater(len(cut().ops), 100)
        self.assertIn(cut().json("results.json")["reason"], self.text("h1"))
        self.browser.keep("unknown-1280")

    def test_run_without_operations(self):
        run = runs.stored("empty", [], like=runs.valid(), code=2)
        self.open_report(run)
        self.assertIn("unknown", self.text("#verdict .badge").lower())
        self.assertIn("no operations", self.text("#history-panel"))
        self.assertIn("No operation was invoked", self.text("#operations"))
        self.assert_no_sideways_scrolling()
        self.assert_readable()
        self.browser.keep("empty-1280")
        self.assertGreater(len(self.browser.pdf()), 5000)

    def test_a_pause_in_which_nobody_asks_is_no_outage(self):
        second = 1_000_000_000
        run = runs.stored("pause", [
            (0, 0, "invoke", "read", 0, None), (1 * second, 0, "ok", "read", 0, None),
            # Nothing for 5 s; then nothing succeeds for 2 s.
            (6 * second, 0, "invoke", "read", 0, None),
            (7 * second, 0, "fail", "read", 0, None, "timeout"),
            (7 * second + 1, 0, "invoke", "read", 0, None),
            (8 * second, 0, "ok", "read", 0, None)], like=runs.valid(), code=2)
        self.open_report(run)
        self.assertIn("without an ok was 2.00\u202fs", self.text("#availability"))

    def test_one_operation_that_never_returned(self):
        run = runs.stored("one", [(5, 0, "invoke", "read", None)], like=runs.valid(), code=2)
        self.open_report(run)
        self.js("document.getElementById('history-canvas').focus()")
        self.browser.keys("n", "+", "f")
        self.assertEqual(self.pairs("#history-panel dl")["returned"], "never")


class Large(ReportTest):
    def test_filter_zoom_and_choose(self):
        run = large()
        self.assertGreater(len(run.ops), 190000)
        self.open_report(run)
        self.assertEqual(self.js("return faultline.history.ops.count"), len(run.ops))
        self.browser.keep("large-1280")
        field = self.browser.find("#history-tools input[list=key-names]")
        field.send_keys("5")
        wanted = sum(op["key"] == "5" for op in run.ops)
        self.assertGreater(wanted, 0)
        self.assertEqual(self.js("return faultline.history.sheet.lanes.total"), wanted)
        field.clear()
        last = len(run.ops) - 1
        self.js("faultline.history.goTo(arguments[0])", last)
        self.browser.drawn()
        panel = self.pairs("#history-panel dl")
        self.assertEqual(panel["line"], f"{run.ops[last]['line']:,} of history.jsonl")
        self.assertEqual(panel["key"], run.ops[last]["key"])

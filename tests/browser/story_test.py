"""The first screen of a failed run tells its story, and none of its labels is cut off or covered.
FAULTLINE_REPORTS may name further pages to check, separated by colons."""
import functools
import json
import os
import pathlib

import runs
from cases import ReportTest

# Returns the texts of the story and of the drawing below it that leave their box, or
# lie on another one.
MISPLACED = """
const walker = document.createTreeWalker(document.getElementById('top'), NodeFilter.SHOW_TEXT);
const lines = [];
while (walker.nextNode()) {
  const node = walker.currentNode;
  const frame = node.parentElement.closest(
    '.chip, .step > *, .legend, h1, #subject, #sentence, #caution, .known-bug');
  if (!frame || !node.data.trim()) continue;
  const range = document.createRange();
  range.selectNodeContents(node);
  for (const at of range.getClientRects()) lines.push({node, at, frame});
}
const drawing = document.getElementById('counterexample-figure').shadowRoot;
for (const text of drawing.querySelectorAll('svg text')) {
  lines.push({node: text, at: box(text), frame: text.ownerSVGElement});
}
const within = (a, b) => a.left > b.left - 1 && a.right < b.right + 1 &&
  a.top > b.top - 2 && a.bottom < b.bottom + 2;
const overlap = (a, b) => a.left + 1 < b.right && b.left + 1 < a.right &&
  a.top + 2 < b.bottom && b.top + 2 < a.bottom;
return lines.filter(({node, at, frame}) => !within(at, box(frame)) ||
  !within(at, box(frame.closest('#steps, svg') ?? document.documentElement)) ||
  lines.some((other) => other.node !== node && overlap(at, other.at)))
  .map(({node}) => node.textContent);
"""
MARKUP = "<img/src=x/onerror=alert()>"


@functools.cache
def scenario():
    return runs.test("--scenario", "isolated-leader", "--bug", "follower-read",
                     "--test-count", "20", "--summary", "story.md", code=1)


def crash_after_long_strikes():
    point = "rename " + "folder/" * 12 + MARKUP
    steps = [("leader", ["n2", 2])]
    for node in ("n1", "n2", "n3") * 9:
        steps += [("strike", ["power-before", point, node, 1, 0, point, "`" + "f" * 200 + "`"]),
                  ("lost-writes", [node, 3]), ("recover", node)]
    steps += [("inject:a-fault-with-a-long-name", "n1 n2"),
              ("died", ["n2", "was ended by signal 11"])]
    events = [[(100 + i) * 10**9, "nemesis", kind, f, None, value]
              for i, (f, value) in enumerate(steps) for kind in ("invoke", "info")]
    run = runs.stored("strikes", events, runs.valid(), code=None)
    plan = run.json("test.json") | {"target": "etcd", "environment": "local", "settings": [],
                                    "nodes": 5, "agreement": False}
    (run.path / "test.json").write_text(json.dumps(plan), encoding="utf-8")
    runs.program("analyze", str(run.path), code=1)
    return run


class Story(ReportTest):
    def steps(self):
        return [each.text for each in self.browser.find_all(".step-text")]

    def assert_fits(self, url, name):
        self.browser.appear()
        self.open_page(url)
        self.browser.keep("story-" + name, whole=False)
        self.assert_in_window(self.js("return box(document.getElementById('steps'))"), "the story")
        for width in 1280, 920, 390:
            self.browser.appear(width, dark=width == 920)
            self.assertEqual(self.js(MISPLACED), [], f"at {width} pixels")

    def test_the_page_the_terminal_and_the_summary_tell_the_same_steps(self):
        run = scenario()
        self.open_report(run)
        self.assertRegex(self.text("h1"),
                         r"^Stale read, answered by (n\d) \(last known leaders: .*\1.*\)$")
        self.assertRegex("; ".join(self.steps()), r"^(n\d) leads; .*isolate \1 \(the leader\).*"
                         r" leads; .*read at \1 returns \w+$")
        summary = (runs.SCRATCH / "story.md").read_text(encoding="utf-8")
        for text in summary, runs.program("analyze", str(run.path), code=1):
            for step in [self.text("h1"), *self.steps()]:
                self.assertIn(step, text)
        self.assert_readable()

    def test_every_kind_of_story_fits_on_the_first_screen(self):
        search = ("--seed", "1", "--time-limit", "10", "--test-count", "30")
        for name, run in {
                "scenario": scenario(), "random": runs.invalid(), "traced": runs.traced(),
                "many-nodes": runs.test("--bug", "follower-read", "--nodes", "13", *search, code=1),
                "cycle": runs.test("--bug", "write-skew", "--workload", "append", *search, code=1),
                "crash": crash_after_long_strikes()}.items():
            with self.subTest(name):
                self.assert_fits(run.url, name)
        self.assertIn(MARKUP, self.text("#steps"))
        self.assertEqual(self.browser.find_all("img"), [])
        for page in filter(None, os.environ.get("FAULTLINE_REPORTS", "").split(":")):
            with self.subTest(page):
                self.assert_fits(pathlib.Path(page).as_uri(), pathlib.Path(page).parent.name)

    def test_the_check_sees_labels_that_are_cut_off_or_covered(self):
        for selector, style in ((".chip", "width:12px;white-space:nowrap;overflow:hidden"),
                                (".step-detail", "margin-left:-40px")):
            self.open_report(scenario())
            self.js("document.querySelector(arguments[0]).style = arguments[1]", selector, style)
            self.assertIn(self.text(selector), self.js(MISPLACED))

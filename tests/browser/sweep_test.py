"""Tests the page of a sweep: its coverage, and the grid of points and faults."""
import json

import runs
from cases import ReportTest


class Pages(ReportTest):
    def open_sweep(self, name, *words, code=0):
        scenario = runs.SCRATCH / "short.yaml"
        scenario.write_text("steps: [writes: 3, restart: any, writes: 1]", encoding="utf-8")
        said = runs.program("sweep", "--scenario", str(scenario), "--dir", name, "--json", *words,
                            code=code)
        self.open_page((runs.SCRATCH / name / "index.html").as_uri())
        self.browser.keep(f"sweep-{name}-1280")
        return json.loads(said.splitlines()[-1])["summary"]["sweep"]

    def test_a_shard_does_not_look_complete(self):
        sweep = self.open_sweep("shard", "--shard", "1/40")
        cases = sweep["cases"]
        self.assertIn("not complete", self.text("#verdict"))
        self.assertEqual(self.browser.find_all("#verdict + .share"), [])
        self.assertIn(f"{sweep['tried']:,} of {cases:,}", self.text("#sweep-meters"))
        squares = self.js("return [...document.querySelectorAll('#sweep-grid td .square')]"
                          ".map((square) => square.textContent.split('/').map(Number))")
        self.assertEqual([sum(each) for each in zip(*squares, strict=True)],
                         [sweep["tried"], cases])
        self.assert_readable()

    def test_a_failed_square_leads_to_its_report(self):
        self.open_sweep("failed", "--bug", "vote-without-log", code=1)
        self.open_page(self.browser.find("#sweep-grid a.square-invalid").get_attribute("href"))
        self.assertEqual(self.text("#verdict .badge").lower(), "\u2717invalid")

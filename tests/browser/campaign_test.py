"""The page of a campaign, and the way from it to the reports of its runs."""
import functools
import json

import runs
from cases import ReportTest

PHONE = {"width": 390, "height": 844, "mobile": True}


class Campaign:
    def __init__(self, name, *words, code):
        runs.program("campaign", "--dir", name, "--time-limit", "3", *words, code=code)
        self.path = runs.SCRATCH / name
        self.url = (self.path / "index.html").as_uri()
        lines = (self.path / "campaign.jsonl").read_text(encoding="utf-8").splitlines()
        self.runs = [json.loads(line) for line in lines[1:]]
        self.failed = [run for run in self.runs if run["verdict"] != "valid"]


@functools.cache
def invalid():
    return Campaign("invalid campaign", "--bugs", "none,follower-read", "--seeds", "1-6",
                    "--keep-going", code=1)


@functools.cache
def valid():
    return Campaign("valid campaign", "--seeds", "1-4", code=0)


class Pages(ReportTest):
    def rows(self, section):
        return self.js("return [...document.querySelectorAll(`#${arguments[0]} tbody tr`)].map("
                       "(row) => [...row.children].map((cell) => cell.innerText))", section)

    def test_a_valid_campaign(self):
        self.open_page(valid().url)
        self.assertEqual(self.text("#verdict .badge").lower(), "\u2713valid")
        self.assertEqual(self.pairs("#facts")["runs"], "4")
        self.assertFalse(self.browser.find("#failures").is_displayed())
        faults = {row[0]: row[1] for row in self.rows("faults")}
        for name in {name for run in valid().runs for name in run["coverage"]["faults"]}:
            times = sum(run["coverage"]["faults"].get(name, 0) for run in valid().runs)
            self.assertEqual(faults.get(name, "0"), f"{times:,}")
        slowest = max(valid().runs, key=lambda run: run["seconds"])
        self.assertIn(f"seed {slowest['seed']}, ", self.rows("slowest")[0][0])
        self.browser.keep("campaign-valid-1280")

    def test_points_are_listed_with_the_rarest_first(self):
        campaign = Campaign("points", "--nemesis", "point", "--seeds", "1-4", code=0)
        file = campaign.path / "campaign-points.json"
        cells = json.loads(file.read_text(encoding="utf-8"))
        hostile = "sync <img/src=x/onerror=alert(1)></script>"
        cells[0]["points"][-1].update(name=hostile, slots=0, hits={"eio": 2})
        file.write_text(json.dumps(cells), encoding="utf-8")
        runs.program("report", str(campaign.path))
        self.open_page(campaign.url)
        rows = self.rows("points")
        self.assertEqual(len(rows), len(cells[0]["points"]))
        self.assertEqual((rows[0][0], rows[0][4]), (hostile, "eio\u00a0\u00d72"))
        self.browser.keep("campaign-points-1280")

    def test_an_invalid_campaign_leads_to_its_reports(self):
        made = invalid()
        self.open_page(made.url)
        self.assertEqual(self.text("#verdict h1"), f"{len(made.failed)} of 12 runs")
        links = self.js("return [...document.querySelectorAll('#failures a')].map((a) => a.href)")
        self.assertEqual(len(links), len(made.failed))
        worst = self.rows("cells")[0]
        self.assertIn("follower-read", worst[0])
        self.assertEqual(worst[1], str(len(made.failed)))
        self.browser.find("#failures summary").click()
        commands = self.text("#failures")
        for run in made.failed:
            self.assertIn("./faultline " + run["repeat"], commands.replace(runs.PROGRAM,
                                                                           "./faultline"))
        self.browser.keep("campaign-invalid-1280")
        self.open_page(links[0])
        self.assertEqual(self.text("#verdict .badge").lower(), "\u2717invalid")

    def test_the_first_screen_answers_four_questions_and_has_a_short_command(self):
        made = Campaign("slow", "--bugs", "none,follower-read", "--seeds", "1-8", "--keep-going",
                        code=1)
        file = made.path / "campaign.jsonl"
        lines = file.read_text(encoding="utf-8").splitlines()[:1]
        for run in made.runs:
            run.update(seconds=1920, repeat=run["repeat"] + " --prefer " + "3fa2c1:eio," * 40,
                       dimensions={"set sync": "on" if run["verdict"] == "valid" else "off"})
            lines.append(json.dumps(run))
        file.write_text("\n".join(lines) + "\n", encoding="utf-8")
        runs.program("report", str(made.path))
        self.open_page(made.url)
        bugs, shared, tried, step = (each.text for each in self.browser.find_all("#answers strong"))
        self.assertRegex(bugs, r"^\d distinct failure")
        self.assertEqual((shared, tried), ("--set sync=off", "16 runs"))
        self.assertEqual(step, "The next step")
        self.assertRegex(self.pairs("#facts")["speed"], r"^\d\d runs/h")
        self.assertIn(f"off ({len(made.failed)})", self.text("#values"))
        self.assert_in_window(self.js("return box(document.querySelector('.bug'))"), "a bug")
        self.assertIn("--set sync=off", self.text(".bug .shared"))
        command = self.text(".bug .command code").split()[1:]
        self.assertEqual(len(command), 2)
        self.assertIn("byte for byte", runs.program(*command, code=1))

    def test_is_readable_everywhere(self):
        for name, look in {"1280": {}, "390": PHONE, "dark": {"dark": True}}.items():
            for campaign in (valid(), invalid()):
                self.browser.appear(**look)
                self.open_page(campaign.url)
                self.assert_no_sideways_scrolling()
                self.assert_readable()
                self.browser.keep(f"{campaign.path.name.replace(' ', '-')}-{name}")

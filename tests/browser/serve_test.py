"""The pages of `faultline serve`: the list of runs, campaigns, a run and its files."""
import functools
import shutil
import time
import zipfile

import hostile_test
import runs
from served import BROKEN, SERVED, ServeTest, invalid, valid


class List(ServeTest):
    def setUp(self):
        super().setUp()
        self.open("/", "#rows tr")
        self.browser.until("!state.loading")  # The campaigns come last, and move the rows down.

    def rows(self):
        rows = self.js("return [...document.querySelectorAll('#rows tr')]"
                       ".map((row) => row.innerText)")
        return [row for row in rows if "grows" not in row and "hostile" not in row]

    def search(self, text):
        field = self.browser.find("#search")
        field.clear()
        field.send_keys(text)

    def test_lists_runs_with_what_is_known_of_them(self):
        rows = self.rows()
        self.assertEqual(len(rows), 3)
        results = invalid().json("results.json")
        row = rows[-1]  # it was first
        self.assertIn("invalid", row.lower())
        self.assertIn(results["reason"], row)
        for word in ("raft-register", "stale-read", "kill", str(len(invalid().ops))):
            self.assertIn(word, row)
        self.assert_fits("list", "#rows tr")

    def test_options_are_broken_between_words_only(self):
        for width in range(200, 391, 10):
            self.browser.appear(width, 844, mobile=True)
            broken = self.js("return brokenWords('#rows code')")
            self.assertEqual(broken, [], f"{width} pixels wide")
        self.assertIn("--bug stale-read", self.js(
            "return [...document.querySelectorAll('#rows code')].map((code) => code.textContent)"))

    def test_numbers_stay_whole_beside_long_texts(self):
        self.browser.until("!state.loading && (state.loading = true)")  # This stops the refresh.
        self.js("for (const run of state.runs) Object.assign(run, {ops: 1234567,"
                " nemeses: Array(9).fill('partition-clients'),"
                " reason: 'a later read '.repeat(20)}); draw()")
        self.assertIn("1,234,567", self.rows()[0])
        self.assertEqual(self.js(BROKEN), [])

    def test_search(self):
        for text, left in (("invalid", 1), ("verdict=valid", 2), ("paxos", 1), ("seed=7", 1),
                           ("seed=70", 0), ("raft kill invalid", 1), ("nowhere", 0)):
            self.search(text)
            self.assertEqual(len(self.rows()), left, text)
        self.search("paxos")
        self.assertIn("paxos", self.rows()[0])
        self.assertTrue(self.text("#count").startswith("1 of "))

    def test_sort(self):
        def seeds():
            return self.js("return [...document.querySelectorAll('#rows [data-name=seed]')]"
                           ".map((cell) => Number(cell.innerText))")

        self.search("env=sim verdict=")
        self.browser.button("Seed").click()
        up = seeds()
        self.assertEqual(up, sorted(up))
        self.assertEqual(self.browser.find("[data-id=seed]").get_attribute("aria-sort"),
                         "ascending")
        self.browser.button("Seed").click()
        self.assertEqual(seeds(), up[::-1])
        self.assertGreater(len(set(up)), 2)
        self.browser.button("Verdict").click()
        self.assertIn("invalid", self.rows()[0].lower())

    def test_way_back_leads_to_the_same_list(self):
        self.search("paxos")
        self.browser.click_on("#rows a.run")
        self.browser.until("location.pathname.startsWith('/runs/') && window.faultline?.ready")
        self.browser.driver.back()
        self.browser.until("document.querySelectorAll('#rows tr').length === 1")
        self.assertEqual(self.browser.find("#search").get_attribute("value"), "paxos")

    def test_compare_needs_two(self):
        button = self.browser.find("#compare")
        self.assertFalse(button.is_enabled())
        self.search("env=sim verdict=")
        self.browser.click_on("#rows tr:nth-child(1) input")
        self.assertFalse(button.is_enabled())
        self.browser.click_on("#rows tr:nth-child(2) input")
        self.assertTrue(button.is_enabled())
        button.click()
        self.browser.until("location.pathname === '/compare'")
        self.browser.until("document.querySelector('#options *')")


@functools.cache
def campaign():
    """In its own folder, as --dir makes it."""
    runs.program("campaign", "--dir", "served/night", "--bugs", "stale-read", "--seeds", "1",
                 "--time-limit", "5", code=1)


class Campaigns(ServeTest):
    def test_are_listed_and_lead_to_reports(self):
        campaign()
        self.open("/", "#campaigns li")
        line = self.text("#campaigns li")
        self.assertIn("invalid", line.lower())
        self.assertIn("1 of 1 run", line)
        self.assertIn("campaign --bugs stale-read", line)
        self.assert_fits("campaigns", "#campaigns li")
        self.browser.click_on("#campaigns li a")
        self.browser.until("window.faultline?.ready && document.querySelector('#causes a')")
        self.assertIn("known bug", self.text("#caution"))
        self.browser.click_on("#causes a")
        self.browser.until("location.pathname.endsWith('/report.html') && window.faultline?.ready")
        self.assertIn("invalid", self.text("#verdict .badge").lower())


class OneRun(ServeTest):
    def test_report_is_the_one_of_the_run(self):
        self.open(f"/runs/{invalid().id}/", "#verdict .badge")
        self.browser.until("window.faultline && faultline.ready")
        self.assertEqual(self.js("return faultline.trouble"), [])
        self.assertEqual(self.text("#sentence"), invalid().json("results.json")["reason"])
        self.assertEqual(self.js("return faultline.history.ops.count"), len(invalid().ops))
        self.copy_command()

    def test_files_are_listed_and_can_be_read(self):
        self.open(f"/runs/{invalid().id}/files", "#files td")
        names = [each.text for each in self.browser.find_all("#files a")]
        self.assertEqual(sorted(names), sorted(each.name for each in invalid().path.iterdir()))
        self.assertIn(invalid().json("results.json")["repeat"], self.text("#facts"))
        self.assertIn("Not linearizable", self.text("#counterexample"))
        self.assert_fits("files", "#files td")
        self.browser.find("#files a[href$='n1.log']").click()
        self.browser.until("location.pathname.endsWith('n1.log')")
        log = (invalid().path / "n1.log").read_text(encoding="utf-8")
        self.assertEqual(self.js("return document.body.innerText").split(), log.split())

    def test_zip_is_downloaded(self):
        folder = runs.SCRATCH / "downloads"
        self.open(f"/runs/{invalid().id}/files", "#files td")
        self.browser.command("Browser.setDownloadBehavior", behavior="allow",
                             downloadPath=str(folder))
        self.browser.driver.find_element("link text", "All as zip").click()
        end = time.monotonic() + 60
        # Chromium reserves the name with an empty file, and then moves the download there.
        while not any(map(zipfile.is_zipfile, folder.glob("*.zip"))):
            self.assertLess(time.monotonic(), end, "no zip file was downloaded")
            time.sleep(0.05)
        with zipfile.ZipFile(next(folder.glob("*.zip"))) as packed:
            self.assertIsNone(packed.testzip())
            there = {name.split("/")[-1]: packed.read(name) for name in packed.namelist()
                     if not name.endswith("/")}
        self.assertEqual(there, {each.name: each.read_bytes()
                                 for each in invalid().path.iterdir()})

    def test_that_is_not_there(self):
        self.browser.open(self.server + "/runs/nowhere/20260101T000000.000Z/files")
        self.browser.until("document.body.innerText.trim()")
        self.assertIn("404", self.browser.console()[0])  # which the browser says by itself


class Hostile(ServeTest):
    def setUp(self):
        super().setUp()
        run = hostile_test.hostile()
        shutil.copytree(run.path, SERVED / run.id, dirs_exist_ok=True)

    def test_pages_show_texts_as_texts(self):
        run = hostile_test.hostile()
        pages = [("/", "#rows tr"), (f"/runs/{run.id}/files", "#files td"),
                 (f"/compare?a={run.id}&b={valid().id}", "#faults *"),
                 (f"/live/{run.id}", "#facts > div")]
        for path, there in pages:
            self.open(path, there)
            self.browser.drawn()
            self.assertEqual(self.js(hostile_test.FOREIGN.replace("|LINK|", "|")), [], path)
            self.assertEqual(self.js(hostile_test.UNSEEN), [], path)
            self.assert_no_sideways_scrolling()
            self.browser.keep("serve-hostile-" + path.split("/")[1].split("?")[0])

"""The page of `faultline serve` that shows a run as it goes."""
import shutil
import signal
import subprocess
import unittest

import runs
from served import SERVED, Journal, ServeTest


def runs_there():
    return SERVED.glob("raft-register/*")


def remove_runs_but(kept):
    for run in set(runs_there()) - kept:
        shutil.rmtree(run)


class Live(ServeTest):
    def until_counted(self, ok):
        self.browser.until("[...document.querySelectorAll('#facts > div')].some((each) =>"
                           "each.innerText.replaceAll(/\\s+/g, ' ').trim() === arguments[0])",
                           f"ok {ok}")

    def test_grows_without_being_loaded_again(self):
        journal = Journal("grows")
        journal.write(20)
        self.open(f"/live/{journal.id}", "#facts > div")
        self.assert_fits("live", "#facts > div")
        self.js("window.sameDocument = true")
        self.until_counted(20)
        self.assertIn("running", self.text("#verdict").lower())
        bars = len(self.browser.find_all("#rate rect.ok"))
        journal.write(30)
        self.until_counted(50)
        self.assertGreater(len(self.browser.find_all("#rate rect.ok")), bars)
        self.assertIn(f'"write",0,{journal.count - 1}]', self.text("#lines"))
        self.open_list_meanwhile()
        self.assertTrue(self.js("return document.querySelector('#ended').hidden"))
        journal.close()
        self.browser.until("!document.querySelector('#ended').hidden")
        self.assertIn("without a verdict", self.text("#ended"))
        journal.open()  # it was not gone
        journal.write(10)
        self.until_counted(60)
        self.assertTrue(self.js("return document.querySelector('#ended').hidden"))
        journal.close()
        self.assertTrue(self.js("return window.sameDocument"))

    def open_list_meanwhile(self):
        first = self.browser.driver.current_window_handle
        self.browser.driver.switch_to.new_window("tab")
        try:
            self.open("/", "#rows .badge.running")
            link = self.js("return document.querySelector('#rows tr:has(.badge.running) a.run')"
                           ".href")
            self.assertIn("/live/grows/", link)
            self.assertIn("1 running", self.text("#count"))
        finally:
            self.browser.driver.close()
            self.browser.driver.switch_to.window(first)

    def test_real_run_until_it_is_judged(self):
        if "local: yes" not in runs.program("doctor", code=None):
            raise unittest.SkipTest("--env local cannot be used here; see faultline doctor")
        self.addCleanup(remove_runs_but, set(runs_there()))
        child = subprocess.Popen(
            [runs.PROGRAM, "test", "--env", "local", "--target", "raft", "--time-limit", "60",
             "--nemesis", "none", "--rate", "50", "--results", str(SERVED)],
            cwd=runs.SCRATCH, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(child.wait)
        self.addCleanup(child.terminate)
        self.open("/", "#rows .badge.running")
        self.browser.click_on("#rows tr:has(.badge.running) a.run")
        self.browser.until("document.querySelector('#facts > div')")
        self.js("window.sameDocument = true")
        count = "Number([...document.querySelectorAll('#facts > div')].find((each) =>" \
            "each.firstChild.innerText === 'ok')?.lastChild.innerText.replaceAll(/\\D/g, ''))"
        counted = self.browser.until(count)
        self.browser.until(count + " > arguments[0]", counted)
        self.browser.keep("serve-live-local-1280")
        child.send_signal(signal.SIGINT)  # it judges what there is
        self.browser.until("!document.querySelector('#ended').hidden")
        self.assertIn("was judged", self.text("#ended"))
        self.assertIn("unknown", self.text("#verdict").lower(), "it was cut short")
        self.assertTrue(self.js("return window.sameDocument"))
        self.browser.keep("serve-live-ended-1280")
        child.wait(timeout=60)  # The report is written after the verdict.
        self.browser.find("#ended a").click()
        self.browser.until("window.faultline && faultline.ready")

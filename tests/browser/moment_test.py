"""The cluster at a moment that the reader chooses."""
from selenium.webdriver.common.keys import Keys

import runs
from cases import ReportTest


class Moment(ReportTest):
    def setUp(self):
        super().setUp()
        self.open_report(runs.test("isolated-leader", "--bug", "stale-read", code=1))
        self.steps = self.js("return faultline.moment.steps")
        [self.old] = next(step for step in self.steps if step["label"] == "isolated")["lanes"]

    def nodes(self):
        heads, *rows = self.js("return [...document.querySelectorAll('#moment tr')].map("
                               "(row) => [...row.children].map((cell) => cell.innerText))")
        return {row[0]: dict(zip(heads, row)) for row in rows}

    def test_it_opens_at_the_failure_with_both_leaders_and_the_open_read(self):
        nodes = self.nodes()
        [new] = [name for name, row in nodes.items() if row["role"] and name != self.old]
        self.assertEqual((nodes[self.old]["state"], nodes[self.old]["role"]),
                         ("links cut", "leader"))
        for column in ("term", "log, at least", "committed, at least"):
            self.assertLess(int(nodes[self.old][column]), int(nodes[new][column]), column)
        self.assertEqual(len(self.browser.find_all("#moment-picture line.cut")), 2)
        self.assertIn("read nil", self.text("#moment-lists"))
        self.browser.keep("moment")

    def test_a_step_of_the_story_leads_to_its_moment(self):
        self.browser.click_on("#steps .step-leader .step-tools button")
        self.assertIn(f"Step 1: {self.old} leads", self.text("#moment-step"))
        self.assertEqual({row["state"] for row in self.nodes().values()}, {"up"})
        self.assertEqual(self.browser.find_all("#moment-picture line.cut"), [])
        self.browser.click_on("#moment-tools button:nth-child(2)")
        self.assertEqual(self.nodes()[self.old]["state"], "links cut")

    def test_a_node_is_down_at_the_step_of_its_crash(self):
        self.js("const {moment} = faultline, step = moment.steps[0];"
                "step.after[moment.run.story.lanes.indexOf('n1')].condition = 'down';"
                "moment.go(step.at)")
        self.assertEqual(self.nodes()["n1"]["state"], "down")

    def test_the_slider_reaches_the_healed_cluster(self):
        self.browser.find("#moment-tools input").send_keys(Keys.END)
        nodes = self.nodes().values()
        self.assertEqual({row["state"] for row in nodes}, {"up"})
        self.assertEqual(sum(1 for row in nodes if row["role"]), 1)

    def test_a_run_of_real_programs_offers_the_debugger_at_that_time(self):
        self.assertEqual(self.text("#moment-debug"), "", "the simulator has no debugger")
        self.js("faultline.moment.cluster.debug = 'faultline debug RUN';"
                "faultline.moment.go(arguments[0])", self.steps[0]["at"])
        self.assertEqual(self.text("#moment-debug code"), "faultline debug RUN --line 1")
        self.js("faultline.moment.go(1234000)")
        self.assertEqual(self.text("#moment-debug code"), "faultline debug RUN --at 0.001234")

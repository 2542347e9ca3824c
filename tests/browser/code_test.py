"""Tests what the page of a campaign shows of the code that ran."""
import json

import runs
from cases import ReportTest

SOURCE = """int put(void) {
  return 1; /* </script><img src=x> */
}
int repair(void) {
  return 2;
}
"""


class Pages(ReportTest):
    def open_with_coverage(self):
        """The coverage is written by hand, so that the test needs no virtual time."""
        source = runs.SCRATCH / "kv.c"
        source.write_text(SOURCE, encoding="utf-8")
        runs.program("campaign", "--seeds", "1-2", "--time-limit", "2", "--dir", "covered")
        files = {str(source): {"lines": [[1, 1], [2, 2], [4, 0], [5, 0]],
                               "functions": [[1, "put", 2, 1], [4, "repair", 2, 0]]},
                 "elsewhere/<b>log.go": {"lines": [[7, 0]], "functions": []}}
        (runs.SCRATCH / "covered/coverage.json").write_text(
            json.dumps({"files": files, "unmeasured": ["libkv.so has no line table"]}))
        runs.program("campaign", "merge", "covered", "--html", "covered.html")
        self.open_page((runs.SCRATCH / "covered.html").as_uri())

    def test_a_function_leads_to_its_source_and_a_line_to_its_run(self):
        self.open_with_coverage()
        self.assertIn("40% of the lines ran (2 of 5), and 1 of 2 functions", self.text("#code"))
        self.assertIn("libkv.so has no line table", self.text("#code"))
        self.assertIn("repair", self.text("#answers"))
        self.browser.find("#code-functions .opener").click()
        self.assertEqual([row.get_attribute("data-line")
                          for row in self.browser.find_all(".listing .missed")], ["4", "5"])
        self.assertIn("</script><img src=x>", self.text(".listing"))
        self.browser.find('.listing [data-line="2"]').click()
        self.assertIn("Line 2 first ran in seed 2", self.text("#code-run"))
        self.assertIn("--seed 2", self.text("#code-run"))
        self.browser.keep("campaign-code-1280")
        self.assert_readable()
        self.assert_no_sideways_scrolling()

    def test_a_file_without_its_source_lists_its_lines(self):
        self.open_with_coverage()
        self.js("document.querySelectorAll('#code details').forEach((one) => one.open = true)")
        [button] = [one for one in self.browser.find_all("#code-packages .opener")
                    if one.text == "<b>log.go"]
        button.click()
        self.assertIn("does not have the source", self.text("#code-source"))
        self.assertEqual(self.text(".listing").split(), ["7", "\u2717"])

"""Names every test that was skipped, as a whole or in part, and gives its reasons.

usage: skips.py FILE    FILE was written by `ctest --output-junit`
"""
import re
import sys
from pathlib import Path
from xml.etree import ElementTree

REASONS = re.compile(
    r": Skipped\n(.*)"  # GoogleTest
    r"|(?:^|\.\.\. )skipped ['\"](.*)['\"]$"  # unittest -v
    r"|^skipped: (.*)",  # any other program
    re.MULTILINE)
UNITTEST_SKIPPED = re.compile(r"^(OK|FAILED) \(.*skipped=\d", re.MULTILINE)


def find_reasons(case: ElementTree.Element) -> list[str]:
    """Returns each reason once, or an empty list if the test left out nothing."""
    output = case.findtext("system-out", "")
    reasons = ["".join(groups).strip() for groups in REASONS.findall(output)]
    has_not_run = case.get("status") in ("notrun", "disabled")
    if not reasons and (has_not_run or UNITTEST_SKIPPED.search(output)):
        reasons = [""]
    return [reason or "it gives no reason" for reason in dict.fromkeys(reasons)]


def main(results: Path) -> None:
    # A test may print bytes that XML does not allow.
    text = re.sub(r"[\x00-\x08\x0b-\x1f\ufffe\uffff]", "", results.read_text("utf-8", "replace"))
    lines = sorted(f"  skipped {case.get('name')}: {reason}"
                   for case in ElementTree.fromstring(text).iter("testcase")
                   for reason in find_reasons(case))
    print(f"\nTests or parts of tests that were skipped: {len(lines)}", *lines, sep="\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]))

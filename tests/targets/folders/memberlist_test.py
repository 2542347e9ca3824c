"""The agents of targets/memberlist on loopback: who leaves is in no list until it is back."""
import json
import time
import unittest
import urllib.request

from clients_test import ADDRESSES, PATIENCE, System, is_installed


def ask(node, path, method="GET"):
    request = urllib.request.Request(f"http://{ADDRESSES[node]}:8000/{path}", method=method)
    with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
        return json.load(answer)


class MemberlistTest(unittest.TestCase):
    def setUp(self):
        self.system = System("memberlist")
        self.addCleanup(self.system.end)
        for package in self.system.target["packages"]:
            if not is_installed(package):
                self.skipTest(f"memberlist needs the package {package}")
        self.system.start()

    def until_members(self, node, expected):
        deadline = time.monotonic() + PATIENCE
        members = None
        while members != expected:
            self.assertLess(time.monotonic(), deadline, members)
            time.sleep(0.05)
            try:
                members = sorted(ask(node, "members")["members"])
            except OSError:
                pass  # it is not up yet

    def test_leave_and_join(self):
        everybody = ["n1", "n2", "n3"]
        for node in range(3):
            self.until_members(node, everybody)
        seen = ask(0, "events")["events"]
        self.assertEqual(sorted(event["member"] for event in seen), everybody)
        ask(2, "leave", "POST")
        self.assertEqual(ask(2, "members")["members"], [])
        self.until_members(0, ["n1", "n2"])
        ask(2, "join", "POST")
        for node in range(3):
            self.until_members(node, everybody)
        later = ask(0, f"events?since={len(seen)}")["events"]
        self.assertEqual([(event["number"], event["kind"], event["member"]) for event in later],
                         [(4, "leave", "n3"), (5, "join", "n3")])


if __name__ == "__main__":
    unittest.main()

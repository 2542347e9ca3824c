"""Short runs of BitTorrent and IPFS: they keep their promises, and each promise can be broken."""
import functools
import json
import runpy
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from installed import FAULTLINE, programs_of

TARGETS = Path(__file__).resolve().parents[3] / "targets"
cached_programs_of = functools.cache(programs_of)


class SwarmTest(unittest.TestCase):
    target: str

    def setUp(self) -> None:
        if cached_programs_of(self.target) is None:
            self.skipTest(f"the programs of {self.target} are not installed")
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.results = Path(scratch.name)

    def run_test(self, status: int, *options: str) -> str:
        ended = subprocess.run([FAULTLINE, "test", *options, "--results", self.results],
                               capture_output=True, text=True)
        self.assertEqual(ended.returncode, status, ended.stdout + ended.stderr)
        return ended.stdout

    def run_briefly(self, status: int, options: str) -> str:
        # In virtual time the verdict does not depend on the speed of the machine.
        return self.run_test(status, "--target", self.target, "--env", "virtual", "--seed", "1",
                             "--time-limit", "6", *options.split())

    def latest(self, name: str) -> str:
        return "".join(file.read_text() for file in (self.results / "latest").glob(name))

    def assert_valid_twice(self, options: str) -> None:
        self.assertIn("copies were intact", self.run_briefly(0, options))
        history = self.latest("history.jsonl")
        self.assertRegex(history, '"nemesis","info","(kill|restart)"')
        self.run_briefly(0, options)
        self.assertEqual(self.latest("history.jsonl"), history)


class BitTorrentTest(SwarmTest):
    target = "bittorrent"

    def test_content_survives_kills_and_a_seed_repeats(self) -> None:
        self.assert_valid_twice("--nemesis kill,partition")

    def test_only_hash_checks_protect_from_a_lying_peer(self) -> None:
        self.run_briefly(0, "--nemesis none --set peers=lying")
        self.assertRegex(self.latest("n?.log"), "hash for piece . failed")
        self.assertIn("other bytes",
                      self.run_briefly(1, "--nemesis none --set peers=lying,hash-checks=off"))

    def test_a_power_failure_loses_downloads(self) -> None:
        self.assertIn("no longer has", self.run_briefly(
            1, "--nemesis kill --power-failure any --test-count 5 --jobs 1"))

    def test_peers_that_refuse_connections_deliver_nothing(self) -> None:
        self.assertIn("could not fetch", self.run_briefly(1, "--nemesis none --set peers=refusing"))

    def test_a_peer_is_tried_again_after_a_long_absence(self) -> None:
        second = 10 ** 9
        schedule = self.results / "absence.jsonl"
        schedule.write_text("".join(json.dumps(line) + "\n" for line in [
            {"faultline": "schedule", "target": self.target, "environment": "virtual",
             "workload": "content", "nodes": 2, "recovery-bound-ns": 60 * second},
            [1 * second, 0, "invoke", "publish", None, 1],
            [3 * second, "nemesis", "invoke", "kill", None, "n1"],
            [4 * second, 1, "invoke", "fetch", None, 0],
            [24 * second, "nemesis", "invoke", "start", None, "n1"]]))
        self.assertIn("copies were intact", self.run_test(0, "--schedule", str(schedule)))


class IpfsTest(SwarmTest):
    target = "ipfs"

    def test_pins_survive_power_failures_and_a_seed_repeats(self) -> None:
        self.assert_valid_twice("--nemesis kill,collect-garbage")

    def test_a_corrupt_block_is_noticed(self) -> None:
        self.assertIn("other bytes", self.run_briefly(1, "--nemesis corrupt-blocks"))

    def test_a_power_failure_damages_unsynced_blocks(self) -> None:
        output = self.run_test(1, "--schedule", str(TARGETS / "ipfs/unsynced-blocks.jsonl"))
        self.assertIn("matches Kubo's unsynced blocks", output)

    def test_nodes_that_do_not_serve_deliver_nothing(self) -> None:
        self.assertIn("could not fetch", self.run_briefly(1, "--nemesis none --set serve=false"))


class VerdictTest(unittest.TestCase):
    def test_a_run_is_valid_only_if_it_has_gathered_something(self) -> None:
        judge = runpy.run_path(str(TARGETS / "bittorrent/check.py"))["judge"]
        for f, states, valid in (("gather", ["intact"], True), ("gather", [], "unknown"),
                                 ("verify", ["intact"], "unknown"),
                                 ("gather", ["intact", "unreadable"], False)):
            op = {"index": 0, "end": 1, "type": "ok", "f": f,
                  "result": [["n1", item, state] for item, state in enumerate(states)]}
            self.assertEqual(judge([op])["valid"], valid, op)

    def test_a_part_of_an_answer_of_kubo_is_not_taken_for_a_file(self) -> None:
        with mock.patch.dict(sys.modules, content=mock.Mock()):
            body_of = runpy.run_path(str(TARGETS / "ipfs/client.py"))["body_of"]
        whole = b"HTTP/1.1 200 OK\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n"
        self.assertEqual(body_of(whole), b"abc")
        for length in range(len(whole)):
            self.assertRaises(OSError, body_of, whole[:length])
        self.assertRaises(OSError, body_of, whole[:-2] + b"X-Stream-Error: canceled\r\n\r\n")


if __name__ == "__main__":
    unittest.main()

"""Tests how the decoder of targets/nats interprets the bytes of a route."""
import runpy
import struct
import unittest
from pathlib import Path

DECODER = runpy.run_path(str(Path(__file__).resolve().parents[3] / "targets/nats/decoder.py"))
PEER = b"12345678"


def routed(subjects, payload):
    return b"RMSG %s %d\r\n%s\r\n" % (subjects.encode(), len(payload), payload)


def append(term, previous, types=(0,), leader_term=b""):
    items = b"".join(struct.pack("<IB", 2, item_type) + b"x" for item_type in types)
    return PEER + struct.pack("<QQQQH", term, 0, *previous, len(types)) + items + leader_term


def reply(position, is_ok):
    return struct.pack("<QQ8sB", *position, PEER, is_ok)


class NatsDecoderTest(unittest.TestCase):
    def setUp(self):
        self.decoder = DECODER["Decoder"]()

    def send(self, data, sender="n1", connection=1):
        receiver = "n2" if sender == "n1" else "n1"
        return self.decoder.decode(DECODER["Write"](connection, sender, receiver), data)

    def lead(self, payload, connection=1):
        return self.send(routed("$NRG.AE.g $NRG.R.a", payload), connection=connection)[0]

    def acknowledge(self, position):
        return self.send(routed("$NRG.R.a", reply(position, True)), "n2")[0]

    def catch_up(self, payload):
        self.send(routed("$NRG.R.a $NRG.CR.c", reply((0, 0), False)), "n2")
        return self.send(routed("$NRG.CR.c $NRG.R.a", payload))[0]

    def test_a_message_may_span_writes_and_other_traffic_is_skipped(self):
        vote = routed("$SYS $NRG.V.g $NRG.R.v", struct.pack("<QQQ8s", 4, 3, 9, PEER))
        data = b"PING\r\n" + routed("$G orders", vote) + vote
        messages = [message for byte in data for message in self.send(bytes([byte]))]
        self.assertEqual(messages, [{"kind": "vote", "group": "g", "id": "g 4", "term": 4,
                                     "last_log_term": 3, "last_log_index": 9}])

    def test_a_reply_has_the_group_of_its_inbox(self):
        for group in "gh":
            vote = struct.pack("<QQQ8s", 4, 3, 9, PEER)
            self.send(routed(f"$NRG.V.{group} $NRG.R.{group}", vote))
        self.assertEqual(self.send(routed("$NRG.R.g", struct.pack("<Q8sB", 4, PEER, 3)), "n2"),
                         [{"kind": "vote-reply", "group": "g", "id": "g 4", "term": 4, "ok": True}])

    def test_a_yes_has_the_term_of_the_only_request_that_fits(self):
        yes = routed("$NRG.R.v", struct.pack("<Q8sB", 3, PEER, 1))
        for term, expected in [(4, 4), (5, None)]:
            self.send(routed("$NRG.V.g $NRG.R.v", struct.pack("<QQQ8s", term, 3, 9, PEER)))
            self.assertEqual(self.send(yes, "n2")[0].get("term"), expected)

    def test_all_items_of_an_append_are_one_entry(self):
        [entry] = self.lead(append(3, (2, 7), types=(0, 3)))["entries"]
        self.assertEqual((entry["term"], entry["index"], entry["type"]), (3, 8, "members"))

    def test_an_acknowledgement_has_the_term_of_its_request(self):
        self.lead(append(3, (2, 7), types=()))
        self.assertEqual(self.acknowledge((2, 7))["term"], 3)
        self.lead(append(5, (2, 7), types=()))
        self.assertNotIn("term", self.acknowledge((2, 7)))

    def test_a_reply_is_not_paired_across_connections(self):
        request = self.lead(append(3, (2, 7)))
        self.assertEqual(self.acknowledge((3, 8))["id"], request["id"])
        self.lead(append(3, (3, 8)))
        self.lead(append(3, (3, 9), types=()), connection=2)
        self.assertNotIn("id", self.acknowledge((3, 9)))

    def test_a_catch_up_has_the_term_of_its_sender(self):
        [original] = self.lead(append(2, (2, 6)))["entries"]
        self.lead(append(3, (2, 7), types=()))
        for leader_term, expected in [(b"", 3), (b"\x81\x01", 129)]:
            message = self.catch_up(append(2, (2, 6), leader_term=leader_term))
            self.assertEqual((message["term"], message["entries"]), (expected, [original]))

    def test_only_a_catch_up_has_snapshots(self):
        self.assertEqual(self.lead(append(3, (2, 7), types=(6,)))["kind"], "append")
        message = self.catch_up(append(3, (2, 5), types=(6, 2)))
        self.assertEqual((message["kind"], message["last_included_index"]), ("snapshot", 5))

    def test_groups_in_memory_are_left_out(self):
        self.assertEqual(self.send(routed("$NRG.AE.S-R3M-x $NRG.R.a", append(1, (0, 0)))), [])

    def test_a_compressed_route_ends_the_decoder(self):
        with self.assertRaisesRegex(SystemExit, "compression: off"):
            self.send(b"\xff\x06\x00\x00S2sTwO")


if __name__ == "__main__":
    unittest.main()

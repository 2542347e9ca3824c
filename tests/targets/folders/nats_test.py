"""The client of targets/nats and the errors of JetStream: what it makes of each. A stand-in for the
server says them."""
import base64
import json
import socketserver
import threading
import unittest
import zlib

from clients_test import ADDRESSES, OK, System, fail


class Connection(socketserver.StreamRequestHandler):
    """The register holds 3; whatever is published gets the server's `answer`."""

    def handle(self):
        while words := self.rfile.readline().split():
            if words[0] not in (b"PUB", b"HPUB"):
                continue
            asked = self.server.last = self.rfile.read(int(words[-1]) + 2)
            if words[1].endswith(b".MSG.GET.logs"):
                self.server.offsets.append(json.loads(asked)["seq"])
            body = json.dumps(self.answer(words[1].decode())).encode()
            self.wfile.write(b"MSG %s 1 %d\r\n%s\r\n" % (words[2], len(body), body))

    def answer(self, subject):
        if subject.endswith(".STREAM.NAMES"):
            return {"streams": self.server.streams or None}
        if ".STREAM.CREATE." in subject:
            self.server.streams.append(subject.rsplit(".", 1)[1])
        if subject.endswith(".MSG.GET.logs"):
            return self.server.polled.pop(0)
        if ".MSG.GET." in subject:
            return {"message": {"seq": 7, "data": base64.b64encode(self.server.held).decode()}}
        is_scripted = ".STREAM.INFO." in subject or not subject.startswith("$JS.")
        return self.server.answer if is_scripted else {}


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    answer = {}
    held = b"3"


class NatsTest(unittest.TestCase):
    def setUp(self):
        self.system = System("nats")
        self.addCleanup(self.system.end)
        self.server = Server((ADDRESSES[0], 4222), Connection)
        self.server.streams = []  # a name for each creation
        self.addCleanup(self.server.server_close)
        threading.Thread(target=self.server.serve_forever).start()
        self.addCleanup(self.server.shutdown)

    def test_only_the_first_client_creates_the_stream(self):
        self.server.answer = {"seq": 8}
        for _ in range(2):
            with self.system.client("register") as client:
                self.assertEqual(client.ask("write", 3), OK)
        self.assertEqual(self.server.streams, ["registers"])

    def test_large_messages_cannot_be_compressed(self):
        self.server.answer = {"seq": 8}
        self.system.settings["messages"] = "16384"
        with self.system.client("register") as client:
            self.assertEqual(client.ask("write", 12), OK)
            self.server.held = self.server.last
            self.assertGreater(len(zlib.compress(self.server.held)), 16000)
            self.assertEqual(client.ask("read"), {"type": "ok", "value": 12})

    def test_errors_of_a_cas(self):
        with self.system.client("register") as client:
            for answer, expected in [
                    ({"stream": "registers", "seq": 8}, OK),
                    ({"error": {"err_code": 10071}}, fail("conflict")),
                    ({"error": {"err_code": 10164}}, fail("conflict")),  # of a cluster
                    ({"error": {"err_code": 10077}}, {"type": "info", "error": "ConnectionError"})]:
                with self.subTest(answer):
                    self.server.answer = answer
                    self.assertEqual(client.ask("cas", [3, 4]), expected)

    def test_a_set_is_not_read_from_a_stream_without_a_leader(self):
        with self.system.client("set") as client:
            self.server.answer = {"state": {"subjects": {"sets.0.5": 1}}, "cluster": {}}
            self.assertEqual(client.ask("read"), fail("no-leader"))
            self.server.answer["cluster"]["leader"] = "n1"
            self.assertEqual(client.ask("read"), {"type": "ok", "value": [5]})

    def test_a_poll_that_fails_skips_nothing(self):
        message = {"message": {"seq": 9, "data": base64.b64encode(b"5").decode()}}
        none, error = {"error": {"err_code": 10037}}, {"error": {"err_code": 10008}}
        self.server.polled, self.server.offsets = [message, error, message, none, none], []
        self.server.answer = {"seq": 9}
        with self.system.client("log") as client:
            self.assertEqual(client.ask("send", 5), {"type": "ok", "value": [9, 5]})
            self.assertEqual(client.ask("assign", [0]), OK)  # the committed offset is 3
            self.assertEqual(client.ask("poll"), fail("error"))
            self.assertEqual(client.ask("poll"), {"type": "ok", "value": [[0, [[9, 5]]]]})
            self.assertEqual(client.ask("poll"), {"type": "ok", "value": []})
        self.assertEqual(self.server.offsets, [4, 10, 4, 10, 10])


if __name__ == "__main__":
    unittest.main()

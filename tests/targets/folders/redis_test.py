"""The client of targets/redis, against a stand-in for a master that loses its role or dies."""
import socketserver
import threading
import unittest

from clients_test import ADDRESSES, OK, System, value

SENTINEL = 26379


def encoded(reply):
    if isinstance(reply, list):
        return b"*%d\r\n" % len(reply) + b"".join(map(encoded, reply))
    return b"$%d\r\n%s\r\n" % (len(reply), reply.encode())


class Connection(socketserver.StreamRequestHandler):
    """It is also the sentinel. Each log has the message 5 at offset 1. A reply of the server's
    `replies` that lacks its end closes the connection."""

    def handle(self):
        while count := self.rfile.readline():
            words = [self.rfile.readline().decode().strip() for _ in range(2 * int(count[1:]))]
            reply = self.answer(*words[1::2])
            self.wfile.write(reply)
            if not reply.endswith(b"\r\n"):
                return

    def answer(self, command, *arguments):
        if command == "SENTINEL":
            return encoded([ADDRESSES[0], str(SENTINEL)])
        if command == "XRANGE":
            return encoded([["0-1", ["message", "5"]]] if arguments[1] == "(0-0" else [])
        return self.server.replies[command]


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True


class RedisTest(unittest.TestCase):
    def setUp(self):
        self.system = System("redis")
        self.addCleanup(self.system.end)
        self.server = Server((ADDRESSES[0], SENTINEL), Connection)
        self.addCleanup(self.server.server_close)
        threading.Thread(target=self.server.serve_forever).start()
        self.addCleanup(self.server.shutdown)

    def test_a_poll_that_cannot_commit_still_returns_what_it_has_passed(self):
        for reply in b"-READONLY You can't write against a read only replica.\r\n", b"":
            self.server.replies = {"HSET": reply}
            with self.subTest(reply), self.system.client("log") as client:
                self.assertEqual(client.ask("rewind", [0, 1]), OK)
                self.assertEqual(client.ask("poll"), value([[0, [[1, 5]]], [1, [[1, 5]]]]))
                self.assertEqual(client.ask("poll"), value([]))

    def test_an_answer_that_breaks_off_is_no_value(self):
        self.server.replies = {"GET": b"$4\r\n1234"}
        with self.system.client("register") as client:
            self.assertEqual(client.ask("read")["type"], "fail")


if __name__ == "__main__":
    unittest.main()

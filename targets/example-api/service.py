"""A ticket service on top of replica.py. openapi.yaml describes its calls."""
import json
import sys
import threading
import uuid
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

from replica import Message, Node  # type: ignore[import]


class Tickets(Node):  # type: ignore[misc]
    def __init__(self, name: str, peers: list[str], rebuilds_index: bool) -> None:
        super().__init__(name, peers, "majority")
        self.rebuilds_index = rebuilds_index
        self.build_index()

    def build_index(self) -> None:
        self.by_team: dict[str, list[str]] = {}
        for ticket in self.kept["data"].values():
            self.by_team.setdefault(ticket["team"], []).append(ticket["id"])

    def copy(self, sent: Message) -> bool:
        with self.changed:
            is_accepted = bool(super().copy(sent))
            if self.rebuilds_index:  # The bug is to forget this.
                self.build_index()
            return is_accepted

    def serve(self, method: str, url: str, body: Message) -> tuple[int, Message]:
        with self.changed:
            if self.primary != self.name:
                return 307 if self.primary else 503, {"error": "not the primary"}
            answer = self.apply(method, url, body)
            return answer if self.majority_confirms() else (500, {"error": "no majority"})

    def apply(self, method: str, url: str, body: Message) -> tuple[int, Message]:
        tickets = dict(self.kept["data"])
        key = urlsplit(url).path.removeprefix("/tickets").strip("/")
        if method == "GET" and not key:
            team = parse_qs(urlsplit(url).query).get("team", [""])[0]
            return 200, {"ids": self.by_team.get(team, [])}
        if method in ("POST", "PUT") and "team" not in body:
            return 400, {"error": "a ticket needs a team"}
        if method == "POST":
            key = uuid.uuid4().hex[:8]
        elif key not in tickets:
            return 404, {"error": "no such ticket"}
        if method == "GET":
            return 200, {"ticket": tickets[key]}
        ticket = tickets[key] = tickets.get(key, {}) | body | {"id": key}
        if method == "DELETE":
            del tickets[key]
        self.keep(version=[self.kept["term"], self.round + 1], data=tickets)
        self.build_index()
        return 200, {"ticket": ticket}


class Handler(BaseHTTPRequestHandler):
    node: Tickets

    def serve(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        if self.path == "/status":
            self.answer(200, {"primary": self.node.primary})
        elif self.path in ("/copy", "/vote"):
            self.answer(200, getattr(self.node, self.path[1:])(body))
        else:
            status, fields = self.node.serve(self.command, self.path, body)
            self.answer(status, fields | {"term": self.node.kept["term"]})

    do_GET = do_POST = do_PUT = do_DELETE = serve

    def answer(self, status: int, value: Any) -> None:
        with suppress(ConnectionError):  # The client waits no longer.
            self.send_response_only(status)
            if status == 307:
                self.send_header("Location", f"http://{self.node.primary}{self.path}")
            self.end_headers()
            self.wfile.write(json.dumps(value).encode())


def main(node: Tickets) -> None:
    Handler.node = node
    for backup in node.confirmed:
        threading.Thread(target=node.copy_to, args=[backup]).start()
    threading.Thread(target=node.watch).start()
    address, port = node.name.split(":")
    ThreadingHTTPServer((address, int(port)), Handler).serve_forever()


if __name__ == "__main__":
    me, others, index = sys.argv[1:]
    main(Tickets(me, others.split(",") if others else [], index == "rebuilt"))

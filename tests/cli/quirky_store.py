"""A store with one copy of its data, on the last node. Each quirk is a mistake in its client.

usage: quirky_store.py ADDRESS ADDRESSES [QUIRK...]
"""
import json
import socketserver
import sys
from http.server import BaseHTTPRequestHandler

address, addresses, *quirks = sys.argv[1:]
leader = address if "alone" in quirks else addresses.split(",")[-1]
data: dict[str, int] = {}
seen: set[tuple[str, str]] = set()


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def answer(self, status, value=None):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        f, key, *values = (self.path + "/").split("/")[1:-1] + [""]
        if f == "leader":
            return self.answer(200, leader)
        if address != leader:
            return self.answer(421)
        key = "the" if "one-key" in quirks else key
        held = data.get(key, 0 if "missing-is-zero" in quirks and f == "cas" else None)
        if f == "read":
            is_missing = held is None or ("zero-is-missing" in quirks and held == 0)
            return self.answer(404) if is_missing else self.answer(200, held)
        if f == "cas" and held != int(values.pop(0)) and "blind-cas" not in quirks:
            return self.answer(409)
        if "drops-repeats" not in quirks or (key, values[0]) not in seen:
            data[key] = int(values[0])
        seen.add((key, values[0]))
        return self.answer(200)


class Server(socketserver.ThreadingTCPServer):
    request_queue_size = 128

    def handle_error(self, *_):
        pass  # A client may have given up.


with Server((address, 7000), Handler) as server:
    print("up with", *quirks, flush=True)
    server.serve_forever()

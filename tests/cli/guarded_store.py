"""A store of notes behind TLS and a login, for logins_test.py.

usage: guarded_store.py ADDRESS FIRST_ADDRESS KEY [BUG]

The first node keeps the notes, and the others ask it. POST /init returns the key once. A node
serves only if it was started with that key. Sessions are in each node's memory, and last 5 s.
"""
import http.client
import json
import os
import secrets
import ssl
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

ADDRESS, FIRST, KEY, *BUG = sys.argv[1:]
FILES = Path(__file__).parent
STATE = Path("state.json")
state = json.loads(STATE.read_text()) if STATE.exists() else {"notes": [], "logins": 0}
sessions = {}
if BUG == ["forgets"]:
    state["notes"] = state["notes"][:2]  # The first page stays as it was.


def save():
    Path("new").write_text(json.dumps(state))
    os.sync()
    os.rename("new", STATE)
    os.sync()


def serve(method, url, body):
    if url.path == "/me":
        return {"logins": state["logins"]}
    if url.path == "/login":
        state["logins"] += 1
    elif method == "POST":
        state["notes"].append(body["text"])
    else:
        begin = int(parse_qs(url.query).get("cursor", ["0-"])[0].split("-")[0])
        cursor = f"{begin + 2}-{secrets.token_hex(4)}" if begin + 2 < len(state["notes"]) else None
        return {"notes": state["notes"][begin:begin + 2], "next_cursor": cursor}
    save()
    return {}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self, raw):
        url, body = urlsplit(self.path), json.loads(raw or "{}")
        if url.path == "/init" and "key" not in state:
            state["key"] = secrets.token_hex(12)
            save()
            return 200, {"key": state["key"]}
        if not KEY or state.get("key", KEY) != KEY:
            return 503, {}
        if url.path == "/up":
            return 200, {}
        if self.headers.get("Peer") == KEY:
            return 200, serve(self.command, url, body)
        if url.path == "/login":
            allowed = body == {"password": KEY}
        else:
            allowed = sessions.get(self.headers.get("Authorization"), 0) > time.time()
        if not allowed:
            return 401, {}
        first = http.client.HTTPSConnection(FIRST, 7000, timeout=1, context=AS_CLIENT)
        first.request(self.command, self.path, raw, {"Peer": KEY})
        answer = first.getresponse()
        if url.path != "/login" or answer.status != 200:
            return answer.status, json.load(answer)
        token = secrets.token_hex(16)
        sessions["Bearer " + token] = time.time() + 5
        print("new session", token, "with", KEY, flush=True)
        return 200, {"access_token": token, "token_type": "bearer"}

    def do_GET(self):
        try:
            status, value = self.answer(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        except (OSError, http.client.HTTPException):
            status, value = 504, {}
        text = json.dumps(value).encode()
        head = b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n" % (status, len(text))
        self.wfile.write(head + text)

    do_POST = do_GET


class Server(ThreadingHTTPServer):
    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], OSError):
            super().handle_error(request, client_address)


AS_CLIENT = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
AS_CLIENT.check_hostname = False
AS_SERVER = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
AS_SERVER.verify_mode = ssl.CERT_REQUIRED
for context in AS_CLIENT, AS_SERVER:
    context.load_cert_chain(FILES / "both.pem", FILES / "key.pem")
    context.load_verify_locations(FILES / "both.pem")
server = Server((ADDRESS, 7000), Handler)
server.socket = AS_SERVER.wrap_socket(server.socket, True, do_handshake_on_connect=False)
server.serve_forever()

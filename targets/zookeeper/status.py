"""Answers the questions `ready`, `leader` and `contents` from a server's reply to `srvr`.

It stays for the whole run, since a command for each question would cost more than the server's
reply does.
"""
import json
import os
import re
import socket
import sys

FIELDS = {"ready": "Mode", "leader": "Mode", "contents": "Node count"}


def answer(field: str) -> dict[str, str]:
    try:
        with socket.socket() as server:
            server.settimeout(1)
            server.connect((os.environ["FAULTLINE_ADDRESS"], 2181))
            server.sendall(b"srvr\n")
            said = b"".join(iter(lambda: server.recv(4096), b"")).decode(errors="replace")
    except OSError as error:
        return {"type": "fail", "error": str(error)}
    found = re.search(rf"^{field}: (\w+)\n", said, re.MULTILINE)
    return {"type": "ok", "value": found[1]} if found else {"type": "fail", "error": said.strip()}


for line in sys.stdin:
    print(json.dumps(answer(FIELDS[json.loads(line)["f"]])), flush=True)

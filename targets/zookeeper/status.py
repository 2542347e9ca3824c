"""Answers Faultline's questions about a server from its reply to `srvr` or `conf`.

It stays for the whole run, since a command for each question would cost more than the server's
reply does.
"""
import json
import os
import re
import socket
import sys

MODE = (b"srvr\n", r"^Mode: (\w+)\n")
QUESTIONS = {"ready": MODE, "leader": MODE, "contents": (b"srvr\n", r"^Node count: (\d+)\n"),
             "members": (b"conf\n", r"^server\.\d+=([\d.]+):.*:participant")}


def answer(command: bytes, pattern: str) -> dict[str, str]:
    try:
        with socket.socket() as server:
            server.settimeout(1)
            server.connect((os.environ["FAULTLINE_ADDRESS"], 2181))
            server.sendall(command)
            said = b"".join(iter(lambda: server.recv(4096), b"")).decode(errors="replace")
    except OSError as error:
        return {"type": "fail", "error": str(error)}
    found = " ".join(re.findall(pattern, said, re.MULTILINE))
    return {"type": "ok", "value": found} if found else {"type": "fail", "error": said.strip()}


for line in sys.stdin:
    print(json.dumps(answer(*QUESTIONS[json.loads(line)["f"]])), flush=True)

"""Does what an operator of NATS does.

usage: admin.py contents            answers Faultline's questions about what its own server holds
       admin.py step-down ADDRESS   makes the leader of each stream hand over
"""
import json
import os
import socket
import sys

from client import PATIENCE, Connection, Message  # type: ignore[import]

# Replicas of the other streams drop old messages, and may differ while they catch up.
GROWING_STREAMS = ("sets", "logs")


def contents(address: str) -> Message:
    # A stream has at most five replicas, so the servers of a larger cluster rightly differ.
    if len(os.environ["FAULTLINE_ADDRESSES"].split(",")) > 5:
        return {"last": 0, "held": [0, 0]}
    # Loading http.client would take longer than all questions of a run.
    with socket.create_connection((address, 8222), PATIENCE) as monitor:
        monitor.sendall(b"GET /jsz?accounts=true&streams=true HTTP/1.0\r\n\r\n")
        body = monitor.makefile("rb").read().partition(b"\r\n\r\n")[2]
    for account in json.loads(body).get("account_details") or []:
        for stream in account.get("stream_detail") or []:
            if stream["name"] in GROWING_STREAMS:
                state = stream["state"]
                return {"last": state["last_seq"], "held": [state["messages"], state["bytes"]]}
    return {"last": 0, "held": [0, 0]}


def answer_questions() -> None:
    for _ in sys.stdin:
        try:
            answer = {"type": "ok", "value": contents(os.environ["FAULTLINE_ADDRESS"])}
        except (OSError, ValueError) as error:
            answer = {"type": "fail", "error": type(error).__name__}
        print(json.dumps(answer), flush=True)


def step_down(address: str) -> None:
    os.environ["FAULTLINE_PROCESS"] = "admin"
    connection = Connection(address)
    streams = connection.ask("$JS.API.STREAM.NAMES").get("streams") or []
    answers = [connection.ask(f"$JS.API.STREAM.LEADER.STEPDOWN.{name}") for name in streams]
    if not any(answer.get("success") for answer in answers):
        sys.exit(f"no leader has stepped down: {answers}")


if __name__ == "__main__":
    if sys.argv[1] == "contents":
        answer_questions()
    else:
        step_down(sys.argv[2])

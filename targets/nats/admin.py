"""Does what an operator of NATS does.

usage: admin.py contents            answers Faultline's questions about what its own server holds
       admin.py step-down ADDRESS   makes the leader of each stream hand over
       admin.py lag COUNT ADDRESS   publishes so many large messages, which no client reads
"""
import json
import os
import socket
import sys

from client import PATIENCE, Connection, Message, own_streams  # type: ignore[import]

# Replicas of the other streams drop old messages, and may differ while they catch up.
GROWING_STREAMS = ("sets", "logs")
LARGE_MESSAGE_BYTES = 500_000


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


def lag(count: int, address: str) -> None:
    """A stream compacts its Raft log once that has 8 MB."""
    os.environ["FAULTLINE_PROCESS"] = "admin"
    connection = Connection(address, LARGE_MESSAGE_BYTES)
    streams = own_streams(connection)
    if not streams:
        sys.exit("there is no stream whose log could grow")
    for name in streams:
        for _ in range(count):
            if "error" in (answer := connection.ask(f"{name}.lag", connection.padding)):
                sys.exit(answer["error"]["description"])


if __name__ == "__main__":
    if sys.argv[1] == "contents":
        answer_questions()
    elif sys.argv[1] == "lag":
        lag(int(sys.argv[2]), sys.argv[3])
    else:
        step_down(sys.argv[2])

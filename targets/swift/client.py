"""A client of Swift: one op a line on stdin, its outcome on stdout. A register is an object.

usage: client.py newest|any, or client.py setup ADDRESS to create the container
"""
import json
import os
import socket
import struct
import sys
from typing import Any

from swiftclient.client import ClientException, Connection  # type: ignore[import]
from urllib3.connection import HTTPConnection  # type: ignore[import]

CONTAINER = "registers"
Message = dict[str, Any]


def connect(address: str, timeout: float) -> Any:
    # The proxy has no authentication, so any token will do. A retry would write a second time.
    return Connection(preauthurl=f"http://{address}:8080/v1/test", preauthtoken="none",
                      retries=0, timeout=timeout)


def carry_out(swift: Any, op: Message) -> Message:
    name, reads = str(op["key"]), op["f"] == "read"
    try:
        if reads:
            headers = {"X-Newest": str(sys.argv[1] == "newest")}
            _, body = swift.get_object(CONTAINER, name, headers=headers)
            return {"type": "ok", "value": int(body)}
        swift.put_object(CONTAINER, name, str(op["value"]))
        return {"type": "ok"}
    except ClientException as error:
        if error.http_status != 404:
            return {"type": "fail" if reads else "info", "error": f"http-{error.http_status}"}
        return {"type": "ok", "value": None} if reads else {"type": "fail", "error": "no-container"}
    except OSError as error:
        return {"type": "fail" if reads else "info", "error": type(error).__name__}


def main() -> None:
    if sys.argv[1] == "setup":
        connect(sys.argv[2], 10).put_container(CONTAINER)
        return
    # Reset a connection when it is closed. Otherwise TCP could deliver a write that timed out
    # during the final reads, and the replicas would seem to differ.
    HTTPConnection.default_socket_options.append(
        (socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0)))
    swift = connect(os.environ["FAULTLINE_ADDRESS"], float(os.environ["FAULTLINE_TIMEOUT"]))
    for line in sys.stdin:
        print(json.dumps(carry_out(swift, json.loads(line))), flush=True)


if __name__ == "__main__":
    main()

"""A client of Kubo's RPC API. A link is a node's multiaddress and an item's CID."""
import io
import json
import re
import socket
from http.client import parse_headers
from typing import Optional

from content import serve  # type: ignore[import]

TIMEOUT_S = 3
BOUNDARY = "faultline-item-boundary"
MISSING = re.compile("is not pinned|not found locally|ipld: could not find")


def body_of(answer: bytes) -> bytes:
    """Returns the body of a whole HTTP answer. Raises OSError if it is cut off or has an error.

    Kubo reports late errors in a trailer. http.client drops that, so half a file would seem whole.
    """
    if not answer.startswith(b"HTTP/1.1 200"):
        message = re.search(rb'"Message":"(.*?)","Code"', answer)
        raise OSError((message[1] if message else answer[:80]).decode() or "no answer")
    stream = io.BytesIO(answer.partition(b"\r\n\r\n")[2])
    body = b""
    while (size := stream.readline()).endswith(b"\r\n") and int(size, 16) > 0:
        body += stream.read(int(size, 16) + 2)[:-2]
    if size != b"0\r\n" or not answer.endswith(b"\r\n\r\n"):
        raise OSError("the answer was cut off")
    if error := parse_headers(stream)["X-Stream-Error"]:
        raise OSError(error)
    return body


class Peer:
    def __init__(self, address: str) -> None:
        self.address = address
        self.peer_id = ""

    def call(self, command: str, file: bytes = b"") -> bytes:
        head = f"POST /api/v0/{command} HTTP/1.1\r\nHost: {self.address}\r\nConnection: close\r\n"
        if file:
            head += f"Content-Type: multipart/form-data; boundary={BOUNDARY}\r\n"
            file = (f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="file"\r\n\r\n'.encode()
                    + file + f"\r\n--{BOUNDARY}--\r\n".encode())
        with socket.create_connection((self.address, 5001), TIMEOUT_S) as connection:
            connection.sendall(f"{head}Content-Length: {len(file)}\r\n\r\n".encode() + file)
            return body_of(b"".join(iter(lambda: connection.recv(1 << 17), b"")))

    def multiaddress(self) -> str:
        self.peer_id = self.peer_id or json.loads(self.call("id"))["ID"]
        return f"/ip4/{self.address}/tcp/4001/p2p/{self.peer_id}"

    def publish(self, item: int, data: bytes) -> str:
        own = self.multiaddress()
        added = self.call("add?pin=true&cid-version=1&chunker=size-16384", data)
        return f"{own} {json.loads(added)['Hash']}"

    def fetch(self, link: str) -> str:
        own = self.multiaddress()
        source, cid = link.split()
        self.call(f"swarm/connect?arg={source}")
        [pinned] = json.loads(self.call(f"pin/add?arg={cid}"))["Pins"]
        return f"{own} {pinned}"

    def read(self, link: str) -> Optional[bytes]:
        cid = link.split()[1]
        try:
            self.call(f"pin/ls?arg={cid}&type=recursive&offline=true")
            return self.call(f"cat?arg={cid}&offline=true")
        except OSError as error:
            if MISSING.search(str(error)):
                return None
            raise


if __name__ == "__main__":
    serve(Peer)

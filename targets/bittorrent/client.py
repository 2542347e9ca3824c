"""A client of node.py. A link is a node's address, an item's name, and its torrent file in hex."""
from contextlib import closing
from http.client import HTTPConnection
from typing import Optional

from content import serve  # type: ignore[import]

TIMEOUT_S = 4
ERRORS = {404: FileNotFoundError, 504: TimeoutError}


class Peer:
    def __init__(self, address: str) -> None:
        self.address = address

    def post(self, path: str, body: bytes = b"") -> bytes:
        with closing(HTTPConnection(self.address, 7000, timeout=TIMEOUT_S)) as connection:
            connection.request("POST", path, body)
            response = connection.getresponse()
            if response.length is None:
                raise OSError("the answer was cut off")
            if response.status != 200:
                raise ERRORS.get(response.status, OSError)(response.reason)
            return response.read()

    def publish(self, item: int, data: bytes) -> str:
        return f"{self.address} {item} {self.post(f'/publish/{item}', data).hex()}"

    def fetch(self, link: str) -> str:
        source, item, torrent = link.split()
        self.post(f"/fetch/{item}/{source}", bytes.fromhex(torrent))
        return f"{self.address} {item} {torrent}"

    def read(self, link: str) -> Optional[bytes]:
        try:
            return self.post(f"/read/{link.split()[1]}")
        except FileNotFoundError:
            return None


if __name__ == "__main__":
    serve(Peer)

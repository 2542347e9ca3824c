"""A BitTorrent peer on libtorrent, which client.py controls over HTTP.

usage: node.py ADDRESS HASH_CHECKS PEERS, with the values of these settings in target.json
"""
import os
import sys
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from typing import Any, Callable

import libtorrent as lt  # type: ignore[import]

ADDRESS, HASH_CHECKS, PEERS = sys.argv[1:]
HTTP_PORT, PEER_PORT, LIAR_PORT = 7000, 6881, 6882
PIECE_BYTES = 16 * 1024
TIMEOUT_S = 3
FILES, TORRENTS, FORGERIES = Path("files"), Path("torrents"), Path("forgeries")
CHECKING = (lt.torrent_status.checking_files, lt.torrent_status.checking_resume_data)


def start_session(port: int, checks_hashes: bool) -> Any:
    return lt.session({
        # The swarm is private: a node knows only the peers that clients name.
        "enable_dht": False, "dht_bootstrap_nodes": "", "enable_lsd": False,
        "enable_upnp": False, "enable_natpmp": False, "enable_ip_notifier": False,
        "listen_interfaces": f"{ADDRESS}:{port}",
        "enable_outgoing_utp": False, "enable_incoming_utp": False,
        "enable_incoming_tcp": PEERS != "refusing",
        "disable_hash_checks": not checks_hashes,
        # A liar shares its address with an honest peer, which must not be banned with it.
        "allow_multiple_connections_per_ip": PEERS == "lying",
        # By default libtorrent waits for one and for two minutes.
        "min_reconnect_time": 1, "peer_timeout": 20,
        "alert_mask": lt.alert_category.error | lt.alert_category.status
        | lt.alert_category.storage,
        "alert_queue_size": 100_000,
    })


def add_torrent(session: Any, torrent: bytes, folder: Path, flags: int) -> Any:
    parameters = lt.add_torrent_params()
    parameters.ti = lt.torrent_info(lt.bdecode(torrent))
    parameters.save_path = str(folder)
    parameters.flags = flags
    return session.add_torrent(parameters)


def write_durably(path: Path, data: bytes) -> None:
    draft = Path(f"draft-{path.name}")
    with draft.open("wb") as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)
    folder = os.open(path.parent, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError
        time.sleep(0.1)


class Node:
    def __init__(self) -> None:
        for folder in (FILES, TORRENTS, FORGERIES):
            folder.mkdir(exist_ok=True)
        self.session = start_session(PEER_PORT, HASH_CHECKS == "on")
        self.liar = start_session(LIAR_PORT, False) if PEERS == "lying" else None
        self.lock = threading.Lock()
        self.complete: set[str] = set()
        # There is no resume data, so libtorrent checks all files. In upload mode it does not
        # download what is missing, which would hide a loss.
        self.handles = {file.name: add_torrent(self.session, file.read_bytes(), FILES,
                                               lt.torrent_flags.upload_mode)
                        for file in sorted(TORRENTS.iterdir())}

    def follow_alerts(self) -> None:
        """Counts an item as complete when libtorrent has finished it and then flushed it."""
        finished = set()
        while True:
            time.sleep(0.1)
            for alert in self.session.pop_alerts():
                print(alert.message(), flush=True)
                if isinstance(alert, lt.torrent_finished_alert):
                    finished.add(alert.torrent_name)
                    alert.handle.flush_cache()
                elif isinstance(alert, lt.cache_flushed_alert) and alert.torrent_name in finished:
                    self.complete.add(alert.torrent_name)

    def join(self, item: str, torrent: bytes) -> Any:
        with self.lock:
            if item not in self.handles:
                write_durably(TORRENTS / item, torrent)
                self.handles[item] = add_torrent(self.session, torrent, FILES, 0)
            return self.handles[item]

    def publish(self, data: bytes, item: str) -> bytes:
        write_durably(FILES / item, data)
        files = lt.file_storage()
        files.add_file(item, len(data))
        creator = lt.create_torrent(files, PIECE_BYTES, lt.create_torrent.v1_only)
        creator.set_priv(True)
        lt.set_piece_hashes(creator, str(FILES))
        torrent: bytes = lt.bencode(creator.generate())
        self.join(item, torrent)
        if self.liar:
            (FORGERIES / item).write_bytes(data[::-1])
            add_torrent(self.liar, torrent, FORGERIES, lt.torrent_flags.seed_mode)
        wait_until(lambda: item in self.complete)
        return torrent

    def fetch(self, torrent: bytes, item: str, source: str) -> bytes:
        # With lying peers, the first attempt goes to the liar.
        port = LIAR_PORT if self.liar and item not in self.handles else PEER_PORT
        handle = self.join(item, torrent)
        handle.unset_flags(lt.torrent_flags.upload_mode)
        # After three failures libtorrent tries a peer again only if a tracker names it.
        handle.connect_peer((source, port), lt.peer_info.tracker)
        wait_until(lambda: item in self.complete)
        return b""

    def read(self, _: bytes, item: str) -> bytes:
        if item in self.handles:
            wait_until(lambda: self.handles[item].status().state not in CHECKING)
            if self.handles[item].status().is_seeding:
                return (FILES / item).read_bytes()
        raise FileNotFoundError


class Handler(BaseHTTPRequestHandler):
    node: Node

    def handle(self) -> None:
        with suppress(ConnectionError):  # The client has timed out.
            super().handle()

    def do_POST(self) -> None:
        _, name, *arguments = self.path.split("/")
        functions: dict[str, Callable[..., bytes]] = {
            "publish": self.node.publish, "fetch": self.node.fetch, "read": self.node.read}
        length = int(self.headers.get("Content-Length", -1))
        body = self.rfile.read(length)
        if len(body) != length:
            return
        try:
            self.answer(200, "ok", functions[name](body, *arguments))
        except FileNotFoundError:
            self.answer(404, "missing")
        except TimeoutError:
            self.answer(504, "incomplete")

    def answer(self, status: int, reason: str, body: bytes = b"") -> None:
        self.send_response_only(status, reason)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingTCPServer):
    """Unlike HTTPServer, this does not ask a name server for the name of its host."""
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


if __name__ == "__main__":
    Handler.node = Node()
    server = Server((ADDRESS, HTTP_PORT), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    Handler.node.follow_alerts()

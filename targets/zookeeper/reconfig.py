"""Asks a server to give another one a vote, or to take it away.

usage: reconfig.py ADDRESS MEMBER_INDEX MEMBER_ADDRESS participant|observer
"""
import sys

from kazoo.client import KazooClient  # type: ignore[import]

PATIENCE = 2  # seconds for the connection, and for the answer

address, index, member, role = sys.argv[1:]
client = KazooClient(f"{address}:2181")
client.start(timeout=PATIENCE)
server = f"server.{int(index) + 1}={member}:2888:3888:{role};{member}:2181"
client.reconfig_async(server, None, None, -1).get(timeout=PATIENCE)

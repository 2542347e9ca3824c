"""Sends an operator's command to the nodes, and fails unless all of them take it.

usage: admin.py ADDRESSES COMMAND/ARGUMENT
"""
import socket
import sys

connections = [socket.create_connection((address, 7000), 8) for address in sys.argv[1].split(",")]
for connection in connections:
    connection.sendall(f"GET /admin/{sys.argv[2]} HTTP/1.1\r\n\r\n".encode())
    if not connection.recv(100):
        sys.exit(1)

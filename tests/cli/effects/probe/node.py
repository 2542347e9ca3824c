"""A node that logs what it experiences, as lines of JSON. The registers are on n1 alone.

A write of a value from 1000 up is a *look*, and changes nothing: the node tries its disk, reads
its clocks, and sends numbered datagrams to the other members, which log their arrival. After a
write of 77, commands of the operator wait for a write of 9.

usage: node.py NAME ADDRESSES
"""
import json
import os
import signal
import socket
import sys
import threading
import time

ME = sys.argv[1]
ADDRESSES = {f"n{i + 1}": address for i, address in enumerate(sys.argv[2].split(","))}
# A disk that returns wrong data may damage only one block in 32.
IMAGE = b"".join(bytes([block]) * 4096 for block in range(128))
PADDING = " " * 500
status = {"leader": "n1", "term": 1, "members": sorted(ADDRESSES), "position": 0}
registers = {}
lock = threading.Lock()
may_administer = threading.Event()
datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
streams = {}


def log(event, **facts):
    os.write(1, (json.dumps({"event": event, **facts}) + "\n").encode())


def append(name, data, syncs=True, flags=os.O_APPEND):
    file = os.open(name, os.O_WRONLY | os.O_CREAT | flags)
    try:
        written = os.write(file, data)
        if syncs:
            os.fsync(file)
        return written
    finally:
        os.close(file)


def contents(name):
    if not os.path.exists(name):
        return b""
    with open(name, "rb") as file:
        return file.read()


def try_disk():
    """Returns what went wrong, such as "sync 5"."""
    troubles = set()
    for _ in range(8):
        try:
            call = "create"
            with open("scratch", "a+b", buffering=0) as file:
                call = "write"
                if file.write(b"x" * 4096) < 4096:
                    troubles.add("short write")
                call = "read"
                os.pread(file.fileno(), 1, 0)
        except OSError as error:
            troubles.add(f"{call} {error.errno}")
        try:
            append("synced", b"", syncs=True)
        except OSError as error:
            troubles.add(f"sync {error.errno}")
    return sorted(troubles)


def send(peer, text):
    try:
        datagrams.sendto(text.encode(), (ADDRESSES[peer], 7001))
    except OSError:
        pass  # The network is not up yet, or a packet rule refuses the datagram.


def send_stream(peer, message):
    if peer not in streams:
        streams[peer] = socket.create_connection((ADDRESSES[peer], 7002), 0.2)
    streams[peer].sendall(json.dumps(message).encode() + b"\n")


def look(number):
    begin = time.monotonic()
    troubles = try_disk()
    try:
        for _ in range(20):
            append("notes", b"x" * 1000, syncs=False)
        log("noted", notes=len(contents("notes").replace(b"\0", b"")))
        append("mark.new", b"x", syncs=False)
        os.rename("mark.new", "mark")
    except OSError as error:
        troubles.append(f"mark {error.errno}")
    log("look", look=number, troubles=troubles, took=time.monotonic() - begin, wall=time.time(),
        clock=begin)
    for peer in set(status["members"]) - {ME} if ME in status["members"] else ():
        for place in range(30):
            message = {"look": number, "sender": ME, "place": place, "sent": time.time()}
            send(peer, json.dumps(message) + PADDING)
    if number >= 900 and ME == "n1":  # These looks use TCP, too.
        try:
            send_stream("n2", {"look": number, "sent": time.time()})
        except OSError as error:
            log("broken", errno=error.errno)


def write(key, value):
    with lock:
        append("store", f"{key} {value}\n".encode())
        registers[key] = value
        status["position"] += 1
        log("write", value=int(value))
        if status["position"] % 5 == 0:
            log("saves a snapshot")
    if value == "77":
        may_administer.clear()
    elif value == "9":
        may_administer.set()


def administer(command, argument):
    may_administer.wait(4)
    log(command, argument=argument)
    if command == "lead":
        status.update(leader=argument, term=status["term"] + 1)
    elif command in ("add", "remove"):
        others = set(status["members"]) - {argument}
        status["members"] = sorted(others | {argument} if command == "add" else others)


def answer(path):
    what, *arguments = path.split("/")[1:]
    if what == "status":
        return "200 OK", json.dumps(status)
    if what == "admin":
        administer(*arguments)
    elif what == "write" and int(arguments[1]) >= 1000:
        look(int(arguments[1]) - 1000)
        return "418 Looked", ""
    elif ME != "n1":
        log("redirects", path=path)
        return f"307 Elsewhere\r\nLocation: http://{ADDRESSES['n1']}:7000{path}", ""
    elif what == "write":
        write(*arguments)
    else:
        return ("200 OK", registers[arguments[0]]) if arguments[0] in registers else ("404 No", "")
    return "200 OK", ""


def serve(connection):
    with connection:
        try:
            if request := connection.recv(4096).decode():
                head, body = answer(request.split()[1])
                connection.sendall(f"HTTP/1.1 {head}\r\nContent-Length: {len(body)}\r\n"
                                   f"Connection: close\r\n\r\n{body}".encode())
        except OSError:
            pass  # The client has given up.


def receive_stream(connection):
    try:
        for line in connection.makefile():
            message = json.loads(line)
            log("stream", look=message["look"], latency=time.time() - message["sent"])
    except OSError:
        pass


def receive_datagrams():
    while True:
        try:
            message = json.loads(datagrams.recv(2000))
            if "position" not in message:
                log("datagram", latency=time.time() - message.pop("sent"), **message)
            elif message["position"] > status["position"]:
                status["position"] = message["position"]
        except (OSError, ValueError, KeyError, TypeError):
            log("garbage")


def announce():
    while True:
        for peer in "n2", "n3":
            send(peer, json.dumps({"position": status["position"]}))
        time.sleep(0.1)


def accept(listener, handle):
    while True:
        spawn(handle, listener.accept()[0])


def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def shut_down(*_):
    log("shuts down")
    os._exit(0)


def main():
    is_new = not os.path.exists("image")
    if is_new:
        append("image", IMAGE[::-1])
        append("image", IMAGE, flags=0)
        append("store", b"")
        os.fsync(os.open(".", os.O_RDONLY))
    registers.update(line.split() for line in contents("store").decode().splitlines())
    status["position"] = len(contents("store").splitlines())
    log("starts with", is_new=is_new, is_intact=contents("image") == IMAGE,
        notes=len(contents("notes").replace(b"\0", b"")))
    may_administer.set()
    signal.signal(signal.SIGTERM, shut_down)
    datagrams.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
    datagrams.bind(("", 7001))
    spawn(receive_datagrams)
    if ME == "n1":
        spawn(announce)
    spawn(accept, socket.create_server(("", 7002)), receive_stream)
    accept(socket.create_server(("", 7000), backlog=64), serve)


if __name__ == "__main__":
    main()

"""A node that prints what depends on its addresses. It also runs the programs that it is given."""
import hashlib
import mmap
import subprocess
import sys
import threading
import time


class Thing:
    def __init__(self, number: int) -> None:
        self.number = number


def show(name: str, *values: object) -> None:
    print("address", name, *values, flush=True)


def show_set(name: str) -> None:
    show(name, [thing.number for thing in {Thing(number) for number in range(20)}], id(Thing(0)))


show_set("set")
show("library", id(hashlib.sha256))  # libcrypto is large enough for the kernel to align it.
kept = [mmap.mmap(-1, size << 20, mmap.MAP_PRIVATE) for size in (4, 3)]
kept[0].resize(8 << 20)
many = [Thing(number) for number in range(30_000)]
show("many", id(many[-1]))
thread = threading.Thread(target=lambda: show("thread", threading.get_ident()))
thread.start()
thread.join()
for program in sys.argv[1:]:
    subprocess.run(program, check=True)
print("up", flush=True)
time.sleep(0.6)
show_set("later")
time.sleep(999)

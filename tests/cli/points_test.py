"""Each fault of the nemesis `point` in virtual time, on nodes that say what happens to them.

usage: points_test.py [TEST] PROGRAM
"""
import json
from typing import Any

from scratch_target import ScratchTarget, main

SECOND = 1_000_000_000
# Twice a second a node replaces a file, and n1 sends n2 three messages.
NODE = r'''
import errno, os, socket, sys, threading, time

def say(*words):
    os.write(1, " ".join(map(str, words)).encode() + b"\n")

def listen(listener):
    while True:
        peer = listener.accept()[0]
        try:
            while message := peer.recv(2):
                say("got", message.decode(), time.time() % 1000)
        except ConnectionResetError:
            say("reset")

def replace():
    begin = time.monotonic()
    file = os.open("state.new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    try:
        if os.write(file, b"12345678") != 8:
            say("short", os.fstat(file).st_size)
        os.fsync(file)
        os.rename("state.new", "state")
    except OSError as error:
        say("failed", errno.errorcode[error.errno])
        if sys.argv[2] == "aborts":
            os.abort()
    os.close(file)
    if time.monotonic() - begin > 1:
        say("took", round(time.monotonic() - begin))
        if sys.argv[2] == "aborts":
            os.abort()

def send(peer, round_):
    try:
        peer = peer or socket.create_connection(("10.99.0.2", 7000))
        for letter in "abc":
            message = f"{round_ % 10}{letter}".encode()
            peer.sendmsg([message]) if letter == "c" else peer.send(message)
        return peer
    except ConnectionResetError:
        return say("unsent", message.decode())
    except OSError:
        return None

say("found", *sorted(name for name in os.listdir() if name.startswith("state")))
if sys.argv[2] == "stumbles" and os.path.exists("state.new"):
    os.remove("state.new")
    sys.exit(1)
threading.Thread(target=listen, args=[socket.create_server(("", 7000))]).start()
socket.socket(type=socket.SOCK_DGRAM).sendto(b"hello", ("10.99.0.2", 9))
say("up")
peer = None
for round_ in range(9999):
    time.sleep(0.5)
    replace()
    if sys.argv[1] == "n1":
        peer = send(peer, round_)
'''
# One thread sends and then waits for a lock, which another one releases a little later.
WAITER = r'''
import socket, threading, time
listener = socket.create_server(("", 7000))
print("up", flush=True)
time.sleep(0.3)
peer = socket.create_connection(("10.99.0.2", 7000))
lock = threading.Lock()
lock.acquire()
for round_ in range(9999):
    threading.Timer(0.2, lock.release).start()
    peer.send(b"a")
    lock.acquire()
    print("woke", round_, flush=True)
'''
PING = "import socket; socket.socket(type=2).sendto(bytes([99]) * 200, ('10.99.0.2', 9))"
RENAME = "rename state.new"
SEND = "send node size 0"


class Points(ScratchTarget):
    fields: dict[str, Any] = {}

    def strike(self, value: list[Any], how: str = "calm", code: int = 0, lasts: int = 0) -> str:
        """Strikes n1 in its first round, has it recover, and returns the output."""
        self.need_virtual_time()
        self.write("kv/node.py", NODE)
        self.describe(nodes=2, start=["python3", "-SB", "{target}/node.py", "{node}", how],
                      timeouts={"start": 5, "recovery": 2}, **self.fields)
        lines = [{"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 2,
                  "workload": "unique-ids", "nemeses": ["point"]},
                 [0, "nemesis", "invoke", "strike", None, value],
                 [(1 + lasts) * SECOND, "nemesis", "invoke", "recover"],
                 [(4 + lasts) * SECOND, 0, "invoke", "generate"]]
        self.write("schedule.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        ended = self.run_program("test --schedule schedule.jsonl", code)
        return ended.stdout + ended.stderr

    def said(self, node: str, word: str) -> list[str]:
        lines = (self.here / f"results/latest/{node}.log").read_text().splitlines()
        return [line[len(word):].strip() for line in lines if line.startswith(word)]

    def received(self) -> list[str]:
        return [line.split()[0] for line in self.said("n2", "got")]

    def arrival(self, message: str) -> float:
        return float(self.said("n2", "got " + message)[0])

    def test_a_kill_comes_before_or_after_the_call(self) -> None:
        self.strike(["kill-before", RENAME, "n1"])
        self.assertEqual(self.said("n1", "found"), ["", "state.new"])
        self.strike(["kill-after", RENAME, "n1"])
        self.assertEqual(self.said("n1", "found"), ["", "state"])
        self.assertEqual(self.said("n2", "found"), [""])

    def test_one_call_fails(self) -> None:
        self.strike(["eio", "sync state.new", "n1"])
        self.assertEqual(self.said("n1", "failed"), ["EIO"])
        self.assertEqual(len(self.said("n1", "found")), 2)
        self.strike(["enospc", "write state.new", "n1"])
        self.assertEqual(self.said("n1", "failed"), ["ENOSPC"])
        self.strike(["short-write", "write state.new", "n1"])
        self.assertEqual(self.said("n1", "short"), ["4"])

    def test_a_failed_call_excuses_an_abort_and_a_slow_one_does_not(self) -> None:
        self.assertIn("as its disk failed", self.strike(["eio", RENAME, "n1"], "aborts"))
        output = self.strike(["delay", "sync state.new", "n1", 1, 2000], "aborts", 1)
        self.assertEqual(self.said("n1", "took"), ["2"])
        self.assertIn("n1 had to wait for 2.0 s when it synced `state.new`", output)

    def test_a_node_must_start_on_what_a_kill_has_left(self) -> None:
        output = self.strike(["kill-before", RENAME, "n1"], "stumbles", 1)
        self.assertIn("INVALID: n1 exited with status 1 before it had used the network", output)
        self.assertIn("n1 was killed after it synced `state.new`, before it renamed", output)

    def test_a_target_may_allow_a_node_to_stay_down_after_a_kill(self) -> None:
        self.fields = {"may_stay_down": ["kill"]}
        self.strike(["kill-before", RENAME, "n1"], "stumbles")

    def test_a_command_beside_a_node_has_no_points(self) -> None:
        self.fields = {"leader": {"run": ["python3", "-S", "-c", PING]}}
        self.assertIn("no node got to", self.strike(["kill-before", "send node size 192"]))

    def test_a_folder_keeps_its_own_fault_of_that_name(self) -> None:
        for name in ("point", "hold", "slow-disk"):
            self.describe(faults={name: {"inject": ["true"]}})
            self.run_program(f"test --target ./kv --nemesis {name} --time-limit 2")
            self.assertIn(f'"run:{name}"', (self.here / "results/latest/history.jsonl").read_text())

    def test_a_kill_falls_between_two_messages(self) -> None:
        self.strike(["kill-before", SEND, "n1", 2])
        self.assertEqual(self.received()[:2], ["0a", "0a"])
        self.strike(["power-after", SEND, "n1", 2])
        # n2 serves one connection at a time, and a host without power does not close its own.
        self.assertEqual(self.received(), ["0a", "0b"])

    def test_a_message_is_the_last_before_a_cut(self) -> None:
        self.strike(["isolate-after", SEND, "n1", 2], lasts=2)
        self.assertLess(self.arrival("0b") - self.arrival("0a"), 0.5)
        self.assertGreater(self.arrival("0c") - self.arrival("0b"), 2)

    def test_a_message_is_held_back_or_its_connection_reset(self) -> None:
        self.strike(["delay", SEND, "n1", 2, 1500])
        self.assertAlmostEqual(self.arrival("0b") - self.arrival("0a"), 1.5, delta=0.15)
        self.strike(["reset", SEND, "n1", 4])
        self.assertEqual(self.said("n2", "reset"), [""])
        self.assertEqual(self.received()[:4], ["0a", "0b", "0c", "2a"])

    def test_a_reset_fails_the_very_send_that_it_strikes(self) -> None:
        for count, message in (1, "0a"), (5, "1b"), (6, "1c"):
            self.strike(["reset", SEND, "n1", count])
            self.assertEqual(self.said("n1", "unsent"), [message])

    def test_waiting_for_a_reset_changes_nothing(self) -> None:
        runs = []
        for fault in "reset", "kill-before":
            self.strike([fault, SEND, "n1", 9999])
            runs.append(self.said("n2", "got"))
        self.assertEqual(runs[0], runs[1])

    def test_a_pause_loses_no_wake_up(self) -> None:
        self.strike(["pause-before", RENAME])
        self.write("kv/node.py", WAITER)
        lines = (self.here / "schedule.jsonl").read_text().splitlines()[:1]
        for second in range(1, 13):
            lines += [json.dumps([second * SECOND, "nemesis", "invoke", "strike", None,
                                  ["pause-after", SEND, "n1"]]),
                      json.dumps([second * SECOND + SECOND // 2, "nemesis", "invoke", "recover"])]
        lines.append(json.dumps([13 * SECOND, 0, "invoke", "generate"]))
        self.write("schedule.jsonl", "\n".join(lines) + "\n")
        self.assertIn("12 faults", self.run_program("test --schedule schedule.jsonl").stdout)

    def test_a_strike_that_cannot_happen_is_refused(self) -> None:
        self.assertIn("eio cannot strike at send", self.strike(["eio", SEND], code=254))
        self.assertIn("has # in place of", self.strike(["eio", "sync log1"], code=254))
        self.assertIn("n7", self.strike(["eio", RENAME, "n7"], code=254))

    def test_a_search_repeats_from_its_seed_and_its_schedule(self) -> None:
        self.strike(["pause-before", RENAME])
        self.run_program("test --target ./kv --env virtual --time-limit 30 --rate 2 --seed 2 "
                         "--nemesis point,kill")
        history = (self.here / "results/latest/history.jsonl").read_text()
        self.assertGreater(history.count('"info","recover"'), 1)
        for how in ("replay", "replay --from-schedule"):
            self.run_program(how)
            self.assertEqual((self.here / "results/latest/history.jsonl").read_text(), history)


if __name__ == "__main__":
    main()

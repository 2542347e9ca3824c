"""Tests that a sweep tries or counts each call, and that its cases are all about one program.

usage: sweep_omissions_test.py [TEST] PROGRAM
"""
import json
from typing import Any

from built_images import Image, like_alpine, save
from scratch_target import ScratchTarget, main
from with_images import UP, WithImages

# It hands out numbers, and stores the last one before each answer. Each test gives it a function
# `tidy`, which runs after that, and may give it `prepare`, which runs at each start.
SERVER = r'''
import os
from _socket import SO_REUSEADDR, SOL_SOCKET, socket
def prepare(): pass
def tidy(): pass
%s
prepare()
state = os.open("state", os.O_RDWR | os.O_CREAT)
number = int(os.read(state, 8) or 0)
server = socket()
server.setsockopt(SOL_SOCKET, SO_REUSEADDR, 1)
server.bind(("", 7000))
server.listen()
print("up", flush=True)
while True:
    peer = socket(fileno=server._accept()[0])
    if peer.recv(4096):
        number += 1
        os.pwrite(state, b"%%8d" %% number, 0)
        tidy()
        peer.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 8\r\n\r\n%%8d" %% number)
    peer.close()
'''
PYTHON = "/usr/bin/python3 -S {target}/server.py"
SWEEP = ("sweep --target ./kv --scenario steps.yaml --jobs 1 "
         "--avoid point:reset,point:delay,point:power")
# A crash between the two renames loses the state.
MOVES = 'os.rename("state", "aside"), os.rename("aside", "state")'


class Sweep(ScratchTarget):
    def serve(self, code: str, steps: str = "writes: 3", script: str = "", **fields: Any) -> None:
        self.need_virtual_time()
        self.write("steps.yaml", f"steps: [{steps}]")
        self.write("kv/server.py", SERVER % code)
        client = {"http": {"generate": {"url": "http://{address}:7000/", "json": ""}}}
        self.describe(**{"start": ["sh", "-c", f"{script}exec {PYTHON}"], "survives": ["kills"],
                         "timeouts": {"start": 2, "recovery": 3}, "client": client} | fields)

    def lines(self, command: str, code: int = 0) -> list[Any]:
        said = self.run_program(f"{command} --json", code).stdout
        return [json.loads(line) for line in said.splitlines()]


class Omissions(Sweep):
    def failing_point(self) -> str:
        return str(self.lines(SWEEP, 1)[-2]["sweep"]["point"])

    def left_out(self, options: str = "") -> Any:
        sweep = self.lines(SWEEP + options)[-1]["summary"]["sweep"]
        self.assertEqual(sweep["complete"], not sweep["left-out"])
        return sweep["left-out"]

    def test_a_sweep_that_leaves_nothing_out_is_complete(self) -> None:
        self.serve('def tidy(): os.system("touch a && mv a b"), os.chmod("b", 0o600)', "writes: 1")
        self.assertEqual(self.left_out(), {})

    def test_the_other_items_of_a_choice_are_counted(self) -> None:
        self.serve("", steps="one-of: [writes: 1, writes: 2, writes: 3]")
        self.assertEqual(self.left_out(" --power-failure none"), {"choices": {"steps.yaml": 2}})

    def test_the_programs_of_the_server_are_struck(self) -> None:
        self.serve('def tidy(): os.system("mv state aside && mv aside state")')
        self.assertRegex(self.failing_point(), "^rename (state|aside) by mv")

    def test_data_in_tmp_are_struck(self) -> None:
        self.serve(f'def prepare(): os.chdir("/tmp")\ndef tidy(): {MOVES}')
        self.assertRegex(self.failing_point(), "^rename /tmp/")

    def test_a_change_of_attributes_is_struck(self) -> None:
        wipe = 'def prepare():\n  if os.path.exists("state") and %s: os.unlink("state")\n'
        for sign, change, what in (
                ('os.stat("state").st_mode & 0o777 == 0o600',
                 'os.chmod("state", 0o600), os.fchmod(state, 0o644)', "mode"),
                ('os.stat("state").st_mtime == 7', 'os.utime(state, (7, 7)), os.utime("state")',
                 "times")):
            self.serve(wipe % sign + f"def tidy(): {change}")
            self.assertRegex(self.failing_point(), f"^setattr state {what}")

    def test_each_of_few_visits_is_struck(self) -> None:
        zero = 'os.pwrite(state, b"%8d" % (0 if number == 3 else number), 0)'
        for steps in ("writes: 5", ", ".join(["writes: 1"] * 5)):
            self.serve(f'def tidy(): {zero}, os.pwrite(state, b"%8d" % number, 0)', steps)
            self.assertRegex(self.failing_point(), "^write state ")

    def test_many_visits_are_counted_in_each_result(self) -> None:
        self.serve("", "writes: 30")
        self.assertIn("write state after write", self.left_out(" --dir whole")["visits"])
        for shard in (0, 1):
            self.run_program(f"{SWEEP} --shard {shard}/2 --dir s{shard}")
        said = self.run_program("sweep merge s0 s1 --junit out.xml --html out.html").stdout
        for text in (said, *((self.here / f"out.{kind}").read_text() for kind in ("xml", "html"))):
            self.assertRegex(text, r"not complete: .* left out \d+ visits of frequent points")

        scopes = json.loads((self.here / "whole/sweep.json").read_text())
        del scopes[0]["left-out"]
        self.write("whole/sweep.json", json.dumps(scopes))
        self.assertIn("did not count", self.run_program("sweep merge whole").stdout)

    def test_a_start_script_is_counted(self) -> None:
        self.serve("", script="echo >flag; ")
        self.assertIn("programs", self.left_out())
        self.assertEqual(self.left_out(",file:flag"), {})

    def test_files_that_hosts_share_are_counted(self) -> None:
        self.serve('def tidy(): open("/dev/shm/a", "w").close()', "writes: 1")
        self.assertIn("create /dev/shm/a", self.left_out()["files"])

    def test_a_mapping_is_counted(self) -> None:
        self.serve("import mmap\ndef tidy(): mmap.mmap(state, 8).close()", "writes: 1")
        self.assertEqual(list(self.left_out()["calls"]), ["write state mapped"])

    def test_a_recovery_that_only_a_strike_causes_is_counted(self) -> None:
        self.serve('def prepare():\n  if os.path.exists("busy"): os.rename("busy", "old")\n'
                   'def tidy(): os.mkdir("busy"), os.rmdir("busy")', "writes: 1")
        self.assertIn("rename busy starting", self.left_out()["unswept"])

    def test_calls_before_the_first_step_are_counted(self) -> None:
        # The scenario reads once before its first step, and this server stores each request.
        url = "http://{address}:7000/"
        self.serve("", "writes: 1", workloads=["set"], timeouts={}, client={"http": {
            "add": {"url": url}, "read": {"url": url, "json": ""}}})
        self.run_program("test --target ./kv --env virtual --scenario steps.yaml --survey", 2)
        sites = (self.here / "results/latest/survey.jsonl").read_text()
        self.assertRegex(sites, '"write state .*"obstacle":"before-steps"')


class Programs(Sweep):
    def test_a_sweep_is_not_resumed_after_its_source_has_changed(self) -> None:
        self.serve("", "writes: 1", install=["cp", "{target}/server.py", "{cache}/built.py"],
                   start=["/usr/bin/python3", "-S", "{cache}/built.py"])
        for _ in range(2):
            self.run_program(f"{SWEEP} --dir kept")
        self.write("kv/server.py", SERVER % f"def tidy(): {MOVES}")
        self.assertIn("built.py has changed", self.run_program(f"{SWEEP} --dir kept", 254).stderr)

    def test_any_file_that_a_case_has_looked_for_counts(self) -> None:
        # Only a case finds `busy`, and so reads the large file.
        self.serve('def prepare():\n'
                   '  for name in ["option"] + ["large"] * os.path.exists("busy"):\n'
                   '    try: open(os.path.dirname(__file__) + "/" + name)\n'
                   '    except OSError: pass\n'
                   'def tidy(): open("busy", "w"), os.unlink("busy")', "writes: 1")
        self.write("kv/large", "a" * 8_000_000)
        self.run_program(f"{SWEEP} --dir kept")
        self.write("kv/large", "a" * 200_000 + "b" + "a" * 7_799_999)
        self.assertIn("large has changed", self.run_program(f"{SWEEP} --dir kept", 254).stderr)
        self.write("kv/large", "a" * 8_000_000)
        self.write("kv/option", "")
        self.assertIn("option has been added", self.run_program(f"{SWEEP} --dir kept", 254).stderr)

    def test_shards_of_different_programs_are_not_merged(self) -> None:
        self.serve("# one", "writes: 1")
        self.run_program(f"{SWEEP} --shard 0/2 --dir s0")
        self.serve("# two", "writes: 1")
        self.run_program(f"{SWEEP} --shard 1/2 --dir s1")
        self.assertIn("server.py differs", self.run_program("sweep merge s0 s1", 254).stderr)
        self.run_program("sweep merge s0 s1 --allow-different-builds")

    def test_a_shrunk_test_survives_a_harmless_edit(self) -> None:
        self.serve(f"def tidy(): os.fsync(state), {MOVES}", "load, writes: 3, "
                   "strike: {at: rename state after sync, fault: kill-after}, heal, writes: 2")
        self.run_program("test --target ./kv --env virtual --scenario steps.yaml", 1)
        self.run_program("shrink latest --test kept.yaml", 1)
        self.write("kv/server.py", SERVER % f"def tidy(): {MOVES}")
        self.run_program("test --scenario kept.yaml", 1)


class Services(WithImages):
    def test_a_sweep_is_not_resumed_with_another_image_or_bound_file(self) -> None:
        self.need_virtual_time()
        self.write("steps.yaml", "steps: [writes: 1]")
        self.write("bound/start", UP)
        self.compose({"a": {"run": "echo >/data/a; echo >/b; . /app/start",
                            "volumes": ["/data", "./bound:/app"]}})
        command = f"{SWEEP} --dir kept --json"
        for _ in range(2):
            summary = json.loads(self.run_with_images(command).stdout.splitlines()[-1])["summary"]
        self.assertIn("write /b", summary["sweep"]["left-out"]["files"])
        self.write("bound/start", f"true; {UP}")
        self.assertIn("start has changed", self.run_with_images(command, 254).stderr)
        self.write("bound/start", UP)
        described = (self.here / "compose.yaml").read_text()
        self.write("compose.yaml", described.replace("/data/a", "/data/c"))
        self.assertIn("compose.yaml has changed", self.run_with_images(command, 254).stderr)
        self.write("compose.yaml", described)
        self.archive = self.here / "other.tar"
        save(self.archive, {"base:1": Image([like_alpine(), {"/new": ""}])})
        self.assertIn("base:1 has changed", self.run_with_images(command, 254).stderr)


class Simulator(Sweep):
    def test_a_shard_without_a_case_is_unknown(self) -> None:
        self.write("steps.yaml", "steps: [writes: 1]")
        said = self.run_program("sweep --scenario steps.yaml --shard 99999/100000", 2).stdout
        self.assertIn("there was no case to try", said)

    def test_a_delay_may_spoil_the_only_write(self) -> None:
        for text in ("steps: [write: 1, read: {returns: 1}]", "workload: set\nsteps: [add: 1]"):
            self.write("steps.yaml", text)
            self.run_program("sweep --scenario steps.yaml --avoid point:kill,point:power")


if __name__ == "__main__":
    main()

"""Writes that keep failing, errors inside a 200, roles as codes, and partial partitions.

usage: availability_test.py [TEST] PROGRAM
"""
import json
import shutil

from scratch_target import ScratchTarget, main

# It keeps tags in a file, and misbehaves as its habit says.
SERVER = """
import http.server, json, os, sys, time
address, habit = sys.argv[1:]
is_restarted, began = os.path.exists("tags"), time.monotonic()
file = open("tags", "a+", buffering=1)
file.seek(0)
tags = file.read().split()

class Tags(http.server.BaseHTTPRequestHandler):
    def send(self, status, body):
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())
    def do_GET(self):
        self.send(200, {"tags": sorted(set(tags)), "role": 1 if address.endswith("2") else 7})
    def do_PUT(self):
        tag = self.path.split("/")[-1]
        broken = {"wedged": is_restarted, "slow": is_restarted and time.monotonic() < began + 15,
                  "unique": tag in tags,
                  "deposed": is_restarted and address.endswith("1")}.get(habit)
        if broken and self.path.startswith("/tags"):
            return self.send(500, {"error": "no"})
        if habit == "polite":
            return self.send(200, {"ok": False})
        print(tag, file=file)
        tags.append(tag)
        self.send(200, {"ok": True})

server = http.server.HTTPServer((address, 7000), Tags, bind_and_activate=False)
server.socket.setsockopt(1, 2, 1)
server.socket.bind((address, 7000))
server.server_activate()
server.serve_forever(999)
"""
OPERATIONS = [{"f": "tag", "http": "PUT /tags/{name}", "value": {"name": "plum"}},
              {"f": "note", "http": "PUT /notes/fig"}, {"f": "list", "http": "GET /"}]
STEPS = """workload: api
steps:
  - {call: tag, with: {name: plum}, expect: any}
  - restart: all
  - await: ready
  - {call: tag, with: {name: plum}, expect: any}
"""


class Availability(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()
        self.write("tags/server.py", SERVER)
        self.write("steps.yaml", STEPS)

    def serve(self, habit, api={}, **more):
        self.write("tags/target.json", json.dumps({
            "start": ["python3", "-S", "{target}/server.py", "{address}", habit], "nodes": 1,
            "env": "virtual", "ready": {"tcp": 7000}, "survives": ["kills"],
            "api": {"operations": OPERATIONS} | api} | more))

    def play(self, code, options=""):
        return self.run_program(f"test steps.yaml --target tags {options}", code).stdout

    def test_a_write_that_keeps_failing_after_a_fault_is_a_finding(self):
        self.serve("wedged")
        self.assertRegex(self.play(1), "INVALID: tag .* worked before a fault, and then failed")
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)
        self.run_program("analyze", 1)
        (self.here / "results/latest/twin-calls.json").unlink()
        self.assertIn("only --env virtual can tell", self.run_program("analyze", 2).stdout)

    def test_it_shrinks_to_a_test_that_verifies_the_fix_even_after_a_typo(self):
        self.serve("wedged")
        self.play(1)
        self.run_program("shrink --for 60 --jobs 1", 1)
        self.write("tags/server.py", "import sys; sys.exit(1)")
        self.run_program("replay", 255)
        self.write("tags/server.py", SERVER.replace('"wedged": is_restarted', '"wedged": False'))
        self.assertIn("The failure is gone", self.run_program("replay --jobs 1").stdout)

    def test_it_is_none_if_it_recovers_if_a_twin_fails_too_or_if_the_status_is_listed(self):
        for habit, api in (("slow", {}), ("unique", {}), ("wedged", {"unknown": [500]})):
            self.serve(habit, api)
            self.play(0)
            self.assertEqual((self.here / "results/latest/twin-calls.json").exists(),
                             habit == "unique")

    def test_it_is_none_if_another_node_takes_the_write(self):
        self.serve("deposed", {"varies": ["/role"]}, nodes=2)
        self.write("steps.yaml", STEPS.replace("any}", "any, via: n1}"))
        self.assertNotIn("server-errors", self.play((0, 1)))
        self.assertIn('"errors"', (self.here / "results/latest/history.jsonl").read_text())

    def test_a_field_can_say_that_a_200_is_a_failure(self):
        self.serve("polite")
        self.assertIn('name that field in "failure"',
                      self.run_program("doctor --target tags", 2).stdout)
        for habit, code, text in (("polite", 2, "tag 0/"), ("plain", 0, "3 of 3 succeeded")):
            self.serve(habit, {"failure": {"json": "/ok", "unless": True}})
            self.assertIn(text, self.run_program("doctor --target tags", code).stdout)

    def test_the_code_of_a_role_is_not_the_number_of_a_node(self):
        leader = {"http": "http://{address}:7000/", "json": "/role"}
        for more, row in (({}, "leader +no .*\"is\""), ({"is": 1}, "leader +yes +n2")):
            self.serve("plain", nodes=3, leader=leader | more)
            self.assertRegex(self.run_program("doctor --target tags", (0, 2)).stdout, row)

    def test_only_a_target_that_promises_it_must_serve_in_a_partial_partition(self):
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        self.run_program("test partial-partitions deaf-leader --target etcd --env virtual")
        self.describe(nodes=3, env="virtual", survives=["partial-partitions"])
        self.assertIn("needs 'minority-down'", self.run_program("test --target kv", 254).stderr)


if __name__ == "__main__":
    main()

"""The workload `api` from end to end, on copies of targets/example-api and on etcd.

usage: api_test.py [TEST] PROGRAM
"""
import json
import re
import shutil

from scratch_target import ScratchTarget, main

FIXED = "--target tickets --set index=rebuilt"
OPEN = "- {call: openTicket, with: {body: {team: storage}}, as: first}\n"
CLIENT = """
import http.client, json, os, sys
for line in sys.stdin:
    op, address = json.loads(line), os.environ["FAULTLINE_ADDRESS"]
    try:
        connection = http.client.HTTPConnection(address, 7000, timeout=2)
        connection.request(op["f"], "/tickets" + op["value"]["at"], json.dumps({"team": "a"}))
        answer = connection.getresponse()
        kind = {200: "ok", 404: "refused", 500: "info"}.get(answer.status, "fail")
        print(json.dumps({"type": kind, "value": json.load(answer)}))
    except (OSError, ValueError):
        print(json.dumps({"type": "info", "error": "timeout"}))
"""
CREATED = """
            if self.path == "/tickets" and "ticket" in value:
                self.send_response_only(201)
                self.send_header("Location", "/tickets/" + value["ticket"]["id"])
                return self.end_headers()
            self.send_response_only(status)
"""
NEW_KEY = "key = uuid.uuid4().hex[:8]\n"
RETRY = """
    def retry_later(self, round):
        if min(self.confirmed.values()) <= round:
            threading.Event().wait(40)
            import urllib.request
            urllib.request.urlopen(f"http://{self.primary}/tickets", b'{"team": "storage"}')
"""


class Api(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()
        self.run_program("new-target tickets --like example-api")

    def edit(self, name, old, new):
        text = (self.here / "tickets" / name).read_text()
        self.assertIn(old, text)
        self.write(f"tickets/{name}", text.replace(old, new))

    def play(self, steps, options=FIXED, code=0):
        self.write("steps.yaml", f"workload: api\nsteps:\n{steps}")
        ended = self.run_program(f"test steps.yaml {options}", code)
        return ended.stdout + ended.stderr

    def latest(self, name):
        return (self.here / "results/latest" / name).read_text()

    def test_a_bug_is_found_replayed_and_shrunk_to_one_call(self):
        said = self.play("- writes: 6\n- compare: leaders", "--target tickets", 1)
        self.assertRegex(said, r"INVALID: findTickets .* /ids was .* after a change of the leader")
        history = self.latest("history.jsonl")
        self.run_program("replay", 1)
        self.assertEqual(self.latest("history.jsonl"), history)
        self.run_program("shrink --test bug.yaml", 1)
        steps = re.findall(r"^  - (.*)", (self.here / "bug.yaml").read_text(), re.M)
        self.assertEqual(steps, ["call: openTicket", "compare: leaders"])
        self.run_program("test bug.yaml --jobs 1", 1)
        shutil.rmtree(self.here / "tickets")
        self.assertIn("INVALID: findTickets", self.run_program("analyze", 1).stdout)

    def test_the_fixed_service_passes_scenarios_walks_and_timed_runs(self):
        self.run_program(f"test api-restarts isolated-leader {FIXED}")
        self.run_program(f"test --walk 4 --nemesis partition,pause,kill {FIXED}")
        self.run_program(f"test --time-limit 5 --rate 20 --nemesis partition {FIXED}")

    def test_a_campaign_names_the_calls_that_never_succeeded(self):
        options = f"{FIXED} --nemesis none --time-limit 4 --rate 25 --avoid call:"
        said = self.run_program(f"campaign --seeds 1-2 {options}closeTicket").stdout
        self.assertRegex(said, r"(?s) . of 5 calls of the API.*never succeeded: closeTicket")
        self.assertIn("no such call", self.run_program(f"test {options}close", 254).stderr)

    def test_only_the_named_comparison_shows_the_bug(self):
        options = "--target tickets --no-all-lead"
        self.play(OPEN + "- compare\n- compare: restart", options)
        self.play(OPEN + "- compare: leaders", options, 1)
        self.assertIn("no answers were compared", self.play(OPEN, options, 2))  # Nodes redirect.
        self.play(OPEN, "--target tickets", 1)

    def test_a_restart_shows_a_field_that_is_not_loaded(self):
        self.edit("service.py", "        self.rebuilds_index = rebuilds_index\n",
                  "        self.rebuilds_index = rebuilds_index\n"
                  "        [one.pop('title', '') for one in self.kept['data'].values()]\n")
        said = self.play(OPEN + '- call: editTicket\n  expect: ok\n  with: '
                         '{id: "${first/ticket/id}", body: {team: storage, title: "007"}}', code=1)
        self.assertRegex(said, r'/ticket/title was "007" at n., but nothing at n. after a restart')

    def test_a_change_at_rest_counts_as_expiry_unless_the_call_is_data(self):
        self.edit("service.py", NEW_KEY, NEW_KEY + '            threading.Timer('
                  '4, self.serve, ["DELETE", "/tickets/" + key, {}]).start()\n')
        steps = OPEN + "- compare\n- await: 5s\n- compare"
        # The only ticket expires, so no data are left that could be compared.
        self.assertRegex(self.play(steps, FIXED + " --no-all-lead", 2),
                         "UNKNOWN: no (compared read|answers were compared)")
        self.edit("target.json", '"fail"', '"data": ["findTickets"], "fail"')
        self.assertRegex(self.play(steps, code=1), "INVALID: findTickets .* later")

    def test_an_id_comes_from_the_location(self):
        self.edit("service.py", "            self.send_response_only(status)\n", CREATED)
        self.play(OPEN + '- {call: getTicket, with: {id: "${first/id}"}, expect: ok}')

    def test_mistakes_in_calls_are_refused(self):
        for step, message in [("call: openTiket", "did you mean 'openTicket'"),
                              ("call: getTicket", "needs the argument 'id'"),
                              ("{call: openTicket, with: {team: a}}", "has no argument 'team'"),
                              ('{call: getTicket, with: {id: "${a/id}"}}', "no earlier call has"),
                              ("compare: snapshot", "has no fault 'snapshot'")]:
            self.assertIn(message, self.play(f"- {step}", code=254))

    def test_doctor_shows_calls_and_noise_and_the_user_corrects_it(self):
        self.edit("openapi.yaml", "paths:\n",
                  "paths:\n  /tickets/none: {delete: {operationId: vain}}\n")
        self.edit("service.py", '{"ticket": tickets[key]}',
                  '{"ticket": tickets[key], "shard": self.name[-6]}')
        said = self.run_program(f"doctor {FIXED}", 2).stdout
        for text in ["5 of 6 succeeded", "vain never succeeded", "/term: it also changes",
                     'add "getTicket /shard" to "varies"']:
            self.assertIn(text, " ".join(said.split()))
        self.edit("target.json", '"fail"', '"varies": ["getTicket /shard"], "fail"')
        self.assertIn("hardly test the calls", self.run_program(f"doctor {FIXED}").stdout)

    def test_doctor_asks_for_settle_if_a_fault_delays_work(self):
        self.edit("service.py", NEW_KEY, NEW_KEY + '            threading.Timer('
                  '0.2, self.retry_later, [self.round]).start()\n')
        self.edit("service.py", "    def build_index", RETRY + "    def build_index")
        # A lost packet must not replace the primary, or another node would give the later answer.
        self.edit("replica.py", "self.heard + PATIENCE", "self.heard + 2")
        said = " ".join(self.run_program(f"doctor {FIXED}", 2).stdout.split())
        self.assertRegex(said, r'findTickets.* have changed by themselves .* "settle": \d\d')

    def test_a_call_that_hangs_is_a_finding_unless_it_may_wait(self):
        self.edit("service.py", '        if self.path == "/status":',
                  '        if self.command == "DELETE":\n            threading.Event().wait()\n'
                  '        if self.path == "/status":')
        steps = OPEN + "- {call: closeTicket, with: {id: a}, expect: any}"
        self.assertRegex(self.play(steps, code=1), "INVALID: closeTicket .* got no answer")
        self.edit("target.json", '"fail"', '"waits": ["closeTicket"], "fail"')
        # The call may still take effect, so nothing is compared until a later write succeeds.
        self.assertIn("UNKNOWN: no answers were compared", self.play(steps, code=2))
        self.play(steps + "\n" + OPEN.replace("first", "second"))

    def test_a_redirect_to_another_host_is_not_followed(self):
        self.edit("service.py", "http://{self.node.primary}", "http://127.0.0.1:7000")
        self.play(OPEN + "- {call: getTicket, with: {id: a}, via: follower}")
        self.assertRegex(self.latest("steps.txt"), r"getTicket.*fail \(307\)")

    def test_other_machines_get_random_calls_only_on_request(self):
        said = self.run_program("test --target tickets --env ssh --nodes 127.0.0.1:9", 254).stderr
        self.assertIn("pass --workload api", said)

    def test_a_program_sends_the_calls(self):
        self.write("tickets/client.py", CLIENT)
        ticket = {"join": ["/", {"answer": "POST /ticket/id", "else": "none"}]}
        self.write("tickets/calls.json", json.dumps({
            "client": ["/usr/bin/python3", "{target}/client.py"], "varies": ["/term"],
            "operations": [{"f": "POST", "value": {"at": ""}},
                           {"f": "PUT", "value": {"at": ticket}},
                           {"f": "GET", "reads": True, "value": {"at": "?team=a"}}]}))
        self.edit("target.json", '{"openapi": "openapi.yaml", "fail": [503]}', '"calls.json"')
        refused = "- {call: PUT, with: {at: /none}}\n"
        self.play(refused + "- writes: 10")
        self.assertIn("fail (refused-call)", self.latest("steps.txt"))
        self.assertIn("/ids was", self.play("- writes: 10", "--target tickets", 1))

    def test_etcd_keeps_its_data(self):
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        self.play("- {call: put, with: {body: {key: YQ==, value: eA==}}, expect: ok}",
                  "--target etcd --env virtual")
        self.assertIn('"comparisons.restart": 1', self.latest("results.json"))


if __name__ == "__main__":
    main()

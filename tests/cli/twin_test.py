"""The check `twin` from end to end, on copies of targets/example-api.

usage: twin_test.py [TEST] PROGRAM
"""
import json
import shutil

from scratch_target import ScratchTarget, main

FIXED = "--target tickets --set index=rebuilt"
CONFIRMS = "answer if self.majority_confirms() else"
STALE = """workload: api
steps:
  - {call: openTicket, with: {body: {team: storage}}, as: first}
  - name: {old: leader}
  - isolate: old
  - await: new-leader
  - {call: editTicket, with: {id: "${first/ticket/id}", body: {team: network}}, via: leader}
  - read: {via: old}
  - compare: twin
"""
RACES = """workload: api
steps:
  - writes: 10
  - repeat: {times: 12, steps: [writes: {count: 3, via: leader, expect: any}, read]}
  - compare: twin
"""


class Twin(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()
        self.run_program("new-target tickets --like example-api")
        self.write("stale.yaml", STALE)
        self.write("races.yaml", RACES)

    def edit(self, name, old, new):
        text = (self.here / "tickets" / name).read_text()
        self.assertIn(old, text)
        self.write(f"tickets/{name}", text.replace(old, new))

    def skip_barrier(self):
        self.edit("service.py", CONFIRMS, "answer if method == 'GET' or" + CONFIRMS[9:])

    def test_a_budget_ends_a_walk_between_two_rounds(self):
        rounds = "name: {old: leader}, isolate: old, await: new-leader, heal, compare: twin, " * 3
        self.write("rounds.yaml", "workload: api\nlenient: true\n"
                   f"steps: [writes: 3, compare: twin, {rounds} compare: twin]")
        self.run_program(f"test rounds.yaml {FIXED} --syscall-limit 1", 2)
        steps = (self.here / "results/latest/steps.txt").read_text()
        self.assertEqual([steps.count(step) for step in (" isolate: ", " heal ", " compare: ")],
                         [1, 1, 3], steps)

    def test_a_correct_service_has_an_order(self):
        varying = []  # A twin learns nothing from a run whose answers it happens to repeat.
        for test in ("stale.yaml", *(f"races.yaml --seed {seed}" for seed in (1, 2, 3))):
            said = self.run_program(f"test {test} {FIXED}").stdout
            self.assertRegex(said, r"twin +valid +\d+ calls have an order")
            varying += json.loads((self.here / "results/latest/twin.json").read_text())["varying"]
        self.assertIn("openTicket /ticket/id", varying)
        self.assertNotIn("getTicket /ticket/team", varying)

    def test_a_stale_read_is_found_and_judged_again_without_a_twin(self):
        self.skip_barrier()
        said = self.run_program(f"test stale.yaml {FIXED}", 1).stdout
        self.assertRegex(said, r"INVALID: \w+Ticket.* which no order of the calls explains")
        self.assertRegex(said, r"(get|find)Tickets? \{.*\} (at|via) n\d returns 200 \{")
        self.assertNotIn('\\"', said)
        latest = self.here / "results/latest"
        self.assertRegex((latest / "counterexample.txt").read_text(), r"the run +the twin")
        shutil.rmtree(self.here / "tickets")
        self.assertIn("no order of the calls", self.run_program("analyze", 1).stdout)
        (latest / "twin.json").write_text('{"calls": 3')
        self.assertIn("twin.json is missing or damaged", self.run_program("analyze", 2).stdout)

    def test_reads_that_may_be_stale_are_checked_only_on_request(self):
        self.skip_barrier()
        self.edit("target.json", '"fail"', '"not_linearizable": ["get*", "find*"], "fail"')
        self.run_program(f"test stale.yaml {FIXED}")
        self.run_program(f"test stale.yaml {FIXED} --serializable", 1)

    def test_an_answer_that_depends_on_time_raises_no_alarm(self):
        self.edit("service.py", "import uuid\n", "import time\nimport uuid\n")
        self.edit("service.py", '        if method == "POST":\n',
                  '        if method == "POST" and time.time_ns() // 100_000 % 2:\n'
                  '            return 409, {}\n        if method == "POST":\n')
        said = self.run_program(f"test races.yaml {FIXED}", 2).stdout
        self.assertRegex(said, r"the twin has checked only \d+ of \d+ calls")

    def test_only_a_promise_puts_twins_into_a_search(self):
        def walks():
            return "".join(self.run_program(f"test {FIXED} --walk 1 --seed {seed}", (0, 2)).stdout
                           for seed in range(1, 4))
        self.assertNotRegex(walks(), r"twin +valid|had no twin")
        self.edit("target.json", '"nodes": 3,', '"nodes": 3, "promises": {"api": "linearizable"},')
        said = walks()
        self.assertRegex(said, r"twin +valid")
        self.assertIn("this run had no twin", said)

    def test_it_needs_virtual_time(self):
        said = self.run_program(f"test races.yaml {FIXED} --env local", 254).stderr
        self.assertIn("a twin needs virtual time", said)


if __name__ == "__main__":
    main()

"""Holds what reports say against the true states of the simulator's nodes, and counts the lines of
the terminal. FAULTLINE_TRUTH_RUNS sets the number of failing runs for each bug.

usage: truthful_pages_test.py [TEST] PROGRAM
"""
import json
import os
import re
import sys

from scratch_target import ScratchTarget, main

RUNS = int(os.environ.get("FAULTLINE_TRUTH_RUNS", 3))
BUGS = ["stale-read", "ack-before-commit", "count-before-sync"]
os.environ.pop("FAULTLINE_NO_MESSAGES", None)  # ctest sets it, but these tests read the messages.


def page_of(run):
    text = (run / "report.html").read_text()
    return json.loads(re.search(r'id="run">(.*?)</script>', text)[1])


def lines_of(path):
    return [json.loads(line) for line in path.read_text().splitlines()[1:]]


def leaders_around(trace, at):
    """Returns the nodes that lead at some point of that instant."""
    leading, found = set(), set()
    for line in trace:
        if line["at"] > at:
            break
        if line["at"] == at:
            found |= leading
        name = f"n{line['node'] + 1}"
        if line.get("leader"):
            leading.add(name)
        elif "leader" in line or line.get("is") == "down":
            leading.discard(name)
    return found | leading


class Pages(ScratchTarget):
    def failing_runs(self, bug, test=""):
        """Only the first failure of a series has a trace, so the others must do without one."""
        runs = []
        for first in range(1, 50 * RUNS, 2 * RUNS):
            said = self.run_program(f"test {test} --bug {bug} --no-agreement --keep-going --json "
                                    f"--seeds {first}-{first + 2 * RUNS - 1}", (0, 1, 2)).stdout
            results = map(json.loads, said.splitlines())
            runs += [self.here / one["run"] for one in results if one["verdict"] == "invalid"]
            if len(runs) >= RUNS:
                break
        self.assertGreaterEqual(len(runs), RUNS)
        return runs[:RUNS]

    def check_story(self, story, run):
        whole = lines_of(run / "trace.jsonl")
        trace = [line for line in whole if "node" in line]
        for step in story["steps"]:
            claimed = {lane for lane, state in zip(story["lanes"], step["after"]) if state["leads"]}
            claimed |= set(re.findall(r"(n\d+) \(the leader\)", step["text"]))
            if step["kind"] == "failure":
                claimed |= set(re.findall(r"n\d+", story["title"].partition("known leader")[2]))
            self.assertLessEqual(claimed, leaders_around(trace, step["at"]), step)
        if story["title"].startswith("Lost write"):
            self.assertEqual(json.loads((run / "results.json").read_text())["findings"][0]["kind"],
                             "stale-read")
            history = lines_of(run / "history.jsonl")
            [*_, data] = [op[5] for op in history if op[2:4] == ["info", "compare-nodes"]]
            self.assertEqual(len({node[3] for node in data}), 1, "some node may have the write")

    def test_titles_and_leaders_are_true_with_and_without_a_trace(self):
        cases = [(bug, "") for bug in BUGS] + [("stale-read", "isolated-leader")]
        titles = []
        for run in (run for bug, test in cases for run in self.failing_runs(bug, test)):
            with self.subTest(run=run.name):
                before = page_of(run)
                self.run_program(f"diagram {run}")
                after = page_of(run)
                self.check_story(before["story"], run)
                self.check_story(after["story"], run)
                titles.append(re.split(r",| \(", before["story"]["title"])[0])
        print({title: titles.count(title) for title in titles}, file=sys.stderr)

    def test_the_first_figure_has_the_wrong_operation_of_a_long_counterexample(self):
        self.write("tickets.py", '#!/usr/bin/env python3\n'
                   'import json, sys\nprint(\'{"initial": 0}\', flush=True)\n'
                   'for q in map(json.loads, sys.stdin):\n'
                   '    print([q["result"]] * (q["result"] == q["state"] + 1), flush=True)\n')
        self.write("ops.jsonl", "".join(
            json.dumps({"process": 0, "f": "take", "call": 2 * i, "return": 2 * i + 1,
                        "result": min(i + 1, 40)}) + "\n" for i in range(41)))
        self.run_program("check --model tickets.py --html page.html ops.jsonl", 1)
        figure = re.search(r"(?s)<svg .*?</svg>", (self.here / "page.html").read_text())[0]
        self.assertRegex(figure.split("</style>")[-1], r'class="[^"]*\bbad\b')

    def test_the_drawing_has_the_operations_just_before_the_wrong_one(self):
        self.write("sums.py", '#!/usr/bin/env python3\n'
                   'import json, sys\nprint(\'{"initial": 0}\', flush=True)\n'
                   'for q in map(json.loads, sys.stdin):\n'
                   '    total = q["state"] + q["value"]\n'
                   '    unsure = [q["state"], total] * (q["result"] == 0)\n'
                   '    print(unsure or [total] * (q["result"] == total), flush=True)\n')
        ops = [{"process": i % 3, "f": "add", "value": 50, "call": 10 * i + 1,
                "return": 10 * i + 5, "result": 7 if i == 70 else 50 * i + 50} for i in range(90)]
        ops += [{"process": 5 + i, "f": "add", "value": i + 1, "call": 30 * i + 2, "return": 2000,
                 "result": 0} for i in range(4)]  # These may have had no effect.
        self.write("ops.jsonl", "".join(json.dumps(op) + "\n" for op in ops))
        said = self.run_program("check --model sums.py ops.jsonl", 1).stdout
        self.assertIn("that began earlier or later", said)
        self.assertIn("add 50 3500", said)
        few = ops[:19] + ops[70:71] + ops[90:]
        self.write("ops.jsonl", "".join(json.dumps(op) + "\n" for op in few))
        said = self.run_program("check --model sums.py ops.jsonl", 1).stdout
        self.assertNotIn("could only be", said, "so many states would bury the answer")


class Terminal(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.variables.pop("FAULTLINE_VERBOSE", None)

    def test_a_passing_run_says_little(self):
        self.assertLessEqual(len(self.run_program("test").stdout.splitlines()), 8)
        self.assertRegex(self.run_program("test --verbose").stdout, r"linearizable +valid")

    def test_a_failure_ends_with_its_report_and_one_command(self):
        said = self.run_program("test isolated-leader --bug stale-read", 1).stdout
        self.assertRegex(said, r"read at n\d .*\n\nINVALID: .*\n  report .*\n  shrink .*\n$")
        rows = page_of(self.here / "results/latest")["space_time"]["diagram"]["rows"]
        self.assertIn("message", {row["kind"] for row in rows})

    def test_a_variable_turns_the_second_run_off(self):
        self.variables["FAULTLINE_NO_MESSAGES"] = "1"
        self.run_program("test isolated-leader --bug stale-read", 1)
        self.assertFalse((self.here / "results/latest/trace.jsonl").exists())
        self.assertIn(" diagram ", page_of(self.here / "results/latest")["space_time"]["command"])

    def test_what_was_avoided_is_always_said(self):
        for test in ("--time-limit 5", "--time-limit 5 --verbose", "--time-limit 5 --seeds 1-2",
                     "all"):
            self.assertIn("\navoided: kill\n", self.run_program(f"test {test} --avoid kill").stdout)

    def test_a_step_that_has_tested_nothing_gets_a_note(self):
        (self.here / "all-tests").mkdir()
        self.write("all-tests/idle.yaml", "steps: [drop: {message: apend}, writes: 2]")
        for test in ("all-tests/idle.yaml", "all-tests"):
            self.assertRegex(self.run_program(f"test {test}").stdout, "note: .*did nothing.*apend")

    def test_the_tutorials_stale_read_blames_no_other_node_than_the_old_leader(self):
        self.need_virtual_time()
        self.run_program("new-target mystore")
        said = self.run_program("test isolated-leader --target mystore", 1).stdout
        old = re.search(r"isolate (n\d) \(the leader\)", said)[1]
        self.assertRegex(said, rf"\nStale read( or lost write)?, (answered by {old}|seen by) ")
        self.assertIn("1 leader change seen", said)
        rows = page_of(self.here / "results/latest")["space_time"]["diagram"]["rows"]
        texts = [row["text"] for row in rows if "clients" in row["who"]]
        self.assertIn("POST /op HTTP/1.1", texts)
        self.assertNotIn("GET /status HTTP/1.1", texts)


if __name__ == "__main__":
    main()

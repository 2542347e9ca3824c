"""`check` judges a file by the checker of its workload.

The histories have the forms that Jepsen and Maelstrom write.

usage: check_workloads_test.py [TEST] PROGRAM
"""
import json
import shutil

from scratch_target import ScratchTarget, main

VALID, INVALID, UNKNOWN, REFUSED = 0, 1, 2, 254
FINAL = ", :final? true"
REWIND = ", :seek-to-beginning? true"


class History:
    """Writes EDN as Jepsen does. Each event takes a millisecond."""

    def __init__(self) -> None:
        self.lines: list[str] = []
        self.time = 0

    def event(self, process: object, kind: str, f: str, value: object, more: str = "") -> "History":
        self.time += 1_000_000
        self.lines.append(f"{{:index {len(self.lines)}, :time {self.time}, :type :{kind}, "
                          f":process {process}, :f :{f}, :value {value}{more}}}\n")
        return self

    def op(self, process: int, f: str, value: object = "nil", result: object = None,
           end: str = "ok", more: str = "") -> "History":
        self.event(process, "invoke", f, value, more)
        return self.event(process, end, f, value if result is None else result, more)

    def read(self, process: int, result: object, more: str = "") -> "History":
        return self.op(process, "read", result=result, more=more)

    def nemesis(self, *functions: str) -> "History":
        for f in functions:
            self.event(":nemesis", "info", f, "nil").event(":nemesis", "info", f, '"done"')
        return self

    def wait(self, seconds: int) -> "History":
        self.time += seconds * 1_000_000_000
        return self

    def send(self, process: int, offset: object, message: int, end: str = "ok") -> "History":
        result = f'[[:send "8" [{offset} {message}]]]' if end == "ok" else None
        return self.op(process, "send", f'[[:send "8" {message}]]', result, end)

    def poll(self, process: int, entries: str) -> "History":
        return self.op(process, "poll", "[[:poll]]", f'[[:poll {{"8" [{entries}]}}]]')


class Files(ScratchTarget):
    def expect(self, history: History, code: int, said: str = "", options: str = "") -> None:
        """The verdict is also that of the file as `convert` writes it."""
        self.write("h.edn", "".join(history.lines))
        ended = self.run_program(f"check h.edn {options}", code)
        self.assertIn(said, ended.stdout + ended.stderr)
        for converted in ("c.jsonl", "c.edn"):
            self.run_program(f"convert --force h.edn {converted}")
            self.run_program(f"check {converted} {options}", code)


class Bank(Files):
    def bank(self) -> History:
        history = History().read(0, "{0 6, 1 4}").nemesis("start")
        history.op(1, "transfer", "{:from 0, :to 1, :amount 2}", end="info")
        return history.op(2, "transfer", "{:from 1, :to 2, :amount 9}", end="fail")

    def test_all_reads_have_one_total(self) -> None:
        self.expect(self.bank().read(0, "{0 4, 1 6, 2 0}"), VALID)
        self.expect(self.bank().read(0, "{0 4, 1 4}"), INVALID, "a total of 8")
        self.expect(self.bank().read(0, "{0 10, 1 nil}"), INVALID, "no balance in account 1")
        self.expect(self.bank().read(0, "[4 6]"), VALID)

    def test_balances_may_have_cents(self) -> None:
        self.expect(self.bank().read(0, "{0 0.30000000000000004, 1 9.70M}"), VALID)
        self.expect(self.bank().read(0, "{0 0.3, 1 9.69}"), INVALID, "a total of 9.99")
        self.expect(self.bank().read(0, "{0 3.333333, 1 6.666666}"), UNKNOWN)
        self.expect(self.bank(), INVALID, "it is always 10.5", "--initial 10.50")

    def test_only_a_transfer_opens_an_account(self) -> None:
        self.expect(self.bank().read(0, "{0 6, 9 4}"), UNKNOWN, "account 9")

    def test_the_total_can_be_given(self) -> None:
        self.expect(self.bank(), UNKNOWN, "--initial TOTAL")
        self.expect(self.bank(), VALID, options="--initial 10")
        self.expect(self.bank(), INVALID, "it is always 12", "--initial 12")
        self.expect(self.bank(), REFUSED, "the total of all accounts", "--initial x")

    def test_reads_alone_are_those_of_a_bank(self) -> None:
        history = History().read(0, "{0 6, 1 4}").read(0, "{0 5, 1 5}")
        self.expect(history, VALID)
        self.expect(history, VALID, options="--model bank")

    def test_a_negative_balance_is_a_question(self) -> None:
        history = self.bank().read(0, "{0 11, 1 -1}")
        self.expect(history, UNKNOWN, "--negative-balances")
        self.expect(history, VALID, options="--negative-balances allowed")
        self.expect(history, INVALID, "-1 in account 1", "--negative-balances forbidden")
        self.expect(history.read(0, "{0 11, 1 0}"), INVALID, "a total of 11")


class Log(Files):
    def log(self) -> History:
        return History().op(5, "assign", '["8"]').send(0, 0, 10).send(1, 2, 11).send(0, 3, 12)

    def test_all_that_was_sent_is_polled_in_order(self) -> None:
        self.expect(self.log().poll(5, "[0 10] [2 11]").poll(5, "").poll(5, "[3 12]"), VALID)
        self.expect(self.log().poll(5, "[0 10]").poll(5, "[3 12]"), INVALID, "without the message")
        self.expect(self.log().poll(5, "[0 10] [2 11] [3 12] [4 10]"), INVALID, "there twice")
        self.expect(self.log().send(2, 3, 13), INVALID, "offset 3 has the message 12 and also 13")

    def test_only_a_send_that_failed_must_not_be_polled(self) -> None:
        for end, code in (("info", VALID), ("fail", INVALID)):
            self.expect(self.log().send(2, 4, 13, end).poll(5, "[0 10] [2 11] [3 12] [4 13]"), code)

    def test_a_send_need_not_return_its_offset(self) -> None:
        self.expect(History().send(0, "nil", 10).poll(1, "[7 10]"), VALID)

    def test_a_client_goes_back_only_for_a_reason(self) -> None:
        def polled() -> History:
            return self.log().poll(5, "[0 10] [2 11] [3 12]")

        for history, code in (
                (polled(), INVALID),
                (polled().op(5, "assign", '["8"]'), INVALID),
                (polled().op(5, "assign", '["8"]', more=REWIND), VALID),
                (polled().op(5, "crash", end="info"), VALID),
                (polled().op(5, "txn", "[[:poll]]", end="fail"), VALID),
                (polled().op(5, "subscribe", '["8"]').poll(5, "[3 12]"), VALID)):
            self.expect(history.poll(5, "[0 10] [2 11]"), code)

    def test_a_message_is_lost_if_clients_polled_past_it(self) -> None:
        self.expect(self.log().poll(5, "[2 11] [3 12]"), INVALID, "later messages were polled")
        blind = self.log().op(6, "poll", "[[:poll]]", end="info").poll(5, "[2 11] [3 12]")
        self.expect(blind, UNKNOWN, "nobody ever polled it")
        gone = self.log().poll(5, "[0 10] [2 11] [3 12]").op(6, "assign", '["8"]', more=REWIND)
        self.expect(gone.poll(6, "[2 11] [3 12]"), INVALID, "gone in the end")

    def test_the_last_message_is_lost_if_final_polls_lack_it(self) -> None:
        def ending(seconds: int) -> History:
            history = self.log().wait(seconds).op(5, "crash", end="info")
            history.op(6, "debug-topic-partitions", '("8")').op(6, "assign", '["8"]', more=REWIND)
            return history.poll(6, "[0 10] [2 11]").poll(6, "")

        self.expect(ending(10), INVALID, "12 was sent, but nobody ever polled it")
        self.expect(ending(2), UNKNOWN, "--settle")
        self.expect(ending(2), INVALID, options="--settle 1")

    def test_transactions(self) -> None:
        def both(first_sees: str) -> History:
            history = History()
            history.event(0, "invoke", "txn", "[[:send 1 10] [:poll]]")
            history.event(1, "invoke", "txn", "[[:send 2 20] [:poll]]")
            history.event(0, "ok", "txn", f"[[:send 1 [0 10]] [:poll {{{first_sees}}}]]")
            history.event(1, "ok", "txn", "[[:send 2 [0 20]] [:poll {1 [[0 10]]}]]")
            return history.op(2, "poll", "[[:poll]]", "[[:poll {2 [[0 20]]}]]")

        self.expect(both(""), VALID)
        self.expect(both("2 [[0 20]]"), INVALID, "2 transactions polled each other's messages")
        self.expect(both("1 [[0 10]]"), INVALID, "its own message")

    def test_a_transaction_that_was_polled_has_committed_as_a_whole(self) -> None:
        history = History().op(0, "send", '[[:send "8" 10] [:send "8" 11]]', end="info").wait(10)
        history.op(1, "assign", '["8"]', more=REWIND).poll(1, "[0 10]").poll(1, "")
        self.expect(history, INVALID, "11 was sent")

    def test_json_has_its_keys_as_texts(self) -> None:
        events = [("invoke", "send", [["send", 3, 7]]), ("ok", "send", [["send", 3, [0, 7]]]),
                  ("invoke", "poll", [["poll"]]), ("ok", "poll", [["poll", {"3": [[0, 7]]}]])]
        self.write("h.json", json.dumps([{"process": 0, "type": kind, "f": f, "value": value}
                                         for kind, f, value in events]))
        self.run_program("check h.json", VALID)


class QueuesAndSubkeys(Files):
    def test_a_queue_ends_with_a_drain(self) -> None:
        for items, end, code in (("[3 2]", "ok", VALID), ("[3]", "ok", INVALID),
                                 ("[2 3 3]", "ok", INVALID), ("nil", "info", UNKNOWN)):
            history = History().op(0, "enqueue", 1).op(0, "enqueue", 2).op(0, "enqueue", 3)
            history.op(1, "dequeue", result=1).op(1, "drain", result=items, end=end)
            self.expect(history, code, options="--workload queue")

    def test_subkeys_appear_in_their_order(self) -> None:
        for end in ("ok", "info", "fail"):
            for found, code in (('nil "7_1" "7_0"', VALID), ('nil "7_1" nil', INVALID)):
                history = History().op(0, "write", 7, end=end).op(1, "read", 7, f"[7 ({found})]")
                self.expect(history, code, options="--workload sequential")


class Answers(Files):
    def test_an_id_is_any_value(self) -> None:
        def ids(*values: str) -> History:
            history = History().op(9, "generate", end="info")
            for value in values:
                history.op(0, "generate", result=value)
            return history

        self.expect(ids('["n0" 1]', '["n1" 1]', "3"), VALID)
        self.expect(ids('["n0" 1]', "3", '["n0" 1]'), INVALID, "was given twice")

    def test_ids_need_no_invocations(self) -> None:
        for second, code in ((2, VALID), (1, INVALID)):
            history = History().event(0, "ok", "generate", 1)
            self.expect(history.event(1, "ok", "generate", second), code)

    def test_maelstrom_records_the_whole_answer_to_an_echo(self) -> None:
        for text, code in (("a", VALID), ("b", INVALID)):
            answer = f'{{:type "echo_ok", :echo "{text}", :in_reply_to 2}}'
            self.expect(History().op(0, "echo", '"a"', answer), code)


class Eventual(Files):
    def sent(self, f: str = "broadcast") -> History:
        history = History().op(0, f, 1).read(1, "[]").op(1, f, 2)
        return history.op(2, f, 3, end="info").op(3, f, 4, end="fail")

    def test_final_reads_have_all_that_was_acknowledged(self) -> None:
        self.expect(self.sent().read(0, "[2 1]", FINAL).read(1, "[1 2 3]", FINAL), VALID)
        self.expect(self.sent().read(0, "[2 1]", FINAL).read(1, "[2]", FINAL), INVALID, "1 was add")
        self.expect(self.sent().read(0, "[1 2 4]"), INVALID, "failed")
        self.expect(self.sent(), UNKNOWN)

    def test_reads_without_a_flag_are_final_some_time_after_the_last_heal(self) -> None:
        for faults, seconds, code in (((), 10, INVALID), ((), 9, UNKNOWN),
                                      (("start-partition", "stop-partition"), 10, INVALID),
                                      (("kill", "pause", "start", "resume"), 10, INVALID),
                                      (("start-partition", "pause", "resume"), 10, UNKNOWN),
                                      (("start",), 10, UNKNOWN)):
            history = self.sent("add").nemesis(*faults).wait(seconds).read(0, "#{1}")
            self.expect(history, code, options="--consistency eventual")
            self.expect(history, INVALID, options="--consistency eventual --settle 8")

    def test_replicas_may_agree_early(self) -> None:
        self.expect(self.sent().read(0, "[1]").read(0, "[1 2]"), VALID)

    def test_a_read_before_the_last_write_is_not_final(self) -> None:
        history = History().op(0, "broadcast", 1).read(1, "[1]", FINAL).op(0, "broadcast", 2)
        self.expect(history, UNKNOWN)

    def test_elements_may_be_texts(self) -> None:
        for elements, code in (('["b" "a"]', VALID), ('["b"]', INVALID)):
            history = History().op(0, "add", '"a"').op(0, "add", '"b"')
            self.expect(history.op(1, "final-read", result=elements), code,
                        options="--workload g-set")

    def test_counters_come_to_the_sum(self) -> None:
        for total, code in ((3, VALID), (7, VALID), (5, INVALID)):
            history = History().op(0, "add", 5).read(1, 0).op(0, "add", -2)
            history.op(2, "add", 4, end="info").op(3, "add", 2, end="fail").read(1, total, FINAL)
            self.expect(history, code, options="--consistency eventual")

    def test_each_key_has_its_own_counter(self) -> None:
        history = History().op(0, "add", "[1 5]").op(0, "add", "[2 7]")
        history.op(0, "read", "[1 nil]", "[1 5]", more=FINAL)
        self.expect(history.op(0, "read", "[2 nil]", "[2 7]", more=FINAL), VALID,
                    options="--workload pn-counter")

    def test_final_reads_suggest_that_stale_ones_are_allowed(self) -> None:
        history = self.sent("add").read(0, "[1 2]", FINAL)
        self.expect(history, UNKNOWN, "--consistency eventual")
        self.expect(history, INVALID, options="--model set")
        self.expect(self.sent("add").read(0, "[1 2]"), INVALID)

    def test_options_that_do_not_apply_are_refused(self) -> None:
        history = self.sent("add").read(0, "[1 2]")
        for options in ("--settle 1", "--negative-balances allowed", "--workload nosuch",
                        "--workload g-set --model set", "--workload g-set --initial 1",
                        "--workload g-set --evidence e.jsonl"):
            self.expect(history, REFUSED, options.split()[-2], options)


class Runs(ScratchTarget):
    def copy_of(self, options: str, code: int) -> None:
        self.run_program(f"test --time-limit 4 --seed 1 {options}", code)
        shutil.copy(self.here / "results/latest/history.jsonl", self.here / "copy.jsonl")

    def test_a_copy_gets_the_verdict_of_its_run(self) -> None:
        for workload in ("bank", "unique-ids", "set-full", "counter", "queue", "fenced-lock",
                         "monotonic", "sequential", "long-fork", "append", "watch"):
            with self.subTest(workload):
                self.copy_of(f"--workload {workload}", VALID)
                self.run_program("check copy.jsonl", VALID)

    def test_workloads_that_disagree_are_a_question(self) -> None:
        self.copy_of("--workload no-lost-writes", INVALID)
        self.assertIn("--workload no-lost-writes", self.run_program("check copy.jsonl", 2).stdout)
        self.run_program("check copy.jsonl --workload no-lost-writes", INVALID)
        self.run_program("check results/latest/history.jsonl", INVALID)
        self.copy_of("--workload eventual", VALID)
        self.run_program("check copy.jsonl --workload eventual", VALID)
        self.run_program("check results/latest/history.jsonl", VALID)

    def test_a_queue_may_have_been_allowed_to_deliver_twice(self) -> None:
        history = History().op(0, "enqueue", 1).op(1, "dequeue", result=1)
        history.op(2, "dequeue", result=1).nemesis("healed", "finished")
        self.write("h.edn", "".join(history.lines))
        self.assertIn("not with --workload at-least-once-queue",
                      self.run_program("check h.edn", UNKNOWN).stdout)

    def test_a_run_in_which_a_node_died_is_not_called_valid(self) -> None:
        self.copy_of("--workload unique-ids", VALID)
        lines = (self.here / "copy.jsonl").read_text().splitlines(keepends=True)
        lines[1:1] = [f'[0,"nemesis","{kind}","died",null,["n1","exited with status 1"]]\n'
                      for kind in ("invoke", "info")]
        self.write("copy.jsonl", "".join(lines))
        self.assertIn("analyze", self.run_program("check copy.jsonl", UNKNOWN).stdout)

    def test_the_evidence_of_a_workload_holds(self) -> None:
        for workload in ("set-full", "counter", "rw-register", "wr"):
            self.copy_of(f"--workload {workload}", VALID)
            self.run_program(f"check copy.jsonl --workload {workload} --evidence e.jsonl")
            self.run_program("verify e.jsonl")

    def test_drains_keep_their_turns_beside_an_invalid_key(self) -> None:
        history = History()
        for event in ("4 invoke drain nil", "0 invoke enqueue 1", "0 ok enqueue 1",
                      "1 invoke enqueue 3", "2 invoke drain nil", "3 invoke enqueue 2",
                      "1 info enqueue 3", "2 ok drain [1]",
                      "5 invoke drain nil", "3 info enqueue 2", "4 ok drain [1,2]",
                      "5 ok drain [1,2]", "6 invoke drain nil", "6 ok drain [2]"):
            history.event(*event.split(), more=", :key 0")
        history.op(9, "dequeue", result=7, more=", :key 1")
        self.write("q.edn", "".join(history.lines))
        self.run_program("check q.edn --model at-least-once-queue --evidence e.jsonl", INVALID)
        self.run_program("verify e.jsonl")


if __name__ == "__main__":
    main()

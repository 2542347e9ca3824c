"""One case for each step, field and fault of scenarios, and for each option of faults."""
from case import (EVERYWHERE, LOGS, PACKETS, PROGRAMS, STOPS, VIRTUAL, VIRTUAL_TIME, Case, Either,
                  awaits, ends_with, look, looks, portable, step, wait, write)
from message_cases import MESSAGE_CASES


def order_and_clients():
    def ends_after_write(run):
        """The operation of the paused node is still open when the next write begins."""
        ops = [op for op in run.history if op.process != "nemesis"]
        last = next(i for i, op in enumerate(ops) if op.type == "invoke" and op.value == 99)
        return 2 * sum(op.type == "invoke" for op in ops[:last]) > last

    two = [write(1), write(2)]
    paused = {"before": [step("pause", nodes="c")], "after": [write(99)]}
    return [
        Case({"steps": two}, lambda run: run.written() == [1, 2]),
        Case(step("repeat", [write(1)], times=3), lambda run: run.written() == [1, 1, 1], "times"),
        Case({"beside": [[wait("1s"), write(1)], write(2)]},
             lambda run: [op.value for op in run.calls("write")] == [2, 1]),
        Case({"one-of": two}, lambda run: run.written() in ([1], [2])),
        Case(step("name", x="c"), lambda run: run.lives() == [1, 1, 2],
             before=[step("name", x="b")], after=[step("restart", nodes="x"), write(1)]),
        Case(write(7, key=3, via="c"),
             lambda run: [(op.value, op.key, run.asked(op)) for op in run.calls("write")]
             == [(7, 3, "c")], "value key via"),
        ends_with(1, write(7, expect="fail"), "expect"),
        ends_with(1, write(7, returns=8), "returns"),
        Case(step("read", key=3, via="c"),
             lambda run: [(op.key, run.asked(op)) for op in run.calls("read")] == [(3, "c")],
             "key via"),
        ends_with(1, step("read", expect="fail"), "expect"),
        ends_with(1, step("read", returns=8), "returns", before=[write(7)]),
        Case(step("writes", count=5, via="c"),
             lambda run: [run.asked(op) for op in run.calls("write", "ok")] == ["c"] * 5,
             "count via"),
        ends_with(1, step("writes", count=1, expect="fail"), "expect"),
        *(ends_with(2, step("writes", count=1, via="a", within="50ms", **more), "within",
                    before=[step("pause", nodes="a")],
                    beside=[wait("120ms"), step("resume")]) for more in ({}, {"expect": "ok"})),
        Case(step("read", key=3, via="c", wait="off"), ends_after_write, "wait", **paused),
        Case(step("writes", count=1, via="c", wait="off"), ends_after_write, "wait", **paused),
        Case(step("compare"), lambda run: any(op.f == "compare-nodes" for op in run.main),
             before=[write(1)], works=VIRTUAL_TIME, observable={"sim"}),
        Case(step("load"), lambda run: run.written() != [], after=[wait("1s"), step("read")]),
        Case(step("load", state="off"), lambda run: len(run.calls("write")) < 3, "state",
             before=[step("load")], after=[wait("1s"), write(1)]),
        ends_with(1, step("expect", that="elections <= 2"), "that",
                  before=[step("hand-over", nodes=name) for name in "bca"]),
    ]


def waits():
    hand_over, never = [step("hand-over", nodes="b")], {"log": "never said", "within": "1s"}
    return [
        awaits({"time": "1s"}, []),
        awaits({"leader": "b"}, hand_over),
        awaits({"new_leader": None}, hand_over, needs="new-leader"),
        awaits({"ready": "b"}, [step("start")], [step("kill", nodes="b")]),
        awaits({"caught_up": "b"}, [step("heal")], [step("isolate", nodes="b")], "caught-up"),
        Case(step("await", log="starts with", nodes="c"), lambda run: run.waited(), "log nodes",
             before=[write(8), step("restart", nodes="b")], after=[write(9)],
             beside=[wait("1s"), step("restart", nodes="c")], works=LOGS),
        Case(step("await", snapshot="a"), lambda run: len(run.written()) >= 4, "snapshot",
             after=[step("read")], works=LOGS),
        Case(step("expect", never="starts with"), lambda run: run.code == 1, "never", code=1,
             after=[step("restart", nodes="b"), step("await", ready="b")], works=LOGS),
        Case(step("expect", never="starts with", nodes="c"),
             lambda run: run.code == 0 and run.calls("forbid-line") != [], "nodes",
             after=[step("restart", nodes="b"), step("await", ready="b")], works=LOGS),
        Case(step("await", writes=4), lambda run: len(run.written()) == 4, "writes"),
        Case(step("await", ready="b", within="1s"), lambda run: run.code == 2, "within",
             before=[step("kill", nodes="b")], beside=[wait("2s"), step("start")], code=2),
        ends_with(1, step("await", **never, expect="ok"), "expect", works=LOGS),
        Case(step("await", **never, expect="any"), lambda run: run.waited(), "expect",
             before=[write(8)], after=[write(9)], works=LOGS),
    ]


def processes():
    def down(verb, lives, **more):
        return looks(step(verb, nodes="b"), lambda run: (run.up(), run.lives()) == ("ac", lives),
                     "nodes", **more)

    def undoes(verb, fault, **more):
        return Case(step(verb, nodes="b"), lambda run: run.up() == "ab", "nodes",
                    before=[fault("b"), fault("c")], after=settle_and_look(), **more)

    def settle_and_look():
        return [step("await", ready="b", within="20s", expect="any"), *look()]

    def strike(name):
        return {"beside": [step("strike", at="send", nodes=name, fault="kill-before"),
                           [wait("100ms"), *look(1)]]}

    return [
        down("kill", [1, 2, 1]),
        down("pause", [1, 1, 1]),
        looks(step("stop", nodes="b"),
              lambda run: run.up() == "ac" and run.events("b", "shuts down") != [], "nodes",
              works=STOPS),
        Case(step("restart", nodes="b"), lambda run: (run.up(), run.lives()) == ("abc", [1, 2, 1]),
             "nodes", after=settle_and_look()),
        undoes("start", lambda name: step("kill", nodes=name)),
        undoes("resume", lambda name: step("pause", nodes=name)),
        undoes("heal", lambda name: step("pause", nodes=name)),
        undoes("recover", strike, works=VIRTUAL_TIME),
        looks(step("nemesis", function="kill", value="b"), lambda run: run.up() == "ac",
              "function value"),
        Case(step("nemesis", any="pause"), lambda run: run.calls("pause") != [], "any",
             after=[step("heal"), write(1)]),
        Case(step("nemesis", kind="pause"), lambda run: run.calls("pause") != [], "kind",
             after=[step("heal"), write(1)]),
        Case(step("strike", aim="message", nodes="a", fault="pause-after"),
             lambda run: [op.value[0] for op in run.calls("strike", "info")] == ["pause-after"],
             "aim", before=[step("load")], after=[step("heal"), write(1)], works=VIRTUAL_TIME),
        Case(step("nemesis", function="kill", value="b", expect="any"),
             lambda run: run.written() == [1] and run.calls("kill")[1:] != [], "expect",
             before=[step("kill", nodes="b")], after=[write(1)]),
    ]


def network():
    def leaves(links, tested, needs, **more):
        """A simulated follower sends only answers, so the links to the leader may be silent."""
        def check(run):
            seen, wanted = set(run.links().split()), set(links.split())
            if run.is_simulated:
                return seen <= wanted and seen >= wanted & {"ab", "ac"}
            return seen == wanted
        return looks(tested, check, needs, **more)

    cut = [step("cut", from_="all")]
    loss = {"fault": "loss 100%"}
    return [
        leaves("ac ca", step("isolate", nodes="b"), "nodes"),
        leaves("ac ca", step("partition", between=[["a", "c"]]), "between"),
        leaves("ac ca", step("cut", between=["a", "b"]), "between"),
        leaves("ac ba ca", step("cut", from_="a", to="b"), "to"),
        leaves("ab ac ca", step("cut", from_="b", to="a"), "from"),
        leaves("ac ca", step("connect", between=["a", "c"]), "between", before=cut),
        leaves("ab", step("connect", from_="a", to="b"), "to", before=cut),
        leaves("ba", step("connect", from_="b", to="a"), "from", before=cut),
        looks(step("cut", from_="clients", to="b"), lambda run: run.answered() == "ac"),
        leaves("ac ca", step("packet", **loss, between=["a", "b"]), "fault between", works=PACKETS),
        leaves("ac ba ca", step("packet", **loss, from_="a", to="b"), "to", works=PACKETS),
        leaves("ab ac ca", step("packet", **loss, from_="b", to="a"), "from", works=PACKETS),
        leaves("ab ba ca", step("heal", nodes="b"), "nodes", works=PACKETS,
               before=[step("packet", **loss, from_="a")]),
        leaves("ac ca", step("lag", nodes="b"), "nodes", works=PROGRAMS),
    ]


def packets():
    def packet(fault, check, observable=EVERYWHERE):
        return Case(step("packet", fault=fault, from_="a", to="b"), check, works=PACKETS,
                    after=[*look(), wait("1s")], observable=observable)

    def places(run):
        return [arrival.place for arrival in run.arrivals("ab")]

    def is_disordered(run):
        latencies = run.latencies("ab")
        return places(run) != sorted(places(run)) and max(latencies) > min(latencies) + 0.05

    def is_incomplete(run):
        return 0 < len(places(run)) < 0.85 * len(run.arrivals("ac")) or (
            not run.is_simulated and run.events("b", "garbage") != [])

    return [
        packet("delay 100ms", lambda run: min(run.latencies("ab")) >= 0.099),
        packet("delay 200ms +-200ms, not FIFO", is_disordered),
        packet("delay 120ms, reorder 50%", is_disordered),
        packet("hold 1200ms", lambda run: max(run.latencies("ab")) >= 0.1),
        packet("loss 50%", is_incomplete),
        packet("corrupt 50%", is_incomplete),
        packet("duplicate 100%", lambda run: len(places(run)) > 1.5 * len(set(places(run)))),
        packet("rate 20kB/s", lambda run: max(run.latencies("ab")) >= 0.02, PROGRAMS),
    ]


def clocks_and_disks():
    def on_b(verb, fault, check, needs="nodes fault", **more):
        more.setdefault("after", look())
        return Case(step(verb, nodes="b", fault=fault), check, needs, works=VIRTUAL, **more)

    def elapsed(run, name):
        return run.looked(name, 1)["clock"] - run.looked(name, 0)["clock"]

    def has_trouble(trouble):
        return lambda run: (trouble in run.looked("b")["troubles"]
                            and not run.looked("c")["troubles"])

    def is_slow(run):
        return run.looked("b")["took"] > 0.2 + run.looked("c")["took"]

    def is_damaged(run):
        return [event["is_intact"] for event in run.events("b", "starts with")] == [True, False]

    troubles = {"read-errors": "read 5", "write-errors": "write 5", "sync-errors": "sync 5",
                "full": "create 28"}
    slowly = [*look(), wait("20s")]
    return [
        on_b("clock", "+30000ms",
             lambda run: round(run.looked("b")["wall"] - run.looked("c")["wall"]) == 30),
        on_b("clock", 500, lambda run: 0.4 < elapsed(run, "b") / elapsed(run, "c") < 0.6,
             after=look(0) + look(1), observable=PROGRAMS),
        Case(step("clock", nodes="a", fault=2000), works={"sim"}, observable={"sim"},
             before=look(0), after=look(1),
             check=lambda run: len(run.arrivals("ab", 1)) > 1.4 * len(run.arrivals("ab", 0))),
        *(on_b("disk", fault, has_trouble(trouble)) for fault, trouble in troubles.items()),
        on_b("disk", "slow", is_slow, after=slowly),
        on_b("slow-disk", 500, is_slow, after=slowly),
        *(on_b("disk-corruption", fault, is_damaged) for fault in ("flipped-bits", "old-blocks")),
        *(on_b("file-damage", fault, is_damaged)
          for fault in ("truncated", "flipped-bit", "misplaced-block")),
        looks(step("wipe", nodes="b"),
              lambda run: [event["is_new"] for event in run.events("b", "starts with")]
              == [True, True], "nodes", works=VIRTUAL),
    ]


def points(verb):
    """The first look makes b reach the point, and the second one shows what became of b."""
    def case(check, needs="", at=Either("sync", "rename mark.new"), works=VIRTUAL_TIME, **fields):
        tested, reach = step(verb, at=at, nodes="b", **fields), [*look(2, "c"), *look(0), write(5)]
        after = [wait("2s"), *look(1)]
        # The simulated Raft has no fixed number of messages, so one fewer cannot be told.
        observable = PROGRAMS if fields["fault"] == "reset" else EVERYWHERE
        if verb == "trap":
            return Case(tested, check, needs, before=look(900), after=reach + look(901) + after,
                        works=works, observable=observable)
        return Case(tested, check, needs, before=look(900), after=after, works=works,
                    observable=observable, beside=[wait("100ms"), *reach, *look(901)])

    def is_killed(run):
        return (run.up(1), run.lives()) == ("ac", [1, 2, 1])

    def loses_power(run):
        return is_killed(run) and (run.is_simulated or run.lost_writes("b"))

    def is_paused(run):
        return (run.up(1), run.lives()) == ("ac", [1, 1, 1])

    def has_trouble(trouble):
        return lambda run: trouble in run.looked("b")["troubles"]

    def places(run):
        return [arrival.place for arrival in run.arrivals("ba") + run.arrivals("bc")]

    def took(run, look):
        return run.looked("b", look)["took"]

    nowhere = step(verb, at="unlink nothing", expect="any")
    return [
        case(is_killed, "at nodes", fault="kill-before"),
        case(is_killed, fault="kill-after"),
        case(loses_power, "fault", fault="power-before"),
        case(loses_power, fault="power-after"),
        *(case(is_paused, fault=f"pause-{when}") for when in ("before", "after")),
        *(case(lambda run: run.links(1) == "ac ca" and "b" in run.up(1), fault=f"isolate-{when}")
          for when in ("before", "after")),
        case(has_trouble("mark 5"), works=VIRTUAL, fault="eio"),
        case(has_trouble("mark 28"), works=VIRTUAL, fault="enospc"),
        case(has_trouble("short write"), at="write scratch", works=VIRTUAL, fault="short-write"),
        case(lambda run: places(run).count(0) == 1,
             at="send node", works=VIRTUAL, fault="reset"),
        case(lambda run: took(run, 0) < 0.1 and 0.3 <= took(run, 901) < 0.4, "count delay",
             works=VIRTUAL, fault="delay", count=2, delay="300ms"),
        Case(nowhere, lambda run: run.code == 0 and run.history[-1].time > 5e9, "expect",
             before=[write(1)], works=VIRTUAL_TIME),
    ]


def traps():
    kill = {"at": "send", "nodes": "b", "fault": "kill-before"}
    return [
        Case(step("trap", [step("heal"), write(2)], **kill), lambda run: run.written() == [2],
             after=[*look(), write(1)], works=VIRTUAL_TIME),
        Case(step("trap", **kill), lambda run: run.lives() == [1, 2, 1] and run.up(1) == "abc",
             after=[*look(), step("await", ready="b"), *look(1)], works=VIRTUAL_TIME),
        Case(step("trap", **kill, afterwards="any"),
             lambda run: run.lives() == [1, 2, 1] and run.code == 0, "afterwards",
             after=[*look(), step("read", returns=5)], works=VIRTUAL_TIME),
    ]


def actions():
    def command(tested, kind, arguments, needs):
        return Case(tested, lambda run: run.commands(kind) == arguments, needs, after=[write(1)],
                    works=PROGRAMS)

    def may_fail(verb, works=PROGRAMS, before=(), **fields):
        """The command fails, since it cannot reach the dead nodes."""
        def check(run):
            has_failed = any(op.error for op in run.main if op.process == "nemesis")
            return has_failed and run.calls("write") != []
        return Case(step(verb, **fields, expect="any"), check, "expect", works=works,
                    before=[*before, step("kill", nodes=["b", "c"])], after=[write(1, via="a")],
                    file={"time-limit": 5}, is_portable=verb != "fault")

    def goes_on(verb, kind, before=()):
        def check(run):
            order = [event.get("value", kind) for event in run.events("a", kind, "write")]
            has_begun = any(op.f.startswith("begin-") for op in run.main)
            return has_begun and order[1:4] == [77, 9, kind]
        return Case(step(verb, nodes="c", wait="off"), check, "wait", works=PROGRAMS,
                    observable=PROGRAMS,
                    before=[*before, write(77)], after=[write(9), wait("1s")])

    def through_follower(verb, before=()):
        """A simulated follower refuses a change."""
        def check(run):
            return any(op.error for op in run.main if op.f == "change-members")
        return Case(step(verb, nodes="c", via="b", expect="any"), check, "via", works={"sim"},
                    observable={"sim"}, before=list(before), after=[write(1)])

    def has_moved_to_c(run):
        """Who leads is only sampled, so a busy machine may not record the first leader."""
        return run.leaders() == "ac" if run.is_simulated else run.leaders().endswith("c")

    removal = [step("remove-member", nodes="c")]
    demotion = [step("kill", nodes="b"), write(1, via="a", expect="fail")]
    return [
        Case(step("hand-over", nodes="c"), has_moved_to_c, "nodes", after=[wait("1s"), write(1)]),
        Case(removal[0], lambda run: "ab" in run.links() and "ac" not in run.links(), "nodes",
             after=look(), observable=PROGRAMS),
        Case(removal[0], lambda run: run.code == 0, after=demotion, works={"sim"},
             observable={"sim"}),
        Case(step("add-member", nodes="c"), lambda run: run.code == 0, before=removal,
             after=[step("kill", nodes="b"), write(1)], works={"sim"}, observable={"sim"}),
        looks(step("add-member", nodes="c"), lambda run: "ac" in run.links(), "nodes",
              before=removal, observable=PROGRAMS),
        Case(step("demote", nodes="c"), lambda run: run.code == 0, "nodes",
             after=demotion, works={"sim"}),
        Case(step("demote", nodes="c", wait="off"),
             lambda run: run.code == 0 and run.time_of_write(9) - run.time_of_write(8) < 0.015,
             "wait", before=[write(8)], after=[write(9), wait("1s"), *demotion], works={"sim"}),
        command(step("compact", keep=7), "compact", ["7"], "keep"),
        command(step("defragment", nodes="c"), "defragment", ["n3"], "nodes"),
        command(step("fault", name="nudge", nodes="c"), "nudge", ["n3"], "name nodes"),
        command(step("maintain", nodes="c"), "nudge", ["n3"], "nodes"),
        *(may_fail(verb, nodes="c") for verb in ("hand-over", "remove-member")),
        may_fail("add-member", before=removal, nodes="c"),
        may_fail("demote", {"sim"}, nodes="c"),
        *map(through_follower, ("hand-over", "remove-member", "demote")),
        through_follower("add-member", removal),
        may_fail("compact"),
        *(may_fail(verb, nodes="a") for verb in ("defragment", "maintain")),
        may_fail("fault", name="nudge", nodes="a"),
        *portable(goes_on("hand-over", "lead"), goes_on("remove-member", "remove"),
                  goes_on("add-member", "add", removal)),
        goes_on("defragment", "defragment"),
    ]


def options():
    def option(check, works=VIRTUAL_TIME, file=None, steps=(), observable=EVERYWHERE, **options):
        options = {name.replace("_", "-"): value for name, value in options.items()}
        return Case({}, check, options=options, after=list(steps), works=works, file=file or {},
                    observable=observable)

    def loses(run):
        return run.lost_writes()

    restarts = [step("repeat", [look()[0], step("restart", nodes="all"), step("await", ready=None)],
                     times=3)]
    trap = step("trap", at="send", fault="delay", delay="1ms")
    power = {"needs": ["power-failures"]}
    outage = [*look(900), step("cut", from_="a", to="b"), *look(901), wait("7s"), step("heal"),
              wait("8s")]
    return [
        # The simulated Raft syncs at once. bugs_test.cpp shows that it loses writes otherwise.
        option(loses, steps=restarts, observable=PROGRAMS, **power),
        *(option(loses, VIRTUAL, None, [*first, *restarts], PROGRAMS, power_failure=kind)
          for kind in ("last", "torn", "any", "posix") for first in ([], [trap])),
        option(lambda run: not loses(run), VIRTUAL, power, restarts, power_failure="none"),
        option(lambda run: not loses(run), VIRTUAL, power, restarts, gentle_kills=True),
        option(lambda run: max(run.latencies("ab")) > 0.01, steps=look(), latency=0.02),
        option(lambda run: run.events("b", "stream")[1]["latency"] > 10, VIRTUAL, steps=outage,
               observable=VIRTUAL, resend_interval=0),
        option(lambda run: not run.links(0) and run.links(1),
               steps=[wait("3s"), *look(0), wait("3s"), *look(1)], lose="3:all:all"),
        option(lambda run: not run.events("b", "starts with")[0]["is_new"], VIRTUAL, steps=look(),
               first_strike="kill-after n2 1 create store starting"),
    ]


CASES = [*portable(*order_and_clients()), *waits(), *processes(), *network(), *packets(),
         *clocks_and_disks(), *points("strike"), *points("trap"), *traps(), *actions(), *options(),
         *MESSAGE_CASES]

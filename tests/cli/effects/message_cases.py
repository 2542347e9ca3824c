"""The cases of the steps that hold, drop or wait for messages, and of those that steer elections.
The probe has no protocol, so only the simulator shows what depends on the kind of a message."""
from case import VIRTUAL_TIME, Case, look, step, wait, write

SIMULATED = {"works": {"sim"}, "observable": {"sim"}}
VOTES = ["pre-vote", "vote"]
RARE_FIELDS = {"term": 100, "index": 1000, "answer": "no"}  # A calm cluster sends no such message.


def prompt_links(run):
    return {link for link in run.links().split() if min(run.latencies(link)) < 0.5}


def leaves(links, tested, needs, before=()):
    """A simulated follower sends only answers, so the links to the leader may be silent."""
    def check(run):
        seen, wanted = prompt_links(run), set(links.split())
        if run.is_simulated:
            return seen <= wanted and seen >= wanted & {"ab", "ac"}
        return seen == wanted
    return Case(tested, check, needs, before=list(before), after=[*look(), wait("1s")],
                works=VIRTUAL_TIME)


def stops_only_elections(tested, before=()):
    failover = [step("kill", nodes="a"), step("await", new_leader=None, within="3s", expect="ok")]
    return Case(tested, lambda run: run.written() == [1] and run.code == 1, "message", code=1,
                before=list(before), after=[write(1), *failover], **SIMULATED)


def rules(verb):
    return [
        leaves("ac ca", step(verb, between=["a", "b"]), "between"),
        leaves("ac ba ca", step(verb, from_="a", to="b"), "to"),
        leaves("ab ac ca", step(verb, from_="b", to="a"), "from"),
        stops_only_elections(step(verb, message=VOTES)),
        *(Case(step(verb, **{name: value}),
               lambda run: run.written() == [1] and run.calls("start-messages") != [], name,
               after=[write(1, via="a")], **SIMULATED) for name, value in RARE_FIELDS.items()),
        Case(step(verb, from_="a", to="b", count=1),
             lambda run: "ab" in prompt_links(run) and run.calls("start-messages") != [], "count",
             after=[*look(), wait("1s")], works=VIRTUAL_TIME),
    ]


def allowances():
    everything = [step("drop")]
    replication = ["append", "append-reply", "heartbeat", "heartbeat-reply"]
    return [
        leaves("ac ca", step("allow", between=["a", "c"]), "between", everything),
        leaves("ab", step("allow", from_="a", to="b"), "to", everything),
        leaves("ba", step("allow", from_="b", to="a"), "from", everything),
        stops_only_elections(step("allow", message=replication), everything),
        *(Case(step("allow", **{name: value}),
               lambda run: run.written() == [] and len(run.calls("start-messages")) == 2, name,
               before=everything, after=[write(1, via="a")], code=None, **SIMULATED)
          for name, value in RARE_FIELDS.items()),
        leaves("ab ba ca", step("heal", nodes="b"), "nodes", [step("drop", from_="a")]),
    ]


def waits():
    def awaits(needs, before, cause, **fields):
        """A wait sees only what comes after the latest fault, here a rule that fits nothing."""
        return Case(step("await", **fields), lambda run: run.waited(), needs, after=[write(9)],
                    before=[*before, write(8), step("drop", message="nothing")],
                    beside=[wait("1s"), *cause], **SIMULATED)

    alone, heal = [step("isolate", nodes="b"), wait("100ms")], [step("heal")]
    return [
        awaits("message", [], [step("restart", nodes="a")], message=VOTES),
        awaits("from", alone, heal, message=None, from_="b"),
        awaits("to", alone, heal, message=None, to="b"),
        awaits("count", [], [], message=None, count=500, within="60s"),
        awaits("term", [], [step("restart", nodes="a")], message=None, term="newer"),
        awaits("index", [], [step("writes", count=20)], message=None, index=15),
        awaits("answer", [], [step("stand", nodes="b", until="pre-vote")], message=None,
               answer="no"),
        Case(step("await", message="entries", since="now"), lambda run: run.waited(), "since",
             before=[write(8)], after=[write(9)], beside=[wait("1s"), write(7)], **SIMULATED),
    ]


def elections(verb):
    alone = [step("isolate", nodes="b")]
    return [
        Case(step(verb, nodes="b", within="1s"), lambda run: run.code == 2, "within", code=2,
             before=alone, beside=[wait("2s"), step("heal")], **SIMULATED),
        Case(step(verb, nodes="b", within="1s", expect="any"), lambda run: run.waited(), "expect",
             before=[*alone, write(8)], after=[write(9)], **SIMULATED),
    ]


MESSAGE_CASES = [
    *rules("hold"), *rules("drop"), *allowances(), *waits(), *elections("stand"),
    *elections("elect"),
    Case(step("stand", nodes="b"), lambda run: run.code == 0, "nodes",
         before=[step("drop", message="nothing")],
         after=[step("await", message=VOTES, from_="b", within="10ms", expect="ok")], **SIMULATED),
    Case(step("stand", nodes="b", until="vote"), lambda run: run.code == 0, "until",
         before=[step("drop", message="nothing"), wait("1s")],
         after=[step("await", leader="b", within="200ms", expect="ok")], **SIMULATED),
    Case(step("elect", nodes="c"), lambda run: run.leaders() == "ac", "nodes",
         before=[wait("1s")], after=[wait("1s"), write(1)], **SIMULATED),
]

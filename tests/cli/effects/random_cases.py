"""One case for each nemesis, and for each option that shapes random faults. The steps in cases.py
show what the operations of a nemesis do, so most of these only ask which ones were carried out."""
from dataclasses import replace

from case import EVERYWHERE, PACKETS, PROGRAMS, STOPS, VIRTUAL, VIRTUAL_TIME, Case, Either

PLAIN = {"nemesis": "none", "nodes": 3, "time-limit": 4, "nemesis-interval": 0.3, "rate": 30}


def done(run, *functions):
    return [op for op in run.main if op.process == "nemesis" and op.type == "info"
            and op.f in functions and not op.error]


def case(check, works, given=None, **options):
    options = {name.replace("_", "-"): value for name, value in options.items()}
    return Case({}, check, works=works, options=options, file=PLAIN | (given or {}), is_random=True)


def injects(name, works, *functions, code=0):
    return replace(case(lambda run: done(run, *functions), works, nemesis=name), code=code)


def nemeses():
    return [
        injects("partition", EVERYWHERE, "start-partition"),
        case(lambda run: any(op.error for op in run.main if op.process != "nemesis"), EVERYWHERE,
             nemesis="partition-clients"),
        injects("packet", PACKETS, "start-packet"),
        case(lambda run: max(run.lives()) > 1, EVERYWHERE, nemesis="kill"),
        injects("stop", STOPS, "shut-down"),
        injects("pause", EVERYWHERE, "pause"),
        injects("point", VIRTUAL_TIME, "strike"),
        injects("stall", PACKETS, "stall"),
        injects("lag", PROGRAMS, "lag"),
        injects("clock", VIRTUAL_TIME, "skew-clock"),
        injects("disk", VIRTUAL, "fail-disk"),
        injects("slow-disk", VIRTUAL, "slow-disk"),
        injects("disk-corruption", VIRTUAL, "start-corruption", code=None),
        injects("file-damage", VIRTUAL, "file-damage", code=None),
        injects("wipe", VIRTUAL, "wipe", code=None),
        injects("interrupt", VIRTUAL, "start-interrupt"),
        injects("hold", VIRTUAL, "start-holds"),
        injects("compaction", PROGRAMS, "compact"),
        injects("defragmentation", PROGRAMS, "defragment"),
        injects("membership", EVERYWHERE, "change-members", "begin-change", "cut-and-change"),
    ]


def shapes():
    def differs(works, given, **options):
        """The option changes what happens in a run that otherwise repeats exactly."""
        return case(lambda run: run.history != run.without_options().history, works, given,
                    **options)

    partitions = {"nemesis": "partition"}
    return [
        case(lambda run: done(run, "pause"), EVERYWHERE,
             {"nemesis": "pause", "nemesis-interval": 100}, nemesis_interval=0.3),
        differs(VIRTUAL, {"nemesis": "partition,pause"}, sequences=100),
        differs(VIRTUAL_TIME, partitions, walk=3),
        differs(VIRTUAL_TIME, partitions, branches="1:2:99"),
        differs(VIRTUAL_TIME, partitions, reseed="1:99"),
        differs(VIRTUAL, partitions, start_seed=99),
        differs(VIRTUAL, {"nemesis": "hold"}, switches=100),
        differs(VIRTUAL_TIME, {"nemesis": "point"}, avoid="point:kill,point:power,point:delay"),
        # These are the ids of points at which a node sends an answer.
        differs(VIRTUAL_TIME, {"nemesis": "point"},
                prefer=Either("25274f:pause-after", "5ee86b:pause-after")),
    ]


RANDOM_CASES = [*nemeses(), *shapes()]

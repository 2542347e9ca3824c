"""Defines a case of the test of effects, and the helpers that write its steps."""
from collections import namedtuple
from dataclasses import dataclass, field, replace

from observed import LOOK_MS

EVERYWHERE = {"sim", "virtual", "local", "ssh", "containers"}
PROGRAMS = EVERYWHERE - {"sim"}
VIRTUAL_TIME = {"sim", "virtual"}
PACKETS = {"sim", "virtual", "local"}  # Elsewhere the kernel may lack netem.
LOGS = {"sim", "virtual", "local"}  # Elsewhere a scenario need not be able to follow the logs.
STOPS = {"virtual", "local"}
VIRTUAL = {"virtual"}
# The simulated Raft gets the first value, and the probe gets the second.
Either = namedtuple("Either", "simulated probed")


@dataclass
class Case:
    """`check` takes the run, and must hold. It must not hold without the step or the options, nor
    without any one of the fields in `needs`. The program may refuse the case outside of `works`."""

    step: dict
    check: object
    needs: str = ""
    before: list = field(default_factory=list)
    after: list = field(default_factory=list)
    beside: list = field(default_factory=list)  # These run at the same time as `step` and `after`.
    works: set = field(default_factory=lambda: EVERYWHERE)
    code: int | None = 0  # With None, the fault may do harm that the nodes do not survive.
    options: dict = field(default_factory=dict)  # They are under test if there is no step.
    file: dict = field(default_factory=dict)  # further keys of the scenario
    observable: set = field(default_factory=lambda: EVERYWHERE)  # Elsewhere `check` sees nothing.
    is_portable: bool = False  # Other cases cover all of the environment's code that it uses.
    is_random: bool = False  # There is no scenario, and `file` has options of the command line.


def portable(*cases):
    return [replace(case, is_portable=True) for case in cases]


def step(verb, steps=None, **fields):
    fields = {name.strip("_").replace("_", "-"): value for name, value in fields.items()}
    return {verb: fields} | ({"steps": steps} if steps else {})


def look(number=0, via="all"):
    """Returns steps in which the nodes show their state and their links; see probe_node.py."""
    where = {"key": 1000 + number, "via": via}
    return [Either(step("read", **where), write(1000 + number, **where)), wait(f"{LOOK_MS}ms")]


def wait(time):
    return step("await", time=time)


def write(value, **fields):
    return step("write", value=value, **fields)


def looks(tested, check, needs="", **more):
    return Case(tested, check, needs, after=look(), **more)


def ends_with(code, tested, needs, **more):
    return Case(tested, lambda run: run.code == code, needs, code=code, **more)


def awaits(condition, cause, before=(), needs="", works=EVERYWHERE, **fields):
    """The wait must last until `cause`, which comes after a second."""
    return Case(step("await", **condition, **fields), lambda run: run.waited(),
                needs or " ".join(condition), before=[*before, write(8)], after=[write(9)],
                beside=[wait("1s"), *cause], works=works)

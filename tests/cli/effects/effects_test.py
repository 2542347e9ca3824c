"""Whatever a test asks for has its effect, is refused, or makes the run unknown.

The tables of steps, fields, faults, options and environments come from the program, and each entry
needs a case. Every case runs in every environment, but the portable ones run over SSH and in
containers only in a long run (see effort.py). Where runs repeat exactly, a case also runs without
its step, and without each of the fields that it tests, to show that its check can fail.

usage: effects_test.py [TEST] PROGRAM
"""
import json
import os
import queue
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import probe_node
from case import EVERYWHERE, PACKETS, Either, step
from cases import CASES
from observed import FIRST_KEY, ProbedRun, SimulatedRun
from probe_containers import ProbeContainers
from random_cases import RANDOM_CASES

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
from containers_test import NEEDED, PROGRAM, Daemon, import_program  # noqa: E402
from effort import IS_LONG_RUN  # noqa: E402
from machine import has_environment  # noqa: E402

FLEET = HERE.parents[1] / "harness/environments/ssh/fleet.sh"
SSH_JOBS = 3
UNKNOWN, REFUSED, FAILED = 2, 254, 255
FIRST_WRITE = step("write", value=50, key=FIRST_KEY)
NAMES = step("name", a="leader", b=Either("follower", "n2"), c=Either("follower", "n3"))
# These options of the group shape the cluster or the load, or only watch the run.
NO_FAULTS = set("swarm no-swarm set nodes concurrency pin-clients rate burst threads-per-key "
                "ops-per-key values key-count max-txn-length max-writes-per-key survey "
                "no-point-kinds no-lean warm-start no-warm-start syscall-limit".split())


def listed(section):
    said = subprocess.run([PROGRAM, "list", section, "--json"], capture_output=True, check=True)
    return json.loads(said.stdout)[section]


def resolved(value, environment):
    if isinstance(value, Either):
        return resolved(value.simulated if environment == "sim" else value.probed, environment)
    if isinstance(value, dict):
        return {key: resolved(item, environment) for key, item in value.items()}
    return [resolved(item, environment) for item in value] if isinstance(value, list) else value


def verb_of(case):
    return next(iter(case.step), None)


def scenario_of(case):
    steps = [case.step] * bool(case.step) + case.after
    if case.beside and steps:
        steps = [{"beside": [steps, case.beside]}]
    steps = [FIRST_WRITE, NAMES, *case.before, *(steps or case.beside)]
    return case.file | case.options | {"steps": steps}


def command_of(case, environment, folder):
    command = [PROGRAM, "test", "--env", environment, "--results", folder / "results"]
    command += ["--trace"] if environment == "sim" else ["--target", Effects.probe]
    if case.is_random:
        for name, value in (case.file | case.options).items():
            command += [f"--{name}", str(resolved(value, environment))]
    else:
        (folder / "case.yaml").write_text(json.dumps(resolved(scenario_of(case), environment)))
        command += ["--scenario", folder / "case.yaml"]
    return command


def run_over_ssh(command, **options):
    """Borrows three machines of the fleet, within which this test runs."""
    fleet, machines = Path(os.environ["FLEET"]), Effects.machines.get()
    try:
        return subprocess.run([*command, "--nodes-file", machines, "--ssh-key", fleet / "id",
                               "--ssh-known-hosts", fleet / "known"], **options)
    finally:
        Effects.machines.put(machines)


def observe(case, environment, folder):
    """Returns the output, and the run unless it was refused."""
    command = command_of(case, environment, folder)
    if environment == "containers":
        ended = Effects.daemon.run(*command, "--containers", Effects.containers.names, check=False)
        Effects.containers.reset()
    else:
        run = run_over_ssh if environment == "ssh" else subprocess.run
        ended = run(command, capture_output=True, text=True,
                    env=os.environ | {"XDG_CACHE_HOME": str(folder)})
    code, said = ended.returncode, ended.stdout + ended.stderr
    # Only the machines can say that they lack netem, and then the run ends before it begins.
    if code == REFUSED or (code == FAILED and environment not in PACKETS):
        return said, None
    latest = (folder / "results/latest").resolve()
    if environment == "sim":
        return said, SimulatedRun(code, latest, PROGRAM)
    return said, ProbedRun(code, latest)


def try_case(case, environment):
    """Returns the exit code, whether the effect was seen, and the output."""
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        said, run = observe(case, environment, folder)
        if run is None:
            return REFUSED, False, said
        code = run.code
        run.without_options = lambda: observe(replace(case, options={}), environment, folder)[1]
        try:
            return code, bool(case.check(run)), said
        except (AttributeError, LookupError, StopIteration, ValueError) as missing:
            return code, False, f"{said}\nThe check lacks an observation: {missing!r}"


def try_all(environment, cases, jobs):
    with ThreadPoolExecutor(jobs) as pool:
        return list(pool.map(lambda case: try_case(case, environment), cases))


def name_of(case):
    return f"{case.step} {case.options}"


def selected(cases):
    return [case for case in cases if re.search(os.getenv("FAULTLINE_CASES", ""), name_of(case))]


def weakened(case):
    """Returns the case without what it tests, one part at a time."""
    verb = verb_of(case)
    if verb is None:
        return [replace(case, options={})]
    fewer = [case.step | {verb: {name: value for name, value in case.step[verb].items()
                                 if name != field}} for field in case.needs.split()]
    return [replace(case, step=other) for other in [{}, *fewer]]


class Tables(unittest.TestCase):
    maxDiff = None

    def test_every_step_field_and_fault_has_a_case(self):
        missing = []
        for row in listed("steps"):
            cases = [case for case in CASES if verb_of(case) == row["name"]]
            fields = {field for case in cases for field in case.needs.split()}
            faults = [case.step[row["name"]].get("fault") for case in cases if row["faults"]]
            missing += [row["name"]] * (not cases)
            missing += [f"{row['name']}: {name}" for name in row["fields"] if name not in fields]
            missing += [f"{row['name']}: {name}" for name in row["faults"] if name not in faults]
        # This field needs a target with an API, so api_test.py shows its effect.
        self.assertEqual(missing, ["compare: across"])

    def test_every_option_of_faults_has_a_case(self):
        options = {row["name"].split()[1][2:] for row in listed("options")
                   if row["command"] == "test" and "faults" in row["group"]}
        self.assertIn("power-failure", options)
        tested = {name for case in CASES + RANDOM_CASES for name in case.options}
        self.assertEqual(options - NO_FAULTS - tested, set())

    def test_every_nemesis_has_a_case(self):
        names = {row["name"] for row in listed("nemeses") if "target" not in row}
        tested = {case.options.get("nemesis") for case in RANDOM_CASES}
        # An upgrade needs versions; upgrade_test.cpp checks which program runs after it.
        # Only steps, such as those in cases.py, use the nemesis `message`.
        self.assertEqual(names - tested, {"none", "upgrade", "message"})

    def test_every_environment_is_tried(self):
        self.assertEqual({row["name"] for row in listed("environments")}, EVERYWHERE)
        self.assertEqual([name for name in EVERYWHERE if not hasattr(Effects, f"test_{name}")], [])


class Effects(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.probe = Path(folder.name, "probe")
        cls.probe.mkdir()
        shutil.copy(HERE / "probe/target.json", cls.probe)
        subprocess.run(["cc", "-w", "-pthread", "-o", cls.probe / "node", "-x", "c", "-"],
                       input=probe_node.SOURCE, text=True, check=True)

    def need(self, environment):
        if not has_environment(PROGRAM, environment):
            self.skipTest(f"this machine has no --env {environment}")

    def check_effects(self, environment, jobs):
        cases = selected(case for case in CASES + RANDOM_CASES if environment in case.observable)
        if environment in ("ssh", "containers") and not IS_LONG_RUN:
            cases = [case for case in cases if not case.is_portable]
        for case, (code, is_seen, said) in zip(cases, try_all(environment, cases, jobs)):
            if code in (REFUSED, UNKNOWN) and environment not in case.works:
                continue
            with self.subTest(name_of(case)):
                self.assertTrue(is_seen, said)
                self.assertIn(code, (0, 1) if case.code is None else (case.code,), said)

    def check_controls(self, environment, cases):
        controls = [(case, control) for case in selected(cases) for control in weakened(case)]
        outcomes = try_all(environment, [control for _, control in controls], 2)
        for (whole, case), (_, is_seen, said) in zip(controls, outcomes):
            with self.subTest(name_of(whole), weakened=case.step):
                self.assertFalse(is_seen, said)

    def test_sim(self):
        self.check_effects("sim", 2)
        self.check_controls("sim", [case for case in CASES + RANDOM_CASES
                                    if "virtual" not in case.works])

    def test_virtual(self):
        self.need("virtual")
        self.check_effects("virtual", 2)
        self.check_controls("virtual", [case for case in CASES + RANDOM_CASES
                                        if "virtual" in case.works])

    def test_local(self):
        self.need("local")
        self.check_effects("local", 4)

    def test_ssh(self):
        path = os.environ["PATH"] + ":/usr/sbin"
        if os.geteuid() != 0 or not all(shutil.which(name, path=path) for name in ("sshd", "nft")):
            self.skipTest("needs root, openssh-server, iproute2 and nftables")
        if "FLEET" not in os.environ:
            again = [sys.executable, "-B", __file__, "Effects.test_ssh", PROGRAM]
            self.assertEqual(subprocess.run([FLEET, str(3 * SSH_JOBS), *again]).returncode, 0)
            return
        fleet = Path(os.environ["FLEET"])
        machines = (fleet / "nodes").read_text().splitlines(keepends=True)
        Effects.machines = queue.SimpleQueue()
        for job in range(SSH_JOBS):
            (fleet / f"nodes-{job}").write_text("".join(machines[job::SSH_JOBS]))
            Effects.machines.put(fleet / f"nodes-{job}")
        self.check_effects("ssh", SSH_JOBS)

    def test_containers(self):
        if os.geteuid() != 0 or not all(map(shutil.which, NEEDED)):
            self.skipTest("needs root and " + ", ".join(NEEDED))
        daemon = Effects.daemon = Daemon(Path(tempfile.mkdtemp(prefix="containers-")))
        self.addCleanup(daemon.end)
        if not daemon.is_up():
            self.skipTest("dockerd does not run here")
        import_program(daemon, "true")
        Effects.containers = ProbeContainers(daemon, self.probe)
        self.check_effects("containers", 1)


if __name__ == "__main__":
    unittest.main()

"""--env containers on a Docker daemon of the test's own, in a network of its own: three etcd nodes,
whose image has nothing but etcd. Skipped where that cannot be had.

usage: containers_test.py [TEST] PROGRAM
"""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop()).resolve()
NEEDED = ("dockerd", "docker", "nft", "nsenter", "tc", "etcd")
NODES = ("n1", "n2", "n3")


class Daemon:
    """Nothing of it can be reached from outside, nor reaches anything outside."""

    def __init__(self, directory):
        self.directory = directory
        self.environment = dict(os.environ, DOCKER_HOST=f"unix://{directory}/docker.sock")
        script = f"""ip link set lo up && exec dockerd --data-root {directory}/data \
            --exec-root {directory}/exec --pidfile {directory}/pid --storage-driver vfs \
            --host "$DOCKER_HOST" >{directory}/log 2>&1"""
        self.process = subprocess.Popen(["unshare", "--net", "sh", "-c", script],
                                        env=self.environment)

    def run(self, *argv, check=True):
        enter = ["nsenter", f"--net=/proc/{self.process.pid}/ns/net", *argv]
        done = subprocess.run(enter, env=self.environment, cwd=self.directory, text=True,
                              capture_output=True, timeout=120)
        if check and done.returncode != 0:
            raise RuntimeError(f"{argv}: {done.stdout}{done.stderr}")
        return done

    def docker(self, *argv):
        return self.run("docker", *argv).stdout.strip()

    def is_up(self):
        for _ in range(600):
            if self.process.poll() is not None:
                return False
            if self.run("docker", "version", check=False).returncode == 0:
                return True
            time.sleep(0.1)
        return False

    def end(self):
        if self.process.poll() is None:
            running = self.docker("ps", "--all", "--quiet").split()
            if running:
                self.docker("rm", "--force", *running)
            self.process.terminate()
            self.process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)


def import_program(daemon, *names):
    """Makes an image, named after the first program, of these and of the libraries they name."""
    programs = [shutil.which(name) for name in names]
    named = subprocess.run(["ldd", *programs], capture_output=True, text=True).stdout
    libraries = sorted(set(re.findall(r"(/\S+) \(0x", named)))
    archive = daemon.directory / "image.tar"
    subprocess.run(["tar", "--create", "--dereference", "--absolute-names", "--file", archive,
                    *programs, *libraries], check=True)
    daemon.docker("import", str(archive), f"{names[0]}:test")
    return programs[0]


def start_cluster(daemon):
    """As Compose would, which the machine may lack."""
    program = import_program(daemon, "etcd")
    daemon.docker("network", "create", "kv")
    (daemon.directory / "compose.yaml").touch()
    cluster = ",".join(f"{node}=http://{node}:2380" for node in NODES)
    for node in NODES:
        labels = {"project": "kv", "service": node, "container-number": 1, "oneoff": "False",
                  "project.working_dir": daemon.directory, "project.config_files": "compose.yaml"}
        daemon.docker(
            "run", "--detach", "--name", f"kv-{node}-1", "--network", "kv", "--network-alias", node,
            *(f"--label=com.docker.compose.{name}={value}" for name, value in labels.items()),
            "etcd:test", program, f"--name={node}", "--data-dir=/data",
            "--listen-client-urls=http://0.0.0.0:2379", "--listen-peer-urls=http://0.0.0.0:2380",
            f"--advertise-client-urls=http://{node}:2379",
            f"--initial-advertise-peer-urls=http://{node}:2380", f"--initial-cluster={cluster}")


def setUpModule():
    missing = [name for name in NEEDED if shutil.which(name) is None]
    if missing or os.geteuid() != 0:
        raise unittest.SkipTest(f"not installed: {missing}" if missing else "needs root")
    daemon = Containers.daemon = Daemon(Path(tempfile.mkdtemp(prefix="containers-")))
    unittest.addModuleCleanup(daemon.end)
    if not daemon.is_up():
        log = (daemon.directory / "log").read_text().splitlines()
        raise unittest.SkipTest("dockerd does not run here: " + "\n".join(log[-3:]))
    start_cluster(daemon)


class Containers(unittest.TestCase):
    daemon = None

    def faultline(self, *arguments):
        return self.daemon.run(PROGRAM, *arguments, check=False)

    def rules(self, node):
        """Those of the container's network that are ours, delays included."""
        pid = self.daemon.docker("inspect", "--format", "{{.State.Pid}}", f"kv-{node}-1")
        tables = self.daemon.run("nsenter", f"--net=/proc/{pid}/ns/net", "nft", "list", "tables",
                                 check=False)
        delays = self.daemon.run("nsenter", f"--net=/proc/{pid}/ns/net", "tc", "qdisc", "show",
                                 check=False)
        return [line for line in (tables.stdout + delays.stdout).splitlines()
                if "faultline" in line or "fa17:" in line]

    def delay(self, node):
        """Stands for the delays of a run, which many a kernel lacks."""
        pid = self.daemon.docker("inspect", "--format", "{{.State.Pid}}", f"kv-{node}-1")
        enter = ["nsenter", f"--net=/proc/{pid}/ns/net"]
        device = re.search(r"eth\d+", self.daemon.run(*enter, "ip", "link").stdout).group()
        self.daemon.run(*enter, "tc", "qdisc", "add", "dev", device, "root", "handle", "fa17:",
                        "pfifo")
        self.assertTrue(any("fa17:" in line for line in self.rules(node)))

    def state(self):
        """Whatever a run must leave as it was."""
        containers = self.daemon.docker("ps", "--all", "--format", "{{.Names}} {{.State}}")
        return (sorted(containers.splitlines()), self.daemon.docker("network", "ls"),
                self.daemon.run("iptables-save", check=False).stdout.count("\n"),
                [self.rules(node) for node in NODES])

    def history(self, results):
        found = sorted((self.daemon.directory / results).glob("etcd-register/2*/history.jsonl"))
        return found[-1] if found else None

    def wait_for(self, results, function):
        """Until a fault of that name is done."""
        for _ in range(2400):
            history = self.history(results)
            if history and f'"nemesis","info","{function}"' in history.read_text():
                return
            time.sleep(0.05)
        self.fail(f"no {function} in 120 s")

    def start(self, *arguments):
        enter = ["nsenter", f"--net=/proc/{self.daemon.process.pid}/ns/net", PROGRAM]
        return subprocess.Popen([*enter, *arguments], env=self.daemon.environment,
                                cwd=self.daemon.directory, stdout=subprocess.DEVNULL)

    def test_runs_of_a_compose_cluster_are_valid_and_leave_no_trace(self):
        before = self.state()
        for _ in range(2):  # the second finds what the first has written
            run = self.faultline("test", "--compose", "compose.yaml", "--target", "etcd",
                                 "--nemesis", "partition,kill,pause", "--nemesis-interval", "0.5",
                                 "--time-limit", "5", "--recovery-bound", "60")
            self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
            self.assertEqual(self.state(), before)

    def test_a_killed_controller_leaves_no_trace(self):
        before = self.state()
        run = self.start("test", "--compose", "compose.yaml", "--target", "etcd", "--nemesis",
                         "partition", "--nemesis-interval", "0.2", "--results", "killed")
        self.wait_for("killed", "start-partition")
        self.delay("n1")
        run.send_signal(signal.SIGKILL)
        run.wait()
        deadline = time.monotonic() + 120
        while self.state() != before and time.monotonic() < deadline:
            time.sleep(0.1)
        self.assertEqual(self.state(), before)
        judged = self.faultline("analyze", self.history("killed").parent)
        self.assertEqual(judged.returncode, 2, judged.stdout + judged.stderr)

    def test_a_node_that_comes_back_is_still_cut_off(self):
        plan = {"faultline": "schedule", "target": "etcd", "environment": "containers", "nodes": 3,
                "containers": [f"kv-{node}-1" for node in NODES], "concurrency": 5,
                "recovery-bound-ns": 60_000_000_000}
        second = 1_000_000_000
        lines = [plan, [second, "nemesis", "invoke", "start-partition", None, ["one", "n2>n1"]],
                 [2 * second, "nemesis", "invoke", "restart", None, "n1"],
                 [20 * second, 0, "invoke", "read", 0]]
        schedule = self.daemon.directory / "cut.jsonl"
        schedule.write_text("".join(json.dumps(line) + "\n" for line in lines))
        run = self.start("test", "--schedule", schedule, "--results", "cut")
        self.wait_for("cut", "restart")
        rules = [bool(self.rules(node)) for node in NODES]
        self.assertEqual(run.wait(), 0)
        self.assertEqual(rules, [True, False, False])
        self.assertEqual(self.rules("n1"), [])

    def test_a_cure_that_fails_is_repeated(self):
        """Without nsenter, so a partition takes n1 out of its network."""
        programs = self.daemon.directory / "bin"
        programs.mkdir()
        for name in ("env", "sh", "touch"):
            (programs / name).symlink_to(shutil.which(name))
        docker = programs / "docker"
        docker.write_text(f"""#!/bin/sh
            failed="{programs}/$1-$2-failed"
            case "$1 $2" in
            unpause*|"network connect") [ -e "$failed" ] || {{ touch "$failed"; exit 1; }} ;;
            esac
            exec {shutil.which("docker")} "$@"
            """)
        docker.chmod(0o755)
        plan = {"faultline": "schedule", "target": "etcd", "environment": "containers", "nodes": 3,
                "containers": [f"kv-{node}-1" for node in NODES], "concurrency": 5,
                "recovery-bound-ns": 60_000_000_000}
        second = 1_000_000_000
        alone = "n1>n2 n1>n3 n2>n1 n3>n1"
        lines = [plan, [second, "nemesis", "invoke", "pause", None, "n2"],
                 [second, "nemesis", "invoke", "start-partition", None, ["one", alone]],
                 [2 * second, "nemesis", "invoke", "resume", None, "n2"],
                 [2 * second, "nemesis", "invoke", "stop-partition"],
                 [3 * second, 0, "invoke", "read", 0]]
        schedule = self.daemon.directory / "cures.jsonl"
        schedule.write_text("".join(json.dumps(line) + "\n" for line in lines))
        before = self.state()
        run = self.daemon.run("env", f"PATH={programs}", PROGRAM, "test", "--schedule", schedule,
                              "--results", "cures", check=False)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        history = self.history("cures").read_text()
        for cure in ("resume", "stop-partition"):
            done = [line for line in history.splitlines() if f'"nemesis","info","{cure}"' in line]
            self.assertEqual(["status 1" in line for line in done], [True, False], history)
        self.assertEqual(self.state(), before)

    def test_assertions_of_an_earlier_life_count_but_not_those_of_an_earlier_run(self):
        """The node empties its file when it starts, as an SDK does. Its second life has the bug."""
        import_program(self.daemon, "sh", "sleep")
        line = json.dumps({"antithesis_assert": {"assert_type": "unreachable", "message": "bug"}})
        script = (': > /out; : >> /lives; read lives < /lives; echo "x$lives" > /lives;'
                  f"case $lives in x) echo '{line}' >> /out;; xxx) echo '{line}' >> /sdk.jsonl;;"
                  "esac; echo up; exec sleep 1000")
        self.daemon.docker("run", "--detach", "--name", "asserting", "--network", "kv", "--env",
                           "ANTITHESIS_SDK_LOCAL_OUTPUT=out", "--env", "ANTITHESIS_OUTPUT_DIR=/",
                           "sh:test", shutil.which("sh"), "-c", script)
        self.addCleanup(self.daemon.docker, "rm", "--force", "asserting")
        folder = self.daemon.directory / "asserting"
        folder.mkdir()
        answers = """while read -r op; do echo '{"type": "ok"}'; done"""
        (folder / "target.json").write_text(json.dumps({
            "start": ["true"], "client": ["sh", "-c", answers],
            "workloads": {"work": {"operations": [{"f": "go"}],
                                   "check": ["sh", "-c", """echo '{"valid": true}'"""]}}}))

        def restart(times):
            plan = {"faultline": "schedule", "target": str(folder), "workload": "work", "nodes": 1,
                    "environment": "containers", "containers": ["asserting"], "concurrency": 1}
            faults = [[i * 3_000_000_000, "nemesis", "invoke", "restart", None, "n1"]
                      for i in range(times)]
            lines = [plan, *faults, [times * 3_000_000_000, 0, "invoke", "go"]]
            (folder / "lives.jsonl").write_text("".join(json.dumps(one) + "\n" for one in lines))
            return self.faultline("test", "--schedule", folder / "lives.jsonl").stdout

        self.assertIn('INVALID: unreachable "bug" was reached on n1', restart(2))
        self.daemon.docker("restart", "--time", "0", "asserting")  # its fourth life: in sdk.jsonl
        while self.daemon.docker("logs", "asserting").count("up") < 4:
            time.sleep(0.05)
        self.assertIn('UNKNOWN: not all assertions of n1 could be read: "bug" was', restart(0))

    def test_what_is_no_cluster_is_refused_with_the_reason(self):
        for arguments, reason in (
                (["--env", "containers"], "give --compose"),
                (["--containers", "nobody"], "no container of that name"),
                (["--containers", "app=nobody"], "no container with that label"),
                (["--containers", "kv-n1-1,kv-n2-1,kv-n1-1"], "kv-n1-1 is named twice"),
                (["--compose", "missing.yaml"], "No such file"),
                (["--compose", "compose.yaml", "--containers", "n9"], "there are: n1, n2, n3"),
                (["--compose", "compose.yaml", "--nodes", "5"], "3 (the number of containers)")):
            run = self.faultline("test", "--target", "etcd", *arguments)
            self.assertEqual(run.returncode, 254, run.stderr)
            self.assertIn(reason, run.stderr)


if __name__ == "__main__":
    unittest.main()

"""--versions with container images, on a Docker daemon of the test's own. The nodes are shell
scripts that print what they find. Skipped where there is no Docker.

usage: container_upgrades_test.py [TEST] PROGRAM
"""
import json
import os
import shutil
import signal
import stat
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from containers_test import PROGRAM, Daemon, import_program

SECOND = 1_000_000_000
NAMES = ("kv-1", "kv-2")
MAC_ADDRESSES = ("02:00:00:00:00:01", "02:00:00:00:00:02")
# Each life appends its version to a file in a volume, in a folder of the host, and in its own file
# system. The image says which version it is, and the container which node.
# It also touches the files of its image, as `chown -R` would, and appends to one with an x bit.
NODE = """#!/bin/sh
chown -h 1 /app/code /app/link
read -r code </app/code; read -r linked </app/link
echo "$NODE code $code$linked"
for file in /volume/lives /host/lives /lives /app/seeded; do
  read -r lives 2>/dev/null <$file || lives=
  echo "$lives$VERSION" >$file
  echo "$NODE $file $lives$VERSION"
done
[ "$VERSION" != broken ] || exit 7
echo up; exec sleep 1000
"""
# Succeeds if the running container with the address $1 has come that far.
READY = """format='{{.NetworkSettings.Networks.kv.IPAddress}} {{.Id}}'
found=$(docker inspect --format "$format" $(docker ps --quiet) | grep "^$1 ") &&
  docker logs "${found#* }" | grep -q '^up'
"""


def import_version(daemon, version):
    app = daemon.directory / f"files-{version}/app"
    app.mkdir(parents=True)
    for name in ("code", f"code-{version}"):
        (app / name).write_text(version)
    (app / "link").symlink_to(f"code-{version}")
    (app / "seeded").touch(0o755)
    archive = shutil.copy(daemon.directory / "image.tar", app.parent)
    daemon.run("tar", "--append", "--file", archive, "--directory", app.parent, "app")
    daemon.docker("import", "--change", f"ENV VERSION={version}", "--change",
                  'ENTRYPOINT ["/node"]', "--change", "VOLUME /volume", archive, f"kv:{version}")


def setUpModule():
    missing = [name for name in ("dockerd", "docker", "nft", "nsenter") if not shutil.which(name)]
    if missing or os.geteuid() != 0:
        raise unittest.SkipTest(f"not installed: {missing}" if missing else "needs root")
    daemon = Upgrades.daemon = Daemon(Path(tempfile.mkdtemp(prefix="containers-")))
    unittest.addModuleCleanup(daemon.end)
    if not daemon.is_up():
        raise unittest.SkipTest("dockerd does not run here")
    import_program(daemon, "sh", "sleep", "chown")
    (daemon.directory / "node").write_text(NODE.replace("/bin/sh", shutil.which("sh")))
    (daemon.directory / "node").chmod(0o755)
    daemon.run("tar", "--append", "--file", "image.tar", "node")
    for version in ("1", "2", "broken"):
        import_version(daemon, version)
    daemon.docker("network", "create", "kv")
    (daemon.directory / "tls").mkdir()
    for name, peer, mac_address in zip(NAMES, reversed(NAMES), MAC_ADDRESSES):
        # A newer client refuses --mac-address for an older daemon, so prefer the system's own.
        client = shutil.which("docker", path=os.defpath) or "docker"
        daemon.run(client, "run", "--detach", "--name", name, "--network", "kv",
                   "--env", f"NODE={name}", "--volume", f"{daemon.directory}/{name}:/host",
                   "--stop-signal", "KILL", "--volume", f"{daemon.directory}/tls:/tls:ro,z",
                   "--link", f"{peer}:peer", "--mac-address", mac_address, "kv:1")
    (daemon.directory / "ready.sh").write_text(READY)
    write_target(daemon, "kv", {"run": ["sh", f"{daemon.directory}/ready.sh", "{address}"]})


def write_target(daemon, name, ready):
    answers = """while read -r op; do echo '{"type": "ok"}'; done"""
    (daemon.directory / name).mkdir()
    (daemon.directory / name / "target.json").write_text(json.dumps({
        "start": ["node"], "ready": ready, "client": ["sh", "-c", answers],
        "versions": {"new": {"image": "kv:2"}},
        "workloads": {"work": {"operations": [{"f": "go"}],
                               "check": ["sh", "-c", """echo '{"valid": true}'"""]}}}))


class Upgrades(unittest.TestCase):
    daemon = None

    def state(self):
        return (self.daemon.docker("ps", "--all", "--format", "{{.ID}} {{.Names}} {{.State}}"),
                self.daemon.docker("volume", "ls"))

    def setUp(self):
        for name in NAMES:
            pid = self.daemon.docker("inspect", "--format", "{{.State.Pid}}", name)
            while Path(f"/proc/{pid}/comm").read_text() != "sleep\n":  # it still writes its files
                time.sleep(0.05)
        self.before = self.state()
        self.results = self.daemon.directory / self.id()

    def command(self, versions, *faults, end=0):
        """Returns a command that injects the faults one after the other."""
        plan = {"faultline": "schedule", "target": "kv", "workload": "work", "nodes": 2,
                "environment": "containers", "containers": NAMES, "concurrency": 1,
                "versions": versions, "nemeses": ["partition", "upgrade"]}
        lines = [plan, *([0, "nemesis", "invoke", f, None, value] for f, value in faults),
                 [end, 0, "invoke", "go"]]
        schedule = self.daemon.directory / "schedule.jsonl"
        schedule.write_text("".join(json.dumps(line) + "\n" for line in lines))
        return [PROGRAM, "test", "--schedule", schedule, "--results", self.results]

    def stored(self, name):
        return "".join(file.read_text() for file in self.results.glob(f"*-work/2*/{name}"))

    def assert_nothing_is_left(self):
        self.assertEqual(self.state(), self.before)
        for name in NAMES:
            self.assertRegex(self.daemon.docker("logs", name), r"\A((kv-\d \S+ 1+|up)\n?)+\Z")
            self.assertRegex((self.daemon.directory / name / "lives").read_text(), r"\A1*\n?\Z")

    def test_a_node_keeps_its_data_and_settings_and_the_original_is_untouched(self):
        run = self.daemon.run(*self.command(["installed", "new"], ("upgrade", ["n1", "new"])))
        self.assertIn("mixed cluster: of 2 nodes, only n1 had version new", run.stdout)
        self.assertIn('"info","upgrade",null,["n1","new"]]', self.stored("history.jsonl"))
        for file in ("/volume/lives", "/host/lives", "/lives", "/app/seeded"):
            self.assertRegex(self.stored("n1.log"), rf"(?s)kv-1 {file} 11+\n.*kv-1 {file} 11+2\n")
        self.assertIn("kv-1 code 22\n", self.stored("n1.log"))
        self.assert_nothing_is_left()

    def test_a_run_clears_up_after_a_lost_one_and_spares_what_is_not_a_copy(self):
        """A container of the user has the label of a copy, and holds on to the volume of one."""
        original = self.daemon.docker("inspect", "--format", "{{.Id}}", "kv-1")
        label, volume = f"--label=faultline.copy-of={original}", f"faultline-{original[:12]}-0"
        self.daemon.docker("create", "--name=mine", label, f"--volume={volume}:/volume", "kv:1")
        self.addCleanup(self.daemon.docker, "volume", "rm", volume)
        self.addCleanup(self.daemon.docker, "rm", "mine")
        self.before = self.state()
        self.daemon.docker("stop", *NAMES)
        self.daemon.docker("run", "--detach", "--name=kv-1-faultline-2", label, "kv:1")
        run = self.daemon.run(*self.command(["installed", "new"], ("upgrade", ["n1", "new"])))
        self.assertRegex(run.stderr, f"faultline: a volume .*{volume}")
        self.assert_nothing_is_left()

    def test_a_partition_outlasts_an_upgrade_and_a_killed_controller_leaves_no_trace(self):
        command = self.command(["kv:1", "image:kv:2"], ("start-partition", ["one", "n2>n1"]),
                               ("upgrade", ["n1", "2"]), end=1000 * SECOND)
        enter = ["nsenter", f"--net=/proc/{self.daemon.process.pid}/ns/net"]
        run = subprocess.Popen([*enter, *command], env=self.daemon.environment,
                               cwd=self.daemon.directory, stdout=subprocess.DEVNULL,
                               stderr=subprocess.PIPE, text=True)
        self.addCleanup(run.kill)
        while '"info","upgrade"' not in self.stored("history.jsonl"):
            if run.poll() is not None:
                self.fail(run.stderr.read())
            time.sleep(0.05)
        copy = self.daemon.docker("ps", "--quiet", "--filter", "ancestor=kv:2")
        found = json.loads(self.daemon.docker("inspect", copy))[0]
        network = found["NetworkSettings"]["Networks"]["kv"]
        self.assertIn("kv-1", network["Aliases"])
        self.assertEqual(network["Links"], ["kv-2:peer"])
        self.assertEqual(network["MacAddress"], MAC_ADDRESSES[0])
        self.assertIn(("/tls", "ro,z"), [(m["Destination"], m["Mode"]) for m in found["Mounts"]])
        rules = self.daemon.run("nsenter", f"--net=/proc/{found['State']['Pid']}/ns/net", "nft",
                                "list", "tables")
        self.assertIn("faultline", rules.stdout)
        run.send_signal(signal.SIGKILL)
        # The process that restores the containers holds the pipe until its last look at them.
        print(run.communicate(timeout=120)[1], end="")
        self.assert_nothing_is_left()

    def test_a_node_that_does_not_come_up_is_the_reason(self):
        command = self.command(["installed", "kv:broken"], ("upgrade", ["n2", "broken"]))
        run = self.daemon.run(*command, check=False)
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertIn("not come up with version broken: it exited with status 7", run.stdout)
        self.assert_nothing_is_left()

    def test_a_wrong_image_is_refused_before_a_container_is_stopped(self):
        self.daemon.docker("import", "--change", 'CMD ["/gone"]', "image.tar", "kv:empty")
        self.daemon.docker("import", "--change", 'CMD ["/host/lives"]', "image.tar", "kv:mounted")
        started = self.daemon.docker("inspect", "--format", "{{.State.StartedAt}}", *NAMES)
        for image, reason in (("kv:9", "no image kv:9"), ("kv:empty", "no program /gone"),
                              ("image:", "the name of an image"), ("kv:1", "the same image"),
                              ("kv:mounted", "/host/lives from a mount")):
            run = self.daemon.run(PROGRAM, "test", "--target", "kv", "--containers", "kv-1,kv-2",
                                  "--versions", f"installed,{image}", check=False)
            self.assertEqual(run.returncode, 254, run.stdout + run.stderr)
            self.assertIn(reason, run.stderr)
        self.assertEqual(self.daemon.docker("inspect", "--format", "{{.State.StartedAt}}", *NAMES),
                         started)
        self.assert_nothing_is_left()

    def test_other_nodes_run_the_files_of_an_image(self):
        """The program is behind two links, neither of which may lead out of the image."""
        root = self.daemon.directory / "root"
        (root / "bin").mkdir(parents=True)
        (root / "server").write_text("#!/bin/sh\necho from the image; exec sleep 1000\n")
        (root / "server").chmod(0o755)
        (root / "bin/node").symlink_to("/link")
        (root / "link").symlink_to("../../server")
        os.mknod(root / "null", stat.S_IFCHR, os.makedev(1, 3))
        self.daemon.run("tar", "--create", "--file", "files.tar", "--directory", root, ".")
        self.daemon.docker("import", "files.tar", "files:3")
        write_target(self.daemon, "local", {"log": "from the image"})
        self.daemon.run("env", f"XDG_CACHE_HOME={self.daemon.directory}/cache", PROGRAM, "test",
                        "--target", "local", "--versions", "image:files:3", "--nodes", "1",
                        "--nemesis", "none", "--time-limit", "0.5", "--results", self.results)
        self.assertIn("from the image", self.stored("n1.log"))
        image = self.daemon.docker("inspect", "--format", "{{.Id}}", "files:3").split(":")[1]
        files = os.listdir(self.daemon.directory / "cache/faultline/images" / image)
        self.assertIn("server", files)
        self.assertNotIn("null", files)
        self.assert_nothing_is_left()


if __name__ == "__main__":
    unittest.main()

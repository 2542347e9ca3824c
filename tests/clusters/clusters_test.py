"""Runs the jobs of --write-job under a real Slurm and a real Kubernetes. It needs root.

usage: clusters_test.py PROGRAM [SWEEP...]

SWEEP is a command such as `sweep --target /my/store --keep-going`, with absolute paths. Its
programs may need only Python. The default is a short sweep of a server with a bug.
"""
import json
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from image import build_image
from sweep_test import SERVER

FOLDER = Path(__file__).resolve().parent
SHARDS = 4


def say(*command, code=0, text=None):
    ended = subprocess.run(command, capture_output=True, text=True, input=text)
    if code is not None and ended.returncode != code:
        raise AssertionError(f"{command}: {ended.returncode}\n{ended.stdout}{ended.stderr}")
    return ended.stdout


def wait_until(condition, seconds=3600):
    end = time.monotonic() + seconds
    while (asked := time.monotonic()) < end:
        if found := condition():
            return found
        # kubectl takes much CPU, which the shards need.
        time.sleep(max(0.2, 10 * (time.monotonic() - asked)))
    raise AssertionError("the cluster did not get there in time")


def runs_in(shard):
    journal = shard / "campaign.jsonl"
    lines = journal.read_text().split("\n")[1:-1] if journal.exists() else []
    return [json.loads(line) for line in lines]


def outcomes(runs):
    return sorted((run["run"], json.dumps(run["sweep"]), run["verdict"],
                   [finding["kind"] for finding in run.get("findings", [])]) for run in runs)


class Cluster(unittest.TestCase):
    """It runs within a cluster, in the folder that has the same search on one machine."""

    def setUp(self):
        self.search = json.loads(Path("search.json").read_text())
        self.alone = runs_in(Path("alone"))
        self.is_invalid = any(run["verdict"] == "invalid" for run in self.alone)

    def write_job(self, system, *options):
        return say("./faultline", *self.search, "--jobs", "1", "--shards", str(SHARDS),
                   "--write-job", system, *options)

    def wait_for_half_of(self, shard):
        wait_until(lambda: len(runs_in(shard)) >= len(self.alone) // SHARDS // 2)
        self.assertFalse((shard.parent / "finished" / shard.name[-1]).exists())

    def expect_the_same_search(self, shared):
        runs = [run for shard in shared.glob("shard-*") for run in runs_in(shard)
                if not run.get("adopted")]
        self.assertEqual(outcomes(runs), outcomes(self.alone))
        self.assertTrue((shared / "index.html").exists())
        self.assertEqual((shared / "untried.txt").read_text(), "")
        for name, its in (("one machine", self.alone), (f"{SHARDS} shards", runs)):
            print(f"\n{name}: {len(its)} runs, {sum(run['verdict'] == 'invalid' for run in its)}"
                  f" invalid, {sum(run.get('cpu-seconds', 0) for run in its):.0f} s of CPU")


class Slurm(Cluster):
    def test_shards_go_on_after_a_preemption_and_before_their_time_limit(self):
        shared = Path("slurm-search").resolve()
        Path("job.sh").write_text(self.write_job("slurm", "--dir", shared))
        with subprocess.Popen(["bash", "job.sh"], stdout=subprocess.DEVNULL) as job:
            try:
                self.wait_for_half_of(shared / "shard-1")
                say("scontrol", "requeue", "1_1")
                # The last task has the id of the whole array.
                self.wait_for_half_of(shared / "shard-3")
                say("scancel", "--batch", "--signal=USR1", "1_3")
                self.assertEqual(job.wait(), int(self.is_invalid))
            finally:
                job.kill()
        self.assertEqual([(shared / f"shard-{shard}.log").read_text().count(" done before")
                          for shard in range(SHARDS)], [0, 1, 0, 1])
        self.expect_the_same_search(shared)


class Kubernetes(Cluster):
    def start(self, text):
        self.name = re.search(r"name: (faultline-\S+)", text)[1]
        self.addCleanup(say, "kubectl", "delete", "--wait=false", "-f", "-", text=text)
        say("kubectl", "apply", "--server-side", "-f", "-", text=text)

    def job(self):
        return self.write_job("kubernetes", "--image", "faultline:test")

    def pods_of(self, shard):
        return f"job-name={self.name},batch.kubernetes.io/job-completion-index={shard}"

    def end(self):
        return wait_until(lambda: re.search(r"\b(Complete|Failed)\b", say(
            "kubectl", "get", "job", self.name, "-o", "jsonpath={.status.conditions[*].type}")))[1]

    def logs(self):
        return say("kubectl", "logs", "-l", f"job-name={self.name}", "--tail=-1", code=None)

    def test_shards_go_on_after_their_pods_are_deleted(self):
        self.start(self.job())
        volume = wait_until(lambda: say("kubectl", "get", "pvc", self.name, "-o",
                                        "jsonpath={.spec.volumeName}"))
        shared = Path("kubernetes/volumes") / volume.split("-")[1] / "search"
        self.wait_for_half_of(shared / "shard-1")
        say("kubectl", "delete", "pod", "-l", self.pods_of(1))
        self.wait_for_half_of(shared / "shard-3")
        say("kubectl", "exec", say("kubectl", "get", "pod", "-l", self.pods_of(3), "-o",
                                   "name").strip(), "--", "sh", "-c", "kill -9 -1", code=None)
        self.assertEqual(self.end(), "Failed" if self.is_invalid else "Complete")
        self.assertEqual(self.logs().count(" done before"), 2)
        self.assertIn("went on from a checkpoint", self.logs())
        self.expect_the_same_search(shared)
        say("kubectl", "scale", "deployment", self.name, "--replicas=1")
        say("kubectl", "rollout", "status", "deployment", self.name)
        say("sh", "-c", f"kubectl exec deploy/{self.name} -- tar -cC /faultline search | tar -x")
        self.assertTrue(Path("search/index.html").exists())

    def expect_refusal(self, right, without):
        self.start(self.job().replace(right, without).replace("parallelism: 4", "parallelism: 1"))
        self.assertEqual(self.end(), "Failed")
        self.assertIn("SYS_ADMIN and NET_ADMIN", self.logs())
        self.assertNotIn("runs", self.logs().split())

    def test_a_shard_without_sys_admin_fails_at_once(self):
        self.expect_refusal("SYS_ADMIN, ", "")

    def test_a_shard_without_net_admin_fails_at_once(self):
        self.expect_refusal(", NET_ADMIN", "")

    def test_the_simulator_needs_no_rights(self):
        self.search = ["campaign", "--seeds", "1-8", "--no-swarm", "--time-limit", "2"]
        self.assertNotIn("securityContext", self.job())
        self.start(self.job())
        self.assertEqual(self.end(), "Complete")
        self.assertIn("VALID: all 8 runs", self.logs())


def default_search(here):
    (here / "kv").mkdir()
    (here / "kv/server.py").write_text(SERVER)
    (here / "kv/target.json").write_text(json.dumps({
        "nodes": 1, "start": ["/usr/bin/python3", "-S", "{target}/server.py", "gap"],
        "ready": {"log": "up"}, "workloads": ["unique-ids"], "survives": ["kills", "failing-calls"],
        "client": {"http": {"generate": {"url": "http://{address}:7000/", "json": ""}}}}))
    (here / "short.yaml").write_text("steps: [writes: 6, restart: any, writes: 2]")
    return ["sweep", "--target", "./kv", "--scenario", "short.yaml", "--keep-going"]


def main(program, *search):
    here = Path(tempfile.mkdtemp(prefix="faultline-clusters-"))
    shutil.copy(program, here / "faultline")
    search = search or default_search(here)
    (here / "search.json").write_text(json.dumps(search))
    build_image(here / "image.tar", here / "faultline")
    with open(here / "alone.txt", "w") as output:
        subprocess.run(["./faultline", *search, "--dir", "alone"], cwd=here, stdout=output)
    test = [sys.executable, "-B", FOLDER / "clusters_test.py", "--inside", "-v"]
    failures = subprocess.call([FOLDER / "slurm.sh", "slurm", *test, "Slurm"], cwd=here)
    failures += subprocess.call(
        [FOLDER / "kubernetes.sh", "kubernetes", "image.tar", *test, "Kubernetes"], cwd=here)
    for system in ("campaign --seeds 1-9", "sweep --target etcd"):
        workflow = say(here / "faultline", *system.split(), "--write-job", "github")
        failures += subprocess.run(["actionlint", "-"], input=workflow, text=True).returncode
    if failures:
        print(f"The files are in {here}")
        return 1
    shutil.rmtree(here)
    return 0


if __name__ == "__main__":
    if sys.argv[1] == "--inside":
        del sys.argv[1]
        unittest.main()
    sys.exit(main(*sys.argv[1:]))

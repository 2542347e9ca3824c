"""Tests --write-job by doing what each system would do with the job.

`./faultline selftest --clusters` tries the real Slurm and Kubernetes.
usage: jobs_test.py [TEST] PROGRAM
"""
import base64
import io
import os
import re
import shutil
import subprocess
import tarfile
import time
from pathlib import Path

import yaml
from scratch_target import main
from sweep_test import Sweep

ACTION = Path(__file__).resolve().parents[2] / "packaging/action.sh"
ODD_NAME = "a b'$(touch x) ${{ 1 }} @shards@ #\".yaml"


class Jobs(Sweep):
    def write_job(self, system, *search, code=0):
        ended = subprocess.run([self.program, *search, "--write-job", system], cwd=self.here,
                               env=self.variables, capture_output=True, text=True)
        self.assertEqual(ended.returncode, code, ended.stderr)
        self.notes = ended.stderr
        return ended.stdout

    def odd_sweep(self):
        self.make_server("gap")
        self.write(ODD_NAME, (self.here / "short.yaml").read_text())
        return ["sweep", "--target", "./kv", "--scenario", ODD_NAME, "--keep-going", "--avoid",
                "point:delay,point:reset", "--shards", "2", "--jobs", "1"]


class Options(Jobs):
    def test_what_cannot_be_a_job_is_refused(self):
        for arguments, message in (
                ("campaign --write-job nomad", "slurm, kubernetes or github"),
                ("campaign --write-job slurm --shards 0", "--shards"),
                ("campaign --write-job github --shards 257", "256"),
                ("campaign --write-job slurm --shard 0/2", "the job passes it"),
                ("campaign --write-job slurm --image x", "--write-job kubernetes"),
                ("campaign --write-job github --dir x", "its own folder"),
                ("campaign --write-job slurm --target nope", "nope"),
                (f"sweep --write-job github --scenario {self.here}/short.yaml", "your repository"),
                ("campaign --write-job github --run-memory 9", "slurm or kubernetes"),
                ("campaign --write-job slurm --run-memory 0", "--run-memory"),
                ("campaign --shards 4", "needs --write-job"),
                ("campaign --shared a --dir b", "--dir"),
                ("sweep --only-surveys", "needs --shared")):
            ended = self.run_program(arguments, 254)
            self.assertEqual(ended.stdout, "")
            self.assertIn(message, ended.stderr)

    def test_a_line_break_cannot_end_a_comment(self):
        self.write("a\nb.yaml", "steps: [writes: 1]")
        self.assertEqual(self.write_job("slurm", "sweep", "--scenario", "a\nb.yaml", code=254), "")

    def test_shards_divide_the_cpu_time_and_have_one_seed(self):
        job = self.write_job("slurm", "sweep", "--cpu", "1h", "--seed", "random", "--junit", "j")
        self.assertRegex(job.split("trap : TERM")[1], r"--seed \d+ --cpu 450 ")
        self.assertEqual(sorted(os.listdir(self.here)), ["short.yaml"])

    def test_the_memory_is_that_of_the_runs_and_of_their_checkpoints(self):
        self.describe(env="virtual")
        for options, gigabytes, limit in (("--nodes 1", 6, 2048), ("--nodes 5", 12, 4096),
                                          ("--nodes 1 --checkpoint-memory 30000", 34, 30000),
                                          ("--jobs 2 --run-memory 10240", 30, 10240)):
            search = ["campaign", "--target", "./kv", "--for", "1h", *options.split()]
            job = self.write_job("slurm", *search)
            self.assertIn(f"--mem={gigabytes}G", job)
            self.assertIn(f"--checkpoint-memory {limit} ", job.split("trap : TERM")[1])
            self.assertIn(f"memory: {gigabytes}Gi", self.write_job("kubernetes", *search))


class Slurm(Jobs):
    def submit(self, sbatch):
        self.write("bin/sbatch", "#!/bin/bash\n" + sbatch)
        return subprocess.run(["bash", self.here / "job.sh"], cwd="/", capture_output=True,
                              env=self.variables).returncode

    def test_the_array_and_the_merge_make_the_search(self):
        self.write("job.sh", self.write_job("slurm", *self.odd_sweep(), "--dir", "the search",
                                            "--junit", "out.xml"))
        self.assertEqual(self.submit(""), 2, "The jobs were cancelled before they began.")
        self.assertEqual(self.submit("""[ $1 = --parsable ] || exec "${@: -2}"
            for task in 0 1; do SLURM_ARRAY_TASK_ID=$task "${@: -2}" >&2; done; echo 7"""), 1)
        self.assertTrue((self.here / "the search/index.html").exists())
        self.assertIn("<failure", (self.here / "out.xml").read_text())


class Kubernetes(Jobs):
    def objects(self, *search):
        objects = yaml.safe_load_all(self.write_job("kubernetes", *search))
        return {one["kind"]: one for one in objects}

    def container(self, objects):
        return objects["Job"]["spec"]["template"]["spec"]["containers"][0]

    def files(self, objects):
        packed = base64.b64decode(objects["ConfigMap"]["binaryData"]["files.tgz"])
        with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
            return {str(Path("/", one.name).relative_to(self.here)): one for one in archive}

    def test_a_pod_gets_the_files_the_arguments_and_the_rights(self):
        search = self.odd_sweep()
        self.write("kv/.env", "SECRET=1")
        objects = self.objects(*search)
        files, container = self.files(objects), self.container(objects)
        self.assertEqual(set(files), {ODD_NAME, "kv", "kv/server.py", "kv/target.json"})
        self.assertEqual(files["kv/server.py"].mode, 0o755)
        self.assertIn(ODD_NAME.replace("$", "$$"), container["args"])
        self.assertEqual(container["securityContext"]["capabilities"],
                         {"add": ["SYS_ADMIN", "NET_ADMIN"]})
        self.assertEqual(container["securityContext"]["appArmorProfile"], {"type": "Unconfined"})

    def test_the_simulator_gets_neither_rights_nor_files(self):
        objects = self.objects("campaign", "--for", "1m", "--image", "a: b")
        self.assertNotIn("ConfigMap", objects)
        self.assertNotIn("securityContext", self.container(objects))
        self.assertEqual(self.container(objects)["image"], "a: b")

    def test_a_folder_that_is_too_large_is_left_to_the_image(self):
        search = self.odd_sweep()
        (self.here / "kv/server").write_bytes(os.urandom(1_100_000))
        (self.here / "kv/loop").symlink_to(".")
        self.assertEqual(set(self.files(self.objects(*search))), {ODD_NAME})
        self.assertIn("kv is too large", self.notes)


class Github(Jobs):
    """Each job of the workflow gets a new checkout at the same path, as runners do."""

    def run_job(self, job, shard=None):
        checkout = self.here / "checkout"
        shutil.rmtree(checkout, ignore_errors=True)
        shutil.copytree(self.here / "repository", checkout)
        text = yaml.dump(job["steps"], width=9999).replace("${{ matrix.shard }}", str(shard))
        code = 0
        for step in yaml.safe_load(text):
            given = step.get("with", {})
            if step.get("if") in ("github.run_attempt > 1", shard == 0 and "matrix.shard != 0"):
                continue
            if "run" in step:
                subprocess.run(step["run"], shell=True, cwd=checkout, check=True)
            elif "download-artifact" in step["uses"]:
                for one in (self.here / "artifacts").glob(given.get("name") or given["pattern"]):
                    shutil.copytree(one, checkout, dirs_exist_ok=True)
            elif "args" in given:
                code = self.run_action(given, checkout)
        return code

    def run_action(self, given, checkout):
        (self.here / "temp/faultline").mkdir(parents=True, exist_ok=True)
        arguments = re.sub(r"\$\{\{ (.*?) \}\}", lambda it: it[1].strip("'"), given["args"])
        minutes = str(given.get("stop-after-minutes", ""))
        variables = self.variables | {"ARGS": arguments, "RUNNER_TEMP": f"{self.here}/temp",
                                      "STOP_AFTER_MINUTES": minutes,
                                      "GITHUB_STEP_SUMMARY": f"{self.here}/summary.md"}
        code, _ = (subprocess.run([ACTION, step], cwd=checkout, env=variables,
                                  capture_output=True).returncode for step in ("run", "export"))
        shutil.copytree(self.here / "temp/faultline/artifact",
                        self.here / "artifacts" / given["artifact"])
        return code

    def workflow(self, *search):
        for folder in ("bin", "repository"):
            (self.here / folder).mkdir()
        (self.here / "bin/faultline").symlink_to(self.program)
        return yaml.safe_load(self.write_job("github", *search))["jobs"]

    def test_a_shard_stops_before_the_limit_of_its_job_and_uploads_its_runs(self):
        jobs = self.workflow("campaign", "--for", "10h", "--shards", "1", "--time-limit", "1")
        self.assertIn("each shard stops after 330 minutes", self.notes)
        self.assertNotIn("timeout-minutes", str(jobs))
        self.write("temp/faultline/begun", str(int(time.time()) - 330 * 60 + 5))
        self.assertEqual(self.run_job(jobs["shard"], 0), 75)
        self.assertTrue((self.here / "artifacts/faultline-shard-0/results/search/shard-0"
                         / "campaign.jsonl").exists())

    def test_a_second_attempt_may_replace_the_artifact(self):
        steps = yaml.safe_load((ACTION.parents[1] / "action.yml").read_text())["runs"]["steps"]
        self.assertIs(steps[-1]["with"]["overwrite"], True)

    def test_each_run_of_the_workflow_draws_seeds_for_all_its_shards(self):
        jobs = self.workflow("campaign", "--seeds", "random", "--cpu", "2", "--shards", "2",
                             "--no-swarm", "--nemesis", "none", "--time-limit", "1")
        self.assertIn("--seed random", jobs["surveys"]["steps"][-1]["with"]["args"])
        codes = [self.run_job(jobs["surveys"]), self.run_job(jobs["shard"], 0),
                 self.run_job(jobs["shard"], 1), self.run_job(jobs["merge"])]
        self.assertEqual(codes, [0, 0, 0, 0])

    def test_the_jobs_of_the_workflow_make_the_search(self):
        jobs = self.workflow(*self.odd_sweep())
        shutil.copytree(self.here / "kv", self.here / "repository/kv")
        shutil.copy(self.here / ODD_NAME, self.here / "repository")
        self.assertEqual(self.run_job(jobs["surveys"]), 0)
        for shard in jobs["shard"]["strategy"]["matrix"]["shard"]:
            self.assertIn(self.run_job(jobs["shard"], shard), (0, 1))
        self.assertEqual(self.run_job(jobs["merge"]), 1)
        search = self.here / "artifacts/faultline/results/search"
        self.assertTrue((search / "index.html").exists())
        self.assertEqual((search / "untried.txt").read_text(), "")
        self.assertIn('"adopted":true', (search / "shard-1/campaign.jsonl").read_text())


if __name__ == "__main__":
    main()

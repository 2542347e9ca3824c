"""Tests runs that share a start.

usage: shared_starts_test.py [TEST] PROGRAM
"""
import json
import re
import time
from pathlib import Path
from typing import Any

from scratch_target import ScratchTarget, main

TEST = "--target ./kv --env virtual --nemesis point --time-limit 6 --rate 5"
SERVER = """
echo up
sleep 1
echo 1 >other
while sleep 0.5; do echo 1 >>log; done
"""


class Search(ScratchTarget):
    def setUp(self) -> None:
        super().setUp()
        self.need_virtual_time()
        self.describe(start=["sh", "-c", SERVER], timeouts={"start": 2, "recovery": 2})

    def read(self, name: str) -> Any:
        return json.loads((self.here / name).read_text())

    def history(self, run: str | Path = "results/latest") -> str:
        return (self.here / run / "history.jsonl").read_text()

    def records(self, folder: str) -> list[Any]:
        lines = (self.here / folder / "campaign.jsonl").read_text().splitlines()[1:]
        return sorted(map(json.loads, lines), key=lambda run: int(run["run"]))

    def starts(self, folder: str) -> list[list[str]]:
        return [re.findall(r"--start-seed (\d+)", run["repeat"]) for run in self.records(folder)]


class Starts(Search):
    def test_the_file_of_an_older_run_starts_its_clients_as_that_did(self) -> None:
        def is_warm(fields: str) -> bool:
            self.write("run.yaml", f"target: ./kv\nenv: virtual\n{fields}steps: [writes: 1]\n")
            self.run_program("test --scenario run.yaml")
            return bool(self.read("results/latest/test.json").get("warm-start"))

        self.assertFalse(is_warm("seed: 1\n"))
        self.assertTrue(is_warm(""))
        self.assertIn("warm-start: true", (self.here / "results/latest/scenario.yaml").read_text())
        self.assertTrue(is_warm("seed: 1\nwarm-start: true\n"))

    def test_a_block_of_runs_starts_once(self) -> None:
        series = f"test {TEST} --seed 5 --test-count 5 --runs-per-start 3 --jobs 1"
        ended = self.run_program(f"{series} --keep-all --results all")
        self.assertIn("checkpoints: 3 of 5 runs went on from a checkpoint", ended.stdout)
        self.assertRegex(ended.stdout, r"repeat .* --runs-per-start 3 .*--test-count 5\n")
        runs = sorted(self.here.glob("all/kv-*/2*"))
        self.assertEqual([self.read(f"{run}/test.json").get("start-seed") for run in runs],
                         [None, 5, 5, None, 8])
        for run in runs:
            repeat = self.read(f"{run}/results.json")["repeat"].split(" ", 1)[1]
            self.assertNotIn("checkpoints:", self.run_program(repeat).stdout)
            self.assertEqual(self.history("all/latest"), self.history(run))
        ended = self.run_program(f"{series} --checkpoint-memory 0")
        self.assertNotIn("checkpoints:", ended.stdout)
        self.assertEqual(self.history(), self.history(runs[-1]))

    def test_shards_and_jobs_do_not_change_the_blocks(self) -> None:
        campaign = f"campaign {TEST} --seeds 3,7-10 --runs-per-start 3"
        ended = self.run_program(f"{campaign} --jobs 1 --dir c --verbose")
        self.assertIn("checkpoints: 3 of 5 runs", ended.stdout)
        self.assertEqual(self.starts("c"), [[], ["3"], ["3"], [], ["9"]])
        self.run_program(f"{campaign} --jobs 2 --shard 0/2 --dir s")
        self.assertEqual(self.starts("s"), self.starts("c")[::2])
        ended = self.run_program(f"campaign {TEST} --seeds 3,7-10 --dir c", 254)
        self.assertIn("not --runs-per-start 3", ended.stderr)

    def test_a_start_of_the_user_is_kept(self) -> None:
        self.run_program(f"campaign {TEST} --seeds 1-2 --start-seed 77 --dir c")
        self.assertEqual(self.starts("c"), [["77"], ["77"]])

    def test_the_schedule_of_a_cluster_gives_its_run(self) -> None:
        self.run_program("test --target raft --env virtual --nodes 3 --time-limit 1")
        self.assertIn("byte for byte", self.run_program("replay --from-schedule").stdout)

    def test_a_run_with_the_start_of_another_seed_installs_nothing_in_virtual_time(self) -> None:
        self.describe(start=["sh", "-c", SERVER],
                      install=["sh", "-c", "date +%s >>{cache}/installed"])
        before = int(time.time())
        self.run_program(f"test {TEST} --seed 2 --start-seed 1")
        [installed] = self.here.glob("cache/**/installed")
        [moment] = installed.read_text().split()
        self.assertTrue(before <= int(moment) <= time.time(), moment)

    def test_tree_is_accepted_and_changes_nothing(self) -> None:
        self.run_program(f"test {TEST}")
        alone = self.history()
        self.assertIn("--tree has no effect", self.run_program(f"test {TEST} --tree 6").stderr)
        self.assertEqual(self.history(), alone)
        self.run_program(f"campaign {TEST} --tree 6 --seeds 1 --dir c")
        self.assertIn("--tree many", self.run_program(f"test {TEST} --tree many", 254).stderr)

    def test_runs_from_a_checkpoint_count_the_time_of_their_nodes(self) -> None:
        busy = "i=0; while [ $i -lt 1000000 ]; do i=$((i + 1)); done"
        for folder, work in (("idle", ":"), ("busy", busy)):
            self.describe(start=["sh", "-c", f"echo up; sleep 1; {work}; exec sleep 999"])
            self.run_program("campaign --target ./kv --env virtual --nemesis none --time-limit 3 "
                             f"--rate 5 --seeds 1-3 --jobs 1 --dir {folder}")
        idle, working = (self.records(folder)[-1] for folder in ("idle", "busy"))
        self.assertIn("--start-seed", working["repeat"])
        self.assertGreater(working["cpu-seconds"], idle["cpu-seconds"] + 0.1)


if __name__ == "__main__":
    main()

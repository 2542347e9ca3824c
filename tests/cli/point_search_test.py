"""Tests the counts of points in runs and campaigns, and how faults at points are shown.

usage: point_search_test.py [TEST] PROGRAM
"""
import collections
import json
from typing import Any

from scratch_target import ScratchTarget, main

POINTS = "--nemesis point --time-limit 4 --nodes 3"
# Once a second it empties its file and writes it again. It does not start with an empty file.
CARELESS = """
[ ! -e state ] || [ -s state ] || exit 1
echo up
while sleep 1; do
  echo 1 >state
done
"""


class PointSearch(ScratchTarget):
    def read(self, name: str) -> Any:
        return json.loads((self.here / name).read_text())

    def lines(self, name: str) -> list[Any]:
        text = (self.here / name).read_text()
        return [json.loads(line) for line in text.splitlines() if not line.startswith("#")]

    def repeats(self, folder: str) -> list[str]:
        runs = self.lines(f"{folder}/campaign.jsonl")[1:]
        return [run["repeat"] for run in sorted(runs, key=lambda run: int(run["run"]))]

    def strikes(self, run: str = "results/latest") -> list[Any]:
        """Returns the completions of the strikes that hit."""
        return [op for op in self.lines(f"{run}/history.jsonl")[1:]
                if op[1:4] == ["nemesis", "info", "strike"] and len(op) == 6]

    def page(self, name: str) -> Any:
        text = (self.here / name).read_text()
        return json.loads(text.split('id="run">')[1].split("</script>")[0])


class Counts(PointSearch):
    def test_a_run_stores_its_points_and_hits(self) -> None:
        self.run_program(f"test {POINTS}")
        points = self.read("results/latest/points.json")["points"]
        hits = collections.Counter((op[5][1], op[5][0]) for op in self.strikes())
        self.assertTrue(hits)
        self.assertEqual({(point["name"], fault): times for point in points
                          for fault, times in point["hits"].items()}, hits)
        slots = [point["slots"] for point in points]
        self.assertEqual(slots, sorted(slots))
        page = self.page("results/latest/report.html")
        self.assertEqual(page["points"][0]["points"], points)
        self.assertEqual([fault["from"] for fault in page["faults"]],
                         [op[0] for op in self.strikes()])

    def test_a_run_without_the_nemesis_has_no_points(self) -> None:
        ended = self.run_program("test --nemesis kill --time-limit 2 --test-count 2")
        self.assertNotIn("points:", ended.stdout)
        self.assertFalse((self.here / "results/latest/points.json").exists())

    def test_the_same_seeds_give_the_same_runs(self) -> None:
        ended = self.run_program(f"campaign {POINTS} --seeds 1-10 --jobs 1 --dir one --verbose")
        self.run_program(f"campaign {POINTS} --seeds 1-10 --jobs 8 --dir many --keep-all")
        repeats = self.repeats("one")
        self.assertEqual(repeats, self.repeats("many"))
        self.assertEqual(self.read("one/campaign-points.json"),
                         self.read("many/campaign-points.json"))
        last = self.lines("many/runs/seed-10/latest/history.jsonl")
        self.run_program(repeats[-1])
        self.assertEqual(self.lines("results/latest/history.jsonl"), last)
        series = self.run_program(f"test {POINTS} --test-count 10")
        self.assertEqual(self.lines("results/latest/history.jsonl"), last)
        [summary] = [line for line in ended.stdout.splitlines() if line.startswith("points: ")]
        self.assertIn(summary, series.stdout)

    def test_a_list_of_the_user_is_kept(self) -> None:
        self.run_program(f"campaign {POINTS} --seeds 1-5 --prefer abcdef:eio --dir c")
        self.assertIn("--prefer abcdef:eio ", self.repeats("c")[-1] + " ")

    def test_a_preference_without_effect_gets_a_note(self) -> None:
        self.assertNotIn("--prefer", self.run_program(f"test {POINTS}").stdout)
        for options in (POINTS, "--nemesis kill --time-limit 2"):
            self.assertIn("no fault of --prefer",
                          self.run_program(f"test {options} --prefer abcdef:eio").stdout)

    def test_a_resumed_campaign_remembers(self) -> None:
        command = f"campaign {POINTS} --seeds 1-5 --jobs 1 --dir c"
        self.run_program(command)
        journal = self.here / "c/campaign.jsonl"
        journal.write_text("".join(journal.read_text().splitlines(keepends=True)[:-1]))
        self.run_program(command)
        self.assertEqual(self.read("c/campaign-points.json")[0]["runs"], 6)

    def test_merge_adds_up_the_shards(self) -> None:
        for shard in (0, 1):
            self.run_program(f"campaign {POINTS} --seeds 1-4 --shard {shard}/2 --dir s{shard}")
        ended = self.run_program("campaign merge s0 s1 s1 --html all.html --verbose")
        self.assertIn("\npoints: ", ended.stdout)
        self.assertEqual(self.page("all.html")["points"][0]["runs"], 4)
        self.write("s0/campaign-points.json", '[{"runs": 2, "points": [{"id": 7}]}]')
        (self.here / "s1/campaign-points.json").unlink()  # as in earlier versions
        ended = self.run_program("campaign merge s0 s1")
        self.assertNotIn("points: ", ended.stdout)
        self.assertRegex(ended.stderr, r"^[^\n]*s0/campaign-points.json: left out[^\n]*\n$")


class Failures(PointSearch):
    SENTENCE = r"\d+\.\d{3} s  n1 (was killed|lost power) [^\n]*`state`"

    def test_the_strike_is_named_everywhere_and_survives_shrinking(self) -> None:
        self.need_virtual_time()
        self.describe(start=["sh", "-c", CARELESS], timeouts={"start": 2, "recovery": 2})
        options = ("--target ./kv --env virtual --nemesis point --time-limit 20 --rate 2 "
                   "--avoid point:eio,point:enospc,point:short-write")
        ended = self.run_program(f"campaign {options} --seeds 1-20 --jobs 1 --dir c", 1)
        self.assertRegex(ended.stdout, "  fault    " + self.SENTENCE)
        ended = self.run_program(self.repeats("c")[-1] + " --junit out.xml", 1)
        self.assertRegex(ended.stdout, self.SENTENCE)
        self.assertRegex((self.here / "out.xml").read_text(), self.SENTENCE)
        self.assertIn("`state`", str(self.page("results/latest/report.html")["story"]))
        run = (self.here / "results/latest").resolve().name
        for command in ("replay", "replay --from-schedule"):
            self.assertIn("byte for byte", self.run_program(f"{command} {run}", 1).stdout)
        ended = self.run_program(f"shrink {run} --output small.jsonl", 1)
        self.assertRegex(ended.stdout, self.SENTENCE)
        [strike] = [op for op in self.lines("small.jsonl")[1:] if op[3] == "strike"]
        self.assertEqual(strike[5][2:4], ["n1", 1])
        self.run_program("test --schedule small.jsonl", 1)


if __name__ == "__main__":
    main()

"""The nemeses of disks, and `--power-failure posix`, with scripts as nodes.

usage: disks_test.py [TEST] PROGRAM
"""
import json
from typing import Any

from scratch_target import ScratchTarget, main

SECOND = 1_000_000_000
NODES = ("n1", "n2", "n3")
# It says what it finds of its data and its configuration, which it changes.
STORE = """
echo "found $(cat data 2>/dev/null | cksum) $(cat config)"
[ -e data ] || { seq 3000 >data; sync data; echo changed >config; sync; }
[ "$1" != strict ] || seq 3000 | cmp -s - data || exit 1
echo up
exec sleep 9999
"""
# It syncs a new file in each life, and not the directory.
CREATES = """
echo "found $(ls | wc -l)"
echo data >file$$
sync file$$
echo up
exec sleep 9999
"""
# It says how many milliseconds each sync takes.
TIMES_SYNCS = """
echo up
while sleep 0.2; do
  before=$(date +%s%3N)
  sync config
  echo "found $(($(date +%s%3N) - before))"
done
"""
# After a failed write it lives on, but is no longer ready. Only n2 recovers by itself.
FREEZES = """
: >serving
while echo 1 >>log; do sleep 0.1; done
rm serving
case $PWD in */n2) sleep 1.5; : >serving; esac
exec sleep 9999
"""
COPIES_ITSELF = "cat /bin/sleep >next; chmod +x next; mv next own; echo up; exec ./own 9999"


class Disks(ScratchTarget):
    def install(self, script: str, how: str = "lax", **fields: Any) -> None:
        self.write("kv/node.sh", script)
        self.write("kv/config", "installed")
        self.describe(nodes=3, start=["sh", "{target}/node.sh", how],
                      files={"config": "{target}/config"}, timeouts={"start": 5, "recovery": 2},
                      **fields)

    def schedule(self, nemesis: str, faults: list[tuple[str, str]], code: int = 0,
                 power_failure: str = "any") -> str:
        lines: list[Any] = [{"faultline": "schedule", "target": "kv", "environment": "virtual",
                             "workload": "unique-ids", "nodes": 3, "nemeses": [nemesis],
                             "power-failure": power_failure}]
        for second, (f, value) in enumerate(faults, 1):
            lines.append([second * SECOND, "nemesis", "invoke", f, None, value])
        lines.append([(len(faults) + 1) * SECOND, 0, "invoke", "generate"])
        self.write("schedule.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        ended = self.run_program("test --schedule schedule.jsonl", code)
        return ended.stderr if code == 254 else ended.stdout

    def log(self, node: str) -> str:
        return (self.here / f"results/latest/{node}.log").read_text()

    def found(self, node: str) -> list[list[str]]:
        lines = self.log(node).splitlines()
        return [line.split()[1:] for line in lines if line.startswith("found")]

    def test_only_a_node_that_froze_on_disk_errors_is_restarted_by_the_heal(self) -> None:
        self.install(FREEZES, ready={"run": ["test", "-e", "serving"]})
        self.schedule("disk", [("fail-disk", "n1=full n2=full n3=slow")])
        self.assertEqual([self.log(node).count(": killed") for node in NODES], [1, 0, 0])
        self.assertNotIn("power failed", self.log("n1"))

    def test_a_disk_is_slow_until_the_heal(self) -> None:
        self.install(TIMES_SYNCS)
        self.schedule("slow-disk", [("slow-disk", "n2=300"), ("speed-up-disks", "")])
        fast, slow = ([int(line[0]) for line in self.found(node)] for node in ("n1", "n2"))
        self.assertLess(max(*fast, slow[0], slow[-1]), 30)
        self.assertTrue(30 < max(slow) < 330, slow)

    def test_a_slow_disk_needs_a_node_and_a_time(self) -> None:
        self.install(TIMES_SYNCS)
        for wrong in ("n2", "n2=", "n4=5", "n2=0", "n2=2001", "n2=5x", "n2=99999999999"):
            cause = "found n4" if wrong == "n4=5" else "1 to 2000 milliseconds"
            self.assertIn(cause, self.schedule("slow-disk", [("slow-disk", wrong)], 254))

    def test_a_file_stays_damaged(self) -> None:
        self.install(STORE)
        damages = ["n1=flipped-bit", "n1=misplaced-block", "n1=truncated"]
        self.schedule("file-damage", [("file-damage", damage) for damage in damages])
        sums, sizes, configs = zip(*self.found("n1")[1:])
        self.assertEqual(len(set(sums)), 3)
        self.assertEqual(sizes[:2], ("13893", "13893"))
        self.assertLess(int(sizes[2]), 13893)
        self.assertEqual(set(configs), {"changed"})
        self.assertIn("/data has a flipped bit at offset", self.log("n1"))

    def test_a_node_without_a_synced_file_is_left_alone(self) -> None:
        self.install("echo found; echo data >data; echo up; exec sleep 9999")
        said = self.schedule("file-damage", [("file-damage", "n1=truncated")])
        self.assertIn("file-damage: no synced file", said)
        self.assertEqual(len(self.found("n1")), 1)

    def test_a_damaged_node_may_stay_down_only_if_its_target_says_so(self) -> None:
        fault = [("file-damage", "n2=flipped-bit")]
        self.install(STORE, "strict")
        self.assertIn("n2 does not stay up", self.schedule("file-damage", fault, code=1))
        self.install(STORE, "strict", may_stay_down=["file-damage"])
        self.assertIn("the target allows that", self.schedule("file-damage", fault))

    def test_a_wiped_node_has_only_what_was_installed(self) -> None:
        self.install(STORE)
        self.schedule("wipe", [("wipe", "n3")])
        self.assertEqual([words[1:] for words in self.found("n3")], [["0", "installed"]] * 2)

    def test_all_kinds_of_damage_hit_the_same_minority(self) -> None:
        self.install(STORE)
        for seed in (1, 2, 3):
            self.run_program(f"test --target kv --env virtual --seed {seed} --time-limit 6 --rate 5"
                             " --nemesis file-damage,wipe,disk-corruption --nemesis-interval 0.3")
            self.assertEqual(sum(len(self.found(node)) > 1 for node in NODES), 1)

    def test_only_posix_loses_the_name_of_a_synced_file(self) -> None:
        self.install(CREATES)
        for power_failure in ("any", "posix"):
            self.schedule("kill", [("restart", "n1")] * 12, power_failure=power_failure)
            self.assertEqual(self.found("n1")[-1] == ["13"], power_failure == "any")

    def test_a_node_can_run_a_program_that_it_has_not_synced(self) -> None:
        self.install(COPIES_ITSELF)
        self.schedule("kill", [("restart", "n1")] * 3)


if __name__ == "__main__":
    main()

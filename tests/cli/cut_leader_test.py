"""The op cut-and-change of the nemesis `membership`, mostly with nodes that are shell scripts.

usage: cut_leader_test.py [TEST] PROGRAM
"""
import json
from typing import Any

from scratch_target import ScratchTarget, main

SECOND = 1_000_000_000
USAGE = 254
# Only n1 is ever ejected, and then it aborts. All hosts share /dev/shm.
NODE = """echo up
[ "$1" = n1 ] || exec sleep 999
while sleep 0.2; do [ -e /dev/shm/eject-n1 ] && rm /dev/shm/eject-n1 && kill -ABRT $$; done
"""
# It notes how it was called and which hosts it reaches. The member is ejected 4 s later.
REMOVE = """#!/bin/bash
for number in 1 2 3 4 5; do
  timeout 0.1 bash -c ": </dev/tcp/n$number/9" 2>/dev/null
  [ $? = 124 ] || reached+=" n$number"
done
echo "$* reaches$reached" >>/mnt/run/asked
echo $(($(date +%s%N) + 4000000000)) >/dev/shm/removed
exit 1
"""
LIST = """#!/bin/sh
if [ -e /dev/shm/removed ] && [ "$(date +%s%N)" -gt "$(cat /dev/shm/removed)" ]; then
  touch /dev/shm/eject-n1
  echo n2 n3 n4 n5
else
  echo n1 n2 n3 n4 n5
fi
"""


def addresses(*numbers: int) -> str:
    return ",".join(f"10.99.0.{number}" for number in numbers)


class CutLeader(ScratchTarget):
    def describe_members(self, *arguments: str) -> None:
        self.write("kv/node.sh", NODE)
        self.write("kv/remove.sh", REMOVE)
        self.write("kv/list.sh", LIST)
        self.describe(nodes=5, start=["sh", "{target}/node.sh", "{node}"],
                      leader={"run": ["echo", "n4"]},
                      members={"list": {"run": ["{target}/list.sh"]},
                               "remove": ["{target}/remove.sh", "{node}", *arguments],
                               "add": ["sh", "-c", "rm /dev/shm/removed; touch /mnt/run/added"]})

    def schedule(self, value: Any, code: int = 0) -> str:
        lines: list[Any] = [
            {"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 5,
             "workload": "unique-ids", "nemeses": ["membership"]},
            [0, 0, "invoke", "generate"],
            [SECOND, "nemesis", "invoke", "cut-and-change", None, value],
            [SECOND, "nemesis", "invoke", "restore-members"]]
        self.write("cut.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        ended = self.run_program("test --schedule cut.jsonl", code)
        return ended.stdout + ended.stderr

    def kept(self, name: str) -> str:
        return (self.here / "results/latest" / name).read_text()

    def test_the_leader_is_cut_off_with_a_minority_and_asked_first(self) -> None:
        self.describe_members("{member_address}", "{addresses}")
        said = self.schedule(["remove", "n1", "leader", 3000])
        self.assertEqual(self.kept("asked"),
                         f"n4 10.99.0.1 {addresses(4, 2, 3, 1, 5)} reaches n2 n4\n")
        self.assertIn('["remove","n1","n4 n2",3000]', self.kept("history.jsonl"))
        self.assertNotIn("did nothing", said, "the cut counts, though the command has failed")
        self.assertIn("after it had been removed from the cluster", said)
        self.assertEqual(self.kept("added"), "", "the change that came late was undone")

    def test_a_member_that_a_command_may_look_up_keeps_its_position(self) -> None:
        self.describe_members("{member_index}", "{addresses}")
        self.schedule(["remove", "n1", "n3", 3000])
        self.assertEqual(self.kept("asked"), f"n3 0 {addresses(1, 2, 3, 4, 5)} reaches n3\n")

    def test_mistakes_in_a_schedule_are_reported(self) -> None:
        self.describe_members()
        for value, why in ((["lead", "n1", "leader", 1], "expected remove or add-voter"),
                           (["remove", "n1 n2", "leader", 1], "one member"),
                           (["remove", "n1", "n9", 1], "n9"),
                           (["remove", "n1", "", 1], "no node is named")):
            self.assertIn(why, self.schedule(value, USAGE))

    def test_the_simulator_has_it_only_with_the_nemesis_point(self) -> None:
        for nemeses, has_it in (("membership", False), ("membership,point", True)):
            self.run_program(f"test --nodes 3 --nemesis {nemeses} --no-swarm --time-limit 120 "
                             "--nemesis-interval 0.2 --rate 50 --seed 4")
            self.assertEqual("cut-and-change" in self.kept("history.jsonl"), has_it, nemeses)


if __name__ == "__main__":
    main()

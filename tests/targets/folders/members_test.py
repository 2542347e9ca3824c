"""The commands that change the members of a shipped target work on its real servers."""
import json
import subprocess
import tempfile
import unittest

from clients_test import System, is_installed
from installed import FAULTLINE


class MembersTest(unittest.TestCase):
    def play(self, name, steps):
        """A step that is not carried out, or that the list of members contradicts, is unknown."""
        system = System(name)
        self.addCleanup(system.end)
        for package in system.target["packages"]:
            if not is_installed(package):
                self.skipTest(f"{name} needs the package {package}")
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file, \
                tempfile.TemporaryDirectory() as results:
            json.dump({"target": name, "env": "virtual", "nodes": 5, "steps": [
                {"writes": 2}, {"name": {"a": "leader", "b": "follower"}}, *steps, {"writes": 2}]},
                file)
            file.flush()
            ended = subprocess.run([FAULTLINE, "test", file.name, "--results", results],
                                   capture_output=True, text=True)
        self.assertRegex(ended.stdout, r"(?m)^  steps +valid$", ended.stderr)
        self.assertRegex(ended.stdout, r"(?m)^  contents +valid")

    def test_craft_has_learners_and_hands_over(self):
        self.play("craft", [{"hand-over": "b"}, {"demote": "a"}, {"add-member": "a"},
                            {"remove-member": "b"}, {"add-member": "b"}])

    def test_nats_takes_the_wanted_one_of_two_spare_servers(self):
        self.play("nats", [{"remove-member": "a"}, {"remove-member": "b"}, {"writes": 2},
                           {"add-member": "a"}, {"add-member": "b"}])

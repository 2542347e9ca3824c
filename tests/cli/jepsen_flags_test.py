"""Tests that each standard option of jepsen.cli works, or says what to use instead.

usage: jepsen_flags_test.py [TEST] PROGRAM
"""
import json

from scratch_target import ScratchTarget, main


class JepsenFlags(ScratchTarget):
    def refusal(self, arguments: str) -> str:
        return self.run_program(arguments, 254).stderr

    def test_each_node_may_have_a_flag_of_its_own(self) -> None:
        said = self.run_program("test --node n1 -n n2 --node=n3 --concurrency 2n --time-limit 2 "
                                "--test-count 1 --strict-host-key-checking --logging-json").stdout
        plan = json.loads((self.here / json.loads(said)["run"] / "test.json").read_text())
        self.assertEqual((plan["nodes"], plan["concurrency"]), (3, 6))

    def test_the_options_of_ssh_are_other_spellings(self) -> None:
        for jepsens, ours in (("--username", "--ssh-user"), ("--ssh-private-key", "--ssh-key")):
            for command in ("test", "campaign"):
                self.assertIn(f"{ours}: this option is for --env ssh",
                              self.refusal(f"{command} --env sim {jepsens} x"))
            self.assertIn(f"{ours} is given twice", self.refusal(f"test {jepsens} x {ours} y"))
        self.assertIn("--ssh-known-hosts none", self.refusal(
            "test --env sim --ssh-known-hosts none --strict-host-key-checking"))

    def test_the_options_of_serve_are_other_spellings(self) -> None:
        (self.here / "results").mkdir()
        self.assertIn("--port", self.refusal("serve -p x"))
        self.assertIn("--address is given twice", self.refusal("serve -b x --address y"))

    def test_the_others_name_what_to_use_instead(self) -> None:
        (self.here / "results").mkdir()
        for arguments, advice in (("test --password hunter2", "FAULTLINE_SSH_PASSWORD"),
                                  ("test --password=hunter2", "FAULTLINE_SSH_PASSWORD"),
                                  ("test --leave-db-running", "--keep-data"),
                                  ("test --no-ssh", "--env local"),
                                  ("test --tarball x.tgz", "--versions"),
                                  ("test --package-url x.tgz", "--versions"),
                                  ("campaign --test-count 3", "--seeds"),
                                  ("analyze -t -1", "as an argument"),
                                  ("analyze --test x", "as an argument"),
                                  ("serve --port x --host 0.0.0.0", "--address 0.0.0.0"),
                                  ("test-all", "use: campaign")):
            said = self.refusal(arguments)
            self.assertIn(advice, said)
            self.assertNotIn("hunter2", said)
        self.assertIn("has no option --password", self.refusal("check x --password y"))


if __name__ == "__main__":
    main()

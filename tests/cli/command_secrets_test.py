"""Tests that `export` withholds the secrets of `faultline run`, and that the run still replays.
All secrets here are made up.

usage: command_secrets_test.py [TEST] PROGRAM
"""
import json
import subprocess

from scratch_target import ScratchTarget, main

MARK = "zq81madeup"  # Every secret has it, so no exported file may.


class CommandSecrets(ScratchTarget):
    def export(self, *command, **variables):
        """Exports a failed run of the command. Returns the copy, and the secrets that it needs."""
        self.need_virtual_time()
        plain = {"PATH": "/usr/bin:/bin", "XDG_CACHE_HOME": f"{self.here}/cache"}
        self.variables = plain | variables
        ended = subprocess.run([self.program, "run", "--junit", "out.xml", "--", *command],
                               cwd=self.here, env=self.variables, stdin=subprocess.DEVNULL,
                               capture_output=True)
        self.assertEqual(ended.returncode, 1, ended.stderr)
        self.assertIn(MARK, (self.here / "results/latest/n1.log").read_text())
        self.run_program("export results out.xml --to upload")
        self.variables = plain
        self.assert_lacks(MARK)
        withheld, = self.here.glob("upload/**/withheld.json")
        return withheld.parent.relative_to(self.here), json.loads(withheld.read_text())

    def assert_lacks(self, text):
        for file in [*self.here.glob("upload/**/*"), *self.here.glob("cache/**/commands/*")]:
            self.assertFalse(file.is_file() and text.encode() in file.read_bytes(), file)

    def assert_replays_only_with(self, run, secrets):
        self.assertIn("without its secrets", self.run_program(f"replay {run}", 254).stderr)
        self.variables |= secrets
        self.assertIn("byte for byte", self.run_program(f"replay {run}", 1).stdout)

    def test_arguments(self):
        secrets = {"API_TOKEN": f"{MARK}-1", "password": f"it's <\"{MARK}\"",
                   "api_key": MARK * 30, "argument_PASSWORD": f"{MARK}-4"}
        run, needed = self.export(
            "sh", "-c", 'echo "$@"; exit 1', "sh", f"{MARK}-1", f"--password={secrets['password']}",
            "--api-key", MARK * 30, f"db://me:{MARK}-4@db", "--token-file", "harmless",
            API_TOKEN=f"{MARK}-1")
        self.assertEqual(needed.keys(), secrets.keys())
        self.assert_replays_only_with(run, secrets)

    def test_a_line_that_is_cut_in_the_middle_of_a_secret(self):
        secrets = {"API_TOKEN": MARK * 30}
        run, _ = self.export("sh", "-c", "echo refused: $API_TOKEN; exit 1", **secrets)
        self.assert_replays_only_with(run, secrets)

    def test_a_script(self):
        _, needed = self.export(
            "sh", "-c", f"echo --token {MARK}1; API_KEY={MARK}2 echo -e=DB_PW={MARK}3 --no-auth "
            f"tests/a.py 'X-Key: {MARK}4' 'a bearer token' --password $PATH; exit 1")
        self.assertEqual(needed.keys(), {"token", "API_KEY", "DB_PW", "X_Key"})

    def test_logins(self):
        self.export("sh", "-c", f"""
            echo curl -sSu 'me:a;b {MARK}1' -H 'Authorization: Basic {MARK}2'
            echo mysql -p{MARK}3; echo sshpass -p {MARK}4; echo tool -u me -p "{MARK}5"
            API_KEY="{MARK}6" echo "$@"; exit 1""", "sh", "-u", f"me:{MARK}7", f"--user=me:{MARK}8",
                    "-u", f"{MARK}999999:", "Basic bWU6bWFkZS11cA==",
                    "-u", "me", "-password", f"{MARK}0")
        self.assert_lacks("bWU6bWFkZS11cA")

    def test_options_that_only_resemble_secrets(self):
        _, needed = self.export(
            "sh", "-c", f"""echo --token {MARK} --sort-key created 'basic usage' mysql
            echo mkdir -p folder; echo python -u a.py -p plugin; echo -u 1000:1000 -p 80:80
            echo -u redis://localhost; exit 1""")
        self.assertEqual(needed.keys(), {"token"})

    def test_short_secrets(self):
        secrets = {"token": MARK, "password": "q~1", "password_2": "q~2", "password_3": "q~3",
                   "argument_PASSWORD": "q~4"}
        run, _ = self.export("sh", "-c", 'echo "$@"; exit 1', "sh", "--token", MARK, "--password",
                             "q~1", "-u", "me:q~2", "-pq~3", "db://me:q~4@db")
        self.assert_lacks("q~")
        self.assert_replays_only_with(run, secrets)

    def test_the_variables_of_ci_systems(self):
        self.export("sh", "-c", "env; exit 1", CI_JOB_JWT=f"{MARK}1", SSHPASS=f"{MARK}2",
                    DOCKER_AUTH_CONFIG=json.dumps({"auths": {"r": {"auth": f"{MARK}3"}}}),
                    SHOP_API_KEY_TEST=f"{MARK}4", SENTRY_DSN=f"https://{MARK}555555@host/1",
                    CHAT_WEBHOOK_URL=f"https://host/{MARK}6", STORAGE=f"A=b;AccountKey={MARK}7==",
                    HEADER=f"Authorization: Bearer {MARK}8")


if __name__ == "__main__":
    main()

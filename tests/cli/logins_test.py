"""A service with TLS, a secret from its setup, a login and pages, from end to end.

usage: logins_test.py [TEST] PROGRAM
"""
import json
import shutil
import subprocess
from pathlib import Path

from scratch_target import ScratchTarget, main

INIT = """
import http.client, ssl, sys
context = ssl._create_unverified_context(certfile=sys.argv[2] + "/both.pem",
                                         keyfile=sys.argv[2] + "/key.pem")
node = http.client.HTTPSConnection(sys.argv[1], 7000, context=context)
node.request("POST", "/init")
print(node.getresponse().read().decode())
"""
AUTHORITY = """[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
serial = serial
default_md = sha256
policy = any
copy_extensions = copy
[any]
commonName = supplied
"""
STEPS = "workload: api\nsteps:\n- writes: 8\n- compare: restart\n"


class Logins(ScratchTarget):
    def setUp(self):
        super().setUp()
        self.need_virtual_time()
        if not shutil.which("openssl"):
            self.skipTest("openssl is not installed")
        self.write("kv/store.py", (Path(__file__).parent / "guarded_store.py").read_text())
        self.write("kv/init.py", INIT)
        self.write("steps.yaml", STEPS)
        self.certify("both.pem", "key.pem", 2020)
        self.target = {
            "env": "virtual", "nodes": 2, "survives": ["kills"],
            "settings": {"bug": {"choices": ["none", "forgets"]}},
            "start": ["/usr/bin/python3", "-BS", "{target}/store.py", "{address}", "{first}",
                      "{secret:key}", "{set:bug}"],
            "setup": {"run": ["/usr/bin/python3", "-S", "{target}/init.py", "{address}",
                              "{target}"], "take": {"key": "/key"}},
            "ready": {"http": "https://{address}:7000/up"},
            "tls": {"ca": "both.pem", "certificate": "both.pem", "key": "key.pem", "name": "store"},
            "timeouts": {"start": 5},
            "api": {"login": {"call": "POST /login",
                              "with": {"body": {"password": "{secret:key}"}}},
                    "pages": {"list": {"argument": "cursor", "next": "/next_cursor"}},
                    "operations": [
                        {"f": "add", "http": "POST /notes",
                         "value": {"body": {"text": {"join": ["note", {"unique": True}]}}}},
                        {"f": "list", "http": "GET /notes"}, {"f": "me", "http": "GET /me"}]}}

    def certify(self, name, key, year):
        self.write("kv/ca.cnf", AUTHORITY)
        self.write("kv/index", "")
        for command in [
                f"req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {key} -out csr "
                "-subj /CN=store -addext subjectAltName=DNS:store",
                f"ca -config ca.cnf -batch -selfsign -rand_serial -keyfile {key} -in csr "
                f"-out {name} -startdate {year}0101000000Z -enddate 20990101000000Z"]:
            subprocess.run(["openssl", *command.split()], cwd=self.here / "kv", check=True,
                           capture_output=True)

    def play(self, options="steps.yaml", code=0):
        self.write("kv/target.json", json.dumps(self.target))
        ended = self.run_program(f"test {options} --target ./kv", code)
        return " ".join((ended.stdout + ended.stderr).split())

    def test_sessions_that_expire_or_are_lost_raise_no_alarm_and_the_run_repeats(self):
        self.play()
        self.play("--walk 3 --seed 2 --nemesis kill")
        self.assertIn("byte for byte", self.run_program("replay --from-schedule").stdout)

    def test_a_loss_on_a_later_page_is_found(self):
        self.assertRegex(self.play("steps.yaml --set bug=forgets", 1),
                         r"INVALID: list: /notes was \d+ items .* after a restart")

    def test_secrets_stay_out_of_the_history_and_of_an_export(self):
        self.play()
        run = (self.here / "results/latest").resolve()
        secrets = json.loads((run / "secrets.json").read_text())
        self.assertEqual(set(secrets.values()), {"key", "token"})
        logs = (run / "n1.log").read_text() + (run / "n2.log").read_text()
        self.run_program(f"export {run} --to out")
        exported = b"".join(one.read_bytes() for one in (self.here / "out").rglob("*.*")
                            if one.is_file())
        for secret in secrets:
            self.assertIn(secret, logs)
            self.assertNotIn(secret, (run / "history.jsonl").read_text())
            self.assertNotIn(secret.encode(), exported)
        self.assertIn("byte for byte", self.run_program(f"replay out/{run.name}").stdout)

    def test_certificates_are_checked_and_their_mistakes_named(self):
        self.certify("other.pem", "other-key.pem", 2020)
        self.certify("late.pem", "late-key.pem", 2090)
        right = self.target["tls"]
        for wrong, said in [
                ({"ca": "other.pem"}, "TLS: the node's certificate: self-signed"),
                ({"name": "shop"}, "hostname mismatch; give the name that it has"),
                ({"key": "other-key.pem"}, "other-key.pem is not the key of"),
                ({"certificate": "late.pem", "key": "late-key.pem"}, "is not valid on 2026-01-01"),
                ({"certificate": "store.py"}, "has no certificate in the PEM format"),
                ({"ca": "gone.pem"}, "there is no gone.pem")]:
            self.target["tls"] = right | wrong
            self.assertIn(said, self.play(code=(2, 254, 255)))

    def test_a_setup_that_lacks_its_secret_says_so(self):
        self.target["setup"]["take"]["key"] = "/root"
        self.assertIn("has printed no JSON with /root for the secret 'key'",
                      self.play(code=(2, 254, 255)))

    def test_doctor_says_that_the_login_is_refused(self):
        self.target["api"]["login"]["with"]["body"]["password"] = "wrong"
        self.write("kv/target.json", json.dumps(self.target))
        said = self.run_program("doctor --target ./kv", 2).stdout
        self.assertIn("the last answer was login-refused 401", said)
        self.assertIn("the login does not work", said)

    def test_doctor_says_that_a_given_token_is_refused(self):
        del self.target["api"]["login"]
        self.target["api"]["token"] = "{secret:key}"
        self.write("kv/target.json", json.dumps(self.target))
        said = self.run_program("doctor --target ./kv", 2).stdout
        self.assertIn('the nodes refuse what is in "token"', said)


if __name__ == "__main__":
    main()

"""Target folders that speak gRPC, with a real etcd in virtual time.

usage: PYTHONPATH=tests/cli grpc_targets_test.py [TEST] PROGRAM
"""
import json
import shutil
from pathlib import Path

from scratch_target import ScratchTarget, main

FAULTS = "--nemesis kill --time-limit 20"


class GrpcTarget(ScratchTarget):
    def setUp(self):
        super().setUp()
        shutil.copytree(Path(__file__).parent / "etcd", self.here / "kv")
        self.target = json.loads((self.here / "kv/target.json").read_text())
        self.client = self.target["client"]["grpc"]

    def history_of(self, options, code=0):
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        self.need_virtual_time()
        self.write("kv/target.json", json.dumps(self.target))
        ended = self.run_program(
            f"test --target ./kv --env virtual --seed 1 --no-swarm --json {options}", code)
        run = json.loads(ended.stdout.splitlines()[0])["run"]
        return (self.here / run / "history.jsonl").read_text()

    def test_a_register_survives_faults_and_its_run_repeats(self):
        history = self.history_of(f"--workload register --rate 30 {FAULTS}")
        for part in '"ok","read"', '"ok","write"', '"ok","cas"', "mismatch", "refused":
            self.assertIn(part, history)
        self.assertNotIn("malformed", history)
        self.assertEqual(self.history_of(f"--workload register --rate 30 {FAULTS}"), history)

    def test_stale_reads_are_found(self):
        self.client["read"]["body"]["serializable"] = True
        self.history_of("--workload register --rate 100 --nemesis partition --time-limit 20", 1)

    def test_statuses_decide_outcomes(self):
        options = "--workload register --rate 30 --nemesis none --time-limit 2"
        no_lease = {"method": "Put", "body": {"key": "k", "lease": 7}}
        for more, outcome in [({}, '"info","cas".*NOT_FOUND'),
                              ({"fail": {"NOT_FOUND": "no-lease"}}, '"fail","cas".*no-lease'),
                              ({"next": "NOT_FOUND"}, '"fail","cas".*not-leader'),
                              ({"body": {"lease": "{value}"}}, '"fail","cas".*bad-arguments')]:
            self.client["cas"] = no_lease | more
            self.assertRegex(self.history_of(options), outcome)

    def test_the_workload_api(self):
        del self.target["client"]
        self.target["api"] = {"proto": "kv.proto", "port": 2379, "reads": ["Range"],
                              "arguments": {"serializable": None}}
        history = self.history_of(f"--workload api {FAULTS}")
        self.assertRegex(history, '"ok",.*"Range".*mod_revision')
        self.assertNotIn("bad-arguments", history)

    def test_mistakes_are_refused_with_their_place(self):
        self.client["read"] |= {"json": "/kvs/0/valeu", "nothing": 404, "body": {"name": "{key}"}}
        self.client["write"]["method"] = "Set"
        self.client["cas"]["first"]["take"]["at"] = "/kvs/version"
        del self.client["port"]
        self.write("kv/target.json", json.dumps(self.target))
        said = " ".join(self.run_program("test --target ./kv", 254).stderr.split())
        for part in ["/client/grpc: 'port' is missing",
                     "/read/json: KeyValue has no field 'valeu'",
                     "/read/nothing: expected a gRPC status: OK,",
                     "/read/body: RangeRequest has no field 'name'",
                     "/write/method: there is no such method; there are: DeleteRange, Put,",
                     "/take/at: 'kvs' is a list"]:
            self.assertIn(part, said)


if __name__ == "__main__":
    main()

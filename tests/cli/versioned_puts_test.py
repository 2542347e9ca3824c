"""Tests the built-in model of puts that name a version.

usage: versioned_puts_test.py [TEST] PROGRAM
"""
import json

from own_models_test import Models
from scratch_target import main


class VersionedPuts(Models):
    def lab(self, *operations):
        self.write("ops.jsonl", json.dumps([
            {"ClientId": 0, "Call": 10 * i, "Return": 10 * i + 5,
             "Input": {"Op": int(f == "put"), "Key": "k", "Value": value * (f == "put"),
                       "Version": version * (f == "put")},
             "Output": {"Value": value * (f == "get"), "Version": version * (f == "get"),
                        "Err": error}}
            for i, (f, value, version, error) in enumerate(operations)], indent=1))

    def test_of_the_lab_are_recognised(self):
        first = [("get", "", 0, "ErrNoKey"), ("put", "a", 0, "OK")]
        for code, *operations in [
            (0, ("put", "b", 0, "ErrVersion"), ("get", "a", 1, "OK")),
            (0, ("put", "b", 1, "ErrMaybe"), ("put", "c", 1, "ErrMaybe"), ("get", "b", 2, "OK")),
            (0, ("put", "b", 1, "ErrWrongLeader"), ("get", "a", 1, "OK")),
            (1, ("put", "b", 1, "ErrMaybe"), ("get", "a", 1, "OK")),
            (1, ("put", "b", 1, "ErrVersion")),
            (1, ("put", "b", 0, "OK")),
            (1, ("put", "b", 5, "ErrNoKey")),
            (1, ("get", "", 0, "ErrNoKey")),
            (1, ("get", "a", 2, "OK")),
        ]:
            with self.subTest(operations):
                self.lab(*first, *operations)
                self.assertIn("model versioned-kv", self.check(code, "ops.jsonl --evidence e"))
                self.run_program("verify e")
                self.run_program("convert ops.jsonl converted.jsonl")
                self.check(code, "converted.jsonl")
                (self.here / "converted.jsonl").unlink()

    def test_a_counterexample_leaves_out_the_other_puts(self):
        self.lab(*[("put", "a", n, "OK") for n in range(100)], ("put", "b", 50, "OK"))
        self.assertRegex(self.check(1, "ops.jsonl"),
                         r'invalid: key "k": put "a" on version \d+ succeeded; after that, put "b"')

    def test_of_other_recorders_need_the_model(self):
        puts = [{"f": "put", "key": "k", "value": v, "version": 0, "result": True} for v in "ab"]
        get = {"f": "get", "key": "k", "result": {"value": "a", "version": 1}}
        self.record([puts[0], puts[1] | {"result": False}, get])
        self.check(0, "--model versioned-kv ops.jsonl")
        for unclear in {"result": None}, {"result": {"ok": False}}, {"status": "timeout"}:
            self.record([puts[0], puts[1] | unclear, get])
            self.check(0, "--model versioned-kv ops.jsonl")
        self.write("ops.csv", "f,key,value,version,result,call,return\n"
                   "put,k,a,0,true,1,2\nput,k,b,0,true,3,4\n")
        self.check(1, "--model versioned-kv ops.csv")
        self.record(puts)
        self.check(1, "--model versioned-kv ops.jsonl")


if __name__ == "__main__":
    main()

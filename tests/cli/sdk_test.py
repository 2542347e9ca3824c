"""Programs with the real SDKs of Antithesis, and the rest of what its machines offer to programs.

The SDKs are installed by pip, go and cargo when the test runs. Without these, or without a
connection to their registries, a test is skipped.
"""
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

from scratch_target import ScratchTarget, main

SHORT = "test --target kv --nemesis none --time-limit 1 --rate 5 --concurrency 1 --env "
BROKEN = 'INVALID: always "the stock is not negative" was false on n1'

PYTHON_NODE = """import sys, time
from antithesis.assertions import always, sometimes
always(3, "a length is true", {"ratio": float("nan")})
always(True, "details may be odd", {"file": "caf\\udce9", "number": 10**400})
sometimes(True, "it starts", {})
always(int(sys.argv[1]), "the stock is not negative", {"stock": float("-inf")})
print("up", flush=True)
time.sleep(999)
"""
PYTHON_CLIENT = """import json, os, sys
os.chdir("/")
from antithesis.assertions import always
for n, line in enumerate(sys.stdin):
    always(sys.argv[1] == "1", "the client agrees", {})
    print(json.dumps({"type": "ok", "value": f"{os.environ['FAULTLINE_PROCESS']}-{n}"}))
"""
GO_NODE = """package main

import (
    "fmt"
    "os"
    "time"

    "github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
    assert.Always(os.Args[1] == "1", "the stock is not negative", map[string]any{"stock": -1})
    fmt.Println("up")
    time.Sleep(999 * time.Second)
}
"""
RUST_NODE = """fn main() {
    antithesis_sdk::antithesis_init();
    let holds = std::env::args().nth(1).unwrap() == "1";
    antithesis_sdk::assert_always!(holds, "the stock is not negative");
    println!("up");
    std::thread::sleep(std::time::Duration::from_secs(999));
}
"""
RUST_PACKAGE = """[package]
name = "node"
version = "0.1.0"
edition = "2024"
[dependencies]
antithesis_sdk = "=0.4.0"
[profile.dev]
debug = false
"""


class RealSdks(ScratchTarget):
    def fetch(self, *command: str) -> None:
        if shutil.which(command[0]) is None:
            self.skipTest(f"needs {command[0]}")
        if subprocess.run(command, cwd=self.here, capture_output=True).returncode != 0:
            self.skipTest(f"{command[0]} cannot fetch the SDK")

    def assert_judged(self, *node: str) -> None:
        self.describe(start=[*node, "1"])
        self.assertIn("assertions", self.run_program(SHORT + "virtual --json").stdout)
        self.describe(start=[*node, "0"])
        for environment in ("virtual", "local"):
            self.assertIn(BROKEN, self.run_program(SHORT + environment, 1).stdout)

    def test_python(self):
        self.fetch(sys.executable, "-m", "pip", "install", "--target", "kv", "antithesis==0.4.0")
        self.write("kv/node.py", PYTHON_NODE)
        self.write("kv/client.py", PYTHON_CLIENT)
        self.assert_judged(sys.executable, "{target}/node.py")
        for environment in ("virtual", "local"):
            self.describe(client=[sys.executable, "{target}/client.py", "1"])
            self.run_program(SHORT + environment)
            self.describe(client=[sys.executable, "{target}/client.py", "0"])
            self.assertIn('"the client agrees" was false on clients',
                          self.run_program(SHORT + environment, 1).stdout)

    def test_go_without_cgo(self):
        self.write("main.go", GO_NODE)
        self.write("go.mod", "module node\n")
        self.fetch("go", "get", "github.com/antithesishq/antithesis-sdk-go/assert@v0.9.0")
        subprocess.run(["env", "CGO_ENABLED=0", "go", "build", "-o", "kv/node"], cwd=self.here,
                       check=True)
        self.assert_judged("{target}/node")

    def test_rust(self):
        self.write("src/main.rs", RUST_NODE)
        self.write("Cargo.toml", RUST_PACKAGE)
        self.fetch("cargo", "fetch")
        # Like Go, cargo then keeps what it has compiled of the SDK for the next time.
        built = Path(os.getenv("XDG_CACHE_HOME") or Path.home() / ".cache", "faultline-tests/cargo")
        subprocess.run(["cargo", "build", "--quiet", "--target-dir", built], cwd=self.here,
                       env=os.environ | {"CARGO_PROFILE_DEV_DEBUG": "false"}, check=True)
        self.assert_judged(shutil.copy(built / "debug/node", self.here))


class Files(ScratchTarget):
    def run_node(self, script: str, environment: str, code: int) -> str:
        line = {"antithesis_assert": {"assert_type": "always", "condition": False,
                                      "message": "the stock is not negative"}}
        self.write("kv/node.sh", f"line='{json.dumps(line)}'\n{script}\necho up; exec sleep 999")
        self.describe(start=["sh", "{target}/node.sh"])
        return self.run_program(SHORT + environment, code).stdout

    def test_a_program_without_an_sdk_has_an_output_directory(self):
        for environment in ("virtual", "local"):
            script = 'echo "$line" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"'
            self.assertIn(BROKEN, self.run_node(script, environment, 1))

    def test_a_violation_stays_when_another_process_empties_the_file(self):
        script = 'out=$ANTITHESIS_SDK_LOCAL_OUTPUT; echo "$line" >"$out"; sleep 2; : >"$out"'
        for environment in ("virtual", "local"):
            self.assertIn(BROKEN, self.run_node(script, environment, 1))

    def test_a_file_that_stays_empty_is_no_all_clear(self):
        self.assertIn("has not flushed its file",
                      self.run_node(': >"$ANTITHESIS_SDK_LOCAL_OUTPUT"', "virtual", 2))

    def test_the_shared_file_says_nothing_about_flushing(self):
        shared = '"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"'
        self.run_node(f": >{shared}", "virtual", 0)
        script = f"""echo '{{"antithesis_setup": {{}}}}' >{shared}
            : >$ANTITHESIS_SDK_LOCAL_OUTPUT"""
        self.assertIn("has not flushed its file", self.run_node(script, "virtual", 2))

    def test_a_violation_is_seen_though_the_file_has_not_shrunk(self):
        script = """out=$ANTITHESIS_SDK_LOCAL_OUTPUT; printf '{}%999s' >"$out"; sleep 1
            echo "$line" 1<>"$out"; sleep 1; : >$out"""
        self.assertIn(BROKEN, self.run_node(script, "virtual", 1))

    def test_details_that_are_not_utf8_do_not_hide_a_violation(self):
        script = r"""printf '%s, "details": {"key": "\377}"}}}' "${line%??}" \
            >$ANTITHESIS_SDK_LOCAL_OUTPUT"""
        self.assertIn(BROKEN, self.run_node(script, "virtual", 1))


class QuietPeriods(ScratchTarget):
    def test_a_command_stops_the_faults_and_they_resume(self):
        self.write("kv/commands/singleton_driver_quiet", """#!/bin/sh
! "$ANTITHESIS_STOP_FAULTS" soon && sleep 3 && "$ANTITHESIS_STOP_FAULTS" 4""")
        for name in ("first_quiet", "eventually_quiet"):
            self.write(f"kv/commands/{name}", '#!/bin/sh\n"$ANTITHESIS_STOP_FAULTS" 0.1')
        self.write("kv/target.json", json.dumps({
            "nodes": 3, "start": ["sleep", "999"],
            "workloads": {"w": {"commands": "{target}/commands"}}}))
        for seed in (1, 2, 3):
            self.run_program("test --target kv --env virtual --nemesis kill,pause --time-limit 12 "
                             f"--nemesis-interval 0.3 --seed {seed}")
            lines = next(self.here.glob("results/*/latest/history.jsonl")).read_text().splitlines()
            events = [event for event in map(json.loads, lines) if isinstance(event, list)]
            begin = next(e[0] for e in events if e[2:4] == ["ok", "singleton_driver_quiet"])
            faults = [e for e in events if e[1] == "nemesis" and e[2] == "invoke"
                      and e[3] in ("kill", "start", "pause", "resume")]
            before = [e[3] for e in faults if e[0] < begin]
            self.assertIn(before[-1], ("start", "resume"))
            self.assertGreater(min(e[0] for e in faults if e[0] >= begin), begin + 4e9)
        self.assertIn("the same history byte for byte", self.run_program("replay").stdout)


if __name__ == "__main__":
    main()

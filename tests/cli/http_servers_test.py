"""The workload `api` against servers of Node.js, Go, Python and gRPC, with all that they may do.

usage: http_servers_test.py [TEST] PROGRAM
"""
import json
import shutil
import subprocess

from scratch_target import ScratchTarget, main

SERVER = """
const fs = require("fs"), zlib = require("zlib"), [address, memory] = process.argv.slice(2);
const isKept = memory == "kept" && fs.existsSync("notes");
const notes = isKept ? JSON.parse(fs.readFileSync("notes")) : [];
const packers = [["gzip", zlib.gzipSync], ["deflate", zlib.deflateSync],
                 ["deflate", zlib.deflateRawSync]];
let answers = 0;
require("http").createServer(async (request, response) => {
  let body = "";
  for await (const part of request) body += part;
  if (!request.url.endsWith("/")) {
    const Location = `http://${request.headers.host}${request.url}/`;
    return response.writeHead(307, {Location}).end();
  }
  response.writeProcessing();
  if (request.url == "/version/") return response.end('{"version": 1}');
  if (memory == "locked") return response.writeHead(401).end();
  if (request.method == "POST") {
    fs.writeFileSync("notes", JSON.stringify(notes.concat(JSON.parse(body))));
    notes.push(JSON.parse(body));
    return response.end("{}");
  }
  const lines = [{at: process.hrtime.bigint() + ""}, ...notes].map(one => JSON.stringify(one));
  const [coding, pack] = packers[answers++ % 3];
  response.writeHead(200, {"Content-Encoding": coding, "X-Long": "x".repeat(20000)});
  response.end(pack(lines.join("\\n")));
}).listen(7000, address, () => console.log("up"));
"""
GO_SERVER = """package main

import ("compress/gzip"; "io"; "net"; "net/http"; "os"; "strings")

func main() {
    var notes []byte
    if os.Args[2] == "kept" { notes, _ = os.ReadFile("notes") }
    http.HandleFunc("/version", func(w http.ResponseWriter, r *http.Request) {})
    http.HandleFunc("/notes", func(w http.ResponseWriter, r *http.Request) {
        http.Redirect(w, r, "http://"+r.Host+"/v1", 308)
    })
    http.HandleFunc("/v1", func(w http.ResponseWriter, r *http.Request) {
        if r.Method == "POST" {
            notes, _ = io.ReadAll(r.Body)
            os.WriteFile("notes", notes, 0o644)
        }
        w.Header().Set("Link", strings.Repeat("x", 20000))
        w.WriteHeader(103)
        w.Header().Set("Content-Encoding", "gzip")
        w.Header().Set("Trailer", "X-Sum")
        packed := gzip.NewWriter(w)
        packed.Write(notes)
        packed.Close()
        w.Header().Set("X-Sum", "1")
    })
    listener, _ := net.Listen("tcp", os.Args[1]+":7000")
    println("up")
    http.Serve(listener, nil)
}
"""
KEPT = """
import os, sys
address, memory = sys.argv[1:]
notes = open("notes", "rb").read() if memory == "kept" and os.path.exists("notes") else b""
def keep(body):
    global notes
    notes = body
    with open("notes", "wb") as file:
        file.write(body)
"""
# It speaks HTTP/1.0, so the end of the connection ends the body.
PYTHON_SERVER = KEPT + """
import socketserver, wsgiref.simple_server as wsgi
def app(request, begin):
    if request["REQUEST_METHOD"] == "POST" and request["PATH_INFO"] == "/notes":
        keep(request["wsgi.input"].read(int(request["CONTENT_LENGTH"])))
    begin("200 OK", [("Set-Cookie", "x" * 3000)] * 9)
    yield from (notes[:3], notes[3:]) if request["PATH_INFO"] == "/notes" else [b"1"]
server = wsgi.make_server(address, 7000, app)
print("up", flush=True)
server.serve_forever(999)
"""
GRPC_SERVER = KEPT + """
import concurrent.futures, grpc
def add(request, context):
    return keep(request) or b""
def listed(request, context):
    context.send_initial_metadata([("long", "x" * 7000)])
    return notes + b"\\x12\\x7f" + b"x" * 127
calls = {"add": add, "list": listed, "ping": lambda *_: b""}
handler = grpc.method_handlers_generic_handler("Notes", {
    name: grpc.unary_unary_rpc_method_handler(call) for name, call in calls.items()})
server = grpc.server(concurrent.futures.ThreadPoolExecutor(2), [handler],
                     compression=grpc.Compression.Gzip)
server.add_insecure_port(address + ":7000")
server.start()
print("up", flush=True)
server.wait_for_termination()
"""
PROTO = """syntax = "proto3";
message Body { string title = 1; }
message Note { Body body = 1; string filler = 2; }
message Empty {}
service Notes {
  rpc add(Note) returns (Empty);
  rpc ping(Empty) returns (Empty);
  rpc list(Empty) returns (Note);
}
"""
OPERATIONS = [{"f": "add", "http": "POST /notes", "value": {"body": {"title": "plum"}}},
              {"f": "ping", "http": "POST /version"},
              {"f": "list", "http": "GET /notes"}, {"f": "version", "http": "GET /version"}]


class Servers(ScratchTarget):
    def play(self, command, memory, code, api={"operations": OPERATIONS}):
        self.need_virtual_time()
        self.write("notes/target.json", json.dumps({
            "start": [*command, "{address}", memory], "ready": {"log": "up"},
            "nodes": 1, "survives": ["kills"], "api": {"port": 7000} | api}))
        self.write("restart.yaml", """workload: api
steps:
  - {call: add, with: {body: {title: plum}}}
  - call: ping
  - compare: restart
""")
        return self.run_program("test restart.yaml --target notes --env virtual", code).stdout

    def expect_that_only_a_loss_is_invalid(self, command, **more):
        self.play(command, "kept", 0, **more)
        self.assertIn("plum", self.play(command, "lost", 1, **more))

    def test_node(self):
        if not shutil.which("node"):
            self.skipTest("Node.js is not installed")
        self.write("notes/server.js", SERVER)
        command = ["node", "{target}/server.js"]
        self.expect_that_only_a_loss_is_invalid(command)
        self.assertIn("no compared read has shown the effect of a write",
                      self.play(command, "locked", 2))

    def test_go(self):
        self.write("main.go", GO_SERVER)
        subprocess.run(["go", "build", "-o", "notes/server", "main.go"], cwd=self.here, check=True)
        self.expect_that_only_a_loss_is_invalid(["{target}/server"])

    def test_python(self):
        self.write("notes/server.py", PYTHON_SERVER)
        self.expect_that_only_a_loss_is_invalid(["python3", "{target}/server.py"])

    def test_grpc(self):
        if subprocess.run(["python3", "-c", "import grpc"]).returncode != 0:
            self.skipTest("grpcio is not installed")
        self.write("notes/server.py", GRPC_SERVER)
        self.write("notes/notes.proto", PROTO)
        self.expect_that_only_a_loss_is_invalid(["python3", "{target}/server.py"],
                                                api={"proto": "notes.proto", "reads": ["list"]})


if __name__ == "__main__":
    main()

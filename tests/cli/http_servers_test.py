"""The workload `api` against the HTTP server of Node.js, with habits that its standard allows.

usage: http_servers_test.py [TEST] PROGRAM
"""
import json
import shutil

from scratch_target import ScratchTarget, main

SERVER = """
const fs = require("fs"), zlib = require("zlib"), [address, memory] = process.argv.slice(2);
const notes = memory == "kept" && fs.existsSync("notes") ? JSON.parse(fs.readFileSync("notes")) : [];
const packers = [["gzip", zlib.gzipSync], ["deflate", zlib.deflateSync],
                 ["deflate", zlib.deflateRawSync]];
let answers = 0;
require("http").createServer(async (request, response) => {
  let body = "";
  for await (const part of request) body += part;
  if (!request.url.endsWith("/")) {
    return response.writeHead(307, {Location: `http://${request.headers.host}${request.url}/`}).end();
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
OPERATIONS = [{"f": "add", "http": "POST /notes", "value": {"body": {"title": "plum"}}},
              {"f": "ping", "http": "POST /version"},
              {"f": "list", "http": "GET /notes"}, {"f": "version", "http": "GET /version"}]


class Node(ScratchTarget):
    def play(self, memory, code):
        if not shutil.which("node"):
            self.skipTest("Node.js is not installed")
        self.need_virtual_time()
        self.write("notes/server.js", SERVER)
        self.write("notes/target.json", json.dumps({
            "start": ["node", "{target}/server.js", "{address}", memory], "ready": {"log": "up"},
            "nodes": 1, "survives": ["kills"], "api": {"port": 7000, "operations": OPERATIONS}}))
        self.write("restart.yaml", """workload: api
steps:
  - {call: add, with: {body: {title: plum}}}
  - call: ping
  - compare: restart
""")
        return self.run_program("test restart.yaml --target notes --env virtual", code).stdout

    def test_a_service_that_keeps_its_data_is_valid(self):
        self.play("kept", 0)

    def test_a_loss_shows_in_packed_lines_beside_a_clock(self):
        self.assertIn("plum", self.play("lost", 1))

    def test_a_public_version_is_not_enough_for_a_verdict(self):
        self.assertIn("no compared read has shown the effect of a write", self.play("locked", 2))


if __name__ == "__main__":
    main()

// A target that is a folder, as a user has one: a small store in Python, tested on this machine.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <nlohmann/json.hpp>
#include <regex>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

// n1 keeps the values, the others send everybody there.
constexpr const char* kServer = R"(
import http.server, json, sys, threading
address, first, mode = sys.argv[1:]
open("installed").close()  # by 'install', in the same directory
members = {f"n{i}" for i in range(1, 6)}
if mode == "broken":
    sys.exit("Error: the disk is on fire")
data = {}
lock = threading.Lock()

class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.path == "/status":
            return self.answer(200, {"leader": first, "term": 1})
        if self.path == "/members":
            return self.answer(200 if address == first else 404, sorted(members))
        if address != first:
            return self.answer(307, {})
        if self.path not in data:
            return self.answer(404, {})
        self.answer(200, {"value": "stale" if mode == "wrong" else data[self.path]})

    def do_PUT(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if address != first:
            return self.answer(307, {})
        with lock:
            done = "old" not in body or data.get(self.path) == body["old"]
            if done:
                data[self.path] = body["value"]
        self.answer(200 if done else 409, {})

    def do_POST(self):
        {"add": members.add, "remove": members.discard}[self.path.split("/")[1]](self.path[-2:])
        self.answer(200, {})

    def answer(self, status, body):
        text = json.dumps(body).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(text)))
        self.send_header("Location", f"http://{first}:7000{self.path}")
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass

print("serving", flush=True)
http.server.ThreadingHTTPServer((address, 7000), Handler).serve_forever()
)";

constexpr const char* kClient = R"(
import http.client, json, os, sys
first = os.environ["FAULTLINE_ADDRESSES"].split(",")[0]
if sys.argv[1] == "broken":
    sys.exit("no module named store")
for line in sys.stdin:
    op = json.loads(line)
    connection = http.client.HTTPConnection(first, 7000, timeout=1)
    path = f"/kv/{op['key']}"
    if op["f"] == "read":
        connection.request("GET", path)
    else:
        value = op["value"]
        body = {"value": value} if op["f"] == "write" else {"old": value[0], "value": value[1]}
        connection.request("PUT", path, json.dumps(body))
    answer = connection.getresponse()
    found = json.load(answer)
    if answer.status == 409:
        print('{"type":"fail","error":"mismatch"}', flush=True)
    else:
        print(json.dumps({"type": "ok", "value": found.get("value")}), flush=True)
)";

constexpr const char* kTarget = R"({
  // A comment, and commas too many.
  "about": "a store for tests",
  "start": ["python3", "{target}/server.py", "{address}", "10.99.0.1", "{set:mode}"],
  "ready": {"http": "http://{address}:7000/status", "tcp": 7000, "log": "serving"},
  "leader": {"http": "http://{address}:7000/status", "json": "/leader", "term": "/term"},
  "client": ["python3", "{target}/client.py", "{set:client}"],
  "workloads": ["register",],
  "version": ["echo", "the store, version 1.2.3, beta"],
  "install": ["sh", "-c", "echo {node} >{data}/installed"],
  "settings": {
    "mode": {"choices": ["right", "wrong", "broken"]}, "client": {"choices": ["right", "broken"]},
  },
})";

constexpr const char* kHttpClient = R"({"http": {
    "read": {"url": "http://{address}:7000/kv/{key}", "json": "/value", "nothing": 404},
    "write": {"method": "PUT", "url": "http://{address}:7000/kv/{key}",
              "body": {"value": "{value}"}},
    "cas": {"method": "PUT", "url": "http://{address}:7000/kv/{key}",
            "body": {"old": "{old}", "value": "{new}"}, "fail": {"409": "mismatch"}}}})";

class FolderTargetTest : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directory(program_.path("store"));
    program_.write("store/server.py", kServer);
    program_.write("store/client.py", kClient);
    program_.write("store/target.json", kTarget);
  }

  // kTarget with another text in place of one in it.
  void write_target(const std::string& part, const std::string& other) const {
    std::string text = kTarget;
    program_.write("store/target.json", text.replace(text.find(part), part.size(), other));
  }

  void write_without_ready() const {
    const std::string text = slurp(program_.path("store/target.json"));
    program_.write("store/target.json", std::regex_replace(text, std::regex("\"ready\".*\n"), ""));
  }

  // Skips the test where there can be no local environment.
  Ended run(const std::string& arguments) const {
    const Ended ended = program_.run(arguments);
    lacks_local_ = lacks_local_ || lacks_local(ended);
    return ended;
  }

  const Program program_;
  mutable bool lacks_local_ = false;
};

#define SKIP_WITHOUT_LOCAL \
  if (lacks_local_) GTEST_SKIP() << "this machine has no --env local"

constexpr const char* kShort = " --nemesis none --time-limit 1 --nodes 3 --rate 100";

TEST_F(FolderTargetTest, IsTestedByItsPathAndKeptWithTheRun) {
  const Ended ended = run(std::string("test --target store") + kShort);
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("store (local), workload register"));
  EXPECT_TRUE(std::filesystem::exists(program_.path("results/store-register")));
  EXPECT_EQ(slurp(program_.latest("target.json")), kTarget);
  EXPECT_THAT(slurp(program_.latest("results.json")), HasSubstr("\"target_version\": \"1.2.3\""));
  EXPECT_THAT(slurp(program_.latest("history.jsonl")), HasSubstr(R"("leader",null,["n1",1])"));
  const Ended again = program_.run(repeat_arguments_in(ended.out));
  EXPECT_EQ(again.code, 0) << again.out << again.err;

  const Ended elsewhere =
      program_.shell("mkdir a && cd a && \"$P\" replay ../results/latest --attempts 1\n");
  EXPECT_EQ(elsewhere.code, 0) << elsewhere.out << elsewhere.err;
  std::filesystem::remove_all(program_.path("store"));
  for (const char* command : {"analyze", "report", "verify"}) {
    const Ended done = program_.run(command);
    EXPECT_EQ(done.code, 0) << command << done.out << done.err;
  }
  const Ended replay = program_.run("replay");
  EXPECT_EQ(replay.code, 254) << replay.out;
  EXPECT_THAT(replay.err, HasSubstr("store: there is none of that name"));
}

TEST_F(FolderTargetTest, AClientOfHttpNeedsNoProgram) {
  write_target(R"(["python3", "{target}/client.py", "{set:client}"])", kHttpClient);
  const Ended good = run(std::string("test --target ./store/target.json") + kShort);
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(good.code, 0) << good.out << good.err;
  const Ended here =
      program_.shell(std::string("cd store && \"$P\" test --target .") + kShort + "\n");
  EXPECT_EQ(here.code, 0) << here.out << here.err;
  EXPECT_TRUE(std::filesystem::exists(program_.path("store/results/store-register")));
  // What cannot have been written was read from the wrong place: no violation of the system.
  const Ended wrong =
      run(std::string("test --target store/ --set mode=wrong --recovery-bound 0.5") + kShort);
  EXPECT_THAT(wrong.out, HasSubstr("linearizable   valid")) << wrong.err;
  EXPECT_THAT(slurp(program_.latest("history.jsonl")), HasSubstr("malformed"));
}

TEST_F(FolderTargetTest, ANodeThatDiesAtOnceIsToldWithItsLastWords) {
  const Ended ended = run(std::string("test --target store --set mode=broken") + kShort);
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(ended.code, 255) << ended.out;
  EXPECT_THAT(ended.err,
              ContainsRegex("store: n[123] exited with status 1 as soon as it was started"));
  EXPECT_THAT(ended.err, HasSubstr("Error: the disk is on fire"));
}

TEST_F(FolderTargetTest, DoctorTriesEachCommandOnce) {
  const Ended good = run("doctor --target store");
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(good.code, 0) << good.out << good.err;
  for (const char* line :
       {"start +yes  3 nodes are up", "register write +yes  ok: 1", "register read +yes  ok: 1",
        "register cas +yes  ok: .1 2.", "leader +yes  n1"}) {
    EXPECT_THAT(good.out, ContainsRegex(line));
  }
  EXPECT_THAT(good.out, ContainsRegex("register read again +yes  ok: 2"));
  write_target("{set:client}", "broken");
  const Ended bad = run("doctor --target store --json");
  EXPECT_EQ(bad.code, 2) << bad.out << bad.err;
  const auto steps = nlohmann::json::parse(bad.out).at("steps");
  EXPECT_EQ(steps.at(0).at("works"), true);
  EXPECT_EQ(steps.at(1).at("name"), "register write");
  EXPECT_THAT(steps.at(1).at("detail").get<std::string>(), HasSubstr("no module named store"));
}

TEST_F(FolderTargetTest, DoctorSaysWhatWasAnsweredInsteadOfALeader) {
  write_target("\"json\": \"/leader\"", "\"json\": \"/boss\"");
  const Ended ended = run("doctor --target store");
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(ended.code, 0) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr(R"( says '{"leader": "10.99.0.1", "term": 1}': expected )"
                                   "the name, number or address of a node, or true at /boss"));
  EXPECT_THAT(ended.out, ContainsRegex("version +yes  1.2.3"));
}

// Without 'ready' nodes are taken for up when they have run for a second.
TEST_F(FolderTargetTest, DoctorNoticesANodeThatEndsAfterASecond) {
  write_target(R"("python3", "{target}/server.py")", R"("sh", "-c", "sleep 1.5; exit 7")");
  write_without_ready();
  const Ended ended = run("doctor --target store");
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(ended.code, 2) << ended.out;
  EXPECT_THAT(ended.out, ContainsRegex("start +no +store: n[123] exited with status 7"));
}

TEST_F(FolderTargetTest, AStartThatIsTakenForOverTooEarlyIsNoted) {
  std::string server = kServer;
  program_.write("store/server.py",
                 server.insert(server.find("data = {}"), "import time; time.sleep(3)\n"));
  write_target(R"(["python3", "{target}/client.py", "{set:client}"])", kHttpClient);
  const std::string arguments =
      "test --target store --nemesis none --nodes 3 --rate 100 --time-limit ";
  const Ended ready = run(arguments + "1");
  SKIP_WITHOUT_LOCAL;
  EXPECT_THAT(ready.out, Not(HasSubstr("'ready'"))) << ready.err;
  write_without_ready();
  const Ended early = run(arguments + "5");
  EXPECT_THAT(early.out, ContainsRegex("note: in the first [0-9.]+ s most operations failed: "
                                       "were the nodes still starting.*'ready'"))
      << early.err;
  EXPECT_THAT(run("doctor --target store").out, ContainsRegex("ready +no .*\n +-> .*'ready'"));
}

TEST_F(FolderTargetTest, SaysHowManyNodesItHas) {
  write_target("\"about\"", "\"nodes\": 3, \"about\"");
  const Ended ended = run("test --target store --nemesis none --time-limit 1");
  SKIP_WITHOUT_LOCAL;
  EXPECT_THAT(ended.out, HasSubstr(", 3 nodes,")) << ended.err;
  EXPECT_THAT(repeat_arguments_in(ended.out), Not(HasSubstr("--nodes")));
  EXPECT_THAT(run("test --target store --nemesis none --time-limit 1 --nodes 2").out,
              HasSubstr(", 2 nodes,"));
}

TEST_F(FolderTargetTest, WhatItsVersionCommandStartsEndsWithIt) {
  write_target("[\"echo\", \"the store, version 1.2.3, beta\"]",
               "[\"sh\", \"-c\", \"setsid sleep 99 & echo $! >left; echo 1.2.3\"]");
  const Ended ended = run(std::string("test --target store") + kShort);
  SKIP_WITHOUT_LOCAL;
  EXPECT_THAT(slurp(program_.latest("results.json")), HasSubstr("\"target_version\": \"1.2.3\""));
  EXPECT_NE(program_.shell("kill -0 $(cat left)").code, 0);
}

TEST_F(FolderTargetTest, ClientsThatOnlyTalkNonsenseEndTheRun) {
  write_target("{set:client}", "nonsense");
  program_.write("store/client.py", "for line in open(0):\n  print('Connected', flush=True)\n");
  const Ended ended = run("test --target store --nemesis none --nodes 3 --rate 20 --concurrency 3");
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.err, ContainsRegex("none of [0-9]+ ops succeeded: said 'Connected'"));
  EXPECT_THAT(ended.err, HasSubstr("no verdict: no client (python3 "));
  const Ended doctor = run("doctor --target store");
  EXPECT_EQ(doctor.code, 2) << doctor.out;
  EXPECT_THAT(doctor.out, ContainsRegex("register write +no .*said 'Connected'"));
}

constexpr const char* kMembers = R"("members": {
    "list": {"http": "http://{address}:7000/members"},
    "add": ["python3", "{target}/member.py", "add", "{member}"],
    "remove": ["python3", "{target}/member.py", "remove", "{member}"]},
  "about")";

TEST_F(FolderTargetTest, MembersComeAndGoByItsCommands) {
  const Ended fixed = run("test --target store --nemesis membership");
  EXPECT_EQ(fixed.code, 254);
  EXPECT_THAT(fixed.err, HasSubstr("its target.json has no 'members'"));
  write_target("\"about\"", std::string("\"nodes\": 5, ") + kMembers);
  program_.write("store/member.py",
                 "import sys, urllib.request as u\n"
                 "u.urlopen('http://10.99.0.1:7000/' + '/'.join(sys.argv[1:]), b'{}')\n");
  const Ended ended =
      run("test --target store --nemesis membership --nemesis-interval 0.2 --time-limit 5");
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string history = slurp(program_.latest("history.jsonl"));
  EXPECT_THAT(history, ContainsRegex(R"(-(members|change).,null,."[a-z-]+","n[1-5]")"));
  const Ended doctor = run("doctor --target store");
  EXPECT_EQ(doctor.code, 0) << doctor.out << doctor.err;
  EXPECT_THAT(doctor.out, ContainsRegex("members list +yes  n1 n2 n3 n4 n5\n"));
  EXPECT_THAT(doctor.out, ContainsRegex("members remove +yes  n5: now there are n1 n2 n3 n4\n"));
  EXPECT_THAT(doctor.out, ContainsRegex("members add +yes  n5: now there are n1 n2 n3 n4 n5\n"));
}

TEST_F(FolderTargetTest, WhatIsWrongIsSaidBeforeAnythingStarts) {
  for (const auto& [arguments, what] :
       {std::pair("test --target store --env sim", "store is a real program: it needs --env local"),
        std::pair("test --target store --bug x", "--bug: store has no bugs"),
        std::pair("test --target store --set mode=odd", "one of right, wrong, broken"),
        std::pair("test --target stor", "there is none of that name"),
        std::pair("test --target raftt", "is it raft?"),
        std::pair("test --target results", "there is no target.json in it"),
        std::pair("test --target store/server.py", "it is a file; a target is a folder")}) {
    std::filesystem::create_directory(program_.path("results"));
    const Ended ended = program_.run(arguments);
    EXPECT_EQ(ended.code, 254) << arguments << ended.out;
    EXPECT_THAT(ended.err, HasSubstr(what)) << arguments;
  }
  program_.write("store/target.json", R"({"strat": ["a"], "client": ["b", "{nod}"]})");
  const Ended ended = program_.run("test --target store");
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr("--target store: store/target.json is invalid\n"));
  EXPECT_THAT(ended.err, HasSubstr("\nline 1, /strat: there is no such name here; is it 'start'?"));
  EXPECT_THAT(ended.err, HasSubstr("\nline 1, /client/1: {nod} has no value here; is it {node}?"));
}

TEST_F(FolderTargetTest, AProgramThatIsNotExecutableIsToldWithTheRemedy) {
  program_.write("store/run.sh", "#!/bin/sh\n");
  for (const char* target : {R"({"start": ["{target}/run.sh"], "client": ["python3"]})",
                             R"({"start": ["python3"], "client": ["{target}/run.sh"]})"}) {
    program_.write("store/target.json", target);
    EXPECT_THAT(program_.run("doctor --target store").err,
                ContainsRegex("run.sh is not executable: chmod .x /.*/store/run.sh\n"));
  }
}

TEST_F(FolderTargetTest, FoldersInTargetsAreFoundByName) {
  std::filesystem::create_directory(program_.path("targets"));
  std::filesystem::rename(program_.path("store"), program_.path("targets/mine"));
  const Ended list = program_.run("list targets");
  EXPECT_THAT(list.out, ContainsRegex("mine +a store for tests"));
  EXPECT_THAT(list.out, ContainsRegex("example +")) << "it comes with the program";
  EXPECT_THAT(program_.run("list workloads").out, ContainsRegex("register .*Targets: .*mine"));
  const Ended sim = program_.run("test --target mine --env sim");
  EXPECT_THAT(sim.err, HasSubstr("mine is a real program"));
}

TEST_F(FolderTargetTest, OfTwoOfOneNameNoneIsGuessed) {
  EXPECT_EQ(program_.shell("mkdir targets && cp -r store targets/store").code, 0);
  const Ended ended = program_.run("test --target store --env sim");
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr("is ambiguous: ./store and targets/store; give the path"));
  for (const char* path : {"./store", "store/", "store/target.json", "targets/store"}) {
    EXPECT_THAT(program_.run(std::string("test --env sim --target ") + path).err,
                HasSubstr("store is a real program"))
        << path;
  }
}

TEST_F(FolderTargetTest, ANewTargetWorksAsItIsWritten) {
  const Ended made = program_.run("new-target fresh");
  EXPECT_EQ(made.code, 0) << made.out << made.err;
  EXPECT_THAT(made.out, HasSubstr("./faultline test all --target fresh\n"));
  EXPECT_THAT(refusal_in(program_.run("new-target fresh")), HasSubstr("does not exist yet"));
  const Ended like = program_.run("new-target mine --like zookeeper");
  EXPECT_EQ(like.code, 0) << like.err;
  EXPECT_THAT(like.out, HasSubstr("mine/ is a copy of zookeeper, "));
  EXPECT_EQ(::access(program_.path("mine/start.sh").c_str(), X_OK), 0);
  EXPECT_THAT(program_.run("new-target x --like raft").err, HasSubstr(", example, "));
  EXPECT_THAT(program_.run("new-target x --like zokeeper").err, HasSubstr("is it zookeeper?"));
  EXPECT_THAT(program_.run("new-target raft").err, HasSubstr("is built in"));
  EXPECT_THAT(program_.run("new-target redis/").err, HasSubstr("is built in"));
  EXPECT_EQ(program_.shell("cp -r fresh raft && cp -r fresh redis").code, 0);
  EXPECT_THAT(program_.run("test --target redis --env sim").err,
              ContainsRegex("note: --target redis is /.*/redis; .* is /.*/targets/redis\n"));
  EXPECT_THAT(program_.run("test --target ./raft --env sim").err,
              HasSubstr("./raft is a real program"));
  EXPECT_FALSE(std::filesystem::exists(program_.path("x")));
  const Ended doctor = run("doctor --target fresh");
  SKIP_WITHOUT_LOCAL;
  EXPECT_EQ(doctor.code, 0) << doctor.out << doctor.err;
}

}  // namespace
}  // namespace faultline

// faultline maelstrom: programs that speak its protocol, right ones and wrong ones.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <future>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using testing::Not;

// Reads messages and has `answer` say what comes back; `more` runs before that.
std::string node(const std::string& answer, const std::string& more = "") {
  return R"(#!/usr/bin/python3 -S
import json, sys

def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

me, nodes, seen = "", [], []
for line in sys.stdin:
    message = json.loads(line)
    body, src = message["body"], message["src"]
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
)" + more +
         R"(
    def reply(**fields):
        send(src, {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})

)" + answer;
}

constexpr const char* kEcho = R"(
    reply(**({"echo": body["echo"]} if "echo" in body else {}))
)";

// Tells the others once, so that a message is lost with the link. `kAgain`: until they have it.
constexpr const char* kBroadcast = R"(
    if body["type"] == "tell":
        seen.append(body["message"])
        continue
    if body["type"] == "broadcast":
        seen.append(body["message"])
        for other in nodes:
            if other != me:
                send(other, {"type": "tell", "message": body["message"]})
    reply(**({"messages": sorted(set(seen))} if body["type"] == "read" else {}))
)";

struct MaelstromTest : testing::Test {
  Program program;

  void SetUp() override {
    if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
  }
  void write_node(const std::string& text) const {
    program.write("node", text);
    std::filesystem::permissions(program.path("node"), std::filesystem::perms::owner_all);
  }
  Ended test(const std::string& options) const {
    return program.run("maelstrom test --bin ./node " + options);
  }
};

TEST_F(MaelstromTest, TheSameSeedIsTheSameRun) {
  write_node(node(kEcho));
  const Ended ended = test("-w echo --node-count 2 --time-limit 5 --rate 20 --latency 10");
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("VALID"));
  const std::string history = slurp(program.latest("history.jsonl"));
  const Ended again = program.run(repeat_arguments_in(ended.out));
  ASSERT_EQ(again.code, 0) << again.out << again.err;
  EXPECT_EQ(slurp(program.latest("history.jsonl")), history);
}

TEST_F(MaelstromTest, ALostBroadcastIsReplayedAndShrunk) {
  write_node(node(kBroadcast));
  const Ended ended = test(
      "-w broadcast --nodes n1,n2,n3 --time-limit 5 --rate 10 --nemesis partition "
      "--nemesis-interval 1 --latency "
      "5");
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("was added, but in the end"));
  const std::string report = slurp(program.latest("report.html"));
  EXPECT_NE(report.find("tell message="), std::string::npos);  // in the drawing
  const Ended replayed = program.run("replay");
  EXPECT_EQ(replayed.code, 1);
  EXPECT_THAT(replayed.out, HasSubstr("the same history byte for byte"));
  const Ended shrunk = program.run("shrink --time-limit 30");
  EXPECT_EQ(shrunk.code, 1) << shrunk.out << shrunk.err;
}

// The first node replicates each echo. Only `in_reply_to` says what a reply acknowledges.
constexpr const char* kReplication = R"(
    if body["type"] == "append_entries":
        send(src, {"type": "append_entries_res", "term": 1, "success": True,
                   "in_reply_to": body["msg_id"]})
    elif body["type"] == "append_entries_res":
        acknowledged = body["in_reply_to"]
    else:
        reply(**({"echo": body["echo"]} if "echo" in body else {}))
    if body["type"] == "init":
        acknowledged = 0
    if body["type"] == "echo" and me == nodes[0]:
        seen.append({"term": 1, "op": body["echo"]})
        send(nodes[1], {"type": "append_entries", "msg_id": len(seen), "term": 1,
                        "prev_log_index": len(seen) - 1, "prev_log_term": min(1, len(seen) - 1),
                        "entries": seen[-1:], "leader_commit": acknowledged})
        if sys.argv[1:] == ["forgets"] and len(seen) == 3:
            seen.pop()
)";

TEST_F(MaelstromTest, ChecksTheRulesOfRaftOnlyIfAsked) {
  write_node(node(kReplication));
  const std::string options = "-w echo --node-count 2 --time-limit 2 --rate 20 ";
  const Ended unasked = test(options + "-- forgets");
  EXPECT_EQ(unasked.code, 0) << unasked.out << unasked.err;
  EXPECT_THAT(unasked.out, Not(HasSubstr("  protocol ")));
  const Ended correct = test(options + "--protocol raft");
  EXPECT_THAT(correct.out, HasSubstr("  protocol       valid")) << correct.err;
  program.write("raft.json", R"({"name": "raft", "fields": {"entry_command": "op"}})");
  const Ended broken = test(options + "--protocol raft.json -- forgets");
  EXPECT_THAT(broken.out, HasSubstr("the rule log-matching is broken")) << broken.err;
  std::filesystem::remove(program.path("raft.json"));
  EXPECT_EQ(program.shell("\"$P\" " + repeat_arguments_in(broken.out)).code, 1);
  EXPECT_THAT(test(options + "--protocol raft.json").err, HasSubstr("a file with a mapping"));
  EXPECT_THAT(test(options + "--protocol zab").err, HasSubstr("--protocol"));
}

TEST_F(MaelstromTest, SaysWhatANodeDoesWrong) {
  const std::string options = "-w echo --nodes n1 --rate 10 --time-limit 3";
  const auto run = [&](const std::string& more) {
    write_node(node(kEcho, more));
    return program.run("maelstrom test --bin ./node " + options);
  };
  const Ended chatty = run("        print('starting', flush=True)\n");
  EXPECT_EQ(chatty.code, 0) << chatty.out;  // it still works
  EXPECT_THAT(chatty.out, HasSubstr("n1 printed 'starting': it is not JSON"));
  const Ended lost = run("        send('n7', {})\n");
  EXPECT_EQ(lost.code, 0) << lost.out;
  EXPECT_THAT(lost.out, HasSubstr("there is no n7"));
  const Ended gone = run("    if body.get('msg_id') == 5: sys.exit(0)\n");
  EXPECT_EQ(gone.code, 1) << gone.out;
  EXPECT_THAT(gone.out, HasSubstr("n1 exited with status 0"));
  const Ended crashed = run("    if body.get('msg_id') == 5: raise ValueError('five')\n");
  EXPECT_EQ(crashed.code, 1) << crashed.out;
  EXPECT_THAT(crashed.out, HasSubstr("ValueError: five"));
  const Ended silent = run("        continue\n");
  EXPECT_EQ(silent.code, 255) << silent.out;
  EXPECT_THAT(silent.err, HasSubstr("n1 was sent init, but did not answer within 10 s"));
}

// It asks all the time whether there is something to read, a million times in a second.
TEST_F(MaelstromTest, ANodeThatNeverWaitsIsNoBurden) {
  write_node(R"(#!/usr/bin/python3 -S
import json, select, sys

while True:
    if not select.select([sys.stdin], [], [], 0)[0]:
        continue
    message = json.loads(sys.stdin.readline())
    body = message["body"]
    answer = body | {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
)");
  const Ended ended = test("-w echo --nodes n1 --time-limit 1");
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const auto told = nlohmann::json::parse(slurp(program.latest("virtual.json")));
  EXPECT_LT(told["stops"].get<int>(), 100'000);
}

TEST_F(MaelstromTest, RunsInRealTime) {
  write_node(node(kEcho));
  const Ended ended = test("-w echo --nodes n1,n2 --env local --time-limit 2 --rate 20");
  if (lacks_local(ended)) GTEST_SKIP() << ended.err;
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("2 s of real time"));
}

// Makes ptrace fail for this thread and for the programs that it starts, as a sandbox does.
bool forbid_ptrace() {
  std::array<sock_filter, 4> rules{{{BPF_LD | BPF_W | BPF_ABS, 0, 0, 0},  // the call's number
                                    {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, SYS_ptrace},
                                    {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO | EPERM},
                                    {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}}};
  const sock_fprog filter{rules.size(), rules.data()};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

TEST_F(MaelstromTest, FallsBackToRealTimeAndSaysSo) {
  write_node(node(kEcho));
  const auto without_ptrace = [this](const std::string& options) {
    const auto run = [&] { return forbid_ptrace() ? test(options) : Ended(); };
    return std::async(std::launch::async, run).get();
  };
  const std::string options = "-w echo --nodes n1 --time-limit 1 --rate 20";
  const Ended ended = without_ptrace(options);
  if (lacks_local(ended)) GTEST_SKIP() << ended.err;
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("ptrace: Operation not permitted); trying real time"));
  EXPECT_THAT(ended.out, HasSubstr("1 s of real time"));
  EXPECT_THAT(repeat_arguments_in(ended.out), HasSubstr("--env local"));
  const std::filesystem::directory_iterator kept(program.path("results/maelstrom-echo"));
  EXPECT_EQ(std::distance(kept, {}), 2) << "one run, and the link to it";
  EXPECT_THAT(refusal_in(without_ptrace(options + " --env virtual"), 255),
              HasSubstr("ptrace: Operation not permitted"))
      << "the user has chosen";
}

TEST_F(MaelstromTest, TheRepeatCommandGivesTheNodeNoOptionOfOurs) {
  write_node(node(kEcho));
  const Ended ended = test("-w echo --nodes n1 --time-limit 1 --results kept -- quiet");
  EXPECT_THAT(ended.out, HasSubstr("store/latest is kept/latest here"));
  EXPECT_THAT(repeat_arguments_in(ended.out),
              testing::AllOf(HasSubstr("--results kept "), testing::EndsWith(" -- quiet")));
}

TEST_F(MaelstromTest, HoldsTransactionsToTheStrongestOfSeveralModels) {
  write_node(node("    reply(**({'txn': body['txn']} if 'txn' in body else {}))\n"));
  const std::string options = "-w txn-rw-register --nodes n1 --time-limit 1 --consistency-models ";
  const Ended ended = test(options + "read-uncommitted,serializable,read-committed");
  EXPECT_THAT(repeat_arguments_in(ended.out), HasSubstr("--consistency-models serializable "));
  const Ended apart = test(options + "serializable,strong-read-committed");
  EXPECT_EQ(apart.code, 254);
  EXPECT_THAT(apart.err, HasSubstr("one implies the others"));
}

TEST_F(MaelstromTest, RefusesWhatMakesNoSense) {
  write_node(node(kEcho));
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"-w gossip", "--workload gossip: expected"},
      {"--topology ring", "--topology: expected"},
      {"--node-count 0", "--node-count 0: expected"},
      {"--availability 2", "--availability 2: expected"},
      {"--latency-dist normal", "--latency-dist: expected"},
      {"--nemesis fire", "--nemesis fire: there is none"}};
  for (const auto& [options, cause] : cases) {
    const Ended ended = test(options);
    EXPECT_THAT(refusal_in(ended), HasSubstr(cause)) << options << ended.out;
    EXPECT_THAT(ended.err, Not(HasSubstr("internal"))) << options;
  }
  EXPECT_THAT(refusal_in(program.run("maelstrom test -w echo --bin ./missing")),
              HasSubstr("--bin ./missing: No such file"));
}

}  // namespace
}  // namespace faultline

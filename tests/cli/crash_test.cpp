// Small servers that fail, tested as a user tests his own.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline::crashes {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

// Each node keeps what its own client writes: the faults are none of consistency. After its 30th
// answer n2 does what the first argument says.
constexpr const char* kServer = R"(
import http.server, itertools, os, signal, sys
how, node, address = sys.argv[1:]
numbers = itertools.count(1)  # Two threads must never get the same number.

def fail():
    print("entry 30 is not there", flush=True)
    if how == "signal":
        os.kill(os.getpid(), signal.SIGSEGV)
    if how == "exit":
        os._exit(3)

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        number = next(numbers)
        if node == "n2" and number == 30:
            fail()
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(f"{node[1:]}000{number}".encode())

    do_POST = do_GET

    def log_message(self, *_):
        pass

http.server.ThreadingHTTPServer((address, 7000), Handler).serve_forever()
)";

constexpr const char* kTarget = R"({
  "start": ["python3", "{target}/server.py", "{set:how}", "{node}", "{address}"],
  "ready": {"tcp": 7000},
  "client": {"http": {"generate": {"url": "http://{address}:7000/", "method": "POST"}}},
  "workloads": ["unique-ids"],
  "settings": {"how": {"choices": ["never", "signal", "exit"]}},
  "restart": false
})";

class CrashTest : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directory(program_.path("store"));
    program_.write("store/server.py", kServer);
    program_.write("store/target.json", kTarget);
  }

  Ended run(const std::string& how, const std::string& more = "") const {
    return program_.run("test --target store --nodes 3 --rate 100 --time-limit 5 --set how=" + how +
                        (more.empty() ? " --nemesis none" : more));
  }
  nlohmann::json results() const {
    return nlohmann::json::parse(slurp(program_.latest("results.json")));
  }

  const Program program_;
};

TEST_F(CrashTest, ASegmentationFaultMakesTheRunInvalidEverywhere) {
  const Ended ended = run("signal", " --nemesis none --junit junit.xml --summary summary.md");
  if (lacks_local(ended)) GTEST_SKIP() << "this machine has no --env local";
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out,
              ContainsRegex("INVALID: n2 was ended by signal 11 .SIGSEGV. at [0-9.]+ s"));
  EXPECT_THAT(ended.out, HasSubstr("  entry 30 is not there"));
  EXPECT_THAT(ended.out, ContainsRegex("1 node exited unexpectedly .see results/.*/n2.log"));
  EXPECT_THAT(slurp(program_.latest("n2.log")), HasSubstr("it was ended by signal 11"));
  EXPECT_THAT(slurp(program_.path("junit.xml")), ContainsRegex("<failure [^>]*SIGSEGV"));
  EXPECT_THAT(slurp(program_.path("summary.md")), HasSubstr("SIGSEGV"));
  EXPECT_EQ(results().at("verdict"), "invalid");
  EXPECT_EQ(program_.run("analyze").code, 1);
  const Ended replay = program_.run("replay --attempts 1");
  EXPECT_EQ(replay.code, 1) << replay.out << replay.err;
}

TEST_F(CrashTest, WhatAServiceManagerStartsAgainMayExit) {
  std::string target = kTarget;
  const std::string never = "\"restart\": false";
  program_.write("store/target.json",
                 target.replace(target.find(never), never.size(), "\"restart\": true"));
  const Ended ended = run("exit");
  if (lacks_local(ended)) GTEST_SKIP() << "this machine has no --env local";
  EXPECT_THAT(ended.out, HasSubstr("crashes        valid")) << ended.out << ended.err;
  EXPECT_THAT(slurp(program_.latest("history.jsonl")), HasSubstr(R"("restarted",null,"n2")"));
}

TEST_F(CrashTest, ACampaignGroupsThemByCause) {
  const Ended ended = program_.run(
      "campaign --target store --set how=signal --nemesis none --nodes 3 --rate 100 --time-limit 4 "
      "--seeds 1-2 --keep-going --jobs 1 --json");
  if (lacks_local(ended) || ended.out.find("cannot be made here") != std::string::npos) {
    GTEST_SKIP() << "this machine has no --env local";
  }
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  const std::size_t last = ended.out.rfind("{\"summary\"");
  ASSERT_NE(last, std::string::npos) << ended.out;
  const auto causes = nlohmann::json::parse(ended.out.substr(last)).at("summary").at("causes");
  ASSERT_EQ(causes.size(), 1U) << causes;
  EXPECT_EQ(causes[0].at("runs"), 2);
  const auto lines = lines_of(ended.out);
  const auto first = nlohmann::json::parse(lines.at(0));
  const auto second = nlohmann::json::parse(lines.at(1));
  EXPECT_EQ(causes[0].at("seed"), (second.at("ops") < first.at("ops") ? second : first).at("seed"));
}

}  // namespace
}  // namespace faultline::crashes

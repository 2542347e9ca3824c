// faultline verify: evidence holds, and what was tampered with does not.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::HasSubstr;

struct VerifyTest : testing::Test {
  Program program;

  std::string replaced(std::string text, const std::string& from, const std::string& to) const {
    const std::size_t at = text.find(from);
    EXPECT_NE(at, std::string::npos) << from;
    return at == std::string::npos ? text : text.replace(at, from.size(), to);
  }
};

constexpr const char* kStaleRead =
    "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:write\t2\n0\t:ok\t:write\t2\n"
    "1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n";

TEST_F(VerifyTest, TheEvidenceOfARunHolds) {
  ASSERT_EQ(program.run("test --seed 4 --time-limit 5").code, 0);
  const Ended ended = program.run("verify");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\nVERIFIED: the evidence for"));
  const json whole = json::parse(program.run("verify --json").out);
  EXPECT_EQ(whole["verified"], true);
  EXPECT_EQ(whole["held"], whole["parts"].size());
}

TEST_F(VerifyTest, TheEvidenceOfAnInvalidRunHolds) {
  ASSERT_EQ(program.run("test --bug stale-read --seed 1").code, 1);
  const Ended ended = program.run("verify latest");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("invalid, evidence holds: a core of "));
}

TEST_F(VerifyTest, AHistoryThatWasChangedAfterwardsDoesNotFitItsEvidence) {
  program.write("h.txt", kStaleRead);
  ASSERT_EQ(program.run("check h.txt --model register --evidence e.jsonl").code, 1);
  EXPECT_EQ(program.run("verify e.jsonl").code, 0);
  program.write("h.txt", replaced(kStaleRead, ":ok\t:read\t1", ":ok\t:read\t2"));
  const Ended ended = program.run("verify e.jsonl");
  EXPECT_EQ(ended.code, 1);
  EXPECT_THAT(ended.out, HasSubstr("evidence FAILS: the operations of the core are linearizable"));
  EXPECT_THAT(ended.out, HasSubstr("REFUTED"));
}

TEST_F(VerifyTest, EvidenceThatLeavesOutWhatMattersFails) {
  program.write("h.txt", "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n");
  ASSERT_EQ(program.run("check h.txt --model register --evidence e.jsonl").code, 0);
  program.write("e.jsonl", replaced(slurp(program.path("e.jsonl")), "[0]", "[]"));
  const Ended ended = program.run("verify e.jsonl");
  EXPECT_EQ(ended.code, 1);
  EXPECT_THAT(ended.out, HasSubstr("op 0, which completed, is missing"));
}

TEST_F(VerifyTest, ResultsThatSayOtherwiseAreRefuted) {
  ASSERT_EQ(program.run("test --seed 4 --time-limit 5").code, 0);
  std::string results = slurp(program.latest("results.json"));
  const std::size_t at = results.find("\"checker\": \"linearizable\"");
  ASSERT_NE(at, std::string::npos);
  results.replace(results.find("\"valid\"", at), 7, "\"invalid\"");
  std::ofstream(program.latest("results.json")) << results;
  const Ended ended = program.run("verify");
  EXPECT_EQ(ended.code, 1) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("says invalid, but the evidence is for valid"));
}

// As the controller marks it: what nodes promise one another clients need not see.
TEST_F(VerifyTest, AVerdictOfAnotherCheckIsNotVerified) {
  ASSERT_EQ(program.run("test --seed 4 --time-limit 5").code, 0);
  const std::string mark = R"("broken-promise",null,["one leads a term","n1 and n2 lead term 3"]])";
  const std::string history = slurp(program.latest("history.jsonl"));
  const std::size_t end = history.rfind('\n', history.find(R"("finished")"));
  program.write("results/latest/history.jsonl",
                history.substr(0, end) + "\n[6000000000,\"nemesis\",\"invoke\"," + mark +
                    "\n[6000000000,\"nemesis\",\"info\"," + mark + history.substr(end));
  const Ended judged = program.run("analyze");
  ASSERT_EQ(judged.code, 1) << judged.out << judged.err;
  EXPECT_EQ(line_after(judged.out, "verify  "), "");
  const Ended ended = program.run("verify");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\nNOT VERIFIED: the evidence for"));
  EXPECT_THAT(ended.out, HasSubstr("no evidence was left for the verdict, invalid: nodes broke a "
                                   "promise at 6.000 s: one leads a term"));
  const json whole = json::parse(program.run("verify --json").out);
  EXPECT_EQ(whole["verified"], false);
  EXPECT_EQ(whole["held"], whole["parts"].size());
  EXPECT_EQ(whole["unproved"]["verdict"], "invalid");

  ASSERT_EQ(program.run("check results/latest/history.jsonl --evidence e.jsonl").code, 1);
  EXPECT_EQ(program.run("verify e.jsonl").code, 2) << "its history is the same";
}

TEST_F(VerifyTest, ARunThatBreaksOffIsNotVerified) {
  ASSERT_EQ(program.run("test --seed 4 --time-limit 5").code, 0);
  const std::string history = slurp(program.latest("history.jsonl"));
  program.write("results/latest/history.jsonl",
                history.substr(0, history.rfind('\n', history.size() / 2) + 1));
  ASSERT_EQ(program.run("analyze").code, 2);
  const Ended ended = program.run("verify");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("the verdict, unknown: the history breaks off"));
}

TEST_F(VerifyTest, ItSaysWhichChecksLeaveNoEvidence) {
  ASSERT_EQ(program.run("test --workload set-full --seed 4 --time-limit 5").code, 0);
  const std::string left =
      "not verified, as they leave no evidence: complete, stats, recovery, "
      "contents, agreement, protocol\n";
  EXPECT_THAT(program.run("verify").out, HasSubstr(left));
  std::string results = slurp(program.latest("results.json"));
  const std::size_t at = results.find("\"checker\": \"set-full\"");
  ASSERT_NE(at, std::string::npos);
  results.replace(results.find("\"valid\"", at), 7, "\"invalid\"");
  program.write("results/latest/results.json", results);
  EXPECT_EQ(program.run("verify").code, 1) << "another verdict than that of its check";
}

// Of its header they had only what is about the history.
TEST_F(VerifyTest, EvidenceOfOlderVersionsIsVerified) {
  ASSERT_EQ(program.run("test --seed 4 --time-limit 5").code, 0);
  const std::string text = slurp(program.latest("evidence.jsonl"));
  const std::size_t end = text.find('\n');
  json header = json::parse(text.substr(0, end));
  header.erase("said");
  std::string older = header.dump();  // its first member must be the first one again
  older = "{\"faultline-evidence\":1," + replaced(older.substr(1), "\"faultline-evidence\":1,", "");
  program.write("results/latest/evidence.jsonl", older + text.substr(end));
  const Ended ended = program.run("verify");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("as they leave no evidence: complete, stats"));
  fs::remove(program.latest("results.json"));
  EXPECT_EQ(program.run("verify").code, 0);
}

TEST_F(VerifyTest, AKeyThatTheHistoryDoesNotHaveFails) {
  program.write("h.txt", kStaleRead);
  ASSERT_EQ(program.run("check h.txt --model register --evidence e.jsonl").code, 1);
  program.write("e.jsonl", slurp(program.path("e.jsonl")) +
                               R"({"key":9,"verdict":"valid","linearization":[]})" + "\n");
  EXPECT_EQ(program.run("verify e.jsonl").code, 1);
}

// What was invoked without a value got one when it completed; and what failed does not count.
TEST_F(VerifyTest, WhatCheckAcceptsCanBeVerified) {
  program.write("a.txt",
                "0\t:invoke\t:cas\tnil\n0\t:fail\t:cas\tnil\n"
                "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n");
  program.write("b.txt", "0\t:invoke\t:cas\tnil\n0\t:ok\t:cas\t[nil 1]\n");
  program.write("c.txt", "0\t:invoke\t:enqueue\tnil\n0\t:ok\t:enqueue\t1\n");
  for (const std::string file : {"a", "b", "c"}) {
    const int code = program.run("check " + file + ".txt --evidence e.jsonl").code;
    EXPECT_EQ(code, 0) << file;
    EXPECT_EQ(program.run("verify e.jsonl").code, 0) << file;
  }
}

TEST_F(VerifyTest, EvidenceOverwritesNothingElse) {
  program.write("h.txt", kStaleRead);
  for (const std::string out : {"h.txt", "other"}) {
    program.write("other", "precious");
    const Ended ended = program.run("check h.txt --model register --evidence " + out);
    EXPECT_EQ(ended.code, 254);
    EXPECT_THAT(ended.err, HasSubstr("it exists and is not an evidence"));
  }
  EXPECT_EQ(slurp(program.path("h.txt")), kStaleRead);
  EXPECT_EQ(program.run("check h.txt --model register --evidence e.jsonl").code, 1);
  EXPECT_EQ(program.run("check h.txt --model register --evidence e.jsonl").code, 1) << "its own";
}

TEST_F(VerifyTest, AnUnknownVerdictHasNoProof) {
  program.write("h.txt", kStaleRead);
  ASSERT_EQ(program.run("check h.txt --model register --evidence e.jsonl").code, 1);
  std::string text = slurp(program.path("e.jsonl"));
  text = text.substr(0, text.find('\n') + 1);
  program.write("e.jsonl", text + "{\"verdict\":\"unknown\",\"reason\":\"out of time\"}\n");
  const Ended ended = program.run("verify e.jsonl");
  EXPECT_EQ(ended.code, 2);
  EXPECT_THAT(ended.out, HasSubstr("unknown, evidence missing: out of time"));
  program.write("e.jsonl", text);
  EXPECT_EQ(program.run("verify e.jsonl").code, 2) << "a key that is not mentioned is not proved";
}

TEST_F(VerifyTest, AnInitialStateThatIsNoneOfTheModelProvesNothing) {
  program.write("h.txt", "0\t:invoke\t:enqueue\t1\n0\t:ok\t:enqueue\t1\n");
  ASSERT_EQ(program.run("check h.txt --model bag --evidence e.jsonl").code, 0);
  const std::string text = slurp(program.path("e.jsonl"));
  const std::string initial = "\"initial\":[]";
  const std::size_t at = text.find(initial);
  ASSERT_NE(at, std::string::npos) << text;
  for (const std::string other : {"[[],[]]", "\"x\"", "[[\"x\"]]"}) {
    std::string changed = text;
    changed.replace(at, initial.size(), "\"initial\":" + other);
    program.write("e.jsonl", changed);
    const Ended ended = program.run("verify e.jsonl");
    EXPECT_EQ(ended.code, 1) << other << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr("is not a state of the model")) << other;
  }
}

TEST_F(VerifyTest, WhatIsNoEvidenceIsRefusedWithItsPlace) {
  program.write("h.txt", kStaleRead);
  EXPECT_THAT(program.run("verify h.txt").err, HasSubstr("h.txt:1:1: expected evidence"));
  EXPECT_EQ(program.run("verify h.txt").code, 254);
  EXPECT_THAT(refusal_in(program.run("verify nosuch")), HasSubstr("nosuch: no stored run"));
  ASSERT_EQ(program.run("check h.txt --model register --evidence e.jsonl").code, 1);
  std::string text = slurp(program.path("e.jsonl"));
  program.write("e.jsonl", text.substr(0, text.size() - 9));
  EXPECT_THAT(program.run("verify e.jsonl").err, HasSubstr("e.jsonl:2:1: expected the evidence"));
  program.write("e.jsonl", text);
  program.write("h.txt", std::string(kStaleRead) + "2\t:invoke\t:read\tnil\n");
  EXPECT_THAT(program.run("verify e.jsonl").err, HasSubstr("7 events"));
  fs::remove(program.path("h.txt"));
  EXPECT_THAT(refusal_in(program.run("verify e.jsonl")), HasSubstr("h.txt: no such file"));
}

}  // namespace
}  // namespace faultline

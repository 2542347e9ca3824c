// faultline check and verify on transactions.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using nlohmann::json;
using testing::HasSubstr;

// Write skew: each reads what the other one writes.
constexpr const char* kSkew =
    "{:type :invoke, :process 0, :f :txn, :value [[:r x nil] [:append y 1]]}\n"
    "{:type :invoke, :process 1, :f :txn, :value [[:r y nil] [:append x 2]]}\n"
    "{:type :ok, :process 0, :f :txn, :value [[:r x nil] [:append y 1]]}\n"
    "{:type :ok, :process 1, :f :txn, :value [[:r y nil] [:append x 2]]}\n";

struct TransactionsTest : testing::Test {
  Program program;
};

TEST_F(TransactionsTest, TheLevelDecides) {
  program.write("h.edn", kSkew);
  const Ended strict = program.run("check h.edn");
  EXPECT_EQ(strict.code, 1) << strict.err;
  EXPECT_THAT(strict.out, HasSubstr("T1 read x without 2, which T2 appended"));
  EXPECT_THAT(strict.out, HasSubstr("\ninvalid: not strict-serializable: G2-item"));
  EXPECT_EQ(program.run("check --consistency serializable h.edn").code, 1);
  const Ended snapshot = program.run("check --consistency snapshot-isolation h.edn");
  EXPECT_EQ(snapshot.code, 0) << snapshot.out;
  EXPECT_THAT(snapshot.out, HasSubstr("ruled out: repeatable-read"));
}

TEST_F(TransactionsTest, TheEvidenceHoldsUntilTheHistoryIsChanged) {
  std::string text = kSkew;
  program.write("h.edn", text);
  ASSERT_EQ(program.run("check --evidence e.jsonl h.edn").code, 1);
  const Ended ended = program.run("verify e.jsonl");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::size_t last = text.rfind("[:r y nil]");
  program.write("h.edn", text.replace(last, 10, "[:r y [1]]"));
  const Ended changed = program.run("verify e.jsonl");
  EXPECT_EQ(changed.code, 1) << changed.out;
  EXPECT_THAT(changed.out, HasSubstr("this does not hold: T2 read y without 1"));
  ASSERT_EQ(program.run("check --evidence e.jsonl h.edn").code, 0);
  EXPECT_EQ(program.run("verify e.jsonl").code, 0);
}

TEST_F(TransactionsTest, ConvertedAndInReportsTheyAreTheSame) {
  program.write("h.edn", kSkew);
  EXPECT_EQ(program.run("convert h.edn h.jsonl").code, 0);
  EXPECT_EQ(program.run("check h.jsonl").code, 1);
  const Ended ended = program.run("check --html h.html h.edn");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_THAT(slurp(program.path("h.html")),
              HasSubstr("T1 read x without 2, which T2 appended</bdi>"));
}

TEST_F(TransactionsTest, OperationsTellWhatTheyReadAsTheirResult) {
  program.write(
      "h.jsonl",
      R"({"process":0,"f":"txn","value":[["append","x",1]],"call":1,"return":5,"result":"ok"}
{"process":1,"f":"txn","value":[["r","x",null]],"result":[["r","x",[1]]],"call":6,"return":9}
)");
  const Ended ended = program.run("check h.jsonl");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(TransactionsTest, WhatDoesNotFitIsRefused) {
  program.write("h.edn", kSkew);
  program.write("r.edn",
                "{:type :invoke, :process 0, :f :read, :value nil}\n"
                "{:type :ok, :process 0, :f :read, :value 1}\n");
  for (const char* arguments : {"--consistency session h.edn", "--consistency serializable r.edn",
                                "--model rw-register h.edn", "--model list-append r.edn",
                                "--model list-append --initial 1 h.edn"}) {
    const Ended ended = program.run(std::string("check ") + arguments);
    EXPECT_EQ(ended.code, 254) << arguments << ": " << ended.out;
    EXPECT_THAT(ended.err, HasSubstr("transactions")) << arguments;
  }
}

TEST_F(TransactionsTest, WhatATornLineDidIsNotKnown) {
  const std::string text =
      R"({"process":0,"f":"txn","value":[["append","x",1]],"call":1,"return":2})"
      "\n"
      R"({"process":1,"f":"txn","value":[["r","x",null]],"result":[["r","x",[1,2]]],)"
      R"("call":3,"return":5})"
      "\n";
  program.write("whole.jsonl", text);
  EXPECT_EQ(program.run("check whole.jsonl").code, 1);
  program.write("torn.jsonl", text + R"({"process":0,"f":"txn","value":[["append","x",2],["app)");
  const Ended torn = program.run("check torn.jsonl");
  EXPECT_EQ(torn.code, 2) << torn.out << torn.err;
  EXPECT_THAT(torn.out, HasSubstr("the last line is torn, so its effect is unknown"));
}

// Reads of registers do not tell the order of the writes: all that there may have been are tried.
TEST_F(TransactionsTest, RegistersAreDecidedWithoutTheOrderOfTheirWrites) {
  const std::string on_call =
      R"({"process":0,"f":"txn","value":[["w","a",1],["w","b",1]],"call":1,"return":2}
{"process":1,"f":"txn","value":[["r","b",1],["w","a",0]],"call":3,"return":10}
{"process":2,"f":"txn","value":[["r","a",1],["w","b",0]],"call":4,"return":11}
)";
  program.write("h.jsonl", on_call);
  EXPECT_EQ(program.run("check h.jsonl").code, 1) << "write skew";
  const Ended ended = program.run("check --consistency serializable --evidence no.jsonl h.jsonl");
  EXPECT_EQ(ended.code, 1) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("no-order"));
  EXPECT_EQ(program.run("verify no.jsonl").code, 0);
  EXPECT_EQ(program.run("check --consistency snapshot-isolation --evidence yes.jsonl h.jsonl").code,
            0);
  EXPECT_EQ(program.run("verify yes.jsonl").code, 0);
}

TEST_F(TransactionsTest, LogsOfClientsNeedTimes) {
  std::string text;
  for (const int process : {0, 1}) {
    for (int i = 1; i <= 40; ++i) {
      for (const char* type : {"invoke", "ok"}) {
        text += fmt::format("{{:type :{}, :f :txn, :value [[:append :x {}]], :process {}}}\n", type,
                            process * 100 + i, process);
      }
    }
  }
  program.write("h.edn", text);
  const Ended ended = program.run("check h.edn");
  EXPECT_EQ(ended.code, 254) << ended.out;
  EXPECT_THAT(ended.err, HasSubstr("give every op its time"));
}

}  // namespace
}  // namespace faultline

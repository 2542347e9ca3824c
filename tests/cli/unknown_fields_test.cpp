// faultline check: fields that are not known, and what a verdict would have to know of them.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

// An operation: its function and its other fields, as JSON.
std::string op(const char* f, const std::string& fields = R"("via":"n1")") {
  return fmt::format(R"("f":"{}",{})", f, fields);
}

class UnknownFieldsTest : public testing::Test {
 protected:
  // One after the other, of two clients by turns.
  Ended check(const std::vector<std::string>& ops, const std::string& options = "") const {
    std::string text;
    int time = 0;
    for (const std::string& each : ops) {
      text += fmt::format("{{\"process\":{},{},\"call\":{},\"return\":{}}}\n", time / 2 % 2, each,
                          time, time + 1);
      time += 2;
    }
    program.write("ops.jsonl", text);
    return program.run("check ops.jsonl " + options);
  }

  void expect_doubt(const std::vector<std::string>& ops, const char* reason) const {
    const Ended ended = check(ops);
    EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr(reason));
  }

  const Program program;
};

TEST_F(UnknownFieldsTest, WhatWasWrittenMustBeRecorded) {
  const Ended ended =
      check({op("put", R"("key":"x","sent":41)"), op("get", R"("key":"x","value":41)"),
             op("put", R"("key":"x","sent":42)"), op("get", R"("key":"x","value":42)")});
  EXPECT_EQ(ended.code, 254) << ended.out;
  EXPECT_THAT(ended.err, HasSubstr("ops.jsonl:1: this put has no value"));
  EXPECT_THAT(ended.err, HasSubstr("These fields were not used: sent"));
}

TEST_F(UnknownFieldsTest, AStoreNeedsKeys) {
  const Ended ended = check({op("PUT", R"("path":"/x","value":3)"), op("DELETE", R"("path":"/y")"),
                             op("GET", R"("path":"/x","value":null)")});
  EXPECT_EQ(ended.code, 254) << ended.out;
  EXPECT_THAT(ended.err, HasSubstr("it may be one of these unused fields: path"));
}

TEST_F(UnknownFieldsTest, HowMuchWasAddedMayHaveAnotherName) {
  const auto expect = [&](int read, int code) {
    const Ended ended = check({op("increment", R"("qty":7)"), op("increment", R"("qty":4)"),
                               op("read", fmt::format("\"value\":{}", read))});
    EXPECT_EQ(ended.code, code) << ended.out << ended.err;
    return ended.out;
  };
  EXPECT_THAT(expect(11, 2), HasSubstr("if \"qty\" is how much was added, the history is valid"));
  EXPECT_THAT(expect(7, 2), HasSubstr("--field ignored=qty"));
}

TEST_F(UnknownFieldsTest, WhatComesThroughAPipeIsDoubtedLikeAFile) {
  const std::vector<std::string> ops = {op("increment", R"("qty":7)"), op("read", R"("value":7)")};
  EXPECT_EQ(check(ops).code, 2);
  const Ended ended = program.shell("cat ops.jsonl | $P check -");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("if \"qty\" is how much was added"));
}

TEST_F(UnknownFieldsTest, PartsOfATransactionAreNoOperations) {
  const auto step = [](const char* f, int txn, const char* key, int value) {
    return op(f, fmt::format(R"("txn":{},"key":"{}","value":{})", txn, key, value));
  };
  // By turns, so that each transaction is of one client: both missed what the other one wrote.
  const std::vector<std::string> skewed = {step("write", 1, "x", 5), step("write", 2, "y", 5),
                                           step("read", 3, "x", 5),  step("read", 4, "y", 5),
                                           step("write", 3, "y", 6), step("write", 4, "x", 7)};
  expect_doubt(skewed, "operations with the same \"txn\" are parts of a transaction");
  EXPECT_EQ(check(skewed, "--model register").code, 0) << "each for itself";
  std::vector<std::string> apart;
  for (int i = 0; i < 4; ++i) apart.push_back(step(i % 2 == 0 ? "write" : "read", i, "x", i / 2));
  EXPECT_EQ(check(apart).code, 0) << "the number of each operation";
}

TEST_F(UnknownFieldsTest, WhatNothingIsCalled) {
  const auto read = [](const char* value) {
    return op("read", fmt::format("\"value\":{}", value));
  };
  const std::string number = op("write", R"("value":8)");
  const std::string text = op("write", R"("value":"h")");
  expect_doubt({read("0"), number, read("8")},
               "if 0 means that the key was absent, the history is valid");
  expect_doubt({read("\"None\""), text, read("\"h\"")},
               "if \"None\" means that the key was absent");
  EXPECT_EQ(check({number, read("0")}).code, 1) << "something was";
  EXPECT_EQ(check({read("\"g\""), text, read("\"h\"")}).code, 1) << "that is no word for it";
}

TEST_F(UnknownFieldsTest, WhatWasPutMayExpire) {
  const auto put = [](int value) {
    return op("put", fmt::format(R"("key":"x","value":{},"ttl_ms":50)", value));
  };
  const auto get = [](const char* value) {
    return op("get", fmt::format(R"("key":"x","value":{})", value));
  };
  expect_doubt({put(1), get("1"), get("null")}, "--field ignored=ttl_ms");
  EXPECT_EQ(check({put(1), put(2), get("2"), get("1")}, "--field ignored=ttl_ms").code, 1);
}

TEST_F(UnknownFieldsTest, APutMayBeThatOfAQueue) {
  const auto put = [](int value) { return op("put", fmt::format("\"item\":{}", value)); };
  const auto get = [](int value) { return op("get", fmt::format("\"item\":{}", value)); };
  expect_doubt({put(1), put(2), get(1), get(2)}, "if it is a queue, the history is valid");
  EXPECT_EQ(check({put(1), put(2), get(1), get(1)}).code, 1) << "a queue gives it once";
  EXPECT_EQ(check({put(1), put(2), get(2), get(2)}).code, 0);
}

TEST_F(UnknownFieldsTest, AStoreOfKeysIsHeldToWeakerPromises) {
  const auto put = [](int value) {
    return op("put", fmt::format(R"("key":"x","value":{})", value));
  };
  const auto get = [](int value) {
    return op("get", fmt::format(R"("key":"x","value":{})", value));
  };
  const std::vector<std::string> stale = {put(1), get(1), put(2), get(1)};
  EXPECT_EQ(check(stale).code, 1);
  EXPECT_EQ(check(stale, "--consistency sequential").code, 0);
  EXPECT_EQ(
      check({put(1), put(2), get(2), get(2), get(1), get(1)}, "--consistency sequential").code, 1);
}

}  // namespace
}  // namespace faultline

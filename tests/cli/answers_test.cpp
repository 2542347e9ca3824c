// faultline check: what it says of a violation, and when it has seen enough.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

#include "tests/cli/answers.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

TEST_F(AnswersTest, WhatSeveralObjectsMayHaveDoneIsNoFaultOfOne) {
  const std::string pairs = edn({{0, "write", "[:a 1]", "[:a 1]"},
                                 {0, "write", "[:b 2]", "[:b 2]"},
                                 {1, "read", "nil", "[:a 1]"}});
  const Ended doubted = check(pairs);
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out, HasSubstr("each key is valid: use --independent"));
  EXPECT_EQ(check(pairs, "--independent").code, 0);
  EXPECT_EQ(check(pairs, "--model register").code, 1);
}

TEST_F(AnswersTest, AnObjectMayBeNamedByAFieldThatIsNotKnown) {
  const auto write = [](const char* where, int value) {
    return fmt::format(R"("f":"write","value":{},{})", value, where);
  };
  const auto read = [](const char* where, int value) {
    return fmt::format(R"("f":"read","value":{},{})", value, where);
  };
  const char* const here = R"("vault":"here")";
  const char* const there = R"("vault":"there")";
  const std::string text = operations({write(here, 1), write(there, 2), read(here, 1),
                                       read(there, 2), read(there, 2), read(here, 1)});
  const Ended doubted = check(text);
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out, HasSubstr("if \"vault\" names the object, each is valid"));
  EXPECT_EQ(check(text, "--field ignored=vault").code, 1);
  const std::string stale = operations({write(here, 1), write(there, 2), write(here, 3),
                                        read(here, 1), read(there, 2), read(here, 1)});
  EXPECT_EQ(check(stale).code, 1) << "it is wrong with either key";
  EXPECT_EQ(check(stale, "--field key=vault").code, 1);
}

TEST_F(AnswersTest, AColumnWithoutANameMayBeOfNodes) {
  const std::string seen = "0,write,oslo,8,1000,2000\n1,read,rome,8,3000,4000\n";
  const Ended doubted = check(seen);
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out,
              HasSubstr("if the third column does not name the object, the history is valid"));
  EXPECT_EQ(check("process,f,key,value,call,return\n" + seen).code, 1);
  EXPECT_EQ(check(seen + "0,write,rome,9,5000,6000\n1,read,oslo,7,7000,8000\n").code, 1)
      << "whatever it is";
}

TEST_F(AnswersTest, WhatWasReadMustBeRecorded) {
  const std::string write = R"("f":"write","value":4)";
  const auto read = [](const char* more) { return fmt::format(R"("f":"read",{})", more); };
  const std::string seen = read(R"("saw":4)");
  const Ended doubted = check(operations({write, seen, seen, seen}));
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out, HasSubstr("if \"saw\" is what they returned"));
  const std::string lost = read(R"("via":"n3")");
  EXPECT_EQ(check(operations({write, lost, lost, lost})).code, 1) << "that is no answer";
  const std::string total = R"("f":"read")";
  const Ended empty = check(operations({R"("f":"increment")", total, total, total}));
  EXPECT_THAT(empty.out, HasSubstr("unknown: no read has a value"));
}

TEST_F(AnswersTest, WhatIsWrittenInTwoWaysIsNoFault) {
  const auto read = [](const char* value) {
    return fmt::format(R"("f":"read","value":"{}")", value);
  };
  const std::string write = R"("f":"write","value":4)";
  const Ended doubted = check(operations({write, read("b'4'"), read("b'5'"), read("b'6'")}));
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out, HasSubstr("no read returned anything that was written"));
  EXPECT_EQ(check(operations({write, R"("f":"read","value":5)"})).code, 1) << "a number";
  const std::string given = R"("f":"enqueue","args":["jobs",4])";
  const Ended arguments = check(operations({given, R"("f":"dequeue","value":4)"}));
  EXPECT_EQ(arguments.code, 2) << arguments.out << arguments.err;
  const Ended nothing = check(operations({read("absent"), write, R"("f":"read","value":4)"}));
  EXPECT_EQ(nothing.code, 2) << nothing.out << nothing.err;
  EXPECT_THAT(nothing.out,
              HasSubstr("if \"absent\" means that the key was absent, the history is valid"));
}

TEST_F(AnswersTest, AnObjectMayBeNamedByTwoFields) {
  const auto op = [](const char* f, const char* shelf, const char* book, int value) {
    return fmt::format(R"("f":"{}","value":{},"shelf":"{}","book":"{}")", f, value, shelf, book);
  };
  const std::string apart = operations({op("write", "low", "a", 1), op("write", "low", "b", 2),
                                        op("write", "high", "b", 3), op("write", "high", "a", 4),
                                        op("read", "low", "a", 1), op("read", "low", "b", 2),
                                        op("read", "high", "b", 3), op("read", "high", "a", 4)});
  const Ended doubted = check(apart);
  EXPECT_EQ(doubted.code, 2) << doubted.out << doubted.err;
  EXPECT_THAT(doubted.out, HasSubstr("if \"shelf\" and \"book\" together name the object"));
  const std::string keyed = std::regex_replace(apart, std::regex("book"), "key");
  EXPECT_THAT(check(keyed).out, HasSubstr("if \"key\" and \"shelf\" together name the object"));
  const std::string stale =
      std::regex_replace(keyed, std::regex(R"("read","value":4)"), R"("read","value":null)");
  EXPECT_EQ(check(stale).code, 1) << "it is wrong with either key";
  EXPECT_EQ(check(stale, "--field key=key,key=shelf").code, 1);
}

TEST_F(AnswersTest, ValuesMayMeanSomethingElse) {
  const auto expect_doubt = [&](const std::vector<std::string>& ops, const char* reason) {
    const Ended ended = check(operations(ops));
    EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr(reason));
  };
  const auto op = [](const char* f, const char* more) {
    return fmt::format(R"("f":"{}",{})", f, more);
  };
  const auto add = [&](const char* value) { return op("add", value); };
  const auto read = [&](const char* value) { return op("read", value); };
  expect_doubt(
      {add(R"("value":1)"), add(R"("value":2)"), add(R"("value":3)"), read(R"("value":3)")},
      "if the value of an add is the new total, the history is valid: record what was added");
  expect_doubt({op("write", R"("value":7)"), read(R"("value":[7,1])")},
               "if it is a value in another form");
  expect_doubt({op("enqueue", R"("value":7)"), op("dequeue", R"("value":7)"),
                op("dequeue", R"("value":-1)"), op("dequeue", R"("value":-1)")},
               "if -1 means that the key was absent, the history is valid: record null instead");
  const std::string missed = read(R"("type":"fail","error":"key not found")");
  expect_doubt({op("write", R"("value":7)"), missed},
               "if a read that failed with \"key not found\" found the key absent, the history has "
               "a violation: record it as ok, with null");
  EXPECT_EQ(check(operations({missed, op("write", R"("value":7)")})).code, 0);
  const std::string unreachable = read(R"("type":"fail","error":"getaddrinfo ENOTFOUND node-3")");
  EXPECT_EQ(check(operations({op("write", R"("value":7)"), unreachable})).code, 0);
  expect_doubt({op("increment", R"("result":null)")}, "no read has a value");
}

TEST_F(AnswersTest, WhatIsNoValueIsNoFault) {
  const auto op = [](const char* f, const char* value) {
    return fmt::format(R"("f":"{}","value":{})", f, value);
  };
  const auto expect_doubt = [&](const std::vector<std::string>& ops, const char* reason) {
    const Ended ended = check(operations(ops));
    EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr(reason));
  };
  const std::string write = op("write", "7");
  expect_doubt({write, op("read", "\"ok\""), op("read", "7")},
               "says how a read ended, and not what it returned, the history is valid");
  EXPECT_EQ(check(operations({write, op("read", "\"TIMEOUT\""), op("read", "null")})).code, 1);
  const std::string text = op("write", "\"error 1\"");
  EXPECT_EQ(check(operations({text, op("read", "\"error 2\"")})).code, 1) << "values like these";
  expect_doubt({op("enqueue", "7"), op("dequeue", "7"), op("dequeue", "[]")},
               "if [] means that the key was absent, the history is valid");
  expect_doubt({op("read", "{}"), write, op("read", "7")},
               "if [] means that the key was absent, the history is valid");
  EXPECT_EQ(check(operations({op("add", "\"e\""), op("read", "[]")})).code, 1) << "an empty set";
  expect_doubt({op("add", "\"e\""), op("contains", "\"e\"") + R"(,"result":true)",
                op("read", R"({"e":true})")},
               "if it is a value in another form");
}

TEST_F(AnswersTest, AWriteThatTimedOutAndIsCalledAFailureIsPointedOut) {
  const Ended ended = check(
      "{:type :invoke, :f :write, :value 70, :process 0}\n"
      "{:type :fail, :f :write, :value 70, :process 0, :error :socket-timeout}\n" +
      edn({{1, "read", "nil", "70"}}));
  EXPECT_EQ(ended.code, 1);
  EXPECT_THAT(ended.out, HasSubstr("Line 2: The write of 70 by process 0 was recorded as failed "
                                   "(socket-timeout)"));
}

// A key whose first read is wrong, and one that nobody can decide.
std::string one_wrong_and_one_hopeless() {
  std::string text;
  for (const char* type : {"invoke", "info"}) {
    for (int i = 0; i < 40; ++i) {
      text += fmt::format("{{:process {0}, :type :{1}, :f :add, :key 1, :value {2}}}\n", i, type,
                          2 * i + 2);
    }
  }
  for (const auto& [key, found] : {std::pair{1, 821}, {2, 7}}) {
    text += fmt::format(
        "{{:process 40, :type :invoke, :f :read, :key {0}, :value nil}}\n"
        "{{:process 40, :type :ok, :f :read, :key {0}, :value {1}}}\n",
        key, found);
  }
  return text;
}

TEST_F(AnswersTest, OneWrongKeyIsEnoughAndCanBeVerified) {
  const Ended ended =
      check(one_wrong_and_one_hopeless(), "--model counter --time-limit 50 --evidence e.jsonl");
  EXPECT_EQ(ended.code, 1) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("1 other key was not judged"));
  const Ended verified = program.run("verify e.jsonl");
  EXPECT_EQ(verified.code, 0) << verified.out;
  const Ended all =
      check(one_wrong_and_one_hopeless(), "--model counter --time-limit 1 --all-keys --json");
  EXPECT_EQ(all.code, 1);
  EXPECT_THAT(all.out, HasSubstr("\"unknown_keys\""));
}

}  // namespace
}  // namespace faultline

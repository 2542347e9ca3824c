// faultline check: which model it takes, and what it says where another one may be meant.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "tests/cli/answers.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST_F(AnswersTest, AddAndReadOfACollectionAreASet) {
  expect(0, "set", {{0, "add", "5", "5"}, {0, "add", "8", "8"}, {1, "read", "nil", "#{8 5}"}});
  expect(0, "set", {{0, "add", "\"e\"", "\"e\""}});
  expect(0, "counter", {{0, "add", "5", "5"}, {0, "add", "8", "8"}, {1, "read", "nil", "13"}});
}

TEST_F(AnswersTest, ARegisterThatTellsVersionsIsKnownByThem) {
  const Done first{0, "write", "[nil 6]", "[1 6]"};
  const Done second{1, "cas", "[nil [6 2]]", "[2 [6 2]]"};
  expect(0, "versioned-register", {first, second, {2, "read", "[nil nil]", "[2 2]"}});
  expect(1, "versioned-register", {first, second, {2, "read", "[nil nil]", "[1 6]"}});
  expect(1, "versioned-register", {first, {1, "write", "[nil 4]", "[3 4]"}});
  expect(0, "register", {{0, "write", "[5 6]", "[5 6]"}, {1, "read", "nil", "[5 6]"}});
  expect(0, "cas-register", {{0, "cas", "[nil 6]", "[nil 6]"}, {1, "cas", "[6 2]", "[6 2]"}});
  const std::string of_store = edn({{0, "write", "[nil 6]", "[17 6]"}});
  EXPECT_THAT(check(of_store).err, HasSubstr("version 17 of an object that was changed 1 times"));
  EXPECT_EQ(check(of_store, "--initial 16:nil").code, 0);
}

TEST_F(AnswersTest, ValuesMayHaveTheirVersionsBeforeThem) {
  std::vector<std::string> ops = {R"("f":"write","value":[1,7])", R"("f":"cas","value":[2,[7,8]])",
                                  R"("f":"read","value":[2,8])"};
  const Ended versioned = check(operations(ops));
  EXPECT_EQ(versioned.code, 2) << versioned.out << versioned.err;
  EXPECT_THAT(versioned.out, HasSubstr("use --model versioned-register"));
  ops.back() = R"("f":"read","value":[1,8])";
  EXPECT_EQ(check(operations(ops)).code, 1) << "a version with another value";
}

TEST_F(AnswersTest, ALockWithoutTokensIsNotCalledFencedSilently) {
  const auto judged = [&](const char* acquire, const char* release) {
    return check(operations({acquire, release}), "--model fenced-mutex");
  };
  const Ended without = judged(R"("f":"acquire","value":5)", R"("f":"release","value":5)");
  EXPECT_EQ(without.code, 0) << without.out << without.err;
  EXPECT_THAT(without.out, HasSubstr("no acquire returned a fencing token"));
  const Ended with =
      judged(R"("f":"acquire","value":"a","result":5)", R"("f":"release","value":"a")");
  EXPECT_EQ(with.code, 0) << with.out << with.err;
  EXPECT_THAT(with.out, Not(HasSubstr("fencing token")));
}

TEST_F(AnswersTest, PutsAndGetsOfAKeyMayBeThoseOfAQueue) {
  std::vector<std::string> ops;
  const auto add = [&](const char* f, int value) {
    ops.push_back(fmt::format(R"("f":"{}","key":"x","value":{})", f, value));
  };
  for (int item = 1; item < 7; ++item) add("put", item);
  add("get", 1);
  EXPECT_EQ(check(operations(ops)).code, 1) << "a map that gave an old value";
  for (int item = 2; item < 7; ++item) add("get", item);
  const Ended queue = check(operations(ops));
  EXPECT_EQ(queue.code, 2) << queue.out << queue.err;
  EXPECT_THAT(queue.out, HasSubstr("if it is a queue, the history is valid"));
  add("get", 6);
  EXPECT_EQ(check(operations(ops)).code, 1) << "a queue gives an item once";
}

TEST_F(AnswersTest, WhoDrainsAQueueAsksForNoOrder) {
  const Done one{0, "enqueue", "31", "31"};
  const Done two{0, "enqueue", "32", "32"};
  expect(0, "bag", {one, two, {1, "drain", "nil", "[32 31]"}});
  expect(1, "bag", {one, two, {1, "drain", "nil", "[32]"}});
}

TEST_F(AnswersTest, WhatOnlyTheChoiceOfAModelMakesAFaultIsNoVerdict) {
  const std::vector<Done> disordered = {{0, "enqueue", "31", "31"},
                                        {0, "enqueue", "32", "32"},
                                        {1, "dequeue", "nil", "32"},
                                        {1, "dequeue", "nil", "31"}};
  const Ended queue = check(edn(disordered));
  EXPECT_EQ(queue.code, 2) << queue.out;
  EXPECT_THAT(queue.out,
              HasSubstr("\nunknown: it is not a valid fifo-queue, but a valid bag: say which"));
  expect(1, "fifo-queue", disordered, "--model fifo-queue");
  expect(0, "bag", disordered, "--model bag");

  const std::vector<Done> twice = {{3, "acquire", "nil", "nil"}, {3, "acquire", "nil", "nil"}};
  const Ended lock = check(edn(twice));
  EXPECT_EQ(lock.code, 2) << lock.out;
  EXPECT_THAT(lock.out, HasSubstr("it is not a valid mutex, but a valid reentrant-mutex"));
  expect(1, "mutex", {{3, "acquire", "nil", "nil"}, {4, "acquire", "nil", "nil"}});
}

TEST_F(AnswersTest, WhatIsPushedAndPoppedIsAStackOrAQueue) {
  const std::vector<Done> pushed = {
      {0, "push", "41", "41"}, {0, "push", "42", "42"}, {0, "push", "43", "43"}};
  const auto popped = [&](std::initializer_list<const char*> items) {
    std::vector<Done> ops = pushed;
    for (const char* item : items) ops.push_back({0, "pop", "nil", item});
    return ops;
  };
  expect(0, "stack", popped({"43", "42", "41"}));
  expect(0, "fifo-queue", popped({"41", "42", "43"}), "--model fifo-queue");
  expect(0, "priority-queue", popped({"41", "42", "43"}), "--model priority-queue");
  expect(1, "stack", popped({"41", "42", "43"}), "--model stack");
  expect(1, "stack", popped({"43", "42", "42"}));
  EXPECT_THAT(check(edn(popped({"43", "42", "41"}))).out, HasSubstr("priority-queue or stack"));
  // A stack that takes from the wrong end looks like a queue, too.
  for (const auto& items : {popped({"41", "42"}), popped({"41", "42", "43"})}) {
    const Ended unclear = check(edn(items));
    EXPECT_EQ(unclear.code, 2) << unclear.out;
    EXPECT_THAT(unclear.out,
                HasSubstr("it is not a valid stack, but a valid fifo-queue: say which"));
  }
}

TEST_F(AnswersTest, WhatIsTakenOutOfAMapIsNoQueue) {
  const Ended map = check(R"({"process":0,"f":"put","key":"a","value":1,"call":1,"return":2}
{"process":0,"f":"put","key":"a","value":2,"call":3,"return":4}
{"process":0,"f":"take","key":"a","result":2,"call":5,"return":6}
{"process":0,"f":"take","key":"a","result":null,"call":7,"return":8}
)");
  EXPECT_THAT(refusal_in(map), HasSubstr("no model knows the functions take;")) << map.out;
}

TEST_F(AnswersTest, ALockMayHaveManyReaders) {
  using Names = std::array<const char*, 4>;
  for (const auto& [read, unread, write, unwrite] :
       {Names{"acquire-read", "release-read", "acquire-write", "release-write"},
        {"rlock", "runlock", "lock", "unlock"},
        {"lock_shared", "unlock_shared", "lock", "unlock"},
        {"readLock", "release", "writeLock", "release"}}) {
    std::vector<Done> ops = {{5, read, "nil", "nil"}, {6, read, "nil", "nil"}};
    expect(0, "read-write-lock", ops);
    ops.push_back({6, unread, "nil", "nil"});
    ops.push_back({7, write, "nil", "nil"});
    expect(1, "read-write-lock", ops);
    ops.insert(ops.end() - 1, {5, unread, "nil", "nil"});
    ops.push_back({7, unwrite, "nil", "nil"});
    ops.push_back({6, read, "nil", "nil"});
    expect(0, "read-write-lock", ops);
  }
  // A writer that goes on as a reader, as one of Java's may.
  const std::vector<Done> again = {{5, "writeLock", "nil", "nil"},
                                   {5, "readLock", "nil", "nil"},
                                   {5, "writeUnlock", "nil", "nil"},
                                   {5, "readUnlock", "nil", "nil"}};
  expect(1, "read-write-lock", again, "--model read-write-lock");
  const Ended unclear = check(edn(again));
  EXPECT_EQ(unclear.code, 2) << unclear.out;
  EXPECT_THAT(unclear.out, HasSubstr("may acquire it again"));
  expect(0, "read-write-lock",
         {{5, "acquire", ":shared", ":shared"}, {6, "acquire", ":shared", ":shared"}});
  expect(1, "read-write-lock",
         {{5, "acquire", ":shared", ":shared"}, {6, "acquire", ":exclusive", ":exclusive"}});
}

// A put that returned false; behind it 6 was put, and a read found `last`.
std::string puts(const char* first, const char* second, const char* seen, const char* last) {
  return fmt::format(
      R"({{"process":1,"f":"put","key":"k","value":5,"result":{},"call":10,"return":20}}
{{"process":2,"f":"get","key":"k","result":{},"call":30,"return":40}}
{{"process":1,"f":"put","key":"k","value":6,"result":{},"call":50,"return":60}}
{{"process":2,"f":"get","key":"k","result":{},"call":70,"return":80}}
)",
      first, seen, second, last);
}

TEST_F(AnswersTest, AWriteThatReturnsFalseMayHaveHappened) {
  // It says whether there was something before, as what was read shows.
  EXPECT_EQ(check(puts("false", "true", "5", "6")).code, 0);
  EXPECT_EQ(check(puts("false", "true", "5", "5")).code, 1);
  EXPECT_EQ(check(puts("true", "false", "5", "6")).code, 0);
  EXPECT_EQ(check(puts("false", "false", "5", "5")).code, 1);
  // If not all return false, the one that nobody saw may have been refused.
  const std::string further =
      R"({"process":1,"f":"put","key":"k","value":9,"result":true,"call":90,"return":95})";
  EXPECT_EQ(check(puts("false", "false", "5", "5") + further + "\n").code, 2);
  // The same as events.
  const char* const events = R"({"process":1,"event":"call","f":"put","key":"k","value":5,"time":1}
{"process":1,"event":"return","result":true,"time":2}
{"process":1,"event":"call","f":"put","key":"k","value":6,"time":3}
{"process":1,"event":"return","result":false,"time":4}
{"process":2,"event":"call","f":"get","key":"k","time":5}
{"process":2,"event":"return","result":5,"time":6}
)";
  EXPECT_EQ(check(events).code, 2);
  // Nobody saw it: it was refused, or a read is stale.
  for (const char* options : {"", "--model kv"}) {
    const Ended unclear = check(puts("false", "true", "null", "6"), options);
    EXPECT_EQ(unclear.code, 2) << unclear.out;
    EXPECT_THAT(unclear.out, HasSubstr("if a write that returned false was refused"));
  }
}

TEST_F(AnswersTest, AModeIsNoOwner) {
  for (const char* mode : {"exclusive", "X"}) {
    const std::string twice =
        fmt::format(R"({{"process":1,"f":"acquire","mode":"{0}","call":1,"return":2}}
{{"process":2,"f":"acquire","mode":"{0}","call":3,"return":4}}
)",
                    mode);
    // An unknown mode may be a shared one.
    EXPECT_EQ(check(twice).code, std::string(mode) == "X" ? 2 : 1) << twice;
    EXPECT_EQ(check(twice, "--field ignored=mode").code, 1) << twice;
  }
  const char* const refused = R"({"process":1,"type":"invoke","f":"acquire","value":"exclusive"}
{"process":1,"type":"ok","f":"acquire","value":"exclusive"}
{"process":2,"type":"invoke","f":"acquire","value":"shared"}
{"process":2,"type":"ok","f":"acquire","value":false}
)";
  EXPECT_EQ(check(refused).code, 0);
}

TEST_F(AnswersTest, AnAttemptToTakeALockMayBeRefused) {
  expect(0, "mutex",
         {{5, "try-acquire", "nil", "true"},
          {6, "try-acquire", "nil", "false"},
          {5, "release", "nil", "nil"}});
  expect(1, "mutex", {{5, "try-acquire", "nil", "true"}, {6, "try-acquire", "nil", "true"}});
}

}  // namespace
}  // namespace faultline

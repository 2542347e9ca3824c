// Events that do not say by their type alone how an op ended, and values that are in several
// members.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

// The type of an op whose completion has this.
OpType ended_with(const char* f, const std::string& more) {
  const RecordedHistory history =
      good(fmt::format("{{\"time\":5,\"process\":3,\"type\":\"begin\",\"f\":\"{0}\",\"value\":4}}\n"
                       "{{\"time\":9,\"process\":3,\"f\":\"{0}\",\"value\":4,{1}}}\n",
                       f, more));
  return history.ops.size() == 2 ? history.ops[1].type : OpType::invoke;
}

TEST(EventMembers, WhatReturnedMaySayHowItEnded) {
  EXPECT_EQ(ended_with("write", R"("type":"end","status":"TIMEOUT")"), OpType::info);
  EXPECT_EQ(ended_with("write", R"("type":"end","status":"SUCCESS")"), OpType::ok);
  EXPECT_EQ(ended_with("write", R"("type":"done","code":409)"), OpType::fail);
  EXPECT_EQ(ended_with("write", R"("type":"end","error":"deadline exceeded")"), OpType::info);
  EXPECT_EQ(ended_with("write", R"("type":"timeout")"), OpType::info);
  EXPECT_EQ(ended_with("enqueue", R"("type":"end","result":"FAILED")"), OpType::info);
}

// A get of what is not there, and the answer to it.
TEST(EventMembers, WhatReturnedMayLeaveOutWhatWasCalled) {
  const std::string request = R"({"time":5,"process":3,"type":"request","key":"x","op":)";
  const std::string response = R"({"time":9,"process":3,"type":"response","status":404})"
                               "\n";
  const RecordedHistory history = good(request + "\"get\"}\n" + response);
  ASSERT_EQ(history.ops.size(), 2U);
  EXPECT_EQ(history.ops[1].type, OpType::ok);
  EXPECT_THAT(read_text(request + "\"put\",\"value\":4}\n" + response).error().message,
              testing::HasSubstr("404 may mean either"));
}

TEST(EventMembers, ACasMayNameItsParts) {
  for (const char* const parts : {R"("expected":4,"new":5)", R"("old":4,"value":5)",
                                  R"("from":4,"to":5)", R"("prev":4,"next":5)"}) {
    const std::string event =
        fmt::format("{{\"time\":5,\"process\":3,\"type\":\"invoke\",\"f\":\"cas\",{}}}\n", parts);
    EXPECT_EQ(good(event).ops.at(0).value, Value(4, 5)) << parts;
    const std::string operation =
        fmt::format("{{\"process\":3,\"f\":\"cas\",{},\"call\":5,\"return\":9}}\n", parts);
    const RecordedHistory history = good(operation);
    EXPECT_EQ(history.ops.at(0).value, Value(4, 5)) << parts;
    EXPECT_FALSE(history.schema.has(Role::unknown)) << parts;
  }
}

TEST(EventMembers, AGetMayBeOfAllThatWasAdded) {
  const RecordedHistory history = good(
      "{\"f\":\"increment\",\"key\":\"visits\",\"call\":1,\"return\":2}\n"
      "{\"f\":\"get\",\"key\":\"visits\",\"value\":1,\"call\":3,\"return\":4}\n");
  EXPECT_EQ(history.ops.at(2).f, f::kRead);
}

TEST(EventMembers, RedisAnswersWithOneAndZero) {
  const RecordedHistory history = good(
      "{\"f\":\"sadd\",\"value\":7,\"result\":1,\"call\":1,\"return\":2}\n"
      "{\"f\":\"sismember\",\"value\":7,\"result\":1,\"call\":3,\"return\":4}\n"
      "{\"f\":\"sismember\",\"value\":8,\"result\":0,\"call\":5,\"return\":6}\n");
  EXPECT_EQ(history.ops.at(3).value, Value("true"));
  EXPECT_EQ(history.ops.at(5).value, Value("false"));
}

TEST(EventMembers, AFileMayBeAClient) {
  const ScratchDirectory folder;
  spill(folder / "worker1.jsonl", "{\"f\":\"acquire\",\"call\":1,\"return\":2}\n");
  spill(folder / "worker2.jsonl", "{\"f\":\"acquire\",\"call\":3,\"return\":4}\n");
  const Result<RecordedHistory> history = read_history(folder.path());
  ASSERT_TRUE(history) << history.error().message;
  ASSERT_EQ(history->ops.size(), 4U);
  EXPECT_NE(history->ops[0].process, history->ops[2].process);
  EXPECT_TRUE(history->clients_are_told);
}

}  // namespace
}  // namespace faultline

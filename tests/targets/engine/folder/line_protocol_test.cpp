#include "targets/engine/folder/line_protocol.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::folder {
namespace {

using testing::HasSubstr;

Op call(const char* f, Value value = {}, Value key = 7) {
  Op op = invocation(Symbol::of(f), std::move(value), std::move(key));
  op.process = 3;
  return op;
}

const Value kChange = Value::List{3, 0, 1};  // [revision key value]

Value transaction(Value read) {
  return Value::List{Value::List{"r", 1, std::move(read)}, Value::List{"w", 2, 3}};
}

TEST(LineProtocol, AQuestionIsALine) {
  EXPECT_EQ(question(call("read")), "{\"f\":\"read\",\"key\":7}\n");
  EXPECT_EQ(question(call("cas", Value(3, 4))), "{\"f\":\"cas\",\"key\":7,\"value\":[3,4]}\n");
  EXPECT_EQ(question(call("generate", {}, {})), "{\"f\":\"generate\"}\n");
}

struct Said {
  const char* object;
  Op op;
  const char* line;
  OpType type;
  Value value;
};

TEST(LineProtocol, WhatIsAnAnswer) {
  const Said all[] = {
      {"register", call("read"), R"({"type":"ok","value":3})", OpType::ok, 3},
      {"register", call("read"), R"({"type":"ok"})", OpType::ok, {}},
      {"register", call("write", 3), R"({"type":"ok"})", OpType::ok, 3},
      {"register", call("write", 3), R"({"type":"ok","value":null,"error":null})", OpType::ok, 3},
      {"register", call("write", 3), R"({"f":"write","key":7,"value":3,"type":"ok"})", OpType::ok,
       3},
      {"register", call("cas", Value(3, 4)), R"({"type":"ok"})", OpType::ok, Value(3, 4)},
      {"register", call("read"), R"({"type":"info"})", OpType::info, {}},
      {"set", call("read"), R"({"type":"ok","value":[]})", OpType::ok, Value::List{}},
      {"set", call("read"), R"({"type":"ok","value":[5,4]})", OpType::ok, Value(5, 4)},
      {"counter", call("read"), R"({"type":"ok","value":-2})", OpType::ok, -2},
      {"queue", call("dequeue"), R"({"type":"ok","value":5})", OpType::ok, 5},
      {"ids", call("generate"), R"({"type":"ok","value":"a-1"})", OpType::ok, "a-1"},
      {"lock", call("acquire"), R"({"type":"ok","value":33})", OpType::ok, 33},
      {"lock", call("acquire"), R"({"type":"ok"})", OpType::ok, {}},
      {"txn", call("txn", transaction({})), R"({"type":"ok","value":[["r",1,9],["w",2,3]]})",
       OpType::ok, transaction(9)},
      {"txn", call("txn", transaction({})),
       R"({"type":"ok","value":[["r",1,null,null],["w",2,3,[17,4]]]})", OpType::ok,
       Value::List{Value::List{"r", 1, Value(), Value()}, Value::List{"w", 2, 3, Value(17, 4)}}},
      {"txn", call("txn", transaction({})),
       R"({"type":"ok","value":[["r",1,9,"12"],["w",2,3,17]]})", OpType::ok,
       Value::List{Value::List{"r", 1, 9, "12"}, Value::List{"w", 2, 3, 17}}},
      {"members", call("read"), R"({"type":"ok","value":["n2","n10"]})", OpType::ok,
       Value::List{"n2", "n10"}},
      {"watch", call("put", Value(0, 1)), R"({"type":"ok"})", OpType::ok, Value(0, 1)},
      {"watch", call("watch"), R"({"type":"ok","value":[]})", OpType::ok, Value::List{}},
      {"watch", call("watch"), R"({"type":"ok","value":[[3,0,1]]})", OpType::ok,
       Value::List{kChange}},
      {"service", call("register", Value(1, 3)), R"({"type":"ok"})", OpType::ok, Value(1, 3)},
      {"service", call("renew"), R"({"type":"ok"})", OpType::ok, {}},
      {"service", call("discover"), R"({"type":"ok","value":[1]})", OpType::ok, Value::List{1}},
      {"election", call("observe"), R"({"type":"ok","value":[7,3]})", OpType::ok, {7, 3}},
      {"election", call("observe"), R"({"type":"ok"})", OpType::ok, {}},
  };
  for (const Said& said : all) {
    const LineAnswer answer = read_answer(said.object, said.op, said.line);
    EXPECT_EQ(answer.fault, "") << said.line;
    EXPECT_EQ(answer.completion.type, said.type) << said.line;
    EXPECT_EQ(answer.completion.value, said.value) << said.line;
    EXPECT_EQ(answer.completion.process, 3);
    EXPECT_EQ(answer.completion.key, Value(7));
  }
}

// Each would be a false alarm, or an all-clear, if it were believed.
TEST(LineProtocol, WhatIsNoneIsUnknown) {
  const Said all[] = {
      {"register", call("read"), "ready", OpType::info, {}},
      {"register", call("read"), "", OpType::info, {}},
      {"register", call("read"), "[]", OpType::info, {}},
      {"register", call("read"), R"({"type":"okay"})", OpType::info, {}},
      {"register", call("read"), R"({"type":"ok","valeu":3})", OpType::info, {}},
      {"register", call("read"), R"({"type":"ok","value":"3"})", OpType::info, {}},
      {"register", call("read"), R"({"type":"ok","key":8,"value":3})", OpType::info, {}},
      {"register", call("write", 3), R"({"type":"ok","value":4})", OpType::info, 3},
      {"register", call("write", 3), R"({"type":"ok","f":"read"})", OpType::info, 3},
      {"register", call("write", 3), R"({"type":"fail","error":3})", OpType::info, 3},
      {"register", call("cas", Value(3, 4)), R"({"type":"ok","value":false})", OpType::info,
       Value(3, 4)},
      {"set", call("read"), R"({"type":"ok"})", OpType::info, {}},
      {"set", call("read"), R"({"type":"ok","value":"1 2"})", OpType::info, {}},
      {"set", call("read"), R"({"type":"ok","value":["1","2"]})", OpType::info, {}},
      {"counter", call("read"), R"({"type":"ok","value":1.5})", OpType::info, {}},
      {"counter", call("read"), R"({"type":"ok"})", OpType::info, {}},
      {"queue", call("dequeue"), R"({"type":"ok"})", OpType::info, {}},
      {"ids", call("generate"), R"({"type":"ok"})", OpType::info, {}},
      {"lock", call("acquire"), R"({"type":"ok","value":true})", OpType::info, {}},
      {"txn", call("txn", transaction({})), R"({"type":"ok"})", OpType::info, transaction({})},
      {"txn", call("txn", transaction({})), R"({"type":"ok","value":[["r",1,9],["w",2,3,"new"]]})",
       OpType::info, transaction({})},
      {"txn", call("txn", transaction({})), R"({"type":"ok","value":[["r",1,9]]})", OpType::info,
       transaction({})},
      {"members", call("read"), R"({"type":"ok","value":["10.99.0.1"]})", OpType::info, {}},
      {"members", call("read"), R"({"type":"ok"})", OpType::info, {}},
      {"watch", call("watch"), R"({"type":"ok"})", OpType::info, {}},
      {"watch", call("watch"), R"({"type":"ok","value":[3,0,1]})", OpType::info, {}},
      {"watch", call("watch"), R"({"type":"ok","value":[[0,1]]})", OpType::info, {}},
      {"watch", call("watch"), R"({"type":"ok","value":[[3,"0","1"]]})", OpType::info, {}},
      {"watch", call("put", Value(0, 1)), R"({"type":"ok","value":7})", OpType::info, Value(0, 1)},
      {"service", call("discover"), R"({"type":"ok"})", OpType::info, {}},
      {"election", call("observe"), R"({"type":"ok","value":[7]})", OpType::info, {}},
      {"election", call("campaign"), R"({"type":"ok"})", OpType::info, {}},
      {"service", call("discover"), R"({"type":"ok","value":["1"]})", OpType::info, {}},
      {"service", call("renew"), R"({"type":"ok","value":true})", OpType::info, {}},
      {"txn", call("txn", Value(Value::List{Value::List{"r", 1, Value()}})), "x", OpType::info,
       Value(Value::List{Value::List{"r", 1, Value()}})},
  };
  for (const Said& said : all) {
    const LineAnswer answer = read_answer(said.object, said.op, said.line);
    EXPECT_NE(answer.fault, "") << said.line;
    EXPECT_EQ(answer.completion.error.name(), answer.fault);
    EXPECT_EQ(answer.completion.type, said.type) << said.line;
    EXPECT_EQ(answer.completion.value, said.value) << said.line;
  }
}

// The shapes of checkers/store/store.hpp.
TEST(LineProtocol, AStoreAnswersWithRevisions) {
  const Value steps = Value::List{Value::List{"put", 1, 5}, Value::List{"delete", 2},
                                  Value::List{"get", 1}, Value::List{"past", 1, 2}};
  const Op txn = call("txn", Value::List{Value::List{}, steps, Value::List{}});
  struct Answers {
    Op op;
    std::vector<const char*> good;
    std::vector<const char*> bad;
  };
  const Answers all[] = {
      {call("put", Value(1, 5)), {"7"}, {"null", "[1,5]", "\"7\""}},
      {call("register", Value::List{1, 5, 2}), {"7"}, {"null", "[1,5,2]"}},
      {call("renew"), {"null"}, {"7"}},
      {call("delete", 1), {"[7,0]", "[7,1]"}, {"7", "[7,2]", "[7]", "null"}},
      {call("get", 1), {"[7,5,3]", "[7]", "[null]", "[null,5,3]"}, {"[]", "5", "[7,5]", "null"}},
      {call("range", Value::List{1, 9, 0}),
       {"[7,0,[]]", "[7,2,[[1,5,3],[2,6,4]]]"},
       {"[7,1]", "[7,1,[[1,5]]]", "[null,0,[]]", "[[1,5,3]]"}},
      {call("dump"), {"[7,1,[[1,5,3]]]"}, {"[[7,1,[[1,5,3]]]]"}},
      {txn,
       {"[7,1,[null,0,[5,7],[4,3,2]]]", "[7,1,[null,1,null,[4]]]", "[7,0,[]]"},
       {"[7,1,[null,0,[5,7]]]", "[7,1,[null,null,[5,7],[4]]]", "[7,true,[]]", "[7,0]"}},
      {call("compact", 3), {"4"}, {"null", "[4]"}},
      {call("watch"),
       {"[3,4,[[3,1,5],[4,1,null]]]", "[3,2,[]]", "[[3,3,[[3,1,5,null]]],[3,4,[]]]"},
       {"[]", "[3,4]", "[3,4,[[3,1]]]", "[[3,1,5]]"}},
      {call("hash"), {"[7,4,123]", "[7,0,\"ab\"]"}, {"[7,4]", "123", "[7,null,1]"}},
  };
  for (const Answers& each : all) {
    const auto fault = [&](const char* value) {
      const std::string line = std::string(R"({"type":"ok","value":)") + value + "}";
      return read_answer("store", each.op, line).fault;
    };
    for (const char* value : each.good) EXPECT_EQ(fault(value), "");
    for (const char* value : each.bad) EXPECT_THAT(fault(value), HasSubstr("expected")) << value;
  }
}

TEST(LineProtocol, WhatTimedOutDidNotFail) {
  const char* line = R"({"type":"fail","error":"timeout"})";
  EXPECT_EQ(read_answer("register", call("write", 3), line).completion.type, OpType::info);
  EXPECT_EQ(read_answer("register", call("read"), line).completion.type, OpType::info)
      << "its program is ended";
  const LineAnswer refused =
      read_answer("register", call("write", 3), R"({"type":"fail","error":"refused"})");
  EXPECT_EQ(refused.completion.type, OpType::fail);
  EXPECT_EQ(refused.completion.error.name(), "refused");
}

TEST(LineProtocol, AFaultSaysWhatWasSaidAndWhatWasExpected) {
  const std::string fault = read_answer("set", call("read"), R"({"type":"ok","value":"1"})").fault;
  EXPECT_EQ(fault, R"(said '{"type":"ok","value":"1"}': expected a list of integers)");
  EXPECT_THAT(read_answer("set", call("read"), std::string(500, '[')).fault, HasSubstr("[[[..."));
}

TEST(LineProtocol, DepthDoesNotExhaustTheStack) {
  constexpr std::size_t kDepth = 1'000'000;
  const std::string deep = std::string(kDepth, '[') + std::string(kDepth, ']');
  const std::string line = "{\"type\":\"ok\",\"key\":" + deep + ",\"value\":" + deep + "}";
  EXPECT_EQ(read_answer("register", call("read"), line).completion.type, OpType::info);
  EXPECT_EQ(read_answer("any", call("read"), line).completion.type, OpType::info);
}

TEST(LineProtocol, TextThatMayBeAnAnswer) {
  EXPECT_TRUE(may_be_answer("{\"type\":\"ok\"}\nmore"));
  EXPECT_TRUE(may_be_answer("{\"ty"));
  EXPECT_FALSE(may_be_answer("{'a': 1}\n"));
  EXPECT_FALSE(may_be_answer("warning"));
}

}  // namespace
}  // namespace faultline::folder

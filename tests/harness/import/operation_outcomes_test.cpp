// How an operation ended, and what came back from it, in other words than a type and a value.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

// An operation from 5 to 9, with more behind it.
std::string outcome_of(const std::string& more) {
  return R"({"process":3,"call":5,"return":9,)" + more + "}\n";
}

OpType type_with(const std::string& more) {
  const RecordedHistory history = good(outcome_of(more));
  return history.ops.size() == 2 ? history.ops[1].type : OpType::invoke;
}

TEST(OperationOutcomes, TheOutcomeMayHaveAnotherName) {
  for (const auto& [more, type] : std::vector<std::pair<std::string, OpType>>{
           {R"("f":"write","value":4,"status":"success")", OpType::ok},
           {R"("f":"write","value":4,"ok":true)", OpType::ok},
           {R"("f":"put","value":4,"status":201)", OpType::ok},
           {R"("f":"write","value":4,"outcome":"timeout")", OpType::info},
           {R"("f":"write","value":4,"Status":"Timed out")", OpType::info},
           {R"("f":"write","value":4,"ok":true,"state":"unknown")", OpType::info},
           {R"("f":"write","value":4,"status":503)", OpType::info},
           {R"("f":"write","value":4,"status":"fail")", OpType::fail},
           {R"("f":"cas","value":[4,5],"ok":false)", OpType::fail},
           {R"("f":"compare-and-set","value":[4,5],"success":0)", OpType::fail},
           {R"("f":"read","value":4,"status":"error")", OpType::fail},
           {R"("f":"write","value":4,"state":"leader")", OpType::ok},
           {R"("f":"write","value":4,"type":"ok","status":"stale")", OpType::ok},
           {R"("f":"write","value":4,"type":"timeout")", OpType::info}}) {
    EXPECT_EQ(type_with(more), type) << more;
  }
}

TEST(OperationOutcomes, WordsOfProtocolsAndExceptionsTellIt) {
  for (const auto& [more, type] : std::vector<std::pair<std::string, OpType>>{
           {R"("f":"read","value":null,"code":"DeadlineExceeded")", OpType::info},
           {R"("f":"write","value":4,"code":"FAILED_PRECONDITION")", OpType::fail},
           {R"("f":"write","value":4,"status":"UNAVAILABLE")", OpType::info},
           {R"("f":"read","value":null,"state":"ETIMEDOUT")", OpType::info},
           {R"("f":"read","value":null,"code":"ReadError")", OpType::fail},
           {R"("f":"write","value":4,"code":"NOERROR")", OpType::ok},
           {R"("f":"write","value":4,"result":"SocketTimeoutException")", OpType::info}}) {
    EXPECT_EQ(type_with(more), type) << more;
  }
}

TEST(OperationOutcomes, AWordBesideThoseThatTellItMustTellItToo) {
  const std::string done = outcome_of(R"("f":"write","value":4,"state":"OK")");
  const std::string lost = outcome_of(R"("f":"read","value":null,"state":"gone")");
  for (const std::string& text : {done + lost, lost + done}) {
    EXPECT_THAT(read_text(text).error().message, HasSubstr(R"("state":"gone" may mean either)"));
  }
  EXPECT_EQ(good(lost).ops.size(), 2U) << "it may be a state of something else";
}

TEST(OperationOutcomes, AnErrorOfATimeOutNeedsNoType) {
  for (const auto& [more, type] : std::vector<std::pair<std::string, OpType>>{
           {R"("f":"write","value":4,"error":"context deadline exceeded")", OpType::info},
           {R"("f":"write","value":4,"error":"TimeoutError: timed out")", OpType::info},
           {R"("f":"read","error":"read: connection reset by peer")", OpType::info},
           {R"("f":"write","value":4,"error":"deadline has elapsed")", OpType::info},
           {R"("f":"read","error":"connect: connection refused")", OpType::fail}}) {
    EXPECT_EQ(type_with(more), type) << more;
  }
  for (const std::string more :
       {R"("f":"write","value":4,"error":"connect: connection refused")",
        R"("f":"read","error":"redis: nil")", R"("f":"dequeue","error":"NoSuchElement")"}) {
    EXPECT_THAT(read_text(outcome_of(more)).error().message, HasSubstr("a \"type\" beside"));
  }
}

TEST(OperationOutcomes, AResultSaysWhetherItWasDone) {
  for (const auto& [more, type] : std::vector<std::pair<std::string, OpType>>{
           {R"("f":"write","value":4,"result":null)", OpType::ok},
           {R"("f":"write","value":4,"result":"OK")", OpType::ok},
           {R"("f":"write","value":4,"result":{})", OpType::ok},
           {R"("f":"write","value":4,"result":{"ok":false})", OpType::info},
           {R"("f":"write","value":4,"result":false)", OpType::ok},
           {R"("f":"write","value":4,"result":"false")", OpType::ok},
           {R"("f":"cas","value":[4,5],"result":false)", OpType::fail},
           {R"("f":"cas","value":[4,5],"result":{"ok":false})", OpType::fail},
           {R"("f":"acquire","result":false)", OpType::fail},
           {R"("f":"unlock","result":false)", OpType::fail},
           {R"("f":"enqueue","value":4,"result":false)", OpType::fail},
           {R"("f":"delete","value":4,"result":false)", OpType::fail}}) {
    EXPECT_EQ(type_with(more), type) << more;
  }
}

TEST(OperationOutcomes, CodesAndFlagsTellIt) {
  for (const auto& [more, type] : std::vector<std::pair<std::string, OpType>>{
           {R"("f":"write","value":4,"code":200)", OpType::ok},
           {R"("f":"write","value":4,"code":502)", OpType::info},
           {R"("f":"write","value":4,"code":"de")", OpType::ok},
           {R"("f":"write","value":4,"http_status":0)", OpType::info},
           {R"("f":"write","value":4,"status":499)", OpType::info},
           {R"("f":"write","value":4,"status":0)", OpType::ok},
           {R"("f":"write","value":4,"rc":28)", OpType::info},
           {R"("f":"write","value":4,"exit_code":0)", OpType::ok},
           {R"("f":"read","value":4,"exit_code":7)", OpType::fail},
           {R"("f":"write","value":4,"timed_out":true)", OpType::info},
           {R"("f":"write","value":4,"timed_out":false)", OpType::ok},
           {R"("f":"write","value":4,"timeout":true)", OpType::info},
           {R"("f":"acquire","timeout":30)", OpType::ok},
           {R"("f":"write","value":4,"aborted":false,"committed":true)", OpType::ok},
           {R"("f":"read","value":0,"failed":true)", OpType::fail},
           {R"("f":"cas","value":[4,5],"swapped":false)", OpType::fail},
           {R"("f":"acquire","granted":false)", OpType::fail},
           {R"("acquired":false,"f":"lock")", OpType::fail},
           {R"("f":"release","locked":false)", OpType::ok},
           {R"("f":"write","value":4,"found":false)", OpType::ok},
           {R"("f":"write","value":4,"result":{"error":"timeout"})", OpType::info},
           {R"("f":"write","value":4,"result":{"error":null})", OpType::ok},
           {R"("f":"read","result":{"error":"closed","value":null})", OpType::fail},
           {R"("f":"write","value":4,"result":"ERR timeout")", OpType::info},
           {R"("f":"acquire","result":"busy")", OpType::fail}}) {
    EXPECT_EQ(type_with(more), type) << more;
  }
  EXPECT_THAT(read_text(outcome_of(R"("f":"write","value":4,"code":14)")).error().message,
              HasSubstr(R"("code":14 may mean either)"));
  EXPECT_THAT(read_text(outcome_of(R"("f":"write","value":4,"rc":7)")).error().message,
              HasSubstr(R"("rc":7 may mean either)"));
  for (const std::string trouble : {"\"acked\":false", "\"committed\":false", "\"aborted\":true"}) {
    EXPECT_THAT(read_text(outcome_of(R"("f":"write","value":4,)" + trouble)).error().message,
                HasSubstr(trouble + " may mean either"));
  }
  EXPECT_THAT(read_text(outcome_of(R"("f":"write","value":4,"errno":110)")).error().message,
              HasSubstr("a \"type\" beside"));
  EXPECT_THAT(read_text(outcome_of(R"("f":"write","value":4,"timed_out":false,"error":"x")"))
                  .error()
                  .message,
              HasSubstr("a \"type\" beside"));
}

TEST(OperationOutcomes, AReadThatFoundNothingHasNoValue) {
  for (const std::string more :
       {R"("f":"read","value":0,"found":false)", R"("exists":false,"f":"get","key":1,"result":"")",
        R"("f":"get","key":1,"result":"no page","code":404)"}) {
    const RecordedHistory history = good(outcome_of(more));
    EXPECT_EQ(history.ops[1].type, OpType::ok) << more;
    EXPECT_EQ(history.ops[1].value, Value()) << more;
  }
}

// The types of operations with these members, one after the other.
std::vector<OpType> types_with(const std::vector<std::string>& all) {
  std::string text;
  for (const std::string& more : all) {
    const std::size_t time = text.size() + 100;
    text += fmt::format("{{\"process\":3,\"call\":{},\"return\":{}5,{}}}\n", time, time, more);
  }
  std::vector<OpType> types;
  for (const Op& op : good(text).ops) {
    if (op.type != OpType::invoke) types.push_back(op.type);
  }
  return types;
}

TEST(OperationOutcomes, SomeAreToldByTheOthers) {
  const std::vector<OpType> refused = {OpType::ok, OpType::fail};
  const std::vector<OpType> done = {OpType::ok, OpType::ok};
  const auto acquires = [](const std::string& one, const std::string& other) {
    return types_with({R"("f":"acquire","result":)" + one, R"("f":"acquire","result":)" + other});
  };
  EXPECT_EQ(acquires("1", "0"), refused);
  EXPECT_EQ(acquires("\"OK\"", "null"), refused);
  EXPECT_EQ(acquires("true", "\"locked\""), refused);
  EXPECT_EQ(acquires("31", "null"), refused);
  EXPECT_EQ(acquires("0", "0"), done) << "as C says that it was done";
  EXPECT_EQ(acquires("null", "null"), done);
  EXPECT_EQ(acquires("\"locked\"", "\"locked\""), done);
  EXPECT_EQ(acquires("0", "31"), done) << "they may be tokens";
  EXPECT_EQ(types_with({R"("f":"cas","value":[1,2],"result":"OK")",
                        R"("f":"cas","value":[1,3],"result":null)"}),
            refused);
  EXPECT_EQ(
      types_with({R"("f":"write","value":1,"status":200)", R"("f":"write","value":2,"status":0)"}),
      (std::vector<OpType>{OpType::ok, OpType::info}));
  const std::string lock = R"({"process":3,"f":"acquire","call":5,"return":9,"result":)";
  EXPECT_THAT(read_text(lock + "7}\n" + lock + "0}\n").error().message,
              HasSubstr(":2: expected true or false as the \"result\" of an acquire"));
}

TEST(OperationOutcomes, ATokenMayBeTheNumberOfItsOwner) {
  const auto token = [](const char* more) { return good(outcome_of(more)).ops.at(1).value; };
  EXPECT_EQ(token(R"("f":"acquire","value":4,"result":7)"), Value(7));
  EXPECT_EQ(token(R"("f":"acquire","value":4,"result":4)"),
            Value(Value::List{Value::List{"token", 4}}));
  EXPECT_EQ(token(R"("f":"acquire","value":4)"), Value(4)) << "the owner again";
}

TEST(OperationOutcomes, ATotalOrALengthIsNotJudged) {
  for (const std::string more : {R"("f":"increment","result":70)", R"("f":"add","result":70)",
                                 R"("f":"enqueue","value":70,"result":70)"}) {
    const RecordedHistory history = good(outcome_of(more));
    EXPECT_EQ(history.ops[1].type, OpType::ok);
    EXPECT_EQ(history.ops[1].value, history.ops[0].value) << more;
    EXPECT_THAT(history.notes, testing::Contains(HasSubstr("are not judged, such as 70")));
  }
}

TEST(OperationOutcomes, OfAReadTheResultIsTheValue) {
  for (const std::string more :
       {R"("f":"read","result":6)", R"("f":"read","value":null,"output":6)",
        R"("f":"get","key":"x","response":6)", R"("f":"read","value":6,"result":"ok")",
        R"("f":"read","arg":null,"ret":6)", R"("f":"read","result":{"found":true,"value":6})",
        R"("f":"read","result":"ok","output":6)"}) {
    const RecordedHistory history = good(outcome_of(more));
    EXPECT_EQ(history.ops[0].value, Value()) << more;
    EXPECT_EQ(history.ops[1].value, Value(6)) << more;
  }
}

TEST(OperationOutcomes, ArgumentsMayBeInAList) {
  const RecordedHistory written = good(outcome_of(R"("f":"write","args":[6])"));
  EXPECT_EQ(written.ops[1].value, Value(6));
  const RecordedHistory swapped = good(outcome_of(R"("f":"cas","arguments":[6,7])"));
  EXPECT_EQ(swapped.ops[0].value, Value(6, 7));
  const RecordedHistory seen = good(outcome_of(R"("f":"read","args":[],"result":6)"));
  EXPECT_EQ(seen.ops[1].value, Value(6));
}

TEST(OperationOutcomes, AnArgumentMayBeInAnObject) {
  const RecordedHistory history = good(outcome_of(R"("f":"write","args":{"value":6})") +
                                       outcome_of(R"("f":"read","args":{},"output":{"value":6})"));
  for (const Op& op : history.ops) {
    if (op.type != OpType::invoke) {
      EXPECT_EQ(op.value, Value(6));
    }
  }
}

TEST(OperationOutcomes, ArgumentsMayHoldTheKey) {
  for (const std::string more :
       {R"("f":"write","args":{"key":"x","value":6})", R"("f":"put","args":["x",6])",
        R"("f":"write","input":{"key":"x","value":6},"output":{})",
        R"("f":"get","args":["x"],"result":6)", R"("f":"read","args":{"key":"x"},"result":6)"}) {
    const RecordedHistory history = good(outcome_of(more));
    EXPECT_EQ(history.ops[1].key, Value("x")) << more;
    EXPECT_EQ(history.ops[1].value, Value(6)) << more;
  }
  const RecordedHistory absent = good(outcome_of(R"("f":"get","args":["x"],"result":null)"));
  EXPECT_EQ(absent.ops[1].value, Value()) << "what was given is not what came back";
}

TEST(OperationOutcomes, ObjectsInAListAreAsThoseAlone) {
  const RecordedHistory swapped =
      good(outcome_of(R"("f":"cas","value":[{"value":{"v":6}},{"value":{"v":7}}])"));
  const RecordedHistory written = good(outcome_of(R"("f":"write","value":{"value":{"v":6}})"));
  EXPECT_EQ(swapped.ops[0].value.items()[0], written.ops[0].value);
}

TEST(OperationOutcomes, AProcessMayBeTheIdOfAThread) {
  const std::string op = R"("f":"write","value":4,"call":5,"return":9})";
  const RecordedHistory history =
      good(R"({"process":140213771990784,)" + op + "\n" + R"({"process":140213780383488,)" + op);
  EXPECT_EQ(history.process_names.size(), 2U);
}

}  // namespace
}  // namespace faultline

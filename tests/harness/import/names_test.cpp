// What people call the members of an op, and its functions.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/import/conventions/function_names.hpp"
#include "harness/import/records/records.hpp"
#include "harness/import/schema/guessed_schema.hpp"
#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

// A write of 8 by client 5, as an operation or as events, whatever it is written in.
void expect_the_write(const std::string& text) {
  const Result<RecordedHistory> history = read_text(text);
  ASSERT_TRUE(history) << text << history.error().message;
  ASSERT_EQ(history->ops.size(), 2U) << text;
  EXPECT_EQ(history->ops[0].f, f::kWrite) << text;
  EXPECT_EQ(history->ops[1].type, OpType::ok) << text;
  EXPECT_EQ(history->ops[1].value, Value(8)) << text;
  EXPECT_EQ(history->ops[1].process, 5) << text;
}

TEST(MemberNames, MayBeOthers) {
  expect_the_write(R"({"Process":5,"F":"write","Value":8,"Call":3,"Return":4})");
  expect_the_write(R"({"client_id":5,"op":"write","value":8,"start":3,"end":4})");
  expect_the_write(R"([{"worker": 5, "operation": "write", "val": 8, "Start": 3, "End": 4}])");
  expect_the_write(R"({"client":5,"type":"write","value":8,"start":3,"end":4})");
  expect_the_write("client,operation,value,start,end\n5,write,8,3,4\n");
  expect_the_write(
      "{\":process\":5,\":type\":\":invoke\",\":f\":\":write\",\":value\":8}\n"
      "{\":process\":5,\":type\":\":ok\",\":f\":\":write\",\":value\":8}\n");
  expect_the_write(
      "{\"Process\":5,\"Type\":\"INVOKE\",\"F\":\"write\",\"Value\":8}\n"
      "{\"Process\":5,\"Type\":\"OK\",\"F\":\"write\",\"Value\":8}\n");
}

TEST(MemberNames, OfTimesMayHaveUnitsAndMore) {
  for (const std::string times :
       {R"("invoke_ns":3,"complete_ns":4)", R"("invoked_at":3,"returned_at":4)",
        R"("tStart":3,"tEnd":4)", R"("t0":3,"t1":4)", R"("start_ms":3,"stop_ms":4)",
        R"("starttime":3,"endtime":4)", R"("call":3,"response":4)",
        R"("begin_wall":9,"end_mono":4,"begin_mono":3,"end_wall":8)"}) {
    expect_the_write(R"({"client":5,"kind":"write","value":8,)" + times + "}");
  }
  expect_the_write("client,operation,v,call_ns,response_ns\n5,write,8,3,4\n");
}

TEST(MemberNames, OfAnEventsTimeMayBeOthers) {
  const auto event = [](const char* type, const std::string& name, int time) {
    return fmt::format(R"({{"type":"{}","{}":{},"process":1,"f":"write","value":3}})", type, name,
                       time);
  };
  for (const std::string name : {"t_ns", "tsMs", "Timestamp", "logged_at", "mono_time"}) {
    const RecordedHistory history =
        good(event("ok", name, 20) + "\n" + event("invoke", name, 10) + "\n");
    EXPECT_EQ(history.ops.front().type, OpType::invoke) << name;
  }
}

TEST(MemberNames, OfALogicalClockSayNothingOfTime) {
  const RecordedHistory history = good(
      "{\"type\":\"invoke\",\"f\":\"read\",\"clock\":7}\n"
      "{\"type\":\"ok\",\"f\":\"read\",\"clock\":5}\n");
  EXPECT_EQ(history.ops.front().type, OpType::invoke);
  EXPECT_EQ(history.schema.role_of("clock"), Role::unknown);
}

TEST(MemberNames, OfValuesDifferBetweenFunctions) {
  const RecordedHistory history = good(
      "{\"f\":\"write\",\"k\":6,\"arg\":8,\"call\":3,\"return\":4}\n"
      "{\"f\":\"read\",\"k\":6,\"value\":8,\"call\":5,\"return\":7}\n");
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[0].key, Value(6));
  EXPECT_EQ(history.ops[0].value, Value(8));
  EXPECT_EQ(history.ops[3].value, Value(8));
}

// Some names mean that only beside some functions.
TEST(MemberNames, OfAmountsAndTotals) {
  const RecordedHistory counter = good(
      "{\"f\":\"increment\",\"by\":8,\"call\":3,\"return\":4}\n"
      "{\"f\":\"read\",\"total\":8,\"call\":5,\"return\":7}\n");
  EXPECT_EQ(counter.ops[1].value, Value(8));
  EXPECT_EQ(counter.ops[3].value, Value(8));
  const RecordedHistory table =
      good("f,amount,total,call,return\nread,,0,1,2\nincrement,8,,3,4\nread,,8,5,6\n");
  EXPECT_EQ(table.ops[3].value, Value(8));
  EXPECT_EQ(table.ops[5].value, Value(8));
  const RecordedHistory numbered = good(
      "{\"f\":\"increment\",\"n\":8,\"call\":3,\"return\":4}\n"
      "{\"f\":\"read\",\"n\":9,\"value\":1,\"call\":5,\"return\":7}\n");
  EXPECT_EQ(numbered.ops[1].value, Value()) << "they are counted by n";
  const RecordedHistory by_whom = good("{\"f\":\"add\",\"by\":\"ann\",\"call\":3,\"return\":4}\n");
  EXPECT_EQ(by_whom.ops[1].value, Value());
}

TEST(MemberNames, OfWhatCameBack) {
  const RecordedHistory queue = good(
      "{\"f\":\"enqueue\",\"item\":8,\"call\":3,\"return\":4}\n"
      "{\"f\":\"dequeue\",\"got\":8,\"call\":5,\"return\":7}\n");
  EXPECT_EQ(queue.ops[1].value, Value(8));
  EXPECT_EQ(queue.ops[3].value, Value(8));
  const RecordedHistory lock = good(
      "{\"f\":\"acquire\",\"token\":8,\"call\":3,\"return\":4}\n"
      "{\"f\":\"release\",\"token\":8,\"call\":5,\"return\":7}\n");
  EXPECT_EQ(lock.ops[1].value, Value(8));
  EXPECT_EQ(good("{\"f\":\"read\",\"token\":8,\"call\":3,\"return\":4}\n").ops[1].value, Value());
}

// The first thousand lines of a history may be there to fill the store.
TEST(MemberNames, AreFoundBehindManyOthers) {
  std::string text;
  for (int i = 0; i < 5000; ++i) {
    const char* const value = i < 4000 ? R"("f":"write","value")" : R"("f":"read","output")";
    text += fmt::format("{{{}:7,\"call\":{},\"return\":{}}}\n", value, 2 * i + 1, 2 * i + 2);
  }
  EXPECT_EQ(good(text).ops.back().value, Value(7));
}

TEST(MemberNames, ThatAreMissingAreNamed) {
  EXPECT_EQ(missing_members(R"({"f":"read","who":3})"),
            R"(it lacks "call" and "return" (the times), or a "type" as in Jepsen, and has f who; )"
            "--field call=NAME,return=NAME names them, or --field type=NAME with --type "
            "invoke=WORD,return=WORD");
  EXPECT_THAT(missing_members(R"({"op":"read","at":3})"), HasSubstr("it lacks \"call\""));
  EXPECT_EQ(missing_members(R"({"what":"read"})"),
            R"(it lacks an "f" (the function), and has what; --field f=NAME names it)");
}

TEST(MemberNames, AreToldWhereTheyWereOthers) {
  const auto history = good(R"({"client":5,"op":"write","value":8,"start":3,"end":4})");
  EXPECT_EQ(description_of(history.schema),
            "--field f=op,process=client,value=value,call=start,return=end --time-unit ns");
}

TEST(MemberNames, OfLaterOpsCountToo) {
  const auto history = good(
      "{\"F\":\"write\",\"Value\":8,\"Call\":3}\n"
      "{\"F\":\"read\",\"Value\":8,\"Call\":5,\"Return\":7}\n");
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[2].type, OpType::ok) << "the write never ended";
}

TEST(MemberNames, OfWhatIsKnownStay) {
  const auto schema = [](const char* text) {
    const Source source = Source::of_text("h", text);
    return guessed_schema(formats::json_records(source, {}).value().members(), {});
  };
  EXPECT_TRUE(schema(R"({"f":"write","process":5,"op":"x","node":"n1","Debug":1})").is_plain());
  EXPECT_EQ(schema(R"({"ClientId":1,"Input":{},"Call":1,"Output":{},"Return":2})"), Schema());
}

TEST(MemberNames, PythonPrintsThemInItsOwnQuotes) {
  expect_the_write("{'process': 5, 'f': 'write', 'value': 8, 'call': 3, 'return': 4}\n");
  const auto history = good("{'f': 'cas', 'value': (None, \"it's\"), 'call': 3, 'return': 4}\n");
  EXPECT_EQ(history.ops[0].value, Value(Value::List{Value(), "it's"}));
}

std::string names_after(const std::string& invoked, const std::string& completed) {
  const auto history = good(invoked + "\n" + completed + "\n");
  return history.ops.empty() ? "" : history.ops[0].f.name();
}

std::string event(const char* type, const char* function, const char* more) {
  return std::string("{:type ") + type + ", :f " + function + more + "}";
}

TEST(FunctionNames, AreThoseOfTheModels) {
  for (const auto& [theirs, known] :
       std::vector<std::pair<const char*, const char*>>{{":lock", "acquire"},
                                                        {":unlock", "release"},
                                                        {":tryLock", "try-acquire"},
                                                        {":compare-and-set", "cas"},
                                                        {":inc", "increment"},
                                                        {":READ", "read"},
                                                        {":get", "read"},
                                                        {":set", "write"},
                                                        {":start-job", "start-job"}}) {
    EXPECT_EQ(names_after(event(":invoke", theirs, ""), event(":ok", theirs, "")), known);
  }
}

TEST(FunctionNames, AreToldAsTheyCanBeShown) {
  const auto history = good(R"([{"process":2,"type":"invoke","f":"Odd\u0001\u0000one"}])");
  EXPECT_THAT(description_of(history.schema), HasSubstr("--function 'odd\\u0001\\u0000one=Odd"));
}

TEST(FunctionNames, OfKeysStay) {
  for (const char* more : {", :key 3, :value 8", ", :value [3 8]"}) {
    EXPECT_EQ(names_after(event(":invoke", ":put", more), event(":ok", ":put", more)), "put");
  }
  EXPECT_EQ(names_after(event(":invoke", ":get", ", :value 3"), event(":ok", ":get", "")), "get");
}

}  // namespace
}  // namespace faultline

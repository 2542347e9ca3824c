// One JSON object an operation: what its fields mean, and what is none.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/import/history_reader.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

Result<RecordedHistory> read(std::string text) {
  return read_history(Source::of_text("ops", std::move(text)));
}

std::vector<std::string> events(const std::string& text) {
  const auto history = read(text);
  EXPECT_TRUE(history) << history.error().message;
  std::vector<std::string> all;
  if (!history) return all;
  EXPECT_EQ(history->format, "operations");
  for (std::size_t i = 0; i < history->ops.size(); ++i) {
    all.push_back(std::to_string(history->lines[i]) + ": " + to_string(history->ops[i]));
  }
  return all;
}

std::string shown(int line, Op op, OpType type, Value value, Time time, Process process = 0) {
  op.type = type;
  op.value = std::move(value);
  op.time = time;
  op.process = process;
  return std::to_string(line) + ": " + to_string(op);
}

TEST(OperationLines, AreSortedByTimeWhateverTheOrderOfTheLines) {
  const Op write = invocation(f::kWrite, {}, "x");
  const Op read_op = invocation(f::kRead, {}, "x");
  EXPECT_THAT(events(R"({"process":1,"f":"read","key":"x","value":8,"call":1030,"return":1040})"
                     "\n\n"
                     R"({"process":0,"f":"write","key":"x","value":8,"call":1010,"return":1020})"),
              testing::ElementsAre(shown(3, write, OpType::invoke, 8, 0),
                                   shown(3, write, OpType::ok, 8, 10),
                                   shown(1, read_op, OpType::invoke, {}, 20, 1),
                                   shown(1, read_op, OpType::ok, 8, 30, 1)));
}

TEST(OperationLines, WithoutAReturnTheOutcomeIsUnknown) {
  const auto history = read(R"({"f":"write","value":1,"call":1})"
                            "\n"
                            R"({"f":"write","value":2,"call":2,"return":null,"error":"timeout"})"
                            "\n"
                            R"({"f":"write","value":3,"call":3,"return":9,"type":"info"})"
                            "\n"
                            R"({"f":"write","value":4,"call":4,"return":5,"type":"fail"})");
  ASSERT_TRUE(history) << history.error().message;
  std::map<Value, OpType> ends;
  for (const Op& op : history->ops) {
    if (op.type != OpType::invoke) ends[op.value] = op.type;
  }
  EXPECT_EQ(ends, (std::map<Value, OpType>{
                      {1, OpType::info}, {2, OpType::info}, {3, OpType::info}, {4, OpType::fail}}));
}

TEST(OperationLines, ValuesMayBeAnyJsonAndTimesSeconds) {
  const auto history = read(R"({"f":"contains","value":{"b":2,"a":[1.5]},"result":false,)"
                            R"("call":1702850001.25,"return":1702850001.5,"node":"n7"})");
  ASSERT_TRUE(history) << history.error().message;
  ASSERT_EQ(history->ops.size(), 2U);
  const Value::List pairs = {Value::List{"a", Value::List{"1.5"}}, Value::List{"b", 2}};
  EXPECT_EQ(history->ops[0].value, Value(pairs));
  EXPECT_EQ(history->ops[1].value, Value("false"));
  EXPECT_EQ(history->ops[1].time, 250 * kMillisecond);
}

TEST(OperationLines, WhatIsNoneIsRefusedWithItsLineAndWhatWasExpected) {
  const std::string good = R"({"f":"read","value":1,"call":1,"return":2})"
                           "\n";
  for (const auto& [line, expected] : std::vector<std::pair<std::string, std::string>>{
           {R"({"value":1,"call":1,"return":2})", "a function \"f\""},
           {R"({"f":"read","value":1,"return":2})", "the time of the \"call\""},
           {R"({"f":"read","call":3,"return":2})", "a \"return\" that is not before the \"call\""},
           {R"({"f":"read","call":1,"return":"soon"})", "the time of the \"return\""},
           {R"({"f":"read","call":1,"type":"ok"})", "the time of the \"return\""},
           {R"({"f":"read","call":1,"return":2,"type":"invoke"})", "the \"type\""},
           {R"({"f":"read","call":1,"return":2,"process":-2})", "a \"process\" from 0"},
           {R"({"f":"read","call":1,"return":2,"error":"EIO"})", "a \"type\" beside the \"error\""},
           {R"({"f":"read","call":1,"return":2,"error":{"code":5}})", "a \"type\" beside"},
           {R"({"f":"cas","value":[1,2],"result":8,"call":1,"return":2})", "of a cas, found 8"},
           {R"({"f":"write","success":false,"call":1,"return":2})", R"("success":false may mean)"},
           {R"({"f":"pop","status":"error","call":1,"return":2})", R"("status":"error" may mean)"},
           {R"({"f":"read","call":1,"return":2,"type":"late"})", R"(found "late")"}}) {
    const auto history = read(good + line);
    ASSERT_FALSE(history) << line;
    EXPECT_THAT(history.error().message, testing::StartsWith("ops:2:1: expected ")) << line;
    EXPECT_THAT(history.error().message, HasSubstr(expected)) << line;
  }
}

TEST(OperationLines, WhatLooksLikeThemIsToldApart) {
  const auto message = [](const std::string& text) { return read(text).error().message; };
  const std::string operation = R"({"f":"write","value":3,"call":1,"return":2})";
  EXPECT_THAT(message(R"({"one":[)" + operation + "]}"), HasSubstr("found lists of objects; put"));
  EXPECT_THAT(message(R"({"f":{"0":"write"},"call":{"0":1}})"), HasSubstr("as pandas does"));
  EXPECT_THAT(message(R"({"f":7,"call":3})"), testing::Not(HasSubstr("cut off")));
  EXPECT_THAT(message(R"({"f":"write","value":3,"call":1,"elapsed_ticks":4})"),
              HasSubstr("no operation has the time of its \"return\""));
}

TEST(OperationLines, TimesOfMoreThan64BitsAreNone) {
  const auto history =
      read(R"({"f":"write","call":"20310309100001250000","return":"20310309100001260000"})");
  ASSERT_FALSE(history);
  EXPECT_THAT(history.error().message, HasSubstr(R"(found "20310309100001250000")"));
}

TEST(OperationLines, AnErrorThatSaysNothingIsNone) {
  for (const char* error : {R"("")", "null", "false", "0", "[]"}) {
    const auto history =
        read(R"({"f":"read","value":4,"call":1,"return":2,"error":)" + std::string(error) + "}\n");
    ASSERT_TRUE(history) << error << history.error().message;
    EXPECT_EQ(history->ops[1].type, OpType::ok) << error;
  }
}

TEST(OperationLines, WhatIsNotUsedIsNamed) {
  const auto history = read(R"({"f":"read","value":4,"call":1,"return":2,"node":"n3"})"
                            "\n"
                            R"({"f":"read","value":4,"call":3,"return":4,"shard":500})");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_THAT(history->schema.names(Role::unknown), testing::UnorderedElementsAre("node", "shard"));
}

TEST(OperationLines, TimesMayHaveOtherNamesAndBeTexts) {
  for (const std::string times :
       {R"("start":7,"end":9)", R"("started":"7","finished":"9")",
        R"("startTime":0.5,"endTime":1.5)",
        R"("begin":"2031-03-09T10:00:00Z","end":"2031-03-09T11:00:02+01:00")"}) {
    const auto history = read(R"({"f":"write","value":3,)" + times + "}\n");
    ASSERT_TRUE(history) << times << history.error().message;
    ASSERT_EQ(history->ops.size(), 2U) << times;
    EXPECT_EQ(history->ops[1].type, OpType::ok) << times;
    EXPECT_GT(history->ops[1].time, 0) << times;
  }
}

// Many languages write 2.0 as 2.
TEST(OperationLines, WholeSecondsMayStandBesideFractions) {
  const std::string first = R"({"f":"write","value":3,"call":1.5,"return":2})"
                            "\n";
  const auto history = read(first + R"({"f":"read","value":3,"call":3,"return":3.5})");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->ops[2].time, 1500 * kMillisecond);
  const auto mixed =
      read(first + R"({"f":"read","value":3,"call":3000000000,"return":4000000000})");
  ASSERT_FALSE(mixed);
  EXPECT_THAT(mixed.error().message, HasSubstr("write all in one format"));
}

TEST(OperationLines, TimesSince1970AreOfOneUnit) {
  const std::string exact =
      R"({"f":"write","value":3,"call":1930866240000000250,"return":1930866240000000750})"
      "\n";
  const auto mixed =
      read(exact + R"({"f":"read","value":3,"call":1930866240001,"return":1930866240002})");
  ASSERT_FALSE(mixed);
  EXPECT_THAT(mixed.error().message, HasSubstr("milliseconds and nanoseconds"));
  const auto fractions =
      read(R"({"f":"write","value":3,"call":1930866240.5,"return":1930866240501.5})"
           "\n"
           R"({"f":"read","value":3,"call":1930866240501.5,"return":1930866240502.5})");
  ASSERT_FALSE(fractions);
  EXPECT_THAT(fractions.error().message, HasSubstr("since 1970 have different units"));
  EXPECT_TRUE(read(exact + exact));
}

// Milliseconds since 1970 with a fraction, as browsers give them, and nanoseconds in a column that
// became one of fractions: read as seconds they would all be the last moment there is.
TEST(OperationLines, GreatFractionsKeepTheirOrder) {
  const auto operation = [](const char* times) {
    return R"({"f":"write","value":3,)" + std::string(times) + "}\n";
  };
  for (const std::string& text :
       {operation(R"("call":1930866240000.25,"return":1930866240001.5)") +
            operation(R"("call":1930866240002.75,"return":1930866240003.5)"),
        operation(R"("call":15000000000,"return":15000001000.0)") +
            operation(R"("call":15000002000,"return":15000003000.0)"),
        operation(R"("call":1930866240000000100,"return":1930866240000001000.0)") +
            operation(R"("call":1930866240000002100,"return":1930866240000003000.0)")}) {
    const auto history = read(text);
    ASSERT_TRUE(history) << text << history.error().message;
    ASSERT_EQ(history->ops.size(), 4U);
    EXPECT_EQ(history->lines, (std::vector<std::uint32_t>{1, 1, 2, 2})) << text;
    for (std::size_t i = 1; i < 4; ++i) {
      EXPECT_LT(history->ops[i - 1].time, history->ops[i].time) << text;
    }
  }
}

TEST(OperationLines, TimesSince1970AreKnownByTheirSize) {
  const auto lasts = [](const char* call, const char* end) {
    const auto history = read(fmt::format(R"({{"f":"read","call":{},"return":{}}})", call, end));
    EXPECT_TRUE(history) << history.error().message;
    return history ? history->ops.back().time : 0;
  };
  EXPECT_EQ(lasts("1930866240000", "1930866240007"), 7 * kMillisecond);
  EXPECT_EQ(lasts("1930866240000", "1930866290000"), 50 * kSecond) << "slow";
  EXPECT_EQ(lasts("1930866240000", "1930869240000"), 3 * kMillisecond)
      << "a machine that runs for 32 minutes";
  EXPECT_EQ(lasts("1930866240", "1930866247"), 7 * kSecond);
  EXPECT_EQ(lasts("1930866240", "1930867240"), 1000) << "two seconds after the program began";
  EXPECT_EQ(lasts("1930866240000000", "1930866240000007"), 7 * kMicrosecond);
  EXPECT_EQ(lasts("1930866240000000", "1930866240004000"), 4000) << "a machine of 22 days";
  EXPECT_EQ(lasts("1930866240000000000", "1930866240000000007"), 7);
  EXPECT_EQ(lasts("5000", "5007"), 7);
}

TEST(OperationLines, AWholeNumberMayHaveAPoint) {
  const auto history = read(R"({"process":2.0,"f":"cas","value":[3.0,2.5],"call":1,"return":2})");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->ops[1].process, 2);
  EXPECT_EQ(history->ops[1].value, Value(Value::List{3, "2.5"}));
}

TEST(OperationLines, FractionsKeepAllTheirDigits) {
  const auto value_of = [](const std::string& value) {
    return read(R"({"f":"write","value":)" + value + R"(,"call":1.25,"return":2.5})")->ops[1].value;
  };
  EXPECT_NE(value_of("1893456000.250000101"), value_of("1893456000.250000102"));
  EXPECT_NE(value_of("[-9007199254740995.0]"), value_of("[-9007199254740996.0]"));
  EXPECT_NE(value_of("0.70000000000000000001"), value_of("0.7"));
  EXPECT_EQ(value_of("0.69999999999999996"), value_of("0.7")) << "as printf writes it";
  EXPECT_EQ(value_of("0.30000000000000004"), Value("0.30000000000000004"));
  EXPECT_EQ(value_of(R"("at 1893456000.250000101, or so")"),
            Value("at 1893456000.250000101, or so"));
  EXPECT_EQ(value_of(R"(["at 1893456000.250000101, or so"])"),
            Value(Value::List{"at 1893456000.250000101, or so"}));
}

TEST(OperationLines, WhatIsNoJsonIsNamedWithItsPlace) {
  const std::string good = R"({"f":"read","value":1,"call":1,"return":2})"
                           "\n";
  for (const auto& [line, expected] : std::vector<std::pair<std::string, std::string>>{
           {R"({"f":read,"call":1})", "2:6: expected an operation, a JSON object, found read"},
           {R"({"f":"read" "call":1})",
            "2:13: expected an operation, a JSON object, found \"call\""},
           {R"({"f":"read","call":007})", "2:20: expected an operation, a JSON object, found 007"},
           {R"({"f":"re\ad","call":1})", "2:9: expected an operation, a JSON object, found \\ad\""},
           {R"({"f":"read","call":1,)",
            "2:1: expected an operation, a JSON object, but this one is incomplete"},
           {R"({"f":"rea)",
            "2:1: expected an operation, a JSON object, but this one is incomplete"}}) {
    const auto history = read(good + line + "\n" + good);
    ASSERT_FALSE(history) << line;
    EXPECT_EQ(history.error().message, "ops:" + expected);
  }
}

TEST(OperationLines, ProcessesMayHaveNames) {
  const auto history = read(R"({"process":"east","f":"write","value":3,"call":5,"return":6})"
                            "\n"
                            R"({"process":"west","f":"write","value":3,"call":1,"return":2})"
                            "\n"
                            R"({"process":4,"f":"write","value":3,"call":8,"return":9})");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->ops[0].process, 5);
  EXPECT_EQ(history->ops[2].process, 6);
  EXPECT_EQ(history->ops[4].process, 4);
  EXPECT_THAT(history->notes, testing::ElementsAre(HasSubstr("east is 6, west is 5")));
}

TEST(OperationLines, InAnArchiveAreNotTakenForTheWholeHistory) {
  std::string tar(257, '\0');
  tar.replace(0, 9, "ops.jsonl");
  tar += "ustar";
  tar.resize(512, '\0');
  const auto history = read(tar + R"({"f":"write","value":2,"call":1,"return":2})" + "\n" +
                            R"({"f":"read","value":1,"call":3,"return":4})" + "\n");
  ASSERT_FALSE(history);
  EXPECT_THAT(history.error().message, HasSubstr("it is a tar archive"));
}

// As a recorder leaves them that appends to its file, and counts time from its start.
TEST(OperationLines, OfTwoRunsAreNoHistory) {
  const auto line = [](int process, int call) {
    return fmt::format("{{\"process\":{},\"f\":\"write\",\"value\":1,\"call\":{},\"return\":{}}}\n",
                       process, call, call + 90);
  };
  std::string run;
  std::string later;
  for (int call = 100; call < 600; call += 100) {
    run += line(1, call) + line(2, call + 40);
    later += line(1, call + 1) + line(2, call + 42);
  }
  const auto twice = read(run + later);
  ASSERT_FALSE(twice);
  EXPECT_THAT(twice.error().message, testing::StartsWith("ops:11: all times go back"));
  std::string others;
  for (int call = 100; call < 600; call += 100) others += line(3, call);
  EXPECT_EQ(events(run + others).size(), 30U) << "the file of another client";
}

// An operation from 5 to 9, with more behind it.
std::string operation(const std::string& more) {
  return R"({"process":3,"call":5,"return":9,)" + more + "}\n";
}

TEST(OperationLines, WhatNeverReturnedMayHaveATimeThatSaysSo) {
  for (const char* end : {"9223372036854775807", "9223372036854775807.0", "18446744073709551615",
                          "0", "-1", R"("")", R"("0")", R"("0001-01-01T00:00:00Z")"}) {
    const auto history =
        read(fmt::format(R"({{"f":"write","value":3,"call":8,"return":{}}})", end));
    ASSERT_TRUE(history) << end << history.error().message;
    EXPECT_EQ(history->ops[1].type, OpType::info) << end;
  }
  EXPECT_THAT(read(R"({"f":"write","value":3,"call":8,"return":0,"type":"ok"})").error().message,
              HasSubstr("that is not before the \"call\""));
  EXPECT_EQ(read(R"({"f":"write","value":3,"call":0,"return":0})")->ops[1].type, OpType::ok);
}

TEST(OperationLines, OfANemesisAreNoClients) {
  const std::string partition = R"("f":"partition","value":["n1"],"call":1,"return":2})";
  const auto history = read(operation(R"("f":"write","value":4)") + R"({"process":"nemesis",)" +
                            partition + "\n" + R"({"process":":nemesis",)" + partition + "\n");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->ops.size(), 2U);
  EXPECT_THAT(history->notes,
              testing::Contains(HasSubstr("of the nemesis, which is not a client: 2")));
}

TEST(OperationLines, ThatAreTornAtTheEndAreDropped) {
  const std::string whole = operation(R"("f":"write","value":4)");
  for (const std::string torn : {R"({"pro)", R"({"process":3,"f":"write","val)", "{"}) {
    const auto history = read(whole + torn);
    ASSERT_TRUE(history) << torn << history.error().message;
    EXPECT_EQ(history->ops.size(), 2U) << torn;
    EXPECT_THAT(history->notes, testing::ElementsAre(HasSubstr("line 2, the last one, was torn")));
  }
  EXPECT_THAT(read(whole + R"({"process":3,"f":"wri)" + "\n" + whole).error().message,
              HasSubstr("ops:2:1: expected an operation"))
      << "in the middle";
  EXPECT_THAT(read(whole + R"({"process":3,"f":"wri)" + "\n\n").error().message,
              HasSubstr("ops:2:1: expected an operation"))
      << "more was there, perhaps";
  EXPECT_THAT(read(R"([{"f":"write","value":4,"call":1,"return":2},)"
                   "\n"
                   R"({"f":"wri)")
                  .error()
                  .message,
              HasSubstr("the last line, which is cut off"));
}

// Somebody may have read what it wrote.
TEST(OperationLines, ATornWriteMayHaveHappened) {
  const auto history = read(operation(R"("f":"write","value":4)") +
                            R"({"process":3,"call":20,"f":"write","value":7,"return":2)");
  ASSERT_TRUE(history) << history.error().message;
  ASSERT_EQ(history->ops.size(), 4U);
  EXPECT_EQ(history->ops[3].value, Value(7));
  EXPECT_EQ(history->ops[3].type, OpType::info);
}

// As where a log is sent again because nobody said that it had come.
TEST(OperationLines, ThatStandThereTwiceCountOnce) {
  const auto add = [](int process, int call, const char* more = "") {
    return fmt::format(R"({{"process":{},"f":"add","value":1,"call":{},"return":{}{}}})"
                       "\n",
                       process, call, call + 6, more);
  };
  const std::string lines = add(1, 10) + add(2, 12);
  EXPECT_EQ(events(lines + lines + add(1, 30)).size(), 6U);
  EXPECT_THAT(read(lines + lines)->notes, testing::Contains(HasSubstr("2, the first is line 3")));
  EXPECT_EQ(events(lines + add(1, 10, R"(,"id":7)")).size(), 6U) << "they are not the same";
  EXPECT_EQ(events(lines + lines + add(1, 13)).size(), 8U) << "1 does several things at a time";
}

TEST(OperationLines, TimesMayBeThoseThatGoPrints) {
  const auto history =
      read(R"({"f":"write","value":3,"call":"2031-03-09 10:00:01.25 +0200 CEST m=+3.5",)"
           R"("return":"2031-03-09 10:00:01.75 +0200 CEST m=+4"})");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->ops[1].time, 500 * kMillisecond);
}

}  // namespace
}  // namespace faultline

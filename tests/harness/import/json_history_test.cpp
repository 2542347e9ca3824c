#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using testing::StartsWith;
using List = Value::List;

const std::string kInvoked = R"({"f":"write","type":"invoke","process":3,"value":6})";
const std::string kDone = R"({"f" : "write", "type" : "ok", "process" : 3, "value" : 6})";

TEST(JsonHistory, ReadsAnArrayAndLines) {
  const History ops = {op(3, OpType::invoke, "write", 6), op(3, OpType::ok, "write", 6)};
  for (const std::string& text :
       {kInvoked + "\n" + kDone + "\n", "[" + kInvoked + ",\n" + kDone + "]",
        "\n [\n" + kInvoked + "\n,\n" + kDone + "\n]\n"}) {
    const RecordedHistory history = good(text);
    EXPECT_EQ(history.ops, ops) << text;
    EXPECT_EQ(history.format, "json");
    EXPECT_TRUE(history.nil_read_unconstrained);
  }
}

TEST(JsonHistory, ReadsEveryKindOfValue) {
  const Op read = good(R"({"type":"ok","f":"read","process":1.0,"time":5,"error":"gone",)"
                       R"("value":[null,true,2.0,2.5,"a\u00e9\n",{"b":1,"a":[]}]})")
                      .ops.at(0);
  EXPECT_EQ(read.process, 1);
  EXPECT_EQ(read.time, 5);
  EXPECT_EQ(read.error.name(), "gone");
  EXPECT_EQ(
      read.value,
      Value(List{{}, "true", 2, "2.5", "a\xC3\xA9\n", List{List{"a", List{}}, List{"b", 1}}}));
  EXPECT_TRUE(good(R"({"type":"info","process":"nemesis","f":"start"})").ops.at(0).is_nemesis());
}

TEST(JsonHistory, WhatCameBackMayBeAResult) {
  const auto event = [](const char* type, const char* more) {
    return R"({"process":3,"type":")" + std::string(type) + R"(","f":)" + more + "}\n";
  };
  for (const char* name : {"result", "output"}) {
    const std::string done = R"("read","value":null,")" + std::string(name) + R"(":6)";
    EXPECT_EQ(good(event("invoke", R"("read")") + event("ok", done.c_str())).ops[1].value,
              Value(6));
  }
  const RecordedHistory refused = good(event("invoke", R"("cas","value":[1,2])") +
                                       event("ok", R"("cas","value":[1,2],"result":false)"));
  EXPECT_EQ(refused.ops[1].type, OpType::fail);
  const RecordedHistory told = good(event("invoke", R"("cas","value":[1,2])") +
                                    event("return", R"("cas","value":[1,2],"result":"fail")"));
  EXPECT_EQ(told.ops[1].type, OpType::fail);
}

TEST(JsonHistory, OfListsInAListSaysSo) {
  EXPECT_THAT(bad("[ [{\"process\":1}],\n[]]"), testing::HasSubstr("jq -c '.[][]' FILE"));
}

TEST(JsonHistory, NamesThePlaceOfWhatIsWrong) {
  EXPECT_THAT(bad(kInvoked + "\n{\"type\":\"oddly\"}"), StartsWith("h:2:9: expected the :type"));
  EXPECT_THAT(bad(kInvoked + "\n7"), StartsWith("h:2:1: expected an op, such as {\"process\":0"));
  EXPECT_THAT(bad("[" + kInvoked), StartsWith("h:1:"));
}

// Whatever a program or a spreadsheet makes of it.
TEST(Table, OfOperationsIsReadAsTheirObjectsAre) {
  const RecordedHistory objects =
      good(R"({"process":4,"f":"cas","value":[null,3],"call":10,"return":40})"
           "\n"
           R"({"process":5,"f":"read","value":"a, \"b\"","call":20})"
           "\n");
  const std::string header = "process,f,value,call,return\n";
  const std::string rows = "4,cas,\"[nil, 3]\",10,40\n5,read,\"a, \"\"b\"\"\",20,\n";
  std::string semicolons = "Process;F;Value;Call;Return\r\n4;cas;[null,3];10;40\r\n\r\n";
  semicolons += "5;read;\"a, \"\"b\"\"\";20;\r\n";
  const std::string table = header + rows;
  std::string tabs = "process\tf\tvalue\tcall\treturn\n4\tcas\t\"[null,3]\"\t10\t40\n";
  tabs += "5\tread\ta, \"b\"\t20\t\n";
  for (const std::string& text : std::vector<std::string>{
           table, "\xEF\xBB\xBF" + semicolons, "sep=;\r\n" + semicolons, table + header, tabs}) {
    const RecordedHistory history = good(text);
    EXPECT_EQ(history.ops, objects.ops) << text;
    EXPECT_EQ(history.format, "csv");
  }
  EXPECT_EQ(good(header + "1,write,\"a\nb\",10,20\n2,read,None,30,40\n").lines.back(), 4U);
  const RecordedHistory exported = good(header + "1,write,M\xFCller,1.250e+02,2.5000E+2\n");
  EXPECT_EQ(exported.ops.front().value, Value("M\xC3\xBCller"));
  EXPECT_EQ(exported.ops.back().time, 125);
}

TEST(Table, OfEventsIsReadAsTheirObjectsAre) {
  const std::string header = "time,process,type,f,value\n";
  const RecordedHistory history =
      good(header + "10,2,invoke,write,007\n20,nemesis,info,start,\n30,2,ok,write,007");
  Op written = op(2, OpType::invoke, "write", "007");
  written.time = 10;
  EXPECT_EQ(history.ops.front(), written);
  EXPECT_TRUE(history.ops[1].is_nemesis());
  EXPECT_TRUE(history.may_be_cut) << "0075, perhaps";
  const RecordedHistory torn = good(header + "10,2,invoke,write,7\n30,2,o");
  EXPECT_EQ(torn.ops.size(), 1U);
  EXPECT_THAT(torn.notes, testing::ElementsAre("line 3, the last one, was torn and is dropped"));
}

TEST(Table, SaysWhatIsWrongWithARow) {
  const std::string header = "f,value,call,return\n";
  for (const auto& [row, message] : std::vector<std::pair<std::string, std::string>>{
           {"cas,[1,2],10,20\n", "h:2:1: this row has more cells than the header: 20"},
           {"write,5,1.79E+18,1.79E+18\n", "h:2:1: 1.79E+18 was rounded, as spreadsheets do"},
           {"write,\"5,10,20\n", "h:2:1: a quote in this row is never closed"},
           {"write,5,10", "h:2:1: this row, the only one, has no line feed and fewer cells"}}) {
    EXPECT_THAT(bad(header + row), StartsWith(message)) << row;
  }
}

TEST(Table, OfTwoRunsIsNoHistory) {
  const std::string header = "process,f,value,call,return\n";
  const std::string first = "4,write,7,10,20\n5,read,7,30,40\n";
  EXPECT_THAT(bad(header + first + header + "4,read,,50,60\n"),
              StartsWith("h:4: the header is repeated here"));
  good(header + first + header + "6,read,7,15,25\n");  // the files of two clients
  good(header + first + header + "6,read,7,50,60\n");
}

TEST(Table, MayLackItsEnd) {
  const std::string whole = "f,call,return,value\nwrite,10,20,64\n";
  EXPECT_FALSE(good(whole + "read,30,40,64\n").may_be_cut);
  EXPECT_TRUE(good(whole + "read,30,40,6").may_be_cut);
  for (const char* row : {"read,30,40", "re", "cas,30,40,\"[6"}) {
    const RecordedHistory torn = good(whole + row);
    EXPECT_EQ(torn.ops.size(), 2U) << row;
    EXPECT_THAT(torn.notes, testing::Contains("line 3, the last one, was torn and is dropped"));
  }
  const RecordedHistory early = good("f,value,call,return\nwrite,64,10,20\nwrite,65,30,4");
  EXPECT_EQ(early.ops.back().type, OpType::info) << "it returned at 4x";
}

TEST(Table, HasManyWordsForNothing) {
  for (const char* nothing : {"NaN", "nan", "NaT", "None", ""}) {
    const std::string table = "f,value,call,return\nread," + std::string(nothing) + ",10,20\n";
    EXPECT_EQ(good(table).ops.back().value, Value()) << nothing;
  }
}

TEST(Table, HasNothingInWhatWasReadUnlessThatWasWritten) {
  for (const std::string nothing : {"(nil)", "\\N", "NA", "none", "-"}) {
    const std::string read = "f,value,call,return\nread," + nothing + ",10,20\n";
    EXPECT_EQ(good(read).ops.back().value, Value()) << nothing;
  }
  const RecordedHistory written =
      good("f,key,value,call,return\nread,-,none,10,20\nwrite,-,none,30,40\nread,-,NA,50,60\n");
  EXPECT_EQ(written.ops[0].key, Value("-"));
  EXPECT_EQ(written.ops[1].value, Value("none"));
  EXPECT_EQ(written.ops[3].value, Value("none"));
  EXPECT_EQ(written.ops[5].value, Value());
}

// The values of a table with these.
std::vector<Value> values_of(const std::string& name, const std::vector<std::string>& cells) {
  std::string table = "f," + name + ",call,return\n";
  for (std::size_t i = 0; i < cells.size(); ++i) {
    table += fmt::format("write,{},{}00,{}10\n", cells[i], i + 1, i + 1);
  }
  std::vector<Value> values;
  for (const Op& op : good(table).ops) {
    if (op.type == OpType::ok) values.push_back(name == "key" ? op.key : op.value);
  }
  return values;
}

TEST(Table, KeepsFractionsAsTheyWereWritten) {
  using Values = std::vector<Value>;
  EXPECT_EQ(values_of("value", {"3.2", "3.20"}), (Values{"3.2", "3.20"}));
  EXPECT_EQ(values_of("value", {"3", "3.0", "3.2", "3.20"}), (Values{"3", "3.0", "3.2", "3.20"}))
      << "versions";
  EXPECT_EQ(values_of("value", {"3.0", "4.0"}), (Values{3, 4})) << "as pandas writes integers";
  EXPECT_EQ(values_of("value", {"3.0", "3"}), (Values{3, 3}));
  EXPECT_EQ(values_of("key", {"3.0", "4.0"}), (Values{3, 4}));
  const RecordedHistory price = good("f,value,call,return\nwrite,3.50,1,2\nread,3.5,3,4\n");
  EXPECT_EQ(price.ops[1].value, price.ops[3].value) << "only one of them was written";
  EXPECT_EQ(values_of("key", {"3.0", "3"}), (Values{"3.0", "3"}));
  EXPECT_EQ(values_of("value", {"9007199254740995.0"}), (Values{"9007199254740995.0"}));
}

TEST(Table, MayHaveOtherNamesForEverything) {
  const RecordedHistory history =
      good("worker,type,k,output,success,start,end\n2,get,x,5,TRUE,10,20\n2,get,x,5,FALSE,30,40\n");
  ASSERT_EQ(history.ops.size(), 4U);
  EXPECT_EQ(history.ops[1].value, Value(5));
  EXPECT_EQ(history.ops[1].key, Value("x"));
  EXPECT_EQ(history.unclear_ends.size(), 1U) << "the second get may have failed";
}

TEST(JsonHistory, EventsMayBeCallsAndReturns) {
  for (const auto& [call, end] : std::vector<std::pair<std::string, std::string>>{
           {"call", "return"}, {"Request", "Response"}, {"begin", "end"}}) {
    const std::string name = R"({"process":5,"event":")";
    const RecordedHistory history =
        good(fmt::format("{0}{1}{3}\n{0}{2}{4}\n", name, call, end, R"(","op":"read"})",
                         R"(","result":8,"error":null})"));
    ASSERT_EQ(history.ops.size(), 2U);
    EXPECT_EQ(history.ops[0].type, OpType::invoke);
    EXPECT_EQ(history.ops[1].type, OpType::ok);
    EXPECT_EQ(history.ops[1].f, f::kRead);
    EXPECT_EQ(history.ops[1].value, Value(8));
    for (const char* trouble : {R"("error":"no space")", R"("success":false)", R"("status":"x")"}) {
      const char* const write = R"(","op":"write","value":8)";
      EXPECT_THAT(
          bad(fmt::format("{0}{1}{3}}}\n{0}{2}{3},{4}}}\n", name, call, end, write, trouble)),
          HasSubstr("\"info\" if nobody knows"));
    }
  }
}

}  // namespace
}  // namespace faultline

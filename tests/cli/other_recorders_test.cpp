// faultline check of what people's own recorders write: the rules of Jepsen's histories are not
// theirs, and what they call by other names is found or asked for.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "tests/cli/answers.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;

class OtherRecorders : public AnswersTest {
 protected:
  void expect(const std::string& text, int code, const char* said = "") const {
    const Ended ended = check(text);
    EXPECT_EQ(ended.code, code) << text << ended.out << ended.err;
    EXPECT_THAT(ended.out + ended.err, HasSubstr(said)) << text;
  }
};

// Calls and returns as lines of their own: process, function, the value of each.
std::string events(const std::vector<Done>& ops) {
  std::string text;
  int time = 0;
  for (const auto& [process, f, argument, result] : ops) {
    text += fmt::format(R"({{"time":{0},"process":{1},"type":"invoke","f":"{2}","value":{3}}})"
                        "\n"
                        R"({{"time":{4},"process":{1},"type":"ok","f":"{2}","value":{5}}})"
                        "\n",
                        time, process, f, argument, time + 1, result);
    time += 2;
  }
  return text;
}

TEST_F(OtherRecorders, AWriteMayReturnThePreviousValue) {
  const Done first = {0, "write", "20", "null"};
  const Done second = {0, "write", "30", "20"};
  expect(events({first, second, {1, "read", "null", "30"}}), 2,
         "if a write returned something other than it wrote, the history is valid");
  expect(events({first, second, {1, "read", "null", "20"}}), 2,
         "if a write returned something other than it wrote, the history has a violation");
  expect(events({first, second, {1, "read", "null", "10"}}), 1);
}

TEST_F(OtherRecorders, WordsForOutcomesMayBeValues) {
  const std::string written =
      edn({{0, "write", "\"error\"", "nil"}, {0, "write", "\"ok\"", "nil"}});
  expect(written + edn({{1, "read", "nil", "\"ok\""}}), 0);
  expect(written + edn({{1, "read", "nil", "\"error\""}}), 1);
}

TEST_F(OtherRecorders, NullIsAnAnswerWhereJepsenDidNotRecord) {
  const auto event = [](const char* what, int client, const char* more, int time) {
    return fmt::format(R"({{"event":"{}","client":{},{},"ts":{}}})", what, client, more, time) +
           "\n";
  };
  const std::string read =
      event("call", 1, R"("op":"read")", 5) + event("return", 1, R"("op":"read","ret":null)", 6);
  const std::string write = event("call", 0, R"("op":"write","arg":8)", 1) +
                            event("return", 0, R"("op":"write","ret":"ok")", 2);
  expect(write + read, 1);
  expect(read, 0);
  std::string log;  // the same as a container prints it
  std::istringstream lines(write + read);
  for (std::string line; std::getline(lines, line);) {
    log += "2025-03-01T08:00:01.0Z stdout F " + line + "\n";
  }
  expect(log, 1);
}

TEST_F(OtherRecorders, AnEmptyAnswerBesideOthersIsARefusal) {
  const auto cas = [](int value, const char* output) {
    return fmt::format(R"("f":"cas","value":[5,{}],"output":{})", value, output);
  };
  const std::string write = R"("f":"write","value":5)";
  expect(operations({write, cas(6, R"({"done":true})"), cas(7, "{}"), R"("f":"read","output":6)"}),
         0, "a result that is empty, among other results, was read as a refusal");
}

TEST_F(OtherRecorders, MarksOfTheTestAreNoOperations) {
  const std::string mark = R"({"time":0,"type":"info","stage":"warm-up"})";
  const std::string ops = R"({"time":1,"process":3,"type":"invoke","f":"write","key":"k","value":4}
{"time":2,"process":3,"type":"ok","f":"write","key":"k","value":4}
)";
  expect(mark + "\n" + ops, 0, "marks, not ops: 1, the first is line 1");
}

TEST_F(OtherRecorders, AnEventWithOtherNamesIsNotDroppedAsAMark) {
  expect(edn({{0, "write", "1", "1"}, {0, "write", "2", "2"}}) +
             "{:client 1 :kind :invoke :op :read}\n{:client 1 :kind :ok :op :read :val 1}\n",
         254, "h.edn:5:1: expected a :type");
  expect(events({{0, "write", "1", "1"}}) + R"({"number":2,"seen":7,"time":4})" + "\n", 254,
         "h.edn:3:1: expected a :type");
}

TEST_F(OtherRecorders, AnErrorInsideTheResultLeavesTheOutcomeOpen) {
  for (const char* output : {R"({"Err":"timeout"})", R"({"Err":"","Unknown":true})"}) {
    expect(operations({R"("f":"write","value":1)",
                       fmt::format(R"("f":"write","value":2,"result":{})", output),
                       R"("f":"read","result":1)"}),
           0);
  }
}

TEST_F(OtherRecorders, MarksNeedNoType) {
  const std::string marks = R"({"phase":"warm-up"}
{"type":"partition","nodes":["n1","n2"]}
)";
  const std::string said = "marks, not ops: 4, the first is line 1";
  expect(marks + operations({R"("f":"write","value":1)", R"("f":"read","value":2)"}) + marks, 1,
         said.c_str());
  expect(marks + events({{0, "write", "1", "1"}}) + marks, 0, said.c_str());
  expect("{:phase :warm-up}\n" + edn({{0, "write", "1", "1"}}), 0, "marks, not ops: 1");
  expect("process,f,value,call,return,note\n0,write,1,1,5,\n,,,7,,phase two\n", 0, "marks");
  expect(operations({R"("f":"write","value":1)", R"("did":"write","value":2)"}), 254, "a function");
}

TEST_F(OtherRecorders, TheKeyOfACasMayBeItsFirstArgument) {
  for (const auto& [read, code] : {std::pair("2", 0), {"1", 1}}) {
    expect(operations({R"("f":"write","value":["x",1])", R"("f":"cas","value":["x",1,2])",
                       fmt::format(R"("f":"read","value":["x",{}])", read)}),
           code);
    expect(operations({R"("f":"put","args":["x",1])", R"("f":"cas","args":["x",1,2],"result":true)",
                       fmt::format(R"("f":"get","args":["x"],"result":{})", read)}),
           code);
  }
}

TEST_F(OtherRecorders, FilesBesideAHistoryAreNamed) {
  expect(R"(<html><body><div class="ops"><div class="op ok" title="Op:
{:process 0, :type :ok, :f :read, :value 1}
">0 read 1</div></div></body></html>)",
         254, "it is Jepsen's timeline.html");
  expect("{:stats {:valid? true, :count 10},\n :valid? true}\n", 254, "it is Jepsen's results.edn");
  expect("<!DOCTYPE html>\n<html>\n<title>Porcupine</title>\n", 254,
         "the page that Porcupine draws");
  expect("<!doctype html>\n<title>Report</title>\n", 254, "it is a web page");
  expect("{\n  \"faultline\": \"0.1.0\",\n  \"verdict\": \"valid\"\n}\n", 254,
         "a result of Faultline");
}

TEST_F(OtherRecorders, ACasMayNameItsKeyToo) {
  const std::string ops = edn({{0, "write", "[:x 1]", "[:x 1]"},
                               {0, "cas", "[:x 1 2]", "[:x 1 2]"},
                               {1, "read", "[:y nil]", "[:y nil]"}});
  expect(ops + edn({{1, "read", "[:x nil]", "[:x 2]"}}), 0);
  expect(ops + edn({{1, "read", "[:x nil]", "[:x 1]"}}), 1);
}

TEST_F(OtherRecorders, TheCallMayBeAnObjectOfItsOwn) {
  const auto op = [](const char* call, const char* output, int time) {
    return fmt::format(
               R"({{"client":{0},"call_ns":{0}0,"return_ns":{0}5,"input":{1},"output":{2}}})", time,
               call, output) +
           "\n";
  };
  const std::string put = op(R"({"op":"put","key":"a","value":"9"})", "{}", 1);
  expect(put + op(R"({"op":"get","key":"a"})", R"({"value":"9"})", 2), 0);
  expect(put + op(R"({"op":"get","key":"a"})", R"({"value":"8"})", 2), 1);
}

TEST_F(OtherRecorders, PorcupinesOperationsAreReadAsGoMarshalsThem) {
  const auto ops = [](const char* put, const char* get, const char* found) {
    return fmt::format(R"([{{"ClientId":0,"Input":{{"Op":{},"Key":"x","Value":"a"}},"Call":1,)"
                       R"("Output":{{"Value":""}},"Return":2}},)"
                       R"({{"ClientId":1,"Input":{{"Op":{},"Key":"x","Value":""}},"Call":3,)"
                       R"("Output":{{"Value":"{}"}},"Return":4}}])",
                       put, get, found);
  };
  expect(ops("\"put\"", "\"get\"", "a"), 0);
  expect(ops("\"put\"", "\"get\"", "b"), 1);
  expect(ops("1", "0", "a"), 254, "--function get=0,put=1,append=2");
  EXPECT_EQ(check(ops("1", "0", "a"), "--function get=0,put=1,append=2").code, 0);
  EXPECT_EQ(check(ops("1", "0", "b"), "--function get=0,put=1,append=2").code, 1);
}

TEST_F(OtherRecorders, ATimeMayStandBeforeTheOpInALog) {
  const auto line = [](int time, const char* op) {
    return fmt::format(
        "2025-02-03 10:00:00,{}{{GMT}}\tINFO\t[jepsen worker 0] jepsen.util: "
        "[ {}000000 ] {}\n",
        time, time, op);
  };
  const std::string write = line(101, "0\t:invoke\t:write\t6") + line(102, "0\t:ok\t:write\t6");
  expect(write + line(103, "1\t:invoke\t:read\tnil") + line(104, "1\t:ok\t:read\t6"), 0);
  std::string stale = write + line(103, "1\t:invoke\t:read\tnil") + line(104, "1\t:ok\t:read\t7");
  expect(stale, 1);
  for (const char* const bracket : {"[ ", " ]"}) {
    for (std::size_t at = 0; (at = stale.find(bracket)) != std::string::npos;) stale.erase(at, 2);
  }
  expect(stale, 1, "format jepsen-log");
}

TEST_F(OtherRecorders, AWordForNothingMayHaveBeenWrittenByACas) {
  const std::string rows =
      "process,f,value,call,return\n0,write,x,1,2\n0,cas,\"[\"\"x\"\",\"\"NA\"\"]\",3,4\n";
  expect(rows + "1,read,NA,5,6\n", 0);
  expect(rows + "1,read,x,5,6\n", 1);
}

TEST_F(OtherRecorders, AFolderOfClientsIsAskedForItsObjects) {
  const auto op = [](int process, const char* f, const char* shop, int value, int time) {
    return fmt::format(R"({{"process":{},"f":"{}","shop":"{}","value":{},"call":{},"return":{}}})",
                       process, f, shop, value, time, time + 1) +
           "\n";
  };
  std::filesystem::create_directories(program.path("clients"));
  program.write("clients/client-0.jsonl",
                op(0, "write", "n", 1, 1) + op(0, "write", "s", 2, 3) + op(0, "read", "n", 1, 5));
  program.write("clients/client-1.jsonl",
                op(1, "read", "n", 1, 7) + op(1, "read", "s", 2, 9) + op(1, "read", "n", 1, 11));
  const Ended ended = program.run("check clients");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("if \"shop\" names the object, each is valid"));
}

}  // namespace
}  // namespace faultline

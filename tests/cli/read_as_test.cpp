// faultline check says how it understood a file, and options override each guess.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/answers.hpp"

namespace faultline::read_as_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class ReadAs : public AnswersTest {
 protected:
  // Also sees that the printed line, given as options, leads to the same verdict.
  void expect(const std::string& text, const std::string& options, int code,
              const std::string& said = "") const {
    const Ended ended = check(text, options);
    EXPECT_EQ(ended.code, code) << text << options << '\n' << ended.out << ended.err;
    EXPECT_THAT(ended.out + ended.err, HasSubstr(said)) << text << options;
    const std::string start = "read as: ";
    if (code > 1 || !ended.out.starts_with(start)) return;
    const std::string line = ended.out.substr(0, ended.out.find_first_of("#\n"));
    const Ended again = check(text, line.substr(start.size()));
    EXPECT_EQ(again.code, code) << line << '\n' << again.out << again.err;
    EXPECT_THAT(again.out, StartsWith(line.substr(0, line.find_last_not_of(' ') + 1)));
  }
};

TEST_F(ReadAs, OneLineNamesEveryGuess) {
  expect(
      R"({"client":0,"op":"put","arg":1,"start_ms":1,"end_ms":2,"host":"a"}
{"client":1,"op":"get","ret":null,"start_ms":3,"end_ms":4,"host":"b"}
)",
      "", 1,
      "read as: --field f=op,process=client,value=arg,result=ret,call=start_ms,return=end_ms "
      "--function write=put,read=get --time-unit ms --nil-reads absent  # not used: host\n");
}

TEST_F(ReadAs, FieldsMayHaveAnyNameInAnyNotation) {
  const std::string options = "--field f=did,process=who,value=what --field call=from,return=till";
  for (const auto& [read, code] : {std::pair("5", 0), {"6", 1}}) {
    const auto of = [read = read](const char* text) {
      return fmt::format(fmt::runtime(text), read);
    };
    const std::string json = of(R"({{"who":0,"did":"write","what":5,"from":1,"till":2}}
{{"who":1,"did":"read","what":{},"from":3,"till":4}}
)");
    expect(json, "", 254, "--field f=NAME names it");
    expect(json, options, code);
    expect("[" + json + "]", options, code);
    expect(
        "INFO " + json.substr(0, json.find('\n') + 1) + "INFO " + json.substr(json.find('\n') + 1),
        options, code);
    expect(of("who,did,what,from,till\n0,write,5,1,2\n1,read,{},3,4\n"), options, code);
    expect(of("who=0 did=write what=5 from=1 till=2\nwho=1 did=read what={} from=3 till=4\n"),
           options, code);
    expect(of("- {{who: 0, did: write, what: 5, from: 1, till: 2}}\n"
              "- {{who: 1, did: read, what: {}, from: 3, till: 4}}\n"),
           options, code);
    expect(of("{{:who 0 :is :invoke :did :write :what 5}} {{:who 0 :is :ok :did :write}}\n"
              "{{:who 1 :is :invoke :did :read}} {{:who 1 :is :ok :did :read :what {}}}\n"),
           "--field f=did,process=who,value=what,type=is", code);
  }
}

TEST_F(ReadAs, AGivenFieldReplacesTheOneOfThatName) {
  const std::string ops = operations({R"("f":"write","key":"a","shop":"x","value":1)",
                                      R"("f":"read","key":"b","shop":"x","value":null)"});
  expect(ops, "", 0);
  expect(ops, "--field key=shop", 1, "ignored=key");
  expect(ops, "--field ignored=key", 1);
  expect(ops, "--field key=shop,key=key", 0);
}

TEST_F(ReadAs, ResultsUnderAnUnknownNameAreAskedFor) {
  const std::string asked = "if \"saw\" is what they returned, use --field result=saw";
  const std::string write = R"("f":"write","value":1)";
  const std::string read = R"("f":"read","saw":2)";
  const std::string events = edn({{0, "write", "1", "1"}, {1, "read", "nil", "nil, :saw 2"}});
  for (const std::string& text : {operations({write, read}), operations({read, write}), events}) {
    expect(text, "", 2, asked);
    expect(text, "--consistency sequential", 2, asked);
    expect(text, "--field result=saw", 1, "returned 2");
    expect(text, "--field saw=result", 1);
  }
  expect(operations({read, write}), "--field ignored=saw", 0);
  expect(operations({write, R"("f":"read","value":null,"replica":2)"}), "", 1);
}

TEST_F(ReadAs, AnOutcomeAndThePartsOfACasMayHaveAnyName) {
  const std::string ops = operations({R"("f":"write","value":1,"how":"ok")",
                                      R"("f":"cas","a":1,"b":2,"how":"rejected")",
                                      R"("f":"read","value":2,"how":"ok")"});
  expect(ops, "--field expected=a,new=b", 2, "use --field outcome=how");
  expect(ops, "--field expected=a,new=b,ignored=how", 0);
  expect(ops, "--field expected=a,new=b,outcome=how", 1);
}

TEST_F(ReadAs, ColumnsMayBeNamed) {
  const std::string rows = "10;20;write;1;a\n30;40;read;;b\n";
  expect(rows, "", 254, "--columns");
  expect(rows, "--columns call,return,f,value,key", 0);
  expect(rows, "--columns call,return,f,value,node", 1);
  expect(rows + "x;60;read;1;a\n", "--columns call,return,f,value,key", 254, "h.edn:3:");
  expect(rows, "--columns call,return,f", 254, "expected a table with 3 columns");
  expect("0,write,1,1000,2000\n1,read,1,3000,4000\n", "", 0,
         "--columns process,f,value,call,return");
}

TEST_F(ReadAs, UnitsMayBeGiven) {
  // The write ended before the read began, unless it took seconds.
  const std::string ops = R"({"process":0,"f":"write","value":1,"start":10.5,"took":3}
{"process":1,"f":"read","value":null,"start":11.5,"took":2}
)";
  expect(ops, "", 254, "--time-unit");
  expect(ops, "--time-unit s,ms", 1);
  expect(ops, "--time-unit s", 0);
  expect(operations({R"("f":"write","value":1)"}), "--time-unit ms", 0, "--time-unit ms");
}

TEST_F(ReadAs, TheTimesThatCountMayBeGiven) {
  const std::string rows =
      "process,f,value,start,end,mono_start_ns,mono_end_ns\n"
      "0,write,5,2025-03-01T08:00:00.520Z,2025-03-01T08:00:00.530Z,220000000,230000000\n"
      "1,read,5,2025-03-01T08:00:00.500Z,2025-03-01T08:00:00.510Z,240000000,250000000\n";
  expect(rows, "", 2, "several machines, use --field ignored=mono_start_ns,ignored=mono_end_ns");
  expect(rows, "--field call=start,return=end", 1);
  expect(rows, "--field call=mono_start_ns,return=mono_end_ns", 0);
  const std::string logged = R"({"process":0,"f":"write","value":1,"ts":1.0,"took_ms":900}
{"process":1,"f":"read","value":null,"ts":1.5,"took_ms":100}
)";
  expect(logged, "", 2, "use --field call=ts");
  expect(logged, "--field call=ts", 0);
  expect(logged, "--field return=ts", 1);
}

TEST_F(ReadAs, FunctionsAndKeysMayBeGiven) {
  const std::string ops = operations({R"("f":"stash","value":1)", R"("f":"fetch","value":2)"});
  expect(ops, "", 254, "no model knows the functions");
  expect(ops, "--function write=stash,read=fetch", 1);
  expect("0\t:invoke\t:stash\t1\n0\t:ok\t:stash\t1\n", "--function write=stash", 0);
  const std::string pairs = edn({{0, "write", "[1 5]", "[1 5]"},
                                 {0, "write", "[2 6]", "[2 6]"},
                                 {1, "read", "[1 nil]", "[1 5]"}});
  expect(pairs, "", 0, "--keys in-values");
  expect(pairs, "--keys in-fields", 1);
}

std::string event(const char* type, const char* f, const char* value) {
  return fmt::format(R"({{"process":0,"type":"{}","f":"{}","value":{}}})", type, f, value) + "\n";
}

TEST_F(ReadAs, TheRulesOfJepsenAreAGuessOutsideOfItsNotation) {
  const auto stale = [](const char* begins, const char* ends) {
    return event(begins, "write", "1") + event(ends, "write", "1") + event(begins, "read", "null") +
           event(ends, "read", "null");
  };
  expect(stale("invoke", "ok"), "", 2, "use --nil-reads absent");
  expect(stale("invoke", "ok"), "--nil-reads absent", 1);
  expect(stale("invoke", "ok"), "--nil-reads ignored", 0);
  expect(stale("call", "return"), "", 1);
  expect("client,event,op,value\n0,invoke,write,1\n0,ok,write,1\n0,invoke,read,\n0,ok,read,\n", "",
         1);
  const std::string jepsen = edn({{0, "write", "1", "1"}, {1, "read", "nil", "nil"}});
  expect(jepsen, "", 0, "--nil-reads ignored");
  expect(jepsen, "--nil-reads absent", 1);
  const std::string other = event("invoke", "write", "1") + event("ok", "write", "2") +
                            event("invoke", "read", "null") + event("ok", "read", "2");
  expect(other, "", 2, "--written-value");
  expect(other, "--written-value completed", 0);
  expect(other, "--written-value invoked", 1);
}

TEST_F(ReadAs, AnOptionThatDoesNotFitIsRefused) {
  const std::string ops = operations({R"("f":"write","value":1,"n":3)"});
  expect(ops, "--field key=shop", 254,
         "--field key=shop: there is no such field; there are: process");
  expect(ops, "--field index=n", 254, "this role is not needed");
  expect(ops, "--field shop", 254, "expected ROLE=NAME");
  expect(ops, "--field key=n,value=n", 254, "one role for each name");
  expect(ops, "--columns f,call", 254, "it is not a table");
  expect(ops, "--time-unit days", 254, "expected ns, us, ms or s");
  expect(ops, "--nil-reads maybe", 254, "expected absent or ignored");
  expect("0\t:invoke\t:read\tnil\n", "--field f=op", 254, "have no names");
}

TEST_F(ReadAs, EvidenceAndConvertReadTheSameWay) {
  const std::string ops = operations({R"("f":"write","sent":1)", R"("f":"read","saw":1)"});
  const std::string options = "--field value=sent,result=saw";
  EXPECT_THAT(check(ops, options + " --json --evidence proof").out,
              HasSubstr(R"("read_as":"--field f=f)"));
  const Ended verified = program.run("verify proof");
  EXPECT_EQ(verified.code, 0) << verified.out << verified.err;
  EXPECT_THAT(program.run("convert h.edn - --to edn " + options).out,
              HasSubstr(":type :ok, :process 1, :f :read, :value 1"));
}

TEST_F(ReadAs, AFunctionThatNoOperationHasIsNamed) {
  const std::string ops = operations({R"("f":"write","value":1)", R"("f":"look","value":1)"});
  expect(ops, "--function read=look,cas=swpa", 0, "--function cas=swpa: no operation has");
  EXPECT_THAT(check(ops, "--function read=look").out, Not(HasSubstr("no operation has")));
}

TEST_F(ReadAs, ANilThatMayBeJepsensDecidesNothing) {
  const auto event = [](const char* type, const char* f, const char* value) {
    return fmt::format(R"({{"process":0,"type":"{}","f":"{}","value":{}}})", type, f, value) + '\n';
  };
  const std::string read = event("invoke", "read", "null") + event("ok", "read", "null");
  const std::string write = event("invoke", "write", "1") + event("ok", "write", "1") +
                            event("invoke", "read", "null") + event("ok", "read", "1");
  EXPECT_EQ(check(read + write).code, 0);
  expect(read + write, "--initial 5", 2, "--nil-reads absent");
  EXPECT_EQ(check(read + write, "--consistency regular").code, 0);
  expect(write + read, "--consistency regular", 2, "--nil-reads absent");
  EXPECT_EQ(check(write + read, "--consistency regular --nil-reads absent").code, 1);
  EXPECT_EQ(check(write + read, "--consistency regular --nil-reads ignored").code, 0);
  expect(operations({R"("f":"txn","value":[["w","x",1],["r","y",null]])"}), "--nil-reads ignored",
         254, "in a transaction");
}

TEST_F(ReadAs, ACounterStartsAtZero) {
  const std::string ops =
      operations({R"("f":"add","value":4,"type":"fail")", R"("f":"read","value":4)"});
  expect(ops, "", 1);
  EXPECT_EQ(check(ops, "--initial 4").code, 0);
}

TEST_F(ReadAs, AViolationThatRestsOnAGuessIsNotDrawn) {
  const std::string ops = operations({R"("f":"increment","qty":7)", R"("f":"read","value":7)"});
  EXPECT_THAT(check(ops).out, Not(HasSubstr("Not linearizable")));
  EXPECT_THAT(check(ops, "--details").out, HasSubstr("Not linearizable"));
  expect(ops, "", 2, "use --field value=value,value=qty");
  expect(ops, "--field value=value,value=qty", 0);
}

}  // namespace
}  // namespace faultline::read_as_test

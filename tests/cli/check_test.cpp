// faultline check, on recorded histories and on what is none.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "tests/cli/program.hpp"
#include "tests/paths.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::HasSubstr;

struct CheckTest : testing::Test {
  Program program;
};

struct RecordedCheckTest : CheckTest {
  const std::string invalid = (data_folder() / "etcd-logs/etcd_000.log").string();
  const std::string valid = (data_folder() / "etcd-logs/etcd_002.log").string();

  void SetUp() override {
    if (!fs::exists(valid)) GTEST_SKIP() << "no recorded histories at " << data_folder();
  }
};

TEST_F(RecordedCheckTest, OneFileGivesItsVerdict) {
  const Ended good = program.run("check " + valid);
  EXPECT_EQ(good.code, 0) << good.err;
  EXPECT_THAT(good.out, HasSubstr("\nvalid"));
  const Ended bad = program.run("check " + invalid);
  EXPECT_EQ(bad.code, 1) << bad.err;
  EXPECT_THAT(bad.out, HasSubstr("\ninvalid: "));
  EXPECT_THAT(bad.out, HasSubstr("<=="));
}

TEST_F(RecordedCheckTest, SeveralFilesGiveTheWorst) {
  const Ended ended = program.run("check " + invalid + " " + valid);
  EXPECT_EQ(ended.code, 1);
  EXPECT_THAT(ended.out, testing::StartsWith(invalid + ": invalid: "));
  EXPECT_THAT(ended.out, testing::EndsWith("\n" + valid + ": valid\n"));
  EXPECT_EQ(program.run("check " + valid + " " + valid).code, 0);
}

TEST_F(RecordedCheckTest, AFileThatCannotBeReadMasksValidButNotInvalid) {
  const Ended with_valid = program.run("check nosuch " + valid);
  EXPECT_EQ(with_valid.code, 254);
  EXPECT_THAT(with_valid.out, HasSubstr(valid + ": valid")) << "the others are judged";
  EXPECT_EQ(program.run("check nosuch " + invalid).code, 1);
}

TEST_F(RecordedCheckTest, JsonIsOneLineAFile) {
  const Ended ended = program.run("check --json " + invalid + " " + valid);
  EXPECT_EQ(ended.code, 1);
  std::istringstream lines(ended.out);
  std::vector<json> all;
  for (std::string line; std::getline(lines, line);) all.push_back(json::parse(line));
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(all[0]["file"], invalid);
  EXPECT_EQ(all[0]["verdict"], "invalid");
  EXPECT_EQ(all[1]["verdict"], "valid");
  EXPECT_EQ(all[1]["model"], "cas-register");
  ASSERT_EQ(all[1]["checks"].size(), 2U);
  EXPECT_EQ(all[1]["checks"][0]["checker"], "stats");
  EXPECT_EQ(all[1]["checks"][1]["checker"], "linearizable");
}

TEST_F(CheckTest, WhatIsNoHistoryIsRefusedWithItsName) {
  program.write("empty", "");
  program.write("garbage", "the quick brown fox\n");
  program.write("binary", std::string("\0\1\2\377\376", 5));
  for (const char* file : {"missing", "empty", "garbage", "binary", "."}) {
    const Ended ended = program.run(std::string("check ") + file);
    EXPECT_EQ(ended.code, 254) << file << "\n" << ended.out << ended.err;
    EXPECT_THAT(ended.err, HasSubstr(std::string("faultline: ") + file)) << file;
  }
}

TEST_F(CheckTest, WhatShowsNothingIsUnknown) {
  program.write("none", "[]");
  program.write("comment", "; nothing happened\n");
  program.write("open", "{:process 0, :type :invoke, :f :write, :value 1}");
  program.write("failed",
                "{:process 0, :type :invoke, :f :write, :value 1}\n"
                "{:process 0, :type :fail, :f :write, :value 1, :error :no-leader}");
  program.write("bare", R"({"faultline":"history","version":1,)"
                        R"("columns":["time","process","type","f","key","value","error"]})"
                        "\n");
  for (const char* file : {"none", "comment", "open", "failed", "bare"}) {
    const Ended ended = program.run(std::string("check ") + file);
    EXPECT_EQ(ended.code, 2) << file << ended.err;
    EXPECT_THAT(ended.out, HasSubstr("\nunknown: nothing succeeded")) << file;
  }
}

TEST_F(CheckTest, WhatIsMalformedIsRefusedWithItsLine) {
  const std::string write = "{:process 0, :type :invoke, :f :write, :value 1}\n";
  const std::string read_ok = "{:process 0, :type :ok, :f :read, :value 1}\n";
  program.write("unasked", write + "{:process 0, :type :ok, :f :write}\n; x\n" + read_ok);
  program.write("twice", write + write);
  program.write("other", write + read_ok);
  program.write("strange", write + "{:process 1, :type :invoke, :f :shout}\n");
  program.write("nameless", "\n{:process 1, :type :invoke, :value 3}\n");
  program.write("argument", "{:process 1, :type :invoke, :f :cas, :value 3}\n");
  program.write("ends", read_ok);
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"ends",
       "ends:1: process 0 completes a read that it did not invoke; nothing says when operations "
       "were called"},
      {"unasked", "unasked:4: process 0 completes a read that it did not invoke"},
      {"twice", "twice:2: process 0 invokes write while its write is open"},
      {"other", "other:2: process 0 completes a read, but it invoked a write"},
      {"--model register strange", "strange:2: the model register does not know shout; it knows"},
      {"strange", "strange: no model knows the functions shout; use the names of a model"},
      {"nameless", "nameless:2: this op has no function"},
      {"argument", "argument:1: a cas must have the value [expected new], not 3"}};
  for (const auto& [arguments, message] : cases) {
    const Ended ended = program.run("check " + arguments);
    EXPECT_EQ(ended.code, 254) << arguments << ended.out;
    EXPECT_THAT(ended.err, HasSubstr("faultline: " + message)) << arguments;
  }
}

TEST_F(CheckTest, AFileThatCannotBeReadHasItsLineOfJson) {
  program.write("none", "[]");
  const Ended ended = program.run("check --json missing none");
  EXPECT_EQ(ended.code, 254);
  std::istringstream lines(ended.out);
  std::string line;
  std::getline(lines, line);
  EXPECT_EQ(json::parse(line), (json{{"file", "missing"}, {"error", "missing: no such file"}}));
  std::getline(lines, line);
  EXPECT_EQ(json::parse(line)["verdict"], "unknown");
}

TEST_F(CheckTest, JsonHasFindingsAndDoubtsWithTheirKinds) {
  const auto checked = [&](const std::string& text) {
    program.write("h", text);
    return json::parse(program.run("check --json h").out);
  };
  const std::string written = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n";
  const json valid = checked(written + "1\t:ok\t:read\t1\n");
  EXPECT_EQ(valid.at("findings"), json::array());
  EXPECT_EQ(valid.at("doubts"), json::array());
  const json invalid = checked(written + "1\t:ok\t:read\t2\n");
  EXPECT_EQ(invalid.at("findings").at(0).at("kind"), "unwritten-value");
  EXPECT_EQ(invalid.at("findings").at(0).at("reason"), invalid.at("reason"));
  const json cut = checked(written + "1\t:ok\t:read\t2");
  EXPECT_EQ(cut.at("findings"), json::array()) << "a doubt withdraws them";
  EXPECT_EQ(cut.at("doubts").at(0).at("kind"), "incomplete");
  const json ambiguous = checked(R"({"f":"write","value":1,"call":1,"return":2}
{"f":"read","seen_there":1,"call":3,"return":4}
)");
  EXPECT_EQ(ambiguous.at("doubts").at(0).at("kind"), "ambiguous-input");
  EXPECT_EQ(ambiguous.at("doubts").at(0).at("reason"), ambiguous.at("reason"));
}

TEST_F(CheckTest, OfSeveralFilesNotesAndReasonsAreShownToo) {
  program.write("noted", "what\nINFO jepsen.util - 0 :invoke :read nil\n");
  program.write("none", "[]");
  const Ended ended = program.run("check noted none");
  EXPECT_EQ(ended.code, 2);
  EXPECT_EQ(ended.out,
            "noted: unknown: nothing succeeded: none of 1 ops is ok\n"
            "  note: lines that are not ops, skipped: 1, the first is line 1\n"
            "none: unknown: nothing succeeded: none of 0 ops is ok\n");
}

TEST_F(CheckTest, CounterexamplesNameTheLinesOfTheFile) {
  program.write("h",
                "; one\n\n{:process 0, :type :invoke, :f :write, :value 1}\n"
                "{:process 0, :type :ok, :f :write, :value 1}\n; x\n"
                "{:process 1, :type :invoke, :f :read}\n"
                "{:process 1, :type :ok, :f :read, :value \"\\u001b[2J\"}\n");
  const Ended ended = program.run("check --details --model register h");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\n  line      process  call "));
  EXPECT_THAT(ended.out, HasSubstr("\n  3         0        write 1 "));
  EXPECT_THAT(ended.out, HasSubstr("\n  6         1        read \"\\u001b[2J\" "));
  EXPECT_EQ(ended.out.find('\x1b'), std::string::npos);
}

TEST_F(CheckTest, WithoutMemoryThereIsNoVerdict) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "a sanitizer wants more address space than is left";
#endif
  std::string text;
  for (int i = 0; i < 400'000; ++i) {
    text += "{:process " + std::to_string(i) + " :type :invoke :f :write :value 1}\n";
  }
  program.write("big", text);
  // The limit is 30 MB above what the program needs to start. That suffices to map the file, which
  // has 20 MB, but not for its ops.
  const Ended ended = program.shell(
      "kb=20000\n"
      "until (ulimit -v $kb; \"$P\" --version) >/dev/null 2>&1; do kb=$((kb + 2000)); done\n"
      "ulimit -v $((kb + 30000)); \"$P\" check big");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("big: out of memory, so there is no verdict"));
}

TEST_F(CheckTest, ARunsDirectoryIsForAnalyze) {
  ASSERT_EQ(program.run("test --time-limit 1").code, 0);
  const Ended ended = program.run("check results/latest");
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr("judge it with: ./faultline analyze results/latest\n"));
}

// A stale read, which a linearizable register does not allow, and then one that goes back.
TEST_F(CheckTest, RegistersMayBeHeldToLess) {
  const std::string stale =
      R"({"process":0,"f":"write","value":1,"call":10,"return":20}
{"process":1,"f":"read","value":null,"call":50,"return":60}
{"process":1,"f":"read","value":1,"call":70,"return":80}
)";
  program.write("stale", stale);
  program.write("back", stale + R"({"process":1,"f":"read","value":null,"call":90,"return":95}
)");
  const auto code = [this](const char* level, const char* file) {
    return program.run(std::string("check --consistency ") + level + " " + file).code;
  };
  EXPECT_EQ(code("linearizable", "stale"), 1);
  EXPECT_EQ(code("regular", "stale"), 1);
  for (const char* level : {"sequential", "session"}) {
    EXPECT_EQ(code(level, "stale"), 0) << level;
    const Ended ended = program.run(std::string("check back --details --consistency ") + level);
    EXPECT_EQ(ended.code, 1) << level;
    EXPECT_THAT(ended.out, HasSubstr("process 1 read nil, though it had"));
    EXPECT_THAT(ended.out, HasSubstr("\n  line 4 ")) << "of the file";
  }
  program.write("in-the-end",
                stale + R"({"process":0,"f":"read","value":1,"call":7000000000,"return":7000000001}
{"process":1,"f":"read","value":1,"call":7000000000,"return":7000000001}
)");
  EXPECT_EQ(code("eventual", "in-the-end"), 0);
  EXPECT_EQ(code("eventual", "back"), 2) << "nobody looked some time later";
}

// As in Jepsen, a read of nil says nothing; and then there is nothing to judge by.
TEST_F(CheckTest, WhoeverReadNothingIsNotCalledValid) {
  program.write("nil.edn", R"({:type :invoke, :process 3, :f :write, :value 8}
{:type :ok, :process 3, :f :write, :value 8}
{:type :invoke, :process 4, :f :read, :value nil}
{:type :ok, :process 4, :f :read, :value nil}
)");
  program.write("writes", R"({"process":1,"f":"write","value":4,"call":10,"return":20}
{"process":1,"f":"write","value":5,"call":30,"return":40}
)");
  for (const std::string level : {"regular", "sequential", "session", "eventual"}) {
    const Ended nil = program.run("check nil.edn --consistency " + level);
    EXPECT_EQ(nil.code, 2) << level;
    EXPECT_THAT(nil.out, HasSubstr("reads that returned nil after a write had ended: 1"));
    EXPECT_THAT(nil.out, HasSubstr(level == "regular" ? "this is invalid" : "this may be invalid"));
    EXPECT_EQ(program.run("check writes --consistency " + level).code, 2) << level;
  }
}

TEST_F(CheckTest, WhatEachClientSawIsToldByProcesses) {
  program.write("h", R"({"f":"write","value":1,"call":10,"return":20}
{"f":"read","value":1,"call":50,"return":60}
)");
  EXPECT_EQ(program.run("check h --consistency regular").code, 0);
  const Ended ended = program.run("check h --consistency session");
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr("every operation needs a \"process\""));
  EXPECT_THAT(refusal_in(program.run("check h --consistency nosuch")),
              HasSubstr("--consistency nosuch: there is none of that name"));
  EXPECT_THAT(program.run("check h --consistency regular --model mutex").err,
              HasSubstr("--model: it cannot be given with --consistency regular"));
}

// Whoever got no answer and goes on is the same client still.
TEST_F(CheckTest, AClientKeepsItsSessionAfterATimeout) {
  const std::string lost = R"({"process":1,"f":"write","value":1,"call":10,"return":20}
{"process":2,"f":"read","value":1,"call":30,"return":40}
{"process":2,"f":"write","value":2,"call":50}
)";
  program.write("old", lost + R"({"process":2,"f":"read","value":null,"call":70,"return":80}
)");
  program.write("late", lost + R"({"process":2,"f":"read","value":1,"call":70,"return":80}
{"process":2,"f":"read","value":2,"call":90,"return":95}
)");
  for (const std::string level : {"sequential", "session"}) {
    EXPECT_EQ(program.run("check old --consistency " + level).code, 1) << level;
    EXPECT_EQ(program.run("check late --consistency " + level).code, 0) << level;
  }
}

TEST_F(CheckTest, AClientOfTransactionsKeepsItsSessionAfterATimeout) {
  program.write("t", R"({"process":0,"f":"txn","value":[["append","x",1]],"call":10,"return":20}
{"process":0,"f":"txn","value":[["append","x",2]],"call":30}
{"process":0,"f":"txn","value":[["r","x",[]]],"call":50,"return":60}
{"process":1,"f":"txn","value":[["r","x",[1,2]]],"call":70,"return":80}
)");
  EXPECT_EQ(program.run("check t --consistency serializable").code, 0);
  const std::string sessions = "check t --consistency strong-session-serializable --evidence e";
  EXPECT_EQ(program.run(sessions).code, 1);
  EXPECT_EQ(program.run("verify e").code, 0);
}

// Even amounts may have been added, and a read is odd. The search tries all 2^40 sets of them.
std::string hopeless_history() {
  constexpr int kAdds = 40;
  std::string text;
  for (const char* type : {"invoke", "info"}) {
    for (int i = 0; i < kAdds; ++i) {
      text += std::to_string(i) + "\t:" + type + "\t:add\t" + std::to_string(2 * i + 2) + "\n";
    }
  }
  return text + "40\t:invoke\t:read\tnil\n40\t:ok\t:read\t821\n";
}

TEST_F(CheckTest, ATimeLimitEndsALongCheck) {
  program.write("h.txt", hopeless_history());
  const Ended ended =
      program.run("check h.txt --model counter --time-limit 0.2 --evidence e.jsonl");
  EXPECT_EQ(ended.code, 2) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("ms were spent"));
  EXPECT_EQ(program.run("verify e.jsonl").code, 2) << "nothing is proved";
}

TEST_F(CheckTest, ClientsThatAreToldOfAreNamed) {
  std::string history;
  for (char client = 'a'; client <= 'i'; ++client) {
    const bool reads = client == 'i';
    history += fmt::format(
        "{{\"process\":\"client-{}\",\"f\":\"{}\",\"value\":{},\"start\":{},\"end\":{}}}\n", client,
        reads ? "read" : "write", reads ? 77 : client - 'a', client * 10, client * 10 + 5);
  }
  program.write("h.jsonl", history);
  const Ended ended = program.run("check h.jsonl");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("client-e is 4, ...\n"));
  EXPECT_THAT(ended.out, HasSubstr("note: process 8 is client-i\n"));
}

TEST_F(CheckTest, AnInterruptionGivesTheStateSoFar) {
  program.write("h.txt", hopeless_history());
  const Ended ended = program.shell(kAwaitWork +
                                    "\"$P\" check h.txt --model counter --time-limit 100 & "
                                    "await_work $! 30; kill -TERM $!; wait $!");
  EXPECT_EQ(ended.code, 2) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("it was stopped"));
  EXPECT_THAT(ended.out, HasSubstr("undecided after"));
}

}  // namespace
}  // namespace faultline

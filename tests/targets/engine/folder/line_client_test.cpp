// Client programs of every kind, good and bad, as real processes in a local environment.
#include "targets/engine/folder/line_client.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <thread>
#include <vector>

#include "tests/harness/environments/local/local_run.hpp"

namespace faultline::folder {
namespace {

using local::LocalRun;
using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

const Op kRead = invocation(f::kRead, {}, 7);
const Op kWrite = invocation(f::kWrite, 3, 7);

class LineClientTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!run_.prepared()) GTEST_SKIP() << run_.prepared().error().message;
    options_.functions = {f::kRead, f::kWrite, f::kCas};
    options_.timeout = kSecond / 10;
    options_.grace = 20 * kSecond;  // a test that waits for it shortens it
  }

  void connect_to(std::vector<std::string> argv) {
    options_.argv = std::move(argv);
    client_ = make_line_client(run_.environment(), 1, 12, options_);
  }
  void connect(const std::string& script) { connect_to({"sh", "-c", script}); }

  Op ask(Op op) {
    op.process = 12;
    return run_.run(client_->invoke(std::move(op)));
  }
  Op ask_after(Duration pause, Op op) {
    op.process = 12;
    return run_.run(ask_later(pause, std::move(op)));
  }
  Task<Op> ask_later(Duration pause, Op op) {
    Clock& clock = run_.environment().clock();
    co_await sleep_until(clock, clock.now() + pause);
    Op done = co_await client_->invoke(std::move(op));
    co_return done;
  }

  // Connects to a script whose end ask_after_its_end() can wait for.
  void connect_watched(const std::string& script) {
    connect(local::holding(run_.path("running")) + script);
  }
  Op ask_after_its_end(Op op) {
    EXPECT_TRUE(local::is_let_go(run_.path("running")));
    return ask_after(kSecond / 20, std::move(op));
  }
  // Lets a program answer one op, and returns once it has printed `line` after that op.
  void answer_and_then_say(const std::string& line) {
    const std::string answered = run_.path("answered").string();
    const std::string said = run_.path("said").string();
    connect(R"(read q; echo '{"type":"ok"}'; until [ -d )" + answered +
            " ]; do sleep 0.01; done; echo '" + line + "'; mkdir " + said + "; sleep 99");
    EXPECT_EQ(ask(kWrite).type, OpType::ok);
    std::filesystem::create_directory(answered);
    for (int i = 0; i < 3000 && !std::filesystem::exists(said); ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  }
  // All is unknown, for a reason that begins with this; the log has it, too. A read, too: else the
  // process would go on, though its client has forgotten what it knew.
  void expect_fault(const std::string& reason) {
    for (const Op& op : {kWrite, kRead}) {
      const Op done = ask(op);
      EXPECT_EQ(done.type, OpType::info) << to_string(done);
      EXPECT_THAT(done.error.name(), StartsWith(reason));
    }
    EXPECT_THAT(run_.file("clients.log"), AllOf(HasSubstr("12: "), HasSubstr(reason)));
  }

  LocalRun run_{2};
  LineClientOptions options_;
  std::unique_ptr<Client> client_;
};

TEST_F(LineClientTest, AProgramInPythonNeedNotFlush) {
  connect_to({"python3", "-c", R"(
import json, os, sys
store = {}
for line in sys.stdin:
    op = json.loads(line)
    f, key, value = op["f"], op["key"], op.get("value")
    if f == "read": print(json.dumps({"type": "ok", "value": store.get(key)}))
    if f == "write": store[key] = value; print(json.dumps({"type": "ok"}))
    if f == "cas":
        if store.get(key) == value[0]: store[key] = value[1]; print('{"type":"ok"}')
        else: print('{"type":"fail","error":"mismatch"}')
)"});
  EXPECT_EQ(ask(kRead).value, Value());
  EXPECT_EQ(ask(kWrite).type, OpType::ok);
  EXPECT_EQ(ask(invocation(f::kCas, Value(3, 4), 7)).type, OpType::ok);
  const Op failed = ask(invocation(f::kCas, Value(3, 5), 7));
  EXPECT_EQ(failed.type, OpType::fail);
  EXPECT_EQ(failed.error, kMismatch);
  EXPECT_EQ(ask(kRead).value, Value(4));
  EXPECT_EQ(ask(invocation(Symbol::of("delete"), {}, 7)).error.name(), "unsupported");
}

TEST_F(LineClientTest, WhatItCannotDoItIsAskedOnce) {
  connect(R"(read q; echo '{"type":"fail","error":"unsupported"}'
             while read q; do echo '{"type":"ok"}'; done)");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(ask(kWrite).error.name(), "unsupported");
  EXPECT_EQ(ask(kRead).type, OpType::ok) << "it goes on";
}

TEST_F(LineClientTest, ItIsToldWhereItIs) {
  connect(R"(echo "$FAULTLINE_NODE $FAULTLINE_ADDRESS $FAULTLINE_ADDRESSES $FAULTLINE_OBJECT" \
    "$FAULTLINE_PROCESS $FAULTLINE_TIMEOUT" >&2; read q; echo '{"type":"ok"}')");
  EXPECT_EQ(ask(kWrite).type, OpType::ok);
  client_.reset();
  run_.end();
  EXPECT_THAT(run_.file("clients.log"),
              HasSubstr("12: n2 10.99.0.2 10.99.0.1,10.99.0.2 register 12 0.1\n"));
}

TEST_F(LineClientTest, NonsenseIsAFault) {
  connect("echo Connected; read q; echo '{\"type\":\"ok\"}'; sleep 99");
  expect_fault("said 'Connected'");
}

TEST_F(LineClientTest, ALineWithoutEndIsAFault) {
  connect("read q; yes | tr -d '\\n'");
  expect_fault("said 'yyyy");
}

TEST_F(LineClientTest, NoAnswerInTimeIsAFault) {
  options_.grace = kSecond / 10;
  options_.start = kSecond / 10;
  connect("read q; printf '{\"type\"'; sleep 99");
  expect_fault("no answer within 0.3 s, but '{\"type\"' without an end");
}

TEST_F(LineClientTest, AfterItsFirstAnswerItHasLessTime) {
  options_.grace = kSecond / 10;
  connect("read q; echo '{\"type\":\"ok\"}'; sleep 99");
  EXPECT_EQ(ask(kWrite).type, OpType::ok);
  EXPECT_THAT(ask(kRead).error.name(), StartsWith("no answer within 0.2 s"));
}

// The first one answers once the second waits for its own.
TEST_F(LineClientTest, ALateAnswerIsNotTakenForTheNextOne) {
  options_.start = 0;
  options_.timeout = options_.grace = kSecond / 2;
  const std::string first = run_.path("first").string();
  const std::string second = run_.path("second").string();
  connect("read q; if mkdir " + first + "; then until [ -d " + second +
          " ]; do sleep 0.01; done; echo '{\"type\":\"ok\",\"value\":1}'; else mkdir " + second +
          "; sleep 0.1; echo '{\"type\":\"ok\",\"value\":2}'; fi; sleep 99");
  EXPECT_EQ(ask(kRead).type, OpType::info);
  EXPECT_EQ(ask(kRead).value, Value(2));
}

TEST_F(LineClientTest, AnExitIsReportedWithItsStatusAndLastWords) {
  connect("read q; echo some trace >&2; echo 'no module named x' >&2; exit 3");
  expect_fault("exited with status 3: 'no module named x'");
}

TEST_F(LineClientTest, ADeathIsReportedWithItsSignal) {
  connect("read q; kill -9 $$");
  expect_fault("was ended by signal 9");
}

TEST_F(LineClientTest, ItMayEndBetweenTwoOps) {
  connect_watched("read q; echo '{\"type\":\"ok\"}'");
  for (int i = 0; i < 3; ++i) EXPECT_EQ(ask_after_its_end(kWrite).type, OpType::ok);
}

// With its holder's connection a lock may end, and others have had it since.
TEST_F(LineClientTest, WhoeverEndsWhileItHasALockEndsTheRun) {
  const Op acquire = invocation(Symbol::of("acquire"), {}, 7);
  const Op release = invocation(Symbol::of("release"), {}, 7);
  options_.object = "lock";
  options_.functions = {acquire.f, release.f};
  connect_watched(R"(read q; echo '{"type":"ok"}'; read q; echo '{"type":"ok"}')");
  for (int i = 0; i < 2; ++i) {  // it is no harm that it ends without one
    EXPECT_EQ(ask_after_its_end(acquire).type, OpType::ok);
    EXPECT_EQ(ask(release).type, OpType::ok);
  }
  connect_watched(R"(read q; echo '{"type":"ok"}')");
  EXPECT_EQ(ask(acquire).type, OpType::ok);
  EXPECT_THROW(ask_after_its_end(release), UntrustedClient);
  EXPECT_THAT(run_.file("clients.log"), HasSubstr("ended by itself while it had a lock"));
}

TEST_F(LineClientTest, WhoeverEndsWhileItLeadsEndsTheRun) {
  const Op campaign = invocation(Symbol::of("campaign"), 3, 7);
  const Op proclaim = invocation(Symbol::of("proclaim"), 4, 7);
  const Op resign = invocation(Symbol::of("resign"), {}, 7);
  options_.object = "election";
  options_.functions = {campaign.f, proclaim.f, resign.f};
  const std::string wins = R"(read q; echo '{"type":"ok","value":1}'; read q; )";
  for (const auto& [last, answer] :
       {std::pair(resign, R"({"type":"ok"})"),
        std::pair(proclaim, R"({"type":"fail","error":"not-leading"})")}) {
    connect_watched(wins + "echo '" + answer + "'");
    for (int i = 0; i < 2; ++i) {  // it is no harm that it ends when it does not lead
      EXPECT_EQ(ask_after_its_end(campaign).type, OpType::ok);
      EXPECT_NE(ask(last).type, OpType::info);
    }
  }
  connect_watched(wins + R"(echo '{"type":"ok"}')");
  EXPECT_EQ(ask(campaign).type, OpType::ok);
  EXPECT_EQ(ask(proclaim).type, OpType::ok);
  EXPECT_THROW(ask_after_its_end(resign), UntrustedClient);
  EXPECT_THAT(run_.file("clients.log"), HasSubstr("ended by itself while it led"));
}

// Its place is gone with it, and whoever goes on elsewhere must be somebody else.
TEST_F(LineClientTest, WhoeverEndsWhileItWatchesIsRetired) {
  const Op watch = invocation(Symbol::of("watch"), {}, 7);
  options_.object = "watch";
  options_.functions = {watch.f};
  connect_watched(R"(read q; echo '{"type":"ok","value":[]}')");
  EXPECT_EQ(ask(watch).type, OpType::ok);
  EXPECT_EQ(ask_after_its_end(watch).type, OpType::info);
  EXPECT_EQ(ask(watch).type, OpType::ok) << "by another program";
}

// It is started anew after a timeout: whoever had a lock is not who he was.
TEST_F(LineClientTest, ATimeoutIsTheLastThatAHolderOfALockSays) {
  const Op acquire = invocation(Symbol::of("acquire"), {}, 7);
  options_.object = "lock";
  options_.functions = {acquire.f};
  connect(
      R"(read q; echo '{"type":"ok"}'; read q; echo '{"type":"fail","error":"timeout"}'; read q)");
  EXPECT_EQ(ask(acquire).type, OpType::ok);
  EXPECT_EQ(ask(invocation(acquire.f, {}, 8)).type, OpType::info);
}

TEST_F(LineClientTest, AClosedStandardOutputIsAFault) {
  connect("read q; exec >&-; sleep 99");
  expect_fault("closed its standard output");
}

TEST_F(LineClientTest, TwoAnswersToOneQuestionAreAFault) {
  connect(R"(while read q; do printf '{"type":"ok"}\n{"type":"ok"}\n'; done)");
  expect_fault("answered twice: '{\"type\":\"ok\"}', then '{\"type\":\"ok\"}'");
}

// Each answer since the first may then be that to the op before.
TEST_F(LineClientTest, ASecondAnswerThatCastsDoubtOnRecordedOpsEndsTheRun) {
  answer_and_then_say(R"({"type":"ok"})");
  EXPECT_THROW(ask_after(kSecond / 20, kWrite), UntrustedClient);
}

TEST_F(LineClientTest, ChatterBetweenTwoOpsIsAFault) {
  answer_and_then_say("still here");
  const Op next = ask_after(kSecond / 20, kWrite);
  EXPECT_EQ(next.type, OpType::info) << "its program is ended";
  EXPECT_EQ(next.error.name(), "said 'still here', though nothing was asked");
}

TEST_F(LineClientTest, ItIsStartedAnewAfterAnInfo) {
  connect(
      "n=0; while read q; do n=$((n+1)); [ $n = 1 ] && echo '{\"type\":\"ok\",\"value\":1}' || "
      "echo '{\"type\":\"info\",\"error\":\"lost\"}'; done");
  EXPECT_EQ(ask(kRead).value, Value(1));
  EXPECT_EQ(ask(kRead).type, OpType::info);
  EXPECT_EQ(ask(kRead).value, Value(1));
}

TEST_F(LineClientTest, AFloodOnStandardErrorHoldsNothingUp) {
  connect("yes >&2 & while read q; do echo '{\"type\":\"ok\"}'; done");
  for (int i = 0; i < 100; ++i) ASSERT_EQ(ask(kWrite).type, OpType::ok);
}

// A user whose clients all say nonsense needs no whole run to learn it.
TEST_F(LineClientTest, WhenNoneEverAnswersTheRunEnds) {
  options_.first_answer->most_faults = 3;
  options_.first_answer->patience = kSecond / 10;
  connect("read q; echo Connected");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(ask(kWrite).type, OpType::info);
  EXPECT_THROW(ask(kWrite), UntrustedClient);
}

// On a busy machine all nodes may have been killed before the first client had started.
TEST_F(LineClientTest, ALateStartIsNotCountedAsFaults) {
  options_.first_answer->most_faults = 3;
  options_.first_answer->patience = 2 * kSecond;
  connect("mkdir " + run_.path("first").string() + " && sleep 2; read q; exit 1");
  for (int i = 0; i < 3; ++i) EXPECT_NO_THROW(ask(kWrite));
}

TEST_F(LineClientTest, AfterAnAnswerFaultsAreThoseOfSingleOps) {
  options_.first_answer->most_faults = 3;
  options_.first_answer->patience = 0;
  connect("read q; echo '{\"type\":\"fail\"}'; read q; exit 1");
  for (int i = 0; i < 10; ++i) EXPECT_NO_THROW(ask(kWrite));
}

TEST_F(LineClientTest, ASlowMachineIsNoReasonToEndTheRun) {
  options_.begin = kSecond / 100;
  options_.first_answer->most_faults = 2;
  options_.first_answer->patience = 0;
  connect("sleep 99");
  for (int i = 0; i < 4; ++i) EXPECT_NO_THROW(ask(kWrite));
}

// The clock of a question runs once it is read.
TEST_F(LineClientTest, AProgramMayTakeItsTimeToStart) {
  options_.grace = kSecond / 2;
  options_.start = 0;
  connect(R"(sleep 2; while read q; do echo '{"type":"ok"}'; done)");
  EXPECT_EQ(ask(kWrite).type, OpType::ok);
  connect("sleep 1; read q; sleep 99");
  EXPECT_EQ(ask(kWrite).error.name(), "no answer within 0.6 s");
}

TEST_F(LineClientTest, AProgramThatNeverStartsEndsTheRun) {
  options_.begin = kSecond / 10;
  connect("sleep 99");
  EXPECT_EQ(ask(kWrite).error.name(), "did not read its standard input within 0.1 s");
  options_.first_answer->silence = kSecond / 2;
  EXPECT_THROW(
      {
        for (int i = 0; i < 10; ++i) ask(kWrite);
      },
      UntrustedClient);
}

TEST_F(LineClientTest, AnOpFailsIfThereIsNoSuchProgram) {
  connect_to({"no-such-client"});
  const Op done = ask(kWrite);
  EXPECT_EQ(done.type, OpType::fail);
  EXPECT_THAT(done.error.name(), HasSubstr("no-such-client"));
}

// The cluster is not to blame for the time that a client takes to start.
TEST_F(LineClientTest, TellsSinceWhenTheClusterWasAsked) {
  const std::string has_read = run_.path("has-read").string();
  const std::string may_answer = run_.path("may-answer").string();
  connect("sleep 0.5; while read q; do : >" + has_read + "; until [ -d " + may_answer +
          R"( ]; do sleep 0.01; done; echo '{"type":"ok"}'; done)");
  // The clock runs its calls in order, so the client sees the read before the answer is allowed.
  Clock& clock = run_.environment().clock();
  Time allowed = 0;
  const auto allow_answer = [&] {
    allowed = clock.now();
    std::filesystem::create_directory(may_answer);
  };
  const std::function<void()> look = [&] {
    clock.call_at(clock.now() + kSecond / 50,
                  std::filesystem::exists(has_read) ? allow_answer : look);
  };
  look();
  const Time begun = clock.now();
  const Time asked = ask(kWrite).time;
  EXPECT_GE(asked, begun + kSecond / 2);
  EXPECT_LE(asked, allowed) << "it is the time of the question, not of the answer";
  EXPECT_EQ(ask(kWrite).time, kWrite.time) << "at once";
}

TEST_F(LineClientTest, AClientThatNeverReadItsQuestionAskedNobody) {
  options_.begin = kSecond / 10;
  connect("sleep 99");
  EXPECT_EQ(ask(kWrite).time, kNever);
}

TEST_F(LineClientTest, ItEndsWithTheClient) {
  const auto file = run_.path("held");
  connect(local::holding(file) + "sleep 99 & while read q; do echo '{\"type\":\"ok\"}'; done");
  EXPECT_EQ(ask(kWrite).type, OpType::ok);
  client_.reset();
  EXPECT_TRUE(local::is_let_go(file));
}

TEST(LineClient, WorksAsAnybody) {
  if (::geteuid() != 0) GTEST_SKIP() << "that is who we are";
  EXPECT_EQ(local::run_as_anybody("LineClient*:MembersTest.*:StartingTest.*"), 0);
}

}  // namespace
}  // namespace faultline::folder

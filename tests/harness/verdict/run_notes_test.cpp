// Tests the notes beside the verdict of a run.
#include "harness/verdict/notes/run_notes.hpp"

#include <gmock/gmock.h>

#include "checkers/set.hpp"
#include "harness/verdict/notes/slow_start.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::run_notes_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

// The pairs say how often a client got each answer, one every 10 ms.
Duration slow_start_of(const std::vector<std::pair<int, Op>>& many) {
  History history;
  for (const auto& [count, completed] : many) {
    for (int i = 0; i < count; ++i) {
      Op op = completed;
      op.time = (static_cast<Time>(history.size()) / 2 + 1) * 10 * kMillisecond;
      history.push_back(invocation(op.f));
      history.back().process = op.process = 0;
      history.back().time = op.time;
      history.push_back(op);
    }
  }
  return slow_start(history);
}

TEST(SlowStart, IsWhenMostOperationsFailAtFirst) {
  const Op read = invocation(f::kRead);
  const Op ok = completion(read, OpType::ok);
  const Op refused = completion(read, OpType::fail, Symbol::of("refused"));
  const Op mismatch = completion(read, OpType::fail, kMismatch);
  EXPECT_EQ(slow_start_of({{200, refused}, {300, ok}}), 1'990 * kMillisecond);
  EXPECT_EQ(slow_start_of({{100, refused}, {1, ok}, {99, refused}, {300, ok}}),
            1'990 * kMillisecond);
  EXPECT_EQ(slow_start_of({{200, mismatch}, {300, ok}}), 0) << "that is an answer";
  EXPECT_EQ(slow_start_of({{1, ok}, {200, refused}, {300, ok}}), 0)
      << "it was up, and a fault came";
  EXPECT_EQ(slow_start_of({{10, refused}, {300, ok}}), 0);
  EXPECT_EQ(slow_start_of({{200, refused}, {3, ok}}), 1'990 * kMillisecond) << "at the end";
  EXPECT_EQ(slow_start_of({{200, refused}}), 0) << "it never was up";
}

class RunNotes : public StoredStory {
 protected:
  std::vector<std::string> notes() {
    const CheckedRun& checked = run();
    return notes_on(checked, decide(checked));
  }
};

TEST_F(RunNotes, KeysThatStaySilentAfterTheLastHealAreNamed) {
  History history = Story().does(0, "healed").history();
  const auto read = [&](int key, int second, OpType type) {
    const Op op{second * kSecond, 0, f::kRead, OpType::invoke, {}, key, {}};
    history.insert(history.end(), {op, completion(op, type)});
  };
  for (const int key : {1, 2}) read(key, 1, OpType::info);
  for (const int key : {1, 2, 3}) read(key, 99, OpType::info);
  read(2, 99, OpType::ok);
  const CheckedRun checked{run().plan, history};
  EXPECT_THAT(notes_on(checked, decide(checked)),
              testing::Contains(HasSubstr("key 1 had not answered")));
}

TEST_F(RunNotes, ASlowStartIsNotedUnlessTheTargetSaysWhenANodeIsUp) {
  story_.writes(0, 3 * kSecond, "refused").writes(3 * kSecond, 9 * kSecond);
  rules_.is_folder = true;
  EXPECT_THAT(notes(), ElementsAre(StartsWith("in the first 2.9 s most operations failed")));
  rules_.has_ready = true;
  EXPECT_THAT(notes(), IsEmpty());
}

TEST_F(RunNotes, LateClientsAreNotedIfTheRunWasHalfOver) {
  HistoryBuilder history;
  history.invoke(0, "read").at(2 * kSecond).info(0, "read");
  history.invoke(1, "read").at(15 * kSecond).ok(1, "read");
  const History ops = history;
  CheckedRun checked{plan_, ops};
  plan_.time_limit = 20 * kSecond;
  EXPECT_EQ(note_on_late_clients(checked), "") << "it has no folder";
  checked.rules.is_folder = true;
  EXPECT_THAT(note_on_late_clients(checked),
              StartsWith("for 15.0 s no operation succeeded or failed, in a "
                         "run of 20 s: "));
  plan_.time_limit = 60 * kSecond;
  EXPECT_EQ(note_on_late_clients(checked), "");
}

TEST_F(RunNotes, FaultsOfClientsAreCountedAndTheFirstIsQuoted) {
  const std::string death = "-- faultline, at 2.921 s: 7: 7 invoke read key 1 nil: exited\n";
  log("clients", "7: oh no\n");
  EXPECT_THAT(notes(), IsEmpty());
  log("clients", "7: oh no\n" + death);
  EXPECT_THAT(notes(), ElementsAre(StartsWith(
                           "a client died, hung or gave a malformed answer once, at 2.921 s: "
                           "7: 7 invoke read key 1 nil: exited; see ")));
  log("clients", death + death);
  EXPECT_THAT(notes(), ElementsAre(HasSubstr(" 2 times, the first at 2.921 s: ")));
}

TEST_F(RunNotes, MissedFaultsAreNotedIfASchedulePutThemThere) {
  story_.does(kSecond, "kill", "n1").does(2 * kSecond, "await-event", {}, "it did not happen");
  story_.does(3 * kSecond, "kill", "event", "no such node now").does(4 * kSecond, "finished");
  EXPECT_THAT(notes(), IsEmpty()) << "random faults may miss";
  has_schedule_ = true;
  EXPECT_THAT(notes(), ElementsAre("2 faults of the schedule did nothing, the first at 2.000 s: "
                                   "await-event: it did not happen"));
  story_ = Story().does(kSecond, "compare-nodes", {}, "n1 did not answer");
  EXPECT_THAT(notes(), testing::Not(testing::Contains(HasSubstr("did nothing"))));
  story_ = Story().does(kSecond, "kill", "n1", "unknown: no answer");
  EXPECT_THAT(notes(), IsEmpty());
}

TEST_F(RunNotes, AnUnknownLeaderIsNotedIfTheTargetSaysHowToAsk) {
  story_.does(9 * kSecond, "finished");
  EXPECT_THAT(notes(), IsEmpty());
  rules_.has_leader = true;
  EXPECT_THAT(notes(), ElementsAre(StartsWith("no leader was ever found")));
  story_.does(kSecond, "leader", "n1");
  EXPECT_THAT(notes(), IsEmpty());
  story_ = Story().does(kSecond, "finished");
  EXPECT_THAT(notes(), IsEmpty()) << "it was short";
}

TEST_F(RunNotes, ClientsThatNeverMetAtAKeyAreNoted) {
  HistoryBuilder history;
  const auto notes = [&](bool shares_data = true, bool has_schedule = false) {
    const History& ops = history;
    CheckedRun checked{plan_, ops, {}, has_schedule};
    checked.shares_data = shares_data;
    return notes_on(checked, decide(checked));
  };
  EXPECT_THAT(notes(), IsEmpty());
  history.key(0).invoke(0, "write", 1).key(1).done(1, "write", 1).key(0).ok(0, "write", 1);
  history.done(1, "read", 1);
  EXPECT_THAT(notes(), ElementsAre(StartsWith("no two operations on one key overlapped")));
  EXPECT_THAT(notes(false), IsEmpty());
  EXPECT_THAT(notes(true, true), IsEmpty());
  const HistoryBuilder before = history;
  history.invoke(0, "write", 2).done(1, "read", 1).ok(0, "write", 2);
  EXPECT_THAT(notes(), IsEmpty());
  history = before;
  history.invoke(kNemesis, "healed").info(kNemesis, "healed");
  history.invoke(0, "read").done(1, "read", 1).ok(0, "read", 1);
  plan_.threads_per_key = 1;
  EXPECT_THAT(notes(), ElementsAre(testing::EndsWith("raise --threads-per-key")));
}

TEST_F(RunNotes, FaultsThatChangedNoLeaderOrNeverCameAreNoted) {
  HistoryBuilder history;
  const auto does = [&history](const char* f, const char* node) {
    history.invoke(kNemesis, f, node).info(kNemesis, f, node);
  };
  const auto notes = [&](Verdict verdict = Verdict::valid) {
    const History& ops = history;
    RunVerdict decided;
    decided.report.verdict = verdict;
    return notes_on(CheckedRun{plan_, ops}, decided);
  };
  plan_.nemeses = {"kill", "pause"};
  does("leader", "n1");
  does("restart", "n2");
  EXPECT_THAT(notes(), ElementsAre(StartsWith("n1 was the only leader"),
                                   StartsWith("no fault of pause took effect")));
  EXPECT_THAT(notes(Verdict::invalid), IsEmpty());
  does("pause", "n1");
  const HistoryBuilder before = history;
  does("leader", "n2");
  EXPECT_THAT(notes(), IsEmpty());
  history = before;
  does("hand-over", "n2");
  does("leader", "n2");
  EXPECT_THAT(notes(), ElementsAre(StartsWith("n1 was the only leader")));
}

// One client adds 1, is told that 2 was not added, and reads the set.
class DoubtfulFailures : public RunNotes {
 protected:
  std::vector<std::string> notes(const char* error, const Value::List& read) {
    HistoryBuilder history;
    history.done(0, "add", 1).invoke(0, "add", 2).fail(0, "add", 2, Symbol::of(error));
    history.invoke(0, "read").ok(0, "read", read);
    const History ops = history;
    const CheckedRun checked{plan_, ops, {}, false, rules_, set_.get()};
    const RunVerdict verdict = decide(checked);
    EXPECT_EQ(verdict.report.verdict, Verdict::invalid);
    return notes_on(checked, verdict);
  }

  const std::unique_ptr<Checker> set_ = make_set();
};

TEST_F(DoubtfulFailures, AreNotedByErrorOrStatus) {
  EXPECT_THAT(notes("599 Timed out", {1, 2}), IsEmpty()) << "its clients are ours";
  rules_ = {.is_folder = true, .doubtful_statuses = {{"no-leader", "503"}}};
  EXPECT_THAT(
      notes("599 Timed out", {1, 2}),
      ElementsAre("a client reported fail for 1 operation that may have happened (599 Timed "
                  "out). It must report info for these, or it causes false alarms: this may be "
                  "one"));
  EXPECT_THAT(notes("no-leader", {1, 2}), ElementsAre(HasSubstr(" (status 503). ")));
  for (const char* error : {"mismatch", "refused", "599 Could not connect: Connection refused"}) {
    EXPECT_THAT(notes(error, {1, 2}), IsEmpty()) << error;
  }
}

TEST_F(DoubtfulFailures, CannotExplainThatAnAcknowledgedWriteIsMissing) {
  rules_.is_folder = true;
  EXPECT_THAT(notes("599 Timed out", {}), IsEmpty());
  EXPECT_THAT(notes("599 Timed out", {2}), IsEmpty());
}

}  // namespace
}  // namespace faultline::run_notes_test

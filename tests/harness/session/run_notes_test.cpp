// What a run notes beside its verdict.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

#include "harness/core/nemesis_op.hpp"
#include "harness/session/judgement/client_faults.hpp"
#include "harness/session/judgement/doubtful_failures.hpp"
#include "harness/session/judgement/missed_faults.hpp"
#include "harness/session/judgement/node_deaths.hpp"
#include "harness/session/judgement/slow_start.hpp"
#include "harness/session/judgement/standstill.hpp"
#include "harness/session/judgement/unknown_leader.hpp"
#include "tests/harness/session/story.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline {
namespace {

// What a client got each 10 ms.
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

History with_deaths(const std::vector<const char*>& nodes) {
  History history;
  Op read = invocation(f::kRead);
  read.process = 0;
  history.push_back(read);
  history.push_back(completion(read, OpType::ok));
  for (const char* node : nodes) {
    Op died = invocation(f::kDied, Value::List{node, "exited with status 7"});
    died.process = kNemesis;
    died.time = (static_cast<Time>(history.size()) + 1) * kSecond;
    history.push_back(died);
    history.push_back(completion(died, OpType::info));
  }
  return history;
}

TEST(NodeDeaths, ExplainWhyNothingSucceedsAnyMore) {
  const auto reason = [](const History& history, const char* checker) {
    Report report;
    report.verdict = Verdict::invalid;
    report.reason = "its own";
    report.parts.resize(1);
    report.parts[0].checker = checker;
    report.parts[0].verdict = Verdict::invalid;
    explain_by_deaths(history, 2, report);
    return report.reason;
  };
  History history = with_deaths({"n2", "n1"});
  EXPECT_EQ(reason(history, "recovery"),
            "no node is left: n2 exited with status 7 by itself at 3.0 s, and so did the others");
  EXPECT_EQ(reason(history, "linearizable"), "its own");
  EXPECT_EQ(reason(with_deaths({"n2", "n2"}), "recovery"), "its own");
  history.push_back(history[1]);
  history.back().time = 9 * kSecond;
  EXPECT_EQ(reason(history, "recovery"), "its own") << "they were started again";
}

TEST(LateClients, AreNotedIfTheRunWasHalfOver) {
  const ScratchDirectory root;
  const auto run = RunDirectory::create(root.path(), "store", std::chrono::system_clock::now());
  ASSERT_TRUE(run);
  const Op read = invocation(f::kRead);
  History history{read, completion(read, OpType::info), completion(read, OpType::ok)};
  for (Op& op : history) op.process = 0;
  history[1].time = 2 * kSecond;
  history[2].time = 15 * kSecond;
  EXPECT_EQ(note_on_late_clients(history, 20 * kSecond, *run), "") << "it has no folder";
  ASSERT_TRUE(run->write_text("target.json", "{}"));
  EXPECT_THAT(note_on_late_clients(history, 20 * kSecond, *run),
              testing::StartsWith("for 15.0 s no client said that an operation succeeded, or "
                                  "failed, in a run of 20 s: "));
  EXPECT_EQ(note_on_late_clients(history, 60 * kSecond, *run), "");
  history[0].time = 12 * kSecond;
  history.insert(history.begin(), Story().does(0, "leader", "n1").history().front());
  EXPECT_EQ(note_on_late_clients(history, 20 * kSecond, *run), "") << "nobody was asked before";
}

TEST(EarlySchedule, IsToldOfIfNothingWasTested) {
  const ScratchDirectory root;
  const auto run = RunDirectory::create(root.path(), "store", std::chrono::system_clock::now());
  ASSERT_TRUE(run);
  Op write = invocation(f::kWrite, 1);
  write.process = 0;
  write.time = 300 * kMillisecond;
  const auto reason = [&](Verdict verdict) {
    Report report{.checker = "all", .verdict = verdict, .reason = "no write succeeded"};
    report.parts.push_back({.checker = "stats", .verdict = verdict});
    explain_by_early_schedule({write, completion(write, OpType::fail)}, *run, report);
    return report.reason;
  };
  EXPECT_EQ(reason(Verdict::unknown), "no write succeeded") << "it has no schedule";
  ASSERT_TRUE(run->write_text("schedule.jsonl", ""));
  EXPECT_EQ(
      reason(Verdict::unknown),
      "no write succeeded; the schedule begins at 0.3 s: if the system does not serve by then, "
      "add a few seconds to all of its times");
  EXPECT_EQ(reason(Verdict::valid), "no write succeeded");
  write.time = 20 * kSecond;
  EXPECT_EQ(reason(Verdict::unknown), "no write succeeded");
}

// A read each 0.1 s for a minute, of which those from `from` to `to` fail.
History minute_without(Time from, Time to, const History& more = {}) {
  History history = more;
  for (Time now = 0; now < 60 * kSecond; now += 100 * kMillisecond) {
    Op read = invocation(f::kRead);
    read.process = 0;
    read.time = now;
    history.push_back(read);
    const bool fails = from <= now && now < to;
    history.push_back(fails ? completion(read, OpType::fail, Symbol::of("refused"))
                            : completion(read, OpType::ok));
  }
  std::ranges::stable_sort(history, {}, &Op::time);
  return history;
}

TEST(Service, MustGoOnWhileNoFaultExplainsThatItDoesNot) {
  const auto check = [](const History& history) {
    const Report report = check_service(history, 10 * kSecond);
    return fmt::format("{}: {}", to_string(report.verdict), report.reason);
  };
  EXPECT_EQ(
      check(minute_without(20 * kSecond, 40 * kSecond)),
      "invalid: 400 of 600 operations succeeded, and none for 20.1 s of 59.9 s, at most 20.1 s on "
      "end; no fault explains 20.1 s of that");
  EXPECT_EQ(check(minute_without(20 * kSecond, 22 * kSecond)), "valid: ") << "that is not much";
  EXPECT_EQ(check(minute_without(0, 10 * kSecond)), "valid: ") << "it had to start";
  EXPECT_EQ(check(minute_without(0, 60 * kSecond)), "valid: ") << "that is said elsewhere";
  Story killed;
  killed.does(20 * kSecond, "kill", "n1 n2").does(32 * kSecond, "start", "n1 n2");
  EXPECT_EQ(check(minute_without(20 * kSecond, 40 * kSecond, killed.history())), "valid: ");
  EXPECT_THAT(check(minute_without(20 * kSecond, 56 * kSecond, killed.history())),
              testing::HasSubstr("no fault explains 14.1 s of that"));
}

// Faults explain that a run had hardly any service, but such a run shows nothing either.
TEST(Service, IsUnknownIfHardlyAnythingWorked) {
  Story story;
  for (Time at = kSecond; at < 60 * kSecond; at += 5 * kSecond) {
    story.does(at, "kill", "n1").does(at + kSecond, "start", "n1");
  }
  const Report few =
      check_service(minute_without(2 * kSecond, 60 * kSecond, story.history()), 10 * kSecond);
  EXPECT_EQ(few.verdict, Verdict::unknown);
  EXPECT_EQ(few.reason,
            "20 of 600 operations succeeded, and none for 58.0 s of 59.9 s, at most 58.0 s on end: "
            "that is too little to say that the system works");
  const Report more =
      check_service(minute_without(8 * kSecond, 60 * kSecond, story.history()), 10 * kSecond);
  EXPECT_EQ(more.verdict, Verdict::valid) << "a majority may have been dead for so long";
}

TEST(Service, IsNotedIfTheMachineWasTooBusy) {
  Story story;
  story.does(20 * kSecond, "kill", "n1 n2");
  for (int second = 20; second < 60; ++second) {
    const Duration waited = 600 * kMillisecond;
    story.does((second + 1) * kSecond, kStarved.name().c_str(),
               StarvedMark{second * kSecond, (second + 1) * kSecond, waited}.value());
  }
  const History history = minute_without(20 * kSecond, 60 * kSecond, story.history());
  EXPECT_EQ(check_service(history, 10 * kSecond).verdict, Verdict::valid);
  EXPECT_EQ(
      note_on_busy_machine(history, 10 * kSecond),
      "200 of 600 operations succeeded, and none for 40.0 s of 59.9 s, at most 40.0 s on end; "
      "the machine was too busy: for 24.0 s of that time programs of this run waited for a "
      "processor");
}

TEST(ClientFaults, AreCountedAndTheFirstIsTold) {
  const ScratchDirectory root;
  const auto run = RunDirectory::create(root.path(), "store", std::chrono::system_clock::now());
  ASSERT_TRUE(run);
  EXPECT_EQ(note_on_client_faults(*run), "") << "it has no clients that are programs";
  const std::string death = "-- faultline, at 2.921 s: 7: 7 invoke read key 1 nil: exited\n";
  ASSERT_TRUE(run->write_text("clients.log", "7: oh no\n"));
  EXPECT_EQ(note_on_client_faults(*run), "");
  ASSERT_TRUE(run->write_text("clients.log", "7: oh no\n" + death));
  EXPECT_THAT(note_on_client_faults(*run),
              testing::StartsWith("a client died, hung or said what is no answer once, at 2.921 s: "
                                  "7: 7 invoke read key 1 nil: exited; see "));
  ASSERT_TRUE(run->write_text("clients.log", death + death));
  EXPECT_THAT(note_on_client_faults(*run), testing::HasSubstr(" 2 times, the first at 2.921 s: "));
}

TEST(MissedFaults, AreNotedIfASchedulePutThemThere) {
  const ScratchDirectory root;
  const auto run = RunDirectory::create(root.path(), "raft", std::chrono::system_clock::now());
  ASSERT_TRUE(run);
  Story story;
  story.does(kSecond, "kill", "n1").does(2 * kSecond, "await-event", {}, "it did not happen");
  story.does(3 * kSecond, "kill", "event", "no such node now").does(4 * kSecond, "finished");
  EXPECT_EQ(note_on_missed_faults(story.history(), *run), "") << "chance may miss";
  ASSERT_TRUE(run->write_text("schedule.jsonl", ""));
  EXPECT_EQ(note_on_missed_faults(story.history(), *run),
            "2 faults of the schedule did nothing, the first at 2.000 s: await-event: it did not "
            "happen");
  EXPECT_EQ(note_on_missed_faults(Story().does(kSecond, "kill", "n1").history(), *run), "");
}

TEST(UnknownLeader, IsNotedIfTheTargetSaysHowToAsk) {
  const ScratchDirectory root;
  const auto run = RunDirectory::create(root.path(), "store", std::chrono::system_clock::now());
  ASSERT_TRUE(run);
  History history{invocation(f::kRead)};
  history[0].process = 0;
  history[0].time = 9 * kSecond;
  EXPECT_EQ(note_on_unknown_leader(history, *run), "") << "it has no folder";
  ASSERT_TRUE(run->write_text("target.json", "{}"));
  EXPECT_EQ(note_on_unknown_leader(history, *run), "");
  ASSERT_TRUE(run->write_text("target.json", "{\"leader\": {\"run\": [\"who\"]}, // asks\n}"));
  EXPECT_THAT(note_on_unknown_leader(history, *run),
              testing::StartsWith("nobody was ever known to lead"));
  EXPECT_EQ(note_on_unknown_leader(Story().does(9 * kSecond, "leader", "n1").history(), *run), "");
  history[0].time = kSecond;
  EXPECT_EQ(note_on_unknown_leader(history, *run), "") << "it was short";
}

TEST(DoubtfulFailures, AreNotedByErrorOrStatus) {
  const ScratchDirectory root;
  const auto run = RunDirectory::create(root.path(), "store", std::chrono::system_clock::now());
  ASSERT_TRUE(run);
  const auto note = [&](Symbol f, const char* error) {
    const Op op = invocation(f, 3);
    History history{op, completion(op, OpType::fail, Symbol::of(error))};
    for (Op& each : history) each.process = 0;
    return note_on_doubtful_failures(history, *run);
  };
  EXPECT_EQ(note(f::kWrite, "599 Timed out"), "") << "it has no folder";
  ASSERT_TRUE(run->write_text("target.json", R"({"client": {"http": {"write": {
      "fail": {"409": "mismatch", "503": "no-leader"}}}}})"));
  EXPECT_EQ(note(f::kWrite, "599 Timed out"),
            "a client said fail of 1 operation that may have happened (599 Timed out). It must say "
            "info of such, or there are false alarms: this may be one");
  EXPECT_THAT(note(f::kWrite, "no-leader"), testing::HasSubstr(" (status 503). "));
  for (const char* error : {"mismatch", "refused", "599 Could not connect: Connection refused"}) {
    EXPECT_EQ(note(f::kWrite, error), "") << error;
  }
  EXPECT_EQ(note(f::kRead, "599 Timed out"), "") << "it changes nothing";
}

}  // namespace
}  // namespace faultline

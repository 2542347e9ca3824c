// Tests the runner with functions that stand in for the runs.
#include "harness/search/engine/runner.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <thread>

#include "harness/core/errors.hpp"
#include "harness/report/content/report_json.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::runner_test {
namespace {

namespace fs = std::filesystem;

TrialOutcome judged(Verdict verdict, const fs::path& directory = {}) {
  TrialOutcome outcome;
  outcome.judgement.report.verdict = verdict;
  outcome.directory = directory.string();
  if (!directory.empty()) fs::create_directories(directory);
  return outcome;
}

Runner::Propose up_to(std::size_t count) {
  return [count, next = std::size_t{0}]() mutable {
    return next < count ? std::optional(Trial{.id = next++}) : std::nullopt;
  };
}

void await_file(const fs::path& path) {
  while (!fs::exists(path)) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

TEST(Runner, AWorkerGivesTheSameOutcomeAsThisProcess) {
  Trial trial{.test = {{}, {}, true}, .wants_history = true};
  trial.test.plan.bugs = {"follower-read"};
  trial.test.plan.nemeses = {"partition", "point"};
  trial.test.plan.time_limit = 10 * kSecond;
  const TrialOutcome here = Runner({}).run_one(trial);
  const TrialOutcome there = Runner({.jobs = 1}).run_one(trial);
  ASSERT_EQ(here.verdict(), Verdict::invalid);
  EXPECT_EQ(there.history, here.history);
  EXPECT_EQ(to_json(there.report()), to_json(here.report()));
  EXPECT_EQ(there.report().findings, here.report().findings);
  EXPECT_EQ(there.points, here.points);
  EXPECT_EQ(there.ingredients, here.ingredients);
  EXPECT_EQ(there.tally.coverage(5), here.tally.coverage(5));
}

TEST(Runner, WhatARunThrowsIsItsTrouble) {
  Trial trial;
  trial.test.plan.workload = "there is none";
  const TrialOutcome outcome = Runner({.jobs = 1}).run_one(trial);
  EXPECT_EQ(outcome.verdict(), Verdict::unknown);
  EXPECT_THROW(outcome.rethrow(), UsageError);
}

TEST(Runner, AViolationSurvivesItsWorker) {
  const ScratchDirectory scratch;
  const auto run = [&](const Trial&, const TrialSetting& setting) {
    TrialOutcome first = judged(Verdict::invalid, scratch / "first");
    setting.so_far(first);
    first.unfinished = judged(Verdict::unknown, scratch / "second").directory;
    setting.so_far(first);
    (void)std::raise(SIGKILL);
    return first;
  };
  const TrialOutcome outcome = Runner({.jobs = 1, .run = run}).run_one({});
  EXPECT_EQ(outcome.verdict(), Verdict::invalid);
  EXPECT_TRUE(fs::exists(outcome.directory));
  EXPECT_FALSE(fs::exists(scratch / "second"));
}

TEST(Runner, AWorkerIsNotKilledWhileItStoresAViolation) {
  const ScratchDirectory scratch;
  WorkerPool pool(1);
  pool.start(0, [&]() -> std::string {
    const DeferredTermination deferred;
    WorkerPool::set_storing(true);
    fs::create_directory(scratch / "found");
    await_file(scratch / "late");
    WorkerPool::report("stored");
    WorkerPool::set_storing(false);
    await_file(scratch / "never");
    return "";
  });
  await_file(scratch / "found");
  pool.tell_to_end(std::chrono::seconds(0));
  std::optional<WorkerEnd> end = pool.wait(std::chrono::milliseconds(10));
  fs::create_directory(scratch / "late");
  while (!end) end = pool.wait(std::chrono::milliseconds(10));
  EXPECT_EQ(end->so_far, "stored");
  EXPECT_THAT(end->failure, testing::HasSubstr("signal 9"));
}

TEST(Runner, AWorkerThatDiesIsNoAllClear) {
  const auto run = [](const Trial&, const TrialSetting& setting) {
    setting.so_far(judged(Verdict::valid));
    (void)std::raise(SIGKILL);
    return TrialOutcome();
  };
  const TrialOutcome outcome = Runner({.jobs = 1, .run = run}).run_one({});
  EXPECT_EQ(outcome.verdict(), Verdict::unknown);
  EXPECT_THAT(outcome.report().reason, testing::HasSubstr("signal 9"));
}

TEST(Runner, InOrderTheRunsAfterTheLastOneLeaveNothing) {
  const ScratchDirectory scratch;
  const auto run = [&](const Trial& trial, const TrialSetting&) {
    if (trial.id == 0) await_file(scratch / "3");  // By then 1 and 2 have ended.
    return judged(Verdict::valid, scratch / std::to_string(trial.id));
  };
  std::vector<std::size_t> read;
  Runner({.jobs = 2, .run = run}).run_in_order(up_to(4), [&](const FinishedTrial& finished) {
    read.push_back(finished.trial.id);
    return finished.trial.id == 0;
  });
  EXPECT_THAT(read, testing::ElementsAre(0, 1));
  EXPECT_TRUE(fs::exists(scratch / "1"));
  EXPECT_FALSE(fs::exists(scratch / "2"));
}

TEST(Runner, NoTrialBeginsAfterTheEnd) {
  Runner runner({.jobs = 1, .end = std::chrono::steady_clock::now()});
  runner.run(up_to(5), [](const FinishedTrial&) { ADD_FAILURE(); });
  EXPECT_TRUE(runner.is_stopped());
  EXPECT_EQ(runner.cost().runs, 0U);
}

TEST(Runner, CountsTheTimeThatTheKernelMisses) {
  const auto run = [](const Trial&, const TrialSetting&) {
    TrialOutcome outcome;
    outcome.cpu_seconds = 100;
    outcome.tally.injected["kill"] = 7;
    return outcome;
  };
  Runner runner({.jobs = 2, .run = run});
  runner.run(up_to(3), [](const FinishedTrial&) {});
  EXPECT_EQ(runner.cost().faults, 21);
  EXPECT_NEAR(runner.cost().cpu_seconds, 300, 10);
}

}  // namespace
}  // namespace faultline::runner_test

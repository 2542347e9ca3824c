// The workloads of sets, counters, queues, ids and banks against a system in memory: a correct one
// is valid, and every fault is found and named.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "tests/workloads/memory_system.hpp"
#include "workloads/bank.hpp"
#include "workloads/counter.hpp"
#include "workloads/queue.hpp"
#include "workloads/set.hpp"
#include "workloads/unique_ids.hpp"

namespace faultline {
namespace {

constexpr IndependentKeys kKeys{.threads_per_key = 3, .ops_per_key = 120};

std::unique_ptr<Workload> collection_workload(const std::string& name) {
  if (name == "set") return make_set_workload(kKeys, {.linearizable = false});
  if (name == "set-full") return make_set_workload(kKeys, {});
  if (name == "counter") return make_counter_workload(kKeys);
  if (name == "queue") return make_queue_workload(kKeys, QueuePromise::exactly_once);
  if (name == "at-least-once") return make_queue_workload(kKeys, QueuePromise::at_least_once);
  if (name == "unique-ids") return make_unique_ids_workload();
  return make_bank_workload();
}

TEST(Collections, AreValidOnACorrectSystem) {
  for (const char* name :
       {"set", "set-full", "counter", "queue", "at-least-once", "unique-ids", "bank"}) {
    const auto workload = collection_workload(name);
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      const History history = run_in_memory(*workload, {}, seed);
      const Report report = workload->checker()->check(history);
      EXPECT_EQ(report.verdict, Verdict::valid)
          << name << ", seed " << seed << ": " << report.reason << "\n"
          << report.text;
    }
  }
}

TEST(Collections, EveryFaultIsFoundAndNamed) {
  struct Case {
    const char* workload;
    StoreFlaw fault;
    Symbol f;
    const char* reason;  // a part of it; null: it is allowed
  };
  const std::vector<Case> cases{
      {"set", StoreFlaw::forgets, f::kAdd, "in the end process"},
      {"set", StoreFlaw::stale, f::kRead, nullptr},
      {"set", StoreFlaw::repeats, f::kRead, "more than once in one set"},
      {"set", StoreFlaw::invents, f::kRead, "which nobody added"},
      {"set-full", StoreFlaw::forgets, f::kAdd, "nor did anybody later"},
      {"set-full", StoreFlaw::stale, f::kRead, "though somebody did later"},
      {"set-full", StoreFlaw::repeats, f::kRead, "more than once in one set"},
      {"set-full", StoreFlaw::invents, f::kRead, "which nobody added"},
      {"counter", StoreFlaw::forgets, f::kAdd, "key "},
      {"counter", StoreFlaw::stale, f::kRead, "key "},
      {"counter", StoreFlaw::invents, f::kRead, "was possible"},
      {"queue", StoreFlaw::forgets, f::kEnqueue, "never came out"},
      {"queue", StoreFlaw::repeats, f::kDequeue, "exactly once"},
      {"queue", StoreFlaw::invents, f::kDequeue, "which nobody enqueued"},
      {"at-least-once", StoreFlaw::repeats, f::kDequeue, nullptr},
      {"at-least-once", StoreFlaw::forgets, f::kEnqueue, "never came out"},
      {"unique-ids", StoreFlaw::repeats, f::kGenerate, "was given twice"},
      {"bank", StoreFlaw::forgets, f::kTransfer, "it is always 80"},
      {"bank", StoreFlaw::invents, f::kTransfer, "a balance of -"},
      {"bank", StoreFlaw::invents, f::kRead, "the balances of 9 accounts"},
      {"bank", StoreFlaw::stale, f::kRead, nullptr},
  };
  for (const Case& one : cases) {
    const auto workload = collection_workload(one.workload);
    const FaultyOp faulty{one.fault, one.f, 23};
    const Report report = workload->checker()->check(run_in_memory(*workload, faulty, 7));
    const std::string which =
        std::string(one.workload) + " " + one.f.name() + " " + std::to_string(int(one.fault));
    EXPECT_EQ(report.verdict, one.reason == nullptr ? Verdict::valid : Verdict::invalid)
        << which << ": " << report.reason;
    if (one.reason == nullptr) continue;
    EXPECT_THAT(report.reason, testing::HasSubstr(one.reason)) << which;
    EXPECT_THAT(report.text, testing::HasSubstr("line ")) << which;
  }
}

TEST(Collections, WithoutFinalOpsNothingIsSaidToBeLost) {
  for (const char* name : {"set", "queue"}) {
    const auto workload = collection_workload(name);
    History history = run_in_memory(*workload, {}, 3);
    const auto healed = std::ranges::find(history, f::kHealed, &Op::f);
    history.erase(healed, history.end());
    const Report report = workload->checker()->check(history);
    EXPECT_EQ(report.verdict, Verdict::unknown) << name;
    EXPECT_THAT(report.reason, testing::HasSubstr("healed")) << name;
  }
}

TEST(Collections, NoElementIsAddedToAKeyTwice) {
  for (const char* name : {"set", "queue"}) {
    std::set<std::pair<Value, Value>> added;
    for (const Op& op : run_in_memory(*collection_workload(name), {}, 5)) {
      if (op.type != OpType::invoke || (op.f != f::kAdd && op.f != f::kEnqueue)) continue;
      EXPECT_TRUE(added.insert({op.key, op.value}).second) << to_string(op);
    }
    EXPECT_GT(added.size(), 500U);
  }
}

// The recovery of a cluster is told from ops that succeed.
TEST(Collections, SomethingSucceedsInTheEnd) {
  for (const char* name : {"set", "set-full", "counter", "queue", "unique-ids", "bank"}) {
    const History history = run_in_memory(*collection_workload(name), {}, 4);
    const auto healed = std::ranges::find(history, f::kHealed, &Op::f);
    EXPECT_NE(
        std::find_if(healed, history.end(), [](const Op& op) { return op.type == OpType::ok; }),
        history.end())
        << name;
  }
}

}  // namespace
}  // namespace faultline

#include "harness/search/regression/regression.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "harness/search/shrink/shrink_candidates.hpp"

namespace faultline {
namespace {

// The first operations that succeeded, as they were invoked: few of each function, since what they
// leave behind may keep the failure from coming back.
std::vector<Op> successes(const History& history) {
  constexpr int kOfEach = 2;
  std::map<std::string, int> counts;  // by function
  std::vector<Op> ops;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history[i].is_nemesis() || history[i].type != OpType::invoke) continue;
    const Op* const done = completion_of(history, i);
    if (done == nullptr || done->type != OpType::ok) continue;
    if (++counts[history[i].f.name()] <= kOfEach) ops.push_back(history[i]);
  }
  return ops;
}

// Gives the keys of `ops` names that none of `taken` has.
void rename_keys(std::vector<Op>& ops, const std::vector<Value>& taken) {
  std::int64_t next = 0;
  for (const Value& key : taken) {
    if (key.is_integer()) next = std::max(next, key.integer() + 1);
  }
  std::map<Value, Value> names;
  for (Op& op : ops) {
    if (!op.key.is_integer()) continue;
    const auto [name, is_new] = names.emplace(op.key, Value(next));
    if (is_new) ++next;
    op.key = name->second;
  }
}

void delay(ScheduledPhase& phase, Duration by) {
  for (Op& op : phase.ops) op.time += by;
  phase.end += by;
}

}  // namespace

void forget_other_seeds(TestPlan& plan) {
  plan.start_seed.reset();
  plan.reseeds.clear();
  plan.lost_messages.clear();
  plan.branches.clear();
}

std::optional<ScheduledTest> with_healthy_beginning(const ScheduledTest& least,
                                                    const History& recorded) {
  std::vector<Op> ops = successes(recorded);
  if (ops.empty()) return std::nullopt;
  rename_keys(ops, keys_of(least));
  // The system may have needed some time until it could serve.
  constexpr Duration kHealthyTime = kSecond;
  constexpr Duration kLongestStart = 10 * kSecond;
  const Time begin = std::min(ops.front().time, kLongestStart);
  const auto count = static_cast<Duration>(ops.size());
  for (std::size_t i = 0; i < ops.size(); ++i) {
    ops[i].time = begin + static_cast<Duration>(i) * kHealthyTime / count;
    ops[i].process %= least.plan.concurrency;
  }
  ScheduledTest test = started_at_once(least);
  test.schedule.ending = Schedule::Ending::whole;
  forget_other_seeds(test.plan);
  delay(test.schedule.main, begin + kHealthyTime);
  if (test.schedule.last) delay(*test.schedule.last, begin + kHealthyTime);
  std::vector<Op>& all = test.schedule.main.ops;
  all.insert(all.begin(), ops.begin(), ops.end());
  return test;
}

ScheduledTest random_test(const TestPlan& plan, const History& recorded) {
  constexpr Duration kShortest = 5 * kSecond;
  constexpr int kFaults = 10;  // on average, so that hardly any run is without one
  Time violation = 0;
  for (const Op& op : recorded) {
    if (op.is_nemesis() && op.f == f::kHealed) break;
    violation = op.time;
  }
  ScheduledTest test{plan, {}};
  test.random = true;
  test.plan.swarm = false;
  test.plan.walk = 0;
  test.plan.requires_waits = false;
  forget_other_seeds(test.plan);
  const Duration length = std::max({kShortest, kFaults * plan.nemesis_interval, 2 * violation});
  test.plan.time_limit = std::min(plan.time_limit, (length + kSecond - 1) / kSecond * kSecond);
  return test;
}

}  // namespace faultline

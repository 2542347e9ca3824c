#include "harness/search/shrink/shrink_candidates.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/point.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {
namespace {

using Ops = std::vector<Op>;

// Calls visit(ops) for those of each phase.
template <class Test, class Visit>
void for_each_phase(Test& test, const Visit& visit) {
  visit(test.schedule.main.ops);
  if (test.schedule.last) visit(test.schedule.last->ops);
}

Time time_of_last(const Ops& ops) {
  return ops.empty() ? 0 : ops.back().time;
}

// With its ops at other times. A wait after the last one stays as long as it was.
ScheduledTest retimed(const ScheduledTest& test, Ops ops) {
  const Duration gain = time_of_last(test.schedule.main.ops) - time_of_last(ops);
  ScheduledTest result = with_ops(test, std::move(ops));
  ScheduledPhase& main = result.schedule.main;
  main.end = std::max(main.end - gain, time_of_last(main.ops));
  return result;
}

int thread_of(const ScheduledTest& test, const Op& op) {
  return op.process % test.plan.concurrency;
}

// The threads under new numbers, of which there are `count`.
ScheduledTest with_threads(const ScheduledTest& test, const std::map<int, int>& numbers,
                           int count) {
  ScheduledTest result = test;
  for_each_phase(result, [&](Ops& ops) {
    for (Op& op : ops) {
      if (!op.is_nemesis()) op.process = numbers.at(thread_of(test, op));
    }
  });
  result.plan.concurrency = std::max(1, count);
  result.plan.threads_per_key = 1;  // fits any number of threads, and says nothing here
  return result;
}

std::map<int, int> numbers_of(const std::vector<int>& threads) {
  std::map<int, int> numbers;
  for (const int thread : threads) numbers.emplace(thread, static_cast<int>(numbers.size()));
  return numbers;
}

ScheduledTest with_names(const ScheduledTest& test, const Renaming& renaming) {
  ScheduledTest result = test;
  for_each_phase(result, [&](Ops& ops) {
    Ops some;
    for (Op& op : ops) {
      auto other = op.is_nemesis() ? renamed(std::move(op), renaming) : std::move(op);
      if (other) some.push_back(std::move(*other));
    }
    ops = std::move(some);
  });
  return result;
}

}  // namespace

std::vector<Op> ops_of(const ScheduledTest& test) {
  Ops all;
  for_each_phase(test, [&all](const Ops& ops) { all.insert(all.end(), ops.begin(), ops.end()); });
  return all;
}

std::vector<Value> keys_of(const ScheduledTest& test) {
  std::set<Value> keys;
  for_each_phase(test, [&keys](const Ops& ops) {
    for (const Op& op : ops) {
      if (!op.is_nemesis()) keys.insert(op.key);
    }
  });
  return {keys.begin(), keys.end()};
}

std::vector<int> threads_of(const ScheduledTest& test) {
  std::vector<int> threads;
  for_each_phase(test, [&](const Ops& ops) {
    for (const Op& op : ops) {
      if (op.is_nemesis()) continue;
      const int thread = thread_of(test, op);
      if (std::ranges::find(threads, thread) == threads.end()) threads.push_back(thread);
    }
  });
  return threads;
}

ScheduledTest with_ops(const ScheduledTest& test, std::vector<Op> ops) {
  const Schedule& before = test.schedule;
  const bool waits =
      before.ending == Schedule::Ending::at_once && before.main.end > time_of_last(before.main.ops);
  const Time end = std::max(time_of_last(ops), waits ? before.main.end : 0);
  return {test.plan, {{std::move(ops), end}, before.last, before.ending}};
}

ScheduledTest keeping(const ScheduledTest& test, const std::function<bool(const Op&)>& keep) {
  ScheduledTest result = test;
  for_each_phase(result, [&](Ops& ops) { std::erase_if(ops, std::not_fn(keep)); });
  if (test.schedule.ending != Schedule::Ending::at_once) return result;
  return with_ops(test, std::move(result.schedule.main.ops));
}

ScheduledTest with_keys(const ScheduledTest& test, const std::map<Value, Value>& names) {
  ScheduledTest result = test;
  for_each_phase(result, [&](Ops& ops) {
    for (Op& op : ops) {
      if (!op.is_nemesis()) op.key = names.at(op.key);
    }
  });
  return result;
}

ScheduledTest numbered(const ScheduledTest& test) {
  const auto numbers = numbers_of(threads_of(test));
  return with_threads(test, numbers, static_cast<int>(numbers.size()));
}

ScheduledTest numbered_by_home(const ScheduledTest& test) {
  const int nodes = test.plan.nodes;
  std::map<NodeId, NodeId> names;
  std::set<NodeId> taken;
  const auto threads = threads_of(test);
  for (std::size_t i = 0; i < threads.size(); ++i) {
    const NodeId before = threads[i] % nodes;
    const NodeId now = static_cast<NodeId>(i) % nodes;
    if (!taken.contains(now) && names.emplace(before, now).second) taken.insert(now);
  }
  NodeId next = 0;
  for (NodeId node = 0; node < nodes; ++node) {
    if (names.contains(node)) continue;
    while (taken.contains(next)) ++next;
    names.emplace(node, next);
    taken.insert(next);
  }
  const auto renaming = [&](NodeId node) -> std::optional<NodeId> { return names.at(node); };
  return numbered(with_names(test, renaming));
}

ScheduledTest moved(const ScheduledTest& test, int from, int to) {
  ScheduledTest result = test;
  for_each_phase(result, [&](Ops& ops) {
    for (Op& op : ops) {
      if (!op.is_nemesis() && thread_of(test, op) == from) op.process = to;
    }
  });
  return result;
}

ScheduledTest merged(const ScheduledTest& test, int from, int to) {
  std::map<int, int> numbers;
  for (int thread = 0; thread < test.plan.concurrency; ++thread) {
    numbers[thread] = thread == from ? to : thread > from ? thread - 1 : thread;
  }
  return with_threads(test, numbers, test.plan.concurrency - 1);
}

std::vector<NodeId> nodes_by_use(const ScheduledTest& test) {
  std::map<NodeId, int> uses;
  for (const Op& op : ops_of(test)) {
    if (!op.is_nemesis()) continue;
    for (const NodeId node : nodes_named(op)) ++uses[node];
  }
  std::vector<NodeId> nodes(static_cast<std::size_t>(test.plan.nodes));
  std::iota(nodes.begin(), nodes.end(), 0);
  std::ranges::stable_sort(nodes, std::greater{}, [&uses](NodeId node) { return uses[node]; });
  return nodes;
}

ScheduledTest with_nodes(const ScheduledTest& test, const std::set<NodeId>& kept) {
  const auto renaming = [&kept](NodeId node) -> std::optional<NodeId> {
    const auto found = kept.find(node);
    if (found == kept.end()) return std::nullopt;
    return static_cast<NodeId>(std::distance(kept.begin(), found));
  };
  ScheduledTest result = with_names(test, renaming);
  result.plan.nodes = static_cast<int>(kept.size());
  return result;
}

std::optional<ScheduledTest> with_first_visit(const ScheduledTest& test, std::size_t position) {
  const Op& op = test.schedule.main.ops[position];
  if (Result<Hold> hold = op.f == kHoldThread ? Hold::parse(op.value) : Error{};
      hold && hold->visit > 1) {
    hold->visit = 1;
    ScheduledTest result = test;
    result.schedule.main.ops[position].value = hold->value();
    return result;
  }
  if (!op.is_nemesis() || op.f != kStrike) return std::nullopt;
  Result<Strike> strike = Strike::parse(op.value);
  if (!strike || strike->count == 1) return std::nullopt;
  strike->count = 1;
  ScheduledTest result = test;
  result.schedule.main.ops[position].value = strike->value();
  return result;
}

std::optional<ScheduledTest> with_patient_hold(const ScheduledTest& test, std::size_t position) {
  const Op& op = test.schedule.main.ops[position];
  Result<Hold> hold = op.is_nemesis() && op.f == kHoldThread ? Hold::parse(op.value) : Error{};
  if (!hold || hold->until - hold->from >= Hold::kPatience) return std::nullopt;
  hold->until = hold->from + Hold::kPatience;
  ScheduledTest result = test;
  result.schedule.main.ops[position].value = hold->value();
  return result;
}

Duration gap_before(const ScheduledTest& test, std::size_t position) {
  const Ops& ops = test.schedule.main.ops;
  return ops[position].time - (position == 0 ? 0 : ops[position - 1].time);
}

ScheduledTest with_gap(const ScheduledTest& test, std::size_t position, Duration gap) {
  const Duration gain = gap_before(test, position) - gap;
  Ops ops = test.schedule.main.ops;
  for (std::size_t i = position; i < ops.size(); ++i) ops[i].time -= gain;
  return retimed(test, std::move(ops));
}

ScheduledTest without_idle_time(const ScheduledTest& test, Time begin, Duration most) {
  Ops ops = test.schedule.main.ops;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    ops[i].time = i == 0 ? std::min(ops[i].time, begin)
                         : ops[i - 1].time + std::min(gap_before(test, i), most);
  }
  return retimed(test, std::move(ops));
}

ScheduledTest started_at_once(const ScheduledTest& test) {
  return test.schedule.main.ops.empty() ? test : with_gap(test, 0, 0);
}

bool are_multiples(const ScheduledTest& test, Duration unit) {
  return std::ranges::all_of(test.schedule.main.ops,
                             [unit](const Op& op) { return op.time % unit == 0; });
}

ScheduledTest rounded(const ScheduledTest& test, Duration unit) {
  Ops ops = test.schedule.main.ops;
  for (Op& op : ops) op.time -= op.time % unit;
  return retimed(test, std::move(ops));
}

Time first_difference(const ScheduledTest& a, const ScheduledTest& b) {
  TestPlan plan = a.plan;
  plan.reseeds = b.plan.reseeds;
  if (plan != b.plan) return 0;
  const ScheduledPhase& one = a.schedule.main;
  const ScheduledPhase& other = b.schedule.main;
  const auto [in_one, in_other] = std::ranges::mismatch(one.ops, other.ops);
  return std::min(in_one == one.ops.end() ? one.end : in_one->time,
                  in_other == other.ops.end() ? other.end : in_other->time);
}

ScheduledTest reseeded(const ScheduledTest& test, Reseed reseed) {
  ScheduledTest result = test;
  std::erase_if(result.plan.reseeds, [&](const Reseed& one) { return one.time >= reseed.time; });
  result.plan.reseeds.push_back(reseed);
  return result;
}

void name_settings_of_bugs(TestPlan& plan) {
  const auto target = find_target(plan.target);
  if (!target || target->settings_of_bugs == nullptr) return;
  std::vector<std::string> implied;
  for (std::string& setting : target->settings_of_bugs(plan.bugs)) {
    const bool is_named = std::ranges::count(plan.settings, setting) > 0 ||
                          std::ranges::count(implied, setting) > 0;  // --set would refuse it twice
    if (!is_named) implied.push_back(std::move(setting));
  }
  plan.settings.insert(plan.settings.begin(), implied.begin(), implied.end());
}

}  // namespace faultline

#include "harness/search/shrink/shrink.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"
#include "harness/search/shrink/shrink_list.hpp"

namespace faultline {
namespace {

using Ops = std::vector<Op>;

class Shrinker {
 public:
  Shrinker(ScheduledTest test, const ShrinkHooks& hooks, std::vector<Schedule> hints)
      : best_(std::move(test)), hints_(std::move(hints)), hooks_(hooks) {}

  Shrunk run() {
    follow_hints();
    // The hints of a test that ends at once end where it fails.
    if (hints_.empty() || best_.schedule.ending != Schedule::Ending::at_once) cut_end();
    cut_idle_time();
    cut_beginning();
    // What fails at the first try costs the least: other seeds are for what is left then.
    repeat(Effort::own_seed);
    bool changed = false;
    // Another number of nodes or processes needs another start of the cluster. If tries are
    // expensive, that is tried only after ops have gone, and not in every round.
    for (std::size_t before = SIZE_MAX; ops_of(best_).size() < before;) {
      before = is_expensive() ? ops_of(best_).size() : 0;
      effort_ = Effort::own_seed;
      if (is_expensive()) simplify();
      changed = repeat(Effort::seeds);
    }
    return {std::move(best_), !changed && !hooks_.should_stop()};
  }

 private:
  // Until nothing can be left out any more: false.
  bool repeat(Effort effort) {
    effort_ = effort;
    constexpr int kMostRounds = 50;  // far more than were ever needed
    bool changed = true;
    for (int round = 0; changed && round < kMostRounds && !hooks_.should_stop(); ++round) {
      changed_ = false;
      drop_final_phase();
      drop_keys();
      drop_faults();
      strike_sooner();
      follow_hints();
      cut_idle_time();
      drop_ops();
      cut_idle_time();
      if (!is_expensive()) simplify();
      changed = changed_;
    }
    return changed;
  }

  void simplify() {
    if (is_expensive()) move_to_other_processes();
    merge_processes();
    drop_nodes();
    close_gaps();
    round_times();
    rename_keys();
  }

  bool is_expensive() const { return hooks_.begin.has_value(); }

  // What is far smaller is worth more tries: it costs less, and saves most of what would follow.
  // If tries are expensive, the hints take that part.
  bool accept(const char* what, ScheduledTest candidate) {
    const bool is_small = !is_expensive() && 2 * ops_of(candidate).size() <= ops_of(best_).size();
    return accept(what, std::move(candidate), is_small ? Effort::seeds : effort_);
  }
  bool accept(const char* what, ScheduledTest candidate, Effort effort) {
    if (hooks_.should_stop()) return false;
    hooks_.progress(what, best_);
    std::optional<Failing> failing = hooks_.fails(candidate, effort);
    if (!failing) return false;
    best_ = std::move(candidate);
    best_.plan = std::move(failing->plan);
    hints_ = std::move(failing->hints);
    changed_ = true;
    return true;
  }

  // Each hint that fails has hints of its own.
  void follow_hints() {
    const auto size = [](const Schedule& one) {
      return std::pair(one.main.ops.size(), one.main.end);
    };
    for (std::size_t i = 0; i < hints_.size() && !best_.schedule.last;) {
      const bool is_smaller = size(hints_[i]) < size(best_.schedule);
      const bool is_half = 2 * hints_[i].main.ops.size() <= best_.schedule.main.ops.size();
      const bool has_failed =
          is_smaller && accept("keep what the verdict names", {best_.plan, hints_[i]},
                               is_half ? Effort::seeds : Effort::own_seed);
      i = has_failed ? 0 : i + 1;
    }
  }

  // All long gaps at once. The failure may need a timeout to expire, so longer ones are tried, too.
  void cut_idle_time() {
    if (!hooks_.begin || best_.schedule.last) return;
    for (const Duration most : {50 * kMillisecond, 2 * kSecond}) {
      ScheduledTest shorter = without_idle_time(best_, *hooks_.begin, most);
      const Duration gain = best_.schedule.main.end - shorter.schedule.main.end;
      if (gain < 200 * kMillisecond) return;
      if (accept("cut idle time", std::move(shorter), Effort::seeds)) return;
    }
  }

  // Up to the violation the run stays the same: it fails with that many of its ops, or it does not.
  // Mostly it ends with the violation: steps begin small.
  void cut_end() {
    if (best_.schedule.last) return;
    const Ops all = best_.schedule.main.ops;
    const auto fails = [&](std::size_t count) {
      Ops some(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(count));
      return accept("cut its end", with_ops(best_, std::move(some)), Effort::own_seed);
    };
    std::size_t enough = all.size();
    std::size_t step = 1;
    while (step < enough && fails(enough - step)) {
      enough -= step;
      step *= 2;
    }
    std::size_t too_few = enough - std::min(step, enough);
    while (too_few + 1 < enough && !hooks_.should_stop()) {
      const std::size_t middle = too_few + (enough - too_few) / 2;
      (fails(middle) ? enough : too_few) = middle;
    }
  }

  // Most of a long run only leads to its end. The shortest end first: it is the cheapest to try.
  void cut_beginning() {
    constexpr std::size_t kFew = 50;  // the same is found at once by leaving out single ones
    const Ops all = best_.schedule.main.ops;
    if (all.size() < kFew || best_.schedule.last) return;
    const Duration length = all.back().time - all.front().time;
    for (const int part : {64, 32, 16, 8, 4, 2}) {
      const Time begin = all.back().time - length / part;
      const auto first = std::ranges::lower_bound(all, begin, {}, &Op::time);
      Ops some(first, all.end());
      if (some.size() == all.size()) return;
      const ScheduledTest end = with_ops(best_, std::move(some));
      if (accept("cut its beginning", without_idle_time(end, hooks_.begin.value_or(0), kNever))) {
        return;
      }
    }
  }

  void drop_final_phase() {
    if (!best_.schedule.last) return;
    ScheduledTest candidate = best_;
    candidate.schedule.last.reset();
    if (accept("drop the final phase", std::move(candidate))) return;
    const ScheduledTest all = best_;
    const auto fails = [&](const Positions& kept) {
      ScheduledTest some = all;
      Ops& ops = some.schedule.last->ops;
      ops.clear();
      for (const std::size_t i : kept) ops.push_back(all.schedule.last->ops[i]);
      some.schedule.last->end = ops.empty() ? 0 : ops.back().time;
      return accept("drop ops of the final phase", std::move(some));
    };
    if (!all.schedule.last->ops.empty()) {
      ddmin(all.schedule.last->ops.size(), fails, hooks_.should_stop);
    }
  }

  void drop_keys() {
    const std::vector<Value> keys = keys_of(best_);
    if (keys.size() < 2) return;
    const ScheduledTest all = best_;
    const auto fails = [&](const Positions& kept) {
      std::set<Value> some;
      for (const std::size_t i : kept) some.insert(keys[i]);
      return accept("drop keys", keeping(all, [&some](const Op& op) {
                      return op.is_nemesis() || some.contains(op.key);
                    }));
    };
    ddmin(keys.size(), fails, hooks_.should_stop);
  }

  // Those of the main phase that `is_one` picks.
  template <class IsOne>
  void drop(const char* what, const IsOne& is_one) {
    const ScheduledTest all = best_;
    Positions ones;
    for (std::size_t i = 0; i < all.schedule.main.ops.size(); ++i) {
      if (is_one(all.schedule.main.ops[i])) ones.push_back(i);
    }
    const auto fails = [&](const Positions& kept) {
      std::vector<bool> keep(all.schedule.main.ops.size(), true);
      for (const std::size_t i : ones) keep[i] = false;
      for (const std::size_t i : kept) keep[ones[i]] = true;
      Ops some;
      for (std::size_t i = 0; i < keep.size(); ++i) {
        if (keep[i]) some.push_back(all.schedule.main.ops[i]);
      }
      return accept(what, with_ops(all, std::move(some)));
    };
    ddmin(ones.size(), fails, hooks_.should_stop);
  }
  void drop_faults() {
    drop("drop faults", [](const Op& op) { return op.is_nemesis(); });
  }
  void drop_ops() {
    constexpr std::size_t kFew = 8;  // Halves of these hardly ever fail.
    if (!is_expensive() || extent_of(best_).ops > kFew) {
      return drop("drop ops", [](const Op& op) { return !op.is_nemesis(); });
    }
    for (std::size_t i = 0; i < best_.schedule.main.ops.size();) {
      Ops rest = best_.schedule.main.ops;
      const bool is_of_client = !rest[i].is_nemesis();
      rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
      if (!is_of_client || !accept("drop ops", with_ops(best_, std::move(rest)))) ++i;
    }
  }

  // A strike that waits for the 40th write needs 39 writes before it, which could not be dropped.
  void strike_sooner() {
    for (std::size_t i = 0; i < best_.schedule.main.ops.size(); ++i) {
      if (auto sooner = with_first_visit(best_, i)) accept("strike sooner", std::move(*sooner));
      if (auto patient = with_patient_hold(best_, i))
        accept("wait longer for a thread", std::move(*patient));
    }
  }

  // The plan stays the same, so these tries need no other start of the cluster.
  void move_to_other_processes() {
    const std::vector<int> threads = threads_of(best_);
    for (std::size_t from = threads.size(); from-- > 1;) {
      for (std::size_t to = 0; to < from; ++to) {
        if (accept("fewer processes", moved(best_, threads[from], threads[to]))) break;
      }
    }
  }

  void merge_processes() {
    const char* const kWhat = "fewer processes";
    const auto unused = [this] {
      const std::size_t used = std::max<std::size_t>(1, threads_of(best_).size());
      return used < static_cast<std::size_t>(best_.plan.concurrency);
    };
    if (unused() && !accept(kWhat, numbered_by_home(best_))) accept(kWhat, numbered(best_));
    if (is_expensive()) return;
    for (int from = best_.plan.concurrency; from-- > 1 && !hooks_.should_stop();) {
      for (int to = 0; to < from; ++to) {
        if (from < best_.plan.concurrency && accept(kWhat, merged(best_, from, to))) break;
      }
    }
  }

  // First to as few as can be at once, without those that faults name least; then one by one.
  void drop_nodes() {
    const char* const kWhat = "fewer nodes";
    const std::vector<NodeId> by_use = nodes_by_use(best_);
    for (std::size_t size = 1; size < by_use.size(); ++size) {
      const std::set<NodeId> kept(by_use.begin(),
                                  by_use.begin() + static_cast<std::ptrdiff_t>(size));
      ScheduledTest fewer = with_nodes(best_, kept);
      // Once an expensive cluster has started, other seeds cost little more.
      if (is_expensive() ? accept(kWhat, std::move(fewer), Effort::seeds)
                         : accept(kWhat, std::move(fewer))) {
        return;
      }
    }
    for (NodeId victim = best_.plan.nodes; victim-- > 0;) {
      if (best_.plan.nodes < 2 || victim >= best_.plan.nodes) continue;
      std::set<NodeId> kept;
      for (NodeId node = 0; node < best_.plan.nodes; ++node) {
        if (node != victim) kept.insert(node);
      }
      accept(kWhat, with_nodes(best_, kept));
    }
  }

  // Everything behind a gap comes earlier. This and what follows make a test no smaller, so they
  // are not worth other seeds.
  void close_gaps() {
    constexpr Duration kLeastGain = 10 * kMillisecond;
    if (best_.schedule.last) return;
    for (std::size_t i = 0; i < best_.schedule.main.ops.size() && !hooks_.should_stop(); ++i) {
      for (const int part : {0, 1, 2}) {
        const Duration gap = gap_before(best_, i);
        const Duration target = gap * part / 4 / kLeastGain * kLeastGain;
        if (gap - target < kLeastGain) break;
        if (accept("close gaps", with_gap(best_, i, target), Effort::own_seed)) break;
      }
    }
  }

  // For those who read it.
  void round_times() {
    if (best_.schedule.last) return;
    for (const Duration unit : {100 * kMillisecond, 10 * kMillisecond, kMillisecond}) {
      if (are_multiples(best_, unit)) return;
      if (accept("round times", rounded(best_, unit), Effort::own_seed)) return;
    }
  }

  void rename_keys() {
    const std::vector<Value> keys = keys_of(best_);
    std::map<Value, Value> names;
    bool changes = false;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (!keys[i].is_integer()) return;
      const Value name(static_cast<std::int64_t>(i));
      changes = changes || name != keys[i];
      names.emplace(keys[i], name);
    }
    if (changes) accept("rename keys", with_keys(best_, names), Effort::own_seed);
  }

  ScheduledTest best_;
  std::vector<Schedule> hints_;  // of `best_`
  const ShrinkHooks& hooks_;
  Effort effort_ = Effort::own_seed;
  bool changed_ = false;
};

}  // namespace

Shrunk shrink(ScheduledTest test, const ShrinkHooks& hooks, std::vector<Schedule> hints) {
  return Shrinker(std::move(test), hooks, std::move(hints)).run();
}

Extent extent_of(const ScheduledTest& test) {
  Extent extent;
  const Ops ops = ops_of(test);
  for (const Op& op : ops) {
    if (!op.is_nemesis()) ++extent.ops;
    if (op.is_nemesis() && is_fault_or_cure(op.f)) ++extent.faults;  // A wait is neither.
  }
  extent.processes = threads_of(test).size();
  extent.keys = keys_of(test).size();
  extent.nodes = test.plan.nodes;
  extent.time = ops.empty() ? 0 : ops.back().time - ops.front().time;
  return extent;
}

}  // namespace faultline

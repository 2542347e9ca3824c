// This is the guide for a counter. An observer is a read, or an addition that returned the total.
// Before an observer come all pending additions that end before it begins, and perhaps those that
// begin before it ends. That bounds the total which it can still find, whatever their signs are.
#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "checkers/guided/counter_plan.hpp"
#include "checkers/guided/guide.hpp"
#include "checkers/guided/guides.hpp"
#include "checkers/guided/visibility.hpp"
#include "harness/core/returned.hpp"

namespace faultline::guided {
namespace {

// Negative and positive amounts are summed apart.
struct Sums {
  std::int64_t down = 0;
  std::int64_t up = 0;

  static Sums of(std::int64_t amount) { return amount < 0 ? Sums{amount, 0} : Sums{0, amount}; }
  Sums operator+(Sums other) const { return {down + other.down, up + other.up}; }
  Sums operator-(Sums other) const { return {down - other.down, up - other.up}; }
};

class SumsByTime {
 public:
  void add(std::uint32_t time, Sums sums) {  // The times must not fall.
    times_.push_back(time);
    sums_.push_back(sums_.back() + sums);
  }
  Sums before(std::uint32_t time) const {
    return sums_[static_cast<std::size_t>(std::ranges::lower_bound(times_, time) - times_.begin())];
  }

 private:
  std::vector<std::uint32_t> times_;
  std::vector<Sums> sums_ = {Sums()};
};

struct Addition {
  std::int64_t amount = 0;
  std::optional<std::int64_t> found;  // An observer found this total before it added.
  Sums others;                        // See kAfterOthers.
  Sums reach() const { return Sums::of(amount) + others; }
};

// Returns nullopt if the numbers are so large that a sum could wrap around.
std::optional<std::vector<Addition>> additions_of(const Value& initial, const TimedCalls& ops) {
  constexpr std::int64_t kMax = std::int64_t{1} << 60;
  const auto is_small = [](const Value& number) {
    return number.is_integer() && number.integer() > -kMax && number.integer() < kMax;
  };
  if (!is_small(initial)) return std::nullopt;
  std::vector<Addition> additions;
  Sums all;
  for (const TimedCall& op : ops) {
    const Call& call = *op.call;
    Addition& addition = additions.emplace_back();
    if (call.f == kAfterOthers) {
      const Value::List& parts = call.argument.list();
      addition = {parts[2].integer(), {}, {parts[0].integer(), parts[1].integer()}};
    } else if (call.f != f::kRead) {
      if (!is_small(call.argument)) return std::nullopt;
      addition.amount = call.argument.integer();
    }
    all = all + addition.reach();
    if (all.up - all.down >= kMax) return std::nullopt;
    if (call.result.is_nothing()) continue;
    const Value* before = returned::in(call.result, returned::kBefore);
    const Value* after = returned::in(call.result, returned::kAfter);
    const Value& total = before != nullptr ? *before : after != nullptr ? *after : call.result;
    if (!is_small(total)) return std::nullopt;
    addition.found = total.integer() - (after != nullptr ? addition.amount : 0);
  }
  return additions;
}

class CounterGuide final : public Guide {
 public:
  CounterGuide(const ObjectHistory& object, std::vector<Addition> additions)
      : Guide(object),
        additions_(std::move(additions)),
        crashed_before_end_(size()),
        certain_(size()),
        totals_{object.initial.integer()} {
    SumsByTime crashed;
    std::vector<OpLists::Entry> observers;
    for (std::uint32_t op = 0; op < size(); ++op) {
      const Sums reach = additions_[op].reach();
      only_grows_ = only_grows_ && reach.down == 0;
      tasks[op].useless = !tasks[op].required() && reach.up == reach.down;
      if (!tasks[op].required()) crashed.add(tasks[op].begin, reach);
      if (additions_[op].found && !tasks[op].useless) observers.push_back({0, tasks[op].begin, op});
    }
    for (const auto& entry : observers) {
      crashed_before_end_[entry.op] = crashed.before(tasks[entry.op].end);
    }
    observers_ = {1, size(), std::move(observers)};
    find_unreachable();
    if (only_grows_) find_fall();
  }

  // It goes through the next events, in their order.
  std::optional<Fingerprint> look(const Pending& pending) override {
    const auto* begins = pending.by_begin.first();
    const auto* ends = pending.by_end.first();
    Sums certain;
    Sums possible;
    for (int left = 8; left > 0 && ends->op != kNone; --left, ends = pending.by_end.next(ends)) {
      for (; begins->time < ends->time; begins = pending.by_begin.next(begins)) {
        if (begins->time < pending.due()) left += 3;  // It looks farther if many are open.
        certain_[begins->op] = certain;
        possible = possible + additions_[begins->op].reach();
      }
      const Addition& ending = additions_[ends->op];
      certain = certain + Sums::of(ending.amount);
      if (!ending.found) continue;
      const Sums may = possible + crashed_before_end_[ends->op] - crashed_used_;
      const Sums must = certain_[ends->op];
      const std::int64_t gap = *ending.found - totals_.back();
      if (gap >= must.up + may.down && gap <= must.down + may.up) continue;
      blame(ends->op, pending);
      return std::nullopt;
    }
    return Fingerprint().toggle(static_cast<std::uint64_t>(totals_.back()));
  }

  Move judge(std::uint32_t op, const Pending& pending) override {
    const Addition& addition = additions_[op];
    const Task& task = tasks[op];
    if (addition.found) {
      const std::int64_t gap = *addition.found - totals_.back();
      if (gap < addition.others.down || gap > addition.others.up) return Move::refused();
      // A read changes nothing at a later place either, unless the others can bring the total back.
      const bool is_pure = only_grows_ || addition.others.up == addition.others.down;
      if (gap == 0 && addition.amount == 0 && is_pure) return Move::forced();
      return Move::at(task.end);
    }
    const auto planned = plan_.find(totals_.back());
    if (planned != plan_.end() && planned->second == addition.amount) return Move::at(0);
    // Additions commute. So one may overtake all that are no observers, or wait behind them.
    const std::uint32_t observed = observers_.first()->time;
    if (!task.required()) {
      if (observed > pending.due()) return Move::refused();
      return Move::as_last_resort((std::uint64_t{1} << 60) - magnitude(addition.amount));
    }
    if (addition.amount == 0 || (observed > task.end && planned == plan_.end()))
      return Move::forced();
    return Move::at(task.end);
  }

  bool reconsider() override {
    std::vector<TimedNumber> additions;
    std::vector<TimedNumber> reads;
    for (std::uint32_t op = 0; op < size(); ++op) {
      const Addition& addition = additions_[op];
      const Task& task = tasks[op];
      if (!only_grows_ || (addition.found && addition.reach().up > 0)) return false;
      if (addition.amount > 0) additions.push_back({task.begin, task.end, addition.amount});
      if (addition.found && task.required())
        reads.push_back({task.begin, task.end, *addition.found});
    }
    plan_ = plan_additions(totals_.front(), additions, std::move(reads));
    return !plan_.empty();
  }

  void take(std::uint32_t op) override {
    totals_.push_back(additions_[op].found.value_or(totals_.back()) + additions_[op].amount);
    if (!tasks[op].required()) crashed_used_ = crashed_used_ + additions_[op].reach();
    observers_.remove(op);
  }

  void undo(std::uint32_t op) override {
    totals_.pop_back();
    if (!tasks[op].required()) crashed_used_ = crashed_used_ - additions_[op].reach();
    observers_.restore(op);
  }

 private:
  // Looks for an observer whose total is beyond all additions that began before its end.
  void find_unreachable() {
    SumsByTime all;
    for (std::uint32_t op = 0; op < size(); ++op) all.add(tasks[op].begin, additions_[op].reach());
    for (std::uint32_t op = 0; op < size() && conflict.empty(); ++op) {
      if (!additions_[op].found || !tasks[op].required()) continue;
      const Sums may = all.before(tasks[op].end);
      const std::int64_t gap = *additions_[op].found - totals_.front();
      if (gap < may.down || gap > may.up) conflict = {op};
    }
  }

  // Looks for an observer that found less than one which had ended before it began.
  void find_fall() {
    std::set<std::pair<std::uint32_t, std::uint32_t>> running;  // They are sorted by their ends.
    std::uint32_t highest = kNone;
    const auto found = [&](std::uint32_t op) { return *additions_[op].found; };
    for (std::uint32_t op = 0; op < size() && conflict.empty(); ++op) {
      if (!additions_[op].found || !tasks[op].required()) continue;
      running.emplace(tasks[op].end, op);
      for (; running.begin()->first < tasks[op].begin; running.erase(running.begin())) {
        const std::uint32_t ended = running.begin()->second;
        if (highest == kNone || found(ended) >= found(highest)) highest = ended;
      }
      if (highest != kNone && found(op) < found(highest)) conflict = {op, highest};
    }
  }

  static std::uint64_t magnitude(std::int64_t number) {
    return static_cast<std::uint64_t>(std::abs(number));
  }

  const std::vector<Addition> additions_;
  bool only_grows_ = true;
  CounterPlan plan_;
  OpLists observers_;
  std::vector<Sums> crashed_before_end_;
  Sums crashed_used_;
  std::vector<Sums> certain_;  // `look` notes here what precedes each operation.
  std::vector<std::int64_t> totals_;
};

}  // namespace

std::unique_ptr<Guide> guide_counter(const ObjectHistory& object, const Model&) {
  auto additions = additions_of(object.initial, timed_calls_of(object));
  if (!additions) return nullptr;
  return std::make_unique<CounterGuide>(object, std::move(*additions));
}

// Each observer that is kept sets the total right again. So it has to allow for those additions
// that are left out and come between the previous observer and itself. They were invoked before it
// returned. And they had not returned when an observer was invoked that precedes it in real time.
Loosened loosen_counter(const Value& initial, const TimedCalls& ops) {
  const auto additions = additions_of(initial, ops);
  if (!additions) return std::nullopt;
  Predecessors observers;
  SumsByTime invoked;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> returns;
  for (std::uint32_t op = 0; op < ops.size(); ++op) {
    if (!ops[op].kept) {
      invoked.add(ops[op].invoked, (*additions)[op].reach());
      returns.emplace_back(ops[op].returned, op);
    } else if ((*additions)[op].found) {
      observers.add({op, ops[op].invoked, ops[op].returned});
    }
  }
  std::ranges::sort(returns);
  SumsByTime returned;
  for (const auto& [time, op] : returns) returned.add(time, (*additions)[op].reach());
  std::vector<Call> calls;
  for (std::uint32_t op = 0; op < ops.size(); ++op) {
    if (!ops[op].kept) continue;
    const Addition& addition = (*additions)[op];
    const Sums others = addition.others + invoked.before(ops[op].returned) -
                        returned.before(observers.last_before(ops[op].invoked).invoked);
    calls.push_back(*ops[op].call);
    if (!addition.found || others.up == others.down) continue;
    calls.back() = {kAfterOthers, Value::List{others.down, others.up, addition.amount},
                    *addition.found};
  }
  return calls;
}

}  // namespace faultline::guided

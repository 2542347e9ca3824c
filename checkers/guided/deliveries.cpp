// This is the guide for an at-least-once queue to which each item is added once.
//
// Then it never harms that an item has come out, or that a crashed dequeue may have taken one. So a
// dequeue comes as soon as it is legal. An enqueue can only harm a drain, so it comes at once if no
// drain can precede it.
#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <set>
#include <tuple>
#include <utility>

#include "checkers/drains.hpp"
#include "checkers/guided/guide.hpp"
#include "checkers/guided/guides.hpp"
#include "checkers/models/collection.hpp"

namespace faultline::guided {
namespace {

bool is_drain(const Call& call) {
  return call.f == kDrain;
}

Value::List items_handed_out(const Call& call) {
  if (call.result.is_nothing()) return {};
  return is_drain(call) ? call.result.items() : Value::List{call.result};
}

// The number of its enqueue stands for each item.
using Enqueues = boost::unordered_flat_map<Value, std::uint32_t>;

class DeliveryGuide final : public Guide {
 public:
  DeliveryGuide(const ObjectHistory& object, const Enqueues& enqueues)
      : Guide(object), object_(object), taken_(size()), wanted_(size(), kNone) {
    std::vector<OpLists::Entry> drains;
    for (std::uint32_t op = 0; op < size(); ++op) {
      const Call& call = object.call_of(op);
      if (is_drain(call) && call.outcome == Outcome::ok) drains.push_back({0, tasks[op].begin, op});
      for (const Value& item : items_handed_out(call)) {
        const auto known = enqueues.find(item);
        // An operation that is its own source is never legal.
        const std::uint32_t enqueue = known == enqueues.end() ? op : known->second;
        sources[op].push_back(enqueue);
        tasks[enqueue].end = std::min(tasks[enqueue].end, tasks[op].end);
        wanted_[enqueue] = std::min(wanted_[enqueue], tasks[op].begin);
      }
      std::ranges::sort(sources[op]);
    }
    for (const auto& [item, op] : enqueues) {
      tasks[op].useless = !tasks[op].required() && wanted_[op] == kNone;
    }
    drains_ = {1, size(), std::move(drains)};
    find_turns();
  }

  std::optional<Fingerprint> look(const Pending&) override {
    return Fingerprint(print_).toggle(path_.back().unseen, 1);
  }

  Move judge(std::uint32_t op, const Pending& pending) override {
    const Call& call = object_.call_of(op);
    const Task& task = tasks[op];
    if (turn_before_[op] != kNone && !taken_[turn_before_[op]]) return Move::refused();
    if (models::adds(call)) {
      if (drains_.first()->time >= task.end) return Move::forced();
      return Move::at(std::min(task.end, wanted_[op]));
    }
    const auto is_there = [&](std::uint32_t item) -> bool { return taken_[item]; };
    if (!std::ranges::all_of(sources[op], is_there)) return Move::refused();
    if (!is_drain(call)) return Move::forced();
    if (call.outcome == Outcome::unknown) {
      // It helps most right before a drain that answered.
      return drains_.first()->time < pending.due() ? Move::as_last_resort(1) : Move::refused();
    }
    std::size_t left = 0;
    for (const std::uint32_t item : due_) {
      if (std::ranges::binary_search(sources[op], item)) continue;
      blame(item, pending);
      if (++left > path_.back().unseen) return Move::refused();
    }
    return left == 0 ? Move::at(0) : Move::as_last_resort(0);
  }

  void take(std::uint32_t op) override {
    const Call& call = object_.call_of(op);
    Change change{path_.back().unseen, {}};
    const auto flip = [&](std::uint32_t item) {
      toggle_due(item);
      change.flipped.push_back(item);
    };
    for (const std::uint32_t item : sources[op]) {
      if (due_.contains(item)) flip(item);
    }
    if (models::adds(call)) {
      flip(op);
    } else if (is_drain(call)) {
      if (call.outcome == Outcome::ok) change.unseen -= due_.size();
      while (!due_.empty()) flip(*due_.begin());
    } else if (call.outcome == Outcome::unknown) {
      ++change.unseen;
    }
    path_.push_back(std::move(change));
    taken_[op] = true;
    drains_.remove(op);
  }

  void undo(std::uint32_t op) override {
    taken_[op] = false;
    for (const std::uint32_t item : path_.back().flipped) toggle_due(item);
    path_.pop_back();
    drains_.restore(op);
  }

 private:
  struct Change {
    std::size_t unseen = 0;  // Afterwards, crashed dequeues may still have taken so many items.
    std::vector<std::uint32_t> flipped;
  };

  // The steps of a drain that was taken apart must keep their order; see checkers/drains.hpp.
  void find_turns() {
    std::vector<std::tuple<std::int64_t, std::int64_t, std::uint32_t>> turns;
    for (std::uint32_t op = 0; op < size(); ++op) {
      const Call& call = object_.call_of(op);
      const auto turn = models::adds(call) ? std::nullopt : turn_of(call.argument);
      if (turn) turns.emplace_back(turn->drain, turn->number, op);
    }
    std::ranges::sort(turns);
    turn_before_.resize(size(), kNone);
    for (std::size_t i = 1; i < turns.size(); ++i) {
      const auto& [drain, number, op] = turns[i - 1];
      if (drain == std::get<0>(turns[i])) turn_before_[std::get<2>(turns[i])] = op;
    }
  }

  void toggle_due(std::uint32_t item) {
    if (due_.erase(item) == 0) due_.insert(item);
    print_.toggle(item);
  }

  const ObjectHistory& object_;
  std::vector<bool> taken_;
  std::vector<std::uint32_t> wanted_;  // The first operation that hands the item out begins then.
  std::set<std::uint32_t> due_;        // These items have not come out yet.
  std::vector<std::uint32_t> turn_before_;
  OpLists drains_;
  Fingerprint print_;
  std::vector<Change> path_ = std::vector<Change>(1);
};

}  // namespace

std::unique_ptr<Guide> guide_deliveries(const ObjectHistory& object, const Model&) {
  if (!object.initial.items().empty()) return nullptr;
  Enqueues enqueues;
  for (std::uint32_t op = 0; op < object.ops.size(); ++op) {
    const Call& call = object.call_of(op);
    if (models::adds(call) && !enqueues.try_emplace(call.argument, op).second) return nullptr;
    if (call.outcome == Outcome::unknown && !object.ops[op].crashed()) return nullptr;
    if (object.ops[op].crashed() && turn_of(call.argument)) return nullptr;
  }
  return std::make_unique<DeliveryGuide>(object, enqueues);
}

// An item disappears from all calls if a call that names it is left out. That leaves fewer items
// behind at each drain. A drain says nothing if a crashed call that is left out may have taken
// items before it. Then no drain does, since it no longer removes the items for the later ones.
Loosened loosen_deliveries(const Value& initial, const TimedCalls& ops) {
  if (!initial.items().empty()) return std::nullopt;
  boost::unordered_flat_set<Value> gone;
  std::uint32_t first_taker = kNone;
  for (const TimedCall& op : ops) {
    if (op.kept) continue;
    if (models::adds(*op.call)) gone.insert(op.call->argument);
    for (const Value& item : items_handed_out(*op.call)) gone.insert(item);
    if (op.call->outcome == Outcome::unknown) first_taker = std::min(first_taker, op.invoked);
  }
  const bool are_drains_void = std::ranges::any_of(ops, [&](const TimedCall& op) {
    return op.kept && is_drain(*op.call) && op.returned > first_taker;
  });
  std::vector<Call> calls;
  for (const TimedCall& op : ops) {
    if (!op.kept) continue;
    Call& call = calls.emplace_back(*op.call);
    Value::List items = models::adds(call) ? Value::List{call.argument} : items_handed_out(call);
    const auto lost = std::erase_if(items, [&](const Value& item) { return gone.contains(item); });
    if (is_drain(call) ? are_drains_void : lost > 0) {
      call = {Symbol::of("dequeue"), {}, {}};
    } else if (lost > 0) {
      call.result = Value(std::move(items));
    }
  }
  return calls;
}

}  // namespace faultline::guided

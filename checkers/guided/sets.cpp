// This file puts a set in the terms of cells.hpp: each element is a cell that is absent or present.
#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <map>
#include <set>
#include <utility>

#include "checkers/guided/cells.hpp"
#include "checkers/guided/guides.hpp"
#include "checkers/guided/visibility.hpp"

namespace faultline::guided {
namespace {

// This says whether an add, remove or contains found its element, and whether it leaves it there.
struct Membership {
  std::optional<bool> before;
  std::optional<bool> after;
};

Membership membership_of(const Call& call) {
  static const Symbol add = Symbol::of("add");
  static const Symbol contains = Symbol::of("contains");
  Membership membership;
  if (call.f == f::kRead) return membership;
  if (call.result.is_text()) membership.before = (call.result.text() == "true") != (call.f == add);
  if (call.f != contains && membership.before != (call.f == add)) membership.after = call.f == add;
  return membership;
}

bool reads_whole_set(const Call& call) {
  return call.f == f::kRead && call.outcome == Outcome::ok;
}

// A read needs a fact of every element, but most of them follow from an earlier read. Let the base
// of a read be one that returned before it was invoked, or else the initial state. If both agree on
// an element, and no operation that says otherwise can come between them, the fact is not listed.
class SetCells {
 public:
  explicit SetCells(const ObjectHistory& object) : object_(object) {}

  Cells make() && {
    cells_.ops.resize(object_.ops.size());
    answers_[0].present = cells_of(object_.initial);
    for (const std::uint32_t cell : answers_[0].present) cells_.holds[cell] = fact(cell, true);
    for (std::uint32_t op = 0; op < object_.ops.size(); ++op) {
      const Call& call = object_.call_of(op);
      const auto [before, after] = membership_of(call);
      if (before) cells_.ops[op].needs = {fact(cell_of(call.argument), *before)};
      if (after) cells_.ops[op].makes = {fact(cell_of(call.argument), *after)};
    }
    for (std::uint32_t op = 0; op < object_.ops.size(); ++op) {
      if (reads_whole_set(object_.call_of(op)) && !object_.ops[op].crashed()) add_read(op);
    }
    return std::move(cells_);
  }

 private:
  struct Answer {
    std::vector<std::uint32_t> present;
    std::vector<std::uint32_t> ignored;
  };
  // Each member names the last read of which it was true.
  struct Marks {
    std::uint32_t present = kNone;
    std::uint32_t in_base = kNone;
    std::uint32_t settled = kNone;
  };

  static std::uint32_t fact(std::uint32_t cell, bool present) {
    return 2 * cell + (present ? 1 : 0);
  }

  std::uint32_t cell_of(const Value& element) {
    const auto [known, is_new] =
        numbers_.try_emplace(element, static_cast<std::uint32_t>(numbers_.size()));
    if (is_new) {
      cells_.cell_of.insert(cells_.cell_of.end(), 2, known->second);
      cells_.holds.push_back(fact(known->second, false));
      marks_.emplace_back();
    }
    return known->second;
  }

  std::vector<std::uint32_t> cells_of(const Value& elements) {
    std::vector<std::uint32_t> cells;
    for (const Value& element : elements.items()) cells.push_back(cell_of(element));
    return cells;
  }

  void add_read(std::uint32_t op) {
    const ObjectHistory::Op& read = object_.ops[op];
    const Interval earlier = reads_.last_before(read.invoked);
    reads_.add({op, read.invoked, read.returned});
    answers_.erase(answers_.begin(), answers_.find(earlier.returned));
    const Answer& base = answers_.begin()->second;
    Answer& answer = answers_[read.returned];
    answer = {cells_of(object_.call_of(op).result), cells_of(object_.call_of(op).argument)};
    for (const std::uint32_t cell : answer.ignored) marks_[cell].settled = op;
    for (const std::uint32_t cell : base.present) marks_[cell].in_base = op;
    for (const std::uint32_t cell : answer.present) {
      if (std::exchange(marks_[cell].present, op) == op) cells_.ops[op].illegal = true;
      if (marks_[cell].in_base != op) need(op, cell);
    }
    for (const std::uint32_t cell : base.present) {
      if (marks_[cell].present != op) need(op, cell);
    }
    for (const std::uint32_t cell : base.ignored) need(op, cell);
    for (; next_ < object_.ops.size() && object_.ops[next_].invoked < read.returned; ++next_) {
      if (!cells_.ops[next_].makes.empty()) changes_.push_back(next_);
    }
    std::erase_if(changes_, [&](auto old) { return object_.ops[old].returned < earlier.invoked; });
    for (const std::uint32_t change : changes_) {
      if (object_.ops[change].invoked > read.returned) break;
      const std::uint32_t made = cells_.ops[change].makes.front();
      const std::uint32_t cell = cells_.cell_of[made];
      if (made != fact(cell, marks_[cell].present == op)) need(op, cell);
    }
  }

  void need(std::uint32_t op, std::uint32_t cell) {
    if (std::exchange(marks_[cell].settled, op) == op) return;
    cells_.ops[op].needs.push_back(fact(cell, marks_[cell].present == op));
  }

  const ObjectHistory& object_;
  Cells cells_;
  boost::unordered_flat_map<Value, std::uint32_t> numbers_;
  std::vector<Marks> marks_;
  Predecessors reads_;
  std::map<std::uint32_t, Answer> answers_;  // The key is the time at which the read returned.
  std::vector<std::uint32_t> changes_;       // These may come after the present base.
  std::uint32_t next_ = 0;                   // No operation from here on was in `changes_` yet.
};

// An element of which all changes are left out stays as it was at first. Of any other element, an
// operation says nothing if it may have seen a change that is left out.
class SetLoosener {
 public:
  SetLoosener(const Value& initial, const TimedCalls& ops) : initial_(initial.items()) {
    for (const TimedCall& op : ops) {
      const std::optional<bool> after = membership_of(*op.call).after;
      if (!after) continue;
      writes_.add(op.call->argument, *after ? 1 : 0, op);
      if (!op.kept) frozen_.insert(op.call->argument);
    }
    for (const TimedCall& op : ops) {
      const bool changes = op.kept && membership_of(*op.call).after;
      if (changes && frozen_.erase(op.call->argument) > 0) mixed_.insert(op.call->argument);
    }
    std::erase_if(initial_, [&](const Value& element) { return !frozen_.contains(element); });
  }

  Call loosen(const TimedCall& op) const {
    if (reads_whole_set(*op.call)) return loosen_read(op);
    const auto [before, after] = membership_of(*op.call);
    const bool is_unsure =
        before && writes_.may_see_left_out(op.call->argument, *before ? 1 : 0, op);
    if (!is_unsure) return *op.call;
    return after ? as_update(*op.call) : unanswered();
  }

 private:
  Call loosen_read(const TimedCall& op) const {
    Value::List elements = initial_;
    for (const Value& element : op.call->result.items()) {
      if (!frozen_.contains(element)) elements.push_back(element);
    }
    std::ranges::sort(elements);
    Value::List ignored = op.call->argument.items();
    for (const Value& element : mixed_) {
      const int present = std::ranges::binary_search(elements, element) ? 1 : 0;
      if (writes_.may_see_left_out(element, present, op)) ignored.push_back(element);
    }
    return {f::kRead, ignored.empty() ? Value() : Value(ignored), std::move(elements)};
  }

  Value::List initial_;  // It has only the frozen elements.
  CellWrites writes_;
  boost::unordered_flat_set<Value> frozen_;
  std::set<Value> mixed_;  // Some of their changes are kept, and some are not.
};

}  // namespace

std::unique_ptr<Guide> guide_set(const ObjectHistory& object, const Model&) {
  return guide_through(object, SetCells(object).make());
}

Loosened loosen_set(const Value& initial, const TimedCalls& ops) {
  const SetLoosener loosener(initial, ops);
  std::vector<Call> calls;
  for (const TimedCall& op : ops) {
    if (op.kept) calls.push_back(loosener.loosen(op));
  }
  return calls;
}

}  // namespace faultline::guided

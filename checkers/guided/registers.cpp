// This file puts multi-registers and lossy registers in the terms of cells.hpp.
#include <algorithm>
#include <utility>

#include "checkers/guided/cells.hpp"
#include "checkers/guided/guides.hpp"
#include "checkers/guided/visibility.hpp"

namespace faultline::guided {
namespace {

class RegisterCells {
 public:
  // Returns the number of a register, which begins with `initial` if it is new.
  std::uint32_t cell(const Value& key, const Value& initial = {}) {
    const auto [known, is_new] =
        numbers_.try_emplace(key, static_cast<std::uint32_t>(numbers_.size()));
    if (is_new) cells.holds.push_back(fact(known->second, initial));
    return known->second;
  }

  std::uint32_t fact(std::uint32_t cell, const Value& value) {
    const auto [known, is_new] =
        facts_.try_emplace({cell, value}, static_cast<std::uint32_t>(facts_.size()));
    if (is_new) cells.cell_of.push_back(cell);
    return known->second;
  }

  Cells cells;

 private:
  boost::unordered_flat_map<Value, std::uint32_t> numbers_;
  boost::unordered_flat_map<std::pair<std::uint32_t, Value>, std::uint32_t> facts_;
};

// An action is [read key value] or [write key value], also with r and w.
bool action_writes(const Value& action) {
  return action.list()[0].text().starts_with('w');
}

Cells::Access access_of_transaction(const Call& call, RegisterCells& registers) {
  Cells::Access access;
  for (const Value& action : call.argument.list()) {
    const std::uint32_t cell = registers.cell(action.list()[1]);
    const std::uint32_t fact = registers.fact(cell, action.list()[2]);
    const auto own = std::ranges::find_if(
        access.makes, [&](std::uint32_t made) { return registers.cells.cell_of[made] == cell; });
    if (action_writes(action)) {
      if (own != access.makes.end()) access.makes.erase(own);
      access.makes.push_back(fact);
    } else if (own != access.makes.end()) {
      access.illegal = access.illegal || *own != fact;
    } else if (std::ranges::count(access.needs, fact) == 0) {
      access.needs.push_back(fact);
    }
  }
  return access;
}

}  // namespace

std::unique_ptr<Guide> guide_registers(const ObjectHistory& object, const Model&) {
  RegisterCells registers;
  for (const Value& entry : object.initial.list()) {
    registers.cell(entry.items().at(0), entry.items().at(1));
  }
  for (const auto& op : object.ops) {
    registers.cells.ops.push_back(access_of_transaction(object.calls[op.call], registers));
  }
  return guide_through(object, std::move(registers.cells));
}

// A transaction loses the reads that may have seen a write which is left out.
Loosened loosen_registers(const Value&, const TimedCalls& ops) {
  CellWrites writes;
  for (const TimedCall& op : ops) {
    for (const Value& action : op.call->argument.list()) {
      if (action_writes(action)) writes.add(action.list()[1], action.list()[2], op);
    }
  }
  std::vector<Call> calls;
  for (const TimedCall& op : ops) {
    if (!op.kept) continue;
    Value::List actions = op.call->argument.list();
    std::erase_if(actions, [&](const Value& action) {
      return !action_writes(action) &&
             writes.may_see_left_out(action.list()[1], action.list()[2], op);
    });
    calls.emplace_back(*op.call).argument = Value(std::move(actions));
  }
  return calls;
}

// A write that nobody read may as well be lost. If a value that was read has only one write, that
// was not lost. There is no guide if that leaves a write open.
std::unique_ptr<Guide> guide_lossy_register(const ObjectHistory& object, const Model&) {
  const Value::List initial = object.initial.items();
  if (initial.size() != 1) return nullptr;
  RegisterCells registers;
  const std::uint32_t cell = registers.cell({}, initial[0]);
  boost::unordered_flat_map<Value, int> origins;  // It counts them for each value that was read.
  const auto is_answer = [&](const ObjectHistory::Op& op) {
    const Call& call = object.calls[op.call];
    return call.f == f::kRead && call.outcome == Outcome::ok && !op.crashed();
  };
  for (const auto& op : object.ops) {
    const Value& read = object.calls[op.call].result;
    if (is_answer(op)) origins[read] = read == initial[0] ? 1 : 0;
  }
  for (const auto& op : object.ops) {
    const Call& call = object.calls[op.call];
    Cells::Access& access = registers.cells.ops.emplace_back();
    if (is_answer(op)) access.needs = {registers.fact(cell, call.result)};
    if (call.f != f::kWrite || !origins.contains(call.argument)) continue;
    if (++origins[call.argument] > 1) return nullptr;
    access.makes = {registers.fact(cell, call.argument)};
  }
  return guide_through(object, std::move(registers.cells));
}

// A read says nothing if it may have seen a write that is left out. No write counts as overwriting
// another, since it may be lost.
Loosened loosen_lossy_register(const Value&, const TimedCalls& ops) {
  CellWrites writes;
  for (const TimedCall& op : ops) {
    if (!op.kept && op.call->f == f::kWrite) writes.add({}, op.call->argument, op);
  }
  std::vector<Call> calls;
  for (const TimedCall& op : ops) {
    if (!op.kept) continue;
    const bool is_void = op.call->f == f::kRead && writes.may_see_left_out({}, op.call->result, op);
    calls.push_back(is_void ? unanswered() : *op.call);
  }
  return calls;
}

}  // namespace faultline::guided

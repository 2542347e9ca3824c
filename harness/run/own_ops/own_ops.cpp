#include "harness/run/own_ops/own_ops.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"

namespace faultline {

std::vector<Symbol> OwnOps::functions(const Nemesis& nemesis) const {
  std::vector<Symbol> all = nemesis.functions();
  for (const OwnOp& row : rows) all.push_back(row.f);
  return all;
}

std::string OwnOps::objection(const Nemesis& nemesis, const Op& op) const {
  const auto row = std::ranges::find(rows, op.f, &OwnOp::f);
  if (row == rows.end()) return nemesis.objection(op);
  return row->objection ? row->objection(op) : "";
}

Task<Op> OwnOps::invoke(Nemesis& nemesis, Op op) const {
  if (const std::string why = objection(nemesis, op); !why.empty()) throw std::runtime_error(why);
  const auto row = std::ranges::find(rows, op.f, &OwnOp::f);
  const bool is_seen = after_fault && (row == rows.end() || row->notifies_after_fault);
  const bool was_well = is_seen && nemesis.healing().empty();
  Task<Op> task = row == rows.end() ? nemesis.invoke(op) : row->carry_out(op);
  Op done = co_await std::move(task);
  if (is_seen) after_fault(done, was_well && nemesis.healing().empty());
  co_return done;
}

Task<Op> OwnOps::invoke_scheduled(Nemesis& nemesis, Op op) const {
  std::string reason;
  try {
    Op done = co_await invoke(nemesis, op);
    co_return done;
  } catch (const EnvironmentLost&) {
    throw;
  } catch (const std::exception& e) {
    reason = e.what();
  }
  throw UsageError(fmt::format("schedule: [{}] cannot be done: {}", to_string(op), reason));
}

}  // namespace faultline

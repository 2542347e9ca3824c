#include "checkers/linearizability/violation_kind.hpp"

#include <algorithm>
#include <cstddef>

#include "checkers/kinds.hpp"
#include "checkers/linearizability/likely_cause.hpp"

namespace faultline {
namespace {

using ObjectOp = ObjectHistory::Op;

const ObjectOp& op_invoked_at(const ObjectHistory& object, std::size_t position) {
  return *std::ranges::lower_bound(object.ops, position, {}, &ObjectOp::invoked);
}

// Counts the operations that may have made `value` before `reader` returned.
std::ptrdiff_t count_makers(const ObjectHistory& object, const Model& model, const Value& value,
                            const ObjectOp& reader) {
  return std::ranges::count_if(object.ops, [&](const ObjectOp& op) {
    return op.invoked < reader.returned && value_made(model, object.calls[op.call]) == value;
  });
}

std::string_view kind_in_register(const ObjectHistory& object, const Model& model,
                                  const ObjectOp& failing) {
  const Call& call = object.calls[failing.call];
  if (call.outcome == Outcome::mismatch) return kinds::kStaleRead;
  const auto seen = value_seen(model, call);
  const bool observes = model.pure(call) || call.f == f::kCas;  // an acquire of a lock does not
  if (!seen || !observes) return kinds::kNotLinearizable;
  const bool existed = seen->is_nothing() || *seen == object.initial ||
                       count_makers(object, model, *seen, failing) > 0;
  return existed ? kinds::kStaleRead : kinds::kUnwrittenValue;
}

// Returns true if `op` added an item for certain, and no operation found or removed that item.
bool added_lost_item(const ObjectHistory& object, const Model& model, const ObjectOp& op) {
  const auto item = value_made(model, object.calls[op.call]);
  if (!item || op.crashed()) return false;
  return std::ranges::none_of(object.ops, [&](const ObjectOp& other) {
    using Kind = ItemEffect::Kind;
    const ItemEffect effect = model.item_effect(object.calls[other.call]);
    if (effect.kind == Kind::other) return !other.crashed();  // a read of all items may have it
    return effect.kind != Kind::add && effect.kind != Kind::see_absent && effect.item != nullptr &&
           *effect.item == *item;
  });
}

std::string_view kind_in_collection(const ObjectHistory& object, const Model& model,
                                    const ObjectOp& failing, const std::optional<Core>& core) {
  if (const auto item = value_seen(model, object.calls[failing.call])) {
    const std::ptrdiff_t added = count_makers(object, model, *item, failing);
    if (added == 0) return kinds::kUnwrittenValue;
    const auto removed = std::ranges::count_if(object.ops, [&](const ObjectOp& op) {
      const ItemEffect effect = model.item_effect(object.calls[op.call]);
      return op.returned <= failing.returned && effect.kind == ItemEffect::Kind::remove &&
             *effect.item == *item;
    });
    if (removed > added) return kinds::kDuplicateDelivery;
  }
  // Each look costs a pass over all operations, and a core that shows a loss is small.
  constexpr std::size_t kMaxCoreOps = 32;
  if (!core || core->ops.size() > kMaxCoreOps) return kinds::kNotLinearizable;
  const bool is_lost = std::ranges::any_of(core->ops, [&](std::size_t invoked) {
    return added_lost_item(object, model, op_invoked_at(object, invoked));
  });
  return is_lost ? kinds::kLostWrite : kinds::kNotLinearizable;
}

}  // namespace

std::string_view violation_kind(const ObjectHistory& object, const Model& model,
                                const Decision& decision, const std::optional<Core>& core) {
  const ObjectOp& failing = op_invoked_at(object, decision.failure->op.invocation);
  if (object.has_rules()) return kind_in_register(object, model, failing);
  if (model.item_effect != nullptr && object.initial.items().empty()) {
    return kind_in_collection(object, model, failing, core);
  }
  return kinds::kNotLinearizable;
}

}  // namespace faultline

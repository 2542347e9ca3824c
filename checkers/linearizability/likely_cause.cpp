#include "checkers/linearizability/likely_cause.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "checkers/guided/guides.hpp"
#include "checkers/linearizability/decide.hpp"
#include "harness/core/tools/lost_answer.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

using Cause = CounterexampleView::Cause;

constexpr std::size_t kValueWidth = 40;  // of a value

// The invocation of the first op of the object that made the value.
std::optional<std::size_t> first_maker(const ObjectHistory& object, const Model& model,
                                       const Value& value) {
  for (std::uint32_t op = 0; op < object.ops.size(); ++op) {  // in the order of invocation
    if (value_made(model, object.call_of(op)) == value) return object.ops[op].invoked;
  }
  return std::nullopt;
}

// The completion of the last op, of those invoked before `end`, that would have made the value if
// it had not failed; if there is one, of one that may have happened.
std::optional<std::size_t> failed_maker(const History& history, const Value& key,
                                        const Model& model, const Value& value, std::size_t end) {
  std::optional<std::size_t> last;
  for (std::size_t i = history.size(); i-- > 0;) {
    const Op& failed = history[i];
    if (failed.type != OpType::fail || failed.is_nemesis() || failed.error == kMismatch) continue;
    std::size_t invoked = i;  // the op before it of the same process
    while (invoked > 0 && (invoked == i || history[invoked].process != failed.process)) --invoked;
    const Op& op = history[invoked];
    if (invoked >= end || op.process != failed.process || op.key != key) continue;
    Call call = call_of(model, op, nullptr);
    if (model.validate(call)) continue;
    if (value_made(model, model.prepare(std::move(call), {})) != value) continue;
    if (may_have_happened(failed.error.name())) return i;
    if (!last) last = i;
  }
  return last;
}

// Returns whether a collection began with the item that the call found. The state of a bag is no
// list of its items, but there each of them can be found at once.
bool held_at_first(const Value& initial, const Model& model, const Call& call, const Value& item) {
  if (model.item_effect == nullptr) return false;
  return std::ranges::count(initial.items(), item) > 0 || model.step(initial, call).has_value();
}

Cause recorded_as_failed(const Op& op, const std::string& value) {
  const std::string error =
      op.error.empty() ? "" : fmt::format(" ({})", printable(op.error.name()));
  return {
      fmt::format("The {} of {} by process {} was recorded as failed{}, which says that it "
                  "certainly did not happen. What may have happened, as after a time-out, must "
                  "be recorded as info.",
                  printable(op.f.name()), value, op.process, error)};
}

std::uint32_t number_of_op(const ObjectHistory& object, std::size_t invoked) {
  const auto op = std::ranges::lower_bound(object.ops, invoked, {}, &ObjectHistory::Op::invoked);
  return static_cast<std::uint32_t>(op - object.ops.begin());
}

}  // namespace

std::uint32_t last_answer_in(const ObjectHistory& object, const Model& model, const Core& core) {
  const auto rank = [&](std::size_t invoked) {
    const ObjectHistory::Op& op = object.ops[number_of_op(object, invoked)];
    const Call& call = object.calls[op.call];
    return std::tuple(!op.crashed(), model.pure(call) || !call.result.is_nothing(), op.returned);
  };
  return number_of_op(object, std::ranges::max(core.ops, {}, rank));
}

std::optional<Cause> tell_loosened(const History& history, const ObjectHistory& object,
                                   const Model& model, const Core& core) {
  constexpr std::size_t kMaxOps = 8;
  if (core.ops.size() > kMaxOps) return std::nullopt;
  const Relaxation relaxation(object, model, {core.from, core.to});
  std::vector<bool> kept;
  for (const std::uint32_t op : relaxation.ops()) {
    kept.push_back(std::ranges::binary_search(core.ops, object.ops[op].invoked));
  }
  const ObjectHistory relaxed = relaxation.keep(kept);
  std::vector<std::string> answers;
  for (const ObjectHistory::Op& op : relaxed.ops) {
    const Call& recorded = object.call_of(number_of_op(object, op.invoked));
    const Call& call = relaxed.calls[op.call];
    // Only a counter has something to say of the others.
    if (call == recorded || (call.f == guided::kAfterOthers && !call.result.is_integer())) continue;
    answers.push_back(fmt::format("process {}'s {} {}", history[op.invoked].process,
                                  model.describe(recorded).subject, model.describe(call).claim));
  }
  if (answers.empty()) return std::nullopt;
  return Cause{fmt::format("Leaving aside the operations that are not shown, {}.",
                           fmt::join(answers, "; "))};
}

std::optional<Cause> find_lost_update(const History& history, const ObjectHistory& object,
                                      const Model& model, const Core& core) {
  constexpr std::size_t kMinOps = 8;
  constexpr std::uint64_t kMaxSteps = 1'000'000;  // of all searches together
  if (object.has_rules() || core.ops.size() < kMinOps) return std::nullopt;
  const Relaxation relaxation(object, model, {core.from, core.to});
  std::vector<bool> kept;
  std::vector<int> uses(object.calls.size());
  for (const std::uint32_t op : relaxation.ops()) {
    kept.push_back(std::ranges::binary_search(core.ops, object.ops[op].invoked));
    ++uses[object.ops[op].call];
  }
  Limits limits;
  limits.steps = kMaxSteps / core.ops.size();
  if (limits.steps < core.ops.size()) return std::nullopt;
  const ObjectHistory relaxed = relaxation.keep(kept);
  for (std::size_t i = kept.size(); i-- > 0;) {
    const ObjectHistory::Op& op = object.ops[relaxation.ops()[i]];
    const Call& call = object.calls[op.call];
    if (!kept[i] || op.returned >= core.to || model.pure(call) || uses[op.call] > 1) continue;
    ObjectHistory without = relaxed;
    std::erase_if(without.ops, [&](const auto& each) { return each.invoked == op.invoked; });
    const Decision rest = search(without, model, limits, {{}, Strategy::depth_first});
    if (rest.verdict != Verdict::valid) continue;
    return Cause{fmt::format("Process {}'s {} was acknowledged, but seems to be lost: without it, "
                             "the other operations fit.",
                             history[op.invoked].process, model.describe(call).label),
                 op.invoked};
  }
  return std::nullopt;
}

std::optional<std::uint32_t> write_seen_by(const ObjectHistory& object, const Model& model,
                                           std::uint32_t read, std::uint32_t end) {
  const ObjectHistory::Op& reader = object.ops[read];
  if (!object.has_rules() || reader.crashed() || !model.pure(object.call_of(read))) {
    return std::nullopt;
  }
  const ValueRule& rule = object.rules[reader.call];
  std::optional<std::uint32_t> seen;
  std::uint32_t overwritten = 0;  // A write that returned before this event was not seen.
  for (std::uint32_t i = 0; i < object.ops.size() && object.ops[i].invoked < reader.returned; ++i) {
    const ObjectHistory::Op& op = object.ops[i];
    const std::uint32_t made = object.rules[op.call].made();
    if (made == kNoValue || op.returned >= end) continue;
    if (op.returned < reader.invoked) overwritten = op.invoked;
    // A cas that failed saw any value other than the one that it expected.
    const bool fits = rule.excludes == kNoValue ? made == rule.needs : made != rule.excludes;
    if (fits && (!seen || object.ops[*seen].returned < op.returned)) seen = i;
  }
  return seen && object.ops[*seen].returned > overwritten ? seen : std::nullopt;
}

std::optional<Value> value_seen(const Model& model, const Call& call) {
  if (model.value_effect != nullptr) {
    const auto effect = model.value_effect(call);
    const bool tells = effect && (effect->needs == call.result || call.f == f::kCas);
    return tells ? effect->needs : std::nullopt;
  }
  if (model.item_effect == nullptr) return std::nullopt;
  const ItemEffect effect = model.item_effect(call);
  const bool finds =
      effect.kind == ItemEffect::Kind::see || effect.kind == ItemEffect::Kind::remove;
  return finds ? std::optional(*effect.item) : std::nullopt;
}

std::optional<Value> value_made(const Model& model, const Call& call) {
  if (model.value_effect != nullptr) {
    const auto effect = model.value_effect(call);
    return effect ? effect->makes : std::nullopt;
  }
  if (model.item_effect == nullptr) return std::nullopt;
  const ItemEffect effect = model.item_effect(call);
  return effect.kind == ItemEffect::Kind::add ? std::optional(*effect.item) : std::nullopt;
}

std::optional<Cause> find_likely_cause(const History& history, const Value& key,
                                       const ObjectHistory& object, const Model& model,
                                       std::uint32_t op) {
  const auto value = value_seen(model, object.call_of(op));
  const bool from_start = value == object.initial || (value && value->is_nothing());
  if (!value || from_start || object.ops[op].crashed()) return std::nullopt;
  const std::string name = shorten(value->to_string(), kValueWidth);
  const std::size_t end = object.ops[op].returned;
  const auto first = first_maker(object, model, *value);
  const auto failed = failed_maker(history, key, model, *value, end);
  const bool made_before =
      (first && *first < end) || held_at_first(object.initial, model, object.call_of(op), *value);
  if (failed && (!made_before || may_have_happened(history[*failed].error.name()))) {
    Cause cause = recorded_as_failed(history[*failed], name);
    cause.position = *failed;
    return cause;
  }
  if (made_before) return std::nullopt;
  // A run of our own has all clients, and its command has no --initial.
  const bool is_own_run = history.back().is_nemesis() && history.back().f == f::kFinished;
  if (first) {
    return Cause{
        fmt::format("The first {} of {} was invoked only after that. Are the events in the "
                    "order in which they happened?{}",
                    printable(history[*first].f.name()), name,
                    is_own_run ? "" : " Or did it begin with another state (--initial)?"),
        *first};
  }
  if (is_own_run) return Cause{fmt::format("Nothing in the history makes it {}.", name)};
  return Cause{
      fmt::format("Nothing in the history makes it {}. Is a client's part of the history "
                  "missing, or did it begin with another state (--initial)?",
                  name)};
}

}  // namespace faultline

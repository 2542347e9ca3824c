#include "harness/models/growth.hpp"

#include <algorithm>
#include <map>

#include "harness/json/long_numbers.hpp"

namespace faultline {
namespace {

enum class Habit : std::uint8_t { other, reads, replaces, adds };

// Returns how much `whole` has after `begin`, or nullopt if it does not begin with that.
std::optional<std::size_t> rest_after(const Value& begin, const Value& whole) {
  if (whole.is_text() && (begin.is_text() || begin.is_nothing())) {
    const std::string_view start = begin.is_text() ? std::string_view(begin.text()) : "";
    if (whole.text().starts_with(start)) return whole.text().size() - start.size();
  } else if (whole.is_list() && (begin.is_list() || begin.is_nothing())) {
    const Value::List none;
    const Value::List& start = begin.is_list() ? begin.list() : none;
    if (std::ranges::mismatch(start, whole.list()).in1 == start.end())
      return whole.list().size() - start.size();
  }
  return std::nullopt;
}

// A result may be a record, such as {"value": "ab", "version": 2}.
Value sequence_in(const Value& result) {
  const Json json = to_json(result);
  if (!json.is_object()) return json.is_string() || json.is_array() ? result : Value();
  const auto is_sequence = [](const Json& one) { return one.is_string() || one.is_array(); };
  if (std::ranges::count_if(json, is_sequence) != 1) return {};
  return any_value(*std::ranges::find_if(json, is_sequence), "").value_or(Value());
}

Habit habit_of(OwnModel& model, const Call& call, const Value& initial, const Value& later) {
  const Value::List first = model.after(initial, call);
  const Value::List second = model.after(later, call);
  if ((first.empty() || first == Value::List{initial}) &&
      (second.empty() || second == Value::List{later}))
    return Habit::reads;
  if (second.size() != 1) return Habit::other;
  if (first == second) return Habit::replaces;
  return rest_after(later, second.front()) > 0U ? Habit::adds : Habit::other;
}

}  // namespace

std::optional<Growth> Growth::guess(OwnModel& model, const Value& initial,
                                    const std::vector<Call>& calls) {
  constexpr std::size_t kMaxTried = 50;
  Value later = initial;
  for (std::size_t i = 0; i < std::min(calls.size(), kMaxTried) && later == initial; ++i) {
    const Value::List next = model.after(initial, calls[i]);
    if (next.size() == 1) later = next.front();
  }
  if (later == initial || (!later.is_text() && !later.is_list())) return std::nullopt;
  std::map<std::string, Habit> habits;
  for (const Call& call : calls) {
    if (!habits.contains(call.f.name()))
      habits[call.f.name()] = habit_of(model, call, initial, later);
  }
  if (std::ranges::none_of(habits, [](const auto& one) { return one.second == Habit::adds; }))
    return std::nullopt;
  Growth growth;
  for (const Call& call : calls) {
    const Habit habit = habits.at(call.f.name());
    if (habit == Habit::reads) growth.seen_.emplace(call, sequence_in(call.result));
    if (habit != Habit::replaces) continue;
    const Value::List next = model.after(initial, call);
    if (next.size() == 1) growth.made_.emplace(call, next.front());
  }
  return growth;
}

std::optional<ValueEffect> Growth::value_effect(const Call& call) const {
  const auto made = made_.find(call);
  if (made == made_.end()) return std::nullopt;
  return ValueEffect{.makes = made->second};
}

std::optional<std::size_t> Growth::distance(const Value& state, const Call& read) const {
  const auto seen = seen_.find(read);
  if (seen == seen_.end() || seen->second.is_nothing()) return 0;
  return rest_after(state, seen->second);
}

}  // namespace faultline

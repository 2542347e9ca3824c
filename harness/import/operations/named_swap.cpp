#include "harness/import/operations/named_swap.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <utility>

#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

// The best first: the last ones may be what was there, or came back.
constexpr std::string_view kExpectedNames[] = {"expected", "expect",   "expectedvalue", "old",
                                               "oldvalue", "from",     "compare",       "comparand",
                                               "prev",     "previous", "before",        "current"};
constexpr std::string_view kMadeNames[] = {"new",     "newvalue", "to",          "next",
                                           "desired", "update",   "updated",     "swap",
                                           "set",     "after",    "replacement", "value"};

// Its place among these, or how many there are.
std::size_t place_among(std::string_view name, std::span<const std::string_view> names) {
  const auto found = std::ranges::find(names, letters_of(name));
  return static_cast<std::size_t>(found - names.begin());
}

// Returns the name by which the field competes with others; empty if it has another use.
std::string_view name_as_part(const Field& field) {
  const bool is_part =
      field.role == Role::expected || field.role == Role::replacement || field.role == Role::value;
  if (is_part) return name_of(field.role);
  return field.role == Role::unknown ? std::string_view(field.name) : std::string_view();
}

}  // namespace

bool NamedSwap::may_be(const Field& field) {
  const std::string_view name = name_as_part(field);
  return place_among(name, kExpectedNames) < std::size(kExpectedNames) ||
         place_among(name, kMadeNames) < std::size(kMadeNames);
}

// Returns the part that a field of this name is from now on, or null if a better one was seen.
NamedSwap::Part* NamedSwap::part_for(std::string_view name) {
  const std::size_t expected = place_among(name, kExpectedNames);
  const std::size_t made = place_among(name, kMadeNames);
  if (expected < expected_.place && expected < std::size(kExpectedNames)) {
    expected_.place = expected;
    return &expected_;
  }
  if (made >= made_.place || made == std::size(kMadeNames)) return nullptr;
  made_.place = made;
  return &made_;
}

void NamedSwap::see(std::string_view name, Value value) {
  if (Part* const part = part_for(name)) part->value = std::move(value);
}

void NamedSwap::see(Field& field, Value value) {
  if (Part* const part = part_for(name_as_part(field)))
    *part = {part->place, std::move(value), &field};
}

std::optional<Value> NamedSwap::take() {
  if (expected_.place == SIZE_MAX || made_.place == SIZE_MAX) return std::nullopt;
  if (expected_.field != nullptr) expected_.field->role = Role::expected;
  if (made_.field != nullptr && made_.field->role != Role::value) {
    made_.field->role = Role::replacement;
  }
  return Value(Value::List{expected_.value, made_.value});
}

}  // namespace faultline::formats

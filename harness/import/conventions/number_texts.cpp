#include "harness/import/conventions/number_texts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <boost/unordered/unordered_flat_map.hpp>
#include <charconv>
#include <optional>
#include <utility>

namespace faultline {
namespace {

// Of a text that is written as the integer would be, 3 and -3, but not 03 or +3, or as the same
// with a point: 3.0, which formats that know no fractions keep as a text.
std::optional<std::int64_t> number_in(const Value& value) {
  if (!value.is_text() || value.text().empty()) return std::nullopt;
  const std::string& text = value.text();
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [ptr, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc{} || !text.starts_with(std::to_string(number))) return std::nullopt;
  const std::string_view rest(ptr, end);
  const bool is_whole = rest.empty() || (rest.size() > 1 && rest[0] == '.' &&
                                         rest.find_first_not_of('0', 1) == std::string_view::npos);
  return is_whole ? std::optional(number) : std::nullopt;
}

template <class See>
void for_each_in(const Value& value, const See& see) {
  if (value.is_pair()) {
    see(Value(value.pair().first));
    see(Value(value.pair().second));
  } else if (value.is_list()) {
    for (const Value& item : value.list()) for_each_in(item, see);
  } else {
    see(value);
  }
}

// With `change` made to all that is in it.
template <class Change>
Value changed(const Value& value, const Change& change) {
  if (!value.is_list() && !value.is_pair()) return change(value);
  Value::List items = value.items();
  for (Value& item : items) item = changed(item, change);
  return Value(std::move(items));
}

// How a number is written: 3, "3" or 3.0.
enum Notations : unsigned { kInteger = 1, kText = 2, kFraction = 4 };

unsigned notation_of(const Value& value) {
  if (value.is_integer()) return kInteger;
  return value.text().find('.') == std::string::npos ? kText : kFraction;
}

// If it is written in one of these ways.
Value as_number(const Value& value, unsigned notations) {
  const auto number = number_in(value);
  return number && (notation_of(value) & notations) != 0 ? Value(*number) : value;
}

Value as_text(const Value& value) {
  return value.is_integer() ? Value(std::to_string(value.integer())) : value;
}

template <class Change>
void change_all(History& ops, Value Op::*member, const Change& change) {
  for (Op& op : ops) {
    if (!op.is_nemesis()) op.*member = changed(op.*member, change);
  }
}

// A 1 and a "2" that was appended to it come back as 12, or as "12".
void take_values_for_texts(RecordedHistory& history) {
  std::optional<std::int64_t> number;
  bool has_texts = false;
  for (const Op& op : history.ops) {
    if (op.is_nemesis()) continue;
    if (op.f == kAppend && op.value.is_integer()) return;  // to a list, or to nothing known here
    for_each_in(op.value, [&](const Value& value) {
      if (value.is_integer() && !number) number = value.integer();
      has_texts = has_texts || value.is_text();
    });
  }
  if (!number || !has_texts) return;
  change_all(history.ops, &Op::value, as_text);
  history.notes.push_back(
      fmt::format("some values are numbers, such as {}, and some are strings that are appended to; "
                  "all were read as strings",
                  *number));
}

struct BothWays {
  std::int64_t number = 0;
  unsigned notations = 0;  // of this
  unsigned all = 0;        // and of all others
};

// In one member of all ops: the least number that is written in more than one way.
// "3" and "3.0" are two texts, such as versions, if ops were called with both.
std::optional<BothWays> written_both_ways(const History& ops, Value Op::*member) {
  boost::unordered_flat_map<std::int64_t, unsigned> notations;
  boost::unordered_flat_map<std::int64_t, unsigned> given;  // of what ops were called with
  bool has_versions = false;
  for (const Op& op : ops) {
    if (op.is_nemesis()) continue;
    for_each_in(op.*member, [&](const Value& value) {
      const auto number = value.is_integer() ? std::optional(value.integer()) : number_in(value);
      if (!number) return;
      notations[*number] |= notation_of(value);
      if (op.type != OpType::invoke || value.is_integer()) return;
      const unsigned texts = given[*number] |= notation_of(value);
      has_versions = has_versions || texts == (kText | kFraction);
    });
  }
  std::optional<BothWays> least;
  unsigned all = 0;
  for (const auto& [number, ways] : notations) {
    if (std::popcount(ways) < 2 || (has_versions && (ways & kInteger) == 0)) continue;
    all |= ways;
    if (!least || number < least->number) least = BothWays{number, ways, 0};
  }
  if (least) least->all = all;
  return least;
}

}  // namespace

Value as_number(const Value& value) {
  return as_number(value, kText | kFraction);
}

bool has_number_text(const Value& value) {
  if (value.is_list()) return std::ranges::any_of(value.list(), has_number_text);
  return value.is_text() && number_in(value).has_value();
}

void take_totals_for_numbers(History& ops) {
  const auto is_change = [](const Op& op) { return op.f != f::kRead && !op.is_nemesis(); };
  const auto has_amount = [&](const Op& op) {
    return !is_change(op) || op.type != OpType::invoke || op.value.is_nothing() ||
           op.value.is_integer();
  };
  if (!std::ranges::all_of(ops, has_amount)) return;
  for (Op& op : ops) {
    if (op.f == f::kRead && !op.is_nemesis()) op.value = as_number(op.value);
  }
}

void take_numbers_for_the_same(RecordedHistory& history) {
  const bool appends =
      std::ranges::any_of(history.ops, [](const Op& op) { return op.f == kAppend; });
  for (const auto& [member, name] :
       {std::pair{&Op::key, "keys"}, std::pair{&Op::value, "values"}}) {
    if (member == &Op::value && appends) {
      take_values_for_texts(history);
      continue;
    }
    const auto number = written_both_ways(history.ops, member);
    if (!number) continue;
    change_all(history.ops, member,
               [&](const Value& value) { return as_number(value, number->all); });
    const std::string other = (number->notations & kText) != 0
                                  ? fmt::format("\"{}\"", number->number)
                                  : fmt::format("{}.0", number->number);
    history.notes.push_back(fmt::format(
        "some {} are numbers in one op and {} in another, such as {} and {}; they were treated as "
        "equal",
        name, (number->notations & kText) != 0 ? "strings" : "fractions", number->number, other));
  }
}

}  // namespace faultline

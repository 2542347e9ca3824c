#include "harness/core/protocol/protocol_check.hpp"

#include <algorithm>
#include <array>

namespace faultline {
namespace {

constexpr std::array<const char*, 3> kCaveatNames{"", "voters", "disk"};

// The shape has a letter for each part: 't' for a text, 'n' for a number, and '*' for any value.
bool has_shape(const Value::List& parts, std::string_view shape) {
  return std::ranges::equal(parts, shape, [](const Value& part, char letter) {
    return letter == '*' || (letter == 't' ? part.is_text() : part.is_integer());
  });
}

Value time_or_nothing(Time time) {
  return time == kNever ? Value() : Value(time);
}

Time time_or_never(const Value& value) {
  return value.is_integer() ? value.integer() : kNever;
}

}  // namespace

Value RuleBreach::value() const {
  Value::List shown;
  for (const Message& one : messages)
    shown.emplace_back(Value::List{one.sent, one.from, one.to, one.text});
  return Value::List{rule, node, sentence, at, kCaveatNames.at(static_cast<std::size_t>(caveat)),
                     shown};
}

std::optional<RuleBreach> RuleBreach::parse(const Value& value) {
  const Value::List parts = value.items();
  if (!has_shape(parts, "tttnt*")) return std::nullopt;
  const auto* const caveat = std::ranges::find(kCaveatNames, parts[4].text());
  if (caveat == kCaveatNames.end()) return std::nullopt;
  RuleBreach breach{parts[0].text(), parts[1].text(), parts[2].text(), parts[3].integer(),
                    static_cast<Caveat>(caveat - kCaveatNames.begin())};
  for (const Value& item : parts[5].items()) {
    const Value::List one = item.items();
    if (!has_shape(one, "nttt")) return std::nullopt;
    breach.messages.push_back({one[0].integer(), one[1].text(), one[2].text(), one[3].text()});
  }
  return breach;
}

Value MessageTally::value() const {
  Value::List reached;
  Value::List missed;
  for (const auto& [name, is_reached] : situations)
    (is_reached ? reached : missed).emplace_back(name);
  Value::List parts{protocol,
                    of_protocol,
                    others,
                    not_understood,
                    problem,
                    time_or_nothing(problem_since),
                    time_or_nothing(members_changed),
                    Value::List(skipped.begin(), skipped.end()),
                    Value::List(wiping_faults.begin(), wiping_faults.end())};
  if (!situations.empty()) parts.insert(parts.end(), {reached, missed});
  return parts;
}

std::optional<MessageTally> MessageTally::parse(const Value& value) {
  Value::List parts = value.items();
  if (has_shape(parts, "tnnnt****")) parts.resize(11);  // It has no situations.
  if (!has_shape(parts, "tnnnt******")) return std::nullopt;
  MessageTally tally{parts[0].text(),        parts[1].integer(), parts[2].integer(),
                     parts[3].integer(),     parts[4].text(),    time_or_never(parts[5]),
                     time_or_never(parts[6])};
  for (const Value& rule : parts[7].items()) {
    if (rule.is_text()) tally.skipped.push_back(rule.text());
  }
  for (const Value& fault : parts[8].items()) {
    if (fault.is_text()) tally.wiping_faults.push_back(fault.text());
  }
  for (const std::size_t i : {9U, 10U}) {
    for (const Value& name : parts[i].items()) {
      if (name.is_text()) tally.situations[name.text()] = i == 9;
    }
  }
  return tally;
}

}  // namespace faultline

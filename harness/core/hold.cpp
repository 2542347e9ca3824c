#include "harness/core/hold.hpp"

#include <fmt/format.h>

#include "harness/core/shown_stack.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {

bool matches_place(std::string_view pattern, std::string_view place) {
  return place.starts_with(pattern) &&
         (place.size() == pattern.size() || place[pattern.size()] == ' ');
}

Value Hold::value() const {
  Value::List parts{place, length / kMicrosecond, node, from / kMicrosecond, until / kMicrosecond,
                    stack};
  if (visit != 0) parts.emplace_back(visit);
  return parts;
}

Result<Hold> Hold::parse(const Value& value) {
  constexpr std::int64_t kMaxLength = 60'000'000;
  constexpr std::int64_t kMaxTime = 1'000'000'000'000'000;
  Value::List parts = value.items();
  Value::List defaults = Hold().value().items();
  defaults.emplace_back(Hold().visit);
  bool is_right = parts.size() >= 2 && parts.size() <= defaults.size();
  for (std::size_t i = 0; is_right && i < defaults.size(); ++i) {
    if (i == parts.size()) parts.push_back(defaults[i]);
    is_right = defaults[i].is_text() ? parts[i].is_text() : parts[i].is_integer();
  }
  if (!is_right || parts[0].text().empty()) {
    return Error{
        "expected a place and microseconds, as in [\"compact entry\",40000], and perhaps a node"};
  }
  const std::int64_t length = parts[1].integer();
  const std::int64_t from = parts[3].integer();
  const std::int64_t until = parts[4].integer();
  if (length < kMinLength / kMicrosecond || length > kMaxLength) {
    return Error{
        fmt::format("a hold lasts {} to {} microseconds", kMinLength / kMicrosecond, kMaxLength)};
  }
  if (from < 0 || until < from || until > kMaxTime) {
    return Error{fmt::format("a hold cannot wait from microsecond {} until {}", from, until)};
  }
  if (parts[6].integer() < 0) return Error{"the visits of a place are counted from 1"};
  return Hold{parts[0].text(),      length * kMicrosecond, parts[2].text(),   from * kMicrosecond,
              until * kMicrosecond, parts[5].text(),       parts[6].integer()};
}

std::optional<Hold> Hold::of(const Op& op) {
  if (!op.is_nemesis() || op.f != kThreadHeld || op.type == OpType::invoke) return std::nullopt;
  Result<Hold> hold = parse(op.value);
  return hold ? std::optional(std::move(*hold)) : std::nullopt;
}

std::string Hold::sentence(std::string_view verb) const {
  return printable(fmt::format(
      "{} {} for {:g} ms {}", node == "any" ? "a thread" : node, verb, to_seconds(length) * 1000,
      shown_stack(stack).empty() ? fmt::format("at `{}`", place) : "in " + stack));
}

}  // namespace faultline

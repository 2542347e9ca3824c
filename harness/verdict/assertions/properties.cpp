#include "harness/verdict/assertions/properties.hpp"

#include <fmt/format.h>

#include <optional>
#include <string_view>

#include "harness/core/assertion_mark.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {

bool Property::is_goal() const {
  return kind == Kind::always || kind == Kind::sometimes || kind == Kind::reachable;
}

std::string Property::text() const {
  static const std::map<Kind, std::string_view> kNames{
      {Kind::always, "always"},
      {Kind::always_or_unreachable, "always or unreachable"},
      {Kind::sometimes, "sometimes"},
      {Kind::reachable, "reachable"},
      {Kind::unreachable, "unreachable"}};
  return fmt::format("{} \"{}\"", kNames.at(kind), printable(message));
}

void Properties::see(const Op& op) {
  const std::size_t event = seen_++;
  const std::optional<AssertionMark> mark = AssertionMark::of(op);
  const std::optional<AssertionLine> line = mark ? parse_assertion(mark->line) : std::nullopt;
  if (!line) return;
  Property& property = all_[line->message];
  if (property.message.empty()) property = {line->kind, line->message, line->place};
  if (!mark->missing.empty()) return;
  const bool is_first =
      !property.is_broken && (line->breaks() || (line->reaches() && !property.is_reached));
  if (is_first) {
    property.host = mark->host;
    property.time = mark->time;
    property.event = event;
    property.reason = line->reason;
    property.details = line->details;
  }
  property.is_broken = property.is_broken || line->breaks();
  property.is_reached = property.is_reached || line->reaches();
}

}  // namespace faultline

// A selector chooses messages by their kind, and optionally by conditions on their fields, as in
// "vote", "vote-reply[ok=0]" or "[term=3..][index=7]". Pure functions.
//
// A message is described by a list of texts: its kinds, and then its fields in the same brackets.
// The list of a write with several messages has one such group for each.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace faultline {

// The numbers from `min` to `max`, with both of them.
struct FieldRange {
  static constexpr std::int64_t kOpen = INT64_MAX;
  std::int64_t min = 0;
  std::int64_t max = kOpen;
};

// Appends "[term=3]", "[term=3..5]" or "[term=3..]".
void add_field(std::string_view name, FieldRange range, std::string& text);
// Returns the selector without its conditions. The result is empty for the fields of a message.
std::string_view kind_in(std::string_view selector);
// Returns the range of that field, in a selector or in the fields of a message.
std::optional<FieldRange> field_in(std::string_view text, std::string_view name);

// Systems spell the message that starts a handover in many ways, and each spelling selects all.
bool is_timeout_now(std::string_view name);
bool selects(std::string_view selector, std::span<const std::string> description);

}  // namespace faultline

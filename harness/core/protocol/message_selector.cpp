#include "harness/core/protocol/message_selector.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>

namespace faultline {
namespace {

constexpr std::array<std::string_view, 3> kSelectableFields{"term", "index", "ok"};

// Returns where the bracket of that field begins. A name on the wire may have other brackets.
std::size_t position_of_field(std::string_view text, std::string_view name) {
  for (std::size_t at = text.find('['); at != std::string_view::npos; at = text.find('[', at + 1)) {
    const std::string_view rest = text.substr(at + 1);
    if (rest.starts_with(name) && rest.substr(name.size()).starts_with('=')) return at;
  }
  return std::string_view::npos;
}

bool meets_conditions(std::string_view fields, std::string_view selector) {
  return std::ranges::all_of(kSelectableFields, [&](std::string_view name) {
    const std::optional<FieldRange> wanted = field_in(selector, name);
    if (!wanted) return true;
    const std::optional<FieldRange> has = field_in(fields, name);
    return has && std::max(has->min, wanted->min) <= std::min(has->max, wanted->max);
  });
}

}  // namespace

void add_field(std::string_view name, FieldRange range, std::string& text) {
  text.append("[").append(name).append("=").append(std::to_string(range.min));
  if (range.max != range.min) text.append("..");
  if (range.max != range.min && range.max != FieldRange::kOpen) text += std::to_string(range.max);
  text += ']';
}

std::string_view kind_in(std::string_view selector) {
  if (!selector.ends_with(']')) return selector;
  std::size_t end = selector.size();
  for (const std::string_view name : kSelectableFields)
    end = std::min(end, position_of_field(selector, name));
  return selector.substr(0, end);
}

std::optional<FieldRange> field_in(std::string_view text, std::string_view name) {
  const std::size_t at = position_of_field(text, name);
  if (at == std::string_view::npos) return std::nullopt;
  text.remove_prefix(at + name.size() + 2);
  FieldRange range;
  text = {std::from_chars(text.begin(), text.end(), range.min).ptr, text.end()};
  if (!text.starts_with("..")) return FieldRange{range.min, range.min};
  text.remove_prefix(2);
  std::from_chars(text.begin(), text.end(), range.max);
  return range;
}

bool is_timeout_now(std::string_view name) {
  constexpr std::string_view kLetters = "timeoutnow";
  if (name.size() < kLetters.size()) return false;
  std::string letters;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalpha(byte) != 0) letters += static_cast<char>(std::tolower(byte));
  }
  return letters.ends_with(kLetters) || letters.ends_with("timeoutnowrequest");
}

bool selects(std::string_view selector, std::span<const std::string> description) {
  const std::string_view kind = kind_in(selector);
  const bool is_handover = is_timeout_now(kind);
  bool has_kind = kind.empty();
  for (const std::string& text : description) {
    has_kind |= text == kind || (is_handover && is_timeout_now(text));
    if (has_kind && kind.size() == selector.size()) return true;
    if (!kind_in(text).empty()) continue;
    if (has_kind && meets_conditions(text, selector)) return true;
    has_kind = kind.empty();
  }
  return selector.empty();
}

}  // namespace faultline

#include "harness/import/records/members.hpp"

#include <algorithm>
#include <string_view>

namespace faultline {
namespace {

// Compares texts of one length, such as dates, and numbers as exactly as they are written.
bool is_less(std::string_view a, std::string_view b) {
  const auto is_number = [](std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789.") == std::string_view::npos;
  };
  // Go leaves out the zeros at the end of a date's fraction.
  if (a.ends_with('Z') && b.ends_with('Z'))
    return a.substr(0, a.size() - 1) < b.substr(0, b.size() - 1);
  if (!is_number(a) || !is_number(b)) return a.size() == b.size() && a < b;
  const auto whole = [](std::string_view number) {
    return std::min(number.find('.'), number.size());
  };
  return whole(a) == whole(b) ? a < b : whole(a) < whole(b);
}

void see_value(const formats::Edn& form, Member& member) {
  constexpr std::size_t kLongest = 200;  // since only the kind of a value matters
  std::string_view value = form.spelling().substr(0, kLongest);
  if (form.is_sequence()) value = !form.items.empty() && form.items[0].is_map() ? "[{" : "[";
  if (form.is_map()) value = "{";
  if (member.value.empty()) {
    member.value = value;
    member.is_text = !form.name().empty();
  } else {
    ++member.steps;
    member.steps_back += is_less(value, member.last) ? 1 : 0;
  }
  member.varies = member.varies || member.value != value;
  member.last = value;
}

void see_word(std::string_view word, std::uint64_t beside, Member& member) {
  constexpr std::size_t kMostWords = 32;
  const auto known =
      std::ranges::find(member.words, word, &std::pair<std::string, std::uint64_t>::first);
  if (known != member.words.end()) {
    known->second |= beside;
  } else if (member.words.size() < kMostWords) {
    member.words.emplace_back(word, beside);
  }
}

}  // namespace

void add_members(const formats::Edn& record, std::vector<Member>& members, bool is_first) {
  constexpr std::size_t kMostMembers = 500;
  const formats::Edn& map = record.untagged();
  std::uint64_t seen = 0;
  std::uint64_t with_value = 0;
  std::vector<std::pair<std::size_t, const formats::Edn*>> fields;
  for (std::size_t i = 0; map.is_map() && i + 1 < map.items.size(); i += 2) {
    const std::string_view name = map.items[i].name();
    const formats::Edn& value = map.items[i + 1].untagged();
    const auto place =
        static_cast<std::size_t>(std::ranges::find(members, name, &Member::name) - members.begin());
    if (place == kMostMembers) break;
    if (place == members.size()) members.push_back({.name = std::string(name)});
    fields.emplace_back(place, &value);
    const std::uint64_t bit = place < 64 ? std::uint64_t{1} << place : 0;
    seen |= bit;
    if (!value.is_nil()) with_value |= bit;
  }
  for (const auto& [place, value] : fields) {
    Member& member = members[place];
    member.is_in_first = member.is_in_first || is_first;
    member.beside |= seen;
    if (!value->is_nil()) see_value(*value, member);
    if (!value->name().empty()) see_word(member.last, with_value, member);
  }
}

}  // namespace faultline

#include "targets/engine/known_bugs.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>

namespace faultline {

Release Release::in(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789";
  for (std::size_t at = 0; (at = text.find_first_of(kDigits, at)) != std::string_view::npos;) {
    const std::size_t end = std::min(text.find_first_not_of("0123456789.", at), text.size());
    std::string_view number = text.substr(at, end - at);
    number = number.substr(0, number.find_last_of(kDigits) + 1);
    at = end;
    if (std::ranges::count(number, '.') == 0) continue;
    Release release{std::string(number), {}};
    for (const char* next = number.data(); next < number.end(); ++next) {
      next = std::from_chars(next, number.end(), release.parts.emplace_back()).ptr;
    }
    while (!release.parts.empty() && release.parts.back() == 0) release.parts.pop_back();
    return release;
  }
  return {};
}

bool Release::has_series_of(const Release& other) const {
  const std::string_view series = std::string_view(text).substr(0, text.rfind('.') + 1);
  return (other.text + ".").starts_with(series);
}

std::vector<std::string> alternatives_in(const std::vector<std::string>& entries) {
  std::vector<std::string> names;
  for (const std::string& entry : entries) {
    std::istringstream stream(entry);
    for (std::string name; std::getline(stream, name, '|');) names.push_back(name);
  }
  return names;
}

// A series that is newer than all fixes has them. An older one without a fix of its own has not.
bool KnownBug::is_in(const Release& release) const {
  if (release.parts < since.parts) return false;
  if (std::ranges::count(not_in, release.parts, &Release::parts) > 0) return false;
  const auto is_reached = [&](const Release& fix) { return release.parts >= fix.parts; };
  const auto fixes_it = [&](const Release& fix) {
    return is_reached(fix) && fix.has_series_of(release);
  };
  return fixed_in.empty() ||
         (std::ranges::none_of(fixed_in, fixes_it) && !std::ranges::all_of(fixed_in, is_reached));
}

}  // namespace faultline

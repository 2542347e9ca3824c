#include "targets/engine/setting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <charconv>

namespace faultline {

bool Setting::allows(std::string_view value) const {
  if (!range) return std::ranges::count(values, value) > 0;
  std::int64_t number = 0;
  std::from_chars(value.data(), value.data() + value.size(), number);
  return std::to_string(number) == value && range->first <= number && number <= range->second;
}

Result<Settings> Settings::parse(std::string_view target, std::span<const Setting> known,
                                 std::span<const std::string> given) {
  Settings settings;
  std::vector<std::string_view> names;
  for (const Setting& setting : known) {
    names.push_back(setting.name);
    settings.values_.emplace(setting.name, setting.values.front());
  }
  for (const std::string& text : given) {
    const std::size_t split = text.find('=');
    const std::string_view name = std::string_view(text).substr(0, split);
    const auto found = std::ranges::find(known, name, &Setting::name);
    if (found == known.end()) {
      return Error{fmt::format("{} has no setting '{}'; it has: {}", target, name,
                               names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", ")))};
    }
    const std::string value = split == std::string::npos ? "" : text.substr(split + 1);
    if (!found->allows(value)) {
      const auto& range = found->range;
      return Error{fmt::format(
          "setting {} of {} cannot be '{}': it is {}", name, target, value,
          range ? fmt::format("a whole number from {} to {}", range->first, range->second)
                : fmt::format("one of {}", fmt::join(found->values, ", ")))};
    }
    settings.values_.insert_or_assign(std::string(name), value);
  }
  return settings;
}

const std::string& Settings::text(std::string_view name) const {
  const auto found = values_.find(name);
  assert(found != values_.end());
  return found->second;
}

int Settings::number(std::string_view name) const {
  return std::stoi(text(name));
}

}  // namespace faultline

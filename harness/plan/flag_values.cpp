#include "harness/plan/flag_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <random>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/plan.hpp"

namespace faultline {
namespace {

constexpr Duration kLongest = 10'000'000 * kSecond;  // a good hundred days

struct TimeUnit {
  char letter;
  double seconds;
};
constexpr std::array<TimeUnit, 3> kTimeUnits = {{{'s', 1}, {'m', 60}, {'h', 3600}}};

template <class Number>
bool parse_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() && !text.empty();
}

}  // namespace

void refuse(std::string_view flag, std::string_view given, std::string_view expected) {
  throw UsageError(
      fmt::format("{} {}: expected {}", flag, given.empty() ? "''" : printable(given), expected));
}

std::uint64_t parse_whole(std::string_view flag, std::string_view text, std::uint64_t least,
                          std::uint64_t most) {
  std::uint64_t number = 0;
  if (!parse_number(text, number) || number < least || number > most) {
    refuse(flag, text, fmt::format("a whole number from {} to {}", least, most));
  }
  return number;
}

Duration parse_seconds(std::string_view flag, std::string_view text, Duration least) {
  const std::string limit =
      least > 0 ? fmt::format("at least {}", seconds_text(least)) : std::string("more than 0");
  const auto unit = std::ranges::find_if(
      kTimeUnits, [text](const TimeUnit& each) { return text.ends_with(each.letter); });
  const bool has_unit = unit != kTimeUnits.end();
  double seconds = 0;
  if (parse_number(text.substr(0, text.size() - (has_unit ? 1 : 0)), seconds)) {
    if (has_unit) seconds *= unit->seconds;
    if (seconds > 0 && seconds <= to_seconds(kLongest)) {
      const Duration duration = std::llround(seconds * 1e9);
      if (duration >= std::max<Duration>(least, 1)) return duration;
    }
  }
  refuse(flag, text,
         fmt::format("seconds, {} and at most {}, or a time such as 90s, 10m or 1h", limit,
                     seconds_text(kLongest)));
}

bool is_all_digits(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::uint64_t parse_seed(const std::string& text) {
  if (text == "random") {
    std::random_device device;
    const std::uint64_t high = device();
    return (high << 32 | device()) >> 1;
  }
  if (text.empty() || !is_all_digits(text))
    refuse("--seed", text, "a whole number from 0, or random");
  return parse_whole("--seed", text, 0, UINT64_MAX);
}

Time parse_moment(std::string_view flag, std::string_view text) {
  const bool is_zero = text.starts_with('0') && text.find_first_not_of("0.") == std::string::npos;
  return is_zero ? 0 : parse_seconds(flag, text);
}

std::vector<std::string> parse_names(std::string_view flag, std::string_view text) {
  std::vector<std::string> names;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t comma = std::min(text.find(',', begin), text.size());
    std::string name(text.substr(begin, comma - begin));
    if (name.empty()) refuse(flag, text, "names, separated by commas");
    if (std::find(names.begin(), names.end(), name) != names.end()) {
      throw UsageError(fmt::format("{} {}: {} is named twice", flag, text, name));
    }
    names.push_back(std::move(name));
    begin = comma + 1;
  }
  return names;
}

}  // namespace faultline

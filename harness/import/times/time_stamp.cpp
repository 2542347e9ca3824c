#include "harness/import/times/time_stamp.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <utility>

namespace faultline {
namespace {

constexpr Duration kDay = 86'400 * kSecond;
constexpr std::size_t kNowhere = std::string_view::npos;

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_digits(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit);
}

int number(std::string_view digits) {
  int value = 0;
  for (const char c : digits) value = value * 10 + (c - '0');
  return value;
}

// Takes digits off the end of `text`, as many as `most`.
std::string_view take_last_digits(std::string_view& text, std::size_t most) {
  std::size_t count = 0;
  while (count < most && count < text.size() && is_digit(text[text.size() - 1 - count])) ++count;
  const std::string_view digits = text.substr(text.size() - count);
  text.remove_suffix(count);
  return digits;
}

// Nanoseconds of the digits behind a decimal point.
Duration fraction(std::string_view digits) {
  Duration value = 0;
  for (std::size_t i = 0; i < 9; ++i)
    value = value * 10 + (i < digits.size() ? digits[i] - '0' : 0);
  return value;
}

std::string_view digits_at(std::string_view text, std::size_t at) {
  const std::size_t begin = std::min(at, text.size());
  std::size_t end = begin;
  while (end < text.size() && is_digit(text[end])) ++end;
  return text.substr(begin, end - begin);
}

// What a clock shows, apart from its day: 10:00:01,250+02:00.
struct ClockTime {
  std::size_t begin = 0;  // in the text
  std::size_t end = 0;
  Duration since_midnight = 0;
  Duration offset = 0;  // of its zone
};

// +02:00, +0200, +02 or -02:00 at `at`; anything else is none.
Duration zone_at(std::string_view text, std::size_t& at) {
  if (at >= text.size() || (text[at] != '+' && text[at] != '-')) return 0;
  const std::string_view hours = digits_at(text, at + 1);
  int minutes = 0;
  std::size_t end = at + 1 + hours.size();
  if (hours.size() == 4) {
    minutes = 60 * number(hours.substr(0, 2)) + number(hours.substr(2));
  } else if (hours.size() == 2) {
    const bool colon = end < text.size() && text[end] == ':';
    const std::string_view rest = colon ? digits_at(text, end + 1) : std::string_view();
    minutes = 60 * number(hours) + (rest.size() == 2 ? number(rest) : 0);
    if (rest.size() == 2) end += 3;
  } else {
    return 0;
  }
  const Duration offset = minutes * 60 * kSecond;
  const bool behind = text[at] == '-';
  at = end;
  return behind ? -offset : offset;
}

// AM or PM at `at`, behind a blank or none; browsers write a narrow one that does not break. Gives
// the hour of the day, and moves `at` behind it.
int hour_of_day(std::string_view text, int hour, std::size_t& at) {
  std::string_view rest = text.substr(std::min(at, text.size()));
  for (const std::string_view blank : {" ", "\u00a0", "\u202f"}) {
    if (rest.starts_with(blank)) rest.remove_prefix(blank.size());
  }
  const bool is_half = rest.size() >= 2 && (rest[1] == 'M' || rest[1] == 'm') &&
                       (rest.size() == 2 || std::isalnum(static_cast<unsigned char>(rest[2])) == 0);
  const bool is_am = is_half && (rest[0] == 'A' || rest[0] == 'a');
  const bool is_pm = is_half && (rest[0] == 'P' || rest[0] == 'p');
  if ((!is_am && !is_pm) || hour < 1 || hour > 12) return hour;
  at = text.size() - rest.size() + 2;
  return hour % 12 + (is_pm ? 12 : 0);
}

std::optional<ClockTime> last_clock_time(std::string_view text) {
  constexpr std::size_t kLength = 6;  // :00:00
  for (std::size_t at = text.size() < kLength ? kNowhere : text.size() - kLength; at != kNowhere;
       at = at == 0 ? kNowhere : at - 1) {
    at = text.rfind(':', at);
    if (at == kNowhere || at == 0) break;
    const bool fits = text.size() - at >= kLength && text[at + 3] == ':' &&
                      is_digit(text[at - 1]) && is_digits(text.substr(at + 1, 2)) &&
                      is_digits(text.substr(at + 4, 2));
    if (!fits || (at + kLength < text.size() && is_digit(text[at + kLength]))) continue;
    std::string_view before = text.substr(0, at);
    const int hours = number(take_last_digits(before, 2));
    const int minutes = number(text.substr(at + 1, 2));
    const int seconds = number(text.substr(at + 4, 2));
    if (hours > 23 || minutes > 59 || seconds > 60) continue;
    ClockTime found;
    found.begin = before.size();
    found.end = at + kLength;
    Duration part = 0;
    if (found.end < text.size() && (text[found.end] == '.' || text[found.end] == ',')) {
      const std::string_view digits = digits_at(text, found.end + 1);
      part = fraction(digits);
      if (!digits.empty()) found.end += 1 + digits.size();
    }
    const int hour = hour_of_day(text, hours, found.end);
    found.since_midnight = ((hour * 60 + minutes) * 60 + seconds) * kSecond + part;
    found.offset = zone_at(text, found.end);
    if (found.end < text.size() && text[found.end] == 'Z') ++found.end;
    return found;
  }
  return std::nullopt;
}

struct Date {
  std::optional<int> year;
  int month = 0;
  int day = 0;

  std::optional<Time> midnight() const {
    if (year && (*year < 1970 || *year > 2200)) return std::nullopt;  // nor do others fit
    // A year with 366 days, so that a year's end and the next one's beginning touch.
    constexpr int kAnyLeapYear = 1972;
    const std::chrono::year_month_day date{std::chrono::year(year.value_or(kAnyLeapYear)),
                                           std::chrono::month(static_cast<unsigned>(month)),
                                           std::chrono::day(static_cast<unsigned>(day))};
    if (!date.ok()) return std::nullopt;
    return std::chrono::sys_days(date).time_since_epoch().count() * kDay;
  }
};

int month_named(std::string_view name) {
  constexpr std::string_view kNames = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const std::size_t at = name.size() == 3 ? kNames.find(name) : kNowhere;
  return at == kNowhere || at % 3 != 0 ? 0 : static_cast<int>(at / 3) + 1;
}

bool take_last(std::string_view& text, std::string_view any) {
  if (text.empty() || any.find(text.back()) == kNowhere) return false;
  text.remove_suffix(1);
  return true;
}

// The date that `text`, all before the time of the day, ends with:
// 2026-05-02T  2026/05/02  20260502  May 02  02/May/2026:  I0502
std::optional<Date> last_date(std::string_view text) {
  while (take_last(text, " \tT:_")) {
  }
  const std::string_view last = take_last_digits(text, 8);
  if (last.size() == 8) {
    return Date{number(last.substr(0, 4)), number(last.substr(4, 2)), number(last.substr(6))};
  }
  if (last.size() == 4 && text.size() < 2 && take_last(text, "IWEF")) {  // as Kubernetes logs
    return Date{std::nullopt, number(last.substr(0, 2)), number(last.substr(2))};
  }
  if (last.empty() || last.size() == 3 || last.size() > 4) return std::nullopt;
  if (!take_last(text, "-/. ")) return std::nullopt;
  while (take_last(text, " ")) {
  }
  const std::string_view name = text.substr(text.size() - std::min<std::size_t>(text.size(), 3));
  if (const int month = month_named(name)) {
    text.remove_suffix(3);
    if (last.size() < 4) return Date{std::nullopt, month, number(last)};
    if (!take_last(text, "-/ ")) return std::nullopt;
    const std::string_view day = take_last_digits(text, 2);
    return day.empty() ? std::nullopt : std::optional(Date{number(last), month, number(day)});
  }
  const std::string_view month = take_last_digits(text, 2);
  if (month.empty() || last.size() > 2 || !take_last(text, "-/.")) return std::nullopt;
  const std::string_view year = take_last_digits(text, 4);
  return year.size() == 4 ? std::optional(Date{number(year), number(month), number(last)})
                          : std::nullopt;
}

// Seconds since 1970, or since the machine began: [  321.250000] or 1777716001.25; or a whole
// number so long that it can only be such a time, in whatever unit.
std::optional<Time> leading_number(std::string_view text) {
  constexpr std::int64_t kMost = 9'000'000'000;  // seconds that fit
  const std::size_t begin = std::min(text.find_first_not_of(" \t[("), text.size());
  const std::string_view whole = digits_at(text, begin);
  const std::size_t end = begin + whole.size();
  const bool has_point = end < text.size() && text[end] == '.';
  const std::string_view digits = has_point ? digits_at(text, end + 1) : std::string_view();
  const std::size_t behind = end + (has_point ? 1 + digits.size() : 0);
  constexpr std::string_view kEnds = " \t])|";
  const bool ends = behind == text.size() || kEnds.find(text[behind]) != kNowhere;
  if (whole.empty() || whole.size() > 19 || !ends) return std::nullopt;
  std::int64_t value = 0;
  if (std::from_chars(whole.data(), whole.data() + whole.size(), value).ec != std::errc{}) {
    return std::nullopt;
  }
  if (digits.size() >= 2) {
    return value <= kMost ? std::optional(value * kSecond + fraction(digits)) : std::nullopt;
  }
  if (has_point) return std::nullopt;
  for (const auto& [length, unit] : {std::pair{10U, kSecond}, std::pair{13U, kMillisecond},
                                     std::pair{16U, kMicrosecond}, std::pair{19U, Duration{1}}}) {
    if (whole.size() == length && value <= kMost * (kSecond / unit)) return value * unit;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Time> StampReader::accept(Kind kind, Time time, Duration period) {
  if (kind_ == Kind::none) {
    kind_ = kind;
    last_ = time;
  }
  if (kind_ != kind) {
    mixed_ = true;
    return std::nullopt;
  }
  if (period > 0) {
    const Duration ahead = last_ - time + period / 2;
    time += (ahead / period - (ahead % period < 0 ? 1 : 0)) * period;
  }
  last_ = time;
  return time;
}

std::optional<Time> StampReader::last_in(std::string_view text) {
  if (const auto clock = last_clock_time(text)) {
    const auto date = last_date(text.substr(0, clock->begin));
    const auto midnight = date ? date->midnight() : std::nullopt;
    const Time time = midnight.value_or(0) + clock->since_midnight - clock->offset;
    if (!midnight) return accept(Kind::clock, time, kDay);
    return date->year ? accept(Kind::dated, time, 0) : accept(Kind::yearless, time, 366 * kDay);
  }
  const auto seconds = leading_number(text);
  return seconds ? accept(Kind::number, *seconds, 0) : std::nullopt;
}

std::optional<Time> time_of_text(std::string_view text) {
  // Java names the zone behind its offset: +01:00[Europe/Paris]
  const std::size_t zone = text.find('[');
  if (text.ends_with(']') && zone != 0) text = text.substr(0, zone);
  while (take_last(text, " ")) {
  }
  const auto clock = last_clock_time(text);
  if (clock && clock->end != text.size()) return std::nullopt;
  return StampReader().last_in(text);
}

}  // namespace faultline

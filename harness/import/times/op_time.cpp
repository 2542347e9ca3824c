#include "harness/import/times/op_time.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <boost/unordered/unordered_flat_map.hpp>
#include <charconv>
#include <cmath>
#include <string>
#include "harness/import/schema/time_names.hpp"

namespace faultline::formats {
namespace {

constexpr double kMostTime = 4e18;  // whose differences fit, too

// Seconds, milliseconds, microseconds and nanoseconds since 1970, which some times seem to count.
constexpr unsigned kUnits = 4;
constexpr unsigned kNanoseconds = 1U << 3U;

constexpr const char* kUnclearTimes =
    "some times are integers (nanoseconds) and some are fractions (seconds) or strings, so their "
    "order is not known; write all in one format";
constexpr const char* kUnitsDiffer =
    "the times since 1970 have different units, such as milliseconds and nanoseconds, so their "
    "order is not known; write all in one unit";

constexpr const char* kUnclearCommas =
    "all times have a comma before three digits, which may be a decimal comma or a thousands "
    "separator; write 12.250 for a fraction, and 12250 for a whole number";

// What people count from 1970 on, besides nanoseconds. Milliseconds have the size of a clock of
// nanoseconds that began with its machine, 23 to 41 minutes ago.
struct Epoch {
  Duration unit;
  std::string_view name;
  Duration shortest_run;  // by such a clock: whole histories are longer
};
constexpr Epoch kEpochs[] = {{kSecond, "seconds", 0},
                             {kMillisecond, "milliseconds", kMillisecond},
                             {kMicrosecond, "microseconds", 0}};

// One that took less than a clock of nanoseconds needs to be read twice.
bool has_impossible_op(const History& ops) {
  constexpr Duration kShortest = 15;
  boost::unordered_flat_map<Process, Time> open;
  return std::ranges::any_of(ops, [&](const Op& op) {
    if (op.type == OpType::invoke) {
      open[op.process] = op.time;
      return false;
    }
    const auto call = open.find(op.process);
    return call != open.end() && op.time > call->second && op.time < call->second + kShortest;
  });
}

// As Go prints it, 2031-03-09 10:00:01.25 +0200 CEST m=+3.5, up to its zone and without the blank.
std::string time_of_go(std::string_view text) {
  const std::size_t clock = text.find(':');
  const std::size_t zone = text.find_first_of("+-", std::min(clock, text.size()));
  if (zone == std::string_view::npos || text[zone - 1] != ' ') return std::string(text);
  return std::string(text.substr(0, zone - 1)) + std::string(text.substr(zone, 5));
}

}  // namespace

TimeUnits stated_units(const Schema& schema) {
  if (!schema.time_units.empty()) {
    return {.of_fractions = schema.time_units.front(), .stated = TimeUnits::Stated::by_user};
  }
  const bool are_two = schema.is_of_operations();
  const auto unit = time_name(schema.first(are_two ? Role::call : Role::time)).unit;
  if (!unit || unit == 1 || (are_two && unit != time_name(schema.first(Role::end)).unit)) return {};
  return {.of_fractions = *unit, .stated = TimeUnits::Stated::by_name};
}

Time OpTimes::whole(std::int64_t number) {
  const auto rounded = static_cast<double>(number);
  greatest_whole_ = std::max(greatest_whole_, std::abs(rounded));
  see_epoch(rounded, 0);
  if (units_.stated != TimeUnits::Stated::no) {
    // fitting_units() refuses a time that is too large.
    const bool fits = std::abs(rounded) * static_cast<double>(units_.of_fractions) <= kMostTime;
    return fits ? number * units_.of_fractions : number;
  }
  // Rounded as those are that have a fraction, or it might come to be behind them.
  return units_.whole_are_fractions ? in_nanoseconds(rounded) : number;
}

Time OpTimes::fraction(double number) {
  greatest_fraction_ = std::max(greatest_fraction_, std::abs(number));
  see_epoch(number, kUnits);
  return in_nanoseconds(number);
}

void OpTimes::see_epoch(double number, unsigned shift) {
  double units = 1;  // in a second
  for (unsigned i = 0; i < kUnits; ++i, units *= 1000) {
    if (number < static_cast<double>(kFirstSecond) * units) return;
    if (number <= static_cast<double>(kLastSecond) * units) since_1970_ |= 1U << (shift + i);
  }
}

// A clock of nanoseconds that began with its machine may pass through the sizes of all others, but
// not come to this one; and one of seconds, or less, with fractions has one size.
bool OpTimes::units_differ() const {
  const unsigned of_whole = since_1970_ % (1U << kUnits);
  const unsigned of_fractions = since_1970_ >> kUnits;
  return (of_whole > kNanoseconds) || std::popcount(of_fractions) > 1;
}

// Whole and fraction apart, for their product has more digits than a double.
Time OpTimes::in_nanoseconds(double number) const {
  const auto unit = static_cast<double>(units_.of_fractions);
  const double most = kMostTime / unit;
  const double whole = std::floor(std::clamp(number, -most, most));
  const double rest = std::clamp(number - whole, 0.0, 1.0);
  return static_cast<Time>(whole) * units_.of_fractions + std::llround(rest * unit);
}

// 0,25 as 0.25, which is how many countries write it. That 12,250 is not 12250 shows only beside
// others: thousands have three digits behind the comma.
std::optional<double> OpTimes::with_comma(std::string_view text) {
  constexpr std::size_t kOfThousands = 3;
  const std::size_t comma = text.find(',');
  if (comma == std::string_view::npos || comma == 0 || comma + 1 == text.size()) return {};
  std::string plain(text);
  plain[comma] = '.';
  double number = 0;
  const char* const end = plain.data() + plain.size();
  const auto [ptr, error] = std::from_chars(plain.data(), end, number, std::chars_format::fixed);
  if (error != std::errc{} || ptr != end || !std::isfinite(number)) return {};
  has_commas_ = true;
  are_commas_decimal_ = are_commas_decimal_ || text.size() - comma - 1 != kOfThousands;
  return number;
}

bool OpTimes::text(std::string_view text, Time& out) {
  const char* const end = text.data() + text.size();
  std::int64_t number = 0;
  double seconds = 0;
  if (const auto [ptr, error] = std::from_chars(text.data(), end, number); ptr == end) {
    if (error != std::errc{}) return false;  // 20310309100001250000, a date without signs
    out = whole(number);
    return true;
  }
  if (const auto [ptr, error] = std::from_chars(text.data(), end, seconds);
      error == std::errc{} && ptr == end && std::isfinite(seconds)) {
    out = fraction(seconds);
    return true;
  }
  if (const auto decimal = with_comma(text)) {
    out = fraction(*decimal);
    return true;
  }
  std::string of_go;
  if (!time_of_text(text)) {
    of_go = time_of_go(text);
    if (!time_of_text(of_go)) return false;
    text = of_go;
  }
  const auto stamp = stamps_.last_in(text);
  has_texts_ = true;
  out = stamp.value_or(0);
  return true;
}

Result<TimeUnits> OpTimes::fitting_units() const {
  const bool is_users = units_.stated == TimeUnits::Stated::by_user;
  if (units_differ() && !is_users) return Error{kUnitsDiffer};
  const bool has_whole = greatest_whole_ >= 0;
  const bool has_fractions = greatest_fraction_ >= 0;
  if (stamps_.mixed() || (has_texts_ && (has_whole || has_fractions))) return Error{kUnclearTimes};
  const double greatest = std::max(greatest_whole_, greatest_fraction_);
  if (units_.stated != TimeUnits::Stated::no) {
    if (greatest * static_cast<double>(units_.of_fractions) > kMostTime) {
      if (is_users) return Error{"--time-unit: its times are too large for this unit"};
      return TimeUnits{};  // the names are wrong
    }
    if (are_commas_unclear()) return Error{kUnclearCommas};
    return units_;
  }
  if (!has_fractions) return units_;
  // As nanoseconds they would be beyond all others.
  constexpr double kFar = 1000;
  if (greatest_whole_ > kFar * std::max(greatest_fraction_, 1.0)) return Error{kUnclearTimes};
  // What was found before stays: the reading may have ended sooner this time.
  TimeUnits units = units_;
  units.whole_are_fractions = units.whole_are_fractions || has_whole;
  while (units.of_fractions > 1 && greatest > kMostTime / static_cast<double>(units.of_fractions)) {
    units.of_fractions /= 1000;
  }
  // If it has to be read again, more will be seen of them.
  if (units == units_ && are_commas_unclear()) return Error{kUnclearCommas};
  return units;
}

void OpTimes::finish(RecordedHistory& history) const {
  const History& ops = history.ops;
  if (ops.empty() || (greatest_whole_ < 0 && greatest_fraction_ < 0)) return;
  const bool is_known = greatest_fraction_ >= 0 || units_.stated != TimeUnits::Stated::no;
  history.schema.time_units = {is_known ? units_.of_fractions : 1};
  if (is_known) return;
  const auto [first, last] = std::ranges::minmax(ops, {}, &Op::time);
  const auto fits = [first = first.time, last = last.time](const Epoch& epoch) {
    const std::int64_t units = kSecond / epoch.unit;
    return first >= kFirstSecond * units && last <= kLastSecond * units;
  };
  const auto epoch = std::ranges::find_if(kEpochs, fits);
  if (epoch == std::end(kEpochs)) return;
  const Time begin = first.time;
  if (last.time - begin >= epoch->shortest_run && !has_impossible_op(ops)) return;
  for (Op& op : history.ops) op.time = (op.time - begin) * epoch->unit;
  history.schema.time_units = {epoch->unit};
  history.notes.push_back(fmt::format("times are {} since 1970, as their size shows", epoch->name));
}

}  // namespace faultline::formats

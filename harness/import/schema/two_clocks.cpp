#include "harness/import/schema/two_clocks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <charconv>
#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/import/schema/time_names.hpp"
#include "harness/import/times/time_stamp.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

struct TimeMember {
  std::string name;
  TimeName time;
  bool is_of_day = false;
};

bool is_called_steady(const TimeName& time) {
  return time.clock.find("mono") != std::string::npos;
}

// A date, or a number since 1970, that is written in full: if it is one of whole seconds, what
// looks like another clock may be the rest of it.
bool tells_time_of_day(const Member& member, const TimeName& time) {
  const std::string_view value = member.value;
  constexpr double kLeast = 1.4e9;  // seconds
  constexpr double kLeastWhole = 1.4e12;
  if (member.is_text) {
    const bool has_fraction = value.find_first_of(".,") != std::string_view::npos;
    return has_fraction && value.find('-') != std::string_view::npos && time_of_text(value);
  }
  double number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  const bool is_number = error == std::errc{} && end == value.data() + value.size();
  const bool is_whole = value.find('.') == std::string_view::npos;
  if (!is_number || is_called_steady(time)) return false;
  if (!time.unit) return number >= (is_whole ? kLeastWhole : kLeast);
  const double units = static_cast<double>(kSecond) / static_cast<double>(*time.unit);
  return number >= kLeast * units && !(is_whole && *time.unit == kSecond);
}

// Returns the times that the first record has by either clock.
std::vector<TimeMember> times_in(const std::vector<Member>& members, const Schema& given) {
  std::vector<TimeMember> times;
  for (const Member& member : members) {
    const TimeName time = time_name(member.name);
    const bool is_given = std::ranges::count(given.fields, member.name, &Field::name) > 0;
    if (!member.is_in_first || is_given) continue;
    if (time.role == TimeRole::none || time.role == TimeRole::duration) continue;
    const bool is_of_day = tells_time_of_day(member, time);
    const bool is_number = !member.is_text && !member.value.empty() &&
                           member.value.find_first_not_of("0123456789.") == std::string::npos;
    if (!is_of_day && !(is_number && (time.unit || is_called_steady(time)))) continue;
    // A clock goes on in most records. How long a part of each operation took does not.
    if (!is_of_day && 4 * member.steps_back > member.steps) return {};
    times.push_back({member.name, time, is_of_day});
  }
  return times;
}

bool has_whole_clock(const std::vector<TimeMember>& times, bool is_of_day) {
  const auto has = [&](TimeRole role) {
    return std::ranges::any_of(times, [&](const TimeMember& member) {
      return member.is_of_day == is_of_day && member.time.role == role;
    });
  };
  return has(TimeRole::moment) || (has(TimeRole::call) && has(TimeRole::end));
}

struct TwiceTimed {
  std::int64_t client;
  Time steady;
  Time of_day;
};

// The calls; none if it is not clear which are the same.
std::vector<TwiceTimed> calls_by_both(const RecordedHistory& steady,
                                      const RecordedHistory& of_day) {
  boost::unordered_flat_map<std::uint32_t, Time> times;  // of day, by line
  for (std::size_t i = 0; i < of_day.ops.size(); ++i) {
    const Op& op = of_day.ops[i];
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    if (!times.emplace(of_day.lines[i], op.time).second) return {};
  }
  std::vector<TwiceTimed> calls;
  for (std::size_t i = 0; i < steady.ops.size(); ++i) {
    const Op& op = steady.ops[i];
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    const auto time = times.find(steady.lines[i]);
    if (time == times.end()) return {};
    const Process client = steady.client_of(op.process);
    const bool is_told = steady.clients_are_told;
    calls.push_back({is_told ? client : static_cast<std::int64_t>(i), op.time, time->second});
  }
  return calls;
}

// By how much the time of day is ahead of a client's clock.
struct Ahead {
  Duration least;
  Duration most;
};

struct Distance {
  Duration within = 0;  // a client, the most
  Duration between = 0;
};

Distance distance_of(const std::vector<TwiceTimed>& calls, Duration unit) {
  boost::unordered_flat_map<std::int64_t, Ahead> clients;
  for (const TwiceTimed& call : calls) {
    const Duration by = call.of_day - (call.steady - calls.front().steady) * unit;
    Ahead& ahead = clients.try_emplace(call.client, Ahead{by, by}).first->second;
    ahead = {std::min(ahead.least, by), std::max(ahead.most, by)};
  }
  Distance distance;
  Duration greatest = clients.begin()->second.least;
  Duration least = clients.begin()->second.most;
  for (const auto& [client, ahead] : clients) {
    distance.within = std::max(distance.within, ahead.most - ahead.least);
    greatest = std::max(greatest, ahead.least);
    least = std::min(least, ahead.most);
  }
  distance.between = std::max(greatest - least, Duration{0});
  return distance;
}

}  // namespace

std::optional<OneClock> with_one_clock(const std::vector<Member>& members, const Schema& given,
                                       ClockWanted wanted) {
  if (given.has(Role::call) || given.has(Role::end) || given.has(Role::time)) return std::nullopt;
  const std::vector<TimeMember> times = times_in(members, given);
  if (!has_whole_clock(times, true) || !has_whole_clock(times, false)) return std::nullopt;
  OneClock one{given, {}};
  std::string left_out;
  for (const TimeMember& member : times) {
    if (member.is_of_day == (wanted == ClockWanted::of_day)) continue;
    one.schema.fields.push_back({member.name, Role::ignored});
    left_out += ' ' + excerpt(member.name);
  }
  one.note = fmt::format("there are times from two clocks; those of the {} were left out:{}",
                         wanted == ClockWanted::steady ? "time of day" : "steady one", left_out);
  return one;
}

std::optional<Duration> steady_clocks_apart(const RecordedHistory& steady,
                                            const RecordedHistory& of_day) {
  constexpr Duration kSlack = kMillisecond;  // between two looks at clocks, or two ticks of one
  constexpr Duration kLongest = Duration{1} << 62;
  const std::vector<TwiceTimed> calls = calls_by_both(steady, of_day);
  if (calls.empty()) return std::nullopt;
  const auto [first, last] = std::ranges::minmax(calls, {}, &TwiceTimed::steady);
  const Duration length = std::max(last.steady - first.steady, Duration{1});
  // The unit may be unknown, since only the order of these times has mattered so far.
  std::optional<Distance> best;
  for (const Duration unit : {Duration{1}, kMicrosecond, kMillisecond, kSecond}) {
    if (length > kLongest / 4 / unit) break;
    const Distance distance = distance_of(calls, unit);
    if (!best || distance.within < best->within) best = distance;
  }
  if (!best) return std::nullopt;
  return best->between > kSlack ? best->between : 0;
}

}  // namespace faultline

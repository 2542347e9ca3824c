#include "harness/import/times/time_units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/import/times/nanosecond_times.hpp"
#include "harness/import/times/time_layout.hpp"
#include "harness/import/times/time_literal.hpp"
#include "harness/store/source.hpp"

namespace faultline::formats {
namespace {

std::string name_of_unit(Duration unit) {
  return unit == 1              ? "nanoseconds"
         : unit == kMicrosecond ? "microseconds"
         : unit == kMillisecond ? "milliseconds"
                                : "seconds";
}

NamesOfTimes named_times(const Schema& schema) {
  const RolesOfTimes roles = roles_of_times(schema);
  NamesOfTimes names;
  names.call = schema.first(roles.moment);
  names.end = schema.first(roles.other);
  names.is_duration = roles.other == Role::duration;
  names.is_from_end = roles.moment != Role::call;
  names.are_units_given = !schema.time_units.empty();
  names.unit_of_call =
      names.are_units_given ? schema.time_units.front() : time_name(names.call).unit;
  names.unit_of_end = names.are_units_given ? schema.time_units.back() : time_name(names.end).unit;
  return names;
}

std::optional<Sample> sample_of(const Records& records, const Schema& schema) {
  constexpr std::size_t kMost = 1000;
  Sample sample{named_times(schema), {}, false};
  sample.tells_ends = std::ranges::any_of(records.members(), [&](const Member& member) {
    const Role role = schema.role_of(member.name);
    return role == Role::type || role == Role::outcome ||
           (role == Role::unknown && is_outcome_name(member.name));
  });
  TimesOfRecords times(records, schema, sample.names);
  for (std::size_t i = 0; i < kMost && times.next(); ++i) {
    if (times.call && times.end && !times.is_never()) {
      sample.operations.push_back({std::string(times.client), *times.call, *times.end});
    }
  }
  return sample.operations.empty() ? std::nullopt : std::optional(std::move(sample));
}

struct Units {
  Duration call;
  Duration end;
  std::string note;
};

Error unclear(const NamesOfTimes& names) {
  return Error{fmt::format(
      "the file does not show the units of \"{}\" and \"{}\"; write them in the names, such as "
      "start_ms and {}, or give both: --time-unit ms,{}",
      excerpt(names.call), excerpt(names.end), names.is_duration ? "duration_us" : "end_ms",
      names.is_duration ? "us" : "ms")};
}

// Clients are at work for a part of the time at least. In units that are too fine for how long it
// takes, or too coarse for when it began, they would do next to nothing.
constexpr double kLeastBusy = 0.01;

// Of a call that is a date if it counts milliseconds. Of this size are also nanoseconds since a
// machine began: then the whole recording is a million times shorter. Nothing: it may be either.
std::optional<Duration> unit_of_date(const Sample& sample, Duration of_end) {
  constexpr std::int64_t kMonth = 30LL * 24 * 3600 * 1000;  // nobody tests for so long
  constexpr std::int64_t kLeastTicks = 10;  // of a clock that somebody measures durations by
  constexpr double kMostBusy = 1.5;         // of a client, which does one thing at a time
  std::set<std::string_view> clients;
  std::int64_t first = std::numeric_limits<std::int64_t>::max();
  std::int64_t last = 0;
  Duration step = 0;
  Duration longest = 0;
  double busy = 0;  // at least, as durations may have been rounded
  for (const Sample::Operation& operation : sample.operations) {
    clients.insert(operation.client);
    first = std::min(first, operation.call.units);
    last = std::max(last, operation.call.units);
    const Duration took = operation.end.in_nanoseconds(of_end).value_or(0);
    step = std::max(step, operation.end.step_in(of_end));
    longest = std::max(longest, took);
    busy += static_cast<double>(std::max<Duration>(0, took - operation.end.step_in(of_end) / 2));
  }
  const std::int64_t whole = last - first;
  const double time = static_cast<double>(clients.size()) * static_cast<double>(whole + longest);
  const bool are_told = !clients.begin()->empty();
  const bool is_too_short = whole < kLeastTicks * step || (are_told && busy > kMostBusy * time);
  if (is_too_short || layout_of(sample, 1, of_end).is_absurd(sample.operations.size())) {
    return kMillisecond;
  }
  return whole > kMonth ? std::optional<Duration>(1) : std::nullopt;
}

// Of a call whose unit nothing tells: the finest in which clients do one thing after the other.
std::optional<Duration> unit_of_call(const Sample& sample, const Column& call, Duration of_end) {
  std::vector<Duration> candidates(kUnitsOfTimes.begin(), kUnitsOfTimes.end());
  if (call.has_fraction) candidates = {kSecond};
  if (call.unit == kMillisecond && !call.has_fraction) return unit_of_date(sample, of_end);
  if (call.unit) candidates = {*call.unit};
  for (const Duration unit : candidates) {
    const Layout layout = layout_of(sample, unit, of_end);
    if (layout.is_absurd(sample.operations.size())) continue;
    // What overlaps may do so in truth, where nobody says who did it.
    if (layout.pairs == 0 && unit != candidates.back()) return std::nullopt;
    const bool is_last = unit == candidates.back() && candidates.size() < kUnitsOfTimes.size();
    if (is_last || layout.busy >= kLeastBusy) return unit;
    return std::nullopt;
  }
  return std::nullopt;
}

Result<Units> units_with_duration(const Sample& sample) {
  const Column call = column_of(sample, &Sample::Operation::call);
  const Column end = column_of(sample, &Sample::Operation::end);
  std::optional<Duration> of_call = sample.names.unit_of_call;
  std::optional<Duration> of_end = sample.names.unit_of_end;
  if (call.is_told) of_call = 1;
  if (end.is_told) of_end = 1;
  const std::size_t count = sample.operations.size();
  if (!of_end) {
    // Two bare numbers count the same, unless clients would do next to nothing.
    const bool are_alike = call.has_fraction ? end.has_fraction : !end.has_fraction;
    if (call.is_told || !are_alike) return unclear(sample.names);
    if (!of_call) of_call = call.unit.value_or(call.has_fraction ? kSecond : Duration{1});
    const Layout alike = layout_of(sample, *of_call, *of_call);
    const bool may_be_coarser = *of_call < kSecond && alike.busy < kLeastBusy &&
                                !layout_of(sample, *of_call, 1000 * *of_call).is_absurd(count);
    if (alike.is_absurd(count) || may_be_coarser) return unclear(sample.names);
    return Units{*of_call, *of_call,
                 "durations were assumed to have the same unit as the calls; otherwise give both "
                 "units, as in --time-unit ns,ms"};
  }
  if (!of_call) of_call = unit_of_call(sample, call, *of_end);
  if (!of_call ||
      (!sample.names.are_units_given && layout_of(sample, *of_call, *of_end).is_absurd(count))) {
    return unclear(sample.names);
  }
  return Units{*of_call, *of_end,
               fmt::format("{}{}",
                           sample.names.is_from_end
                               ? "the time of a call is its end time minus its duration"
                               : "the time of a return is its call time plus its duration",
                           call.is_told ? "" : ", and calls count " + name_of_unit(*of_call))};
}

std::string note_on(const NamesOfTimes& names, Duration call, Duration end) {
  return fmt::format("\"{}\" counts {}, and \"{}\" {}", excerpt(names.call), name_of_unit(call),
                     excerpt(names.end), name_of_unit(end));
}

// Of two numbers, as the file shows it: by one pair of units alone does each client do one thing
// after the other, or, if nobody says who did what, are not all operations open at once.
std::optional<Units> units_by_layout(const Sample& sample) {
  const std::size_t count = sample.operations.size();
  if (!layout_of(sample, 1, 1).is_absurd(count)) return std::nullopt;
  const Column of_call = column_of(sample, &Sample::Operation::call);
  const Column of_end = column_of(sample, &Sample::Operation::end);
  for (const Duration other : {kMillisecond, kMicrosecond, Duration{1}}) {
    for (const bool is_call : {false, true}) {
      const Duration call = is_call ? other : kSecond;
      const Duration end = is_call ? kSecond : other;
      const Layout layout = layout_of(sample, call, end);
      const Column& steps = is_call ? of_end : of_call;
      if (!steps.varies || !layout.fits() || layout.is_absurd(count)) continue;
      const std::string_view finer = is_call ? sample.names.call : sample.names.end;
      const std::string_view coarser = is_call ? sample.names.end : sample.names.call;
      return Units{call, end,
                   fmt::format("one in \"{}\" is {} in \"{}\", such as seconds and {}: otherwise "
                               "all operations would overlap",
                               coarser, kSecond / other, finer, name_of_unit(other))};
    }
  }
  return std::nullopt;
}

// Nothing: both are alike.
std::optional<Result<Units>> units_of_both(const Sample& sample) {
  const NamesOfTimes& names = sample.names;
  const Column call = column_of(sample, &Sample::Operation::call);
  const Column end = column_of(sample, &Sample::Operation::end);
  const bool are_told = call.is_told && end.is_told;
  if (are_told && call.is_dated && end.is_dated) {
    const bool is_absurd = layout_of(sample, 1, 1).is_absurd(sample.operations.size());
    if (call.has_zone == end.has_zone || !is_absurd) return std::nullopt;
    return Error{
        fmt::format("only one of \"{}\" and \"{}\" names its time zone, and they differ; "
                    "write it in both",
                    names.call, names.end)};
  }
  if (are_told) return Units{1, 1, "the times name their units"};
  // A date can be compared with a number only if it has a zone, and the number counts from 1970.
  const bool has_date = call.is_dated || end.is_dated;
  if (names.unit_of_call && names.unit_of_end && !has_date) {
    if (names.unit_of_call == names.unit_of_end && !call.is_told && !end.is_told)
      return std::nullopt;
    return Units{*names.unit_of_call, *names.unit_of_end,
                 note_on(names, *names.unit_of_call, *names.unit_of_end)};
  }
  if (call.unit && end.unit && call.unit != end.unit) {
    const bool is_coarse = call.unit == kSecond && !call.has_fraction;
    if (is_coarse && layout_of(sample, kSecond, *end.unit).unclear > 0) {
      return Error{
          fmt::format("\"{}\" counts seconds, and \"{}\" {} since 1970: clients began several "
                      "operations within a second, at unknown times; record both in the finer unit",
                      names.call, names.end, name_of_unit(*end.unit))};
    }
    return Units{*call.unit, *end.unit, note_on(names, *call.unit, *end.unit) + " since 1970"};
  }
  const bool is_mixed =
      (call.is_told && call.has_zone && end.unit) || (end.is_told && end.has_zone && call.unit);
  if (is_mixed) {
    return Units{call.unit.value_or(1), end.unit.value_or(1),
                 fmt::format("numbers among the times are {} since 1970",
                             name_of_unit(call.unit ? *call.unit : *end.unit))};
  }
  if (call.is_told || end.is_told) return std::nullopt;
  if (auto found = units_by_layout(sample)) return std::move(*found);
  return std::nullopt;
}

}  // namespace

RolesOfTimes roles_of_times(const Schema& schema) {
  const bool has_call = schema.has(Role::call);
  const bool has_end = schema.has(Role::end);
  if (!schema.has(Role::duration) || (has_call && has_end)) return {Role::call, Role::end};
  return {has_call ? Role::call : has_end ? Role::end : Role::time, Role::duration};
}

Result<std::optional<ConvertedTimes>> converted_times(const Records& records,
                                                      const Schema& schema) {
  auto sample = sample_of(records, schema);
  if (!sample) return std::optional<ConvertedTimes>();
  // The time of a log line may be that of the call, if only so clients do one thing at a time.
  if (roles_of_times(schema).moment == Role::time) {
    Sample called = *sample;
    called.names.is_from_end = false;
    const auto overlaps = [](const Sample& of) {
      const auto units = units_with_duration(of);
      return units ? layout_of(of, units->call, units->end).overlaps : of.operations.size();
    };
    if (overlaps(called) < overlaps(*sample)) sample = std::move(called);
  }
  const std::optional<Result<Units>> found =
      sample->names.is_duration ? units_with_duration(*sample) : units_of_both(*sample);
  if (!found) return std::optional<ConvertedTimes>();
  if (!*found) return found->error();
  const Units& units = **found;
  ConvertedTimes times{in_nanoseconds(records, schema, *sample, units.call, units.end),
                       {},
                       sample->names.is_from_end,
                       units.note};
  if (!column_of(*sample, &Sample::Operation::call).is_told) times.units.push_back(units.call);
  if (!column_of(*sample, &Sample::Operation::end).is_told) times.units.push_back(units.end);
  return std::optional(std::move(times));
}

}  // namespace faultline::formats

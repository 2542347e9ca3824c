#include "harness/import/times/time_layout.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <utility>

#include "harness/import/times/op_time.hpp"

namespace faultline::formats {
namespace {

double in_units(const ToldTime& time, Duration unit) {
  if (time.has_unit()) return static_cast<double>(time.units);
  return (static_cast<double>(time.units) + static_cast<double>(time.billionths) / 1e9) *
         static_cast<double>(unit);
}

}  // namespace

Column column_of(const Sample& sample, ToldTime Sample::Operation::*time) {
  Column column;
  std::int64_t least = std::numeric_limits<std::int64_t>::max();
  std::int64_t most = std::numeric_limits<std::int64_t>::min();
  std::size_t told = 0;
  for (const Sample::Operation& operation : sample.operations) {
    const ToldTime& one = operation.*time;
    told += one.has_unit() ? 1 : 0;
    column.is_dated = column.is_dated || one.kind == ToldTime::Kind::dated;
    column.has_zone = column.has_zone || one.has_zone;
    column.has_fraction = column.has_fraction || one.kind == ToldTime::Kind::fraction;
    column.places = std::max(column.places, one.places);
    const ToldTime& first = sample.operations.front().*time;
    const bool is_first = one.units == first.units && one.billionths == first.billionths;
    column.varies = column.varies || !is_first;
    least = std::min(least, one.units);
    most = std::max(most, one.units);
  }
  column.is_told = told == sample.operations.size();
  if (told > 0) return column;
  for (const Duration unit : kUnitsOfTimes) {
    const std::int64_t in_second = kSecond / unit;
    if (least >= kFirstSecond * in_second && most <= kLastSecond * in_second) column.unit = unit;
  }
  return column;
}

bool is_zero_never(const Sample& sample, Duration unit_of_duration) {
  constexpr Duration kFar = 20;
  if (!sample.names.is_duration || sample.tells_ends) return false;
  std::size_t zeros = 0;
  for (const Sample::Operation& operation : sample.operations) {
    const auto duration = operation.end.in_nanoseconds(unit_of_duration);
    if (!duration) return false;
    zeros += *duration == 0 ? 1 : 0;
    if (*duration != 0 && *duration < kFar * operation.end.step_in(unit_of_duration)) return false;
  }
  return 2 * zeros < sample.operations.size();
}

Layout layout_of(const Sample& sample, Duration unit_of_call, Duration unit_of_end) {
  std::map<std::string_view, std::vector<std::pair<double, double>>> clients;
  const auto step = [&](auto time, Duration unit) {  // of the clock
    const Column column = column_of(sample, time);
    return column.is_told ? 1.0 : static_cast<double>(unit) / std::pow(10, column.places);
  };
  using Operation = Sample::Operation;
  const double slack = step(&Operation::call, unit_of_call) + step(&Operation::end, unit_of_end);
  Layout layout;
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  double first = kInfinity;
  double last = -kInfinity;
  double last_call = -kInfinity;
  double first_end = kInfinity;
  double sum = 0;
  double sum_of_ends = 0;
  for (const Operation& operation : sample.operations) {
    double call = in_units(operation.call, unit_of_call);
    double end = in_units(operation.end, unit_of_end);
    if (sample.names.is_from_end) call -= end;
    if (sample.names.is_duration) end += call;
    layout.reversed += end + slack / 2 < call ? 1 : 0;
    clients[operation.client].emplace_back(call, end);
    first = std::min(first, call);
    last = std::max(last, end);
    last_call = std::max(last_call, call);
    first_end = std::min(first_end, end);
    sum += end - call;
    sum_of_ends += end;
  }
  layout.are_all_open = last_call < first_end;
  const bool are_told = !clients.begin()->first.empty();
  for (auto& [client, calls] : clients) {
    std::ranges::sort(calls);
    for (std::size_t i = 1; i < calls.size() && are_told; ++i) {
      ++layout.pairs;
      layout.unclear += calls[i - 1].second > calls[i].first ? 1 : 0;
      layout.overlaps += calls[i - 1].second > calls[i].first + slack ? 1 : 0;
    }
  }
  layout.share = sum / std::max(sum_of_ends, 1.0);
  layout.busy = sum / (static_cast<double>(clients.size()) * std::max(last - first, 1.0));
  return layout;
}

}  // namespace faultline::formats

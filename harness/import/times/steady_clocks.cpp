#include "harness/import/times/steady_clocks.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <vector>

namespace faultline {
namespace {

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
    const auto further = steady.clients.find(op.process);
    const Process client = further == steady.clients.end() ? op.process : further->second;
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

std::optional<Duration> steady_clocks_apart(const RecordedHistory& steady,
                                            const RecordedHistory& of_day) {
  constexpr Duration kSlack = kMillisecond;  // between two looks at clocks, or two ticks of one
  constexpr Duration kLongest = Duration{1} << 62;
  const std::vector<TwiceTimed> calls = calls_by_both(steady, of_day);
  if (calls.empty()) return std::nullopt;
  const auto [first, last] = std::ranges::minmax(calls, {}, &TwiceTimed::steady);
  const Duration length = std::max(last.steady - first.steady, Duration{1});
  // Of times that all count alike only the order had to be right: they may be milliseconds.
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

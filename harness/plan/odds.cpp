#include "harness/plan/odds.hpp"

#include <utility>

namespace faultline {
namespace {

// Returns each value as often as its weight says.
template <class Number = std::int64_t>
std::vector<Number> weighted(Number unit, const std::vector<std::pair<int, std::size_t>>& weights) {
  std::vector<Number> all;
  for (const auto& [value, weight] : weights) all.insert(all.end(), weight, value * unit);
  return all;
}

}  // namespace

// A user does not know which options a bug needs, so each one sometimes has an extreme value while
// most others are usual. With 0, the last three are left to the workload.
const std::vector<Dimension>& dimension_table() {
  using enum Dimension::Need;
  constexpr std::int64_t kOne = 1;
  static const std::vector<Dimension> kTable{
      // Each operation costs time, and more than a few hundred a second show no more.
      {&TestPlan::rate,
       no_limits,
       weighted(kOne, {{100, 2}, {200, 4}, {400, 3}, {800, 1}}),
       weighted(kOne, {{20, 1}, {100, 3}, {200, 3}, {400, 2}, {1000, 1}}),
       {1000}},
      {&TestPlan::burst,
       timed | no_limits | free_rate,
       {},
       weighted(kOne, {{0, 1}, {5, 4}, {10, 4}, {30, 1}}),
       {100}},
      {&TestPlan::time_limit,
       timed | no_limits | free_rate | quick,
       {},
       weighted(kSecond, {{20, 3}, {30, 4}, {60, 8}}),
       {12 * kSecond}},
      {&TestPlan::sequences, timed, {}, {50}},
      // Most rules are broken when several faults fall into one election.
      {&TestPlan::nemesis_interval, timed | no_limits | quick,
       weighted(kMillisecond, {{50, 5}, {150, 7}, {400, 3}, {1000, 1}, {2000, 1}}),
       weighted(kMillisecond, {{500, 1}, {1000, 8}, {2000, 1}})},
      // With slow messages more happens at the same time. With slower ones, elections hardly
      // succeed.
      {&TestPlan::latency, virtual_clock | no_limits | quick,
       weighted(kMicrosecond, {{1500, 3}, {5000, 1}, {12'000, 1}, {25'000, 1}}),
       weighted(kMicrosecond, {{100, 1}, {1500, 8}, {10'000, 1}})},
      // While TCP backs off, a healed node stays cut off, and the next fault misses its catch-up.
      {&TestPlan::resend_interval, quick, {}, weighted(kMillisecond, {{0, 1}, {200, 4}})},
      {&TestPlan::switches, holds | quick, {}, {0, 0, 100}},
      // A register forgets a lost write with the next one, so most keys have a short life.
      {&TestPlan::ops_per_key,
       none,
       {10, 20, 20, 100, 100, 400},
       {10, 50, 50, 400, 400},
       {50, 400}},
      {&TestPlan::values, none, {3, 5, 5, 10, 100}, weighted(kOne, {{3, 1}, {5, 8}, {100, 1}})},
      {&TestPlan::key_count, transactions, {}, weighted(kOne, {{0, 8}, {2, 1}, {30, 1}})},
      {&TestPlan::max_txn_length, transactions, {}, weighted(kOne, {{0, 8}, {2, 1}, {8, 1}})},
      {&TestPlan::max_writes_per_key,
       transactions,
       {},
       weighted(kOne, {{0, 8}, {4, 1}, {128, 1}}),
       {2, 4, 8}},
  };
  return kTable;
}

const Preset& presets::plain() {
  static const Preset kPreset;
  return kPreset;
}

// Few runs fit into an hour, and a third kind of fault often hides what two of them show.
const Preset& presets::real_time() {
  static const Preset kPreset{
      .percent = [](const Pool::Nemesis& kind) { return (kind.is_upkeep ? 6 : 3) * kind.share; }};
  return kPreset;
}

const Preset& presets::simulator() {
  static const Preset kPreset{&Dimension::simulator,
                              [](const Pool::Nemesis& kind) { return kind.percent; },
                              weighted(1, {{5, 5}, {3, 5}, {4, 1}, {7, 1}}),
                              {2, 3, 5, 5, 8},
                              {1, 2, 2, 3}};
  return kPreset;
}

// Each further node costs CPU time, and few bugs need more than three.
const Preset& presets::virtual_time() {
  static const Preset kPreset{
      .column = &Dimension::virtual_time,
      .percent = [](const Pool::Nemesis& kind) { return kind.share > 0 ? 50 : 0; },
      .nodes = weighted(1, {{1, 3}, {2, 1}, {3, 14}, {4, 2}, {5, 2}}),
      .max_steady_rate = 100};
  return kPreset;
}

const Preset& presets::heavy_load() {
  static const Preset kPreset{&Dimension::heavy, virtual_time().percent, {}, {3, 6}, {2, 4}, 1000};
  return kPreset;
}

}  // namespace faultline

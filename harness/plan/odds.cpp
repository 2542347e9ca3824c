#include "harness/plan/odds.hpp"

#include <map>

namespace faultline {
namespace {

// Returns each value as often as its weight says.
Dimension::Numbers weighted(std::int64_t unit, const std::map<std::int64_t, std::size_t>& weights) {
  Dimension::Numbers all;
  for (const auto& [value, weight] : weights) all.insert(all.end(), weight, value * unit);
  return all;
}

}  // namespace

void Dimension::set(TestPlan& plan, std::int64_t value) const {
  if (const auto* const count = std::get_if<int TestPlan::*>(&field)) {
    plan.** count = static_cast<int>(value);
  } else {
    plan.*std::get<Duration TestPlan::*>(field) = value;
  }
}

std::string Dimension::text(const TestPlan& plan) const {
  const auto* const count = std::get_if<int TestPlan::*>(&field);
  return count != nullptr ? std::to_string(plan.**count)
                          : seconds_text(plan.*std::get<Duration TestPlan::*>(field));
}

// The seed draws no option whose column is empty. With 0, the last three are left to the workload.
const std::vector<Dimension>& dimension_table() {
  constexpr Duration kS = kSecond;
  constexpr Duration kUs = kMicrosecond;
  static const std::vector<Dimension> kTable{
      // Virtual time has draw_nodes(), since the nodes decide which faults there are.
      {"nodes", &TestPlan::nodes, weighted(1, {{3, 5}, {4, 1}, {5, 5}, {7, 1}})},
      // Each operation costs time, and more than a few hundred a second show no more.
      {"rate",
       &TestPlan::rate,
       weighted(100, {{1, 2}, {2, 4}, {4, 3}, {8, 1}}),
       {100, 100, 200, 200, 400},
       {20, 1000},
       {1000}},
      {"burst", &TestPlan::burst, {}, {5, 10}, {0, 30}, {100}},
      {"time-limit", &TestPlan::time_limit, {}, {30 * kS, 60 * kS, 60 * kS}, {20 * kS}, {12 * kS}},
      // Most rules are broken when several faults fall into one election.
      {"nemesis-interval",
       &TestPlan::nemesis_interval,
       weighted(kMillisecond, {{50, 5}, {150, 7}, {400, 3}, {1000, 1}, {2000, 1}}),
       {kS},
       {kS / 2, 2 * kS}},
      // With slow messages more happens at the same time. With slower ones, elections hardly
      // succeed.
      {"latency",
       &TestPlan::latency,
       weighted(kUs, {{1500, 3}, {5000, 1}, {12'000, 1}, {25'000, 1}}),
       {1500 * kUs},
       {100 * kUs, 10'000 * kUs}},
      // While TCP backs off, a healed node stays cut off, and the next fault misses its catch-up.
      {"resend-interval", &TestPlan::resend_interval, {}, {kS / 5}, {0}},
      // A register forgets a lost write with the next one, so most keys have a short life.
      {"ops-per-key",
       &TestPlan::ops_per_key,
       {10, 20, 20, 100, 100, 400},
       {50, 400},
       {10},
       {50, 400}},
      {"values", &TestPlan::values, {3, 5, 5, 10, 100}, {5}, {3, 100}},
      {"key-count", &TestPlan::key_count, {}, {0}, {2, 30}},
      {"max-txn-length", &TestPlan::max_txn_length, {}, {0}, {2, 8}},
      {"max-writes-per-key", &TestPlan::max_writes_per_key, {}, {0}, {4, 128}, {2, 4, 8}},
  };
  return kTable;
}

}  // namespace faultline

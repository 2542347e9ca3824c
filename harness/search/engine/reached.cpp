#include "harness/search/engine/reached.hpp"

#include <algorithm>

#include "harness/core/assertion_mark.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/run/assertion_line.hpp"

namespace faultline {
namespace {

using Hash = std::uint64_t;

// The order counts.
Hash both(Hash a, Hash b) {
  Hash hash = (a ^ (a >> 31U)) * 0x9E3779B97F4A7C15U + b;
  hash = (hash ^ (hash >> 29U)) * 0xBF58476D1CE4E5B9U;
  return hash ^ (hash >> 32U);
}

// Until all is healed.
struct Faults {
  std::vector<const Op*> ops;
  Time end = kNever;
};

Faults faults_of(const History& history) {
  Faults faults;
  for (const Op& op : history) {
    if (!op.is_nemesis() || op.type != OpType::invoke) continue;
    if (op.f == f::kHealed) {
      faults.end = op.time;
      break;
    }
    if (is_fault_or_cure(op.f)) faults.ops.push_back(&op);
  }
  return faults;
}

}  // namespace

std::vector<Reached> asserted_in(const History& history) {
  const Faults faults = faults_of(history);
  std::vector<Reached> all;
  for (const Op& op : history) {
    const std::optional<AssertionMark> mark = AssertionMark::of(op);
    if (!mark || mark->time >= faults.end) continue;
    const auto later = std::ranges::upper_bound(faults.ops, mark->time, {}, &Op::time);
    const auto struck = static_cast<int>(later - faults.ops.begin());
    if (const auto guidance = parse_guidance(mark->line)) {
      all.push_back({stable_hash(guidance->message), mark->time, struck, guidance->score});
    } else if (const auto line = parse_assertion(mark->line); line && line->is_hit) {
      const Hash name = stable_hash(line->message);
      const bool is_goal = line->kind == AssertionKind::sometimes && line->holds;
      all.push_back({is_goal ? name : both(name, line->holds ? 1 : 0), mark->time, struck});
    }
  }
  return all;
}

}  // namespace faultline

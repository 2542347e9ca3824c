#include "checkers/transactions/standing.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/transactions/commit_order.hpp"
#include "checkers/transactions/schedules.hpp"

namespace faultline::transactions {
namespace {

// If two levels forbid the same anomalies, the one that is listed first counts as the weaker.
bool is_weaker(const Level& a, const Level& b) {
  return &a < &b && b.implies(a);
}

bool is_decided_by_anomalies(const Analysis& analysis, const Level& level) {
  if (analysis.order) return true;
  const std::optional<Isolation> isolation = isolation_of(level);
  return isolation ? !needs_schedule(analysis, *isolation) : !visibility_of(level);
}

bool search_level(const Transactions& history, const Analysis& analysis, const Level& level,
                  Budget& budget) {
  if (const auto isolation = isolation_of(level)) {
    return find_schedule(history, analysis, *isolation, level.extent, budget).is_possible;
  }
  return !find_commit_order(history, analysis, visibility_of(level).value(), budget).anomaly;
}

}  // namespace

void Standing::keep(const Level& level) {
  for (const Level& other : levels()) {
    if (level.implies(other)) states_[place_of(other)] = State::kept;
  }
}

void Standing::rule_out(const Level& level) {
  for (const Level& other : levels()) {
    if (other.implies(level)) states_[place_of(other)] = State::ruled_out;
  }
}

void Standing::rule_out(const Anomaly& anomaly) {
  for (const Level& level : levels()) {
    if (level.forbids_anomaly(anomaly.fault, anomaly.extent)) rule_out(level);
  }
}

std::vector<std::string_view> Standing::outermost(State state) const {
  std::vector<std::string_view> names;
  for (const Level& level : levels()) {
    const auto is_beyond = [&](const Level& other) {
      if (state_of(other) != state || state == State::undecided) return false;
      return state == State::kept ? is_weaker(level, other) : is_weaker(other, level);
    };
    if (state_of(level) == state && std::ranges::none_of(levels(), is_beyond)) {
      names.push_back(level.name);
    }
  }
  return names;
}

std::vector<std::string_view> Standing::strongest_kept() const {
  return outermost(State::kept);
}

std::vector<std::string_view> Standing::weakest_ruled_out() const {
  return outermost(State::ruled_out);
}

std::vector<std::string_view> Standing::undecided() const {
  return outermost(State::undecided);
}

std::string Standing::text() const {
  const std::vector<std::string_view> kept = strongest_kept();
  const bool is_complete = undecided().empty();
  std::string text = kept.empty() && is_complete ? "no level holds; " : "";
  if (!kept.empty()) text = fmt::format("no anomaly rules out {}; ", fmt::join(kept, ", "));
  text +=
      fmt::format("ruled out: {}, and all stronger levels", fmt::join(weakest_ruled_out(), ", "));
  return is_complete ? text : text + "; other levels were not decided";
}

bool is_short(const Transactions& history) {
  constexpr std::size_t kMaxMicroOps = 50'000;
  return history.micro_ops.size() <= kMaxMicroOps;
}

// Lists whose appends were all read have one order of writes. A serial order leaves nothing open
// even with unread appends: each of them comes after all reads that missed it, and without a cycle
// any such order will do.
bool needs_schedule(const Analysis& analysis, Isolation isolation) {
  if (analysis.accesses || analysis.may_have_single) return true;
  const auto& places = analysis.list_order.places;
  return isolation != Isolation::serial &&
         std::ranges::find(places, ListOrder::kUnread) != places.end();
}

void decide_other_levels(const Transactions& history, const Analysis& analysis, Budget& budget,
                         Standing& standing) {
  constexpr std::uint64_t kMaxSteps = 3'000'000;  // for one level; some hundredths of a second
  if (!analysis.has_cycles_sought) return;
  // The strongest level comes first, since it decides all others if it holds.
  for (std::size_t i = levels().size(); i-- > 0;) {
    const Level& level = levels()[i];
    if (standing.is_decided(level)) continue;
    if (is_decided_by_anomalies(analysis, level)) {
      standing.keep(level);
    } else if (is_short(history)) {
      budget.try_with_steps(kMaxSteps, [&] {
        if (search_level(history, analysis, level, budget)) return standing.keep(level);
        standing.rule_out(level);
      });
    }
  }
}

}  // namespace faultline::transactions

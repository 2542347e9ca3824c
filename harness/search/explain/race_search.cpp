#include "harness/search/explain/race_search.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/tested_command.hpp"

namespace faultline::explain {
namespace {

// A longer hold could fail the test for another reason, such as a time-out.
constexpr Duration kShortHold = 2 * kMillisecond;
constexpr Duration kRaceWindow = 3 * kMillisecond;
constexpr int kFuturesOfRace = 24;

// Tries futures for as long as all end as wanted. Returns nullopt if the time ran out before
// `count` of them did, and otherwise whether they did.
std::optional<bool> always(Outcome::Kind wanted, Laboratory& laboratory, const ScheduledTest& test,
                           Time fork, int count) {
  for (int begun = 0; begun < count; begun += 2) {
    const std::vector<Outcome> outcomes = laboratory.run(
        {{future_of(test, fork, begun), fork}, {future_of(test, fork, begun + 1), fork}});
    if (laboratory.is_time_up()) return std::nullopt;
    if (std::ranges::count(outcomes, wanted, &Outcome::kind) < 2) return false;
  }
  return true;
}

ScheduledTest with_op(ScheduledTest test, Time time, Symbol f, Value value = {}) {
  std::vector<Op>& ops = test.schedule.main.ops;
  ops.insert(std::ranges::upper_bound(ops, time, {}, &Op::time),
             {.time = time, .process = kNemesis, .f = f, .value = std::move(value)});
  return test;
}

ScheduledTest with_random_holds(const Original& original, Time from, Time to) {
  return with_op(with_op(original.ending_at(from), from, kStartHolds), to + kRaceWindow,
                 kStopHolds);
}

// Returns about the last moment from which other delays can still make the test pass.
Time last_open_moment(const Original& original, Laboratory& laboratory) {
  Time open = kMicrosecond;
  for (Time decided = original.visible; decided - open > kMillisecond;) {
    const Time middle = just_before((open + decided) / 2);
    const ScheduledTest test = with_random_holds(original, middle, decided);
    const auto always_fails = always(Outcome::Kind::same_failure, laboratory, test, middle, 16);
    if (!always_fails) break;
    (*always_fails ? decided : open) = middle;
  }
  return open;
}

std::optional<Hold> first_hold_after(Time fork, const History& history) {
  for (const Op& op : history) {
    std::optional<Hold> hold = Hold::of(op);
    if (hold && hold->until >= fork) return hold;
  }
  return std::nullopt;
}

// Returns the first hold of each future that ends as wanted. The latest are first, since they are
// closest to the race.
std::vector<Hold> suspected_holds(const Original& original, Laboratory& laboratory, Time fork,
                                  Outcome::Kind wanted) {
  constexpr int kFutures = 64;
  const ScheduledTest test = with_random_holds(original, fork, fork + kRaceWindow);
  std::vector<Experiment> experiments;
  experiments.reserve(kFutures);
  for (int i = 0; i < kFutures; ++i) experiments.push_back({future_of(test, fork, i), fork, true});
  std::vector<Hold> holds;
  for (const Outcome& outcome : laboratory.run(experiments)) {
    std::optional<Hold> hold = first_hold_after(fork, outcome.history);
    if (hold && outcome.kind == wanted) holds.push_back(std::move(*hold));
  }
  std::ranges::stable_sort(holds, std::greater(), &Hold::until);
  return holds;
}

}  // namespace

std::optional<Race> find_race(Original original, Laboratory& laboratory) {
  TestPlan& plan = original.test.plan;
  Result<TestedCommand> command = TestedCommand::of(plan.settings);
  if (plan.target != kCommandTarget || !command || original.aims != Aims::as_hit)
    return std::nullopt;
  command->pace.holds = kShortHold;
  command->pace.hold_gaps = 1;
  plan.settings = command->settings();
  plan.nemeses = {kHoldNemesis};
  plan.switches = 0;
  const Time fork = last_open_moment(original, laboratory);
  if (laboratory.is_time_up()) return std::nullopt;
  const ScheduledTest test = original.ending_at(fork);
  const Futures without = laboratory.try_futures(test, fork, 0, kFuturesOfRace);
  if (without.tried < kFuturesOfRace) return std::nullopt;
  // The hold must bring about the rarer outcome, so that chance cannot explain its effect.
  const bool fails = 2 * without.failed <= without.tried;
  const auto wanted = fails ? Outcome::Kind::same_failure : Outcome::Kind::no_failure;
  std::set<std::string> tried;
  for (const Hold& hold : suspected_holds(original, laboratory, fork, wanted)) {
    if (!tried.insert(hold.place).second) continue;
    const Hold asked{.place = hold.place, .length = kShortHold, .until = 2 * kRaceWindow};
    const ScheduledTest held = with_op(test, fork, kHoldThread, asked.value());
    const std::optional<bool> decides = always(wanted, laboratory, held, fork, kFuturesOfRace);
    if (!decides) break;
    if (!*decides) continue;
    // Another caller may get to the place first, so the stack is taken from this experiment.
    const Outcome shown = laboratory.run({{future_of(held, fork, 0), fork, true}}).front();
    if (std::optional<Hold> done = first_hold_after(fork, shown.history))
      return Race{std::move(*done), {fails ? kFuturesOfRace : 0, kFuturesOfRace}, without};
  }
  return std::nullopt;
}

}  // namespace faultline::explain

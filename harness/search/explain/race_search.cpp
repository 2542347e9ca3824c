#include "harness/search/explain/race_search.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "harness/core/tested_command.hpp"

namespace faultline::explain {
namespace {

// A longer hold could fail the test for another reason, such as a time-out.
constexpr Duration kShortHold = 2 * kMillisecond;
constexpr Duration kRaceWindow = 3 * kMillisecond;
constexpr int kFuturesOfRace = 24;

// Tries futures for as long as all fail, or all pass. Returns whether `count` of them did.
bool always(bool fails, Laboratory& laboratory, const ScheduledTest& test, Time fork, int count) {
  for (int begun = 0; begun < count; begun += 2) {
    if (laboratory.is_time_up()) return false;
    const Counting counting = fails ? Counting::same_failure : Counting::same_or_new_failure;
    if (laboratory.try_futures(test, fork, begun, 2, counting) != Futures{fails ? 2 : 0, 2})
      return false;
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
    (always(true, laboratory, test, middle, 16) ? decided : open) = middle;
  }
  return open;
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
    if (outcome.kind != wanted) continue;
    for (const Op& op : outcome.history) {
      const std::optional<Hold> hold = Hold::of(op);
      if (!hold || hold->until < fork) continue;
      holds.push_back(*hold);
      break;
    }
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
  const Time fork = last_open_moment(original, laboratory);
  if (laboratory.is_time_up()) return std::nullopt;
  const ScheduledTest test = original.ending_at(fork);
  const Futures without = laboratory.try_futures(test, fork, 0, kFuturesOfRace);
  // The hold must bring about the rarer outcome, so that chance cannot explain its effect.
  const bool fails = 2 * without.failed <= without.tried;
  const auto wanted = fails ? Outcome::Kind::same_failure : Outcome::Kind::no_failure;
  std::set<std::string> tried;
  for (Hold& hold : suspected_holds(original, laboratory, fork, wanted)) {
    if (!tried.insert(hold.place).second) continue;
    hold.length = kShortHold;
    const Hold asked{.place = hold.place, .length = hold.length, .until = 2 * kRaceWindow};
    const ScheduledTest held = with_op(test, fork, kHoldThread, asked.value());
    if (always(fails, laboratory, held, fork, kFuturesOfRace))
      return Race{hold, {fails ? kFuturesOfRace : 0, kFuturesOfRace}, without};
  }
  return std::nullopt;
}

}  // namespace faultline::explain

#include "harness/search/explain/passing_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/search/explain/story.hpp"

namespace faultline::explain {
namespace {

constexpr const char* kPassingFolder = "passing";

std::string sentence_of_omission(const Original& original, const RunEvent& event) {
  return fmt::format("It {} {}", event.kind == RunEvent::Kind::message ? "loses" : "leaves out",
                     phrase_of(original, event));
}

// The bug may well strike again later, so shorter runs follow the whole one.
std::vector<Change> changes_of(const Original& original, std::vector<TriedEvent> causes,
                               const Rise& rise, Time decided) {
  constexpr std::size_t kMaxCauses = 4;
  constexpr int kReseeds = 3;
  std::erase_if(causes, [](const TriedEvent& one) { return one.need != Need::needed; });
  std::ranges::stable_sort(causes, std::greater(), [](const auto& one) { return one.event->at; });
  causes.resize(std::min(causes.size(), kMaxCauses));
  const Time whole = original.test.schedule.main.end;
  std::vector<Time> ends{whole};
  for (const Time end : {just_after(original.visible), decided}) {
    if (end < ends.back()) ends.push_back(end);
  }
  const auto ending = [whole](Time end) {
    return end == whole
               ? "."
               : fmt::format(", and has no new faults or operations after {}.", moment_text(end));
  };
  std::vector<Change> changes;
  for (const Time end : ends) {
    for (const TriedEvent& cause : causes) {
      changes.push_back({{original.without(*cause.event, original.ending_at(end)),
                          just_before(original.fork_of(*cause.event))},
                         sentence_of_omission(original, *cause.event) + ending(end),
                         end == ends.back() ? 2 : 0});
    }
  }
  if (rise.from < whole) ends.push_back(rise.from);
  for (const Time end : ends) {
    for (int number = 0; number < kReseeds; ++number) {
      changes.push_back({{future_of(original.ending_at(end), rise.from, number), rise.from},
                         fmt::format("It has other random choices from {} on{}",
                                     moment_text(rise.from), ending(end)),
                         end == ends.back() ? 1 : 0});
    }
  }
  return changes;
}

// The events of one link, or of one log.
using Streams = std::map<std::string, std::vector<const RunEvent*>>;

Streams streams_of(const std::vector<RunEvent>& events, RunEvent::Kind kind) {
  const std::set<const RunEvent*> echoes = echoes_of_faults(events);
  Streams streams;
  for (const RunEvent& event : events) {
    if (event.kind == kind && !is_of_clients(event) && !echoes.contains(&event))
      streams[event.actor()].push_back(&event);
  }
  return streams;
}

bool is_alike(const RunEvent* a, const RunEvent* b) {
  if (a->kind == RunEvent::Kind::log) return pattern_of(*a) == pattern_of(*b);
  return a->text == b->text && (a->copies > 0) == (b->copies > 0);
}

// Returns the one or two lines of each stream's first difference, by the time of the earlier one.
std::multimap<Time, std::vector<Explanation::Difference>> differences_of(Streams failing,
                                                                         Streams passing) {
  constexpr Duration kSoon = 100 * kMillisecond;
  for (const auto& [actor, events] : passing) failing.try_emplace(actor);
  std::multimap<Time, std::vector<Explanation::Difference>> all;
  for (const auto& [actor, ours] : failing) {
    const std::vector<const RunEvent*>& theirs = passing[actor];
    const auto [our, their] = std::ranges::mismatch(ours, theirs, is_alike);
    const Time our_time = our == ours.end() ? kNever : (*our)->at;
    const Time their_time = their == theirs.end() ? kNever : (*their)->at;
    const Time time = std::min(our_time, their_time);
    if (time == kNever) continue;
    // A line that comes much later did not take the place of the other one.
    std::vector<Explanation::Difference> lines;
    if (our_time - time < kSoon) lines.push_back({true, line_of(**our)});
    if (their_time - time < kSoon) lines.push_back({false, line_of(**their)});
    // A message to all nodes is shown once.
    if (!all.contains(time)) all.emplace(time, lines);
  }
  return all;
}

}  // namespace

std::optional<Change> find_passing_change(const Original& original, Laboratory& laboratory,
                                          const std::vector<TriedEvent>& tried, const Rise& rise,
                                          Time decided) {
  std::vector<Change> changes = changes_of(original, tried, rise, decided);
  for (Change& change : changes) {
    if (laboratory.is_time_up()) {
      return *std::ranges::max_element(changes, {}, &Change::prospect);
    }
    using enum Outcome::Kind;
    Outcome::Kind kind = laboratory.run({change.experiment}).front().kind;
    // Many bugs of the simulator break a promise in nearly every run, mostly without harm.
    TestPlan& plan = change.experiment.test.plan;
    if (plan.agreement && (kind == known_failure || kind == new_failure)) {
      change.sentence +=
          fmt::format(" It has --no-agreement{}, since nodes still break a promise in it.",
                      plan.protocol ? " and --no-protocol" : "");
      plan.agreement = plan.protocol = false;
      kind = laboratory.run({change.experiment}).front().kind;
    }
    if (kind == no_failure) return std::move(change);
  }
  return std::nullopt;
}

std::optional<Explanation::PassingRun> store_passing_run(const Original& original,
                                                         const RunDirectory& failing,
                                                         const Change& change, Runner& runner) {
  const std::filesystem::path folder = failing.file(kPassingFolder);
  std::filesystem::remove_all(folder);
  Trial trial{.test = change.experiment.test,
              .keep = Trial::Keep::all,
              .results = folder.string(),
              .uses_checkpoints = false};
  TestPlan& plan = trial.test.plan;
  plan.trace = true;
  TrialOutcome outcome = runner.run_one(trial);
  const Verdict verdict = outcome.verdict();
  if (outcome.was_cut_short || verdict == Verdict::invalid) {
    std::filesystem::remove_all(folder);
    return std::nullopt;
  }
  const StoredRun stored = std::move(outcome).stored();
  const History history = history_of({stored.run, plan, std::nullopt}).ops;
  const EventLog log = require(read_event_log(stored.run, history));
  return Explanation::PassingRun{
      change.sentence, std::string(to_string(verdict)), stored.run.path().string(),
      test_command("--schedule " + shell_word(stored.run.file(kScheduleFile).string()), failing),
      first_differences(original.events, log.events)};
}

std::vector<Explanation::Difference> first_differences(const std::vector<RunEvent>& failing,
                                                       const std::vector<RunEvent>& passing) {
  constexpr int kMaxOfKind = 2;
  std::multimap<Time, std::vector<Explanation::Difference>> first;
  for (const RunEvent::Kind kind : {RunEvent::Kind::message, RunEvent::Kind::log}) {
    const auto all = differences_of(streams_of(failing, kind), streams_of(passing, kind));
    const auto count = std::min<std::ptrdiff_t>(kMaxOfKind, std::ssize(all));
    first.insert(all.begin(), std::next(all.begin(), count));
  }
  std::vector<Explanation::Difference> lines;
  for (const auto& [time, pair] : first) {
    // A much later difference only says that the runs have drifted apart.
    if (time - first.begin()->first > kSecond) break;
    lines.insert(lines.end(), pair.begin(), pair.end());
  }
  return lines;
}

}  // namespace faultline::explain

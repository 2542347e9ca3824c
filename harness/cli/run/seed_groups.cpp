#include "harness/cli/run/seed_groups.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>
#include <sstream>
#include <tuple>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/planning/command_plans.hpp"
#include "harness/recordings/virtual_end.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/failure_story.hpp"
#include "harness/report/results.hpp"

namespace faultline::cli {
namespace {

std::string repeat_of_seed(const FinishedTrial& run) {
  return own_command(command_target().arguments(run.trial.test.plan));
}

// Many programs probe for a feature and then do without it. A feature that they need is missing
// under every seed, so only a failure of the first seed gets this note.
std::string note_on_refusals(const FinishedTrial& run) {
  const auto stored = RunDirectory::open("", run.outcome.directory);
  if (!stored || run.trial.test.plan.seed != kQuietSeed) return "";
  const std::string refused = refused_features(*stored);
  if (refused.empty()) return "";
  return fmt::format("  note: the command asked for something that virtual time lacks ({})\n",
                     refused);
}

}  // namespace

std::string next_steps_of(const FinishedTrial& run) {
  const std::string place = shell_word(run.outcome.directory);
  std::string text = fmt::format(
      "  output   {}/n1.log\n  repeat   {}\n           in {}, with the same variables\n  replay   "
      "{}\n",
      place, repeat_of_seed(run), printable(std::filesystem::current_path().string()),
      own_command("replay " + place));
  if (run.outcome.verdict() != Verdict::invalid) return text;
  return note_on_refusals(run) + text +
         fmt::format("  shrink   {}\n  debug    {}\n  explain  {}\n",
                     own_command("shrink " + place), own_command("debug " + place),
                     own_command("explain " + place));
}

void SeedGroups::add(FinishedTrial run) {
  const auto shared = std::make_shared<FinishedTrial>(std::move(run));
  const Report& report = shared->outcome.report();
  const std::uint64_t seed = shared->trial.test.plan.seed;
  tally_.add(report.verdict);
  if (report.verdict == Verdict::valid && notes_.empty()) notes_ = shared->outcome.output;
  if (report.verdict == Verdict::unknown)
    add_to({}, {"undecided: " + report.reason, {seed}, shared});
  for (const Finding& finding : report.findings) {
    add_to({finding.kind, finding.identity},
           {finding.reason, {seed}, shared, &finding == report.findings.data()});
  }
  if (shared.use_count() == 1) shared->outcome.discard();
}

// The best example is seed 1, which delays nothing. The next best has few holds, but some: they say
// where in the code the delay matters.
void SeedGroups::add_to(const Key& key, Group one) {
  const auto rank = [](const Group& group) {
    const std::int64_t holds = group.example->outcome.tally.faults();
    return std::tuple(!group.is_first_finding, group.example->trial.test.plan.seed != kQuietSeed,
                      holds == 0, holds, group.example->trial.id);
  };
  Group& group = groups_[key];
  group.seeds.insert(std::ranges::lower_bound(group.seeds, one.seeds.front()), one.seeds.front());
  if (group.example && rank(group) <= rank(one)) return;
  if (group.example.use_count() == 1) group.example->outcome.discard();
  one.seeds = std::move(group.seeds);
  group = std::move(one);
}

std::vector<const SeedGroups::Group*> SeedGroups::in_order() const {
  std::vector<const Group*> all;
  all.reserve(groups_.size());
  for (const auto& [key, group] : groups_) all.push_back(&group);
  std::ranges::stable_sort(all, std::greater(), [](const Group* group) {
    return std::pair(group->example->outcome.verdict(), group->seeds.size());
  });
  return all;
}

std::vector<FinishedTrial*> SeedGroups::examples() const {
  std::vector<FinishedTrial*> all;
  for (const Group* const group : in_order()) {
    if (std::ranges::count(all, group->example.get()) == 0)
      all.insert(all.begin(), group->example.get());
  }
  return all;
}

std::string SeedGroups::summary() const {
  if (tally_.runs() == 0) return "no seed has ended";
  std::string text = fmt::format("{} of {} failed", tally_.invalid, counted(tally_.runs(), "seed"));
  if (tally_.unknown > 0) text += fmt::format(", and {} had no result", tally_.unknown);
  if (tally_.missing > 0) return text + "; the search was interrupted";
  const auto is_constant = [this](const auto& group) {
    return group.second.seeds.size() == tally_.runs();
  };
  if (tally_.invalid < tally_.runs() || tally_.runs() == 1) return text;
  return text + (std::ranges::any_of(groups_, is_constant)
                     ? ": the command fails under every seed, so it is not flaky; does it pass "
                       "without faultline?"
                     : ": the command fails under every seed, but in different ways");
}

std::string SeedGroups::headline_of(const Group& group) const {
  constexpr std::size_t kMaxSeeds = 8;
  const std::span seeds = group.seeds;
  return fmt::format("{} under {} ({}{})", group.what,
                     seeds.size() == tally_.runs() && tally_.runs() > 1
                         ? "every seed"
                         : fmt::format("{} of {}", seeds.size(), counted(tally_.runs(), "seed")),
                     fmt::join(seeds.first(std::min(seeds.size(), kMaxSeeds)), ", "),
                     seeds.size() > kMaxSeeds ? ", ..." : "");
}

Results SeedGroups::results() const {
  Results all{"", tally_.verdict(), summary(), {}};
  for (const Group* const group : in_order()) {
    const TrialOutcome& example = group->example->outcome;
    all.runs.push_back(
        {.name = group->what,
         .verdict = example.verdict(),
         .reason = headline_of(*group),
         .facts = {{"run", example.directory}},
         .counterexample = group->is_first_finding ? brief_evidence(example.report()) : "",
         .repeat = repeat_of_seed(*group->example),
         .story = group->is_first_finding ? stored_story(example.directory) : ""});
  }
  return all;
}

void SeedGroups::print() const {
  constexpr std::size_t kMaxDetailed = 3;
  std::size_t shown = 0;
  for (const Group* const group : in_order()) {
    const FinishedTrial& example = *group->example;
    fmt::print("\n{}\n", headline_of(*group));
    if (++shown > kMaxDetailed || !group->is_first_finding) {
      fmt::print("  repeat   {}\n", repeat_of_seed(example));
      fmt::print("  stored   {}\n", example.outcome.directory);
      continue;
    }
    // `go test` and others read our output, and must not take these lines for their own.
    const std::string story = stored_story(example.outcome.directory);
    std::istringstream evidence(brief_evidence(example.outcome.report()) +
                                (story.empty() ? "" : "\n") + story);
    for (std::string line; std::getline(evidence, line);) fmt::print("  | {}\n", line);
    std::istringstream notes(example.outcome.output);
    for (std::string line; std::getline(notes, line);) fmt::print("  {}\n", line);
    fmt::print("{}", next_steps_of(example));
  }
  fmt::print("\n{}\n", verdict_line(tally_.verdict(), summary()));
}

void SeedGroups::print_json() const {
  Json groups = Json::array();
  for (const Group* const group : in_order()) {
    const FinishedTrial& example = *group->example;
    groups.push_back({{"reason", group->what},
                      {"seeds", group->seeds},
                      {"run", example.outcome.directory},
                      {"repeat", repeat_of_seed(example)}});
  }
  fmt::print("{}\n", dump_line({{"verdict", to_string(tally_.verdict())},
                                {"reason", summary()},
                                {"seeds", tally_.runs()},
                                {"failed", tally_.invalid},
                                {"groups", groups}}));
}

}  // namespace faultline::cli

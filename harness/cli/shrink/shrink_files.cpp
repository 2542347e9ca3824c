#include "harness/cli/shrink/shrink_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/failure_files.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/recordings/test_files.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/verdict/earlier_failure.hpp"

namespace faultline::cli {
namespace {

std::string reason_of(const SameFailure& failure, const StoredRun& last) {
  const FoundFailure found = failure.find_in(last.judgement.report);
  return fmt::format("{}: {}", failure.name.check,
                     found ? found.finding().reason : "the last run did not have the failure");
}

void write_file(const std::string& path, const std::string& text) {
  AtomicFile file = require(AtomicFile::create(path, AtomicFile::Existing::replace));
  require(file.write(text));
  require(file.commit());
}

}  // namespace

void write_schedules(const ShrinkResult& search, const std::vector<OtherFailure>& others,
                     const StoredRun& last, const ShrinkOptions& options, ShrinkEnd& end) {
  constexpr std::size_t kMaxOthers = 10;
  const auto command_for = [runs = search.runs_to_fail](const std::string& file) {
    return own_command("test --schedule " + shell_word(file) +
                       (runs == 1 ? "" : fmt::format(" --test-count {}", runs)));
  };
  const ScheduledTest& test = search.shrunk.test;
  const std::string text = schedule_text(
      test, {fmt::format("What faultline shrink left of {}: {}.", end.recorded,
                         extent_text(extent_of(test))),
             reason_of(end.failure, last),
             "faultline test --schedule THIS-FILE exits with 1 as long as that is so."});
  require(last.run.write_text(kScheduleFile, text));
  end.schedule = options.output.value_or(last.run.file(kScheduleFile).string());
  if (options.output) write_file(end.schedule, text);
  end.command = command_for(end.schedule);
  for (std::size_t i = 0; i < std::min(others.size(), kMaxOthers); ++i) {
    const std::string file = last.run.file(fmt::format("other-failure-{}.jsonl", i + 1)).string();
    write_file(file, others[i].schedule);
    end.others.push_back({others[i], file, command_for(file)});
  }
}

void write_regression_test(RegressionTest found, const StoredRun& last,
                           const ShrinkOptions& options, ShrinkEnd& end) {
  const FailureName& name = end.failure.name;
  found.test.plan.failed_with = finding_name(name.check, name.kind, name.identity);
  found.test.plan.failed_in = found.rate.text();
  std::vector<std::string> comments{
      fmt::format("A regression test that faultline shrink made of {}.", printable(end.recorded)),
      printable(reason_of(end.failure, last))};
  if (found.failed == 0)
    comments.emplace_back("It repeats one run, so a change of the program may hide the bug.");
  const auto store = [&](std::string_view file, const std::string& text, const std::string& copy) {
    require(last.run.write_text(file, text));
    if (!copy.empty()) write_file(copy, text);
    return copy.empty() ? last.run.file(file).string() : copy;
  };
  const bool is_scenario = found.test.random && found.test.plan.has_steps();
  std::filesystem::path copy = options.test.value_or("");
  if (!is_scenario && has_yaml_name(copy)) copy.replace_extension(".jsonl");
  const bool wants_yaml = has_yaml_name(copy);
  end.replay = options.results == kResultsRoot ? "replay" : "replay " + shell_word(last.run.path());
  ShrinkEnd::Test& test = end.test;
  test = {
      .runs = found.test.runs, .failed = found.failed, .tried = found.tried, .rate = found.rate};
  test.file = store(kRegressionFile, schedule_text(found.test, comments), wants_yaml ? "" : copy);
  test.command = own_command("test --schedule " + shell_word(test.file));
  if (!is_scenario) return;
  test.steps = scenario_text(found.test.plan, test.runs);
  test.scenario =
      store("regression.yaml", fmt::format("# {}\n{}", fmt::join(comments, "\n# "), test.steps),
            wants_yaml ? copy : "");
  if (wants_yaml || copy.empty())
    test.command = own_command("test --scenario " + shell_word(test.scenario));
}

}  // namespace faultline::cli

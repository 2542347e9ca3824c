#include "harness/recordings/recorded_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/node_naming.hpp"
#include "harness/recordings/full_paths.hpp"
#include "harness/recordings/restored_run.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

// The first line of the file has the plan, too, with its paths as they were written.
Result<ScheduledTest> read_schedule_with(const std::filesystem::path& file, const TestPlan& plan) {
  const Result<Source> source = Source::open(file);
  if (!source) return source.error();
  const std::string_view text = source->text();
  const std::string first = schedule_text({plan, Schedule()});
  std::string changed = first.substr(0, first.find('\n'));
  changed += text.substr(std::min(text.find('\n'), text.size()));
  return read_schedule(Source::of_text(source->name(), std::move(changed)));
}

}  // namespace

RecordedRun open_recorded(const std::string& command, const std::string& results,
                          const std::optional<std::string>& which) {
  if (which && which->empty()) {
    throw UsageError(
        fmt::format("{} '': expected a run's directory, or its name below {}", command, results));
  }
  RunDirectory run = require<UsageError>(RunDirectory::open(results, which.value_or("")));
  const Json stored = require<UsageError>(run.read_json(kTestFile));
  auto plan = plan_from_json(stored);
  if (!plan) {
    throw UsageError(fmt::format("{}: {}", run.file(kTestFile).string(), plan.error().message));
  }
  name_nodes_as_in(*plan);
  // From another directory than that of the run its paths lead nowhere.
  const TestPlan as_written = *plan;
  if (!use_stored_services(*plan, folder_with_bundle(run))) {
    use_full_paths(stored, *plan);
    if (!find_target(plan->target)) plan->target = stored.value(kTargetFolder, plan->target);
  }
  RecordedRun recorded{std::move(run), std::move(*plan), {}};
  const std::filesystem::path schedule = recorded.run.file(kScheduleFile);
  std::error_code error;
  if (std::filesystem::exists(schedule, error)) {
    auto test = recorded.plan == as_written ? read_schedule(schedule)
                                            : read_schedule_with(schedule, recorded.plan);
    ScheduledTest read = require<UsageError>(std::move(test));
    if (!read.random) recorded.schedule = std::move(read.schedule);
  }
  return recorded;
}

void restore_secrets(RecordedRun& recorded) {
  require_complete(recorded.run);
  for (std::string& setting : recorded.plan.settings) {
    // The placeholders stand for the secrets as JSON spells them.
    const Json whole =
        Json::parse(with_supplied_secrets(recorded.run, Json(setting).dump()), nullptr, false);
    if (!whole.is_string())
      throw UsageError("a secret does not have the value that it had in the run");
    setting = whole.get<std::string>();
  }
}

void require_target(const RecordedRun& recorded) {
  if (const auto target = find_target(recorded.plan.target)) {
    // A simulated run or a run of images may come from anybody, so it must not choose programs.
    if (traits_of(recorded.plan.environment).emulates_kernel &&
        !has_compose_file(recorded.plan, *target))
      restore_search_path(recorded.run);
    return;
  }
  const Json stored = require<UsageError>(recorded.run.read_json(kTestFile));
  const std::string folder = stored.value(kTargetFolder, "");
  std::error_code ignored;
  if (folder.empty() || std::filesystem::exists(folder, ignored)) return;  // who reads it complains
  throw UsageError(
      fmt::format("--target {}: {}, neither here nor in ./targets, and the folder of this run, {}, "
                  "is gone: run this from where it is now, or restore it",
                  printable(stored.value("target", "")), kNoSuchName, printable(folder)));
}

RecordedHistory history_of(const RecordedRun& recorded) {
  return require<UsageError>(read_history(recorded.run.file(kHistoryFile)));
}

bool is_whole(const History& history) {
  return !history.empty() && history.back().is_nemesis() && history.back().f == f::kFinished &&
         history.back().type == OpType::info;
}

Symbol stop_reason(const History& history) {
  return is_whole(history) ? history.back().error : Symbol();
}

}  // namespace faultline

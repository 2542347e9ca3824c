#include "harness/cli/replay_output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/cli/judgement_output.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/session/second_run.hpp"
#include "harness/session/virtual_stop.hpp"

namespace faultline::cli {

void ReplayOutput::say(const std::string& line) const {
  if (!json_) fmt::print("{}\n", line);
}

void ReplayOutput::show(const StoredRun& done, const TestPlan* plan) const {
  const TestPlan& its = plan != nullptr ? *plan : recorded_.plan;
  if (virtual_stop() == kNever) add_messages_to_report(done, its);  // It would stop again.
  if (!json_) print_judgement(done.judgement, its, done.run);
}

void ReplayOutput::add(const StoredRun& done, const TestPlan* plan) {
  const TestPlan& its = plan != nullptr ? *plan : recorded_.plan;
  runs_.push_back(result_of(done.judgement, its, done.run, done.wall_seconds));
  if (json_) fmt::print("{}\n", dump_line(results_json(done.judgement, its, done.run)));
  flush_output();
}

Verdict ReplayOutput::conclude(Verdict verdict, const std::string& meaning, std::size_t planned,
                               const Json* more) {
  const auto violated = std::ranges::count(runs_, Verdict::invalid, &RunResult::verdict);
  if (json_) {
    Json summary{{"verdict", to_string(verdict)},  {"reason", meaning},
                 {"recorded", path_of_recorded()}, {"attempts", planned},
                 {"done", runs_.size()},           {"violated", violated}};
    if (more != nullptr) summary.update(*more);
    fmt::print("{}\n", dump_line({{"summary", summary}}));
  }
  if (files_.wanted()) files_.write({"", verdict, meaning, std::move(runs_)});
  if (!json_) files_.print_places();
  return verdict;
}

}  // namespace faultline::cli

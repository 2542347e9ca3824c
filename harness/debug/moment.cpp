#include "harness/debug/moment.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/recordings/client_nodes.hpp"
#include "harness/report/content/facts/run_focus.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/content/story/finding_words.hpp"
#include "harness/verdict/crashes/node_deaths.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline::debug {
namespace {

using Step = FailureStory::Step;

std::vector<NodeId> first_node_of(const std::vector<std::string>& names) {
  const auto node = names.empty() ? std::nullopt : node_named(names.front());
  return node && *node != kClients ? std::vector{*node} : std::vector<NodeId>();
}

// A node that does not come back is found long after the first of its ends.
std::optional<Time> time_of_end(const Finding& finding, const CheckedRun& run) {
  if (finding.kind == run_kind::kNodeDown && !finding.nodes.empty()) {
    for (const NodeDeath& death : read_node(run, finding.nodes.front()).deaths) {
      if (std::ranges::count(finding.events, death.event) > 0) return death.moment();
    }
  }
  const bool is_end = finding.kind == run_kind::kNodeCrashed ||
                      finding.kind == run_kind::kNodeExited ||
                      finding.kind == run_kind::kSanitizerReport;
  return is_end ? finding.time : std::nullopt;
}

Moment moment_of_step(const Step& step) {
  Moment moment{.time = step.at, .nodes = first_node_of(step.lanes), .may_be_too_late = true};
  if (step.kind == FailureStory::Kind::message && step.lanes.size() == 2) {
    moment.kind = Moment::Kind::send;
    moment.receiver = node_named(step.lanes[1]).value_or(kClients);
    moment.description = "before it sends this message: " + step.text;
  } else if (step.began < step.at) {
    moment.kind = Moment::Kind::send;
    moment.earliest = step.began;
    moment.description = "before it answers the client: " + step.text;
  } else {
    moment.description = "at the time of this: " + step.text;
  }
  return moment;
}

// The time of an end is rounded, and the call that makes it takes a microsecond, too.
Moment moment_of_end(const Finding& finding, Time time) {
  return {.kind = Moment::Kind::failure,
          .time = time + 2 * kMicrosecond,
          .nodes = first_node_of(finding.nodes),
          .description = "at its end: " + storytelling::title_of(finding),
          .may_be_too_late = true};
}

// A crash or a broken rule is nearer to the cause than what clients see of it later.
const Finding& finding_to_blame(const std::vector<StoredFinding>& findings, const CheckedRun& run) {
  const Finding* blamed = &findings.front().finding;
  Time earliest = blamed->time.value_or(kNever);
  for (const auto& [check, finding] : findings) {
    const auto time =
        finding.kind == run_kind::kBrokenRule ? finding.time : time_of_end(finding, run);
    if (!time || *time >= earliest) continue;
    blamed = &finding;
    earliest = *time;
  }
  return *blamed;
}

std::optional<Step> step_to_blame(const Finding& finding, const StorySources& sources) {
  std::vector<Step> steps = storytelling::breach_steps(finding, sources.history);
  const auto message = std::find_if(steps.rbegin(), steps.rend(), [&](const Step& step) {
    return step.kind == FailureStory::Kind::message &&
           std::ranges::count(finding.nodes, step.lanes.front()) > 0;
  });
  if (message != steps.rend()) return *message;
  if (auto write = storytelling::lost_write_of(finding, sources)) return write;
  steps = storytelling::operation_steps(finding, sources);
  const auto wrong = std::ranges::find(steps, FailureStory::Kind::failure, &Step::kind);
  return wrong == steps.end() ? std::nullopt : std::optional(*wrong);
}

std::vector<StoredFinding> stored_findings(const Json& results, const History& history) {
  return results.is_object() && !history.empty() ? findings_in(results, history)
                                                 : std::vector<StoredFinding>();
}

Json stored_results(const RecordedRun& recorded) {
  const auto results = recorded.run.read_json(kResultsFile);
  return results ? *results : Json();
}

}  // namespace

Moment blamed_moment(const RecordedRun& recorded, const History& history) {
  const Json results = stored_results(recorded);
  const std::vector<StoredFinding> findings = stored_findings(results, history);
  const bool is_command = recorded.plan.target == kCommandTarget;
  if (findings.empty()) {
    const Time begin = is_command || history.empty() ? 0 : history.front().time;
    return {.time = begin, .nodes = {0}, .description = "at the beginning of the test"};
  }
  if (is_command) {
    return {.kind = Moment::Kind::any_failure,
            .time = history.back().time + kMicrosecond,
            .description = "at its end",
            .may_be_too_late = true};
  }
  const CheckedRun run{recorded.plan, history, recorded.run.path()};
  const Finding& finding = finding_to_blame(findings, run);
  if (const auto end = time_of_end(finding, run)) return moment_of_end(finding, *end);
  const Time time = finding.time.value_or(history.back().time);
  const StorySources sources{history, results, recorded.plan.nodes,
                             nodes_with_clients(recorded.plan, recorded.run)};
  return moment_of_step(
      step_to_blame(finding, sources).value_or(storytelling::finding_step(finding, time)));
}

Moment moment_of_story_line(const RecordedRun& recorded, const History& history, std::size_t line) {
  const std::optional<FailureStory> story = story_of(recorded, history);
  if (!story) throw UsageError("--line: only a run that has failed has a story");
  if (line > story->steps.size()) {
    throw UsageError(
        fmt::format("--line {}: the story has {}", line, counted(story->steps.size(), "line")));
  }
  const Step& step = story->steps[line - 1];
  const CheckedRun run{recorded.plan, history, recorded.run.path()};
  for (const auto& [check, finding] : stored_findings(stored_results(recorded), history)) {
    if (finding.nodes == step.lanes && time_of_end(finding, run) == step.at)
      return moment_of_end(finding, step.at);
  }
  return moment_of_step(step);
}

}  // namespace faultline::debug

#include "harness/report/content/facts/run_cause.hpp"

#include <functional>
#include <set>
#include <string>
#include <utility>

#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/report/content/events/log_lines.hpp"
#include "harness/report/content/events/trace_messages.hpp"
#include "harness/report/content/facts/run_diagram.hpp"
#include "harness/report/content/facts/run_focus.hpp"
#include "harness/report/content/run_events.hpp"
#include "harness/report/content/story/run_story.hpp"
#include "harness/report/content/story/timeline.hpp"
#include "harness/run/own_ops/cluster_waits.hpp"

namespace faultline {
namespace {

std::string command_on(const char* command, const RunDirectory& run) {
  return own_command(std::string(command) + " " + shell_word(run.path().string()));
}

void add_explanation(const JudgedRun& judged, RunPage& page) {
  if (page.verdict != Verdict::invalid || !judged.plan.is_in_virtual_time()) return;
  auto explanation = read_explanation(judged.run);
  if (explanation) page.explanation = std::move(*explanation);
  if (page.explanation) return;
  page.unexplained = {explanation
                          ? "This command finds the cause by experiments, and adds it to this page:"
                          : explanation.error().message,
                      command_on("explain", judged.run)};
}

// A trace knows more than the marks in the history, if it knows of any leader.
void add_leaders(const NodeStates& states, RunPage& page) {
  std::vector<RunPage::Leader> leaders;
  for (const NodeStates::Stretch& led : states.stretches) {
    if (led.phase == NodeStates::Phase::leader)
      leaders.push_back({led.begin, led.end, node_name(led.node), led.term});
  }
  if (!leaders.empty()) page.leaders = std::move(leaders);
}

// If nobody has watched the leaders, a wait says only who led at that instant.
std::vector<RunPage::Leader> leaders_for_story(const History& history, const RunPage& page) {
  if (!page.leaders.empty()) return page.leaders;
  std::vector<RunPage::Leader> seen = leaders_seen(history);
  std::set<Time> sightings;
  for (const Op& op : history) {
    if (op.is_nemesis() && op.type != OpType::invoke && leader_seen_by(op))
      sightings.insert(op.time);
  }
  std::erase_if(seen, [&](const RunPage::Leader& one) { return !sightings.contains(one.at); });
  for (RunPage::Leader& leader : seen) leader.until = leader.at;
  return seen;
}

void add_cluster(const JudgedRun& judged, RunPage& page) {
  ClusterView& view = page.cluster.emplace();
  for (NodeId node = 0; node < judged.plan.nodes; ++node) view.nodes.push_back(node_name(node));
  if (traits_of(judged.plan.environment).emulates_kernel)
    view.debug = command_on("debug", judged.run);
  for (auto& change : storytelling::timeline_of(judged.history, view.nodes, {}).changes) {
    ClusterView::Change now{change.at, {}, std::move(change.cut)};
    for (const std::string& node : view.nodes) now.conditions.push_back(change.conditions[node]);
    const bool is_same = !view.changes.empty() && view.changes.back().cut == now.cut &&
                         view.changes.back().conditions == now.conditions;
    if (!is_same) view.changes.push_back(std::move(now));
  }
}

// The diagram is made here, and is not read from the run's directory: anybody may have put a
// picture with a script there.
Result<void> add_space_time(const JudgedRun& judged, RunPage& page) {
  const Result<NodeStates> states = node_states_of(judged.run);
  if (!states) return states.error();
  add_leaders(*states, page);
  Focus focus =
      focus_of(judged.results, judged.history, page.explanation ? &*page.explanation : nullptr);
  add_states(*states, focus.window.to, *page.cluster);
  widen_if_small(judged.run, judged.history, focus);
  Result<SpaceTime> diagram = run_diagram(judged.plan, judged.run, judged.history, *states, focus);
  if (!diagram) return diagram.error();
  page.space_time_title = focus.title;
  if (!diagram->rows.empty()) page.space_time = std::move(*diagram);
  return {};
}

}  // namespace

void add_findings(const Json& results, const History& history, RunPage& page) {
  std::set<std::string> checks;
  for (const auto& [check, finding] : findings_in(results, history)) {
    const bool is_first = checks.empty();
    if (is_first && page.timed) page.failed_at = finding.time;
    if (checks.insert(check).second && (!is_first || page.counterexample.empty())) {
      page.findings.push_back({check, finding.kind, finding.reason});
    }
  }
  page.known_bugs = results.value("known_bugs", Json());
}

void add_story(const JudgedRun& judged, RunPage& page) {
  if (page.verdict != Verdict::invalid || !page.timed) return;
  const bool has_programs = traits_of(judged.plan.environment).emulates_kernel;
  StorySources sources{judged.history,
                       judged.results,
                       judged.plan.nodes,
                       page.operations.nodes,
                       leaders_for_story(judged.history, page),
                       judged.evidence,
                       page.explanation ? &*page.explanation : nullptr};
  if (has_programs) sources.log = read_log_lines(judged.run, {}, {}).events;
  const Result<Source> trace =
      has_trace(judged.run) ? Source::open(judged.run.file(sim::kTraceFile)) : Error{};
  // A real client may read until the connection is closed. That comes in a packet of its own, which
  // the trace lacks, and another client may get an answer meanwhile.
  const Duration time_to_read = kMillisecond / 10 + (has_programs ? 2 * judged.plan.latency : 0);
  if (trace)
    sources.answering_node = std::bind_front(answering_node, std::cref(*trace), time_to_read);
  page.story = failure_story(sources);
}

void add_cause(const JudgedRun& judged, RunPage& page) {
  add_explanation(judged, page);
  if (!page.timed) return;
  add_cluster(judged, page);
  const bool is_traced = page.cluster->is_traced = has_trace(judged.run);
  if (page.verdict != Verdict::invalid && !is_traced) return;
  if (page.verdict != Verdict::invalid && interrupted()) {  // A long trace takes seconds to read.
    page.space_time_hint = {"The run was interrupted. This command draws its messages:",
                            command_on("diagram", judged.run)};
  } else if (const Result<void> added = add_space_time(judged, page); !added) {
    page.space_time_hint = {added.error().message};
  } else if (!judged.plan.is_in_virtual_time()) {
    page.space_time_hint = {
        "In real time messages are not recorded, and log lines have no times: they stand under "
        "Node logs."};
  } else if (!is_traced) {
    page.space_time_hint = {
        "Messages were not recorded. This command repeats the run and adds them:",
        command_on("diagram", judged.run)};
  }
}

}  // namespace faultline

#include "harness/report/content/facts/run_focus.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/report/content/facts/old_results.hpp"
#include "harness/report/content/run_events.hpp"

namespace faultline {
namespace {

constexpr Duration kBeforeMoment = 2 * kSecond;
constexpr Duration kAfterMoment = 300 * kMillisecond;
constexpr Duration kAroundCause = 10 * kMillisecond;

Json member_of(const Json& object, const char* name) {
  return object.is_object() ? object.value(name, Json()) : Json();
}

std::string text_member(const Json& object, const char* name) {
  const Json text = member_of(object, name);
  return text.is_string() ? text.get<std::string>() : "";
}

StoredFinding stored_finding(const Json& json, const History& history) {
  constexpr Time kMaxTime = kNever / 2;  // so that a margin can be added
  StoredFinding stored{
      text_member(json, "check"),
      {text_member(json, "kind"), text_member(json, "reason"), text_member(json, "identity")}};
  Finding& finding = stored.finding;
  for (const Json& event : member_of(json, "events")) {
    if (!event.is_number_integer() || event.get<std::size_t>() >= history.size()) continue;
    finding.events.push_back(event.get<std::size_t>());
  }
  for (const Json& node : member_of(json, "nodes")) {
    if (node.is_string()) finding.nodes.push_back(node.get<std::string>());
  }
  if (const Json time = member_of(json, "time"); time.is_number_integer()) {
    finding.time = std::clamp<Time>(time.get<Time>(), 0, kMaxTime);
  }
  return stored;
}

// Adds the event, and the other end of its operation if it is of a client.
void add_with_other_end(const History& history, std::size_t event, std::set<std::size_t>& events) {
  events.insert(event);
  const Op& op = history[event];
  if (op.is_nemesis()) return;
  if (op.type != OpType::invoke) {
    while (event > 0 && history[--event].process != op.process) continue;
    if (history[event].process == op.process) events.insert(event);
  } else if (const Op* completed = completion_of(history, event)) {
    events.insert(static_cast<std::size_t>(completed - history.data()));
  }
}

// Of a finding with many events, such as a hundred lost elements, the first and last ones are
// taken.
void add_finding(const History& history, const Finding& finding, Focus& focus) {
  constexpr std::size_t kMaxAtEachEnd = 6;
  std::set<std::size_t> events(focus.events.begin(), focus.events.end());
  for (std::size_t i = 0; i < finding.events.size(); ++i) {
    if (i >= kMaxAtEachEnd && i + kMaxAtEachEnd < finding.events.size()) continue;
    const Op& op = history[finding.events[i]];
    if (op.is_nemesis() && finding.time && op.time >= *finding.time) {
      focus.records.push_back(finding.events[i]);
    } else {
      add_with_other_end(history, finding.events[i], events);
    }
  }
  focus.events.assign(events.begin(), events.end());
  focus.findings.push_back(finding);
}

// Some findings have no moment, such as a low availability. The first operation that did not
// succeed is then the best place to look at.
std::optional<Time> first_unsuccessful(const History& history) {
  const auto op = std::ranges::find_if(history, [](const Op& each) {
    return !each.is_nemesis() && (each.type == OpType::fail || each.type == OpType::info);
  });
  return op == history.end() ? std::nullopt : std::optional(op->time);
}

void add_moments(const History& history, Focus& focus) {
  focus.title = "Around the failure";
  for (const std::size_t event : focus.events) focus.moments.push_back(history[event].time);
  for (const Finding& finding : focus.findings) {
    if (finding.time) focus.moments.push_back(*finding.time);
  }
  if (!focus.moments.empty()) return;
  const auto unsuccessful = focus.findings.empty() ? std::nullopt : first_unsuccessful(history);
  const std::vector<RunPage::Fault> faults = faults_of(history);
  if (unsuccessful) {
    focus.title = "Around the first operation that did not succeed";
    focus.moments = {*unsuccessful};
  } else if (!faults.empty()) {
    focus.title = "Around the last fault";
    focus.moments = {faults.back().from};
  } else {
    focus.title = "The beginning of the run";
    focus.moments = {0};
  }
}

void move_to_cause(const Explanation& explanation, Explanation::Window window, Focus& focus) {
  focus.title = "Around the cause";
  focus.is_of_cause = true;
  focus.window = {std::max(kAroundCause, window.from) - kAroundCause,
                  std::min(window.to, kNever - kAroundCause) + kAroundCause};
  const Explanation::Window rise = explanation.rise.value_or(window);
  focus.moments = {rise.from, rise.to};
  focus.story = explanation.story;
}

}  // namespace

std::vector<StoredFinding> findings_in(const Json& results, const History& history) {
  if (!results.is_object()) return {};
  std::vector<StoredFinding> all;
  const Json findings =
      results.contains("findings") ? results.at("findings") : findings_in_old_results(results);
  for (const Json& finding : findings) all.push_back(stored_finding(finding, history));
  return all;
}

std::optional<std::size_t> failing_op_in(const Json& results, const History& history) {
  const std::vector<StoredFinding> findings = findings_in(results, history);
  for (const Json& check : member_of(results, "checks")) {
    if (!findings.empty() && text_member(check, "checker") != findings.front().check) continue;
    const Json op = member_of(check, "failing_op");
    if (!op.is_number_integer()) continue;
    const auto position = op.get<std::size_t>();
    if (position < history.size() && history[position].type == OpType::invoke) return position;
  }
  return std::nullopt;
}

std::vector<std::size_t> shown_events(const Json& results, const History& history) {
  std::vector<StoredFinding> findings = findings_in(results, history);
  if (findings.empty()) return {};
  std::vector<std::size_t> events = std::move(findings.front().finding.events);
  std::erase_if(events, [&](std::size_t event) { return history[event].is_nemesis(); });
  return events;
}

Focus focus_of(const Json& results, const History& history, const Explanation* explanation) {
  Focus focus;
  std::set<std::string> checks;
  for (const StoredFinding& stored : findings_in(results, history)) {
    const std::optional<Time> first = focus.findings.empty() ? kNever : focus.findings[0].time;
    const bool is_later = first && stored.finding.time.value_or(kNever) > *first;
    if (checks.insert(stored.check).second && !is_later)
      add_finding(history, stored.finding, focus);
  }
  if (explanation != nullptr && explanation->window && !focus.findings.empty()) {
    move_to_cause(*explanation, *explanation->window, focus);
    return focus;
  }
  add_moments(history, focus);
  const auto [first, last] = std::ranges::minmax(focus.moments);
  focus.window = {std::max(kBeforeMoment, first) - kBeforeMoment,
                  std::min(last, kNever - kAfterMoment) + kAfterMoment};
  return focus;
}

}  // namespace faultline

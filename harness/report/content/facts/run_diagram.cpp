#include "harness/report/content/facts/run_diagram.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "harness/core/node.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/registry/maelstrom_nodes.hpp"
#include "harness/report/content/event_log.hpp"
#include "harness/report/content/run_events.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMaxRowText = 600;    // in bytes
constexpr std::size_t kBriefRowText = 160;  // for an operation that is not marked

// The end of a long text stays, since it has the outcome of an operation. The cuts are between
// words if a blank is near.
std::string without_middle(std::string text, std::size_t room) {
  constexpr std::size_t kMaxWord = 16;
  if (text.size() <= room) return text;
  const auto cut_after = [&](std::size_t at) {
    if (const std::size_t blank = text.find(' ', at); blank < at + kMaxWord) return blank;
    while (at < text.size() && utf8_length(std::string_view(text).substr(at)) == 0) ++at;
    return at;
  };
  const std::string end = text.substr(cut_after(text.size() - room / 4));
  return text.substr(0, cut_after(room * 3 / 5)) + (end.starts_with(' ') ? " …" : " … ") + end;
}

// Makes the rows. It refers to its arguments, which must outlive it.
class DiagramRows {
 public:
  using Kind = SpaceTime::Kind;

  DiagramRows(const History& history, const Focus& focus, SpaceTime& diagram)
      : history_(history), focus_(focus), diagram_(diagram), clients_(node_name(kClients)) {
    for (const std::size_t event : focus.events) {
      const Op& op = history[event];
      if (op.is_nemesis()) continue;
      (op.type == OpType::invoke ? calls_ : returns_).insert(op.time);
      keys_.push_back(op.key);
    }
    for (const Finding& finding : focus.findings) {
      for (const std::string& node : finding.nodes) suspects_.insert(lane_of(node));
    }
    suspects_.erase(SpaceTime::kNoLane);
  }

  // Adds the last fault before the window, and those that are not healed when it begins.
  void add_earlier_faults() {
    std::vector<RunPage::Fault> faults = faults_of(history_);
    std::erase_if(faults, [&](const auto& fault) { return fault.from >= focus_.window.from; });
    for (const RunPage::Fault& fault : faults) {
      if (fault.to < focus_.window.from && &fault != &faults.back()) continue;
      std::string note = fault.to == kNever ? "it was never healed"
                                            : fmt::format("until {:.3f} s", to_seconds(fault.to));
      add({Kind::fault, fault.from, "fault", fault.text(), std::move(note)});
    }
  }

  void add_events(std::vector<RunEvent> events) {
    // If several clients send or receive in one instant, nothing says which message is whose.
    std::set<Time> requests;
    std::set<Time> answers;
    for (const RunEvent& event : events) {
      if (event.kind != RunEvent::Kind::message) continue;
      if (event.from == clients_ && !requests.insert(event.at).second) calls_.erase(event.at);
      if (event.to == clients_ && !answers.insert(event.ended).second) returns_.erase(event.ended);
    }
    for (RunEvent& event : events) add_event(std::move(event));
  }

  void add_states(const NodeStates& states) {
    for (const NodeStates::Stretch& stretch : states.stretches) {
      if (stretch.begin > focus_.window.to || stretch.end < focus_.window.from) continue;
      diagram_.stretches.push_back(stretch);
      if (stretch.phase != NodeStates::Phase::leader) continue;
      add({Kind::state, stretch.begin, node_name(stretch.node),
           fmt::format("leads, term {}", stretch.term), "", stretch.node});
    }
    for (const NodeStates::Commit& commit : states.commits) {
      if (!is_in_window(commit.at)) continue;
      add({Kind::commit, commit.at, node_name(commit.node),
           fmt::format("commits up to {}", commit.index), "", commit.node});
    }
  }

  // The history says which real program leads, and its marks have rows already.
  void add_marked_leaders() {
    for (const RunPage::Leader& leader : leaders_of(history_)) {
      const int lane = lane_of(leader.node);
      if (lane == SpaceTime::kNoLane) continue;
      if (leader.at > focus_.window.to || leader.until < focus_.window.from) continue;
      diagram_.stretches.push_back({lane, NodeStates::Phase::leader, leader.at, leader.until});
    }
  }

  void add_conclusions() {
    for (const Explanation::Line& line : focus_.story) {
      if (line.kind != "turn" || !is_in_window(line.at)) continue;
      add({.kind = Kind::state,
           .at = line.at,
           .who = "explain",
           .text = line.text,
           .marked = true});
    }
    for (const Finding& finding : focus_.findings) {
      if (!finding.time || !is_in_window(*finding.time)) continue;
      add({.kind = Kind::finding,
           .at = *finding.time,
           .who = "finding",
           .text = printable(finding.reason),
           .lane = finding.nodes.size() == 1 ? lane_of(finding.nodes[0]) : SpaceTime::kNoLane,
           .marked = true});
    }
  }

 private:
  int lane_of(const std::string& name) const {
    const auto found = std::ranges::find(diagram_.lanes, name);
    if (found == diagram_.lanes.end()) return SpaceTime::kNoLane;
    return static_cast<int>(found - diagram_.lanes.begin());
  }

  bool is_in_window(Time at) const { return focus_.window.from <= at && at <= focus_.window.to; }

  void add_event(RunEvent event) {
    if (event.position && std::ranges::count(focus_.records, *event.position) > 0) return;
    SpaceTime::Row row{.at = event.at, .who = event.actor()};
    row.marked = is_marked(event);
    switch (event.kind) {
      case RunEvent::Kind::message: describe_message(event, row); break;
      case RunEvent::Kind::log:
        row.kind = Kind::log;
        row.lane = lane_of(event.from);
        break;
      case RunEvent::Kind::operation:
        row.kind = Kind::operation;
        row.lane = lane_of(clients_);
        row.is_bystander = !keys_.empty() && event.position &&
                           std::ranges::find(keys_, history_[*event.position].key) == keys_.end();
        break;
      case RunEvent::Kind::fault: row.kind = Kind::fault; break;
      case RunEvent::Kind::mark: row.kind = Kind::state; break;
    }
    row.is_in_story = std::ranges::any_of(
        focus_.story, [&](const Explanation::Line& line) { return is_about(line, event); });
    row.text = std::move(event.text);
    add(std::move(row));
  }

  void add(SpaceTime::Row row) {
    const bool is_brief = row.kind == Kind::operation && !row.marked;
    row.text = without_middle(std::move(row.text), is_brief ? kBriefRowText : kMaxRowText);
    if (!suspects_.empty() && row.lane != SpaceTime::kNoLane) {
      row.is_bystander |= !suspects_.contains(row.lane) && !suspects_.contains(row.sender);
    }
    diagram_.rows.push_back(std::move(row));
  }

  // A client sends its request when it invokes an operation, and completes that with the answer.
  bool is_marked(const RunEvent& event) const {
    if (event.position && std::ranges::binary_search(focus_.events, *event.position)) return true;
    if (event.kind == RunEvent::Kind::message) {
      if (event.from == clients_ && calls_.contains(event.at)) return true;
      if (event.to == clients_ && returns_.contains(event.ended)) return true;
    }
    return std::ranges::any_of(focus_.story, [&](const Explanation::Line& line) {
      return !line.evidence.empty() && is_about(line, event);
    });
  }

  static bool is_about(const Explanation::Line& line, const RunEvent& event) {
    return line.at == event.at && line.actor == event.actor();
  }

  // A message that is still under way when the window ends has its row where it was sent.
  void describe_message(const RunEvent& event, SpaceTime::Row& row) const {
    row.kind = event.lost.empty() && event.ended != kNever ? Kind::message : Kind::lost;
    row.who = event.from + " → " + event.to;
    row.sender = lane_of(event.from);
    row.lane = lane_of(event.to);
    row.sent = event.at;
    if (event.ended > focus_.window.to || event.ended == kNever) {
      row.note = event.fate();
      return;
    }
    row.at = event.ended;
    if (!event.lost.empty()) {
      row.note = "lost: " + event.lost;
    } else if (event.ended > event.at) {
      row.note = fmt::format("took {:.2f} ms", 1000 * to_seconds(event.ended - event.at));
    }
    if (event.copies > 1) {
      row.note += fmt::format("{}arrived {} times", row.note.empty() ? "" : ", ", event.copies);
    }
  }

  const History& history_;
  const Focus& focus_;
  SpaceTime& diagram_;
  const std::string clients_;
  std::set<Time> calls_;  // of the marked operations
  std::set<Time> returns_;
  std::vector<Value> keys_;
  std::set<int> suspects_;  // the lanes of the nodes that the findings name
};

// Removes the controller's own questions, such as who leads, and the answers to them. They are the
// requests that were also sent, byte for byte, before any client had begun.
void remove_polls(const RunDirectory& run, const History& history, std::vector<RunEvent>& events) {
  const std::string clients = node_name(kClients);
  const auto is_request = [&clients](const RunEvent& event) { return event.from == clients; };
  const auto first = std::ranges::find_if_not(history, &Op::is_nemesis);
  if (first == history.end() || std::ranges::none_of(events, is_request)) return;
  const Result<EventLog> early = read_event_log(run, history, {0, first->time - 1}, is_request);
  if (!early) return;
  std::set<std::string> polls;
  for (const RunEvent& event : early->events) polls.insert(event.text + event.content);
  std::set<Time> instants;  // A client has begun or ended an operation then.
  for (const Op& op : history) {
    if (!op.is_nemesis()) instants.insert(op.time);
  }
  constexpr Duration kBetweenWrites = 10'000;  // of one answer, in nanoseconds
  std::map<std::string, EventWindow> answers;  // when each node is expected to answer
  std::erase_if(events, [&](const RunEvent& event) {
    if (instants.contains(is_request(event) ? event.at : event.ended)) return false;
    if (is_request(event) && polls.contains(event.text + event.content)) {
      if (event.copies > 0) answers[event.to] = {event.ended, event.ended + kMillisecond};
      return true;
    }
    const auto answer = event.to == clients ? answers.find(event.from) : answers.end();
    if (answer == answers.end() || !answer->second.contains(event.at)) return false;
    answer->second.to = event.at + kBetweenWrites;
    return true;
  });
}

// Returns the nodes, the services that are used in the window, and the clients.
std::vector<std::string> lanes_of(const TestPlan& plan, const EventLog& log) {
  std::vector<std::string> lanes;
  for (NodeId node = 0; node < plan.nodes; ++node) lanes.push_back(node_name(node));
  for (const std::string& name : log.names) {
    const bool is_used = std::ranges::any_of(
        log.events, [&](const RunEvent& event) { return event.from == name || event.to == name; });
    if (is_used && name != node_name(kClients) && std::ranges::find(lanes, name) == lanes.end()) {
      lanes.push_back(name);
    }
  }
  lanes.push_back(node_name(kClients));
  return lanes;
}

}  // namespace

Result<NodeStates> node_states_of(const RunDirectory& run) {
  if (!has_trace(run)) return NodeStates{};
  const Result<Source> trace = Source::open(run.file(sim::kTraceFile));
  if (!trace) return trace.error();
  return read_node_states(*trace);
}

void widen_if_small(const RunDirectory& run, const History& history, Focus& focus) {
  if (focus.is_of_cause || history.empty() || history.size() > kDiagramRows) return;
  constexpr std::uintmax_t kMaxTraceBytes = 1 << 20;  // A larger one is not worth reading.
  std::error_code ignored;
  if (has_trace(run) &&
      std::filesystem::file_size(run.file(sim::kTraceFile), ignored) > kMaxTraceBytes) {
    return;
  }
  const Result<EventLog> log = read_event_log(run, history);
  if (!log || log->events.empty() || log->events.size() > kDiagramRows) return;
  if (focus.findings.empty()) focus.title = "Event by event";
  focus.window = {0, std::max(history.back().time, log->events.back().at)};
}

Result<SpaceTime> run_diagram(const TestPlan& plan, const RunDirectory& run, const History& history,
                              const NodeStates& states, const Focus& focus, std::size_t max_rows) {
  Result<EventLog> log = read_event_log(run, history, {focus.window.from, focus.window.to});
  if (!log) return log.error();
  SpaceTime diagram;
  diagram.title = fmt::format("{} on {} node{}, seed {}", plan.name(), plan.nodes,
                              plan.nodes == 1 ? "" : "s", plan.seed);
  diagram.window = focus.window;
  diagram.lanes = lanes_of(plan, *log);
  if (traits_of(plan.environment).emulates_kernel && plan.target != kMaelstrom)
    remove_polls(run, history, log->events);
  DiagramRows rows(history, focus, diagram);
  rows.add_earlier_faults();
  rows.add_events(std::move(log->events));
  rows.add_states(states);
  if (traits_of(plan.environment).runs_programs &&
      std::ranges::count(states.stretches, NodeStates::Phase::leader,
                         &NodeStates::Stretch::phase) == 0)
    rows.add_marked_leaders();
  rows.add_conclusions();
  arrange(diagram, focus.moments, max_rows);
  return diagram;
}

}  // namespace faultline

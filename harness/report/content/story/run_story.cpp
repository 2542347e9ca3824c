#include "harness/report/content/story/run_story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/node.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/shown_stack.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/op_text.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/content/facts/run_focus.hpp"
#include "harness/report/content/run_points.hpp"
#include "harness/report/content/story/fault_words.hpp"
#include "harness/report/content/story/finding_words.hpp"
#include "harness/report/content/story/rare_lines.hpp"
#include "harness/report/content/story/stuck_threads.hpp"
#include "harness/report/content/story/timeline.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace storytelling {
namespace {

using Step = FailureStory::Step;

// Returns about how many lines the step takes on a page, including the space around it.
std::size_t lines_of(const Step& step) {
  constexpr std::size_t kColumns = 90;
  return 2 + (step.text.size() + step.detail.size() + step.evidence.size()) / kColumns;
}

bool is_end_of_program(const Finding& finding) {
  return finding.kind == run_kind::kNodeCrashed || finding.kind == run_kind::kNodeExited;
}

class StoryTeller {
 public:
  StoryTeller(const StorySources& sources, std::vector<StoredFinding> findings)
      : sources_(sources), findings_(std::move(findings)), finding_(findings_.front().finding) {
    for (NodeId node = 0; node < sources.nodes; ++node) story_.lanes.push_back(node_name(node));
    timeline_ = timeline_of(sources.history, story_.lanes, sources.leaders);
  }

  FailureStory tell() && {
    // The command of `faultline run` is an operation only in the history. Its finding says more.
    const bool is_of_command = std::ranges::count(sources_.history, kRunCommand, &Op::f) > 0;
    const auto operations =
        is_of_command ? std::vector<Step>() : operation_steps(finding_, sources_);
    end_ = finding_.time.value_or(operations.empty() ? sources_.history.back().time : 0);
    if (!operations.empty()) end_ = std::max(end_, operations.back().at);
    onset_ = std::min(end_, onset_of(finding_, sources_.history));
    story_.title = title_of(finding_, sources_);
    suspects_ = finding_.nodes;
    // A hang may have begun long before its end, so the latest holds say nothing about it.
    const bool is_stuck = is_of_command && add_stuck_threads();
    if (!is_stuck) add_holds(operations);
    add_other_findings();
    add_failure(operations);
    if (sources_.explanation != nullptr) add_causes(*sources_.explanation);
    std::erase_if(all(), [&](const Candidate& each) { return each.step.at > end_; });
    std::ranges::stable_sort(all(), {}, [](const Candidate& each) { return each.step.at; });
    const Time first = operations.empty() ? onset_ : operations.front().began;
    weigh(first);
    choose();
    if (!is_of_command) add_rare_lines(first);
    return std::move(story_);
  }

 private:
  std::vector<Candidate>& all() { return timeline_.candidates; }

  // A run may have thousands of holds. Those during the operations count, and else the last ones.
  void add_holds(const std::vector<Step>& operations) {
    constexpr std::size_t kMaxHolds = 2;
    std::vector<Hold> earlier;
    std::vector<Hold> during;
    for (const Hold& hold : holds_in(sources_.history)) {
      if (hold.until > onset_) continue;
      const bool overlaps = std::ranges::any_of(operations, [&](const Step& step) {
        return hold.until <= step.at && step.began <= hold.until + hold.length;
      });
      (overlaps ? during : earlier).push_back(hold);
    }
    for (const Hold& hold : holds_to_show(during.empty() ? earlier : during, kMaxHolds)) {
      const std::string text = fmt::format("hold a thread of {} for {:g} ms", printable(hold.node),
                                           to_seconds(hold.length) * 1000);
      const std::string place =
          innermost_call(shown_stack(hold.stack).empty() ? hold.place : hold.stack);
      all().push_back({{hold.until, Kind::fault, text, "held", {hold.node}, place}});
    }
  }

  // Returns whether the command has shown where its threads wait.
  bool add_stuck_threads() {
    std::vector<std::string> lines;
    lines.reserve(sources_.log.size());
    for (const RunEvent& line : sources_.log) lines.push_back(line.text);
    bool hangs = std::ranges::any_of(lines, is_time_out_of_go);
    for (const Op& op : sources_.history) {
      const std::optional<CommandEnd> end = CommandEnd::of(op);
      if (!end || end->how == CommandEnd::kExit) continue;
      hangs = true;
      std::istringstream text(end->text);
      for (std::string line; std::getline(text, line);) lines.push_back(line);
    }
    const Names sentences = hangs ? stuck_threads(lines) : Names();
    for (const std::string& text : sentences)
      all().push_back({{end_, Kind::event, text, "waits", {node_name(0)}}, kAlwaysTold});
    return !sentences.empty();
  }

  // The lines come on top of the chosen steps, and the failure stays the last one.
  void add_rare_lines(Time first) {
    const History& history = sources_.history;
    std::vector<Step>& steps = story_.steps;
    LineSearch search{{story_.lanes.begin(), story_.lanes.begin() + sources_.nodes}, suspects_};
    search.started = history.front().time;
    search.moments = {first, onset_};
    for (const Step& step : steps) {
      if (step.kind == Kind::fault || step.kind == Kind::heal) search.moments.push_back(step.at);
    }
    search.window = {std::min(first, steps.front().at), steps.back().at};
    for (Step& line : rare_lines(sources_.log, search)) {
      const auto later = std::ranges::upper_bound(steps, line.at, {}, &Step::at);
      steps.insert(std::min(later, steps.end() - 1), with_states({std::move(line)}));
    }
  }

  void add_finding(const Finding& finding, Time at) {
    for (const std::size_t event : finding.events) {
      // The finding tells this end of the program itself.
      if (!is_end_of_program(finding) || !DeathMark::of(sources_.history[event])) continue;
      std::erase_if(all(), [&](const auto& each) { return each.op == &sources_.history[event]; });
    }
    std::vector<Step> steps = breach_steps(finding, sources_.history);
    if (steps.empty()) steps.push_back(finding_step(finding, at));
    for (Step& step : steps) all().push_back({std::move(step), kAlwaysTold});
  }

  // An earlier finding of another check is often nearer to the cause.
  void add_other_findings() {
    std::set<std::string> checks{findings_.front().check};
    for (const auto& [check, finding] : findings_) {
      if (finding.time.value_or(kNever) >= end_ || !checks.insert(check).second) continue;
      add_finding(finding, *finding.time);
      all().back().step.kind = Kind::event;
    }
  }

  void add_failure(const std::vector<Step>& operations) {
    for (const Step& step : operations) all().push_back({step, kAlwaysTold});
    const Names clients{node_name(kClients)};
    if (std::ranges::count(operations, clients, &Step::lanes) > 0)
      story_.lanes.push_back(clients.front());
    const auto wrong = std::ranges::find(operations, Kind::failure, &Step::kind);
    if (wrong == operations.end()) {
      add_finding(finding_, end_);
      return;
    }
    // Only a trace says which node has answered. Otherwise the title names both likely ones.
    Names leaders = story_.lanes;
    std::erase_if(leaders,
                  [&](const auto& node) { return !leads_at(sources_.leaders, node, wrong->at); });
    if (sources_.nodes == 1) leaders.clear();
    if (wrong->lanes != clients && !may_blame_either_read(finding_, sources_)) {
      story_.title += wrong->is_answered_there ? ", answered by " : ", seen by a client of ";
      story_.title += wrong->lanes.front();
    }
    if (!leaders.empty()) {
      story_.title +=
          fmt::format(" (last known leader{}: {})", leaders.size() > 1 ? "s" : "", listed(leaders));
    }
    suspects_.push_back(wrong->lanes.front());
    std::ranges::copy(leaders, std::back_inserter(suspects_));
  }

  // Returns the step for a cause that is neither a fault nor an operation of the finding.
  Step cause_step(const Explanation::Line& line) const {
    constexpr std::size_t kMaxText = 240;
    const History& history = sources_.history;
    for (std::size_t i = 0; line.kind == "operation" && i < history.size(); ++i) {
      const Op& op = history[i];
      if (op.time != line.at || op.type != OpType::invoke || op.is_nemesis()) continue;
      if (line.actor != fmt::format("process {}", op.process)) continue;
      Step step = operation_step(sources_, OpText(history), i, false);
      step.kind = Kind::event;
      if (step.at <= end_) return step;
    }
    const std::set<std::string> ends = nodes_in(line.actor);
    return {line.at,
            Kind::event,
            abridged(line.actor + ": " + line.text, kMaxText),
            printable(line.kind),
            {ends.begin(), ends.end()}};
  }

  void add_causes(const Explanation& explanation) {
    for (const Explanation::Line& line : explanation.story) {
      if (line.evidence.empty()) continue;
      const Step told = cause_step(line);
      auto known = std::ranges::find_if(all(), [&](const Candidate& each) {
        if (!each.step.evidence.empty()) return false;
        // Several clients may begin at one instant, and the detail names the process.
        if (line.kind == "operation")
          return each.step.began == line.at && each.step.detail == told.detail;
        return line.kind == "fault" && each.step.kind == Kind::fault && each.op != nullptr &&
               (each.step.at == line.at || each.op->time == line.at);
      });
      if (known == all().end()) known = all().insert(known, Candidate{told});
      known->step.evidence = printable(line.evidence);
      // Most needed operations only fill a log, so faults and messages come first.
      known->weight = std::max(known->weight, kAlwaysTold / (line.kind == "operation" ? 4 : 2));
    }
  }

  // `first` is when the first operation of the finding began. A write is mostly lost by the faults
  // around it, however late the loss is seen, so the distance to that time counts as well.
  void weigh(Time first) {
    constexpr int kWeightOfSuspect = 5;
    constexpr int kWeightOfLastHit = kAlwaysTold / 8;
    const auto index_at = [&](Time at) {
      return static_cast<int>(
          std::ranges::count_if(all(), [at](const auto& each) { return each.step.at <= at; }));
    };
    const int at_first = index_at(first);
    const int at_onset = index_at(onset_);
    std::set<std::string> hit;  // A later fault has hit these suspects.
    for (int i = static_cast<int>(all().size()) - 1; i >= 0; --i) {
      Candidate& each = all()[static_cast<std::size_t>(i)];
      if (each.weight == kAlwaysTold) continue;
      each.weight -= std::min(std::abs(at_onset - i), std::abs(at_first - i));
      const auto node = std::ranges::find_first_of(each.step.lanes, suspects_);
      if (i >= at_onset || node == each.step.lanes.end()) continue;
      each.weight += kWeightOfSuspect;
      if (each.step.kind == Kind::fault && hit.insert(*node).second) {
        each.weight += kWeightOfLastHit;
      }
    }
  }

  // Takes the heaviest steps that fit on one screen, where each gap takes a line, too.
  void choose() {
    constexpr std::size_t kMaxLines = 28;
    std::vector<std::size_t> order;
    for (std::size_t i = all().size(); i-- > 0;) order.push_back(i);
    std::ranges::stable_sort(order, std::greater(), [&](std::size_t i) { return all()[i].weight; });
    std::set<std::size_t> chosen;
    for (const std::size_t next : order) {
      const Step& step = all()[next].step;
      if (step.at > onset_ && step.evidence.empty() && all()[next].weight < kAlwaysTold) continue;
      chosen.insert(next);
      std::size_t lines = 0;
      for (const std::size_t i : chosen) {
        lines += lines_of(all()[i].step) + (i > 0 && !chosen.contains(i - 1) ? 1 : 0);
      }
      if (lines <= kMaxLines || all()[next].weight == kAlwaysTold) continue;
      chosen.erase(next);
      break;
    }
    std::size_t told = 0;
    for (const std::size_t i : chosen) {
      story_.steps.push_back(with_states(all()[i]));
      story_.steps.back().left_out += i - std::exchange(told, i + 1);
    }
  }

  // Returns the states after so many changes.
  std::vector<FailureStory::State> states(std::ptrdiff_t changes, Time at) const {
    std::map<std::string, Condition> conditions;
    if (changes > 0) conditions = timeline_.changes.begin()[changes - 1].conditions;
    std::vector<FailureStory::State> states;
    for (const std::string& lane : story_.lanes) {
      const Condition condition = conditions[lane];
      states.push_back(
          {condition, condition < Condition::paused && leads_at(sources_.leaders, lane, at)});
    }
    return states;
  }

  // Within one instant a new leader is told first, then the faults, and then all else.
  Step with_states(const Candidate& candidate) const {
    Step step = candidate.step;
    const auto& changes = timeline_.changes;
    const Time before = step.kind == Kind::leader ? step.at - 1 : step.at;
    const auto next = std::ranges::find_if(changes, [&](const Timeline::Change& change) {
      return candidate.op != nullptr ? change.op == candidate.op : change.at > before;
    });
    step.before = states(next - changes.begin(), before);
    step.after = states(next - changes.begin() + (candidate.op != nullptr ? 1 : 0), step.at);
    if (step.kind != Kind::failure || !is_end_of_program(finding_)) return step;
    for (std::size_t i = 0; i < story_.lanes.size(); ++i) {
      if (std::ranges::count(step.lanes, story_.lanes[i]) > 0) step.after[i] = {Condition::down};
    }
    return step;
  }

  const StorySources& sources_;
  const std::vector<StoredFinding> findings_;
  const Finding& finding_;
  FailureStory story_;
  Timeline timeline_;
  Names suspects_;
  Time end_ = 0;
  Time onset_ = 0;  // No later fault can have caused the finding.
};

}  // namespace
}  // namespace storytelling

std::optional<FailureStory> failure_story(const StorySources& sources) {
  std::vector<StoredFinding> findings = findings_in(sources.results, sources.history);
  if (findings.empty() || sources.history.empty()) return std::nullopt;
  return storytelling::StoryTeller(sources, std::move(findings)).tell();
}

}  // namespace faultline

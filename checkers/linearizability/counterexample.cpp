#include "checkers/linearizability/counterexample.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "checkers/labels.hpp"
#include "checkers/linearizability/counterexample_view.hpp"
#include "checkers/linearizability/lanes.hpp"
#include "checkers/linearizability/violation_kind.hpp"
#include "checkers/outcome.hpp"
#include "harness/core/node.hpp"
#include "harness/core/tools/time_text.hpp"

namespace faultline {
namespace {

constexpr std::size_t kWidth = 100;
constexpr std::size_t kMaxLanes = 20;
constexpr std::size_t kMaxBars = 28;
constexpr std::size_t kTail = 8;    // ops of the linearization that are listed
constexpr std::size_t kFaults = 14;       // that are listed,
constexpr std::size_t kFaultsBefore = 4;  // and of these from before the drawn time, in any case
constexpr const char* kAround =
    "The operations around it (the order is exact, distances are not; |--> outcome unknown):\n\n";

std::string wrap(std::string text) {
  return wrap_line(std::move(text), 2);
}

std::vector<Time> begins_of(const std::vector<CounterexampleView::Operation>& operations) {
  std::vector<Time> begins;
  for (const auto& operation : operations) begins.push_back(operation.begin);
  return begins;
}

// Whom a fault or a cure befell, by its text: nodes, or links.
std::string_view victims_in(std::string_view text) {
  for (const std::string_view links : {"partition", "packet"}) {
    if (text.find(links) != std::string_view::npos) return links;
  }
  return text.substr(std::min(text.find(' ') + 1, text.size()));
}

// "start n1 n2" tells more of them than "kill n1" did.
bool replaces(std::string_view later, std::string_view earlier) {
  const std::string now = fmt::format(" {} ", victims_in(later));
  const std::string_view before = victims_in(earlier);
  for (std::size_t at = 0; at <= before.size();) {
    const std::size_t end = std::min(before.find(' ', at), before.size());
    if (now.find(fmt::format(" {} ", before.substr(at, end - at))) == std::string::npos) {
      return false;
    }
    at = end + 1;
  }
  return true;
}

// A strike at a point may have left its mark on the node's data, so only another one replaces it.
bool replaces(const CounterexampleView::Fault& later, const CounterexampleView::Fault& earlier) {
  if (!earlier.node.empty() || !later.node.empty()) return later.node == earlier.node;
  return replaces(later.text, earlier.text);
}

// Returns the events of the operations that the text is about, before its details.
std::vector<std::size_t> events_told(const CounterexampleView& view) {
  std::vector<std::size_t> events;
  for (const auto& operation : view.story ? view.story->operations : view.around) {
    events.push_back(operation.invoked);
    if (operation.returned != CounterexampleView::kOpen) events.push_back(operation.returned);
  }
  if (view.cause && view.cause->position != CounterexampleView::kOpen) {
    events.push_back(view.cause->position);
  }
  return events;
}

class Text {
 public:
  Text(const CounterexampleView& view, const Labels& labels)
      : view_(view), labels_(labels), times_(begins_of(shown()), view.end) {
    drawn_ = view.story ? bars_of_story() : bars(view.around);
  }

  // What matters.
  std::string text() const {
    return fmt::format("Not linearizable: {}\n\n{}\n\n", view_.heading,
                       wrap("  " + view_.told() + ".") + writes_seen()) +
           cause() + (view_.story ? "" : kAround) + drawing();
  }

  std::string drawing(const std::string& legend = "") const {
    return lanes(drawn_) + legend + note_on_nodes() + left_out() + faults();
  }

  std::string details() const {
    std::string text;
    if (view_.story) {
      const bool is_said = view_.told() == view_.sentence;
      if (!is_said) text = wrap(fmt::format("In other words: {}.", view_.sentence)) + "\n\n";
      text += kAround + lanes(bars(view_.around));
    }
    return text + unused() + "\n" + linearization() + core();
  }

 private:
  using Operation = CounterexampleView::Operation;

  std::size_t line(std::size_t position) const {
    return labels_.lines.empty() ? position + 2 : labels_.lines[position];
  }

  std::string when(std::size_t position, Time time) const {
    if (!view_.timed) return fmt::format("line {}", line(position));
    std::string text = times_.of(time);
    if (const auto micro = text.find("µ"); micro != std::string::npos) {
      text.replace(micro, std::string_view("µ").size(), "u");  // lanes count bytes
    }
    return text;
  }

  Bar bar_of(const Operation& operation) const {
    Bar bar{.lane = operation.process,
            .label = operation.label,
            .begin = operation.invoked,
            .begin_text = when(operation.invoked, operation.begin)};
    if (operation.returned != CounterexampleView::kOpen) bar.end = operation.returned;
    return bar;
  }

  const std::vector<Operation>& shown() const {
    return view_.story ? view_.story->operations : view_.around;
  }

  // As many of them as can be drawn. The first one is what is wrong.
  std::vector<Bar> bars(const std::vector<Operation>& operations) const {
    std::vector<Bar> chosen;
    for (const Operation& operation : operations) {
      if (chosen.size() == kMaxBars) break;
      chosen.push_back(bar_of(operation));
      chosen.back().marked = chosen.size() == 1;
      const auto lines = draw_lanes(chosen);
      const bool fits = width_of(lines) <= kWidth && lines.size() <= kMaxLanes + 1;
      if (!fits && chosen.size() > 1) chosen.pop_back();
    }
    return chosen;
  }

  // The wrong operation, and as many of the last ones before its answer as fit without a gap.
  std::vector<Bar> bars_of_story() const {
    std::vector<Operation> told = view_.story->operations;
    const Operation& wrong = view_.misfit();
    std::ranges::sort(told, std::ranges::greater(), [&wrong](const Operation& each) {
      return std::tuple(each.invoked == wrong.invoked, each.invoked < wrong.returned, each.invoked);
    });
    if (told.size() > kMaxBars) told.resize(kMaxBars);
    while (bars(told).size() < told.size()) told.pop_back();
    return bars(told);
  }

  std::string left_out() const {
    const std::size_t count = view_.story ? view_.story->operations.size() - drawn_.size() : 0;
    if (count == 0) return "";
    const bool has_later = std::ranges::any_of(
        shown(), [this](const Operation& each) { return each.invoked > view_.misfit().returned; });
    return fmt::format("\n  Not drawn, for lack of space: {} that began earlier{}.\n", count,
                       has_later ? " or later" : "");
  }

  std::string writes_seen() const {
    if (!view_.story) return "";
    std::string text;
    for (const Operation& write : view_.story->writes_seen) {
      text += "\n" + wrap(fmt::format("  Process {}'s {} was acknowledged at {}.", write.process,
                                      write.label, when(write.returned, write.end)));
    }
    return text;
  }

  std::string cause() const {
    if (!view_.cause) return "";
    const std::size_t at = view_.cause->position;
    const std::string where =
        at == CounterexampleView::kOpen ? "" : fmt::format("Line {}: ", line(at));
    return wrap("  " + where + view_.cause->text) + "\n\n";
  }

  std::string lanes(const std::vector<Bar>& bars) const {
    std::string text;
    for (const std::string& line : draw_lanes(bars, labels_.nodes)) text += line + "\n";
    return text;
  }

  std::string note_on_nodes() const {
    if (labels_.nodes == 0 || drawn_.empty()) return "";
    const std::int64_t first = std::ranges::min(drawn_, {}, &Bar::lane).lane;
    return fmt::format("\n  ({}): the client's own node; another may have answered for it\n",
                       node_name(static_cast<NodeId>(first % labels_.nodes)));
  }

  std::string unused() const {
    return view_.unused.empty() ? "" : wrap("\n" + view_.unused + "\n");
  }

  // Those in the drawn time, and of those before it the last that befell each node, and the links:
  // what was broken then, or had been.
  std::string faults() const {
    std::size_t begin = SIZE_MAX;
    for (const Bar& bar : drawn_) {
      if (bar.end != Bar::kOpen) begin = std::min<std::size_t>(begin, bar.begin);
    }
    std::vector<const CounterexampleView::Fault*> told;
    for (const CounterexampleView::Fault& fault : view_.faults) {
      if (fault.is_mark && fault.position < begin) continue;
      if (fault.position < begin) {
        std::erase_if(told, [&](const auto* each) {  // what was lost stays so
          return each->lost.empty() && replaces(fault, *each);
        });
      }
      told.push_back(&fault);
    }
    if (told.empty()) return "";
    const std::vector<bool> is_listed = nearest(told, begin);
    std::string text = "\nFaults in that time, and the last ones before it:\n\n";
    for (std::size_t i = 0, next = 1; i < told.size(); i = next++) {
      while (!is_listed[i] && next < told.size() && !is_listed[next]) ++next;
      const CounterexampleView::Fault& fault = *told[i];
      const CounterexampleView::Fault& last = *told[next - 1];
      text += next == i + 1
                  ? fmt::format("  {}  {}\n", when(fault.position, fault.at), fault.with_losses())
                  : fmt::format("  ({} others, from {} to {})\n", next - i,
                                when(fault.position, fault.at), when(last.position, last.at));
    }
    return text + return_after(told.back()->position);
  }

  // Chooses the faults that were in force at the event `begin`, and those that are nearest in time
  // to where a drawn operation begins or ends. A write is often lost at once, and missed much
  // later.
  std::vector<bool> nearest(const std::vector<const CounterexampleView::Fault*>& faults,
                            std::size_t begin) const {
    const auto moment = [&](std::size_t position, Time time) {
      return view_.timed ? time : static_cast<Time>(position);
    };
    std::vector<std::pair<Duration, std::size_t>> distances;
    for (std::size_t i = 0; i < faults.size(); ++i) {
      const Time at = moment(faults[i]->position, faults[i]->at);
      const std::size_t later = i + kFaultsBefore;
      const bool is_last_before = later >= faults.size() || faults[later]->position >= begin;
      Duration distance = faults[i]->position < begin && is_last_before ? 0 : kNever;
      for (const Operation& each : shown()) {
        distance = std::min(distance, std::abs(at - moment(each.invoked, each.begin)));
        if (each.returned == CounterexampleView::kOpen) continue;
        distance = std::min(distance, std::abs(at - moment(each.returned, each.end)));
      }
      distances.emplace_back(distance, i);
    }
    std::ranges::sort(distances);
    distances.resize(std::min(distances.size(), kFaults));
    std::vector<bool> chosen(faults.size());
    for (const auto& [distance, i] : distances) chosen[i] = true;
    return chosen;
  }

  // Below the drawing stand the times at which operations began. So a fault that came while the
  // failing one waited would seem to have come too late to matter.
  std::string return_after(std::size_t last_fault) const {
    const Operation& failing = view_.misfit();
    const bool returned = failing.returned != CounterexampleView::kOpen;
    if (!returned || last_fault < failing.invoked) return "";
    return fmt::format("  {}  {} returned\n", when(failing.returned, failing.end), failing.label);
  }

  std::string row(const Operation& operation, const std::string& note) const {
    return fmt::format("  {:<9} {:<8} {:<24}  {}\n", line(operation.invoked), operation.process,
                       operation.label, note);
  }

  std::string linearization() const {
    if (view_.path.empty() && view_.states.empty()) return "";
    std::string text = fmt::format("The longest linearization found has {} of {} operations{}:\n\n",
                                   view_.linearized, view_.counted,
                                   view_.linearized > kTail ? "; it ends in" : "");
    text += fmt::format("  {:<9} {:<8} {:<24}  {}\n", "line", "process", "call", "state after it");
    const std::size_t first = view_.path.size() > kTail ? view_.path.size() - kTail : 0;
    for (std::size_t i = first; i < view_.path.size(); ++i) {
      text += row(view_.path[i].operation, view_.path[i].state);
    }
    text += row(view_.failing, "<== impossible: the state could only be " + name_states(view_));
    return text;
  }

  // The few ops that are enough.
  std::string core() const {
    constexpr std::size_t kMost = 30;
    if (!view_.core) return "";
    const auto& operations = view_.core->operations;
    const std::string which =
        operations.size() == 1
            ? "This operation alone is impossible"
            : fmt::format("These {} operations are enough to show it: no order explains them all",
                          operations.size());
    std::string text = fmt::format("\n{}{}:\n\n", which, before_core());
    text +=
        fmt::format("  {:<9} {:<8} {:<24}  {}\n", "line", "process", "call", "returned at line");
    for (std::size_t i = 0; i < operations.size() && i < kMost; ++i) {
      const std::size_t returned = operations[i].returned;
      const bool is_open = returned == CounterexampleView::kOpen || returned >= view_.core->to;
      text += row(operations[i], is_open ? "may be left out" : std::to_string(line(returned)));
    }
    if (operations.size() > kMost)
      text += fmt::format("  ... {} more\n", operations.size() - kMost);
    return text;
  }

  std::string before_core() const {
    if (view_.core->from == 0) return "";
    return fmt::format(", whatever happened before line {}", line(view_.core->from));
  }

  const CounterexampleView& view_;
  const Labels labels_;
  const TimeText times_;
  std::vector<Bar> drawn_;
};

}  // namespace

Counterexample explain(const History& history, const Value& key, const ObjectHistory& object,
                       const Model& model, const Decision& decision,
                       const std::optional<Core>& core, const Labels& labels) {
  const CounterexampleView view = view_counterexample(history, key, object, model, decision, core);
  const Text text(view, labels);
  return {finding_in(history, violation_kind(object, model, decision, core), view.told(),
                     events_told(view)),
          text.text() + std::string(kDetailsFollow) + text.details()};
}

std::string draw_story(const CounterexampleView& view, const Labels& labels,
                       const std::string& legend) {
  return Text(view, labels).drawing(legend);
}

std::string wrap_line(std::string text, std::size_t indent) {
  for (std::size_t line = 0; text.size() - line > kWidth;) {
    const std::size_t end = text.find('\n', line);
    const std::size_t blank = text.rfind(' ', line + kWidth);
    if (end <= line + kWidth) {
      line = end + 1;
      continue;
    }
    if (blank == std::string::npos || blank < line + indent + 2) break;
    text.replace(blank, 1, "\n" + std::string(indent, ' '));
    line = blank + 1;
  }
  return text;
}

}  // namespace faultline

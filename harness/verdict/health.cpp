#include "harness/verdict/health.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "checkers/starvation.hpp"
#include "checkers/variants.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/complete.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/crashes/node_deaths.hpp"
#include "harness/verdict/kinds.hpp"
#include "harness/verdict/upgrades.hpp"

namespace faultline {
namespace {

// A node that did not come back.
struct DownNode {
  DownMark mark;
  std::size_t event = 0;
  std::optional<NodeDeath> death;  // its last one, if its program keeps ending
  std::vector<std::string> lines;  // that it printed last
  // An earlier death since which it has always ended in this way. The cause came before that.
  std::optional<NodeDeath> first_death = {};
  std::optional<Time> first_exit = {};  // of those with status 0 that its deaths end with
};

std::optional<NodeDeath> first_like(const NodeDeath& last, const std::vector<NodeDeath>& earlier) {
  const auto other = std::find_if(earlier.rbegin(), earlier.rend(), [&](const NodeDeath& death) {
    return death.identity() != last.identity() || death.variant() != last.variant();
  });
  return other == earlier.rbegin() ? std::nullopt : std::optional(*other.base());
}

// Returns the nodes whose programs keep ending first, since the others may only be waiting for
// them.
std::vector<DownNode> down_nodes(const CheckedRun& run) {
  std::vector<DownNode> nodes;
  for (std::size_t i = 0; i < run.history.size(); ++i) {
    auto mark = DownMark::of(run.history[i]);
    if (!mark) continue;
    NodeRecord record = read_node(run, mark->node);
    DownNode node{std::move(*mark), i, std::nullopt, std::move(record.log.last_lines)};
    for (const NodeDeath& death : record.deaths) {
      const auto end = death.mark.end();
      node.first_exit =
          end && end->is_success() ? node.first_exit.value_or(death.at) : std::optional<Time>();
    }
    if (node.mark.why.empty() && !record.deaths.empty()) {
      node.death = std::move(record.deaths.back());
      record.deaths.pop_back();
      node.first_death = first_like(*node.death, record.deaths);
      node.lines = node.death->logged.report;
    }
    nodes.push_back(std::move(node));
  }
  std::stable_partition(nodes.begin(), nodes.end(),
                        [](const DownNode& node) { return node.death.has_value(); });
  return nodes;
}

std::string lost_files_text(const std::vector<std::string>& files) {
  constexpr std::size_t kMaxShown = 5;
  if (files.empty()) return "";
  const auto shown = std::span(files).first(std::min(files.size(), kMaxShown));
  const std::size_t more = files.size() - shown.size();
  return printable(fmt::format("; a power failure lost writes to {}{}", fmt::join(shown, ", "),
                               more == 0 ? "" : fmt::format(" and {} more files", more)));
}

// Quotes a crash by its headline, and anything else by its last lines.
std::string quotation(const DownNode& node) {
  constexpr std::size_t kMaxLines = 3;
  if (node.death && !node.death->headline().empty()) return ": " + node.death->headline();
  if (node.death && !node.death->logged.exception.empty()) {
    return "; it logged: " + shown_line(node.death->logged.exception);
  }
  const std::vector<std::string> lines = last_lines_of(node.lines, kMaxLines);
  if (lines.empty()) return "; it printed nothing";
  return fmt::format("; it printed last: {}", fmt::join(lines, " | "));
}

std::string sentence_on(const DownNode& node, Time now) {
  const std::string name = printable(node.mark.node);
  std::string what = fmt::format("{} does not run after all faults were healed", name);
  if (node.death) {
    what = fmt::format("{} does not stay up after all faults were healed: it {}", name,
                       node.death->how());
  } else if (!node.mark.why.empty()) {
    what = fmt::format("{} is not ready {:.0f} s after all faults were healed: {}", name,
                       to_seconds(now - node.mark.since), printable(node.mark.why));
  }
  return what + quotation(node) + lost_files_text(node.mark.lost_files);
}

class HealthCheck {
 public:
  HealthCheck(const CheckedRun& run, const Excuses& excuses, std::vector<std::string>& notes)
      : run_(run), excuses_(excuses), notes_(notes) {}

  void add(const DownNode& node) {
    const std::string& name = node.mark.node;
    const Time now = run_.history[node.event].time;
    std::string what = sentence_on(node, now);
    if (excuses_.may_stay_down(name)) {
      notes_.push_back(
          fmt::format("{}; the target allows that; its log: {}", what, run_.log_of(name)));
      has_allowed_loss_ = true;
    } else if (name == node_of_failed_upgrade(run_)) {
      has_allowed_loss_ = true;
    } else if (auto doubt = doubt_about(node, now)) {
      doubts_.push_back({doubt->kind, what + doubt->reason});
    } else {
      std::vector<std::size_t> events{node.event};
      if (node.death) events.push_back(node.death->event);
      if (node.first_death) events.push_back(node.first_death->event);
      std::ranges::sort(events);
      findings_.push_back({run_kind::kNodeDown,
                           std::move(what),
                           node.death ? node.death->identity() : run_kind::kNotReady,
                           std::move(events),
                           {name},
                           now});
      variants_.emplace_back(node.death ? node.death->variant() : "");
      add_text(node, now);
    }
  }

  std::optional<Report> report() && {
    if (findings_.empty() && doubts_.empty()) return std::nullopt;
    Report report = conclude("health", std::move(findings_), std::move(doubts_));
    report.text = std::move(text_);
    add_variants(std::move(variants_), report);
    return report;
  }

 private:
  // Returns a doubt whose reason is to follow the sentence about the node.
  std::optional<Doubt> doubt_about(const DownNode& node, Time now) const {
    if (!error_of_healing(run_.history).empty()) {
      return Doubt{DoubtKind::unhealed_fault, "; but a fault could not be healed"};
    }
    // The machine could not start the program, or somebody has removed its container.
    if (node.death && !node.death->mark.end()) return Doubt{DoubtKind::undecided, ""};
    if (node.death && may_have_lacked_memory(*node.death, run_)) {
      return Doubt{DoubtKind::out_of_memory, "; the machine may have had too little memory"};
    }
    if (!node.death && has_allowed_loss_) {
      return Doubt{DoubtKind::too_little_tested, "; but it may be waiting for a node that is down"};
    }
    if (node.death && node.first_exit &&
        excuses_.may_be_removed_late(node.mark.node, *node.first_exit)) {
      return Doubt{DoubtKind::unhealed_fault, "; but its removal may have taken effect late"};
    }
    // A busy machine makes a program late or makes it give up, but it causes no crash.
    const bool has_crashed = node.death && node.death->is_crash();
    std::string busy = has_crashed ? "" : Starvation(run_.history).excuse(node.mark.since, now);
    if (!busy.empty()) return Doubt{DoubtKind::busy_machine, std::move(busy)};
    return std::nullopt;
  }

  void add_text(const DownNode& node, Time now) {
    const std::string& name = node.mark.node;
    text_ += fmt::format("{} did not come back after all faults were healed; {} ends:\n\n",
                         printable(name), run_.log_of(name));
    for (const std::string& line : node.lines) text_ += "  " + shown_line(line) + "\n";
    if (node.lines.empty()) text_ += "  (it printed nothing since its last start)\n";
    if (node.first_death) {
      text_ += fmt::format("\nIt first ended in this way at {}.\n", node.first_death->when());
    }
    if (!node.mark.lost_files.empty()) {
      text_ += "\nThese files lost writes that were not synced when its power failed:\n\n";
      for (const std::string& file : node.mark.lost_files) text_ += "  " + printable(file) + "\n";
    }
    if (run_.rules.is_folder && excuses_.has_read_damaged_data(name, now)) {
      text_ += fmt::format(
          "\nIt has read damaged data. If it may refuse to start then, add to target.json:\n"
          "  \"may_stay_down\": [\"{}\"]\n",
          excuses_.nemesis_that_damaged(name, now));
    }
    text_ += "\n";
  }

  const CheckedRun& run_;
  const Excuses& excuses_;
  std::vector<std::string>& notes_;
  bool has_allowed_loss_ = false;  // a node is down that this check does not blame
  std::vector<Finding> findings_;
  Value::List variants_;  // of the findings
  std::vector<Doubt> doubts_;
  std::string text_;
};

}  // namespace

std::optional<Report> check_health(const CheckedRun& run, const Excuses& excuses,
                                   std::vector<std::string>& notes) {
  HealthCheck check(run, excuses, notes);
  for (const DownNode& node : down_nodes(run)) check.add(node);
  return std::move(check).report();
}

std::string why_no_node_is_left(const CheckedRun& run) {
  const Op* first = nullptr;
  std::set<std::string> dead;
  bool still_serves = false;
  for (const Op& op : run.history) {
    if (!op.is_nemesis() && op.type == OpType::ok) still_serves = true;
    const auto death = DeathMark::of(op);
    if (!death) continue;
    if (first == nullptr) first = &op;
    dead.insert(death->node);
    still_serves = false;
  }
  if (first == nullptr || still_serves || std::ssize(dead) < run.plan.nodes) return "";
  const DeathMark death = *DeathMark::of(*first);
  return fmt::format("no node is left: {} {} by itself at {:.1f} s{}", printable(death.node),
                     printable(death.how), to_seconds(first->time),
                     run.plan.nodes == 1 ? "" : ", and so did the others");
}

}  // namespace faultline

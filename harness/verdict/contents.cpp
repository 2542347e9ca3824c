#include "harness/verdict/contents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "checkers/starvation.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/run/own_ops/comparison.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

using ContentsMarks = std::vector<ContentsMark>;

std::string held_by(const ContentsMark& mark) {
  const std::string place = mark.position ? fmt::format(" after change {}", *mark.position) : "";
  return fmt::format("{} holds '{}'{}", printable(mark.node), printable(mark.data), place);
}

// Two nodes whose data should be the same, and are not.
struct Mismatch {
  const ContentsMark* first = nullptr;
  const ContentsMark* second = nullptr;

  // Returns whether they are at one position, so that no time would have helped.
  bool is_certain() const { return first->position && first->position == second->position; }

  Finding finding() const {
    const std::string part =
        first->part.empty() ? "" : fmt::format(" ({})", printable(first->part));
    if (is_certain() && first->node == second->node) {
      return {.kind = run_kind::kDifferentData,
              .reason = fmt::format(
                  "{} contradicts itself: it held '{}' and later '{}', both at change {}{}",
                  printable(first->node), printable(first->data), printable(second->data),
                  first->position.value_or(0), part),
              .nodes = {first->node}};
    }
    if (is_certain() || !first->position || !second->position) {
      return {.kind = run_kind::kDifferentData,
              .reason = fmt::format("nodes hold different data: {}, {}{}", held_by(*first),
                                    held_by(*second), part),
              .nodes = {first->node, second->node}};
    }
    const bool is_first_behind = *first->position < *second->position;
    const ContentsMark& behind = is_first_behind ? *first : *second;
    const ContentsMark& ahead = is_first_behind ? *second : *first;
    return {.kind = run_kind::kNodeBehind,
            .reason = fmt::format("{} is behind: it is at change {}, and {} at change {}{}",
                                  printable(behind.node), *behind.position, printable(ahead.node),
                                  *ahead.position, part),
            .nodes = {behind.node}};
  }
};

std::optional<Mismatch> find_mismatch(const ContentsMarks& marks) {
  for (const ContentsMark& mark : marks) {
    const ContentsMark& first = *std::ranges::find(marks, mark.part, &ContentsMark::part);
    if (mark.position != first.position || mark.data != first.data) return Mismatch{&first, &mark};
  }
  return std::nullopt;
}

class ContentsCheck {
 public:
  ContentsCheck(const CheckedRun& run, const Excuses& excuses) : run_(run), excuses_(excuses) {}

  // Judges the comparison that began at that time and ended with that event.
  void add(Time begin, std::size_t event, const ContentsMarks& marks) {
    const Op& done = run_.history[event];
    const std::optional<Mismatch> mismatch = find_mismatch(marks);
    if (!done.error.empty() && (mismatch || !lacks_only_allowed_nodes(marks))) {
      doubts_.push_back({DoubtKind::too_little_tested, done.error.name()});
      return;
    }
    if (!mismatch || !findings_.empty()) return;
    Finding finding = mismatch->finding();
    finding.events = {event};
    finding.time = done.time;
    if (!mismatch->is_certain()) {
      finding.reason +=
          fmt::format(", {:.1f} s after they were first asked", to_seconds(done.time - begin));
      std::optional<Doubt> doubt = excuses_.why_still_silent(begin, done.time);
      std::string busy = Starvation(run_.history).excuse(begin, done.time);
      if (!busy.empty()) doubt = {DoubtKind::busy_machine, std::move(busy)};
      if (doubt) {
        doubts_.push_back({doubt->kind, finding.reason + doubt->reason});
        return;
      }
    }
    findings_.push_back(std::move(finding));
  }

  // In the middle of a run, a node is behind only if nothing at all can have held it back.
  void add_quiet(Time begin, std::size_t event, const ContentsMarks& marks) {
    const Time end = run_.history[event].time;
    const std::optional<Mismatch> mismatch = find_mismatch(marks);
    const auto lasts = [&](const FaultPeriod& fault) {
      return fault.from < end && fault.to > begin;
    };
    const auto is_damaged = [&](const ContentsMark& mark) {
      return excuses_.may_stay_down(mark.node) || excuses_.has_read_damaged_data(mark.node, end);
    };
    const bool is_excused = std::ranges::any_of(excuses_.faults(), lasts) ||
                            std::ranges::any_of(marks, is_damaged) ||
                            excuses_.end_of_back_off(begin) + run_.plan.recovery_bound > end;
    if (mismatch && (mismatch->is_certain() || !is_excused)) add(begin, event, marks);
  }

  Report report(std::int64_t comparisons) && {
    if (comparisons == 0) {
      doubts_.push_back(
          {DoubtKind::incomplete, "the run ended before nodes had reported their data"});
    }
    if (!findings_.empty()) doubts_.clear();
    Report report = conclude("contents", std::move(findings_), std::move(doubts_));
    report.facts.emplace_back("comparisons", comparisons);
    return report;
  }

 private:
  // Returns whether some nodes did not answer, and all of these stayed down as the target allows.
  bool lacks_only_allowed_nodes(const ContentsMarks& marks) const {
    std::set<std::string> silent;
    for (NodeId node = 0; node < run_.plan.nodes; ++node) silent.insert(node_name(node));
    for (const ContentsMark& mark : marks) silent.erase(mark.node);
    if (silent.empty() || marks.empty()) return false;
    for (const Op& op : run_.history) {
      const auto down = DownMark::of(op);
      if (down && excuses_.may_stay_down(down->node)) silent.erase(down->node);
    }
    return silent.empty();
  }

  const CheckedRun& run_;
  const Excuses& excuses_;
  std::vector<Finding> findings_;
  std::vector<Doubt> doubts_;
};

}  // namespace

std::optional<Report> check_contents(const CheckedRun& run, const Excuses& excuses) {
  ContentsCheck check(run, excuses);
  std::optional<Time> begin;
  std::int64_t comparisons = 0;
  bool is_quiet = false;
  for (std::size_t i = 0; i < run.history.size(); ++i) {
    const Op& op = run.history[i];
    if (!op.is_nemesis() || op.f != kCompare) continue;
    if (op.type == OpType::invoke || !begin) begin = op.time;
    if (op.type == OpType::invoke) {
      is_quiet = is_quiet_comparison(op);
      continue;
    }
    ++comparisons;
    // One in the midst of the run has no marks if no two nodes contradicted one another.
    const auto marks = ContentsMark::all_of(op);
    if (marks) is_quiet ? check.add_quiet(*begin, i, *marks) : check.add(*begin, i, *marks);
  }
  if (!begin) return std::nullopt;
  return std::move(check).report(comparisons);
}

}  // namespace faultline

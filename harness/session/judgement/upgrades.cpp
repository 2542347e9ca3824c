#include "harness/session/judgement/upgrades.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "checkers/starvation.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/core/upgrade_op.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {
namespace {

// The error of a node that lives and is not healthy has this. One that has ended was not late.
constexpr std::string_view kNotUpInTime = ": after ";

bool is_a_cure(Symbol f) {
  return std::ranges::count(nemeses(), f.name(), &NemesisEntry::cure) > 0;
}

// The operations of a run that decide whether its upgrade failed.
struct UpgradeEnd {
  const Op* replaced = nullptr;  // the invocation of the last replacement
  const Op* awaited = nullptr;   // the wait that ended the healing, if it was in vain
  Time awaited_since = 0;
  bool is_healed = true;    // the cures just before that wait worked
  std::set<Value> reached;  // the versions to which a node was upgraded
};

UpgradeEnd upgrade_end_of(const History& history) {
  UpgradeEnd end;
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion) continue;
    const Op& op = history[*of.completion];
    if (op.f == f::kHealed) return end;
    if (is_mark(op.f)) continue;
    end.awaited = op.f == kAwaitUpgrade && !op.error.empty() ? &op : nullptr;
    end.awaited_since = history[of.invocation].time;
    if (is_a_cure(op.f)) {
      end.is_healed = end.is_healed && op.error.empty();
    } else if (op.f != kAwaitUpgrade) {
      end.is_healed = true;
    }
    const bool replaces = op.f == kUpgrade || op.f == kDowngrade;
    if (replaces && op.error.empty()) end.replaced = &history[of.invocation];
    const Value::List parts = op.value.items();
    if (op.f == kUpgrade && op.error.empty() && !parts.empty()) end.reached.insert(parts.back());
  }
  end.awaited = nullptr;  // the history breaks off, so faults may have been in force
  return end;
}

}  // namespace

std::optional<Report> check_upgrades(const TestPlan& plan, const History& history, bool is_random) {
  if (std::ranges::count(plan.nemeses, kUpgradeNemesis) == 0) return std::nullopt;
  const UpgradeEnd end = upgrade_end_of(history);
  Report report;
  report.checker = "upgrades";
  report.verdict = Verdict::unknown;
  if (end.replaced == nullptr) {
    if (!is_random) return std::nullopt;
    report.reason = "no node was upgraded: give the run a longer --time-limit";
    return report;
  }
  if (end.awaited == nullptr) {
    if (!is_random || end.reached.size() + 1 >= plan.versions.size()) return std::nullopt;
    report.reason = "no node got the last version: give the run a longer --time-limit";
    return report;
  }
  const std::string why = printable(end.awaited->error.name());
  report.reason = fmt::format("the {} at {:.1f} s failed: {}", end.replaced->f.name(),
                              to_seconds(end.replaced->time), why);
  const std::string excuse = Starvation(history).excuse(end.awaited_since, end.awaited->time);
  if (!end.is_healed) {
    report.reason += ", but a fault could not be healed";
  } else if (!excuse.empty() && why.find(kNotUpInTime) != std::string::npos) {
    report.reason += excuse;
  } else if (why.find("no memory left") == std::string::npos) {
    report.verdict = Verdict::invalid;
  }
  return report;
}

std::string note_on_mixed_cluster(const TestPlan& plan, const History& history) {
  std::map<std::string, int> steps;  // by node: how many versions it is past the first
  std::map<int, std::string> names;  // of those versions
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion) continue;
    const Op& op = history[*of.completion];
    if ((op.f != kUpgrade && op.f != kDowngrade) || !op.error.empty()) continue;
    const Value::List parts = op.value.items();
    if (parts.size() < 2 || !parts[0].is_text() || !parts[1].is_text()) continue;
    int& step = steps[std::string(parts[0].text())];
    step += op.f == kUpgrade ? 1 : -1;
    names[step] = parts[1].text();
  }
  int newest = 0;
  for (const auto& [node, step] : steps) newest = std::max(newest, step);
  std::vector<std::string> ahead;
  for (const auto& [node, step] : steps) {
    if (step == newest) ahead.push_back(printable(node));
  }
  if (newest == 0 || std::ssize(ahead) >= plan.nodes) return "";
  return fmt::format("the run ended with a mixed cluster: of {} nodes, only {} had version {}",
                     plan.nodes, fmt::join(ahead, ", "), printable(names[newest]));
}

}  // namespace faultline

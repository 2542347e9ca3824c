#include "harness/verdict/upgrades.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checkers/starvation.hpp"
#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

// The operations of a run that decide whether its upgrade failed.
struct UpgradeEnd {
  const Op* replaced = nullptr;  // the invocation of the last replacement
  const Op* awaited = nullptr;   // the wait that ended the healing, if it was in vain
  std::string node;              // that was replaced last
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
    if (is_cure(op.f)) {
      end.is_healed = end.is_healed && op.error.empty();
    } else if (op.f != kAwaitUpgrade) {
      end.is_healed = true;
    }
    const bool replaces = op.f == kUpgrade || op.f == kDowngrade;
    const Value::List parts = op.value.items();
    if (replaces && op.error.empty()) {
      end.replaced = &history[of.invocation];
      end.node = !parts.empty() && parts.front().is_text() ? parts.front().text() : "";
    }
    if (op.f == kUpgrade && op.error.empty() && !parts.empty()) end.reached.insert(parts.back());
  }
  end.awaited = nullptr;  // the history breaks off, so faults may have been in force
  return end;
}

std::string note_on_mixed_cluster(std::int64_t nodes, const History& history) {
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
  if (newest == 0 || std::ssize(ahead) >= nodes) return "";
  return fmt::format("the run ended with a mixed cluster: of {} nodes, only {} had version {}",
                     nodes, fmt::join(ahead, ", "), printable(names[newest]));
}

// Returns a doubt whose reason is to follow the sentence about the failed upgrade.
std::optional<Doubt> doubt_about(const UpgradeEnd& end, const History& history) {
  if (!end.is_healed) return Doubt{DoubtKind::unhealed_fault, ", but a fault could not be healed"};
  std::optional<DeathMark> death;
  for (const Op& op : history) {
    auto mark = DeathMark::of(op);
    if (mark && mark->node == end.node && op.time >= end.awaited_since) death = std::move(mark);
  }
  // A program that has ended was not merely late.
  if (death) {
    if (!death->end().value_or(ProgramEnd()).lacked_memory) return std::nullopt;
    return Doubt{DoubtKind::out_of_memory, ""};
  }
  std::string busy = Starvation(history).excuse(end.awaited_since, end.awaited->time);
  if (busy.empty()) return std::nullopt;
  return Doubt{DoubtKind::busy_machine, std::move(busy)};
}

Report too_few_upgrades(const char* what) {
  const std::string reason = fmt::format("{}: give the run a longer --time-limit", what);
  return conclude("upgrades", {}, {{DoubtKind::too_little_tested, reason}});
}

}  // namespace

std::optional<Report> check_upgrades(const CheckedRun& run, std::vector<std::string>& notes) {
  const History& history = run.history;
  if (std::ranges::count(run.plan.nemeses, kUpgradeNemesis) == 0) return std::nullopt;
  const std::int64_t nodes =
      run.rules.upgraded_nodes.empty() ? run.plan.nodes : std::ssize(run.rules.upgraded_nodes);
  if (std::string note = note_on_mixed_cluster(nodes, history); !note.empty()) {
    notes.push_back(std::move(note));
  }
  const UpgradeEnd end = upgrade_end_of(history);
  if (end.replaced == nullptr || end.awaited == nullptr) {
    if (run.is_scripted()) return std::nullopt;
    if (end.replaced == nullptr) return too_few_upgrades("no node was upgraded");
    if (end.reached.size() + 1 >= run.plan.versions.size()) return std::nullopt;
    return too_few_upgrades("no node got the last version");
  }
  const std::string what =
      fmt::format("the {} at {:.1f} s failed: {}", end.replaced->f.name(),
                  to_seconds(end.replaced->time), printable(end.awaited->error.name()));
  if (const auto doubt = doubt_about(end, history)) {
    return conclude("upgrades", {}, {{doubt->kind, what + doubt->reason}});
  }
  const std::vector events{static_cast<std::size_t>(end.replaced - history.data()),
                           static_cast<std::size_t>(end.awaited - history.data())};
  return conclude("upgrades",
                  {{run_kind::kFailedUpgrade, what, "", events, {end.node}, end.awaited->time}});
}

std::string node_of_failed_upgrade(const CheckedRun& run) {
  const UpgradeEnd end = upgrade_end_of(run.history);
  return end.awaited != nullptr ? end.node : "";
}

}  // namespace faultline

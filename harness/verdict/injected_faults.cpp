#include "harness/verdict/injected_faults.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/own_fault_power.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {

std::string_view name_of_fault(Symbol f) {
  if (is_cure(f) || f == kStartHolds || f == kHoldThread) return "";  // Their marks are counted.
  const FaultKind* const kind = fault_kind_of(f);
  const bool has_its_name =
      kind != nullptr && (kind->strike.f == f || kind->has(FaultKind::is_own));
  return has_its_name ? kind->name : std::string_view(f.name());
}

FaultCounts count_faults(const CheckedRun& run) {
  FaultCounts counts;
  for (const Op& op : run.history) {
    if (Hold::of(op)) ++counts.injected[kHoldNemesis];
    if (!op.is_nemesis() || op.type == OpType::invoke || !is_fault_or_cure(op.f)) continue;
    const std::string name(name_of_fault(op.f));
    if (!name.empty()) ++(is_fault_or_cure(op) ? counts.injected : counts.idle)[name];
  }
  const bool are_drawn = !run.is_scripted() || (run.plan.is_walk() && !run.has_schedule);
  for (const std::string& kind : run.plan.nemeses) {
    if (are_drawn && kind != "none") counts.injected.emplace(kind, 0);
  }
  return counts;
}

std::map<std::string, std::string> failed_fault_commands(const History& history) {
  std::map<std::string, std::string> failed;
  std::set<std::string> succeeded;
  for (const Op& op : history) {
    const FaultKind* const kind = is_fault_or_cure(op) ? fault_kind_of(op.f) : nullptr;
    if (kind == nullptr || is_cure(op.f)) continue;
    if (!kind->has(FaultKind::is_own) && !has_built_in_nemesis(kind->name)) continue;
    const std::string name(name_of_fault(op.f));
    if (op.error.empty()) succeeded.insert(name);
    failed.emplace(name, fmt::format("the command of the fault {} never succeeded: {}",
                                     printable(kind->name), printable(op.error.name())));
  }
  for (const std::string& name : succeeded) failed.erase(name);
  return failed;
}

std::optional<Report> check_injected_faults(const CheckedRun& run) {
  const FaultCounts counts = count_faults(run);
  const std::map<std::string, std::string> failed = failed_fault_commands(run.history);
  const auto happened = [&failed](const auto& kind) {
    return kind.second > 0 && !failed.contains(kind.first);
  };
  if (counts.injected.empty() || std::ranges::any_of(counts.injected, happened)) return {};
  // A program with one thread has none to hold, which the seed cannot know. A note says so.
  if (std::ranges::count(run.history, kStartHolds, &Op::f) > 0 && run.plan.nemeses.size() == 1)
    return {};
  if (!failed.empty()) {
    return conclude("faults", {}, {{DoubtKind::too_little_tested, failed.begin()->second}});
  }
  const std::string reason = fmt::format(
      "none of the faults that were asked for was injected ({}): give the run a longer "
      "{}, or test without faults (--nemesis none)",
      fmt::join(run.plan.nemeses, ", "), run.plan.is_walk() ? "--walk" : "--time-limit");
  return conclude("faults", {}, {{DoubtKind::too_little_tested, reason}});
}

std::string fault_in_words(std::string_view kind) {
  static const std::map<std::string_view, std::string_view> kWords{
      {kHoldNemesis, "thread hold"},
      {kLagNemesis, "follower lag"},
      {kMembershipNemesis, "membership change"},
      {kMessageNemesis, "message fault"},
      {"packet", "packet fault"},
      {kPointNemesis, "fault at a system call"},
      {"stall", "pause with late messages"}};
  const auto words = kWords.find(kind);
  return std::string(words == kWords.end() ? kind : words->second);
}

std::string injected_faults_text(const Report& report) {
  std::string text;
  for (const auto& [kind, count] : report.facts) {
    text += (text.empty() ? "" : ", ") + fault_in_words(kind) + " " + count.to_string();
  }
  return text;
}

}  // namespace faultline

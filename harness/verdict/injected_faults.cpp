#include "harness/verdict/injected_faults.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/fault_kinds.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {

std::string_view name_of_fault(Symbol f) {
  if (is_cure(f)) return "";
  const FaultKind* const kind = fault_kind_of(f);
  return kind != nullptr && kind->strike == f.name() ? kind->name : std::string_view(f.name());
}

FaultCounts count_faults(const CheckedRun& run) {
  FaultCounts counts;
  for (const Op& op : run.history) {
    if (!op.is_nemesis() || op.type == OpType::invoke || !is_fault_or_cure(op.f)) continue;
    const std::string name(name_of_fault(op.f));
    if (!name.empty()) ++(is_fault_or_cure(op) ? counts.injected : counts.idle)[name];
  }
  for (const std::string& kind : run.plan.nemeses) {
    if (!run.has_schedule && kind != "none") counts.injected.emplace(kind, 0);
  }
  return counts;
}

std::optional<Report> check_injected_faults(const CheckedRun& run) {
  const FaultCounts counts = count_faults(run);
  const auto happened = [](const auto& kind) { return kind.second > 0; };
  if (counts.injected.empty() || std::ranges::any_of(counts.injected, happened)) return {};
  const std::string reason = fmt::format(
      "none of the faults that were asked for was injected ({}): give the run a longer "
      "--time-limit, or test without faults (--nemesis none)",
      fmt::join(run.plan.nemeses, ", "));
  return conclude("faults", {}, {{DoubtKind::too_little_tested, reason}});
}

std::string injected_faults_text(const Report& report) {
  std::string text;
  for (const auto& [kind, count] : report.facts) {
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", kind, count.to_string());
  }
  return text;
}

}  // namespace faultline

#include "harness/verdict/terms.hpp"

#include <fmt/format.h>

#include "harness/core/node_marks.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {

std::optional<Report> check_terms(const CheckedRun& run, const Excuses& excuses) {
  for (std::size_t i = 0; i < run.history.size(); ++i) {
    const auto mark = FallenTermMark::of(run.history[i]);
    if (!mark) continue;
    const Time at = run.history[i].time;
    if (excuses.was_removed(mark->node, mark->since, at) ||
        excuses.has_read_damaged_data(mark->node, at) ||
        excuses.had_disk_fault(mark->node, mark->since)) {
      continue;
    }
    const std::string reason = fmt::format(
        "the term of {} fell: it reported term {} at {:.1f} s, and term {} at {:.1f} s",
        printable(mark->node), mark->from, to_seconds(mark->since), mark->to, to_seconds(at));
    return conclude("terms", {{run_kind::kTermFell, reason, "", {i}, {mark->node}, at}});
  }
  return std::nullopt;
}

}  // namespace faultline

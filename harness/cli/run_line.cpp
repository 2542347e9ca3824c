#include "harness/cli/run_line.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/tools/counted.hpp"
#include "harness/verdict/injected_faults.hpp"

namespace faultline::cli {
namespace {

std::string remark_on_exits(const StoredRun& done) {
  const Report& report = done.judgement.report;
  if (report.verdict == Verdict::valid) return "(excused)";  // A series deletes such a run's logs.
  const bool has_crashed = std::ranges::any_of(report.parts, [](const Report& part) {
    return part.checker == "crashes" && part.verdict != Verdict::valid;
  });
  return fmt::format("{}(see {})", has_crashed ? "unexpectedly " : "",
                     done.run.file(done.tally.dead_node + ".log").string());
}

// "2 more did nothing, 3 leader changes seen, 1 node exited unexpectedly (...), ", as far as there
// is something to say.
std::string news(const StoredRun& done) {
  const Tally& tally = done.tally;
  std::string text;
  std::int64_t idle = 0;
  for (const auto& [kind, count] : done.judgement.idle_faults) idle += count;
  if (idle > 0) text += fmt::format("{} more did nothing, ", idle);
  if (tally.are_leaders_watched && tally.leaders > 1) {
    const auto changes = static_cast<std::size_t>(tally.leaders - 1);
    text += fmt::format("{} seen, ", counted(changes, "leader change"));
  }
  if (tally.deaths > 0) {
    const auto deaths = static_cast<std::size_t>(tally.deaths);
    text += deaths == 1 ? "1 node exited" : fmt::format("nodes exited {} times", deaths);
    text += fmt::format(" {}, ", remark_on_exits(done));
  }
  return text;
}

}  // namespace

std::string run_line(const StoredRun& done) {
  const Tally& tally = done.tally;
  const std::string kinds = injected_faults_text(done.judgement.report);
  return fmt::format(
      "{} ops (ok {}, failed {}, unknown {}), {}{}, {}{:.2f} s", tally.total(), tally.ok,
      tally.fail, tally.info, counted(static_cast<std::size_t>(tally.faults()), "fault"),
      kinds.empty() ? "" : fmt::format(" ({})", kinds), news(done), done.wall_seconds);
}

}  // namespace faultline::cli

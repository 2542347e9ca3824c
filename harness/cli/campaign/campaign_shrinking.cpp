#include "harness/cli/campaign/campaign_shrinking.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/cli/shrink/shrink_job.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/environment_switch.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"

namespace faultline::cli {
namespace {

constexpr Duration kMaxTimeOfKind = 90 * kSecond;
constexpr Duration kUsefulTime = 30 * kSecond;  // With less, it is better to shrink fewer kinds.
constexpr Duration kMaxTimeInSimulator = 5 * kSecond;

bool is_stored_failure(const FailureCause& cause) {
  return cause.verdict == Verdict::invalid && !cause.first.kept.empty();
}

// A run in real time may take minutes, and its nodes may belong to others.
void shrink_example(const FailureCause& cause, const std::filesystem::path& folder,
                    ShrinkOptions options) {
  RecordedRun recorded = open_recorded("shrink", "", cause.first.kept);
  if (!recorded.plan.is_in_virtual_time()) return;
  // The run is stored as runs/NAME/TARGET/TIME.
  const std::filesystem::path name = recorded.run.path().parent_path().parent_path().filename();
  if (!traits_of(recorded.plan.environment).runs_programs) {
    options.limit = std::min(options.limit, kMaxTimeInSimulator);
    options.attempts = "4";
  }
  std::error_code ignored;
  create_directories(folder, ignored);
  options.test = (folder / name).string() + ".yaml";
  options.results = (folder / "runs").string();
  options.finding = cause.finding;
  shrink_run(std::move(recorded), options);
}

}  // namespace

CampaignShrinking::CampaignShrinking(const CampaignOptions& options, std::size_t jobs,
                                     std::optional<Duration> time, std::optional<Duration> cpu)
    : options_(options), jobs_(jobs), time_(time), cpu_(cpu) {}

bool CampaignShrinking::is_off() const {
  return options_.no_shrink || is_switched_on("FAULTLINE_NO_SHRINK");
}

Duration CampaignShrinking::time_left(double cpu_seconds) const {
  const Duration spent = (std::chrono::steady_clock::now() - begin_ - installing_).count();
  if (!time_ && !cpu_) return std::max(2 * kUsefulTime, spent / 4);
  const Duration cpu_left = cpu_.value_or(0) - static_cast<Duration>(cpu_seconds * kSecond);
  return std::min(time_ ? *time_ - spent : kNever,
                  cpu_ ? cpu_left / static_cast<Duration>(jobs_) : kNever);
}

bool CampaignShrinking::needs_rest(double cpu_seconds, std::size_t kinds) const {
  if (is_off() || (!time_ && !cpu_)) return false;
  const Duration whole =
      std::min(time_.value_or(kNever), cpu_ ? *cpu_ / static_cast<Duration>(jobs_) : kNever);
  return time_left(cpu_seconds) <=
         std::min(whole / 4, kMaxTimeOfKind * static_cast<Duration>(kinds));
}

void CampaignShrinking::shrink(const CampaignSummary& summary,
                               const std::filesystem::path& directory) const {
  std::vector<const FailureCause*> wanted;
  std::set<std::string> runs;  // A run has at most one short test.
  for (const FailureCause& cause : summary.causes) {
    if (is_stored_failure(cause) && !cause.first.short_test && runs.insert(cause.first.kept).second)
      wanted.push_back(&cause);
  }
  const auto end = std::chrono::steady_clock::now() +
                   std::chrono::nanoseconds(time_left(summary.total.cpu_seconds));
  for (std::size_t i = 0; i < wanted.size() && !is_off() && !has_seen_signal(); ++i) {
    const Duration left = (end - std::chrono::steady_clock::now()).count();
    if (left < kSecond) return;
    const Duration share = left / static_cast<Duration>(wanted.size() - i);
    try {
      shrink_example(*wanted[i], directory / "short",
                     {.limit = std::min(left, std::clamp(share, kUsefulTime, kMaxTimeOfKind)),
                      .jobs = jobs_,
                      .checkpoints = options_.search.checkpoints,
                      .is_of_search = true});
    } catch (const UsageError&) {  // The screen then offers `shrink`, which says why.
      continue;
    } catch (const SystemError& error) {
      fmt::print(stderr, "faultline: warning: no short test: {}\n", printable(error.what()));
    }
  }
}

void print_unshrunk(const CampaignSummary& summary) {
  for (const FailureCause& cause : summary.causes) {
    if (!is_stored_failure(cause) || cause.first.short_test) continue;
    return fmt::print("  shrink   {}\n", own_command("shrink " + shell_word(cause.first.kept)));
  }
}

void offer_debugger(const CampaignSummary& summary) {
  const auto first = std::ranges::find_if(summary.causes, is_stored_failure);
  if (first == summary.causes.end()) return;
  const ShortTest* const test = first->short_test();
  const std::string run = test != nullptr ? test->run.string() : first->first.kept;
  try {
    if (traits_of(open_recorded("debug", "", run).plan.environment).emulates_kernel)
      fmt::print("  debug    {}\n", own_command("debug " + shell_word(run)));
  } catch (const UsageError&) {  // The user has removed the run.
    return;
  }
}

void point_at_failure(const CampaignSummary& summary, const std::string& results) {
  const auto first = std::ranges::find_if(summary.causes, is_stored_failure);
  if (first == summary.causes.end()) return;
  if (const auto run = RunDirectory::open("", first->first.kept))
    (void)run->make_latest_of(results);
}

}  // namespace faultline::cli

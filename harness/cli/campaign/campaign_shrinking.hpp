// CampaignShrinking: at the end of a search, shrinks the first failure of each kind with what is
// left of the budget. For the main thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <optional>

#include "harness/cli/campaign/campaign_options.hpp"
#include "harness/search/campaign/campaign_summary.hpp"

namespace faultline::cli {

class CampaignShrinking {
 public:
  // The budget counts from now. The options must outlive the object.
  CampaignShrinking(const CampaignOptions& options, std::size_t jobs, std::optional<Duration> time,
                    std::optional<Duration> cpu);

  // The time that installations take does not count.
  void postpone(std::chrono::nanoseconds installing) { installing_ = installing; }
  // A search that goes on after its failures leaves at most a quarter of its budget for them.
  bool needs_rest(double cpu_seconds, std::size_t kinds) const;
  // The tests go into the folder `short` of the directory. A failure that cannot be shrunk stays as
  // it is.
  void shrink(const CampaignSummary& summary, const std::filesystem::path& directory) const;

 private:
  bool is_off() const;
  Duration time_left(double cpu_seconds) const;

  const CampaignOptions& options_;
  const std::size_t jobs_;
  const std::optional<Duration> time_;
  const std::optional<Duration> cpu_;
  const std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  std::chrono::nanoseconds installing_{};
};

// Offers `shrink` for the first failure that has no short test.
void print_unshrunk(const CampaignSummary& summary);
// Offers `debug` for the first failure, with its shortest run.
void offer_debugger(const CampaignSummary& summary);
// Makes the example of the first failure the latest run below `results`, if there is one.
void point_at_failure(const CampaignSummary& summary, const std::string& results);

}  // namespace faultline::cli

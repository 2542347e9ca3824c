// CampaignPage: what a browser shows of a campaign: index.html in its directory, made from what its
// journal has. It is written now and then while runs go on, so that a campaign that is killed
// leaves one, too. For the main thread. Nothing here changes a verdict.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/coverage/coverage_report.hpp"
#include "harness/search/campaign/campaign_summary.hpp"
#include "harness/search/records/campaign.hpp"

namespace faultline {

inline constexpr const char* kCampaignPageFile = "index.html";

// A campaign as far as it has got.
struct CampaignState {
  const Campaign& campaign;
  const std::vector<RunRecord>& records;  // `kept` as for print_failure()
  std::string directory = {};             // of the campaign; empty: its parts are in several
  std::vector<PointCoverage> points = {};  // by cell, or empty
  coverage::CoverageReport code = {};
};

// The command that does the runs that are left; empty if it is not known.
std::string resume_command(const Campaign& campaign, const RunCounts& total,
                           const std::string& directory);

// The text of a page that will be in `folder`: its links lead from there.
std::string campaign_page(const CampaignState& state, const std::filesystem::path& folder);

// Replaces nothing but an older page. Returns why there is none; empty if there is one.
std::string write_campaign_page(const CampaignState& state, const std::filesystem::path& file);

// Calls what writes the page, as often as it costs little.
class PageRhythm {
 public:
  void tick(const std::function<void()>& write);

 private:
  using Clock = std::chrono::steady_clock;
  Clock::time_point next_ = Clock::now();
};

}  // namespace faultline

// DrawnRuns: the source of the runs that a campaign's seeds draw: walks, timed runs or, with a
// guide, guided runs, which are timed, too. One thread.
#pragma once

#include <cstddef>
#include <optional>
#include <unordered_set>
#include <vector>

#include "harness/search/campaign/run_record.hpp"
#include "harness/search/engine/search.hpp"
#include "harness/search/sources/guided_runs.hpp"
#include "harness/search/sources/seed_search.hpp"

namespace faultline {

// The seeds of a campaign. If several sources draw from them, each takes the next one that is free.
struct CampaignSeeds {
  const Campaign& campaign;
  std::vector<SeedSearch> searches = {};          // by cell
  std::unordered_set<std::size_t> finished = {};  // These runs were done before it was resumed.
  std::size_t next = 0;                           // No run has begun from this number on.
  bool are_in_step = true;  // A run waits for those from which it should learn.
};

class DrawnRuns final : public RunSource {
 public:
  // Each seed makes its own run, which is a walk wherever it can be. The seeds must outlive this.
  DrawnRuns(CampaignSeeds& seeds, KeepRecord keep) : seeds_(seeds), keep_(std::move(keep)) {}
  // Here `timed` draws, for each cell, the run that replaces a walk. The guide may be null.
  DrawnRuns(CampaignSeeds& seeds, KeepRecord keep, std::vector<SeedSearch::Draw> timed,
            GuidedRuns* guide)
      : seeds_(seeds), keep_(std::move(keep)), timed_(std::move(timed)), guide_(guide) {}

  std::optional<Trial> propose() override;
  bool see(FinishedTrial finished) override;

 private:
  TestPlan plan_of(std::size_t cell, TestPlan fresh) const;

  CampaignSeeds& seeds_;
  const KeepRecord keep_;
  const std::vector<SeedSearch::Draw> timed_;
  GuidedRuns* const guide_ = nullptr;
};

}  // namespace faultline

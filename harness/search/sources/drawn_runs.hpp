// DrawnRuns: the source of the runs that a campaign's seeds draw: walks, timed runs or, with a
// guide, guided runs. One thread.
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
  // The seeds and the guide, which may be null, must outlive it.
  DrawnRuns(CampaignSeeds& seeds, GuidedRuns* guide, KeepRecord keep)
      : seeds_(seeds), guide_(guide), keep_(std::move(keep)) {}

  std::optional<Trial> propose() override;
  bool see(FinishedTrial finished) override;

 private:
  CampaignSeeds& seeds_;
  GuidedRuns* const guide_;
  const KeepRecord keep_;
};

}  // namespace faultline

// SweptRuns: the source of one part of a campaign's sweeps. One thread.
#pragma once

#include <optional>

#include "harness/search/campaign/campaign_sweeps.hpp"
#include "harness/search/campaign/run_record.hpp"
#include "harness/search/engine/search.hpp"

namespace faultline {

class SweptRuns final : public RunSource {
 public:
  using Part = SweptPart;

  // The campaign and its sweeps must outlive it. If it `is_beside_seeds`, all parts together
  // get at most one of their short runs for each seed.
  SweptRuns(const Campaign& campaign, CampaignSweeps& sweeps, Part part, bool is_beside_seeds,
            KeepRecord keep)
      : campaign_(campaign),
        sweeps_(sweeps),
        part_(part),
        is_beside_seeds_(is_beside_seeds),
        keep_(std::move(keep)) {}

  std::optional<Trial> propose() override;
  bool see(FinishedTrial finished) override;
  // The cases depend on the scenarios that other shards are still playing.
  bool awaits_others() const override { return has_room() && sweeps_.has_open_surveys(); }

 private:
  bool has_room() const;

  const Campaign& campaign_;
  CampaignSweeps& sweeps_;
  const Part part_;
  const bool is_beside_seeds_;
  const KeepRecord keep_;
};

}  // namespace faultline

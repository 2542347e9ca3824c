// Carries out a campaign or a sweep from its options, and shows it. A sweep is a campaign with one
// combination and no random runs. Used on the main thread.
#pragma once

#include "harness/cli/campaign/campaign_options.hpp"

namespace faultline::cli {

// A shard with --shared was interrupted, and should be started again. It is EX_TEMPFAIL.
inline constexpr int kExitUnfinished = 75;

// Returns the exit code. Throws UsageError or SystemError.
int run_campaign(const CampaignOptions& options, const Command& command, const ResultFiles& files);

}  // namespace faultline::cli

// CampaignSummary: a campaign at a glance: of each cell how many runs there were and what came of
// them, which seeds failed, and which runs did not take place. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/core/verdict.hpp"
#include "harness/search/campaign/failure_causes.hpp"
#include "harness/search/engine/run_tally.hpp"
#include "harness/search/records/campaign.hpp"
#include "harness/search/sources/seed_set.hpp"
#include "harness/search/sweep/coverage.hpp"

namespace faultline {

struct RunCounts : RunTally {
  std::int64_t ops = 0;
  double seconds = 0;                               // on the wall, of all runs together
  std::map<std::string, std::int64_t> faults = {};  // that were injected, by kind
  std::map<std::string, std::size_t> goals = {};    // how many runs reached each
  double cpu_seconds = 0;
  std::map<std::string, std::size_t> situations = {};  // how many runs reached each
  std::map<std::string, std::int64_t> calls = {};      // how often each call of the API succeeded
  RuleCoverage rules = {};
  // These runs of the sweep are unknown, too. They do not affect the verdict, so the other counts
  // leave them out; see RunRecord::is_optional.
  std::size_t unplayed = 0;

  // None is missing from a campaign that ends when its time is up.
  std::size_t planned() const { return runs() + missing; }
  void add_record(const RunRecord& record);
};

struct CellSummary {
  std::string name;
  RunCounts counts;
  SeedSet invalid;
  SeedSet unknown;
  SeedSet known;  // whose failures are known
  SeedSet missing;
};

// A limit of --require that runs did not keep.
struct BrokenInRuns {
  std::string requirement;
  std::size_t runs = 0;
  std::string measured;  // in the first of them
  std::uint64_t seed = 0;
  std::string cell;
};

struct CampaignSummary {
  std::vector<CellSummary> cells;
  RunCounts total;
  std::vector<FailureCause> causes;  // why runs failed, known failures apart
  std::vector<BrokenInRuns> broken;
  std::optional<sweep::Coverage> swept;
  std::vector<std::string> untried_faults;  // The seeds could draw these, but no run has had them.
};

// Of the runs of `campaign.shard`. `records`: one a run at most, of the campaign's runs.
CampaignSummary summarise(const Campaign& campaign, const std::vector<RunRecord>& records);

nlohmann::ordered_json to_json(const CampaignSummary& summary);

}  // namespace faultline

// The cells of a campaign: from flags such as --targets and --bugs, and those of `test`, to tests
// that can be done. Pure, but for the registries.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/plan/request.hpp"
#include "harness/search/records/campaign.hpp"
#include "harness/search/sources/seed_set.hpp"
#include "harness/search/sweep/sweep.hpp"

namespace faultline {

// The flags that name several of what a flag of `test` names one of.
struct MatrixOptions {
  std::optional<std::string> targets;
  std::optional<std::string> workloads;
  std::optional<std::string> nemeses;
  std::optional<std::string> bugs;
  std::vector<std::string> scenarios = {};  // files, folders, names, or "all"

  // One axis of the matrix.
  struct Axis {
    const char* flag;                 // "--targets"
    const char* single;               // "--target"
    std::vector<std::string> values;  // of the single flag; "none" is not to give it
  };
  // Throws UsageError.
  std::vector<Axis> axes() const;
};

struct Cells {
  struct Cell {
    CampaignCell description;
    Request request;
    std::optional<sweep::Scenarios> swept = {};  // It sweeps these, not the catalogue.
  };
  std::vector<Cell> cells;
  std::vector<LeftOutCell> left_out;  // combinations that do not fit together
};

// Every combination that fits with some of the seeds: what is not given is drawn from each, and may
// make a test that cannot be done, which is then that run's to say. Throws UsageError if a flag
// names something that is in no combination that fits, or both an axis and its single flag are
// given.
Cells make_cells(const Request& request, const MatrixOptions& matrix, const SeedSet& seeds);

// Returns the one cell of `sweep`. Throws UsageError.
Cells make_swept_cell(const Request& request, const std::string& scenario);

}  // namespace faultline

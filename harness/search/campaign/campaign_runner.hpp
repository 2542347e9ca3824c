// CampaignRunner: shares the budget of a campaign between its sources, and writes what came of each
// run to the campaign's journal. Whatever the journal already has is not done again.
//
//   DIR/campaign.jsonl        the journal
//   DIR/campaign-points.json  the points that the runs have reached
//   DIR/coverage.json         the lines that they have reached, with --coverage
//   DIR/runs/seed-7/          the runs that are kept; of several combinations also which: seed-7-2
//   DIR/runs/case-40/         the same for a sweep, whose other files campaign_sweeps.hpp lists
//   DIR/programs/             the files that the random runs of a shard have used
//   DIR/failures/             a scenario that repeats each invalid run of a sweep
//   DIR/scenarios/            the same for its other runs
//   DIR/short/                the short tests of the failures, and their runs
//
// One thread.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/search/campaign/campaign_sweeps.hpp"
#include "harness/search/campaign/drawn_runs.hpp"
#include "harness/search/campaign/swept_runs.hpp"
#include "harness/search/engine/shared_budget.hpp"
#include "harness/search/records/campaign.hpp"
#include "harness/store/campaign_journal.hpp"

namespace faultline {

// In the directory of a run that crashed: what it wrote.
inline constexpr const char* kOutputFile = "output.txt";

struct CampaignSetup {
  std::filesystem::path directory;
  std::vector<SeedSearch::Draw> cells;  // Each draws the plans of one combination.
  SeedSearch::Options search;           // The campaign sets its `seed_at`.
  bool keep_going = false;              // after an invalid run
  bool keep_all = false;                // of the run directories: the valid ones, too
  std::optional<Duration> run_limit;    // It is that of the runner, for messages.
  GuidedRuns* guide = nullptr;          // that chooses the runs; null: their seeds alone decide
  KnownFailures known = {};
  // No run begins once the recorded ones have used so much CPU time.
  std::optional<Duration> cpu_limit = {};
  std::vector<sweep::Scenarios> swept = {};  // It has an entry for each cell, or none at all.
  std::vector<TestPlan> plans = {};          // A shard remembers the programs that these run.
  const SharedFolder* shared = nullptr;      // If there is one, it must outlive the campaign.
  bool plays_only_surveys = false;
  // These draw the timed runs of the cells. With `mixes_kinds`, those share the seeds with walks.
  // Without it, only a guide uses them, for all seeds.
  std::vector<SeedSearch::Draw> timed_cells = {};
  bool mixes_kinds = false;
  std::size_t jobs = 1;                // So many runs are made at a time.
  std::uint64_t checkpoint_bytes = 0;  // for the runs that look for a trigger
  int syscall_limit = 0;               // A scenario gives up an action after so many.
  // Returns true if the rest of the budget is needed to shrink so many kinds of failures.
  std::function<bool(double cpu_seconds, std::size_t kinds)> must_shrink = [](double, std::size_t) {
    return false;
  };
};

class CampaignRunner final : private RunSource {
 public:
  // With more jobs than these, no run waits for those from which it should learn.
  static constexpr std::size_t kMaxJobsInStep = 8;

  // Opens the directory, or makes it. Throws UsageError if it holds another campaign, SystemError
  // if it cannot be used.
  CampaignRunner(Campaign campaign, CampaignSetup setup);
  CampaignRunner(const CampaignRunner&) = delete;
  CampaignRunner& operator=(const CampaignRunner&) = delete;

  const Campaign& campaign() const { return campaign_; }  // Its scopes change while it runs.
  const std::vector<RunRecord>& records() const { return records_; }  // of earlier times and now
  std::vector<SeedSearch>& searches() { return seeds_.searches; }     // by cell
  std::vector<PointCoverage> points() const;                          // of those runs, by cell
  // Stores them, for a campaign that is resumed or merged. Throws SystemError if it cannot.
  void save_points() const;
  // Does the runs that are left, and gives each record to `done`. Without `keep_going` it ends at
  // the first invalid run whose failures are not all known; those that were begun before it are
  // done to their end, so that the first seed that fails is the same with up to kMaxJobsInStep
  // jobs. If the runner is stopped, the runs that it cuts short count only if they have found a
  // new failure. In a shard, no run counts that ends after a signal.
  void run(Runner& runner, std::function<void(const RunRecord&)> done);

 private:
  std::optional<Trial> propose() override;
  bool see(FinishedTrial finished) override;
  bool awaits_others() const override { return !is_over() && budget_.awaits_others(); }

  std::optional<Trial> propose_sparing(bool spares_failures);
  void add_sources();
  void read_journal();
  void remove_unfinished() const;
  void fit_to_search(Trial& survey);
  bool may_seek_trigger(const RunRecord& record) const;
  void keep(const FinishedTrial& finished, RunRecord record);
  std::string store_scenario(const TestPlan& plan, const RunRecord& record) const;
  void write_record(RunRecord record);
  bool is_over() const;
  const RunSource& source_of(const RunRecord& record) const;
  void count(const RunRecord& record);
  std::string folder_of(std::size_t number) const;  // in DIR/runs
  std::filesystem::path root_of(std::size_t number) const;

  Campaign campaign_;
  CampaignSetup setup_;
  CampaignJournal journal_;
  CampaignSweeps sweeps_{campaign_, setup_.swept, setup_.directory, setup_.shared};
  CampaignSeeds seeds_{campaign_};
  std::optional<sweep::SweptPrograms> programs_;  // Only a shard has it, for its random runs.
  std::vector<RunRecord> records_;
  std::set<std::string> confirmed_signs_;  // One bug may fail hundreds of runs.
  std::set<std::string> new_signs_;        // those that are not known failures
  bool failed_ = false;                    // a run was invalid
  double cpu_seconds_ = 0;                 // of all records, with the search for triggers
  double failing_cpu_seconds_ = 0;         // of the invalid ones
  double trigger_cpu_seconds_ = 0;
  Runner* runner_ = nullptr;
  std::function<void(const RunRecord&)> done_;

  const KeepRecord keep_ = std::bind_front(&CampaignRunner::keep, this);
  const bool has_seeds_ = !campaign_.is_only_sweep && !setup_.plays_only_surveys;
  SweptRuns scenarios_{campaign_, sweeps_, SweptRuns::Part::scenarios, has_seeds_, keep_};
  SweptRuns cases_{campaign_, sweeps_, SweptRuns::Part::cases, has_seeds_, keep_};
  SweptRuns second_round_{campaign_, sweeps_, SweptRuns::Part::second_round, has_seeds_, keep_};
  DrawnRuns drawn_{seeds_, keep_};
  DrawnRuns timed_{seeds_, keep_, setup_.timed_cells, setup_.guide};
  // Without a limit of time, the budget is a number of runs.
  SharedBudget budget_{campaign_.timed ? SharedBudget::Unit::cpu_seconds
                                       : SharedBudget::Unit::runs};
};

// Returns the record with the full path of its run, and with the run's short test.
RunRecord located(RunRecord record, const std::filesystem::path& directory);

// Reads a campaign's directory without touching it; what is kept is named with the directory.
// Throws UsageError.
ShardJournal read_campaign(const std::filesystem::path& directory);

}  // namespace faultline

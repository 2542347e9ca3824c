// Shows a campaign: its progress, the runs that failed, the summary by cell.
// Used on the main thread.
#pragma once

#include <cstddef>
#include <cstdio>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/cli/result_files.hpp"
#include "harness/failures/accepted_failures.hpp"
#include "harness/search/campaign/campaign_summary.hpp"
#include "harness/search/engine/runner.hpp"
#include "harness/search/records/campaign.hpp"
#include "harness/session/progress.hpp"
#include "harness/store/json_value.hpp"

namespace faultline::cli {

// On standard error: a live line on a terminal, otherwise a line now and then.
class CampaignProgress {
 public:
  // `planned` runs, of which `done_before` were done at an earlier time. With a `time` it ends
  // after that many seconds.
  CampaignProgress(std::size_t planned, std::size_t done_before, std::optional<double> time = {});

  // The line then begins with that text, in the place of the number of runs.
  void show_sweep(std::function<std::string()> text) { sweep_ = std::move(text); }
  void see(const RunRecord& record);
  void count_failure(const RunRecord& record);  // It may be a run from before a resumption.
  // The search has been installing its target for so many seconds, which are added to its time.
  void tick(double installing) {
    installing_ = installing;
    line_.show([this] { return text(); });
  }
  void clear() { line_.clear(); }
  std::size_t done() const { return done_; }          // now
  double seconds() const { return line_.seconds(); }  // on the wall, until now

 private:
  std::string text() const;

  LiveLine line_;
  std::function<std::string()> sweep_;
  const std::size_t planned_;
  const std::size_t before_;
  const std::optional<double> time_;
  double installing_ = 0;
  std::size_t done_ = 0;
  std::size_t invalid_ = 0;
  std::size_t unknown_ = 0;
};

// A run as a person reads it: what it was, why it failed, where it is kept, how to repeat it.
// `record.kept` is a path that leads there from here.
void print_failure(const Campaign& campaign, const RunRecord& record, bool is_verbose);
// Returns the name of a run, without the exact system call of a case.
std::string brief_name_of(const RunRecord& record);

// Chooses the runs to print among those that are not valid, or did not meet a requirement. A
// failure that comes again only adds to a count, unless all are to be printed.
class FailurePrinter {
 public:
  explicit FailurePrinter(bool prints_all) : prints_all_(prints_all) {}

  bool is_wanted(const RunRecord& record);  // It remembers the run's failures.
  void print(const Campaign& campaign, const std::vector<RunRecord>& records);

 private:
  const bool prints_all_;
  std::set<std::pair<std::size_t, std::string>> seen_;  // by cell
};

// Prints the run as a line of JSON, with the name of its cell.
void print_json(const Campaign& campaign, const RunRecord& record);

void print_table(const CampaignSummary& summary);
// Prints the faults, calls, situations, rules and goals of all runs together.
void print_totals(const CampaignSummary& summary);
void print_sweep(const sweep::Coverage& coverage);
// Why runs failed, with an example of each cause.
void print_causes(const CampaignSummary& summary);
// Prints the conclusion on a line of its own, with the requirements that were not met.
void print_conclusion(const CampaignSummary& summary);

// Says what the search is going to do, with its limits of time and of CPU time.
void print_heading(const Campaign& campaign, const RunnerOptions& runner,
                   std::optional<Duration> time, std::optional<Duration> cpu,
                   std::size_t done_before);

void print_left_out(const Campaign& campaign);
// The last line of --json, with what is `extra`.
void print_summary_json(const Campaign& campaign, const CampaignSummary& summary, Json extra);

// Prints the lines that would accept new failures in the file of --known-failures, and the lines in
// it that are no longer needed.
void print_accepted(AcceptedFailures& accepted, const Campaign& campaign,
                    const std::vector<RunRecord>& records, std::FILE* out);

// Prints a line for each dimension in which the runs differ.
void print_tried_values(const std::vector<RunRecord>& records);

// Writes the files that --junit and --summary name.
void write_campaign_files(const ResultFiles& files, const Campaign& campaign,
                          const std::vector<RunRecord>& records);

}  // namespace faultline::cli

#include "harness/cli/campaign/campaign_session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/cli/campaign/campaign_merge.hpp"
#include "harness/cli/campaign/campaign_report.hpp"
#include "harness/cli/campaign/campaign_screen.hpp"
#include "harness/cli/campaign/campaign_setup.hpp"
#include "harness/cli/campaign/campaign_shrinking.hpp"
#include "harness/cli/campaign/machine_rights.hpp"
#include "harness/cli/plan_flags.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/standard_output.hpp"
#include "harness/failures/accepted_failures.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/planning/request_checks.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/version.hpp"
#include "harness/registry/registry.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/pages/campaign_page.hpp"
#include "harness/search/campaign/pages/sweep_report.hpp"
#include "harness/search/campaign/plans/swept_scenarios.hpp"
#include "harness/search/sources/guided_runs.hpp"
#include "harness/store/run_directory.hpp"
#include "harness/store/source.hpp"

namespace faultline::cli {
namespace {

template <class T>
T read_flag(const char* flag, const std::string& text, Result<T> (*parse)(std::string_view)) {
  Result<T> read = parse(text);
  if (!read) throw UsageError(fmt::format("{} {}: {}", flag, text, read.error().message));
  return std::move(*read);
}

// In real time a run that has to wait for a core is another run, so each of its nodes gets one.
std::size_t default_jobs(const std::vector<TestPlan>& plans) {
  const std::size_t cores = usable_cores();
  std::size_t most = cores;
  for (const TestPlan& plan : plans) {
    if (plan.is_in_virtual_time()) continue;
    if (has_own_nodes(plan.environment)) return 1;
    most = std::min(most, cores / static_cast<std::size_t>(plan.nodes + 1));
  }
  return std::max<std::size_t>(most, 1);
}

class CampaignSession {
 public:
  CampaignSession(const CampaignOptions& options, const Command& command)
      : options_(options),
        command_(command),
        seeds_(read_flag("--seeds", options.seeds, SeedSet::parse)),
        shard_(read_flag("--shard", options.shard, parse_shard)),
        cells_(options.scenario ? make_swept_cell(options.request, *options.scenario)
                                : make_cells(options.request, options.matrix, seeds_)),
        plans_(plans_of(cells_, seeds_.at(0))),
        setup_(setup_of(options, cells_, seeds_.at(0))),
        runner_options_(options.search.runner_options(plans_, seeds_.size() + setup_.swept.size())),
        accepted_(options.known_failures) {
    setup_.known = accepted_.known();
    if (options.time) time_ = parse_seconds("--for", *options.time, kSecond);
    runner_options_.jobs = options.search.jobs_or(default_jobs(plans_));
    runner_options_.run_limit = setup_.run_limit;
    runner_options_.installs_apart = time_ || setup_.cpu_limit || setup_.run_limit;
    setup_.plans = plans_;
    setup_.jobs = std::max<std::size_t>(runner_options_.jobs, 1);
    setup_.checkpoint_bytes = runner_options_.checkpoint_bytes;
    if (options.corpus && !options.guided) throw UsageError("--corpus: it needs --guided");
  }

  SearchFacts facts() const {
    constexpr std::size_t kCoresOfShard = 4;
    const bool is_real = !std::ranges::all_of(plans_, &TestPlan::is_in_virtual_time);
    SearchFacts facts{plans_, !setup_.swept.empty() || options_.has_fresh_seeds,
                      options_.search.jobs_or(is_real ? 1 : kCoresOfShard)};
    if (std::ranges::any_of(plans_, may_have_checkpoints))
      facts.checkpoints = options_.search.checkpoints;
    return facts;
  }

  int run(const ResultFiles& files) {
    const CodeCoverage& code = code_.emplace(options_.coverage);
    std::ranges::for_each(plans_, require_measurable);
    require_rights(plans_);
    if (!options_.shared) return search(files).exit_code();
    const SharedFolder shared(*options_.shared, described(), limits());
    setup_.shared = &shared;
    setup_.directory = shared.directory_of(shard_.index);
    // All shards name the same --junit and --summary, so only the merge writes a verdict there.
    const RunCounts own = search(ResultFiles("", {}));
    if (has_seen_signal()) return kExitUnfinished;
    if (options_.only_surveys) return 0;
    // A shard that had no case to try is unknown by itself, but must not fail the job.
    if (!shared.finish()) return has_failed_run_ ? own.exit_code() : 0;
    if (!options_.json) fmt::print("\nAll shards have finished.\n");
    MergeOptions merge{.html = shared.path() / kCampaignPageFile,
                       .untried = shared.path() / "untried.txt",
                       .json = options_.json,
                       .known_failures = options_.known_failures,
                       .verbose = options_.verbose};
    for (int i = 0; i < shard_.count; ++i) merge.directories.push_back(shared.directory_of(i));
    return merge_shards(merge, code, files).exit_code();
  }

 private:
  std::string typed(const std::set<std::string_view>& without) const {
    const std::string given = command_.given(without);
    return command_.name + (given.empty() ? "" : " ") + given;
  }

  // Describes all that decides when a shard has finished.
  std::string limits() const {
    const auto known = Source::open(options_.known_failures.value_or(""));
    return fmt::format("for {}, cpu {}, keep going {}, known failures:\n{}", time_.value_or(0),
                       setup_.cpu_limit.value_or(0), setup_.keep_going, known ? known->text() : "");
  }

  // A system may start a shard again at any time, which must not make the search longer.
  void deduct_time_of(const std::vector<RunRecord>& records) {
    double seconds = 0;
    for (const RunRecord& record : records) seconds += record.seconds;
    const double spent = seconds / static_cast<double>(runner_options_.jobs);
    *time_ -= std::min(*time_, static_cast<Duration>(spent * static_cast<double>(kSecond)));
  }

  RunCounts search(const ResultFiles& files) {
    runner_options_.results = setup_.directory.string();
    if (options_.guided) {
      setup_.guide = &guide_.emplace(
          guided_cells(), Corpus(options_.corpus.value_or(setup_.directory / "corpus"), plan_of));
    }
    setup_.must_shrink = [this](double cpu_seconds, std::size_t kinds) {
      return plans_.front().is_in_virtual_time() && shrinking_->needs_rest(cpu_seconds, kinds);
    };
    CampaignRunner runs(described(), setup_);
    take_earlier_code(runs.records().size());
    if (time_ && options_.shared) deduct_time_of(runs.records());
    shrinking_.emplace(options_, runner_options_.jobs, time_, setup_.cpu_limit);
    const Campaign& campaign = runs.campaign();
    const std::size_t before = runs.records().size();
    const std::size_t planned = campaign.timed ? 0 : campaign.runs().size();
    if (!options_.json) {
      print_heading(campaign, runner_options_, time_, setup_.cpu_limit, before);
      if (guide_) {
        fmt::print("  guided    {} to learn from in {}\n", counted(guide_->corpus().size(), "run"),
                   guide_->corpus().folder().string());
      }
      print_why_no_walks(options_.request, plans_.front());
      failures_.print(campaign, located_records(runs));
      flush_output();
    }
    complain();
    watch_signals();
    std::optional<double> time;
    if (time_) time = to_seconds(*time_);
    CampaignProgress progress(planned, before, time);
    for (const RunRecord& record : runs.records()) progress.count_failure(record);
    if (!setup_.swept.empty())
      progress.show_sweep(
          [&] { return sweep_progress(campaign, runs.records(), runner_options_.jobs); });
    PageRhythm rhythm;
    const auto write = [&] {
      runs.save_points();
      write_campaign_page({campaign,
                           located_records(runs),
                           setup_.directory.string(),
                           runs.points(),
                           {stored_code()}},
                          page());
    };
    rhythm.tick(write);
    std::optional<Runner> runner;
    runner_options_.tick = [&] {
      progress.tick(std::chrono::duration<double>(runner->time_of_installing()).count());
      shrinking_->postpone(runner->time_of_installing());
      rhythm.tick(write);
    };
    if (time_)
      runner_options_.end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(*time_);
    runs.run(runner.emplace(runner_options_), [&](const RunRecord& record) {
      see(campaign, record, progress);
      print_notes(*runner, runs.searches()[record.cell], [&] { progress.clear(); });
    });
    progress.clear();
    complain();
    has_failed_run_ = !std::ranges::all_of(runs.records(), &RunRecord::passes);
    if (campaign.timed || !setup_.swept.empty() || runs.records().size() < planned) {
      const bool has_failed = std::ranges::any_of(runs.records(), &RunRecord::is_new_failure);
      runner->require_space(has_failed ? Verdict::invalid : Verdict::unknown);
    }
    return conclude(campaign, runs, *runner, progress, files);
  }

  Campaign described() const {
    Campaign campaign{kVersion, build_of_program(), {}, cells_.left_out, seeds_, shard_};
    for (const Cells::Cell& cell : cells_.cells) campaign.cells.push_back(cell.description);
    campaign.command = typed({"--dir", "--results", "--json", "--shared", "--only-surveys"});
    campaign.timed = time_ || setup_.cpu_limit;
    campaign.search = options_.search.description(plans_);
    campaign.sweep_hash = hash_of(setup_.swept);
    campaign.is_only_sweep = options_.scenario.has_value();
    return campaign;
  }

  std::vector<GuidedRuns::Cell> guided_cells() const {
    std::vector<GuidedRuns::Cell> cells;
    for (std::size_t i = 0; i < plans_.size(); ++i) {
      cells.push_back({cells_.cells[i].description.options, plans_[i], setup_.timed_cells[i]});
    }
    return cells;
  }

  // Reports the files of the corpus that cannot be used.
  void complain() {
    constexpr std::size_t kMost = 5;
    if (!guide_) return;
    const std::vector<std::string> all = guide_->corpus().take_complaints();
    for (std::size_t i = 0; i < std::min(all.size(), kMost); ++i) {
      fmt::print(stderr, "faultline: warning: {}\n", all[i]);
    }
    if (all.size() > kMost) {
      fmt::print(stderr, "faultline: warning: and {} more like these\n", all.size() - kMost);
    }
  }

  std::filesystem::path page() const { return setup_.directory / kCampaignPageFile; }

  // With --changed-since, earlier runs do not count, since the change may have come after them.
  void take_earlier_code(std::size_t runs) {
    earlier_code_ = require<UsageError>(coverage::read_coverage(setup_.directory));
    if (runs == 0 || !options_.coverage.is_wanted()) return;
    if (!earlier_code_.empty() && !options_.coverage.changed_since) return;
    earlier_code_ = {.unmeasured = {"the runs from before the campaign was resumed do not count"}};
  }

  // Returns what this and earlier runs of the campaign have reached, and stores it.
  coverage::SourceCoverage stored_code() const {
    coverage::SourceCoverage all = earlier_code_;
    all.add(code_->collect());
    if (!all.empty()) require(write_coverage(all, setup_.directory));
    return all;
  }

  std::vector<RunRecord> located_records(const CampaignRunner& runner) const {
    std::vector<RunRecord> records;
    for (const RunRecord& record : runner.records()) {
      records.push_back(located(record, setup_.directory));
    }
    return records;
  }

  void see(const Campaign& campaign, const RunRecord& record, CampaignProgress& progress) {
    progress.see(record);
    const RunRecord here = located(record, setup_.directory);
    if (options_.json) {
      print_json(campaign, here);
    } else if (failures_.is_wanted(record)) {
      progress.clear();
      print_failure(campaign, here, options_.verbose);
    }
    flush_output();
  }

  RunCounts conclude(const Campaign& campaign, CampaignRunner& runs, Runner& runner,
                     const CampaignProgress& progress, const ResultFiles& files) {
    const double spent = progress.seconds();
    const coverage::SourceCoverage code = stored_code();  // The runs of `shrink` do not count.
    if (has_failed_run_)
      shrinking_->shrink(summarise(campaign, located_records(runs)), setup_.directory);
    const std::vector<RunRecord> records = located_records(runs);
    const CampaignSummary summary = summarise(campaign, records);
    if (!options_.shared) point_at_failure(summary, options_.results);
    write_campaign_files(files, campaign, records);
    // The shards of a shared folder leave the file for lcov to their merge.
    const CampaignState state{
        campaign, records, setup_.directory.string(), runs.points(),
        options_.shared ? coverage::CoverageReport{code} : code_->publish(code, files)};
    const std::string no_page = write_campaign_page(state, page());
    if (!no_page.empty()) fmt::print(stderr, "faultline: warning: no report: {}\n", no_page);
    if (options_.json) {
      print_summary_json(campaign, summary,
                         {{"directory", setup_.directory.string()},
                          {"jobs", runner_options_.jobs},
                          {"wall-seconds", spent}});
      print_change(state.code, stderr);
      print_accepted(accepted_, campaign, records, stderr);
      return summary.total;
    }
    if (options_.verbose || campaign.is_only_sweep) {
      print_details(state, summary);
      print_effort(runs, setup_, summary, runner, progress);
    } else {
      print_screen(state, summary);
    }
    print_conclusion(summary);
    if (guide_) {
      fmt::print("  guided   {} distinct outcomes reached, {} kept in {}\n", guide_->known(),
                 counted(guide_->corpus().size(), "run"), guide_->corpus().folder().string());
      if (guide_->known() == 0)
        fmt::print("           no node stated an assertion that could guide it\n");
    }
    if (no_page.empty()) fmt::print("  report   {}\n", page().string());
    if (options_.verbose)
      fmt::print("  journal  {}\n", (setup_.directory / kCampaignFile).string());
    print_unshrunk(summary);
    offer_debugger(summary);
    files.print_places();
    if (!options_.shared) code_->print_place(stdout);
    if (summary.total.missing > 0) {
      fmt::print("  continue {}\n", options_.shared ? own_command(typed({"--only-surveys"}))
                                                    : resume_command(campaign, summary.total,
                                                                     setup_.directory.string()));
    }
    print_accepted(accepted_, campaign, records, stdout);
    return summary.total;
  }

  const CampaignOptions& options_;
  const Command& command_;
  SeedSet seeds_;
  Shard shard_;
  Cells cells_;
  const std::vector<TestPlan> plans_;  // of the first seed, by cell
  CampaignSetup setup_;
  RunnerOptions runner_options_;
  AcceptedFailures accepted_;
  std::optional<GuidedRuns> guide_;
  std::optional<CampaignShrinking> shrinking_;
  std::optional<Duration> time_;  // for all runs together
  bool has_failed_run_ = false;
  FailurePrinter failures_{options_.verbose};
  std::optional<CodeCoverage> code_;
  coverage::SourceCoverage earlier_code_;
};

}  // namespace

int run_campaign(const CampaignOptions& options, const Command& command, const ResultFiles& files) {
  options.check(command);
  CampaignSession session(options, command);
  if (!options.job.system) return session.run(files);
  fmt::print("{}", job_file(options.job, command, session.facts()));
  return 0;
}

}  // namespace faultline::cli

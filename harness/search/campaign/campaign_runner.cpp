#include "harness/search/campaign/campaign_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>
#include <thread>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/plan/dimensions.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/recordings/repeat_arguments.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/search/campaign/campaign_points.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/verdict/protocol.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRunsFolder = "runs";

void remove_directory(const fs::path& path) {
  std::error_code error;
  fs::remove_all(path, error);
  if (error && error != std::errc::not_a_directory)
    throw SystemError(fmt::format("{}: cannot remove it: {}", path.string(), error.message()));
}

void make_directory(const fs::path& path) {
  std::error_code error;
  fs::create_directories(path, error);
  if (error) {
    throw SystemError(
        fmt::format("{}: cannot create the directory: {}", path.string(), error.message()));
  }
}

CampaignJournal open_journal(const fs::path& directory) {
  make_directory(directory);
  return require<UsageError>(CampaignJournal::open(directory / kCampaignFile));
}

std::string repeat_of_scenario(const fs::path& file) {
  return "test --scenario " + shell_word(file);
}

// A run of a sweep names its scenario by the path that the directory had then. An adopted one has
// it in the directory of another shard.
void follow_directory(const fs::path& directory, RunRecord& record) {
  if (!record.swept) return;
  const std::vector<std::string> words = shell_words(record.repeat);
  const fs::path file = words.empty() ? "" : words.back();
  const fs::path shard = file.parent_path().parent_path();
  const fs::path home = record.is_adopted ? directory / ".." / shard.filename() : directory;
  const fs::path here = home / file.parent_path().filename() / file.filename();
  if (std::error_code ignored; exists(here, ignored))
    record.repeat = repeat_of_scenario(record.is_adopted ? here.lexically_normal() : here);
}

std::vector<RunRecord> records_of(const CampaignLines& lines, const Campaign& campaign,
                                  const fs::path& file) {
  std::vector<RunRecord> records;
  for (std::size_t i = 0; i < lines.lines.size(); ++i) {
    Result<RunRecord> record = record_from_json(lines.lines[i], campaign);
    if (!record) {
      throw UsageError(fmt::format("{}:{}: {}", file.string(), i + 2, record.error().message));
    }
    follow_directory(file.parent_path(), records.emplace_back(std::move(*record)));
  }
  return records;
}

Campaign campaign_of(const CampaignLines& lines, const fs::path& file) {
  if (lines.header.is_null()) {
    throw UsageError(fmt::format("{}: it does not name its campaign yet", file.string()));
  }
  Result<Campaign> campaign = campaign_from_json(lines.header);
  if (campaign) return std::move(*campaign);
  throw UsageError(fmt::format("{}:1: {}", file.string(), campaign.error().message));
}

// Why `now` is not what the directory was begun with; empty if it is.
std::string other_campaign(const Campaign& now, const Campaign& begun) {
  const std::string other = difference(now, begun);
  if (!other.empty()) return "they differ in " + other;
  if (now.shard != begun.shard) {
    return fmt::format("it is shard {}, not {}", to_string(begun.shard), to_string(now.shard));
  }
  return now.build == begun.build ? "" : "it was started by another build of the program";
}

void add_api_calls(const Report& check, RunCoverage& coverage) {
  for (const auto& [fact, calls] : check.facts) {
    if (check.checker != kApiWorkload || fact != kCallCounts) continue;
    for (const Value& call : calls.items())
      coverage.calls[call.items().at(0).text()] = call.items().at(1).integer();
  }
}

// Sets what the run itself has shown.
void add_outcome(const TestPlan& plan, const TrialOutcome& outcome, RunRecord& record) {
  const Report& report = outcome.report();
  record.verdict = report.verdict;
  record.reason = report.reason;
  record.seconds = outcome.wall_seconds;
  record.cpu_seconds = outcome.cpu_seconds;
  if (outcome.trouble != TrialOutcome::Trouble::none) return;
  if (const std::string& why = outcome.judgement.unsaved; !why.empty()) {
    record.verdict = worst(record.verdict, Verdict::unknown);
    record.reason = record.reason.empty()
                        ? why
                        : fmt::format("{} (it could not be stored: {})", record.reason, why);
  }
  record.ops = outcome.tally.total();
  record.coverage = outcome.tally.coverage(plan.nodes);
  // These include the kinds that were asked for in vain.
  for (const auto& [kind, count] : report.facts) record.coverage.faults[kind] = count.integer();
  for (const Report& part : report.parts) {
    const bool fails = report.verdict == Verdict::invalid && part.verdict == Verdict::invalid;
    if (fails && part.reason != report.reason) record.other_reasons.push_back(part.reason);
    add_api_calls(part, record.coverage);
  }
  record.coverage.situations = situations_of(report);
  record.coverage.rules = rule_coverage_of(report);
  record.last_strikes = outcome.judgement.last_strikes;
  record.failures = failures_of(plan, report);
  for (RunFailure& failure : record.failures.all) {
    for (const BugMatch& bug : outcome.judgement.known_bugs.named) {
      if (std::ranges::count(bug.reasons, failure.reason) > 0)
        failure.known_bugs.push_back(bug.name);
    }
  }
  for (const RequirementResult& each : outcome.judgement.requirements) {
    if (!each.is_met) record.broken.push_back({each.requirement, each.measured});
  }
}

}  // namespace

CampaignRunner::CampaignRunner(Campaign campaign, CampaignSetup setup)
    : campaign_(std::move(campaign)),
      setup_(std::move(setup)),
      journal_(open_journal(setup_.directory)) {
  read_journal();
  remove_unfinished();
  if (campaign_.shard.count > 1 && !campaign_.is_only_sweep)
    programs_.emplace(setup_.plans, setup_.directory / kProgramsFolder);
  setup_.search.seed_at = [this](std::size_t position) { return campaign_.seeds.at(position); };
  const std::size_t cells = setup_.cells.size();
  std::vector<PointCoverage> earlier = records_.empty()
                                           ? std::vector<PointCoverage>(cells)
                                           : read_campaign_points(setup_.directory, cells);
  for (std::size_t i = 0; i < cells; ++i) {
    searches_.emplace_back(setup_.cells[i], setup_.search, std::move(earlier[i]));
  }
  for (const RunRecord& record : records_) {
    if (!record.swept) searches_[record.cell].remember(record.failures, record.ingredients);
    finished_.insert(record.number);
    count(record);
  }
  sweeps_.save();
}

void CampaignRunner::count(const RunRecord& record) {
  cpu_seconds_ += record.cpu_seconds;
  const FairShares::Kind kind = !record.swept              ? FairShares::seeds
                                : record.swept->number > 0 ? FairShares::cases
                                                           : FairShares::scenarios;
  // Without a limit of time, the budget is a number of runs.
  if (!record.is_adopted) shares_.end(kind, campaign_.timed ? record.cpu_seconds : 1);
  failed_ = failed_ || record.is_new_failure();
  sweeps_.note(record);
}

void CampaignRunner::read_journal() {
  const fs::path file = setup_.directory / kCampaignFile;
  const CampaignLines& found = journal_.found();
  if (found.header.is_null()) return require(journal_.begin(to_json(campaign_)));
  const std::string other = other_campaign(campaign_, campaign_of(found, file));
  if (!other.empty()) {
    throw UsageError(fmt::format("{}: another campaign is stored there: {}; name another --dir",
                                 setup_.directory.string(), other));
  }
  records_ = records_of(found, campaign_, file);
  mark_known(setup_.known, records_);
}

std::vector<PointCoverage> CampaignRunner::points() const {
  std::vector<PointCoverage> all;
  all.reserve(searches_.size());
  for (const SeedSearch& search : searches_) all.push_back(search.points());
  return all;
}

void CampaignRunner::save_points() const {
  require(write_campaign_points(setup_.directory, points()));
}

// Removes the folders of runs whose worker was killed: without a record there is no run.
void CampaignRunner::remove_unfinished() const {
  std::unordered_set<std::string> finished;
  for (const RunRecord& record : records_) {
    finished.insert(folder_of(record.number));
    finished.insert(std::to_string(record.number));  // as earlier versions called it
  }
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(setup_.directory / kRunsFolder, ignored)) {
    if (!finished.contains(entry.path().filename().string())) remove_directory(entry.path());
  }
}

std::string CampaignRunner::folder_of(std::size_t number) const {
  const CampaignRun run = campaign_.run(number);
  const std::string cell = campaign_.cells.size() > 1 ? fmt::format("-{}", run.cell + 1) : "";
  if (number >= kFirstSweptRun) return sweeps_.name_of(number) + cell;
  return fmt::format("seed-{}{}", run.seed, cell);
}

fs::path CampaignRunner::root_of(std::size_t number) const {
  return setup_.directory / kRunsFolder / folder_of(number);
}

void CampaignRunner::run(Runner& runner, const std::function<void(const RunRecord&)>& done) {
  const auto read = [&](const FinishedTrial& finished) {
    const TrialOutcome& outcome = finished.outcome;
    const fs::path root = root_of(finished.trial.id);
    // A scheduler such as Slurm signals all processes of a shard, so a node may seem to crash.
    const bool is_shard = setup_.shared != nullptr || campaign_.shard.count > 1;
    if (is_shard && has_seen_signal()) return remove_directory(root);
    // A run that was cut short without a new failure is done again when the campaign is resumed.
    const RunFailures failures = failures_of(finished.trial.test.plan, outcome.report());
    if (outcome.was_cut_short && setup_.known.unknown_among(failures).all.empty()) {
      return remove_directory(root);
    }
    RunRecord record = record_of(finished);
    if (record.kept.empty()) remove_directory(root);
    write_record(std::move(record), runner, done);
    sweeps_.publish(records_.back());
  };
  const auto next = [&] {
    while (auto record = sweeps_.adopt()) write_record(std::move(*record), runner, done);
    return propose(runner.jobs() <= kMaxJobsInStep);
  };
  runner.run(next, read);
  // The cases depend on the surveys that other shards are still playing.
  while (sweeps_.has_open_surveys() && may_sweep() && !is_over() && !runner.is_stopped()) {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    runner.run(next, read);
  }
  save_points();
}

void CampaignRunner::write_record(RunRecord record, Runner& runner,
                                  const std::function<void(const RunRecord&)>& done) {
  record.is_known_failure = setup_.known.excuse(record.failures);
  const RunRecord& kept = records_.emplace_back(std::move(record));
  const Result<void> written = runner.with_reserve([&] { return journal_.append(to_json(kept)); });
  done(kept);
  require(written);
  count(kept);
  sweeps_.save();
}

bool CampaignRunner::is_over() const {
  return (failed_ && !setup_.keep_going) ||
         (setup_.cpu_limit && cpu_seconds_ >= to_seconds(*setup_.cpu_limit));
}

// Beside random runs, the sweep gets at most one of its short runs for each seed.
bool CampaignRunner::may_sweep() const {
  const auto shards = static_cast<std::size_t>(campaign_.shard.count);
  return campaign_.is_only_sweep || setup_.plays_only_surveys ||
         sweeps_.runs() * shards < campaign_.size();
}

std::optional<Trial> CampaignRunner::propose(bool is_in_step) {
  if (is_over()) return std::nullopt;
  for (const FairShares::Kind kind : shares_.order()) {
    if (kind != FairShares::seeds && !may_sweep()) continue;
    if (kind != FairShares::scenarios && setup_.plays_only_surveys) continue;
    std::optional<Trial> trial = kind == FairShares::seeds
                                     ? propose_seed(is_in_step)
                                     : sweeps_.propose(kind == FairShares::cases);
    if (!trial) continue;
    shares_.begin(kind);
    trial->keep = setup_.keep_all ? Trial::Keep::all : Trial::Keep::failures;
    trial->results = root_of(trial->id).string();
    trial->is_confirmed = true;
    return trial;
  }
  return std::nullopt;
}

std::optional<Trial> CampaignRunner::propose_seed(bool is_in_step) {
  while (next_ < campaign_.size() && (!campaign_.has(next_) || finished_.contains(next_))) ++next_;
  if (next_ == campaign_.size()) return std::nullopt;
  const CampaignRun run = campaign_.run(next_);
  SeedSearch& search = searches_[run.cell];
  if (is_in_step && !search.is_ready()) return std::nullopt;
  ++next_;
  const auto guidance = [&](const TestPlan& fresh) {
    return setup_.guide != nullptr ? setup_.guide->choose(run.cell, fresh) : fresh;
  };
  return Trial{.test = {search.begin(run.position, guidance), {}, true}, .id = run.number};
}

void CampaignRunner::add_case(const FinishedTrial& finished, RunRecord& record) {
  const TrialOutcome& outcome = finished.outcome;
  searches_[record.cell].add_points(outcome.points);
  record.swept = sweeps_.take(finished);
  record.is_optional = !campaign_.is_only_sweep;
  const char* const folder = record.verdict == Verdict::invalid ? "failures" : "scenarios";
  const fs::path file = setup_.directory / folder / (folder_of(record.number) + ".yaml");
  std::error_code ignored;  // On a full disk, a stored run still has its own copy.
  fs::create_directories(file.parent_path(), ignored);
  std::ofstream(file) << scenario_text(finished.trial.test.plan);
  record.repeat = repeat_of_scenario(file);
  if (record.swept->number == 0 || record.swept->has_struck || record.verdict != Verdict::valid)
    return;
  record.verdict = Verdict::unknown;
  record.reason = "the strike hit another point, so the scenario does not repeat exactly";
}

RunRecord CampaignRunner::record_of(const FinishedTrial& finished) {
  const TestPlan& plan = finished.trial.test.plan;
  const TrialOutcome& outcome = finished.outcome;
  const CampaignRun run = campaign_.run(finished.trial.id);
  RunRecord record{.number = run.number, .cell = run.cell, .seed = run.seed};
  record.ended = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  add_outcome(plan, outcome, record);
  if (run.number >= kFirstSweptRun) {
    add_case(finished, record);
  } else {
    record.repeat = repeat_arguments(plan);
    if (programs_) programs_->add(outcome.machine_files);
    if (traits_of(plan.environment).emulates_kernel) record.dimensions = dimensions_of(plan);
    record.ingredients = searches_[run.cell].end(run.position, plan, outcome);
  }
  fs::path kept = outcome.directory;
  if (outcome.trouble != TrialOutcome::Trouble::none) {
    kept = root_of(run.number);
    std::error_code ignored;  // On a full disk the reason says all that is known.
    fs::create_directories(kept, ignored);
    (void)replace_file(kept / kOutputFile, outcome.output);
  } else if (setup_.guide != nullptr) {
    // A failure that was found need not be found again.
    const bool is_found = record.verdict == Verdict::invalid;
    record.first_reached = static_cast<std::int64_t>(
        setup_.guide->learn(run.cell, plan, is_found ? std::vector<Reached>() : outcome.reached));
  }
  if (!kept.empty()) record.kept = kept.lexically_relative(setup_.directory).string();
  if (outcome.is_overdue && record.verdict == Verdict::unknown) {
    record.reason = fmt::format("not done within the --run-limit of {} s{}{}",
                                seconds_text(setup_.run_limit.value_or(0)),
                                record.reason.empty() ? "" : ": ", record.reason);
  }
  return record;
}

ShardJournal read_campaign(const fs::path& directory) {
  const fs::path file = directory / kCampaignFile;
  const CampaignLines lines = require<UsageError>(CampaignJournal::read(file));
  ShardJournal journal{directory.string(), campaign_of(lines, file), {}};
  journal.records = records_of(lines, journal.campaign, file);
  std::error_code ignored;
  journal.is_unfinished = exists(directory / kUnfinishedFile, ignored);
  if (!journal.campaign.sweep_hash.empty())
    journal.campaign.scopes = read_scopes(directory, journal.campaign.cells.size());
  journal.points = read_campaign_points(directory, journal.campaign.cells.size());
  for (RunRecord& record : journal.records) {
    if (!record.kept.empty()) record.kept = (directory / record.kept).string();
  }
  return journal;
}

}  // namespace faultline

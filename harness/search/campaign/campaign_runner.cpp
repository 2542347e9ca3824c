#include "harness/search/campaign/campaign_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>
#include <unordered_set>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/failures/failure_signs.hpp"
#include "harness/failures/run_failures.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/scenario_file.hpp"
#include "harness/search/campaign/campaign_points.hpp"
#include "harness/search/campaign/trigger_runs.hpp"
#include "harness/store/atomic_file.hpp"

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

}  // namespace

CampaignRunner::CampaignRunner(Campaign campaign, CampaignSetup setup)
    : campaign_(std::move(campaign)),
      setup_(std::move(setup)),
      journal_(open_journal(setup_.directory)) {
  add_sources();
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
    seeds_.searches.emplace_back(setup_.cells[i], setup_.search, std::move(earlier[i]));
  }
  for (const RunRecord& record : records_) {
    if (!record.swept) seeds_.searches[record.cell].remember(record.failures, record.ingredients);
    seeds_.finished.insert(record.number);
    if (!record.is_adopted) budget_.charge(source_of(record), record.cpu_seconds);
    count(record);
  }
  sweeps_.save();
}

// Scenarios get the largest share, since no two are alike, and the best cases are known only when
// all have been played. Their repeats add least. Walks and timed runs find different bugs, so they
// split the random share.
void CampaignRunner::add_sources() {
  constexpr double kRandom = 1.4;
  budget_.add(scenarios_, 2);
  if (!setup_.plays_only_surveys) {
    const bool is_guided = setup_.guide != nullptr;
    if (is_guided) budget_.add(timed_);
    if (!is_guided || setup_.mixes_kinds) budget_.add(drawn_, setup_.mixes_kinds ? kRandom / 2 : 1);
    budget_.add(cases_);
    if (!is_guided && setup_.mixes_kinds) budget_.add(timed_, kRandom / 2);
  }
  budget_.add(second_round_, campaign_.timed ? 0.4 : 2);
}

const RunSource& CampaignRunner::source_of(const RunRecord& record) const {
  if (record.swept && record.swept->number > 0) return cases_;
  if (record.swept) return sweeps_.is_second_round(record.number) ? second_round_ : scenarios_;
  return record.first_reached || (setup_.mixes_kinds && !record.is_walk) ? timed_ : drawn_;
}

void CampaignRunner::count(const RunRecord& record) {
  cpu_seconds_ += record.cpu_seconds + record.trigger_cpu_seconds;
  trigger_cpu_seconds_ += record.trigger_cpu_seconds;
  if (record.verdict == Verdict::invalid) failing_cpu_seconds_ += record.cpu_seconds;
  if (setup_.search.steers) show_to_triggers(record, seeds_.searches[record.cell].triggers());
  failed_ = failed_ || record.is_new_failure();
  for (const FailureSign& sign : signs_of(record.failures)) confirmed_signs_.insert(sign.key);
  for (const FailureSign& sign : signs_of(setup_.known.unknown_among(record.failures)))
    new_signs_.insert(sign.key);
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
  all.reserve(seeds_.searches.size());
  for (const SeedSearch& search : seeds_.searches) all.push_back(search.points());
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

void CampaignRunner::run(Runner& runner, std::function<void(const RunRecord&)> done) {
  runner_ = &runner;
  done_ = std::move(done);
  seeds_.are_in_step = runner.jobs() <= kMaxJobsInStep;
  search(runner, *this, Outcomes::as_they_end);
  save_points();
}

bool CampaignRunner::is_over() const {
  return (failed_ && (!setup_.keep_going || setup_.must_shrink(cpu_seconds_, new_signs_.size()))) ||
         (setup_.cpu_limit && cpu_seconds_ >= to_seconds(*setup_.cpu_limit));
}

std::optional<Trial> CampaignRunner::propose_sparing(bool spares_failures) {
  sweeps_.spare_failures(spares_failures);
  for (SeedSearch& search : seeds_.searches) search.spare_failures(spares_failures);
  return budget_.propose();
}

// While failing runs have had more than their share, those that are likely to fail are put off.
std::optional<Trial> CampaignRunner::propose() {
  while (auto record = sweeps_.adopt()) write_record(std::move(*record));
  if (is_over()) return std::nullopt;
  constexpr double kMaxFailingShare = 0.1;
  const bool spares = setup_.search.steers && campaign_.timed && !campaign_.is_only_sweep &&
                      failing_cpu_seconds_ > kMaxFailingShare * cpu_seconds_;
  std::optional<Trial> trial = propose_sparing(spares);
  if (!trial && spares) trial = propose_sparing(false);
  if (!trial) return trial;
  if (trial->test.plan.survey) fit_to_search(*trial);
  trial->keep = setup_.keep_all ? Trial::Keep::all : Trial::Keep::failures;
  trial->results = root_of(trial->id).string();
  trial->is_confirmed = true;
  trial->confirmed_signs = confirmed_signs_;
  return trial;
}

// All shards must have the same surveys, and `sweep` promises to leave nothing out.
void CampaignRunner::fit_to_search(Trial& survey) {
  TestPlan& plan = survey.test.plan;
  if (campaign_.shard.count > 1 || campaign_.is_only_sweep) return;
  // A lenient scenario ends at the limit, as a walk does, although it needs all of its steps.
  constexpr int kFactorOfLenient = 4;
  if (setup_.syscall_limit > 0)
    plan.syscall_limit = setup_.syscall_limit * (plays_walk(plan) ? kFactorOfLenient : 1);
  if (setup_.search.steers && tests_api(plan))
    plan.avoided = seeds_.searches[campaign_.run(survey.id).cell].triggers().avoided();
}

bool CampaignRunner::see(FinishedTrial finished) {
  // A scheduler such as Slurm signals all processes of a shard, so a node may seem to crash.
  const bool is_shard = setup_.shared != nullptr || campaign_.shard.count > 1;
  // A run that was cut short without a new failure is done again when the campaign is resumed.
  const RunFailures failures = failures_of(finished.trial.test.plan, finished.outcome.report());
  const bool is_undone =
      finished.outcome.was_cut_short && setup_.known.unknown_among(failures).all.empty();
  if (!is_undone && !(is_shard && has_seen_signal())) return budget_.see(std::move(finished));
  remove_directory(root_of(finished.trial.id));
  return true;
}

// Returns the command that repeats the run.
std::string CampaignRunner::store_scenario(const TestPlan& plan, const RunRecord& record) const {
  const char* const folder = record.verdict == Verdict::invalid ? "failures" : "scenarios";
  const fs::path file = setup_.directory / folder / (folder_of(record.number) + ".yaml");
  std::error_code ignored;  // On a full disk, a stored run still has its own copy.
  fs::create_directories(file.parent_path(), ignored);
  std::ofstream(file) << scenario_text(plan);
  return repeat_of_scenario(file);
}

// The search for a trigger costs about four times as much as its run, and the other jobs wait for
// it. Triggers get a tenth of the time, and more at first.
bool CampaignRunner::may_seek_trigger(const RunRecord& record) const {
  constexpr double kFirstSeconds = 60;
  const double seconds = cpu_seconds_ / static_cast<double>(setup_.jobs);
  return setup_.search.steers && !campaign_.is_only_sweep && !is_over() &&
         trigger_cpu_seconds_ + 4 * record.cpu_seconds < kFirstSeconds + seconds / 10;
}

void CampaignRunner::keep(const FinishedTrial& finished, RunRecord record) {
  const TrialOutcome& outcome = finished.outcome;
  if (record.swept) {
    seeds_.searches[record.cell].add_points(outcome.points);
    record.repeat = store_scenario(finished.trial.test.plan, record);
  } else if (programs_) {
    programs_->add(outcome.machine_files);
  }
  fs::path kept = outcome.directory;
  if (outcome.trouble != TrialOutcome::Trouble::none) {
    kept = root_of(record.number);
    std::error_code ignored;  // On a full disk the reason says all that is known.
    fs::create_directories(kept, ignored);
    (void)replace_file(kept / kOutputFile, outcome.output);
  }
  if (record.verdict == Verdict::invalid && !outcome.directory.empty()) {
    // Its test is taken to fail at least at the average rate of the runs that the search has begun.
    const std::size_t begun = records_.size() + std::max<std::size_t>(runner_->jobs(), 1);
    const auto runs = static_cast<int>(begun * campaign_.shard.count);
    if (const auto run = RunDirectory::open("", outcome.directory))
      store_failure_rate(*run, {1, runs});
  }
  if (!kept.empty()) record.kept = kept.lexically_relative(setup_.directory).string();
  if (kept.empty()) remove_directory(root_of(record.number));
  if (outcome.is_overdue && record.verdict == Verdict::unknown) {
    record.reason = fmt::format("not done within the --run-limit of {} s{}{}",
                                seconds_text(setup_.run_limit.value_or(0)),
                                record.reason.empty() ? "" : ": ", record.reason);
  }
  if (may_seek_trigger(record)) {
    constexpr std::uint64_t kMaxCheckpointBytes = 1 << 30;  // The campaign's own are still there.
    add_trigger(outcome, seeds_.searches[record.cell].triggers(),
                {.jobs = 1,
                 .checkpoint_bytes = std::min(setup_.checkpoint_bytes, kMaxCheckpointBytes),
                 .run_limit = setup_.run_limit},
                record);
  }
  write_record(std::move(record));
  sweeps_.publish(records_.back());
}

void CampaignRunner::write_record(RunRecord record) {
  record.is_known_failure = setup_.known.excuse(record.failures);
  const RunRecord& kept = records_.emplace_back(std::move(record));
  const Result<void> written =
      runner_->with_reserve([&] { return journal_.append(to_json(kept)); });
  done_(kept);
  require(written);
  count(kept);
  sweeps_.save();
}

RunRecord located(RunRecord record, const fs::path& directory) {
  if (!record.kept.empty()) record.kept = (directory / record.kept).string();
  if (record.verdict == Verdict::invalid) record.short_test = stored_short_test(record.kept);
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
    record = located(std::move(record), directory);
  }
  return journal;
}

}  // namespace faultline

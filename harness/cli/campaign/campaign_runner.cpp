#include "harness/cli/campaign/campaign_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <system_error>
#include <unordered_set>
#include <utility>

#include "harness/cli/campaign/campaign_points.hpp"
#include "harness/cli/campaign/campaign_worker.hpp"
#include "harness/cli/campaign/guided_runs.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/session/interruption.hpp"
#include "harness/session/repeat_arguments.hpp"
#include "harness/session/report_json.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRunsFolder = "runs";
// A run that is cut short has so much time to say whether it has found a violation, before it is
// killed. After a signal there is less: whoever sent it may soon send SIGKILL.
constexpr std::chrono::milliseconds kInterruptedEnd(1500);
constexpr std::chrono::milliseconds kTimedEnd(10'000);

void remove_directory(const fs::path& path) {
  std::error_code error;
  fs::remove_all(path, error);
  if (error)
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

std::vector<RunRecord> records_of(const CampaignLines& lines, const Campaign& campaign,
                                  const fs::path& file) {
  std::vector<RunRecord> records;
  for (std::size_t i = 0; i < lines.lines.size(); ++i) {
    Result<RunRecord> record = record_from_json(lines.lines[i], campaign);
    if (!record) {
      throw UsageError(fmt::format("{}:{}: {}", file.string(), i + 2, record.error().message));
    }
    records.push_back(std::move(*record));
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

CampaignRunner::CampaignRunner(Campaign campaign, Plan plan, SeedSearch& search,
                               RunnerOptions options)
    : campaign_(std::move(campaign)),
      plan_(std::move(plan)),
      search_(search),
      options_(std::move(options)),
      journal_(open_journal(options_.directory)),
      memories_(campaign_.cells.size()) {
  read_journal();
  remove_unfinished();
}

void CampaignRunner::read_journal() {
  const fs::path file = options_.directory / kCampaignFile;
  const CampaignLines& found = journal_.found();
  if (found.header.is_null()) return require(journal_.begin(to_json(campaign_)));
  const std::string other = other_campaign(campaign_, campaign_of(found, file));
  if (!other.empty()) {
    throw UsageError(fmt::format("{}: another campaign is stored there: {}; name another --dir",
                                 options_.directory.string(), other));
  }
  records_ = records_of(found, campaign_, file);
  mark_known(options_.known, records_);
  failed_ = std::ranges::any_of(records_, &RunRecord::is_new_failure);
  std::vector<PointCoverage> earlier = read_campaign_points(options_.directory, memories_.size());
  for (std::size_t i = 0; i < earlier.size(); ++i)
    memories_[i] = PointMemory(std::move(earlier[i]));
}

std::vector<PointCoverage> CampaignRunner::points() const {
  std::vector<PointCoverage> all;
  all.reserve(memories_.size());
  for (const PointMemory& memory : memories_) all.push_back(memory.total());
  return all;
}

void CampaignRunner::save_points() const {
  require(write_campaign_points(options_.directory, points()));
}

// Removes the folders of runs whose worker was killed: without a record there is no run.
void CampaignRunner::remove_unfinished() const {
  std::unordered_set<std::string> finished;
  for (const RunRecord& record : records_) {
    finished.insert(folder_of(record.number));
    finished.insert(std::to_string(record.number));  // as earlier versions called it
  }
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(options_.directory / kRunsFolder, ignored)) {
    if (!finished.contains(entry.path().filename().string())) remove_directory(entry.path());
  }
}

std::string CampaignRunner::folder_of(std::size_t number) const {
  const CampaignRun run = campaign_.run(number);
  const std::string cell = campaign_.cells.size() > 1 ? fmt::format("-{}", run.cell + 1) : "";
  return fmt::format("seed-{}{}", run.seed, cell);
}

fs::path CampaignRunner::root_of(std::size_t number) const {
  return options_.directory / kRunsFolder / folder_of(number);
}

void CampaignRunner::run(const Hooks& hooks) {
  using Clock = WorkerPool::Clock;
  constexpr std::chrono::milliseconds kPatience(200);
  for (const RunRecord& record : records_) finished_.insert(record.number);
  const auto end_of_time = options_.time ? Clock::now() + std::chrono::nanoseconds(*options_.time)
                                         : Clock::time_point::max();
  std::optional<Clock::duration> limit;
  if (options_.run_limit) limit = std::chrono::nanoseconds(*options_.run_limit);
  WorkerPool pool(options_.jobs, limit);
  for (bool cut_short = false;;) {
    cut_short = cut_short || interrupted() || Clock::now() >= end_of_time;
    while (!cut_short && !pool.full() && (!failed_ || options_.keep_going) && start_next(pool)) {
    }
    if (pool.idle()) return save_points();
    if (cut_short) pool.tell_to_end(interrupted() ? kInterruptedEnd : kTimedEnd);
    const auto end = pool.wait(kPatience);
    hooks.tick();
    if (!end) continue;
    if ((cut_short || interrupted()) &&
        end->result.find(R"("verdict":"invalid")") == std::string::npos) {
      remove_directory(root_of(end->job));  // what was cut short is done again
    } else {
      finish(*end, hooks);
    }
  }
}

// Starts the next run that is still to be done; false if there is none, or if it has to wait.
bool CampaignRunner::start_next(WorkerPool& pool) {
  for (; next_ < campaign_.size(); ++next_) {
    if (!campaign_.has(next_) || finished_.contains(next_)) continue;
    const CampaignRun run = campaign_.run(next_);
    if (options_.jobs <= kMaxJobsInStep && !memories_[run.cell].is_ready()) return false;
    ++next_;
    start(pool, run);
    return true;
  }
  return false;
}

void CampaignRunner::start(WorkerPool& pool, const CampaignRun& run) {
  TestPlan plan = plan_(run);
  const std::size_t position = run.number / campaign_.cells.size();  // among the seeds
  search_.share_start(plan, campaign_.seeds.at(search_.first_of_block(position)));
  const bool guided = options_.guide != nullptr;
  if (guided) plan = options_.guide->choose(run.cell, plan);
  memories_[run.cell].begin(run.number, plan);
  if (options_.wants_all_failures) plan.fail_fast = false;
  begun_.insert_or_assign(run.number, plan);
  const bool keep = options_.keep_all || !plan.is_in_virtual_time();
  const CampaignJob job{plan, root_of(run.number), keep, guided, memories_[run.cell].known()};
  pool.start(run.number, [&] { return work_on(job, search_); });
}

void CampaignRunner::finish(const WorkerEnd& end, const Hooks& hooks) {
  const CampaignRun run = campaign_.run(end.job);
  const TestPlan plan = std::move(begun_.extract(run.number).mapped());
  RunRecord record{run.number, run.cell,    run.seed, Verdict::unknown,      end.failure,
                   0,          end.seconds, "",       repeat_arguments(plan)};
  record.ended = std::chrono::duration_cast<std::chrono::milliseconds>(
                     std::chrono::system_clock::now().time_since_epoch())
                     .count();
  const fs::path root = root_of(run.number);
  const Json said = Json::parse(end.result, nullptr, false);
  memories_[run.cell].end(run.number, said.is_object()
                                          ? require(point_coverage_from_json(said.at(kPointsOfRun)))
                                          : PointCoverage());
  if (said.is_object()) {
    const std::string verdict = said.at("verdict");
    record.verdict = verdict == "valid"     ? Verdict::valid
                     : verdict == "invalid" ? Verdict::invalid
                                            : Verdict::unknown;
    record.reason = said.at("reason");
    record.other_reasons = said.at("other-reasons").get<std::vector<std::string>>();
    record.last_strikes = said.at("last-strikes").get<std::vector<std::string>>();
    record.failures = require(failures_from_json(said));
    for (const Json& each : said.at("broken-requirements")) {
      record.broken.push_back({each.at("requirement"), each.at("measured")});
    }
    record.ops = said.at("ops");
    record.repeat = said.value(kRepeatOfLeaf, record.repeat);
    record.coverage = require(coverage_from_json(said.at("coverage")));
    if (options_.guide != nullptr) {
      std::vector<Reached> reached = require(reached_from_json(said.at(kReached)));
      // A failure that was found need not be found again.
      if (record.verdict == Verdict::invalid) reached.clear();
      record.first_reached =
          static_cast<std::int64_t>(options_.guide->learn(run.cell, plan, reached));
    }
    const std::string kept = said.at("kept");
    if (!kept.empty()) record.kept = fs::path(kept).lexically_relative(options_.directory).string();
  } else {
    make_directory(root);
    require(replace_file(root / kOutputFile, end.output));
    record.kept = root.lexically_relative(options_.directory).string();
  }
  if (end.overdue && record.verdict == Verdict::unknown) {
    record.reason = fmt::format("not done within the --run-limit of {} s{}{}",
                                seconds_text(*options_.run_limit),
                                record.reason.empty() ? "" : ": ", record.reason);
  }
  record.is_known_failure = options_.known.excuse(record.failures);
  if (record.verdict == Verdict::valid && record.passes() && !options_.keep_all) {
    remove_directory(root);
    record.kept.clear();
  }
  require(journal_.append(to_json(record)));
  failed_ = failed_ || record.is_new_failure();
  records_.push_back(record);
  hooks.done(records_.back());
}

ShardJournal read_campaign(const fs::path& directory) {
  const fs::path file = directory / kCampaignFile;
  const CampaignLines lines = require<UsageError>(CampaignJournal::read(file));
  ShardJournal journal{directory.string(), campaign_of(lines, file), {}};
  journal.records = records_of(lines, journal.campaign, file);
  journal.points = read_campaign_points(directory, journal.campaign.cells.size());
  for (RunRecord& record : journal.records) {
    if (!record.kept.empty()) record.kept = (directory / record.kept).string();
  }
  return journal;
}

}  // namespace faultline::cli

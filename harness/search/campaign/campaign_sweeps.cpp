#include "harness/search/campaign/campaign_sweeps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

constexpr const char* kScopesFile = "sweep.json";
constexpr const char* kDoubtOfMissedStep = "steps: incomplete";  // the check, and the kind

std::filesystem::path surveys_of(const std::filesystem::path& directory, std::size_t cell) {
  return directory / "surveys" / std::to_string(cell + 1);
}

}  // namespace

CampaignSweeps::CampaignSweeps(Campaign& campaign, const std::vector<sweep::Scenarios>& cells,
                               std::filesystem::path directory, const SharedFolder* shared)
    : campaign_(campaign), directory_(std::move(directory)), shared_(shared) {
  for (sweep::Scenarios scenarios : cells) {
    // Without a budget every scenario gets its turn, so cases that come early gain little.
    if (!campaign.timed || campaign.is_only_sweep) scenarios.repeats = 0;
    const auto folder = surveys_of(directory_, sweeps_.size());
    campaign.scopes.push_back(sweeps_.emplace_back(scenarios, folder, campaign.shard).scope());
  }
}

std::size_t CampaignSweeps::number_of(std::size_t cell, std::size_t position) const {
  return kFirstSweptRun + position * sweeps_.size() + cell;
}

void CampaignSweeps::spare_failures(bool spares) {
  for (sweep::Sweep& one : sweeps_) one.spare_failures(spares);
}

std::optional<Trial> CampaignSweeps::propose(SweptPart part) {
  for (std::size_t tries = 0; tries < sweeps_.size(); ++tries) {
    const std::size_t cell = turns_.at(static_cast<std::size_t>(part))++ % sweeps_.size();
    sweep::Sweep& its = sweeps_[cell];
    bool has_first_round = false;  // The second round waits until all of the first have begun.
    const auto may_play = [&](std::size_t position) {
      has_first_round |= !its.is_second_round(position) && shared_ == nullptr;
      const bool is_of_part = its.is_second_round(position)
                                  ? part == SweptPart::second_round && !has_first_round
                                  : part == SweptPart::scenarios;
      return is_of_part && (shared_ == nullptr || shared_->claim(number_of(cell, position)));
    };
    std::optional<Trial> trial =
        part == SweptPart::cases ? its.propose_case() : its.propose_survey(may_play);
    if (!trial) continue;
    trial->id = number_of(cell, trial->id);
    runs_.insert(trial->id);
    return trial;
  }
  return std::nullopt;
}

sweep::Label CampaignSweeps::take(const FinishedTrial& finished) const {
  const CampaignRun run = campaign_.run(finished.trial.id);
  return sweeps_[run.cell].take(run.position, finished.outcome);
}

void CampaignSweeps::note(const RunRecord& record) {
  if (!record.swept) return;
  if (!record.is_adopted) runs_.insert(record.number);
  sweep::Sweep& its = sweeps_[record.cell];
  const std::size_t position = campaign_.run(record.number).position;
  if (!record.avoided.empty()) its.note_avoided(position, record.avoided);
  // Only a budget makes the order of runs depend on their times. An adopted run has none.
  if (campaign_.timed && !campaign_.is_only_sweep && !record.is_adopted)
    its.note_cost(position, record.cpu_seconds);
  if (record.verdict == Verdict::unknown && record.failures.doubt == kDoubtOfMissedStep)
    its.note_unplayable(position);
  its.note(position, record.passes_as_survey(), record.coverage.situations);
  if (campaign_.scopes[record.cell].hash == its.scope().hash) return;
  campaign_.scopes[record.cell] = its.scope();
  is_saved_ = false;
}

void CampaignSweeps::publish(const RunRecord& record) const {
  if (shared_ == nullptr || !record.swept || record.swept->number > 0) return;
  sweeps_[record.cell].export_survey(campaign_.run(record.number).position,
                                     shared_->make_folder_of(record.number));
  shared_->publish(record);
}

std::optional<RunRecord> CampaignSweeps::adopt() const {
  for (std::size_t cell = 0; shared_ != nullptr && cell < sweeps_.size(); ++cell) {
    for (const std::size_t position : sweeps_[cell].open_surveys()) {
      std::optional<RunRecord> record = shared_->published(campaign_, number_of(cell, position));
      if (!record) continue;
      sweeps_[cell].import_survey(position, shared_->folder_of(record->number));
      record->is_adopted = true;
      record->seconds = record->cpu_seconds = record->trigger_cpu_seconds = 0;
      record->kept.clear();
      return record;
    }
  }
  return std::nullopt;
}

bool CampaignSweeps::has_open_surveys() const {
  return std::ranges::any_of(sweeps_, [](const auto& one) { return !one.open_surveys().empty(); });
}

std::string CampaignSweeps::name_of(std::size_t number) const {
  const CampaignRun run = campaign_.run(number);
  return sweeps_.at(run.cell).name_of(run.position);
}

bool CampaignSweeps::is_second_round(std::size_t number) const {
  const CampaignRun run = campaign_.run(number);
  return sweeps_.at(run.cell).is_second_round(run.position);
}

void CampaignSweeps::save() {
  if (sweeps_.empty() || std::exchange(is_saved_, true)) return;
  Json json = Json::array();
  for (const sweep::Scope& scope : campaign_.scopes) json.push_back(to_json(scope));
  require(replace_file(directory_ / kScopesFile, dump_line(json) + "\n"));
}

std::vector<sweep::Scope> read_scopes(const std::filesystem::path& directory, std::size_t cells) {
  const std::filesystem::path file = directory / kScopesFile;
  std::vector<sweep::Scope> scopes(cells);
  if (std::error_code ignored; !exists(file, ignored)) return scopes;
  const Json json = Json::parse(require<UsageError>(Source::open(file)).text(), nullptr, false);
  for (std::size_t i = 0; i < cells; ++i) {
    auto scope = sweep::scope_from_json(json.is_array() && i < json.size() ? json[i] : Json());
    if (!scope) throw UsageError(file.string() + " is damaged: " + scope.error().message);
    scopes[i] = std::move(*scope);
  }
  return scopes;
}

std::vector<std::string> untried_cases(const std::vector<std::string>& directories,
                                       const Merged& merged) {
  const Campaign& campaign = merged.campaign;
  std::set<std::pair<std::size_t, std::size_t>> tried;
  for (const RunRecord& record : merged.records) {
    if (record.swept) tried.emplace(record.cell, record.swept->number);
  }
  std::vector<std::string> untried;
  for (std::size_t cell = 0; cell < campaign.scopes.size(); ++cell) {
    const std::string prefix = campaign.cells.size() > 1 ? campaign.cells[cell].name + ": " : "";
    std::ifstream names;
    for (const std::string& directory : directories) {
      if (!names.is_open()) names.open(surveys_of(directory, cell) / sweep::kNamesOfCases);
    }
    for (std::size_t number = 1; number <= campaign.scopes[cell].cases; ++number) {
      // Shards of earlier versions have stored no names.
      std::string name;
      if (!std::getline(names, name)) name = fmt::format("case {}", number);
      if (!tried.contains({cell, number})) untried.push_back(printable(prefix + name));
    }
  }
  return untried;
}

std::string difference_of_programs(const std::vector<std::string>& directories, std::size_t cells) {
  std::vector<std::filesystem::path> folders;
  for (const std::string& directory : directories) {
    folders.push_back(std::filesystem::path(directory) / kProgramsFolder);
  }
  std::string difference = first_difference_of_files(folders);
  for (std::size_t cell = 0; cell < cells && difference.empty(); ++cell) {
    folders.clear();
    for (const std::string& directory : directories) folders.push_back(surveys_of(directory, cell));
    difference = first_difference_of_files(folders);
  }
  return difference;
}

}  // namespace faultline

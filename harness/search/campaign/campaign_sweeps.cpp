#include "harness/search/campaign/campaign_sweeps.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/core/errors.hpp"
#include "harness/failures/failure_signs.hpp"
#include "harness/recordings/run_changes.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

constexpr const char* kScopesFile = "sweep.json";

std::filesystem::path surveys_of(const std::filesystem::path& directory, std::size_t cell) {
  return directory / "surveys" / std::to_string(cell + 1);
}

}  // namespace

CampaignSweeps::CampaignSweeps(Campaign& campaign, const std::vector<sweep::Scenarios>& cells,
                               std::filesystem::path directory)
    : campaign_(campaign), directory_(std::move(directory)) {
  for (const sweep::Scenarios& scenarios : cells) {
    const auto folder = surveys_of(directory_, sweeps_.size());
    campaign.scopes.push_back(sweeps_.emplace_back(scenarios, folder, campaign.shard).scope());
  }
}

std::optional<Trial> CampaignSweeps::propose(bool wants_case) {
  for (std::size_t tries = 0; tries < sweeps_.size(); ++tries) {
    const std::size_t cell = turns_.at(wants_case ? 1 : 0)++ % sweeps_.size();
    std::optional<Trial> trial =
        wants_case ? sweeps_[cell].propose_case() : sweeps_[cell].propose_survey();
    if (!trial) continue;
    trial->id = kFirstSweptRun + trial->id * sweeps_.size() + cell;
    trial->confirmed_signs = confirmed_signs_;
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
  runs_.insert(record.number);
  for (const FailureSign& sign : signs_of(record.failures)) confirmed_signs_.insert(sign.key);
  sweep::Sweep& its = sweeps_[record.cell];
  its.note(campaign_.run(record.number).position, record.passes_as_survey());
  if (campaign_.scopes[record.cell].hash == its.scope().hash) return;
  campaign_.scopes[record.cell] = its.scope();
  is_saved_ = false;
}

std::string CampaignSweeps::name_of(std::size_t number) const {
  const CampaignRun run = campaign_.run(number);
  return sweeps_.at(run.cell).name_of(run.position);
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

std::string difference_of_programs(const std::vector<std::string>& directories, std::size_t cells) {
  std::string difference;
  for (std::size_t cell = 0; cell < cells && difference.empty(); ++cell) {
    std::vector<std::filesystem::path> folders;
    folders.reserve(directories.size());
    for (const std::string& directory : directories) folders.push_back(surveys_of(directory, cell));
    difference = first_difference_of_files(folders);
  }
  return difference;
}

}  // namespace faultline

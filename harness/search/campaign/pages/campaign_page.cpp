#include "harness/search/campaign/pages/campaign_page.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/report/campaign_html.hpp"
#include "harness/report/content/facts/run_facts.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/operation_table.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/pages/campaign_failures.hpp"
#include "harness/search/campaign/pages/campaign_overview.hpp"
#include "harness/search/campaign/pages/code_page.hpp"
#include "harness/search/campaign/pages/fault_totals.hpp"
#include "harness/search/campaign/pages/sweep_report.hpp"
#include "harness/search/campaign/pages/tried_values.hpp"
#include "harness/store/atomic_file.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

constexpr std::size_t kMostFailures = 200;
constexpr std::size_t kSlowest = 10;

std::string utc(std::int64_t milliseconds) {
  return fmt::format("{:%Y-%m-%d %H:%M:%S} UTC",
                     fmt::gmtime(static_cast<std::time_t>(milliseconds / 1000)));
}

// From `folder` to the report of a run, or to what it said if it crashed; empty if nothing is kept.
std::string link_to(const std::string& kept, const fs::path& folder) {
  if (kept.empty()) return {};
  for (const char* name : {kReportFile, kOutputFile}) {
    std::error_code error;
    const fs::path file = fs::path(kept) / name;
    if (!fs::is_regular_file(file, error)) continue;
    const fs::path link = fs::proximate(file, folder.empty() ? "." : folder, error);
    if (!error) return link.string();
  }
  return {};
}

Json json_of(const Campaign& campaign, const RunRecord& record, const fs::path& folder) {
  const std::string repeat = own_command(record.repeat);
  return {{"cell", campaign.cells[record.cell].name},
          {"seed", std::to_string(record.seed)},  // a page's numbers end at 2^53
          {"name", record.name()},
          {"verdict", to_string(record.verdict)},
          {"reason", shortened_for_page(failure_text(record))},
          {"strikes", record.last_strikes},
          {"ops", record.ops},
          {"seconds", record.seconds},
          {"link", link_to(record.kept, folder)},
          {"repeat", repeat},
          {"replay", shorter_replay(repeat, record.kept).value_or("")}};
}

Json traits_json(const std::vector<SharedTrait>& traits) {
  Json all = Json::array();
  for (const auto& [name, value, failing, valid_with, valid] : traits) {
    all.push_back({name, value, failing, valid_with, valid});
  }
  return all;
}

Json shared_by_all_invalid(const CampaignState& state) {
  std::vector<const RunRecord*> invalid;
  for (const RunRecord& record : state.records) {
    if (record.verdict == Verdict::invalid) invalid.push_back(&record);
  }
  if (invalid.empty()) return Json::array();
  return traits_json(TraitCounts(state.campaign, state.records).shared_by(invalid));
}

// The commonest first, each with the run that is its example.
Json causes(const CampaignState& state, const CampaignSummary& summary, const fs::path& folder) {
  constexpr std::size_t kMostCauses = 50;
  Json all = Json::array();
  for (const FailureCause& cause : summary.causes) {
    if (all.size() == kMostCauses) break;
    Json json = json_of(state.campaign, cause.first, folder);
    json["runs"] = cause.runs;
    json["kind"] = cause.kind;
    json["shared"] = traits_json(cause.shared);
    json["also"] = cause.also;
    json["bugs"] = cause.known_bug_lines();
    if (const ShortTest* const test = cause.short_test()) {
      json["short"] = {{"command", command_of(*test)},
                       {"text", steps_and_story(*test)},
                       {"rate", test->rate.text()}};
    }
    all.push_back(std::move(json));
  }
  return all;
}

// The first `most` of those that are chosen, in an order.
template <class Choose, class Less>
std::vector<const RunRecord*> first_of(const std::vector<RunRecord>& records, std::size_t most,
                                       Choose choose, Less less) {
  std::vector<const RunRecord*> chosen;
  for (const RunRecord& record : records) {
    if (choose(record)) chosen.push_back(&record);
  }
  const auto end = chosen.begin() + static_cast<std::ptrdiff_t>(std::min(most, chosen.size()));
  std::partial_sort(chosen.begin(), end, chosen.end(),
                    [&](const RunRecord* a, const RunRecord* b) { return less(*a, *b); });
  chosen.erase(end, chosen.end());
  return chosen;
}

Json failures(const CampaignState& state, const fs::path& folder) {
  Json all = Json::array();
  for (const RunRecord* record : first_of(
           state.records, kMostFailures, [](const RunRecord&one) { return !one.passes(); },
           [](const RunRecord&a, const RunRecord&b) {
             return std::pair(b.verdict, a.number) < std::pair(a.verdict, b.number);
           })) {
    all.push_back(json_of(state.campaign, *record, folder));
  }
  return all;
}

Json slowest(const CampaignState& state, const fs::path& folder) {
  Json all = Json::array();
  for (const RunRecord* record : first_of(
           state.records, kSlowest, [](const RunRecord&) { return true; },
           [](const RunRecord&a, const RunRecord&b) {
             return std::pair(b.seconds, a.number) < std::pair(a.seconds, b.number);
           })) {
    all.push_back(json_of(state.campaign, *record, folder));
  }
  return all;
}

// How long runs were under way, on whatever machines: the pause before a campaign was resumed does
// not count.
double busy_seconds(const std::vector<RunRecord>& records) {
  std::vector<std::pair<double, double>> spans;
  for (const RunRecord& record : records) {
    const double end = static_cast<double>(record.ended) / 1000;
    if (record.ended > 0) spans.emplace_back(end - record.seconds, end);
  }
  if (spans.size() < records.size()) return 0;  // of some it is not known
  std::sort(spans.begin(), spans.end());
  double busy = 0;
  double until = 0;
  for (const auto& [begin, end] : spans) {
    busy += std::max(0.0, end - std::max(begin, until));
    until = std::max(until, end);
  }
  return busy;
}

// Returns how much a guided campaign had reached after each of its runs, in the order in which they
// ended.
Json growth(const std::vector<RunRecord>& records) {
  constexpr std::size_t kPoints = 200;
  Json points = Json::array();
  std::int64_t sum = 0;
  std::size_t runs = 0;
  const std::size_t each = records.size() / kPoints + 1;
  for (const RunRecord& record : records) {
    if (!record.first_reached) continue;
    sum += *record.first_reached;
    if (++runs % each == 0 || &record == &records.back()) points.push_back({runs, sum});
  }
  return points;
}

// Returns the points of each cell whose runs have counted them.
Json points_by_cell(const CampaignState& state) {
  Json cells = Json::array();
  for (std::size_t i = 0; i < state.points.size(); ++i) {
    if (state.points[i].runs == 0) continue;
    cells.push_back(to_json(state.points[i]));
    if (state.points.size() > 1) cells.back()["cell"] = state.campaign.cells[i].name;
  }
  return cells;
}

// Returns, for each cell, the command of a campaign with that cell alone.
Json commands_of_cells(const Campaign& campaign) {
  Json commands = Json::array();
  const std::string_view test = "test";
  for (const CampaignCell& cell : campaign.cells) {
    if (campaign.is_only_sweep) return Json::array({own_command(campaign.command)});
    const std::string options = cell.options.substr(std::min(test.size(), cell.options.size()));
    commands.push_back(
        own_command(fmt::format("campaign{} --seeds {}", options, campaign.seeds.text())));
  }
  return commands;
}

Json sweep_json(const sweep::Coverage& coverage, const fs::path& folder) {
  Json grid = Json::object();
  for (const auto& [name, squares] : coverage.grid) {
    if (!coverage.knows_cases) break;  // A square would seem complete with its first case.
    for (const auto& [fault, square] : squares) {
      grid[name][fault] = {{"cases", square.cases.all},
                           {"tried", square.cases.done},
                           {"invalid", square.invalid},
                           {"undecided", square.undecided},
                           {"link", link_to(square.example, folder)}};
    }
  }
  Json shares = Json::object();
  for (const auto& [name, share] : {std::pair("scenarios", coverage.scenarios),
                                    {"cases", coverage.cases},
                                    {"points", coverage.points},
                                    {"classes", coverage.classes},
                                    {"holds", coverage.places},
                                    {"crashes", coverage.crashed_classes}}) {
    shares[name] = {share.done, share.all};
  }
  return {{"facts", sweep_facts(coverage)},
          {"undecided", coverage.undecided},
          {"shares", std::move(shares)},
          {"grid", std::move(grid)}};
}

Json about(const CampaignState& state) {
  Json about{{"faultline", state.campaign.program}, {"build", state.campaign.build}};
  if (state.campaign.shard.count > 1) about["shard"] = to_string(state.campaign.shard);
  if (!state.records.empty()) {
    const auto last = std::ranges::max_element(state.records, {}, &RunRecord::ended);
    if (last->ended > 0) about["last run"] = utc(last->ended);
  }
  Json pairs = Json::array();
  for (const auto& [name, value] : about.items()) pairs.push_back({name, value});
  return pairs;
}

std::string caution(const CampaignState& state, const RunCounts& total) {
  if (total.missing == 0) return {};
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  std::string text =
      fmt::format("Not complete: {} of {} had not taken place when this page was written, at {}.",
                  total.missing, counted(total.planned(), "run"),
                  utc(std::chrono::duration_cast<std::chrono::milliseconds>(now).count()));
  if (would_stop(state.campaign, total)) {
    text += " Without --keep-going a campaign stops at its first invalid run.";
  }
  return text;
}

Json commands(const CampaignState& state, const RunCounts& total) {
  Json commands = Json::array();
  const std::string resume = resume_command(state.campaign, total, state.directory);
  if (total.missing > 0 && !resume.empty()) commands.push_back({"continue", resume});
  if (!state.campaign.command.empty()) {
    commands.push_back({"repeat", own_command(state.campaign.command)});
  }
  return commands;
}

}  // namespace

std::string resume_command(const Campaign& campaign, const RunCounts& total,
                           const std::string& directory) {
  if (campaign.command.empty() || directory.empty()) return {};
  return own_command(fmt::format("{}{} --dir {}", campaign.command,
                                 would_stop(campaign, total) ? " --keep-going" : "",
                                 shell_word(directory)));
}

std::string campaign_page(const CampaignState& state, const fs::path& folder) {
  const CampaignSummary summary = summarise(state.campaign, state.records);
  const Verdict verdict = summary.total.verdict();
  const FaultTotals coverage(state.records);
  Json json{{"name", state.campaign.name()},
            {"file", state.campaign.name()},
            {"verdict", to_string(verdict)},
            {"headline", conclusion(summary)},
            {"caution", caution(state, summary.total)},
            {"about", about(state)},
            {"commands", commands(state, summary.total)},
            {"seeds", state.campaign.seeds.text()},
            {"seconds", busy_seconds(state.records)},
            {"summary", to_json(summary)},
            {"commands_of_cells", commands_of_cells(state.campaign)},
            {"causes", causes(state, summary, folder)},
            {"shared", shared_by_all_invalid(state)},
            {"values", tried_values(state.records)},
            {"failures", failures(state, folder)},
            {"slowest", slowest(state, folder)},
            {"coverage", coverage.json()},
            {"points", points_by_cell(state)},
            {"growth", growth(state.records)},
            {"ops_by_outcome", coverage.outcomes()}};
  const CampaignOverview overview =
      overview_of(state.campaign, state.records, summary, state.code.measured);
  json.update({{"system", overview.system},
               {"tested", overview.tested},
               {"untested", overview.untested},
               {"next", overview.next}});
  if (!state.code.measured.empty()) json["code"] = code_json(state.code, state.records);
  if (summary.swept) json["sweep"] = sweep_json(*summary.swept, folder);
  json["summary"].erase("causes");  // the page has its own
  const auto failed = static_cast<std::size_t>(
      std::ranges::count_if(state.records, std::not_fn(&RunRecord::passes)));
  json["more_failures"] = failed - std::min(failed, kMostFailures);
  json["left_out"] = Json::array();
  for (const LeftOutCell& cell : state.campaign.left_out) {
    json["left_out"].push_back({cell.name, cell.why});
  }
  return campaign_html(state.campaign.name(), verdict, json);
}

std::string write_campaign_page(const CampaignState& state, const fs::path& file) {
  std::error_code ignored;
  if (fs::exists(file, ignored) && !is_report(file)) {
    return fmt::format("{}: it exists and is not a Faultline report", printable(file.string()));
  }
  const auto written = replace_file(file, campaign_page(state, file.parent_path()));
  return written ? "" : written.error().message;
}

void PageRhythm::tick(const std::function<void()>& write) {
  constexpr int kLeastShare = 50;  // one part in so many of the time
  const auto begin = Clock::now();
  if (begin < next_) return;
  write();
  const auto end = Clock::now();
  next_ = end + std::max<Clock::duration>(5s, kLeastShare * (end - begin));
}

}  // namespace faultline

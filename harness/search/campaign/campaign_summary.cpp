#include "harness/search/campaign/campaign_summary.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <unordered_map>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"

namespace faultline {
namespace {

using Json = nlohmann::ordered_json;

// The seeds of a cell's runs, as they are gathered.
struct Seeds {
  std::vector<std::uint64_t> invalid;
  std::vector<std::uint64_t> unknown;
  std::vector<std::uint64_t> known;
  std::vector<std::uint64_t> missing;

  void add(std::uint64_t seed, const RunRecord* record) {
    if (record == nullptr) {
      missing.push_back(seed);
    } else if (record->is_known_failure) {
      known.push_back(seed);
    } else if (record->verdict == Verdict::invalid) {
      invalid.push_back(seed);
    } else if (record->verdict == Verdict::unknown) {
      unknown.push_back(seed);
    }
  }
};

Json to_json(const RunCounts& counts) {
  Json faults = Json::object();
  for (const auto& [kind, times] : counts.faults) faults[kind] = times;
  Json json{{"verdict", to_string(counts.verdict())},
            {"planned", counts.planned()},
            {"runs", counts.runs()},
            {"valid", counts.valid},
            {"invalid", counts.invalid},
            {"unknown", counts.unknown},
            {"known-failures", counts.known},
            {"broken-requirements", counts.broken},
            {"missing", counts.missing},
            {"ops", counts.ops},
            {"seconds", counts.seconds},
            {"faults", std::move(faults)}};
  if (counts.unplayed > 0) json["unplayed"] = counts.unplayed;
  if (counts.cpu_seconds > 0) json["cpu-seconds"] = counts.cpu_seconds;
  for (const auto& [name, runs] : counts.goals) json["goals"][name] = runs;
  for (const auto& [name, runs] : counts.situations) json["situations"][name] = runs;
  for (const auto& [name, times] : counts.calls) json["calls"][name] = times;
  if (counts.rules.runs > 0) json["rules"] = counts.rules.json();
  return json;
}

// A fault is counted by the name of its nemesis, or by that of its function.
std::vector<std::string> untried_faults_of(const Campaign& campaign, const RunCounts& total) {
  std::set<std::string> untried;
  for (const CampaignCell& cell : campaign.cells)
    untried.insert(cell.faults.begin(), cell.faults.end());
  for (const auto& [name, times] : total.faults) {
    if (times == 0) continue;
    untried.erase(name);
    if (const FaultKind* const kind = fault_kind_of(Symbol::of(name)))
      untried.erase(std::string(kind->name));
  }
  return {untried.begin(), untried.end()};
}

using RecordsByNumber = std::unordered_map<std::size_t, const RunRecord*>;

// Returns the runs that a verdict needs: all of the shard, or those that took place if only the
// time limits the campaign.
std::vector<CampaignRun> needed_runs(const Campaign& campaign, const RecordsByNumber& records) {
  std::vector<CampaignRun> runs = campaign.timed ? std::vector<CampaignRun>() : campaign.runs();
  for (const auto& [number, record] : records) {
    if ((campaign.timed || record->swept) && !record->is_ignored())
      runs.push_back(campaign.run(number));
  }
  std::ranges::sort(runs, {}, &CampaignRun::number);
  return runs;
}

void add_broken(const Campaign& campaign, const RunRecord& record, std::vector<BrokenInRuns>& all) {
  for (const BrokenRequirement& each : record.broken) {
    const auto known = std::ranges::find(all, each.requirement, &BrokenInRuns::requirement);
    if (known != all.end()) {
      ++known->runs;
    } else {
      all.push_back(
          {each.requirement, 1, each.measured, record.seed, campaign.cells[record.cell].name});
    }
  }
}

// Several failed runs are compared with the valid ones, to find what they share.
std::vector<RunRecord> with_valid_runs(std::vector<RunRecord> runs, const RecordsByNumber& all) {
  if (runs.size() < 2) return runs;
  for (const auto& [number, record] : all) {
    if (record->verdict == Verdict::valid) runs.push_back(*record);
  }
  return runs;
}

// A sweep by itself needs all cases of its shard for a verdict, and at least one. If its time is
// limited, one is enough.
void add_sweep(const Campaign& campaign, const std::vector<RunRecord>& records,
               CampaignSummary& summary) {
  const sweep::Coverage& coverage = summary.swept.emplace(sweep::coverage_of(campaign, records));
  for (const RunRecord& record : records) {
    if (!record.is_ignored()) continue;
    summary.total.cpu_seconds += record.cpu_seconds + record.trigger_cpu_seconds;
    ++summary.total.unplayed;
    ++summary.cells[record.cell].counts.unplayed;
  }
  if (!campaign.is_only_sweep || (campaign.timed && coverage.cases.done > 0)) return;
  const std::size_t missing =
      std::max<std::size_t>(coverage.left_in_shard, coverage.cases.done == 0 ? 1 : 0);
  summary.cells.front().counts.missing += missing;
  summary.total.missing += missing;
}

}  // namespace

void RunCounts::add_record(const RunRecord& record) {
  add(record.verdict, record.broken.empty(), record.is_known_failure);
  for (const auto& [kind, times] : record.coverage.faults) faults[kind] += times;
  for (const auto& [name, is_reached] : record.coverage.goals) goals[name] += is_reached ? 1 : 0;
  for (const auto& [name, is_reached] : record.coverage.situations)
    situations[name] += is_reached ? 1 : 0;
  for (const auto& [name, times] : record.coverage.calls) calls[name] += times;
  rules.add(record.coverage.rules);
  ops += record.ops;
  seconds += record.seconds;
  cpu_seconds += record.cpu_seconds + record.trigger_cpu_seconds;
}

CampaignSummary summarise(const Campaign& campaign, const std::vector<RunRecord>& records) {
  RecordsByNumber by_number;
  for (const RunRecord& record : records) {
    const auto [known, is_new] = by_number.emplace(record.number, &record);
    if (!is_new && known->second->verdict < record.verdict) known->second = &record;
  }
  CampaignSummary summary;
  summary.cells.resize(campaign.cells.size());
  std::vector<Seeds> seeds(campaign.cells.size());
  std::vector<RunRecord> failed;
  for (const CampaignRun& run : needed_runs(campaign, by_number)) {
    const auto found = by_number.find(run.number);
    const RunRecord* const record = found == by_number.end() ? nullptr : found->second;
    if (run.number < kFirstSweptRun) seeds[run.cell].add(run.seed, record);
    if (record != nullptr) add_broken(campaign, *record, summary.broken);
    const bool has_failed = record != nullptr && record->verdict != Verdict::valid;
    if (has_failed && !record->is_known_failure) failed.push_back(*record);
    for (RunCounts* counts : {&summary.cells[run.cell].counts, &summary.total}) {
      counts->missing += record == nullptr ? 1 : 0;
      if (record != nullptr) counts->add_record(*record);
    }
  }
  for (std::size_t i = 0; i < campaign.cells.size(); ++i) {
    CellSummary& cell = summary.cells[i];
    cell.name = campaign.cells[i].name;
    cell.invalid = SeedSet(std::move(seeds[i].invalid));
    cell.unknown = SeedSet(std::move(seeds[i].unknown));
    cell.known = SeedSet(std::move(seeds[i].known));
    cell.missing = SeedSet(std::move(seeds[i].missing));
  }
  if (!campaign.sweep_hash.empty()) add_sweep(campaign, records, summary);
  if (!campaign.is_only_sweep) summary.untried_faults = untried_faults_of(campaign, summary.total);
  summary.causes = causes_of(campaign, with_valid_runs(std::move(failed), by_number));
  return summary;
}

Json to_json(const CampaignSummary& summary) {
  Json cells = Json::array();
  for (const CellSummary& cell : summary.cells) {
    Json json{{"cell", cell.name}};
    json.update(to_json(cell.counts));
    json["invalid-seeds"] = cell.invalid.text();
    json["unknown-seeds"] = cell.unknown.text();
    json["known-failure-seeds"] = cell.known.text();
    json["missing-seeds"] = cell.missing.text();
    cells.push_back(std::move(json));
  }
  Json json = to_json(summary.total);
  if (summary.swept) json["sweep"] = to_json(*summary.swept);
  json["untried-faults"] = summary.untried_faults;
  json["cells"] = std::move(cells);
  json["causes"] = Json::array();
  for (const FailureCause& cause : summary.causes) {
    json["causes"].push_back({{"verdict", to_string(cause.verdict)},
                              {"runs", cause.runs},
                              {"reason", cause.first.reason},
                              {"cell", cause.cell},
                              {"seed", cause.first.seed},
                              {"kept", cause.first.kept},
                              {"repeat", cause.first.repeat}});
    if (cause.first.swept) json["causes"].back()["sweep"] = to_json(*cause.first.swept);
    if (!cause.line.empty()) json["causes"].back()["failure"] = cause.line;
    if (!cause.kind.empty()) json["causes"].back()["kind"] = cause.kind;
    if (!cause.known_bugs.empty()) json["causes"].back()["known-bugs"] = cause.known_bugs;
    if (!cause.also.empty()) json["causes"].back()["also"] = cause.also;
  }
  json["requirements"] = Json::array();
  for (const BrokenInRuns& broken : summary.broken) {
    json["requirements"].push_back({{"requirement", broken.requirement},
                                    {"runs", broken.runs},
                                    {"measured", broken.measured},
                                    {"cell", broken.cell},
                                    {"seed", broken.seed}});
  }
  return json;
}

}  // namespace faultline

#include "harness/search/records/campaign.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>

#include "harness/search/records/json_fields.hpp"

namespace faultline {
namespace {

constexpr int kMostShards = 100'000;

Result<Verdict> parse_verdict(const std::string& text) {
  for (const Verdict verdict : {Verdict::valid, Verdict::unknown, Verdict::invalid}) {
    if (text == to_string(verdict)) return verdict;
  }
  return Error{"field 'verdict' must be valid, unknown or invalid"};
}

template <class Cells>
std::string names_of(const Cells& cells) {
  std::vector<std::string> names;
  for (const auto& cell : cells) names.push_back(cell.name);
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, "; "));
}

// Empty, or why what was found in one journal is not of the campaign in another.
std::string misfit(const ShardJournal& journal, const ShardJournal& first, Builds builds) {
  const std::string other = difference(journal.campaign, first.campaign);
  if (!other.empty()) {
    return fmt::format("{} does not belong to the campaign in {}: they differ in {}", journal.place,
                       first.place, other);
  }
  if (builds == Builds::any || journal.campaign.build == first.campaign.build) return {};
  return fmt::format(
      "{} was done by build {} of the program, {} by build {}; expected one "
      "build, or --allow-different-builds",
      journal.place, journal.campaign.build, first.place, first.campaign.build);
}

Result<RunRecord> placed_in(const Campaign& campaign, RunRecord record) {
  record.is_optional = record.swept && !campaign.is_only_sweep;
  if (record.swept ? record.number >= kFirstSweptRun && !campaign.sweep_hash.empty()
                   : record.number < campaign.size()) {
    const CampaignRun run = campaign.run(record.number);
    if (run.cell == record.cell && run.seed == record.seed) return record;
  }
  return Error{fmt::format("the campaign has no run {} of cell {} with seed {}", record.number,
                           record.cell, record.seed)};
}

// A shard may have ended before it knew the cases. Returns false if it knows other ones.
bool merge_scopes(const Campaign& shard, Campaign& whole) {
  for (std::size_t i = 0; i < shard.scopes.size(); ++i) {
    const sweep::Scope& scope = shard.scopes[i];
    if (whole.scopes.at(i).hash.empty()) whole.scopes[i] = scope;
    if (!scope.hash.empty() && scope.hash != whole.scopes[i].hash) return false;
  }
  return true;
}

}  // namespace

std::string to_string(Shard shard) {
  return fmt::format("{}/{}", shard.index, shard.count);
}

Result<Shard> parse_shard(std::string_view text) {
  Shard shard;
  const char* const end = text.data() + text.size();
  const auto index = std::from_chars(text.data(), end, shard.index);
  if (index.ec == std::errc() && index.ptr != end && *index.ptr == '/') {
    const auto count = std::from_chars(index.ptr + 1, end, shard.count);
    const bool read = count.ec == std::errc() && count.ptr == end;
    if (read && shard.index >= 0 && shard.index < shard.count && shard.count <= kMostShards) {
      return shard;
    }
  }
  return Error{"expected which shard of how many, counted from 0: 0/4, 1/4, 2/4 or 3/4"};
}

CampaignRun Campaign::run(std::size_t number) const {
  const bool is_swept = number >= kFirstSweptRun;
  assert(is_swept || number < size());
  const std::size_t index = is_swept ? number - kFirstSweptRun : number;
  const std::size_t position = index / cells.size();
  return {number, index % cells.size(), seeds.at(is_swept ? 0 : position), position};
}

bool Campaign::has(std::size_t number) const {
  // Diagonally: by `number` alone, four shards of four cells would have a cell each.
  const std::size_t diagonal = number / cells.size() + number % cells.size();
  return diagonal % static_cast<std::size_t>(shard.count) == static_cast<std::size_t>(shard.index);
}

std::vector<CampaignRun> Campaign::runs() const {
  std::vector<CampaignRun> runs;
  for (std::size_t number = 0; number < size(); ++number) {
    if (has(number)) runs.push_back(run(number));
  }
  return runs;
}

Json to_json(const Campaign& campaign) {
  Json cells = Json::array();
  for (const CampaignCell& cell : campaign.cells) {
    cells.push_back({{"name", cell.name}, {"options", cell.options}});
    if (!cell.target_file.empty()) cells.back()["target-file"] = cell.target_file;
    if (!cell.faults.empty()) cells.back()["faults"] = cell.faults;
  }
  Json left_out = Json::array();
  for (const LeftOutCell& cell : campaign.left_out) {
    left_out.push_back({{"name", cell.name}, {"why", cell.why}});
  }
  Json json{{"program", campaign.program},
            {"build", campaign.build},
            {"seeds", campaign.seeds.text()},
            {"shard", to_string(campaign.shard)},
            {"cells", cells},
            {"left-out", left_out}};
  if (!campaign.command.empty()) json["command"] = campaign.command;
  if (campaign.timed) json["timed"] = true;
  if (!campaign.search.empty()) json["search"] = campaign.search;
  if (!campaign.sweep_hash.empty()) json["sweep"] = campaign.sweep_hash;
  if (campaign.is_only_sweep) json["only-sweep"] = true;
  return json;
}

Result<Campaign> campaign_from_json(const Json& json) {
  Campaign campaign;
  std::string seeds;
  std::string shard;
  JsonFields fields(json);
  fields.read("program", campaign.program);
  fields.read("build", campaign.build);
  fields.read("seeds", seeds);
  fields.read("shard", shard);
  if (fields.has("command")) fields.read("command", campaign.command);
  if (fields.has("timed")) fields.read("timed", campaign.timed);
  if (fields.has("search")) fields.read("search", campaign.search);
  if (fields.has("sweep")) fields.read("sweep", campaign.sweep_hash);
  if (fields.has("only-sweep")) fields.read("only-sweep", campaign.is_only_sweep);
  const Json* const cells = fields.list("cells");
  const Json* const left_out = fields.list("left-out");
  if (fields.error()) return *fields.error();
  for (const Json& cell : *cells) {
    JsonFields of_cell(cell);
    CampaignCell& read = campaign.cells.emplace_back();
    of_cell.read("name", read.name);
    of_cell.read("options", read.options);
    if (of_cell.has("target-file")) of_cell.read("target-file", read.target_file);
    if (of_cell.has("faults")) of_cell.read("faults", read.faults);
    if (of_cell.error()) return *of_cell.error();
  }
  for (const Json& cell : *left_out) {
    JsonFields of_cell(cell);
    LeftOutCell& read = campaign.left_out.emplace_back();
    of_cell.read("name", read.name);
    of_cell.read("why", read.why);
    if (of_cell.error()) return *of_cell.error();
  }
  if (const auto read = fields.keep(SeedSet::parse(seeds))) campaign.seeds = *read;
  if (const auto read = fields.keep(parse_shard(shard))) campaign.shard = *read;
  if (fields.error()) return *fields.error();
  if (campaign.cells.empty()) return Error{"field 'cells' must not be empty"};
  return campaign;
}

std::string difference(const Campaign& a, const Campaign& b) {
  constexpr std::size_t kMost = 5;
  const auto say = [](std::string_view what, const std::string& x, const std::string& y) {
    return fmt::format("{} ({}, not {})", what, x, y);
  };
  if (a.program != b.program) return say("the version of faultline", a.program, b.program);
  if (a.is_only_sweep != b.is_only_sweep) return say("the command", a.name(), b.name());
  if (a.timed != b.timed && !a.is_only_sweep) return "whether --for or --cpu ends them";
  if (a.seeds != b.seeds) return say("the seeds", a.seeds.text(kMost), b.seeds.text(kMost));
  if (names_of(a.cells) != names_of(b.cells)) {
    return say("the combinations", names_of(a.cells), names_of(b.cells));
  }
  if (names_of(a.left_out) != names_of(b.left_out)) {
    return say("the combinations that are left out", names_of(a.left_out), names_of(b.left_out));
  }
  for (std::size_t i = 0; i < a.cells.size(); ++i) {
    const std::string& options = a.cells[i].options;
    if (options != b.cells[i].options) return say("the options", options, b.cells[i].options);
    const std::string& file = a.cells[i].target_file;
    const std::string& other = b.cells[i].target_file;
    if (file != other && !file.empty() && !other.empty()) {
      return fmt::format("the target.json of '{}'", a.cells[i].name);
    }
  }
  if (a.search != b.search && !a.search.empty() && !b.search.empty()) {
    return say("the options", a.search, b.search);
  }
  return a.sweep_hash == b.sweep_hash ? "" : "the scenarios that they sweep";
}

void mark_known(const KnownFailures& known, std::vector<RunRecord>& records) {
  for (RunRecord& record : records) {
    record.is_known_failure = known.excuse(record.failures);
  }
}

void add_to_json(const RunFailures& failures, Json& json) {
  for (const RunFailure& each : failures.all) {
    if (each.kind.empty()) continue;
    json["findings"].push_back({{"check", each.check},
                                {"kind", each.kind},
                                {"identity", each.identity},
                                {"reason", each.reason},
                                {"line", each.line},
                                {"former-line", each.former_line}});
    if (!each.variant.empty()) json["findings"].back()["variant"] = each.variant;
    if (!each.known_bugs.empty()) json["findings"].back()["known-bugs"] = each.known_bugs;
  }
  if (!failures.all.empty()) json["failures"] = failures.former_lines();
  if (!failures.undecided.empty()) json["undecided"] = failures.undecided;
  if (!failures.doubt.empty()) json["doubt"] = failures.doubt;
}

Result<RunFailures> failures_from_json(const Json& json) {
  RunFailures failures;
  JsonFields fields(json);
  if (fields.has("findings")) {
    for (const Json& each : *fields.list("findings")) {
      JsonFields of_one(each);
      RunFailure& failure = failures.all.emplace_back();
      of_one.read("check", failure.check);
      of_one.read("kind", failure.kind);
      of_one.read("identity", failure.identity);
      of_one.read("reason", failure.reason);
      of_one.read("line", failure.line);
      of_one.read("former-line", failure.former_line);
      if (of_one.has("variant")) of_one.read("variant", failure.variant);
      if (of_one.has("known-bugs")) of_one.read("known-bugs", failure.known_bugs);
      if (of_one.error()) return *of_one.error();
    }
  } else if (fields.has("failures")) {
    std::vector<std::string> lines;
    fields.read("failures", lines);
    for (std::string& line : lines) failures.all.push_back({.former_line = std::move(line)});
  }
  if (fields.has("undecided")) fields.read("undecided", failures.undecided);
  if (fields.has("doubt")) fields.read("doubt", failures.doubt);
  if (fields.error()) return *fields.error();
  return failures;
}

Json to_json(const RunRecord& record) {
  Json json{{"run", record.number},      {"cell", record.cell},
            {"seed", record.seed},       {"verdict", to_string(record.verdict)},
            {"reason", record.reason},   {"ops", record.ops},
            {"seconds", record.seconds}, {"kept", record.kept},
            {"repeat", record.repeat}};
  if (record.swept) json["sweep"] = to_json(*record.swept);
  if (record.is_walk) json["walk"] = true;
  if (record.is_adopted) json["adopted"] = true;
  if (!record.system.empty()) json["system"] = record.system;
  if (record.cpu_seconds > 0) json["cpu-seconds"] = record.cpu_seconds;
  if (!record.ingredients.empty()) json["ingredients"] = record.ingredients;
  if (!record.avoided.empty()) json["avoided"] = record.avoided;
  if (record.trigger) json["trigger"] = *record.trigger;
  if (record.trigger) json["trigger-cpu-seconds"] = record.trigger_cpu_seconds;
  if (!record.dimensions.empty()) json["dimensions"] = record.dimensions;
  if (record.ended > 0) json["ended"] = record.ended;
  if (record.coverage.nodes > 0) json["coverage"] = to_json(record.coverage);
  if (record.first_reached) json["first-reached"] = *record.first_reached;
  if (!record.other_reasons.empty()) json["other-reasons"] = record.other_reasons;
  if (!record.last_strikes.empty()) json["last-strikes"] = record.last_strikes;
  add_to_json(record.failures, json);
  for (const BrokenRequirement& each : record.broken) {
    json["broken-requirements"].push_back(
        {{"requirement", each.requirement}, {"measured", each.measured}});
  }
  return json;
}

Result<RunRecord> record_from_json(const Json& json, const Campaign& campaign) {
  RunRecord record;
  std::string verdict;
  JsonFields fields(json);
  fields.read("run", record.number);
  fields.read("cell", record.cell);
  fields.read("seed", record.seed);
  fields.read("verdict", verdict);
  fields.read("reason", record.reason);
  fields.read("ops", record.ops);
  fields.read("seconds", record.seconds);
  fields.read("kept", record.kept);
  fields.read("repeat", record.repeat);
  if (fields.has("system")) fields.read("system", record.system);
  if (fields.has("walk")) fields.read("walk", record.is_walk);
  if (fields.has("adopted")) fields.read("adopted", record.is_adopted);
  if (fields.has("cpu-seconds")) fields.read("cpu-seconds", record.cpu_seconds);
  if (fields.has("ingredients")) fields.read("ingredients", record.ingredients);
  if (fields.has("avoided")) fields.read("avoided", record.avoided);
  if (fields.has("trigger")) {
    fields.read("trigger", record.trigger.emplace());
    fields.read("trigger-cpu-seconds", record.trigger_cpu_seconds);
  }
  if (fields.has("dimensions")) fields.read("dimensions", record.dimensions);
  if (fields.has("sweep")) record.swept = fields.keep(sweep::label_from_json(json["sweep"]));
  if (fields.has("ended")) fields.read("ended", record.ended);
  if (fields.has("coverage")) {
    if (auto read = fields.keep(coverage_from_json(json["coverage"]))) {
      record.coverage = std::move(*read);
    }
  }
  if (fields.has("first-reached")) fields.read("first-reached", record.first_reached.emplace());
  if (fields.has("other-reasons")) fields.read("other-reasons", record.other_reasons);
  if (fields.has("last-strikes")) fields.read("last-strikes", record.last_strikes);
  if (auto read = fields.keep(failures_from_json(json))) record.failures = std::move(*read);
  if (fields.has("broken-requirements")) {
    for (const Json& each : *fields.list("broken-requirements")) {
      JsonFields of_one(each);
      BrokenRequirement& broken = record.broken.emplace_back();
      of_one.read("requirement", broken.requirement);
      of_one.read("measured", broken.measured);
      if (of_one.error()) return *of_one.error();
    }
  }
  if (fields.error()) return *fields.error();
  const auto read = fields.keep(parse_verdict(verdict));
  if (!read) return *fields.error();
  record.verdict = *read;
  return placed_in(campaign, std::move(record));
}

std::vector<Shard> Merged::missing_shards() const {
  std::vector<Shard> missing;
  for (Shard shard{0, shards.front().count}; shard.index < shard.count; ++shard.index) {
    if (std::ranges::count(shards, shard) == 0) missing.push_back(shard);
  }
  return missing;
}

Result<Merged> merge(std::vector<ShardJournal> journals, Builds builds) {
  assert(!journals.empty());
  Merged merged;
  merged.campaign = journals.front().campaign;
  merged.campaign.shard = {};
  merged.points.resize(merged.campaign.cells.size());
  std::vector<RunRecord> all;
  for (ShardJournal& journal : journals) {
    std::string why = misfit(journal, journals.front(), builds);
    if (!why.empty()) return Error{std::move(why)};
    if (!merge_scopes(journal.campaign, merged.campaign))
      return Error{journal.place + " has other cases; do its machine and programs differ?"};
    const auto add = [](auto& list, const auto& item) {
      if (std::find(list.begin(), list.end(), item) == list.end()) list.push_back(item);
    };
    if (std::ranges::count(merged.shards, journal.campaign.shard) == 0) {
      for (std::size_t i = 0; i < journal.points.size(); ++i)
        merged.points.at(i).add(journal.points[i]);
    }
    merged.campaign.timed &= journal.campaign.timed;
    add(merged.shards, journal.campaign.shard);
    if (journal.is_unfinished) add(merged.unfinished, journal.campaign.shard);
    add(merged.builds, journal.campaign.build);
    for (RunRecord& record : journal.records) all.push_back(std::move(record));
  }
  // A shard that is missing or unfinished has not used its time, and might have found something.
  merged.campaign.timed &= merged.missing_shards().empty() && merged.unfinished.empty();
  // The worst of each run first.
  std::stable_sort(all.begin(), all.end(), [](const RunRecord& a, const RunRecord& b) {
    return std::tuple(a.number, b.verdict, a.is_adopted) <
           std::tuple(b.number, a.verdict, b.is_adopted);
  });
  for (RunRecord& record : all) {
    const bool again = !merged.records.empty() && merged.records.back().number == record.number;
    if (again && record.swept && record.swept->number == 0) continue;  // Each shard has those.
    (again ? merged.doubled : merged.records).push_back(std::move(record));
  }
  return merged;
}

}  // namespace faultline

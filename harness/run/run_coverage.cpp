#include "harness/run/run_coverage.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace faultline {
namespace {

using Json = nlohmann::ordered_json;

bool is_count(const Json& json) {
  return json.is_number_unsigned();
}

bool is_flag(const Json& json) {
  return json.is_boolean();
}

bool are_outcomes(const Json& json) {
  return json.is_array() && json.size() == 3 && std::all_of(json.begin(), json.end(), is_count);
}

bool is_object_of(const Json& json, bool (*is_value)(const Json&)) {
  return json.is_object() && std::all_of(json.begin(), json.end(), is_value);
}

}  // namespace

Json to_json(const RunCoverage& coverage) {
  Json operations = Json::object();
  for (const auto& [function, outcomes] : coverage.operations) {
    operations[function] = {outcomes.ok, outcomes.fail, outcomes.info};
  }
  Json faults = Json::object();
  for (const auto& [name, times] : coverage.faults) faults[name] = times;
  Json json{{"nodes", coverage.nodes}, {"operations", operations}, {"faults", faults}};
  for (const auto& [name, is_reached] : coverage.goals) json["goals"][name] = is_reached;
  for (const auto& [name, is_reached] : coverage.situations) json["situations"][name] = is_reached;
  for (const auto& [name, times] : coverage.calls) json["calls"][name] = times;
  if (coverage.rules.runs > 0) json["rules"] = coverage.rules.json();
  return json;
}

Result<RunCoverage> coverage_from_json(const Json& json) {
  const Json nodes = json.is_object() ? json.value("nodes", Json()) : Json();
  const Json operations = json.is_object() ? json.value("operations", Json()) : Json();
  const Json faults = json.is_object() ? json.value("faults", Json()) : Json();
  const Json goals = json.is_object() ? json.value("goals", Json::object()) : Json();
  const Json situations = json.is_object() ? json.value("situations", Json::object()) : Json();
  const Json calls = json.is_object() ? json.value("calls", Json::object()) : Json();
  if (!is_count(nodes) || !is_object_of(operations, are_outcomes) ||
      !is_object_of(faults, is_count) || !is_object_of(goals, is_flag) ||
      !is_object_of(situations, is_flag) || !is_object_of(calls, is_count)) {
    return Error{"field 'coverage' must be an object with nodes, operations and faults"};
  }
  RunCoverage coverage;
  coverage.nodes = nodes.get<int>();
  for (const auto& [function, outcomes] : operations.items()) {
    coverage.operations[function] = {outcomes[0], outcomes[1], outcomes[2]};
  }
  for (const auto& [name, times] : faults.items()) coverage.faults[name] = times;
  for (const auto& [name, is_reached] : goals.items()) coverage.goals[name] = is_reached;
  for (const auto& [name, is_reached] : situations.items()) coverage.situations[name] = is_reached;
  for (const auto& [name, times] : calls.items()) coverage.calls[name] = times;
  if (!json.contains("rules")) return coverage;
  const std::optional<RuleCoverage> rules = RuleCoverage::parse(json["rules"]);
  if (!rules) return Error{"field 'rules' must be an object with runs and compared"};
  coverage.rules = *rules;
  return coverage;
}

}  // namespace faultline

#include "harness/recordings/stored_target.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/core/tools/lost_answer.hpp"
#include "targets/engine/folder/checked_json.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/survival.hpp"

namespace faultline {
namespace {

std::vector<std::string> texts_in(const Json& object, const char* field) {
  std::vector<std::string> texts;
  if (!object.is_object() || !object.contains(field)) return texts;
  for (const Json& text : object.at(field)) {
    if (text.is_string() && !text.get<std::string>().empty()) texts.push_back(text);
  }
  return texts;
}

// Finds the statuses under a field "fail" by which a server may say that it gave up waiting.
void find_doubtful_statuses(const Json& json, std::map<std::string, std::string>& statuses) {
  if (!json.is_structured()) return;
  for (const auto& [name, part] : json.items()) {
    find_doubtful_statuses(part, statuses);
    if (name != "fail" || !part.is_object()) continue;
    for (const auto& [status, error] : part.items()) {
      if (error.is_string() && may_have_happened(status)) statuses[error] = status;
    }
  }
}

Json roles_in(const Json& target) {
  const Json roles = target.is_object() ? target.value("roles", Json()) : Json();
  return roles.is_object() ? roles : Json::object();
}

// Returns whether the target or one of its roles has the field, and does not switch it off.
bool has_field(const Json& target, const char* field) {
  const auto has = [field](const Json& part) {
    return part.contains(field) && part[field] != false;
  };
  const Json roles = roles_in(target);
  return has(target) || std::any_of(roles.begin(), roles.end(), has);
}

Json of_services(const RunDirectory& run, const char* field) {
  const Result<Json> test = run.read_json(kTestFile);
  const Json::json_pointer place = Json::json_pointer() / kServices / field;
  return test && test->contains(place) ? test->at(place) : Json();
}

}  // namespace

std::optional<int> nodes_with_clients_among_services(const RunDirectory& run) {
  const Json count = of_services(run, "nodes-with-clients");
  return count.is_number_unsigned() ? std::optional(count.get<int>()) : std::nullopt;
}

std::vector<std::string> hosts_with(const RunDirectory& run, const char* flag) {
  std::vector<std::string> nodes;
  const Json hosts = of_services(run, "hosts");
  for (const auto& [name, host] : hosts.items()) {
    if (host.contains(flag) && host[flag] == true) nodes.push_back(name);
  }
  return nodes;
}

std::vector<std::pair<std::string, std::string>> services_of_hosts(const RunDirectory& run) {
  const auto text = [](const Json& object, const std::string& name) {
    const bool is_there = object.contains(name) && object[name].is_string();
    return is_there ? object[name].get<std::string>() : "";
  };
  std::vector<std::pair<std::string, std::string>> all;
  const Json hosts = of_services(run, "hosts");
  const Json images = of_services(run, "images");
  for (const auto& [name, host] : hosts.items()) {
    const std::string image = text(host, "image");
    all.emplace_back(name, fmt::format("{}, from {} ({:.19})", text(host, "service"), image,
                                       text(images, image)));
  }
  return all;
}

int nodes_with_clients_in(const std::string& target_file, int nodes) {
  folder::Problems ignored;
  const auto json = folder::parse_relaxed(target_file, ignored);
  if (!json) return nodes;
  int with = 0;
  int without = 0;
  bool rest_has_clients = true;
  for (const Json& role : roles_in(*json)) {
    if (!role.is_object()) continue;
    const bool has_clients = role.value("clients", Json()) != false;
    const Json count = role.value("nodes", Json());
    if (count.is_number_integer()) {
      (has_clients ? with : without) += count.get<int>();
    } else {
      rest_has_clients = has_clients;
    }
  }
  return rest_has_clients ? nodes - without : with;
}

std::optional<std::string> target_file_of(const RunDirectory& run) {
  const std::ifstream file(run.file(folder::kTargetFile), std::ios::binary);
  if (!file) return std::nullopt;
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

TargetRules rules_in(const std::string& target_file) {
  TargetRules rules;
  rules.is_folder = true;
  folder::Problems ignored;
  const auto json = folder::parse_relaxed(target_file, ignored);
  if (!json || !json->is_object()) return rules;
  rules.has_ready = has_field(*json, "ready");
  rules.has_leader = has_field(*json, "leader");
  rules.restarts = json->value("restart", Json()) == Json(true);
  const Json failures = json->value("failures", Json());
  rules.patterns = {texts_in(failures, "log"), texts_in(failures, "ignore")};
  rules.may_stay_down = json->value("may_stay_down", Json()) == Json(true);
  rules.may_stay_down_after = texts_in(*json, "may_stay_down");
  rules.needs_only_majority = std::ranges::count(texts_in(*json, "survives"), kMinorityDown) > 0;
  rules.needs_only_connected_majority =
      std::ranges::count(texts_in(*json, "survives"), kPartialPartitions) > 0;
  find_doubtful_statuses(*json, rules.doubtful_statuses);
  return rules;
}

}  // namespace faultline

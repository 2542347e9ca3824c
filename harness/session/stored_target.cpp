#include "harness/session/stored_target.hpp"

#include <fstream>
#include <sstream>

#include "harness/core/tools/lost_answer.hpp"
#include "targets/folder/checked_json.hpp"
#include "targets/folder/description.hpp"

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

}  // namespace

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
  rules.has_ready = json->contains("ready");
  rules.has_leader = json->contains("leader");
  rules.restarts = json->value("restart", Json()) == Json(true);
  const Json failures = json->value("failures", Json());
  rules.patterns = {texts_in(failures, "log"), texts_in(failures, "ignore")};
  rules.may_stay_down = json->value("may_stay_down", Json()) == Json(true);
  rules.may_stay_down_after = texts_in(*json, "may_stay_down");
  find_doubtful_statuses(*json, rules.doubtful_statuses);
  return rules;
}

}  // namespace faultline

#include "harness/recordings/full_paths.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <system_error>
#include <vector>

#include "harness/registry/registry.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline {

Json full_paths_of(const TestPlan& plan) {
  std::vector<std::string> paths = {plan.compose};
  const auto target = find_target(plan.target);
  std::error_code ignored;
  for (const std::string& word : plan.versions) {
    const std::string path = without_version_name(word);
    const bool is_name = path == "installed" || has_own_programs(plan) ||
                         (target && std::ranges::count(target->versions, path) > 0);
    const bool is_path = path.ends_with(".deb") || std::filesystem::is_directory(path, ignored);
    if (is_path && !is_name) paths.push_back(path);
  }
  Json full = Json::object();
  for (const std::string& path : paths) {
    if (path.starts_with('/') || !std::filesystem::exists(path, ignored)) continue;
    full[path] = std::filesystem::absolute(path).lexically_normal().string();
  }
  return full;
}

void use_full_paths(const Json& stored, TestPlan& plan) {
  const Json paths = stored.value(kFullPaths, Json());
  const auto full = [&](const std::string& path) {
    if (!paths.is_object() || !paths.contains(path) || !paths.at(path).is_string()) return path;
    const std::string then = paths.at(path);
    std::error_code ignored;
    const bool is_needed =
        std::filesystem::exists(then, ignored) && !std::filesystem::equivalent(path, then, ignored);
    return is_needed ? then : path;
  };
  for (std::string& word : plan.versions) {
    const std::string path = without_version_name(word);
    word = word.substr(0, word.size() - path.size()) + full(path);
  }
  plan.compose = full(plan.compose);
}

}  // namespace faultline

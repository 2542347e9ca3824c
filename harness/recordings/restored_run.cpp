#include "harness/recordings/restored_run.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <fstream>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/environments/stack/file_list.hpp"
#include "harness/environments/stack/secrets.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/recordings/scratch_folder.hpp"

namespace faultline {
namespace {

struct RestoredRun {
  std::map<std::string, std::string> secrets;  // that were supplied
  std::optional<ScratchFolder> folder;         // nullopt: the run's own bundle is complete
  std::string problem;
};

std::optional<std::string> supplied_secret(const std::string& name) {
  if (const char* const value = std::getenv(name.c_str())) return value;
  const char* const path = std::getenv((name + "_FILE").c_str());
  const std::ifstream file(path == nullptr ? "" : path, std::ios::binary);
  if (!file) return std::nullopt;
  std::ostringstream text;
  text << file.rdbuf();
  return stack::without_line_end(text.str());
}

void take_secrets(const RunDirectory& run, RestoredRun& restored) {
  const Result<Json> withheld = run.read_json(kWithheldFile);
  if (!withheld || !withheld->is_object()) {
    if (std::error_code ignored; exists(run.file(kWithheldFile), ignored)) {
      restored.problem = run.file(kWithheldFile).string() + " is damaged; download the run again";
    }
    return;
  }
  std::string missing;
  for (const auto& [name, origin] : withheld->items()) {
    if (const std::optional<std::string> value = supplied_secret(name)) {
      restored.secrets[name] = *value;
    } else {
      missing +=
          fmt::format("\n  {}: {}", name, origin.is_string() ? origin.get<std::string>() : "");
    }
  }
  if (missing.empty()) return;
  restored.problem = fmt::format(
      "{} was exported without its secrets; to repeat it, set each of these variables to the value "
      "that it had, or set NAME_FILE to a file with that value:{}",
      run.path().string(), missing);
}

const RestoredRun& restored_run(const RunDirectory& run) {
  // It is never destroyed, so that a forked worker cannot remove a folder when it exits.
  static auto* const known = new std::map<std::filesystem::path, RestoredRun>();
  const auto [found, is_new] = known->try_emplace(run.path());
  RestoredRun& restored = found->second;
  // The controller of a virtual world has a run that was stored a moment ago.
  if (!is_new || run.path() == virtual_time::kRunDirectory) return restored;
  take_secrets(run, restored);
  const std::filesystem::path bundle = run.file(stack::kBundleFolder);
  std::error_code ignored;
  if (!exists(bundle / stack::kFileList, ignored)) return restored;
  if (restored.secrets.empty() && stack::matches_file_list(bundle)) return restored;
  std::function<std::string(const std::string&)> change;
  if (!restored.secrets.empty()) {
    change = [&](const std::string& text) { return stack::with_secrets(text, restored.secrets); };
  }
  const std::filesystem::path folder = restored.folder.emplace("restored").path();
  const auto done = stack::restore_listed_files(bundle, folder / stack::kBundleFolder, change);
  if (!done && restored.problem.empty()) restored.problem = done.error().message;
  return restored;
}

}  // namespace

std::filesystem::path folder_with_bundle(const RunDirectory& run) {
  const RestoredRun& restored = restored_run(run);
  return restored.folder ? std::filesystem::path(restored.folder->path()) : run.path();
}

void require_complete(const RunDirectory& run) {
  const std::string& problem = restored_run(run).problem;
  if (!problem.empty()) throw UsageError(problem);
}

std::string with_supplied_secrets(const RunDirectory& run, std::string text) {
  return stack::with_secrets(std::move(text), restored_run(run).secrets);
}

}  // namespace faultline

#include "harness/recordings/exported_runs.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/core/cluster_secrets.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/stack/bundle.hpp"
#include "harness/environments/stack/copy_tree.hpp"
#include "harness/environments/stack/file_list.hpp"
#include "harness/environments/stack/secrets.hpp"
#include "harness/recordings/restored_run.hpp"
#include "targets/engine/folder/checked_json.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using stack::Secrets;

// Returns the path itself and all that is below it, in order. Links are not followed.
std::set<fs::path> paths_below(const fs::path& top) {
  std::set<fs::path> paths{top};
  if (fs::is_directory(fs::symlink_status(top))) {
    paths.insert(fs::recursive_directory_iterator(top), {});
  }
  return paths;
}

bool is_plain_file(const fs::path& path) {
  return fs::is_regular_file(fs::symlink_status(path));
}

// The logs of `doctor` have a bundle, too, but no plan.
void find_runs(const fs::path& folder, std::set<fs::path>& runs) {
  const fs::path bundle = folder / stack::kBundleFolder;
  if (is_plain_file(folder / kTestFile) || is_plain_file(bundle / stack::kBundleFile)) {
    runs.insert(folder);
  }
  for (const auto& entry : fs::directory_iterator(folder)) {
    const bool is_bundle = runs.contains(folder) && entry.path().filename() == stack::kBundleFolder;
    if (entry.is_directory() && !entry.is_symlink() && !is_bundle) find_runs(entry, runs);
  }
}

void add_secrets_of_services(const stack::Bundle& bundle, Secrets& secrets) {
  for (const auto& [name, value] : bundle.project.variables) {
    secrets.add_variable(name, value, "the Compose file");
  }
  for (const compose_spec::Service& service : bundle.project.services) {
    for (const auto& [name, value] : service.environment) {
      secrets.add_variable(name, value, "the service " + service.name);
    }
    for (const auto& words : {service.entrypoint, service.command}) {
      for (const std::string& word : words.value_or(std::vector<std::string>())) {
        secrets.add_variable("command", word, "the service " + service.name);
      }
    }
    for (const compose_spec::Hook& hook : service.post_start) {
      for (const auto& [name, value] : hook.environment)
        secrets.add_variable(name, value, "the service " + service.name);
      for (const std::string& word : hook.command)
        secrets.add_variable("command", word, "the service " + service.name);
    }
    for (const compose_spec::Mount& mount : service.mounts) {
      if (mount.kind != compose_spec::Mount::Kind::bind) continue;
      if (!mount.is_secret && !(mount.target + "/").starts_with("/run/secrets/")) continue;
      for (const fs::path& file : paths_below(mount.source)) {
        if (!is_plain_file(file)) continue;
        const fs::path seen = mount.target + file.string().substr(mount.source.size());
        secrets.add(seen.filename(), stack::without_line_end(stack::read_whole_file(file)),
                    fmt::format("the file {} of the service {}", seen.string(), service.name));
      }
    }
  }
}

// Reads lines such as `export TOKEN="abc"` and `TOKEN: abc`, as .env and .npmrc have them.
void add_secrets_of_assignments(const fs::path& file, Secrets& secrets) {
  const std::string text = stack::read_whole_file(file);
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
    end = std::min(text.find('\n', begin), text.size());
    const std::string_view line = std::string_view(text).substr(begin, end - begin);
    const std::size_t sign = std::min(line.find('='), line.find(": "));
    if (sign == std::string::npos) continue;
    const std::string_view before = trimmed(line.substr(0, sign));
    std::string_view value = trimmed(line.substr(sign + 1));
    if (value.starts_with('"') || value.starts_with('\'')) {
      const auto first = static_cast<std::size_t>(value.data() - text.data()) + 1;
      const std::size_t in_line = value.rfind(value.front());  // Else it goes on in the next lines.
      const std::size_t last = in_line > 0 ? first + in_line - 1 : text.find(value.front(), first);
      value = std::string_view(text).substr(first, last - first);
    } else {
      value = trimmed(value.substr(0, value.find(" #")));
    }
    if (value.starts_with("${")) continue;  // It refers to another variable.
    secrets.add_variable(std::string(before.substr(before.find_last_of(" :#") + 1)),
                         std::string(value), "the file " + file.filename().string());
  }
}

void add_secrets_of_target(const Json& part, Secrets& secrets) {
  if (!part.is_object()) return;
  const Json token = part.value("token", Json());
  if (token.is_string() && !token.get<std::string>().starts_with("{secret:") &&
      (part.contains("openapi") || part.contains("proto") || part.contains("operations")))
    secrets.add("token", token, std::string("the token in ") + folder::kTargetFile);
  for (const auto& [name, value] : part.items()) {
    add_secrets_of_target(value, secrets);
    if (!value.is_object()) continue;
    const bool has_values = name == "environment" || name == "headers" || name == "login";
    const Json flat = has_values ? value.flatten() : Json::object();
    for (const auto& [place, text] : flat.items()) {
      const bool is_literal = text.is_string() && !place.starts_with("/take/") &&
                              text.get<std::string>().find("{secret:") == std::string::npos;
      if (is_literal)
        secrets.add_variable(place.substr(place.rfind('/') + 1), text, folder::kTargetFile);
    }
  }
}

// These are what a setup or a login has returned. Their file is removed, since a replay gets them
// from its own cluster.
void add_secrets_of_clusters(const fs::path& top, Secrets& secrets) {
  for (const fs::path& file : paths_below(top)) {
    if (file.filename() != kSecretsFile || !is_plain_file(file)) continue;
    const auto all = nlohmann::json::parse(stack::read_whole_file(file), nullptr, false);
    for (auto one = all.begin(); all.is_object() && one != all.end(); ++one) {
      if (one->is_string()) secrets.add(*one, one.key(), "a credential of the cluster");
    }
    const fs::path bundle = stack::kBundleFolder;
    if (std::count(file.begin(), file.end(), bundle) == 0) fs::remove(file);
  }
}

// All that such a file or folder has is a secret.
bool holds_credentials(const fs::path& name) {
  constexpr std::array kNames{".aws",  ".azure", ".docker", ".git-credentials", ".gnupg",
                              ".kube", ".netrc", ".pgpass", ".htpasswd",        ".ssh"};
  return std::ranges::count(kNames, name.string()) > 0;
}

void add_secrets_of_run(const fs::path& run, Secrets& secrets) {
  const fs::path bundle = run / stack::kBundleFolder;
  if (fs::exists(bundle / stack::kBundleFile)) {
    add_secrets_of_services(require<UsageError>(stack::load_bundle(run)), secrets);
  }
  for (const fs::path& file : paths_below(bundle)) {
    if (!is_plain_file(file)) continue;
    const fs::path name = file.lexically_relative(bundle);
    const auto is_hidden = [](const fs::path& part) { return part.string().starts_with('.'); };
    if (std::ranges::any_of(name, holds_credentials)) {
      secrets.add(name.filename().string().substr(is_hidden(name.filename()) ? 1 : 0),
                  stack::without_line_end(stack::read_whole_file(file)),
                  "the file " + name.string());
    } else if (std::ranges::any_of(name, is_hidden) || name.extension() == ".env") {
      add_secrets_of_assignments(file, secrets);
    }
  }
  if (!is_plain_file(run / folder::kTargetFile)) return;
  folder::Problems ignored;
  const auto target =
      folder::parse_relaxed(stack::read_whole_file(run / folder::kTargetFile), ignored);
  if (target) add_secrets_of_target(*target, secrets);
}

// Nodes of --env local have our own variables, and may print them.
Secrets secrets_of(const fs::path& top, const std::set<fs::path>& runs) {
  Secrets secrets;
  for (const fs::path& run : runs) {
    if (is_plain_file(run / kTestFile)) secrets.add_plan(stack::read_whole_file(run / kTestFile));
  }
  for (const fs::path& run : runs) add_secrets_of_run(run, secrets);
  add_secrets_of_clusters(top, secrets);
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string variable = *entry;
    const std::size_t sign = variable.find('=');
    secrets.add_variable(variable.substr(0, sign), variable.substr(sign + 1), "the environment");
  }
  secrets.add_arguments_of_plans();
  return secrets;
}

// The list of the bundle's files makes up for what is removed.
void drop_what_archives_drop(const fs::path& bundle) {
  if (!fs::exists(bundle / stack::kBundleFile)) {  // Nothing says which of its files are secrets.
    fs::remove_all(bundle);
    return;
  }
  if (!fs::exists(bundle / stack::kFileList)) require(stack::write_file_list(bundle));
  for (const fs::path& path : paths_below(bundle)) {
    const bool is_kept =
        path == bundle || stack::survives_archives(path.lexically_relative(bundle));
    if (!is_kept) fs::remove_all(path);
  }
}

class Redactor {
 public:
  Redactor(fs::path top, const std::set<fs::path>& runs, const Secrets& secrets,
           ReportWriter write_report)
      : top_(std::move(top)), runs_(runs), secrets_(secrets), write_report_(write_report) {}

  Exported redact() {
    std::vector<fs::path> pages;
    for (const fs::path& file : paths_below(top_)) {
      if (!is_plain_file(file)) continue;
      const fs::path run = run_of(file);
      const fs::path name = file.lexically_relative(run);
      const bool is_in_bundle = *name.begin() == stack::kBundleFolder;
      if (!is_in_bundle && file.extension() == ".html") {
        pages.push_back(file);
      } else if (name != kWithheldFile &&
                 name != fs::path(stack::kBundleFolder) / stack::kFileList) {
        const Secrets::Found found = redact_file(file, is_in_bundle);
        if (found.empty()) continue;
        exported_.withheld.insert(found.begin(), found.end());
        if (is_in_bundle || name == kHistoryFile || name == kTestFile) {
          needed_[run].insert(found.begin(), found.end());
        }
        if (!is_in_bundle) changed_folders_.insert(file.parent_path());
      }
    }
    for (const auto& [run, found] : needed_) note_needed(run, found);
    for (const fs::path& page : pages) renew(page);
    return exported_;
  }

 private:
  // Returns the top for a file that belongs to no run.
  fs::path run_of(fs::path path) const {
    while (path != top_ && !runs_.contains(path)) path = path.parent_path();
    return path;
  }

  // Other files refer to places in logs, and binary files do so themselves.
  Secrets::Found redact_file(const fs::path& file, bool is_in_bundle) const {
    std::string bytes = stack::read_whole_file(file);
    const bool has_places = file.extension() == ".log" || bytes.find('\0') != std::string::npos;
    Secrets::Found found = secrets_.withhold(bytes, has_places && !is_in_bundle);
    if (!found.empty()) stack::write_whole_file(file, bytes);
    return found;
  }

  static void note_needed(const fs::path& run, const Secrets::Found& found) {
    const fs::path file = run / kWithheldFile;
    Json all = fs::exists(file) ? Json::parse(stack::read_whole_file(file)) : Json::object();
    for (const auto& [name, origin] : found) all[name] = printable(origin);
    stack::write_whole_file(file, all.dump(1) + "\n");
  }

  // A page has the data of the files beside it, partly compressed.
  void renew(const fs::path& page) {
    if (!changed_folders_.contains(page.parent_path())) return;
    fs::remove(page);
    // These may have only a part of a long secret in a line.
    for (const char* name : {kDrawingFile, kStoryFile}) fs::remove(page.parent_path() / name);
    try {
      if (page.filename() == kReportFile && runs_.contains(page.parent_path())) {
        const RecordedRun run = open_recorded("export", "", page.parent_path().string());
        write_report_(run, history_of(run).ops);
      }
    } catch (const UsageError&) {  // It is named as left out.
    }
    if (!fs::exists(page)) exported_.left_out.push_back(page.lexically_relative(top_));
  }

  const fs::path top_;
  const std::set<fs::path>& runs_;
  const Secrets& secrets_;
  const ReportWriter write_report_;
  Exported exported_;
  std::map<fs::path, Secrets::Found> needed_;  // by the run whose replay needs them
  std::set<fs::path> changed_folders_;
};

Exported export_into(const std::vector<std::string>& paths, const fs::path& to, bool keeps_secrets,
                     ReportWriter write_report) {
  const auto is_copy = [&to](const fs::path& folder) { return fs::equivalent(folder, to); };
  for (const std::string& path : paths) {
    require<UsageError>(stack::copy_tree(
        path, to / fs::weakly_canonical(fs::absolute(path)).filename(), {is_copy}));
  }
  std::set<fs::path> runs;
  find_runs(to, runs);
  // Nothing says which files of a run are secrets if its services cannot be read.
  std::vector<std::string> unreadable;
  std::erase_if(runs, [&](const fs::path& run) {
    const bool has_services = fs::exists(run / stack::kBundleFolder / stack::kBundleFile);
    if (keeps_secrets || !has_services || stack::load_bundle(run)) return false;
    fs::remove_all(run);
    unreadable.push_back(run.lexically_relative(to));
    return true;
  });
  const Secrets secrets = keeps_secrets ? Secrets() : secrets_of(to, runs);
  for (const fs::path& run : runs) drop_what_archives_drop(run / stack::kBundleFolder);
  for (const fs::path& path : paths_below(to)) {
    if (fs::is_symlink(path)) fs::remove(path);
  }
  Exported exported =
      keeps_secrets ? Exported() : Redactor(to, runs, secrets, write_report).redact();
  exported.left_out.insert(exported.left_out.end(), unreadable.begin(), unreadable.end());
  return exported;
}

}  // namespace

Exported export_results(const std::vector<std::string>& paths, const fs::path& to,
                        bool keeps_secrets, ReportWriter write_report) {
  std::error_code failed;
  for (const std::string& path : paths) {
    if (!fs::exists(path, failed)) throw UsageError(printable(path) + ": there is no such file");
  }
  if (!fs::create_directories(to, failed)) {
    throw UsageError(fmt::format("--to {}: {}", printable(to.string()),
                                 failed ? failed.message() : "it exists; name a new folder"));
  }
  try {
    return export_into(paths, fs::canonical(to), keeps_secrets, write_report);
  } catch (...) {
    fs::remove_all(to, failed);  // The copy may still have secrets.
    throw;
  }
}

}  // namespace faultline

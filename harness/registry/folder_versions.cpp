#include "harness/registry/folder_versions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <regex>
#include <sstream>
#include <system_error>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "harness/environments/linux/try_apart.hpp"
#include "harness/registry/image_versions.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

// A plan whose settings are invalid is refused elsewhere. Here it gets the defaults.
Settings settings_of(const DescribedFolder& target, const TestPlan& plan) {
  const auto given = Settings::parse(target.name, target.settings, plan.settings);
  return given ? *given : *Settings::parse(target.name, target.settings, {});
}

std::chrono::milliseconds version_timeout(const DescribedFolder& target, const TestPlan& plan) {
  const Duration answer = target.description.timeouts.answer.in(settings_of(target, plan));
  return std::chrono::milliseconds(std::max(5 * kSecond, answer + kSecond) / kMillisecond);
}

Result<std::string> run_version_command(const DescribedFolder& target, const TestPlan& plan,
                                        const std::string& version_folder) {
  static const std::regex kVersionNumber(R"(\d+(\.\d+)+[\w.+~-]*)");
  const auto words = target.words(target.description.version, plan, version_folder);
  const auto said =
      local::run_program(with_version(version_folder, words), version_timeout(target, plan));
  if (!said) {
    return Error{fmt::format("{}: its 'version' command: {}", target.name, said.error().message)};
  }
  // The complaint about a program that cannot be run has the name of its folder, such as "8.0".
  const bool may_be_complaint = said->code != 0 && !version_folder.empty();
  std::smatch number;
  if (!may_be_complaint && std::regex_search(said->output, number, kVersionNumber))
    return {boost::system::in_place_value, number.str()};
  std::string line = printable(said->output.substr(0, said->output.find('\n')));
  if (said->code != 0 || line.empty()) {
    return Error{
        fmt::format("{}: its 'version' command printed no version: {}", target.name, line)};
  }
  return {boost::system::in_place_value, std::move(line)};
}

// The processes whose parent this one is.
std::vector<pid_t> children() {
  std::vector<pid_t> children;
  std::error_code none;
  for (const auto& process : fs::directory_iterator("/proc", none)) {
    // "12 (name, which may have blanks) S 11 ..."
    std::string line;
    std::getline(std::ifstream(process.path() / "stat"), line);
    std::istringstream rest(line.substr(std::min(line.rfind(')') + 1, line.size())));
    std::string state;
    pid_t parent = 0;
    if (rest >> state >> parent && parent == ::getpid()) children.push_back(std::stoi(line));
  }
  return children;
}

std::vector<VersionSource> described_versions(const DescribedFolder& target, const TestPlan& plan) {
  std::vector<VersionSource> all;
  for (const folder::VersionDescription& version : target.description.versions) {
    if (!version.image.empty()) {
      all.push_back(version_in_image(version.name, version.image));
      continue;
    }
    if (version.prepare.empty()) {
      all.push_back(version_at(version.name, target.path / version.path));
      continue;
    }
    const std::string place = (cache_of(target.path) / "versions" / version.name).string();
    all.push_back({version.name, place, "", target.words(version.prepare, plan, place)});
  }
  return all;
}

// Returns the releases of the target's first program that the plan names. A folder or a version of
// the file with the same name takes precedence.
std::vector<VersionSource> named_releases(const DescribedFolder& target, const TestPlan& plan) {
  const std::vector<PackagedProgram>& programs = target.description.programs;
  if (has_own_programs(plan)) return {};
  if (programs.empty()) return releases_among(plan.versions, target.description.releases);
  std::vector<VersionSource> releases = releases_among(plan.versions, programs);
  releases.push_back(
      {.name = "installed", .folder = folder_of_programs(programs), .programs = programs});
  return releases;
}

// The rules say nothing about a version that the file does not name.
Result<void> check_version_order(const DescribedFolder& target, const std::string& from,
                                 const std::string& to) {
  const auto& all = target.description.versions;
  const auto before = std::ranges::find(all, from, &folder::VersionDescription::name);
  const auto after = std::ranges::find(all, to, &folder::VersionDescription::name);
  if (before == all.end() || after == all.end()) return {};
  const char* rule = nullptr;
  if (after < before && target.description.upgrade.back != UpgradeRules::Back::always) {
    rule = "going back";
  } else if (std::abs(after - before) > 1 && !target.description.skips_versions) {
    rule = "skipping a version";
  }
  if (rule == nullptr) return {};
  return Error{
      fmt::format("--versions: {} cannot go from {} to {}: its target.json does not allow {}",
                  target.name, from, to, rule)};
}

bool names_version(const folder::Template& text) {
  return std::ranges::count(text.placeholders(), "version", &folder::Placeholder::name) > 0;
}

// If nothing leads to the folder, nodes would run the installed programs, and nothing is tested.
Result<void> check_is_used_by(const folder::Role& role, const DescribedFolder& target,
                              const VersionSource& version) {
  const folder::TargetDescription& description = target.description;
  const auto has_placeholder = [](const auto& variable) { return names_version(variable.second); };
  if (version.folder.empty() || std::ranges::any_of(role.environment, has_placeholder) ||
      std::ranges::any_of(role.start, names_version)) {
    return {};
  }
  const fs::path started = target.words({role.start.front()}, TestPlan(), "").front();
  const bool is_fixed = started.is_absolute() && role.start.front().placeholders().empty();
  if (is_fixed && !program_of_version(version.folder, started.filename().string()).empty()) {
    return Error{fmt::format("version {}: nodes would not run it, since 'start' names {}; write {}",
                             version.name, printable(started.string()),
                             printable(started.filename().string()))};
  }
  std::vector<std::string> programs;
  for (const folder::Command* command : {&role.start, &description.version}) {
    if (std::ranges::any_of(*command, names_version)) return {};
    if (command->empty()) continue;
    std::string program = target.words({command->front()}, TestPlan(), "").front();
    if (program.find('/') != std::string::npos) continue;
    if (!program_of_version(version.folder, program).empty()) return {};
    programs.push_back(printable(program));
  }
  return Error{fmt::format(
      "version {}: nodes would not run it: {} has no program {}, and the target.json does not use "
      "{{version}}",
      version.name, printable(version.folder),
      programs.empty() ? "that 'start' names" : fmt::format("{}", fmt::join(programs, " or ")))};
}

// One role is enough: the others may run another system, such as the etcd of a database.
Result<void> check_is_used(const DescribedFolder& target, const VersionSource& version) {
  Result<void> used;
  for (const folder::Role& role : target.description.roles) {
    used = check_is_used_by(role, target, version);
    if (used) break;
  }
  return used;
}

}  // namespace

std::vector<std::string> DescribedFolder::words(const folder::Command& command,
                                                const TestPlan& plan,
                                                const std::string& version_folder) const {
  const auto value = [&](const folder::Placeholder& placeholder, folder::Quoting) -> std::string {
    if (placeholder.name == "set") {
      return text_of_setting(description, settings_of(*this, plan), placeholder.argument);
    }
    return placeholder.name == "version" ? version_folder : path.string();
  };
  std::vector<std::string> filled;
  for (const folder::Template& word : command) filled.push_back(word.fill(value));
  return filled;
}

fs::path cache_of(const fs::path& folder) {
  return user_cache() / folder.relative_path();
}

// Whatever the command started ends with it, also what left its process group: a process that has
// lost its parent falls to the one that asks, as those of nodes do to their guardian.
Result<std::string> ask_version(const DescribedFolder& target, const TestPlan& plan,
                                const std::string& version_folder) {
  const auto ask = [&] {
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    const auto version = run_version_command(target, plan, version_folder);
    while (::waitpid(-1, nullptr, WNOHANG) >= 0) {
      for (const pid_t child : children()) ::kill(child, SIGKILL);
    }
    return local::Finding{target.name, version.has_value(),
                          version ? *version : version.error().message};
  };
  const local::Finding found =
      local::try_apart(target.name, ask, version_timeout(target, plan) + local::kProbePatience);
  if (!found.works) return Error{found.detail};
  return {boost::system::in_place_value, found.detail};
}

Result<std::vector<VersionSource>> versions_of(const DescribedFolder& target,
                                               const TestPlan& plan) {
  std::vector<VersionSource> known = described_versions(target, plan);
  for (VersionSource& release : named_releases(target, plan)) known.push_back(std::move(release));
  auto versions = find_versions(plan.versions, known, has_own_programs(plan));
  for (std::size_t i = 1; versions && i < versions->size(); ++i) {
    const auto allowed = check_version_order(target, (*versions)[i - 1].name, (*versions)[i].name);
    if (!allowed) return allowed.error();
  }
  return versions;
}

Result<std::string> prepare_versions_of(const DescribedFolder& target, const TestPlan& plan) {
  const auto versions = versions_of(target, plan);
  if (!versions) return versions.error();
  if (has_own_programs(plan)) {
    std::vector<std::string> images;
    for (const VersionSource& version : *versions) images.push_back(version.image);
    return prepare_images(plan, images);
  }
  std::vector<std::string> numbers;
  for (const VersionSource& version : *versions) {
    Result<void> ready = prepare_version(version);
    if (ready) ready = check_is_used(target, version);
    if (!ready) return ready.error();
    if (target.description.version.empty()) {
      const bool is_known = !version.programs.empty() && !version.programs.front().version.empty();
      if (is_known) numbers.push_back(version.programs.front().version);
      continue;
    }
    const auto number = ask_version(target, plan, version.folder);
    if (!number) return Error{fmt::format("version {}: {}", version.name, number.error().message)};
    numbers.push_back(*number);
  }
  if (numbers.size() < versions->size()) numbers.clear();
  return {boost::system::in_place_value, fmt::format("{}", fmt::join(numbers, ", "))};
}

}  // namespace faultline

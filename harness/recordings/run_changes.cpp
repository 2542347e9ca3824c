#include "harness/recordings/run_changes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "harness/core/errors.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "harness/core/tools/once.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/digest.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/recordings/stored_target.hpp"
#include "harness/recordings/version.hpp"
#include "harness/recordings/virtual_end.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline {
namespace {

constexpr const char* kSearchPath = "search-path.json";
constexpr off_t kPiece = 64 << 10;  // of a file
constexpr off_t kMaxPieces = 16;

// A single run pays for its digests, so it reads only some pieces of a large file. They include its
// beginning, where a program has its build id, and its end, where an archive has its checksums. A
// search reads each file once, and reads all of it.
enum class Reading : std::uint8_t { samples, whole };

void add_pieces(const std::string& path, off_t size, Reading reading, images::Sha256& digest) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  const off_t step =
      reading == Reading::whole ? kPiece : std::max(kPiece, (size - kPiece) / (kMaxPieces - 1));
  std::string bytes(static_cast<std::size_t>(std::min(size, kPiece)), '\0');
  for (off_t offset = 0; offset < size; offset += step) {
    const ssize_t count = ::pread(file.get(), bytes.data(), bytes.size(), offset);
    if (count <= 0) break;
    digest.add({bytes.data(), static_cast<std::size_t>(count)});
  }
}

constexpr std::size_t kDigits = 12;

// A file that has just been changed may change again within the same tick of the kernel's clock.
std::string state_of_regular_file(const std::string& path, const struct stat& about,
                                  Reading reading) {
  const auto read = [&] {
    images::Sha256 digest;
    add_pieces(path, about.st_size, reading, digest);
    return fmt::format("{} {}", about.st_size,
                       images::digits_of(digest.finish()).substr(0, kDigits));
  };
  if (about.st_ctim.tv_sec + 2 >= std::time(nullptr)) return read();
  const std::string key =
      fmt::format("digest {} {} {} {} {}.{}", reading == Reading::whole, path, about.st_ino,
                  about.st_size, about.st_ctim.tv_sec, about.st_ctim.tv_nsec);
  return once(key, read).value();
}

// Returns the size and a digest of a file, or a digest of the names in a folder. Returns null if
// there is neither. Times are left out, since they differ between equal machines.
Json state_of_file(const std::string& path, Reading reading = Reading::samples) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return nullptr;
  if (S_ISREG(about.st_mode)) return state_of_regular_file(path, about, reading);
  if (!S_ISDIR(about.st_mode)) return nullptr;
  std::set<std::string> names;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(path, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    names.insert(entry->path().filename());
  }
  names.erase("__pycache__");  // The world hides it.
  images::Sha256 digest;
  for (const std::string& name : names) digest.add(name + "/");
  return images::digits_of(digest.finish()).substr(0, kDigits);
}

using FileChanges = std::map<std::string, std::string>;  // what has happened to each path

// The digests miss a small change to a large file, and a file of which the recording has only seen
// the time, such as the source of a compiled module of Python. So here the times decide.
FileChanges files_written_since(const RunDirectory& recorded, const Json& known,
                                const RunDirectory& replayed) {
  namespace fs = std::filesystem;
  FileChanges changes;
  const Result<Json> used = replayed.read_json(kMachineFiles);
  if (!used) return changes;
  std::error_code ignored;
  const fs::file_time_type then = fs::last_write_time(recorded.file(kMachineFiles), ignored);
  for (const auto& [path, state] : used->items()) {
    if (!fs::is_regular_file(path, ignored) || fs::last_write_time(path, ignored) <= then) continue;
    const bool is_large = static_cast<off_t>(fs::file_size(path, ignored)) > kMaxPieces * kPiece;
    if (is_large || !known.contains(path)) changes[path] = "was written";
  }
  return changes;
}

// Returns "/etc/a has changed, /etc/b is gone", or an empty text.
std::string changed_machine_files(const RunDirectory& recorded, const RunDirectory& replayed) {
  constexpr std::size_t kMaxNamed = 10;
  const Result<Json> stored = recorded.read_json(kMachineFiles);
  if (!stored || !stored->is_object()) return "";
  FileChanges files;
  FileChanges folders;
  for (const auto& [path, before] : stored->items()) {
    const Json now = state_of_file(path);
    if (now == before) continue;
    std::error_code failed;
    const std::filesystem::path real = std::filesystem::weakly_canonical(path, failed);
    if (real.filename() == folder::kTargetFile) continue;  // what_changed() names that.
    const char* const change = now.is_null()      ? "is gone"
                               : before.is_null() ? "is new"
                                                  : "has changed";
    const std::string name = failed ? path : real.string();
    (std::filesystem::is_directory(path, failed) ? folders : files)[name] = change;
  }
  if (files.empty()) files = files_written_since(recorded, *stored, replayed);
  std::vector<std::string> changes;
  // A folder changes with each file that is new or gone, and the file says more.
  for (const auto& [name, change] : files.empty() ? folders : files) {
    changes.push_back(fmt::format("{} {}", printable(name), change));
  }
  if (const std::size_t count = changes.size(); count > kMaxNamed) {
    changes.resize(kMaxNamed);
    changes.push_back(fmt::format("and {} more files differ", count - kMaxNamed));
  }
  return fmt::format("{}", fmt::join(changes, ", "));
}

bool is_first_in_search_path(const std::filesystem::path& file, const std::string& path) {
  std::istringstream folders(path);
  std::error_code ignored;
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (folder.empty()) folder = ".";
    const std::string program = local::find_program((folder / file.filename()).string());
    if (!program.empty()) return equivalent(file, program, ignored);
  }
  return false;
}

// Returns whether a file is gone, or was a program in `path` whose name now means another program.
bool is_displaced(const std::filesystem::path& file, const std::string& path) {
  std::error_code ignored;
  if (!exists(file, ignored)) return true;
  if (!is_first_in_search_path(file, path)) return false;
  const std::string found = local::find_program(file.filename().string());
  return !found.empty() && !equivalent(file, found, ignored);
}

bool has_other_programs(const Json& used, const std::string& path) {
  return std::ranges::any_of(used.get_ref<const Json::object_t&>(), [&](const auto& entry) {
    return !entry.second.is_null() && is_displaced(entry.first, path);
  });
}

// Returns a discarded value if the file is missing or damaged.
nlohmann::json json_in_file(const std::filesystem::path& file) {
  const Result<Source> source = Source::open(file);
  return nlohmann::json::parse(source ? source->text() : "", nullptr, false);
}

// Files in /etc differ between like machines and after each installation. A cache of Python comes
// and goes without changing the program.
bool is_part_of_program(const std::string& path) {
  return !path.starts_with("/etc/") && path.find("/__pycache__/") == std::string::npos;
}

// Returns the states of the files in a search's list. Another machine may have them in other
// folders, so a file is known by its name alone if no other one has that name.
std::map<std::string, std::string> files_by_name(const std::filesystem::path& folder) {
  const nlohmann::json used = json_in_file(folder / kMachineFiles);
  if (!used.is_object()) return {};
  std::map<std::string, std::map<std::string, std::string>> paths_by_name;
  for (const auto& [path, state] : used.items()) {
    // Only the state of a regular file has two words.
    if (is_part_of_program(path) && state.is_string() &&
        state.get<std::string>().find(' ') != std::string::npos)
      paths_by_name[std::filesystem::path(path).filename()][path] = state;
  }
  std::map<std::string, std::string> files;
  for (const auto& [name, paths] : paths_by_name) {
    files.insert(paths.begin(), paths.end());
    const std::string& state = paths.begin()->second;
    const auto is_same = [&state](const auto& one) { return one.second == state; };
    if (std::ranges::all_of(paths, is_same)) files[name] = state;
  }
  return files;
}

std::string& restored_search_path() {
  static std::string path;
  return path;
}

}  // namespace

std::string search_path_of_world() {
  const char* const own = std::getenv("PATH");
  return restored_search_path().empty() && own != nullptr ? own : restored_search_path();
}

void store_search_path(const RunDirectory& run) {
  const std::string path = search_path_of_world();
  if (printable(path) == path) require(run.write_json(kSearchPath, path));
}

void restore_search_path(const RunDirectory& run) {
  const Result<Json> stored = run.read_json(kSearchPath);
  const Result<Json> used = run.read_json(kMachineFiles);
  if (!stored || !stored->is_string() || !used || !used->is_object()) return;
  const std::string path = *stored;
  if (has_other_programs(*used, path)) return;
  restored_search_path() = path;
  const char* const own = std::getenv("PATH");
  ::setenv("PATH", fmt::format("{}:{}", own != nullptr ? own : "/usr/bin:/bin", path).c_str(), 1);
}

void store_machine_files(const std::vector<std::string>& paths, const RunDirectory& run) {
  if (paths.empty()) return;
  std::vector<std::string> lines;
  for (const std::string& path : paths) {
    if (printable(path) != path) continue;  // JSON cannot have it.
    lines.push_back(fmt::format("{}: {}", Json(path).dump(), state_of_file(path).dump()));
  }
  require(run.write_text(kMachineFiles, fmt::format("{{\n{}\n}}\n", fmt::join(lines, ",\n"))));
}

void add_machine_files(std::string_view of_run, const std::filesystem::path& folder) {
  const auto used = nlohmann::json::parse(of_run, nullptr, false);
  if (!used.is_object()) return;
  nlohmann::json all = json_in_file(folder / kMachineFiles);
  if (!all.is_object()) all = nlohmann::json::object();
  const std::size_t known = all.size();
  for (const auto& [path, state] : used.items()) {
    if (all.contains(path)) continue;
    all[path] = path.starts_with('/') ? nlohmann::json(state_of_file(path, Reading::whole)) : state;
  }
  if (all.size() == known) return;
  require(replace_file(folder / kSearchPath, Json(printable(search_path_of_world())).dump()));
  require(replace_file(folder / kMachineFiles, all.dump(0)));
}

std::string first_change_of_files(const std::filesystem::path& folder, std::string_view others) {
  const nlohmann::json used = json_in_file(folder / kMachineFiles);
  const nlohmann::json stored = json_in_file(folder / kSearchPath);
  const std::string search_path = stored.is_string() ? stored.get<std::string>() : "";
  if (!used.is_object()) return "";
  const auto named = nlohmann::json::parse(others, nullptr, false);
  for (const auto& [path, before] : used.items()) {
    if (!path.starts_with('/')) {
      if (!named.contains(path) || named[path] != before) return path + " has changed";
      continue;
    }
    std::error_code ignored;
    if (path.starts_with("/etc/") || std::filesystem::is_directory(path, ignored)) continue;
    const Json now = state_of_file(path, Reading::whole);
    if (!before.is_string() || now.is_null()) {
      if (before.is_string() == now.is_string() || !is_part_of_program(path)) continue;
      return path + (now.is_null() ? " has been removed" : " has been added");
    }
    // Older versions have stored digests of samples.
    if (now != before.get<std::string>() && state_of_file(path) != before.get<std::string>())
      return path + " has changed";
    if (is_displaced(path, search_path)) return "another program has replaced " + path + " in PATH";
  }
  return "";
}

std::string first_difference_of_files(const std::vector<std::filesystem::path>& folders) {
  std::map<std::string, std::pair<std::string, const std::filesystem::path*>> seen;
  for (const std::filesystem::path& folder : folders) {
    for (const auto& [name, state] : files_by_name(folder)) {
      const auto& [first_state, first] = seen.try_emplace(name, state, &folder).first->second;
      if (state != first_state)
        return fmt::format("{} differs between {} and {}", name, first->string(), folder.string());
    }
  }
  return "";
}

// An installation may put each build into a folder of its own, and leave the old one as it was.
std::string changed_files(const RunDirectory& recorded, const RunDirectory& replayed) {
  std::string files = changed_machine_files(recorded, replayed);
  if (!files.empty()) return files;
  const std::map<std::string, std::string> now = files_by_name(replayed.path());
  for (const auto& [name, state] : files_by_name(recorded.path())) {
    if (now.contains(name) && now.at(name) != state) return printable(name) + " has changed";
  }
  return "";
}

std::string what_changed(const RunDirectory& recorded, const RunDirectory& replayed) {
  const Json then = require<UsageError>(recorded.read_json(kTestFile));
  const Json now = require(replayed.read_json(kTestFile));
  std::string changed;
  const auto see = [&](const char* field, const char* what) {
    const std::string before = then.value(field, "");
    const std::string after = now.value(field, "");
    if (before == after) return;
    changed += fmt::format("{}{} was {}, now it is {}", changed.empty() ? "" : "; ", what,
                           before.empty() ? "not known" : printable(before),
                           after.empty() ? "not known" : printable(after));
  };
  see("faultline", "the version of faultline");
  see(kBuild, "the build of faultline");
  see(kTargetVersion, "the version of the target's program");
  see(kTargetFolder, "the target's folder");
  const auto file = target_file_of(recorded);
  if (file && file != target_file_of(replayed)) {
    changed += fmt::format("{}the target.json was changed", changed.empty() ? "" : "; ");
  }
  if (changed.empty()) return changed;
  const std::string files = changed_files(recorded, replayed);
  return files.empty() ? changed : changed + "; " + files;
}

std::string why_it_differs(const RunDirectory& recorded, const RunDirectory& replayed) {
  const std::string files = changed_files(recorded, replayed);
  std::string sentence = files.empty() ? "" : "Since the recording, " + files;
  for (const RunDirectory* run : {&recorded, &replayed}) {
    const std::string why = why_unrepeatable(*run);
    if (why.empty()) continue;
    return fmt::format("{}{}In the {}, {}. Such a run may not repeat exactly", sentence,
                       files.empty() ? "" : ". ", run == &recorded ? "recorded run" : "replay",
                       why);
  }
  if (!files.empty()) return sentence;
  return "No change of faultline or of the target's files was found. So the stored history was "
         "edited, or this is a bug of faultline";
}

}  // namespace faultline

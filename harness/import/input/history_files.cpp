#include "harness/import/input/history_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <tuple>

#include "harness/import/input/only_client.hpp"
#include "harness/import/records/log_payload.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

constexpr const char* kOperations = "operations.json";
// The best first: what Jepsen wrote at its end, then what it wrote as it went.
constexpr const char* kHistories[] = {"history.jsonl", "history.edn", "history.json",
                                      "history.txt",   "jepsen.log",  kOperations};
constexpr const char* kPackings[] = {"", ".gz", ".xz", ".zst"};

bool is_file_with_text(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(path, error) && fs::file_size(path, error) > 0 && !error;
}

std::optional<fs::path> find_file(const fs::path& folder, const std::string& name) {
  for (const char* packing : kPackings) {
    const fs::path file = folder / (name + packing);
    if (is_file_with_text(file)) return file;
  }
  return std::nullopt;
}

bool is_client_folder(const fs::path& folder) {
  constexpr std::string_view kClient = "client-";
  const std::string name = folder.filename().string();
  return name.starts_with(kClient) && name.size() > kClient.size() &&
         name.find_first_not_of("0123456789", kClient.size()) == std::string::npos;
}

std::vector<fs::path> folders_in(const fs::path& folder) {
  std::vector<fs::path> found;
  std::error_code error;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    std::error_code ignored;
    if (it->is_directory(ignored)) found.push_back(it->path());
  }
  // client-2 before client-10
  std::sort(found.begin(), found.end(), [](const fs::path& a, const fs::path& b) {
    return std::tuple(a.native().size(), a) < std::tuple(b.native().size(), b);
  });
  return found;
}

std::vector<fs::path> client_files(const fs::path& report) {
  std::vector<fs::path> files;
  for (const fs::path& folder : folders_in(report)) {
    if (!is_client_folder(folder)) continue;
    if (auto file = find_file(folder, kOperations)) files.push_back(std::move(*file));
  }
  return files;
}

// Those that are named like a history by their kind alone, the likeliest kind there is.
std::vector<fs::path> likely_files(const fs::path& folder) {
  constexpr const char* kKinds[] = {".jsonl", ".ndjson", ".edn", ".json", ".csv",
                                    ".tsv",   ".yaml",   ".yml", ".txt",  ".log"};
  constexpr std::string_view kNone[] = {"results", "test", "README"};  // what lies beside one
  std::vector<fs::path> files;
  std::error_code error;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    const std::string name = it->path().stem().stem().string();
    const bool is_other = std::ranges::find(kNone, name) != std::end(kNone);
    if (!is_other && is_file_with_text(it->path())) files.push_back(it->path());
  }
  std::sort(files.begin(), files.end());
  for (const std::string kind : kKinds) {
    std::vector<fs::path> of_kind;
    for (const fs::path& file : files) {
      const std::string name = file.filename().string();
      const auto is = [&](const char* packing) { return name.ends_with(kind + packing); };
      if (std::any_of(std::begin(kPackings), std::end(kPackings), is)) of_kind.push_back(file);
    }
    if (!of_kind.empty()) return of_kind;
  }
  return {};
}

// ops.log.2.gz, ops.log-20260502: what was in ops.log before. The number or date is the digits.
bool is_rotated(const fs::path& file, const std::string& name) {
  std::string_view rest = file.native();
  rest.remove_prefix(rest.size() - file.filename().native().size());
  if (!rest.starts_with(name)) return false;
  rest.remove_prefix(name.size());
  constexpr std::string_view kDigits = "0123456789";
  return rest.size() > 1 && (rest[0] == '.' || rest[0] == '-') &&
         kDigits.find(rest[1]) != std::string_view::npos;
}

bool begins_with_ops(const fs::path& file) {
  constexpr std::size_t kLookAt = 1 << 20;
  const Result<Source> source = Source::open(file);
  return source && holds_ops(source->text().substr(0, kLookAt));
}

// The files beside `history` that hold ops, too: older ones of the same log, and if `history` was
// chosen by its kind alone, any.
std::vector<fs::path> left_out(const fs::path& history, bool is_any) {
  std::vector<fs::path> files;
  std::string name = history.filename().string();
  for (const std::string packing : {".gz", ".xz", ".zst"}) {
    if (name.ends_with(packing)) name.resize(name.size() - packing.size());
  }
  std::error_code error;
  const fs::path folder = history.has_parent_path() ? history.parent_path() : fs::path(".");
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    const fs::path& file = it->path();
    if (file == history || !is_file_with_text(file)) continue;
    if (is_rotated(file, name) || (is_any && begins_with_ops(file))) files.push_back(file);
  }
  std::sort(files.begin(), files.end());
  return files;
}

std::vector<fs::path> files_of_folder(const fs::path& folder) {
  if (auto clients = client_files(folder); !clients.empty()) return clients;
  for (const char* name : kHistories) {
    if (auto file = find_file(folder, name)) return {*file};
  }
  return {};
}

std::string names_of(const std::vector<fs::path>& files) {
  constexpr std::size_t kMost = 3;
  std::string names;
  for (std::size_t i = 0; i < std::min(kMost, files.size()); ++i) {
    names += fmt::format("{}{}", i == 0 ? "" : ", ", files[i].filename().string());
  }
  return files.size() > kMost ? names + ", ..." : names;
}

// The nearest folders below that hold a history.
std::vector<std::string> suggestions(const fs::path& folder) {
  constexpr int kDeepest = 3;
  constexpr std::size_t kMost = 3;
  std::vector<std::string> found;
  std::vector<fs::path> level{folder};
  for (int depth = 0; depth < kDeepest && found.empty(); ++depth) {
    std::vector<fs::path> below;
    for (const fs::path& each : level) {
      for (fs::path& inner : folders_in(each)) below.push_back(std::move(inner));
    }
    for (const fs::path& each : below) {
      if (found.size() < kMost && !files_of_folder(each).empty()) found.push_back(each.string());
    }
    level = std::move(below);
  }
  return found;
}

}  // namespace

std::optional<fs::path> report_of_client(const fs::path& file) {
  if (!file.filename().string().starts_with(kOperations)) return std::nullopt;
  // Without a folder in it, the path is below the current one.
  std::error_code error;
  const fs::path client = file.has_parent_path() ? file.parent_path() : fs::current_path(error);
  if (error || !is_client_folder(client)) return std::nullopt;
  const fs::path report = client.has_parent_path() ? client.parent_path() : fs::path(".");
  if (client_files(report).size() < 2) return std::nullopt;
  return report;
}

Result<std::vector<fs::path>> history_files(const fs::path& path, const Schema& given) {
  std::error_code ignored;
  const bool is_folder = fs::is_directory(path, ignored);
  std::vector<fs::path> files = is_folder ? files_of_folder(path) : std::vector{path};
  if (files.size() == 1) {
    if (const auto report = report_of_client(files.front())) files = client_files(*report);
  }
  if (!files.empty() && !is_folder) return files;
  const bool is_known = !files.empty();
  const std::vector<std::string> below = is_known ? std::vector<std::string>() : suggestions(path);
  if (!is_known && below.empty()) files = likely_files(path);
  if (files.size() == 1) {
    const std::vector<fs::path> others = left_out(files.front(), !is_known);
    if (others.empty()) return files;
    return Error{fmt::format(
        "{}: it is a directory, and besides {} there are operations in {}; name the one that is "
        "the history, or concatenate them if they belong to one run, the oldest first (zcat -f)",
        path.string(), files.front().filename().string(), names_of(others))};
  }
  if (is_known || are_of_a_client_each(files, given)) return files;
  if (are_named_as_clients(files)) {
    if (!begin_with_several_shared(files, given)) return files;
    return Error{
        fmt::format("{}: it is a directory, and some of its files have several clients that also "
                    "occur in other files: {}; if each is a history, name one; if they belong to "
                    "one run, give each client a \"process\" of its own",
                    path.string(), names_of(files))};
  }
  if (!files.empty()) {
    return Error{
        fmt::format("{}: it is a directory, and it is not clear which of its files is the history: "
                    "{}; name it, or concatenate them if they belong to one run (cat)",
                    path.string(), names_of(files))};
  }
  return Error{fmt::format(
      "{}: it is a directory, and it contains no history: no {}{}", path.string(),
      fmt::join(kHistories, ", "),
      below.empty() ? ""
                    : fmt::format("; name one of those in it, as {}", fmt::join(below, ", ")))};
}

}  // namespace faultline

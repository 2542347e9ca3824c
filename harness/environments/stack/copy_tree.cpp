#include "harness/environments/stack/copy_tree.hpp"

#include <fmt/format.h>

#include <set>
#include <vector>

#include "harness/core/tools/utf8.hpp"

namespace faultline::stack {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxCopiedFiles = 50'000;
constexpr std::uintmax_t kMaxCopiedMegabytes = 500;

struct CopiedEntry {
  fs::path from;
  fs::path to;
  fs::file_status status;
};

bool is_outer_link(const fs::path& path, const fs::path& tree) {
  std::error_code dangles;
  if (!fs::is_symlink(path) || !fs::exists(path, dangles)) return false;
  const fs::path aim = fs::read_symlink(path);
  const fs::path inside = (path.parent_path().lexically_relative(tree) / aim).lexically_normal();
  return aim.is_absolute() || *inside.begin() == "..";
}

// Returns each folder before its contents.
Result<std::vector<CopiedEntry>> list_tree(const fs::path& from, const fs::path& to,
                                           const CopyRules& rules) {
  std::vector<CopiedEntry> entries{{from, to, fs::status(from)}};
  std::uintmax_t bytes = 0;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const CopiedEntry entry = entries[i];
    if (fs::is_regular_file(entry.status)) bytes += fs::file_size(entry.from);
    if (rules.is_limited &&
        (entries.size() > kMaxCopiedFiles || bytes > kMaxCopiedMegabytes << 20)) {
      return Error{fmt::format("{} has more than {} files or {} MB, and each run keeps a copy",
                               printable(from.string()), kMaxCopiedFiles, kMaxCopiedMegabytes)};
    }
    if (!fs::is_directory(entry.status)) continue;
    for (const fs::path& path : std::set<fs::path>(fs::directory_iterator(entry.from), {})) {
      const bool follows = rules.follows_outer_links && is_outer_link(path, from);
      const fs::file_status status = follows ? fs::status(path) : fs::symlink_status(path);
      if (fs::is_directory(status) && rules.is_left_out && rules.is_left_out(path)) continue;
      entries.push_back({path, entry.to / path.filename(), status});
    }
  }
  return entries;
}

void copy_entry(const CopiedEntry& entry) {
  const fs::perms mode = entry.status.permissions() & (fs::perms::all | fs::perms::sticky_bit);
  if (fs::is_symlink(entry.status)) {
    fs::copy_symlink(entry.from, entry.to);
  } else if (fs::is_directory(entry.status)) {
    fs::create_directories(entry.to);
    fs::permissions(entry.to, mode | fs::perms::owner_all);
  } else if (fs::is_regular_file(entry.status)) {
    // copy_file() does not retry after EINTR, and may leave a part of the file behind.
    std::error_code error;
    fs::copy_file(entry.from, entry.to, error);
    while (error == std::errc::interrupted) {
      fs::remove(entry.to);
      fs::copy_file(entry.from, entry.to, error);
    }
    if (error) throw fs::filesystem_error("copy", entry.from, error);
    fs::permissions(entry.to, mode);
  }
}

}  // namespace

Result<void> copy_tree(const fs::path& from, const fs::path& to, const CopyRules& rules) {
  try {
    const auto entries = list_tree(from, to, rules);
    if (!entries) return entries.error();
    for (const CopiedEntry& entry : *entries) copy_entry(entry);
    return {};
  } catch (const fs::filesystem_error& e) {
    return Error{fmt::format("{} cannot be copied: {}",
                             printable((e.path1().empty() ? from : e.path1()).string()),
                             e.code().message())};
  }
}

}  // namespace faultline::stack

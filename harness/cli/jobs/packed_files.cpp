#include "harness/cli/jobs/packed_files.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>

#include <fstream>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/store/campaign_journal.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

struct Listing {
  std::set<fs::path> paths;
  std::uintmax_t bytes = 0;
};

bool is_packed(const fs::path& path) {
  const std::string name = path.filename();
  std::error_code ignored;
  return !name.starts_with('.') && name != "__pycache__" && name != kResultsRoot &&
         !exists(path / kCampaignFile, ignored);
}

// Returns false as soon as the files are too large to be worth compressing. Since each name counts,
// that also ends a loop of links.
bool add_to_listing(const fs::path& path, std::uintmax_t max_bytes, Listing& listing) {
  constexpr std::uintmax_t kBytesOfHeader = 512;
  std::error_code failed;
  const fs::file_status status = fs::status(path, failed);
  if (!is_regular_file(status) && !is_directory(status)) return true;
  listing.paths.insert(path);
  listing.bytes += kBytesOfHeader + (is_regular_file(status) ? fs::file_size(path) : 0);
  if (listing.bytes > max_bytes || !is_directory(status)) return listing.bytes <= max_bytes;
  for (fs::directory_iterator entry(path, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    if (is_packed(entry->path()) && !add_to_listing(entry->path(), max_bytes, listing))
      return false;
  }
  if (!failed) return true;
  throw UsageError(
      fmt::format("{} cannot be read: {}", printable(path.string()), failed.message()));
}

std::string bytes_of_file(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) throw UsageError(printable(path.string()) + " cannot be read");
  return {std::istreambuf_iterator<char>(file), {}};
}

// The entries have neither an owner nor their own time, so the same files give the same archive.
bool add_to_archive(const fs::path& path, archive* tar) {
  constexpr std::time_t kYear2000 = 946'684'800;
  const bool is_folder = is_directory(path);
  const std::string bytes = is_folder ? "" : bytes_of_file(path);
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(archive_entry_new(),
                                                                       &archive_entry_free);
  archive_entry_set_pathname(entry.get(), path.relative_path().c_str());
  archive_entry_set_filetype(entry.get(), is_folder ? AE_IFDIR : AE_IFREG);
  archive_entry_set_perm(entry.get(), static_cast<mode_t>(fs::status(path).permissions()));
  archive_entry_set_size(entry.get(), std::ssize(bytes));
  archive_entry_set_mtime(entry.get(), kYear2000, 0);
  return archive_write_header(tar, entry.get()) >= ARCHIVE_WARN &&
         archive_write_data(tar, bytes.data(), bytes.size()) == std::ssize(bytes);
}

std::string archive_of(const std::set<fs::path>& paths) {
  std::string bytes;
  const std::unique_ptr<archive, int (*)(archive*)> tar(archive_write_new(), &archive_write_free);
  const auto write = [](archive*, void* out, const void* data, std::size_t size) {
    static_cast<std::string*>(out)->append(static_cast<const char*>(data), size);
    return static_cast<la_ssize_t>(size);
  };
  archive_write_set_format_gnutar(tar.get());
  archive_write_add_filter_gzip(tar.get());
  archive_write_set_filter_option(tar.get(), "gzip", "timestamp", nullptr);
  archive_write_set_bytes_per_block(tar.get(), 0);
  bool is_whole = archive_write_open(tar.get(), &bytes, nullptr, write, nullptr) == ARCHIVE_OK;
  for (const fs::path& path : paths) is_whole = is_whole && add_to_archive(path, tar.get());
  if (is_whole && archive_write_close(tar.get()) == ARCHIVE_OK) return bytes;
  const char* const why = archive_error_string(tar.get());
  throw SystemError(fmt::format("the files cannot be packed: {}", why == nullptr ? "" : why));
}

}  // namespace

PackedFiles pack_files(const std::set<fs::path>& paths, std::size_t max_bytes) {
  constexpr std::uintmax_t kBestCompression = 16;
  Listing taken;
  PackedFiles packed{archive_of({}), {}};
  for (const fs::path& path : paths) {
    Listing more = taken;
    std::optional<std::string> bytes;
    if (add_to_listing(path, max_bytes * kBestCompression, more)) bytes = archive_of(more.paths);
    if (!bytes || bytes->size() > max_bytes) {
      packed.left_out.push_back(path);
      continue;
    }
    taken = std::move(more);
    packed.archive = std::move(*bytes);
  }
  return packed;
}

}  // namespace faultline::cli

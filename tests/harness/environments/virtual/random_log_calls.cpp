#include "tests/harness/environments/virtual/random_log_calls.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <set>
#include <system_error>
#include <utility>

#include "harness/core/rng.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time {
namespace {

constexpr off_t kLogBlock = 4096;
constexpr off_t kLogSize = 16 * kLogBlock;
constexpr off_t kFarInLog = kLogSize - kLogBlock;

void require_success(long result) {
  if (result < 0) throw std::system_error(errno, std::generic_category());
}

void write_to_log(int log, const std::string& bytes, off_t offset) {
  require_success(::pwrite(log, bytes.data(), bytes.size(), offset));
}

void write_mapped_record(int log, const std::string& bytes, off_t offset) {
  void* const memory = ::mmap(nullptr, kLogSize, PROT_READ | PROT_WRITE, MAP_SHARED, log, 0);
  require_success(memory == MAP_FAILED ? -1 : 0);
  // With read-ahead, a new kernel would treat several blocks as one page.
  require_success(::madvise(memory, kLogSize, MADV_RANDOM));
  std::ranges::copy(bytes, static_cast<char*>(memory) + offset);
  require_success(::msync(memory, static_cast<std::size_t>(offset) + bytes.size(), MS_SYNC));
  require_success(::munmap(memory, kLogSize));
}

}  // namespace

RandomLogCalls::RandomLogCalls(std::uint64_t seed) {
  Rng rng(seed);
  space_ = static_cast<Space>(seed % (static_cast<std::uint64_t>(Space::punched) + 1));
  syncs_all_at_first_ = rng.chance(1, 2);
  const bool has_size = space_ >= Space::allocated;
  off_t offset = 0;
  for (std::int64_t left = rng.between(2, 8); left > 0; --left) {
    const auto sync = static_cast<Sync>(rng.below(has_size ? 3 : 2));
    const auto extra = std::min(static_cast<Extra>(rng.below(8)), Extra::nothing);
    const char letter = sync != Sync::msync && rng.chance(1, 4) ? '\0' : 'x';
    records_.push_back({offset, std::string(1 + rng.below(2000), letter), sync,
                        has_size ? extra : Extra::nothing});
    offset += std::ssize(records_.back().bytes);
  }
}

int RandomLogCalls::durable_renames() const {
  if (space_ < Space::allocated) return renames();
  std::set<off_t> written;
  const auto is_new = [&](off_t at) {
    return written.insert(at / kLogBlock).second && space_ != Space::zeroed;
  };
  int durable = 0;
  bool is_far_block_new = false;
  for (int i = 0; i < renames(); ++i) {
    const Record& record = records_[static_cast<std::size_t>(i)];
    if (record.extra == Extra::unsynced_write) is_far_block_new |= is_new(kFarInLog);
    bool commits = record.extra == Extra::reservation;
    commits |= is_new(record.offset);
    commits |= is_new(record.offset + std::ssize(record.bytes) - 1);
    if (record.sync == Sync::fdatasync) commits |= std::exchange(is_far_block_new, false);
    if (commits) durable = i + 1;
  }
  return durable;
}

void RandomLogCalls::prepare(int log) const {
  if (space_ == Space::reserved)
    require_success(::fallocate(log, FALLOC_FL_KEEP_SIZE, 0, kLogSize));
  if (space_ == Space::allocated) require_success(::fallocate(log, 0, 0, kLogSize));
  if (space_ == Space::sparse) require_success(::ftruncate(log, kLogSize));
  for (off_t at = 0; space_ >= Space::zeroed && at < kLogSize; at += kLogBlock) {
    write_to_log(log, std::string(kLogBlock, '\0'), at);
  }
  if (space_ == Space::punched) {
    require_success(::fallocate(log, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, kLogSize));
  }
  require_success(syncs_all_at_first_ ? ::syncfs(log) : ::fsync(log));
}

void RandomLogCalls::make(const std::filesystem::path& folder) const {
  std::filesystem::create_directory(folder);
  spill(folder / "0", "");
  const FileDescriptor log(::open((folder / "log").c_str(), O_RDWR | O_CREAT, 0600));
  const FileDescriptor synced(::open((folder / "log").c_str(), O_RDWR | O_DSYNC));
  prepare(log.get());
  for (int i = 0; i < renames(); ++i) {
    const Record& record = records_[static_cast<std::size_t>(i)];
    std::filesystem::rename(folder / std::to_string(i), folder / std::to_string(i + 1));
    if (record.extra == Extra::unsynced_write) write_to_log(log.get(), "far", kFarInLog);
    if (record.extra == Extra::reservation) {
      require_success(::fallocate(log.get(), FALLOC_FL_KEEP_SIZE, kLogSize * (i + 1), kLogBlock));
    }
    if (record.sync == Sync::msync) {
      write_mapped_record(log.get(), record.bytes, record.offset);
    } else {
      write_to_log((record.sync == Sync::o_dsync ? synced : log).get(), record.bytes,
                   record.offset);
    }
    if (record.sync == Sync::fdatasync) require_success(::fdatasync(log.get()));
  }
}

int RandomLogCalls::renames_in(const std::filesystem::path& folder) const {
  std::string synced;
  for (const Record& record : records_) synced += record.bytes;
  if (!slurp(folder / "log").starts_with(synced)) return -1;
  int number = renames();
  while (number >= 0 && !std::filesystem::exists(folder / std::to_string(number))) --number;
  return number;
}

std::string RandomLogCalls::text() const {
  std::string text =
      fmt::format("space {}, syncfs {}:", static_cast<int>(space_), syncs_all_at_first_);
  for (const Record& record : records_) {
    text += fmt::format(" (extra {}, {} bytes at {}, sync {})", static_cast<int>(record.extra),
                        record.bytes.size(), record.offset, static_cast<int>(record.sync));
  }
  return text;
}

}  // namespace faultline::virtual_time

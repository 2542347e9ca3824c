#include "tests/harness/environments/virtual/random_name_calls.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <set>
#include <stdexcept>

#include "harness/core/rng.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time {
namespace {

using NameCallKind = RandomNameCalls::Kind;

constexpr std::size_t kExt4Block = 4096;
constexpr const char* kSyncedFile = "synced";

int call_on_names(const RandomNameCalls::Call& call, const std::filesystem::path& folder) {
  const std::string name = folder / call.name;
  const std::string other = folder / call.other;
  switch (call.kind) {
    case NameCallKind::create:
      return FileDescriptor(::open(name.c_str(), O_WRONLY | O_CREAT | O_EXCL, 0640)).get();
    case NameCallKind::rename: return ::rename(name.c_str(), other.c_str());
    case NameCallKind::exchange:
      return ::renameat2(AT_FDCWD, name.c_str(), AT_FDCWD, other.c_str(), RENAME_EXCHANGE);
    case NameCallKind::link: return ::link(name.c_str(), other.c_str());
    case NameCallKind::symlink: return ::symlink("nowhere", name.c_str());
    case NameCallKind::unlink: return ::unlink(name.c_str());
    case NameCallKind::mkdir: return ::mkdir(name.c_str(), 0750);
    case NameCallKind::rmdir: return ::rmdir(name.c_str());
    default: return ::truncate(name.c_str(), static_cast<off_t>(call.blocks * kExt4Block));
  }
}

bool write_and_sync(NameCallKind kind, const std::filesystem::path& folder) {
  if (kind == NameCallKind::fsync_folder) {
    return ::fsync(FileDescriptor(::open(folder.c_str(), O_RDONLY)).get()) == 0;
  }
  const bool is_at_once =
      kind == NameCallKind::overwrite_with_o_dsync || kind == NameCallKind::append_with_o_dsync;
  const int flags =
      (kind >= NameCallKind::append_with_fdatasync ? O_APPEND : 0) | (is_at_once ? O_DSYNC : 0);
  const FileDescriptor file(::open((folder / kSyncedFile).c_str(), O_RDWR | flags));
  if (kind == NameCallKind::overwrite_with_msync) {
    void* const memory = ::mmap(nullptr, 1, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
    if (memory == MAP_FAILED) return false;
    ++*static_cast<char*>(memory);
    return ::msync(memory, 1, MS_SYNC) == 0 && ::munmap(memory, 1) == 0;
  }
  if (file.write("x") != 0) return false;
  if (kind == NameCallKind::append_with_fsync) return ::fsync(file.get()) == 0;
  return is_at_once || ::fdatasync(file.get()) == 0;
}

// Describes each name with its mode, its number of links and its contents.
std::string tree_in(const std::filesystem::path& folder) {
  std::set<std::string> lines;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    struct stat about {};
    if (entry.path().filename() == kSyncedFile || ::lstat(entry.path().c_str(), &about) != 0)
      continue;
    const std::string bytes = S_ISREG(about.st_mode) ? slurp(entry.path()) : "";
    lines.insert(fmt::format("{}({:o} {} {} {:x})",
                             entry.path().lexically_relative(folder).string(), about.st_mode,
                             S_ISDIR(about.st_mode) ? 1 : about.st_nlink, bytes.size(),
                             std::hash<std::string>()(bytes) % 0x10000));
  }
  return fmt::format("{}", fmt::join(lines, " "));
}

}  // namespace

RandomNameCalls::RandomNameCalls(std::uint64_t seed) {
  const std::vector<std::string> names{"a", "b", "c", "d", "e", "d/a", "d/b", "e/a"};
  Rng rng(seed);
  calls_.push_back({Kind::append_with_fsync, "", "", 0});
  for (int i = 0; i < 40; ++i) {
    const Kind last = rng.chance(2, 3) ? Kind::overwrite_with_msync : Kind::fsync_folder;
    Call call{static_cast<Kind>(rng.below(static_cast<std::uint64_t>(last) + 1)), "", "", 0};
    call.name = rng.pick(names);
    call.other = rng.pick(names);
    call.blocks = rng.below(4);
    calls_.push_back(call);
  }
}

void RandomNameCalls::make(const std::filesystem::path& folder) const {
  make(folder, [](const Call& /*call*/) {});
}

void RandomNameCalls::make(const std::filesystem::path& folder,
                           const std::function<void(const Call&)>& after_each) const {
  std::filesystem::create_directories(folder / "d");
  char letter = 'a';
  for (const char* const name : {"a", "b", "d/a", kSyncedFile}) {
    std::ofstream(folder / name) << std::string(2 * kExt4Block, letter++);
  }
  ::syncfs(FileDescriptor(::open(folder.c_str(), O_RDONLY)).get());
  for (const Call& call : calls_) {
    if (call.kind <= Kind::truncate) {
      call_on_names(call, folder);
    } else if (!write_and_sync(call.kind, folder)) {
      throw std::runtime_error("a write or a sync failed");
    }
    after_each(call);
  }
}

RandomNameCalls::Outcome RandomNameCalls::judge(const std::filesystem::path& folder,
                                                const std::filesystem::path& scratch) const {
  std::vector<std::string> allowed;
  make(scratch, [&](const Call& call) {
    if (call.kind >= Kind::append_with_fdatasync) allowed.clear();
    allowed.push_back(tree_in(scratch));
  });
  std::filesystem::remove_all(scratch);
  const std::string found = tree_in(folder);
  Outcome outcome{"", allowed.front() != allowed.back(), found == allowed.front()};
  if (std::ranges::count(allowed, found) == 0) {
    outcome.broken = fmt::format("{} is none of\n  {}", found, fmt::join(allowed, "\n  "));
  }
  return outcome;
}

}  // namespace faultline::virtual_time

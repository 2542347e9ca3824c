#include "tests/harness/environments/virtual/random_file_calls.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include "harness/core/rng.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time {
namespace {

using FileCallKind = RandomFileCalls::Kind;

constexpr std::size_t kFiles = 3;

void must_succeed(long result) {
  if (result < 0) throw std::system_error(errno, std::generic_category());
}

FileDescriptor open_for(const std::filesystem::path& path, FileCallKind kind) {
  int flags = O_RDWR | O_CREAT;
  if (kind == FileCallKind::append) flags |= O_APPEND;
  if (kind == FileCallKind::append_with_o_sync) flags |= O_APPEND | O_SYNC;
  if (kind == FileCallKind::write_with_o_dsync) flags |= O_DSYNC;
  if (kind == FileCallKind::rewrite) flags |= O_TRUNC;
  FileDescriptor file(::open(path.c_str(), flags, 0644));
  must_succeed(file.get());
  return file;
}

long write_mapped(const RandomFileCalls::Call& call, int file) {
  const std::size_t end = call.offset + call.bytes.size();
  void* const memory = ::mmap(nullptr, end, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (memory == MAP_FAILED) return -1;
  char* const bytes = static_cast<char*>(memory);
  std::ranges::copy(call.bytes, bytes + call.offset);
  const std::size_t page = call.offset / 4096 * 4096;
  if (call.kind == FileCallKind::mapped_write_with_msync) {
    must_succeed(::msync(bytes + page, end - page, MS_SYNC));
  }
  return ::munmap(memory, end);
}

long make_file_call(const RandomFileCalls::Call& call, int file) {
  const auto offset = static_cast<off_t>(call.offset);
  const iovec piece{const_cast<char*>(call.bytes.data()), call.bytes.size()};
  switch (call.kind) {
    case FileCallKind::pwrite: return ::pwrite(file, piece.iov_base, piece.iov_len, offset);
    case FileCallKind::pwritev2_with_dsync: return ::pwritev2(file, &piece, 1, offset, RWF_DSYNC);
    case FileCallKind::append: return ::writev(file, &piece, 1);
    case FileCallKind::mapped_write:
    case FileCallKind::mapped_write_with_msync: return write_mapped(call, file);
    case FileCallKind::truncate: return ::ftruncate(file, offset);
    case FileCallKind::allocate: return ::fallocate(file, 0, offset, std::ssize(call.bytes));
    case FileCallKind::fsync: return ::fsync(file);
    case FileCallKind::fdatasync: return ::fdatasync(file);
    case FileCallKind::sync: return ::syncfs(file);
    case FileCallKind::write:
    case FileCallKind::write_with_o_dsync: must_succeed(::lseek(file, offset, SEEK_SET)); break;
    default: break;
  }
  return ::write(file, piece.iov_base, piece.iov_len);
}

void put_bytes(std::string& content, std::size_t offset, const std::string& bytes) {
  content.resize(std::max(content.size(), offset + bytes.size()));
  content.replace(offset, bytes.size(), bytes);
}

}  // namespace

RandomFileCalls::RandomFileCalls(std::uint64_t seed) : versions_(kFiles, {""}) {
  Rng rng(seed);
  for (char letter = 'a'; letter <= 'z'; ++letter) {
    Call call{};
    // Half of the calls are plain writes, so that there is something to lose.
    const Kind last = rng.chance(1, 2) ? Kind::append : Kind::sync;
    call.kind = static_cast<Kind>(rng.below(static_cast<std::uint64_t>(last) + 1));
    call.file = rng.below(kFiles);
    call.offset = rng.below(10'000);
    const std::uint64_t most = rng.chance(1, 2) ? 100 : 9000;
    call.bytes.assign(1 + rng.below(most), letter);
    const bool is_mapped =
        call.kind == Kind::mapped_write || call.kind == Kind::mapped_write_with_msync;
    if (is_mapped) add({Kind::allocate, call.file, call.offset, call.bytes});
    // After an unsynced change of length, ext4 was seen to lose the end of a write with O_DSYNC.
    const bool is_at_once = call.kind >= Kind::write_with_o_dsync && call.kind < Kind::truncate &&
                            call.kind != Kind::mapped_write;
    const auto [shortest, longest] =
        std::ranges::minmax_element(versions_[call.file], {}, &std::string::size);
    if (is_at_once && shortest->size() != longest->size()) add({Kind::fdatasync, call.file, 0, ""});
    add(call);
  }
}

void RandomFileCalls::add(const Call& call) {
  calls_.push_back(call);
  std::vector<std::string>& versions = versions_[call.file];
  std::string now = versions.back();
  const bool appends = call.kind == Kind::append || call.kind == Kind::append_with_o_sync;
  const std::size_t offset = appends ? now.size() : call.offset;
  switch (call.kind) {
    case Kind::write:
    case Kind::pwrite:
    case Kind::mapped_write:
    case Kind::append: put_bytes(now, offset, call.bytes); break;
    case Kind::write_with_o_dsync:
    case Kind::append_with_o_sync:
    case Kind::mapped_write_with_msync:
    case Kind::pwritev2_with_dsync:  // only these bytes are safe, not earlier ones
      for (std::string& version : versions) put_bytes(version, offset, call.bytes);
      return;
    case Kind::truncate: now.resize(offset); break;
    case Kind::allocate: now.resize(std::max(now.size(), offset + call.bytes.size())); break;
    case Kind::rewrite:
      versions.emplace_back();
      now = call.bytes;
      break;
    case Kind::replace: versions = {call.bytes}; return;
    case Kind::fsync:
    case Kind::fdatasync: versions = {now}; return;
    case Kind::sync:
      for (auto& each : versions_) each.erase(each.begin(), each.end() - 1);
      return;
  }
  versions.push_back(now);
}

void RandomFileCalls::make(const std::filesystem::path& folder, bool is_virtual) const {
  const FileDescriptor names(::open(folder.c_str(), O_RDONLY | O_DIRECTORY));
  for (std::size_t file = 0; file < kFiles; ++file) {
    open_for(folder / std::to_string(file), Kind::write);
  }
  must_succeed(::syncfs(names.get()));
  for (const Call& call : calls_) {
    const std::filesystem::path path = folder / std::to_string(call.file);
    if (call.kind == Kind::sync && is_virtual && call.file != 0) {
      ::sync();
    } else if (call.kind == Kind::replace) {
      // Without the sync ext4 starts to write the bytes, but may store the name before them.
      const FileDescriptor file = open_for(folder / "new", call.kind);
      must_succeed(make_file_call(call, file.get()));
      must_succeed(::fsync(file.get()));
      std::filesystem::rename(folder / "new", path);
      must_succeed(::fsync(names.get()));
    } else {
      must_succeed(make_file_call(call, open_for(path, call.kind).get()));
    }
  }
}

std::string RandomFileCalls::describe(std::size_t file) const {
  constexpr std::array kNames{"write",     "pwrite",  "append", "O_DSYNC",   "O_SYNC",
                              "RWF_DSYNC", "mapped",  "msync",  "truncate",  "allocate",
                              "rewrite",   "replace", "fsync",  "fdatasync", "sync"};
  std::string text;
  for (const Call& call : calls_) {
    if (call.file != file && call.kind != Kind::sync) continue;
    text += fmt::format("{}({}, {}) ", kNames.at(static_cast<std::size_t>(call.kind)), call.offset,
                        call.bytes.size());
  }
  return text;
}

std::string RandomFileCalls::broken_promise(const std::filesystem::path& folder) const {
  for (std::size_t file = 0; file < kFiles; ++file) {
    const std::string content = slurp(folder / std::to_string(file));
    const std::vector<std::string>& versions = versions_[file];
    const auto [shortest, longest] = std::ranges::minmax_element(versions, {}, &std::string::size);
    if (content.size() < shortest->size() || content.size() > longest->size()) {
      return fmt::format("{} bytes, not {} to {}, after {}", content.size(), shortest->size(),
                         longest->size(), describe(file));
    }
    for (std::size_t at = 0; at < content.size(); ++at) {
      const auto has_it = [&](const std::string& version) {
        return content[at] == (at < version.size() ? version[at] : '\0');
      };
      if (std::ranges::none_of(versions, has_it)) {
        return fmt::format("byte {} is {} after {}", at, int{content[at]}, describe(file));
      }
    }
  }
  return {};
}

bool RandomFileCalls::has_lost(const std::filesystem::path& folder) const {
  for (std::size_t file = 0; file < kFiles; ++file) {
    if (slurp(folder / std::to_string(file)) != versions_[file].back()) return true;
  }
  return false;
}

}  // namespace faultline::virtual_time

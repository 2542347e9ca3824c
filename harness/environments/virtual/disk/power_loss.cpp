// Lets the power of a host fail, and lists what each file on its disk has lost.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/checkpoints/process_numbers.hpp"
#include "harness/environments/virtual/disk/disk.hpp"

namespace faultline::virtual_time {
namespace {

// Adds up the changes of one kind to one file.
std::vector<LostChange> merged(std::vector<LostChange> changes) {
  const auto key = [](const LostChange& one) { return std::tie(one.file, one.kind, one.from); };
  for (LostChange& change : changes) {
    change.file = printable(change.file);
    change.from = printable(change.from);
  }
  std::ranges::sort(changes, {}, key);
  std::vector<LostChange> sums;
  for (LostChange& change : changes) {
    if (!sums.empty() && key(sums.back()) == key(change)) {
      sums.back().count += change.count;
    } else {
      sums.push_back(std::move(change));
    }
  }
  return sums;
}

}  // namespace

bool Disk::is_open(ino_t number) const {
  const auto own = files_.find(number);
  const std::string ours = own == files_.end() ? ""
                                               : fmt::format("/proc/{}/fd/{}", ::getpid(),
                                                             own->second.cache.file().get());
  std::error_code ignored;
  for (const auto& process : std::filesystem::directory_iterator("/proc", ignored)) {
    const std::string name = process.path().filename().string();
    if (name.find_first_not_of("0123456789") != std::string::npos) continue;
    const pid_t owner = std::stoi(name);
    if (was_moved_ && owner != ::getpid() && (owner == 1 || owner >= first_hidden_number()))
      continue;
    for (const auto& file : std::filesystem::directory_iterator(process.path() / "fd", ignored)) {
      const std::string path = file.path().string();
      if (path != ours && number_of(path) == number) return true;
    }
  }
  return false;
}

void Disk::flush_closed() {
  std::erase_if(emptied_, [&](ino_t number) {
    if (is_open(number)) return false;
    flush(number);
    return true;
  });
}

Disk::Loss Disk::fail(NodeId host, Rng& chance) {
  constexpr std::size_t kMaxChanges = 200;
  flush_closed();
  HostDisk& disk = disk_of(host);
  disk.inode_changes.clear();
  // These draws leave `chance` alone, so that names do not change which writes a seed loses.
  Rng own = Rng(Rng(chance).next()).split(static_cast<std::uint64_t>(host));
  CachedFile::Failure failure{failure_};
  // A real disk has mostly none of the pages that are younger than 30 s.
  failure.loses_mapped_pages = !std::exchange(disk.has_failed, true) || own.chance(1, 2);
  std::vector<NameChange> names;
  std::uint64_t last_kept = disk.journal.last_number();
  for (Journal::Record& record : disk.journal.fail(world_.now(), own)) {
    last_kept = record.previous;
    failure.lost_records.insert(record.stamp.number);
    if (record.name) names.push_back(std::move(*record.name));
  }
  flush_device(disk, last_kept, true);  // The commit of that record has done it.
  Loss loss;
  std::map<ino_t, CachedFile::Loss> unnamed;
  for (auto& [number, stored] : files_) {
    if (stored.host != host) continue;
    stored.cache.find_mapped_writes(stamp());
    stored.cache.write_back(world_.now());
    CachedFile::Loss lost = stored.cache.fail(failure, chance);
    loss.writes += lost.changes;
    if (lost.changes > 0) unnamed.emplace(number, std::move(lost));
  }
  store(host);
  // A descriptor shows a wrong path once the mounts of the program that opened it are gone.
  const auto name = [&](const std::string& path, ino_t number) {
    const auto file = unnamed.extract(number);
    if (!file) return;
    for (const auto& [kind, count] : file.mapped().amounts) {
      loss.changes.push_back({path, kind, count});
    }
  };
  if (!unnamed.empty()) for_each_name_below(folder_, name);
  for (UndoneName& undone : take_back(names, folder_, times_)) {
    ++loss.writes;
    name(undone.change.file, undone.restored);
    loss.changes.push_back(std::move(undone.change));
  }
  loss.changes = merged(std::move(loss.changes));
  if (loss.changes.size() > kMaxChanges) loss.changes.resize(kMaxChanges);
  return loss;
}

}  // namespace faultline::virtual_time

// The call that lists a folder. It stops only in images and in tested commands, which must find the
// same order on every machine. As in ext4, names are ordered by a hash, which is also the position
// in the listing, so names that are removed meanwhile do not move the others.
#include <dirent.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <charconv>
#include <cstring>
#include <deque>
#include <filesystem>
#include <tuple>

#include "harness/core/tools/stable_hash.hpp"
#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"

namespace faultline::virtual_time {

struct Listing {
  struct Name {
    off_t position = 0;  // after it
    std::string name;
    std::uint64_t number = 0;
    unsigned char type = DT_UNKNOWN;
  };

  std::tuple<int, std::uint64_t, off_t> next_call;  // its descriptor, folder and position
  std::deque<Name> names;
};

namespace {

bool is_beside(const Process& process, const Process& asking) {
  return process.host == asking.host && process.root;
}

off_t position_after(std::string_view name) {
  constexpr int kUnusedBits = 24;  // Every file system can seek to the rest.
  if (name == "." || name == "..") return std::ssize(name);
  return 3 + static_cast<off_t>(stable_hash(name) * 0x9e3779b97f4a7c15 >> kUnusedBits);
}

std::deque<Listing::Name> names_after(const std::string& folder, off_t position) {
  std::deque<Listing::Name> names;
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(::opendir(folder.c_str()), ::closedir);
  while (const dirent* const entry = listing ? ::readdir(listing.get()) : nullptr) {
    const off_t its = position_after(entry->d_name);
    if (its > position) names.push_back({its, entry->d_name, entry->d_ino, entry->d_type});
  }
  std::ranges::sort(names, {},
                    [](const Listing::Name& one) { return std::tie(one.position, one.name); });
  return names;
}

// As in a container, /proc has only the processes of the host.
std::deque<Listing::Name> processes_after(const Supervisor& supervisor, const Process& asking,
                                          off_t position) {
  std::deque<Listing::Name> names;
  for (const auto& process : supervisor.processes.all) {
    if (process->ended || !is_beside(*process, asking) || process->number <= position) continue;
    names.push_back({process->number, std::to_string(process->number), 1, DT_DIR});
  }
  std::ranges::sort(names, {}, &Listing::Name::position);
  return names;
}

Reply list_folder(Supervisor& supervisor, Thread& thread) {
  constexpr std::size_t kAlignment = 8;
  Tracee& tracee = thread.tracee;
  const auto descriptor = static_cast<int>(tracee.argument(0));
  const std::uint64_t to = tracee.argument(1);
  const auto room = static_cast<std::uint32_t>(tracee.argument(2));
  const std::string folder = our_descriptor(thread, descriptor);
  struct stat about {};
  if (::stat(folder.c_str(), &about) != 0 || !S_ISDIR(about.st_mode) || about.st_nlink == 0) {
    return Reply::kernel();
  }
  const bool is_of_world = supervisor.files.is_of_world(about.st_dev);
  std::error_code ignored;
  const std::filesystem::path path = std::filesystem::read_symlink(folder, ignored);
  if (!is_of_world && (path != "/proc" || !thread.process->root)) {
    return Reply::kernel();
  }
  std::string records;
  off_t position = Disk::look_at(thread, descriptor).position;
  FileNumbers& numbers = supervisor.files.numbers;
  const std::uint64_t number = numbers.in_overlay(about.st_dev, about.st_ino);
  std::shared_ptr<Listing>& listing = thread.process->listing;
  if (position == 0 || !listing || listing->next_call != std::tuple(descriptor, number, position)) {
    listing = std::make_shared<Listing>();
    listing->names = is_of_world ? names_after(folder, position)
                                 : processes_after(supervisor, *thread.process, position);
    std::erase_if(listing->names, [&](const Listing::Name& one) {
      return supervisor.files.unlisted.contains(path / one.name);
    });
    for (auto& one : listing->names) one.number = numbers.in_overlay(about.st_dev, one.number);
  }
  for (; !listing->names.empty(); listing->names.pop_front()) {
    const Listing::Name& one = listing->names.front();
    const std::size_t size = offsetof(dirent64, d_name) + one.name.size() + 1;
    dirent64 record{};
    record.d_reclen = static_cast<std::uint16_t>((size + kAlignment - 1) / kAlignment * kAlignment);
    if (records.size() + record.d_reclen > room) {
      if (records.empty()) return -EINVAL;
      break;
    }
    record.d_ino = one.number;
    record.d_off = position = one.position;
    record.d_type = one.type;
    one.name.copy(record.d_name, sizeof record.d_name - 1);
    records.append(reinterpret_cast<const char*>(&record), record.d_reclen);
  }
  listing->next_call = {descriptor, number, position};
  if (records.empty()) return 0;
  if (!tracee.write(to, records.data(), records.size())) return -EFAULT;
  const long moved = tracee.carry_out(
      SYS_lseek, {tracee.argument(0), static_cast<std::uint64_t>(position), SEEK_SET});
  return moved < 0 ? moved : std::ssize(records);
}

}  // namespace

bool is_foreign_process(const Supervisor& supervisor, const Process& asking,
                        std::string_view name) {
  pid_t number = 0;
  if (std::from_chars(name.data(), name.data() + name.size(), number).ec != std::errc())
    return false;
  if (const Process* const process = supervisor.find(number, asking)) {
    return !is_beside(*process, asking);
  }
  const Thread* const thread = supervisor.find_thread(number, asking);
  return thread == nullptr || !is_beside(*thread->process, asking);
}

std::span<const Call> listing_calls() {
  static constexpr Call kCalls[] = {{SYS_getdents64, list_folder}};
  return kCalls;
}

}  // namespace faultline::virtual_time

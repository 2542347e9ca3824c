#include "harness/environments/virtual/processes/process.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <fstream>
#include <utility>

#include "harness/environments/virtual/processes/scheduler.hpp"

namespace faultline::virtual_time {

void Thread::wake(std::uint64_t its_wait) {
  if (its_wait == wait) scheduler.wake(*this, Woken::by_event);
}

void Process::open(int descriptor, std::shared_ptr<File> file) {
  close(descriptor);
  const bool is_first = file->descriptors++ == 0;
  file->descriptor = is_first ? Descriptor{index, descriptor} : Descriptor{};
  file->forget();
  files[descriptor] = std::move(file);
  if (descriptor < Shortcuts::kDescriptors) low_files |= std::uint64_t{1} << descriptor;
}

void Process::close(int descriptor) {
  unreported_errors.erase(descriptor);
  const auto found = files.find(descriptor);
  if (found == files.end()) return;
  if (own_timer == static_cast<std::uint64_t>(descriptor)) own_timer = KnownAnswers::kNone;
  const std::shared_ptr<File> file = std::move(found->second);
  files.erase(found);
  if (descriptor < Shortcuts::kDescriptors) low_files &= ~(std::uint64_t{1} << descriptor);
  file->forget();
  if (--file->descriptors == 0) file->end();
}

std::shared_ptr<File> Process::file(int descriptor) const {
  const auto found = files.find(descriptor);
  return found == files.end() ? nullptr : found->second;
}

OwnName own_name(pid_t number) {
  OwnName name{number, 0};
  std::ifstream file(fmt::format("/proc/{}/status", number));
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("NSpid:")) name.number = std::stoi(line.substr(line.rfind('\t') + 1));
  }
  name.space = namespace_of(number, "pid");
  return name;
}

std::uint64_t namespace_of(pid_t number, const char* kind) {
  struct stat space {};
  return ::stat(fmt::format("/proc/{}/ns/{}", number, kind).c_str(), &space) == 0 ? space.st_ino
                                                                                  : 0;
}

ucred credentials_of(const Thread& thread) {
  const User& user = thread.process->user;
  ucred found{thread.process->name.number, user.user.effective, user.group.effective};
  if (thread.process->root) return found;
  std::ifstream file(fmt::format("/proc/{}/status", thread.tracee.tid()));
  std::string word;
  while (file >> word) {  // the real one, then the one that counts
    if (word == "Uid:") file >> word >> found.uid;
    if (word == "Gid:") file >> word >> found.gid;
  }
  return found;
}

std::uint64_t signals_of(const Thread& thread, std::string_view which) {
  std::ifstream file(fmt::format("/proc/{}/status", thread.tracee.tid()));
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with(which)) return std::stoull(line.substr(which.size() + 1), nullptr, 16);
  }
  return 0;
}

}  // namespace faultline::virtual_time

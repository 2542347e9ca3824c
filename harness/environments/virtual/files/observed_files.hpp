// Files that are ready when something happens elsewhere: ChangeFile (inotify), of which the kernel
// knows what programs did to files, and ProcessFile (a pidfd). One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/environments/virtual/files/file.hpp"
#include "harness/environments/virtual/files/passed_file.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class ChangeFile final : public File {
 public:
  // `kernels` is the same open file, which does not wait. Without a signal that announces its
  // events, it has to be read after each stop.
  ChangeFile(local::FileDescriptor kernels, bool wants_signal);

  std::uint32_t ready() const override { return when(unread() > 0, kReadable); }
  std::size_t unread() const override;
  long read(std::string& to, std::size_t most) override;
  void look();  // whether there is more than before
  // Returns whether it is certain that look() would find nothing.
  bool is_quiet() const;

  // A checkpoint watches the same files again, and the kernel does not say their paths.
  std::map<int, std::string> watched;  // as the program named them, by watch descriptor
  // Goes on with another one of the kernel's, and ignores what that has seen so far.
  void replace(local::FileDescriptor kernels);

 private:
  void take_from_kernel() const;

  local::FileDescriptor kernels_;
  bool has_signal_;
  mutable int seen_signals_ = -1;
  mutable std::deque<std::string> events_;  // They are here and not in the kernel, to be saved.
  mutable std::size_t size_ = 0;            // of those
  std::size_t seen_ = 0;                            // of what could be read
  std::map<std::uint32_t, std::uint32_t> cookies_;  // the kernel counts them for the whole machine
};

class ProcessFile final : public File {
 public:
  explicit ProcessFile(const Process& process) : process_(process) {}

  std::uint32_t ready() const override { return when(process_.ended, kReadable); }
  const Process& process() const { return process_; }
  void has_ended() { changed(); }

 private:
  const Process& process_;
};

std::shared_ptr<ProcessFile> file_of(Process& process);  // of all its pidfds

}  // namespace faultline::virtual_time

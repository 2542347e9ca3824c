#include "harness/recordings/scratch_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <random>
#include <system_error>

#include "harness/core/errors.hpp"

namespace faultline {
namespace {

// Starts a process that removes the folder when the other end of the pipe is closed. It has a
// session of its own, so that it is not killed with us, and its parent has ended, so that nobody
// waits for it.
void remove_at_end_of(const FileDescriptor& pipe, std::string folder) {
  constexpr int kPipe = 3;
  std::string shell = "/bin/sh";
  std::string option = "-c";
  std::string script =
      "PATH=/usr/bin:/bin; { read -r _ <&3; rm -rf -- \"$0\"; } </dev/null >/dev/null 2>&1 &";
  const std::array<char*, 5> argv{shell.data(), option.data(), script.data(), folder.data(),
                                  nullptr};
  posix_spawn_file_actions_t files{};
  posix_spawnattr_t attributes{};
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, pipe.get(), kPipe);
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
  pid_t parent = 0;
  if (::posix_spawn(&parent, shell.c_str(), &files, &attributes, argv.data(), environ) == 0) {
    ::waitpid(parent, nullptr, 0);
  }
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
}

}  // namespace

ScratchFolder::ScratchFolder(const std::string& what, const std::filesystem::path& where) {
  const auto parent = where.empty() ? std::filesystem::temp_directory_path() : where;
  // The name is random, since it must be known, and be nobody else's, before there is the folder.
  std::random_device random;
  const std::uint64_t high = random();
  const std::uint64_t low = random();
  path_ = std::filesystem::absolute(parent /
                                    fmt::format("faultline-{}-{:016x}", what, (high << 32U) | low));
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) == 0) {
    const FileDescriptor theirs(ends[0]);
    alive_ = FileDescriptor(ends[1]);
    remove_at_end_of(theirs, path_);
  }
  if (::mkdir(path_.c_str(), 0700) != 0) {
    throw SystemError(path_.string() + ": cannot make the directory");
  }
}

ScratchFolder::~ScratchFolder() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
}

}  // namespace faultline

#include "tests/harness/environments/local/local_run.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdlib>
#include <thread>

namespace faultline::local {

namespace fs = std::filesystem;

LocalRun::LocalRun(int nodes) {
  environment_.emplace(LocalOptions{.nodes = nodes}, Rng(1));
  prepared_ = environment_->prepare(directory_.path().string());
}

std::string holding(const fs::path& file) {
  return fmt::format("exec 9>{}; flock 9; ", file.string());
}

bool is_let_go(const fs::path& file) {
  const FileDescriptor held(::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  for (int i = 0; i < 3000; ++i) {
    if (::flock(held.get(), LOCK_EX | LOCK_NB) == 0) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

void hold(const std::string& file) {
  LocalRun run;
  if (!run.prepared()) std::exit(EXIT_FAILURE);
  ProgramStart start;
  start.argv = {"sh", "-c", holding(file) + "setsid sleep 99 & touch " + file + ".held; sleep 99"};
  const auto program = run.programs().start(start);
  for (;;) ::pause();
}

int run_as_anybody(const std::string& filter) {
  // It may lie where they must not look.
  const ScratchDirectory scratch;
  const fs::path& directory = scratch.path();
  fs::permissions(directory,
                  fs::perms::owner_all | fs::perms::others_exec | fs::perms::others_read);
  fs::copy_file("/proc/self/exe", directory / "tests");
  fs::permissions(directory / "tests", fs::perms::others_exec, fs::perm_options::add);
  // Most of them wait most of the time: so several do it at once.
  const std::string command = fmt::format(
      R"(cd /; export GTEST_TOTAL_SHARDS=6
for i in 0 1 2 3 4 5; do
  GTEST_SHARD_INDEX=$i setpriv --reuid=65534 --regid=65534 --clear-groups {}/tests \
    --gtest_filter='{}-*AsAnybody' >&2 &
  all="$all $!"
done
for one in $all; do wait $one || failed=1; done
exit $failed)",
      directory.string(), filter);
  return std::system(command.c_str());
}

}  // namespace faultline::local

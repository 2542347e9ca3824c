// LocalRun: a local environment in the test's own process, whose main() must be guarded_main.cpp,
// and a directory for the run, which goes with it. One test, one thread.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "harness/environments/local/local_environment.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::local {

class LocalRun {
 public:
  explicit LocalRun(int nodes = 1);

  const Result<void>& prepared() const { return prepared_; }  // or what this machine lacks
  LocalEnvironment& environment() { return *environment_; }
  ProgramPower& programs() { return *environment_->powers().programs; }
  std::filesystem::path path(const std::string& name) const { return directory_ / name; }
  std::string file(const std::string& name) const { return slurp(path(name)); }
  void end() { environment_.reset(); }

  template <class T>
  T run(Task<T> task) {
    std::optional<T> result;
    environment_->run(keep(std::move(task), result));
    return std::move(*result);
  }

 private:
  template <class T>
  static Task<> keep(Task<T> task, std::optional<T>& result) {
    T value = co_await std::move(task);
    result = std::move(value);
  }

  const ScratchDirectory directory_;
  std::optional<LocalEnvironment> environment_;
  Result<void> prepared_;
};

// A script of the shell that begins with this holds the file, and so does all that it starts.
std::string holding(const std::filesystem::path& file);
// Returns whether nobody holds it any more, within half a minute.
bool is_let_go(const std::filesystem::path& file);

// Called as `PROGRAM hold FILE`, this program runs an environment in which a program and a
// daemon of its hold the file, until it is killed.
inline constexpr const char* kHold = "hold";
[[noreturn]] void hold(const std::string& file);

// Runs the tests that the GoogleTest filter names as a user without rights; returns the exit
// status.
int run_as_anybody(const std::string& filter);

}  // namespace faultline::local

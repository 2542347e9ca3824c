// The program under test, as a process of its own, in a scratch directory that goes away with it.
// One test, one thread.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "tests/scratch_directory.hpp"

namespace faultline {

// The options by which a command also writes its results for CI systems.
inline const std::string kResultFiles = " --junit out.xml --summary out.md";

// Defines `await_work PID TICKS` for a script. It waits until the process has ended or has used
// that many hundredths of a second of processor time, which other programs cannot take from it.
inline const std::string kAwaitWork = R"sh(await_work() {
  while awk -v most="$2" '{ exit $3 == "Z" || $14 + $15 >= most }' "/proc/$1/stat" 2>/dev/null; do
    sleep 0.02
  done
}
)sh";

struct Ended {
  int code = -1;
  std::string out;
  std::string err;
};

class Program {
 public:
  Program();  // makes the directory; runs are kept in results/ there
  ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  // Runs it to its end with these arguments, separated by blanks.
  Ended run(const std::string& arguments) const;
  // Runs a script of the shell, in which "$P" is the program.
  Ended shell(const std::string& script) const;
  // Starts it, waits until `ready`, and kills it with -9. Throws if that takes over a minute.
  void run_and_kill(const std::string& arguments, const std::function<bool()>& ready) const;

  // Returns what `doctor` says about this machine. `./faultline selftest` asks once for all tests.
  std::string diagnosis() const;
  // Returns whether `doctor` finds that this machine has an environment, such as "virtual".
  bool has_environment(const std::string& name) const {
    return diagnosis().find("  " + name + ": yes") != std::string::npos;
  }

  std::filesystem::path path(const std::string& name) const { return directory_ / name; }
  std::filesystem::path latest(const std::string& file) const {
    return directory_ / "results" / "latest" / file;
  }
  void write(const std::string& name, const std::string& text) const;

 private:
  std::filesystem::path directory_;
};

std::vector<std::string> lines_of(const std::string& text);

// Returns the rest of the line that begins with `label`, such as "repeat   ./faultline test ...".
std::string line_after(const std::string& text, const std::string& label);

// The arguments of the repeat command that the program printed.
std::string repeat_arguments_in(const std::string& out);

// Returns the standard error of a program that exited with `code`. After any other exit it returns
// only the two codes, so that an assertion on the cause of a refusal checks the exit code, too.
inline std::string refusal_in(const Ended& ended, int code = 254) {
  if (ended.code == code) return ended.err;
  return "exit code " + std::to_string(ended.code) + " instead of " + std::to_string(code);
}

// Whether it says that this machine has not what --env local needs.
inline bool lacks_local(const Ended& ended) {
  return ended.code == 255 && ended.err.find("cannot be made here") != std::string::npos;
}

}  // namespace faultline

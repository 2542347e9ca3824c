// The command of `faultline run`: a project's own tests, which decide by themselves whether they
// pass. A run of it has one node and one operation. Plain values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/op.hpp"
#include "harness/core/pace.hpp"
#include "harness/core/result.hpp"

namespace faultline {

inline constexpr const char* kCommandTarget = "faultline-run";
inline constexpr const char* kCommandWorkload = "command";
inline const Symbol kRunCommand = Symbol::of("run-command");

struct TestedCommand {
  std::vector<std::string> argv;  // The first is an absolute path.
  std::string directory;
  std::string variables = {};  // This file has them. If it is missing, the command gets ours.
  std::string input = {};      // This file is its standard input, if there is one.
  std::string results = {};    // Its runs are stored there, and its listings leave them out.
  std::vector<std::string> shared = {};   // It changes the machine's real files in these folders.
  std::vector<std::string> reports = {};  // It may write JUnit XML to these files or folders.
  Pace pace = {};
  // Stored runs must replay as they were recorded. From version 1 on, the work of a command that
  // never waits takes time, and its end says whether the pace has delayed anything.
  std::int64_t version = 0;

  // A plan has the command as its settings.
  std::vector<std::string> settings() const;
  static Result<TestedCommand> of(const std::vector<std::string>& settings);
};

// The value of a completion of kRunCommand: [how, status, failed tests, text], and then
// kUndelayed if that applies.
struct CommandEnd {
  static constexpr const char* kExit = "exit";
  static constexpr const char* kDeadlock = "deadlock";
  static constexpr const char* kTimeLimit = "time-limit";
  static constexpr const char* kUndelayed = "undelayed";
  static constexpr int kStatusOfHang = 124;  // as timeout(1) has it

  std::string how = kExit;
  int status = 0;  // as a shell has it
  std::vector<std::string> failed_tests = {};
  std::string text = {};  // the stacks of a command that hangs, or else a part of its output
  bool is_undelayed = false;  // No timer, sync or message was delayed.

  Value value() const;
  static std::optional<CommandEnd> of(const Op& op);  // Returns nullopt for any other op.
};

// An environment can run such a command if its ProcessPower is a CommandPower, too.
class CommandPower {
 public:
  virtual ~CommandPower() = default;
  virtual void set_pace(const Pace& pace) = 0;
  // Runs the command as the program of the first node, whose log gets its output. The result has no
  // failed tests yet. Throws EnvironmentLost if the command cannot be started.
  virtual Task<CommandEnd> run_command(const TestedCommand& command, Duration time_limit) = 0;
};

}  // namespace faultline

// UsersCommand: a command as this process would run it, with our folder, variables and input.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/core/tested_command.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "harness/search/engine/trial.hpp"

namespace faultline::cli {

class UsersCommand {
 public:
  // `given` has the arguments and folders as the user typed them. Throws UsageError if it cannot be
  // run.
  explicit UsersCommand(TestedCommand given);
  ~UsersCommand();
  UsersCommand(const UsersCommand&) = delete;
  UsersCommand& operator=(const UsersCommand&) = delete;

  const TestedCommand& command() const { return command_; }
  // Copies a run to the results, and keeps what a replay needs. The outcome then names the copy.
  void keep(FinishedTrial& run) const;

 private:
  void copy_temporary_program();

  TestedCommand command_;
  std::filesystem::path copy_;  // the folder with a copy of the program
  FileDescriptor copy_lock_;
};

}  // namespace faultline::cli

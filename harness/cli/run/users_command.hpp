// UsersCommand: a command as this process would run it, with our folder, variables and input.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/core/tested_command.hpp"
#include "harness/core/tools/file_descriptor.hpp"

namespace faultline::cli {

class UsersCommand {
 public:
  // `given` has the arguments, shared folders and reports as the user typed them. Its runs are
  // stored below `results`. Throws UsageError if it cannot be run.
  UsersCommand(TestedCommand given, const std::filesystem::path& results);
  // Unless keep() was called, it removes what was made for the runs.
  ~UsersCommand();
  UsersCommand(const UsersCommand&) = delete;
  UsersCommand& operator=(const UsersCommand&) = delete;

  const TestedCommand& command() const { return command_; }
  void keep();  // A run was stored, and must stay repeatable.

 private:
  void copy_temporary_program();
  void hide_results();

  TestedCommand command_;
  const std::filesystem::path results_;
  const std::filesystem::path runs_;
  std::vector<std::filesystem::path> former_latest_;  // where the links named `latest` led
  bool had_results_ = false;
  std::filesystem::path copy_;  // the folder with a copy of the program
  FileDescriptor copy_lock_;
  bool is_kept_ = false;
};

}  // namespace faultline::cli

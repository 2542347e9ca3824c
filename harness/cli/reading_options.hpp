// ReadingOptions: the options of `check` and `convert` that override what is guessed about a file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/command.hpp"
#include "harness/store/schema.hpp"

namespace faultline::cli {

class ReadingOptions {
 public:
  // It must stay where it is while the command lives.
  void add_to(Command& command);

  // Returns what the user stated. Throws UsageError if an option has a value that it does not take.
  Schema given() const;

 private:
  std::vector<std::string> fields_;
  std::vector<std::string> functions_;
  std::vector<std::string> types_;
  std::optional<std::string> keys_;
  std::optional<std::string> columns_;
  std::optional<std::string> time_unit_;
  std::optional<std::string> nil_reads_;
  std::optional<std::string> written_value_;
  std::optional<std::string> returned_;
  std::optional<std::string> unclear_ends_;
  std::optional<std::string> operations_;
};

}  // namespace faultline::cli

// PlanFlags: adds the options of a plan (harness/plan/options.hpp) to a command, and makes a
// request of what was typed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/command.hpp"
#include "harness/plan/request.hpp"

namespace faultline::cli {

class PlanFlags {
 public:
  // The command keeps pointers into this object, which may be copied once they are read.
  void add_to(Command& command);
  // Throws UsageError if a flag that is not `ignored` has a wrong value.
  Request request(OptionSet ignored = {}) const;

 private:
  struct Typed {
    bool is_on = false;
    std::optional<std::string> text;
    std::vector<std::string> texts;
  };
  std::vector<Typed> typed_;  // by spelling
};

// These take the words of `faultline test ...`, as repeat_arguments() makes them. They throw
// UsageError.
Request request_of(const std::string& arguments);
TestPlan plan_of(const std::string& arguments);

// Adds --images, which says where this machine has the images of runs in virtual time.
void add_images_option(Command& command, const char* group = nullptr);

}  // namespace faultline::cli

// SweptPrograms: remembers the programs, files and images that a sweep has tested. The cases that
// other ones have passed say nothing about these. One thread.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/plan.hpp"

namespace faultline::sweep {

class SweptPrograms {
 public:
  // It keeps its list in `folder`. Throws UsageError if something in an earlier list has changed.
  SweptPrograms(const std::vector<TestPlan>& plans, std::filesystem::path folder);

  // Adds the files that a run has used, which are the text of its kMachineFiles. The folder must
  // exist. Throws SystemError.
  void add(std::string_view machine_files) const;

 private:
  const std::filesystem::path folder_;
  // This has the images and the bound files of a Compose file, in the form of kMachineFiles. A run
  // does not list those, since it works on copies.
  std::string services_;
};

}  // namespace faultline::sweep

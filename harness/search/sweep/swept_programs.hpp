// SweptPrograms: remembers the programs, files and images that a sweep or a shard has tested. The
// runs that other ones have passed say nothing about these. One thread.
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
  SweptPrograms(std::vector<TestPlan> plans, std::filesystem::path folder);

  // Adds the files that a run has used, which are the text of its kMachineFiles. Throws
  // SystemError.
  void add(std::string_view machine_files) const;

  // These copy the list to a folder, and add the list that another shard has left there. The second
  // one throws UsageError if something in that list is different on this machine.
  void export_list(const std::filesystem::path& to) const;
  void import_list(const std::filesystem::path& from) const;

 private:
  std::string first_change_since(const std::filesystem::path& folder) const;

  const std::vector<TestPlan> plans_;
  const std::filesystem::path folder_;
  // This has the images and the bound files of a Compose file, in the form of kMachineFiles. A run
  // does not list those, since it works on copies. In real time, it has the target's version.
  std::string services_;
};

}  // namespace faultline::sweep

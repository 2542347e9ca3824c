// Corpus: the runs that a guided campaign has learned from, in a folder: one file for each that was
// the first to reach something, as JSON:
//
//   {"faultline":"guided-run","version":1,"options":"test --nodes 3",
//    "test":"test --seed 7 --nodes 3 --branches 12.345678:17:99",
//    "reached":[["00c0ffee00c0ffee",12345678000,17],...]}      what, when, after how many faults
//
// A step of guidance has its score as a fourth item. A file is named by its content and is there
// whole or not at all, so several campaigns may use a folder at the same time, and folders are
// merged by copying files. One thread.
#pragma once

#include <cstddef>
#include <filesystem>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/search/sources/guide.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

class Corpus {
 public:
  static constexpr std::size_t kMostFiles = 10'000;  // that are read, and to which it adds
  static constexpr std::size_t kLargestFile = 10'000'000;

  struct Entry {
    std::string options;  // of its cell: only there it is of use
    Pioneer run;
  };

  // Returns the plan that these arguments of `faultline` run. Throws UsageError.
  using PlanOf = TestPlan (*)(const std::string& arguments);

  // The folder is made when there is something to keep. Throws UsageError if it is none.
  Corpus(std::filesystem::path folder, PlanOf plan_of);

  // Those that came since the last call, by whomever; what cannot be read is left out.
  std::vector<Entry> take_new();
  // Throws SystemError if it cannot be written.
  void add(const Entry& entry);

  std::size_t size() const { return seen_.size(); }
  const std::filesystem::path& folder() const { return folder_; }
  // Returns which files were left out since the last call, and why.
  std::vector<std::string> take_complaints() { return std::exchange(complaints_, {}); }

 private:
  std::filesystem::path folder_;
  PlanOf plan_of_;
  std::set<std::string> seen_;  // names of files
  std::vector<std::string> complaints_;
};

}  // namespace faultline

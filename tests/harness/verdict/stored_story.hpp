// A fixture for the checks of a run: three real programs, a history, and a folder for their logs.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "harness/verdict/excuses.hpp"
#include "tests/harness/verdict/story.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline {

class StoredStory : public testing::Test {
 protected:
  StoredStory() {
    plan_.environment = "local";
    plan_.nodes = 3;
    plan_.nemeses = {"none"};
  }

  // It is valid until the next call.
  const CheckedRun& run() {
    history_ = story_.in_order();
    run_.emplace(CheckedRun{plan_, history_, folder_.path(), has_schedule_, rules_, workload_});
    return *run_;
  }
  void log(const std::string& node, const std::string& text) const {
    spill(folder_ / (node + ".log"), text);
  }

  // Returns "invalid: REASON", or "nothing" for a check that has nothing to say.
  static std::string said(const std::optional<Report>& report) {
    return report ? fmt::format("{}: {}", to_string(report->verdict), report->reason) : "nothing";
  }

  const ScratchDirectory folder_;
  TestPlan plan_;
  TargetRules rules_;
  bool has_schedule_ = false;
  const Checker* workload_ = nullptr;
  Story story_;
  std::vector<std::string> notes_;

 private:
  History history_;
  std::optional<CheckedRun> run_;
};

}  // namespace faultline

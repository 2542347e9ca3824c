// The files in which a failed run keeps what became known of it later: how often its test fails,
// and which short test was made of it. A run is whole without them, so a file that cannot be
// written or read counts as missing.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/plan/failure_rate.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

// `shrink` writes this into the directory of its last run.
inline constexpr const char* kRegressionFile = "regression.jsonl";

void store_failure_rate(const RunDirectory& run, FailureRate rate);
FailureRate stored_failure_rate(const RunDirectory& run);  // It is 0 of 0 if it is not known.

struct ShortTest {
  std::filesystem::path run;   // the smallest run, which has kRegressionFile and the short story
  std::filesystem::path file;  // the test for users
  std::string finding;         // the finding that was shrunk, as finding_name() has it
  std::string cause;           // see cause_of(); empty if it is not known
  std::string steps;           // the steps as YAML; empty unless the test is a scenario
  FailureRate rate;
  std::vector<std::string> findings = {};  // all of that run; empty unless `cause` is known
  bool is_stand_in = false;  // It was not made of this run, so its bug may be another one.
};

void store_short_test(const RunDirectory& run, const ShortTest& test);
std::optional<ShortTest> stored_short_test(const std::filesystem::path& run);

}  // namespace faultline

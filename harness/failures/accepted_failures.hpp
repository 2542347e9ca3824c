// --known-failures: failures that do not fail a build (harness/failures/known_failures.hpp). This
// tells them from new ones, and says which line accepts a new one, and which lines are no longer
// needed. For the main thread.
#pragma once

#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "harness/failures/known_failures.hpp"
#include "harness/failures/run_failures.hpp"

namespace faultline {

class AcceptedFailures {
 public:
  // Reads the file, if there is one. Throws UsageError.
  explicit AcceptedFailures(std::optional<std::string> file);

  const KnownFailures& known() const { return known_; }

  // Notes what a run showed. Returns whether it failed in known ways only, so that it passes.
  bool accept(const std::string& subject, Verdict verdict, const RunFailures& failures);

  // All of these print nothing unless there is a file, and go to standard error beside JSON.
  // Says which failures of an invalid run are known, and which are new.
  void print_run(const RunFailures& failures, std::FILE* out) const;
  void print_new(const std::vector<std::string>& lines, std::FILE* out) const;
  // After the last run: known failures that did not occur.
  void print_absent(std::FILE* out) const;

 private:
  std::optional<std::string> file_;
  KnownFailures known_;
  SeenFailures seen_;
};

}  // namespace faultline

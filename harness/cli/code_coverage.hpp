// --coverage and --changed-since: measure which lines the runs of a command reach, and show that.
// For the main thread.
#pragma once

#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/command.hpp"
#include "harness/cli/result_files.hpp"
#include "harness/coverage/coverage_report.hpp"
#include "harness/coverage/shared_probes.hpp"

namespace faultline::cli {

struct CoverageOptions {
  std::optional<std::string> file;
  std::optional<std::string> changed_since;
  std::vector<std::string> paths;

  void add_to(Command& command);
  // Adds the options for coverage that has been measured already.
  void add_reports_to(Command& command);
  bool is_wanted() const { return file || changed_since; }
};

// Throws UsageError if runs are being measured, and that one cannot be.
void require_measurable(const TestPlan& plan);

class CodeCoverage {
 public:
  // If the options ask for coverage, all runs are measured while this exists. It empties the file,
  // so that a search that is killed leaves no earlier result there. Throws UsageError.
  explicit CodeCoverage(const CoverageOptions& options);

  bool is_wanted() const { return probes_.has_value(); }
  coverage::SourceCoverage collect() const;
  // Writes the file for lcov, and adds to the summary, which must have been written. Throws
  // SystemError.
  coverage::CoverageReport publish(coverage::SourceCoverage measured,
                                   const ResultFiles& files) const;
  // Publishes what has been collected, and prints a few lines. It does nothing unless is_wanted().
  void conclude(const ResultFiles& files, std::FILE* out) const;
  void print_place(std::FILE* out) const;

 private:
  const CoverageOptions options_;
  const std::filesystem::path checkout_ = coverage::current_checkout();
  coverage::ChangedLines changed_;
  std::optional<coverage::SharedProbes> probes_;
};

// Prints a line for each text. Only the first one has the heading.
void print_under(const char* heading, const std::vector<std::string>& texts,
                 std::FILE* out = stdout);
void print_change(const coverage::CoverageReport& report, std::FILE* out = stdout);

}  // namespace faultline::cli

#include "harness/cli/code_coverage.hpp"

#include <fmt/format.h>

#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/coverage/coverage_words.hpp"
#include "harness/coverage/lcov.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/report/summary.hpp"
#include "harness/store/atomic_file.hpp"

namespace faultline::cli {
namespace {

std::string markdown_of_coverage(const coverage::CoverageReport& report) {
  std::string text = "\n### Code that was tested\n\n";
  std::vector<std::string> lines = words_of(report.measured);
  if (report.change)
    std::ranges::copy(words_of(*report.change, kMostSummaryRows), std::back_inserter(lines));
  for (const std::string& line : lines) {
    if (text.size() < kMostSummaryTable / 2) text += "* " + markdown_text(line) + "\n";
  }
  return text;
}

}  // namespace

void CoverageOptions::add_reports_to(Command& command) {
  command
      .add_value("--coverage", file, "FILE",
                 "write which lines of the programs ran, as lcov (virtual only)")
      .group = kOutputOptions;
  command
      .add_value("--changed-since", changed_since, "REF",
                 "list the lines that have changed since this commit or branch of git, and that no "
                 "run has reached (virtual only)")
      .group = kOutputOptions;
}

void CoverageOptions::add_to(Command& command) {
  add_reports_to(command);
  command
      .add_value("--coverage-paths", paths, "PARTS",
                 "measure only source files whose paths have one of these parts, and none of those "
                 "after a ! (default: 'coverage' of target.json, or else all)")
      .group = kOutputOptions;
}

void require_measurable(const TestPlan& plan) {
  if (coverage::SharedProbes::current() == nullptr || traits_of(plan.environment).emulates_kernel)
    return;
  throw UsageError(
      fmt::format("--coverage and --changed-since work only in --env virtual, not in {}",
                  printable(plan.environment)));
}

CodeCoverage::CodeCoverage(const CoverageOptions& options) : options_(options) {
  if (!options.is_wanted()) {
    if (!options.paths.empty()) throw UsageError("--coverage-paths: it needs --coverage");
    return;
  }
  coverage::PathFilter paths;
  for (const std::string& parts : options.paths)
    std::ranges::move(parse_names("--coverage-paths", parts), std::back_inserter(paths.parts));
  if (options.changed_since) {
    auto changed = coverage::lines_changed_since(*options.changed_since, checkout_);
    if (!changed) {
      throw UsageError(fmt::format("--changed-since {}: git does not know it here ({})",
                                   printable(*options.changed_since), changed.error().message));
    }
    changed_ = std::move(*changed);
  }
  if (options.file) {
    if (options.file->empty()) refuse("--coverage", "", "a file to write");
    if (const Result<void> written = replace_file(*options.file, ""); !written)
      throw UsageError("--coverage " + written.error().message);
  }
  probes_.emplace(std::move(paths));
}

coverage::SourceCoverage CodeCoverage::collect() const {
  return probes_ ? probes_->collect() : coverage::SourceCoverage();
}

coverage::CoverageReport CodeCoverage::publish(coverage::SourceCoverage measured,
                                               const ResultFiles& files) const {
  coverage::CoverageReport report{std::move(measured)};
  if (!is_wanted() && report.measured.empty()) return report;
  report.sources = find_sources(report.measured, checkout_);
  if (const auto& ref = options_.changed_since)
    report.change = tested_change(*ref, changed_, report.measured, report.sources, checkout_);
  if (options_.file)
    require(replace_file(*options_.file, lcov_of(report.measured, report.sources)));
  files.add_to_summary(markdown_of_coverage(report));
  return report;
}

void CodeCoverage::conclude(const ResultFiles& files, std::FILE* out) const {
  if (!is_wanted()) return;
  const coverage::CoverageReport report = publish(collect(), files);
  print_under("code", words_of(report.measured), out);
  print_change(report, out);
  print_place(out);
}

void CodeCoverage::print_place(std::FILE* out) const {
  if (options_.file) print_under("coverage", {*options_.file}, out);
}

void print_under(const char* heading, const std::vector<std::string>& texts, std::FILE* out) {
  for (const std::string& text : texts)
    fmt::print(out, "  {:<8} {}\n", std::exchange(heading, ""), text);
}

void print_change(const coverage::CoverageReport& report, std::FILE* out) {
  constexpr std::size_t kMaxFiles = 20;
  if (report.change) print_under("change", words_of(*report.change, kMaxFiles), out);
}

}  // namespace faultline::cli

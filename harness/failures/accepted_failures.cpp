#include "harness/failures/accepted_failures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/store/source.hpp"

namespace faultline {

AcceptedFailures::AcceptedFailures(std::optional<std::string> file) : file_(std::move(file)) {
  if (!file_) return;
  const auto source = Source::open(*file_);
  if (!source) throw UsageError("--known-failures " + source.error().message);
  auto known = KnownFailures::parse(source->text());
  if (!known) {
    throw UsageError(
        fmt::format("--known-failures {}: {}", printable(*file_), known.error().message));
  }
  known_ = std::move(*known);
}

bool AcceptedFailures::accept(const std::string& subject, Verdict verdict,
                              const RunFailures& failures) {
  seen_.add(subject, verdict, failures);
  return verdict == Verdict::invalid && known_.excuse(failures);
}

void AcceptedFailures::print_run(const RunFailures& failures, std::FILE* out) const {
  if (!file_ || failures.all.empty()) return;
  const std::vector<std::string> fresh = known_.unknown_among(failures).lines();
  for (const std::string& line : failures.lines()) {
    if (std::ranges::count(fresh, line) == 0) fmt::print(out, "known failure: {}\n", line);
  }
  if (!fresh.empty()) {
    print_new(fresh, out);
  } else if (!failures.undecided.empty()) {
    fmt::print(out, "this run still fails, because another check could not decide: {}\n",
               failures.undecided);
  }
}

void AcceptedFailures::print_new(const std::vector<std::string>& lines, std::FILE* out) const {
  if (!file_ || lines.empty()) return;
  fmt::print(out, "to accept {} for now, add to {}:\n",
             lines.size() == 1 ? "this failure" : "these failures", printable(*file_));
  for (const std::string& line : lines) fmt::print(out, "{}\n", line);
}

void AcceptedFailures::print_absent(std::FILE* out) const {
  for (const KnownFailures::Absent& absent : known_.absent(seen_)) {
    fmt::print(
        out,
        "known failure that did not occur in {} that might have shown it; remove it if it is "
        "fixed:\n{}:{}: {}\n",
        counted(absent.runs, "run"), printable(*file_), absent.number, absent.line);
  }
}

}  // namespace faultline

// RunFailure: a finding of a run, as --known-failures and campaigns keep it. Plain values and pure
// functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultline {

// The failures of campaigns that older versions stored have nothing but `former_line`.
struct RunFailure {
  std::string check;
  std::string kind;      // see Finding
  std::string identity;  // the same
  std::string reason;
  std::string line;         // that accepts it in a file of known failures
  std::string former_line;  // that accepted it in older versions (former_failures.hpp)
  std::string variant = {};                  // See checkers/variants.hpp.
  std::vector<std::string> known_bugs = {};  // It may be one of these. Only campaigns set them.

  const std::string& best_line() const { return line.empty() ? former_line : line; }
  friend bool operator==(const RunFailure&, const RunFailure&) = default;
};

struct RunFailures {
  std::vector<RunFailure> all;  // there are none unless the run is invalid
  // Why another check of an invalid run could not decide; it may have missed a violation. It is
  // empty if all of them decided.
  std::string undecided = {};
  // The check and the kind of the doubt that made an unknown run so: "service: busy-machine".
  std::string doubt = {};

  std::vector<std::string> lines() const;         // the best ones, none twice
  std::vector<std::string> former_lines() const;  // none twice
};

// Returns how a file of known failures names what is tested: "raft register". A target that is a
// folder has the name of that folder.
std::string subject_of(const std::string& target, const std::string& workload);

// Returns "SUBJECT CHECK: WHAT".
std::string failure_line(const std::string& subject, const std::string& check,
                         std::string_view what);
// Returns "SUBJECT CHECK: KIND", or "SUBJECT CHECK: KIND: IDENTITY".
std::string failure_line(const std::string& subject, const std::string& check,
                         const std::string& kind, const std::string& identity);

}  // namespace faultline

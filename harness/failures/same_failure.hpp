// SameFailure: decides whether a run has the failure that another run had. It goes by the check,
// kind, identity and variant of a finding, and never by its words. A plain value.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/core/checker.hpp"

namespace faultline {

struct FailureName {
  std::string check;
  std::string kind;
  std::string identity = {};
  std::string variant = {};  // see checkers/variants.hpp

  // Returns the name of the finding at that position of a check's report.
  static FailureName of(const Report& part, std::size_t finding);
  friend auto operator<=>(const FailureName&, const FailureName&) = default;
};

// A finding of a run, with the report of its check. Both belong to the report of the run.
struct FoundFailure {
  const Report* part = nullptr;  // null: there is none
  std::size_t position = 0;

  explicit operator bool() const { return part != nullptr; }
  const Finding& finding() const { return part->findings[position]; }
  FailureName name() const { return FailureName::of(*part, position); }
};

struct SameFailure {
  FailureName name;
  std::vector<FailureName> known = {};  // all findings of the run that had it

  // Returns the failure that gives an invalid run its reason.
  static SameFailure of(const Report& run);

  // Returns the finding of that name. It does not count after a crash or a broken assertion that is
  // not known, since that may be its cause.
  FoundFailure find_in(const Report& run) const;
  bool is_in(const Report& run) const { return static_cast<bool>(find_in(run)); }
  // Returns the first finding of each check that is not known.
  std::vector<FoundFailure> others_in(const Report& run) const;
};

}  // namespace faultline

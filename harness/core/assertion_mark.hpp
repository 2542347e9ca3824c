// AssertionMark: what a program under test asserted about itself, as the controller marks it in the
// history when the run is over.
#pragma once

#include <optional>
#include <string>

#include "harness/core/op.hpp"

namespace faultline {

inline const Symbol kAsserted = Symbol::of("asserted");

// The value of kAsserted. In a history it is ["n2", "{\"antithesis_assert\": ...}"], and
// the time follows if it is known.
struct AssertionMark {
  std::string host;  // the node, or "clients"
  std::string line;  // JSON, as the program wrote it; may be empty
  // Why the host may have asserted more; this is the error of the mark. If there is one, the line
  // only names an assertion whose outcome is not known.
  std::string missing;
  Time time = kNever;  // when the line was written; not known for remote nodes

  Value value() const;
  // Returns nullopt if the operation is no such mark, or only its beginning.
  static std::optional<AssertionMark> of(const Op& op);
};

}  // namespace faultline

// Properties: what programs under test assert about themselves, read from the marks in a history.
// The lines are those of Antithesis's SDKs; a program may also write such a line by itself.
#pragma once

#include <map>
#include <string>

#include "harness/core/op.hpp"
#include "harness/run/assertion_line.hpp"

namespace faultline {

struct Property {
  using Kind = AssertionKind;
  Kind kind = Kind::always;
  std::string message;      // its name
  std::string place;        // "shop.py:12"; empty if the program does not say
  bool is_reached = false;  // if it is `sometimes`: with a condition that was true
  bool is_broken = false;
  std::string host;       // where it was broken first, or else reached first
  Time time = kNever;     // when that was, if it is known
  std::size_t event = 0;  // the position of its mark among the operations that were seen
  std::string reason;     // a sentence about it; may be empty
  std::string details;    // what the program said about that, as JSON; may be empty

  // Whether a test should lead the program there.
  bool is_goal() const;
  // "sometimes \"a leader was deposed\""
  std::string text() const;
};

// Collects the properties of a run. A property has one name, wherever it is asserted.
class Properties {
 public:
  void see(const Op& op);  // any operation of the history
  const std::map<std::string, Property>& all() const { return all_; }

 private:
  std::map<std::string, Property> all_;  // by message
  std::size_t seen_ = 0;
};

}  // namespace faultline

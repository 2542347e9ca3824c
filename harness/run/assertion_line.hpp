// The lines of JSON that the SDKs of Antithesis write, as values: assertions, and the guidance that
// says how close a program has come to the limit of one. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultline {

enum class AssertionKind { always, always_or_unreachable, sometimes, reachable, unreachable };

struct AssertionLine {
  AssertionKind kind = AssertionKind::always;
  std::string message;  // its name
  std::string place;    // "shop.py:12"; empty if the program does not say
  bool is_hit = true;   // false: the SDK only lists it, as the program starts
  bool holds = true;
  std::string reason;   // a sentence, which no SDK writes; may be empty
  std::string details;  // JSON; may be empty

  bool breaks() const;
  bool reaches() const;  // a `sometimes` is reached only with a condition that is true
};

struct GuidanceLine {
  std::string message;  // of its assertion
  // A greater score is closer to breaking an `always`, or to reaching a `sometimes`. Of "the queue
  // is shorter than 100" it is the length less 100.
  double score = 0;
};

// Both return nullopt if the line is something else.
std::optional<AssertionLine> parse_assertion(std::string_view line);
std::optional<GuidanceLine> parse_guidance(std::string_view line);

// Returns the line with its details as a text if they keep it from being JSON, and otherwise as it
// is. SDKs pass on bytes that are not UTF-8, half of a surrogate pair, or a number of 400 digits.
std::string with_readable_details(std::string_view line);

// Returns why a line that is meant as an assertion has no outcome, or an empty text. A line that a
// kill has cut off is no mistake of the program.
std::string mistake_in_assertion(std::string_view line);

// Returns a line that only names an assertion; see AssertionMark::missing.
std::string assertion_without_outcome(std::string_view message);

}  // namespace faultline

// Older versions knew a failure only by the words of its reason, and users' files of known failures
// and stored campaigns still have such lines:
//
//   raft register linearizable: key #: a read returned #; a later read still returned #
//
// This file keeps them working. If the reason of a finding is ever worded differently, add the old
// wording to former_line(). Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultline {

// Returns the line that older versions had for a finding of that kind, with today's reason.
std::string former_line(const std::string& subject, const std::string& check, std::string_view kind,
                        std::string_view reason);

// Returns the one of these lines that is of a check with that reason; empty if there is none.
std::string line_of_reason(const std::vector<std::string>& lines, std::string_view reason);

}  // namespace faultline

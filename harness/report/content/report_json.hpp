// Reports of checkers as JSON, for results.json and --json.
#pragma once

#include "harness/core/checker.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {

// {"checker", "verdict", "reason", facts..., "text", "parts"}; what is empty is left out.
Json to_json(const Report& report);

// These list the findings and doubts of a report and its parts, each with its check. The one that
// gives the report's reason is first, and a report that is not invalid has no findings. With a
// `subject` (harness/failures/failure.hpp) each finding has its line for --known-failures.
Json findings_json(const Report& report, const std::string& subject = "");
Json doubts_json(const Report& report);

// On one line, for standard output.
std::string dump_line(const Json& json);

}  // namespace faultline

// Takes Python's tracebacks apart. One may be a chain of exceptions, each of which led to the next,
// or a group of such chains, as a TaskGroup raises it. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultline {

// Returns the line without the margin that it has in a group: "  | KeyError: 7".
std::string_view without_margin(std::string_view line);

// Returns the words by which Python says that nobody caught the exception of a task, a callback or
// a child process, or an empty text if the line has none. A logger may have put a prefix before
// them.
std::string_view announcement_in(std::string_view line);

// Returns whether the line may stand between such words and their traceback: "future: <Task ...>".
bool is_context_of_announcement(std::string_view line);

bool begins_traceback(std::string_view line);

// Returns whether the line is a part of the traceback that begins with `report`.
bool continues_traceback(const std::vector<std::string>& report, std::string_view line);

// Returns the tracebacks of a group and of all its members, without their margins. Returns none if
// the report has no group.
std::vector<std::vector<std::string>> members_of_group(const std::vector<std::string>& report);

// Returns the line of the last exception of a chain, and then those of the exceptions that it
// wraps. An exception that the program expected and handled is left out, with all before it.
std::vector<std::string> unhandled_exceptions(const std::vector<std::string>& traceback);

}  // namespace faultline

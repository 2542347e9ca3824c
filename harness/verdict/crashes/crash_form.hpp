// CrashForm: how the run-time environments of Go, Rust, C, C++, Java, Erlang, Python and Node.js
// print that a program has failed: a panic, a failed assertion, a data race, an exception that
// nobody caught. What a program logs about an exception that it handled has none of these forms.
// Pure functions; any thread.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

// Which of the lines after the first belong to the report.
enum class CrashExtent {
  indented,   // those that are indented: "    #0 0x55 in apply log.c:7"
  paragraph,  // up to an empty line
  traceback,  // Python's: up to the exception, the first line after "Traceback" without indentation
  frames,     // all of the first few
  term,       // Erlang's: until all braces are closed
};

enum class CrashKind {
  failure,    // of the program, whatever happened to it
  exception,  // that nobody caught: a failure, unless it speaks of connections
  logged,     // it ended a task: a failure only if it is a programming error or a failed assertion
  giving_up,  // as systems do by design that cannot reach the others
};

struct CrashForm {
  CrashExtent extent = CrashExtent::indented;
  CrashKind kind = CrashKind::failure;
  bool is_memory_error = false;  // a wrong access, a data race or undefined behaviour
};

// Returns the form of the report that begins with `line`, or null.
const CrashForm* crash_form(std::string_view line);

// Returns whether the line begins the report of a sanitizer, or of Go's race detector.
bool begins_sanitizer_report(std::string_view line);

// Returns whether the line is a part of the report, which has at least its first line.
bool continues_report(CrashExtent extent, const std::vector<std::string>& report,
                      std::string_view line);

// Whether `line` is the last one of what Node.js prints of an uncaught exception: "Node.js
// v20.1.0". What belongs to it stands before it.
bool ends_node_js_exception(std::string_view line);

// Returns the sentence that says most in a report: "panic: index out of range [5] with length 3".
std::string headline_of(const std::vector<std::string>& report);

// Returns the name of the innermost function of a report's stack trace that is the program's own
// (library_frames.hpp), and no recovery from a panic: "main.apply". Returns an empty text if there
// is none.
std::string top_frame_of(const std::vector<std::string>& report);
// Returns the position of that frame in the report, or 0 if there is none.
std::size_t line_of_top_frame(const std::vector<std::string>& report);
// Returns the file and the line of that frame, "log.go:7", or an empty text if it names none.
// If a function of Python's or Node.js's library has failed, it follows: "a.py:3 via raw_decode".
std::string place_of(const std::vector<std::string>& report);

// Returns whether the text has one of the lower-case phrases, in any case.
bool mentions(std::string_view text, std::initializer_list<std::string_view> phrases);

// Whether the text speaks of a connection that failed: "ConnectionRefusedError", "ECONNRESET".
bool speaks_of_connections(std::string_view text);

// Returns whether the line is indented, as the frames of a stack trace are.
bool is_indented(std::string_view line);

}  // namespace faultline

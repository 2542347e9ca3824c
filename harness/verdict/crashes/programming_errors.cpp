#include "harness/verdict/crashes/programming_errors.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "harness/core/tools/trimmed.hpp"
#include "harness/verdict/crashes/crash_form.hpp"
#include "harness/verdict/crashes/tracebacks.hpp"

namespace faultline {
namespace {

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> beginnings) {
  return std::ranges::any_of(beginnings, [text](auto each) { return text.starts_with(each); });
}

// Returns an empty text if the mark is not there.
std::string_view text_after(std::string_view text, std::string_view mark) {
  const std::size_t at = text.find(mark);
  return at == std::string_view::npos ? "" : text.substr(at + mark.size());
}

// Go lists the panics that followed a recovery in indented lines.
bool is_error_of_go(std::string_view line) {
  const bool is_panic = starts_with_any(trimmed(line), {"panic: ", "fatal error: "});
  return starts_with_any(
      text_after(is_panic ? line : text_after(line, "http: panic serving "), ": "),
      {"runtime error: ", "assignment to entry in nil map",
       "interface conversion: ", "close of nil channel", "close of closed channel",
       "send on closed channel", "concurrent map ", "all goroutines are asleep", "stack overflow",
       "unexpected signal", "reflect: call of ", "sync: negative WaitGroup", "sync: WaitGroup ",
       "sync: unlock of ", "sync: Unlock of ", "sync: RUnlock of "});
}

// Rust writes "panicked at a.rs:2:5: MESSAGE", and before 1.73 "panicked at 'MESSAGE', a.rs:2:5".
// The unwrap() of a Result is not listed, since that is the usual way to give up.
bool is_error_of_rust(std::string_view headline) {
  const std::string_view rest = text_after(headline, " panicked at ");
  const std::string_view message = rest.starts_with('\'') ? rest.substr(1) : text_after(rest, ": ");
  if (message.starts_with("attempt to ") && message.find(" with overflow") != std::string::npos) {
    return true;
  }
  return starts_with_any(message, {"index out of bounds: ",
                                   "range start index ",
                                   "range end index ",
                                   "slice index starts at ",
                                   "byte index ",
                                   "start byte index ",
                                   "end byte index ",
                                   "removal index (is",
                                   "insertion index (is",
                                   "`at` split index",
                                   "mid > len",
                                   "copy_from_slice: ",
                                   "Out of bounds access",
                                   "no entry found for key",
                                   "null pointer dereference",
                                   "called `Option::unwrap()` on a `None`",
                                   "attempt to divide by zero",
                                   "attempt to calculate the remainder",
                                   "capacity overflow",
                                   "already borrowed",
                                   "already mutably borrowed",
                                   "RefCell already "});
}

bool is_error_of_cpp(std::string_view headline) {
  // With _GLIBCXX_ASSERTIONS, libstdc++ checks the indices of its containers.
  if (!text_after(text_after(headline, "/include/c++/"), ": Assertion '").empty()) return true;
  if (starts_with_any(text_after(headline, "what():  basic_string"),
                      {": construction from null", "::_M_construct null"}))
    return true;
  return starts_with_any(headline, {"terminate called ", "libc++abi: "}) &&
         starts_with_any(text_after(headline, "std::"),
                         {"out_of_range", "length_error", "bad_optional_access", "bad_cast",
                          "bad_variant_access", "bad_any_cast", "bad_function_call"});
}

bool is_error_of_java(std::string_view type) {
  return starts_with_any(
      type, {"java.lang.NullPointerException", "java.lang.IndexOutOfBoundsException",
             "java.lang.ArrayIndexOutOfBoundsException", "java.lang.ClassCastException",
             "java.lang.StringIndexOutOfBoundsException", "java.lang.ArithmeticException",
             "java.lang.NegativeArraySizeException", "java.lang.StackOverflowError",
             "java.util.NoSuchElementException", "java.util.ConcurrentModificationException"});
}

bool is_error_of_python_or_node_js(std::string_view exception) {
  // The fetch() of Node.js reports errors of the network in this way.
  return !starts_with_any(exception, {"TypeError: fetch failed", "TypeError: terminated"}) &&
         starts_with_any(exception, {"TypeError", "AttributeError", "IndexError", "KeyError",
                                     "NameError", "UnboundLocalError", "ZeroDivisionError",
                                     "RecursionError", "ReferenceError", "RangeError"});
}

// Returns the exception of a report of Java, Python or Node.js, and then those that it wraps.
std::vector<std::string> exceptions_in(const std::vector<std::string>& report) {
  std::vector<std::string> exceptions = unhandled_exceptions(report);
  if (!exceptions.front().empty()) return exceptions;
  std::string_view first = report.front();
  if (first.starts_with("Exception in thread \"")) first = text_after(first, "\" ");
  exceptions.front() = first.starts_with("(node:") ? text_after(first, ": ") : first;
  for (const std::string& line : report) {
    if (line.starts_with("Caused by: ") || trimmed(line).starts_with("[cause]: "))
      exceptions.emplace_back(text_after(line, ": "));
  }
  return exceptions;
}

// A future or an executor wraps an exception, so its causes count, too. But a parser that turns an
// index out of range into a CorruptLogException gives up on purpose. Vaguer words, such as
// "invalid record", only explain the errors that a short record causes.
bool is_error_of_exception(const std::vector<std::string>& report) {
  bool rejects_data = false;
  for (const std::string& exception : exceptions_in(report)) {
    if (rejects_data && mentions(exception, {"indexerror", "keyerror", "rangeerror", "ofbounds"}))
      break;
    rejects_data |=
        mentions(exception, {"valueerror", "eoferror", "eofexception", "invalid", "refusing",
                             "incomplete", "unreadable", "parse", "decode"});
    if (is_error_of_java(exception) || is_error_of_python_or_node_js(exception)) return true;
    if (mentions(exception, {"corrupt", "damaged", "checksum", "truncated", "malformed"})) break;
  }
  return false;
}

// Erlang gives up by a match that fails: `ok = file:sync(Log)`. So badmatch is not listed, and a
// missing clause counts only if its value is no failure and no raw data. A badarg mostly comes from
// a table or a process that is gone.
bool is_error_of_erlang(const std::vector<std::string>& report) {
  if (!mentions(report.front(), {"error in process <", "kernel pid terminated", "in do_boot",
                                 "terminating during boot", "** reason for termination"})) {
    return false;
  }
  std::string term;
  for (const std::string& line : report) {
    // A logger may begin each line with a time and a process: "... [error] <0.7.0> {badarg,".
    const std::string_view logged = text_after(text_after(line, "] <"), "> ");
    term += trimmed(logged.empty() ? std::string_view(line) : logged);
  }
  if (mentions(term, {"{badarith,[", "{undef,[", "{{badkey,", "{{badmap,", "{{badfun,",
                      "{{badarity,", "{{badrecord,", "{function_clause,[{lists,"})) {
    return true;
  }
  if (starts_with_any(text_after(term, "{badarg,[{erlang,"),
                      {"element,", "setelement,", "hd,", "tl,", "length,", "byte_size,",
                       "tuple_size,", "atom_to_", "integer_to_", "'++'"})) {
    return true;
  }
  // The frames after the first one have no values.
  const std::string_view frames = text_after(term, "_clause,");
  const std::string_view value = frames.substr(0, frames.find("{file,"));
  return !value.empty() && !mentions(value, {"error", "exit", "timeout", "eof", "down", "closed",
                                             "noproc", "badrpc", "aborted", "<<", "{_}", "..."});
}

// Go, the JVM, Python and Rust catch these signals, and then end in another way.
bool is_caught_memory_fault(std::string_view line) {
  // PostgreSQL, Redis and MariaDB log them. Their targets make such a line a failure.
  for (const char* words : {"terminated by signal ", "crashed by signal: ", " got signal "}) {
    if (text_after(line, words).starts_with("11")) return true;
  }
  return starts_with_any(
      line, {"[signal SIGSEGV", "[signal SIGBUS", "SIGSEGV: ", "#  SIGSEGV ", "#  SIGBUS ",
             "Fatal Python error: Segmentation fault", "fatal runtime error: stack overflow"});
}

}  // namespace

bool reports_programming_error(const std::vector<std::string>& report) {
  if (report.empty()) return false;
  const std::string headline = headline_of(report);
  return is_error_of_rust(headline) || is_error_of_cpp(headline) || is_error_of_exception(report) ||
         is_error_of_erlang(report) || std::ranges::any_of(report, [](const std::string& line) {
           return is_error_of_go(line) || is_caught_memory_fault(line);
         });
}

std::vector<std::string> decisive_part_of(std::vector<std::string> report) {
  const std::vector<std::vector<std::string>> members = members_of_group(report);
  if (members.empty()) return report;
  const auto error = std::ranges::find_if(members, reports_programming_error);
  return error != members.end() ? *error : members.back();
}

}  // namespace faultline

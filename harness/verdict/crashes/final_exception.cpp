#include "harness/verdict/crashes/final_exception.hpp"

#include <utility>

#include "harness/core/tools/trimmed.hpp"
#include "harness/verdict/crashes/programming_errors.hpp"
#include "harness/verdict/crashes/tracebacks.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMaxLinesOfShutdown = 200;
constexpr std::size_t kMaxLinesBeforeShutdown = 5;

bool speaks_of_shutdown(std::string_view line) {
  return mentions(line,
                  {"unrecoverable", "exiting", "halting", "shutting down", "shutdown", "stopping"});
}

// "ERROR Uncaught exception in thread 'sync'" does, and "ERROR the request failed" does not.
bool announces_end(std::string_view line) {
  return mentions(line, {"uncaught", "unrecoverable", "fatal", "exiting", "halting", " died",
                         ", shutting down", "exception in thread"}) &&
         !mentions(line, {"non-fatal", "nonfatal", "not fatal"});
}

// A program that gives up on purpose mostly says why.
bool names_cause_of_exit(std::string_view line) {
  return speaks_of_connections(line) ||
         mentions(line, {"errno", "no space", "input/output", "i/o error", "is full", "disk full",
                         "cannot ", "giving up", "corrupt", "quorum"});
}

}  // namespace

// Returns a trace without lines unless one begins here. Most are recognized by their first frame.
FinalException::Trace FinalException::trace_from(std::string_view line,
                                                 const std::deque<std::string>& before) {
  const auto above = [&before](std::size_t count) {
    return count <= before.size() ? before[before.size() - count] : "";
  };
  if (line.ends_with("** Reason for termination =="))
    return {{std::string(line)}, CrashExtent::term, Sign::of_server};
  if (line.starts_with("Kernel pid terminated (") ||
      line.starts_with("Runtime terminating during boot (")) {
    return {{std::string(line)}, CrashExtent::term, Sign::announced, true};
  }
  if (!is_indented(line)) return {};
  const bool is_python = without_margin(line).starts_with("  File \"");
  if (!is_python && !trimmed(line).starts_with("at ")) return {};
  Trace trace{{above(1), std::string(line)}};
  if (is_python) {
    trace.lines.front() = "Traceback (most recent call last):";
    trace.extent = CrashExtent::traceback;
    if (line.ends_with(" <module>") || line.ends_with(" _run_module_as_main"))
      trace.sign = Sign::top_level;
  }
  if (announces_end(above(2))) {
    trace.began_shutdown = trace.sign == Sign::top_level || speaks_of_shutdown(above(2));
    trace.sign = Sign::announced;
  }
  return trace;
}

void FinalException::see(std::string_view line, const std::deque<std::string>& before,
                         bool is_of_crash) {
  if (is_open_ && continues_report(last_.extent, last_.lines, line)) {
    last_.lines.emplace_back(line);
  } else {
    close();
    const bool ends_trace = trimmed(line).empty() || line == "}" || ends_node_js_exception(line);
    if (!ends_trace) ++last_.lines_after;
    if (Trace next = is_of_crash ? Trace() : trace_from(line, before); !next.lines.empty()) {
      last_ = std::move(next);
      is_open_ = true;
    }
  }
  if (!error_.lines.empty()) see_after_error(line);
}

void FinalException::see_after_error(std::string_view line) {
  ++error_.lines_after;
  const bool is_of_server = error_.sign == Sign::of_server;
  if (is_of_server) {
    error_.began_shutdown |= mentions(line, {"reached_max_restart", "kernel pid terminated"});
  } else if (error_.sign == Sign::announced && error_.lines_after <= kMaxLinesBeforeShutdown) {
    error_.began_shutdown |= speaks_of_shutdown(line);
  }
  const bool was_restarted = is_of_server && mentions(line, {"started: [{pid,"});
  if (error_.lines_after > kMaxLinesOfShutdown || was_restarted || names_cause_of_exit(line))
    error_ = {};
}

void FinalException::close() {
  if (!std::exchange(is_open_, false)) return;
  while (trimmed(last_.lines.back()).empty()) last_.lines.pop_back();
  last_.lines = decisive_part_of(std::move(last_.lines));
  if (last_.sign == Sign::none) return;
  // The program has reached its top level again, so it had handled the earlier error there.
  if (error_.sign == Sign::top_level) error_ = {};
  // If a supervisor gives up now, the later server is the cause.
  if (last_.sign == Sign::of_server && !error_.began_shutdown) error_ = {};
  if (reports_programming_error(last_.lines)) error_ = last_;
}

void FinalException::see_fault() {
  close();
  last_.precedes_fault = true;
  error_ = {};
}

std::vector<std::string> FinalException::at_end(const ProgramEnd& end) {
  close();
  if (end.signal != 0 || ProgramEnd::of_shell(end.status).signal != 0) return {};
  const bool fails_at_once = error_.sign == Sign::announced && end.status != 0 &&
                             error_.lines_after <= kMaxLinesBeforeShutdown;
  if (error_.began_shutdown || fails_at_once || (error_.sign == Sign::top_level && end.status == 1))
    return error_.lines;
  if (last_.lines_after > 0 || end.status == 0) return {};
  if (reports_programming_error(last_.lines)) {
    const bool was_survived = last_.precedes_fault && last_.sign == Sign::none;
    return was_survived ? std::vector<std::string>() : last_.lines;
  }
  const bool is_uncaught = last_.extent == CrashExtent::traceback && end == ProgramEnd{1} &&
                           !is_indented(last_.lines.back());
  return is_uncaught ? last_.lines : std::vector<std::string>();
}

}  // namespace faultline

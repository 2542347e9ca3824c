// FinalException: finds the exception that has ended a program, where the run time does not mark it
// as a crash. Python's main thread prints the same traceback as a handler would, and servers in
// Java, Node.js and Erlang log an exception and then shut down in order. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/tools/exit_status.hpp"
#include "harness/verdict/crashes/crash_form.hpp"

namespace faultline {

class FinalException {
 public:
  // Takes each line of one life of the program, with the last few before it. `is_of_crash` says
  // that the line is a part of a report that crash_form() knows.
  void see(std::string_view line, const std::deque<std::string>& before, bool is_of_crash);
  // A fault has begun or ended, so the program has lived on after what it printed so far.
  void see_fault();
  // Returns the programming error or the traceback that explains the end, or else no lines.
  std::vector<std::string> at_end(const ProgramEnd& end);

 private:
  // Says what shows that the program did not get over an exception.
  enum class Sign : std::uint8_t {
    none,       // It counts only if it is the last output.
    top_level,  // It reached Python's top level.
    announced,  // The program calls it uncaught or fatal.
    of_server,  // It ended a gen_server of Erlang, which a supervisor may restart.
  };
  struct Trace {
    std::vector<std::string> lines;
    CrashExtent extent = CrashExtent::indented;
    Sign sign = Sign::none;
    bool began_shutdown = false;
    std::size_t lines_after = 0;
    bool precedes_fault = false;
  };

  static Trace trace_from(std::string_view line, const std::deque<std::string>& before);
  void close();
  void see_after_error(std::string_view line);

  Trace last_;
  bool is_open_ = false;  // More lines of `last_` may follow.
  Trace error_;  // the last programming error that has a sign, unless another cause followed
};

}  // namespace faultline

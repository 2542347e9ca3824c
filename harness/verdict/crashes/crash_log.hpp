// CrashLog: what the log of a node says of failures of its program, and what it printed last
// before each of its ends. A log may have hundreds of megabytes: it is read once, a piece at a
// time, and only a few lines are kept. Plain values; any thread.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/core/time.hpp"

namespace faultline {

// Which lines count, besides those that crash_form.hpp knows.
struct CrashPatterns {
  std::vector<std::string> also;    // a line that has one of these texts is a failure, too
  std::vector<std::string> ignore;  // a report that has one of these texts is none
};

struct LoggedCrash {
  std::size_t line = 0;             // where the report begins, from 1
  std::vector<std::string> report;  // its first lines
  bool may_be_giving_up = false;    // as in CrashForm
  // The program wrote it between these times, as far as the notes in the log tell.
  Time after = 0;
  Time before = kNever;
  bool is_programming_error = false;  // See programming_errors.hpp. Errors of memory count, too.
};

// A program that ended by itself.
struct LoggedEnd {
  Time noted = 0;                   // after it ended
  std::size_t line = 0;             // of the note
  std::size_t crash = 0;            // the line of the crash that `report` is of; 0: of none
  std::vector<std::string> report;  // what explains it, or else the last lines that it printed
  bool explains = false;            // `report` is of a failure
  bool may_be_giving_up = false;    // the failure is one of connections
  bool ignored = false;             // it follows a failure that is to be ignored
  bool is_programming_error = false;  // as in LoggedCrash
  bool is_exact = false;            // `noted` is the moment at which it ended
  std::string stack = {};           // of a fatal signal, in virtual time
  std::string exception = {};       // The program logged it, and then exited in order.
};

struct CrashLog {
  std::vector<LoggedCrash> crashes;  // the first few
  std::vector<LoggedEnd> ends;
  std::vector<std::string> last_lines;  // since the program was last started
};

// Returns an empty log if there is no such file.
CrashLog read_crash_log(const std::filesystem::path& file, const CrashPatterns& patterns);

}  // namespace faultline

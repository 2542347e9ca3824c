// For `debug --print`: lets gdb print expressions at each visit of some source lines, and makes
// events of them, as if the nodes had logged them. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/debug/debuggers.hpp"
#include "harness/report/content/event_log.hpp"

namespace faultline::debug {

struct AddedLine {
  std::string location;  // as gdb's `break` takes it
  std::vector<std::string> expressions;
};

// Reads "raft.c:120,term,log[i].index". A comma in brackets or quotes does not separate. Throws
// UsageError if a part is empty, or has a control character.
AddedLine parse_added_line(std::string_view text);

// `gdb` is that program with further arguments. Throws UsageError with what gdb has said if it
// does not know a location.
std::vector<RunEvent> print_added_lines(const Session& session, std::vector<std::string> gdb,
                                        const std::vector<AddedLine>& lines);

}  // namespace faultline::debug

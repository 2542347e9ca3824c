// Reads the line tables of programs and libraries, whose bytes may be anything.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/coverage/line_table.hpp"
#include "harness/environments/virtual/code/functions.hpp"

namespace faultline::virtual_time {

// Reads the file at `root` + `path`, or its separate debug file below that root. The probes have
// their offsets in the file, and are in that order. Each is at an instruction that can take a
// breakpoint.
coverage::LineTable read_line_table(const std::string& root, const std::string& path,
                                    const coverage::PathFilter& filter);

// These add probes with their addresses, in any order. The second one returns false if the file
// has no lines in DWARF.
void read_go_lines(const ProgramFile& file, const std::vector<Function>& functions,
                   coverage::LineTableBuilder& lines);
bool read_dwarf_lines(std::span<char> file, coverage::LineTableBuilder& lines);

}  // namespace faultline::virtual_time

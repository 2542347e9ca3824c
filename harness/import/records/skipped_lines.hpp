// SkippedLines: counts the lines that hold no op, such as the marks of a test. A plain value.
#pragma once

#include <cstdint>
#include <string>

#include "harness/store/recorded_history.hpp"

namespace faultline {

struct SkippedLines {
  static constexpr const char* kMarks = "lines without a process and a function are marks, not ops";

  std::size_t count = 0;
  std::uint32_t first = 0;

  void see(std::uint32_t line) {
    if (count++ == 0) first = line;
  }
  void note_in(RecordedHistory& history,
               const std::string& what = "lines that are not ops, skipped") const {
    if (count == 0) return;
    history.notes.push_back(what + ": " + std::to_string(count) + ", the first is line " +
                            std::to_string(first));
  }
};

}  // namespace faultline

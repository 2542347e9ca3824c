// SkippedLines: counts the lines of a log that hold no op. A plain value.
#pragma once

#include <cstdint>
#include <string>

#include "harness/store/recorded_history.hpp"

namespace faultline {

struct SkippedLines {
  std::size_t count = 0;
  std::uint32_t first = 0;

  void see(std::uint32_t line) {
    if (count++ == 0) first = line;
  }
  void note_in(RecordedHistory& history) const {
    if (count == 0) return;
    history.notes.push_back("lines that are no ops, skipped: " + std::to_string(count) +
                            ", the first is line " + std::to_string(first));
  }
};

}  // namespace faultline

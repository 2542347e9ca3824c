// Reads a text as a history of any format, for the tests of the readers.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "harness/import/history_reader.hpp"
#include "tests/harness/store/client_op.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline {

// Reads `text` as the content of a file named "h".
inline Result<RecordedHistory> read_text(std::string_view text, ReadOptions options = {}) {
  const Result<Source> source = Source::of_bytes("h", std::string(text));
  if (!source) return source.error();
  return read_history(*source, options);
}

// The history in `text`; a test failure and an empty history if it cannot be read.
inline RecordedHistory good(std::string_view text, ReadOptions options = {}) {
  Result<RecordedHistory> history = read_text(text, options);
  if (history) return *history;
  ADD_FAILURE() << history.error().message;
  return {};
}

// The message of the error in `text`, or "no error".
inline std::string bad(std::string_view text, ReadOptions options = {}) {
  const Result<RecordedHistory> history = read_text(text, options);
  return history ? "no error" : history.error().message;
}

}  // namespace faultline

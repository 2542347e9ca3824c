// Reads a text as a history in our own format, for the tests of the store.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "harness/store/jsonl/jsonl.hpp"
#include "harness/store/source.hpp"

namespace faultline {

// Reads `text` as the content of a file named "h".
inline Result<RecordedHistory> read_own(std::string_view text) {
  const Result<Source> source = Source::of_bytes("h", std::string(text));
  if (!source) return source.error();
  return formats::read_jsonl(*source);
}

// Returns the history in `text`. If it cannot be read, the test fails, and the history is empty.
inline RecordedHistory good_jsonl(std::string_view text) {
  Result<RecordedHistory> history = read_own(text);
  if (history) return *history;
  ADD_FAILURE() << history.error().message;
  return {};
}

// Returns the message of the error in `text`, or "no error".
inline std::string bad_jsonl(std::string_view text) {
  const Result<RecordedHistory> history = read_own(text);
  return history ? "no error" : history.error().message;
}

}  // namespace faultline

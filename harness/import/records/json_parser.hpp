// JsonParser: reads JSON, and what Python prints of its dictionaries, into the tree of a record.
// It keeps numbers as they are written, since the digits of a time say how exact its clock is. One
// thread; the text must outlive it.
#pragma once

#include <string>
#include <string_view>

#include "harness/import/records/record.hpp"

namespace faultline::formats {

class JsonParser {
 public:
  explicit JsonParser(std::string_view text) : text_(text) {}

  // Reads the value at `at` into `out`, and moves `at` behind it. Texts with escapes are kept in
  // `record`. Returns false if it is not JSON: `at` is then where it stops being that, and `out`
  // has what was read until there.
  bool parse(std::size_t& at, Edn& out, Record& record);

 private:
  bool value(Edn& out, int depth);
  bool items(Edn& out, int depth, char close);
  bool string(Edn& out);
  bool escape(std::string& text);
  bool word(Edn& out);
  // Returns the next character that is not a blank, or 0 at the end.
  char peek();

  std::string_view text_;
  std::size_t at_ = 0;
  Record* record_ = nullptr;
};

// Returns whether the word is a number of JSON, and which kind: 12, -0.5 or 1e-05, but not 007.
std::optional<Edn::Kind> kind_of_number(std::string_view word);

}  // namespace faultline::formats

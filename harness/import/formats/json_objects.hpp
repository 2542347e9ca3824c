// JsonObjects: the objects of a text, one after the other, on a line each, in a list, or in any
// other layout. One a line is the usual case, and costs no look at what is in them. The source must
// outlive it; one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "harness/store/source.hpp"

namespace faultline::formats {

class JsonObjects {
 public:
  explicit JsonObjects(const Source& source) : text_(source.text()) {}

  enum class Outcome { object, end, fault };
  // The next object, or what is taken for it: the line that it begins. Fault: something else is
  // there.
  Outcome next(std::string_view& object);
  // If that was no JSON: the object up to the brace that closes it. False: there is none.
  bool widen(std::string_view& object);

  std::uint32_t line() const { return line_; }  // of the object, from 1
  std::size_t offset() const { return begin_; }
  // Has the object the last line, without its line feed?
  bool is_cut() const { return text_.find('\n', begin_) == std::string_view::npos; }

 private:
  std::string_view text_;
  std::size_t begin_ = 0;  // of the object
  std::size_t end_ = 0;
  std::uint32_t line_ = 1;
  bool is_list_ = false;
  bool one_a_line_ = true;
};

// The first object of a text, list or not, as far as its line goes; empty if it begins otherwise.
std::string_view first_json_object(std::string_view text);

// Where in it an object stops being JSON, and what is there, to be put behind what was expected;
// an empty text if that is not known, or if its end is missing.
Fault fault_of_json(std::string_view object);

}  // namespace faultline::formats

// AssertionReader: finds the objects of JSON in an assertion file, which may come in pieces. The
// SDKs do not always write one valid object in each line:
//
// * two threads of Rust write two objects into one line;
// * Python and C++ write NaN and infinities without quotes, and C++ line breaks without an escape;
// * a process that empties the file leaves zeros before the next object of another process.
//
// A value.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

class AssertionReader {
 public:
  // Takes the next bytes of the file, and returns the objects that they complete, each as one line.
  // An object that was cut off is returned as it is when the next one begins.
  std::vector<std::string> read(std::string_view bytes);
  // Returns the object that was cut off by the end of the file, or an empty text.
  std::string rest() const;

  std::size_t size() const { return size_; }  // of all that was read
  // Returns whether the file ends within an object, and exactly where a buffer of stdio is full.
  bool ends_at_full_buffer() const;

 private:
  void take(char c, std::vector<std::string>& objects);
  void take_in_string(char c);
  void end_word();
  void restart_at_name(std::vector<std::string>& objects);

  std::string object_;  // so far
  std::size_t size_ = 0;
  std::size_t depth_ = 0;  // of braces; 0: between objects
  std::size_t word_ = 0;   // so many characters at the end of object_ are a word without quotes
  std::size_t last_brace_ = 0;  // the position in object_ of the latest opening brace
  bool is_in_string_ = false;
  bool is_escaped_ = false;
};

}  // namespace faultline

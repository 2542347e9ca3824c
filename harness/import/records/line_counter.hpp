// LineCounter: the line of one place in a text after the other. One thread; the text must outlive
// it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace faultline::formats {

class LineCounter {
 public:
  explicit LineCounter(std::string_view text) : at_(text.data()) {}

  // `place` is not before the last one.
  std::uint32_t at(const char* place) {
    line_ += static_cast<std::uint32_t>(std::count(at_, place, '\n'));
    at_ = place;
    return line_;
  }

 private:
  const char* at_;
  std::uint32_t line_ = 1;
};

}  // namespace faultline::formats

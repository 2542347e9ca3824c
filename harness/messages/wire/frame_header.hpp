// FrameHeader: describes the fixed header that a program puts in front of each of its messages.
#pragma once

#include <cstddef>

namespace faultline::messages {

// For example, dragonboat has 20 bytes, with a big-endian length of 8 bytes at offset 4.
struct FrameHeader {
  std::size_t bytes = 0;
  // The length of the payload must lie inside the header, and has at most 8 bytes. If it has none,
  // the payload must end by itself, as JSON does.
  std::size_t length_at = 0;
  std::size_t length_bytes = 0;
  bool is_little_endian = false;
  bool counts_header = false;  // The length is that of the header and the payload together.
};

}  // namespace faultline::messages

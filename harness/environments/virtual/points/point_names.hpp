// The parts of a point's name that must be the same from run to run (harness/core/point.hpp). Pure
// functions.
#pragma once

#include <string>
#include <string_view>

namespace faultline::virtual_time {

// Returns the path as one word without its numbers: "wal/0001-00af.wal" gives "wal/#-#.wal", and
// "metadata2" gives "metadata#".
std::string without_numbers(std::string_view path);

// Returns words that tell kinds of messages apart without knowing their protocol: the capitalized
// words with which a text begins, or a small first byte, and a rough size. For example,
// "RAFT AE size 96" or "type 3 size 48".
std::string shape_of(std::string_view message);

}  // namespace faultline::virtual_time

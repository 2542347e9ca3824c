// The errors of operations that mean something to Faultline itself. A history has one text for an
// error, so the beginning of that text holds its kind. This file is the only writer and the only
// reader of these beginnings: they are a part of the format. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/core/symbol.hpp"

namespace faultline {

enum class ErrorKind : std::uint8_t {
  none,
  other,
  misunderstood,  // the system answered, but the answer is none that the operation can have
  unconfirmed,    // a fault was asked for, and nobody knows whether it was carried out
  left_out,       // a hand-over failed that was only worth a try
};

ErrorKind kind_of(Symbol error);

// The next three make errors of the kind `misunderstood`. `why` may be empty for the first.
Symbol malformed_answer(std::string_view why = {});
Symbol malformed_message(std::string_view why);  // of a Maelstrom node
// Returns "said 'LINE'REST", for a line of a client program that is no answer. `quoted_line` has
// its quotation marks.
std::string stray_line(std::string_view quoted_line, std::string_view rest);

std::string unconfirmed(std::string_view why);
std::string left_out(std::string_view why);

// Returns the error that a user's program gave, changed if it would be taken for one of ours.
Symbol foreign_error(std::string_view text);

}  // namespace faultline

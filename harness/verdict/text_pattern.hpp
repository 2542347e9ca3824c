// The pattern of a text: the text without what differs from run to run. It identifies the message
// of a panic, and the failures in the files of older versions (former_failures.hpp). Pure function.
#pragma once

#include <string>
#include <string_view>

namespace faultline {

// Numbers, words with digits, quoted texts and values such as nil become "#": "index 9 is out of
// range for 'log'" is "index # is out of range for #". A place in a source file stays as it is:
// "store.c:12:".
std::string pattern_of(std::string_view text);

}  // namespace faultline

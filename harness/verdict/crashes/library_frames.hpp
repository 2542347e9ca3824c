// Recognizes the functions of a stack trace that say nothing about where a program's bug is. Pure
// functions; any thread.
#pragma once

#include <string_view>

namespace faultline {

// Returns true iff the function belongs to a language's run time, a sanitizer or a logger, as
// "net/http.(*conn).serve.func1", "java.util.ArrayList.get" and "raft.(*Logger).Panicf" do.
bool is_library_frame(std::string_view function);

// The functions of Python and Node.js have no package in their names, so this takes the frame's
// whole line. Returns true iff its file is part of the language's own library. Installed packages
// are not, since the system under test may be one.
bool is_in_library_file(std::string_view frame);

// Precedes such a function in the variant of a crash: "a.py:3 via raw_decode".
inline constexpr std::string_view kViaLibrary = "via ";

}  // namespace faultline

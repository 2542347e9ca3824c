// Recognizes the functions of a stack trace that say nothing about where a program's bug is. Pure
// functions; any thread.
#pragma once

#include <string_view>

namespace faultline {

// Returns true iff the function belongs to a language's run time, a sanitizer or a logger, as
// "net/http.(*conn).serve.func1", "java.util.ArrayList.get" and "raft.(*Logger).Panicf" do.
bool is_library_frame(std::string_view function);

}  // namespace faultline

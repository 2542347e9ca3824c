// People put text around the ops of a history, in any notation: comments before them, or an
// object that names them. Pure function; any thread.
#pragma once

#include <optional>
#include <string>

#include "harness/core/result.hpp"
#include "harness/store/source.hpp"

namespace faultline {

// The same text with blanks in place of
// * lines of comments (# or //) and fences of Markdown (```), if it begins with one;
// * {"history": ...}, {:ops ...} and the like around its list of ops.
// Lines and columns stay what they were. Nothing: there is none of it. Error: there are more ops
// than in that one list, in another list or behind the object.
std::optional<Result<std::string>> without_wrapping(const Source& source);

}  // namespace faultline

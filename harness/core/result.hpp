// Result<T>: a value, or an Error that says what went wrong and what to do about it.
// For what can be expected to fail (bad input, a node that does not start); our own bugs assert.
#pragma once

#include <boost/system/result.hpp>
#include <exception>
#include <string>
#include <utility>

namespace faultline {

struct Error {
  std::string message;  // one line, for the user: the place, what was expected, what to do
};

// Since Boost 1.91, reading the value of a result that holds an error calls this function, in the
// namespace of the error's type. Such a read is a bug of ours.
template <class E>
[[noreturn]] void throw_exception_from_error(const E& /*error*/,
                                             const boost::source_location& /*place*/) {
  std::terminate();
}

template <class T>
using Result = boost::system::result<T, Error>;

}  // namespace faultline

// Failure: why a command on another machine has no result, with a cause that code can act on. It
// converts to and from an Error, which has the message only. A value.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "harness/core/result.hpp"

namespace faultline::ssh {

struct Failure {
  enum class Cause : std::uint8_t {
    other,
    connection_lost,  // nobody knows whether the command was carried out
    no_answer,        // it timed out, though the connection seems to be alive
  };

  Failure() = default;
  Failure(Error error) : message(std::move(error.message)) {}
  Failure(Cause why, std::string text) : cause(why), message(std::move(text)) {}
  operator Error() const { return Error{message}; }

  Cause cause = Cause::other;
  std::string message;
};

template <class T>
using RemoteResult = boost::system::result<T, Failure>;
using faultline::throw_exception_from_error;

}  // namespace faultline::ssh

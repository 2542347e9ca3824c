// Obstacle: an error that `faultline doctor` shows in two parts, the cause and the remedy. It
// converts to and from an Error, which has both in one message. A value.
#pragma once

#include <string>
#include <utility>

#include "harness/core/result.hpp"

namespace faultline::local {

struct Obstacle {
  Obstacle() = default;
  Obstacle(Error error) : message(std::move(error.message)), cause(message) {}
  Obstacle(std::string what_is_wrong, std::string what_to_do)
      : message(what_to_do.empty() ? what_is_wrong : what_is_wrong + "; " + what_to_do),
        cause(std::move(what_is_wrong)),
        remedy(std::move(what_to_do)) {}
  operator Error() const { return Error{message}; }

  std::string message;  // the cause and the remedy in one line
  std::string cause;
  std::string remedy;  // empty if none is known
};

// Holds a value, or the obstacle that kept us from getting it.
template <class T>
using Attempt = boost::system::result<T, Obstacle>;
using faultline::throw_exception_from_error;

}  // namespace faultline::local

// Makes the ops that tests write and expect.
#pragma once

#include <string_view>
#include <utility>

#include "harness/core/op.hpp"

namespace faultline {

inline Op op(Process process, OpType type, std::string_view f, Value value = {}) {
  Op op = invocation(Symbol::of(f), std::move(value));
  op.process = process;
  op.type = type;
  return op;
}

}  // namespace faultline

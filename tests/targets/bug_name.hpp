// How tests name a bug: in the name of a test, where no hyphens may be, and in what they print.
#pragma once

#include <gtest/gtest.h>

#include <ostream>
#include <string>

#include "targets/engine/bug.hpp"

namespace faultline {

template <class Flags>
std::string bug_name(const testing::TestParamInfo<BugOf<Flags>>& bug) {
  std::string name(bug.param.name);
  std::erase(name, '-');
  return name;
}

template <class Flags>
void PrintTo(const BugOf<Flags>& bug, std::ostream* out) {
  *out << bug.name;
}

}  // namespace faultline

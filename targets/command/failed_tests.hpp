// Reads which tests have failed from what test frameworks write. The names only group failures: the
// exit status alone decides whether a command has failed. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace faultline::command {

struct FailedTests {
  std::vector<std::string> names;  // Each is there once, in the order of the output.
  std::size_t first_line = 0;      // The first of them has failed at this line.
  bool is_in_tap = false;          // That line follows the Test Anything Protocol.
};

// Knows `go test`, `cargo test`, nextest, pytest, unittest, GoogleTest, the console of JUnit 4,
// `node --test`, mocha and TAP.
FailedTests failed_tests_in(const std::vector<std::string>& lines);

// Returns "CLASS.NAME" for each test case with a failure or an error; none if the text is not XML.
std::vector<std::string> failed_tests_in_junit(const std::string& xml);

}  // namespace faultline::command

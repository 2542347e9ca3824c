// TestSections: which test printed an op, by what test runners print around it. Two tests are two
// histories, each of an object of its own. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/store/source.hpp"

namespace faultline {

class TestSections {
 public:
  // A line that holds no op. Known are go test, GoogleTest, pytest, unittest, cargo test, Gradle,
  // Maven and TAP.
  void see_text(std::string_view text, const Line& line);
  // An op, and what stands before it on its line.
  void see_op(std::string_view before, const Line& line);

  // The ops that follow are of this test; `anew`: it is run once more if it was before.
  void enter(std::string_view test, bool anew, const Line& line);

  // The first op of a second test; nothing: all are of one, or of none that is known.
  const std::optional<Fault>& second() const { return second_; }

 private:
  struct Test {
    std::string name;
    std::uint32_t line = 0;
  };
  static constexpr std::size_t kNone = 0;  // of tests_

  std::size_t known(std::string_view test, bool anew, const Line& line);
  void claim(std::size_t test, const Line& op);
  void leave(std::string_view test, const Line& line);

  std::vector<Test> tests_{{}};
  std::map<std::string, std::size_t, std::less<>> latest_;
  std::size_t current_ = kNone;
  std::size_t owner_ = kNone;      // of the ops seen so far
  std::optional<Line> unclaimed_;  // an op of no test, as long as none ended behind it
  std::optional<Fault> second_;
  std::size_t cargo_tests_ = 0;  // that cargo said it would run
  bool has_plan_ = false;        // of TAP: each "ok" ends a test
};

}  // namespace faultline

#include "harness/core/tools/once.hpp"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>

namespace faultline {
namespace {

auto returning(std::optional<std::string> text) {
  return [text = std::move(text)] { return text; };
}

TEST(Once, EachKeyKeepsItsFirstText) {
  for (const char* later : {"", " again"}) {
    for (int i = 0; i < 500; ++i) {
      const std::string number = std::to_string(i);
      EXPECT_EQ(once("key " + number, returning(number + later)), number);
    }
  }
}

TEST(Once, AFailureOrALongTextIsNotRemembered) {
  const std::string longest(119, 'x');
  EXPECT_EQ(once("tried", returning(std::nullopt)), std::nullopt);
  EXPECT_EQ(once("tried", returning(longest + "y")), longest + "y");
  EXPECT_EQ(once("tried", returning(longest)), longest);
  EXPECT_EQ(once("tried", returning("other")), longest);
}

TEST(Once, AProcessWaitsForTheForkThatHasBegun) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  share_once_with_forks();
  const pid_t child = ::fork();
  if (child == 0) {
    once("shared", [&] {
      ::close(ends[1]);
      ::usleep(50'000);
      return std::string("of the child");
    });
    ::_exit(0);
  }
  ::close(ends[1]);
  char byte = 0;
  EXPECT_EQ(::read(ends[0], &byte, 1), 0);
  EXPECT_EQ(once("shared", returning("of the parent")), "of the child");
  ::close(ends[0]);
  ::waitpid(child, nullptr, 0);
}

}  // namespace
}  // namespace faultline

#include "harness/environments/linux/run_program.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <optional>
#include <string>

namespace faultline::local {
namespace {

using namespace std::chrono_literals;

TEST(RunProgram, HasBothOfItsStreamsAndItsExitCode) {
  for (const auto limit : {std::optional<std::chrono::milliseconds>(), {10s}}) {
    const auto run = run_program({"sh", "-c", "echo out; echo err >&2; exit 3"}, limit);
    ASSERT_TRUE(run);
    EXPECT_EQ(run->output, "out\nerr\n");
    EXPECT_EQ(run->code, 3);
  }
}

TEST(RunProgram, EndsAtItsLimit) {
  const auto run = run_program({"sleep", "99"}, 100ms);
  ASSERT_FALSE(run);
  EXPECT_EQ(run.error().message, "sleep 99 did not end within 0.1 s");
}

TEST(RunProgram, WithALimitNothingIsLeftOfIt) {
  const auto run = run_program({"sh", "-c", "sleep 99 & echo $!"}, 10s);
  ASSERT_TRUE(run);
  const pid_t left = std::stoi(run->output);
  // Whoever waits for it now, as nobody else does, may take a moment.
  const auto is_there = [left] {
    std::FILE* const stat = std::fopen(("/proc/" + std::to_string(left) + "/stat").c_str(), "r");
    if (stat == nullptr) return false;
    char state = 'Z';
    const int read = std::fscanf(stat, "%*d %*s %c", &state);
    std::fclose(stat);
    return read == 1 && state != 'Z';
  };
  for (int i = 0; i < 3000 && is_there(); ++i) ::usleep(10'000);
  EXPECT_FALSE(is_there());
}

}  // namespace
}  // namespace faultline::local

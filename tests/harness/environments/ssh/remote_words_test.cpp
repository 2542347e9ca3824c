#include "harness/environments/ssh/remote_words.hpp"

#include <gtest/gtest.h>

#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "tests/leave_out.hpp"

namespace faultline::ssh {
namespace {

std::string every_byte() {
  std::string text;
  for (int byte = 1; byte < 256; ++byte) text += static_cast<char>(byte);
  return text;
}

TEST(RemoteWordsTest, EveryShellHandsOnWhatWasSaid) {
  const std::vector<std::string> odd = {
      every_byte(), "",      "'",     "\"",     "$HOME `id` $(id)",
      "a\nb\n",     "!!",    "\\",    "\\0101", "%s %b %%",
      "-n",         "*",     "~",     "; id",   "a'b\\'c!",
      "\r",         "{a,b}", "#x",    "x&&id",  "a=b",
      "\\\\",       "\t ",   "%self", "=sh"};
  for (const char* shell : {"sh", "bash", "dash", "busybox", "zsh", "ksh", "tcsh", "fish"}) {
    if (local::find_program(shell).empty()) {
      leave_out(std::string(shell) + " is not installed");
      continue;
    }
    for (const std::string& word : odd) {
      std::vector<std::string> argv = {shell, "-c", command_for({"printf", "%s|", word, "end"})};
      if (std::string(shell) == "busybox") argv.insert(argv.begin() + 1, "sh");
      const auto run = local::run_program(argv);
      ASSERT_TRUE(run);
      EXPECT_EQ(run->output, word + "|end|") << shell;
    }
  }
}

TEST(RemoteWordsTest, PlainCommandsStayReadable) {
  EXPECT_EQ(command_for({"kill", "-9", "12"}), "kill -9 12");
  EXPECT_EQ(command_for({"echo", "a b"}), "echo 'a b'");
}

}  // namespace
}  // namespace faultline::ssh

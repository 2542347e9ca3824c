#include "harness/core/tools/own_command.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <cstdlib>

namespace faultline {
namespace {

class OwnCommandTest : public testing::Test {
 protected:
  ~OwnCommandTest() override {
    ::unsetenv("FAULTLINE_COMMAND");
    ::program_invocation_name = called_;
  }

 private:
  char* const called_ = ::program_invocation_name;
};

TEST_F(OwnCommandTest, BeginsWithTheNameByWhichTheProgramWasCalled) {
  char installed[] = "faultline";
  ::program_invocation_name = installed;
  EXPECT_EQ(own_command("test --seed 1"), "faultline test --seed 1");
  char path[] = "/opt/my tools/faultline";
  ::program_invocation_name = path;
  EXPECT_EQ(own_command("list"), "'/opt/my tools/faultline' list");
}

TEST_F(OwnCommandTest, TheScriptBeforeItSaysItsOwnName) {
  ::setenv("FAULTLINE_COMMAND", "./faultline", 1);
  EXPECT_EQ(own_command("list"), "./faultline list");
  ::setenv("FAULTLINE_COMMAND", "", 1);  // as good as none
  char installed[] = "faultline";
  ::program_invocation_name = installed;
  EXPECT_EQ(own_command("list"), "faultline list");
}

TEST_F(OwnCommandTest, AWordIsQuotedWhereAShellWouldSplitIt) {
  EXPECT_EQ(shell_word("a/b-c=1"), "a/b-c=1");
  EXPECT_EQ(shell_word("it's"), "'it'\\''s'");
  EXPECT_EQ(shell_word(""), "''");
}

TEST_F(OwnCommandTest, ACommandLineHasTheWordsItWasMadeOf) {
  const std::vector<std::string> words{"test", "--target", "my store/it's", "", "a\\b", "$HOME"};
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + shell_word(word);
  EXPECT_EQ(shell_words(line), words);
  EXPECT_EQ(shell_words("  a   b "), (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(shell_words(R"(a "b 'c'" '"')"), (std::vector<std::string>{"a", "b 'c'", "\""}));
  EXPECT_TRUE(shell_words("").empty());
}

}  // namespace
}  // namespace faultline

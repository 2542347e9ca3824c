#include "harness/environments/ssh/own_program.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/core/errors.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::ssh {
namespace {

TEST(OwnProgramTest, RunsFromAFolderWithItsFiles) {
  const ScratchDirectory folder;
  const OwnProgram own = own_program();
  for (const std::filesystem::path file : own.files) {
    ASSERT_TRUE(std::filesystem::is_regular_file(file)) << file;
    std::filesystem::create_symlink(file, folder.path() / file.filename());
  }
  std::vector<std::string> argv = own.command(folder.path());
  EXPECT_THAT(argv, testing::Contains("--library-path"));
  argv.emplace_back("--gtest_list_tests");
  EXPECT_THAT(require(local::run_program(argv)).output, testing::HasSubstr("OwnProgramTest"));
}

TEST(OwnProgramTest, AStaticProgramNeedsNoLoader) {
  const OwnProgram own{{"/usr/bin/faultline"}, ""};
  EXPECT_THAT(own.command("/there"), testing::ElementsAre("/there/faultline"));
}

}  // namespace
}  // namespace faultline::ssh

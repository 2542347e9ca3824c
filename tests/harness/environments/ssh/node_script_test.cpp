// node.sh, as a machine runs it, in a scratch folder of this one.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "harness/environments/linux/run_program.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::ssh {

extern const std::string_view kNodeScript;

namespace {

using namespace std::chrono_literals;
namespace fs = std::filesystem;

class NodeScript : public testing::Test {
 protected:
  void SetUp() override {
    fs::create_directories(folder_ / "data");
    std::ofstream(folder_ / "node.sh") << kNodeScript;
  }
  void TearDown() override {
    if (fs::exists(folder_)) tell({"end"});
  }

  int tell(std::vector<std::string> words) const {
    words.insert(words.begin(), {"sh", (folder_ / "node.sh").string()});
    const auto run = local::run_program(words);
    return run ? run->code : -1;
  }

  std::string read(const std::string& file) const {
    std::ifstream in(folder_ / file);
    std::string word;
    in >> word;
    return word;
  }

  // Whoever waits for its end may take a moment.
  static bool ends(const std::string& pid) {
    for (int i = 0; i < 3000; ++i) {
      std::string line;
      if (!std::getline(std::ifstream("/proc/" + pid + "/cmdline"), line)) return true;
      std::this_thread::sleep_for(10ms);
    }
    return false;
  }

  const ScratchDirectory top_;
  // The script ends all processes that carry this name, so tests that run at once need their own.
  const fs::path folder_ = top_ / fmt::format("faultline_{:08}", ::getpid());
};

TEST_F(NodeScript, EndsAProgramThatIsNotKnownByItsEnvironment) {
  ASSERT_EQ(tell({"start", "env", "-i", "sleep", "99"}), 0);
  const std::string pid = read("node");
  EXPECT_EQ(tell({"end"}), 0);
  EXPECT_TRUE(ends(pid));
  EXPECT_FALSE(fs::exists(folder_));
}

TEST_F(NodeScript, NothingIsLeftOfAProgramThatEnds) {
  EXPECT_EQ(tell({"keep", "sh", "-c", "env -i sleep 99 & echo $! >../left; exit 3"}), 0);
  EXPECT_EQ(read("end"), "3");
  EXPECT_TRUE(ends(read("left")));
}

TEST_F(NodeScript, TheEndOfAProgramIsNotThatOfTheNext) {
  const std::string next = "until [ -s ../node ]; do :; done; echo '1 1' >../node";
  tell({"keep", "sh", "-c", next});
  EXPECT_FALSE(fs::exists(folder_ / "end"));
}

TEST_F(NodeScript, WhatCannotBeUndoneIsKeptForTheWatchdog) {
  ASSERT_EQ(tell({"begin", "60"}), 0);
  std::ofstream(folder_ / "undo-links") << "exit 1";
  EXPECT_EQ(tell({"end"}), 1);
  EXPECT_TRUE(fs::exists(folder_ / "undo-links"));
  EXPECT_TRUE(fs::exists("/proc/" + read("watchdog")));
  fs::remove(folder_ / "undo-links");
  EXPECT_EQ(tell({"end"}), 0);
}

TEST_F(NodeScript, OnlyFoldersOfRunsAreSwept) {
  const std::vector<fs::path> folders = {top_ / "faultline_baseline", top_ / "faultline_87654321"};
  for (const fs::path& folder : folders) fs::create_directory(folder);
  std::ofstream(folders[1] / "node.sh") << "";
  for (const fs::path& folder : folders) {
    fs::last_write_time(folder, fs::file_time_type::clock::now() - 1h);
  }
  ASSERT_EQ(tell({"begin", "60"}), 0);
  EXPECT_TRUE(fs::exists(folders[0]));
  EXPECT_FALSE(fs::exists(folders[1]));
}

TEST_F(NodeScript, UnpacksTwice) {
  ASSERT_EQ(
      local::run_program({"tar", "-C", folder_ / "data", "-cf", folder_ / "a.tar", "."})->code, 0);
  EXPECT_EQ(tell({"unpack", "a"}), 0);
  EXPECT_EQ(tell({"unpack", "a"}), 0);
}

}  // namespace
}  // namespace faultline::ssh

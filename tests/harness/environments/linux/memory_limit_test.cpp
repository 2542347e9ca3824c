// Control groups as folders of files, which is all that they are.
#include "harness/environments/linux/memory_limit.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/scratch_directory.hpp"

namespace faultline::local {
namespace {

class MemoryLimit : public testing::Test {
 protected:
  void group(const std::string& name, const std::string& limit, int used, int cached) const {
    const std::filesystem::path folder = root_ / name;
    std::filesystem::create_directories(folder);
    std::ofstream(folder / "memory.max") << limit << '\n';
    std::ofstream(folder / "memory.current") << used << '\n';
    std::ofstream(folder / "memory.stat")
        << "anon 7\nfile " << cached + 5 << "\ninactive_file " << cached << "\nactive_file 5\n";
  }

  const ScratchDirectory root_{kInMemory};
};

TEST_F(MemoryLimit, CachedFilesAreFree) {
  group("job", "1000", 900, 600);
  EXPECT_EQ(left_in_groups(root_.path(), "/job"), 700U);
}

TEST_F(MemoryLimit, TheNarrowestGroupAboveCounts) {
  group("pod", "500", 450, 0);
  group("pod/container", "1000", 100, 0);
  group("pod/container/step", "max", 100, 0);
  EXPECT_EQ(left_in_groups(root_.path(), "/pod/container/step"), 50U);
}

TEST_F(MemoryLimit, WithoutALimitThereIsNone) {
  group("free", "max", 100, 0);
  EXPECT_EQ(left_in_groups(root_.path(), "/free"), std::nullopt);
  EXPECT_EQ(left_in_groups(root_.path(), "/"), std::nullopt);
}

TEST_F(MemoryLimit, TheGroupOfAContainerIsTheRoot) {
  group("", "1000", 1200, 0);
  EXPECT_EQ(left_in_groups(root_.path(), "/"), 0U);
}

}  // namespace
}  // namespace faultline::local

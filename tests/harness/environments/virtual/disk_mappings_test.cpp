// Which mapped pages the virtual disk loses, and what a sync of a range saves.
#include <gmock/gmock.h>
#include <sys/mman.h>

#include <cstring>
#include <functional>
#include <set>

#include "tests/harness/environments/virtual/disk_fixture.hpp"

namespace faultline::virtual_time {
namespace {

using ::testing::UnorderedElementsAre;

class DiskMappings : public DiskFixture {
 protected:
  static constexpr std::size_t kSize = 2 * kPage;

  void TearDown() override {
    ::munmap(memory, kSize);
    DiskFixture::TearDown();
  }

  // Returns all states that power failures leave of a mapped file with two pages of 'a', as the
  // first byte of each page. A zero is shown as '0'.
  std::set<std::string> states_after(const std::function<void()>& calls) {
    std::set<std::string> states;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      std::ofstream(folder + "/log") << std::string(kSize, 'a');
      disk.before_map(thread, log.get(), {0, kSize});
      calls();
      Rng chance(seed);
      disk.fail(0, chance);
      const std::string left = content();
      std::string pages;
      for (std::size_t at = 0; at < left.size(); at += kPage)
        pages += left[at] == 0 ? '0' : left[at];
      states.insert(pages);
    }
    return states;
  }
  void fill(char letter) { std::memset(memory, letter, kSize); }
  void sync_page(std::size_t page) {
    disk.begin_sync_of_memory(thread, reinterpret_cast<std::uint64_t>(memory + page * kPage), 1);
    disk.end_sync(thread);
  }
  void write_with_o_dsync(off_t at) {
    const FileDescriptor file(::open((folder + "/log").c_str(), O_WRONLY | O_DSYNC));
    write_at(file.get(), "s", at);
  }
  void wait(Duration duration) {
    for (const Time end = clock.now + duration; clock.now < end; clock.now += kSecond) {
      while (world.run_next_due()) continue;
    }
  }

  char* const memory =
      static_cast<char*>(::mmap(nullptr, kSize, PROT_READ | PROT_WRITE, MAP_SHARED, log.get(), 0));
};

TEST_F(DiskMappings, PagesAreLostInAnyOrder) {
  EXPECT_THAT(states_after([&] { fill('b'); }), UnorderedElementsAre("aa", "ab", "ba", "bb"));
}

TEST_F(DiskMappings, AnMsyncSavesItsOwnPages) {
  EXPECT_THAT(states_after([&] {
                fill('b');
                sync_page(1);
              }),
              UnorderedElementsAre("ab", "bb"));
}

TEST_F(DiskMappings, AnFsyncSavesAllPagesAsTheyWereThen) {
  EXPECT_THAT(states_after([&] {
                fill('b');
                sync(log.get());
                memory[0] = 'c';
              }),
              UnorderedElementsAre("bb", "cb"));
}

TEST_F(DiskMappings, OldPagesAreWrittenBack) {
  EXPECT_THAT(states_after([&] {
                memory[0] = 'b';
                wait(20 * kSecond);
                memory[kPage] = 'c';
                wait(21 * kSecond);
              }),
              UnorderedElementsAre("ba", "bc"));
}

TEST_F(DiskMappings, AWriteWithODsyncSavesItsOwnPages) {
  EXPECT_THAT(states_after([&] {
                write_at(log.get(), std::string(kSize, 'b'), 0);
                write_with_o_dsync(kPage);
              }),
              UnorderedElementsAre("as", "bs"));
}

TEST_F(DiskMappings, AnAppendThatIsLostBeforeASyncedOneLeavesZeros) {
  EXPECT_THAT(states_after([&] {
                write_at(log.get(), std::string(kPage, 'b'), kSize);
                write_with_o_dsync(kSize + kPage);
              }),
              UnorderedElementsAre("aa0s", "aabs"));
}

}  // namespace
}  // namespace faultline::virtual_time

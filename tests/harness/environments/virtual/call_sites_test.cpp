#include "harness/environments/virtual/loading/call_sites.hpp"

#include <gtest/gtest.h>

#include <cstring>

#include "harness/environments/virtual/processes/shared_processor.hpp"

namespace faultline::virtual_time {
namespace {

using Bytes = std::vector<std::uint8_t>;

TEST(CallSites, AreFoundWhereTheCallIsKnownAndHasRoomForAJump) {
  const Bytes code = {0x90, 0xb8, 0xca, 0,    0,    0,    0x0f, 0x05,  // futex
                      0x90, 0xb8, 0x09, 0,    0,    0,    0x0f, 0x05,  // mmap: nobody can know
                      0x31, 0xc0, 0x0f, 0x05,                          // read, too short
                      0x48, 0x89, 0xfa, 0x48, 0x89, 0xce, 0x48, 0x89,  // Go's Syscall6
                      0xdf, 0x0f, 0x05, 0x48, 0x3d, 0x01, 0xf0, 0xff, 0xff};
  const auto found = find_call_sites(code);
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].at, 1U);
  EXPECT_EQ(found[0].instructions, (Bytes{0xb8, 0xca, 0, 0, 0}));
  EXPECT_EQ(found[1].at, 23U);
  EXPECT_EQ(found[1].instructions, (Bytes{0x48, 0x89, 0xce, 0x48, 0x89, 0xdf}));
}

TEST(CallSites, ThoseThatOnlyShortcutsNeedAreMarked) {
  const auto found = find_call_sites(Bytes{0xb8, 0x03, 0, 0, 0, 0x0f, 0x05,    // close
                                           0xb8, 0x01, 0, 0, 0, 0x0f, 0x05});  // write
  ASSERT_EQ(found.size(), 2U);
  EXPECT_TRUE(found[0].is_for_shortcut);
  EXPECT_FALSE(found[1].is_for_shortcut);
}

TEST(CallSites, ANumberThatIsLoadedIntoAnotherRegisterNamesNoCall) {
  EXPECT_TRUE(find_call_sites(Bytes{0xbb, 0xca, 0, 0, 0, 0x0f, 0x05}).empty());  // mov $202, %ebx
}

TEST(CallSites, ADetourLeadsThereAndKnowsTheWayBack) {
  constexpr std::uint64_t kSite = 0x40'0100;
  constexpr std::uint64_t kTo = 0x20'0020;
  const Bytes load = {0xb8, 1, 0, 0, 0};
  const Detour detour = make_detour(load, kSite, kTo, 0x2000'0000'1800);
  ASSERT_LE(detour.moved.size(), Detour::kRoom);
  ASSERT_EQ(detour.jump.size(), load.size()) << "the system call itself stays where it is";
  std::int32_t distance = 0;
  std::memcpy(&distance, &detour.jump[1], sizeof distance);
  EXPECT_EQ(kSite + 5 + static_cast<std::uint64_t>(distance), kTo);
  std::memcpy(&distance, &detour.moved[load.size() + 3], sizeof distance);  // of lea
  EXPECT_EQ(kTo + load.size() + 7 + static_cast<std::uint64_t>(distance), kSite + load.size() + 2);
}

TEST(SharedProcessor, HoldsWhoSharesItUntilItGoes) {
  const auto processors = [] {
    cpu_set_t set;
    ::sched_getaffinity(0, sizeof set, &set);
    return CPU_COUNT(&set);
  };
  const int before = processors();
  {
    const SharedProcessor processor;
    EXPECT_EQ(processors(), 1);
    EXPECT_EQ(::sched_getcpu(), processor.number());
  }
  EXPECT_EQ(processors(), before);
}

}  // namespace
}  // namespace faultline::virtual_time

#include "harness/environments/linux/node_logs.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "tests/scratch_directory.hpp"

namespace faultline::local {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(NodeLogs, EachLineIsTakenOnceWhenItIsWhole) {
  const ScratchDirectory directory{kInMemory};
  auto logs = NodeLogs::open(directory.path(), 2);
  ASSERT_TRUE(logs);
  const auto write = [&](NodeId node, const std::string& text) {
    std::ofstream(logs->path(node), std::ios::app) << text;
  };
  const auto taken = [&logs] {
    std::vector<std::string> all;
    for (const LogLine& line : logs->take_lines()) all.push_back(node_name(line.node) + line.text);
    return all;
  };
  EXPECT_THAT(taken(), IsEmpty());
  write(1, "leads\n\nfol");
  write(0, "starts\n");
  EXPECT_THAT(taken(), ElementsAre("n1starts", "n2leads", "n2"));
  EXPECT_THAT(taken(), IsEmpty());
  write(1, "lows\n");
  EXPECT_THAT(taken(), ElementsAre("n2follows"));
  // More than is read at a time, and a line that is longer than that.
  std::string many;
  for (int i = 0; i < 10'000; ++i) many += "line\n";
  write(0, many + std::string(40'000, 'x') + "\n");
  const auto lines = taken();
  EXPECT_EQ(std::count(lines.begin(), lines.end(), "n1line"), 10'000);
  EXPECT_GT(lines.size(), 10'001U);
  EXPECT_THAT(taken(), IsEmpty());
}

}  // namespace
}  // namespace faultline::local

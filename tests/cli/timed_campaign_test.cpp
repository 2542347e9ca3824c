// faultline campaign --for: it ends when its time is up, and what had no time is no error.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using nlohmann::json;
using testing::HasSubstr;

const std::string kShortRuns = " --jobs 1 --no-swarm --time-limit 3 --nemesis partition";
const std::string kEndlessRuns = " --jobs 1 --no-swarm --time-limit 1000000";

// The last line of --json.
json summary_of(const Ended& ended) {
  const std::size_t begin = ended.out.rfind("{\"summary\"");
  return json::parse(ended.out.substr(begin)).at("summary");
}

TEST(TimedCampaign, EndsWhenItsTimeIsUp) {
  const Program program;
  const Ended ended = program.run("campaign --dir c --for 2s --junit c.xml --json" + kShortRuns);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const json first = summary_of(ended);
  EXPECT_EQ(first.at("verdict"), "valid");
  EXPECT_GT(first.at("runs"), 0);
  EXPECT_EQ(first.at("missing"), 0) << "though a million seeds had no time";
  EXPECT_GE(first.at("wall-seconds"), 2.0);
  EXPECT_THAT(slurp(program.path("c.xml")),
              HasSubstr("tests=\"" + first.at("runs").dump() + "\" failures=\"0\" errors=\"0\""));

  const json second = summary_of(program.run("campaign --dir c --for 2 --json" + kShortRuns));
  EXPECT_GT(second.at("runs"), first.at("runs")) << "it goes on with the next seeds";
}

TEST(TimedCampaign, WithoutACompletedRunNothingIsKnown) {
  const Program program;
  const Ended ended = program.run("campaign --dir c --for 1s --junit c.xml" + kEndlessRuns);
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\nUNKNOWN: no run was completed: give the campaign more time"));
  EXPECT_THAT(slurp(program.path("c.xml")), HasSubstr("errors=\"1\""));
}

TEST(TimedCampaign, AViolationCounts) {
  const Program program;
  const Ended ended =
      program.run("campaign --dir c --for 5m --jobs 1 --no-swarm --time-limit 30 --bug stale-read");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
}

TEST(TimedCampaign, ASignalEndsItBeforeItsTimeIsUp) {
  const Program program;
  const Ended ended =
      program.shell(kAwaitWork + "\"$P\" campaign --dir c --for 1h" + kEndlessRuns +
                    " & until worker=$(pgrep -P $!); do kill -0 $! || exit; sleep 0.05; done; "
                    "await_work $worker 20; kill -TERM $!; wait $!");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
}

}  // namespace
}  // namespace faultline

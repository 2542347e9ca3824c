#include "harness/verdict/injected_faults.hpp"

#include <gmock/gmock.h>

#include "tests/harness/verdict/stored_story.hpp"

namespace faultline::injected_faults_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

class InjectedFaults : public StoredStory {
 protected:
  InjectedFaults() { plan_.nemeses = {"kill", "partition"}; }
};

TEST_F(InjectedFaults, AreCountedByKindApartFromThoseThatDidNothing) {
  story_.does(kSecond, "kill", "n1").does(2 * kSecond, "start", "n1");
  story_.does(3 * kSecond, "kill", "n2", "unknown: no answer");
  story_.does(4 * kSecond, "start-partition", "leader", "no leader known");
  story_.does(5 * kSecond, "await-election", {}, "nobody else came to lead");
  EXPECT_EQ(said(check_injected_faults(run())), "nothing");
  EXPECT_THAT(count_faults(run()).injected, ElementsAre(Pair("kill", 2), Pair("partition", 0)));
  EXPECT_THAT(count_faults(run()).idle, ElementsAre(Pair("partition", 1)));
}

TEST_F(InjectedFaults, WithoutAnyOfThemNothingIsKnown) {
  story_.does(kSecond, "kill", "leader", "no such node now");
  EXPECT_THAT(said(check_injected_faults(run())),
              HasSubstr("unknown: none of the faults that were asked for was injected (kill, "
                        "partition): give the run a longer --time-limit"));
}

TEST_F(InjectedFaults, NobodyMissesThoseThatWereNotAskedFor) {
  has_schedule_ = true;
  EXPECT_EQ(said(check_injected_faults(run())), "nothing");
  has_schedule_ = false;
  plan_.nemeses = {"none"};
  EXPECT_EQ(said(check_injected_faults(run())), "nothing");
}

}  // namespace
}  // namespace faultline::injected_faults_test

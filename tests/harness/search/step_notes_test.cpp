#include "harness/search/shrink/step_notes.hpp"

#include <gmock/gmock.h>

namespace faultline::step_notes_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(StepNotes, ExplainOnlyTheWordsThatTheStepsUse) {
  EXPECT_EQ(notes_on_steps("steps: [kill: leader, read]"), "");
  EXPECT_THAT(notes_on_steps("steps: [read: everywhere]"), HasSubstr("`everywhere`"));
  EXPECT_EQ(notes_on_steps("steps: [read: {via: all, wait: off}]"), "");
  EXPECT_EQ(notes_on_steps("no scenario"), "");
  EXPECT_THAT(notes_on_steps("steps: [trap: {at: sync log, fault: power-after}, writes: 1]"),
              AllOf(HasSubstr("`trap`"), HasSubstr("`at`"), Not(HasSubstr("`heal`"))));
  EXPECT_THAT(notes_on_steps("steps: [{repeat: 2, steps: [kill: leader, heal]}]"),
              AllOf(HasSubstr("`heal`"), Not(HasSubstr("`trap`"))));
}

}  // namespace faultline::step_notes_test

// Tests the files that are the only writer and reader of a part of the stored formats.
#include <gtest/gtest.h>

#include "harness/core/node_marks.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/log_note.hpp"

namespace faultline::marks_test {
namespace {

Op mark(Symbol f, Value value) {
  return {0, kNemesis, f, OpType::info, {}, {}, std::move(value)};
}

TEST(ProgramEnd, IsReadAsItWasWritten) {
  for (const ProgramEnd end : {ProgramEnd{}, ProgramEnd{7}, ProgramEnd{0, 9, true}}) {
    EXPECT_EQ(ProgramEnd::of(end.text()), end) << end.text();
  }
  EXPECT_EQ(ProgramEnd::of("was ended by signal 11"), (ProgramEnd{0, 11}));
  EXPECT_FALSE(ProgramEnd::of("was removed"));
  EXPECT_FALSE(ProgramEnd::of("exited with status x"));
}

TEST(LogNote, IsReadAsItWasWritten) {
  const LogNote ended{3250 * kMillisecond, LogNote::ended("exited with status 1")};
  EXPECT_EQ(ended.line(), "-- faultline, at 3.250 s: it exited with status 1");
  EXPECT_EQ(LogNote::of(ended.line())->at, ended.at);
  EXPECT_EQ(LogNote::of(ended.line())->kind(), LogNote::Kind::ended);
  EXPECT_EQ((LogNote{0, LogNote::starting(" server")}.kind()), LogNote::Kind::starting);
  EXPECT_EQ((LogNote{0, LogNote::killed()}.kind()), LogNote::Kind::killed);
  EXPECT_EQ((LogNote{0, "a new life, at 10.0.0.1"}.kind()), LogNote::Kind::started);
  EXPECT_EQ((LogNote{0, "it is the container db"}.kind()), LogNote::Kind::other);
  for (const char* line : {"up", "-- faultline, at x s: a", "-- faultline, at 1e99 s: a"}) {
    EXPECT_FALSE(LogNote::of(line)) << line;
  }
}

TEST(OpError, HasItsKind) {
  for (const Symbol error : {malformed_answer(), malformed_answer("x"), malformed_message("x"),
                             Symbol::of(stray_line("'x'", ": no answer"))}) {
    EXPECT_EQ(kind_of(error), ErrorKind::misunderstood) << error.name();
    EXPECT_EQ(kind_of(foreign_error(error.name())), ErrorKind::other) << "a user's is never ours";
  }
  EXPECT_EQ(kind_of(Symbol::of(unconfirmed("no answer"))), ErrorKind::unconfirmed);
  EXPECT_EQ(kind_of(Symbol::of(left_out("it does not lead"))), ErrorKind::left_out);
  EXPECT_EQ(kind_of(Symbol::of("unknown member")), ErrorKind::other);
  EXPECT_EQ(kind_of(Symbol()), ErrorKind::none);
  EXPECT_EQ(foreign_error("mismatch"), kMismatch);
}

TEST(NodeMarks, AreReadAsTheyWereWrittenAndDamagedOnesNotAtAll) {
  const DownMark down{"n2", "refused", 7, {"a", "b"}};
  EXPECT_EQ(DownMark::of(mark(kNodeDown, down.value()))->value(), down.value());
  const FallenTermMark term{"n2", 7, 5, 3};
  EXPECT_EQ(FallenTermMark::of(mark(kTermFell, term.value()))->value(), term.value());
  EXPECT_EQ(DeathMark::of(mark(f::kDied, "n2"))->how, "ended");
  for (const Value& damaged : {Value(), Value(3), Value(Value::List{"n2", 1, "x", 2})}) {
    EXPECT_FALSE(DownMark::of(mark(kNodeDown, damaged)));
    EXPECT_FALSE(FallenTermMark::of(mark(kTermFell, damaged)));
  }
}

}  // namespace
}  // namespace faultline::marks_test

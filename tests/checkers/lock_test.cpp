#include "checkers/lock.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "checkers/fenced_lock.hpp"
#include "checkers/linearizable.hpp"
#include "checkers/lock_history.hpp"
#include "checkers/models/models.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/naive_sessions.hpp"
#include "tests/effort.hpp"

namespace faultline::lock_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

const Symbol kNotHeld = Symbol::of("not-held");
const Symbol kTaken = Symbol::of("taken");

Report check(const History& history) {
  return checked(*make_lock(), history);
}
Report check_fenced(const History& history) {
  return checked(*make_fenced_lock(), history);
}

TEST(Lock, OneAfterTheOtherIsFine) {
  HistoryBuilder history;
  history.done(0, "acquire").invoke(1, "acquire").fail(1, "acquire", {}, kTaken);
  history.invoke(2, "acquire").invoke(0, "release").ok(2, "acquire").ok(0, "release");
  history.done(2, "release").done(1, "acquire");
  EXPECT_EQ(check(history).verdict, Verdict::valid) << check(history).text;
}

TEST(Lock, TwoHoldersAtOnce) {
  HistoryBuilder history;
  history.key(4).done(0, "acquire").done(1, "acquire");
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(
      report.reason,
      HasSubstr("key 4: two holders at once: process 1 acquired it while process 0 held it"));
  EXPECT_THAT(report.facts, Contains(Pair("failing_op", Value(2))));
  EXPECT_THAT(report.text, HasSubstr("line 5 "));
}

TEST(Lock, OnlyItsHolderMayReleaseIt) {
  HistoryBuilder history;
  history.done(0, "acquire").done(1, "release");
  EXPECT_THAT(check(history).reason,
              HasSubstr("process 1 released it, but did not hold it: process 0 did"));
  EXPECT_THAT(
      check(HistoryBuilder().done(0, "acquire").done(0, "release").done(0, "release")).reason,
      HasSubstr("process 0 released it, but did not hold it"));
  HistoryBuilder refused;
  refused.done(0, "acquire").invoke(1, "release").fail(1, "release", {}, kNotHeld);
  EXPECT_EQ(check(refused).verdict, Verdict::valid);
}

TEST(Lock, AnUnknownAcquireMayHoldItForEverOrNever) {
  HistoryBuilder history;
  history.invoke(0, "acquire").info(0, "acquire").done(1, "acquire");
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  HistoryBuilder taken;
  taken.invoke(0, "acquire").info(0, "acquire");
  taken.invoke(1, "acquire").fail(1, "acquire", {}, kTaken);
  EXPECT_EQ(check(taken).verdict, Verdict::unknown) << "nobody held it for certain";
}

TEST(Lock, AnUnknownReleaseMayHaveHappened) {
  HistoryBuilder history;
  history.done(0, "acquire").invoke(0, "release").info(0, "release").done(1, "acquire");
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  HistoryBuilder refused;
  refused.done(0, "acquire").invoke(0, "release").fail(0, "release").done(1, "acquire");
  EXPECT_EQ(check(refused).verdict, Verdict::invalid) << "it did not happen";
}

// A lease ran out: no harm as long as nobody else had the lock before its holder was told.
TEST(Lock, AHolderMayBeToldThatItLostTheLock) {
  HistoryBuilder history;
  history.done(0, "acquire").invoke(0, "release").fail(0, "release", {}, kNotHeld);
  history.done(1, "acquire");
  EXPECT_EQ(check(history).verdict, Verdict::valid);
  EXPECT_THAT(check(history).facts, Contains(Pair("lost", Value(1))));
  HistoryBuilder late;
  late.done(0, "acquire").done(1, "acquire");
  late.invoke(0, "release").fail(0, "release", {}, kNotHeld);
  EXPECT_EQ(check(late).verdict, Verdict::invalid);
}

TEST(Lock, ItMayBeReentrant) {
  HistoryBuilder history;
  history.done(0, "acquire").done(0, "acquire").done(0, "release").done(0, "release");
  EXPECT_EQ(check(HistoryBuilder(history).done(1, "acquire")).verdict, Verdict::valid);
  EXPECT_EQ(check(HistoryBuilder(history).done(0, "release")).verdict, Verdict::invalid);
}

TEST(Lock, OneReleaseMayFreeWhatItsHolderAcquiredTwice) {
  HistoryBuilder twice;
  twice.done(0, "acquire").done(0, "acquire").done(0, "release").done(1, "acquire");
  EXPECT_EQ(check(twice).verdict, Verdict::valid) << check(twice).text;
  EXPECT_EQ(check(HistoryBuilder(twice).done(2, "acquire")).verdict, Verdict::invalid);
  const Report report = check(HistoryBuilder(twice).done(0, "release"));
  EXPECT_THAT(report.reason, HasSubstr("process 0 released it, but did not hold it: process 1 did"))
      << "no lock is of both kinds";
}

// Its client is closed, as if it had crashed: a lock that lives as long as its holder is free.
TEST(Lock, WhoIsGoneHoldsNothing) {
  HistoryBuilder history;
  history.done(0, "acquire").invoke(0, "acquire");
  EXPECT_EQ(check(HistoryBuilder(history).done(1, "acquire")).verdict, Verdict::valid)
      << "nobody knows how its last op would have ended";
  EXPECT_EQ(check(history.info(0, "acquire").done(1, "acquire")).verdict, Verdict::valid);
}

// Of whichever lock its last op was, and from when that began.
TEST(Lock, WhoIsGoneHoldsNoOtherLockEither) {
  HistoryBuilder history;
  history.key(1).done(0, "acquire").key(2).invoke(0, "acquire");
  HistoryBuilder stays(history);
  stays.ok(0, "acquire").key(1).done(1, "acquire");
  EXPECT_EQ(check(stays).verdict, Verdict::invalid) << "it is still there";
  HistoryBuilder after(history);
  after.info(0, "acquire").key(1).done(1, "acquire");
  EXPECT_EQ(check(after).verdict, Verdict::valid) << check(after).text;
  EXPECT_EQ(check(after.done(2, "acquire")).verdict, Verdict::invalid);
  HistoryBuilder meanwhile(history);
  meanwhile.key(1).done(1, "acquire").key(2).info(0, "acquire");
  EXPECT_EQ(check(meanwhile).verdict, Verdict::valid) << check(meanwhile).text;
}

enum class LockKind : std::uint8_t { plain, reentrant, idempotent };

// A lock that works. Who is gone holds nothing.
struct WorkingLock {
  LockKind kind = LockKind::plain;
  Process holder = 0;
  int times = 0;

  bool does(const char* f, Process process) {
    const bool is_holder = times > 0 && holder == process;
    if (f[0] == 'r') {
      if (is_holder) --times;
      return is_holder;
    }
    if (times > 0 && (!is_holder || kind == LockKind::plain)) return false;
    holder = process;
    times = kind == LockKind::reentrant ? times + 1 : 1;
    return true;
  }
  void lose(Process process) { times = holder == process ? 0 : times; }
};

// Three processes that acquire and release as they like, with any outcome; or two with those of a
// lock.
History random_locking(int ops, bool tokens, Rng& rng, WorkingLock* lock = nullptr) {
  HistoryBuilder history;
  struct Thread {
    Process process;
    const char* open = nullptr;
  };
  std::vector<Thread> threads{{0}, {1}, {2}};
  if (lock != nullptr) threads.pop_back();
  std::int64_t token = 10;
  while (ops > 0) {
    Thread& thread = threads[rng.below(threads.size())];
    if (thread.open == nullptr) {
      thread.open = rng.chance(1, 2) ? "acquire" : "release";
      history.invoke(thread.process, thread.open);
      --ops;
      continue;
    }
    const char* f = thread.open;
    thread.open = nullptr;
    const Process process = thread.process;
    const std::uint64_t dice = rng.below(8);
    // With tokens nobody acquires again what it has: they have a definition without that.
    if (dice == 0 || tokens) thread.process += 3;
    const bool refused = lock != nullptr ? !lock->does(f, process) : dice <= 2;
    if (dice == 0) {
      history.info(process, f);
      if (lock != nullptr) lock->lose(process);
    } else if (refused) {
      const Symbol why = f[0] == 'a' ? kTaken : kNotHeld;
      history.fail(process, f, {}, lock != nullptr ? why : Symbol());
    } else {
      const bool grants = tokens && f[0] == 'a';
      token += static_cast<std::int64_t>(rng.below(8)) - 1;
      history.ok(process, f, grants ? Value(token) : Value());
    }
  }
  return history;
}

// A lock that its holder may acquire again, and that one release frees. A state is its owner.
Model idempotent_mutex() {
  return {.name = "idempotent-mutex",
          .default_initial = "free",
          .by_process = true,
          .functions = {"acquire", "release"},
          .parse_initial = [](std::string_view) -> Result<Value> { return Value(); },
          .prepare = find_model("owner-aware-mutex")->prepare,
          .step = [](const Value& owner, const Call& call) -> std::optional<Value> {
            const bool is_owner = owner == call.argument;
            if (call.f == Symbol::of("release"))
              return is_owner ? std::optional(Value()) : std::nullopt;
            return is_owner || owner.is_nothing() ? std::optional(call.argument) : std::nullopt;
          }};
}

// Or never.
bool ends_in_info(const History& history, std::size_t invoked) {
  const auto end =
      std::find_if(history.begin() + static_cast<std::ptrdiff_t>(invoked) + 1, history.end(),
                   [&](const Op& op) { return op.process == history[invoked].process; });
  return end == history.end() || end->type == OpType::info;
}

// A process whose op ended in info is gone, and what it held may be free since that began: as if
// somebody had tried to release it in its name, as often as it acquired it.
History with_parting_releases(const History& history) {
  History longer;
  std::map<Process, int> acquired;
  Process somebody = 1000;
  for (std::size_t at = 0; at < history.size(); ++at) {
    const Op& op = history[at];
    longer.push_back(op);
    if (op.type == OpType::ok && op.f == Symbol::of("acquire")) ++acquired[op.process];
    if (op.type != OpType::invoke || !ends_in_info(history, at)) continue;
    for (int i = 0; i < acquired[op.process]; ++i) {
      Op release = invocation(Symbol::of("release"), op.process, op.key);
      release.process = somebody++;
      longer.push_back(release);
      longer.push_back(completion(release, OpType::info, kTimeout));
    }
  }
  return longer;
}

TEST(Lock, NoLockThatWorksIsAccused) {
  Rng rng(32);
  for (int i = 0; i < 6000; ++i) {
    WorkingLock lock{static_cast<LockKind>(i % 3)};
    const History history = random_locking(40, false, rng, &lock);
    ASSERT_EQ(check(history).verdict, expected_verdict(true, any_succeeded(history, "acquire")))
        << i << check(history).text;
  }
}

TEST(Lock, AcceptsWhatAnyKindOfLockAllowsAndNothingElse) {
  const std::array<Model, 3> kinds{*find_model("owner-aware-mutex"), *find_model("reentrant-mutex"),
                                   idempotent_mutex()};
  Rng rng(33);
  std::array<int, 3> alone{};  // by kind: that no other allows
  int invalid = 0;
  int valid = 0;
  for (int i = 0; i < scaled(3000); ++i) {
    WorkingLock lock{static_cast<LockKind>(i % 3)};
    const bool works = i % 2 == 0;
    const int ops = works ? 10 : 3 + static_cast<int>(rng.below(6));
    const History history = random_locking(ops, false, rng, works ? &lock : nullptr);
    const History longer = with_parting_releases(history);
    std::vector<std::size_t> allowing;
    for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
      const auto initial = kinds[kind].parse_initial(kinds[kind].default_initial);
      const Verdict verdict = checked(*make_linearizable(kinds[kind], *initial), longer).verdict;
      ASSERT_NE(verdict, Verdict::unknown) << i;
      if (verdict == Verdict::valid) allowing.push_back(kind);
    }
    const Report report = check(history);
    if (report.verdict == Verdict::unknown) {
      ASSERT_FALSE(allowing.empty()) << i;
      ASSERT_FALSE(any_succeeded(history, "acquire")) << i;
      continue;
    }
    (allowing.empty() ? invalid : valid) += 1;
    if (allowing.size() == 1) ++alone[allowing.front()];
    ASSERT_EQ(report.verdict, allowing.empty() ? Verdict::invalid : Verdict::valid)
        << i << report.text;
  }
  EXPECT_GT(invalid, scaled(300));
  EXPECT_GT(valid, scaled(300));
  EXPECT_GT(alone[1], scaled(10)) << "reentrant";
  EXPECT_GT(alone[2], scaled(10)) << "idempotent";
}

TEST(FencedLock, TokensGrowWithEveryGrant) {
  HistoryBuilder history;
  history.done(0, "acquire", 3).done(1, "acquire", 4);
  EXPECT_EQ(check_fenced(history).verdict, Verdict::valid) << "two holders are not its business";
  history.key(Value()).done(2, "acquire", 2);
  const Report report = check_fenced(history);
  EXPECT_THAT(report.reason, HasSubstr("process 2 was given the token 2, though process 1 had been "
                                       "given 4 before"));
  EXPECT_THAT(report.facts, Contains(Pair("failing_op", Value(4))));
}

TEST(FencedLock, NoTokenIsGivenTwice) {
  HistoryBuilder history;
  history.invoke(0, "acquire").invoke(1, "acquire").ok(0, "acquire", 3).ok(1, "acquire", 3);
  EXPECT_THAT(check_fenced(history).reason,
              HasSubstr("the token 3 was given twice, to process 0 and to process 1"));
  HistoryBuilder again;
  again.done(0, "acquire", 3).done(0, "release").done(0, "acquire", 3);
  EXPECT_EQ(check_fenced(again).verdict, Verdict::invalid);
  HistoryBuilder reentrant;
  reentrant.done(0, "acquire", 3).done(0, "acquire", 3).done(0, "release");
  EXPECT_EQ(check_fenced(HistoryBuilder(reentrant).done(1, "acquire", 4)).verdict, Verdict::valid);
  reentrant.done(0, "acquire", 3).done(0, "release").done(0, "release");
  EXPECT_EQ(check_fenced(reentrant).verdict, Verdict::valid) << "it was held all the time";
  EXPECT_EQ(check_fenced(reentrant.done(0, "acquire", 3)).verdict, Verdict::invalid);
}

TEST(FencedLock, AtTheSameTimeTheyMayComeInEitherOrder) {
  HistoryBuilder history;
  history.invoke(0, "acquire").invoke(1, "acquire").ok(0, "acquire", 4).ok(1, "acquire", 3);
  EXPECT_EQ(check_fenced(history).verdict, Verdict::valid);
  EXPECT_EQ(check_fenced(history.done(2, "acquire", 5)).verdict, Verdict::valid);
}

TEST(FencedLock, WithoutATokenNothingIsKnown) {
  EXPECT_THAT(check_fenced(HistoryBuilder().done(0, "acquire")).reason,
              HasSubstr("op 1: the acquire returned nil"));
  EXPECT_EQ(check_fenced(HistoryBuilder().invoke(0, "acquire").info(0, "acquire")).verdict,
            Verdict::unknown);
}

TEST(FencedLock, AgreesWithTheDefinition) {
  Rng rng(34);
  int invalid = 0;
  int valid = 0;
  for (int i = 0; i < 6000; ++i) {
    const History history = random_locking(3 + static_cast<int>(rng.below(6)), true, rng);
    const Report report = check_fenced(history);
    ASSERT_EQ(report.verdict == Verdict::unknown, !any_succeeded(history, "acquire")) << i;
    if (report.verdict == Verdict::unknown) continue;
    const bool holds = naively_fenced(history);
    (holds ? valid : invalid) += 1;
    ASSERT_EQ(report.verdict, holds ? Verdict::valid : Verdict::invalid) << i << report.text;
  }
  EXPECT_GT(invalid, 300);
  EXPECT_GT(valid, 600);
}

TEST(Lock, ReportsTheViolationOfTheKindOfLockThatFitsLongest) {
  HistoryBuilder history;
  history.done(0, "acquire").done(0, "acquire").done(0, "release").done(0, "release");
  history.done(1, "acquire").done(2, "acquire");
  EXPECT_THAT(checked(*make_lock(), history).reason, HasSubstr("two holders at once: process 2"));
}

TEST(Partings, AClientPartsAtAnOperationThatNeverEndsButTheNemesisDoesNot) {
  HistoryBuilder history;
  history.invoke(0, "acquire").done(0, "release").invoke(kNemesis, "kill").info(kNemesis, "kill");
  const std::vector<std::uint32_t> gone = partings(history);
  EXPECT_EQ(gone[0], 0U);
  EXPECT_EQ(gone[3], Operation::kOpen);
}

}  // namespace
}  // namespace faultline::lock_test

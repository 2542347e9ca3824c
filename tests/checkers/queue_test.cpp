#include "checkers/queue.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Report check_queue(const History& history, QueuePromise delivery = QueuePromise::exactly_once) {
  return checked(*make_queue(delivery), history);
}

HistoryBuilder& took(HistoryBuilder& history, Process process, int element) {
  return history.invoke(process, "dequeue").ok(process, "dequeue", element);
}

// Everything is healed, and a dequeue finds nothing.
HistoryBuilder& drained(HistoryBuilder& history) {
  history.invoke(kNemesis, "healed").info(kNemesis, "healed");
  return history.invoke(8, "dequeue").fail(8, "dequeue", {}, kEmpty);
}

TEST(Queue, AllThatWasPutInComesOutInAnyOrder) {
  HistoryBuilder history;
  history.done(0, "enqueue", 1).done(0, "enqueue", 2);
  took(history, 1, 2);
  took(history, 1, 1);
  EXPECT_EQ(check_queue(history).verdict, Verdict::valid) << "nothing is missing";
  EXPECT_EQ(check_queue(drained(history)).verdict, Verdict::valid);
}

TEST(Queue, NamesWhatIsLostAfterADrain) {
  HistoryBuilder history;
  history.key(4).done(0, "enqueue", 1).done(0, "enqueue", 2);
  took(history, 1, 2);
  const Report before = check_queue(history);
  EXPECT_EQ(before.verdict, Verdict::unknown);
  EXPECT_THAT(before.reason, HasSubstr("key 4: 1 acknowledged elements have not come out"));
  const Report report = check_queue(drained(history));
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_EQ(report.reason, "key 4: 1 was enqueued but never came out, and the queue is empty");
  EXPECT_THAT(report.text, HasSubstr("line 2 "));
  EXPECT_THAT(report.text, HasSubstr("line 11 "));
  EXPECT_THAT(report.facts, Contains(Pair("lost", Value(1))));
}

TEST(Queue, ADrainBeforeTheHealOrTheLastEnqueueIsNone) {
  HistoryBuilder history;
  history.done(0, "enqueue", 1).done(1, "dequeue");
  EXPECT_EQ(check_queue(history).verdict, Verdict::unknown);
  HistoryBuilder late;
  late.done(0, "enqueue", 1);
  took(late, 1, 1);
  drained(late).done(0, "enqueue", 2);
  EXPECT_EQ(check_queue(late).verdict, Verdict::unknown);
}

TEST(Queue, ADequeueOfUnknownOutcomeMayHaveTakenOne) {
  HistoryBuilder history;
  history.done(0, "enqueue", 1).invoke(1, "dequeue").info(1, "dequeue");
  const HistoryBuilder one = history;
  EXPECT_EQ(check_queue(drained(history)).verdict, Verdict::valid);
  HistoryBuilder two = one;
  two.done(0, "enqueue", 2);
  const Report report = check_queue(drained(two));
  EXPECT_EQ(report.verdict, Verdict::invalid);
  EXPECT_THAT(report.reason, HasSubstr("2 elements are missing; dequeues of unknown outcome can "
                                       "have taken only 1"));
  EXPECT_THAT(report.facts, Contains(Pair("missing", Value(2))));
  EXPECT_THAT(report.facts, Contains(Pair("lost", Value(1))));
}

TEST(Queue, WhetherADuplicateIsAllowedDependsOnThePromise) {
  HistoryBuilder history;
  history.done(0, "enqueue", 1);
  took(history, 1, 1);
  took(history, 2, 1);
  const Report once = check_queue(drained(history));
  EXPECT_EQ(once.verdict, Verdict::invalid);
  EXPECT_EQ(
      once.reason,
      "1 came out twice, of process 1 and of process 2, but was to be delivered exactly once");
  EXPECT_THAT(once.facts, Contains(Pair("delivery", Value("exactly-once"))));
  const Report more = check_queue(history, QueuePromise::at_least_once);
  EXPECT_EQ(more.verdict, Verdict::valid);
  EXPECT_THAT(more.facts, Contains(Pair("delivery", Value("at-least-once"))));
  EXPECT_THAT(more.facts, Contains(Pair("duplicated", Value(1))));
}

TEST(Queue, NamesWhatComesFromNowhere) {
  HistoryBuilder nobody;
  EXPECT_THAT(check_queue(took(nobody, 1, 5)).reason, HasSubstr("dequeued 5, which nobody"));
  EXPECT_THAT(check_queue(nobody.done(0, "enqueue", 5)).reason, HasSubstr("only later"));
  HistoryBuilder failed;
  failed.invoke(0, "enqueue", 5).fail(0, "enqueue", 5);
  EXPECT_THAT(check_queue(took(failed, 1, 5)).reason, HasSubstr("though the enqueue of it failed"));
}

TEST(Queue, WhatItCannotReadIsUnknown) {
  EXPECT_THAT(check_queue(HistoryBuilder().done(0, "enqueue", 1).done(0, "enqueue", 1)).reason,
              HasSubstr("enqueues 1 for the second time"));
  EXPECT_THAT(check_queue(HistoryBuilder().done(0, "push", 1)).reason, HasSubstr("expected"));
  EXPECT_THAT(check_queue(HistoryBuilder().invoke(0, "dequeue")).reason, HasSubstr("no enqueue"));
}

TEST(Queue, MissesNoElementWhoseEnqueueWasNotAcknowledged) {
  HistoryBuilder history;
  history.done(0, "enqueue", 1).invoke(0, "enqueue", 2).fail(0, "enqueue", 2);
  history.invoke(0, "enqueue", 3).info(0, "enqueue", 3);
  const Report report = check_queue(took(history, 1, 1));
  EXPECT_THAT(report.facts, Contains(Pair("enqueued", Value(1))));
  EXPECT_THAT(report.facts, Contains(Pair("missing", Value(0))));
}

}  // namespace
}  // namespace faultline

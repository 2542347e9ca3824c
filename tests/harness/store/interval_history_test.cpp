#include "harness/store/order/interval_history.hpp"

#include <gtest/gtest.h>

#include "tests/harness/store/client_op.hpp"

namespace faultline {
namespace {

RecordedHistory history_of(const std::vector<std::tuple<Process, Time, Time>>& intervals,
                           bool clients_are_told = true) {
  formats::IntervalHistory history;
  std::uint32_t line = 0;
  for (const auto& [client, call, end] : intervals) {
    Op invoked = op(0, OpType::invoke, "read");
    invoked.time = call;
    Op completed = completion(invoked, end == kNever ? OpType::info : OpType::ok);
    completed.time = end;
    history.add(client, invoked, completed, ++line);
  }
  RecordedHistory recorded;
  recorded.clients_are_told = clients_are_told;
  std::move(history).finish(recorded);
  return recorded;
}

// "3i" invocation, "3o" ok, "3?" info of process 3
std::string shown(const RecordedHistory& history) {
  std::string text;
  for (const Op& each : history.ops) {
    text += std::to_string(each.process);
    text += each.type == OpType::invoke ? "i " : each.type == OpType::ok ? "o " : "? ";
  }
  return text;
}

TEST(IntervalHistory, SortsByTime) {
  const RecordedHistory history = history_of({{1, 30, 40}, {2, 10, 50}, {1, 15, 20}});
  EXPECT_EQ(shown(history), "2i 1i 1o 1i 1o 2o ");
  EXPECT_EQ(history.lines, (std::vector<std::uint32_t>{2, 3, 3, 1, 1, 2}));
}

TEST(IntervalHistory, WhatTouchesIsConcurrent) {
  EXPECT_EQ(shown(history_of({{1, 10, 20}, {2, 20, 30}})), "1i 2i 1o 2o ");
  EXPECT_EQ(shown(history_of({{1, 20, 20}, {2, 20, 20}})), "1i 2i 1o 2o ");
}

TEST(IntervalHistory, AProcessHasOneOpOpen) {
  EXPECT_EQ(shown(history_of({{1, 10, 30}, {1, 20, 40}, {1, 50, 60}})), "1i 3i 1o 3o 3i 3o ");
  EXPECT_EQ(shown(history_of({{4, 10, 25}, {4, 20, 30}, {0, 1, 2}})), "0i 0o 4i 9i 4o 9o ");
}

TEST(IntervalHistory, AClientEndsAnOperationBeforeItBeginsTheNext) {
  EXPECT_EQ(shown(history_of({{1, 10, 20}, {1, 20, 30}})), "1i 1o 1i 1o ");
  EXPECT_EQ(shown(history_of({{1, 10, 20}, {1, 20, 20}, {1, 20, 30}})), "1i 1o 1i 1o 1i 1o ");
  EXPECT_EQ(shown(history_of({{1, 10, 20}, {1, 20, 30}}, false)), "1i 3i 1o 3o ")
      << "by different clients, perhaps";
  EXPECT_EQ(shown(history_of({{1, 10, 20}, {1, 20, 30}, {1, 28, 40}})), "1i 3i 1o 1i 3o 1o ")
      << "it works on several things at a time";
}

TEST(IntervalHistory, LinesTellWhatAClientDidFirstAtAMoment) {
  const RecordedHistory history = history_of({{1, 20, 20}, {1, 20, 20}, {1, 20, 30}});
  EXPECT_EQ(shown(history), "1i 1o 1i 1o 1i 1o ");
  EXPECT_EQ(history.lines, (std::vector<std::uint32_t>{1, 1, 2, 2, 3, 3}));
  EXPECT_EQ(history.notes.size(), 1U);
  EXPECT_EQ(shown(history_of({{1, 20, 20}, {1, 20, 20}, {2, 20, 20}})), "2i 1i 1o 1i 1o 2o ");
  EXPECT_EQ(shown(history_of({{1, 50, 60}, {1, 20, 20}, {1, 20, 20}})), "1i 3i 1o 3o 3i 3o ")
      << "its lines are in another order";
}

TEST(IntervalHistory, ThatSaysNothingOfOtherClients) {
  EXPECT_EQ(shown(history_of({{1, 10, 20}, {1, 20, 30}, {2, 20, 21}, {3, 5, 20}})),
            "3i 1i 2i 1o 1i 3o 2o 1o ");
  EXPECT_EQ(shown(history_of({{1, 10, 20}, {1, 20, 30}, {2, 10, 20}, {2, 20, 30}})),
            "1i 2i 5i 1o 1i 2o 1o 5o ")
      << "only one can be first";
}

TEST(IntervalHistory, WhatIsUnknownEndsTheProcess) {
  const RecordedHistory history = history_of({{1, 10, kNever}, {1, 20, 30}, {1, 40, kNever}});
  EXPECT_EQ(shown(history), "1i 3i 3o 3i 1? 3? ");
  EXPECT_EQ(history.ops.back().time, 40);
  EXPECT_EQ(history.clients, (std::map<Process, Process>{{3, 1}}));
}

// A lock is held by the client, whichever process stands for it.
TEST(IntervalHistory, FurtherProcessesOwnWhatTheClientDoes) {
  RecordedHistory history = history_of({{1, 10, kNever}, {1, 20, 30}, {0, 40, 50}});
  let_clients_own(history);
  for (const Op& op : history.ops) {
    const bool is_further = op.process == 3 && op.type == OpType::invoke;
    EXPECT_EQ(op.value, is_further ? Value(1) : Value()) << to_string(op);
  }
}

TEST(IntervalHistory, AClientHasOneProcessAgain) {
  RecordedHistory history =
      history_of({{1, 10, kNever}, {1, 20, 30}, {1, 40, kNever}, {1, 50, 60}});
  EXPECT_EQ(shown(history), "1i 3i 3o 3i 5i 5o 1? 3? ");
  join_clients(history);
  EXPECT_EQ(shown(history), "6i 1i 1o 7i 1i 1o 6? 7? ");
  RecordedHistory at_once = history_of({{1, 10, 30}, {1, 20, 40}});
  const std::string before = shown(at_once);
  join_clients(at_once);
  EXPECT_EQ(shown(at_once), before);
}

TEST(IntervalHistory, WhatAFurtherProcessWasGivenIsNotItsClient) {
  RecordedHistory history = history_of({{1, 10, kNever}, {1, 20, 30}});
  const auto given = std::ranges::find(history.ops, OpType::ok, &Op::type);
  given->value = 1;
  let_clients_own(history);
  EXPECT_EQ(given->value, Value(Value::List{Value::List{"token", 1}}));
}

}  // namespace
}  // namespace faultline

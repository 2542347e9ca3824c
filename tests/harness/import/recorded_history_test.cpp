// Tests the changes to a history that are made after reading, once the model is known.
#include "harness/store/recorded_history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/import/reading.hpp"

namespace faultline::recorded_history_test {
namespace {

TEST(RecordedHistory, OnlyTheInitialValueIsNoErrorAfterAll) {
  RecordedHistory history = good(
      "f,value,call,return,type,error\n"
      "read,TIMEOUT,1,2,,\nread,ERROR,3,4,,\nread,,5,6,fail,busy\n");
  const History before = history.ops;
  take_for_values(Value(Value::List{"TIMEOUT", "busy", 3}), history);
  ASSERT_EQ(history.ops.size(), 6U);
  EXPECT_EQ(to_string(history.ops[1]), R"(0 ok read "TIMEOUT")");
  EXPECT_TRUE(std::equal(before.begin() + 2, before.end(), history.ops.begin() + 2));
}

TEST(RecordedHistory, UnknownClientsAreOneOwnerUnlessAValueNamesIt) {
  RecordedHistory history;
  history.clients_are_told = false;
  history.ops = {op(1, OpType::invoke, "acquire"), op(2, OpType::invoke, "acquire", 7),
                 op(kNemesis, OpType::invoke, "kill")};
  let_clients_own(history);
  EXPECT_EQ(history.ops,
            (History{op(1, OpType::invoke, "acquire", 0), op(2, OpType::invoke, "acquire", 7),
                     op(kNemesis, OpType::invoke, "kill")}));
}

TEST(RecordedHistory, HasTransactionsOnlyIfTheyAreAskedFor) {
  const char* const text = "{:index 0 :type :invoke :f :txn :value [[:w 1 2]] :process 0}\n";
  EXPECT_TRUE(good(text, {.transactions = true}).transactions);
  EXPECT_FALSE(good(text).transactions);
}

}  // namespace
}  // namespace faultline::recorded_history_test

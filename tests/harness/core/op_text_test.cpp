#include "harness/core/tools/op_text.hpp"

#include <gtest/gtest.h>

namespace faultline {
namespace {

History read_of(Value argument, Value result) {
  History history{invocation(f::kRead, std::move(argument)),
                  invocation(f::kRead, std::move(result))};
  history.back().type = OpType::ok;
  return history;
}

TEST(OpText, ShowsAReadOfAnApiAsItsCall) {
  const History history =
      read_of(Value::List{"getTicket", R"({"id":"${first/id}"})", "*"},
              Value::List{"getTicket", R"({"id":"a"})", "*", "200", R"({"team":"storage"})"});
  EXPECT_EQ(OpText(history).label(history.front(), &history.back()),
            R"(getTicket {"id":"a"} -> 200 {"team":"storage"})");
}

TEST(OpText, DoesNotTakeTheTextsThatASetReturnsForACall) {
  const History history = read_of({}, Value::List{"a", "{}", "c", "d", "e"});
  EXPECT_EQ(OpText(history).label(history.front(), &history.back()),
            R"(read ["a" "{}" "c" "d" "e"])");
}

}  // namespace
}  // namespace faultline

#include "harness/api/draw/write_turns.hpp"

#include <gmock/gmock.h>

#include "harness/api/draw/call_mix.hpp"
#include "harness/core/api_driver.hpp"
#include "targets/engine/api/api_description.hpp"

namespace faultline::api::write_turns_test {

constexpr std::size_t kOpen = 0;
constexpr std::size_t kClose = 1;
constexpr std::size_t kEdit = 2;

std::shared_ptr<const TestedApi> rooms() {
  return folder::built_in_api(R"({"port": 1, "pools": {"n": {"from": 1000, "to": 999999}},
    "operations": [
      {"f": "open", "http": "POST /rooms/{room}/open", "value": {"room": {"pool": "n"}}},
      {"f": "close", "http": "POST /rooms/{room}/close", "value": {"room": {"pool": "n"}}},
      {"f": "edit", "http": "PATCH /rooms/{room}",
       "value": {"room": {"pool": "n"}, "body": {"seats?": {"pool": "n"}}}},
      {"f": "delete", "http": "DELETE /rooms/{room}", "value": {"room": {"pool": "n"}}},
      {"f": "list", "reads": true, "http": "GET /rooms"}]})");
}

Op fault(const char* delay, const char* links) {
  return completion(invocation(Symbol::of("start-packet"), Value::List{delay, "links", links}),
                    OpType::info);
}

// Returns how often each write has had its turn.
std::vector<int> take_turns(WriteTurns& turns, int count, Rng& rng) {
  std::vector<int> counts(4);
  for (int i = 0; i < count; ++i) {
    const std::size_t call = turns.next(rng).front();
    ++counts.at(call);
    turns.see_invocation(call);
    turns.see_outcome(call, false);
  }
  return counts;
}

TEST(WriteTurns, EachFaultMeetsEachWriteBeforeAnyComesAgain) {
  const auto api = rooms();
  WriteTurns turns(*api);
  Rng rng(1);
  take_turns(turns, 7, rng);
  turns.see_fault(fault("delay 250ms", "n1>n2"));
  EXPECT_THAT(take_turns(turns, 4, rng), testing::Each(1));
  turns.see_fault(fault("delay 500ms", "n1>n2"));
  const std::vector<int> first = take_turns(turns, 2, rng);
  turns.see_fault(fault("delay 500ms", "n2>n3"));
  const std::vector<int> second = take_turns(turns, 2, rng);
  for (std::size_t call = 0; call < first.size(); ++call) EXPECT_EQ(first[call] + second[call], 1);
}

TEST(WriteTurns, OptionalFieldsAddTurnsAndDeletionsHaveFew) {
  const auto api = rooms();
  WriteTurns turns(*api);
  Rng rng(1);
  EXPECT_THAT(take_turns(turns, 34, rng), testing::ElementsAre(8, 8, 16, 2));
  turns.leave_out(kEdit);
  EXPECT_EQ(take_turns(turns, 20, rng)[kEdit], 0);
}

TEST(WriteTurns, ARefusedWriteWaitsUntilAnotherOneHasTouchedItsThings) {
  const auto api = rooms();
  WriteTurns turns(*api);
  Rng rng(1);
  const auto succeed = [&](const Json& arguments) {
    turns.see_existing(Subject(api->calls[kOpen], arguments));
  };
  Json arguments{{"room", 1'000}, {"body", {{"seats", 1'000}}}};
  EXPECT_TRUE(turns.aim(kEdit, arguments, rng));
  succeed({{"room", 2'000}});
  turns.see_outcome(kEdit, true);
  succeed({{"floor", 3'000}});
  EXPECT_FALSE(turns.aim(kEdit, arguments, rng));
  succeed({{"room", 4'000}, {"body", {{"seats", 4'000}}}});
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(turns.aim(kEdit, arguments, rng));
  EXPECT_EQ(arguments, Json({{"room", 4'000}, {"body", {{"seats", 1'000}}}}));
}

TEST(WriteTurns, ARefusedWriteIsTriedAgainAfterSomeUnrelatedSuccesses) {
  const auto api = rooms();
  WriteTurns turns(*api);
  Rng rng(1);
  turns.see_outcome(kClose, true);
  for (int i = 0; i < 8; ++i) turns.see_existing(Subject(api->calls[kOpen], {{"floor", 3'000}}));
  Json arguments{{"room", 1'000}};
  EXPECT_TRUE(turns.aim(kClose, arguments, rng));
}

TEST(WriteTurns, ACallWithoutAPathOrABodyKeepsItsData) {
  const auto api = folder::built_in_api(R"({"port": 1, "client": ["true"], "operations": [
    {"f": "put", "value": {"key": {"from": 1, "to": 9}, "value": {"from": 1, "to": 9}}},
    {"f": "get", "reads": true}]})");
  WriteTurns turns(*api);
  turns.see_existing(Subject(api->calls[0], {{"key", 1}, {"value", 1}}));
  Rng rng(1);
  std::set<std::string> sent;
  for (int i = 0; i < 20; ++i) {
    Json arguments{{"key", 2}, {"value", 2}};
    turns.aim(0, arguments, rng);
    sent.insert(arguments.dump());
  }
  EXPECT_THAT(sent, testing::ElementsAre(R"({"key":1,"value":2})", R"({"key":2,"value":2})"));
}

TEST(WriteTurns, AWriteThatIsAlwaysRefusedFallsBehind) {
  const auto api = rooms();
  WriteTurns turns(*api);
  Rng rng(1);
  for (int i = 0; i < 40; ++i) turns.see_outcome(kClose, true);
  turns.see_fault(fault("delay 500ms", "n1>n2"));
  EXPECT_EQ(take_turns(turns, 20, rng)[kClose], 0);
}

TEST(WriteTurns, MostWritesOfAMixTakeTheirTurn) {
  CallMix mix(rooms(), std::nullopt);
  mix.prepare_for_twin();
  for (const char* name : {"open", "edit", "delete"}) {
    const Op sent = invocation(kApiCall, CallOp{name, {{"room", 4'711}}, name}.value());
    mix.see(sent);
    mix.see(completion(sent, OpType::ok));
  }
  Rng rng(1);
  int closes = 0;
  for (int i = 0; i < 100; ++i)
    closes += CallOp::of(mix.draw_at(kSecond, rng))->name == "close" ? 1 : 0;
  EXPECT_GT(closes, 75);
}

TEST(WriteTurns, ANewLeaderIsFirstAskedAboutTheLastWriteOfTheOldOne) {
  const auto repeats_under = [](const char* next_leader) {
    CallMix mix(rooms(), std::nullopt);
    mix.prepare_for_twin();
    const auto see_leader = [&mix](const char* node) {
      Op mark = invocation(f::kLeader, node);
      mark.process = kNemesis;
      mix.see(completion(mark, OpType::info));
    };
    see_leader("n1");
    mix.see(invocation(kApiCall, CallOp{"open", {{"room", 4'711}}, "c1"}.value()));
    see_leader(next_leader);
    Rng rng(1);
    int repeats = 0;
    for (int i = 0; i < 50; ++i) {
      const Json arguments = CallOp::of(mix.draw_at(kSecond, rng))->arguments;
      repeats += arguments.contains("room") && arguments["room"] == 4'711 ? 1 : 0;
    }
    return repeats;
  };
  EXPECT_EQ(repeats_under("n1"), 0);
  EXPECT_EQ(repeats_under("n2"), 50);
}

}  // namespace faultline::api::write_turns_test

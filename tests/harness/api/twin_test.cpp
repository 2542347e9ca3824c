#include <gmock/gmock.h>

#include "harness/api/twin/episodes.hpp"
#include "harness/api/twin/likeness.hpp"
#include "tests/effort.hpp"
#include "tests/harness/api/toy_history.hpp"

namespace faultline::api::twin_test {

using testing::HasSubstr;

TwinOutcome check(const toy::Run& run, const Twin& twin, const TestedApi& api = toy::described()) {
  return check_with_twin(run.history(), {api, twin});
}

Twin twin_of(const toy::Run& run) {
  return [&run](const TwinRun& asked) { return run.twin(asked); };
}

std::string text_of(const History& history) {
  std::string text;
  for (const Op& event : history) text += to_string(event) + "\n";
  return text;
}

// A finding says more than that the history has no order, since twins begin with the run's state.
TEST(Twin, AgreesWithBruteForce) {
  const int histories = scaled(3'000);
  int invalid = 0;
  int found = 0;
  int undecided = 0;
  for (int seed = 0; seed < histories; ++seed) {
    SCOPED_TRACE(seed);
    const bool has_bug = seed % 3 != 0;
    const toy::Run run(Rng(static_cast<std::uint64_t>(seed)), 10, has_bug);
    const TwinOutcome outcome = check(run, twin_of(run));
    const bool is_linearizable = run.is_linearizable();
    ASSERT_TRUE(has_bug || (is_linearizable && outcome.reason.empty())) << outcome.text;
    ASSERT_TRUE(is_linearizable || !outcome.reason.empty() || !outcome.doubt.empty())
        << text_of(run.history());
    invalid += is_linearizable ? 0 : 1;
    found += !is_linearizable && !outcome.reason.empty() ? 1 : 0;
    undecided += outcome.doubt.empty() ? 0 : 1;
  }
  EXPECT_GT(invalid, histories / 20);
  EXPECT_GT(found, invalid * 2 / 3);  // The others have too many writes that timed out.
  EXPECT_LT(undecided, histories / 10);
}

// Returns a run whose check has a finding.
toy::Run invalid_run() {
  for (std::uint64_t seed = 0;; ++seed) {
    toy::Run run(Rng(seed), 10, true);
    if (check(run, twin_of(run)).field.ends_with("/value")) return run;
  }
}

TEST(Twin, ShowsBothAnswers) {
  const toy::Run run = invalid_run();
  const TwinOutcome outcome = check(run, twin_of(run));
  EXPECT_THAT(outcome.text, testing::ContainsRegex("the run +the twin\n"));
  EXPECT_THAT(outcome.text, testing::ContainsRegex("\n> /value +[123] +[123]\n"));
  EXPECT_LT(outcome.checked, outcome.calls);
}

TEST(Twin, FindsNothingIfOneVariantAnswersOtherwise) {
  const toy::Run run = invalid_run();
  for (std::uint64_t variant = 2; variant <= 5; ++variant) {
    const TwinOutcome outcome = check(run, [&](const TwinRun& asked) {
      History history = run.twin(asked);
      CallOp last = *CallOp::of(history.back());
      last.status = "409";
      if (asked.variant == variant) history.back().value = last.value();
      return history;
    });
    EXPECT_EQ(outcome.reason, "");
    EXPECT_THAT(outcome.doubt, HasSubstr("two healthy twins answered"));
  }
}

TEST(Twin, GivesUpIfTheTwinEndsEarly) {
  const toy::Run run = invalid_run();
  const TwinOutcome outcome = check(run, [](const TwinRun&) { return History(); });
  EXPECT_EQ(outcome.reason, "");
  EXPECT_EQ(outcome.doubt, "the twin has ended early");
}

TEST(Twin, NeedsNoTwinForAWriteThatWasLost) {
  const Op write = invocation(kApiCall, CallOp{"push"}.value());
  Op mark = invocation(kCompareAnswers, kTwinOccasion);
  mark.process = kNemesis;
  const Twin none = [](const TwinRun&) -> History { throw std::logic_error("no twin is needed"); };
  const TwinOutcome outcome =
      check_with_twin({write, completion(write, OpType::info), mark}, {toy::described(), none});
  EXPECT_EQ(outcome.checked, 1);
}

TEST(Twin, AnEpisodeThatIsSentDuringAFaultBeginsBeforeThatFault) {
  const auto cuts_with = [](const std::vector<const char*>& functions) {
    History history;
    for (const std::string function : functions) {
      const bool is_call = function == "push";
      Op op = is_call ? invocation(kApiCall, CallOp{function}.value())
                      : invocation(Symbol::of(function), function == "kill" ? "n1" : kTwinOccasion);
      op.process = is_call ? 0 : kNemesis;
      op.time = std::ssize(history) * kSecond;
      history.insert(history.end(), {op, completion(op, is_call ? OpType::ok : OpType::info)});
    }
    std::vector<std::size_t> cuts;
    for (const Episode& one : episodes_of(history, toy::described(), false).all)
      cuts.push_back(one.cut);
    return cuts;
  };
  EXPECT_THAT(cuts_with({"push", "await", "kill", "push", "push", "compare-answers"}),
              testing::ElementsAre(0, 2));
  EXPECT_THAT(cuts_with({"push", "await", "push", "compare-answers"}), testing::ElementsAre(0, 4));
}

TEST(Twin, TakesAnErrorThatTheTwinLacksForALostWrite) {
  const Op push = invocation(kApiCall, CallOp{"push", {{"value", 1}}}.value());
  const Op pop = invocation(kApiCall, CallOp{"pop"}.value());
  Op mark = invocation(kCompareAnswers, kTwinOccasion);
  mark.process = kNemesis;
  const History history{push, toy::ended(push, {"push", {{"value", 1}}, "", "500"}), pop,
                        toy::ended(pop, {"pop", Json::object(), "", "404"}), mark};
  const Twin twin = [](const TwinRun& run) {
    toy::Store store;
    History its;
    for (const Op& op : run.calls) its.push_back(toy::ended(op, store.apply(*CallOp::of(op))));
    return its;
  };
  const TwinOutcome outcome = check_with_twin(history, {toy::described(), twin});
  EXPECT_EQ(outcome.checked, 2);
  EXPECT_EQ(outcome.doubt, "");
}

TEST(Twin, StopsAtAWriteThatIsNotLinearizable) {
  const toy::Run run = invalid_run();
  TestedApi api = toy::described();
  api.calls.front().is_linearizable = false;
  const TwinOutcome outcome = check(run, twin_of(run), api);
  EXPECT_EQ(outcome.reason, "");
  EXPECT_THAT(outcome.doubt, HasSubstr("create is listed in 'not_linearizable'"));
}

CallOp answered(const std::string& json) {
  return {"get", Json::object(), "c1", "200", Json::parse(json)};
}

TEST(Likeness, LearnsOnlyTheFieldsThatDifferInListsOfAnyOrder) {
  Likeness likeness({}, {});
  EXPECT_TRUE(likeness.learn(answered(R"([{"name":"a","n":1,"at":1},{"name":"b","n":2,"at":2}])"),
                             answered(R"([{"name":"b","n":2,"at":3},{"name":"a","n":1,"at":4}])")));
  EXPECT_THAT(likeness.varying(), testing::ElementsAre("get /*/at"));
  EXPECT_FALSE(likeness.learn(answered("[1]"), answered("[1,1]")));
}

TEST(Likeness, TakesAnObjectWithGeneratedKeysForAList) {
  Likeness likeness({}, {});
  EXPECT_TRUE(likeness.learn(answered(R"({"x1":{"n":1}})"), answered(R"({"y1":{"n":1}})")));
  Bindings bindings;
  const CallOp real = answered(R"({"z1":{"n":1}})");
  EXPECT_FALSE(likeness.compare(real, answered(R"({"x1":{"n":1}})"), bindings));
  EXPECT_TRUE(likeness.compare(real, answered(R"({"x1":{"n":2}})"), bindings));
}

TEST(Likeness, TakesArgumentsThatAreNoObjects) {
  const CallOp push{"push", 1};
  const Likeness likeness({}, {{invocation(kApiCall, push.value()), push}});
  EXPECT_TRUE(Likeness::have_like_arguments(push, push, {}));
  EXPECT_FALSE(Likeness::have_like_arguments(push, {"push", 2}, {}));
}

TEST(Likeness, SeesAGeneratedValueThatIsSentWithoutAReference) {
  Likeness likeness({}, {});
  const CallOp real = answered(R"({"id":"real-one","ModifyIndex":7})");
  ASSERT_TRUE(likeness.learn(real, answered(R"({"id":"twin-one","ModifyIndex":8})")));
  const auto passes = [&](const Json& arguments) {
    return likeness.passes_literally(real, invocation(kApiCall, CallOp{"use", arguments}.value()));
  };
  EXPECT_TRUE(passes({{"key", "items/real-one"}}));
  EXPECT_TRUE(passes({{"key", "cmVhbC1vbmU="}}));
  EXPECT_TRUE(passes({{"index", 7}}));
  EXPECT_FALSE(passes({{"size", 7}, {"key", "${c1/id}"}}));
}

TEST(Likeness, BindsIdsOneToOne) {
  RecordedCall made{invocation(kApiCall, CallOp{"get"}.value()), answered(R"({"id":"real-one"})")};
  const CallOp drawn{"use", {{"id", "${c1/id}"}}};
  const RecordedCall used{invocation(kApiCall, drawn.value()), {"use", {{"id", "real-one"}}}};
  Likeness likeness({}, {made, used});
  const CallOp twins = answered(R"({"id":"twin-one"})");
  ASSERT_TRUE(likeness.learn(twins, answered(R"({"id":"variant"})")));
  Bindings bindings;
  EXPECT_FALSE(likeness.compare(made.done, twins, bindings));
  EXPECT_FALSE(likeness.compare(made.done, twins, bindings));
  EXPECT_TRUE(likeness.compare(made.done, answered(R"({"id":"twin-two"})"), bindings));
  EXPECT_TRUE(likeness.compare(answered(R"({"id":"real-two"})"), twins, bindings));
}

}  // namespace faultline::api::twin_test

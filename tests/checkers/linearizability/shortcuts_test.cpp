// The shortcuts for long histories and for many keys: whatever they find is a linearization.
#include "checkers/linearizability/shortcuts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/linearizable.hpp"
#include "checkers/models/models.hpp"
#include "checkers/verify.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/random_history.hpp"
#include "tests/checkers/settings.hpp"

namespace faultline::shortcuts_test {
namespace {

bool go_on(std::size_t) {
  return true;
}

// The verifier uses the model, but not the search.
bool holds(const History& history, const Model& model, const Evidence& evidence) {
  const auto all = verify(history, model, evidence);
  return all &&
         std::ranges::all_of(*all, [](const auto& one) { return one.proof == Proof::holds; });
}

class ShortcutsProperty : public testing::TestWithParam<std::string> {};

TEST_P(ShortcutsProperty, FindOnlyLinearizations) {
  Rng rng = Rng(seed()).split(GetParam()).split("shortcuts");
  Model model = *find_model(GetParam());
  model.per_key = false;
  const Value initial = *model.parse_initial(model.default_initial);
  std::size_t valid = 0;
  std::size_t in_pieces = 0;
  std::size_t as_invoked = 0;
  for (std::uint64_t i = 0; i < histories_per_model(1500); ++i) {
    HistoryShape shape;
    shape.max_ops = rng.pick(std::vector<int>{4, 40});
    shape.values = rng.pick(std::vector<int>{2, 3, 100});
    History history = random_history(GetParam(), shape, rng);
    if (rng.chance(1, 2)) corrupt(GetParam(), shape, history, rng);
    const Partition key = split_by_key(history)->front();
    const ModelOptions options;
    const ReadContext with{history, model, initial, options};
    const Decision whole = *decide(history, key, model, initial);
    valid += whole.verdict == Verdict::valid ? 1 : 0;
    const auto check = [&](const std::optional<Decision>& found, std::size_t& count) {
      if (!found) return true;
      ++count;
      const Evidence evidence{
          GetParam(), initial, false, {{key.key, Verdict::valid, found->linearization}}};
      return holds(history, model, evidence) && found->ops == whole.ops;
    };
    PieceSizes sizes;
    sizes.operations = 1 + rng.below(8);
    sizes.overlap = rng.below(5);
    ASSERT_TRUE(check(linearize_in_pieces(with, key, {}, go_on, sizes), in_pieces) &&
                check(linearize_as_invoked(with, CallReader(history, model), key), as_invoked))
        << "FAULTLINE_SEED=" << seed() << ", history " << i << "\n"
        << print(history);
  }
  EXPECT_GT(in_pieces, valid * 3 / 4);
  EXPECT_GT(as_invoked, valid / 10);
}

INSTANTIATE_TEST_SUITE_P(Models, ShortcutsProperty,
                         testing::Values("register", "cas-register", "mutex"),
                         [](const auto& parameter) { return as_word(parameter.param); });

TEST(Shortcuts, AWriteMayTakeEffectManyPiecesAfterItCrashed) {
  HistoryBuilder builder;
  builder.invoke(1, "write", 99).info(1, "write", 99);
  for (int i = 0; i < 30; ++i) builder.done(0, "write", i);
  builder.done(0, "read", 99);
  const History history = builder;
  const Value initial;
  const ModelOptions options;
  const ReadContext with{history, *find_model("register"), initial, options};
  const Partition key = split_by_key(history)->front();
  EXPECT_TRUE(linearize_in_pieces(with, key, {}, go_on, {4, 1}));
  EXPECT_FALSE(
      linearize_in_pieces(with, key, {}, [](std::size_t done) { return done < 8; }, {4, 1}));
}

TEST(Shortcuts, LeaveViolationsToTheSearch) {
  const auto add = [](History& history, Symbol f, int key, int value) {
    Op op = invocation(f, value, key);
    op.process = 0;
    history.push_back(op);
    history.push_back(completion(op, OpType::ok));
  };
  History history;
  for (int i = 0; i < 50'000; ++i) add(history, f::kWrite, 0, i);
  for (int key = 1; key < 10; ++key) add(history, f::kWrite, key, 1);
  const Model& model = *find_model("register");
  const auto checker = make_linearizable(model, Value());
  const auto decided = [](const char* by, int keys) {
    return testing::Contains(std::pair<std::string, Value>(by, keys));
  };
  const Report valid = checker->check(history);
  EXPECT_EQ(valid.verdict, Verdict::valid);
  EXPECT_THAT(valid.facts, decided("decided_piecewise", 1));
  EXPECT_TRUE(holds(history, model, *valid.evidence));
  for (int key = 10; key < 10'000; ++key) add(history, f::kWrite, key, 1);
  add(history, f::kRead, 77, 2);
  const Report invalid = checker->check(history);
  EXPECT_THAT(invalid.reason, testing::StartsWith("key 77: "));
  EXPECT_THAT(invalid.facts, decided("decided_invocation-order", 9'999));
  EXPECT_TRUE(holds(history, model, *invalid.evidence));
}

}  // namespace
}  // namespace faultline::shortcuts_test

// The checker does no work that cannot change its verdict, and copes with a system that refuses it
// threads or files.
#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/resource.h>

#include <atomic>
#include <system_error>
#include <thread>

#include "checkers/linearizability/decide_all.hpp"
#include "checkers/memory_use.hpp"
#include "checkers/online.hpp"
#include "tests/checkers/linearizability/scenario_object.hpp"

namespace faultline::resources_test {
namespace {

using Objects = std::vector<std::shared_ptr<const ObjectHistory>>;

Objects copies(std::size_t count, const ScenarioObject& scenario) {
  Objects objects(count, std::make_shared<const ObjectHistory>(scenario.object));
  return objects;
}

// The model is a counter that counts how often it is asked.
struct CheckerWork : testing::Test {
  static inline std::atomic<int> prepared = 0;
  static inline std::atomic<int> steps = 0;
  Model model = *find_model("counter");

  void SetUp() override {
    prepared = steps = 0;
    model.prepare = [](Call call, const ModelOptions& options) {
      ++prepared;
      return find_model("counter")->prepare(std::move(call), options);
    };
    model.step = [](const Value& state, const Call& call) {
      ++steps;
      return find_model("counter")->step(state, call);
    };
  }
};

TEST_F(CheckerWork, AValidObjectIsSearchedOnce) {
  const ScenarioObject valid(model, "0 add 1; 0 read -> 1");
  ASSERT_EQ(decide(valid.object, model).verdict, Verdict::valid);
  const int alone = steps.exchange(0);
  ASSERT_EQ(decide_all(copies(1, valid), model, {}).front().decision.verdict, Verdict::valid);
  EXPECT_EQ(steps, alone);
}

TEST_F(CheckerWork, AnObjectWhoseTurnComesAfterAViolationIsNotSearched) {
  const std::size_t more_than_threads = std::thread::hardware_concurrency() + 2;
  const auto all = decide_all(copies(more_than_threads, {model, "0 read -> 1"}), model,
                              {.stop_at_violation = true});
  EXPECT_TRUE(all.back().skipped);
  expect_phrases(all.back().decision.reason, "before its turn");
}

TEST_F(CheckerWork, TheMonitorReadsEachOperationTwiceAtMostHoweverOftenItSettles) {
  const auto monitor = make_online(model, 0);
  for (const Op& op : parse_scenario(numbered(100, "0 add 1;"))) {
    monitor->see(op);
    monitor->settle();
  }
  EXPECT_LE(prepared, 200);
}

TEST_F(CheckerWork, TheMonitorJudgesNothingAfterAViolation) {
  const auto monitor = make_online(model, 0);
  for (const Op& op : parse_scenario(numbered(5, "key #; 0 read -> 1;"))) monitor->see(op);
  monitor->settle();
  EXPECT_TRUE(monitor->violated());
  EXPECT_EQ(prepared, 1);
}

TEST(CheckerResources, WithoutAnyThreadTheCallerGetsAnError) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "a sanitizer changes how memory is used";
#endif
  const ScenarioObject valid("counter", "0 add 1");
  pthread_attr_t usual{};
  pthread_attr_t huge{};
  ASSERT_EQ(pthread_getattr_default_np(&usual), 0);
  pthread_attr_init(&huge);
  pthread_attr_setstacksize(&huge, std::size_t{1} << 60);
  ASSERT_EQ(pthread_setattr_default_np(&huge), 0);
  EXPECT_THROW(decide_all(copies(1, valid), valid.model, {.time = {}}), std::system_error);
  pthread_setattr_default_np(&usual);
  pthread_attr_destroy(&huge);
  pthread_attr_destroy(&usual);
}

TEST(CheckerResources, TheMemoryInUseIsZeroIfNoFileCanBeOpened) {
  EXPECT_GT(resident_bytes(), 0U);
  rlimit usual{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit none{0, usual.rlim_max};
  setrlimit(RLIMIT_NOFILE, &none);
  const std::size_t bytes = resident_bytes();
  setrlimit(RLIMIT_NOFILE, &usual);
  EXPECT_EQ(bytes, 0U);
}

}  // namespace
}  // namespace faultline::resources_test

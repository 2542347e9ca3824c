#include "checkers/rejudging.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "checkers/unique_ids.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::rejudging_test {
namespace {

// Ids from 1 on, each given once; or the last one twice.
History ids(int count, bool last_is_old) {
  HistoryBuilder history;
  for (int id = 1; id <= count; ++id) {
    history.invoke(0, "generate").ok(0, "generate", last_is_old && id == count ? 1 : id);
  }
  return history;
}

bool finds(const History& history) {
  const auto monitor = rejudge(make_unique_ids());
  for (const Op& op : history) {
    monitor->see(op);
    monitor->settle();
  }
  return monitor->violated();
}

TEST(Rejudging, FindsAViolationSoonAfterItHappened) {
  History history = ids(200, true);
  EXPECT_FALSE(finds(ids(400, false)));
  const History later = ids(200, false);
  history.insert(history.end(), later.begin(), later.end());
  EXPECT_TRUE(finds(history));
}

TEST(Rejudging, JudgesOnAThreadOfItsOwn) {
  const auto monitor = rejudge(make_unique_ids());
  monitor->start();
  for (const Op& op : ids(200, true)) monitor->see(op);
  // The thread may have judged just before the violation. It judges again only when the history
  // has grown by half, so the history must go on.
  HistoryBuilder later;
  for (int id = 201; id <= 300; ++id) later.invoke(0, "generate").ok(0, "generate", id);
  for (const Op& op : History(later)) monitor->see(op);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (!monitor->violated() && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  EXPECT_TRUE(monitor->violated());
}

// Adds up the sizes of the histories that it is given.
class Measuring final : public Checker {
 public:
  explicit Measuring(std::size_t& events) : events_(events) {}
  std::string name() const override { return "measuring"; }
  Report check(const History& history, const Watch&) const override {
    events_ += history.size();
    return {};
  }

 private:
  std::size_t& events_;
};

TEST(Rejudging, CostsAtMostThreeTimesTheLastJudgement) {
  std::size_t judged = 0;
  const auto monitor = rejudge(std::make_unique<Measuring>(judged));
  const History history = ids(1000, false);
  for (const Op& op : history) {
    monitor->see(op);
    monitor->settle();
  }
  EXPECT_GT(judged, 0U);
  EXPECT_LE(judged, 3 * history.size());
}

}  // namespace
}  // namespace faultline::rejudging_test

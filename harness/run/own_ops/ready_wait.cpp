#include "harness/run/own_ops/ready_wait.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/run/own_ops/polling.hpp"

namespace faultline {
namespace {

class ReadyWait {
 public:
  ReadyWait(Environment& environment, std::unique_ptr<ReadinessPower> readiness)
      : environment_(environment), readiness_(std::move(readiness)) {}

  Task<Op> carry_out(Op op) {
    constexpr Duration kInterval = 250 * kMillisecond;
    Clock& clock = environment_.clock();
    // No look begins after kMaxReadyWait.
    const PollTimes times{clock.now() + kMaxReadyWait - kInterval + 1, rest_for(kInterval)};
    const std::function<Task<bool>()> look = [this] { return are_all_ready(); };
    const bool are_ready = co_await poll_until(clock, times, look);
    co_return completion(op, OpType::info,
                         are_ready ? Symbol() : Symbol::of("a node is not ready yet"));
  }

 private:
  // A node whose program has ended is not asked: no wait would make it ready.
  Task<bool> are_all_ready() {
    LaunchingPower* const launching = environment_.powers().launching;
    std::vector<Task<std::string>> questions;
    for (NodeId node = 0; node < environment_.size(); ++node) {
      const bool has_ended = launching != nullptr && !launching->death(node).empty();
      if (!has_ended) questions.push_back(readiness_->why_not_ready(node));
    }
    const std::vector<std::string> answers = co_await all_of(std::move(questions));
    co_return std::ranges::all_of(answers, &std::string::empty);
  }

  Environment& environment_;
  const std::unique_ptr<ReadinessPower> readiness_;
};

}  // namespace

void add_ready_wait(OwnOps& ops, Environment& environment,
                    std::unique_ptr<ReadinessPower> readiness) {
  if (readiness == nullptr) return;
  const auto wait = std::make_shared<ReadyWait>(environment, std::move(readiness));
  ops.rows.push_back({.f = kAwaitReady,
                      .carry_out = std::bind_front(&ReadyWait::carry_out, wait),
                      .notifies_after_fault = true});
}

}  // namespace faultline

#include "harness/run/own_ops/ready_wait.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/ready_op.hpp"
#include "harness/core/tools/all_of.hpp"

namespace faultline {
namespace {

class ReadyWaits final : public Nemesis {
 public:
  ReadyWaits(std::unique_ptr<Nemesis> nemesis, Environment& environment,
             std::unique_ptr<ReadinessPower> readiness)
      : nemesis_(std::move(nemesis)), environment_(environment), readiness_(std::move(readiness)) {}

  std::vector<Symbol> functions() const override {
    std::vector<Symbol> all = nemesis_->functions();
    all.push_back(kAwaitReady);
    return all;
  }

  std::optional<Op> propose(Rng& rng) const override { return nemesis_->propose(rng); }
  std::vector<Op> healing() const override { return nemesis_->healing(); }
  std::string objection(const Op& op) const override {
    return op.f == kAwaitReady ? "" : nemesis_->objection(op);
  }

  Task<Op> invoke(Op op) override {
    Task<Op> task = op.f == kAwaitReady ? await_ready(op) : nemesis_->invoke(op);
    Op done = co_await std::move(task);
    co_return done;
  }

 private:
  Task<Op> await_ready(Op op) {
    constexpr Duration kInterval = 250 * kMillisecond;
    Clock& clock = environment_.clock();
    const Time deadline = clock.now() + kMaxReadyWait;
    Op done = completion(op, OpType::info);
    for (;;) {
      const bool are_ready = co_await are_all_ready();
      if (are_ready) co_return done;
      if (clock.now() + kInterval > deadline) break;
      co_await sleep_until(clock, clock.now() + kInterval);
    }
    done.error = Symbol::of("a node is not ready yet");
    co_return done;
  }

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

  const std::unique_ptr<Nemesis> nemesis_;
  Environment& environment_;
  const std::unique_ptr<ReadinessPower> readiness_;
};

}  // namespace

std::unique_ptr<Nemesis> with_ready_waits(std::unique_ptr<Nemesis> nemesis,
                                          Environment& environment,
                                          std::unique_ptr<ReadinessPower> readiness) {
  if (readiness == nullptr || nemesis->functions().empty()) return nemesis;
  return std::make_unique<ReadyWaits>(std::move(nemesis), environment, std::move(readiness));
}

}  // namespace faultline

#include "harness/scenario/random/bursts.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"

namespace faultline {
namespace {

constexpr Duration kGapBetweenBursts = 200 * kMillisecond;

class InBursts final : public Generator {
 public:
  InBursts(const Bursts& bursts, Gen ops) : bursts_(bursts), ops_(std::move(ops)) {}

  Next next(const Gen& self, const Context& context) const override {
    Next upcoming = faultline::next(ops_, context);
    if (upcoming.kind == Next::Kind::op) {
      // With an op that lies ahead, the interpreter would forget that the pause before the next
      // fault has begun. That fault and this op would then put each other off again and again.
      const Time time = bursts_.earliest(upcoming.op.time);
      if (time > context.time) return Next::wait(self, time);
    }
    upcoming.rest = bursts_.pace(std::move(upcoming.rest));
    return upcoming;
  }

  Gen update(const Gen& /*self*/, const Context& context, const Op& event) const override {
    return bursts_.pace(faultline::update(ops_, context, event));
  }

 private:
  const Bursts& bursts_;
  Gen ops_;
};

bool cuts_nodes_off(const Op& done) {
  if (!is_fault_or_cure(done) || is_cure(done.f)) return false;
  if (const auto strike = Strike::of(done)) return strike->fault.effect == Effect::isolate;
  const FaultKind* const kind = fault_kind_of(done.f);
  return kind != nullptr && kind->has(FaultKind::drops_packets);
}

}  // namespace

// About four operations come before a fault that is expected.
Bursts::Bursts(const TestPlan& plan)
    : size_(plan.burst),
      clients_(plan.concurrency),
      lead_(4 * kSecond / std::max(plan.rate, 1)),
      rng_(Rng(plan.seed).split("bursts")),
      left_(size_),
      max_silence_(std::min(2 * kSecond, plan.recovery_bound / 5)) {}

void Bursts::see(const Op& op) {
  if (size_ == 0) return;
  if (op.is_nemesis()) {
    // A strike waits for its point, which nodes mostly reach by what clients make them do.
    if (op.type == OpType::invoke ? op.f == kStrike : is_fault_or_cure(op)) begin_burst();
    // A node that is cut off takes one write of each client, and its log then differs by those.
    if (op.type != OpType::invoke && cuts_nodes_off(op)) {
      left_ = std::max(left_, clients_);
      silent_until_ = 0;
    }
    // Further writes hide some bugs of catching up, since they bring a newer snapshot or entry.
    if (is_fault_or_cure(op) && is_cure(op.f) && rng_.chance(1, 3))
      silent_until_ = op.time + rng_.between(max_silence_ / 8, max_silence_);
  } else if (op.type == OpType::invoke) {
    left_ = std::max(left_ - 1, 0);
    latest_ = op.time;
  } else if (op.type == OpType::ok) {
    if (op.time - served_ > 4 * kGapBetweenBursts) begin_burst();
    served_ = op.time;
  }
}

// Now and then a burst is long, so that logs grow and nodes take snapshots.
void Bursts::begin_burst() {
  constexpr int kLongBurst = 8;
  left_ = std::max(left_, rng_.chance(1, 24) ? kLongBurst * size_ : size_);
}

Gen Bursts::pace(Gen ops) const {
  return ops && size_ > 0 ? std::make_shared<InBursts>(*this, std::move(ops)) : ops;
}

Time Bursts::earliest(Time wanted) const {
  wanted = std::max(wanted, silent_until_);
  if (left_ > 0) return wanted;
  const Time quiet = latest_ + kGapBetweenBursts;
  return std::max(wanted, wanted < due_ ? std::min(quiet, due_ - lead_) : quiet);
}

}  // namespace faultline

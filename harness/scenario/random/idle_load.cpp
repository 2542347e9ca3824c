#include "harness/scenario/random/idle_load.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace faultline {
namespace {

class SlowerWhileFailing final : public Generator {
 public:
  SlowerWhileFailing(Gen ops, const bool& is_resting, int failures, Time latest)
      : ops_(std::move(ops)), is_resting_(is_resting), failures_(failures), latest_(latest) {}

  Next next(const Gen& self, const Context& context) const override {
    if (is_resting_) return Next::wait(self);
    Next upcoming = faultline::next(ops_, context);
    const bool is_op = upcoming.kind == Next::Kind::op;
    if (is_op && failures_ == kMaxFailures) {
      upcoming.op.time = std::max(upcoming.op.time, latest_ + kGap);
    }
    upcoming.rest = with(std::move(upcoming.rest), failures_, is_op ? upcoming.op.time : latest_);
    return upcoming;
  }

  Gen update(const Gen& /*self*/, const Context& context, const Op& event) const override {
    int failures = event.type == OpType::ok ? 0 : std::min(failures_ + 1, kMaxFailures);
    if (event.type == OpType::invoke) failures = failures_;
    return with(faultline::update(ops_, context, event), failures, latest_);
  }

 private:
  static constexpr int kMaxFailures = 12;
  static constexpr Duration kGap = 50 * kMillisecond;

  Gen with(Gen ops, int failures, Time latest) const {
    return ops ? std::make_shared<SlowerWhileFailing>(std::move(ops), is_resting_, failures, latest)
               : nullptr;
  }

  Gen ops_;
  const bool& is_resting_;
  int failures_;  // in a row
  Time latest_;   // when the latest operation was invoked
};

}  // namespace

Gen slower_while_failing(Gen ops, const bool& is_resting) {
  return ops ? std::make_shared<SlowerWhileFailing>(std::move(ops), is_resting, 0, 0) : nullptr;
}

}  // namespace faultline

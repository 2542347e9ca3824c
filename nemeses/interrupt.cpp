#include "nemeses/interrupt.hpp"

#include "harness/core/faults/functions.hpp"
#include "harness/core/thread_power.hpp"

namespace faultline {
namespace {

class Interruptions final : public Nemesis {
 public:
  explicit Interruptions(ThreadPower& power) : power_(power) {}

  std::vector<Symbol> functions() const override { return {kStartInterrupt, kStopInterrupt}; }
  std::optional<Op> propose(Rng& /*rng*/) const override {
    return invocation(goes_on_ ? kStopInterrupt : kStartInterrupt);
  }
  Task<Op> invoke(Op op) override {
    goes_on_ = op.f == kStartInterrupt;
    power_.interrupt_threads(goes_on_);
    co_return completion(op, OpType::info);
  }
  std::vector<Op> healing() const override {
    if (!goes_on_) return {};
    return {invocation(kStopInterrupt)};
  }

 private:
  ThreadPower& power_;
  bool goes_on_ = false;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_interrupt(const NemesisContext& context) {
  auto* const power = dynamic_cast<ThreadPower*>(context.environment->powers().processes);
  if (power == nullptr) {
    return Error{"interrupt: this environment cannot interrupt threads; --env virtual can"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<Interruptions>(*power));
}

}  // namespace faultline

#include "nemeses/hold.hpp"

#include <stdexcept>

#include "harness/core/hold.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {
namespace {

class HoldNemesis final : public Nemesis {
 public:
  HoldNemesis(const NemesisContext& context, HoldPower& power)
      : power_(power), size_(context.environment->size()), victims_(context.victims()) {}

  std::vector<Symbol> functions() const override { return {kStartHolds, kStopHolds, kHoldThread}; }
  std::optional<Op> propose(Rng& /*rng*/) const override { return std::nullopt; }
  std::vector<Op> healing() const override { return {}; }

  std::string objection(const Op& op) const override {
    if (op.f != kHoldThread) return op.value.is_nothing() ? "" : "it takes no value";
    const Result<Hold> hold = Hold::parse(op.value);
    if (!hold) return hold.error().message;
    const Result<Nodes> nodes = nodes_of(*hold);
    return nodes ? "" : nodes.error().message;
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    if (op.f == kStartHolds) power_.start_holds(victims_);
    if (op.f == kStopHolds) power_.stop_holds();
    if (op.f == kHoldThread) {
      const Hold hold = *Hold::parse(op.value);
      power_.hold_thread(hold, *nodes_of(hold));
    }
    co_return completion(op, OpType::info);
  }

 private:
  Result<Nodes> nodes_of(const Hold& hold) const {
    if (hold.node == Hold().node) return victims_;
    return parse_nodes(hold.node, size_);
  }

  HoldPower& power_;
  const int size_;
  const Nodes victims_;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_hold(const NemesisContext& context) {
  auto* const power = dynamic_cast<HoldPower*>(context.environment->powers().processes);
  if (power == nullptr)
    return Error{"hold: this environment cannot hold threads; --env virtual can"};
  return std::unique_ptr<Nemesis>(std::make_unique<HoldNemesis>(context, *power));
}

}  // namespace faultline

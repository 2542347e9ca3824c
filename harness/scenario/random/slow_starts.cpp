#include "harness/scenario/random/slow_starts.hpp"

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/node.hpp"
#include "harness/core/point.hpp"

namespace faultline {
namespace {

// An upgrade waits for its node by itself.
bool restarts_a_node(const FaultKind& kind, Symbol f) {
  return kind.function(f)->has(FaultFunction::restarts) && kind.name != kUpgradeNemesis;
}

bool kills_a_node(Symbol f) {
  const FaultKind* const kind = fault_kind_of(f);
  if (kind == nullptr) return false;
  return kind->function(f)->leaves == Harm::down || f == kStrike || restarts_a_node(*kind, f);
}

bool starts_a_node(Symbol f) {
  const FaultKind* const kind = fault_kind_of(f);
  if (kind == nullptr) return false;
  return (f == kind->cure.f && kind->strike.leaves == Harm::down) || f == kRecover ||
         restarts_a_node(*kind, f);
}

}  // namespace

void SlowStarts::see(const Op& op) {
  if (is_quick_) return;
  if (!op.is_nemesis()) return see_client(op);
  if (op.type != OpType::invoke && op.error.empty()) see_nemesis(op);
}

// A client may get its answer from another node than its own. So it proves nothing if the cluster
// is known to start slowly.
void SlowStarts::see_client(const Op& op) {
  if (!start_ || was_slow_at_first() || op.time - start_->time > kMaxQuickStart) return;
  if (!start_->nodes.contains(node_name(op.process % cluster_.nodes))) return;
  if (op.type == OpType::invoke) start_->clients.insert(op.process);
  if (op.type == OpType::ok && start_->clients.contains(op.process)) is_quick_ = true;
}

void SlowStarts::see_nemesis(const Op& done) {
  if (const std::optional<Strike> strike = Strike::of(done)) {
    const Effect effect = strike->fault.effect;
    if (effect != Effect::kill && effect != Effect::power && !is_disk_error(effect)) return;
    struck_down_.insert(strike->node);
  }
  if (done.f == kRecover) {
    const std::set<std::string> nodes = nodes_in(done.value);
    if (std::erase_if(struck_down_, [&](const auto& one) { return nodes.contains(one); }) == 0) {
      return;
    }
  }
  if (done.f != kAwaitReady && !kills_a_node(done.f) && !starts_a_node(done.f)) return;
  if (start_) {
    const Duration since = done.time - start_->time;
    is_quick_ = done.f == kAwaitReady && since <= kMaxQuickStart;
    restarted_for_ += since;
    start_.reset();
  }
  if (starts_a_node(done.f)) start_ = Start{done.time, nodes_in(done.value), rng_.chance(4, 5)};
}

bool SlowStarts::puts_off(const Op& fault, Time now) const {
  if (is_quick_ || !start_ || !start_->is_spared || !kills_a_node(fault.f)) return false;
  const Duration since = now - start_->time;
  // Some nodes are slow only when they have a log to read.
  const bool is_slow = was_slow_at_first() || restarted_for_ + since > kMaxQuickStart;
  return is_slow && since < cluster_.start_timeout;
}

}  // namespace faultline

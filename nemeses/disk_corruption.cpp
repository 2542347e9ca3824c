#include "nemeses/disk_corruption.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdint>
#include <set>
#include <stdexcept>
#include <utility>

#include "harness/core/disk_power.hpp"
#include "harness/core/faults/functions.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {
namespace {

class DiskCorruption final : public Nemesis {
 public:
  DiskCorruption(const NemesisContext& context, CorruptionPower& power)
      : environment_(*context.environment), power_(power), victims_(context.victims()) {}

  std::vector<Symbol> functions() const override { return {kStartCorruption, kStopCorruption}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (!corrupt_.empty()) return invocation(kStopCorruption);
    const int size = static_cast<int>(victims_.size());
    std::set<NodeId> hit = ever_hit_;
    if (const auto* const others = dynamic_cast<const DamagePower*>(&power_)) {
      hit.merge(others->damaged_nodes());
    }
    const bool may_hit_another = std::ssize(hit) < size - majority(size);
    const Nodes nodes = may_hit_another ? victims_ : Nodes(hit.begin(), hit.end());
    const NodeId node = rng.pick(nodes);
    const std::string_view damage = kDiskDamages.at(rng.below(kDiskDamages.size()));
    return invocation(kStartCorruption, Value(fmt::format("{}={}", node_name(node), damage)));
  }

  std::string objection(const Op& op) const override {
    if (op.f == kStopCorruption) return {};
    const auto victim = victim_of(op);
    return victim ? "" : victim.error().message;
  }

  Task<Op> invoke(Op op) override {
    Op done = completion(op, OpType::info);
    if (op.f == kStopCorruption) {
      done.value = stop();
      co_return done;
    }
    const auto victim = victim_of(op);
    if (!victim) throw std::runtime_error(victim.error().message);
    corrupt_.insert(victim->node);
    ever_hit_.insert(victim->node);
    ProcessPower& processes = *environment_.powers().processes;
    const bool was_running = processes.kill(victim->node);  // else another nemesis will start it
    power_.start_corruption(victim->node, victim->damage);
    if (was_running) processes.start(victim->node);
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (corrupt_.empty()) return {};
    return {invocation(kStopCorruption)};
  }

 private:
  struct Victim {
    NodeId node;
    DiskDamage damage;
  };

  Result<Victim> victim_of(const Op& op) const {
    const std::string text = op.value.is_text() ? op.value.text() : "";
    const std::size_t equals = text.find('=');
    const auto damage = parse_disk_damage(std::string_view(text).substr(equals + 1));
    const auto nodes = parse_nodes(text.substr(0, equals), environment_.size());
    if (damage && nodes && nodes->size() == 1) return Victim{nodes->front(), *damage};
    return Error{fmt::format(
        "expected one of the nodes and its damage, as in \"n1=old-blocks\"; known are {}",
        fmt::join(kDiskDamages, ", "))};
  }

  // A program that notices the damage may end. Returns the value of the completion.
  Value stop() {
    const Powers powers = environment_.powers();
    Nodes started;
    std::uint64_t reads = 0;
    for (const NodeId node : std::exchange(corrupt_, {})) {
      reads += power_.stop_corruption(node);
      const bool has_ended = powers.launching != nullptr && !powers.launching->death(node).empty();
      if (has_ended && powers.processes->start(node)) started.push_back(node);
    }
    return Value::List{node_names(started), static_cast<std::int64_t>(reads)};
  }

  Environment& environment_;
  CorruptionPower& power_;
  const Nodes victims_;
  std::set<NodeId> corrupt_;  // the nodes whose disks return wrong data now
  std::set<NodeId> ever_hit_;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_disk_corruption(const NemesisContext& context) {
  auto* const power = dynamic_cast<CorruptionPower*>(context.environment->powers().processes);
  if (power == nullptr) {
    return Error{"disk-corruption: this environment cannot inject disk faults; --env virtual can"};
  }
  if (context.victims().size() < 3) {
    return Error{"disk-corruption: it needs three nodes, so that a majority keeps intact data"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<DiskCorruption>(context, *power));
}

}  // namespace faultline

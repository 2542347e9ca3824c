#include "nemeses/disk_damage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <stdexcept>

#include "harness/core/disk_power.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {
namespace {

class LastingDamage final : public Nemesis {
 public:
  LastingDamage(const NemesisContext& context, DamagePower& power, bool wipes)
      : environment_(*context.environment),
        power_(power),
        victims_(context.victims()),
        wipes_(wipes),
        f_(Symbol::of(wipes ? "wipe" : "file-damage")) {}

  std::vector<Symbol> functions() const override { return {f_}; }

  std::optional<Op> propose(Rng& rng) const override {
    const std::set<NodeId> hit = power_.damaged_nodes();
    const int size = static_cast<int>(victims_.size());
    const bool may_hit_another = std::ssize(hit) < size - majority(size);
    const Nodes nodes = may_hit_another ? victims_ : Nodes(hit.begin(), hit.end());
    const std::string node = node_name(rng.pick(nodes));
    if (wipes_) return invocation(f_, Value(node));
    const std::string_view damage = kFileDamages.at(rng.below(kFileDamages.size()));
    return invocation(f_, Value(fmt::format("{}={}", node, damage)));
  }

  std::string objection(const Op& op) const override {
    const auto victim = victim_of(op);
    return victim ? "" : victim.error().message;
  }

  Task<Op> invoke(Op op) override {
    const auto victim = victim_of(op);
    if (!victim) throw std::runtime_error(victim.error().message);
    Op done = completion(op, OpType::info);
    if (victim->damage && !power_.has_synced_file(victim->node)) {
      done.error = Symbol::of("no synced file");
      co_return done;
    }
    ProcessPower& processes = *environment_.powers().processes;
    LaunchingPower* const launching = environment_.powers().launching;
    const bool has_ended = launching != nullptr && !launching->death(victim->node).empty();
    const bool was_running = processes.kill(victim->node);
    if (victim->damage) {
      power_.damage_file(victim->node, *victim->damage);
    } else {
      power_.wipe(victim->node);
    }
    if (was_running || has_ended) processes.start(victim->node);  // else another nemesis will
    co_return done;
  }

  std::vector<Op> healing() const override { return {}; }

 private:
  struct Victim {
    NodeId node;
    std::optional<FileDamage> damage;
  };

  Result<Victim> victim_of(const Op& op) const {
    const std::string text = op.value.is_text() ? op.value.text() : "";
    const std::size_t equals = wipes_ ? std::string::npos : text.find('=');
    const auto damage = parse_file_damage(std::string_view(text).substr(equals + 1));
    const auto nodes = parse_nodes(text.substr(0, equals), environment_.size());
    if ((wipes_ || damage) && nodes && nodes->size() == 1) return Victim{nodes->front(), damage};
    if (wipes_) return Error{"expected one of the nodes, as in \"n1\""};
    return Error{fmt::format(
        "expected one of the nodes and its damage, as in \"n1=truncated\"; known are {}",
        fmt::join(kFileDamages, ", "))};
  }

  Environment& environment_;
  DamagePower& power_;
  const Nodes victims_;
  const bool wipes_;
  const Symbol f_;
};

Result<std::unique_ptr<Nemesis>> make_lasting_damage(const NemesisContext& context, bool wipes) {
  const char* const name = wipes ? "wipe" : "file-damage";
  auto* const power = dynamic_cast<DamagePower*>(context.environment->powers().processes);
  if (power == nullptr) {
    return Error{
        fmt::format("{}: this environment cannot inject disk faults; --env virtual can", name)};
  }
  if (context.victims().size() < 3) {
    return Error{
        fmt::format("{}: it needs three nodes, so that a majority keeps intact data", name)};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<LastingDamage>(context, *power, wipes));
}

}  // namespace

Result<std::unique_ptr<Nemesis>> make_file_damage(const NemesisContext& context) {
  return make_lasting_damage(context, false);
}

Result<std::unique_ptr<Nemesis>> make_wipe(const NemesisContext& context) {
  return make_lasting_damage(context, true);
}

}  // namespace faultline

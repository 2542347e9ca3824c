#include "nemeses/maintenance.hpp"

#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/this_coro.hpp>
#include <stdexcept>
#include <string>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "nemeses/grudge.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

constexpr std::int64_t kLongestRepeatingMs = 60'000;

class Compaction final : public Nemesis {
 public:
  explicit Compaction(std::unique_ptr<MaintenancePower> power) : power_(std::move(power)) {}

  std::vector<Symbol> functions() const override { return {kCompactStore}; }
  std::vector<Op> healing() const override { return {}; }

  // Often so few that whoever follows the changes is behind, or none.
  std::optional<Op> propose(Rng& rng) const override {
    constexpr std::array<std::int64_t, 7> kKept{0, 0, 0, 1, 10, 100, 1'000};
    return invocation(kCompactStore, Value(kKept[rng.below(kKept.size())]));
  }

  Task<Op> invoke(Op op) override {
    if (!op.value.is_integer() || op.value.integer() < 0) {
      throw std::runtime_error("expected the number of changes to keep");
    }
    const Result<void> compacted = co_await power_->compact(op.value.integer());
    Op done = completion(op, OpType::info);
    if (!compacted) done.error = Symbol::of(compacted.error().message);
    co_return done;
  }

 private:
  const std::unique_ptr<MaintenancePower> power_;
};

class Defragmentation final : public Nemesis {
 public:
  Defragmentation(const NemesisContext& context, std::unique_ptr<MaintenancePower> power)
      : context_(context),
        power_(std::move(power)),
        victims_(victims_of(context, "defragmentation")) {}

  std::vector<Symbol> functions() const override { return {kDefragment, kBeginDefragment}; }
  std::vector<Op> healing() const override { return {}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (is_after_event(context_, victims_) && rng.chance(1, 2)) {
      return invocation(kDefragment, kEvent);
    }
    if (rng.chance(1, 2)) return invocation(kDefragment, node_names(victims_));
    const std::int64_t size = std::ssize(victims_);
    std::int64_t drawn = rng.between(0, size);
    if (drawn == size && context_.target->has_leader()) return invocation(kDefragment, kLeader);
    if (drawn == size) drawn = rng.between(0, size - 1);
    return invocation(kDefragment, node_name(victims_[static_cast<std::size_t>(drawn)]));
  }

  Task<Op> invoke(Op op) override {
    Op done = completion(op, OpType::info);
    if (op.value.is_list()) {
      const Result<void> defragmented = co_await defragment_while_behind(op.value.list());
      if (!defragmented) done.error = Symbol::of(defragmented.error().message);
      co_return done;
    }
    std::string name = names_in(op);
    if (name == kLeader || name == kEvent) {
      const std::optional<NodeId> node = co_await node_meant_among(context_, name, victims_);
      if (!node) {
        done.error = Symbol::of(name == kLeader ? "no leader known" : "no such node now");
        co_return done;
      }
      name = node_name(*node);
    }
    const auto nodes = parse_nodes(name, context_.environment->size());
    if (!nodes) throw std::runtime_error(nodes.error().message);
    if (nodes->empty()) throw std::runtime_error("expected nodes to defragment, or \"leader\"");
    done.value = Value(name);
    const auto executor = co_await asio::this_coro::executor;
    for (const NodeId node : *nodes) {
      if (op.f == kBeginDefragment) {  // The next fault is meant to make it fail.
        asio::co_spawn(executor, power_->defragment(node), asio::detached);
        continue;
      }
      const Result<void> defragmented = co_await power_->defragment(node);
      if (!defragmented) done.error = Symbol::of(defragmented.error().message);
    }
    co_return done;
  }

 private:
  // It stops as soon as the node has caught up, since one more defragmentation would write the
  // node's files anew, and so hide what the last one did to them.
  Task<Result<void>> defragment_while_behind(Value::List parts) const {
    const bool has_shape = parts.size() == 2 && parts[0].is_text() && parts[1].is_integer() &&
                           parts[1].integer() >= 0 && parts[1].integer() <= kLongestRepeatingMs;
    const auto nodes = parse_nodes(has_shape ? parts[0].text() : "", context_.environment->size());
    if (!nodes || nodes->size() != 1) {
      throw std::runtime_error(R"(expected a node and at most 60000 ms, as in ["n3",10000])");
    }
    Clock& clock = context_.environment->clock();
    const Time deadline = clock.now() + parts[1].integer() * kMillisecond;
    const std::optional<NodeId> leader = co_await node_meant(context_, kLeader);
    if (!leader) co_return Error{"no leader known"};
    const std::uint64_t goal = co_await position_of(*leader);
    for (;;) {
      const Result<void> defragmented = co_await power_->defragment(nodes->front());
      if (!defragmented) co_return defragmented;
      const std::uint64_t position = co_await position_of(nodes->front());
      if (position >= goal || clock.now() >= deadline) co_return defragmented;
    }
  }

  // Returns how many changes the node has applied, or 0 if it does not say.
  Task<std::uint64_t> position_of(NodeId node) const {
    const auto contents = context_.target->contents(*context_.environment);
    if (contents == nullptr || !contents->has_contents(node)) co_return 0;
    const Result<Holdings> held = co_await contents->holdings(node);
    co_return held && !held->now.empty() ? held->now.front().position.value_or(0) : 0;
  }

  const NemesisContext context_;
  const std::unique_ptr<MaintenancePower> power_;
  const Nodes victims_;
};

Result<std::unique_ptr<MaintenancePower>> power_of(const NemesisContext& context, const char* name,
                                                   bool (MaintenancePower::*can)() const) {
  auto power = context.target->maintenance(*context.environment);
  if (power == nullptr || !(*power.*can)()) {
    return Error{
        std::string(name) +
        ": this target has no command for it; etcd has, and a folder can name one in 'faults'"};
  }
  if (victims_of(context, name).empty()) {
    return Error{std::string(name) + ": all nodes of its role are exempt from faults"};
  }
  return power;
}

}  // namespace

Result<std::unique_ptr<Nemesis>> make_compaction(const NemesisContext& context) {
  auto power = power_of(context, "compaction", &MaintenancePower::can_compact);
  if (!power) return power.error();
  return std::unique_ptr<Nemesis>(std::make_unique<Compaction>(std::move(*power)));
}

Result<std::unique_ptr<Nemesis>> make_defragmentation(const NemesisContext& context) {
  auto power = power_of(context, "defragmentation", &MaintenancePower::can_defragment);
  if (!power) return power.error();
  return std::unique_ptr<Nemesis>(std::make_unique<Defragmentation>(context, std::move(*power)));
}

}  // namespace faultline

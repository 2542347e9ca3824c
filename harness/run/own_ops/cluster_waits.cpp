#include "harness/run/own_ops/cluster_waits.hpp"

#include <algorithm>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

bool lags_behind(const Contents& held, const Contents& other) {
  if (held.part != other.part) return false;
  return held.position && other.position ? held.position < other.position : held.data != other.data;
}

class ScenarioOps final : public Nemesis {
 public:
  ScenarioOps(std::unique_ptr<Nemesis> nemesis, Environment& environment, Target& target)
      : nemesis_(std::move(nemesis)), environment_(environment), target_(target) {}

  std::vector<Symbol> functions() const override {
    std::vector<Symbol> all = nemesis_->functions();
    all.insert(all.end(),
               {kAwait, kMissedStep, kExpectOutcome, kExpectElections, kExcuseExpectations});
    return all;
  }
  std::optional<Op> propose(Rng& rng) const override { return nemesis_->propose(rng); }
  std::vector<Op> healing() const override { return nemesis_->healing(); }
  std::string objection(const Op& op) const override {
    if (!is_of_scenario(op.f)) return nemesis_->objection(op);
    if (op.f != kAwait || ClusterWait::of(op.value)) return "";
    return "expected a wait as a scenario records it";
  }
  Task<Op> invoke(Op op) override {
    return is_of_scenario(op.f) ? carry_out(std::move(op)) : nemesis_->invoke(std::move(op));
  }

 private:
  Task<Op> carry_out(Op op) {
    Op done = completion(op, OpType::info);
    std::optional<ClusterWait> wait = ClusterWait::of(op.value);
    if (op.f != kAwait || !wait) co_return done;
    Clock& clock = environment_.clock();
    const Time deadline = clock.now() + wait->patience;
    for (;;) {
      Task<Value> look = wait->what == "leader"  ? look_for_leader(*wait)
                         : wait->what == "ready" ? look_at_readiness(*wait)
                                                 : look_at_contents(*wait);
      wait->found = co_await std::move(look);
      if (!wait->found.is_nothing() || wait->patience == 0) break;
      co_await sleep_until(clock, clock.now() + wait->interval);
      if (clock.now() >= deadline) break;
    }
    done.value = wait->value();
    co_return done;
  }

  Task<Value> look_for_leader(const ClusterWait& wait) {
    const std::optional<Leader> leader = co_await target_.leader(environment_);
    if (!leader || !wait.nodes.contains(leader->node)) co_return Value();
    const LeaderMark mark{node_name(leader->node), leader->term};
    const LeaderMark former = LeaderMark::of(wait.other);
    if (mark.node == former.node && mark.term <= former.term) co_return Value();
    co_return mark.value();
  }

  Task<Value> look_at_readiness(const ClusterWait& wait) {
    if (!readiness_) readiness_ = target_.readiness(environment_);
    for (const NodeId node : wait.nodes) {
      if (!readiness_) break;
      const std::string why = co_await readiness_->why_not_ready(node);
      if (!why.empty()) co_return Value();
    }
    co_return names_of(wait.nodes);
  }

  // The other nodes are asked first, since clients may write meanwhile.
  Task<Value> look_at_contents(const ClusterWait& wait) {
    if (!contents_) contents_ = target_.contents(environment_);
    if (!contents_) co_return Value();
    const NodeSet others = nodes_of(plain_text(wait.other));
    const std::optional<std::vector<Contents>> goal = co_await held_by(others);
    const std::optional<std::vector<Contents>> held = co_await held_by(wait.nodes);
    if (!goal || !held) co_return Value();
    for (const Contents& one : *held) {
      if (std::ranges::any_of(*goal, std::bind_front(lags_behind, one))) co_return Value();
    }
    co_return names_of(wait.nodes);
  }

  Task<std::optional<std::vector<Contents>>> held_by(const NodeSet& nodes) {
    std::vector<Contents> all;
    for (const NodeId node : nodes) {
      if (!contents_->has_contents(node)) continue;
      const Result<Holdings> holdings = co_await contents_->holdings(node);
      if (!holdings) co_return std::nullopt;
      all.insert(all.end(), holdings->now.begin(), holdings->now.end());
    }
    co_return all;
  }

  const std::unique_ptr<Nemesis> nemesis_;
  Environment& environment_;
  Target& target_;
  std::unique_ptr<ReadinessPower> readiness_;
  std::unique_ptr<ContentsPower> contents_;
};

}  // namespace

Value ClusterWait::value() const {
  Value::List parts{what, names_of(nodes), patience / kMillisecond, interval / kMillisecond, other};
  if (!found.is_nothing()) parts.push_back(found);
  return parts;
}

std::optional<ClusterWait> ClusterWait::of(const Value& value) {
  Value::List parts = value.items();
  parts.resize(6);
  const std::string what = plain_text(parts[0]);
  const std::optional<Range> patience = count_in(parts[2]);
  const std::optional<Range> interval = count_in(parts[3]);
  if (!is_among(what, "leader ready caught-up") || !patience || !interval || interval->min == 0 ||
      is_among("clients", plain_text(value)))
    return std::nullopt;
  return ClusterWait{what,
                     nodes_of(plain_text(parts[1])),
                     patience->min * kMillisecond,
                     interval->min * kMillisecond,
                     parts[4],
                     parts[5]};
}

std::optional<Leader> ClusterWait::leader() const {
  const LeaderMark mark = LeaderMark::of(found);
  const std::optional<NodeId> node = what == "leader" ? node_named(mark.node) : std::nullopt;
  return node ? std::optional(Leader(*node, mark.term)) : std::nullopt;
}

std::unique_ptr<Nemesis> with_scenario_ops(std::unique_ptr<Nemesis> nemesis,
                                           Environment& environment, Target& target) {
  return std::make_unique<ScenarioOps>(std::move(nemesis), environment, target);
}

}  // namespace faultline::scenario

#include "harness/scenario/random/random_run.hpp"

#include <algorithm>

#include "harness/core/election_time.hpp"
#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/generators/generators.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/run/own_ops/comparison.hpp"
#include "harness/run/syscall_budget.hpp"
#include "harness/scenario/player/player.hpp"
#include "harness/scenario/random/idle_load.hpp"
#include "harness/scenario/random/single_faults.hpp"
#include "harness/scenario/random/walk.hpp"

namespace faultline::scenario {
namespace {

bool takes_nodes_out(Symbol f) {
  const FaultKind* const kind = fault_kind_of(f);
  return f == kStrike ||
         (kind != nullptr && kind->has(FaultKind::takes_nodes_out) && f == kind->strike.f);
}

class RandomRun final : public Director {
 public:
  explicit RandomRun(DirectorSetup setup) : setup_(std::move(setup)) {}

  Gen main_phase() override {
    if (plan_.target == kCommandTarget) return gen::clients(parts_.workload->generator(), faults());
    // With a rate of 0 clients do nothing for all that time.
    Gen ops = plan_.rate == 0 ? gen::sleep(plan_.time_limit)
                              : gen::stagger(kSecond / plan_.rate, parts_.workload->generator());
    if ((has(kStrike) || plan_.sequences > 0) && traits_.runs_programs)
      ops = slower_while_failing(std::move(ops), is_comparing_);
    if (plan_.rate > 0) ops = bursts_.pace(std::move(ops));
    Gen all = gen::time_limit(plan_.time_limit,
                              gen::clients(std::move(ops), setup_.with_quiet_periods(faults())));
    if (plan_.syscall_limit == 0) return all;
    const auto unless_spent = [this](const Gen& rest, const Context& context, const Op& event) {
      return is_spent() ? nullptr : update(rest, context, event);
    };
    return gen::on_update(unless_spent, std::move(all));
  }

  void see(const Op& op) override {
    stage_.see(op);
    player_.see(op);
    singles_.see(op);
    bursts_.see(op);
    for (; branches_ < plan_.branches.size() && plan_.branches[branches_].time <= op.time;
         ++branches_)
      player_.stop();
    if (op.type == OpType::invoke) return;
    if (!op.is_nemesis()) {
      is_serving_ = op.type == OpType::ok;
      if (is_serving_) served_ = op.time;
      if (is_serving_ && op.f != f::kRead) ++written_;
    } else if ((is_fault_or_cure(op.f) && !is_about_holds(op.f)) || op.f == kAwaitReady) {
      see_fault(op);
    }
  }

  void see_leader(const Leader& leader) override {
    player_.cast().see_leader(leader);
    if (leader_ && (leader_->node != leader.node || leader_->others != leader.others))
      steady_since_ = stage_.now();
    leader_ = leader;
  }
  void see_death() override { has_seen_death_ = true; }

 private:
  enum class Turn : std::uint8_t { single_fault, walk, failover };

  bool has(Symbol f) const { return std::ranges::count(functions_, f) > 0; }
  bool is_healed() const { return parts_.nemesis->healing().empty(); }
  // Heals are counted, too.
  bool is_spent() const {
    if (budget_.must_break_off(disturbed_ > 0)) return true;
    return budget_.is_spent_by_faults() && faults_ / 2 >= SyscallBudget::kMinFaults;
  }

  // First the cluster is seen to work for a while.
  Gen faults() {
    if (std::ranges::none_of(functions_, [](Symbol f) { return is_fault_or_cure(f); }))
      return nullptr;
    Gen holds = has(kStartHolds) ? gen::once(invocation(kStartHolds)) : nullptr;
    if (holds && plan_.nemeses.size() == 1) return holds;
    begin_turn();
    const auto turn = [this](const Context& context, std::int64_t i) {
      const auto round = [this, i](const Context& then, std::int64_t made) {
        return made == 0 ? singles_.round(then, i + faults_of_scenarios_) : nullptr;
      };
      if (!stage_.is_busy()) return round(context, 0);
      return gen::sequence(
          {stateful(std::bind_front(&Stage::next, &stage_)), gen::numbered(round)});
    };
    return gen::sequence({holds, gen::sleep(plan_.nemesis_interval), gen::numbered(turn)});
  }

  void see_fault(const Op& done) {
    if (is_fault_or_cure(done)) disturbed_ = done.time;
    written_ = 0;
    ++faults_;
    if (stage_.is_busy()) {
      ++faults_of_scenarios_;
    } else {
      begin_turn();
    }
  }

  // A branch ends the walk that is under way, and draws the next ones.
  Rng rng_of_turn() const {
    if (branches_ == 0) return singles_.rng_before(faults_).split(turns_);
    return Rng(plan_.branches[branches_ - 1].seed)
        .split(static_cast<std::uint64_t>(faults_))
        .split(turns_);
  }

  void begin_turn() {
    if (is_check_due() || choose() != Turn::single_fault) stage_.start(play_scenarios());
  }

  Turn choose() const {
    Rng rng = rng_of_turn();
    const bool is_busy = singles_.is_change_under_way();
    if (!is_busy && is_failover_due() && !draw_failover(walk_setup(), rng).steps.empty())
      return Turn::failover;
    const auto percent = static_cast<std::uint32_t>(plan_.sequences);
    if (is_healed() && rng.chance(percent, 100) && std::ranges::any_of(functions_, takes_nodes_out))
      return Turn::walk;
    // Strikes come only in walks.
    if (!has(kStrike)) return Turn::single_fault;
    if (is_busy || !parts_.nemesis->propose(rng)) return Turn::walk;
    // The program may have no points. Other faults are healed after their usual time.
    if ((faults_ > 0 && disturbed_ == 0) || singles_.has_lasted()) return Turn::single_fault;
    return rng.chance(1, 2) ? Turn::walk : Turn::single_fault;
  }

  WalkSetup walk_setup() const {
    // The first round is the one that is most likely to hit, so a short run repeats only that.
    const int rounds = disturbed_ == 0 ? 1 : 8;
    int abilities = parts_.walk_abilities;
    if (plan_.power_failure != "none") abilities |= WalkSetup::power;
    if (!plan_.preferred.empty()) abilities |= WalkSetup::preferences;
    return {plan_.nemeses, abilities, election_time(traits_.runs_programs, plan_.time_limit),
            rounds};
  }

  // Faults of a few seconds never outlast a lease of 30 s. So a leader that has stayed for a fifth
  // of the run is taken out for as long as it takes. A third of the runs leave that out, since some
  // systems never fail over.
  bool is_failover_due() const {
    const Duration steady = plan_.time_limit / 5;
    const bool is_short = steady < 6 * std::max(plan_.nemesis_interval, kSecond);
    if (!leader_ || plan_.nodes < 2 || is_short || rng_for(plan_, "failovers").chance(1, 3))
      return false;
    return stage_.now() >= steady_since_ + steady &&
           stage_.now() + std::max(failover_took_, steady) < begin_ + plan_.time_limit;
  }

  Task<> play_scenarios() {
    for (;; ++turns_) {
      const Turn turn = choose();
      if (is_check_due()) co_await check_progress();
      if (turn == Turn::single_fault) co_return;
      const bool is_failover = turn == Turn::failover;
      // Other faults may keep the other nodes from taking over.
      if (is_failover) co_await heal_all();
      const Rng rng = rng_of_turn().split("steps");
      if (!singles_.is_change_under_way()) co_await await_calm(rng.split(0));
      const Time begin = stage_.now();
      const Scenario steps = (is_failover ? draw_failover : draw_walk)(walk_setup(), rng.split(1));
      player_.set_patience(is_failover ? plan_.time_limit / 3 * 2 : patience_);
      co_await player_.play(steps, rng);
      if (is_failover) failover_took_ = (steady_since_ = stage_.now()) - begin;
      co_await heal_all();
      if (stage_.now() == begin) co_await stage_.sleep(kMillisecond);
    }
  }

  // A scenario begins as soon as the cluster serves again, so that little time goes into steady
  // load.
  Task<> await_calm(Rng rng) {
    const Op comparison = compare_now();
    if (singles_.compares_before(faults_)) co_await stage_.inject(comparison);
    const Duration interval = plan_.nemesis_interval;
    const std::function<bool()> serves = [this] { return served_ > disturbed_; };
    co_await stage_.until(serves, disturbed_ + kIntervalsOfLongFault * interval - stage_.now());
    co_await stage_.sleep(rng.between(1, interval / 4 + 1));
    const Op kill = invocation(kKillNodes);
    co_await spare_starting_nodes(kill);
  }

  // A strike may aim at the start itself. A node may not get ready while others are out, so the
  // wait is short then.
  Task<> spare_starting_nodes(Op fault) {
    const Op wait = invocation(kAwaitReady);
    while (fault.f != kStrike && singles_.puts_off(fault, stage_.now())) {
      co_await stage_.inject(wait);
      if (!is_healed()) break;
    }
  }

  Task<> heal_all() {
    const std::vector<Op> cures = parts_.nemesis->healing();
    for (const Op& cure : cures) co_await stage_.inject(cure);
  }

  // The next fault often cures a node that is stuck, and so hides the bug. That matters only where
  // faults are dense. A cluster need not serve if a node has ended by itself.
  bool checks_progress() const {
    const bool is_dense = (has(kStrike) && plan_.nodes > 1) || plan_.sequences > 0;
    return traits_.emulates_kernel && is_dense && plan_.time_limit > plan_.recovery_bound &&
           !has(kStartHolds) && !has_seen_death_;
  }

  bool is_check_due() const {
    const bool is_starved = disturbed_ - served_ > kIntervalsOfLongFault * plan_.nemesis_interval;
    return checks_progress() && faults_ > 0 && is_healed() &&
           (is_starved || rng_of_turn().split("progress").chance(3, 4));
  }

  // harness/verdict judges how long this takes. Clients rest in the end, since writes cure, too.
  Task<> check_progress() {
    co_await until_written(1, 3 * plan_.recovery_bound);
    if (!has(kCompare)) co_return;
    const Op comparison = quiet_comparison();
    is_comparing_ = true;
    co_await stage_.inject(comparison);
    co_await stage_.sleep(kMoment);
    is_comparing_ = false;
    co_await stage_.sleep(kMoment);
  }

  Task<bool> until_written(std::int64_t count, Duration patience) {
    const auto has_written = [this, count] {
      if (is_serving_ && written_ < count) bursts_.keep_up();
      return written_ >= count;
    };
    return stage_.until(has_written, patience);
  }

  Task<> await_writes(std::int64_t count) {
    if (!player_.cast().has_majority()) co_return;
    co_await until_written(count, std::min(patience_, 3 * walk_setup().election));
    // A cluster that is stuck must stay so for long enough to be judged.
    if (checks_progress() && player_.must_serve())
      co_await until_written(1, 2 * plan_.recovery_bound);
    if (is_check_due()) co_await check_progress();
  }

  const DirectorSetup setup_;
  const TestPlan& plan_ = setup_.plan;
  Parts& parts_ = setup_.parts;
  const EnvironmentTraits traits_ = traits_of(plan_.environment);
  const std::vector<Symbol> functions_ = parts_.functions();
  const Duration patience_ = std::min(plan_.recovery_bound, plan_.time_limit / 4);
  const SyscallBudget budget_{plan_, *parts_.environment};
  Bursts bursts_{plan_};
  SingleFaults singles_{setup_, bursts_};
  Stage stage_{setup_, parts_.environment->clock()};
  Player player_{setup_,
                 stage_,
                 patience_,
                 nullptr,
                 {std::bind_front(&RandomRun::await_writes, this),
                  std::bind_front(&RandomRun::spare_starting_nodes, this)}};

  std::int64_t faults_ = 0;  // These two count faults and heals.
  std::int64_t faults_of_scenarios_ = 0;
  std::uint64_t turns_ = 0;   // So many scenarios were played.
  std::size_t branches_ = 0;  // So many branches of the plan have begun.
  bool has_seen_death_ = false;
  Time disturbed_ = 0;        // The latest fault or heal ended then,
  std::int64_t written_ = 0;  // and so many changes have succeeded since.
  Time served_ = 0;           // An operation succeeded last then.
  bool is_serving_ = false;   // The latest operation has succeeded.
  bool is_comparing_ = false;
  std::optional<Leader> leader_;
  const Time begin_ = stage_.now();
  Time steady_since_ = begin_;
  Duration failover_took_ = 0;
};

}  // namespace

std::unique_ptr<Director> make_random_run(const DirectorSetup& setup) {
  return std::make_unique<RandomRun>(setup);
}

}  // namespace faultline::scenario

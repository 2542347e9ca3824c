#include "harness/scenario/random/random_run.hpp"

#include <algorithm>
#include <map>

#include "harness/core/errors.hpp"
#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/generators/generators.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/run/own_ops/comparison.hpp"
#include "harness/scenario/player/player.hpp"
#include "harness/scenario/random/idle_load.hpp"
#include "harness/scenario/random/single_faults.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/shipped_files.hpp"

namespace faultline::scenario {
namespace {

const Scenario& scenario_of_search(std::string_view name) {
  static const auto kAll = [] {
    std::map<std::string_view, Scenario> all;
    for (const ShippedFile& file : shipped_files()) {
      if (file.folder == "random")
        all[file.name] = require<std::logic_error>(read_scenario(file.text, Dialect::search));
    }
    return all;
  }();
  return kAll.at(name);
}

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
    return gen::time_limit(plan_.time_limit,
                           gen::clients(std::move(ops), setup_.with_quiet_periods(faults())));
  }

  void see(const Op& op) override {
    stage_.see(op);
    player_.see(op);
    singles_.see(op);
    bursts_.see(op);
    for (; branches_ < plan_.branches.size() && plan_.branches[branches_].time <= op.time;
         ++branches_)
      player_.reseed(Rng(plan_.branches[branches_].seed));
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
  bool has(Symbol f) const { return std::ranges::count(functions_, f) > 0; }
  bool is_healed() const { return parts_.nemesis->healing().empty(); }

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
    if (done.f == kStrike) has_missed_ = !done.error.empty();
    if (const std::optional<Strike> strike = Strike::of(done)) {
      has_hit_ = true;
      has_hit_hold_ = strike->point == kLongHoldPoint;
    }
    written_ = 0;
    latest_ = done.f;
    ++faults_;
    if (stage_.is_busy()) {
      ++faults_of_scenarios_;
    } else {
      begin_turn();
    }
  }

  Rng rng_of_turn() const { return singles_.rng_before(faults_).split(turns_); }

  void begin_turn() {
    if (is_check_due() || !choose().empty()) stage_.start(play_scenarios());
  }

  // Returns the name of the scenario that comes next, or an empty text if a single fault does.
  std::string_view choose() const {
    Rng rng = rng_of_turn();
    const auto is_possible = [this](std::string_view name) {
      return player_.can_play(scenario_of_search(name).steps.front());
    };
    const bool is_busy = singles_.is_change_under_way();
    if (!is_busy && is_failover_due() && is_possible("failover")) return "failover";
    if (is_among_upkeep() && rng.chance(3, 4) && is_possible("upkeep")) return "upkeep";
    const auto percent = static_cast<std::uint32_t>(plan_.sequences);
    if (is_healed() && rng.chance(percent, 100) && std::ranges::any_of(functions_, takes_nodes_out))
      return "sequence";
    if (!has(kStrike)) return {};
    if (is_busy || !parts_.nemesis->propose(rng)) return "points";
    // The program may have no points. Other faults are healed after their usual time.
    if ((faults_ > 0 && disturbed_ == 0) || singles_.has_lasted()) return {};
    // A run of a real cluster has time for only a few strikes, and needs its other faults, too.
    const std::uint32_t eighths = !is_healed()                               ? 2
                                  : traits_.runs_programs && plan_.nodes > 1 ? 5
                                                                             : 7;
    return rng.chance(eighths, 8) ? "points" : "";
  }

  bool is_among_upkeep() const { return latest_ == kCatchUp || latest_ == kDefragment; }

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
      const std::string_view name = choose();
      if (is_check_due()) co_await check_progress();
      if (name.empty()) co_return;
      std::vector<Op> kept = parts_.nemesis->healing();
      if (name == "failover") {  // Other faults may keep the other nodes from taking over.
        kept.clear();
        co_await heal_all_except(kept);
      }
      const Rng rng = rng_of_turn().split("steps");
      if (name != "upkeep" && !singles_.is_change_under_way()) co_await await_calm(rng.split(0));
      const Time begin = stage_.now();
      player_.set_patience(name == "failover" ? plan_.time_limit / 3 * 2 : patience_);
      co_await player_.play(scenario_of_search(name), rng);
      if (name == "failover") failover_took_ = (steady_since_ = stage_.now()) - begin;
      co_await heal_all_except(kept);
      latest_ = {};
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

  Task<> heal_all_except(const std::vector<Op>& kept) {
    const std::vector<Op> cures = parts_.nemesis->healing();
    for (const Op& cure : cures) {
      if (std::ranges::count(kept, cure.f, &Op::f) == 0) co_await stage_.inject(cure);
    }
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
    return checks_progress() && faults_ > 0 && is_healed() && !is_among_upkeep() &&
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
    const Cast& cast = player_.cast();
    if (!cast.has_majority()) co_return;
    co_await until_written(count, patience_);
    // A cluster that is stuck must stay so for long enough to be judged.
    const bool must_serve = parts_.needs_only_majority && checks_progress() && !has(kBeginChange) &&
                            cast.with(Harm::down).size() == cast.harms().size();
    if (must_serve) co_await until_written(1, 2 * plan_.recovery_bound);
    // If the cluster does not serve, a further fault would only waste time.
    const std::vector<Op> nothing;
    if (served_ <= disturbed_) co_await heal_all_except(nothing);
    if (is_check_due()) co_await check_progress();
  }

  // README.md explains the facts.
  bool holds(const std::string& fact) {
    constexpr int kHighRate = 100;  // This fills the log of a real program within seconds.
    const Cast& cast = player_.cast();
    if (fact.starts_with("no-")) return !holds(fact.substr(3));
    if (fact.starts_with("can-")) return has(Symbol::of(fact.substr(4)));
    if (fact == "programs") return traits_.runs_programs;
    if (fact == "peers") return cast.all().size() > 1;
    if (fact == "cluster") return cast.all().size() > 2;
    if (fact == "load") return plan_.rate >= kHighRate;
    if (fact == "holds") return has_hit_hold_;
    if (fact == "patience") return rng_for(plan_, "patience").chance(1, 2);
    if (fact == "hit") return has_hit_;
    if (fact == "miss") return has_missed_;
    if (fact == "majority") return cast.has_majority();
    if (fact == "leader")
      return cast.leader() ? cast.up().contains(cast.leader()->node) : holds("no-absence");
    if (fact == "spare") return 2 * cast.up().size() > cast.all().size() + 2;
    if (fact == "harm") return !cast.harms().empty();
    if (fact == "absence") return cast.up() != cast.all();
    if (fact == "isolation") return !cast.with(Harm::isolated).empty();
    if (fact == "slow-call") return !cast.with(Harm::slow).empty();
    if (fact == "start") return cast.has_latest_started();
    if (fact == kCatchUp.name()) return latest_ == kCatchUp;
    throw std::logic_error("a scenario of the search has the unknown fact " + fact);
  }

  const DirectorSetup setup_;
  const TestPlan& plan_ = setup_.plan;
  Parts& parts_ = setup_.parts;
  const EnvironmentTraits traits_ = traits_of(plan_.environment);
  const std::vector<Symbol> functions_ = parts_.functions();
  const Duration patience_ = std::min(plan_.recovery_bound, plan_.time_limit / 4);
  Bursts bursts_{plan_};
  SingleFaults singles_{setup_, bursts_};
  Stage stage_{setup_, parts_.environment->clock()};
  Player player_{
      setup_,
      stage_,
      patience_,
      nullptr,
      {std::bind_front(&RandomRun::holds, this), std::bind_front(&RandomRun::await_writes, this),
       std::bind_front(&RandomRun::spare_starting_nodes, this)}};

  std::int64_t faults_ = 0;  // These two count faults and heals.
  std::int64_t faults_of_scenarios_ = 0;
  std::uint64_t turns_ = 0;   // So many scenarios were played.
  std::size_t branches_ = 0;  // So many branches of the plan have begun.
  Symbol latest_;             // the function of the latest fault, unless a scenario has ended since
  bool has_hit_ = false;      // Some strike has hit.
  bool has_hit_hold_ = false;  // The latest one that did was at the end of a hold.
  bool has_missed_ = false;    // The latest strike has missed.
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

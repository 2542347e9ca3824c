// FaultRounds: the generator of the nemesis in the main phase: a pause, a fault or a heal, a pause,
// and so on. Each round has a random stream of its own, so that clients do not change what the
// nemesis draws. Where there are FaultChains, most rounds are their steps, or the moves of
// Sequences. On the run's event loop.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/core/generator.hpp"
#include "harness/run/bursts.hpp"
#include "harness/run/controller.hpp"
#include "harness/run/failovers.hpp"
#include "harness/run/fault_timing.hpp"
#include "harness/run/plan.hpp"
#include "harness/run/progress_waits.hpp"
#include "harness/run/sequences.hpp"
#include "harness/run/slow_starts.hpp"

namespace faultline {

class FaultRounds {
 public:
  // The arguments must outlive it, and it must outlive its generator.
  FaultRounds(const TestPlan& plan, Parts& parts, Bursts& bursts)
      : plan_(plan), parts_(parts), bursts_(bursts), progress_(bursts) {}

  // Takes how long the cluster needed to start, before any event.
  void see_first_start(Duration took);
  // Takes every event of clients and of the nemesis, in order.
  void see(const Op& op);
  void see_leader(const Leader& leader);
  void see_death() { has_seen_death_ = true; }

  // Returns null if the nemesis has no faults. First the cluster is seen to work for a while.
  Gen generator() const;
  // Gives the ops that end all faults.
  Gen healing() const;
  // Gives the operations of clients, except while the nemesis needs them to rest.
  Gen with_rests(Gen ops) const;

 private:
  void see_aftermath(const Op& done);
  bool has(Symbol f) const;
  bool may_compare_before(std::int64_t i) const;
  bool checks_progress() const;
  Gen checks_before(std::int64_t i) const;
  bool is_turn_of_sequence(std::int64_t i) const;
  Gen wait_of(const Sequences::Move& move, Rng& rng) const;
  Gen sequence_round(std::int64_t i) const;
  bool is_election_worth_a_wait(std::int64_t i, Duration pause) const;
  Gen any_round(const Context& context, std::int64_t i, bool waits) const;
  Gen failover_round(std::int64_t i) const;
  Gen after_failover(std::int64_t i, bool waits) const;
  Gen round(const Context& context, std::int64_t i, bool waits) const;
  bool is_turn_of_chains(std::int64_t i) const;
  Gen chain_round(std::int64_t i) const;
  std::optional<Op> propose(Rng rng, Time now) const;
  Rng rng_of_round(const Branch* branch, std::int64_t i) const;

  const TestPlan& plan_;
  Parts& parts_;
  Bursts& bursts_;
  Failovers failovers_;
  ProgressWaits progress_;
  // A round that begins a sequence notes that here. Asking for it twice does the same twice.
  mutable std::optional<Sequences> sequences_;
  mutable std::optional<std::int64_t> sequence_end_;  // From this round on its faults are healed.
  mutable std::int64_t sequence_begin_ = 0;
  bool has_seen_death_ = false;
  bool has_holds_ = false;                    // Threads may be held now.
  Time well_until_ = 0;                       // nothing was broken before
  Time disturbed_ = 0;                        // when the latest fault or heal ended
  Time served_ = 0;                           // when the latest operation of a client succeeded
  bool change_is_under_way_ = false;          // that the nemesis began with its latest op
  Aftermath aftermath_ = Aftermath::healthy;  // of that op, where programs are real
  std::optional<SlowStarts> slow_starts_;     // if nodes can be asked whether they are ready
};

}  // namespace faultline

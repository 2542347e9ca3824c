// The part of the Player that injects faults, heals them, and carries out an operator's actions.
#include <algorithm>

#include "harness/core/election_time.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/fault_text.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/run/syscall_budget.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/fault_steps.hpp"
#include "harness/scenario/player/player.hpp"

namespace faultline::scenario {
namespace {

std::string text_of_fault(const Op& done) {
  if (const std::optional<Strike> strike = Strike::of(done)) return strike->sentence();
  const std::string value = done.value.is_nothing() ? "" : plain_text(done.value);
  return told_by_links(done).value_or(done.f.name() + (value.empty() ? "" : " " + value)) +
         (done.error.empty() ? "" : ": " + done.error.name());
}

}  // namespace

Task<Player::Outcome> Player::inject(const Step& step, const Roles& roles) {
  // `new-leader` must not take an earlier election for one that this fault has caused, and a count
  // must not miss the leader that it deposes. But a look takes time, so faults that follow each
  // other at once have none between them.
  const bool is_heal = verb_of(step).kind == VerbForm::Kind::heal;
  if (needs_.follows_leaders && !is_heal && stage_.now() > disturbed_ + kMillisecond)
    co_await await_leader(0);
  // A change that is not awaited goes to the leader, which may have changed by now.
  const bool is_change = !verb_of(step).change.empty();
  if (is_change && !waits_for_outcome(step) && !step.has("via") &&
      (!cast_.leader() || stage_.now() > disturbed_ + election_time(false, 0)))
    co_await await_leader(0);
  if (step.has("term")) take_messages();
  // Faults build on those before them, also on one that a step beside this one is injecting.
  co_await stage_.await_nemesis();
  const std::vector<Op> ops = ops_of(step, roles, cast_, setup_.parts, rng_);
  Outcome outcome;
  if (ops.empty()) {
    const bool lacks_links = step.verb.is_among({Verb::packet, Verb::hold, Verb::drop});
    outcome = {
        step.verb == Verb::allow ? step.fields.empty() : step.verb == Verb::heal && roles.empty(),
        lacks_links ? "it names no link" : "there was nothing to " + step.verb.word()};
  }
  if (ops.empty() && is_heal && mentions(step, "leader follower followers any"))
    outcome.text += "; roles change, so use a name or 'latest'";
  const bool was_led = cast_.leader() && cast_.up().contains(cast_.leader()->node);
  if (was_led && !is_heal) former_ = cast_.leader();
  forget_events();
  const Time deadline = stage_.now() + patience_;
  // A change of the members has one operation for each of its nodes.
  NodeSet members = is_change ? roles.at("nodes").front() : NodeSet();
  for (const Op& op : ops) {
    // An action may flush what the next one would have found, so clients get time in between.
    if (step.verb == Verb::maintain && &op != ops.data() && load_ != nullptr && load_->is_on())
      co_await stage_.sleep(50 * kMillisecond);
    if (search_.before_fault) co_await search_.before_fault(op);
    const NodeId member = members.empty() ? 0 : members.extract(members.begin()).value();
    const Op done = co_await carry_out(step, op, member, deadline);
    outcome.text += (outcome.text.empty() ? "" : ", ") + text_of_fault(done);
    outcome.has_happened = done.error.empty() || step.get("expect") == Value("any");
    const bool must_fail = step.get("expect") == Value("fail");
    if (outcome.has_happened == must_fail) break;
  }
  if (step.get("expect") == Value("fail")) {
    outcome.is_unmet = was_led || step.has("via");  // Otherwise nobody may have been asked.
    outcome = as_expected(step, std::move(outcome));
  }
  co_return outcome;
}

Task<> Player::await_announcements() {
  if (cast_.with(Harm::removed).empty() || !setup_.plan.protocol) co_return;
  if (setup_.plan.is_in_virtual_time())
    co_await stage_.sleep(election_time(traits_of(setup_.plan.environment).runs_programs, 0));
}

// A cluster may refuse an action while it elects a leader, so an operator tries again.
Task<Op> Player::carry_out(const Step& step, Op op, NodeId member, Time deadline) {
  const bool is_action = verb_of(step).kind == VerbForm::Kind::action ||
                         (verb_of(step).kind == VerbForm::Kind::heal && op.f == kChangeMembers);
  const bool must_fail = step.get("expect") == Value("fail");
  const bool insists = is_action && !is_lenient_ && step.get("expect", "ok") == Value("ok");
  const Duration election = election_time(traits_of(setup_.plan.environment).runs_programs, 0);
  const bool is_needless = step.verb == Verb::add_member && cast_.is_voter(member);
  const SyscallBudget budget(setup_.plan, *setup_.parts.environment);
  const Time begin = stage_.now();
  constexpr Duration kFirstPause = 50 * kMillisecond;
  for (Duration pause = kFirstPause;; pause = std::min(2 * pause, kSecond)) {
    Op done = co_await stage_.inject(op);
    if ((insists || must_fail) && step.verb == Verb::hand_over && waits_for_outcome(step)) {
      const ClusterWait heir{"leader", {member}};
      const Outcome led = co_await await_cluster(heir, must_fail ? election : 10 * pause);
      if (led.has_happened || done.error.empty())
        done.error = led.has_happened ? Symbol() : Symbol::of("it did not become the leader");
    }
    if (is_needless && !done.error.empty()) done.error = Symbol::of("it is a voter already");
    // A node may just have started, so even a costly action is tried twice, and for as long as an
    // election takes.
    const bool had_chances = pause > kFirstPause && stage_.now() >= begin + election;
    const bool gives_up = stage_.now() >= deadline || (had_chances && budget.is_spent());
    if (done.error.empty() || !insists || is_needless || gives_up) co_return done;
    co_await stage_.sleep(pause);
  }
}

}  // namespace faultline::scenario

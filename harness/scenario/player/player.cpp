#include "harness/scenario/player/player.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/run/own_ops/comparison.hpp"
#include "harness/scenario/language.hpp"

namespace faultline::scenario {

Player::Player(const DirectorSetup& setup, Stage& stage, Duration patience, Load* load,
               SearchHooks search)
    : setup_(setup),
      stage_(stage),
      patience_(patience),
      load_(load),
      search_(std::move(search)),
      cast_(setup.parts.target->layout(setup.parts.environment->size()).victims) {}

void Player::see(const Op& op) {
  if (op.type == OpType::ok) is_served_ = true;
  if (!op.is_nemesis()) open_ops_ += op.type == OpType::invoke ? 1 : -1;
  if (load_ != nullptr && !op.is_nemesis() && op.type != OpType::invoke) {
    const NodeId node = load_->layout().node_of(op.process);
    unanswering_.erase(node);
    if (!is_answered(op)) unanswering_.insert(node);
  }
  if (load_ != nullptr && !op.is_nemesis() && load_->is_change(op)) {
    has_tried_write_ = true;
    has_written_ |= op.type == OpType::ok;
    is_changed_ |= op.type == OpType::ok;
  }
  if (!op.is_nemesis() || !is_fault_or_cure(op.f)) return;
  if (op.type != OpType::invoke) cast_.see(op);
  disturbed_ = op.time;
  knows_leader_ = is_served_ = is_changed_ = false;
}

Task<> Player::begin(const Scenario& scenario, Rng rng) {
  rng_ = rng;
  is_lenient_ = scenario.is_lenient;
  number_ = 0;
  has_missed_ = knows_leader_ = false;
  if (load_ != nullptr) co_await prepare(scenario);
  former_ = cast_.leader();
}

Task<bool> Player::play_next(const Step& step) {
  ++number_;
  if (step.verb == Verb::trap) trap_number_ = number_;
  return play_step(step);
}

Task<> Player::play(const Scenario& scenario, Rng rng) {
  co_await begin(scenario, rng);
  for (const Step& step : scenario.steps) {
    const bool has_happened = co_await play_next(step);
    if (!has_happened) break;
  }
}

Task<> Player::repeat_after_first_write(const Scenario& scenario) {
  // Some faults are harmless only while the nodes have no data.
  const bool is_repeatable = std::ranges::none_of(all_steps(scenario.steps), [](const Step* step) {
    const Symbol f = verb_of(*step).function;
    const FaultKind* const kind = fault_kind_of(f);
    return step->verb.is_among({Verb::trap, Verb::nemesis, Verb::fault}) || f == kStartCorruption ||
           (kind != nullptr && kind->has(FaultKind::damages_data));
  });
  const bool could_be_outage = have_all_writes_failed() && is_repeatable &&
                               traits_of(setup_.plan.environment).emulates_kernel;
  if (!could_be_outage || needs_.has_literals || is_lenient_ ||
      setup_.parts.nemesis->healing().empty())
    co_return;
  note("no write has succeeded so far, so the steps are played again after one");
  has_missed_ = false;
  const Step heal{Verb::heal};
  co_await perform(heal);
  // Nodes may back off for as long as the fault has lasted, which would excuse the next outage.
  co_await stage_.sleep(stage_.now());
  const NodeSet anywhere;
  const Outcome written = co_await write(1, anywhere, patience_);
  if (!written.has_happened) co_return;
  repeats_ = true;
  number_ = 0;
  for (const Step& step : scenario.steps) co_await play_next(step);
}

// A schedule could not repeat a run whose healing began in the instant in which an operation ended.
Task<> Player::await_clients() {
  if (!needs_.leaves_ops_open) co_return;
  load_->set_background(false);
  const std::function<bool()> are_idle = [this] { return open_ops_ <= 0; };
  co_await stage_.until(are_idle, patience_);
}

// The first `new-leader` and the count of elections both need to know who led before. Some systems
// elect a leader only when the first write has created their data.
Task<> Player::prepare(const Scenario& scenario) {
  // A sequel may draw operations, and a survey must use the same keys as its trials.
  const bool may_have_sequel =
      setup_.plan.survey || std::ranges::count(scenario.steps, Verb::trap, &Step::verb) > 0;
  bool has_drawn = may_have_sequel;
  bool awaits_vote = false;
  needs_.has_twin = has_twin(scenario);
  for (const Step* step : all_steps(scenario.steps)) {
    needs_.reads_logs |= step->verb == Verb::await && step->has("log");
    needs_.has_literals |=
        is_literal(*step, *load_) && (step->verb != Verb::read || step->has("returns"));
    needs_.expects_results |= step->has("returns");
    needs_.leaves_ops_open |= is_lenient_ || (verb_of(*step).kind == VerbForm::Kind::operation &&
                                              !waits_for_outcome(*step));
    needs_.follows_leaders |=
        step->has("new-leader") || (step->verb == Verb::expect && !step->has("never"));
    needs_.counts_messages |=
        step->verb != Verb::name &&
        ((step->verb == Verb::await && step->has("message")) || step->has("term"));
    needs_.has_limits |= step->verb == Verb::expect || !setup_.plan.requirements.empty() ||
                         (step->get("expect", "any") != Value("any") && step->verb != Verb::stand);
    awaits_vote |= step->verb == Verb::await && step->get("expect") != Value("fail") &&
                   step->has("message") && std::ranges::count(kinds_of(*step), "vote") > 0;
    has_drawn |= is_drawn(*step, *load_);
  }
  needs_.has_limits &= !awaits_vote;
  if (needs_.counts_messages) take_messages();  // The environment keeps them from now on.
  const Outcome led = co_await await_leader(2 * kSecond);
  const bool has_spare_keys = load_->has_keys() && !load_->layout().has_one_key;
  if (!led.has_happened && (has_spare_keys || !needs_.has_literals)) {
    const NodeSet anywhere;
    co_await write(1, anywhere, patience_);
    has_drawn = true;
  }
  co_await await_leader(patience_);
  // The workload's generator must not meet the values in the file, so those get other keys.
  if (needs_.has_literals && has_drawn && !load_->layout().has_one_key)
    needs_.first_key = 1'000'000;
  // A cluster that stops serving is blamed only if a read has succeeded before. And the program of
  // a client starts with its first operation, which each trial from a checkpoint would have to
  // repeat.
  if ((may_have_sequel || (has_drawn && !needs_.has_literals)) && load_->has(f::kRead))
    co_await read_at_start(may_have_sequel && load_->layout().keeps_clients ? 2 : 1);
}

// A cluster must serve if all is healed, or if only a minority is down and it promises that. This
// asks the nemesis for its cures, since the cast misses some faults, such as a pending removal.
bool Player::must_serve() const {
  const std::vector<Op> cures = setup_.parts.nemesis->healing();
  const auto starts_nodes = [](const Op& cure) {
    return cure.f == kStartNodes || cure.f == kStartUp || cure.f == kRecover;
  };
  const auto is_down = [](const NodeHarm& harm) { return harm.kind == Harm::down; };
  return cures.empty() ||
         (setup_.parts.needs_only_majority && cast_.has_majority() &&
          std::ranges::all_of(cures, starts_nodes) && std::ranges::all_of(cast_.harms(), is_down));
}

Task<bool> Player::play_step(const Step& step) {
  if (has_missed_) co_return false;
  if (verb_of(step).kind == VerbForm::Kind::group) {
    const bool has_happened = co_await play_group(step);
    co_return has_happened;
  }
  Task<Outcome> task = step.verb == Verb::trap ? set_trap(step) : perform(step);
  Outcome outcome = co_await std::move(task);
  if (load_ == nullptr) co_return true;
  if (is_lenient_ && !setup_.plan.failed_in.empty()) {
    std::string& why = skipped_.try_emplace(to_string(step), outcome.text).first->second;
    if (outcome.has_happened || outcome.is_denied) why.clear();
  }
  if (is_lenient_ && !outcome.has_happened && !has_missed_ && !outcome.is_unmet &&
      step.get("expect") != Value("ok")) {
    if (verb_of(step).kind == VerbForm::Kind::heal) co_return true;  // Many have nothing to do.
    outcome = {true, "skipped: " + outcome.text};
  }
  if (!outcome.has_happened && is_struck_ && is_judged_)
    outcome = co_await retry_after_strike(step, outcome);
  co_await end_step(step, outcome);
  co_return outcome.has_happened;
}

Task<> Player::record_unplayed(const Scenario& scenario) {
  for (const Step* step : all_steps(scenario.steps)) {
    const auto skipped = skipped_.extract(to_string(*step));
    if (!is_judged_ || skipped.empty() || skipped.mapped().empty()) continue;
    // The check "service" judges the operations that the workload draws.
    if (is_drawn(*step, *load_) && step->verb != Verb::await) continue;
    if (step->verb == Verb::read || verb_of(*step).kind == VerbForm::Kind::heal) continue;
    const Op missed = invocation(kMissedStep, Value::List{skipped.key(), skipped.mapped()});
    co_await stage_.inject(missed);
  }
}

Task<> Player::end_step(const Step& step, Outcome outcome) {
  setup_.note(printable(fmt::format("{:8.3f} s {:3}  {:<32}  {}{}", to_seconds(stage_.now()),
                                    number_, to_string(step),
                                    outcome.has_happened ? "" : "DID NOT HAPPEN: ", outcome.text)));
  has_missed_ |= !outcome.has_happened;
  if (outcome.has_happened || !is_judged_) co_return;
  Value::List parts{label_of(step), outcome.text};
  if (outcome.is_unmet && !is_struck_ && !repeats_) parts.emplace_back("ok");
  const Op missed = invocation(kMissedStep, parts);
  co_await stage_.inject(missed);
}

// Puts what the step expects into the history, where the verdict finds it.
Task<> Player::record_expectation(const Step& step, Op expectation) {
  if (!is_judged_ || repeats_) co_return;
  if (is_struck_) {
    const Op excuse = invocation(kExcuseExpectations, Value::List{label_of(step)});
    co_await stage_.inject(excuse);
  }
  co_await stage_.inject(expectation);
}

std::string Player::label_of(const Step& step) const {
  return fmt::format("step {} ({})", number_, to_string(step));
}

Task<bool> Player::play_group(const Step& step) {
  if (step.verb == Verb::one_of) {
    const std::vector<std::uint32_t> weights(step.steps.size(), 1);
    const bool has_happened = co_await play_step(step.steps[rng_.weighted(weights)]);
    co_return has_happened;
  }
  if (step.verb == Verb::beside) {
    std::vector<Task<bool>> branches;
    for (const Step& branch : step.steps) branches.push_back(play_beside(branch));
    const std::vector<bool> have_happened = co_await all_of(std::move(branches));
    co_return std::ranges::count(have_happened, false) == 0;
  }
  for (std::int64_t left = count_in(step.get("times", 1))->draw(rng_); left > 0; --left) {
    for (const Step& next : step.steps) {
      const bool has_happened = co_await play_step(next);
      if (!has_happened) co_return false;
    }
  }
  co_return true;
}

// All branches begin at one turn of the interpreter, in the order of the file.
Task<bool> Player::play_beside(const Step& step) {
  co_await stage_.sleep(kMoment);
  ++branches_;
  const bool has_happened = co_await play_step(step);
  --branches_;
  co_return has_happened;
}

Task<Player::Outcome> Player::perform(const Step& step) {
  Outcome outcome;
  const Time begin = stage_.now();
  if (mentions(step, "leader follower followers")) {
    const Duration patience = is_lenient_          ? 0
                              : step.has("within") ? time_in(step.get("within"))->max
                                                   : patience_;
    const Outcome found = co_await await_leader(patience);
    if (!found.has_happened && !is_lenient_) co_return found;
  }
  const Result<Roles> roles = cast_.assign(step, rng_);
  if (!roles) {
    outcome = {false, roles.error().message};
  } else if (step.verb == Verb::name) {
    for (const auto& [name, nodes] : *roles)
      outcome.text += (outcome.text.empty() ? "" : ", ") + name + " is " + names_of(nodes.front());
  } else if (step.verb == Verb::expect) {
    outcome = co_await expect(step, *roles);
  } else if (step.verb == Verb::compare) {
    outcome = co_await compare(step);
  } else if (step.verb.is_among({Verb::await, Verb::stand, Verb::elect})) {
    Task<Outcome> wait =
        step.verb == Verb::await ? await(step, *roles, begin) : steer_election(step, *roles, begin);
    outcome = co_await std::move(wait);
    outcome = as_expected(step, std::move(outcome));
  } else if (verb_of(step).kind == VerbForm::Kind::operation) {
    outcome = co_await operate(step, *roles, begin);
  } else {
    outcome = co_await inject(step, *roles);
  }
  co_return outcome;
}

Player::Outcome Player::as_expected(const Step& step, Outcome outcome) {
  if (step.get("expect") == Value("fail")) {
    // A step that could not even begin to wait has shown nothing.
    if (!outcome.has_happened)
      return outcome.is_unmet ? Outcome{true, "as expected, " + outcome.text} : outcome;
    return {false, "it happened" + (outcome.text.empty() ? "" : ": " + outcome.text), true};
  }
  outcome.has_happened |= step.get("expect") == Value("any");
  outcome.is_unmet &= step.get("expect") == Value("ok");
  return outcome;
}

Task<Player::Outcome> Player::expect(const Step& step, const Roles& roles) {
  Op op;
  if (step.has("never")) {
    Value::List parts{label_of(step), plain_text(step.get("never"))};
    if (step.has("nodes")) parts.emplace_back(names_of(roles.at("nodes").front()));
    op = invocation(kForbidLine, parts);
  } else {
    // The controller looks for the leader four times a second, and must have seen the latest one.
    co_await stage_.sleep(kSecond / 2);
    const Range allowed = *elections_in(step.get("that"));
    op = invocation(kExpectElections, Value::List{label_of(step), allowed.min, allowed.max});
  }
  co_await record_expectation(step, op);
  const Outcome outcome{true, "see the check 'steps'"};
  co_return outcome;
}

// Some systems bring a node up to date only with the next write.
Task<Player::Outcome> Player::compare(const Step& step) {
  Outcome outcome{false, "the nodes cannot be asked what they hold"};
  if (setup_.parts.api) {
    const Op comparison = invocation(kCompareAnswers, step.get("across", "nodes"));
    outcome.text = load_->is_on() ? "the load is on" : setup_.parts.objection(comparison);
    if (!outcome.text.empty()) co_return outcome;
    const Op done = co_await stage_.inject(comparison);
    knows_leader_ = false;
    outcome = {true, is_twin_mark(done) ? "see the check 'twin'" : "see the check 'api'"};
    if (!done.error.empty()) outcome = {false, done.error.name()};
    co_return outcome;
  }
  if (!setup_.parts.has(kCompare)) co_return outcome;
  const bool waits = is_changed_ && setup_.parts.nemesis->healing().empty() && !load_->is_on();
  const Op op = waits ? quiet_comparison() : compare_now();
  co_await stage_.inject(op);
  outcome = {true, "see the check 'contents'"};
  co_return outcome;
}

void Player::forget_events() {
  if (needs_.reads_logs) take_lines();
  first_line_ = lines_.size();
  if (needs_.counts_messages) take_messages();
  messages_.forget();
}

}  // namespace faultline::scenario

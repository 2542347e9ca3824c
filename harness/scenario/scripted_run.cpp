#include "harness/scenario/scripted_run.hpp"

#include <algorithm>
#include <list>

#include "harness/core/api_driver.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/run/syscall_budget.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/player.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/survey.hpp"

namespace faultline::scenario {
namespace {

// A comparison of answers may change the leader, or restart the nodes. Holds do not count as
// faults.
bool disturbs(const Step& step) {
  if (step.has("across")) return step.get("across") != Value(kTwinOccasion);
  if (step.verb == Verb::nemesis && is_about_holds(Symbol::of(plain_text(step.get("function")))))
    return false;
  const VerbForm::Kind kind = verb_of(step).kind;
  return kind == VerbForm::Kind::fault || kind == VerbForm::Kind::action;
}

// The sequel of a trap has a stage and a player of its own. The first stage is then no longer asked
// for operations, so its steps end wherever they are.
class ScriptedRun final : public Director {
 public:
  explicit ScriptedRun(DirectorSetup setup) : setup_(std::move(setup)) {
    auto* const power = dynamic_cast<PointPower*>(setup_.parts.environment->powers().processes);
    if (setup_.plan.survey && power != nullptr) surveyor_.emplace(*power);
  }

  Gen main_phase() override {
    end_surveyed_step();
    stage_.start(play());
    return stateful(std::bind_front(&ScriptedRun::ask, this), std::bind_front(&Load::see, &load_));
  }

  void see(const Op& op) override {
    if (surveyor_) surveyor_->see(op);
    if (std::exchange(is_in_strike_, is_of_trap(op))) return see_strike(op);
    if (is_in_strike_) return;
    (is_in_sequel_ ? sequel_stage_ : stage_).see(op);
    (is_in_sequel_ ? sequel_player_ : player_).see(op);
  }

  // If the struck node ends again after its recovery, nothing starts it before the final phase. The
  // sequel would only wait for it.
  void see_death() override {
    if (!is_in_sequel_ || trap_ == nullptr || is_over_ || setup_.parts.target->restarts_nodes())
      return;
    is_over_ = std::ranges::count(sequel_player_.cast().harms(), struck_, &NodeHarm::node) == 0 &&
               !setup_.parts.environment->powers().launching->death(struck_).empty();
    if (!is_over_) return;
    sequel_player_.note(node_name(struck_) + " has ended by itself, and so do the steps");
    setup_.wake();
  }

 private:
  Next ask(const Context& context) {
    has_sequel_ |= must_end_at_once();
    if (is_over_) return Next::finished();
    if (has_sequel_ && !is_in_sequel_) {
      if (!context.is_free(kNemesis)) return Next::wait(nullptr);
      is_in_sequel_ = true;
      sequel_stage_.start(trap_ != nullptr ? sequel_player_.play_sequel(*trap_, player_)
                                           : record_cut(sequel_stage_));
    }
    Next step = (is_in_sequel_ ? sequel_stage_ : stage_).next(context);
    // The strike may have spoiled the only write, and a run without a write has no verdict.
    if (step.kind == Next::Kind::done && player_.is_struck() && !has_sequel_ &&
        player_.have_all_writes_failed()) {
      trap_ = &last_write_;
      has_sequel_ = true;
      return ask(context);
    }
    if (step.kind != Next::Kind::pending) return step;
    Next other = load_.in_background(context);
    other.wake = std::min(other.wake, step.wake);
    return other;
  }

  // At a checkpoint the run may become one whose later steps are different.
  const Scenario& scenario() {
    if (steps_ != setup_.plan.scenario) {
      steps_ = setup_.plan.scenario;
      scenarios_.push_back(require<UsageError>(steps_of(setup_.plan)));
    }
    return scenarios_.back();
  }

  Task<> play() {
    co_await player_.begin(scenario(), rng_for(setup_.plan, "scenario"));
    if (is_surveyed() && std::ranges::count(setup_.plan.nemeses, kHoldNemesis) > 0)
      surveyor_->include_places();
    const SyscallBudget& budget = budget_.emplace(setup_.plan, *setup_.parts.environment);
    // A twin repeats all calls several times, so it needs its part of the budget.
    const int percent_of_budget = has_twin(scenario()) ? 40 : 100;
    for (std::size_t i = 0; i < scenario().steps.size(); ++i) {
      const Step& step = scenario().steps[i];
      if (budget.is_spent_by_faults(percent_of_budget) && may_leave_out(i)) {
        if (!is_cut_) co_await record_cut(stage_);
        continue;
      }
      faults_ += disturbs(step) ? 1 : 0;
      if (step.verb == Verb::trap) trap_ = &step;
      if (is_surveyed()) surveyor_->begin_step(i + 1, stage_.now(), player_.cast());
      const bool has_happened = co_await player_.play_next(step);
      end_surveyed_step();
      if (has_happened) continue;
      co_await player_.repeat_after_first_write(scenario());
      co_await player_.await_clients();
      co_return;
    }
    budget_.reset();  // There is nothing left to cut.
    if (trap_ != nullptr) co_await player_.await_strike(*trap_);
    co_await player_.record_unplayed(scenario());
    co_await player_.await_clients();
    co_await player_.await_announcements();
    player_.note_unknown_kinds(scenario());
  }

  // A walk is as good as a shorter one. Other steps were asked for, so the verdict is unknown.
  Task<> record_cut(Stage& stage) {
    if (!std::exchange(is_cut_, true))
      player_.note("WARNING: the other steps are left out, since --syscall-limit is reached");
    if (setup_.plan.is_walk()) co_return;
    const Op missed = invocation(kMissedStep, steps_beyond_budget());
    co_await stage.inject(missed);
  }

  bool may_cut() { return trap_ == nullptr && scenario().is_lenient; }

  // With a twin, one fault is enough. But the twin is there to check the calls that follow that
  // fault, and the last step is its comparison.
  bool may_leave_out(std::size_t position) {
    if (!may_cut()) return false;
    if (!has_twin(scenario())) return faults_ >= SyscallBudget::kMinFaults;
    const std::vector<Step>& steps = scenario().steps;
    return position + 1 < steps.size() &&
           (is_cut_ || (faults_ > 0 && steps[position].verb == Verb::name));
  }

  bool must_end_at_once() {
    return !has_sequel_ && budget_ && budget_->must_break_off(faults_ > 0) && may_cut() &&
           !has_twin(scenario());
  }

  bool is_surveyed() const { return surveyor_ && setup_.plan.survey; }

  void end_surveyed_step() {
    if (is_surveyed()) setup_.note_sites(surveyor_->end_step(player_.cast()));
  }

  void see_strike(const Op& done) {
    struck_ = *node_named(Strike::of(done)->node);
    player_.see_strike(done);
    has_sequel_ = trap_ != nullptr && !trap_->steps.empty();
    if (has_sequel_) load_.set_background(false);
  }

  const DirectorSetup setup_;
  Steps steps_;
  std::list<Scenario> scenarios_;  // A step of an earlier one may still be under way.
  Stage stage_{setup_, setup_.parts.environment->clock()};
  Stage sequel_stage_{setup_, setup_.parts.environment->clock()};
  Load load_{setup_.plan, setup_.parts};
  Player player_{setup_, stage_, setup_.plan.time_limit, &load_};
  Player sequel_player_{setup_, sequel_stage_, setup_.plan.time_limit, &load_};
  std::optional<Surveyor> surveyor_;
  std::optional<SyscallBudget> budget_;  // It counts from the first step on.
  const Step* trap_ = nullptr;
  const Step last_write_{Verb::trap, {}, {{Verb::heal}, {Verb::writes, {{"count", 1}}}}};
  bool is_in_strike_ = false;  // The next event is the completion of the trap's strike.
  bool has_sequel_ = false;    // The trap has snapped and has steps of its own, or the run is cut.
  bool is_in_sequel_ = false;
  bool is_over_ = false;
  NodeId struck_ = 0;
  int faults_ = 0;       // So many steps that disturb the nodes have begun.
  bool is_cut_ = false;  // The limit on system calls has ended the steps.
};

}  // namespace

std::unique_ptr<Director> make_scripted_run(const DirectorSetup& setup) {
  return std::make_unique<ScriptedRun>(setup);
}

}  // namespace faultline::scenario

#include "harness/run/controller.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>
#include <cstdint>
#include <exception>
#include <optional>
#include <set>

#include "harness/core/disk_power.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/tested_command.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/generators/generators.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/run/assertions.hpp"
#include "harness/run/back_off_wait.hpp"
#include "harness/run/cluster_watch.hpp"
#include "harness/run/crossroads.hpp"
#include "harness/run/early_end.hpp"
#include "harness/run/fresh_keys.hpp"
#include "harness/run/health_wait.hpp"
#include "harness/run/interpreter.hpp"
#include "harness/run/last_marks.hpp"
#include "harness/run/machine_watch.hpp"
#include "harness/run/mark_writer.hpp"
#include "harness/run/own_ops/handover.hpp"
#include "harness/run/quiet_periods.hpp"
#include "harness/run/traps.hpp"

namespace faultline {
namespace {

std::string text_of(const std::exception_ptr& failure) {
  try {
    std::rethrow_exception(failure);
  } catch (const std::exception& e) {
    return e.what();
  } catch (...) {
    return "an exception of unknown type";
  }
}

bool has_crashed_node(Environment& environment) {
  LaunchingPower* const launching = environment.powers().launching;
  for (NodeId node = 0; launching != nullptr && node < environment.size(); ++node) {
    const std::optional<ProgramEnd> end = ProgramEnd::of(launching->death(node));
    if (!end) continue;
    const int signal = end->signal != 0 ? end->signal : ProgramEnd::of_shell(end->status).signal;
    if (end->is_memory_fault() || signal == SIGABRT || signal == SIGFPE) return true;
  }
  return false;
}

class RunningTest {
 public:
  RunningTest(const TestPlan& plan, Parts& parts, const RunHooks& hooks, const Schedule* schedule)
      : plan_(plan),
        parts_(parts),
        hooks_(hooks),
        crossroads_(plan, *parts.environment, hooks, schedule),
        early_end_(plan, hooks, parts.environment->clock()),
        marks_(parts.environment->clock(), hooks.record),
        watch_(*parts.target, *parts.environment, listener()),
        machine_watch_(*parts.environment,
                       [this](const StarvedMark& mark) { marks_.add(kStarved, mark.value()); }),
        assertions_(*parts.environment, *parts.target,
                    traits_of(plan.environment).emulates_kernel) {}

  Task<> run() {
    co_await assertions_.begin();
    quiet_.begin();
    Result<void> started;
    if (hooks_.prepare) started = co_await hooks_.prepare();
    const Time begin = parts_.environment->clock().now();
    if (started) started = co_await traps_.start_target();
    if (!started) {
      end_without_start(started.error());
      co_return;
    }
    const auto executor = co_await asio::this_coro::executor;
    begin_main_phase(parts_.environment->clock().now() - begin, executor);
    co_await watch();
    std::exception_ptr failure;
    try {
      co_await interpreter_->run(main_phase());
      if (watch_failure_) std::rethrow_exception(watch_failure_);
      traps_.remove();
      early_end_.end_main_phase();
      crossroads_.end_main_phase();
      if (ending() != Schedule::Ending::whole) early_end_.cut_short();
      if (ending() != Schedule::Ending::at_once) {
        co_await interpreter_->run(gen::nemesis(healing()));
        co_await mark_healed();
        early_end_.begin_final_phase();
        co_await run_final_phase();
      }
      if (early_end_.reason().empty()) co_await compare_at_end();
      co_await await_nodes();
      watch_.stop();
      machine_watch_.stop();
      quiet_.stop();
      if (watch_failure_) std::rethrow_exception(watch_failure_);
      watch_.look_for_deaths();
      if (is_watched()) machine_watch_.look();
      look_inside();
      for (const Op& mark : last_marks(plan_, parts_)) marks_.add(mark.f, mark.value);
      // How long it takes to ask for assertions is no part of the run.
      const Time end = parts_.environment->clock().now();
      const std::vector<AssertionMark> all = co_await assertions_.finish();
      for (const AssertionMark& asserted : all) {
        marks_.write(end, kAsserted, Symbol::of(asserted.missing), asserted.value());
      }
      marks_.write(end, f::kFinished, early_end_.reason());
      if (hooks_.finished) co_await hooks_.finished();
    } catch (const EnvironmentLost&) {
      throw;  // there is nothing left to heal
    } catch (...) {
      failure = std::current_exception();
    }
    if (!failure) co_return;
    try {
      for (Op op : parts_.nemesis->healing()) {
        op.process = kNemesis;
        co_await parts_.nemesis->invoke(op);
      }
    } catch (...) {
      throw std::runtime_error(fmt::format("{}; then healing failed, too: {}", text_of(failure),
                                           text_of(std::current_exception())));
    }
    std::rethrow_exception(failure);
  }

  const Result<void>& result() const { return result_; }

 private:
  const Schedule* schedule() const { return crossroads_.schedule(); }  // null: none

  // In real time a fault would outlast the run, so all steps are taken there.
  Schedule::Ending ending() const {
    if (schedule() == nullptr || !plan_.is_in_virtual_time()) return Schedule::Ending::whole;
    return schedule()->ending;
  }

  // A node that exits is likely to have a wrong command. A crash is judged as at any other time.
  void end_without_start(const Error& error) {
    if (!is_watched() || !has_crashed_node(*parts_.environment)) {
      result_ = error;
      return;
    }
    hooks_.started();
    watch_.look_for_deaths();
    quiet_.stop();
    marks_.write(parts_.environment->clock().now(), f::kFinished, kViolation);
  }

  void begin_main_phase(Duration start_took, const asio::any_io_executor& executor) {
    crossroads_.pass_start();
    interpreter_.emplace(setup(), rng_for(plan_, "ops"));
    if (schedule() == nullptr) {
      director_ = parts_.make_director(
          {plan_, parts_, start_took, executor, [this] { interpreter_->wake(); },
           [this](Gen faults) { return quiet_.around(std::move(faults)); }, hooks_.note_step,
           hooks_.note_sites});
    }
    hooks_.started();
    crossroads_.begin_main_phase(*interpreter_);
  }

  InterpreterSetup setup() {
    InterpreterSetup setup;
    setup.clock = &parts_.environment->clock();
    setup.nemesis = [this](const Op& op) {
      return schedule() == nullptr ? parts_.invoke(op)
                                   : parts_.own_ops.invoke_scheduled(*parts_.nemesis, op);
    };
    setup.concurrency = plan_.concurrency;
    const LaunchingPower* const launching = parts_.environment->powers().launching;
    first_key_ = hooks_.first_key;
    const bool has_old_data =
        launching != nullptr && launching->has_own_programs() && !plan_.is_in_virtual_time();
    if (has_old_data) first_key_ = first_fresh_key();
    const ClusterLayout layout = parts_.target->layout(parts_.environment->size());
    if (layout.keeps_clients) setup.process_period = layout.nodes_with_clients;
    setup.connect = [this, layout](Process process) {
      if (parts_.api) return parts_.api->connect(layout.node_of(process));
      auto client = parts_.target->connect(*parts_.environment, layout.node_of(process), process);
      return first_key_ == 0 ? std::move(client) : with_fresh_keys(std::move(client), first_key_);
    };
    setup.record = [this](const Op& op) {
      if (!op.key.is_nothing()) keys_.insert(op.key);
      record(op);
      early_end_.see(op);
      if (director_ && !early_end_.is_past_main_phase()) director_->see(op);
      if (op.type == OpType::ok) watch_.see_success(op.time);
      if (op.is_nemesis()) see_nemesis(op);
      look_inside();
    };
    setup.asked_late = [this](Process process, Time since) {
      const Time now = parts_.environment->clock().now();
      if (healed_) marks_.write(now, kAsked, {}, AskedMark{process, since}.value());
    };
    setup.should_stop = [this] { return watch_failure_ || early_end_.should_stop(); };
    setup.longest_wait = early_end_.longest_wait();
    return setup;
  }

  ClusterWatch::Listener listener() {
    return {[this](const Leader& leader) {
              marks_.add(f::kLeader, LeaderMark{node_name(leader.node), leader.term}.value());
              if (director_) director_->see_leader(leader);
            },
            [this](NodeId node, const std::string& how) {
              marks_.add(f::kDied, DeathMark{node_name(node), how}.value());
              if (director_) director_->see_death();
            },
            [this](NodeId node) { marks_.add(f::kRestarted, node_name(node)); },
            [this](const FallenTermMark& mark) { marks_.add(kTermFell, mark.value()); }};
  }

  void see_nemesis(const Op& op) {
    const bool has_failed = op.type == OpType::info && !op.error.empty();
    if (has_failed && early_end_.is_past_main_phase()) not_healed_ = op.error;
    const bool begins = op.type == OpType::invoke;
    if (is_about_holds(op.f)) has_holds_ = op.f != kStopHolds;
    if (parts_.uses_tcp) nemesis_ops_.push_back(op);
    marks_.set_busy(begins);
    quiet_.see(op);
    traps_.see(op);
    // A node that is started next would leave no trace of how it ended before.
    if (begins && is_watched()) watch_.look_for_deaths();
    if (!begins && is_watched()) watch_.see(op);
  }

  void record(const Op& op) {
    hooks_.record(op);
    if (parts_.api) parts_.api->see(op);
  }

  void see_trapped(const Op& op) {
    record(op);
    if (parts_.uses_tcp) nemesis_ops_.push_back(op);
    if (director_) director_->see(op);
    // No step counts elections after a strike, and a question costs more than an idle node does.
    if (is_watched()) watch_.ask_rarely();
    if (op.type == OpType::invoke || !interpreter_) return;
    if (is_watched()) watch_.see(op);
    look_inside();
    interpreter_->wake();
  }

  void look_inside() {
    for (const BrokenPromise& broken : parts_.environment->take_broken_promises()) {
      marks_.add(kBrokenPromise, Value::List{broken.promise, broken.how});
    }
    for (const auto& [node, count] : parts_.environment->take_lost_writes()) {
      LostWritesMark mark{node_name(node), static_cast<std::int64_t>(count)};
      auto* const disks = dynamic_cast<DiskPower*>(parts_.environment->powers().processes);
      if (disks != nullptr) mark.changes = disks->take_lost_changes(node);
      marks_.add(kLostWrites, mark.value());
    }
    if (holds_ == nullptr) return;
    for (const Hold& hold : holds_->take_holds()) marks_.add(kThreadHeld, hold.value());
  }

  // In virtual time elections are too many, and of a seed: whoever wants them can see them.
  bool is_watched() const { return traits_of(plan_.environment).runs_programs && has_cluster(); }
  bool has_cluster() const { return plan_.target != kCommandTarget; }
  Task<> watch() {
    if (!is_watched() && !plan_.has_steps()) co_return;
    const auto executor = co_await asio::this_coro::executor;
    const auto ended = [this](std::exception_ptr thrown) {
      if (thrown) watch_failure_ = std::move(thrown);
    };
    if (!is_watched()) {  // A scenario counts the elections of a simulation, too.
      asio::co_spawn(executor, watch_.run(0, 5 * kMillisecond), ended);
      co_return;
    }
    // Four questions a second to each node would be more than the clients send between bursts.
    asio::co_spawn(executor, watch_.run(plan_.burst > 0 ? kSecond : 0), ended);
    asio::co_spawn(executor, machine_watch_.run(), ended);
    asio::co_spawn(executor, assertions_.watch_contents(), ended);
  }

  // The mark's invocation ends the main phase. Its completion follows when TCP sends again.
  Task<> mark_healed() {
    Clock& clock = parts_.environment->clock();
    marks_.begin(f::kHealed);
    watch_.see_all_healed();
    if ((plan_.survey || plan_.lean) && is_watched()) watch_.ask_rarely();
    const Time now = clock.now();
    const Time end = end_of_healing(nemesis_ops_, now, plan_.recovery_bound, schedule(),
                                    plan_.resend_interval == 0);
    const std::function<bool()> is_in_a_hurry = [this] { return early_end_.stops_at_once(); };
    if (end > now) co_await wait_until(clock, end, is_in_a_hurry);
    marks_.end(f::kHealed, not_healed_);
    healed_ = true;
  }

  bool awaits_nodes() const { return is_watched() && early_end_.reason().empty(); }

  Task<> run_final_phase() {
    if (schedule() == nullptr || !schedule()->last || early_end_.is_in_a_hurry()) {
      co_await interpreter_->run(final_phase());
      co_return;
    }
    ScheduledPhase last = *schedule()->last;
    if (awaits_nodes()) last.end = 0;  // a recorded run had waited for its nodes by then
    co_await follow_final_phase(plan_, last, parts_, *interpreter_);
  }

  // Marks the nodes that do not come back. A run that is interrupted meanwhile is incomplete.
  Task<> await_nodes() {
    if (!awaits_nodes()) co_return;
    HealthWait wait{*parts_.target, *parts_.environment, watch_, plan_.recovery_bound};
    wait.should_stop = [this] { return watch_failure_ || early_end_.stops_at_once(); };
    // A sweep has thousands of trials, and its surveys watch restarted nodes for long.
    wait.watches_long = plan_.is_in_virtual_time() && !traps_.has_struck();
    if (schedule() != nullptr && schedule()->last) wait.not_before = schedule()->last->end;
    const std::vector<DownMark> down = co_await await_health(std::move(wait));
    for (const DownMark& node : down) marks_.add(kNodeDown, node.value());
  }

  Gen main_phase() const {
    return director_ ? director_->main_phase() : crossroads_.scheduled_main_phase();
  }

  Gen healing() const {
    gen::Gens ops;
    if (has_holds_) ops.push_back(gen::once(invocation(kStopHolds)));
    for (Op& op : parts_.nemesis->healing()) ops.push_back(gen::once(std::move(op)));
    return gen::sequence(std::move(ops));
  }

  // Longer than the bound, so that a late recovery is seen as what it is.
  Gen final_phase(int round = 0) const {
    const std::vector<Value> keys(keys_.begin(), keys_.end());
    const Workload& load = *parts_.workload;
    Gen ops = round == 0 ? load.final_generator(keys) : load.final_generator_again(keys, round);
    return gen::time_limit(2 * plan_.recovery_bound, gen::clients(std::move(ops)));
  }

  // Asks each node what it holds, and reads under each leader, as far as that is possible. A
  // schedule with a final phase has all of this already.
  Task<> compare_at_end() {
    if (schedule() != nullptr && schedule()->last) co_return;
    const Gen comparison = gen::nemesis(gen::once(invocation(kCompare)));
    if (parts_.has(kCompare)) co_await interpreter_->run(comparison);
    if (parts_.own_ops.before_last_checks) parts_.own_ops.before_last_checks();
    if (parts_.api) co_await interpreter_->run(parts_.api->last_comparisons());
    if (parts_.api || !plan_.all_lead) co_return;
    const std::function<Gen(int)> reads = [this](int turn) { return final_phase(turn); };
    const bool others_led = co_await let_all_lead(parts_, *interpreter_, reads, is_watched());
    if (others_led && parts_.has(kCompare)) co_await interpreter_->run(comparison);
  }

  const TestPlan& plan_;
  Parts& parts_;
  const RunHooks& hooks_;
  HoldPower* const holds_ = dynamic_cast<HoldPower*>(parts_.environment->powers().processes);
  Crossroads crossroads_;
  std::set<Value> keys_;        // that were used
  std::int64_t first_key_ = 0;  // of this run, if nodes keep what others have written
  EarlyEnd early_end_;
  bool healed_ = false;
  Symbol not_healed_;  // what went wrong when everything was to be mended
  History nemesis_ops_;  // so far, if TCP backs off
  bool has_holds_ = false;              // Threads may be held now.
  std::unique_ptr<Director> director_;  // A run with a schedule has none.
  MarkWriter marks_;
  std::exception_ptr watch_failure_;
  ClusterWatch watch_;
  MachineWatch machine_watch_;
  RunAssertions assertions_;
  std::optional<Interpreter> interpreter_;  // from when the target is up
  QuietPeriods quiet_{parts_, [this] {
                        if (interpreter_) interpreter_->wake();
                      }};
  Traps traps_{plan_, parts_, [this](const Op& op) { see_trapped(op); },
               [this](std::exception_ptr thrown) { watch_failure_ = std::move(thrown); }};
  Result<void> result_;
};

}  // namespace

Result<void> run_test(const TestPlan& plan, Parts& parts, const RunHooks& hooks,
                      const Schedule* schedule) {
  RunningTest test(plan, parts, hooks, schedule);
  parts.environment->run(test.run());
  return test.result();
}

Rng rng_for(const TestPlan& plan, std::string_view consumer) {
  return Rng(plan.seed).split(consumer);
}

}  // namespace faultline

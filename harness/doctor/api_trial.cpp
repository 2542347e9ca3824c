#include "harness/doctor/api_trial.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "harness/api/answer_check.hpp"
#include "harness/api/compare/cluster.hpp"
#include "harness/api/draw/call_mix.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/doctor/call_rows.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/registry/target_folders.hpp"
#include "harness/scenario/scenario.hpp"

namespace faultline::doctor {
namespace {

class ApiTrial {
 public:
  ApiTrial(const TargetEntry& entry, const TestPlan& plan, Environment& environment,
           TrialRows& rows)
      : rows_(rows),
        entry_(entry),
        plan_(plan),
        environment_(environment),
        clock_(environment.clock()),
        launching_(*environment.powers().launching),
        target_(require<UsageError>(entry.make(plan))),
        setup_(driver_setup(entry, plan, environment, *target_)) {
    setup_.goes_on = true;
    driver_ = api::make_driver(setup_, environment, *target_);
  }

  Task<> run(std::string directory) {
    co_await compare("nodes");
    for (int round = 0; round < (is_bundled_ ? 1 : 2); ++round) {
      co_await send_calls();
      const bool watches = round == 0 && !is_bundled_;
      if (watches) co_await interrupt_work();
      co_await write_once();
      if (watches) co_await watch_idle_cluster();
      // Without `settle`, further comparisons would take data for noise.
      if (is_restless_) break;
      co_await compare("nodes");
      if (is_bundled_) break;
      co_await compare("leaders");
      co_await compare(round == 0 || !can_compare("snapshot") ? "restart" : "snapshot");
    }
    rows_.add(rows_of_calls(*setup_.api, history_, !death().empty()));
    report_comparisons();
    if (const std::string how = death(); !how.empty()) {
      rows_.add(local::Finding{
          "api nodes", false, how,
          R"(this may be a bug; if a call stops a node by design, add it to "leave_out")",
          !is_bundled_});
    }
    if (is_bundled_ || (!has_failed_ && death().empty())) co_return;
    const scenario::Scenario calls{.steps = with_comparison(std::move(steps_)), .is_lenient = true};
    std::ofstream(directory + "/" + kTrialCallsFile) << to_yaml(calls);
  }

 private:
  static constexpr int kMaxTimeouts = 2;

  // Returns how a node has ended or has stopped being ready, or an empty text.
  std::string death() const {
    for (NodeId node = 0; node < plan_.nodes; ++node) {
      const std::string how = launching_.death(node);
      if (!how.empty())
        return fmt::format("{} {}{}; see its log", node_name(node), how, last_call_);
    }
    return stopped_;
  }

  // The steps end with the first failure, since the later ones add nothing to it.
  void add_step(scenario::Step step) {
    if (!has_failed_) steps_.push_back(std::move(step));
  }

  void add_call(const std::string& name, const Value& arguments, const std::string& label,
                const std::string& via) {
    scenario::Step step{scenario::Verb::call, {{"value", name}}};
    if (arguments != Value("{}")) step.fields.push_back({"with", arguments});
    if (!label.empty()) step.fields.push_back({"as", label});
    if (!via.empty() && layout_.nodes_with_clients > 1) step.fields.push_back({"via", via});
    add_step(std::move(step));
  }

  static std::vector<scenario::Step> with_comparison(std::vector<scenario::Step> steps) {
    if (steps.empty() || steps.back().verb != scenario::Verb::compare)
      steps.push_back({scenario::Verb::compare});
    return steps;
  }

  Task<> wait_until(Time time) {
    const Duration ms = (time - clock_.now()) / kMillisecond;
    if (ms > 0) add_step({scenario::Verb::await, {{"time", fmt::format("{}ms", ms)}}});
    co_await sleep_until(clock_, time);
  }

  // Only a question right after a call can tell which call has stopped a node.
  Task<> await_ready(NodeId node) {
    const Time deadline = clock_.now() + setup_.recovery_bound;
    std::string why = co_await readiness_->why_not_ready(node);
    while (!why.empty() && death().empty() && clock_.now() < deadline) {
      co_await sleep_until(clock_, clock_.now() + kSecond / 4);
      why = co_await readiness_->why_not_ready(node);
    }
    if (!why.empty() && death().empty())
      stopped_ = printable(fmt::format("{} is not ready{}: {}", node_name(node), last_call_, why));
  }

  void record(Op event) {
    event.time = clock_.now();
    driver_->see(event);
    if (!event.is_nemesis()) mix_.see(event);
    history_.push_back(std::move(event));
  }

  // Every other call is one that has not succeeded yet. One that hangs is given up early. A first
  // success prolongs the round, since other calls may have waited for it.
  Task<> send_calls() {
    std::map<std::string, int> tries;
    const std::vector<api::Call>& calls = setup_.api->calls;
    constexpr long kMaxSent = 2'000;
    const long usual = std::clamp(12 * std::ssize(calls), 100L, kMaxSent);
    for (long i = 0, end = usual; i < end; ++i) {
      std::vector<const api::Call*> wanted;
      for (const api::Call& call : calls) {
        if (!succeeded_.contains(call.name) && tries[call.name] <= i / 10) wanted.push_back(&call);
      }
      Op op = i % 2 == 0 || wanted.empty() ? mix_.draw(rng_) : mix_.draw(*rng_.pick(wanted), rng_);
      const std::string name = api::CallOp::of(op)->name;
      if (timeouts_[name] >= kMaxTimeouts || !death().empty()) continue;
      ++tries[name];
      const Op done = co_await send(op, static_cast<NodeId>(i / 2) % layout_.nodes_with_clients);
      const bool is_first = done.type == OpType::ok && succeeded_.insert(name).second;
      if (is_first && succeeded_.size() < calls.size() && !is_bundled_)
        end = std::clamp(i + usual / 2, end, kMaxSent);
      if (done.error == kTimeout) ++timeouts_[name];
    }
  }

  // A system may hand work to a follower, and hand it out again only after a long timeout. To
  // provoke that, this writes while a follower is paused, and then restarts the follower.
  Task<> interrupt_work() {
    if (!setup_.may_pause || !setup_.may_kill || layout_.victims.size() < 3 || !death().empty())
      co_return;
    std::optional<Leader> leader;
    if (target_->has_leader()) leader = co_await target_->leader(environment_);
    const NodeId via = leader && leader->node < layout_.nodes_with_clients ? leader->node : 0;
    const NodeId follower = *std::ranges::find_if(layout_.victims, [&](NodeId node) {
      return node != via && (!leader || node != leader->node);
    });
    ProcessPower& processes = *environment_.powers().processes;
    processes.pause(follower);
    add_step({scenario::Verb("pause"), {{"nodes", node_name(follower)}}});
    is_paused_ = true;
    co_await environment_.settled();
    const std::int64_t writes = std::clamp(4 * std::ssize(succeeded_), 20L, 400L);
    for (int i = 0, timeouts = 0; i < writes && timeouts < kMaxTimeouts; ++i) {
      const api::Call& in_turn = setup_.api->calls[i % setup_.api->calls.size()];
      const Op op = in_turn.is_read ? mix_.draw_write(rng_) : mix_.draw(in_turn, rng_);
      if (timeouts_[api::CallOp::of(op)->name] >= kMaxTimeouts || !death().empty()) continue;
      const Op done = co_await send(op, via);
      if (done.error == kTimeout) ++timeouts;
    }
    co_await wait_until(clock_.now() + kSecond);
    add_step({scenario::Verb::restart, {{"nodes", node_name(follower)}}});
    add_step({scenario::Verb::await, {{"ready"}}});
    is_paused_ = false;
    api::Cluster cluster(environment_, *target_, setup_.recovery_bound, interrupted);
    co_await cluster.restart(follower);
    co_await cluster.await_health();
  }

  // The comparisons need a success after the last write with an unknown outcome.
  Task<> write_once() {
    for (int i = 0; i < 10 * layout_.nodes_with_clients && death().empty(); ++i) {
      const Op op = mix_.draw_write(rng_);
      const Op done = co_await send(op, i % layout_.nodes_with_clients);
      if (done.type == OpType::ok) break;
    }
  }

  Task<Op> send(Op op, NodeId node) {
    const std::unique_ptr<Client> client = driver_->connect(node);
    op.process = node;
    record(op);
    const api::CallOp call = *api::CallOp::of(op);
    add_call(call.name, call.value().list()[1], call.label, node_name(node));
    const Op done = co_await client->invoke(op);
    record(done);
    const bool is_read = std::ranges::find(setup_.api->calls, call.name, &api::Call::name)->is_read;
    const bool has_answer = done.type == OpType::ok || done.error == kRefusedCall;
    if (!is_read || !has_answer) last_call_ = " after the call " + call.name;
    // A process may end a moment after it has closed its connections.
    if (!has_answer) co_await sleep_until(clock_, clock_.now() + 50 * kMillisecond);
    if (readiness_ && !is_read && !is_paused_ && !is_bundled_) co_await await_ready(node);
    co_return done;
  }

  bool can_compare(const char* occasion) const {
    return driver_->objection(invocation(kCompareAnswers, occasion)).empty();
  }

  Task<> compare(const char* occasion) {
    if (!can_compare(occasion) || !death().empty()) co_return;
    Op op = invocation(kCompareAnswers, occasion);
    op.process = kNemesis;
    const Op done = co_await driver_->compare(op);
    record(done);
    if (death().empty() || std::string_view(occasion) != "nodes") last_call_.clear();
    const api::Outcome outcome = api::Outcome::of(done).value_or(api::Outcome());
    const bool has_written = std::ranges::count(history_, kApiCall, &Op::f) > 0;
    const bool has_failed = has_written && (!outcome.anomalies.empty() || !done.error.empty());
    // Another run may not choose the same reads by itself.
    if (has_failed && !outcome.anomalies.empty())
      add_call(outcome.anomalies[0].call, outcome.anomalies[0].drawn_arguments, "", "");
    if (has_written) add_step({scenario::Verb::compare, {{"across", occasion}}});
    has_failed_ |= has_failed;
    report(outcome, has_written);
  }

  Task<> watch_idle_cluster() {
    const Time written = clock_.now();
    for (const int seconds : {0, 15, 70}) {
      if (!death().empty()) break;
      co_await wait_until(written + seconds * kSecond);
      co_await compare("nodes");
      const auto all = api::Outcome::of(history_.back()).value_or(api::Outcome()).expired;
      const std::set<std::string> expired(all.begin(), all.end());
      if (expired.empty()) continue;
      is_restless_ = true;
      rows_.add(local::Finding{
          "api at rest", false,
          fmt::format("the answers of {} have changed by themselves", fmt::join(expired, ", ")),
          fmt::format(R"(if the system retries work or expires things, set "settle": {}, or give )"
                      R"(them long lives in "arguments"; if a field counts time, list it in )"
                      R"("varies")",
                      (clock_.now() - written) / kSecond),
          true});
    }
  }

  void report_comparisons() {
    std::int64_t answers = 0;
    bool has_data = false;
    std::set<std::string> occasions;
    std::map<std::string, std::vector<std::string>> noise;  // by its reason
    for (const std::string& field : setup_.api->noise.varies)
      noise["it is in 'varies'"].push_back(field);
    for (const std::string& field : setup_.api->noise.unordered)
      noise["it is in 'unordered'"].push_back(field);
    for (const Op& event : history_) {
      const std::optional<api::Outcome> outcome = api::Outcome::of(event);
      if (!outcome) continue;
      answers += outcome->answers;
      has_data |= outcome->has_data;
      for (const auto& [field, why] : outcome->noise)
        noise[why].push_back(field.starts_with("* ") ? field.substr(2) : field);
      if (event.error.empty()) {
        occasions.insert(occasion_of(event));
      } else {
        rows_.add(local::Finding{"api " + occasion_of(event), false, event.error.name(),
                                 "see the logs; a call may have harmed the cluster", false});
      }
    }
    for (const auto& [why, fields] : noise) {
      rows_.add(local::Finding{
          "api noise", why != api::kMayExpire,
          printable(fmt::format("{}: {}", fmt::join(fields, ", "), why)),
          why == api::kMayExpire ? R"(if nothing expires during a run, list such a call in "data")"
                                 : "",
          false});
    }
    if (answers == 0 && !death().empty()) return;
    rows_.add(local::Finding{"api compared", answers > 0,
                             fmt::format("{} answers ({})", answers, fmt::join(occasions, ", ")),
                             "at least one read must be answered, and must not be in \"varies\"",
                             true});
    if (answers == 0 || has_data) return;
    rows_.add(local::Finding{
        "api effects", false, "no read has shown the effect of a write",
        R"(if answers report errors in their body, name that field in "failure"; otherwise check )"
        R"("headers" and "arguments")",
        true});
  }

  // A call gets one row for each list that its fields would belong in.
  void report(const api::Outcome& outcome, bool has_written) {
    std::map<std::pair<std::string, std::string>, std::vector<const api::Anomaly*>> groups;
    for (const api::Anomaly& one : outcome.anomalies) {
      const char* const list = one.is_of_order ? "unordered" : "varies";
      groups[{one.call, one.kind == kUnansweredCall ? "waits" : list}].push_back(&one);
    }
    for (const auto& [key, anomalies] : groups) {
      std::vector<std::string> fields;
      for (const api::Anomaly* const one : anomalies) fields.push_back(printable(one->field()));
      const std::string remedy =
          fmt::format(R"({} {}add "{}" to "{}")",
                      key.second == "waits" ? "this may be a bug. If the call blocks by design,"
                      : has_written ? R"(this may be a bug. If the nodes only need longer to )"
                                      R"(agree, raise "settle"; if the field is not data,)"
                                    : "no call had written yet, so",
                      anomalies.front()->path == "status" && !has_written
                          ? R"(list a follower's status in "fail", or )"
                          : "",
                      fmt::join(fields, R"(", ")"), key.second);
      rows_.add(local::Finding{
          "api " + key.first, false, api::describe(*anomalies.front()),
          is_bundled_ ? "this is likely a bug of the system; see its README" : remedy,
          !is_bundled_});
    }
  }

  TrialRows& rows_;
  const TargetEntry& entry_;
  const TestPlan& plan_;
  Environment& environment_;
  Clock& clock_;
  LaunchingPower& launching_;
  // The noise of a bundled target is known, so a short trial will do. What differs there is a bug
  // of the system, which must not keep anybody from testing it.
  const bool is_bundled_ = is_bundled(entry_);
  const std::unique_ptr<Target> target_;
  const ClusterLayout layout_ = target_->layout(plan_.nodes);
  api::DriverSetup setup_;
  std::unique_ptr<ApiDriver> driver_;
  api::CallMix mix_{setup_.api, std::nullopt};
  Rng rng_{1};
  History history_;
  std::set<std::string> succeeded_;
  std::map<std::string, int> timeouts_;
  const std::unique_ptr<ReadinessPower> readiness_ = target_->readiness(environment_);
  std::vector<scenario::Step> steps_;  // the trial so far, as a scenario
  std::string last_call_;              // " after the call trim", if that may have harmed a node
  std::string stopped_;                // how a node has stopped being ready
  bool is_paused_ = false;
  bool is_restless_ = false;  // Answers have changed by themselves.
  bool has_failed_ = false;   // A comparison after writes has failed.
};

}  // namespace

// In a clone, ./targets is the folder of the bundled targets under another name.
bool is_bundled(const TargetEntry& entry) {
  std::error_code ignored;
  return entry.folder.empty() ||
         std::filesystem::equivalent(entry.folder, supplied_folder(entry.name), ignored);
}

Task<> try_api(const TargetEntry& entry, TestPlan plan, Environment& environment,
               std::string directory, TrialRows& rows) {
  plan.workload = kApiWorkload;
  if (entry.recovery_bound) plan.recovery_bound = entry.recovery_bound(plan);
  ApiTrial trial(entry, plan, environment, rows);
  co_await trial.run(std::move(directory));
}

}  // namespace faultline::doctor

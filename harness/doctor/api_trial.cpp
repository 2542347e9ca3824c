#include "harness/doctor/api_trial.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/api/answer_check.hpp"
#include "harness/api/draw/call_mix.hpp"
#include "harness/api/names.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/registry/api_targets.hpp"
#include "targets/engine/known_bugs.hpp"

namespace faultline::doctor {
namespace {

class ApiTrial {
 public:
  ApiTrial(const TargetEntry& entry, const TestPlan& plan, Environment& environment)
      : entry_(entry),
        plan_(plan),
        clock_(environment.clock()),
        target_(require<UsageError>(entry.make(plan))),
        setup_(driver_setup(entry, plan, environment, *target_)) {
    setup_.goes_on = true;
    driver_ = api::make_driver(setup_, environment, *target_);
  }

  // Idle time costs little only in virtual time, and doctor tries that, too, wherever it works.
  Task<std::vector<local::Finding>> run() {
    const bool is_thorough = plan_.is_in_virtual_time();
    co_await compare("nodes");
    for (int round = 0; round < (is_thorough ? 2 : 1); ++round) {
      co_await send_calls();
      if (is_thorough && round == 0) co_await watch_idle_cluster();
      co_await compare("nodes");
      if (is_thorough) co_await compare("leaders");
      co_await compare(round == 0 || !can_compare("snapshot") ? "restart" : "snapshot");
    }
    report_calls();
    report_comparisons();
    co_return std::move(findings_);
  }

 private:
  void record(Op event) {
    event.time = clock_.now();
    driver_->see(event);
    if (!event.is_nemesis()) mix_.see(event);
    history_.push_back(std::move(event));
  }

  // Every other call is one that has not succeeded yet. One that hangs is given up early.
  Task<> send_calls() {
    constexpr int kMaxTimeouts = 2;
    const std::vector<api::Call>& calls = setup_.api->calls;
    const int nodes = target_->layout(plan_.nodes).nodes_with_clients;
    for (int i = 0; i < std::clamp(12 * std::ssize(calls), 100L, 2'000L); ++i) {
      std::vector<const api::Call*> wanted;
      for (const api::Call& call : calls) {
        if (!succeeded_.contains(call.name)) wanted.push_back(&call);
      }
      Op op = i % 2 == 0 || wanted.empty() ? mix_.draw(rng_) : mix_.draw(*rng_.pick(wanted), rng_);
      const std::string name = api::CallOp::of(op)->name;
      if (timeouts_[name] >= kMaxTimeouts) continue;
      const Op done = co_await send(op, i / 2 % nodes);
      if (done.type == OpType::ok) succeeded_.insert(name);
      if (done.error == kTimeout) ++timeouts_[name];
    }
    // The comparisons need a success after the last write with an unknown outcome.
    for (int i = 0; i < 10 * nodes; ++i) {
      const Op op = mix_.draw_write(rng_);
      const Op done = co_await send(op, i % nodes);
      if (done.type == OpType::ok) break;
    }
  }

  Task<Op> send(Op op, NodeId node) {
    const std::unique_ptr<Client> client = driver_->connect(node);
    op.process = node;
    record(op);
    const Op done = co_await client->invoke(op);
    record(done);
    co_return done;
  }

  bool can_compare(const char* occasion) const {
    return driver_->objection(invocation(kCompareAnswers, occasion)).empty();
  }

  Task<> compare(const char* occasion) {
    if (!can_compare(occasion)) co_return;
    Op op = invocation(kCompareAnswers, occasion);
    op.process = kNemesis;
    const Op done = co_await driver_->compare(op);
    record(done);
  }

  Task<> watch_idle_cluster() {
    const Time written = clock_.now();
    for (const int seconds : {0, 15, 70}) {
      co_await sleep_until(clock_, written + seconds * kSecond);
      co_await compare("nodes");
      const std::vector<std::string> expired = api::Outcome::of(history_.back())->expired;
      if (expired.empty()) continue;
      findings_.push_back(
          {"api at rest", false,
           fmt::format("the answers of {} have changed by themselves", fmt::join(expired, ", ")),
           fmt::format(R"(if things expire, give them long lives in "arguments", or set "settle": )"
                       R"({}; if a field counts time, list it in "varies")",
                       (clock_.now() - written) / kSecond),
           true});
    }
  }

  void report_calls() {
    std::map<std::string, api::CallCount> counts = api::count_calls(history_);
    std::vector<std::string> shares;
    std::vector<local::Finding> failed;
    bool has_read = false;
    bool has_written = false;
    for (const api::Call& call : setup_.api->calls) {
      const api::CallCount& count = counts[call.name];
      shares.push_back(fmt::format("{} {}/{}", call.name, count.succeeded, count.sent));
      (call.is_read ? has_read : has_written) |= count.succeeded > 0;
      if (count.succeeded > 0) continue;
      failed.push_back({"api call", false,
                        fmt::format("{} never succeeded; the last answer was {}", call.name,
                                    count.sent > 0 ? count.last_error : "none"),
                        R"(give it values in "arguments", or add it to "leave_out")", false});
    }
    findings_.push_back({"api calls", has_read && has_written,
                         fmt::format("{} of {} succeeded: {}", shares.size() - failed.size(),
                                     shares.size(), fmt::join(shares, ", ")),
                         R"(a read and a write must succeed; check "port", "base" and "headers")",
                         true});
    std::ranges::move(failed, std::back_inserter(findings_));
    for (const api::UnusableCall& call : setup_.api->unusable)
      findings_.push_back({"api unused", true, printable(call.name + ": " + call.why)});
  }

  void report_comparisons() {
    std::int64_t answers = 0;
    std::set<std::string> occasions;
    std::map<std::string, std::vector<std::string>> noise;  // by its reason
    for (const std::string& field : setup_.api->noise.varies)
      noise["it is in 'varies'"].push_back(field);
    for (const std::string& field : setup_.api->noise.unordered)
      noise["it is in 'unordered'"].push_back(field);
    bool has_written = false;
    for (const Op& event : history_) {
      has_written |= event.f == kApiCall;
      const std::optional<api::Outcome> outcome = api::Outcome::of(event);
      if (!outcome) continue;
      answers += outcome->answers;
      for (const auto& [field, why] : outcome->noise)
        noise[why].push_back(field.starts_with("* ") ? field.substr(2) : field);
      for (const api::Anomaly& one : outcome->anomalies)
        report(one, outcome->occasion, has_written);
      if (event.error.empty()) {
        occasions.insert(outcome->occasion);
      } else {
        findings_.push_back({"api " + occasion_of(event), false, event.error.name(),
                             "see the logs; a call may have harmed the cluster", false});
      }
    }
    for (const auto& [why, fields] : noise)
      findings_.push_back(
          {"api noise", true, printable(fmt::format("{}: {}", fmt::join(fields, ", "), why))});
    findings_.push_back({"api compared", answers > 0,
                         fmt::format("{} answers ({})", answers, fmt::join(occasions, ", ")),
                         "at least one read must be answered, and must not be in \"varies\"",
                         true});
  }

  void report(const api::Anomaly& anomaly, const std::string& occasion, bool has_written) {
    const std::string bug = known_bug_with(anomaly.field());
    const char* const list = anomaly.kind == kUnansweredCall ? "waits"
                             : anomaly.is_of_order           ? "unordered"
                                                             : "varies";
    std::string remedy = fmt::format(R"(add "{}" to "{}")", printable(anomaly.field()), list);
    if (anomaly.path == "status") remedy = R"(list a follower's status in "fail", or )" + remedy;
    remedy =
        (has_written ? "this may be a bug; if it is by design, " : "no call had written yet, so ") +
        remedy;
    findings_.push_back({"api answers", false, api::describe(anomaly, occasion),
                         bug.empty() ? remedy : "this looks like the known bug " + bug,
                         bug.empty()});
  }

  // Returns the name of a known bug that has this identity, or an empty text.
  std::string known_bug_with(const std::string& identity) const {
    const Result<KnownBugs> bugs = entry_.known_bugs ? entry_.known_bugs() : KnownBugs();
    if (!bugs) return "";
    const auto has_it = [&](const BugSigns& signs) {
      return std::ranges::any_of(signs.identities,
                                 [&](const auto& one) { return api::fits_pattern(one, identity); });
    };
    for (const KnownBug& bug : bugs->all) {
      if (std::ranges::any_of(bug.matches, has_it) || std::ranges::any_of(bug.may_be, has_it))
        return bug.name;
    }
    return "";
  }

  const TargetEntry& entry_;
  const TestPlan& plan_;
  Clock& clock_;
  const std::unique_ptr<Target> target_;
  api::DriverSetup setup_;
  std::unique_ptr<ApiDriver> driver_;
  api::CallMix mix_{setup_.api, std::nullopt};
  Rng rng_{1};
  History history_;
  std::set<std::string> succeeded_;
  std::map<std::string, int> timeouts_;
  std::vector<local::Finding> findings_;
};

}  // namespace

Task<std::vector<local::Finding>> try_api(const TargetEntry& entry, TestPlan plan,
                                          Environment& environment) {
  plan.workload = kApiWorkload;
  if (entry.recovery_bound) plan.recovery_bound = entry.recovery_bound(plan);
  ApiTrial trial(entry, plan, environment);
  std::vector<local::Finding> findings = co_await trial.run();
  co_return findings;
}

}  // namespace faultline::doctor

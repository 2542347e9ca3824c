#include "harness/doctor/target_trial.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "harness/core/assertion_powers.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/validating.hpp"
#include "harness/doctor/api_trial.hpp"
#include "harness/doctor/client_trial.hpp"
#include "harness/doctor/diagnosis.hpp"
#include "harness/doctor/fault_trial.hpp"
#include "harness/doctor/protocol_trial.hpp"
#include "harness/doctor/stated_trial.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/recordings/stored_target.hpp"
#include "harness/registry/service_stacks.hpp"
#include "harness/registry/target_folders.hpp"
#include "harness/store/secrets_file.hpp"
#include "targets/engine/api/api_description.hpp"
#include "targets/engine/early_death.hpp"

namespace faultline::doctor {
namespace {

using local::Finding;

constexpr int kNodes = 3;  // if the target does not say
// A node that cannot go on ends within this time, even if it seemed to be up.
constexpr Duration kLeastTrial = 3 * kSecond;
constexpr const char* kRemedyOfMembers =
    "try the commands of 'members' by hand; the nemesis membership needs them";
constexpr const char* kRemedyOfStart =
    "correct what the message or the log names: 'start', 'files', 'setup' or 'ready'";

Finding step(std::string name, bool works, std::string detail, std::string remedy) {
  return {std::move(name), works, std::move(detail), std::move(remedy), true};
}

Patience patience_with(const TargetEntry& entry, const TestPlan& plan) {
  constexpr int kAttempts = 3;
  Patience patience;
  if (entry.folder.empty()) return patience;
  const folder::Timeouts stated = require(description_of(entry)).timeouts;
  const Settings settings =
      require<UsageError>(Settings::parse(entry.name, entry.settings, plan.settings));
  patience.usual = std::max(patience.usual, kAttempts * stated.answer.in(settings));
  patience.election = std::max({patience.election, patience.usual, stated.recovery.in(settings)});
  return patience;
}

class Trial {
 public:
  Trial(const TargetEntry& entry, TestPlan plan, ShowRow show)
      : entry_(entry),
        plan_(std::move(plan)),
        parts_(require<UsageError>(assemble(plan_))),
        limits_(patience_with(entry, plan_)),
        rows_(std::move(show)) {}

  std::vector<Finding> run(const std::string& directory, bool tries_api) {
    std::error_code ignored;  // The environment reports a directory that is missing.
    std::filesystem::create_directories(directory, ignored);
    require(parts_.environment->prepare(directory));
    parts_.environment->run(try_all(directory, tries_api));
    SecretsFile().keep_in(directory);
    return std::move(findings_);
  }

 private:
  Task<> try_all(std::string directory, bool tries_api) {
    Clock& clock = parts_.environment->clock();
    const Time begin = clock.now();
    const Result<void> started = co_await parts_.target->start(*parts_.environment);
    if (!started) {
      rows_.add(step("start", false, started.error().message, kRemedyOfStart));
      co_return;
    }
    const std::string count =
        plan_.nodes == 1 ? "1 node is" : fmt::format("{} nodes are", plan_.nodes);
    rows_.add(step("start", true,
                   fmt::format("{} up after {:.1f} s", count, to_seconds(clock.now() - begin)),
                   ""));
    up_since_ = clock.now();
    co_await clients_.try_objects();
    rows_.show_new();
    for (const OwnWorkload& own : entry_.own_workloads) {
      if (entry_.api && own.name == kApiWorkload) continue;
      if (clients_.do_clients_answer() && !death()) co_await try_stated(own);
    }
    const bool can_be_asked = parts_.target->readiness(*parts_.environment) != nullptr;
    if (!entry_.folder.empty() && !can_be_asked && !death()) look_at_delay();
    if (!entry_.folder.empty() && !death()) co_await try_contents();
    co_await try_leader();
    if (!entry_.folder.empty() && !death()) co_await try_members();
    if (!death()) {
      const std::vector<Finding> faults =
          co_await try_own_faults(*parts_.target, *parts_.environment, limits_.election);
      rows_.add(faults);
    }
    if (!entry_.folder.empty() && !death()) co_await sleep_until(clock, begin + kLeastTrial);
    if (const auto died = death()) {
      findings_.front() = step("start", false, died->message, kRemedyOfStart);
    }
    co_await clients_.try_timeout();
    rows_.show_new();
    if (!entry_.folder.empty() && !death()) co_await try_election();
    if (!entry_.folder.empty() && !death()) co_await try_restarts();
    if (tries_api && entry_.api && !death() && missing_in(findings_).empty()) {
      co_await try_api(entry_, plan_, *parts_.environment, directory, rows_);
    }
    const std::vector<Finding> of_protocol =
        co_await try_protocol({entry_, plan_, parts_, clients_, limits_.election, findings_});
    rows_.add(of_protocol);
  }

  // A command that founds or joins a cluster may fail the second time. A search would take that for
  // a bug of the system. The first node often has another command than the last one.
  Task<> try_restarts() {
    if (!plan_.is_in_virtual_time() || entry_.survival.excludes("kill")) co_return;
    std::string failure = co_await restart(plan_.nodes - 1);
    if (failure.empty() && plan_.nodes > 1) failure = co_await restart(0);
    rows_.add(Finding{"restart", failure.empty(),
                      failure.empty() ? "a node that was killed comes up again" : failure,
                      R"(make 'start' work on a node that has its data already; a system that )"
                      R"(cannot restart needs a "survives" without "kills")",
                      false});
  }

  // Returns why the node does not come back, or an empty text.
  Task<std::string> restart(NodeId node) {
    Environment& environment = *parts_.environment;
    Clock& clock = environment.clock();
    const std::unique_ptr<ReadinessPower> readiness = parts_.target->readiness(environment);
    environment.powers().processes->kill(node);
    co_await sleep_until(clock, clock.now() + kSecond);
    environment.powers().processes->start(node);
    const Time deadline = clock.now() + (readiness ? readiness->start_timeout() : 0);
    co_await sleep_until(clock, clock.now() + kLeastTrial);
    for (;;) {
      if (const auto died = death()) co_return "after a kill, " + died->message;
      std::string why;
      if (readiness) why = co_await readiness->why_not_ready(node);
      if (why.empty()) co_return why;
      if (clock.now() >= deadline)
        co_return fmt::format("{} is not ready after a kill: {}", node_name(node), why);
      co_await sleep_until(clock, clock.now() + kRetryInterval);
    }
  }

  // Measures how long after the nodes seem to be up they answer: a test would begin with failures
  // until then.
  void look_at_delay() {
    const std::optional<Time> served_since = clients_.served_since();
    const Time end = served_since.value_or(parts_.environment->clock().now());
    if (!clients_.has_failed_at_first() || end - up_since_ < kSecond) return;
    rows_.add(Finding{
        "ready", false,
        fmt::format("nothing says when a node is up, and {} {:.1f} s after it was assumed to be up",
                    served_since ? "the first operation succeeded" : "none had succeeded",
                    to_seconds(end - up_since_)),
        "add 'ready' to target.json, or tests begin too early", false});
  }

  // Returns an error if a node has ended by itself although it seemed to be up.
  std::optional<Error> death() { return early_death(*parts_.environment, entry_.name); }

  Task<> try_contents() {
    const std::unique_ptr<ContentsPower> contents = parts_.target->contents(*parts_.environment);
    if (contents == nullptr) co_return;
    Clock& clock = parts_.environment->clock();
    const Time deadline = clock.now() + limits_.usual;
    std::vector<NodeId> answered;
    Result<Holdings> held;
    NodeId node = 0;
    for (; node < plan_.nodes; ++node) {
      if (!contents->has_contents(node)) continue;
      held = co_await contents->holdings(node);
      while (!held && clock.now() < deadline) {
        co_await sleep_until(clock, clock.now() + kRetryInterval);
        held = co_await contents->holdings(node);
      }
      if (!held) break;
      answered.push_back(node);
    }
    const bool is_only_some = !held && !answered.empty();
    rows_.add(
        step("contents", held.has_value(),
             held ? node_name(answered.front()) + " reports its contents" : held.error().message,
             is_only_some
                 ? fmt::format(R"({} does not answer; a role without data needs "contents": false)",
                               node_name(node))
                 : "correct 'contents', and the places in the answer that it names"));
    auto* const invariant = dynamic_cast<InvariantPower*>(contents.get());
    if (!held || invariant == nullptr) co_return;
    const std::optional<AssertionMark> mark = co_await invariant->check_invariant();
    const std::string fault = mark ? mark->missing : "no node answered within a second";
    rows_.add(step("always", fault.empty(), fault.empty() ? "it gave a verdict" : fault,
                   "correct the program in 'always' of 'contents'"));
  }

  // Not every system has one, or tells: then faults are aimed at random.
  Task<> try_leader() {
    leader_ = co_await await_leader(std::nullopt, limits_.usual);
    const std::string why = parts_.target->why_no_leader();
    const std::string term =
        leader_ && leader_->term ? fmt::format(", in term {}", *leader_->term) : "";
    const char* const remedy =
        entry_.protocol != nullptr && !plan_.is_in_virtual_time()
            ? "use --env virtual, where the messages of the protocol show who leads"
            : "if the system has a leader, describe in 'leader' how to find it, so that faults can "
              "target it. Nodes that name different leaders have not formed one cluster";
    rows_.add(Finding{"leader", leader_.has_value(),
                      leader_       ? node_name(leader_->node) + term
                      : why.empty() ? "no leader is known"
                                    : why,
                      remedy, false});
  }

  // Returns the first leader other than `old`, or nothing if none comes in time.
  Task<std::optional<Leader>> await_leader(std::optional<NodeId> old, Duration patience) const {
    Clock& clock = parts_.environment->clock();
    const Time deadline = clock.now() + patience;
    for (;;) {
      const std::optional<Leader> leader = co_await parts_.target->leader(*parts_.environment);
      if (leader && leader->node != old) co_return leader;
      if (!parts_.target->has_leader() || clock.now() >= deadline) co_return std::nullopt;
      co_await sleep_until(clock, clock.now() + kRetryInterval);
    }
  }

  // This shows whether all nodes have joined, and makes them send their votes. The wait may be
  // long, which costs nothing only in virtual time.
  Task<> try_election() {
    Environment& environment = *parts_.environment;
    if (!plan_.is_in_virtual_time() || plan_.nodes < 3 || !leader_ || !leader_->others.empty())
      co_return;
    const std::optional<Leader> old = co_await await_leader(std::nullopt, limits_.election);
    if (!old) {
      rows_.add(step("election", false,
                     "there is no leader any more: " + parts_.target->why_no_leader(),
                     "check in the logs that the nodes have formed one cluster"));
    }
    if (!old || entry_.survival.excludes(kMinorityDown)) co_return;
    const Time begin = environment.clock().now();
    environment.powers().processes->pause(old->node);
    const std::optional<Leader> next = co_await await_leader(old->node, limits_.election);
    environment.powers().processes->resume(old->node);
    rows_.add(Finding{
        "election", next.has_value(),
        fmt::format("{} leads {:.1f} s after {} was paused",
                    next ? node_name(next->node) : "no other node",
                    to_seconds(environment.clock().now() - begin), node_name(old->node)),
        R"(check in the logs that all nodes have joined; a system without failover needs a )"
        R"("survives" without "minority-down")",
        false});
  }

  // One that does not lead goes, comes back, and leads.
  Task<> try_members() {
    using enum MembershipPower::Change;
    const auto power = parts_.target->membership(*parts_.environment);
    if (!power) co_return;
    const std::optional<Membership> members = co_await power->members();
    rows_.add(step("members list", members.has_value(),
                   members ? names_of(members->voters) : power->why_no_members(),
                   kRemedyOfMembers));
    if (!members || members->voters.size() < 2) co_return;
    NodeId who = members->voters.back();
    if (leader_ && leader_->node == who) who = members->voters.front();
    for (const auto& [change, name] :
         {std::pair(remove, "remove"), std::pair(add_voter, "add"), std::pair(lead, "lead")}) {
      if (findings_.back().works && power->can(change))
        co_await try_change(*power, change, who, name);
    }
  }

  // Until the command succeeds and the list is as it should be.
  Task<> try_change(MembershipPower& power, MembershipPower::Change change, NodeId who,
                    const char* name) {
    Clock& clock = parts_.environment->clock();
    const Time deadline = clock.now() + limits_.election;
    bool told = false;
    bool works = false;
    std::string said;
    for (;;) {
      if (!told) {
        const Result<void> done = co_await power.change(change, who);
        told = done.has_value();
        if (!told) said = done.error().message;
      }
      const std::optional<Membership> members = co_await power.members();
      const bool stays = change != MembershipPower::Change::remove;
      works = members && (std::ranges::count(members->voters, who) > 0) == stays &&
              (told || change != MembershipPower::Change::lead);
      if (works || told) {
        said = members ? "now there are " + names_of(members->voters) : power.why_no_members();
      }
      if (works && change == MembershipPower::Change::lead) said = "it leads now";
      if (works || clock.now() >= deadline) break;
      co_await sleep_until(clock, clock.now() + kRetryInterval);
    }
    rows_.add(step(std::string("members ") + name, works,
                   fmt::format("{}: {}", node_name(who), said), kRemedyOfMembers));
  }

  static std::string names_of(const std::vector<NodeId>& nodes) {
    std::vector<std::string> names;
    for (const NodeId node : nodes) names.push_back(node_name(node));
    return fmt::format("{}", fmt::join(names, " "));
  }

  Task<> try_stated(const OwnWorkload& own) {
    TestPlan plan = plan_;
    plan.workload = own.name;
    plan.concurrency = 1;
    const std::unique_ptr<Workload> workload = require<UsageError>(own.make(plan));
    const std::unique_ptr<Target> target = require<UsageError>(entry_.make(plan));
    const auto client =
        target->connect(*parts_.environment, clients_.serving_node(), clients_.next_process());
    try {
      const std::vector<Finding> found =
          co_await try_stated_workload(*workload, *client, parts_.environment->clock(),
                                       own.name == plan_.workload, limits_.election);
      rows_.add(found);
    } catch (const UsageError& wrong) {
      rows_.add(step(own.name + " operations", false, wrong.what(),
                     "correct the program that prints the operations"));
    }
  }

  const TargetEntry& entry_;
  const TestPlan plan_;
  Parts parts_;
  const Patience limits_;
  TrialRows rows_;
  std::vector<Finding>& findings_ = rows_.all;
  ClientTrial clients_{entry_, plan_, parts_, limits_, findings_};
  std::optional<Leader> leader_;
  Time up_since_ = 0;  // as the target has it
};

}  // namespace

TestPlan trial_plan(const std::string& name, const std::vector<std::string>& settings,
                    const std::string& environment) {
  const TargetEntry entry = given_target(name);
  TestPlan plan;
  plan.target = target_name(name);
  plan.settings = entry.api ? entry.api()->with_own_settings(settings) : settings;
  plan.environment = environment;
  plan.nodes = entry.nodes > 0 ? entry.nodes : kNodes;
  if (const auto stack = require<UsageError>(stack_of(plan))) plan.nodes = stack->nodes;
  plan.nemeses.clear();
  plan.lean = plan.is_in_virtual_time();  // As in a test, the messages then show who leads.
  if (entry.workload) plan.workload = require<UsageError>(entry.workload(plan));
  return plan;
}

std::vector<Finding> try_target(const TestPlan& plan, const std::string& directory,
                                const ShowRow& show, bool tries_api) {
  const TargetEntry entry = given_target(plan.target);
  return Trial(entry, plan, show).run(directory, tries_api);
}

std::optional<Finding> try_version(const TestPlan& plan) {
  const TargetEntry entry = given_target(plan.target);
  if (entry.folder.empty() || !entry.version) return std::nullopt;
  const Result<std::string> version = entry.version_for ? entry.version_for(plan) : entry.version();
  return Finding{"version", version.has_value(), version ? *version : version.error().message,
                 "correct 'version', so that reports say what was tested", false};
}

}  // namespace faultline::doctor

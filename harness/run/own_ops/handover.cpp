#include "harness/run/own_ops/handover.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <stdexcept>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/op_error.hpp"
#include "harness/generators/generators.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/run/controller.hpp"
#include "harness/run/interpreter.hpp"
#include "harness/run/own_ops/polling.hpp"
#include "harness/run/schedule.hpp"

namespace faultline {
namespace {

constexpr Duration kMostTime = 5 * kSecond;
constexpr Duration kLookInterval = 5 * kMillisecond;
// Who was asked to lead needs an election for it, and may lose that.
constexpr Duration kRetryInterval = 500 * kMillisecond;

bool is_spared(const ClusterLayout& layout, NodeId node) {
  return std::ranges::count(layout.victims, node) == 0;
}

// Starts a node again, whatever happens meanwhile.
class Stopped {
 public:
  Stopped(ProcessPower& processes, NodeId node) : processes_(processes), node_(node) {
    processes_.kill(node_);
  }
  ~Stopped() { processes_.start(node_); }
  Stopped(const Stopped&) = delete;
  Stopped& operator=(const Stopped&) = delete;

 private:
  ProcessPower& processes_;
  const NodeId node_;
};

class Handovers {
 public:
  Handovers(Environment& environment, Target& target, Handover kind)
      : kind_(kind),
        environment_(environment),
        target_(target),
        members_(target.membership(environment)) {}

  Task<Op> carry_out(Op op) {
    const std::set<NodeId> named = nodes_named(op);
    if (named.size() != 1 || *named.begin() >= environment_.size()) {
      throw std::runtime_error("expected the node that is to lead");
    }
    Op done = completion(op, OpType::info);
    const bool can = members_ != nullptr && members_->can(MembershipPower::Change::lead);
    std::string failure;  // no co_await inside ?:, which g++ 12 gets wrong
    if (can) {
      failure = co_await hand_over(*named.begin());
    } else {
      failure = co_await replace_leader();
    }
    if (!failure.empty()) {
      const bool votes = co_await may_vote(*named.begin());
      if (kind_ == Handover::worth_a_try || !votes) failure = left_out(failure);
    }
    if (!failure.empty()) done.error = Symbol::of(failure);
    const std::optional<Leader> leader = co_await target_.leader(environment_);
    if (leader) done.value = Value(node_name(leader->node));
    co_return done;
  }

 private:
  using Wanted = std::function<bool(NodeId)>;

  Task<bool> does_lead(const Wanted& wanted) {
    const std::optional<Leader> leader = co_await target_.leader(environment_);
    co_return leader.has_value() && wanted(leader->node);
  }

  // False: nobody who is wanted leads by then.
  Task<bool> await_leader(Wanted wanted, Time deadline) {
    const PollTimes times{deadline, rest_for(kLookInterval)};
    const std::function<Task<bool>()> look = [&] { return does_lead(wanted); };
    const bool has_come = co_await poll_until(environment_.clock(), times, look);
    co_return has_come;
  }

  // False: it certainly does not. A change of members that was given up may be carried out late,
  // when all is healed, and whoever lost its vote cannot lead.
  Task<bool> may_vote(NodeId node) {
    if (members_ == nullptr) co_return true;
    const std::optional<Membership> now = co_await members_->members();
    co_return !now || std::ranges::find(now->voters, node) != now->voters.end();
  }

  // Both: empty, or why nobody else leads.
  Task<std::string> hand_over(NodeId node) {
    const Clock& clock = environment_.clock();
    const Time deadline = clock.now() + kMostTime;
    const Wanted is_it = [node](NodeId leader) { return leader == node; };
    std::string why;
    while (clock.now() < deadline) {
      const Time again = clock.now() + kRetryInterval;
      const Result<void> asked = co_await members_->change(MembershipPower::Change::lead, node);
      const bool leads = co_await await_leader(is_it, again);
      if (leads) co_return "";
      why = asked ? "it does not lead" : asked.error().message;
    }
    co_return why;
  }

  Task<std::string> replace_leader() {
    ProcessPower* const processes = environment_.powers().processes;
    const std::optional<Leader> before = co_await target_.leader(environment_);
    if (!before) co_return "nobody leads";
    if (processes == nullptr) co_return "there is no way to stop who leads";
    if (is_spared(target_.layout(environment_.size()), before->node)) {
      co_return "faults spare the node that leads";
    }
    const Wanted is_another = [&before](NodeId leader) { return leader != before->node; };
    bool replaced = false;
    {
      const Stopped stopped(*processes, before->node);
      replaced = co_await await_leader(is_another, environment_.clock().now() + kMostTime);
    }
    const Result<void> settled = co_await environment_.settled();
    if (!settled) co_return settled.error().message;
    co_return replaced ? "" : "nobody else came to lead";
  }

  const Handover kind_;
  Environment& environment_;
  Target& target_;
  const std::unique_ptr<MembershipPower> members_;
};

}  // namespace

Op hand_over_to(NodeId node) {
  return invocation(kHandOver, Value(node_name(node)));
}

void add_handover(OwnOps& ops, Environment& environment, Target& target, Handover kind) {
  const auto handovers = std::make_shared<Handovers>(environment, target, kind);
  ops.rows.push_back({kHandOver, std::bind_front(&Handovers::carry_out, handovers)});
}

Task<bool> let_all_lead(Parts& parts, Interpreter& interpreter,
                        std::function<Gen(int turn)> final_phase, bool is_slow) {
  const int size = parts.environment->size();
  std::set<NodeId> done;    // they have led, or cannot
  std::set<NodeId> failed;  // at least once
  const ClusterLayout layout = parts.target->layout(size);
  const auto first_without = [size, &layout](const std::set<NodeId>& nodes) {
    NodeId first = 0;
    while (first < size && (nodes.contains(first) || is_spared(layout, first))) ++first;
    return first;
  };
  std::optional<Leader> leader = co_await parts.target->leader(*parts.environment);
  for (int turn = 1; leader && turn < size + static_cast<int>(failed.size()); ++turn) {
    done.insert(leader->node);
    std::set<NodeId> last = done;
    last.insert(failed.begin(), failed.end());
    NodeId next = first_without(last);
    if (next == size) next = first_without(done);
    if (next == size) break;
    co_await interpreter.run(gen::nemesis(gen::once(hand_over_to(next))));
    const std::optional<Leader> now = co_await parts.target->leader(*parts.environment);
    if (now && now->node != leader->node) {
      co_await interpreter.run(final_phase(turn));
    } else if (is_slow) {
      break;  // each attempt takes seconds, and what nodes hold was compared already
    } else if (!failed.insert(next).second) {
      done.insert(next);
    }
    leader = now;
  }
  co_return done.size() > 1;
}

Task<> follow_final_phase(const TestPlan& plan, const ScheduledPhase& phase, Parts& parts,
                          Interpreter& interpreter) {
  ScheduledPhase part;
  bool has_asked = false;
  bool has_checks = !parts.own_ops.before_last_checks || !plan.has_steps();
  for (const Op& op : phase.ops) {
    if ((op.f == kHandOver || op.f == kCompareAnswers) && !std::exchange(has_checks, true)) {
      co_await interpreter.run(scheduled(part));
      part.ops.clear();
      parts.own_ops.before_last_checks();
    }
    // The recorded run began this in the instant in which its last read ended, and after that.
    if (op.f == kCompare && traits_of(plan.environment).emulates_kernel && !part.ops.empty()) {
      co_await interpreter.run(scheduled(part));
      part.ops.clear();
    }
    if (op.f == kHandOver && traits_of(plan.environment).emulates_kernel) {
      co_await interpreter.run(scheduled(part));
      if (!std::exchange(has_asked, true)) co_await parts.target->leader(*parts.environment);
      part.ops.assign(1, op);
      co_await interpreter.run(scheduled(part));
      co_await parts.target->leader(*parts.environment);
      part.ops.clear();
    } else {
      part.ops.push_back(op);
    }
  }
  part.end = phase.end;
  co_await interpreter.run(scheduled(part));
}

}  // namespace faultline

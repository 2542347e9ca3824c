#include "nemeses/membership.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>
#include <set>
#include <stdexcept>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/all_of.hpp"
#include "nemeses/cut_change.hpp"
#include "nemeses/grudge.hpp"
#include "nemeses/member_changes.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

using member_changes::Change;
using member_changes::Wish;

// With one voter there is no quorum to get wrong, and its death is everybody's.
constexpr std::size_t kLeastVoters = 2;
// Of a restoration. A node that was away takes the whole log anew before it votes, which without
// snapshots took raft up to 18 s: eight entries go in a message, and the next waits for its answer.
constexpr Duration kPatience = 60 * kSecond;
constexpr Duration kRetryInterval = 200 * kMillisecond;

bool contains(const Nodes& nodes, NodeId node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

bool leaves_too_few(const Membership& members, Wish wish, bool is_of_step = false) {
  return takes_a_vote(members, wish) && members.voters.size() <= (is_of_step ? 1 : kLeastVoters);
}

class Members final : public Nemesis {
 public:
  Members(const NemesisContext& context, std::unique_ptr<MembershipPower> power, bool proposes_cuts)
      : context_(context),
        proposes_cuts_(proposes_cuts && context.cuts != nullptr && context.target->has_leader()),
        election_(context.is_slow ? kSecond : 150 * kMillisecond),
        environment_(*context.environment),
        power_(std::move(power)),
        victims_(context.victims()),
        due_(victims_.begin(), victims_.end()),
        known_{victims_, {}} {}

  std::vector<Symbol> functions() const override {
    return {kChangeMembers, kBeginChange, kCutAndChange, kRestoreMembers};
  }

  // Now and then two changes at a time, of which the cluster should take one after the other.
  std::optional<Op> propose(Rng& rng) const override {
    if (under_way_ > 0) return std::nullopt;  // it is for others to strike now
    if (auto cut = propose_cut(rng)) return cut;
    Membership members = known_;
    Value::List changes;
    for (int left = rng.chance(1, 3) ? 2 : 1; left > 0; --left) {
      const auto drawn = draw_change(rng, members);
      if (!drawn) break;
      apply(*drawn, members);
      changes.emplace_back(member_changes::name_of(drawn->change));
      changes.emplace_back(node_name(drawn->node));
    }
    if (changes.empty()) return std::nullopt;
    return invocation(rng.chance(1, 2) ? kBeginChange : kChangeMembers, Value(std::move(changes)));
  }

  std::string objection(const Op& op) const override {
    if (op.f != kCutAndChange) return {};
    if (context_.cuts == nullptr) return "this environment has no power over its network";
    return objection_to_cut(op.value, environment_.size());
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    Op done = completion(op, OpType::info);
    if (op.f == kRestoreMembers) {
      const std::string failure = co_await restore();
      if (!failure.empty()) {
        done.error = Symbol::of("not every node is a voter again: " + failure);
      }
      done.value = Value(node_names(known_.voters));
      co_return done;
    }
    Value::List parts = op.value.items();
    if (op.f == kCutAndChange) parts.resize(2);
    const member_changes::Request request =
        member_changes::read_request(std::move(parts), environment_.size());
    const Wish first = request.wishes.front();
    std::string failure;
    if (under_way_ > 0 && !request.is_of_step) {
      failure = "another change is under way";
    } else if (op.f == kCutAndChange) {
      failure = co_await cut_and_change(first, done.value);
    } else if (op.f == kBeginChange && leaves_too_few(known_, first, request.is_of_step)) {
      failure = "too few voters";  // A change that has begun could not report this.
    } else if (op.f == kBeginChange) {
      co_await begin(request);
    } else {
      failure = co_await carry_out(request);
      if (failure.empty() && request.is_of_step) failure = co_await verify(first);
    }
    if (!failure.empty()) done.error = Symbol::of(failure);
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (!changed_) return {};
    return {invocation(kRestoreMembers)};
  }

 private:
  // How likely that is to be next, as far as it is known who the members are. Nodes come back
  // somewhat sooner than they go: the cluster that is most often there is not the smallest.
  static std::uint32_t weight_of(Change change, NodeId node, const Membership& members) {
    const bool votes = contains(members.voters, node);
    if (change == Change::lead) return votes && members.voters.size() > 1 ? 2 : 0;
    if (change == Change::add_voter) return votes ? 0 : 6;
    if (votes && members.voters.size() <= kLeastVoters) return 0;
    if (change == Change::remove) return votes ? 2 : contains(members.learners, node) ? 1 : 0;
    return contains(members.learners, node) ? 0 : 1;  // add_learner
  }

  std::optional<Wish> draw_change(Rng& rng, const Membership& members) const {
    std::vector<Wish> choices;
    std::vector<std::uint32_t> weights;
    for (const NodeId node : victims_) {
      for (const auto& [name, change] : member_changes::kNames) {
        if (!power_->can(change)) continue;
        const std::uint32_t weight = weight_of(change, node, members);
        if (weight == 0) continue;
        choices.push_back({change, node});
        weights.push_back(weight);
      }
    }
    if (choices.empty()) return std::nullopt;
    return choices[rng.weighted(weights)];
  }

  // One change brings a minority closest to a quorum if the number of voters is odd.
  std::optional<Op> propose_cut(Rng& rng) const {
    const std::size_t voters = known_.voters.size();
    if (!proposes_cuts_ || voters <= kLeastVoters) return std::nullopt;
    if (!rng.chance(voters % 2 == 1 ? 4 : 1, 8)) return std::nullopt;
    const NodeId node = rng.pick(victims_);
    const Change change = contains(known_.voters, node) ? Change::remove : Change::add_voter;
    if (!power_->can(change)) return std::nullopt;
    // The others have time to elect a leader, and to write.
    const std::int64_t lasts_ms = rng.between(3 * election_, 4 * election_) / kMillisecond;
    return invocation(kCutAndChange, Value::List{member_changes::name_of(change), node_name(node),
                                                 kLeader, lasts_ms});
  }

  // Does not wait for what comes of them, so that other faults may strike meanwhile.
  Task<> begin(member_changes::Request request) {
    const auto executor = co_await asio::this_coro::executor;
    ++under_way_;
    changed_ = true;  // restore() waits for the end
    asio::co_spawn(executor, carry_out(std::move(request)),
                   [this](std::exception_ptr thrown, const std::string&) {
                     --under_way_;
                     if (thrown) thrown_ = std::move(thrown);
                   });
  }

  // All at the same time. Empty, or why they are not known to have been done.
  Task<std::string> carry_out(member_changes::Request request) {
    const std::vector<Wish>& wishes = request.wishes;
    // If nobody can tell now, as when a change is under way, it goes by what was told last. A
    // question may take seconds, so a change for a certain node goes by that anyway.
    if (!request.via) {
      auto members = co_await power_->members();
      if (members) known_ = std::move(*members);
    }
    Membership then = known_;
    std::vector<Task<Result<void>>> changes;
    for (const auto& [change, node] : wishes) {
      const Wish wish{change, node};
      if (leaves_too_few(then, wish, request.is_of_step)) co_return "too few voters";
      if (takes_a_vote(then, wish)) due_.insert(node);
      // An addition may fail, and some real systems cannot grow again from a single voter.
      if (change != Change::add_voter || !context_.is_slow) apply(wish, then);
      changes.push_back(request.via ? power_->change_through(*request.via, change, node)
                                    : power_->change(change, node));
      if (change != Change::lead) changed_ = true;  // whatever comes of it
    }
    const auto results = co_await all_of(std::move(changes));
    std::string failures;
    for (std::size_t i = 0; i < results.size(); ++i) {
      if (results[i]) {
        apply(wishes[i], known_);
      } else {
        failures += (failures.empty() ? "" : "; ") + results[i].error().message;
      }
    }
    // A trap may have killed the leader during the change, and its sequel restores the members at
    // once. Other runs have no gentle kills, and do not wait, so that their schedules still replay.
    // A change through a chosen node may lie in that node's log, too.
    if (!failures.empty() && changed_ && (context_.kills_gently || request.via))
      may_come_late_ = context_.target->has_leader();
    const bool is_half_done = std::ranges::any_of(results, [](auto& one) { return bool(one); });
    if (is_half_done && kind_of(Symbol::of(failures)) == ErrorKind::other)
      failures = unconfirmed(failures);
    co_return failures;
  }

  // Returns an empty text unless the lists go on to contradict a change that was accepted. It does
  // not wait for a list that nobody can give, as during the election after a leader's removal.
  Task<std::string> verify(Wish wish) {
    Clock& clock = environment_.clock();
    const Time deadline = clock.now() + 3 * election_;
    for (Duration pause = election_ / 100; wish.change != Change::lead; pause *= 2) {
      const std::optional<Membership> members = co_await power_->members();
      if (members) known_ = *members;
      if (!members || is_shown_in(known_, wish)) break;
      if (clock.now() >= deadline) {
        const std::string learners = node_names(known_.learners);
        co_return unconfirmed("it was accepted, but the voters are " + node_names(known_.voters) +
                              (learners.empty() ? "" : ", and the learners " + learners));
      }
      co_await sleep_until(clock, std::min(clock.now() + pause, deadline));
    }
    co_return "";
  }

  // Returns why no node was cut off, or an empty text. Whatever the node answers, the cut was a
  // fault, and the change may or may not survive it. Writes the names of the nodes into `value`.
  Task<std::string> cut_and_change(Wish wish, Value& value) {
    Value::List parts = value.items();
    auto members = co_await power_->members();
    if (members) known_ = std::move(*members);
    const bool takes_vote = takes_a_vote(known_, wish);
    if (leaves_too_few(known_, wish)) co_return "too few voters";
    Nodes side;
    if (parts[2].text() == kLeader) {
      const std::optional<NodeId> leader = co_await node_meant(context_, kLeader);
      if (!leader) co_return "no leader known";
      side = leaders_side(*leader, wish.change, wish.node, known_.voters);
    } else {
      side = *parse_nodes(parts[2].text(), environment_.size());
    }
    parts[2] = node_names(side);
    value = Value(parts);
    if (takes_vote) due_.insert(wish.node);
    changed_ = true;

    Nodes others = circle_of(context_, side.front());
    std::erase_if(others, [&](NodeId node) { return contains(side, node); });
    context_.cuts->cut(kCutAndChange.name(), components({side, others}));
    const Result<void> is_cut = co_await environment_.settled();
    std::vector<Task<Result<void>>> both;
    both.push_back(heal_after(is_cut ? parts[3].integer() * kMillisecond : 0));
    if (is_cut) both.push_back(power_->change_through(side.front(), wish.change, wish.node));
    const auto results = co_await all_of(std::move(both));
    // No later op heals this cut, and the system must not be blamed for it.
    if (!results[0])
      throw std::runtime_error("a cut cannot be healed: " + results[0].error().message);
    if (!is_cut) co_return is_cut.error().message;

    const std::optional<Leader> leader = co_await context_.target->leader(environment_);
    if (!leader || contains(side, leader->node)) may_come_late_ = context_.target->has_leader();
    members = co_await power_->members();
    if (members) known_ = std::move(*members);
    co_return "";
  }

  Task<Result<void>> heal_after(Duration duration) {
    co_await sleep_until(environment_.clock(), environment_.clock().now() + duration);
    context_.cuts->heal(kCutAndChange.name());
    Result<void> healed = co_await environment_.settled();
    co_return healed;
  }

  // A change may lie in the log of a deposed leader, where no list shows it, and be committed when
  // that node is elected again. It is committed or lost for good once one node has led for a while.
  Task<> await_steady_leader(Time deadline) {
    Clock& clock = environment_.clock();
    std::optional<Leader> known;
    Time since = clock.now();
    while (clock.now() < deadline && (!known || clock.now() < since + 2 * election_)) {
      co_await sleep_until(clock, clock.now() + kRetryInterval);
      const std::optional<Leader> leader = co_await context_.target->leader(environment_);
      if (leader != known) since = clock.now();
      known = leader;
    }
  }

  // Empty if every node is a voter, or why not. Tries as long as it is told no: elections may be
  // under way. It must be so twice, as a change that nobody waits for any more may come late.
  Task<std::string> restore() {
    Clock& clock = environment_.clock();
    while (under_way_ > 0) co_await sleep_until(clock, clock.now() + kRetryInterval);
    if (thrown_) std::rethrow_exception(std::exchange(thrown_, nullptr));
    if (std::exchange(may_come_late_, false))
      co_await await_steady_leader(clock.now() + 15 * election_);
    const Time deadline = clock.now() + kPatience;
    std::string why;
    bool were_all = false;
    // An addition may succeed without any effect. After this many, the loop pauses between them.
    int quick_additions = 4 * environment_.size();
    for (;;) {
      auto members = co_await power_->members();
      if (members) known_ = std::move(*members);
      const std::optional<NodeId> missing = first_without_vote();
      const bool are_all = members && !missing;
      if (are_all && (were_all || clock.now() >= deadline)) break;
      were_all = are_all;
      if (!members) why = power_->why_no_members();
      if (clock.now() >= deadline) co_return why;
      bool done = false;
      if (members && missing) {
        const Result<void> added = co_await power_->change(Change::add_voter, *missing);
        done = bool(added);
        why = node_name(*missing) + ": " + (done ? "added, but not listed" : added.error().message);
      }
      if (done && --quick_additions >= 0) continue;
      const Duration waited = are_all ? 0 : clock.now() - (deadline - kPatience);
      co_await sleep_until(clock, clock.now() + pause_after(waited));
    }
    changed_ = false;
    co_return "";
  }

  // Each attempt on a real system may start a program, so a cluster that keeps refusing is asked
  // less and less often.
  Duration pause_after(Duration waited) const {
    return context_.is_slow && waited > 5 * kSecond ? waited / 4 : kRetryInterval;
  }

  std::optional<NodeId> first_without_vote() const {
    for (const NodeId node : due_) {
      if (!contains(known_.voters, node)) return node;
    }
    return std::nullopt;
  }

  const NemesisContext context_;
  const bool proposes_cuts_;
  const Duration election_;  // the usual election timeout
  Environment& environment_;
  const std::unique_ptr<MembershipPower> power_;
  const Nodes victims_;
  std::set<NodeId> due_;       // These must vote in the end: the victims, and all that lost a vote.
  Membership known_;           // as far as was last told
  bool changed_ = false;       // perhaps not every node is a voter
  bool may_come_late_ = false;  // A change may lie in the log of a former leader.
  int under_way_ = 0;           // So many changes were begun, and have not ended.
  std::exception_ptr thrown_;   // by one of them
};

Result<std::unique_ptr<Nemesis>> make_members(const NemesisContext& context, bool proposes_cuts) {
  auto power = context.target->membership(*context.environment);
  if (power == nullptr) {
    return Error{
        "membership: the members of this target are fixed; or, if it is a folder, its target.json "
        "has no 'members'"};
  }
  return std::unique_ptr<Nemesis>(
      std::make_unique<Members>(context, std::move(power), proposes_cuts));
}

}  // namespace

Result<std::unique_ptr<Nemesis>> make_membership(const NemesisContext& context) {
  return make_members(context, context.is_slow);
}

Result<std::unique_ptr<Nemesis>> make_membership_with_cuts(const NemesisContext& context) {
  return make_members(context, true);
}

}  // namespace faultline

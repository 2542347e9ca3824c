#include "nemeses/upgrade.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <stdexcept>

#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/lossless_stop.hpp"
#include "harness/core/version_power.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {
namespace {

constexpr const char* kNoWait = "no-wait";
// Other faults may keep a node from coming up, and they cannot be healed during this wait.
constexpr Duration kShortWait = 2 * kSecond;
constexpr Duration kHealthInterval = 100 * kMillisecond;

struct Replacement {
  NodeId node = 0;
  std::size_t version = 0;
  bool waits = true;
};

class Upgrade final : public Nemesis {
 public:
  Upgrade(const NemesisContext& context, VersionPower& power)
      : context_(context),
        environment_(*context.environment),
        power_(power),
        names_(power.names()),
        rules_(power.rules()) {
    for (const NodeId node : all_nodes(environment_.size())) {
      if (power.has_versions(node)) versions_[node] = 0;
    }
  }

  std::vector<Symbol> functions() const override { return {kUpgrade, kDowngrade, kAwaitUpgrade}; }

  std::optional<Op> propose(Rng& rng) const override {
    const bool can_go_on = is_mixed() || newest() + 1 < names_.size();
    const bool prefers_back = is_mixed() ? goes_back_ != rng.chance(1, goes_back_ ? 2 : 5)
                                         : !can_go_on || rng.chance(1, 4);
    const bool back = prefers_back && may_go_back();
    if (!back && !can_go_on) return std::nullopt;
    const std::size_t from = back ? newest() : oldest();
    const Nodes waiting = nodes_with(from);
    if (is_mixed() && !has_been_mixed_long_enough()) {
      const bool would_finish = !back && waiting.size() == 1;
      if (would_finish || rng.chance(1, 3)) return std::nullopt;
    }
    Value::List value{node_name(rng.pick(waiting)), names_[back ? from - 1 : from + 1]};
    if (rng.chance(1, 4)) value.emplace_back(kNoWait);
    return invocation(back ? kDowngrade : kUpgrade, Value(std::move(value)));
  }

  std::string objection(const Op& op) const override {
    if (op.f == kAwaitUpgrade || replacement_in(op)) return {};
    return fmt::format(R"(expected a node and one of the versions {}, as in ["n1","{}"])",
                       fmt::join(names_, ", "), names_.back());
  }

  Task<Op> invoke(Op op) override {
    Op done = completion(op, OpType::info);
    std::string error;
    if (op.f == kAwaitUpgrade) {
      error = co_await await_for_good();
    } else if (std::optional<Replacement> replacement = replacement_in(op)) {
      error = co_await replace(*replacement, op.f == kDowngrade);
      Value::List value = op.value.items();
      value.front() = Value(node_name(replacement->node));
      done.value = Value(std::move(value));
    } else {
      throw std::runtime_error(objection(op));
    }
    if (!error.empty()) done.error = Symbol::of(error);
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (!starting_) return {};
    return {invocation(kAwaitUpgrade)};
  }

 private:
  using Version = std::pair<const NodeId, std::size_t>;

  std::size_t& version_of(NodeId node) { return versions_.at(node); }
  std::size_t oldest() const {
    return std::ranges::min_element(versions_, {}, &Version::second)->second;
  }
  std::size_t newest() const {
    return std::ranges::max_element(versions_, {}, &Version::second)->second;
  }
  bool is_mixed() const { return oldest() != newest(); }

  bool may_go_back() const {
    if (rules_.back == UpgradeRules::Back::while_mixed) return is_mixed();
    return rules_.back == UpgradeRules::Back::always && newest() > 0;
  }

  bool has_been_mixed_long_enough() const {
    const Duration least = context_.time_limit / (3 * (std::ssize(names_) - 1));
    return environment_.clock().now() >= began_.value_or(0) + least;
  }

  Nodes nodes_with(std::size_t version) const {
    Nodes nodes;
    for (const auto& [node, its] : versions_) {
      if (its == version) nodes.push_back(node);
    }
    return nodes;
  }

  std::optional<Replacement> replacement_in(const Op& op) const {
    const Value::List parts = op.value.items();
    const bool fits = parts.size() == 2 || (parts.size() == 3 && parts[2] == Value(kNoWait));
    if (!fits || !parts[0].is_text() || !parts[1].is_text()) return std::nullopt;
    const auto nodes = parse_nodes(parts[0].text(), environment_.size());
    const auto name = std::ranges::find(names_, parts[1].text());
    if (!nodes || nodes->size() != 1 || name == names_.end()) return std::nullopt;
    return Replacement{nodes->front(), static_cast<std::size_t>(name - names_.begin()),
                       parts.size() == 2};
  }

  // Returns why the rules forbid it, or an empty text. A schedule may ask for anything.
  std::string why_forbidden(const Replacement& replacement, bool back) {
    if (!versions_.contains(replacement.node)) {
      return fmt::format("{} runs another program", node_name(replacement.node));
    }
    const std::size_t from = version_of(replacement.node);
    if (back ? replacement.version + 1 != from : replacement.version != from + 1) {
      return fmt::format("{} has version {}", node_name(replacement.node), names_[from]);
    }
    if (from != (back ? newest() : oldest())) return "the cluster would have three versions";
    return back && !may_go_back() ? "the target does not allow going back now" : "";
  }

  // Returns why nothing was done, or an empty text. Another node may take the leader's turn.
  Task<std::string> replace(Replacement& replacement, bool back) {
    std::string why = why_forbidden(replacement, back);
    if (!why.empty()) co_return why;
    why = co_await await_up(kShortWait);
    if (!why.empty()) co_return fmt::format("{} is not up yet", node_name(*starting_));
    Nodes others = nodes_with(version_of(replacement.node));
    std::erase(others, replacement.node);
    if (rules_.leader_last && !others.empty()) {
      const std::optional<Leader> leader = co_await context_.target->leader(environment_);
      const auto follows = [&leader](NodeId node) {
        return !leader || (leader->node != node && std::ranges::count(leader->others, node) == 0);
      };
      const auto follower = std::ranges::find_if(others, follows);
      if (!follows(replacement.node) && follower != others.end()) replacement.node = *follower;
    }
    const NodeId node = replacement.node;
    const bool was_running = co_await stop_without_loss(environment_, node);
    if (!was_running) co_return fmt::format("{} is down", node_name(node));
    if (!began_) began_ = environment_.clock().now();
    goes_back_ = back;
    version_of(node) = replacement.version;
    // Going back to where the upgrade began does not make it begin again.
    if (!is_mixed() && !back) began_.reset();
    starting_ = node;
    co_await launch(node);
    if (replacement.waits) (void)co_await await_up(kShortWait);
    co_return why;
  }

  Task<> launch(NodeId node) {
    Result<void> launched = power_.launch(node, version_of(node));
    if (launched) launched = co_await environment_.settled();
    launch_error_ = launched ? "" : launched.error().message;
  }

  // Returns why the program of the starting node does not run, or an empty text.
  std::string why_dead() const {
    LaunchingPower* const launching = environment_.powers().launching;
    if (!launch_error_.empty() || launching == nullptr) return launch_error_;
    const std::string death = launching->death(*starting_);
    return death.empty() ? death : "it " + death;
  }

  // Returns why the node that was replaced last is not up within that time, or an empty text.
  Task<std::string> await_up(Duration patience) {
    Clock& clock = environment_.clock();
    const Time deadline = clock.now() + patience;
    std::string why;
    while (starting_) {
      why = co_await power_.why_not_up(*starting_);
      if (std::string dead = why_dead(); !dead.empty()) co_return dead;
      if (why.empty()) {
        starting_.reset();
      } else if (clock.now() >= deadline) {
        co_return fmt::format("after {:.0f} s: {}", to_seconds(patience), why);
      } else {
        co_await sleep_until(clock, clock.now() + kHealthInterval);
      }
    }
    co_return why;
  }

  // The controller does this when all other faults are healed. A program may have given up because
  // of one of them, so it is started once more.
  Task<std::string> await_for_good() {
    std::string why = co_await await_up(rules_.start_timeout);
    if (!why.empty() && !why_dead().empty()) {
      environment_.powers().processes->kill(*starting_);
      co_await launch(*starting_);
      why = co_await await_up(rules_.start_timeout);
    }
    if (why.empty()) co_return why;
    co_return fmt::format("{} does not come up with version {}: {}", node_name(*starting_),
                          names_[version_of(*starting_)], why);
  }

  const NemesisContext context_;
  Environment& environment_;
  VersionPower& power_;
  const std::vector<std::string> names_;
  const UpgradeRules rules_;
  std::map<NodeId, std::size_t> versions_;
  bool goes_back_ = false;             // the direction of the last replacement
  std::optional<Time> began_;          // the first replacement since an upgrade was complete
  std::optional<NodeId> starting_;     // it was replaced last, and has not been seen up since
  std::string launch_error_;           // why its program could not be started
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_upgrade(const NemesisContext& context) {
  VersionPower* const power = context.target->versions(*context.environment);
  if (power == nullptr || power->names().size() < 2) {
    return Error{"upgrade: it needs two versions of the target; give them with --versions OLD,NEW"};
  }
  if (context.environment->powers().processes == nullptr) {
    return Error{"upgrade: this environment cannot control its processes"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<Upgrade>(context, *power));
}

}  // namespace faultline

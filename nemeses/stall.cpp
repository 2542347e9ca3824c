#include "nemeses/stall.hpp"

#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "nemeses/grudge.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

constexpr std::int64_t kLongestTimeMs = 60'000;

// The three times of an op; see stall.hpp.
struct StallTimes {
  Duration held;
  Duration paused;
  Duration late;
};

LinkFault holding(Duration duration) {
  LinkFault fault;
  fault.hold = duration;
  return fault;
}

class Stall final : public Nemesis {
 public:
  explicit Stall(NemesisContext context) : context_(std::move(context)) {}

  std::vector<Symbol> functions() const override { return {kStall}; }
  std::vector<Op> healing() const override { return {}; }

  // The times are for an election timeout of about a second, or of 150 ms in the simulator. The
  // peers have time to repeat a request, but not to stand for election. The pause outlasts two
  // rounds of an election. All is over before programs give up a silent connection, as many do
  // after 5 s.
  std::optional<Op> propose(Rng& rng) const override {
    const std::int64_t timeout_ms = context_.is_slow ? 1'000 : 150;
    const Nodes victims = context_.victims();
    const NodeId any = victims[static_cast<std::size_t>(rng.between(0, std::ssize(victims) - 1))];
    const Value node = rng.chance(3, 4) ? leader_or_any(context_, rng) : node_name(any);
    const std::int64_t first_peer = rng.between(0, std::ssize(victims) - 2);
    const std::int64_t held = rng.between(timeout_ms * 6 / 10, timeout_ms * 8 / 10);
    const std::int64_t paused = rng.between(timeout_ms * 7 / 2, 4 * timeout_ms);
    const std::int64_t late = rng.between(timeout_ms / 4, timeout_ms / 2);
    return invocation(kStall, Value::List{node, first_peer, held, paused, late});
  }

  std::string objection(const Op& op) const override {
    const Value::List parts = op.value.items();
    const auto is_count = [](const Value& part) {
      return part.is_integer() && part.integer() >= 0 && part.integer() <= kLongestTimeMs;
    };
    if (parts.size() != 5 || !parts[0].is_text() || !(parts[1].is_text() || is_count(parts[1])) ||
        !std::all_of(parts.begin() + 2, parts.end(), is_count)) {
      return R"(expected a node, its slow peers, and three times in milliseconds of at most )"
             R"(60000, as in ["n2","n1 n4",700,3800,300] or ["leader",0,700,3800,300])";
    }
    if (parts[0].text() != kLeader) {
      const auto nodes = parse_nodes(parts[0].text(), size());
      if (!nodes) return nodes.error().message;
      if (nodes->size() != 1) return "one node stalls at a time";
    }
    if (!parts[1].is_text()) return {};
    const auto peers = parse_nodes(parts[1].text(), size());
    return peers ? "" : peers.error().message;
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    Op done = completion(op, OpType::info);
    Value::List parts = op.value.items();
    std::optional<NodeId> node;
    if (parts[0].text() == kLeader) {
      node = co_await node_meant(context_, kLeader);
    } else {
      node = parse_nodes(parts[0].text(), size())->front();
    }
    // Nobody leads just now, or a schedule names the leader of a system that has none.
    if (!node && parts[1].is_integer()) {
      const Nodes victims = context_.victims();
      node = victims[static_cast<std::size_t>(parts[1].integer() % std::ssize(victims))];
    }
    if (!node) {
      done.error = Symbol::of("no leader known");
      co_return done;
    }
    const Nodes peers = peers_of(*node, parts[1]);
    const StallTimes times{parts[2].integer() * kMillisecond, parts[3].integer() * kMillisecond,
                           parts[4].integer() * kMillisecond};
    const bool stalled = co_await stall(*node, peers, times);
    if (!stalled) done.error = Symbol::of("no such node now");
    const Result<void> settled = co_await context_.environment->settled();
    if (!settled) {
      done.error = Symbol::of(settled.error().message);
      co_await heal_again(*node, stalled);
    }
    parts[0] = node_name(*node);
    parts[1] = node_names(peers);
    done.value = Value(std::move(parts));
    co_return done;
  }

 private:
  int size() const { return context_.environment->size(); }

  // Returns the other nodes of its circle, in order.
  Nodes others_of(NodeId node) const {
    Nodes others = circle_of(context_, node);
    std::erase(others, node);
    std::ranges::sort(others);
    return others;
  }

  Nodes peers_of(NodeId node, const Value& named) const {
    Nodes peers = named.is_text() ? *parse_nodes(named.text(), size()) : others_of(node);
    std::erase(peers, node);
    if (named.is_text()) return peers;
    const int all = static_cast<int>(peers.size()) + 1;
    std::rotate(peers.begin(), peers.begin() + named.integer() % std::ssize(peers), peers.end());
    peers.resize(static_cast<std::size_t>(all - majority(all)));
    std::ranges::sort(peers);
    return peers;
  }

  // Returns false if the node could not be paused, because it is dead or paused already.
  Task<bool> stall(NodeId node, Nodes peers, StallTimes times) const {
    const Powers powers = context_.environment->powers();
    Links to_peers;
    for (const NodeId peer : peers) to_peers.emplace_back(node, peer);
    Nodes others = others_of(node);
    std::erase_if(others, [&](NodeId each) { return std::ranges::count(peers, each) > 0; });
    const Grudge from_others = components({{node}, others});
    others.push_back(kClients);

    // If requests of clients waited at the node, it would begin with them, and not with new ones.
    context_.cuts->cut(kStall.name(), clients_of_one({node}));
    powers.network->impair(to_peers, holding(times.held));
    co_await wait(times.held / 4);
    const bool paused = powers.processes->pause(node);
    if (paused) {
      powers.network->impair(components({{node}, peers}), holding(times.paused + times.late));
      context_.cuts->cut(kStall.name(), components({{node}, others}));
      co_await wait(times.paused);
      powers.processes->resume(node);
      context_.cuts->cut(kStall.name(), from_others);
      // A link holds packets from its first one on, which came at the latest when the peer heard
      // from the node again.
      co_await wait(times.late + times.held * 3 / 4);
    }
    heal_links();
    co_return paused;
  }

  void heal_links() const {
    context_.cuts->heal(kStall.name());
    context_.environment->powers().network->impair(context_.impaired->links,
                                                   context_.impaired->fault);
  }

  // A command to another machine has failed. No later op heals a stall, and the system must not be
  // blamed for a node that stays paused.
  Task<> heal_again(NodeId node, bool was_paused) const {
    if (was_paused) context_.environment->powers().processes->resume(node);
    heal_links();
    const Result<void> settled = co_await context_.environment->settled();
    if (!settled) throw std::runtime_error("a stall cannot be healed: " + settled.error().message);
  }

  Task<> wait(Duration duration) const {
    Clock& clock = context_.environment->clock();
    co_await sleep_until(clock, clock.now() + duration);
  }

  const NemesisContext context_;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_stall(const NemesisContext& context) {
  const Powers powers = context.environment->powers();
  if (powers.processes == nullptr || powers.network == nullptr) {
    return Error{"stall: it needs an environment that controls both its processes and its network"};
  }
  if (const std::string reason = powers.network->why_no_impairing(); !reason.empty()) {
    return Error{"stall: " + reason};
  }
  if (context.victims().size() < 3) {
    return Error{"stall: fewer than three nodes cannot elect a leader while one of them is paused"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<Stall>(context));
}

}  // namespace faultline

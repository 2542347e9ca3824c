#include "harness/core/fault_kinds.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <sstream>
#include <utility>

#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"

namespace faultline {
namespace {

constexpr std::string_view kOwnStrike = "inject:";
constexpr std::string_view kOwnCure = "heal:";
constexpr std::string_view kOwnBlow = "run:";

// Pairs each fault with the operation that healed it.
class PeriodCollector {
 public:
  explicit PeriodCollector(const History& history) : history_(history) {}

  void add(const NemesisOp& op) {
    const Op& invoked = history_[op.invocation];
    const Op* const done = op.completion ? &history_[*op.completion] : nullptr;
    const FaultKind* const kind = fault_kind_of(invoked.f);
    if (is_cure(invoked.f)) {
      if (done != nullptr) heal(kind, nodes_in(done->value), done->time);
      return;
    }
    FaultPeriod period{kind, op.invocation, op.completion, invoked.time};
    if (const auto strike = done != nullptr ? Strike::of(*done) : std::nullopt) {
      return add_strike(period, *strike, done->time);
    }
    // The other changes of members drop no packets.
    static const FaultKind kCutChange{"membership", "", "", {}, true, true, true};
    if (invoked.f == kCutAndChange) period.kind = &kCutChange;
    if (kind != nullptr && kind->strike == invoked.f.name()) {
      std::set<std::string> nodes = nodes_in(done != nullptr ? done->value : invoked.value);
      // Another set of links, or another fault of packets, takes the place of the one before.
      if (nodes.empty() && done != nullptr) heal(kind, {}, done->time);
      open_[kind->name].push_back({periods_.size(), std::move(nodes)});
    } else if (done != nullptr) {
      const Result<Hold> hold = invoked.f == kHoldThread ? Hold::parse(invoked.value) : Error{};
      period.to = done->time + (hold ? hold->until + hold->length : 0);
    }
    periods_.push_back(period);
  }

  // Short holds only slow a node down. A long one may let a lease or a time-out expire.
  void add_if_long(const NemesisOp& mark, const Hold& hold) {
    constexpr Duration kMinDisturbing = 200 * kMillisecond;
    static const FaultKind kDisturbing{kHoldNemesis, "", "", {}, true};
    if (hold.length < kMinDisturbing) return;
    periods_.push_back(
        {&kDisturbing, mark.invocation, mark.completion, hold.until, hold.until + hold.length});
  }

  std::vector<FaultPeriod> take() { return std::move(periods_); }

 private:
  struct Open {
    std::size_t period;
    std::set<std::string> nodes;  // that are still struck; empty if the fault names no nodes
  };

  // A strike does nothing while it waits for its point, and only some strikes drop packets.
  void add_strike(FaultPeriod period, const Strike& strike, Time hit) {
    static const FaultKind kIsolation{kPointNemesis, "strike", "recover", {}, true, true, true};
    if (strike.fault.effect == Effect::isolate) period.kind = &kIsolation;
    period.from = hit;
    open_[period.kind->name].push_back({periods_.size(), {strike.node}});
    periods_.push_back(period);
  }

  // Without `healed` nodes, everything of that kind is healed.
  void heal(const FaultKind* kind, const std::set<std::string>& healed, Time now) {
    std::erase_if(open_[kind->name], [&](Open& open) {
      std::erase_if(open.nodes, [&](const std::string& node) { return healed.contains(node); });
      if (!open.nodes.empty() && !healed.empty()) return false;
      periods_[open.period].to = now;
      return true;
    });
  }

  const History& history_;
  std::vector<FaultPeriod> periods_;
  std::map<std::string_view, std::vector<Open>> open_;  // by kind
};

}  // namespace

std::span<const FaultKind> fault_kinds() {
  static const std::vector<FaultKind> kKinds{
      // name, strike, cure, blows, disturbs nodes, drops packets, starts nodes
      {"partition", "start-partition", "stop-partition", {}, true, true},
      {"partition-clients", "start-partition-clients", "stop-partition-clients", {}},
      {"packet", "start-packet", "stop-packet", {}, true, true},
      {"kill", "kill", "start", {"restart"}, true, false, true},
      {"stop", "shut-down", "start-up", {}, true, false, true},
      {"pause", "pause", "resume", {}, true},
      {"point", "strike", "recover", {}, true, false, true},
      {"stall", "", "", {"stall"}, true, true},
      {"lag", "lag", "catch-up", {}, true, true},
      {"clock", "skew-clock", "restore-clock", {}, true},
      {"disk", "fail-disk", "restore-disk", {}, true, false, true},
      {"disk-corruption", "start-corruption", "stop-corruption", {}, true, false, true},
      {"file-damage", "", "", {"file-damage"}, true, false, true},
      {"wipe", "", "", {"wipe"}, true, false, true},
      {"interrupt", "start-interrupt", "stop-interrupt", {}},
      {"hold", "start-holds", "stop-holds", {"hold-thread"}},
      {"compaction", "", "", {"compact"}},
      {"defragmentation", "", "", {"defragment", "begin-defragment"}},
      {"membership",
       "change-members",
       "restore-members",
       {"begin-change", "cut-and-change"},
       true,
       false,
       true},
      {"upgrade", "", "", {"upgrade", "downgrade"}, true, false, true},
  };
  return kKinds;
}

// Nobody knows what the commands of a target do, so they may disturb nodes and drop packets.
const FaultKind& own_fault_kind(std::string_view name) {
  static std::mutex mutex;
  static std::map<std::string_view, FaultKind> known;
  // The text of a symbol lives as long as the program.
  const auto kept = [name](std::string_view prefix) -> std::string_view {
    return Symbol::of(std::string(prefix).append(name)).name();
  };
  const FaultKind kind{
      kept(""), kept(kOwnStrike), kept(kOwnCure), {kept(kOwnBlow)}, true, true, false, true};
  const std::lock_guard lock(mutex);
  return known.try_emplace(kind.name, kind).first->second;
}

const FaultKind* fault_kind_of(Symbol f) {
  const std::string& name = f.name();
  if (name.empty()) return nullptr;
  for (const std::string_view prefix : {kOwnStrike, kOwnCure, kOwnBlow}) {
    if (name.starts_with(prefix)) return &own_fault_kind(name.substr(prefix.size()));
  }
  for (const FaultKind& kind : fault_kinds()) {
    if (name == kind.strike || name == kind.cure || std::ranges::count(kind.blows, name) > 0) {
      return &kind;
    }
  }
  return nullptr;
}

bool is_cure(Symbol f) {
  const FaultKind* const kind = fault_kind_of(f);
  return kind != nullptr && kind->cure == f.name();
}

std::vector<FaultPeriod> fault_periods(const History& history) {
  PeriodCollector periods(history);
  for (const NemesisOp& op : nemesis_ops(history)) {
    if (const auto hold = Hold::of(history[op.completion.value_or(op.invocation)]))
      periods.add_if_long(op, *hold);
    if (!is_fault_or_cure(history[op.invocation].f)) continue;
    if (!op.completion || is_fault_or_cure(history[*op.completion])) periods.add(op);
  }
  return periods.take();
}

std::set<std::string> nodes_in(const Value& value) {
  std::set<std::string> nodes;
  std::istringstream words(value.is_text() ? value.text() : "");
  for (std::string word; words >> word;) nodes.insert(word.substr(0, word.find('=')));
  return nodes;
}

Time end_of_back_off(std::span<const FaultPeriod> faults, Time now) {
  constexpr Duration kMinBackOff = 200 * kMillisecond;  // TCP_RTO_MIN of Linux
  constexpr Duration kMaxBackOff = 120 * kSecond;       // and TCP_RTO_MAX
  Time end = 0;
  Time from = 0;  // of the cuts that follow one another without a gap
  Time to = -1;
  // A gap between two cuts ends the back-off only if TCP happens to send during it.
  Time resend = -1;
  Duration wait = kMinBackOff;
  for (const FaultPeriod& fault : faults) {
    if (fault.kind == nullptr || !fault.kind->drops_packets || fault.to > now) continue;
    if (fault.from > to) from = fault.from;
    to = std::max(to, fault.to);
    if (fault.from > resend) {
      wait = kMinBackOff;
      resend = fault.from + wait;
    }
    while (resend < to && wait < kMaxBackOff) {
      wait = std::min(2 * wait, kMaxBackOff);
      resend += wait;
    }
    if (resend < to) resend = to + wait;
    end = std::max({end, resend, to + std::min(to - from, kMaxBackOff)});
  }
  return end;
}

}  // namespace faultline

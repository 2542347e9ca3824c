#include "harness/core/faults/fault_kinds.hpp"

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

// A handover changes no members, so nothing heals it.
bool is_hand_over(const Op& op) {
  return op.f.name() == "change-members" && op.value.is_list() && op.value.list().size() == 2 &&
         op.value.list().front() == Value("lead");
}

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
    if (kind != nullptr && kind->strike == invoked.f.name() && !is_hand_over(invoked)) {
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

constexpr Duration kMaxBackOff = 120 * kSecond;  // TCP_RTO_MAX of Linux

struct TimeSpan {
  Time from = 0;
  Time to = 0;
};

// A gap between two cuts ends the back-off only if TCP happens to send during it, and a connection
// may lose its first packet at any moment of a cut. So this follows all of those moments at once.
Time last_resending(const std::vector<TimeSpan>& cuts, Duration wait) {
  constexpr int kMaxResendings = 15;  // Then Linux gives the connection up.
  Time last = 0;
  std::vector<TimeSpan> lost = cuts;
  for (int i = 0; i < kMaxResendings && !lost.empty(); ++i) {
    last = std::max(last, lost.back().to + wait);
    auto first = cuts.begin();
    for (const TimeSpan& before : std::exchange(lost, {})) {
      const TimeSpan sent{before.from + wait, before.to + wait};
      while (first != cuts.end() && first->to <= sent.from) ++first;
      for (auto cut = first; cut != cuts.end() && cut->from < sent.to; ++cut)
        lost.push_back({std::max(sent.from, cut->from), std::min(sent.to, cut->to)});
    }
    wait = std::min(2 * wait, kMaxBackOff);
  }
  return last;
}

}  // namespace

std::span<const FaultKind> fault_kinds() {
  using enum FaultKind::Absence;
  static const std::vector<FaultKind> kKinds{
      // name, strike, cure, blows, disturbs nodes, drops packets, starts nodes, own, absence
      {"partition", "start-partition", "stop-partition", {}, true, true, false, false, silent},
      {"partition-clients", "start-partition-clients", "stop-partition-clients", {}},
      {"packet", "start-packet", "stop-packet", {}, true, true},
      {"kill", "kill", "start", {"restart"}, true, false, true, false, down},
      {"stop", "shut-down", "start-up", {}, true, false, true, false, down},
      {"pause", "pause", "resume", {}, true, false, false, false, silent},
      {"point", "strike", "recover", {}, true, false, true},
      {"stall", "", "", {"stall"}, true, true},
      {"lag", "lag", "catch-up", {}, true, true},
      {"clock", "skew-clock", "restore-clock", {}, true},
      {"disk", "fail-disk", "restore-disk", {}, true, false, true},
      {"slow-disk", "slow-disk", "speed-up-disks", {}, true},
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

FaultKind::Absence absence_after(Symbol f) {
  const FaultKind* const kind = fault_kind_of(f);
  return kind != nullptr && kind->strike == f.name() ? kind->absence : FaultKind::Absence::none;
}

std::set<std::string> nodes_taken_down(const Op& done) {
  const std::optional<Strike> strike = Strike::of(done);
  if (strike && (strike->fault.effect == Effect::kill || strike->fault.effect == Effect::power))
    return {strike->node};
  return nodes_in(absence_after(done.f) == FaultKind::Absence::down ? done.value : Value());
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

Time end_of_back_off(std::span<const FaultPeriod> faults, Time now, bool tcp_backs_off) {
  std::vector<TimeSpan> cuts;  // Those that follow one another without a gap count as one.
  Time end = 0;
  for (const FaultPeriod& fault : faults) {
    if (fault.kind == nullptr || !fault.kind->drops_packets || fault.to > now) continue;
    if (cuts.empty() || fault.from > cuts.back().to) cuts.push_back({fault.from, fault.to});
    TimeSpan& cut = cuts.back();
    cut.to = std::max(cut.to, fault.to);
    end = std::max(end, cut.to + std::min(cut.to - cut.from, kMaxBackOff));
  }
  if (!tcp_backs_off) return end;
  // Linux first resends data after 200 ms or a little more, and a request to connect after 1 s.
  for (const Duration first_wait : {200 * kMillisecond, 400 * kMillisecond, kSecond}) {
    end = std::max(end, last_resending(cuts, first_wait));
  }
  return end;
}

}  // namespace faultline

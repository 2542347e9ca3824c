#include "harness/core/faults/fault_periods.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"

namespace faultline {
namespace {

// Returns a copy of the function's kind with one more trait, which only some of its faults have.
FaultKind with_trait(Symbol f, FaultKind::Trait trait) {
  FaultKind kind = *fault_kind_of(f);
  kind.traits |= trait;
  return kind;
}

// A handover changes no members, so nothing heals it.
bool is_hand_over(const Op& op) {
  if (op.f != kChangeMembers) return false;
  Value::List parts = op.value.items();
  take_via(parts);
  return parts.size() == 2 && parts.front() == Value("lead");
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
    static const FaultKind kCutChange = with_trait(kCutAndChange, FaultKind::drops_packets);
    if (invoked.f == kCutAndChange) period.kind = &kCutChange;
    if (kind != nullptr && kind->strike.f == invoked.f && !is_hand_over(invoked)) {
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
    static const FaultKind kDisturbing = with_trait(kHoldThread, FaultKind::disturbs_nodes);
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
    static const FaultKind kIsolation = with_trait(kStrike, FaultKind::drops_packets);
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

Time end_of_back_off(std::span<const FaultPeriod> faults, Time now, bool tcp_backs_off) {
  std::vector<TimeSpan> cuts;  // Those that follow one another without a gap count as one.
  Time end = 0;
  for (const FaultPeriod& fault : faults) {
    if (fault.kind == nullptr || !fault.kind->has(FaultKind::drops_packets) || fault.to > now)
      continue;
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

#include "checkers/set.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/findings.hpp"
#include "checkers/set_elements.hpp"
#include "checkers/set_order.hpp"
#include "checkers/starvation.hpp"
#include "harness/core/tools/quantile.hpp"

namespace faultline {
namespace {

// Over all keys.
struct SetTotals {
  std::int64_t reads = 0;
  std::int64_t adds = 0;
  std::int64_t acknowledged = 0;
  std::int64_t lost = 0;
  std::int64_t stale = 0;
  std::int64_t never_read = 0;
  std::int64_t duplicated = 0;
  std::vector<Duration> delays;  // until an element was visible
  std::vector<Time> lost_adds;   // when each element that is certainly lost was added
  Time first_kept = kNever;      // when the first element that is not lost was acknowledged

  void add(const History& history, const SetElement& element) {
    acknowledged += element.acknowledged() ? 1 : 0;
    lost += element.lost() ? 1 : 0;
    stale += element.stale() ? 1 : 0;
    never_read += element.never_read() ? 1 : 0;
    if (element.lost() || !element.seen_since_known()) return;
    first_kept = std::min(first_kept, history[element.known].time);
    const bool late = element.absent != nullptr;
    delays.push_back(late ? history[element.absent->invoked].time - history[element.known].time
                          : 0);
  }

  // The first violation is about one element, which says little about the size of the loss.
  void add_extent(Violation& first) const {
    if (first.kind != kinds::kLostWrite) return;
    const std::size_t count = lost_adds.size();
    if (count < 2) {
      first.remark = fmt::format("No other element was lost; {} were acknowledged.", acknowledged);
      return;
    }
    first.what += fmt::format(" ({} elements were lost)", count);
    first.remark = fmt::format("{} elements were lost; {} were acknowledged.", count, acknowledged);
    const auto [from, to] = std::ranges::minmax(lost_adds);
    if (to == 0) return;
    first.remark += fmt::format(" The lost ones were added from {:.3f} s to {:.3f} s.",
                                to_seconds(from), to_seconds(to));
  }

  void tell(Report& report) {
    report.facts.emplace_back("reads", reads);
    report.facts.emplace_back("adds", adds);
    report.facts.emplace_back("acknowledged", acknowledged);
    report.facts.emplace_back("lost", lost);
    report.facts.emplace_back("stale", stale);
    report.facts.emplace_back("never_read", never_read);
    report.facts.emplace_back("duplicated", duplicated);
    // A system that has lost all of its data may have taken new elements afterwards.
    if (lost_adds.size() > 1 && std::ranges::max(lost_adds) < first_kept) {
      report.facts.emplace_back("all_lost_until_ms", std::ranges::max(lost_adds) / kMillisecond);
    }
    if (delays.empty()) return;
    std::ranges::sort(delays);
    report.facts.emplace_back("visible_median_ms", quantile(delays, 50) / kMillisecond);
    report.facts.emplace_back("visible_95_ms", quantile(delays, 95) / kMillisecond);
    report.facts.emplace_back("visible_99_ms", quantile(delays, 99) / kMillisecond);
    report.facts.emplace_back("visible_worst_ms", delays.back() / kMillisecond);
  }
};

constexpr const char* kNoCore = "a set as such does not tell how often a read lists an element";

// The ops that show a violation are a core: what reads tell of other elements is left out.
Core core_of(const History& history, const Violation& violation) {
  Core core{0, 0, {}};
  for (const std::uint32_t event : violation.events) {
    core.to = std::max(core.to, event + 1);
    if (history[event].type == OpType::invoke) core.ops.push_back(event);
  }
  std::ranges::sort(core.ops);
  core.ops.erase(std::unique(core.ops.begin(), core.ops.end()), core.ops.end());
  return core;
}

// Takes what a read lists more than once out of it, but for one. Returns how many elements that
// were.
std::int64_t take_out_repeated(Access& read) {
  const std::size_t before = read.values.size();
  read.values.erase(std::unique(read.values.begin(), read.values.end()), read.values.end());
  return static_cast<std::int64_t>(before - read.values.size());
}

class Set final : public Checker {
 public:
  explicit Set(const SetPromise& promise) : promise_(promise) {}

  std::string name() const override { return promise_.linearizable ? "set-full" : "set"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    auto keys = read_accesses(history, f::kAdd);
    if (!keys) return unreadable(std::move(report), keys.error());
    const auto quiet = quiet_since(history, f::kAdd);
    const Time settled = quiet ? *quiet + promise_.settle : kNever;
    SetTotals totals;
    Findings findings;
    const Starvation starvation(history);
    Evidence evidence{"set", Value(Value::List{}), false, {}};
    for (KeyAccesses& accesses : *keys) {
      evidence.parts.push_back(judge(history, starvation, accesses, settled, totals, findings));
    }
    if (promise_.linearizable) report.evidence = std::move(evidence);
    if (totals.adds == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested, "nothing was added");
    }
    report.facts.emplace_back("keys", static_cast<std::int64_t>(keys->size()));
    totals.tell(report);
    if (findings.has_violation()) totals.add_extent(findings.first_violation());
    std::move(findings).tell(history, watch, report);
    return report;
  }

 private:
  // What there is to verify of a key.
  Evidence::Part judge(const History& history, const Starvation& starvation, KeyAccesses& accesses,
                       Time settled, SetTotals& totals, Findings& findings) const {
    Evidence::Part part{accesses.key, Verdict::invalid, {}, {}, {}};
    totals.reads += static_cast<std::int64_t>(accesses.reads.size());
    totals.adds += static_cast<std::int64_t>(accesses.writes.size() + accesses.failed.size());
    for (const Access& read : accesses.reads) {
      const auto wrong = thin_air(accesses, read);
      if (!wrong) continue;
      Violation violation = Violation{kinds::kUnwrittenValue, *wrong}.with(read);
      part.core = core_of(history, violation);
      findings.add_violation(accesses.key, std::move(violation));
      return part;  // what it has says nothing of the others
    }
    std::optional<Violation> violation = find_repeated(accesses, totals);
    const bool is_repeated = violation.has_value();
    const std::vector<SetElement> elements = elements_of(accesses);
    for (const SetElement& element : elements) {
      totals.add(history, element);
      if (is_gone(history, element, settled)) {
        totals.lost_adds.push_back(history[element.add->invoked].time);
      }
    }
    if (!violation && promise_.linearizable) {
      SetOrder order = find_order(accesses, elements);
      violation = std::move(order.conflict);
      part.linearization = std::move(order.linearization);
    } else if (!violation) {
      std::string doubt;
      violation = find_lost(history, starvation, accesses, settled, doubt);
      if (!doubt.empty()) {
        part.verdict = Verdict::unknown;
        findings.add_unknown(accesses.key, DoubtKind::busy_machine, doubt);
        part.reason = std::move(doubt);
        return part;
      }
    }
    if (violation) {
      if (is_repeated) {
        part.reason = kNoCore;
      } else {
        part.core = core_of(history, *violation);
      }
      findings.add_violation(accesses.key, std::move(*violation));
      return part;
    }
    part.reason = undecided(history, accesses, elements, settled);
    part.verdict = part.reason.empty() ? Verdict::valid : Verdict::unknown;
    const bool ends_early = !promise_.linearizable && settled == kNever;
    const DoubtKind kind = ends_early ? DoubtKind::incomplete : DoubtKind::too_little_tested;
    if (!part.reason.empty()) findings.add_unknown(accesses.key, kind, part.reason);
    return part;
  }

  // Unless the set is linearizable, only final reads count, and only acknowledged elements.
  bool is_gone(const History& history, const SetElement& element, Time settled) const {
    if (promise_.linearizable) return element.lost();
    if (!element.acknowledged() || element.absent == nullptr) return false;
    return is_final_read(history[element.absent->invoked], settled);
  }

  // What the first read lists twice that does so. Afterwards none does.
  static std::optional<Violation> find_repeated(KeyAccesses& accesses, SetTotals& totals) {
    std::optional<Violation> first;
    for (Access& read : accesses.reads) {
      const auto repeated = std::ranges::adjacent_find(read.values);
      if (repeated == read.values.end()) continue;
      if (!first) {
        first = Violation{
            kinds::kDuplicateElements,
            fmt::format("process {} read {} more than once in one set", read.process, *repeated)};
        first->with(read);
      }
      totals.duplicated += take_out_repeated(read);
    }
    return first;
  }

  // For a linearizable set. What is lost is told before what is stale.
  static SetOrder find_order(const KeyAccesses& accesses, const std::vector<SetElement>& elements) {
    const SetElement* wrong = nullptr;
    for (const SetElement& element : elements) {
      if (element.absent == nullptr) continue;
      if (wrong == nullptr || (element.lost() && !wrong->lost())) wrong = &element;
    }
    if (wrong == nullptr) return order_of(accesses);
    return {missing(accesses, *wrong), {}};
  }

  static Violation missing(const KeyAccesses& accesses, const SetElement& element) {
    const Access& read = *element.absent;
    const bool acknowledged = element.known == element.add->returned;
    Violation violation{
        element.lost() ? kinds::kLostWrite : kinds::kStaleRead,
        fmt::format("{} {}, but process {} did not read it after that{}",
                    element.add->values.front(), acknowledged ? "was added" : "had been read",
                    read.process,
                    element.lost() ? ", nor did anybody later" : ", though somebody did later")};
    violation.with(*element.add);
    if (!acknowledged) {
      const auto seen = std::ranges::find(accesses.reads, element.known, &Access::returned);
      violation.with(*seen);
    }
    return violation.with(read);
  }

  // For one that need only have all in the end. `doubt`: only reads miss something before which the
  // machine was too busy.
  std::optional<Violation> find_lost(const History& history, const Starvation& starvation,
                                     const KeyAccesses& accesses, Time settled,
                                     std::string& doubt) const {
    for (const Access& read : accesses.reads) {
      const Time asked = history[read.invoked].time;
      if (!is_final_read(history[read.invoked], settled)) continue;
      std::optional<Violation> violation = missed(accesses, read);
      if (!violation) continue;
      const std::string excuse = starvation.excuse(settled - promise_.settle, asked);
      if (excuse.empty()) {
        doubt.clear();
        return violation;
      }
      if (doubt.empty()) doubt = violation->what + excuse;
    }
    return std::nullopt;
  }

  static std::optional<Violation> missed(const KeyAccesses& accesses, const Access& read) {
    for (const Access& add : accesses.writes) {
      const std::int64_t value = add.values.front();
      if (add.returned == Access::kOpen || std::ranges::binary_search(read.values, value)) continue;
      Violation violation{kinds::kLostWrite,
                          fmt::format("{} was added, but in the end process {} did not read it",
                                      value, read.process)};
      return violation.with(add).with(read);
    }
    return std::nullopt;
  }

  // Why the key cannot be decided, if so.
  std::string undecided(const History& history, const KeyAccesses& accesses,
                        const std::vector<SetElement>& elements, Time settled) const {
    const auto is_final = [&](const Access& read) {
      return is_final_read(history[read.invoked], settled);
    };
    const auto acknowledged = std::ranges::count_if(elements, &SetElement::acknowledged);
    if (!promise_.linearizable) {
      if (acknowledged == 0 || std::ranges::any_of(accesses.reads, is_final)) return {};
      const auto is_flagged = [](const Op& op) { return is_final_read(op, kNever); };
      return settled == kNever && std::ranges::none_of(history, is_flagged)
                 ? "the history ends before everything was healed"
                 : "in the end no read of it succeeded";
    }
    const auto never = std::ranges::count_if(elements, &SetElement::never_read);
    if (never == 0) return {};
    return fmt::format("{} of {} acknowledged elements were not read again", never, acknowledged);
  }

  const SetPromise promise_;
};

}  // namespace

std::unique_ptr<Checker> make_set(const SetPromise& promise) {
  return std::make_unique<Set>(promise);
}

}  // namespace faultline

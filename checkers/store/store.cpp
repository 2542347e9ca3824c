#include "checkers/store/store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/findings.hpp"
#include "checkers/starvation.hpp"
#include "checkers/store/dating.hpp"
#include "checkers/store/explanation.hpp"
#include "checkers/store/failed_writes.hpp"
#include "checkers/store/functions.hpp"

namespace faultline {
namespace {

using revisions::Hash;
using revisions::Range;
using revisions::Records;
using revisions::Revision;
using revisions::Telling;

// An answer that is older than what somebody had been told before it was asked for.
std::optional<Violation> find_stale(const Records& records) {
  const auto stale = [](const Operation& by, Revision revision, Revision known) {
    return Violation{kinds::kStaleRead,
                     fmt::format("an answer is of revision {}, though {} had been told before it "
                                 "was asked for",
                                 revision, known)}
        .with(by);
  };
  for (const Range& each : records.ranges) {
    const bool is_stale = each.is_fresh && each.revision < each.known;
    if (is_stale) return stale(each.operation, each.revision, each.known);
  }
  for (const auto& each : records.reads) {
    if (each.revision < each.known) return stale(each.operation, each.revision, each.known);
  }
  return std::nullopt;
}

// If an answer or a change has too old a revision, this adds the newest change that had been
// acknowledged before it was asked for.
void add_missed_change(const Records& records, Violation& violation) {
  const revisions::Transaction* newest = nullptr;
  bool is_too_old = violation.kind == kinds::kStaleRead;
  const std::uint32_t asked = violation.failing.value_or(0);
  for (const revisions::Transaction& each : records.transactions) {
    if (each.is_expiry || each.outcome != OpType::ok) continue;
    if (each.operation.invocation == asked) is_too_old = violation.kind == kinds::kOutOfOrder;
    if (each.operation.completion > asked) continue;
    if (newest == nullptr || newest->revision < each.revision) newest = &each;
  }
  if (!is_too_old || newest == nullptr) return;
  violation.events.insert(violation.events.begin(),
                          {newest->operation.invocation, newest->operation.completion});
}

// A watch tells events in the order of their revisions, and none but those that it was asked for.
std::optional<Violation> find_disorder(const Records& records) {
  for (const Telling& telling : records.tellings) {
    Revision last = telling.from;
    std::vector<revisions::Key> told;  // at that revision
    for (const revisions::Event& event : telling.events) {
      if (event.revision != last) told.clear();
      const bool is_told = std::ranges::find(told, event.key) != told.end();
      if (event.revision < last || event.revision > telling.to || is_told) {
        return Violation{is_told ? kinds::kDuplicateDelivery : kinds::kOutOfOrder,
                         fmt::format("a watch told of a change of key {} at revision {}{}",
                                     event.key, event.revision,
                                     is_told ? " twice" : fmt::format(" after revision {}", last))}
            .with(telling.operation);
      }
      last = event.revision;
      told.push_back(event.key);
    }
  }
  return std::nullopt;
}

// Members that hold the same revisions have the same hash.
std::optional<Violation> find_other_hash(const Records& records) {
  std::map<std::pair<Revision, Revision>, const Hash*> first;
  for (const Hash& each : records.hashes) {
    const auto [other, is_new] = first.try_emplace({each.revision, each.compacted}, &each);
    if (is_new || other->second->hash == each.hash) continue;
    return Violation{
        kinds::kReplicasDiffer,
        fmt::format("two members have different content at revision {}", each.revision)}
        .with(other->second->operation)
        .with(each.operation);
  }
  return std::nullopt;
}

std::optional<Violation> find_early_end(const Records& records) {
  if (records.early_ends.empty()) return std::nullopt;
  const revisions::EarlyEnd& end = records.early_ends.front();
  return Violation{kinds::kLeaseEndedEarly,
                   fmt::format("could not renew a lease that was to live for {:.3f} s more",
                               to_seconds(end.left))}
      .with(end.extended)
      .with(end.refused);
}

// Returns whether a `past`, or a step of a `txn`, has a negative `ago`. That is the last of three.
bool asks_for_future(const Value& value) {
  if (!value.is_list()) return false;
  const Value::List parts = value.items();
  if (parts.size() == 3 && parts[2].is_integer()) return parts[2].integer() < 0;
  return std::ranges::any_of(parts, asks_for_future);
}

// Finds a read that failed with `future`, although its client had heard of that revision. A client
// may know no revision until its first put has succeeded.
std::optional<Violation> find_wrong_future(const History& history, const Partition& store) {
  std::set<Process> answered;
  for (const Operation& each : store.operations) {
    const Op& op = history[each.invocation];
    const OpType outcome = outcome_of(history, each);
    if (outcome == OpType::ok && op.f == revisions::kPut) answered.insert(op.process);
    if (outcome != OpType::fail || (op.f != revisions::kPast && op.f != revisions::kTxn)) continue;
    if (history[each.completion].error != Symbol::of("future")) continue;
    if (!answered.contains(op.process) || asks_for_future(op.value)) continue;
    return Violation{kinds::kWrongRefusal,
                     fmt::format("process {} asked for a revision that it knew, and the store "
                                 "called it a future one",
                                 op.process)}
        .with(each);
  }
  return std::nullopt;
}

class StoreChecker final : public Checker {
 public:
  StoreChecker(Duration bound, StoreRules rules) : bound_(bound), rules_(rules) {}
  std::string name() const override {
    return rules_ == StoreRules::leases ? "store-leases" : "store";
  }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto stores = split_by_key(history);
    if (!stores) return unreadable(std::move(report), stores.error());
    Findings findings;
    Totals totals;
    for (const Partition& store : *stores) {
      auto found = judge(history, store, watch);
      if (!found) return unreadable(std::move(report), found.error());
      totals.add(found->records);
      if (found->violation) {
        Violation first = first_violation(history, store, *found->violation, watch);
        if (rules_ == StoreRules::leases) first.kind = kinds::kLeaseEndedEarly;
        if (is_meant(history, store, first, watch)) {
          if (!findings.has_violation()) add_cause(history, found->records, first, report);
          add_missed_change(found->records, first);
          findings.add_violation(store.key, std::move(first));
        }
      } else if (!found->doubt.reason.empty()) {
        findings.add_unknown(store.key, found->doubt.kind, found->doubt.reason);
      }
    }
    if (totals.changes == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested, "nothing was written");
    }
    report.facts.emplace_back("changes", totals.changes);
    report.facts.emplace_back("answers", totals.answers);
    report.facts.emplace_back("told", totals.told);
    std::move(findings).tell(history, watch, report);
    return report;
  }

 private:
  struct Totals {
    std::int64_t changes = 0;
    std::int64_t answers = 0;
    std::int64_t told = 0;  // by watches

    void add(const Records& records) {
      changes += std::ranges::count_if(records.transactions,
                                       [](const auto& each) { return each.revision != 0; });
      answers += std::ssize(records.ranges) + std::ssize(records.reads);
      for (const Telling& each : records.tellings) told += std::ssize(each.events);
    }
  };

  struct Judgement {
    Records records;
    std::optional<Violation> violation = {};
    Doubt doubt = {};  // why there may be one
  };

  // The operations as they were known before that event of the history.
  static Partition before(const Partition& store, std::uint32_t event) {
    Partition part{store.key, {}};
    for (Operation each : store.operations) {
      if (each.invocation >= event) continue;
      if (each.completion >= event) each.completion = Operation::kOpen;
      part.operations.push_back(each);
    }
    return part;
  }

  // Returns the earliest violation, since later ones may follow from it. A history stays invalid
  // whatever is appended to it, so bisection finds the earliest prefix that is invalid.
  Violation first_violation(const History& history, const Partition& store, Violation first,
                            const Watch& watch) const {
    std::uint32_t fine = 0;  // nothing is wrong before this event
    std::uint32_t last = std::ranges::max(first.events);
    for (std::uint32_t end = last; fine < last; end = last - (last - fine) / 2) {
      auto found = judge(history, before(store, end), watch);
      if (found && found->violation) {
        first = std::move(*found->violation);
        last = std::ranges::max(first.events);
      } else {
        fine = end;
      }
    }
    return first;
  }

  void add_cause(const History& history, const Records& records, Violation& violation,
                 Report& report) const {
    if (rules_ == StoreRules::leases) return;
    const auto failed = find_failed_write(history, records, std::ranges::max(violation.events));
    const std::string_view fact = failed ? blame(history, *failed, violation) : "";
    if (!fact.empty()) report.facts.emplace_back(fact, std::int64_t{failed->change.invocation});
  }

  // False: it is none of leases, which alone are to be judged.
  bool is_meant(const History& history, const Partition& store, const Violation& first,
                const Watch& watch) const {
    if (rules_ != StoreRules::leases) return true;
    const StoreChecker others(bound_, StoreRules::all_but_leases);
    const std::uint32_t end = std::ranges::max(first.events) + 1;
    const auto found = others.judge(history, before(store, end), watch);
    return found && !found->violation;
  }

  OpResult<Judgement> judge(const History& history, const Partition& store,
                            const Watch& watch) const {
    auto records = revisions::read_records(history, store);
    if (!records) return records.error();
    for (revisions::Transaction& each : records->transactions) {
      if (each.is_expiry && rules_ == StoreRules::all_but_leases) each.known = 0;
    }
    Judgement found{std::move(*records)};
    auto wrong = revisions::date_changes(history, found.records);
    if (!wrong) return wrong.error();
    found.violation = std::move(*wrong);
    if (!found.violation) found.violation = find_disorder(found.records);
    if (!found.violation) found.violation = find_stale(found.records);
    if (!found.violation) found.violation = find_other_hash(found.records);
    if (!found.violation) found.violation = find_wrong_future(history, store);
    if (!found.violation && rules_ != StoreRules::all_but_leases) {
      found.violation = find_early_end(found.records);
    }
    if (found.violation) return found;
    revisions::Explained explained = revisions::explain(history, found.records, watch);
    if (explained.violation && explained.gave_up) {
      found.doubt = {DoubtKind::limit_reached,
                     "it could not be decided whether a change of unknown outcome explains this: " +
                         explained.violation->what};
    } else if (explained.violation) {
      found.violation = std::move(explained.violation);
    } else {
      find_late(history, found);
    }
    return found;
  }

  // Finds a member that still misses known changes when the bound after the last heal is over.
  void find_late(const History& history, Judgement& found) const {
    const std::optional<Time> healed = quiet_since(history, Symbol());
    if (!healed) return;
    const Revision known = known_at(history, found.records, *healed);
    for (const Range& each : found.records.ranges) {
      const Op& op = history[each.operation.invocation];
      const bool is_due = op.f == revisions::kDump && op.time >= *healed + bound_;
      if (!is_due || each.revision >= known) continue;
      std::string what = fmt::format(
          "a member was at revision {} {:.1f} s after all was healed, when {} had been "
          "told",
          each.revision, to_seconds(op.time - *healed), known);
      const std::string excuse = Starvation(history).excuse(*healed, op.time);
      if (excuse.empty()) {
        found.violation = Violation{kinds::kReplicaBehind, std::move(what)}.with(each.operation);
      } else {
        found.doubt = {DoubtKind::busy_machine, what + excuse};
      }
      return;
    }
  }

  static Revision known_at(const History& history, const Records& records, Time time) {
    Revision known = 0;
    const auto add = [&](const Operation& by, Revision revision) {
      const bool is_answered = by.completion != Operation::kOpen;
      if (is_answered && history[by.completion].time <= time) known = std::max(known, revision);
    };
    for (const Range& each : records.ranges) add(each.operation, each.revision);
    for (const auto& each : records.transactions) {
      if (each.outcome == OpType::ok) add(each.operation, each.revision);
    }
    return known;
  }

  const Duration bound_;
  const StoreRules rules_;
};

}  // namespace

std::unique_ptr<Checker> make_store(Duration bound, StoreRules rules) {
  return std::make_unique<StoreChecker>(bound, rules);
}

}  // namespace faultline

#include "checkers/watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <utility>
#include <vector>

#include "checkers/findings.hpp"
#include "checkers/linearizability/partition.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

const Symbol kPutting = Symbol::of("put");
const Symbol kWatching = Symbol::of("watch");
const Symbol kCompacted = Symbol::of("compacted");

// A put, and what became known of it.
struct Change {
  Operation put;
  OpType outcome = OpType::info;
  Value what;                                 // [key value]
  std::uint32_t happened = Operation::kOpen;  // before this position in the history, for certain
  std::int64_t revision = 0;                  // if anybody was told of it
  const Operation* told = nullptr;            // the first watch that did
};

// What a process was told from one beginning to the next.
struct Watcher {
  struct Told {
    std::size_t change = 0;
    const Operation* by = nullptr;
  };
  Process process = 0;
  const Operation* first = nullptr;
  const Operation* last = nullptr;
  std::vector<Told> told;  // by revision
  // Of what it was told: when the first had happened, and when the last was put.
  std::uint32_t happened_first = Operation::kOpen;
  std::uint32_t put_last = 0;
};

class Group {
 public:
  Group(const History& history, const Partition& partition)
      : history_(history), partition_(partition) {}

  // Error: an op that is neither, or has a value of another kind.
  OpResult<void> read_puts() {
    for (const Operation& each : partition_.operations) {
      const Op& op = history_[each.invocation];
      if (op.f == kWatching) continue;
      if (op.f != kPutting || op.value.items().size() != 2) {
        return OpError{each.invocation,
                       fmt::format("is a {} of {}, expected watch, or put of a key "
                                   "and a value",
                                   printable(op.f.name()), op.value.to_string())};
      }
      Change change{each, outcome_of(history_, each), op.value};
      if (change.outcome == OpType::ok) change.happened = each.completion;
      if (!by_value_.try_emplace(op.value, changes_.size()).second) {
        return OpError{each.invocation, fmt::format("puts {} again", op.value.to_string())};
      }
      changes_.push_back(std::move(change));
    }
    return {};
  }

  // Watches in the order in which they returned, until one tells what cannot be.
  OpResult<std::optional<Violation>> read_watches() {
    std::vector<const Operation*> watches;
    for (const Operation& each : partition_.operations) {
      const bool returned = each.completion != Operation::kOpen;
      if (returned && history_[each.invocation].f == kWatching) watches.push_back(&each);
    }
    std::ranges::sort(watches, {}, &Operation::completion);
    for (const Operation* each : watches) {
      const Op& done = history_[each->completion];
      if (done.type == OpType::fail && done.error == kCompacted) {
        compacted_ += current_.erase(done.process) > 0 ? 1 : 0;
      }
      if (done.type != OpType::ok) continue;
      const auto [place, begins] = current_.try_emplace(done.process, watchers_.size());
      if (begins) watchers_.push_back({done.process, each, each, {}});
      Watcher& watcher = watchers_[place->second];
      watcher.last = each;
      for (const Value& event : done.value.items()) {
        const Value::List parts = event.items();
        if (parts.size() != 3 || !parts[0].is_integer()) {
          return OpError{each->completion, fmt::format("reports {}, expected [revision key value]",
                                                       event.to_string())};
        }
        const Value what(Value::List{parts[1], parts[2]});
        auto violation = tell(watcher, *each, parts[0].integer(), what);
        if (violation) return violation;
      }
    }
    return std::optional<Violation>();
  }

  // Does the order of revisions fit that in which things happened?
  std::optional<Violation> find_disorder() const {
    const Change* latest_put = nullptr;  // of those with lower revisions, by its invocation
    for (const auto& [revision, index] : by_revision_) {
      const Change& change = changes_[index];
      if (latest_put != nullptr && change.happened < latest_put->put.invocation) {
        return Violation{
            kinds::kOutOfOrder,
            fmt::format("{} comes after {}, though it had happened before that was put",
                        shown(change), shown(*latest_put))}
            .with(change.put)
            .with(*change.told)
            .with(latest_put->put)
            .with(*latest_put->told);
      }
      const bool later =
          latest_put == nullptr || change.put.invocation > latest_put->put.invocation;
      if (later) latest_put = &change;
    }
    return std::nullopt;
  }

  std::optional<Violation> find_gap() {
    for (Watcher& watcher : watchers_) {
      std::vector<bool> was_told(changes_.size());
      for (const Watcher::Told& each : watcher.told) {
        const Change& change = changes_[each.change];
        was_told[each.change] = true;
        watcher.happened_first = std::min(watcher.happened_first, change.happened);
        watcher.put_last = std::max(watcher.put_last, change.put.invocation);
      }
      for (std::size_t i = 0; i < changes_.size(); ++i) {
        if (was_told[i]) continue;
        if (auto gap = look_for_gap(watcher, changes_[i])) return gap;
      }
    }
    return std::nullopt;
  }

  std::int64_t seen() const { return static_cast<std::int64_t>(by_revision_.size()); }
  std::int64_t watchers() const { return static_cast<std::int64_t>(watchers_.size()); }
  std::int64_t compacted() const { return compacted_; }
  std::int64_t told() const {
    std::int64_t sum = 0;
    for (const Watcher& each : watchers_) sum += static_cast<std::int64_t>(each.told.size());
    return sum;
  }

 private:
  static std::string shown(const Change& change) {
    if (change.told == nullptr) return change.what.to_string();
    return fmt::format("{} (revision {})", change.what.to_string(), change.revision);
  }

  std::optional<Violation> tell(Watcher& watcher, const Operation& by, std::int64_t revision,
                                const Value& what) {
    const std::string told = fmt::format("process {} was told of {} at revision {}",
                                         watcher.process, what.to_string(), revision);
    const auto found = by_value_.find(what);
    if (found == by_value_.end())
      return Violation{kinds::kUnwrittenValue, told + ", which nobody put"}.with(by);
    Change& change = changes_[found->second];
    if (change.outcome == OpType::fail) {
      return Violation{kinds::kUnwrittenValue, told + ", though that put had failed"}
          .with(change.put)
          .with(by);
    }
    if (change.put.invocation > by.completion) {
      return Violation{kinds::kUnwrittenValue, told + " before it was put"}.with(by).with(
          change.put);
    }
    if (change.told != nullptr && change.revision != revision) {
      return Violation{
          kinds::kPositionConflict,
          fmt::format("{}, but it was told at revision {} before", told, change.revision)}
          .with(change.put)
          .with(*change.told)
          .with(by);
    }
    const auto [place, is_new] = by_revision_.try_emplace(revision, found->second);
    if (place->second != found->second) {
      const Change& other = changes_[place->second];
      return Violation{
          kinds::kPositionConflict,
          fmt::format("{}, but {} was told at that revision before", told, other.what.to_string())}
          .with(*other.told)
          .with(by);
    }
    if (!watcher.told.empty()) {
      const Watcher::Told& last = watcher.told.back();
      const std::int64_t before = changes_[last.change].revision;
      if (revision <= before) {
        const bool again = std::ranges::find(watcher.told, found->second, &Watcher::Told::change) !=
                           watcher.told.end();
        std::string how = again ? " again" : fmt::format(" after revision {}", before);
        return Violation{again ? kinds::kDuplicateDelivery : kinds::kOutOfOrder, told + how}
            .with(*last.by)
            .with(by);
      }
    }
    if (is_new) {
      change.revision = revision;
      change.told = &by;
      change.happened = std::min(change.happened, by.completion);
    }
    watcher.told.push_back({found->second, &by});
    return std::nullopt;
  }

  std::optional<Violation> look_for_gap(const Watcher& watcher, const Change& change) const {
    if (change.happened == Operation::kOpen) return std::nullopt;
    const bool has_place = change.told != nullptr && !watcher.told.empty();
    const auto revision = [&](const Watcher::Told& each) { return changes_[each.change].revision; };
    const bool after_beginning = change.put.invocation > watcher.first->completion ||
                                 change.put.invocation > watcher.happened_first ||
                                 (has_place && change.revision > revision(watcher.told.front()));
    if (!after_beginning) return std::nullopt;
    std::string what = fmt::format("process {} was not told of {}", watcher.process, shown(change));
    if (has_place && change.revision < revision(watcher.told.back())) {
      const auto next = std::ranges::upper_bound(watcher.told, change.revision, {}, revision);
      what += fmt::format(", but of {}", shown(changes_[next->change]));
      return Violation{kinds::kMissedEvent, std::move(what)}
          .with(*watcher.first)
          .with(change.put)
          .with(*change.told)
          .with(*next->by);
    }
    const bool is_due = change.happened < watcher.last->invocation;
    if (!is_due && change.happened >= watcher.put_last) return std::nullopt;
    what += is_due ? ", which had happened before it asked last"
                   : ", but of what was put when that had happened";
    Violation violation{kinds::kMissedEvent, std::move(what)};
    violation.with(*watcher.first).with(change.put);
    if (change.told != nullptr) violation.with(*change.told);
    return violation.with(*watcher.last);
  }

  const History& history_;
  const Partition& partition_;
  std::vector<Change> changes_;  // in the order of their puts
  boost::unordered_flat_map<Value, std::size_t> by_value_;
  std::map<std::int64_t, std::size_t> by_revision_;
  std::vector<Watcher> watchers_;
  boost::unordered_flat_map<Process, std::size_t> current_;  // of each process, its watcher
  std::int64_t compacted_ = 0;
};

class WatchChecker final : public Checker {
 public:
  std::string name() const override { return "watch"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto partitions = split_by_key(history);
    if (!partitions) return unreadable(std::move(report), partitions.error());
    std::int64_t changes = 0;
    std::int64_t watchers = 0;
    std::int64_t told = 0;
    std::int64_t compacted = 0;
    Findings findings;
    for (const Partition& partition : *partitions) {
      Group group(history, partition);
      const auto puts = group.read_puts();
      if (!puts) return unreadable(std::move(report), puts.error());
      auto violation = group.read_watches();
      if (!violation) return unreadable(std::move(report), violation.error());
      if (!*violation) *violation = group.find_disorder();
      if (!*violation) *violation = group.find_gap();
      if (*violation) findings.add_violation(partition.key, std::move(**violation));
      changes += group.seen();
      watchers += group.watchers();
      told += group.told();
      compacted += group.compacted();
    }
    if (changes == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested, "no watch reported a change");
    }
    report.facts.emplace_back("keys", static_cast<std::int64_t>(partitions->size()));
    report.facts.emplace_back("changes", changes);
    report.facts.emplace_back("watchers", watchers);
    report.facts.emplace_back("told", told);
    report.facts.emplace_back("compacted", compacted);
    std::move(findings).tell(history, watch, report);
    return report;
  }
};

}  // namespace

std::unique_ptr<Checker> make_watch() {
  return std::make_unique<WatchChecker>();
}

}  // namespace faultline

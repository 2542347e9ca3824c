#include "checkers/queue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>

#include "checkers/findings.hpp"

namespace faultline {
namespace {

struct QueueElement {
  Value value;
  Operation enqueue;
  OpType outcome = OpType::info;    // of the enqueue
  std::vector<Operation> dequeues;  // that returned it

  // Returns the event from which on a dequeue that returned the element may have removed it.
  std::uint32_t leaves() const {
    return dequeues.empty() ? Operation::kOpen : dequeues.front().invocation;
  }
};

// What was done to one queue.
struct QueueHistory {
  std::vector<QueueElement> elements;  // in the order of their enqueues
  std::vector<Operation> invented;     // dequeues of what was never enqueued
  std::vector<Operation> unknown;      // dequeues of unknown outcome
  std::vector<Operation> empty;        // dequeues that found nothing
};

OpResult<QueueHistory> read_queue(const History& history, const Partition& partition) {
  QueueHistory queue;
  boost::unordered_flat_map<Value, std::size_t> places;
  for (const Operation& operation : partition.operations) {
    const Op& op = history[operation.invocation];
    if (op.f == f::kDequeue) continue;
    if (op.f != f::kEnqueue || op.value.is_nothing()) {
      return OpError{
          operation.invocation,
          fmt::format("is {}, expected an enqueue of something, or a dequeue", to_string(op))};
    }
    if (!places.try_emplace(op.value, queue.elements.size()).second) {
      return OpError{operation.invocation,
                     fmt::format("enqueues {} for the second time: it would be ambiguous which of "
                                 "them a dequeue returned",
                                 op.value.to_string())};
    }
    queue.elements.push_back({op.value, operation, outcome_of(history, operation), {}});
  }
  for (const Operation& operation : partition.operations) {
    if (history[operation.invocation].f != f::kDequeue) continue;
    const OpType outcome = outcome_of(history, operation);
    if (outcome == OpType::info) {
      queue.unknown.push_back(operation);
      continue;
    }
    const Op& op = history[operation.completion];
    if (outcome == OpType::fail ? op.error == kEmpty : op.value.is_nothing()) {
      queue.empty.push_back(operation);
    } else if (outcome == OpType::ok) {
      const auto place = places.find(op.value);
      if (place == places.end()) {
        queue.invented.push_back(operation);
      } else {
        queue.elements[place->second].dequeues.push_back(operation);
      }
    }
  }
  return queue;
}

// The first dequeue that returned what was not there to be returned.
std::optional<Violation> find_thin_air(const History& history, const QueueHistory& queue) {
  const auto returned = [&history](const Operation& dequeue) {
    const Op& op = history[dequeue.completion];
    return fmt::format("process {} dequeued {}", op.process, op.value.to_string());
  };
  if (!queue.invented.empty()) {
    const Operation& dequeue = queue.invented.front();
    return Violation{kinds::kUnwrittenValue, returned(dequeue) + ", which nobody enqueued"}.with(
        dequeue);
  }
  for (const QueueElement& element : queue.elements) {
    for (const Operation& dequeue : element.dequeues) {
      const bool failed = element.outcome == OpType::fail;
      if (!failed && element.enqueue.invocation < dequeue.completion) continue;
      return Violation{kinds::kUnwrittenValue,
                       returned(dequeue) + (failed ? ", though the enqueue of it failed"
                                                   : ", which was enqueued only later")}
          .with(element.enqueue)
          .with(dequeue);
    }
  }
  return std::nullopt;
}

// Returns the events at which the lowest possible length of the queue changes, and the new lengths.
std::map<std::uint32_t, std::int64_t> lowest_lengths(const QueueHistory& queue) {
  std::map<std::uint32_t, std::int64_t> lengths{{0, 0}};
  for (const QueueElement& element : queue.elements) {
    if (element.outcome != OpType::ok || element.leaves() < element.enqueue.completion) continue;
    ++lengths[element.enqueue.completion];
    --lengths[element.leaves()];
  }
  for (const Operation& dequeue : queue.unknown) --lengths[dequeue.invocation];
  std::int64_t sum = 0;
  for (auto& [event, length] : lengths) length = sum += length;
  return lengths;
}

// Returns the first dequeue that failed with `empty` while the queue cannot have been empty. One
// that returned nothing is not judged, since in an imported history it may have given up waiting.
// Nor is a queue that delivers at least once, whose short polls may ask only some of its servers.
std::optional<Violation> find_wrong_empty(const History& history, const QueueHistory& queue,
                                          QueuePromise promise) {
  if (promise == QueuePromise::at_least_once) return std::nullopt;
  const auto lengths = lowest_lengths(queue);
  for (const Operation& dequeue : queue.empty) {
    const Op& answer = history[dequeue.completion];
    const bool may_be_empty = std::any_of(std::prev(lengths.upper_bound(dequeue.invocation)),
                                          lengths.upper_bound(dequeue.completion),
                                          [](const auto& length) { return length.second <= 0; });
    if (may_be_empty || answer.type != OpType::fail) continue;
    // The evidence shows the element that was there at the start and stayed longest.
    const QueueElement& shown = *std::ranges::max_element(queue.elements, {}, [&](const auto& one) {
      const bool is_in = one.outcome == OpType::ok && one.enqueue.completion < dequeue.invocation;
      return is_in ? one.leaves() : 0;
    });
    Violation violation{
        kinds::kWrongRefusal,
        fmt::format("process {} found the queue empty, but it held {}{}", answer.process,
                    shown.value.to_string(),
                    shown.leaves() < dequeue.completion ? " and then other elements" : "")};
    return violation.with(shown.enqueue).with(dequeue);
  }
  return std::nullopt;
}

class QueueChecker final : public Checker {
 public:
  explicit QueueChecker(QueuePromise promise) : promise_(promise) {}

  std::string name() const override { return "queue"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto keys = split_by_key(history);
    if (!keys) return unreadable(std::move(report), keys.error());
    const auto healed = std::ranges::find_if(history, [](const Op& op) {
      return op.is_nemesis() && op.f == f::kHealed && op.type == OpType::info;
    });
    Totals totals;
    totals.healed = static_cast<std::uint32_t>(healed - history.begin());
    Findings findings;
    for (const Partition& partition : *keys) {
      const auto queue = read_queue(history, partition);
      if (!queue) return unreadable(std::move(report), queue.error());
      judge(history, partition.key, *queue, totals, findings);
    }
    if (totals.enqueued == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested, "no enqueue was acknowledged");
    }
    tell(totals, static_cast<std::int64_t>(keys->size()), report);
    std::move(findings).tell(history, watch, report);
    return report;
  }

 private:
  struct Totals {
    std::uint32_t healed = 0;  // position of the mark, or of the end
    std::int64_t drained = 0;
    std::int64_t enqueued = 0;
    std::int64_t dequeued = 0;
    std::int64_t unknown = 0;
    std::int64_t duplicated = 0;
    std::int64_t missing = 0;
    std::int64_t lost = 0;
  };

  void tell(const Totals& totals, std::int64_t keys, Report& report) const {
    const char* delivery =
        promise_ == QueuePromise::exactly_once ? "exactly-once" : "at-least-once";
    report.facts.emplace_back("delivery", Value(delivery));
    report.facts.emplace_back("keys", keys);
    report.facts.emplace_back("drained", totals.drained);
    report.facts.emplace_back("enqueued", totals.enqueued);
    report.facts.emplace_back("dequeued", totals.dequeued);
    report.facts.emplace_back("unknown_dequeues", totals.unknown);
    report.facts.emplace_back("duplicated", totals.duplicated);
    report.facts.emplace_back("missing", totals.missing);
    report.facts.emplace_back("lost", totals.lost);
  }

  void judge(const History& history, const Value& key, const QueueHistory& queue, Totals& totals,
             Findings& findings) const {
    std::vector<const QueueElement*> missing;
    const QueueElement* repeated = nullptr;
    std::uint32_t enqueued_by = totals.healed;
    for (const QueueElement& element : queue.elements) {
      const auto times = static_cast<std::int64_t>(element.dequeues.size());
      totals.dequeued += times;
      totals.duplicated += std::max<std::int64_t>(0, times - 1);
      if (times > 1 && repeated == nullptr) repeated = &element;
      if (element.outcome != OpType::ok) continue;
      ++totals.enqueued;
      enqueued_by = std::max(enqueued_by, element.enqueue.completion);
      if (times == 0) missing.push_back(&element);
    }
    const auto drain = std::ranges::find_if(queue.empty, [enqueued_by](const Operation& dequeue) {
      return dequeue.invocation > enqueued_by;
    });
    const bool drained = drain != queue.empty.end();
    const bool lost = drained && missing.size() > queue.unknown.size();
    totals.drained += drained ? 1 : 0;
    totals.unknown += static_cast<std::int64_t>(queue.unknown.size());
    totals.missing += static_cast<std::int64_t>(missing.size());
    if (lost) totals.lost += static_cast<std::int64_t>(missing.size() - queue.unknown.size());
    if (auto thin_air = find_thin_air(history, queue)) {
      findings.add_violation(key, std::move(*thin_air));
    } else if (lost) {
      findings.add_violation(key, told_lost(missing, queue, *drain));
    } else if (repeated != nullptr && promise_ == QueuePromise::exactly_once) {
      findings.add_violation(key, told_repeated(history, *repeated));
    } else if (auto wrong_empty = find_wrong_empty(history, queue, promise_)) {
      findings.add_violation(key, std::move(*wrong_empty));
    } else if (!missing.empty() && !drained) {
      findings.add_unknown(key, DoubtKind::too_little_tested,
                           fmt::format("{} acknowledged elements have not come out, but the "
                                       "queue was not drained after everything was healed",
                                       missing.size()));
    }
  }

  static Violation told_lost(const std::vector<const QueueElement*>& missing,
                             const QueueHistory& queue, const Operation& drain) {
    Violation violation{kinds::kLostWrite,
                        fmt::format("{} was enqueued but never came out, and the queue is empty",
                                    missing.front()->value.to_string())};
    if (missing.size() > 1) {
      violation.what += fmt::format("; {} elements are missing", missing.size());
    }
    if (!queue.unknown.empty()) {
      violation.what +=
          fmt::format("; dequeues of unknown outcome can have taken only {}", queue.unknown.size());
    }
    for (const Operation& dequeue : queue.unknown) violation.with(dequeue);
    for (const QueueElement* element : missing) violation.with(element->enqueue);
    return violation.with(drain);
  }

  static Violation told_repeated(const History& history, const QueueElement& element) {
    const Operation& first = element.dequeues[0];
    const Operation& second = element.dequeues[1];
    Violation violation{
        kinds::kDuplicateDelivery,
        fmt::format("{} came out twice, of process {} and of process {}, but was to be delivered "
                    "exactly once",
                    element.value.to_string(), history[first.completion].process,
                    history[second.completion].process)};
    return violation.with(element.enqueue).with(first).with(second);
  }

  const QueuePromise promise_;
};

}  // namespace

std::unique_ptr<Checker> make_queue(QueuePromise promise) {
  return std::make_unique<QueueChecker>(promise);
}

}  // namespace faultline

#include "checkers/store/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <tuple>

namespace faultline::revisions {
namespace {

std::string shown(const std::optional<std::int64_t>& value) {
  return value ? std::to_string(*value) : "nothing";
}

std::optional<std::int64_t> value_of(const Change* change) {
  return change == nullptr ? std::nullopt : change->value;
}

}  // namespace

Replay::Replay(const History& history, const Records& records)
    : history_(history), records_(records) {
  add_items();
  add_known_spans();
  add_last_sights();
}

void Replay::add_items() {
  const auto add = [this](Kind kind, std::size_t index, Revision revision, std::size_t event = 0) {
    items_.push_back({revision, kind, index, event});
  };
  for (std::size_t i = 0; i < records_.transactions.size(); ++i) {
    const Revision revision = records_.transactions[i].revision;
    if (revision != 0) add(Kind::change, i, revision);
  }
  for (std::size_t i = 0; i < records_.reads.size(); ++i) {
    add(Kind::read, i, records_.reads[i].revision);
  }
  for (std::size_t i = 0; i < records_.ranges.size(); ++i) {
    add(Kind::range, i, records_.ranges[i].revision);
  }
  for (std::size_t i = 0; i < records_.tellings.size(); ++i) {
    const Telling& telling = records_.tellings[i];
    add(Kind::telling, i, telling.to);
    for (std::size_t event = 0; event < telling.events.size(); ++event) {
      if (!telling.events[event].value)
        add(Kind::deletion, i, telling.events[event].revision, event);
    }
  }
  std::ranges::sort(items_, {}, [](const Item& item) {
    return std::tuple(item.revision, item.kind, item.index, item.event);
  });
}

// A revision whose change is known has no room for another one either. Spans that overlap or follow
// one another are one.
void Replay::add_known_spans() {
  std::vector<std::pair<Revision, Revision>> spans;
  for (const Telling& each : records_.tellings) {
    if (each.from <= each.to) spans.emplace_back(each.from, each.to);
  }
  for (const Transaction& each : records_.transactions) {
    if (each.revision != 0) spans.emplace_back(each.revision, each.revision);
  }
  std::ranges::sort(spans);
  for (const auto& [from, to] : spans) {
    if (!known_.empty() && std::prev(known_.end())->second >= from - 1) {
      Revision& end = std::prev(known_.end())->second;
      end = std::max(end, to);
    } else {
      known_[from] = to;
    }
  }
}

void Replay::add_last_sights() {
  for (const Range& range : records_.ranges) {
    for (const Entry& entry : range.entries) see(range.operation, entry.value, range.revision);
  }
  for (const Telling& telling : records_.tellings) {
    for (const Event& event : telling.events) {
      const bool had_value = event.previous && event.previous->is_integer();
      if (had_value) see(telling.operation, event.previous->integer(), event.revision - 1);
    }
  }
}

void Replay::see(const Operation& by, std::int64_t value, Revision revision) {
  Sight& last = last_sights_[value];
  if (revision > last.revision) last = {revision, &by};
}

void Replay::place(const Transaction& transaction, bool held, Revision revision) {
  placed_[revision] = {&transaction, held};
  reached_ = std::min(reached_, revision);
}

void Replay::remove(Revision revision) {
  placed_.erase(revision);
  reached_ = std::min(reached_, revision);
}

bool Replay::is_free(Revision revision) const {
  const auto item = std::ranges::lower_bound(items_, revision, {}, &Item::revision);
  const bool is_known =
      item != items_.end() && item->revision == revision && item->kind == Kind::change;
  return revision > 0 && !is_known && !placed_.contains(revision);
}

Revision Replay::last_gap(Revision latest) const {
  while (latest > 0) {
    const auto after = known_.upper_bound(latest);
    if (after != known_.begin() && std::prev(after)->second >= latest) {
      latest = std::prev(after)->first - 1;
    } else if (is_free(latest)) {
      return latest;
    } else {
      --latest;
    }
  }
  return 0;
}

std::optional<Contradiction> Replay::run() {
  timeline_.take_back(reached_);
  auto placed = placed_.lower_bound(reached_);
  const auto first = std::ranges::lower_bound(items_, reached_, {}, &Item::revision);
  for (auto item = first;; ++item) {
    const bool is_end = item == items_.end();
    for (; placed != placed_.end() && (is_end || placed->first <= item->revision); ++placed) {
      reached_ = placed->first;
      const auto& [change, held] = placed->second;
      if (Found found = apply(*change, held, placed->first)) {
        found->is_of_placed = true;
        return found;
      }
    }
    if (is_end) return std::nullopt;
    reached_ = item->revision;
    if (Found found = look(*item)) {
      found->answer = static_cast<std::size_t>(item - items_.begin());
      return found;
    }
  }
}

std::optional<Contradiction> Replay::look(const Item& item) {
  switch (item.kind) {
    case Kind::change: {
      const Transaction& change = records_.transactions[item.index];
      return apply(change, change.held.value_or(true), change.revision);
    }
    case Kind::deletion: {
      const Telling& telling = records_.tellings[item.index];
      return check_deletion(telling, telling.events[item.event]);
    }
    case Kind::read: {
      const Transaction& read = records_.reads[item.index];
      return apply(read, read.held.value_or(true), read.revision, true);
    }
    case Kind::range: return check_range(records_.ranges[item.index]);
    case Kind::telling: return check_telling(records_.tellings[item.index]);
  }
  return std::nullopt;
}

// The steps of a transaction see what those before them did.
std::optional<Contradiction> Replay::apply(const Transaction& transaction, bool held,
                                           Revision revision, bool is_read) {
  const Revision before = is_read ? revision : revision - 1;
  if (Found found = check_conditions(transaction, held, before)) return found;
  const std::vector<Step>& steps = held ? transaction.steps : transaction.others;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const Step& step = steps[i];
    if (i < transaction.results.size()) {
      Found found = check_result(transaction, step, transaction.results[i], revision, before);
      if (found) found->part = static_cast<std::int64_t>(i) + 1;
      if (found) return found;
    }
    if (is_read) continue;
    if (step.kind == Step::Kind::put) {
      timeline_.add({revision, step.key, step.value, {}, &transaction});
    } else if (step.kind == Step::Kind::erase) {
      timeline_.add({revision, step.key, {}, {}, &transaction});
    }
  }
  return std::nullopt;
}

bool Replay::holds(const Condition& condition, Revision at) const {
  return value_of(timeline_.find(condition.key, at)) == condition.value;
}

std::optional<Contradiction> Replay::check_conditions(const Transaction& transaction, bool held,
                                                      Revision at) const {
  Contradiction wrong;
  for (const auto& [key, value] : transaction.conditions) {
    const bool does = holds({key, value}, at);
    if (held && !does) {
      wrong = differs(transaction.operation, key, at, shown(value));
      wrong.remedies = {{value ? Step::Kind::put : Step::Kind::erase, key, key, value}};
      return wrong;
    }
    if (!does) return std::nullopt;
    wrong.remedies.push_back({Step::Kind::get, key, key});
    wrong.about.push_back({key, key});
  }
  if (held) return std::nullopt;
  wrong.at = at;
  wrong.violation.what = fmt::format(
      "{} was told that the conditions of its transaction do not hold, but they did at "
      "revision {}",
      process_of(transaction.operation), at);
  for (const Condition& each : transaction.conditions) {
    const Change* const change = timeline_.last_change(each.key, at);
    if (change != nullptr) wrong.violation.with(change->by->operation);
  }
  wrong.violation.with(transaction.operation);
  return wrong;
}

std::optional<Contradiction> Replay::check_result(const Transaction& transaction, const Step& step,
                                                  const Value& result, Revision now,
                                                  Revision before) const {
  if (step.kind == Step::Kind::put) return std::nullopt;
  Value::List told = result.items();
  Revision at = now;
  if (step.kind == Step::Kind::past) {
    at = told.front().integer();
    told.erase(told.begin());
  }
  const Change* const there = timeline_.find(step.key, at);
  Contradiction wrong;
  if (step.kind == Step::Kind::erase) {
    if (result == Value(there != nullptr ? 1 : 0)) return std::nullopt;
    wrong = differs(transaction.operation, step.key, before, result.to_string() + " deleted");
    const auto missing = there == nullptr ? Step::Kind::put : Step::Kind::erase;
    wrong.remedies = {{missing, step.key, step.key}};
    return wrong;
  }
  Value::List expected;
  if (there != nullptr) expected = {Value(*there->value), Value(there->revision)};
  if (told == expected) return std::nullopt;
  wrong = differs(transaction.operation, step.key, step.kind == Step::Kind::past ? at : before,
                  told.empty() ? "nothing" : told.front().to_string());
  if (told.empty()) wrong.remedies = {{Step::Kind::erase, step.key, step.key}};
  return wrong;
}

std::optional<Contradiction> Replay::check_deletion(const Telling& telling,
                                                    const Event& event) const {
  const Change* const last = timeline_.last_change(event.key, event.revision);
  if (last != nullptr && last->revision == event.revision && !last->value) return std::nullopt;
  Contradiction wrong;
  wrong.remedies = {{Step::Kind::erase, event.key, event.key}};
  wrong.about = {{event.key, event.key}};
  wrong.at = event.revision;
  wrong.exactly = true;
  wrong.violation.what = fmt::format(
      "{} was told that key {} was deleted at revision {}, which "
      "nothing explains",
      process_of(telling.operation), event.key, event.revision);
  if (last != nullptr) wrong.violation.with(last->by->operation);
  wrong.violation.with(telling.operation);
  return wrong;
}

std::optional<Contradiction> Replay::check_range(const Range& range) const {
  const auto there = timeline_.range(range.first, range.last);
  const std::size_t most =
      range.limit == 0 ? there.size() : std::min<std::size_t>(there.size(), range.limit);
  for (std::size_t i = 0; i < std::max(most, range.entries.size()); ++i) {
    const Entry* const entry = i < range.entries.size() ? &range.entries[i] : nullptr;
    const Change* const change = i < there.size() ? there[i] : nullptr;
    if (change != nullptr && (entry == nullptr || entry->key > change->key)) {
      Contradiction wrong = differs(range.operation, change->key, range.revision, "nothing");
      wrong.remedies = {{Step::Kind::erase, change->key, change->key}};
      wrong.part = change->key;
      return wrong;
    }
    if (change == nullptr || Entry{change->key, *change->value, change->revision} != *entry) {
      return differs(range.operation, entry->key, range.revision, std::to_string(entry->value));
    }
  }
  if (range.count == std::ssize(there)) return std::nullopt;
  Contradiction wrong;
  const Key listed = range.entries.empty() ? range.first : range.entries.back().key;
  wrong.remedies = {{Step::Kind::get, listed, range.last}};
  wrong.about = {{listed, range.last}};
  wrong.part = std::numeric_limits<std::int64_t>::max();
  wrong.at = range.revision;
  wrong.violation.what =
      fmt::format("{} was told of {} keys at revision {}, where there were {}",
                  process_of(range.operation), range.count, range.revision, there.size());
  wrong.violation.with(range.operation);
  return wrong;
}

std::optional<Contradiction> Replay::check_telling(const Telling& telling) const {
  const auto changes = timeline_.between(telling.from, telling.to);
  for (const Event& event : telling.events) {
    if (Found found = check_event(telling, event)) return found;
  }
  if (changes.size() <= telling.events.size()) return std::nullopt;
  const auto missed = std::ranges::find_if(changes, [&](const Change& change) {
    auto event = std::ranges::lower_bound(telling.events, change.revision, {}, &Event::revision);
    const auto is_other = [&] {
      return event->revision == change.revision && event->key != change.key;
    };
    while (event != telling.events.end() && is_other()) ++event;
    return event == telling.events.end() || event->revision != change.revision;
  });
  // A transaction may change a key more than once, of which a watch tells only the last.
  if (missed == changes.end()) return std::nullopt;
  Contradiction wrong;
  wrong.about = {{missed->key, missed->key}};
  wrong.violation.kind = kinds::kMissedEvent;
  wrong.violation.what = fmt::format(
      "{} was told of all changes from revision {} to {}, but not that key {} {} at revision {}",
      process_of(telling.operation), telling.from, telling.to, missed->key,
      missed->value ? "got " + std::to_string(*missed->value) : "was deleted", missed->revision);
  wrong.violation.with(missed->by->operation).with(telling.operation);
  return wrong;
}

std::optional<Contradiction> Replay::check_event(const Telling& telling, const Event& event) const {
  if (!event.previous) return std::nullopt;
  const Change* const before = timeline_.find(event.key, event.revision - 1);
  const Value expected = before == nullptr ? Value() : Value(*before->value);
  if (*event.previous == expected) return std::nullopt;
  Contradiction wrong =
      differs(telling.operation, event.key, event.revision - 1, event.previous->to_string());
  Remedy remedy{Step::Kind::erase, event.key, event.key};
  if (event.previous->is_integer()) {
    remedy.kind = Step::Kind::put;
    remedy.value = event.previous->integer();
  }
  wrong.remedies = {remedy};
  return wrong;
}

Contradiction Replay::differs(const Operation& by, Key key, Revision at,
                              const std::string& found) const {
  Contradiction wrong;
  wrong.about = {{key, key}};
  wrong.at = at;
  const Change* const last = timeline_.last_change(key, at);
  std::string expected = "which nobody had put there";
  Sight later;
  if (last != nullptr && last->value) {
    expected = fmt::format("where {} had been since revision {}", *last->value, last->revision);
    const auto sight = last_sights_.find(*last->value);
    if (sight != last_sights_.end()) later = sight->second;
    if (later.revision > at) expected += fmt::format(", and still was at {}", later.revision);
  } else if (last != nullptr) {
    expected = fmt::format("which had been deleted at revision {}", last->revision);
  }
  wrong.violation.what = fmt::format("{} was told of {} at key {} at revision {}, {}",
                                     process_of(by), found, key, at, expected);
  if (last != nullptr) {
    wrong.since = std::max(last->revision, later.revision);
    wrong.violation.with(last->by->operation);
  }
  if (later.revision > at) wrong.violation.with(*later.by);
  wrong.violation.with(by);
  return wrong;
}

std::string Replay::process_of(const Operation& operation) const {
  return fmt::format("process {}", history_[operation.invocation].process);
}

}  // namespace faultline::revisions

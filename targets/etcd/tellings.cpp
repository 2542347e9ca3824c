#include "targets/etcd/tellings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>

#include "targets/etcd/store_names.hpp"

namespace faultline::etcd::store {
namespace {

using nlohmann::json;

// Its watch, or -1 for a message to all of them.
std::int64_t watch_number(const json& result) {
  return result.value("watch_id", json("0")) == json("-1") ? -1 : revision_in(result, "watch_id");
}

// [revision key value previous]; without the last one, if it is not known.
Value event_in(const json& event, const Value& store, bool has_previous) {
  const json kv = event.value("kv", json::object());
  const bool is_deletion = event.value("type", json("PUT")) == json("DELETE");
  const std::int64_t revision = revision_in(kv, "mod_revision");
  Value::List told{revision, key_in(kv, store), is_deletion ? Value() : Value(value_in(kv))};
  if (!has_previous) return told;
  if (event.contains("prev_kv")) {
    told.emplace_back(value_in(event["prev_kv"]));
  } else if (!is_deletion && revision_in(kv, "create_revision") == revision) {
    told.emplace_back();
  }
  // Else there was one, but a compaction has thrown it away.
  return told;
}

std::int64_t revision_of(const Value& event) {
  return event.items().front().integer();
}

}  // namespace

Tellings::Tellings(Value store, const WatchPlan& plan, std::int64_t first)
    : store_(std::move(store)),
      has_previous_(plan.has_previous),
      asks_progress_(plan.asks_progress),
      watches_(static_cast<std::size_t>(plan.watches)) {
  for (Watch& watch : watches_) {
    watch.from = first;
    watch.last = std::max<std::int64_t>(0, first - 1);
  }
}

std::string Tellings::requests() {
  numbers_.clear();
  std::string text;
  for (Watch& watch : watches_) {
    watch.is_created = false;
    watch.may_begin_early = false;
    const std::string start =
        watch.from == 0 ? "" : fmt::format(R"(,"start_revision":"{}")", watch.last + 1);
    text += fmt::format(R"({{"create_request":{{{}{}{}}}}})", range_fields(store_, 0, kMaxKey),
                        start, has_previous_ ? R"(,"prev_kv":true)" : "");
  }
  if (asks_progress_) text += kProgressRequest;
  return text;
}

bool Tellings::take(const json& result) {
  if (!result.is_object()) return false;
  const std::int64_t now =
      result.contains("header") ? revision_in(result["header"], "revision") : 0;
  const std::int64_t number = watch_number(result);
  const bool is_canceled = result.value("canceled", json(false)) == json(true);
  if (result.value("created", json(false)) == json(true)) {
    if (is_canceled || numbers_.size() == watches_.size()) return false;
    Watch& watch = watches_[numbers_.size()];
    numbers_[number] = numbers_.size();
    watch.is_created = true;
    if (watch.from == 0) {
      watch.from = now + 1;
      watch.last = now;
      watch.may_begin_early = true;
    }
    return true;
  }
  if (number == -1) {
    // It answers the question for progress: all that happened until now has been told.
    for (Watch& watch : watches_) {
      if (!watch.is_created || watch.is_canceled) continue;
      watch.last = std::max(watch.last, now);
      watch.may_begin_early = false;
    }
    return true;
  }
  const auto found = numbers_.find(number);
  if (found == numbers_.end()) return false;
  Watch& watch = watches_[found->second];
  take_events(result, watch);
  const std::int64_t compacted = revision_in(result, "compact_revision");
  if (compacted > 0) watch.is_canceled = true;
  compacted_ = std::max(compacted_, compacted);
  return !is_canceled || watch.is_canceled;
}

void Tellings::take_events(const json& result, Watch& watch) const {
  const json events = result.value("events", json::array());
  for (const json& event : events) {
    Value told = event_in(event, store_, has_previous_);
    const std::int64_t revision = revision_of(told);
    if (watch.may_begin_early && revision < watch.from) continue;
    watch.may_begin_early = false;
    const std::int64_t before =
        watch.events.empty() ? watch.from : revision_of(watch.events.back());
    if (revision < before) watch.is_ordered = false;
    watch.last = std::max(watch.last, revision);
    watch.events.push_back(std::move(told));
  }
}

bool Tellings::reach(std::int64_t revision) const {
  return std::ranges::all_of(watches_, [revision](const Watch& watch) {
    return watch.is_canceled || (watch.is_created && watch.last >= revision);
  });
}

Value Tellings::told(bool are_up_to_date) {
  std::int64_t last = std::numeric_limits<std::int64_t>::max();
  for (const Watch& watch : watches_) {
    if (are_up_to_date && !watch.is_canceled) last = std::min(last, watch.last);
  }
  std::vector<Value> distinct;
  std::vector<Value> empty;
  for (Watch& watch : watches_) {
    if (watch.from == 0) continue;
    Value telling = cut(watch, last);
    const Value::List parts = telling.items();
    const bool is_empty = parts[1] < parts[0] && parts[2].items().empty();
    if (is_empty && watch.is_canceled) continue;
    std::vector<Value>& known = is_empty ? empty : distinct;
    if (std::ranges::count(known, telling) == 0) known.push_back(std::move(telling));
  }
  if (distinct.empty() && are_up_to_date && !empty.empty()) distinct = {empty.front()};
  if (distinct.empty()) return {};
  return distinct.size() == 1 ? distinct.front() : Value(std::move(distinct));
}

Value Tellings::cut(Watch& watch, std::int64_t last) {
  // One that began later than the others has nothing to tell yet.
  last = std::max(std::min(last, watch.last), watch.from - 1);
  Value::List now = std::move(watch.events);
  watch.events.clear();
  if (watch.is_ordered) {
    const auto later = std::ranges::upper_bound(now, last, {}, revision_of);
    watch.events.assign(later, now.end());
    now.erase(later, now.end());
  } else {
    last = watch.last;
  }
  watch.is_ordered = true;
  return Value::List{std::exchange(watch.from, last + 1), last, Value(std::move(now))};
}

}  // namespace faultline::etcd::store

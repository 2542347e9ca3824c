#include "harness/api/twin/episodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "harness/api/compare/quiet.hpp"
#include "harness/api/names.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/nemesis_op.hpp"

namespace faultline::api {
namespace {

bool has_fault(const std::vector<FaultPeriod>& faults, Time from, Time to) {
  return std::ranges::any_of(
      faults, [&](const FaultPeriod& fault) { return fault.from <= to && fault.to >= from; });
}

struct Limit {
  std::size_t position = 0;
  std::string why = {};
};

// Returns the first event before `end` that a twin cannot follow, or else `end`.
Limit limit_of(const History& history, const TestedApi& api, std::size_t end) {
  Quiet quiet(api, false);
  bool has_open_write = false;
  for (std::size_t i = 0; i < end; ++i) {
    const Op& event = history[i];
    const std::int64_t changes = quiet.changes();
    quiet.see(event);
    has_open_write |= !event.is_nemesis() && event.type == OpType::info;
    if (event.f == kCompareAnswers && !is_twin_mark(event) && has_open_write)
      return {i, "a comparison may have sent an unanswered call again"};
    if (event.is_nemesis()) {
      const FaultKind* const kind = is_fault_or_cure(event.f) ? fault_kind_of(event.f) : nullptr;
      const bool is_unfit =
          kind != nullptr && (kind->has(FaultKind::damages_data) || kind->name == kUpgradeNemesis);
      if (is_unfit || quiet.changes() != changes)
        return {i, fmt::format("'{}' may change the answers", event.f.name())};
    } else if (const std::optional<CallOp> op = CallOp::of(event)) {
      const Call* const call = api.find(op->name);
      if (call != nullptr && !call->is_read && (!call->is_linearizable || call->may_wait))
        return {i, fmt::format("{} is listed in 'not_linearizable' or 'waits'", call->name)};
    }
  }
  return {end};
}

bool is_settled_mark(const Op& event) {
  return is_twin_mark(event) && event.value == settled_mark();
}

// Returns the position of the first mark after `position` at which no write could come late.
std::size_t settled_after(const History& history, std::size_t position) {
  while (position < history.size() && !is_settled_mark(history[position])) ++position;
  return position;
}

// Returns the calls that began before `limit`, and may have had an effect or an answer by then.
std::vector<RecordedCall> calls_before(std::size_t limit, const History& history,
                                       const TestedApi& api, bool takes_all_reads) {
  const std::vector<FaultPeriod> faults = fault_periods(history);
  constexpr Duration kTimeToRecover = 10 * kSecond;
  std::vector<RecordedCall> calls;
  Time settled = 0;
  for (std::size_t begin = 0; begin < limit; ++begin) {
    const Op& invoked = history[begin];
    if (is_settled_mark(invoked)) settled = invoked.time;
    const auto op = invoked.type == OpType::invoke ? CallOp::of(invoked) : std::nullopt;
    const Call* const call = op ? api.find(op->name) : nullptr;
    if (call == nullptr || call->may_wait || (!call->is_linearizable && !takes_all_reads)) continue;
    std::size_t end = begin + 1;
    while (end < limit && history[end].process != invoked.process) ++end;
    const Op ended = end < limit ? history[end] : completion(invoked, OpType::info);
    const bool is_answered = ended.type == OpType::ok || ended.error == kRefusedCall;
    if (!is_answered && (call->is_read || ended.type == OpType::fail)) continue;
    RecordedCall one{invoked, CallOp::of(ended).value_or(*op), begin, end};
    one.took = ended.time - invoked.time;
    one.is_read = call->is_read;
    one.has_error = !is_answered && !is_silent(one.done);
    one.met_fault = has_fault(faults, std::max(settled, invoked.time - kTimeToRecover), ended.time);
    one.is_open = !is_answered && (!one.has_error || one.met_fault);
    one.rank = is_answered || one.has_error ? end : SIZE_MAX;
    one.is_ok = ended.type == OpType::ok;
    if (one.is_open) one.end = settled_after(history, end);
    calls.push_back(std::move(one));
  }
  return calls;
}

// Returns the latest position after `busy_until` from which a twin can go on with this call. If the
// call is sent during a fault, that position is before the fault, so the twin never meets it.
std::optional<std::size_t> calm_moment(const History& history,
                                       const std::vector<FaultPeriod>& faults,
                                       std::size_t busy_until, const RecordedCall& call) {
  for (std::size_t at = call.begin; !call.is_read && at > busy_until; --at) {
    const Op& event = history[at];
    if (event.type == OpType::invoke && !has_fault(faults, event.time, event.time)) return at;
  }
  return std::nullopt;
}

// Many systems answer with an index or a revision. Returns the values of the field that looks most
// like one, by call: it never falls from a write to a later one, and it has the most values.
std::map<std::size_t, std::int64_t> best_counter(const std::vector<RecordedCall>& calls) {
  std::map<std::string, std::map<std::size_t, std::int64_t>> fields;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (calls[i].is_read) continue;
    for_each_leaf(calls[i].done.answer, [&](const Leaf& leaf, const Json& value) {
      const std::string text = bare_text(value);
      const char* const end = text.data() + text.size();
      std::int64_t number = 0;
      if (leaf.path == leaf.pointer && !text.empty() &&
          std::from_chars(text.data(), end, number).ptr == end)
        fields[leaf.path][i] = number;
    });
  }
  std::map<std::size_t, std::int64_t> best;
  std::size_t most = 1;
  for (const auto& [path, values] : fields) {
    const auto falls = [&](const auto& one, const auto& next) {
      return calls[one.first].precedes(calls[next.first]) && next.second < one.second;
    };
    std::set<std::int64_t> distinct;
    for (const auto& [call, number] : values) distinct.insert(number);
    if (distinct.size() <= most || std::ranges::adjacent_find(values, falls) != values.end())
      continue;
    most = distinct.size();
    best = values;
  }
  return best;
}

// Writes are ranked by their ends. Those with a counter then exchange their places by it.
void rank_by_counter(std::vector<RecordedCall>& calls) {
  std::vector<std::tuple<std::int64_t, std::size_t, std::size_t>> counted;
  std::set<std::size_t> ranks;
  for (const auto& [call, number] : best_counter(calls)) {
    counted.emplace_back(number, calls[call].rank, call);
    ranks.insert(calls[call].rank);
  }
  std::ranges::sort(counted);
  auto rank = ranks.begin();
  for (const auto& [number, old_rank, call] : counted) calls[call].rank = *rank++;
}

}  // namespace

bool is_silent(const CallOp& done) {
  return done.status.empty() || done.status == "timeout" || done.status == "connection-lost";
}

Episodes episodes_of(const History& history, const TestedApi& api, bool takes_all_reads) {
  std::size_t last_mark = 0;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (is_twin_mark(history[i]) && history[i].type == OpType::invoke) last_mark = i;
  }
  const Limit limit = limit_of(history, api, last_mark);
  Episodes episodes{calls_before(limit.position, history, api, takes_all_reads)};
  episodes.wanted = limit.why.empty() ? episodes.calls.size()
                                      : calls_before(last_mark, history, api, true).size();
  episodes.why_not_more = limit.why;
  rank_by_counter(episodes.calls);
  const std::vector<FaultPeriod> faults = fault_periods(history);
  std::size_t busy_until = 0;
  for (std::size_t i = 0; i < episodes.calls.size(); ++i) {
    RecordedCall& call = episodes.calls[i];
    if (!call.is_ok) call.done.answer = nullptr;  // Only its status is compared.
    if (i == 0) {
      episodes.all.push_back({0, 0});
    } else if (const auto cut = calm_moment(history, faults, busy_until, call)) {
      episodes.all.push_back({*cut, i});
    }
    busy_until = std::max(busy_until, call.end);
  }
  return episodes;
}

}  // namespace faultline::api

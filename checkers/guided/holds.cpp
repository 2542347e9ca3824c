// This file loosens the histories of locks and semaphores, and guides those of a fenced mutex.
//
// In a loosened history the state has at most the holds that the real one has. An acquire that is
// legal in the real state is then legal, too. An acquire that is left out keeps that true. So does
// a release that is left out, since each call first applies all those that may have come since the
// previous call. A release may find nothing to release, unless no call of its owner is missing.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/guided/guides.hpp"
#include "checkers/guided/plain.hpp"
#include "checkers/guided/visibility.hpp"
#include "checkers/models/locks.hpp"

namespace faultline::guided {
namespace {

bool is_release(const Call& call) {
  return call.f.name().starts_with("release");
}

// A loosened call has the argument [releases call]. Each of those is [f argument result], and a
// release has a fourth item, which says how often it is tried. `call` may be nothing.
Value packed(const Call& call, const Value& times = {}) {
  return Value::List{call.f.name(), call.argument, call.result, times};
}

Call unpacked(const Value& call) {
  return {Symbol::of(call.list()[0].text()), call.list()[1], call.list()[2]};
}

class HoldLoosener {
 public:
  HoldLoosener(const TimedCalls& ops, bool has_owners) : has_owners_(has_owners) {
    for (const TimedCall& op : ops) {
      if (models::found_held(*op.call)) continue;
      if (op.kept) {
        kept_.add({0, op.invoked, op.returned});
        continue;
      }
      incomplete_.insert(owner_of(*op.call));
      if (!is_release(*op.call)) continue;
      Releases& releases = left_out_[{op.call->f.name(), op.call->argument}];
      releases.call = op.call;
      releases.invoked.push_back(op.invoked);
      releases.returned.push_back(op.returned);
    }
    for (auto& [name, releases] : left_out_) std::ranges::sort(releases.returned);
  }

  std::size_t kinds_of_releases() const { return left_out_.size(); }

  Call loosen(const TimedCall& op) const {
    Value::List tried;
    if (models::found_held(*op.call)) return {kAfterOthers, Value::List{tried, Value()}, {}};
    const std::uint32_t since = kept_.last_before(op.invoked).invoked;
    for (const auto& [name, releases] : left_out_) {
      const std::int64_t times =
          count_before(releases.invoked, op.returned) - count_before(releases.returned, since);
      if (times > 0) tried.push_back(attempts(*releases.call, times));
    }
    // Even a later missing call counts, since a slow call may have applied it too early.
    const bool may_fail = is_release(*op.call) && incomplete_.contains(owner_of(*op.call));
    if (may_fail) tried.push_back(attempts(*op.call, 1));
    if (tried.empty()) return *op.call;
    return {kAfterOthers, Value::List{tried, may_fail ? Value() : packed(*op.call)}, {}};
  }

 private:
  struct Releases {
    const Call* call = nullptr;
    std::vector<std::uint32_t> invoked;
    std::vector<std::uint32_t> returned;
  };

  static std::int64_t count_before(const std::vector<std::uint32_t>& times, std::uint32_t time) {
    return std::ranges::lower_bound(times, time) - times.begin();
  }

  Value owner_of(const Call& call) const { return has_owners_ ? call.argument : Value(); }

  // Several permits are released one by one, since the state may have only some of them.
  Value attempts(Call release, std::int64_t times) const {
    if (!has_owners_ && release.argument.is_integer()) {
      times *= std::exchange(release.argument, 1).integer();
    }
    return packed(release, times);
  }

  const bool has_owners_;
  Predecessors kept_;
  std::set<Value> incomplete_;  // A call of each of these owners is left out.
  std::map<std::pair<std::string_view, Value>, Releases> left_out_;
};

Loosened loosen_holds(const TimedCalls& ops, bool has_owners) {
  constexpr std::int64_t kMaxPermits = 1024;
  constexpr std::size_t kMaxWork = 1 << 20;
  for (const TimedCall& op : ops) {
    if (op.call->f == kAfterOthers) return std::nullopt;
    if (!has_owners && op.call->argument > kMaxPermits) return std::nullopt;
  }
  const HoldLoosener loosener(ops, has_owners);
  std::vector<Call> calls;
  for (const TimedCall& op : ops) {
    if (op.kept) calls.push_back(loosener.loosen(op));
    if (calls.size() * loosener.kinds_of_releases() > kMaxWork) return std::nullopt;
  }
  return calls;
}

// It tries first what ends first. Tokens only rise, so no acquire may overtake a
// required one with a lower token.
class TokenGuide final : public PlainGuide {
 public:
  TokenGuide(const ObjectHistory& object, const Model& model) : PlainGuide(object, model) {
    std::vector<OpLists::Entry> entries;
    for (std::uint32_t op = 0; op < size(); ++op) {
      const Call& call = object.call_of(op);
      const Value inner = call.f == kAfterOthers ? call.argument.list()[1] : Value();
      tokens_.push_back(inner.is_nothing() ? call.result : unpacked(inner).result);
      if (tasks[op].required() && tokens_[op].is_integer()) entries.push_back({0, 0, op});
    }
    std::ranges::stable_sort(entries, {}, [&](auto entry) { return tokens_[entry.op]; });
    allows_restarts = allows_dominance = true;
    std::uint32_t latest = kNone;  // Of those with lower tokens, this one began last.
    for (std::size_t i = 1; i < entries.size(); ++i) {
      const std::uint32_t lower = entries[i - 1].op;
      const std::uint32_t op = entries[i].op;
      if (latest == kNone || tasks[lower].begin > tasks[latest].begin) latest = lower;
      if (tokens_[op] == tokens_[lower]) conflict = {op, lower};
      if (tasks[op].end < tasks[latest].begin) conflict = {latest, op};
    }
    by_token_ = {1, size(), std::move(entries)};
  }

  Move judge(std::uint32_t op, const Pending& pending) override {
    const std::uint32_t lowest = by_token_.first_except(0, op)->op;
    if (lowest != kNone && tokens_[op] >= tokens_[lowest]) {
      blame(lowest, pending);
      return Move::refused();
    }
    const Move move = PlainGuide::judge(op, pending);
    if (move.is != Move::Is::possible) return move;
    return tasks[op].required() ? Move::at(tasks[op].end) : Move::as_last_resort(size() - op);
  }

  void take(std::uint32_t op) override {
    PlainGuide::take(op);
    by_token_.remove(op);
  }

  void undo(std::uint32_t op) override {
    PlainGuide::undo(op);
    by_token_.restore(op);
  }

 private:
  std::vector<Value> tokens_;
  OpLists by_token_;
};

}  // namespace

Loosened loosen_owned_lock(const Value&, const TimedCalls& ops) {
  return loosen_holds(ops, true);
}

Loosened loosen_permits(const Value&, const TimedCalls& ops) {
  return loosen_holds(ops, false);
}

std::optional<Value> step_after_releases(Value state, const Call& call,
                                         decltype(Model::step) step) {
  for (const Value& tried : call.argument.list()[0].list()) {
    const Call release = unpacked(tried);
    for (std::int64_t left = tried.list()[3].integer(); left > 0; --left) {
      std::optional<Value> next = step(state, release);
      if (!next) break;
      state = std::move(*next);
    }
  }
  const Value& own = call.argument.list()[1];
  return own.is_nothing() ? state : step(state, unpacked(own));
}

std::unique_ptr<Guide> guide_tokens(const ObjectHistory& object, const Model& model) {
  return std::make_unique<TokenGuide>(object, model);
}

}  // namespace faultline::guided

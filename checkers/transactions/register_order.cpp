#include "checkers/transactions/register_order.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "checkers/transactions/register_lives.hpp"

namespace faultline::transactions {
namespace {

using Access = RegisterAccesses::Access;
constexpr std::uint32_t kAny = RegisterAccesses::kAny;

class RegisterOrdering {
 public:
  RegisterOrdering(const Transactions& history, const Writers& writers,
                   const RegisterAccesses& accesses, Budget& budget)
      : history_(history),
        accesses_(accesses),
        budget_(budget),
        unread_(accesses.states),
        lives_(lives_of(history, accesses)),
        is_written_(accesses.states),
        now_(history.keys.size()),
        is_placed_(history.all.size()),
        next_(history.all.size() + 1),
        last_(history.all.size() + 1) {
    for (std::uint32_t key = 0; key < now_.size(); ++key) now_[key] = accesses.beginning(key);
    std::vector<std::uint32_t> at(history.events, kAny);
    std::uint32_t last = head();
    for (std::uint32_t t = 0; t < history.all.size(); ++t) {
      if (writers.is_committed[t] == 0) continue;
      ++to_place_;
      last_[t] = last;
      last = next_[last] = t;
      if (history.all[t].completed != Transactions::kNone) at[history.all[t].completed] = t;
      for (const Access& access : accesses.of(t)) {
        if (access.needs != kAny) ++unread_[access.needs];
        if (access.leaves != kAny) by_birth_.push_back(access.leaves);
      }
    }
    next_[last] = head();
    last_[head()] = last;
    std::ranges::copy_if(at, std::back_inserter(by_end_),
                         [](std::uint32_t t) { return t != kAny; });
    sort_births();
  }

  // A wrong choice is mostly not long ago: after some steps back it jumps back further, and chooses
  // in another order from there.
  std::optional<std::vector<std::uint32_t>> run() {
    // The longer a history is, the harder is its hardest place, and the more the full search costs.
    const std::size_t most_jumps = 100 + to_place_ / 20;  // without getting any further
    constexpr std::size_t kPatience = 100;
    std::size_t steps_back = 0;
    std::size_t jumps = 0;
    std::size_t furthest = 0;
    std::uint32_t after = kAny;  // of those that fit, the one that was tried last
    while (order_.size() < to_place_) {
      const std::uint32_t next = choose(after);
      after = kAny;
      if (next != kAny) {
        place(next);
        if (order_.size() <= furthest) continue;
        furthest = order_.size();
        steps_back = jumps = 0;
      } else if (order_.empty() && salt_ == 0) {
        return std::nullopt;
      } else if (!order_.empty() && steps_back++ < kPatience) {
        after = take_back();
      } else if (jumps++ < most_jumps) {
        ++salt_;
        steps_back = 0;
        for (std::size_t i = 4 + jumps % 100; i > 0 && !order_.empty(); --i) take_back();
      } else {
        return std::nullopt;
      }
    }
    return std::move(order_);
  }

 private:
  // The row of those that are not placed begins and ends here.
  std::uint32_t head() const { return static_cast<std::uint32_t>(history_.all.size()); }

  void sort_births() {
    std::ranges::sort(by_birth_, {}, [&](std::uint32_t version) {
      return std::tuple(history_.versions[version].key, lives_[version].there_at, version);
    });
    births_.resize(accesses_.states);
    first_birth_.resize(history_.keys.size());
    for (std::size_t i = by_birth_.size(); i-- > 0;) {
      births_[by_birth_[i]] = static_cast<std::uint32_t>(i);
      first_birth_[history_.versions[by_birth_[i]].key] = static_cast<std::uint32_t>(i);
    }
  }

  // No other version of the key that is still to be written is older.
  bool is_next(std::uint32_t key, std::uint32_t version) {
    const auto is_of_key = [&](std::uint32_t i) {
      return i < by_birth_.size() && history_.versions[by_birth_[i]].key == key;
    };
    std::uint32_t& first = first_birth_[key];
    while (is_of_key(first) && is_written_[by_birth_[first]] != 0) ++first;
    std::uint32_t other = first;
    while (is_of_key(other) &&
           (by_birth_[other] == version || is_written_[by_birth_[other]] != 0)) {
      ++other;
    }
    return !is_of_key(other) || !lives_[by_birth_[other]].is_older_than(lives_[version]);
  }

  bool fits(std::uint32_t t) {
    return std::ranges::all_of(accesses_.of(t), [&](const Access& access) {
      const std::uint32_t now = now_[access.key];
      if (access.needs != kAny && access.needs != now) return false;
      // Nobody else may still have to read what it overwrites.
      return access.leaves == kAny || (unread_[now] == (access.needs == kAny ? 0U : 1U) &&
                                       is_next(access.key, access.leaves));
    });
  }

  // Up to some dozens of events, or a few.
  std::uint32_t disorder(std::uint32_t t) const {
    std::uint32_t mixed = (t ^ salt_ * 0x9e3779b9U) * 0x85ebca6bU;
    mixed = (mixed ^ (mixed >> 15)) * 0xc2b2ae35U;
    return mixed >> (24 + salt_ % 4);
  }

  // Who only reads comes first, then whose writes are read no more soonest.
  std::pair<std::uint32_t, std::uint32_t> rank(std::uint32_t t) const {
    std::uint32_t until = 0;
    for (const Access& access : accesses_.of(t)) {
      if (access.leaves != kAny) until = std::max(until, lives_[access.leaves].until + 1);
    }
    if (until > 0 && salt_ > 0) until += disorder(t);
    return {until, t};
  }

  std::uint32_t choose(std::uint32_t after) {
    const auto tried = after == kAny ? std::pair(0U, 0U) : rank(after);
    auto best = std::pair(kAny, kAny);
    while (first_end_ < by_end_.size() && is_placed_[by_end_[first_end_]] != 0) ++first_end_;
    const std::uint32_t limit =
        first_end_ == by_end_.size() ? kAny : history_.all[by_end_[first_end_]].completed;
    for (std::uint32_t t = next_[head()]; t != head(); t = next_[t]) {
      if (history_.all[t].invoked > limit) break;
      budget_.spend(10);
      const auto ranked = rank(t);
      if (ranked >= best || (after != kAny && ranked <= tried) || !fits(t)) continue;
      best = ranked;
    }
    return best.second;
  }

  void place(std::uint32_t t) {
    is_placed_[t] = 1;
    next_[last_[t]] = next_[t];
    last_[next_[t]] = last_[t];
    order_.push_back(t);
    for (const Access& access : accesses_.of(t)) {
      if (access.needs != kAny) --unread_[access.needs];
      before_.push_back(now_[access.key]);
      if (access.leaves == kAny) continue;
      now_[access.key] = access.leaves;
      is_written_[access.leaves] = 1;
    }
  }

  std::uint32_t take_back() {
    const std::uint32_t t = order_.back();
    order_.pop_back();
    is_placed_[t] = 0;
    next_[last_[t]] = last_[next_[t]] = t;  // where it had been, since the last goes back first
    const auto own = accesses_.of(t);
    for (std::size_t i = own.size(); i-- > 0;) {
      now_[own[i].key] = before_.back();
      before_.pop_back();
      if (own[i].needs != kAny) ++unread_[own[i].needs];
      if (own[i].leaves == kAny) continue;
      is_written_[own[i].leaves] = 0;
      std::uint32_t& first = first_birth_[own[i].key];
      first = std::min(first, births_[own[i].leaves]);
    }
    while (first_end_ > 0 && history_.all[t].completed <= completed_before(first_end_))
      --first_end_;
    return t;
  }

  std::uint32_t completed_before(std::size_t end) const {
    return history_.all[by_end_[end - 1]].completed;
  }

  const Transactions& history_;
  const RegisterAccesses& accesses_;
  Budget& budget_;
  std::vector<std::uint32_t> unread_;       // by state: as many will still read it
  std::vector<RegisterLife> lives_;         // by state
  std::vector<std::uint8_t> is_written_;    // by state
  std::vector<std::uint32_t> by_birth_;     // versions, by key and since when they were there
  std::vector<std::uint32_t> births_;       // by version: its place there
  std::vector<std::uint32_t> first_birth_;  // by key: the first that may not be written yet
  std::vector<std::uint32_t> now_;          // by key: its state
  std::vector<std::uint32_t> before_;       // what each access of the placed ones found
  std::vector<std::uint8_t> is_placed_;
  std::vector<std::uint32_t> by_end_;  // transactions in the order in which they ended
  std::size_t first_end_ = 0;          // of those, the first that is not placed
  std::vector<std::uint32_t> next_;    // by transaction: the next one that is not placed
  std::vector<std::uint32_t> last_;    // and the one before it
  std::size_t to_place_ = 0;
  std::uint32_t salt_ = 0;  // changes the order in which they are tried
  std::vector<std::uint32_t> order_;
};

}  // namespace

std::optional<std::vector<std::uint32_t>> order_registers(const Transactions& history,
                                                          const Writers& writers,
                                                          const RegisterAccesses& accesses,
                                                          Budget& budget) {
  return RegisterOrdering(history, writers, accesses, budget).run();
}

}  // namespace faultline::transactions

#include "checkers/guided/counter_plan.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <tuple>
#include <utility>

#include "checkers/guided/op_lists.hpp"

namespace faultline::guided {
namespace {

constexpr std::size_t kMinWidth = 32;
constexpr std::size_t kMaxWidth = 512;
constexpr std::size_t kMaxAlike = 2;  // So many ways may differ only in their crashed additions.
constexpr int kMaxCrashedInGap = 2;
constexpr std::size_t kMaxAmounts = 16;  // Many different amounts leave a walk few choices.
constexpr std::size_t kMaxSlots = 64;

class CounterPlanner {
 public:
  explicit CounterPlanner(const std::vector<TimedNumber>& additions)
      : additions_(additions),
        work_left_(std::min<std::int64_t>(20'000'000 + 4000 * std::ssize(additions), 300'000'000)) {
    std::map<std::int64_t, std::vector<std::uint32_t>, std::greater<>> crashed;
    for (const TimedNumber& addition : additions) {
      std::vector<std::uint32_t>& begins = crashed[addition.number];
      if (addition.end == kNone) begins.push_back(addition.begin);
    }
    for (auto& [amount, begins] : crashed) amounts_.push_back({amount, std::move(begins), {}});
  }

  // Where all ways end, it goes back and follows more of them until it has passed that gap.
  CounterPlan plan(std::int64_t initial, std::vector<TimedNumber> reads) {
    if (amounts_.size() > kMaxAmounts) return {};
    find_gaps(initial, std::move(reads));
    assign_slots();
    ways_ = {{Way()}};
    std::size_t width = kMinWidth;
    std::size_t obstacle = 0;
    CounterPlan farthest;
    while (ways_.size() <= gaps_.size() && work_left_ > 0) {
      if (ways_.size() > obstacle) width = kMinWidth;
      if (cross_gap(width)) continue;
      if (ways_.size() > obstacle) farthest = best_plan();
      obstacle = std::max(obstacle, ways_.size());
      if (width >= kMaxWidth) break;
      width *= 4;
      ways_.resize(ways_.size() - std::min(ways_.size() - 1, width / 2));
    }
    return ways_.size() > obstacle ? best_plan() : farthest;
  }

 private:
  struct Open {
    TimedNumber addition;
    std::uint64_t slot = 0;  // It has one bit.
  };
  struct Gap {
    std::int64_t from = 0;
    std::int64_t to = 0;
    std::uint32_t last_begin = 0;  // All reads up to `to` have begun by then.
    std::uint32_t first_end = 0;   // No read from `to` on ends earlier.
    std::vector<Open> open = {};  // These completed additions may be in it. They are sorted by end.
    std::uint64_t fresh = 0;      // These slots have an addition that can be in no earlier gap.
  };
  struct Way {
    std::uint64_t pending = 0;
    std::int64_t crashed_sum = 0;
    std::uint32_t scarcity = 0;  // It is high if small crashed amounts were spent, which fit most.
    std::uint32_t now = 0;       // All its operations have begun by then.
    std::uint64_t pressure = 0;  // It is high if much of what is pending ends soon.
    std::uint32_t parent = 0;
    std::array<std::uint32_t, kMaxAmounts> crashed = {};
  };
  struct Amount {
    std::int64_t amount = 0;
    std::vector<std::uint32_t> crashed_begins;
    std::vector<Open> open;
  };

  void find_gaps(std::int64_t total, std::vector<TimedNumber> reads) {
    std::ranges::sort(reads, {}, &TimedNumber::number);
    std::uint32_t last_begin = 0;
    for (const TimedNumber& read : reads) {
      last_begin = std::max(last_begin, read.begin);
      if (read.number > total) gaps_.push_back({total, read.number, 0, kNone});
      if (gaps_.empty()) continue;
      total = read.number;
      gaps_.back().last_begin = last_begin;
      gaps_.back().first_end = std::min(gaps_.back().first_end, read.end);
    }
    for (std::size_t i = gaps_.size(); i-- > 1;) {
      gaps_[i - 1].first_end = std::min(gaps_[i - 1].first_end, gaps_[i].first_end);
    }
  }

  void assign_slots() {
    std::vector<Open> open;
    auto next = additions_.begin();
    for (std::size_t i = 0; i < gaps_.size(); ++i) {
      Gap& gap = gaps_[i];
      std::uint64_t used = 0;
      for (const Open& each : open) used |= each.slot;
      for (; next != additions_.end() && next->begin < gap.first_end; ++next) {
        if (next->end == kNone) continue;
        if (open.size() == kMaxSlots) return gaps_.resize(i);
        open.push_back({*next, ~used & (used + 1)});
        used |= open.back().slot;
        gap.fresh |= open.back().slot;
      }
      std::ranges::sort(open, {}, [](const Open& each) { return each.addition.end; });
      gap.open = open;
      std::erase_if(open, [&](const Open& each) { return each.addition.end < gap.last_begin; });
    }
  }

  // Fills the gap in every way with additions that begin before `cut`.
  void fill_until(const Gap& gap, std::uint32_t cut, int most_crashed) {
    for (Amount& amount : amounts_) {
      amount.open = gap.open;
      std::erase_if(amount.open, [&](const Open& each) {
        return each.addition.number != amount.amount || each.addition.begin > cut;
      });
    }
    for (std::uint32_t i = 0; i < ways_.back().size(); ++i) {
      Way way = ways_.back()[i];
      way.parent = i;
      way.pending |= gap.fresh;
      way.now = std::max(way.now, gap.last_begin);
      fill(gap, way, 0, gap.to - gap.from, most_crashed);
    }
  }

  // Returns false if no way leads through the next gap.
  bool cross_gap(std::size_t width) {
    const Gap& gap = gaps_[ways_.size() - 1];
    const int most_crashed = kMaxCrashedInGap + (width > kMinWidth ? 1 : 0);
    found_.clear();
    fill_until(gap, gap.first_end, most_crashed);
    // An addition can be left for a later gap only together with those that begin after its end.
    std::uint32_t latest = 0;
    for (const Open& open : gap.open) latest = std::max(latest, open.addition.begin);
    for (const Open& open : gap.open) {
      const std::uint32_t end = open.addition.end;
      if (end > gap.last_begin && end < latest) fill_until(gap, end, most_crashed);
    }
    if (found_.empty()) return false;
    std::vector<const Way*> sorted;
    for (const Way& way : found_) sorted.push_back(&way);
    std::ranges::sort(sorted, {}, [](const Way* way) {
      return std::tie(way->crashed_sum, way->pressure, way->pending, way->scarcity, way->now);
    });
    std::vector<Way>& kept = ways_.emplace_back();
    std::size_t first_alike = 0;
    for (std::size_t i = 0; i < sorted.size() && kept.size() < width; ++i) {
      const Way& way = *sorted[i];
      if (!kept.empty() && kept.back().pending != way.pending) first_alike = kept.size();
      const std::size_t alike = kept.size() - first_alike;
      if (alike == 0 || (alike < kMaxAlike && kept.back().crashed != way.crashed)) {
        kept.push_back(way);
      }
    }
    return true;
  }

  // Finds the ways to add `rest` with the amounts from `kind` on. Of equal amounts it takes first
  // those that end first, and crashed ones last.
  void fill(const Gap& gap, Way way, std::size_t kind, std::int64_t rest, int crashed_left) {
    if (rest == 0) return finish(gap, way);
    if (kind == amounts_.size() || --work_left_ <= 0) return;
    const Amount& amount = amounts_[kind];
    for (const Open& open : amount.open) {
      if ((way.pending & open.slot) == 0) continue;
      if (open.addition.end > way.now) fill(gap, way, kind + 1, rest, crashed_left);
      rest -= amount.amount;
      if (rest < 0) return;
      way.pending ^= open.slot;
      way.now = std::max(way.now, open.addition.begin);
    }
    for (; rest >= 0; rest -= amount.amount) {
      fill(gap, way, kind + 1, rest, crashed_left);
      if (crashed_left-- == 0 || way.crashed[kind] == amount.crashed_begins.size()) return;
      const std::uint32_t begin = amount.crashed_begins[way.crashed[kind]++];
      if (begin > gap.first_end) return;
      way.now = std::max(way.now, begin);
      way.crashed_sum += amount.amount;
      way.scarcity += static_cast<std::uint32_t>(1024 / amount.amount);
    }
  }

  void finish(const Gap& gap, Way way) {
    constexpr std::size_t kMaxFound = 1 << 17;
    if (found_.size() == kMaxFound) return;
    way.pressure = 0;
    for (const Open& open : gap.open) {
      if ((way.pending & open.slot) == 0) continue;
      if (open.addition.end < way.now) return;
      way.pressure += static_cast<std::uint64_t>(open.addition.number) *
                      (65536 / (open.addition.end - gap.last_begin + 8));
    }
    found_.push_back(way);
  }

  CounterPlan best_plan() const {
    CounterPlan plan;
    const Way* way = &ways_.back().front();
    for (std::size_t i = ways_.size() - 1; i-- > 0;) {
      const Way& before = ways_[i][way->parent];
      const std::uint64_t taken = (before.pending | gaps_[i].fresh) & ~way->pending;
      std::int64_t total = gaps_[i].from;
      const auto add = [&](std::int64_t amount) {
        plan[total] = amount;
        total += amount;
      };
      for (const Open& open : gaps_[i].open) {
        if ((taken & open.slot) != 0) add(open.addition.number);
      }
      for (std::size_t kind = 0; kind < amounts_.size(); ++kind) {
        for (auto n = before.crashed[kind]; n < way->crashed[kind]; ++n) add(amounts_[kind].amount);
      }
      way = &before;
    }
    return plan;
  }

  const std::vector<TimedNumber>& additions_;
  std::int64_t work_left_;
  std::vector<Amount> amounts_;
  std::vector<Gap> gaps_;
  std::vector<std::vector<Way>> ways_;  // These lead to the beginning of each gap.
  std::vector<Way> found_;
};

}  // namespace

CounterPlan plan_additions(std::int64_t initial, const std::vector<TimedNumber>& additions,
                           std::vector<TimedNumber> reads) {
  return CounterPlanner(additions).plan(initial, std::move(reads));
}

}  // namespace faultline::guided

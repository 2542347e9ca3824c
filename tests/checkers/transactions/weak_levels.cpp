#include "tests/checkers/transactions/weak_levels.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>
#include <vector>

namespace faultline {
namespace {

using Set = std::uint32_t;  // of transactions
using Elements = std::vector<int>;

Set bit(std::size_t i) {
  return Set{1} << i;
}

bool holds(const Elements& elements, int element) {
  return std::ranges::find(elements, element) != elements.end();
}

bool agree(const Elements& a, const Elements& b) {
  const auto common = static_cast<std::ptrdiff_t>(std::min(a.size(), b.size()));
  return std::equal(a.begin(), a.begin() + common, b.begin());
}

class Phenomena {
 public:
  Phenomena(const History& history, Respects respects, bool reads_commit)
      : small_(history), respects_(respects), longest_(static_cast<std::size_t>(small_.keys)) {
    for (std::size_t i = 0; i < small_.all.size(); ++i) {
      const bool counts = reads_commit && small_.all[i].outcome == OpType::info && is_seen(i);
      if (small_.all[i].outcome == OpType::ok || counts) committed_ |= bit(i);
    }
    for_reads([&](std::size_t /*reader*/, const SmallStep& read) {
      Elements& longest = longest_[static_cast<std::size_t>(read.key)];
      if (small_.lists && read.value.size() > longest.size()) longest = read.value;
    });
    // As far as all reads agree with the longest one, the order is certain.
    certain_ = longest_;
    for_reads([&](std::size_t /*reader*/, const SmallStep& read) {
      Elements& certain = certain_[static_cast<std::size_t>(read.key)];
      const Elements& longest = longest_[static_cast<std::size_t>(read.key)];
      if (!small_.lists || agree(read.value, longest)) return;
      const auto end = std::ranges::mismatch(read.value, longest).in1;
      const auto common = static_cast<std::size_t>(end - read.value.begin());
      if (certain.size() > common) certain.resize(common);
    });
    for (std::size_t key = 0; key < certain_.size(); ++key) cut_at_repetition(key);
  }

  bool has_repeated_elements() const {
    return any_read([&](std::size_t /*reader*/, const SmallStep& read) {
      return std::set(read.value.begin(), read.value.end()).size() < read.value.size();
    });
  }

  bool has_unwritten_read() const {
    return any_read([&](std::size_t /*reader*/, const SmallStep& read) {
      return std::ranges::any_of(read.value, [&](int value) {
        return std::ranges::none_of(
            small_.all, [&](const SmallTransaction& some) { return wrote(some, read.key, value); });
      });
    });
  }

  // Some read cannot be of what was committed, whatever the order is.
  bool has_dirty_read() const {
    return disagree() || any_read([&](std::size_t reader, const SmallStep& read) {
             return std::ranges::any_of(read.value, [&](int value) {
               const bool is_last = value == read.value.back();
               return is_dirty(reader, read, value, is_last);
             });
           }) ||
           is_misordered();
  }

  // Two read the same first, and both wrote the key then.
  bool has_lost_update() const {
    std::set<std::pair<int, Elements>> replaced;
    for (const SmallTransaction& some : small_.all) {
      if (some.outcome != OpType::ok) continue;
      for (int key = 0; key < small_.keys; ++key) {
        const auto first = std::ranges::find(some.steps, key, &SmallStep::key);
        const bool writes = std::ranges::any_of(
            some.steps, [&](const SmallStep& step) { return step.writes && step.key == key; });
        if (first == some.steps.end() || first->writes || !writes) continue;
        if (!replaced.emplace(key, first->value).second) return true;
      }
    }
    return false;
  }

  // There is an order of the transactions that gives each key an order of writes, and in which each
  // read is behind the write that it saw; unless `sees` is false.
  bool has_order(bool sees, const std::function<bool(const std::vector<std::size_t>&)>& accept) {
    std::vector<std::size_t> order;
    std::set<Set> dead;
    return place(0, order, sees, accept, dead);
  }

  // In this order of writes some transaction saw one write of another, and missed one that is
  // older.
  bool has_single(const std::vector<std::size_t>& order) const {
    std::vector<Set> after(small_.all.size());
    std::vector<Set> missed(small_.all.size());
    for (std::size_t a = 0; a < order.size(); ++a) {
      for (std::size_t b = a + 1; b < order.size(); ++b) {
        if (depends(order[a], order[b])) after[order[a]] |= bit(order[b]);
      }
    }
    for (std::size_t reader = 0; reader < small_.all.size(); ++reader) {
      if (small_.all[reader].outcome != OpType::ok) continue;
      for (const SmallStep& read : small_.all[reader].steps) {
        if (!read.writes) missed[reader] |= missed_by(reader, read, order);
      }
    }
    for (std::size_t a = order.size(); a-- > 0;) {  // what it leads to, from the end
      for (std::size_t b = 0; b < small_.all.size(); ++b) {
        if ((after[order[a]] & bit(b)) != 0) after[order[a]] |= after[b];
      }
    }
    for (std::size_t reader = 0; reader < small_.all.size(); ++reader) {
      for (std::size_t writer = 0; writer < small_.all.size(); ++writer) {
        const bool is_missed = (missed[reader] & bit(writer)) != 0 && writer != reader;
        if (is_missed && (after[writer] & bit(reader)) != 0) return true;
      }
    }
    return false;
  }

 private:
  bool is_committed(std::size_t i) const { return (committed_ & bit(i)) != 0; }

  template <class See>
  void for_reads(See see) const {
    for (std::size_t i = 0; i < small_.all.size(); ++i) {
      if (small_.all[i].outcome != OpType::ok) continue;
      for (const SmallStep& step : small_.all[i].steps) {
        if (!step.writes) see(i, step);
      }
    }
  }
  template <class Is>
  bool any_read(Is is) const {
    bool found = false;
    for_reads([&](std::size_t i, const SmallStep& read) { found = found || is(i, read); });
    return found;
  }

  void cut_at_repetition(std::size_t key) {
    for_reads([&](std::size_t /*reader*/, const SmallStep& read) {
      if (!small_.lists || static_cast<std::size_t>(read.key) != key) return;
      for (std::size_t i = 0; i < read.value.size(); ++i) {
        const auto end = read.value.begin() + static_cast<std::ptrdiff_t>(i);
        const bool is_again = std::find(read.value.begin(), end, read.value[i]) != end;
        if (is_again && certain_[key].size() > i) certain_[key].resize(i);
      }
    });
  }

  static bool wrote(const SmallTransaction& some, int key, int value) {
    return std::ranges::any_of(some.steps, [&](const SmallStep& step) {
      return step.writes && step.key == key && step.value.at(0) == value;
    });
  }
  static bool writes_key(const SmallTransaction& some, int key) {
    return std::ranges::any_of(
        some.steps, [&](const SmallStep& step) { return step.writes && step.key == key; });
  }
  bool is_seen(std::size_t i) const {
    return any_read([&](std::size_t /*reader*/, const SmallStep& read) {
      return std::ranges::any_of(read.value,
                                 [&](int value) { return wrote(small_.all[i], read.key, value); });
    });
  }

  bool is_dirty(std::size_t reader, const SmallStep& read, int value, bool is_last) const {
    const auto writer = std::ranges::find_if(
        small_.all, [&](const SmallTransaction& some) { return wrote(some, read.key, value); });
    if (writer == small_.all.end() || writer->outcome == OpType::fail) return true;
    const SmallTransaction& self = small_.all[reader];
    const auto write = std::ranges::find_if(writer->steps, [&](const SmallStep& step) {
      return step.writes && step.key == read.key && step.value.at(0) == value;
    });
    if (&*writer == &self) return &read < &*write;  // it wrote it only later
    return is_last && std::any_of(write + 1, writer->steps.end(), [&](const SmallStep& step) {
             return step.writes && step.key == read.key;
           });
  }

  bool disagree() const {
    return small_.lists && any_read([&](std::size_t /*reader*/, const SmallStep& read) {
             return !agree(read.value, longest_[static_cast<std::size_t>(read.key)]);
           });
  }

  // Tells whether a list has the appends of one transaction in another order than it made them.
  bool is_misordered() const {
    for (std::size_t i = 0; small_.lists && i < small_.all.size(); ++i) {
      if (!is_committed(i)) continue;
      std::vector<Elements> before(longest_.size());
      for (const SmallStep& step : small_.all[i].steps) {
        const auto key = static_cast<std::size_t>(step.key);
        if (!step.writes) continue;
        const auto at = std::ranges::find(longest_[key], step.value.at(0));
        for (const int earlier : before[key]) {
          if (at != longest_[key].end() && std::find(longest_[key].begin(), at, earlier) == at) {
            return true;
          }
        }
        before[key].push_back(step.value.at(0));
      }
    }
    return false;
  }

  // Whether some write of `a` must have come before one of `b`.
  bool is_older(std::size_t a, std::size_t b) const {
    for (const SmallStep& x : small_.all[a].steps) {
      for (const SmallStep& y : small_.all[b].steps) {
        if (!x.writes || !y.writes || x.key != y.key || !small_.lists) continue;
        const auto key = static_cast<std::size_t>(x.key);
        const auto at = std::ranges::find(certain_[key], x.value.at(0));
        if (at == certain_[key].end()) continue;
        const bool is_behind =
            std::find(at, certain_[key].end(), y.value.at(0)) != certain_[key].end();
        // An append that no read shows came after all that some read shows.
        const bool is_unread = !any_read([&](std::size_t /*reader*/, const SmallStep& read) {
          return read.key == y.key && holds(read.value, y.value.at(0));
        });
        if (is_behind || is_unread) return true;
      }
    }
    return false;
  }

  bool saw(std::size_t reader, std::size_t writer) const {
    if (small_.all[reader].outcome != OpType::ok) return false;
    return std::ranges::any_of(small_.all[reader].steps, [&](const SmallStep& read) {
      return !read.writes && !read.value.empty() &&
             wrote(small_.all[writer], read.key, read.value.back());
    });
  }

  bool must_come_first(std::size_t a, std::size_t b, bool sees) const {
    return small_.comes_first(a, b, respects_) || small_.is_revised_first(a, b) || is_older(a, b) ||
           (sees && saw(b, a));
  }

  bool place(Set done, std::vector<std::size_t>& order, bool sees,
             const std::function<bool(const std::vector<std::size_t>&)>& accept,
             std::set<Set>& dead) {
    if (done == committed_) return !accept || accept(order);
    if (!accept && !dead.insert(done).second) return false;
    for (std::size_t next = 0; next < small_.all.size(); ++next) {
      if (!is_committed(next) || (done & bit(next)) != 0) continue;
      bool may_come = true;
      for (std::size_t other = 0; other < small_.all.size(); ++other) {
        const bool is_open = is_committed(other) && (done & bit(other)) == 0 && other != next;
        may_come = may_come && !(is_open && must_come_first(other, next, sees));
      }
      if (!may_come) continue;
      order.push_back(next);
      const bool found = place(done | bit(next), order, sees, accept, dead);
      order.pop_back();
      if (found) return true;
    }
    return false;
  }

  // `b`, which comes later, read or replaced what `a` wrote.
  bool depends(std::size_t a, std::size_t b) const {
    if (saw(b, a)) return true;
    return std::ranges::any_of(small_.all[a].steps, [&](const SmallStep& step) {
      return step.writes && writes_key(small_.all[b], step.key);
    });
  }

  // Returns the transactions whose writes of the key came after the version that was read.
  Set missed_by(std::size_t reader, const SmallStep& read,
                const std::vector<std::size_t>& order) const {
    std::size_t first = 0;
    for (std::size_t i = 0; i < order.size() && !read.value.empty(); ++i) {
      if (wrote(small_.all[order[i]], read.key, read.value.back())) first = i + 1;
    }
    Set missed = 0;
    for (std::size_t i = first; i < order.size(); ++i) {
      if (order[i] != reader && writes_key(small_.all[order[i]], read.key)) missed |= bit(order[i]);
    }
    return missed;
  }

  SmallHistory small_;
  Respects respects_;
  Set committed_ = 0;
  std::vector<Elements> longest_;  // by key: the longest read
  std::vector<Elements> certain_;  // its beginning that no read contradicts
};

}  // namespace

bool is_read_uncommitted(const History& history, Respects respects) {
  Phenomena found(history, respects, false);
  return !found.has_repeated_elements() && !found.has_unwritten_read() &&
         found.has_order(false, nullptr);
}

bool is_read_committed(const History& history, Respects respects) {
  Phenomena found(history, respects, true);
  return !found.has_repeated_elements() && !found.has_dirty_read() &&
         found.has_order(true, nullptr);
}

bool is_cursor_stable(const History& history, Respects respects) {
  return is_read_committed(history, respects) &&
         !Phenomena(history, respects, true).has_lost_update();
}

bool is_consistent_view(const History& history, Respects respects) {
  if (!is_cursor_stable(history, respects)) return false;
  Phenomena found(history, respects, true);
  return found.has_order(true, [&](const auto& order) { return !found.has_single(order); });
}

}  // namespace faultline

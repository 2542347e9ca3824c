// The checker of watches against brute force: is there any order of the changes that explains what
// was told?
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "checkers/watch.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/effort.hpp"

namespace faultline::watch_property_test {
namespace {

const Symbol kCompactedError = Symbol::of("compacted");

Value change(std::int64_t revision, std::int64_t key, std::int64_t value) {
  return Value::List{Value(revision), Value(key), Value(value)};
}

struct Put {
  Value what;
  std::size_t from = 0;
  std::size_t to = SIZE_MAX;  // of unknown outcome: never
  bool must = false;          // have happened
};

struct Told {
  std::int64_t revision;
  Value what;
  std::size_t by;  // where that watch returned
};

struct Follower {
  std::size_t begun = 0;  // where its first watch returned
  std::size_t asked = 0;  // where its last one was invoked
  std::vector<Told> told;
};

class Explanation {
 public:
  explicit Explanation(const History& history) {
    std::map<Process, std::size_t> open;
    std::map<Process, std::size_t> current;
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Op& op = history[i];
      if (op.type == OpType::invoke) {
        open[op.process] = i;
        if (op.f == Symbol::of("put")) puts_.push_back({op.value, i});
        continue;
      }
      if (op.f == Symbol::of("put")) {
        const auto put = std::ranges::find(puts_, open[op.process], &Put::from);
        if (op.type == OpType::fail) puts_.erase(put);
        if (op.type == OpType::ok) put->to = i, put->must = true;
      } else if (op.type == OpType::ok) {
        const auto [place, begins] = current.try_emplace(op.process, followers_.size());
        if (begins) followers_.push_back({i});
        Follower& follower = followers_[place->second];
        follower.asked = open[op.process];
        for (const Value& each : op.value.items()) {
          const Value::List& parts = each.list();
          follower.told.push_back({parts[0].integer(), Value::List{parts[1], parts[2]}, i});
        }
      } else if (op.error == kCompactedError) {
        current.erase(op.process);
      }
    }
  }

  bool exists() {
    std::vector<const Put*> order;
    std::vector<bool> used(puts_.size());
    return extend(order, used);
  }

 private:
  bool extend(std::vector<const Put*>& order, std::vector<bool>& used) {
    bool whole = true;
    for (std::size_t i = 0; i < puts_.size(); ++i) whole &= used[i] || !puts_[i].must;
    if (whole && explains(order, 0, std::vector<std::size_t>())) return true;
    for (std::size_t i = 0; i < puts_.size(); ++i) {
      if (used[i]) continue;
      used[i] = true;
      order.push_back(&puts_[i]);
      if (extend(order, used)) return true;
      order.pop_back();
      used[i] = false;
    }
    return false;
  }

  // Tries every place in the order where each follower may begin.
  bool explains(const std::vector<const Put*>& order, std::size_t follower,
                std::vector<std::size_t> begins) const {
    if (follower == followers_.size()) return fits(order, begins);
    for (std::size_t begin = 0; begin <= order.size(); ++begin) {
      begins.push_back(begin);
      if (explains(order, follower + 1, begins)) return true;
      begins.pop_back();
    }
    return false;
  }

  bool fits(const std::vector<const Put*>& order, const std::vector<std::size_t>& begins) const {
    std::vector<std::size_t> after;  // each happened between these two
    std::vector<std::size_t> before;
    for (const Put* put : order) {
      after.push_back(put->from);
      before.push_back(put->to);
    }
    std::map<std::size_t, std::int64_t> revisions;
    for (std::size_t f = 0; f < followers_.size(); ++f) {
      const Follower& follower = followers_[f];
      const std::size_t end = begins[f] + follower.told.size();
      if (end > order.size()) return false;
      for (std::size_t i = 0; i < order.size(); ++i) {
        if (i < begins[f]) before[i] = std::min(before[i], follower.begun);
        if (i >= end) after[i] = std::max(after[i], follower.asked);
        if (i < begins[f] || i >= end) continue;
        const Told& told = follower.told[i - begins[f]];
        if (told.what != order[i]->what) return false;
        before[i] = std::min(before[i], told.by);
        if (revisions.try_emplace(i, told.revision).first->second != told.revision) return false;
      }
    }
    std::int64_t last = INT64_MIN;
    for (const auto& [index, revision] : revisions) {
      if (revision <= last) return false;
      last = revision;
    }
    std::size_t now = 0;
    for (std::size_t i = 0; i < order.size(); ++i) {
      now = std::max(now, after[i]);
      if (now >= before[i]) return false;
    }
    return true;
  }

  std::vector<Put> puts_;
  std::vector<Follower> followers_;
};

// What happens on a store that works: two processes put, two watch.
class SmallRun {
 public:
  explicit SmallRun(std::uint64_t seed) : rng_(seed) {}

  History record() {
    for (int left = 14; left > 0; --left) step(static_cast<Process>(rng_.below(4)));
    return history_;
  }

  // Falsifies something that was told.
  void spoil(History& history) {
    std::vector<Op*> watches;
    for (Op& op : history) {
      const bool tells = op.type == OpType::ok && op.f == Symbol::of("watch");
      if (tells && !op.value.items().empty()) watches.push_back(&op);
    }
    if (watches.empty()) return;
    Op& op = *watches[rng_.below(watches.size())];
    Value::List events = op.value.items();
    const std::size_t at = rng_.below(events.size());
    const std::size_t other = rng_.below(events.size());
    switch (rng_.below(4)) {
      case 0: events.erase(events.begin() + static_cast<std::ptrdiff_t>(at)); break;
      case 1: events.push_back(events[at]); break;
      case 2: std::swap(events[at], events[other]); break;
      default: {
        const Value::List parts = events[at].list();
        events[at] =
            Value::List{parts[0], parts[1], Value(static_cast<std::int64_t>(rng_.below(6)))};
      }
    }
    op.value = Value(std::move(events));
  }

 private:
  struct Client {
    std::optional<Op> open;
    bool took_effect = false;
    std::optional<std::size_t> position;
  };

  void step(Process process) {
    Client& client = clients_[process];
    if (!client.open) {
      Op op = process < 2 ? invocation(Symbol::of("put"), Value(0, ++values_))
                          : invocation(Symbol::of("watch"));
      if (process < 2 && values_ > 5) return;
      op.process = process;
      client = {op, false, client.position};
      history_.push_back(op);
      if (rng_.chance(1, 2)) return;
    }
    Op done = completion(*client.open, OpType::ok);
    const std::uint64_t fate = rng_.below(10);
    if (process < 2) {
      if (fate == 0) done.type = OpType::fail;
      if (fate == 1) done.type = OpType::info;
      if (fate > 1 || (fate == 1 && rng_.chance(1, 2))) log_.push_back(done.value);
    } else if (fate == 0) {
      done = completion(*client.open, OpType::fail, kCompactedError);
      client.position = std::nullopt;
    } else {
      const std::size_t from = client.position.value_or(rng_.below(log_.size() + 1));
      Value::List events;
      for (std::size_t i = from; i < log_.size(); ++i) {
        const auto revision = static_cast<std::int64_t>(10 + i);
        events.push_back(change(revision, 0, log_[i].pair().second));
      }
      client.position = log_.size();
      done.value = Value(std::move(events));
    }
    history_.push_back(done);
    client.open = std::nullopt;
  }

  Rng rng_;
  History history_;
  std::vector<Value> log_;
  std::map<Process, Client> clients_;
  std::int64_t values_ = 0;
};

TEST(WatchChecker, AgreesWithBruteForce) {
  int valid = 0;
  int invalid = 0;
  for (std::uint64_t seed = 1; seed <= scaled(6000U); ++seed) {
    SmallRun run(seed);
    History history = run.record();
    if (seed % 2 == 0) run.spoil(history);
    if (seed % 4 == 0) run.spoil(history);
    const Report report = checked(*make_watch(), history);
    const bool explained = Explanation(history).exists();
    if (seed % 2 == 1) {
      ASSERT_TRUE(explained) << "seed " << seed;
    }
    const bool saw_change = std::ranges::any_of(history, [](const Op& op) {
      return op.type == OpType::ok && op.f == Symbol::of("watch") && !op.value.items().empty();
    });
    ASSERT_EQ(report.verdict, expected_verdict(explained, saw_change))
        << "seed " << seed << ": " << report.reason << "\n"
        << report.text;
    (explained ? valid : invalid) += 1;
  }
  EXPECT_GT(valid, scaled(3000));
  EXPECT_GT(invalid, scaled(500));
}

}  // namespace
}  // namespace faultline::watch_property_test

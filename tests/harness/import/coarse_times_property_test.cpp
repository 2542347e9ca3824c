// Clocks that tick seldom: whatever touches at a tick may have been concurrent, so that no verdict
// may rest on who was first. Random runs of a register, contradicted by brute force.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/linearizable.hpp"
#include "checkers/models/models.hpp"
#include "harness/core/rng.hpp"
#include "tests/effort.hpp"
#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

struct Ticked {
  int client = 0;
  int call = 0;  // ticks
  int end = 0;
  int called = 0;  // of a finer clock
  int moment = 0;  // at which it happened
  int ended = 0;
  bool writes = false;
  int value = 0;  // 0: nothing was written
};

// What clients that do one thing after the other recorded, in the order of their ends.
std::vector<Ticked> run_with_ticks(Rng& rng, int clients, bool may_be_stale) {
  constexpr int kTick = 10;
  std::vector<Ticked> all;
  for (int client = 0; client < clients; ++client) {
    int now = static_cast<int>(rng.below(20));
    for (std::uint64_t left = 1 + rng.below(4); left > 0; --left) {
      const int call = now + 1 + static_cast<int>(rng.below(12));
      const int moment = call + static_cast<int>(rng.below(15));
      now = moment + static_cast<int>(rng.below(15));
      all.push_back({client, call / kTick, now / kTick, call, moment, now, rng.chance(1, 2)});
    }
  }
  std::ranges::stable_sort(all, {}, &Ticked::moment);
  std::vector<int> states{0};
  for (Ticked& access : all) {
    if (access.writes) states.push_back(static_cast<int>(states.size()));
    access.value = states.back();
    const bool is_stale = may_be_stale && !access.writes && rng.chance(1, 3);
    if (is_stale) access.value = states[rng.below(states.size())];
  }
  std::ranges::stable_sort(all, {}, &Ticked::ended);
  return all;
}

bool is_explained(std::vector<Ticked>& left, int state) {
  if (left.empty()) return true;
  for (std::size_t i = 0; i < left.size(); ++i) {
    const Ticked next = left[i];
    const bool is_first = std::ranges::all_of(left, [&](const Ticked& other) {
      const bool same_client = other.client == next.client;
      return same_client ? other.ended >= next.ended : other.end >= next.call;
    });
    if (!is_first || (!next.writes && next.value != state)) continue;
    left.erase(left.begin() + static_cast<std::ptrdiff_t>(i));
    const bool rest = is_explained(left, next.writes ? next.value : state);
    left.insert(left.begin() + static_cast<std::ptrdiff_t>(i), next);
    if (rest) return true;
  }
  return false;
}

std::string as_operations(const std::vector<Ticked>& run) {
  std::string text;
  for (const Ticked& each : run) {
    text += fmt::format(R"({{"process":{},"f":"{}","value":{},"call":{},"return":{}}})"
                        "\n",
                        each.client, each.writes ? "write" : "read",
                        each.value == 0 ? "null" : std::to_string(each.value), each.call, each.end);
  }
  return text;
}

std::string line_of(const Ticked& each, bool ends) {
  const std::string value = each.value == 0 ? "nil" : std::to_string(each.value);
  return fmt::format("{{:process {} :type :{} :f :{} :value {} :time {}}}\n", each.client,
                     ends ? "ok" : "invoke", each.writes ? "write" : "read",
                     each.writes || ends ? value : "nil", ends ? each.end : each.call);
}

// Both lines of an operation when it has ended.
std::string as_pairs(const std::vector<Ticked>& run) {
  std::string text;
  for (const Ticked& each : run) text += line_of(each, false) + line_of(each, true);
  return text;
}

// Each line when it happens, but by way of somebody who hears of some late.
std::string as_heard(const std::vector<Ticked>& run, Rng& rng) {
  std::vector<std::pair<int, std::string>> lines;
  std::map<int, int> heard;  // of each client
  for (const Ticked& each : run) {
    for (const bool ends : {false, true}) {
      int& at = heard[each.client];
      at = std::max(at + 1,
                    (ends ? each.ended : each.called) * 10 + static_cast<int>(rng.below(90)));
      lines.emplace_back(at, line_of(each, ends));
    }
  }
  std::ranges::stable_sort(lines, {}, &std::pair<int, std::string>::first);
  std::string text;
  for (const auto& [at, line] : lines) text += line;
  return text;
}

// Only then the lines show how they were written.
bool goes_back(const std::vector<Ticked>& run) {
  int latest = 0;
  return std::ranges::any_of(run, [&](const Ticked& each) {
    return each.call < std::exchange(latest, std::max(latest, each.end));
  });
}

Verdict verdict_by_search(const RecordedHistory& history) {
  return make_linearizable(*find_model("register"), Value())->check(history.ops).verdict;
}

TEST(CoarseTimes, OfOperationsMakeUpNoOrder) {
  std::size_t wrong = 0;
  std::size_t found = 0;
  for (std::uint64_t seed = 1; seed <= scaled(4000U); ++seed) {
    Rng rng(seed);
    const int clients = 1 + static_cast<int>(rng.below(3));
    std::vector<Ticked> accesses = run_with_ticks(rng, clients, seed % 4 != 0);
    const std::string text = as_operations(accesses);
    const bool is_right = is_explained(accesses, 0);
    ASSERT_TRUE(is_right || seed % 4 != 0);
    const Verdict verdict = verdict_by_search(good(text));
    ASSERT_NE(verdict, Verdict::unknown) << "seed " << seed << "\n" << text;
    const bool is_valid = verdict == Verdict::valid;
    ASSERT_TRUE(is_valid || !is_right) << "seed " << seed << "\n" << text;
    wrong += is_right ? 0 : 1;
    found += is_valid ? 0 : 1;
  }
  EXPECT_GT(found * 100, wrong * 99) << found << " of " << wrong;
}

TEST(CoarseTimes, OfLinesWrittenInPairsMakeUpNoOrder) {
  std::size_t told = 0;
  for (std::uint64_t seed = 1; seed <= scaled(4000U); ++seed) {
    Rng rng(seed);
    const std::vector<Ticked> accesses = run_with_ticks(rng, 3, false);
    const std::string text = as_pairs(accesses);
    if (!goes_back(accesses)) continue;
    ++told;
    ASSERT_EQ(verdict_by_search(good(text)), Verdict::valid) << "seed " << seed << "\n" << text;
  }
  EXPECT_GT(told, scaled(1000U));
}

// Of the clients that end an operation and begin the next at once, one of each object is known to
// do so in this order: the one whose next operation tells of something else.
TEST(CoarseTimes, WhoMissesItsOwnWriteIsCaught) {
  const auto done = [](int process, char key, const char* f, const char* value, int call, int end) {
    return fmt::format(R"({{"process":{},"key":"{}","f":"{}","value":{},"call":{},"return":{}}})"
                       "\n",
                       process, key, f, value, call, end);
  };
  const std::string missed = done(2, 'x', "write", "5", 1, 2) + done(2, 'x', "read", "null", 2, 3);
  const std::string same = done(1, 'x', "read", "null", 1, 2) + done(1, 'x', "read", "null", 2, 3);
  const std::string other = done(1, 'y', "read", "null", 1, 2) + done(0, 'y', "write", "8", 1, 3) +
                            done(1, 'y', "read", "8", 2, 3);
  EXPECT_EQ(verdict_by_search(good(missed + same)), Verdict::invalid);
  EXPECT_EQ(verdict_by_search(good(missed + other)), Verdict::invalid);
  EXPECT_EQ(verdict_by_search(good(same + other)), Verdict::valid);
}

// A log collector's.
TEST(CoarseTimes, OfLinesThatCameLateMakeUpNoOrder) {
  std::size_t told = 0;
  for (std::uint64_t seed = 1; seed <= scaled(4000U); ++seed) {
    Rng rng(seed);
    const std::string text = as_heard(run_with_ticks(rng, 3, false), rng);
    const RecordedHistory history = good(text);
    const bool is_sorted = std::ranges::is_sorted(history.lines);
    if (is_sorted) continue;
    ++told;
    ASSERT_EQ(verdict_by_search(history), Verdict::valid) << "seed " << seed << "\n" << text;
  }
  EXPECT_GT(told, scaled(1000U));
}

}  // namespace
}  // namespace faultline

// Refusals that say something about the state, such as `gone`, `empty` and `taken`, are judged.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "checkers/bank.hpp"
#include "checkers/election.hpp"
#include "checkers/fenced_lock.hpp"
#include "checkers/lease.hpp"
#include "checkers/lock.hpp"
#include "checkers/queue.hpp"
#include "checkers/store/store.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/scenario.hpp"
#include "tests/checkers/settings.hpp"

namespace faultline::refusals_test {
namespace {

constexpr Verdict kValid = Verdict::valid;
constexpr Verdict kInvalid = Verdict::invalid;

TEST(Refusals, AQueueIsNotEmptyWhileItHoldsAnElement) {
  expect_reports(
      *make_queue(),
      {{"1 dequeue fail empty; 1 dequeue -> 7", kInvalid, "found the queue empty, but it held 7"},
       {"1 dequeue ...; 2 dequeue -> 7; 1 fail empty", kValid},
       {"1 dequeue ...; 0 enqueue 8; 2 dequeue -> 7; 1 fail empty; 1 dequeue -> 8", kInvalid,
        "7 and then other elements"},
       {"2 dequeue info; 1 dequeue fail empty; 1 dequeue -> 7", kValid},
       {"1 dequeue fail empty; 2 dequeue info; 1 dequeue -> 7", kInvalid},
       {"1 dequeue; 1 dequeue -> 7", kValid},
       {"2 dequeue fail closed; 1 dequeue fail empty; 1 dequeue -> 7", kInvalid}},
      "0 enqueue 7;");
  expect_reports(*make_queue(QueuePromise::at_least_once),
                 {{"1 dequeue fail empty; 1 dequeue -> 7", kValid}}, "0 enqueue 7;");
}

TEST(Refusals, ALockIsTakenOnlyIfSomebodyMayHoldIt) {
  for (const bool is_fenced : {false, true}) {
    expect_reports(
        *(is_fenced ? make_fenced_lock() : make_lock()),
        {{"0 release; 1 acquire fail taken", kInvalid, "found it taken, but nobody held it"},
         {"0 release; 1 acquire fail no-leader", kValid},
         {"1 acquire ...; 0 release; 1 fail taken", kValid},
         {"0 release info; 1 acquire fail taken", kValid},
         {"0 release; 2 acquire info; 1 acquire fail taken", kValid},
         {"0 release; 1 acquire ...; 2 acquire fail timeout; 1 fail taken", kValid},
         {"0 release; 2 acquire ...; 1 acquire fail taken; 2 -> 2", kValid},
         {"0 acquire -> 1; 0 release; 1 acquire fail taken", kValid},
         {"0 release fail not-held; 1 acquire fail taken", kValid},
         {"0 release; 2 acquire fail timeout; 1 acquire fail taken", kValid},
         {"2 acquire fail taken; 0 release; 1 acquire fail taken", kInvalid},
         {"0 release fail not-held; 0 release", kInvalid},
         {"0 release fail not-held; 0 acquire -> 2; 0 release", kValid}},
        "0 acquire -> 1;");
  }
}

TEST(Refusals, AProcessThatDoesNotLeadCannotProclaim) {
  expect_reports(*make_election(),
                 {{"0 proclaim 3", kInvalid, "proclaimed 3 after it had heard not-leading"},
                  {"0 campaign 3 -> 6; 0 proclaim 4", kValid},
                  {"1 observe -> [5 1]", kValid}},
                 "0 campaign 1 -> 5; 0 proclaim 2 fail not-leading;");
}

TEST(Refusals, AnAccountThatAlwaysHadEnoughIsNotInsufficient) {
  expect_reports(*make_bank({2, 10}),
                 {{"0 transfer [0 1 5] fail insufficient", kInvalid, "never had less than 5"},
                  {"0 transfer [0 1 5] fail conflict", kValid},
                  {"0 transfer [0 1 6] fail insufficient", kValid},
                  {"0 transfer [0 1 5] ...; 1 transfer [0 1 1] info; 0 fail insufficient", kValid},
                  {"1 transfer [1 0 5]; 0 transfer [0 1 6] fail insufficient", kValid},
                  {"1 transfer [1 0 5]; 0 transfer [1 0 10] fail insufficient", kInvalid}},
                 "0 read -> [10 10]; 0 transfer [0 1 5];");
}

TEST(Refusals, ALeaseOfAStoreIsNotGoneBeforeItsTime) {
  const std::string lease = "at 1; 0 register [1 10 4] -> 2;";
  expect_reports(*make_store(kSecond, StoreRules::leases),
                 {{"at 4; 0 renew fail gone", kInvalid, "was to live for 0.999 s more"},
                  {"at 4; 0 renew fail no-leader", kValid},
                  {"at 5; 0 renew fail gone", kValid},
                  {"at 3; 0 renew; at 6; 0 renew fail gone", kInvalid},
                  {"at 6; 0 renew fail gone; 0 renew", kInvalid},
                  {"nemesis skew-clock n1; at 4; 0 renew fail gone", kValid},
                  {"0 register [1 11 4] fail; 0 renew fail gone", kValid}},
                 lease);
  expect_reports(*make_store(kSecond, StoreRules::all_but_leases), {{"0 renew fail gone", kValid}},
                 lease);
}

TEST(Refusals, AKnownRevisionIsNotInTheFuture) {
  expect_reports(*make_store(kSecond),
                 {{"0 past [0 9 0] fail future", kInvalid, "called it a future one"},
                  {"0 txn [[] [[past 1 1]] []] fail future", kInvalid},
                  {"0 txn [[[1 5]] [[past 1 1]] [[past 1 -1]]] fail future", kValid},
                  {"0 past [0 9 -1] fail future", kValid},
                  {"1 past [0 9 0] fail future", kValid},
                  {"0 past [0 9 1] fail compacted", kValid}},
                 "0 put [1 10] -> 2;");
}

// ---- The checker of leases against brute force. Times are in ticks. ----

constexpr int kLife = 25;
constexpr int kTicksPerEvent = 4;  // So a lease never ends exactly at an event.
constexpr Duration kTick = kSecond / kLife;

struct LeaseAnswer {
  bool is_renewal = false;
  bool says_alive = false;
  int from = 0;
  int to = 0;
};

// The lease was granted at 0. It ends at `expiry`, and discovers find it until `removal`.
bool has_moment(const LeaseAnswer& answer, int expiry, int removal) {
  for (int now = answer.from; now <= answer.to; ++now) {
    const bool is_alive = now < (answer.is_renewal ? expiry : removal);
    const bool is_cut_short = answer.is_renewal && is_alive && expiry < now + kLife;
    if (is_alive == answer.says_alive && !is_cut_short) return true;
  }
  return false;
}

bool some_lease_explains(const std::vector<LeaseAnswer>& answers) {
  const int end = answers.back().to + kLife;
  for (int expiry = kLife; expiry <= end; ++expiry) {
    for (int removal = expiry; removal <= end; ++removal) {
      const auto fits = [&](const LeaseAnswer& one) { return has_moment(one, expiry, removal); };
      if (std::ranges::all_of(answers, fits)) return true;
    }
  }
  return false;
}

// Process 0 renews and two others discover. Later answers say more often that the lease is gone.
std::vector<LeaseAnswer> add_random_answers(HistoryBuilder& history, Rng& rng) {
  std::vector<LeaseAnswer> answers;
  std::array<int, 3> open_since{};
  for (int now = kTicksPerEvent; answers.size() < 5; now += kTicksPerEvent) {
    const auto process = static_cast<Process>(rng.below(4));
    if (process == 3) continue;
    const char* const f = process == 0 ? "renew" : "discover";
    int& since = open_since.at(static_cast<std::size_t>(process));
    history.at(now * kTick);
    if (since == 0) {
      history.invoke(process, f);
      since = now;
      continue;
    }
    const bool is_alive = rng.between(0, 80) > now;
    answers.push_back({process == 0, is_alive, since, now});
    since = 0;
    if (process == 0 && !is_alive) {
      history.fail(process, f, {}, Symbol::of("gone"));
    } else {
      history.ok(process, f, Value::List(is_alive ? 1 : 0, Value(5)));
    }
  }
  return answers;
}

TEST(Refusals, TheCheckerOfLeasesAgreesWithBruteForce) {
  Rng rng(seed());
  int valid = 0;
  int only_by_gone = 0;
  for (int i = 0; i < 2000; ++i) {
    HistoryBuilder history;
    history.done(0, "register", Value(5, 1)).done(1, "discover", Value::List(1, Value(5)));
    std::vector<LeaseAnswer> answers = add_random_answers(history, rng);
    const bool is_explained = some_lease_explains(answers);
    ASSERT_EQ(checked(*make_lease(kSecond), history).verdict, is_explained ? kValid : kInvalid)
        << "history " << i << " of seed " << seed();
    valid += is_explained ? 1 : 0;
    std::erase_if(answers, [](const auto& one) { return one.is_renewal && !one.says_alive; });
    if (!is_explained && (answers.empty() || some_lease_explains(answers))) ++only_by_gone;
  }
  EXPECT_GT(valid, 200);
  EXPECT_GT(only_by_gone, 100);
}

}  // namespace
}  // namespace faultline::refusals_test

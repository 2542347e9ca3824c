// An example of each kind of finding and of doubt. Those of transactions are in anomalies_test.
#include "checkers/kinds.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "checkers/bank.hpp"
#include "checkers/counter.hpp"
#include "checkers/echo.hpp"
#include "checkers/election.hpp"
#include "checkers/eventual.hpp"
#include "checkers/fenced_lock.hpp"
#include "checkers/final_sum.hpp"
#include "checkers/labels.hpp"
#include "checkers/lease.hpp"
#include "checkers/linearizable.hpp"
#include "checkers/lock.hpp"
#include "checkers/log.hpp"
#include "checkers/long_fork.hpp"
#include "checkers/member_lists.hpp"
#include "checkers/models/models.hpp"
#include "checkers/monotonic.hpp"
#include "checkers/queue.hpp"
#include "checkers/regular.hpp"
#include "checkers/sequential.hpp"
#include "checkers/sequential_register.hpp"
#include "checkers/set.hpp"
#include "checkers/stats.hpp"
#include "checkers/store/store.hpp"
#include "checkers/unique_ids.hpp"
#include "checkers/watch.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline::kinds_test {
namespace {

using testing::ElementsAre;

const std::string kInTheEnd = "; nemesis healed; at 30;";
const std::string kBusyInTheEnd =
    kInTheEnd + "nemesis starved [1000000000 30000000000 29000000000];";

std::unique_ptr<Checker> linearizable(std::string_view name, const Limits& limits = {}) {
  const Model& model = *find_model(name);
  return make_linearizable(model, *model.parse_initial(model.default_initial), {}, limits);
}

Report report_on(const std::unique_ptr<Checker>& checker, const std::string& scenario) {
  return checked(*checker, parse_scenario("at 1;" + scenario));
}

struct Example {
  std::string history;
  std::string_view kind;  // spelled out, since users' files quote it
};

void expect_kinds(const std::unique_ptr<Checker>& checker, std::initializer_list<Example> examples,
                  const std::string& prelude = "") {
  for (const Example& example : examples) {
    const Report report = report_on(checker, prelude + example.history);
    EXPECT_EQ(report.findings.empty() ? "" : report.findings.front().kind, example.kind)
        << checker->name() << ": " << example.history << ": " << report.reason;
  }
}

void expect_doubt(const std::unique_ptr<Checker>& checker, const std::string& history,
                  DoubtKind kind) {
  const Report report = report_on(checker, history);
  ASSERT_EQ(report.doubts.size(), 1U) << checker->name() << ": " << history;
  EXPECT_EQ(to_string(report.doubts.front().kind), to_string(kind)) << report.reason;
}

TEST(Kinds, AreAllDifferent) {
  EXPECT_EQ(std::set(kinds::kOfCheckers.begin(), kinds::kOfCheckers.end()).size(),
            kinds::kOfCheckers.size());
}

TEST(Kinds, AFindingHasItsEventsAndItsTimeAndEachKeyHasOne) {
  const Report report =
      report_on(linearizable("register"),
                "key 1; 0 write 1; 2 read -> 1; 0 write 2; at 5; 1 read -> 1; key 2; 1 read -> 9");
  ASSERT_EQ(report.findings.size(), 2U);
  EXPECT_THAT(report.findings[0].events, testing::IsSupersetOf({4U, 5U, 6U, 7U}));
  EXPECT_EQ(report.findings[0].time, 5 * kSecond + kMillisecond);
  EXPECT_EQ(report.findings[0].identity, "");
  EXPECT_EQ(report.findings[1].kind, "unwritten-value");
  EXPECT_THAT(report.findings[1].events, ElementsAre(8, 9));
}

TEST(Kinds, AnOutdatedRegisterIsAStaleReadWhicheverOperationShowsIt) {
  expect_kinds(linearizable("cas-register"),
               {{"1 read -> nil", "stale-read"},
                {"1 read -> 1", "stale-read"},
                {"1 read -> 1; 1 read -> 2", "stale-read"},
                {"1 cas [1 3]", "stale-read"},
                {"1 cas [2 3] fail mismatch", "stale-read"},
                {"1 read -> 3", "unwritten-value"},
                {"1 cas [3 4]", "unwritten-value"},
                {"0 write 3 fail; 1 read -> 3", "unwritten-value"},
                {"1 read -> 3; 0 write 3", "unwritten-value"}},
               "0 write 1; 0 write 2;");
  expect_kinds(linearizable("mutex"), {{"0 acquire; 1 acquire", "not-linearizable"}});
  expect_kinds(linearizable("owner-aware-mutex"),
               {{"0 acquire a; 1 acquire b", "not-linearizable"}});
}

TEST(Kinds, OfLinearizableCollections) {
  expect_kinds(linearizable("fifo-queue"),
               {{"1 dequeue -> 2", "lost-write"},
                {"1 dequeue -> 1; 1 dequeue -> nil", "lost-write"},
                {"1 dequeue -> 2; 1 dequeue -> 1", "not-linearizable"},
                {"1 dequeue -> 1; 1 dequeue -> 1", "duplicate-delivery"},
                {"1 dequeue -> 3", "unwritten-value"}},
               "0 enqueue 1; 0 enqueue 2;");
  expect_kinds(linearizable("set"), {{"0 add 1; 1 read -> []; 1 read -> [1]", "not-linearizable"}});
}

TEST(Kinds, OfWeakerRegisters) {
  for (const auto& checker :
       {make_regular(), make_monotonic(), make_sequential(), make_sequential_register()}) {
    expect_kinds(checker, {{"0 read -> nil", "stale-read"}, {"1 read -> 7", "unwritten-value"}},
                 "key 1; 0 write 1;");
  }
  expect_kinds(make_monotonic(), {{"0 write 1; 0 write 2; 0 read -> 1", "stale-read"}});
  expect_kinds(make_regular(), {{"0 write 1; 0 write 2; 1 read -> [1 2]", "several-values"}});
  expect_kinds(make_sequential_register(),
               {{"0 write 1; 0 write 2; 1 read -> 2; 1 read -> 1", "incompatible-order"}});
  expect_kinds(make_eventual(),
               {{"1 read -> 1; 2 read -> nil", "replicas-differ"}, {"1 read -> nil", "lost-write"}},
               "0 write 1" + kInTheEnd);
  expect_kinds(make_long_fork(), {{"0 txn [[w 1 1]]; 1 txn [[w 2 1]]; 2 txn [[r 1 1] [r 2 nil]];"
                                   "3 txn [[r 1 nil] [r 2 1]]",
                                   "long-fork"}});
}

TEST(Kinds, OfSetsQueuesAndLogs) {
  expect_kinds(make_set({.linearizable = true}),
               {{"1 read -> []", "lost-write"},
                {"1 read -> []; 1 read -> [1]", "stale-read"},
                {"1 read -> [1 1]", "duplicate-elements"}},
               "0 add 1;");
  expect_kinds(make_queue(),
               {{"1 dequeue -> nil", "lost-write"},
                {"1 dequeue -> 1; 1 dequeue -> 1", "duplicate-delivery"},
                {"1 dequeue -> 2", "unwritten-value"}},
               "0 enqueue 1" + kInTheEnd);
  expect_kinds(make_log(),
               {{"1 poll -> [[0 [[0 8]]]]", "position-conflict"},
                {"1 poll -> [[0 [[5 7]]]]", "duplicate-elements"},
                {"1 poll -> [[0 [[1 8] [0 7]]]]", "out-of-order"},
                {"1 poll -> [[0 [[0 7] [2 9]]]]", "missed-event"},
                {kInTheEnd + "2 rewind [0]; 2 poll -> []", "lost-write"}},
               "key 0; 0 send 7 -> [0 7]; 0 send 8 -> [1 8]; 0 send 9 -> [2 9]; key nil;");
}

TEST(Kinds, OfNumbers) {
  expect_kinds(make_counter(), {{"0 add 2; 1 read -> 5", "wrong-count"},
                                {"0 add 2 ...; 1 read -> 2; 1 read -> 0; 0 -> 2", "wrong-count"}});
  expect_kinds(make_final_sum(), {{"0 add 2" + kInTheEnd + "1 read -> 3", "wrong-count"}});
  expect_kinds(make_bank({.accounts = 2, .balance = 10}),
               {{"0 read -> [9 10]", "wrong-total"},
                {"0 read -> [20]", "wrong-total"},
                {"0 read -> [-1 21]", "negative-balance"}});
  expect_kinds(make_unique_ids(), {{"0 generate -> 1; 1 generate -> 1", "duplicate-id"}});
  expect_kinds(make_echo(), {{"0 echo a -> b", "wrong-answer"}});
}

TEST(Kinds, OfCoordination) {
  expect_kinds(make_lock(), {{"1 acquire", "two-holders"}, {"1 release", "foreign-release"}},
               "0 acquire;");
  expect_kinds(make_fenced_lock(), {{"0 acquire -> 5; 1 acquire -> 4", "stale-token"}});
  expect_kinds(make_election(),
               {{"1 campaign b -> 2", "two-leaders"}, {"1 observe -> nil", "wrong-leader"}},
               "0 campaign a -> 1;");
  expect_kinds(make_lease(kSecond),
               {{"1 discover -> []", "lease-ended-early"},
                {"at 20; 1 discover -> [7]", "lease-overdue"},
                {"at 20; 1 discover -> []; 1 discover -> [7]", "lease-revived"}},
               "nemesis healed; 0 register [7 3];");
  expect_kinds(make_member_lists(3, kSecond),
               {{"0 read -> [n1 n2 n3]; at 9; 0 read -> [n1]", "wrong-members"}});
}

TEST(Kinds, OfStoresAndWatches) {
  expect_kinds(make_store(kSecond),
               {{"1 get 1 -> [2 10 2]", "stale-read"},
                {"1 get 1 -> [3 10 3]", "position-conflict"},
                {"1 put [3 30] -> 1", "out-of-order"},
                {"1 get 1 -> [3]", "wrong-answer"},
                {"1 watch 2 -> [2 3 [[3 2 20]]]", "missed-event"},
                {"1 hash -> [3 0 7]; 2 hash -> [3 0 8]", "replicas-differ"},
                {"key nil" + kInTheEnd + "key 0; 1 dump -> [2 1 [[1 10 2]]]", "replica-behind"}},
               "key 0; 0 put [1 10] -> 2; 0 put [2 20] -> 3;");
  expect_kinds(make_watch(),
               {{"1 watch -> [[2 1 10]]", "duplicate-delivery"},
                {"0 put [1 11]; 1 watch -> [[1 1 11]]", "out-of-order"},
                {"0 put [1 11]; 1 watch -> []", "missed-event"}},
               "1 watch -> []; 0 put [1 10]; 1 watch -> [[2 1 10]];");
}

TEST(Kinds, OfDoubts) {
  expect_doubt(make_stats(), "0 read fail", DoubtKind::too_little_tested);
  expect_doubt(make_regular(), "0 write 1", DoubtKind::too_little_tested);
  expect_doubt(make_regular(), "0 steal", DoubtKind::broken_client);
  expect_doubt(linearizable("register"), "0 steal", DoubtKind::broken_client);
  expect_doubt(make_eventual(), "0 write 1", DoubtKind::incomplete);
  expect_doubt(make_set({.linearizable = false}), "0 add 1", DoubtKind::incomplete);
  std::stop_source stopped;
  stopped.request_stop();
  expect_doubt(linearizable("counter", {.steps = 0, .stop = stopped.get_token()}),
               numbered(20, "# add # info;") + "0 read -> 500", DoubtKind::limit_reached);
}

TEST(Kinds, ABusyMachineIsADoubtOfItsOwn) {
  const DoubtKind busy = DoubtKind::busy_machine;
  expect_doubt(make_eventual(), "0 write 1" + kBusyInTheEnd + "1 read -> nil", busy);
  expect_doubt(make_set({.linearizable = false}), "0 add 1" + kBusyInTheEnd + "1 read -> []", busy);
  expect_doubt(make_final_sum(), "0 add 1" + kBusyInTheEnd + "1 read -> 0", busy);
  expect_doubt(make_lease(kSecond), "0 register [7 3]" + kBusyInTheEnd + "1 discover -> [7]", busy);
  expect_doubt(make_member_lists(3, 20 * kSecond), kBusyInTheEnd + "1 read -> [n1]", busy);
}

TEST(Labels, ChangeTheTextOfAReportAndNothingElse) {
  const History history = parse_scenario("at 1; 0 write 1; 4 read -> nil");
  const std::vector<std::uint32_t> lines{10, 20, 30, 40};
  const Labels labels{.lines = lines, .nodes = 3};
  for (const auto& checker : {linearizable("register"), make_regular()}) {
    const Report report = checker->check(history, {.labels = &labels});
    expect_phrases(report.text, "  process 4 (n2)  |(n1): the client's own node| 30 ");
    EXPECT_TRUE(report.findings == checker->check(history).findings);
    expect_phrases(checker->check(history).text, "!(n2)|! 30 ");
  }
}

}  // namespace
}  // namespace faultline::kinds_test

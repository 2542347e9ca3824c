#include "checkers/election.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::election_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

const Symbol kNotLeadingError = Symbol::of("not-leading");

Report check(const History& history) {
  return checked(*make_election(), history);
}

HistoryBuilder& campaign(HistoryBuilder& history, Process process, Value value, Value term) {
  return history.invoke(process, "campaign", std::move(value))
      .ok(process, "campaign", std::move(term));
}

HistoryBuilder& observe(HistoryBuilder& history, Process process, Value seen) {
  return history.invoke(process, "observe").ok(process, "observe", std::move(seen));
}

// Process 1 was elected with the value 10, in term 3.
HistoryBuilder elected() {
  HistoryBuilder history;
  campaign(history.key(4), 1, 10, 3);
  return history;
}

void expect_found(const History& history, const char* reason) {
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid) << reason;
  EXPECT_THAT(report.reason, HasSubstr(reason));
  EXPECT_THAT(report.text, HasSubstr("line "));
}

void expect_valid(const History& history) {
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.text;
}

TEST(ElectionChecker, OneLeaderAfterTheOther) {
  HistoryBuilder history;
  observe(history.key(4), 7, {});
  campaign(history, 1, 10, 3);
  observe(history, 7, Value(3, 10));
  observe(history.done(1, "proclaim", 11), 7, Value(3, 11));
  observe(history.done(1, "resign"), 8, {});
  campaign(history, 2, 20, 5);
  observe(observe(history, 7, Value(5, 20)), 8, Value(5, 20));
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.text;
  EXPECT_THAT(report.facts, Contains(Pair("campaigns", Value(2))));
  EXPECT_THAT(report.facts, Contains(Pair("observations", Value(6))));
}

TEST(ElectionChecker, ATermHasOneLeader) {
  HistoryBuilder history = elected();
  history.done(1, "resign");
  expect_found(campaign(history, 2, 20, 3),
               "key 4: two leaders in term 3: process 1 and process 2");
  HistoryBuilder seen;
  seen.key(4).invoke(1, "campaign", 10).invoke(2, "campaign", 20);
  observe(observe(seen, 7, Value(3, 10)), 8, Value(3, 20));
  expect_found(seen, "two leaders in term 3: process 1 and process 2");
}

TEST(ElectionChecker, OneLeadsAtATime) {
  HistoryBuilder history = elected();
  expect_found(campaign(history, 2, 20, 5),
               "two leaders at once: process 2 was elected while process 1 led");
  HistoryBuilder resigning = elected();
  resigning.invoke(1, "resign");
  expect_valid(campaign(resigning, 2, 20, 5));
  HistoryBuilder retired = elected();
  retired.key(9).invoke(1, "proclaim", 70).info(1, "proclaim", 70).key(4);
  expect_valid(campaign(retired, 2, 20, 5));
  HistoryBuilder told = elected();
  told.invoke(1, "proclaim", 11).fail(1, "proclaim", 11, kNotLeadingError);
  expect_valid(campaign(told, 2, 20, 5));
  HistoryBuilder stays = elected();
  stays.invoke(1, "resign").fail(1, "resign", {}, Symbol::of("refused"));
  HistoryBuilder again(stays);
  expect_valid(campaign(again, 1, 12, 3));
  expect_found(campaign(stays, 2, 20, 5), "two leaders at once");
}

TEST(ElectionChecker, WhoObservesIsToldOfTheLeader) {
  HistoryBuilder nobody = elected();
  expect_found(observe(nobody, 7, {}), "process 7 was told that nobody leads, while process 1 led");
  HistoryBuilder other = elected();
  other.invoke(2, "campaign", 20);
  expect_found(observe(other, 7, Value(5, 20)),
               "process 7 was told that 20 (term 5) leads, while process 1 led");
  HistoryBuilder in_time;
  in_time.key(4).invoke(7, "observe");
  expect_valid(campaign(in_time, 1, 10, 3).ok(7, "observe"));
}

TEST(ElectionChecker, WhatIsObservedWasAnnounced) {
  HistoryBuilder nobody = elected();
  expect_found(observe(nobody, 7, Value(3, 12)), "12 (term 3) leads, which nobody announced");
  HistoryBuilder early = elected();
  observe(early, 7, Value(3, 11));
  expect_found(early.done(1, "proclaim", 11), "before that was announced");
  HistoryBuilder failed = elected();
  failed.invoke(1, "proclaim", 11).fail(1, "proclaim", 11);
  expect_found(observe(failed, 7, Value(3, 11)), "though that proclaim had failed");
}

// It may have led for a while before it was sure that it would not.
TEST(ElectionChecker, ACandidateThatGivesUpLeadsNoMore) {
  HistoryBuilder history;
  history.key(4).invoke(2, "campaign", 20);
  observe(history, 7, Value(2, 20));
  history.fail(2, "campaign", 20);
  HistoryBuilder well = history;
  expect_valid(campaign(well, 1, 10, 3));
  expect_found(observe(history, 7, Value(2, 20)), "though that campaign had failed");
}

TEST(ElectionChecker, NobodyGoesBack) {
  HistoryBuilder value = elected();
  value.done(1, "proclaim", 11);
  expect_found(observe(value, 7, Value(3, 10)),
               "process 7 was told that 10 (term 3) leads, though 11 (term 3) was known before");
  HistoryBuilder seen = elected();
  seen.invoke(1, "proclaim", 11);
  observe(seen, 7, Value(3, 11));
  expect_found(observe(seen, 8, Value(3, 10)), "though 11 (term 3) was known before");
  HistoryBuilder term = elected();
  campaign(term.done(1, "resign"), 2, 20, 5).done(2, "resign");
  expect_found(observe(term, 7, Value(3, 10)), "though 20 (term 5) was known before");
  HistoryBuilder lower = elected();
  expect_found(campaign(lower.done(1, "resign"), 2, 20, 2), "though 10 (term 3) was known before");
}

TEST(ElectionChecker, AnUnknownProclaimMayHappenLater) {
  HistoryBuilder history = elected();
  history.invoke(1, "proclaim", 11).info(1, "proclaim", 11);
  observe(observe(history, 7, Value(3, 10)), 7, Value(3, 11));
  expect_valid(observe(history, 7, {}));
}

TEST(ElectionChecker, WhatItCannotReadIsUnknown) {
  HistoryBuilder nobody;
  EXPECT_EQ(check(observe(nobody, 7, {})).reason, "no campaign succeeded: no leader was elected");
  HistoryBuilder term = elected();
  EXPECT_THAT(check(campaign(term, 2, 20, "x")).reason, HasSubstr("expected a term"));
  HistoryBuilder seen = elected();
  EXPECT_THAT(check(observe(seen, 7, 3)).reason, HasSubstr("expected [term value], or nothing"));
  HistoryBuilder again = elected();
  EXPECT_THAT(check(campaign(again, 2, 10, 5)).reason, HasSubstr("announces 10 again"));
  EXPECT_THAT(check(HistoryBuilder().done(0, "write", 3)).reason, HasSubstr("is a write"));
}

// ---- An election that works: candidates queue up, and who waits longest leads next. ----

class Queue {
 public:
  explicit Queue(std::uint64_t seed) : rng_(seed) {}

  History record() {
    for (int left = 150; left > 0; --left) step(static_cast<Process>(rng_.below(5)));
    return history_;
  }

 private:
  struct Candidate {
    Process process = 0;
    std::int64_t term = 0;
    Value value;
  };
  struct Client {
    Process process = -1;  // retired ones have successors
    std::optional<Op> open;
    std::optional<Op> done;
    bool leads = false;
  };

  // An op begins, takes effect, or ends.
  void step(Process thread) {
    Client& client = clients_[thread];
    if (client.process < 0) client.process = thread;
    if (!client.open) {
      client.open = invocation(next_function(thread, client));
      if (client.open->f != Symbol::of("observe") && client.open->f != Symbol::of("resign")) {
        client.open->value = Value(++last_value_);
      }
      client.open->process = client.process;
      history_.push_back(*client.open);
      if (client.open->f == Symbol::of("campaign")) {
        queue_.push_back({client.process, ++last_term_, client.open->value});
      }
    } else if (!client.done) {
      client.done = take_effect(client, *client.open);
    } else {
      history_.push_back(*client.done);
      if (client.done->type == OpType::info) {
        client.process += 5;
        client.leads = false;
      }
      client.open = client.done = std::nullopt;
    }
    // Those who are gone leave sooner or later.
    if (!queue_.empty() && is_gone(queue_.front().process) && rng_.chance(1, 3)) {
      queue_.erase(queue_.begin());
    }
  }

  Symbol next_function(Process thread, const Client& client) {
    if (thread > 2) return Symbol::of("observe");
    if (!client.leads) return Symbol::of("campaign");
    return Symbol::of(rng_.chance(1, 3) ? "resign" : "proclaim");
  }

  bool is_gone(Process process) { return clients_[process % 5].process != process; }

  std::optional<Op> take_effect(Client& client, const Op& op) {
    Op done = completion(op, OpType::ok);
    const auto own = std::ranges::find(queue_, op.process, &Candidate::process);
    if (op.f == Symbol::of("observe")) {
      if (!queue_.empty()) done.value = Value(Value::List{queue_[0].term, queue_[0].value});
      return done;
    }
    if (rng_.chance(1, 12)) return completion(op, OpType::info);  // and it may have no effect
    if (op.f == Symbol::of("campaign")) {
      if (own != queue_.begin()) {
        if (!rng_.chance(1, 6)) return std::nullopt;  // it waits
        queue_.erase(own);
        return completion(op, OpType::fail);
      }
      done.value = own->term;
      client.leads = true;
    } else if (op.f == Symbol::of("proclaim")) {
      own->value = op.value;
    } else {
      queue_.erase(own);
      client.leads = false;
    }
    if (rng_.chance(1, 12)) done = completion(op, OpType::info);
    return done;
  }

  Rng rng_;
  History history_;
  std::vector<Candidate> queue_;
  std::map<Process, Client> clients_;  // by thread
  std::int64_t last_value_ = 0;
  std::int64_t last_term_ = 0;
};

TEST(ElectionChecker, NoFalseAlarmOnAnElectionThatWorks) {
  int valid = 0;
  for (std::uint64_t seed = 1; seed <= 5000; ++seed) {
    const Report report = check(Queue(seed).record());
    ASSERT_NE(report.verdict, Verdict::invalid) << "seed " << seed << ": " << report.text;
    valid += report.verdict == Verdict::valid ? 1 : 0;
  }
  EXPECT_GT(valid, 4000);
}

// One at a time, what was observed is replaced by the first leader that was.
TEST(ElectionChecker, MostObservationsThatAreStaleAreFound) {
  int found = 0;
  int wrong = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const History history = Queue(seed).record();
    Value first;
    for (std::size_t i = 0; i < history.size(); ++i) {
      if (history[i].f != Symbol::of("observe") || history[i].type != OpType::ok) continue;
      if (first.is_nothing()) first = history[i].value;
      if (first == history[i].value) continue;
      History spoilt = history;
      spoilt[i].value = first;
      ++wrong;
      found += check(spoilt).verdict == Verdict::invalid ? 1 : 0;
    }
  }
  EXPECT_GT(found * 2, wrong) << found << " of " << wrong;
}

TEST(ElectionChecker, AProclamationOfAProcessWithoutAKnownTermTellsNothing) {
  HistoryBuilder history;
  history.done(0, "proclaim", "a").invoke(1, "campaign", "b").ok(1, "campaign", 0);
  EXPECT_EQ(check(history).verdict, Verdict::valid) << check(history).reason;
}

}  // namespace
}  // namespace faultline::election_test

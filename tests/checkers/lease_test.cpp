#include "checkers/lease.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"

namespace faultline::lease_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

constexpr Duration kBound = 2 * kSecond;

Report check(const History& history) {
  return checked(*make_lease(kBound), history);
}

Value ids(const std::vector<std::int64_t>& all) {
  return Value::List(all.begin(), all.end());
}

HistoryBuilder& discover(HistoryBuilder& history, Time at, const std::vector<std::int64_t>& found) {
  return history.at(at, kMillisecond).invoke(9, "discover").ok(9, "discover", ids(found));
}

// Service 5 lives for 3 s from 1 s on.
HistoryBuilder registered() {
  HistoryBuilder history;
  history.key(4).at(kSecond, kMillisecond).done(0, "register", Value(5, 3));
  return history;
}

HistoryBuilder& healed(HistoryBuilder& history, Time at) {
  history.key({}).at(at).invoke(kNemesis, "healed").info(kNemesis, "healed");
  return history.key(4);
}

void expect_found(const History& history, const char* reason) {
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::invalid) << reason;
  EXPECT_THAT(report.reason, HasSubstr(reason));
  EXPECT_THAT(report.text, HasSubstr("line "));
}

TEST(LeaseChecker, AServiceIsFoundWhileItLivesAndThenGone) {
  HistoryBuilder history;
  discover(history.key(4), 0, {});
  history.at(kSecond, kMillisecond).done(0, "register", Value(5, 3));
  discover(history, 2 * kSecond, {5});
  history.at(3 * kSecond).done(0, "renew");
  discover(discover(history, 5 * kSecond, {5}), 7 * kSecond, {});
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::valid) << report.text;
  EXPECT_THAT(report.facts, Contains(Pair("services", Value(1))));
  EXPECT_THAT(report.facts, Contains(Pair("discovers", Value(4))));
}

TEST(LeaseChecker, ALivingServiceMustBeFound) {
  HistoryBuilder history = registered();
  expect_found(discover(history, 3 * kSecond, {}),
               "key 4: did not find 5, which was to live for 0.999 s more");
  HistoryBuilder renewed = registered();
  renewed.at(3 * kSecond).done(0, "renew");
  expect_found(discover(renewed, 5 * kSecond, {}), "did not find 5");
  HistoryBuilder lost = registered();
  lost.at(3 * kSecond).invoke(0, "renew").fail(0, "renew", {}, Symbol::of("no-leader"));
  discover(discover(lost, 2 * kSecond, {5}), 5 * kSecond, {});
  EXPECT_EQ(check(lost).verdict, Verdict::valid) << check(lost).text;
}

TEST(LeaseChecker, ARenewalMustNotSayThatALivingServiceIsGone) {
  const auto refused_at = [](Time at, const char* error) {
    HistoryBuilder built = registered();
    built.at(at, kMillisecond).invoke(0, "renew").fail(0, "renew", {}, Symbol::of(error));
    return discover(built, 5 * kSecond, {5});
  };
  expect_found(refused_at(2 * kSecond, "gone"), "could not renew 5, which was to live for 1.99");
  EXPECT_EQ(check(refused_at(2 * kSecond, "no-leader")).verdict, Verdict::valid);
  EXPECT_EQ(check(refused_at(4 * kSecond, "gone")).verdict, Verdict::valid);
}

TEST(LeaseChecker, NoneComesBack) {
  HistoryBuilder history = registered();
  discover(discover(history, 2 * kSecond, {5}), 5 * kSecond, {});
  expect_found(discover(history, 6 * kSecond, {5}), "found 5, which had been gone before");
}

TEST(LeaseChecker, ADeadServiceMustBeGoneWhenAllIsHealed) {
  HistoryBuilder history = registered();
  discover(history, 30 * kSecond, {5});
  EXPECT_EQ(check(history).verdict, Verdict::valid) << "who knows how often somebody else led";
  healed(history, 31 * kSecond);
  HistoryBuilder soon = history;
  discover(soon, 35 * kSecond, {5});
  EXPECT_EQ(check(soon).verdict, Verdict::valid) << check(soon).text;
  expect_found(discover(history, 37 * kSecond, {5}),
               "found 5, which lives for 3 s, 6.0 s after all was healed and nobody renewed it");
}

TEST(LeaseChecker, OnABusyMachineADeadServiceMayBeThereForLonger) {
  HistoryBuilder history = registered();
  healed(history, 10 * kSecond);
  discover(history, 16 * kSecond, {5});
  ASSERT_EQ(check(history).verdict, Verdict::invalid);
  history.starved(11 * kSecond, 14 * kSecond, 3 * kSecond);
  EXPECT_EQ(check(history).verdict, Verdict::unknown);
  EXPECT_THAT(check(history).reason, HasSubstr("the machine was too busy"));
  expect_found(discover(history, 17 * kSecond, {5, 6}), "found 6, which nobody registered");
}

TEST(LeaseChecker, WhatIsFoundWasRegistered) {
  HistoryBuilder nobody = registered();
  expect_found(discover(nobody, 2 * kSecond, {5, 6}), "found 6, which nobody registered");
  HistoryBuilder failed = registered();
  failed.invoke(1, "register", Value(6, 3)).fail(1, "register", Value(6, 3));
  expect_found(discover(failed, 2 * kSecond, {5, 6}), "found 6, though its register had failed");
  HistoryBuilder early;
  discover(early.key(4), 0, {5});
  expect_found(early.done(0, "register", Value(5, 3)), "found 5, before it was registered");
}

TEST(LeaseChecker, AnUnknownRegisterMayHaveHappened) {
  HistoryBuilder history = registered();
  history.invoke(1, "register", Value(6, 3)).info(1, "register", Value(6, 3));
  discover(discover(history, 2 * kSecond, {5}), 3 * kSecond, {5, 6});
  EXPECT_EQ(check(history).verdict, Verdict::valid) << check(history).text;
}

TEST(LeaseChecker, WhatItCannotReadIsUnknown) {
  EXPECT_EQ(check(registered()).reason, "nobody found a service");
  HistoryBuilder timeless;
  timeless.done(0, "register", Value(5, 3)).done(9, "discover", ids({}));
  EXPECT_EQ(check(timeless).verdict, Verdict::unknown);
  EXPECT_EQ(check(timeless).reason, "the history has no times");
  HistoryBuilder again = registered();
  EXPECT_THAT(check(again.done(0, "register", Value(5, 3))).reason, HasSubstr("registers 5 again"));
  HistoryBuilder text = registered();
  EXPECT_THAT(check(text.done(9, "discover", "x")).reason, HasSubstr("expected the ids"));
}

// ---- A directory that works, with leases that may last longer than they must. ----

class Directory {
 public:
  explicit Directory(std::uint64_t seed) : rng_(seed) {}

  History record() {
    for (int left = 60; left > 0; --left) {
      now_ += static_cast<Duration>(rng_.below(400)) * kMillisecond;
      if (left == 12) heal();
      step(static_cast<Process>(rng_.below(4)));
    }
    return history_;
  }

 private:
  struct Service {
    std::int64_t id = 0;
    Time until = 0;
    bool gone = false;
  };
  struct Client {
    std::optional<Op> open;
    std::optional<std::size_t> service;
    std::optional<Op> done;
  };

  void heal() {
    Op mark = invocation(f::kHealed);
    mark.process = kNemesis;
    mark.time = now_;
    history_.push_back(mark);
    history_.push_back(completion(mark, OpType::info));
    healed_ = true;
  }

  // An op begins, takes effect, or ends.
  void step(Process process) {
    Client& client = clients_[process];
    if (!client.open) {
      const bool registers = !client.service || rng_.chance(1, 4);
      Op op = process > 1 ? invocation(Symbol::of("discover"))
              : registers ? invocation(Symbol::of("register"), Value(++last_id_, 1))
                          : invocation(Symbol::of("renew"));
      op.process = process;
      op.time = now_;
      client.open = op;
      history_.push_back(op);
    } else if (!client.done) {
      client.done = take_effect(client, *client.open);
    } else {
      client.done->time = now_;
      history_.push_back(*client.done);
      client.open = client.done = std::nullopt;
    }
    if (rng_.chance(1, 2) && client.open) step(process);
  }

  Op take_effect(Client& client, const Op& op) {
    Op done = completion(op, OpType::ok);
    for (Service& each : services_) each.gone |= each.until <= now_;
    const Duration extra = static_cast<Duration>(rng_.below(healed_ ? 1'000 : 9'000));
    const Time until = now_ + kSecond + extra * kMillisecond;
    if (op.f == Symbol::of("register")) {
      client.service = services_.size();
      services_.push_back({op.value.pair().first, until});
    } else if (op.f == Symbol::of("renew")) {
      Service& service = services_[*client.service];
      if (service.gone) return completion(op, OpType::fail, Symbol::of("gone"));
      service.until = until;
    } else {
      Value::List found;
      for (const Service& each : services_) {
        if (!each.gone) found.emplace_back(each.id);
      }
      done.value = Value(std::move(found));
    }
    if (op.f != Symbol::of("discover") && rng_.chance(1, 10)) done.type = OpType::info;
    return done;
  }

  Rng rng_;
  Time now_ = 0;
  bool healed_ = false;
  History history_;
  std::vector<Service> services_;
  std::map<Process, Client> clients_;
  std::int64_t last_id_ = 0;
};

TEST(LeaseChecker, NoFalseAlarmOnADirectoryThatWorks) {
  int valid = 0;
  for (std::uint64_t seed = 1; seed <= 5000; ++seed) {
    const Report report = checked(*make_lease(10 * kSecond), Directory(seed).record());
    ASSERT_NE(report.verdict, Verdict::invalid) << "seed " << seed << ": " << report.text;
    valid += report.verdict == Verdict::valid ? 1 : 0;
  }
  EXPECT_GT(valid, 4000);
}

// Of all that its discovers found, one at a time is left out, or put into another one.
TEST(LeaseChecker, MostOfWhatIsWrongIsFound) {
  int found = 0;
  int wrong = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const History history = Directory(seed).record();
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Value::List all = history[i].value.items();
      if (history[i].f != Symbol::of("discover") || all.empty()) continue;
      History spoilt = history;
      spoilt[i].value = Value(Value::List(all.begin() + 1, all.end()));
      ++wrong;
      found += check(spoilt).verdict == Verdict::invalid ? 1 : 0;
    }
  }
  EXPECT_GT(found * 2, wrong) << found << " of " << wrong;
}

}  // namespace
}  // namespace faultline::lease_test

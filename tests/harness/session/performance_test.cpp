#include "harness/session/performance.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline {
namespace {

using testing::HasSubstr;

// Clients that take turns as they are told.
class Clients {
 public:
  Clients& invoke(Time ms, Process process, const char* f = "read") {
    return add({ms * kMillisecond, process, Symbol::of(f), OpType::invoke, {}, {}, {}});
  }
  Clients& complete(Time ms, Process process, OpType type = OpType::ok, const char* error = "") {
    Op op;
    for (const Op& earlier : history_) {
      if (earlier.process == process) op = earlier;
    }
    op.time = ms * kMillisecond;
    op.type = type;
    if (*error != '\0') op.error = Symbol::of(error);
    return add(op);
  }
  Clients& healed(Time ms) {
    return add({ms * kMillisecond, kNemesis, f::kHealed, OpType::info, {}, {}, {}});
  }
  Performance performance() const { return performance_of(history_); }

 private:
  Clients& add(const Op& op) {
    history_.push_back(op);
    return *this;
  }
  History history_;
};

std::vector<RequirementResult> required(const Performance& performance,
                                        std::vector<std::string> requirements) {
  TestPlan plan;
  plan.requirements = std::move(requirements);
  return check_requirements(plan, performance);
}

TEST(Performance, CountsAnswersAndTheirLatency) {
  const Performance measured = Clients()
                                   .invoke(1000, 0)
                                   .complete(1010, 0)
                                   .invoke(1010, 1, "write")
                                   .complete(1040, 1)
                                   .invoke(1040, 0, "cas")
                                   .complete(1050, 0, OpType::fail, "mismatch")
                                   .invoke(1050, 1, "write")
                                   .complete(2000, 1, OpType::info, "timeout")
                                   .healed(3000)
                                   .performance();
  EXPECT_EQ(measured.lasted, 2 * kSecond);
  EXPECT_EQ(measured.all.operations, 4U);
  EXPECT_EQ(measured.all.latencies.size(), 3U) << "a cas that does not match was answered";
  EXPECT_DOUBLE_EQ(measured.all.errors(), 0.25);
  EXPECT_DOUBLE_EQ(*measured.throughput(measured.all), 1.5);
  EXPECT_EQ(measured.functions.at("write").latencies, std::vector<Duration>{30 * kMillisecond});
  EXPECT_DOUBLE_EQ(measured.functions.at("write").errors(), 0.5);
}

TEST(Performance, AnOutageLastsWhileClientsWaitInVain) {
  Clients clients;
  clients.invoke(0, 0).complete(5, 0).invoke(500, 0).complete(510, 0);
  EXPECT_EQ(clients.performance().all.outage, 10 * kMillisecond) << "nobody asked in between";
  clients.invoke(600, 0).invoke(700, 1).complete(900, 0, OpType::info, "timeout");
  clients.invoke(900, 2).complete(1000, 2);
  EXPECT_EQ(clients.performance().all.outage, 400 * kMillisecond);
  clients.complete(1700, 1).invoke(1800, 1).healed(5000);
  EXPECT_EQ(clients.performance().all.outage, 3200 * kMillisecond) << "it never ended";
}

TEST(Performance, WhatComesAfterTheLastHealDoesNotCount) {
  const Performance measured = Clients()
                                   .invoke(0, 0)
                                   .invoke(0, 1)
                                   .complete(10, 0)
                                   .healed(100)
                                   .complete(110, 1)
                                   .invoke(200, 0)
                                   .complete(9000, 0)
                                   .performance();
  EXPECT_EQ(measured.all.operations, 2U);
  EXPECT_EQ(measured.all.latencies.back(), 110 * kMillisecond);
  EXPECT_EQ(measured.lasted, 100 * kMillisecond);
}

TEST(Requirements, AreMetOrNot) {
  Clients clients;
  for (Time i = 0; i < 100; ++i) {
    clients.invoke(100 * i, 0).complete(100 * i + (i < 98 ? 10 : 60), 0);
  }
  const auto results = required(clients.performance(), {"p95 < 50ms", "p99 < 50ms", "errors < 1%",
                                                        "throughput(read) > 20", "outage < 1s"});
  ASSERT_EQ(results.size(), 5U);
  const std::vector<bool> expected{true, false, true, false, true};
  for (std::size_t i = 0; i < results.size(); ++i) {
    EXPECT_EQ(results[i].is_met, expected[i]) << results[i].reason();
  }
  EXPECT_EQ(results[1].reason(), "p99 < 50ms: 60.0 ms");
}

TEST(Requirements, AreNotMetIfNothingWasMeasured) {
  const auto empty = required(Performance(), {"p99 < 1s", "errors < 50%", "outage < 1s"});
  for (const RequirementResult& result : empty) {
    EXPECT_FALSE(result.is_met);
    EXPECT_EQ(result.measured, "nothing was measured, as no operation was invoked");
  }
  Clients clients;
  clients.invoke(0, 0, "write").complete(10, 0, OpType::info, "timeout");
  const auto failed = required(clients.performance(), {"p99(write) < 1s", "errors(write) < 100%"});
  EXPECT_THAT(failed[0].measured, HasSubstr("no write was answered"));
  EXPECT_FALSE(failed[0].is_met);
  EXPECT_FALSE(failed[1].is_met) << "all of them";
}

}  // namespace
}  // namespace faultline

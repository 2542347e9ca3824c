#include "harness/plan/requirement.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/core/time.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using Metric = Requirement::Metric;

Requirement parsed(const std::string& text) {
  auto requirement = parse_requirement(text);
  EXPECT_TRUE(requirement) << text;
  return *requirement;
}

TEST(Requirement, IsReadWithItsUnit) {
  const Requirement p99 = parsed(" p99 < 200ms ");
  EXPECT_EQ(p99.text, "p99 < 200ms");
  EXPECT_EQ(p99.metric, Metric::latency);
  EXPECT_EQ(p99.percent, 99U);
  EXPECT_EQ(p99.function, "");
  EXPECT_DOUBLE_EQ(p99.limit, 200.0 * kMillisecond);
  EXPECT_DOUBLE_EQ(parsed("max(write)<=1.5s").limit, 1.5 * kSecond);
  EXPECT_EQ(parsed("max(write)<=1.5s").function, "write");
  EXPECT_DOUBLE_EQ(parsed("p5 < 20us").limit, 20.0 * kMicrosecond);
  EXPECT_DOUBLE_EQ(parsed("outage < 2m").limit, 120.0 * kSecond);
  EXPECT_DOUBLE_EQ(parsed("errors < 1.5 %").limit, 0.015);
  EXPECT_DOUBLE_EQ(parsed("throughput(cas) >= 100").limit, 100);
}

TEST(Requirement, HoldsOnItsSideOfTheLimit) {
  EXPECT_TRUE(parsed("errors < 1%").holds(0.009));
  EXPECT_FALSE(parsed("errors < 1%").holds(0.01));
  EXPECT_TRUE(parsed("errors <= 1%").holds(0.01));
  EXPECT_TRUE(parsed("throughput > 100").holds(100.1));
  EXPECT_FALSE(parsed("throughput > 100").holds(99));
}

TEST(Requirement, ShowsWhatWasMeasuredInItsUnit) {
  EXPECT_EQ(parsed("p99 < 1s").show(312.04 * kMillisecond), "312.0 ms");
  EXPECT_EQ(parsed("outage < 1s").show(2.5 * kSecond), "2.50 s");
  EXPECT_EQ(parsed("errors < 1%").show(0.0214), "2.14%");
  EXPECT_EQ(parsed("throughput > 1").show(151.23), "151.2 a second");
}

TEST(Requirement, WhatCannotBeReadIsRefused) {
  for (const char* const text :
       {"", "p99", "p99 < 200", "p0 < 1s", "p100 < 1s", "p99.9 < 1s", "p99 = 1s", "p99( < 1s",
        "p99() < 1s", "latency < 1s", "errors < 1", "throughput > 10/s", "outage < -1s",
        "p99 < nans", "max < s"}) {
    const auto read = parse_requirement(text);
    ASSERT_FALSE(read) << text;
    EXPECT_THAT(read.error().message, HasSubstr("p99 < 200ms")) << "an example";
  }
}

}  // namespace
}  // namespace faultline

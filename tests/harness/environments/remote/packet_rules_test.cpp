#include "harness/environments/remote/packet_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "harness/environments/remote/packet_delay.hpp"

namespace faultline::remote {
namespace {

using testing::HasSubstr;
using testing::Not;

const Addresses kAddresses{{{"10.1.0.1", "fd00::1"}, {"10.1.0.2"}, {"10.1.0.3", "; reboot"}},
                           {"10.1.0.99"}};
const Grudge kCut{{1, 0}, {2, 0}, {0, kClients}, {0, 1}};

TEST(PacketRules, EachNodeDropsWhatItIsNotToHear) {
  EXPECT_EQ(cutting_script({}, kAddresses, kCut, 0), R"(nft -f - <<'END'
table inet faultline
delete table inet faultline
table inet faultline {
 chain input {
  type filter hook input priority -450; policy accept;
  ip saddr { 10.1.0.2, 10.1.0.3 } drop
 }
 chain output {
  type filter hook output priority -450; policy accept;
  ip daddr { 10.1.0.99 } drop
 }
}
END
)");
  EXPECT_THAT(cutting_script({}, kAddresses, kCut, 1), HasSubstr("ip6 saddr { fd00::1 } drop"));
  EXPECT_EQ(cutting_script({}, kAddresses, kCut, 2), healing_script({}));
}

TEST(PacketRules, OurOwnWayToTheNodeIsSpared) {
  const PacketRules rules{Firewall::nft, "faultline_7", 22};
  const std::string script = cutting_script(rules, kAddresses, {{kClients, 0}}, 0);
  EXPECT_THAT(script, HasSubstr("tcp dport 22 accept\n  ip saddr { 10.1.0.99 } drop"));
  EXPECT_THAT(script, HasSubstr("tcp sport 22 accept"));
}

TEST(PacketRules, AnAddressIsNothingElse) {
  for (const char* good : {"10.0.0.1", "fd00::1", "::1"}) EXPECT_TRUE(is_address(good)) << good;
  for (const char* bad : {"", "10.0.0", "10.0.0.1/8", "fe80::1%eth0", "a b", "1;ls", "::1 "}) {
    EXPECT_FALSE(is_address(bad)) << bad;
  }
}

TEST(PacketDelay, IsAsTheFaultSays) {
  LinkFault fault;
  fault.delay = 50 * kMillisecond;
  fault.jitter = 10 * kMillisecond;
  fault.spread = LinkFault::Spread::normal;
  fault.loss_chance = 525;
  EXPECT_EQ(netem_arguments(fault),
            "limit 10000 delay 50000us 10000us distribution normal loss 5.25% rate 10gbit");
  fault = {};
  fault.rate = 20'000;
  EXPECT_EQ(netem_arguments(fault), "limit 10000 rate 20000bps");
  EXPECT_EQ(impairing_script(kAddresses, {{1, 0}}, fault, 0), unimpairing_script());
  EXPECT_THAT(impairing_script(kAddresses, {{0, 1}}, fault, 0), HasSubstr("dst 10.1.0.2 flowid"));
}

// tc says how it is used when it cannot read its arguments, also where the kernel has no netem.
TEST(PacketDelay, TcReadsEveryFault) {
  if (local::find_program("tc").empty()) GTEST_SKIP() << "there is no tc; install iproute2";
  using Spread = LinkFault::Spread;
  const std::vector<LinkFault> faults{{.delay = kMillisecond},
                                      {.jitter = kMillisecond},
                                      {.jitter = kMillisecond, .spread = Spread::normal},
                                      {.jitter = kMillisecond, .spread = Spread::pareto},
                                      {.loss_chance = 1},
                                      {.duplicate_chance = 100},
                                      {.reorder_chance = 100},
                                      {.corrupt_chance = 100},
                                      {.rate = 2'000},
                                      {.hold = kSecond}};
  for (const LinkFault& fault : faults) {
    const auto run =
        local::run_program({"unshare", "-rn", "sh", "-c",
                            "tc qdisc add dev lo root netem " + netem_arguments(fault) + " 2>&1"});
    ASSERT_TRUE(run) << run.error().message;
    EXPECT_THAT(run->output, Not(HasSubstr("Usage"))) << describe(fault);
  }
}

// Runs scripts one after the other in a network of their own, between `before` and `after`.
class PacketRulesInANetwork : public testing::TestWithParam<Firewall> {
 protected:
  static std::string output(const std::string& script) {
    const auto run = local::run_program({"unshare", "-rn", "sh", "-c", script});
    return run ? run->output : run.error().message;
  }
  static std::string rules() {
    return GetParam() == Firewall::nft ? "nft list ruleset\n"
                                       : "iptables -S; iptables -t nat -S; ip6tables -S\n";
  }
  static std::string others() {
    return GetParam() == Firewall::nft
               ? "nft add table inet theirs; nft add chain inet theirs faultlines\n"
               : "iptables -A INPUT -s 10.9.9.9 -j ACCEPT; iptables -N faultlines\n";
  }
};

TEST_P(PacketRulesInANetwork, ComeAndGoAndLeaveAllOthers) {
  const bool is_nft = GetParam() == Firewall::nft;
  if (local::find_program(is_nft ? "nft" : "iptables").empty()) GTEST_SKIP() << "not installed";
  const std::string before = output(others() + rules());
  if (before.find("ermission") != std::string::npos || before.find("theirs") == std::string::npos) {
    if (is_nft || before.find("faultlines") == std::string::npos) GTEST_SKIP() << before;
  }
  const PacketRules rules_of_ours{GetParam(), "faultline", 22};
  const std::string cut = cutting_script(rules_of_ours, kAddresses, kCut, 0);
  const std::string other = cutting_script(rules_of_ours, kAddresses, {{0, 1}}, 1);
  const std::string heal = healing_script(rules_of_ours);
  const std::string once = output(others() + cut + rules());
  EXPECT_THAT(once, HasSubstr("10.1.0.3"));
  EXPECT_EQ(output(others() + other + cut + cut + rules()), once) << "only the last one holds";
  EXPECT_EQ(output(others() + cut + heal + rules()), before);
  EXPECT_EQ(output(others() + heal + rules()), before) << "without any to remove";
}

INSTANTIATE_TEST_SUITE_P(All, PacketRulesInANetwork,
                         testing::Values(Firewall::nft, Firewall::iptables), [](const auto& which) {
                           return which.param == Firewall::nft ? "nft" : "iptables";
                         });

}  // namespace
}  // namespace faultline::remote

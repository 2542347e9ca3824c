#include <gmock/gmock.h>

#include "harness/api/answer_check.hpp"
#include "harness/api/draw/call_mix.hpp"
#include "harness/api/driver.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/node_numbering.hpp"
#include "targets/engine/api/api_description.hpp"
#include "tests/harness/api/fake_service.hpp"

namespace faultline::api::comparison_test {

struct FakeTransport final : Transport {
  FakeTransport(FakeService& its_service, NodeId its_node) : service(its_service), node(its_node) {}
  Task<Reply> send(const Call& call, const Json& arguments, Duration timeout) override {
    return service.serve(node, call, arguments, timeout);
  }
  FakeService& service;
  NodeId node;
};

std::shared_ptr<const TestedApi> store_api() {
  auto api = std::make_shared<TestedApi>(*folder::built_in_api(R"({"port": 1,
    "pools": {"key": {"key": {"any": ["a", "b"]}}},
    "operations": [{"f": "touch", "http": "POST /", "value": {"pool": "key"}},
                   {"f": "put", "http": "PUT /", "value": {"pool": "key"}},
                   {"f": "get", "http": "GET /", "value": {"pool": "key"}},
                   {"f": "list", "http": "GET /"}]})"));
  api->knows_lifetimes = false;
  return api;
}

// Writes until three calls have succeeded, and then compares on every occasion.
class FakeRun {
 public:
  FakeRun(Quirks quirks, ServiceBug bug, std::uint64_t seed)
      : rng_(seed), service_(quirks, bug, rng_) {}

  Report verdict(bool is_healed = true) {
    DriverSetup setup{
        api_, [this](NodeId node, int) { return std::make_unique<FakeTransport>(service_, node); }};
    setup.is_healed = [is_healed] { return is_healed; };
    driver_ = make_driver(setup, service_, service_);
    service_.run(play());
    return make_answer_check()->check(history_);
  }

  // The run then also upgrades each node to a version that changes its answers in this way.
  Report verdict_of_upgrade(std::function<void(Json&)> change) {
    change_ = std::move(change);
    return verdict();
  }

 private:
  void record(Op event) {
    event.time = service_.clock().now();
    driver_->see(event);
    history_.push_back(event);
  }

  Task<> play() {
    const CallMix mix(api_, std::nullopt);
    const std::unique_ptr<Client> client = driver_->connect(0);
    for (std::size_t i = 0, written = 0; written < 3; ++i) {
      const Op op = mix.draw(api_->calls[i % 2], rng_);
      record(op);
      const Op done = co_await client->invoke(op);
      record(done);
      written += done.type == OpType::ok ? 1 : 0;
    }
    for (const char* const occasion : kEach) co_await compare(occasion);
    for (NodeId node = 0; change_ && node < service_.size(); ++node) {
      service_.upgrade(node, change_);
      Op op = invocation(kUpgrade, Value::List{node_name(node), "2"});
      op.process = kNemesis;
      record(op);
      record(completion(op, OpType::info));
      co_await compare("leaders");
    }
  }

  Task<> compare(const char* occasion) {
    Op op = invocation(kCompareAnswers, occasion);
    op.process = kNemesis;
    const Op done = co_await driver_->compare(op);
    record(done);
  }

  static constexpr std::array kEach{"nodes", "leaders", "restart"};
  const std::shared_ptr<const TestedApi> api_ = store_api();
  Rng rng_;
  FakeService service_;
  std::unique_ptr<ApiDriver> driver_;
  History history_;
  std::function<void(Json&)> change_;
};

Quirks quirks_of(std::uint64_t bits) {
  const auto has = [bits](int bit) { return (bits >> bit & 1) != 0; };
  return {has(0), has(1), has(2), has(3), has(4), has(5)};
}

TEST(ApiComparison, NoMixOfQuirksRaisesAnAlarm) {
  for (std::uint64_t seed = 0; seed < 2'048; ++seed) {
    const Report report = FakeRun(quirks_of(seed), ServiceBug::none, seed).verdict();
    ASSERT_NE(report.verdict, Verdict::invalid) << "seed " << seed << ": " << report.reason;
    ASSERT_TRUE(report.verdict == Verdict::valid || quirks_of(seed).expires) << "seed " << seed;
  }
}

TEST(ApiComparison, NoMixOfQuirksHidesABug) {
  using enum ServiceBug;
  const std::map<ServiceBug, std::string> identities{{local_clock, "/items/*/at"},
                                                     {lost_field, "/items/*/at"},
                                                     {lost_order, "/items"},
                                                     {hangs, "touch"},
                                                     {dead_read, "list"}};
  for (const auto& [bug, identity] : identities) {
    for (std::uint64_t seed = 0; seed < 32; ++seed) {
      const Report report = FakeRun(quirks_of(seed), bug, seed).verdict();
      ASSERT_THAT(report.findings, testing::Contains(testing::Field(&Finding::identity,
                                                                    testing::EndsWith(identity))))
          << identity << ", seed " << seed << ": " << report.reason;
    }
  }
}

TEST(ApiComparison, AFollowerMustKeepServingARead) {
  EXPECT_THAT(FakeRun({}, ServiceBug::dead_follower, 1).verdict().reason,
              testing::StartsWith("list got no answer"));
}

TEST(ApiComparison, ADeposedLeaderIsReadBeforeARestartRepairsIt) {
  EXPECT_THAT(FakeRun({}, ServiceBug::deposed_forgets, 1).verdict().reason,
              testing::EndsWith("nothing at n1 after a change of the leader"));
}

TEST(ApiComparison, ANewVersionMayAddAnyFieldAndDropAPlainOne) {
  for (std::uint64_t seed = 0; seed < 32; ++seed) {
    Quirks quirks = quirks_of(seed);
    quirks.forwards = seed % 3 == 0;
    const Report report =
        FakeRun(quirks, ServiceBug::none, seed).verdict_of_upgrade([](Json& answer) {
          if (!answer["items"].empty()) answer["zones"] = {"east"};
          answer["sizes"] = {{"17", 1}};
          for (Json& item : answer["items"]) {
            item.erase("at");
            if (item["n"] == 0) item.erase("n");
          }
        });
    ASSERT_EQ(report.verdict, Verdict::valid) << "seed " << seed << ": " << report.reason;
  }
}

TEST(ApiComparison, ANewVersionMayNotLoseData) {
  const auto reason = [](std::function<void(Json&)> change) {
    return FakeRun({}, ServiceBug::none, 1).verdict_of_upgrade(std::move(change)).reason;
  };
  EXPECT_THAT(reason([](Json& answer) {
                for (Json& item : answer["items"]) {
                  if (item["n"] == 0) item.erase("at");
                }
              }),
              testing::HasSubstr("/items/0/at was"));
  EXPECT_THAT(reason([](Json& answer) { answer["items"].clear(); }),
              testing::HasSubstr("/items was"));
  EXPECT_THAT(reason([](Json& answer) { answer.erase("items"); }),
              testing::HasSubstr("/items was"));
}

TEST(ApiComparison, ARunWhoseReadsAreAllRefusedIsUnknown) {
  const Report report = FakeRun({}, ServiceBug::refuses_reads, 1).verdict();
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_THAT(report.reason, testing::HasSubstr("no compared read has shown the effect"));
}

TEST(ApiComparison, ARunThatComparesNothingIsUnknown) {
  const Report report = FakeRun({}, ServiceBug::local_clock, 1).verdict(false);
  EXPECT_EQ(report.verdict, Verdict::unknown);
  EXPECT_THAT(report.reason, testing::HasSubstr("a fault is in force"));
}

}  // namespace faultline::api::comparison_test

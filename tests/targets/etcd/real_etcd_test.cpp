// The client and the target against the etcd that is installed here: on loopback, as an ordinary
// cluster of processes that die with the test.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <limits>

#include "harness/core/tools/all_of.hpp"
#include "targets/etcd/etcd_client.hpp"
#include "targets/etcd/etcd_request.hpp"
#include "targets/etcd/etcd_status.hpp"
#include "targets/etcd/lock_client.hpp"
#include "tests/targets/etcd/real_cluster.hpp"

namespace faultline::etcd {
namespace {

Task<> ask(Environment& environment, std::uint16_t port, EtcdStatuses& out) {
  EtcdStatuses statuses = co_await ask_all(environment, port, AskFor::status_and_health, kSecond);
  out = std::move(statuses);
}

TEST_F(RealEtcd, CarriesOutEveryOp) {
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  const Op read = invocation(f::kRead, {}, 7);
  const auto value = [&] { return invoke(0, read).value; };
  const auto type = [&](Symbol f, Value argument) {
    return invoke(0, invocation(f, std::move(argument), 7)).type;
  };
  EXPECT_EQ(invoke(0, read), completion(read, OpType::ok));
  EXPECT_EQ(type(f::kCas, Value(1, 2)), OpType::fail) << "absent is not 1";
  EXPECT_EQ(type(f::kWrite, 1), OpType::ok);
  EXPECT_EQ(value(), Value(1));
  EXPECT_EQ(type(f::kCas, Value(1, 2)), OpType::ok);
  EXPECT_EQ(type(f::kCas, Value(1, 3)), OpType::fail);
  EXPECT_EQ(value(), Value(2));
  const Value create(Value::List{Value(), Value(9)});
  EXPECT_EQ(type(f::kCas, create), OpType::fail) << "it is there";
  EXPECT_EQ(type(kDelete, {}), OpType::ok);
  EXPECT_EQ(type(kDelete, {}), OpType::ok) << "and again";
  EXPECT_EQ(value(), Value());
  EXPECT_EQ(type(f::kCas, create), OpType::ok);
  EXPECT_EQ(value(), Value(9));
  EXPECT_EQ(type(f::kWrite, std::numeric_limits<std::int64_t>::min()), OpType::ok);
  EXPECT_EQ(value(), Value(std::numeric_limits<std::int64_t>::min()));
  EXPECT_EQ(invoke(0, invocation(f::kRead, {}, 8)).value, Value()) << "another key";
}

TEST_F(RealEtcd, OutlivesItsLeader) {
  const Result<void> started = start_cluster(5);
  ASSERT_TRUE(started) << started.error().message;
  const std::optional<Leader> led = leader();
  ASSERT_TRUE(led);
  ASSERT_GT(led->term.value_or(0), 0U);
  const NodeId first = led->node;
  EXPECT_EQ(invoke(first, invocation(f::kWrite, 1, 7)).type, OpType::ok);
  EXPECT_TRUE(environment->kill(first));
  std::optional<Leader> second = led;
  while (!second || second->node == first) {
    sleep(50 * kMillisecond);
    second = leader();
  }
  EXPECT_EQ(invoke(first, invocation(f::kRead, {}, 7)).value, Value(1)) << "home is dead";
  EXPECT_TRUE(environment->start(first));
  bool rejoined = false;
  for (int i = 0; i < 600 && !rejoined; ++i) {
    sleep(50 * kMillisecond);
    EtcdStatuses statuses;
    environment->run(ask(*environment, options.client.port, statuses));
    const auto& status = statuses[static_cast<std::size_t>(first)];
    rejoined = status && status->healthy && status->leader != 0;
  }
  EXPECT_TRUE(rejoined);
  EXPECT_EQ(invoke(first, invocation(f::kRead, {}, 7)).value, Value(1));
}

TEST_F(RealEtcd, WithoutAQuorumWritesAreUnknownAndReadsFail) {
  const Result<void> started = start_cluster(3);
  ASSERT_TRUE(started) << started.error().message;
  EXPECT_EQ(invoke(0, invocation(f::kWrite, 1, 7)).type, OpType::ok);
  EXPECT_TRUE(environment->pause(1));
  EXPECT_TRUE(environment->kill(2));
  options.client.op_timeout = 500 * kMillisecond;
  const auto outcome = [&](NodeId home, Op op) {
    const std::unique_ptr<Client> hasty = make_etcd_client(*environment, home, options.client);
    environment->run(invoke_one(*hasty, op));
    return op.type;
  };
  EXPECT_EQ(outcome(0, invocation(f::kWrite, 2, 7)), OpType::info);
  EXPECT_EQ(outcome(0, invocation(f::kRead, {}, 7)), OpType::fail);
  EXPECT_EQ(outcome(1, invocation(f::kWrite, 3, 7)), OpType::info) << "paused";
  EXPECT_EQ(outcome(1, invocation(f::kRead, {}, 7)), OpType::fail) << "paused";
  EXPECT_TRUE(environment->resume(1));
}

const Op kAcquireOp = invocation(Symbol::of("acquire"), {}, 7);
const Op kReleaseOp = invocation(Symbol::of("release"), {}, 7);

TEST_F(RealEtcd, ALockHasOneHolderAndGrowingTokens) {
  options.object = "lock";
  options.locks.timeout = 8 * kSecond;  // A quarter of it must suffice to revoke a lease.
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  const std::unique_ptr<Client> a = target->connect(*environment, 0, 0);
  const std::unique_ptr<Client> b = target->connect(*environment, 0, 1);
  const auto ask = [&](Client& client, Op op) {
    environment->run(invoke_one(client, op));
    return op;
  };
  const Op first = ask(*a, kAcquireOp);
  ASSERT_EQ(first.type, OpType::ok) << to_string(first);
  EXPECT_EQ(ask(*b, kAcquireOp), completion(kAcquireOp, OpType::fail, kTimeout)) << "a has it";
  EXPECT_EQ(ask(*b, invocation(Symbol::of("acquire"), {}, 8)).type, OpType::ok) << "another lock";
  EXPECT_EQ(ask(*a, kReleaseOp).type, OpType::ok);
  const Op second = ask(*b, kAcquireOp);
  ASSERT_EQ(second.type, OpType::ok) << to_string(second);
  EXPECT_GT(second.value.integer(), first.value.integer());
}

// The published finding: who waits until his lease has run out is granted the lock all the same.
// Etcd 3.5.16 refuses it.
TEST_F(RealEtcd, ALockIsGrantedOnALeaseThatHasRunOut) {
  options.object = "lock";
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  const std::unique_ptr<Client> holder = target->connect(*environment, 0, 0);
  Op held = kAcquireOp;
  environment->run(invoke_one(*holder, held));
  ASSERT_EQ(held.type, OpType::ok) << to_string(held);

  const LockOptions careless{.kept_alive = false, .timeout = 20 * kSecond};
  const auto waiter = make_lock_client(*environment, 0, options.client, careless);
  const auto wait = [&]() -> Task<Op> {
    Op done = co_await waiter->invoke(kAcquireOp);
    co_return done;
  };
  const auto release = [&]() -> Task<Op> {
    Clock& clock = environment->clock();
    co_await sleep_until(clock, clock.now() + 4 * kSecond);
    Op done = co_await holder->invoke(kReleaseOp);
    co_return done;
  };
  std::vector<Op> done;
  const auto both = [&]() -> Task<> {
    std::vector<Task<Op>> tasks;
    tasks.push_back(wait());
    tasks.push_back(release());
    done = co_await all_of(std::move(tasks));
  };
  environment->run(both());
  EXPECT_EQ(done[1].type, OpType::ok) << to_string(done[1]);
  if (!installed_version()->starts_with("3.4.")) {
    EXPECT_EQ(done[0].type, OpType::fail) << to_string(done[0]);
    return;
  }
  EXPECT_EQ(done[0], completion(kAcquireOp, OpType::ok)) << "and its key is gone, so no token";
  const std::unique_ptr<Client> third = target->connect(*environment, 0, 2);
  Op again = kAcquireOp;
  environment->run(invoke_one(*third, again));
  EXPECT_EQ(again.type, OpType::ok) << "two holders: " << to_string(again);
}

Op put(std::int64_t group, std::int64_t value) {
  return invocation(Symbol::of("put"), Value(0, value), group);
}

// The values that a watch told of, or what came of it instead.
Value told(const Op& watch) {
  if (watch.type != OpType::ok) return watch.error.name();
  Value::List values;
  for (const Value& event : watch.value.items()) values.push_back(event.list()[2]);
  return Value(std::move(values));
}

TEST_F(RealEtcd, AWatcherIsToldOfEveryChangeThoughItsNodeDies) {
  options.object = "watch";
  const Result<void> started = start_cluster(3);
  ASSERT_TRUE(started) << started.error().message;
  const std::optional<Leader> led = leader();
  ASSERT_TRUE(led);
  const NodeId writing = led->node;  // so that there is no election
  const NodeId watching = (writing + 1) % 3;
  const std::unique_ptr<Client> watcher = target->connect(*environment, watching, 0);
  const auto watch = [&] {
    Op op = invocation(Symbol::of("watch"), {}, 7);
    environment->run(invoke_one(*watcher, op));
    return told(op);
  };
  EXPECT_EQ(invoke(writing, put(7, 1)).type, OpType::ok);
  EXPECT_EQ(watch(), Value(Value::List())) << "it begins here";
  for (const int value : {2, 3, 4}) EXPECT_EQ(invoke(writing, put(7, value)).type, OpType::ok);
  EXPECT_EQ(invoke(writing, put(70, 5)).type, OpType::ok) << "another group";
  EXPECT_EQ(watch(), Value(Value::List{2, 3, 4}));
  EXPECT_EQ(watch(), Value(Value::List()));
  EXPECT_EQ(invoke(writing, put(7, 6)).type, OpType::ok);
  EXPECT_TRUE(environment->kill(watching));
  EXPECT_EQ(invoke(writing, put(7, 7)).type, OpType::ok);
  EXPECT_EQ(watch(), Value(Value::List{6, 7}));
}

// Returns whether the first change, which has revision 2, has been compacted away.
bool is_compacted(LoopbackEnvironment& environment, std::uint16_t port) {
  HttpConnection connection(environment, 0, port);
  const HttpRequest request{"/v3/kv/range", R"({"key":"azc=","revision":"2"})"};
  const HttpTimeouts timeouts{kSecond, kSecond};
  HttpAnswer answer;
  const auto main = [&]() -> Task<> { answer = co_await connection.ask(request, timeouts); };
  environment.run(main());
  return answer.body.find("has been compacted") != std::string::npos;
}

TEST_F(RealEtcd, AWatcherThatComesTooLateIsToldSo) {
  options.object = "watch";
  options.history = kSecond;
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  const std::unique_ptr<Client> watcher = target->connect(*environment, 0, 0);
  const auto watch = [&](std::int64_t group) {
    Op op = invocation(Symbol::of("watch"), {}, group);
    environment->run(invoke_one(*watcher, op));
    return told(op);
  };
  EXPECT_EQ(watch(7), Value(Value::List()));
  EXPECT_EQ(watch(8), Value(Value::List())) << "the first one is cut";
  for (int value = 1; value <= 200 && !is_compacted(*environment, options.client.port); ++value) {
    EXPECT_EQ(invoke(0, put(7, value)).type, OpType::ok);
    sleep(150 * kMillisecond);
  }
  EXPECT_EQ(watch(7), Value("compacted"));
  EXPECT_EQ(watch(7), Value(Value::List())) << "it begins anew";
  EXPECT_EQ(invoke(0, put(7, 99)).type, OpType::ok);
  EXPECT_EQ(watch(7), Value(Value::List{99}));
}

TEST_F(RealEtcd, AnElectionHasOneLeaderAtATime) {
  options.object = "election";
  options.locks.timeout = 8 * kSecond;  // A quarter of it must suffice to revoke a lease.
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  const std::unique_ptr<Client> a = target->connect(*environment, 0, 0);
  const std::unique_ptr<Client> b = target->connect(*environment, 0, 1);
  const auto ask = [&](Client& client, const char* f, Value value = {}) {
    Op op = invocation(Symbol::of(f), std::move(value), 7);
    environment->run(invoke_one(client, op));
    return op;
  };
  EXPECT_EQ(ask(*b, "observe").value, Value());
  const Op first = ask(*a, "campaign", 1);
  ASSERT_EQ(first.type, OpType::ok) << to_string(first);
  EXPECT_EQ(ask(*b, "observe").value, Value(first.value.integer(), 1));
  EXPECT_EQ(ask(*a, "proclaim", 2).type, OpType::ok);
  EXPECT_EQ(ask(*b, "observe").value, Value(first.value.integer(), 2));
  EXPECT_EQ(ask(*b, "campaign", 3).error, kTimeout) << "a leads";
  EXPECT_EQ(ask(*a, "resign").type, OpType::ok);
  EXPECT_EQ(ask(*a, "proclaim", 4).error, Symbol::of("not-leading"));
  const Op second = ask(*b, "campaign", 5);
  ASSERT_EQ(second.type, OpType::ok) << to_string(second);
  EXPECT_GT(second.value.integer(), first.value.integer());
  EXPECT_EQ(ask(*a, "observe").value, Value(second.value.integer(), 5));
}

TEST_F(RealEtcd, AServiceLivesAsLongAsItIsRenewed) {
  options.object = "service";
  const Result<void> started = start_cluster(1);
  ASSERT_TRUE(started) << started.error().message;
  const std::unique_ptr<Client> service = target->connect(*environment, 0, 0);
  const auto ask = [&](const char* f, Value value = {}) {
    Op op = invocation(Symbol::of(f), std::move(value), 7);
    environment->run(invoke_one(*service, op));
    return op;
  };
  EXPECT_EQ(ask("renew").error, Symbol::of("gone"));
  constexpr int kLifeSeconds = 3;
  EXPECT_EQ(ask("register", Value(5, kLifeSeconds)).type, OpType::ok);
  const Time end = environment->clock().now() + (kLifeSeconds + 1) * kSecond;
  while (environment->clock().now() < end) {
    sleep(200 * kMillisecond);
    EXPECT_EQ(ask("renew").type, OpType::ok);
    EXPECT_EQ(ask("discover").value, Value(Value::List{5}));
  }
  for (int i = 0; i < 300 && !ask("discover").value.items().empty(); ++i) sleep(100 * kMillisecond);
  EXPECT_EQ(ask("discover").value, Value(Value::List()));
  EXPECT_EQ(ask("renew").error, Symbol::of("gone"));
}

TEST_F(RealEtcd, TheUsersSettingsAreNotForThisCluster) {
  ::setenv("ETCD_NAME", "mine", 1);
  ::setenv("ETCD_AUTO_COMPACTION_RETENTION", "nonsense", 1);
  const Result<void> started = start_cluster(1);
  ::unsetenv("ETCD_NAME");
  ::unsetenv("ETCD_AUTO_COMPACTION_RETENTION");
  EXPECT_TRUE(started) << started.error().message;
}

// Returns the environment variables of the process: "NAME=value", each ended by a 0.
std::string surroundings(pid_t process) {
  std::ifstream file(fmt::format("/proc/{}/environ", process));
  return std::string(std::istreambuf_iterator<char>(file), {});
}

// A node would reach its peers through them if the peers were not on loopback.
TEST_F(RealEtcd, TheUsersProxiesAreNotForThisCluster) {
  const auto names = {"http_proxy", "HTTP_PROXY", "https_proxy", "HTTPS_PROXY",
                      "all_proxy",  "ALL_PROXY",  "no_proxy",    "NO_PROXY"};
  for (const char* name : names) ::setenv(name, "http://127.0.0.1:9", 1);
  const Result<void> started = start_cluster(1);
  for (const char* name : names) ::unsetenv(name);
  ASSERT_TRUE(started) << started.error().message;
  const std::string found = surroundings(environment->process(0));
  EXPECT_NE(found.find("PATH="), std::string::npos) << found;
  EXPECT_EQ(found.find("127.0.0.1:9"), std::string::npos) << found;
}

TEST_F(RealEtcd, ANodeThatDiesAtItsStartIsShownWithItsLastWords) {
  options.election_timeout = 150 * kMillisecond;  // etcd wants five heartbeats
  const Result<void> started = start_cluster(1);
  ASSERT_FALSE(started);
  const std::string& message = started.error().message;
  EXPECT_EQ(message.find("etcd: n1 exited with status 1 as soon as it was started; its log ends:"),
            0U)
      << message;
  EXPECT_NE(message.find("election-timeout"), std::string::npos) << message;
}

}  // namespace
}  // namespace faultline::etcd

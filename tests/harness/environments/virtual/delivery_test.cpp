// How bytes and datagrams reach the other side when links fail, queues fill and sockets close.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cerrno>
#include <memory>
#include <tuple>

#include "harness/environments/virtual/files/pipes.hpp"
#include "harness/environments/virtual/network/local_datagrams.hpp"
#include "tests/harness/environments/virtual/sockets_fixture.hpp"

namespace faultline::virtual_time {
namespace {

struct WakeCounter final : Sleeper {
  void wake(std::uint64_t /*wait*/) override { ++count; }
  int count = 0;
};

TEST_F(SocketsTest, AWriterThatFoundNoRoomIsWokenWhenHalfIsRead) {
  const auto [one, other] = Stream::make_pair(exchange, 0, Transport::local);
  one->nonblocking = true;
  EXPECT_EQ(one->write(std::string(1 << 20, 'x')), 256 << 10);
  EXPECT_EQ(one->write("x"), -EAGAIN);
  WakeCounter writer;
  one->wait(writer, 1);
  std::string bytes;
  other->read(bytes, 1000);
  EXPECT_EQ(writer.count, 0);
  other->read(bytes, 200 << 10);
  EXPECT_EQ(writer.count, 1);
}

TEST_F(SocketsTest, APacketThatCanNeverFitIsRefused) {
  const auto [one, other] = Stream::make_pair(exchange, 0, Transport::local_packets);
  EXPECT_EQ(one->write(std::string(1 << 20, 'x')), -EMSGSIZE);
}

TEST_F(SocketsTest, ASocketOutlivesItsPeer) {
  auto [one, other] = Stream::make_pair(exchange, 0, Transport::local);
  one->write("x");
  one.reset();
  EXPECT_EQ(read(*other), "x");
  EXPECT_EQ(other->shutdown(SHUT_WR), 0);
}

TEST_F(SocketsTest, ABrokenConnectionCannotBeMadeAgain) {
  const auto [client, server] = connected();
  server->abort_at_close(true);
  server->end();
  pass(kSecond);
  EXPECT_EQ(client->connect({kFirst, 2000}), -ECONNABORTED);
}

TEST_F(SocketsTest, AConnectionIsAskedForAgainUntilBothWaysAreOpen) {
  const auto door = listener(0, {0, 2000});
  const auto client = stream(1);
  links.cut({{0, 1}});
  client->connect({kFirst, 2000});
  pass(2 * kSecond);
  EXPECT_TRUE(client->is_connecting());
  EXPECT_EQ(door->ready(), 0U);
  links.heal();
  pass(10 * kSecond);
  EXPECT_EQ(client->write("x"), 1);
}

TEST_F(SocketsTest, AClientThatClosesWhileItConnectsLeavesNoConnection) {
  const auto door = listener(0, {0, 2000});
  const auto early = stream(1);
  early->connect({kFirst, 2000});
  early->end();
  pass(kSecond);
  EXPECT_EQ(door->ready(), 0U);
  const auto late = stream(1);
  late->connect({kFirst, 2000});
  while (door->ready() == 0) pass(10 * kMicrosecond);
  late->end();
  pass(kSecond);
  std::shared_ptr<Stream> server;
  ASSERT_EQ(door->accept(server), 0);
  EXPECT_EQ(server->take_error(), ECONNRESET);
}

TEST_F(SocketsTest, AClosedSocketDoesNotAskAgain) {
  links.cut({{1, 0}});
  const auto client = stream(1);
  client->connect({kFirst, 2000});
  client->end();
  pass(2 * kSecond);
  EXPECT_EQ(world.next_event(), kNever);
}

TEST_F(SocketsTest, AListenerThatClosesEndsWhatItHasNotAccepted) {
  const auto door = listener(0, {0, 2000});
  const auto client = stream(1);
  client->connect({kFirst, 2000});
  pass(5 * kSecond);
  door->end();
  pass(5 * kSecond);
  EXPECT_EQ(read(*client), "");
  EXPECT_EQ(world.next_event(), kNever);
  EXPECT_EQ(stream(0)->bind({0, 2000}), 0);
}

// The server has given up its connection during a cut, which has healed since.
class AbandonedConnectionTest : public SocketsTest {
 protected:
  void SetUp() override {
    std::tie(client, server) = connected();
    set(*server, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
    links.cut({{0, 1}, {1, 0}});
    server->write("x");
    pass(5 * kSecond);
    links.heal();
  }

  std::shared_ptr<Stream> client;
  std::shared_ptr<Stream> server;
};

TEST_F(AbandonedConnectionTest, KeepaliveLearnsThatThePeerHasGivenUp) {
  set(*client, IPPROTO_TCP, TCP_KEEPIDLE, 10);
  set(*client, SOL_SOCKET, SO_KEEPALIVE, 1);
  pass(20 * kSecond);
  EXPECT_EQ(client->take_error(), ECONNRESET);
}

TEST_F(AbandonedConnectionTest, TheFirstErrorOfAConnectionStays) {
  client->write("y");
  pass(5 * kSecond);
  EXPECT_EQ(server->take_error(), ETIMEDOUT);
}

TEST_F(SocketsTest, ASegmentIsSentAgainAfter200MillisecondsAtFirst) {
  const auto [client, server] = connected();
  links.cut({{1, 0}});
  client->write("x");
  pass(kMillisecond);
  links.heal();
  pass(190 * kMillisecond);
  EXPECT_EQ(server->unread(), 0U);
  pass(kSecond);
  EXPECT_EQ(server->unread(), 1U);
}

TEST_F(SocketsTest, AnAddressIsTakenOnlyOnItsHostAndForItsTransport) {
  const auto door = listener(0, {kFirst, 2000});
  const auto datagrams = std::make_shared<Datagrams>(exchange, 0, Transport::udp);
  const auto inside = stream(0);
  const auto elsewhere = stream(1);
  EXPECT_EQ(datagrams->bind({kFirst, 2000}), 0);
  EXPECT_EQ(inside->bind({kLoopback, 2000}), 0);
  EXPECT_EQ(elsewhere->bind({0, 2000}), 0);
}

TEST_F(SocketsTest, AClosedListenerDoesNotHideOneOnAnyAddress) {
  listener(0, {kFirst, 2000})->end();
  const auto [client, server] = connected();
  EXPECT_EQ(client->write("x"), 1);
}

TEST_F(SocketsTest, ACutTakesTheDatagramsInFlightAndTheirRefusals) {
  const auto server = std::make_shared<Datagrams>(exchange, 0, Transport::udp);
  const auto client = std::make_shared<Datagrams>(exchange, kClients, Transport::udp);
  server->bind({0, 53});
  client->connect({kFirst, 53});
  client->write("x");
  links.cut({{kClients, 0}});
  pass(kSecond);
  EXPECT_EQ(server->unread(), 0U);
  server->end();
  links.cut({{0, kClients}});
  client->write("x");
  pass(kSecond);
  EXPECT_EQ(client->take_error(), 0);
  EXPECT_EQ(world.next_event(), kNever);
}

TEST_F(SocketsTest, DatagramsThatNobodyReadsAreDroppedInTheEnd) {
  const auto server = std::make_shared<Datagrams>(exchange, 0, Transport::udp);
  const auto client = std::make_shared<Datagrams>(exchange, 0, Transport::udp);
  server->bind({0, 53});
  for (int i = 0; i < 5000; ++i) client->send({"x", Address{kLoopback, 53}});
  pass(kMillisecond);
  Received got;
  int count = 0;
  while (server->receive(got, 1, false) == 1) ++count;
  EXPECT_EQ(count, 4096);
  EXPECT_EQ(got.from.ip, kLoopback);
}

TEST_F(SocketsTest, SendersOfLocalDatagramsAreWokenByRoomOrByTheEnd) {
  const Address name{0, 0, std::string("\0name", 5)};
  const auto receiver = std::make_shared<LocalDatagrams>(exchange, 0);
  const auto sender = std::make_shared<LocalDatagrams>(exchange, 0);
  EXPECT_EQ(sender->connect(name), -ECONNREFUSED);
  receiver->bind(name);
  EXPECT_EQ(sender->connect(name), 0);
  const auto [one, other] = LocalDatagrams::make_pair(exchange, 0);
  WakeCounter writer;
  while (one->ready() == kWritable) one->write("x");
  one->wait(writer, 1);
  read(*other);
  EXPECT_EQ(writer.count, 1);
  while (sender->write("x") == 1) continue;
  sender->wait(writer, 2);
  receiver->end();
  EXPECT_EQ(writer.count, 2);
}

// So what is left out of a run changes little of what comes long after it.
TEST(NetworkRounds, DelaysDoNotDependOnWhatWasSentInEarlierRounds) {
  const auto delay_after = [](int earlier) {
    WorldClock clock{};
    World world{clock, Rng(1)};
    sim::Network links{2, sim::LinkBehaviour::of_latency(kMillisecond), Rng(2)};
    Exchange exchange{world, links, 2};
    for (int i = 0; i < earlier; ++i) exchange.delay(0, 1, 10);
    world.advance(kSecond);
    return std::pair(exchange.delay(0, 1, 10), world.chance().next());
  };
  EXPECT_TRUE(delay_after(0) == delay_after(5));
}

TEST_F(SocketsTest, OnlyLinksBetweenNodesLosePackets) {
  int lost = 0;
  for (int i = 0; i < 3000; ++i) {
    ASSERT_TRUE(exchange.delay(kClients, 0, 10));
    ASSERT_TRUE(exchange.delay(0, 0, 10) == 10 * kMicrosecond);
    lost += exchange.delay(0, 1, 10) ? 0 : 1;
  }
  EXPECT_GT(lost, 0);
}

TEST_F(SocketsTest, WhatWaitedForAnAcknowledgementGoesOnAsSoonAsItComes) {
  const auto [client, server] = connected();
  links.cut({{0, 1}});
  client->write("x");
  client->write("y");
  pass(20 * kMillisecond);
  links.heal();
  server->write("z");
  pass(20 * kMillisecond);
  EXPECT_EQ(read(*server), "xy");
}

TEST_F(SocketsTest, WhatWaitsBehindALostSegmentFollowsItAtOnce) {
  const auto [client, server] = connected();
  links.cut({{0, 1}, {1, 0}});
  client->write("a");  // It is sent again after 6.2 s and after 12.6 s.
  pass(12 * kSecond);
  client->write("b");
  links.cut({});
  pass(kSecond);
  EXPECT_EQ(read(*server), "ab");
}

TEST_F(SocketsTest, WithAResendIntervalALongCutIsOverSoon) {
  exchange.resend_interval = 200 * kMillisecond;
  const auto [client, server] = connected();
  links.cut({{0, 1}, {1, 0}});
  client->write("a");
  pass(30 * kSecond);
  links.cut({});
  pass(300 * kMillisecond);
  EXPECT_EQ(read(*server), "a");
}

TEST_F(SocketsTest, ASilentConnectionWithoutKeepaliveSurvivesAnyCut) {
  const auto [client, server] = connected();
  links.cut({{0, 1}, {1, 0}});
  pass(100'000 * kSecond);
  EXPECT_EQ(client->take_error(), 0);
}

}  // namespace
}  // namespace faultline::virtual_time

// Tests which packets the other hosts receive from a host whose power has failed.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cerrno>
#include <memory>
#include <string>

#include "tests/harness/environments/virtual/sockets_fixture.hpp"

namespace faultline::virtual_time {
namespace {

// The power of host 0 fails.
class WithoutPower : public SocketsTest {
 protected:
  static std::string error(int number) { return "error " + std::to_string(number); }
  void fail(std::shared_ptr<Stream> of_host) {
    exchange.cut_power(0);
    of_host->end();
    of_host.reset();
  }
  static void keep_alive(Stream& stream) {
    set(stream, IPPROTO_TCP, TCP_KEEPIDLE, 10);
    set(stream, IPPROTO_TCP, TCP_KEEPINTVL, 1);
    set(stream, SOL_SOCKET, SO_KEEPALIVE, 1);
  }
};

TEST_F(WithoutPower, WhatHasLeftArrivesButTheEndIsNotSent) {
  auto [client, server] = connected();
  server->write("left");
  server->send({.bytes = "corked", .has_more = true});
  fail(std::move(server));
  pass(60 * kSecond);
  EXPECT_EQ(read(*client), "left");
  exchange.restore_power(0);
  pass(60 * kSecond);
  EXPECT_EQ(read(*client), error(EAGAIN));
}

TEST_F(WithoutPower, NothingIsSentAgainEvenAfterTheBoot) {
  for (const bool was_closed : {false, true}) {
    const auto [client, server] = connected();
    links.cut({{0, 1}});
    server->write("lost");
    if (was_closed) server->end();
    pass(50 * kMillisecond);
    exchange.cut_power(0);
    if (!was_closed) server->end();
    links.heal();
    exchange.restore_power(0);
    pass(60 * kSecond);
    EXPECT_EQ(read(*client), error(EAGAIN)) << was_closed;
  }
}

TEST_F(WithoutPower, APacketThatACutTakesOnItsWayIsNotSentAgain) {
  auto [client, server] = connected();
  server->write("lost");
  fail(std::move(server));
  links.cut({{0, 1}});
  pass(50 * kMillisecond);
  links.heal();
  pass(60 * kSecond);
  EXPECT_EQ(read(*client), error(EAGAIN));
}

TEST_F(WithoutPower, WhatDidNotFitIntoTheReceiversBufferIsGone) {
  for (const Duration before : {Duration{0}, kSecond}) {
    auto [client, server] = connected();
    for (int i = 0; i < 10; ++i) server->write(std::string(100'000, 'x'));
    server->shutdown(SHUT_WR);
    pass(before);
    fail(std::move(server));
    pass(kSecond);
    EXPECT_EQ(read(*client).size(), 128U << 10);
    EXPECT_EQ(read(*client), error(EAGAIN));
    exchange.restore_power(0);
  }
}

TEST_F(WithoutPower, DataGetsItsResetOnlyAfterTheBoot) {
  auto [client, server] = connected();
  client->write("unread");
  pass(kSecond);
  fail(std::move(server));
  client->write("more");
  pass(10 * kSecond);
  EXPECT_EQ(read(*client), error(EAGAIN));
  exchange.restore_power(0);
  pass(20 * kSecond);
  EXPECT_EQ(read(*client), error(ECONNRESET));
}

TEST_F(WithoutPower, KeepaliveTimesOutOrFindsTheHostAfterItsBoot) {
  for (const bool boots : {true, false}) {
    auto [client, server] = connected();
    keep_alive(*client);
    fail(std::move(server));
    pass(8 * kSecond);
    EXPECT_EQ(read(*client), error(EAGAIN));
    if (boots) exchange.restore_power(0);
    pass(20 * kSecond);
    EXPECT_EQ(read(*client), error(boots ? ECONNRESET : ETIMEDOUT));
  }
}

TEST_F(WithoutPower, AConnectionIsRefusedOnlyAfterTheBoot) {
  exchange.cut_power(0);
  const auto client = stream(1);
  client->connect({kFirst, 2000});
  pass(10 * kSecond);
  EXPECT_TRUE(client->is_connecting());
  exchange.restore_power(0);
  pass(10 * kSecond);
  EXPECT_EQ(client->take_error(), ECONNREFUSED);
}

TEST_F(WithoutPower, AClientOfTheTestIsResetAtTheBoot) {
  const auto door = listener(0, {0, 2000});
  const auto client = stream(kClients);
  client->connect({kFirst, 2000});
  pass(kSecond);
  fail(door);
  pass(60 * kSecond);
  EXPECT_EQ(read(*client), error(EAGAIN));
  exchange.restore_power(0);
  EXPECT_EQ(read(*client), error(ECONNRESET));
}

TEST_F(WithoutPower, AHandshakeIsNotReset) {
  const auto door = listener(1, {0, 2000});
  auto client = stream(0);
  client->connect({kFirst + 1, 2000});
  while (door->ready() == 0) pass(10 * kMicrosecond);
  fail(std::move(client));
  pass(kSecond);
  std::shared_ptr<Stream> server;
  ASSERT_EQ(door->accept(server), 0);
  EXPECT_EQ(read(*server), error(EAGAIN));
}

TEST_F(WithoutPower, ADatagramIsRefusedOnlyAfterTheBoot) {
  const auto sender = std::make_shared<Datagrams>(exchange, 1, Transport::udp);
  sender->connect({kFirst, 2000});
  exchange.cut_power(0);
  sender->write("x");
  pass(kSecond);
  EXPECT_EQ(sender->take_error(), 0);
  exchange.restore_power(0);
  sender->write("x");
  pass(kSecond);
  EXPECT_EQ(sender->take_error(), ECONNREFUSED);
}

TEST_F(WithoutPower, ACommandOnTheHostCanUseTheNetwork) {
  const auto door = listener(1, {0, 2000});
  exchange.cut_power(0);
  const auto client = stream(0);
  client->connect({kFirst + 1, 2000});
  pass(kSecond);
  EXPECT_TRUE(client->has_peer());
}

}  // namespace
}  // namespace faultline::virtual_time

// Against a real sshd on the loopback interface; skipped where there is none.
#include "harness/environments/ssh/hand.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/post.hpp>
#include <string>

#include "harness/core/errors.hpp"
#include "tests/harness/environments/ssh/server_test.hpp"

namespace faultline::ssh {
namespace {

using ::testing::HasSubstr;
using HandTest = ServerTest;

TEST_F(HandTest, CarriesOutOneCommandAfterTheOther) {
  Connection connection(loop_, clock_, server_->login());
  Hand hand(connection, clock_, {});
  const std::string odd = "it's $HOME\n\\ `x` \"!";
  const auto first = wait_for(hand.run({"sh", "-c", "cat; echo \"$0\" >&2; exit 3", odd},
                                       10 * kSecond, "what it reads: " + odd));
  ASSERT_TRUE(first) << first.error().message;
  EXPECT_EQ(first->status, 3);
  EXPECT_EQ(first->output, "what it reads: " + odd + "\n" + odd + "\n");
  const auto second = wait_for(hand.run({"printf", "x"}, 10 * kSecond));
  ASSERT_TRUE(second) << second.error().message;
  EXPECT_EQ(second->output, "x");
  EXPECT_EQ(second->status, 0);
}

TEST_F(HandTest, AShellThatIsLostOrHangsIsOpenedAnew) {
  Connection connection(loop_, clock_, server_->login());
  Hand hand(connection, clock_, {});
  const Failure silence = wait_for(hand.run({"sleep", "5"}, kSecond / 5)).error();
  EXPECT_THAT(silence.message, HasSubstr("no answer within 0.2 s"));
  EXPECT_EQ(silence.cause, Failure::Cause::no_answer);
  EXPECT_TRUE(wait_for(hand.run({"true"}, 10 * kSecond)));
  EXPECT_FALSE(wait_for(hand.run({"sh", "-c", "kill -9 $PPID"}, 10 * kSecond)));
  EXPECT_TRUE(wait_for(hand.run({"true"}, 10 * kSecond)));
  clock_.call_at(clock_.now() + kSecond / 5, [&] { server_->kill(); });
  EXPECT_FALSE(wait_for(hand.run({"sleep", "5"}, 10 * kSecond)));
  server_->start();
  EXPECT_TRUE(wait_for(hand.run({"true"}, 10 * kSecond)));
}

TEST_F(HandTest, ALongOutputArrivesWhole) {
  Connection connection(loop_, clock_, server_->login());
  Hand hand(connection, clock_, {});
  const auto ended = wait_for(hand.run({"seq", "100000", "199999"}, 10 * kSecond));
  ASSERT_TRUE(ended) << ended.error().message;
  EXPECT_EQ(ended->output.size(), 7U * 100'000);
}

TEST_F(HandTest, TheTimeoutOfOneCommandDoesNotEndTheNext) {
  ManualClock clock;
  Connection connection(loop_, clock, server_->login());
  Hand hand(connection, clock, {});
  ASSERT_TRUE(wait_for(hand.run({"true"}, kSecond)));
  asio::post(loop_, [&] { asio::post(loop_, [&] { clock.advance(2 * kSecond); }); });
  EXPECT_EQ(error_of(wait_for(hand.run({"true"}, 10 * kSecond))), "");
}

TEST_F(HandTest, AGreetingOfTheShellIsNoOutputOfACommand) {
  server_->fake("sh", R"([ $# = 0 ] || { echo Welcome; sleep 0.05; }; exec /bin/sh "$@")");
  Connection connection(loop_, clock_, server_->login());
  Hand hand(connection, clock_, {});
  EXPECT_EQ(require(Result<Finished>(wait_for(hand.run({"printf", "x"}, 10 * kSecond)))).output,
            "x");
}

TEST_F(HandTest, AShellThatIsLostBetweenTwoCommandsFailsNeither) {
  Connection connection(loop_, clock_, server_->login());
  Hand hand(connection, clock_, {});
  ASSERT_TRUE(wait_for(hand.run({"true"}, 10 * kSecond)));
  connection.give_up();
  // The second of these is on a new connection, so the hand has heard of the loss by then.
  ASSERT_TRUE(run(connection, {"true"}) || run(connection, {"true"}));
  EXPECT_EQ(error_of(wait_for(hand.run({"true"}, 10 * kSecond))), "");
}

TEST_F(HandTest, GivesSudoThePasswordOnceAndSaysWhyItIsRefused) {
  server_->fake("sudo", R"(echo 'a lecture' >&2
for _ in 1 2 3; do
  printf %s "$3" >&2; read -r word
  [ "$word" != secret ] || { shift 3; AS=root exec "$@"; }
done)");
  Connection connection(loop_, clock_, server_->login());
  const auto run_with_password = [&](const char* password) -> Result<Finished> {
    Hand hand(connection, clock_, {true, password});
    return wait_for(hand.run({"printenv", "AS"}, 10 * kSecond));
  };
  EXPECT_EQ(require(run_with_password("secret")).output, "root\n");
  EXPECT_THAT(error_of(run_with_password("wrong")), HasSubstr("refuses the password"));
  EXPECT_THAT(error_of(run_with_password("")), HasSubstr("FAULTLINE_SUDO_PASSWORD"));
  server_->fake("sudo", "echo 'not in sudoers' >&2; exit 1");
  EXPECT_THAT(error_of(run_with_password("")), testing::EndsWith("status 1: not in sudoers"));
}

}  // namespace
}  // namespace faultline::ssh

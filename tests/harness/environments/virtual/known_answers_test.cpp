// The answers that the supervisor gives programs in advance about their files.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "harness/environments/virtual/files/pipes.hpp"
#include "harness/environments/virtual/loading/known_answers.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {
namespace {

class KnownAnswersTest : public ::testing::Test {
 protected:
  static constexpr int kIn = 3;
  static constexpr int kOut = 4;

  KnownAnswersTest() {
    process.index = 1;
    answers->begin(1, 1);
    process.open(kIn, pipe.reader);
    process.open(kOut, pipe.writer);
    process.open(5, epoll);
    pipe.reader->nonblocking = true;
  }
  std::size_t slot(int descriptor) const {
    return answers->first_slot + static_cast<std::size_t>(descriptor);
  }
  // Notes the file, and returns whether its next read needs no stop.
  bool knows_input(int descriptor = kIn) {
    answers->note(descriptor, *process.file(descriptor));
    return answers->descriptors.at(slot(descriptor)) != 0;
  }
  void watch(Epoll& by, std::uint32_t events, int operation = EPOLL_CTL_ADD) const {
    by.control(operation, kIn, *pipe.reader, {events, {}});
  }

  const std::unique_ptr<KnownAnswers> answers = std::make_unique<KnownAnswers>();
  Process process;
  const Pipe::Ends pipe = Pipe::make();
  const std::shared_ptr<Epoll> epoll = std::make_shared<Epoll>();
};

TEST_F(KnownAnswersTest, InputIsKnownIfItIsShortAndNobodyElseCanTakeIt) {
  EXPECT_TRUE(knows_input());
  pipe.writer->write("abc");
  EXPECT_TRUE(knows_input());
  process.open(9, pipe.reader);
  EXPECT_FALSE(knows_input());
  process.close(9);
  pipe.reader->nonblocking = false;
  EXPECT_FALSE(knows_input());
  pipe.reader->nonblocking = true;
  pipe.writer->write(std::string(KnownAnswers::kLongest, 'x'));
  EXPECT_FALSE(knows_input());
}

TEST_F(KnownAnswersTest, RoomIsKnownUntilTheFileChanges) {
  answers->note(kOut, *pipe.writer);
  EXPECT_NE(answers->writable.at(slot(kOut)), 0U);
  EXPECT_EQ(answers->echoes.at(slot(kOut)), std::uint64_t{kIn});
  process.close(kIn);
  EXPECT_EQ(answers->writable.at(slot(kOut)), 0U);
}

TEST_F(KnownAnswersTest, InputIsForgottenWhenItsBufferIsUsedAgain) {
  pipe.writer->write("abc");
  ASSERT_TRUE(knows_input());
  const auto counter = std::make_shared<EventCounter>(1, false);
  counter->nonblocking = true;
  process.open(9, counter);
  for (std::size_t i = 0; i < KnownAnswers::kMostInputs; ++i) knows_input(9);
  EXPECT_EQ(answers->descriptors.at(slot(kIn)), 0U);
}

TEST_F(KnownAnswersTest, TheControllerTakesNothingFromOtherPrograms) {
  pipe.writer->write("abc");
  ASSERT_TRUE(knows_input());
  answers->note(kOut, *pipe.writer);
  answers->begin(2, 2, true);
  Process controller;
  controller.index = 2;
  for (int descriptor = 0; descriptor < static_cast<int>(KnownAnswers::kSlots); ++descriptor) {
    const auto counter = std::make_shared<EventCounter>(1, false);
    counter->nonblocking = true;
    controller.open(descriptor, counter);
    answers->note(descriptor, *counter);
  }
  answers->begin(1, 1);
  EXPECT_EQ(answers->descriptors.at(slot(kIn)), answers->process | kIn | KnownAnswers::kInput);
  EXPECT_EQ(answers->writable.at(slot(kOut)), answers->process | kOut);
}

TEST_F(KnownAnswersTest, AnEventIsForeseenOnlyForOneEdgeTriggeredWatchOfTheSameProcess) {
  const auto is_foreseen = [&] {
    answers->note(kIn, *pipe.reader);
    return answers->notices.at(slot(kIn)).epoll != KnownAnswers::Notice::kNobody;
  };
  watch(*epoll, EPOLLIN);
  EXPECT_FALSE(is_foreseen());
  watch(*epoll, EPOLLIN | EPOLLET, EPOLL_CTL_MOD);
  EXPECT_TRUE(is_foreseen());
  epoll->descriptor.process = 2;
  EXPECT_FALSE(is_foreseen());
  epoll->descriptor.process = 1;
  Epoll other;
  watch(other, EPOLLIN | EPOLLET);
  EXPECT_FALSE(is_foreseen());
}

TEST_F(KnownAnswersTest, ATimerThatIsSetAgainLeavesItsEpoll) {
  WorldClock clock{};
  World world{clock, Rng(1)};
  Alarms alarms{world};
  HostClock host{0, 0, 1000, 0};
  Timer timer(alarms, host, Dial::uptime);
  epoll->control(EPOLL_CTL_ADD, 9, timer, {EPOLLIN, {}});
  timer.set_after(kSecond, 0);
  while (world.skip_to_next()) world.run_next_due();
  EXPECT_TRUE(epoll->tells_only(timer));
  timer.set_after(kSecond, 0);
  EXPECT_EQ(epoll->ready(), 0U);
}

}  // namespace
}  // namespace faultline::virtual_time

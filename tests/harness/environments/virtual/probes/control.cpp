// The controller's requests: nodes that are started, paused and killed, and programs beside them.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "harness/environments/virtual/calls/calls.hpp"
#include "tests/harness/environments/virtual/probes/controller.hpp"
#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {
namespace {

VIRTUAL_PROBE(ANodeChangesOnlyIfItIsInAnotherState) {
  const Controller controller;
  ProcessPower& nodes = *controller.powers.processes;
  HOLDS(!nodes.start(0) && !nodes.kill(0) && !nodes.pause(0));
  READS(controller.launch(0, {"sleep", "10"}), "");
  HOLDS(!nodes.start(0) && !nodes.resume(0));
  HOLDS(nodes.pause(0) && !nodes.pause(0) && nodes.resume(0));
  GIVES(controller.count_notes(0, "paused"), 1);
  HOLDS(nodes.kill(0) && !nodes.kill(0) && nodes.start(0));
  READS(controller.powers.launching->death(0), "");
  sleep_ms(11'000);
  controller.expect_success(0);
  controller.expect_success(0);
  GIVES(controller.count_notes(0, "it exited"), 1);
}

VIRTUAL_PROBE(ARestartThatFailsEndsTheRunAndDoesNotBlameTheSystem) {
  const Controller controller;
  GIVES(::symlink("/bin/sleep", "sleep"), 0);
  READS(controller.launch(0, {"/dev/shm/sleep", "100"}), "");
  HOLDS(controller.powers.processes->kill(0));
  GIVES(::unlink("sleep"), 0);
  std::string reason;
  try {
    controller.powers.processes->start(0);
  } catch (const EnvironmentLost& lost) {
    reason = lost.what();
  }
  CONTAINS(reason, "n1: there is no program");
  GIVES(controller.count_notes(0, "started again"), 0);
}

std::string why_not_started(const Controller& controller, const ProgramStart& start) {
  const auto started = controller.powers.programs->start(start);
  return started ? "" : started.error().message;
}

VIRTUAL_PROBE(AProgramThatCannotBeStartedIsNamed) {
  const Controller controller;
  ::close(make_file("garbage", "no program"));
  ::chmod("garbage", 0700);
  CONTAINS(controller.launch(0, {}), "no program to start");
  CONTAINS(controller.launch(0, {"no-such-one"}), "no program no-such-one");
  CONTAINS(controller.launch(0, {"/dev/shm/garbage"}), "garbage cannot be started");
  CONTAINS(why_not_started(controller, {.argv = {"no-such-one"}}), "no program no-such-one");
  CONTAINS(why_not_started(controller, {.argv = {"/dev/shm/garbage"}}), "cannot be started");
  CONTAINS(why_not_started(controller, {.argv = {"true"}, .log = "none/log"}), "none/log");
  const NoDescriptors limit(2);
  CONTAINS(why_not_started(controller, {.argv = {"true"}}), "pipe");
  const NoDescriptors none;
  HOLDS(!controller.powers.launching->open_socket());
}

VIRTUAL_PROBE(AProgramRunsUntilItIsDropped) {
  const Controller controller;
  auto program = controller.powers.programs->start(
      {.argv = {"sh", "-c", "sleep 2; echo late >/dev/shm/late"}, .log = "log", .label = "p"});
  sleep_ms(1000);
  HOLDS(!(*program)->ended());
  (*program)->note("a remark");
  CONTAINS(text_at("/mnt/run/log"), "a remark");
  program->reset();
  sleep_ms(2000);
  READS(text_at("late"), "ENOENT");
}

VIRTUAL_PROBE(RequestsThatMakeNoSenseAreRefused) {
  const auto ask = [](std::string_view request, std::size_t room = 200) {
    std::string answer(room, '\0');
    const long size = ::syscall(kServiceCall, request.data(), request.size(), answer.data(), room);
    return size < 0 ? std::to_string(errno) : answer;
  };
  CONTAINS(ask("{"), "not understood");
  READS(ask("{", 4), std::to_string(EMSGSIZE));
  CONTAINS(ask(R"({"do":"disk","node":0,"fault":"odd"})"), "no such fault");
  CONTAINS(ask(R"({"do":"corrupt","node":0,"damage":"odd"})"), "no such damage");
  CONTAINS(ask(R"({"do":"impair","links":[],"fault":"odd"})"), "odd");
  VirtualEnvironment world(2, 1);
  HOLDS(!world.prepare("/mnt/run/none"));
}

VIRTUAL_PROBE(TheControllerTakesNoTime) {
  const Controller controller;
  const int file = make_file("file", "x");
  const long begin = now_ms();
  for (int i = 0; i < 1500; ++i) ::fsync(file);
  GIVES(end_of(child([] {})), 0);
  GIVES(now_ms() - begin, 0);
}

// The controller sets its timer without a stop.
VIRTUAL_PROBE(TheControllersTimerIsForgottenWhenItIsClosed) {
  const Controller controller;
  const int timer = ::timerfd_create(CLOCK_MONOTONIC, 0);
  const itimerspec minute{{0, 0}, {60, 0}};
  const itimerspec second{{0, 0}, {1, 0}};
  const long begin = now_ms();
  ::timerfd_settime(timer, 0, &minute, nullptr);
  ::timerfd_settime(timer, 0, &second, nullptr);
  GIVES(take(timer).size(), 8);
  GIVES(now_ms() - begin, 1000);
  ::close(timer);
  GIVES(make_file("file"), timer);
  GIVES(::timerfd_settime(timer, 0, &second, nullptr), -EINVAL);
}

PROGRAM(WriteWithoutRest) {
  const int file = make_file("file");
  for (;;) put(file, "x");
}

VIRTUAL_PROBE(APauseHoldsOneNodeAtOnce) {
  const Controller controller;
  const auto written = [](const char* path) { return text_at(path).size(); };
  for (const NodeId node : {0, 1})
    controller.launch(node, {"/proc/self/exe", "inside", "WriteWithoutRest"});
  for (const char* path : {"/mnt/n1/file", "/mnt/n2/file"}) {
    while (!text_at(path).starts_with('x')) sleep_ms(1);
  }
  for (int i = 0; i < 4; ++i) {
    controller.powers.processes->pause(0);
    const std::size_t first = written("/mnt/n1/file");
    const std::size_t second = written("/mnt/n2/file");
    sleep_ms(1);
    GIVES(written("/mnt/n1/file"), first);
    HOLDS(written("/mnt/n2/file") > second);
    controller.powers.processes->resume(0);
    sleep_ms(1);
  }
  HOLDS(controller.powers.processes->kill(0) && controller.powers.processes->kill(1));
}

VIRTUAL_PROBE(EachProgramHasItsOwnRandomNumbersAndItsOwnEnd) {
  const Controller controller;
  for (const NodeId node : {0, 1}) {
    controller.launch(node, {"sh", "-c", "cat /proc/sys/kernel/random/uuid >name; kill $$"});
  }
  sleep_ms(1000);
  HOLDS(text_at("/mnt/n1/name") != text_at("/mnt/n2/name"));
  READS(controller.powers.launching->death(0), "was ended by signal 15");
}

PROGRAM(CountUpInTwoThreads) {
  for (int round = 0; round < 40; ++round) {
    static volatile int count = 0;
    const auto run = [](void* /*nothing*/) -> void* {
      for (int i = 0; i < 1000; ++i) count = count + 1;
      return nullptr;
    };
    count = 0;
    std::array<pthread_t, 2> threads{};
    for (pthread_t& thread : threads) ::pthread_create(&thread, nullptr, run, nullptr);
    for (const pthread_t thread : threads) ::pthread_join(thread, nullptr);
    GIVES(count, 2000);
  }
}

VIRTUAL_PROBE(ThreadsAreInterruptedOnlyOnRequest) {
  Controller().run(0, "CountUpInTwoThreads");
}

VIRTUAL_PROBE(CallsOfInterruptedThreadsGiveTheSameResults) {
  Controller controller;
  static_cast<ThreadPower&>(controller.world).interrupt_threads(true);
  controller.run(0, "ExecClosesWhatIsMarkedAndEndsOtherThreads");
  controller.run(0, "AFatalSignalEndsAllThreads");
  controller.run(0, "ReadersAndWritersOfAPipeWaitForEachOther");
}

// Writes so many files that a power failure takes some.
PROGRAM(WriteManyFiles) {
  for (int i = 0; i < 20; ++i) ::close(make_file(std::to_string(i).c_str(), "text"));
}

VIRTUAL_PROBE(APowerFailureSparesWhatWasInstalledAndCountsWhatItTook) {
  const Controller controller;
  const auto write_files = [&] {
    const auto program = controller.powers.programs->start(
        {.host = 0, .argv = {"/proc/self/exe", "inside", "WriteManyFiles"}});
    sleep_ms(1000);
    GIVES((*program)->ended().value_or(RunningProgram::End{1}).status, 0);
  };
  write_files();
  controller.launch(0, {"sleep", "100"});
  controller.powers.processes->kill(0);
  HOLDS(controller.environment.take_lost_writes().empty());
  controller.powers.processes->start(0);
  write_files();
  controller.powers.processes->kill(0);
  HOLDS(controller.environment.take_lost_writes()[0] > 0);
}

PROGRAM(RewriteManyFiles) {
  for (int i = 0; i < 20; ++i) {
    const int file = ::open(std::to_string(i).c_str(), O_WRONLY | O_TRUNC);
    GIVES(put(file, "new"), 3);
    ::close(file);
  }
  ::pause();
}

VIRTUAL_PROBE(APowerFailureSparesFilesThatWereWrittenAnewAndClosed) {
  const Controller controller;
  controller.run(0, "WriteManyFiles");
  controller.start(0, "RewriteManyFiles");
  sleep_ms(6000);  // The journal has the truncations by then.
  HOLDS(controller.powers.processes->kill(0));
  HOLDS(controller.environment.take_lost_writes().empty());
}

PROGRAM(UseAFullDisk) {
  GIVES(::open("new", O_WRONLY | O_CREAT, 0600), -ENOSPC);
  GIVES(::mkdir("folder", 0700), -ENOSPC);
  GIVES(::fallocate(make_file("old"), 0, 0, 100), -ENOSPC);
  GIVES(put(make_file("old"), "same"), 4);
  off_t end = 4;
  GIVES(::copy_file_range(make_file("old"), nullptr, make_file("old"), &end, 4, 0), -ENOSPC);
  GIVES(put(make_file("/dev/shm/elsewhere"), "text"), 4);
}

DISK_PROBE(AFullDiskRefusesAllThatNeedsSpace) {
  Controller controller;
  make_file("/mnt/n1/old", "text");
  static_cast<DiskPower&>(controller.world).impair(0, DiskFault::full);
  controller.run(0, "UseAFullDisk");
  controller.run(0, "WriteAsynchronouslyToAFullDisk");
}

constexpr std::size_t kManyBlocks = 1 << 21;  // in bytes

PROGRAM(ReadWhatWasWrittenWithODsync) {
  const std::string intact(kManyBlocks, 'a');
  const int file = ::open("file", O_WRONLY | O_CREAT | O_DSYNC, 0600);
  GIVES(put(file, intact), kManyBlocks);
  HOLDS(take(make_file("file"), kManyBlocks) != intact);
  std::string bytes = intact;
  GIVES(::pread(file, bytes.data(), bytes.size(), 0), -EBADF);
  HOLDS(bytes == intact);
  GIVES(put(kClosed, "x"), -EBADF);
  READS(take(kClosed), "EBADF");
}

DISK_PROBE(AWriteWithODsyncMakesAFileLiableToCorruption) {
  Controller controller;
  CorruptionPower& disks = controller.world;
  disks.start_corruption(0, DiskDamage::flipped_bits);
  controller.run(0, "ReadWhatWasWrittenWithODsync");
  GIVES(disks.stop_corruption(0), 1);
}

}  // namespace
}  // namespace faultline::virtual_time::probes

// Worlds that are saved while a node's program holds some state of the kernel's. Each program
// checks that state afterwards and then changes it, so a run that shares it with another one fails.
#include <dirent.h>
#include <fcntl.h>
#include <gmock/gmock.h>
#include <linux/aio_abi.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <thread>

#include "harness/core/checkpoint_power.hpp"
#include "tests/harness/environments/virtual/probes/controller.hpp"
#include "tests/harness/environments/virtual/probes/probe.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time::probes {
namespace {

// The world is saved one second after the program has begun.
void pass_checkpoint() {
  sleep_ms(2000);
}

PROGRAM(SaveTheWorldOnce) {
  const Controller controller;
  controller.start(0, text_at("/mnt/run/program").c_str());
  dynamic_cast<CheckpointPower&>(*controller.powers.processes).offer_checkpoint();
  sleep_ms(5000);
  controller.expect_success(0);
}

class CheckpointTest : public testing::Test {
 protected:
  struct Ran {
    std::string said;
    std::string fingerprint;
    std::string log;
  };

  void SetUp() override {
    const std::string said = run("DoNothing", nullptr).said;
    if (said.find("cannot be made here") != std::string::npos) GTEST_SKIP() << said;
  }

  static Ran run(const char* program, Shelf* shelf, const std::string& key = "same") {
    const ScratchDirectory folder;
    spill(folder / "program", program);
    const auto end = run_in_virtual_time({.nodes = 2,
                                          .directory = folder.path(),
                                          .arguments = {"inside", "SaveTheWorldOnce"},
                                          .sharing = {shelf, [&](Time /*moment*/) { return key; }}},
                                         [] { return false; });
    if (!end) return {end.error().message};
    return {slurp(folder / "failures") + end->said, end->fingerprint, slurp(folder / "n1.log")};
  }

  // Runs the program from the start, and then three times with the shelf.
  void expect_same_runs(const char* program) {
    const Ran plain = run(program, nullptr);
    ASSERT_EQ(plain.said, "done");
    for (int i = 0; i < 3; ++i) {
      const Ran other = run(program, &shelf);
      EXPECT_EQ(other.said, "done") << i;
      EXPECT_EQ(other.fingerprint, plain.fingerprint) << i;
      EXPECT_EQ(other.log, plain.log) << i;
    }
  }
  void expect_restored(const char* program) {
    expect_same_runs(program);
    EXPECT_EQ(shelf.obstacle(), "");
    EXPECT_EQ(shelf.counts().resumed, 2U);
  }
  void expect_replayed(const char* program, const char* why) {
    expect_same_runs(program);
    EXPECT_THAT(shelf.obstacle(), testing::HasSubstr(why));
    EXPECT_EQ(shelf.counts().resumed, 0U);
  }

  Shelf shelf{std::uint64_t{1} << 30, 1};
};

std::string names_left_in(DIR* folder) {
  std::string names;
  while (const dirent* const entry = ::readdir(folder)) names += std::string(entry->d_name) + " ";
  return names;
}

ino_t number_of_file(int file) {
  struct stat about {};
  ::fstat(file, &about);
  return about.st_ino;
}

PROGRAM(HoldFiles) {
  put(STDOUT_FILENO, "before\n");
  ::mkdir("folder", 0700);
  GIVES(::chdir("folder"), 0);
  for (const char* name : {"c", "a", "gone", "b"}) ::close(make_file(name, name));
  ::link("a", "also-a");
  ::symlink("b", "to-b");
  const int shared = make_file("/tmp/digits", "0123456789");
  const int twin = ::dup(shared);
  READS(take(shared, 2), "01");
  const int nameless = ::open("gone", O_RDONLY | O_CLOEXEC);
  ::unlink("gone");
  const ino_t latest = number_of_file(make_file("latest"));
  const std::string order = names_left_in(::opendir("."));
  const int half_read = ::open(".", O_RDONLY | O_DIRECTORY);
  std::array<char, 80> first{};
  HOLDS(::syscall(SYS_getdents64, half_read, first.data(), first.size()) > 0);
  const int same_place = ::open(".", O_RDONLY | O_DIRECTORY);
  ::syscall(SYS_getdents64, same_place, first.data(), first.size());
  const std::string rest = names_left_in(::fdopendir(same_place));
  pass_checkpoint();
  READS(names_left_in(::opendir(".")), order);
  READS(names_left_in(::fdopendir(half_read)), rest);
  READS(take(twin, 2), "23");
  READS(take(shared, 2), "45");
  READS(std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(shared)).string(),
        "/tmp/digits");
  READS(take(nameless), "gone");
  GIVES(::fcntl(nameless, F_GETFD), FD_CLOEXEC);
  GIVES(number_of_file(make_file("new")), latest + 1);
  READS(text_at("to-b"), "b");
  put(::open("a", O_WRONLY | O_APPEND), "!");
  READS(text_at("also-a"), "a!");
  GIVES(::unlink("c"), 0);
  put(STDOUT_FILENO, "after\n");
}

TEST_F(CheckpointTest, FilesKeepTheirNumbersOrderAndPositions) {
  expect_restored("HoldFiles");
}

PROGRAM(HoldLocks) {
  struct flock part {};
  part.l_type = F_WRLCK;
  part.l_start = 2;
  part.l_len = 3;
  const int whole = make_file("whole");
  GIVES(::flock(whole, LOCK_EX), 0);
  GIVES(::fcntl(make_file("record"), F_SETLK, &part), 0);
  GIVES(::fcntl(make_file("open"), F_OFD_SETLK, &part), 0);
  pass_checkpoint();
  GIVES(end_of(child([&] {
          GIVES(::flock(make_file("whole"), LOCK_EX | LOCK_NB), -EWOULDBLOCK);
          for (const char* name : {"record", "open"}) {
            part.l_start = 4;
            GIVES(::fcntl(make_file(name), F_SETLK, &part), -EAGAIN);
            part.l_start = 5;
            GIVES(::fcntl(make_file(name), F_SETLK, &part), 0);
          }
        })),
        0);
  ::close(whole);
  GIVES(::flock(make_file("whole"), LOCK_EX | LOCK_NB), 0);
}

TEST_F(CheckpointTest, LocksAreHeldByTheCopyAlone) {
  expect_restored("HoldLocks");
}

char* map_page(int flags, int file = -1) {
  if (file >= 0) GIVES(::ftruncate(file, 1 << 20), 0);
  auto* const page = static_cast<char*>(::mmap(nullptr, 1 << 20, PROT_READ | PROT_WRITE,
                                               flags | (file < 0 ? MAP_ANONYMOUS : 0), file, 0));
  page[0] = page[9000] = 1;
  return page;
}

PROGRAM(ShareMemory) {
  const int closed = make_file("/dev/shm/gone");
  const int segment = ::shmget(77, 1 << 20, IPC_CREAT | 0600);
  auto* const attached = static_cast<char*>(::shmat(segment, nullptr, 0));
  attached[0] = attached[9000] = 1;
  const std::array pages{map_page(MAP_SHARED), map_page(MAP_SHARED, make_file("mapped")),
                         map_page(MAP_SHARED, ::memfd_create("memory", 0)),
                         map_page(MAP_SHARED, closed), attached};
  ::unlink("/dev/shm/gone");
  ::close(closed);
  const pid_t other = child([&] {
    pass_checkpoint();
    for (char* page : pages) ++page[0];
  });
  char* const wiped = map_page(MAP_PRIVATE);
  char* const not_forked = map_page(MAP_PRIVATE);
  ::madvise(wiped, 1 << 20, MADV_WIPEONFORK);
  ::madvise(not_forked, 1 << 20, MADV_DONTFORK);
  GIVES(end_of(other), 0);
  for (const char* page : pages) GIVES(page[0] * 10 + page[9000], 21);
  READS(take(make_file("mapped"), 1), "\2");
  GIVES(wiped[0] + not_forked[0], 2);
  GIVES(end_of(child([&] { GIVES(wiped[0], 0); })), 0);
  shmid_ds about{};
  ::shmctl(segment, IPC_STAT, &about);
  GIVES(about.shm_nattch, 1);
  GIVES(::shmget(78, 1, IPC_CREAT | IPC_EXCL | 0600), segment + 1);
}

TEST_F(CheckpointTest, SharedMemoryStaysSharedWithinARunOnly) {
  expect_restored("ShareMemory");
}

PROGRAM(ReadThroughAPrivateMapping) {
  const int file = make_file("file", "a");
  const auto* const page = static_cast<char*>(::mmap(nullptr, 1, PROT_READ, MAP_PRIVATE, file, 0));
  const int memory = ::memfd_create("sealed", MFD_ALLOW_SEALING);
  GIVES(::fcntl(memory, F_ADD_SEALS, F_SEAL_GROW), 0);
  pass_checkpoint();
  put(STDOUT_FILENO, text_at("/proc/self/smaps_rollup"));
  GIVES(*page, 'a');
  put(file, "b");
  GIVES(*page, 'b');
  GIVES(::ftruncate(memory, 1), -EPERM);
  GIVES(::fcntl(memory, F_ADD_SEALS, F_SEAL_SHRINK), 0);
}

TEST_F(CheckpointTest, PrivateMappingsAndSealsFollowTheCopyOfTheirFile) {
  expect_restored("ReadThroughAPrivateMapping");
}

PROGRAM(WriteAsynchronously) {
  aio_context_t context = 0;
  GIVES(::syscall(SYS_io_setup, 200, &context), 0);
  iocb request{};
  request.aio_lio_opcode = IOCB_CMD_PWRITE;
  request.aio_fildes = static_cast<std::uint32_t>(make_file("file"));
  request.aio_buf = reinterpret_cast<std::uint64_t>("x");
  request.aio_nbytes = 1;
  const auto write_one = [&] {
    iocb* one = &request;
    io_event event{};
    GIVES(::syscall(SYS_io_submit, context, 1, &one), 1);
    GIVES(::syscall(SYS_io_getevents, context, 1, 1, &event, nullptr), 1);
    ++request.aio_offset;
  };
  write_one();
  pass_checkpoint();
  write_one();
  READS(text_at("file"), "xx");
}

TEST_F(CheckpointTest, AContextOfAsynchronousCallsGoesOn) {
  expect_restored("WriteAsynchronously");
}

PROGRAM(RunThreads) {
  catch_signal(SIGUSR2);
  block(SIGUSR1);
  ::kill(::getpid(), SIGUSR1);
  std::thread other([] {
    static std::array<char, 1 << 16> memory;
    stack_t stack{memory.data(), 0, memory.size()};
    ::sigaltstack(&stack, nullptr);
    ::prctl(PR_SET_NAME, "other");
    block(SIGUSR2);
    ::raise(SIGUSR2);
    const pid_t number = ::gettid();
    pass_checkpoint();
    GIVES(::gettid(), number);
    READS(text_at("/proc/thread-self/comm"), "other\n");
    ::sigaltstack(nullptr, &stack);
    HOLDS(stack.ss_sp == memory.data());
    sigset_t set;
    ::sigpending(&set);
    HOLDS(::sigismember(&set, SIGUSR1) == 1 && ::sigismember(&set, SIGUSR2) == 1);
    std::thread([&] { GIVES(::gettid(), number + 1); }).join();
  });
  other.join();
  GIVES(caught(), 0);
}

TEST_F(CheckpointTest, ThreadsKeepTheirIdsNamesAndSignals) {
  expect_restored("RunThreads");
}

PROGRAM(RaiseAFamily) {
  const pid_t parent = ::getpid();
  const pid_t early = child([] { ::_exit(3); });
  const pid_t late = child([&] {
    ::operator delete(::operator new(1 << 16));  // The heap must not grow between the reads.
    const std::string before = text_at("/proc/self/stat");
    pass_checkpoint();
    READS(text_at("/proc/self/stat"), before);
    GIVES(::getppid(), parent);
    GIVES(::getpgrp(), parent);
    GIVES(::getsid(0), parent);
    ::_exit(4);
  });
  const auto handle = static_cast<id_t>(::syscall(SYS_pidfd_open, late, 0));
  const pid_t member = child(::pause);
  const Ends pipe = make_pipe();
  const pid_t between = child([&] {
    child([&] {
      catch_signal(SIGUSR1);
      ::prctl(PR_SET_PDEATHSIG, SIGUSR1);
      sleep_ms(3000);
      put(pipe.out, std::to_string(caught()));
    });
    pass_checkpoint();
  });
  ::close(pipe.out);
  siginfo_t told{};
  GIVES(::waitid(static_cast<idtype_t>(3), handle, &told, WEXITED), 0);  // P_PIDFD
  GIVES(told.si_status, 4);
  GIVES(::getppid(), 1);
  GIVES(::kill(early, 0), 0);
  GIVES(end_of(early), 3);
  GIVES(end_of(between), 0);
  READS(take(pipe.in), "1");
  GIVES(::waitpid(-1, nullptr, WNOHANG), 0);
  block(SIGTERM);
  GIVES(::kill(0, SIGTERM), 0);
  GIVES(end_of(member), 128 + SIGTERM);
  GIVES(::wait(nullptr), -ECHILD);
}

TEST_F(CheckpointTest, ProcessesKeepTheirParentsAndGroups) {
  expect_restored("RaiseAFamily");
}

PROGRAM(WatchFiles) {
  ::mkdir("watched", 0700);
  const int changes = ::inotify_init1(IN_NONBLOCK);
  ::inotify_rm_watch(changes, ::inotify_add_watch(changes, ".", IN_DELETE));
  take(changes);
  GIVES(::inotify_add_watch(changes, "watched", IN_CREATE), 2);
  make_file("watched/early");
  pass_checkpoint();
  make_file("watched/late");
  const std::string events = take(changes);
  GIVES(events.size(), 2 * (sizeof(inotify_event) + 16));
  CONTAINS(events, "early");
  CONTAINS(events, "late");
  GIVES(::inotify_add_watch(changes, ".", IN_DELETE), 3);
}

TEST_F(CheckpointTest, WatchesGoOn) {
  expect_restored("WatchFiles");
}

PROGRAM(MakeANamespace) {
  GIVES(::unshare(CLONE_NEWIPC), 0);
  pass_checkpoint();
}

TEST_F(CheckpointTest, AProgramThatCannotBeSavedGoesOnAndIsNamed) {
  expect_replayed("MakeANamespace", "on n1 has namespaces of its own");
}

PROGRAM(ListProcesses) {
  pass_checkpoint();
  const std::string names = names_left_in(::opendir("/proc/."));
  put(STDOUT_FILENO, names.substr(names.find(" 1 ")));
}

TEST_F(CheckpointTest, ARunThatWouldSeeTheSavedProcessesIsDoneAgainFromTheStart) {
  expect_replayed("ListProcesses", "lists processes");
}

PROGRAM(NameATemporaryFile) {
  const std::string file = std::to_string(::open(".", O_TMPFILE | O_WRONLY, 0600));
  pass_checkpoint();
  GIVES(::linkat(AT_FDCWD, ("/proc/self/fd/" + file).c_str(), AT_FDCWD, "a", AT_SYMLINK_FOLLOW), 0);
}

TEST_F(CheckpointTest, ATemporaryFileCanStillGetAName) {
  expect_replayed("NameATemporaryFile", "O_TMPFILE");
}

TEST_F(CheckpointTest, NothingIsSavedThatIsLargerThanTheLimit) {
  Shelf small(1 << 16, 1);
  EXPECT_EQ(run("RunThreads", &small).said, "done");
  EXPECT_EQ(small.counts().saves, 0U);
  EXPECT_THAT(small.obstacle(), testing::HasSubstr("--checkpoint-memory"));
}

TEST_F(CheckpointTest, ARunWithAnotherPastBeginsAtTheStart) {
  for (const char* key : {"one", "other", "one", "other"}) {
    EXPECT_EQ(run("RunThreads", &shelf, key).said, "done");
  }
  EXPECT_EQ(shelf.counts().saves, 2U);
  EXPECT_EQ(shelf.counts().resumed, 2U);
}

}  // namespace
}  // namespace faultline::virtual_time::probes

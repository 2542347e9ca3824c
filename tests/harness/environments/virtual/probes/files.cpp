// Files of the kernel's: copies, space, names and times.
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>
#include <utime.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <ctime>

#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {
namespace {

struct stat about(const char* path) {
  struct stat found {};
  GIVES(::stat(path, &found), 0);
  return found;
}

PROBE(SendfileCopiesFromAnOffsetOrFromThePosition) {
  const int from = make_file("from", "0123456789");
  const auto [in, out] = make_pair(SOCK_STREAM | SOCK_NONBLOCK);
  off_t offset = 6;
  GIVES(::sendfile(out, from, &offset, 3), 3);
  GIVES(offset, 9);
  GIVES(::sendfile(out, from, nullptr, 4), 4);
  READS(take(in), "6780123");
  GIVES(::sendfile(make_file("to"), from, nullptr, 2), 2);
  READS(text_at("to"), "45");
  GIVES(::sendfile(out, kClosed, nullptr, 1), -EBADF);
  offset = 0;
  GIVES(::sendfile(make_file("to"), make_pipe(O_NONBLOCK).in, nullptr, 1), -EINVAL);
  offset = 10;
  const Ends packets = make_pair(SOCK_SEQPACKET | SOCK_NONBLOCK);
  GIVES(::sendfile(packets.out, from, &offset, 5), 0);
  READS(take(packets.in), "EAGAIN");
}

PROBE(CopyFileRangeCopiesBetweenRegularFiles) {
  const int from = make_file("from", "0123456789");
  const int to = make_file("to", "......");
  off_t source = 7;
  off_t target = 2;
  GIVES(::copy_file_range(from, &source, to, &target, 100, 0), 3);
  GIVES(::copy_file_range(from, nullptr, to, nullptr, 1, 0), 1);
  READS(text_at("to"), "0.789.");
  GIVES(::copy_file_range(kClosed, nullptr, to, nullptr, 1, 0), -EBADF);
  GIVES(::copy_file_range(make_pipe().in, nullptr, to, nullptr, 1, 0), -EINVAL);
}

PROBE(FallocateGrowsAFileOrPunchesAHole) {
  const int file = make_file("file", "abcdef");
  GIVES(::fallocate(file, 0, 0, 0), -EINVAL);
  GIVES(::fallocate(kClosed, 0, 0, 1), -EBADF);
  GIVES(::fallocate(file, 0, 1, 2), 0);
  GIVES(::fallocate(file, FALLOC_FL_KEEP_SIZE, 0, 100), 0);
  GIVES(::fallocate(file, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, 1, 1), 0);
  GIVES(::fallocate(file, 0, 5, 2), 0);
  READS(text_at("file"), std::string("a\0cdef\0", 7));
}

PROBE(FailedCallsOnNamesSayWhy) {
  struct statfs system {};
  std::array<char, 16> text{};
  GIVES(::statfs("none", &system), -ENOENT);
  GIVES(::readlink("none", text.data(), text.size()), -ENOENT);
  GIVES(::mkdir("none/folder", 0700), -ENOENT);
  GIVES(::symlink("name:[777", "link"), 0);
  GIVES(::readlink("link", text.data(), text.size()), 9);
  READS(text.data(), "name:[777");
}

PROBE(TheTimeOfAFileIsSetInEachWay) {
  const int file = make_file("file");
  const utimbuf seconds{1, 60};
  GIVES(::syscall(SYS_utime, "file", &seconds), 0);
  GIVES(about("file").st_mtime, 60);
  const std::array<timeval, 2> micros{{{1, 0}, {70, 5}}};
  GIVES(::syscall(SYS_utimes, "file", micros.data()), 0);
  GIVES(about("file").st_mtime, 70);
  GIVES(about("file").st_mtim.tv_nsec, 5000);
  std::array<timespec, 2> nanos{{{1, 0}, {80, 5}}};
  GIVES(::futimens(file, nanos.data()), 0);
  nanos[1] = {90, UTIME_OMIT};
  GIVES(::utimensat(AT_FDCWD, "file", nanos.data(), 0), 0);
  GIVES(about("file").st_mtime, 80);
  GIVES(::utimensat(AT_FDCWD, "file", nullptr, 0), 0);
  HOLDS(about("file").st_mtime > 1'000'000'000);
}

VIRTUAL_PROBE(FilesAndFoldersRememberWhenTheyChanged) {
  const auto age = [](const char* path) { return std::time(nullptr) - about(path).st_mtime; };
  sleep_ms(10'000);
  GIVES(::mkdir("folder", 0700), 0);
  GIVES(age("folder"), 0);
  sleep_ms(10'000);
  const int file = make_file("folder/file");
  GIVES(age("folder") + age("folder/file"), 0);
  sleep_ms(10'000);
  GIVES(::open("folder/file", O_WRONLY | O_TRUNC | O_CREAT | O_EXCL, 0600), -EEXIST);
  ::close(::open("folder/file", O_RDWR));
  GIVES(age("folder/file"), 10);
  GIVES(put(file, "x"), 1);
  GIVES(age("folder/file"), 0);
  GIVES(age("folder"), 10);
}

VIRTUAL_PROBE(NumbersOfFilesInProcAreOurs) {
  struct statx more {};
  GIVES(::statx(AT_FDCWD, "/proc/self", 0, STATX_INO, &more), 0);
  HOLDS(more.stx_ino < 10);
  GIVES(about("/proc/self").st_ino, more.stx_ino);
}

// The kernel's file in the place of ours is of another kind.
VIRTUAL_PROBE(TheRandomNameIsReadLikeAPipe) {
  const int name = ::open("/proc/sys/kernel/random/uuid", O_RDONLY);
  struct stat found {};
  struct statx more {};
  GIVES(::fstat(name, &found), 0);
  GIVES(::statx(name, "", AT_EMPTY_PATH, STATX_MODE, &more), 0);
  HOLDS(S_ISFIFO(found.st_mode) && S_ISFIFO(more.stx_mode));
  GIVES(take(name).size(), 37);
}

PROBE(InotifyReportsBothHalvesOfARename) {
  GIVES(::inotify_init1(O_APPEND), -EINVAL);
  const int changes = ::inotify_init1(0);
  make_file("a");
  GIVES(::inotify_add_watch(changes, ".", IN_MOVE | IN_DELETE), 1);
  pollfd asked{changes, POLLIN, 0};
  GIVES_AFTER(::rename("a", "b"), ::poll(&asked, 1, -1), 1);
  const auto cookie = [&] {
    inotify_event event{};
    std::memcpy(&event, take(changes, 2 * sizeof event).data(), sizeof event);
    return event.cookie;
  };
  const std::uint32_t first = cookie();
  HOLDS(first != 0 && cookie() == first);
  ::unlink("b");
  GIVES(cookie(), 0);
}

struct Asynchronous {
  aio_context_t context = 0;
  std::array<io_event, 4> events{};

  Asynchronous() { GIVES(::syscall(SYS_io_setup, 8, &context), 0); }
  long submit(std::array<iocb, 2> requests, long count) const {
    std::array<iocb*, 2> all{&requests.front(), &requests.back()};
    return ::syscall(SYS_io_submit, context, count, all.data());
  }
  long wait(long least, const timespec* limit = nullptr) {
    return ::syscall(SYS_io_getevents, context, least, events.size(), events.data(), limit);
  }
};

iocb request_for(std::uint16_t what, int file, const void* data, std::size_t size) {
  iocb request{};
  request.aio_lio_opcode = what;
  request.aio_fildes = static_cast<std::uint32_t>(file);
  request.aio_buf = reinterpret_cast<std::uint64_t>(data);
  request.aio_nbytes = size;
  return request;
}

PROBE(AsynchronousCallsWakeTheThreadThatWaits) {
  Asynchronous calls;
  const int counter = ::eventfd(0, EFD_NONBLOCK);
  iocb write = request_for(IOCB_CMD_PWRITE, make_file("file"), "text", 4);
  write.aio_resfd = static_cast<std::uint32_t>(counter);
  const timespec moment{0, 1'000'000};
  GIVES(calls.wait(0), 0);
  GIVES(calls.wait(1, &moment), 0);
  catch_signal(SIGUSR1);
  GIVES_AFTER(interrupt(), calls.wait(1), -EINTR);
  GIVES_AFTER(calls.submit({write}, 1), calls.wait(1), 1);
  READS(text_at("file"), "text");
  READS(take(counter), "EAGAIN");
  write.aio_flags = IOCB_FLAG_RESFD;
  const iocb unknown = request_for(99, 0, nullptr, 0);
  GIVES(calls.submit({unknown}, 1), -EINVAL);
  GIVES(calls.submit({write, unknown}, 2), 1);
  GIVES(take(counter).size(), 8);
}

VIRTUAL_PROBE(AnAsynchronousReadDoesNotChangeItsFile) {
  const Asynchronous calls;
  std::array<char, 4> bytes{};
  const int file = make_file("file", "text");
  const std::time_t written = about("file").st_mtime;
  sleep_ms(10'000);
  GIVES(calls.submit({request_for(IOCB_CMD_PREAD, file, bytes.data(), bytes.size())}, 1), 1);
  GIVES(about("file").st_mtime, written);
}

PROGRAM(WriteAsynchronouslyToAFullDisk) {
  const Asynchronous calls;
  GIVES(calls.submit({request_for(IOCB_CMD_PWRITE, make_file("old"), "longer", 6)}, 1), -ENOSPC);
}

VIRTUAL_PROBE(ASyncTakesItsTimeWhateverSignalsArrive) {
  const int file = make_file("file", "x");
  void* const memory = ::mmap(nullptr, 1, PROT_READ, MAP_SHARED, file, 0);
  const long begin = now_ms();
  for (int i = 0; i < 50; ++i) GIVES(::msync(memory, 1, MS_ASYNC), 0);
  GIVES(now_ms() - begin, 0);
  catch_signal(SIGALRM);
  const itimerval often{{0, 100}, {0, 100}};
  const itimerval never{};
  ::setitimer(ITIMER_REAL, &often, nullptr);
  for (int i = 0; i < 20; ++i) GIVES(::fsync(file), 0);
  ::setitimer(ITIMER_REAL, &never, nullptr);
  HOLDS(now_ms() - begin >= 4);
}

VIRTUAL_PROBE(AReadAtAnOffsetTakesNoTimeIfDisksCannotFail) {
  const int file = make_file("file", "x");
  const long begin = now_ms();
  char byte = 0;
  for (int i = 0; i < 3000; ++i) GIVES(::pread(file, &byte, 1, 0), 1);
  HOLDS(now_ms() - begin < 2);
}

PROBE(OnlyOpenFilesAndMappedMemoryCanBeSynced) {
  GIVES(::fsync(kClosed), -EBADF);
  GIVES(::fdatasync(kClosed), -EBADF);
  GIVES(::syncfs(kClosed), -EBADF);
  GIVES(::fsync(make_pipe().out), -EINVAL);
  GIVES(::fdatasync(make_pair(SOCK_STREAM).out), -EINVAL);
  auto* const page =
      static_cast<char*>(::mmap(nullptr, 1, PROT_READ, MAP_SHARED, make_file("file", "x"), 0));
  GIVES(::msync(page, 1, MS_SYNC), 0);
  GIVES(::msync(page + 1, 1, MS_SYNC), -EINVAL);
  GIVES(::msync(page, 1, MS_SYNC | MS_ASYNC), -EINVAL);
  ::munmap(page, 1);
  GIVES(::msync(page, 1, MS_SYNC), -ENOMEM);
}

}  // namespace
}  // namespace faultline::virtual_time::probes

// Pipes, counters, copies of descriptors, and locks.
#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {
namespace {

PROBE(APipeLeadsOneWayAndEnds) {
  const auto [in, out] = make_pipe(O_NONBLOCK);
  READS(take(out), "EBADF");
  GIVES(put(in, "x"), -EBADF);
  READS(take(in), "EAGAIN");
  READS(take(in, 0), "");
  GIVES(events_of(in), 0);
  GIVES(events_of(out), POLLOUT);
  GIVES(put(out, "abc"), 3);
  GIVES(events_of(in), POLLIN);
  int unread = 0;
  GIVES(::ioctl(in, FIONREAD, &unread), 0);
  GIVES(unread, 3);
  GIVES(::ioctl(in, FIONREAD, nowhere()), -EFAULT);
  GIVES(::ioctl(in, TCGETS, std::array<char, 64>{}.data()), -ENOTTY);
  READS(take(in, 2), "ab");
  ::close(out);
  GIVES(events_of(in), POLLIN | POLLHUP);
  READS(take(in), "c");
  READS(take(in), "");
  std::array<int, 2> ends{in, in};
  GIVES(::pipe2(ends.data(), O_APPEND), -EINVAL);
  READS(take(in), "");
}

PROBE(APipeWithoutAReaderRaisesSigpipe) {
  const auto [in, out] = make_pipe();
  catch_signal(SIGPIPE);
  ::close(in);
  GIVES(events_of(out), POLLOUT | POLLERR);
  GIVES(put(out, "x"), -EPIPE);
  GIVES(caught(), 1);
}

PROBE(ReadersAndWritersOfAPipeWaitForEachOther) {
  const Ends pipe = make_pipe();
  char byte = 0;
  GIVES_AFTER(put(pipe.out, "x"), ::read(pipe.in, &byte, 1), 1);
  int on = 1;
  GIVES(::ioctl(pipe.out, FIONBIO, &on), 0);
  GIVES(::ioctl(pipe.out, FIOASYNC, &on), 0);  // nginx does not start without it.
  GIVES(::fcntl(pipe.out, F_GETFL) & O_NONBLOCK, O_NONBLOCK);
  GIVES(fill(pipe.out), -EAGAIN);
  GIVES(events_of(pipe.out), 0);
  GIVES(::fcntl(pipe.out, F_SETFL, 0), 0);
  GIVES_AFTER(take(pipe.in), put(pipe.out, "y"), 1);
  READS(take(pipe.in), "y");
  GIVES_AFTER(::close(pipe.out), ::read(pipe.in, &byte, 1), 0);
}

PROBE(ASignalEndsAReadUnlessItsHandlerRestartsIt) {
  const Ends pipe = make_pipe();
  char byte = 0;
  catch_signal(SIGUSR1);
  GIVES_AFTER(interrupt(), ::read(pipe.in, &byte, 1), -EINTR);
  catch_signal(SIGUSR1, SA_RESTART);
  GIVES_AFTER((interrupt(), settle(), put(pipe.out, "x")), ::read(pipe.in, &byte, 1), 1);
  GIVES(caught(), 2);
}

PROBE(MemoryThatIsNotThereIsAnError) {
  for (const Ends ends : {make_pipe(O_NONBLOCK), make_pair(SOCK_STREAM | SOCK_NONBLOCK)}) {
    for (int i = 0; i < 20; ++i) {  // the later ones begin within the program
      GIVES(::write(ends.out, nowhere(), 1), -EFAULT);
      READS(take(ends.in), "EAGAIN");
    }
    GIVES(put(ends.out, "x"), 1);
    GIVES(::read(ends.in, nowhere(), 1), -EFAULT);
  }
  const Ends pair = make_pair(SOCK_DGRAM);
  GIVES(::send(pair.out, nowhere(), 1, 0), -EFAULT);
  GIVES(put(pair.out, "x"), 1);
  GIVES(::recv(pair.in, nowhere(), 1, 0), -EFAULT);
}

PROBE(ACounterTakesAndGivesEightBytes) {
  GIVES(::eventfd(0, O_APPEND), -EINVAL);
  const int counter = ::eventfd(2, EFD_NONBLOCK);
  eventfd_t value = 0;
  GIVES(put(counter, "1234"), -EINVAL);
  READS(take(counter, 4), "EINVAL");
  GIVES(::eventfd_write(counter, 3), 0);
  GIVES(::eventfd_read(counter, &value), 0);
  GIVES(value, 5);
  READS(take(counter), "EAGAIN");
  const int semaphore = ::eventfd(2, EFD_NONBLOCK | EFD_SEMAPHORE);
  GIVES(take(semaphore).size() + take(semaphore).size(), 16);
  READS(take(semaphore), "EAGAIN");
}

PROBE(AFileIsOpenUntilItsLastDescriptorIsClosed) {
  const auto [in, out] = make_pipe(O_NONBLOCK);
  GIVES(::dup(kClosed), -EBADF);
  GIVES(::dup2(out, -5), -EBADF);
  GIVES(::dup2(out, out), out);
  GIVES(::fcntl(out, F_DUPFD, 50), 50);
  GIVES(::fcntl(out, F_DUPFD_CLOEXEC, 60), 60);
  GIVES(::dup2(out, 70), 70);
  GIVES(::close_range(50, 50, CLOSE_RANGE_CLOEXEC), 0);
  GIVES(::fcntl(50, F_GETFD), FD_CLOEXEC);
  GIVES(put(50, "a") + put(60, "b") + put(70, "c"), 3);
  READS(take(in), "abc");
  ::close(out);
  GIVES(::close_range(50, 60, 0), 0);
  GIVES(put(60, "x"), -EBADF);
  READS(take(in), "EAGAIN");
  const int file = make_file("file", "text");
  GIVES(::dup2(file, 70), 70);
  READS(take(in), "");
  READS(take(70), "text");
  GIVES(::fcntl(file, F_GETFL) & O_ACCMODE, O_RDWR);
  int unread = -1;
  GIVES(::ioctl(file, FIONREAD, &unread), 0);
  GIVES(unread, 0);
  const auto [other_in, other_out] = make_pipe(O_NONBLOCK);
  GIVES(::dup2(other_out, other_out), other_out);
  READS(take(other_in), "EAGAIN");
}

PROBE(DescriptorsHaveTheKindOfTheirFile) {
  struct stat about {};
  struct statx more {};
  for (const auto& [descriptor, kind] : {std::pair{make_pipe().in, S_IFIFO},
                                         {make_pair(SOCK_STREAM).in, S_IFSOCK},
                                         {::open("/dev/urandom", O_RDONLY), S_IFCHR},
                                         {make_file("file"), S_IFREG}}) {
    GIVES(::fstat(descriptor, &about), 0);
    GIVES(about.st_mode & S_IFMT, kind);
    GIVES(::statx(descriptor, "", AT_EMPTY_PATH, STATX_BASIC_STATS, &more), 0);
    GIVES(more.stx_mode & S_IFMT, kind);
    GIVES(more.stx_ino, about.st_ino);
  }
  GIVES(::stat("none", &about), -ENOENT);
  GIVES(::statx(AT_FDCWD, "none", 0, STATX_BASIC_STATS, &more), -ENOENT);
}

PROBE(FlockWaitsForTheHolder) {
  const int first = make_file("file");
  const int second = make_file("file");
  GIVES(::flock(kClosed, LOCK_EX), -EBADF);
  GIVES(::flock(first, LOCK_EX), 0);
  GIVES(::flock(second, LOCK_EX | LOCK_NB), -EAGAIN);
  catch_signal(SIGUSR1);
  GIVES_AFTER(interrupt(), ::flock(second, LOCK_EX), -EINTR);
  GIVES_AFTER(::flock(first, LOCK_UN), ::flock(second, LOCK_EX), 0);
}

PROBE(RecordLocksWaitForTheHolder) {
  const int first = make_file("file");
  const int second = make_file("file");
  struct flock lock = {F_WRLCK, SEEK_SET};
  struct flock unlock = {F_UNLCK, SEEK_SET};
  for (const int command : {F_OFD_SETLKW, F_SETLKW}) {
    GIVES(::fcntl(first, F_OFD_SETLK, &lock), 0);
    GIVES_AFTER(::fcntl(first, F_OFD_SETLK, &unlock), ::fcntl(second, command, &lock), 0);
    GIVES(::fcntl(second, command, &unlock), 0);
  }
}

PROBE(APipeIsOpenedAgainByItsDescriptor) {
  const auto [in, out] = make_pipe();
  const auto path = [](const char* folder, int number) { return folder + std::to_string(number); };
  const int again = ::open(path("/dev/fd/", in).c_str(), O_RDONLY | O_NONBLOCK);
  READS(take(again), "EAGAIN");
  GIVES(put(::open(path("/proc/self/fd/", in).c_str(), O_WRONLY), "x"), 1);
  READS(take(in), "x");
  GIVES(::dup2(in, STDIN_FILENO), STDIN_FILENO);
  GIVES(put(out, "y"), 1);
  READS(text_at("/dev/stdin"), "y");
  READS(text_at(path("/dev/fd/", make_file("file", "text"))), "text");
  READS(text_at(path("/dev/fd/", make_pair(SOCK_STREAM).in)), "ENXIO");
  READS(text_at(path("/dev/fd/", kClosed)), "ENOENT");
  GIVES(put(out, "z"), 1);
  ::mkdir("folder", 0700);
  make_file(path("folder//", in).c_str(),
            "no pipe");  // its number stands where that of /dev/fd/ does
  READS(text_at(path("folder//", in)), "no pipe");
}

PROBE(OpeningAFifoWaitsForItsOtherEnd) {
  GIVES(::mkfifo("fifo", 0600), 0);
  GIVES(::open("fifo", O_WRONLY | O_NONBLOCK), -ENXIO);
  catch_signal(SIGUSR1);
  GIVES_AFTER(interrupt(), ::open("fifo", O_RDONLY), -EINTR);
  GIVES(::open("fifo", O_WRONLY | O_NONBLOCK), -ENXIO);
  int out = -1;
  int in = -1;
  GIVES_AFTER(out = ::open("fifo", O_WRONLY), (in = ::open("fifo", O_RDONLY)) >= 0, true);
  GIVES(put(out, "x"), 1);
  READS(take(in), "x");
  {
    const NoDescriptors limit;
    GIVES(::open("fifo", O_WRONLY), -EMFILE);
    GIVES(::open("/dev/urandom", O_RDONLY), -EMFILE);
  }
  ::close(out);
  READS(take(in), "");
  ::close(in);
  const pid_t reader = child([] { ::open("fifo", O_RDONLY); });
  settle();
  ::kill(reader, SIGKILL);
  GIVES(end_of(reader), 128 + SIGKILL);
  GIVES(::open("fifo", O_WRONLY | O_NONBLOCK), -ENXIO);
  HOLDS(::open("fifo", O_RDONLY | O_NONBLOCK) >= 0);
}

PROBE(AWriterThatFailsToOpenAFifoLeavesItsReaderAtTheEnd) {
  GIVES(::mkfifo("fifo", 0600), 0);
  const int in = ::open("fifo", O_RDONLY | O_NONBLOCK);
  READS(take(in), "");
  const NoDescriptors limit;
  GIVES(::open("fifo", O_WRONLY), -EMFILE);
  READS(take(in), "");
}

}  // namespace
}  // namespace faultline::virtual_time::probes

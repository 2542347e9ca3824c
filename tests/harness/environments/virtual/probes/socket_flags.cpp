// Transfers that take several steps, and the flags of calls on sockets and pipes.
#include <fcntl.h>
#include <poll.h>
#include <sys/uio.h>
#include <unistd.h>

#include <csignal>

#include "tests/harness/environments/virtual/probes/probe.hpp"
#include "tests/harness/environments/virtual/probes/socket_calls.hpp"

namespace faultline::virtual_time::probes::socket_flags {
namespace {

constexpr long kHuge = 32 << 20;

PROBE(ABlockingWriteWaitsUntilAllIsTaken) {
  const std::string bytes(kHuge, 'x');
  const std::array ends = tcp_ends();
  const pid_t reader = child([&] {
    std::string all(kHuge, '\0');
    GIVES(::recv(ends[1], all.data(), all.size(), MSG_WAITALL), kHuge);
    HOLDS(all == bytes);
  });
  GIVES(put(ends[0], bytes), kHuge);
  GIVES(end_of(reader), 0);
}

VIRTUAL_PROBE(ABlockingSenderNeedsNoReaderForAMegabyte) {
  GIVES(put(tcp_ends()[0], std::string(1 << 20, 'x')), 1 << 20);
}

PROBE(ATimeLimitOrASignalEndsAWriteWithAPart) {
  const std::string bytes(kHuge, 'x');
  const int client = tcp_ends()[0];
  const timeval moment{0, 10'000};
  GIVES(::setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &moment, sizeof moment), 0);
  const long sent = put(client, bytes);
  HOLDS(sent > 0 && sent < kHuge);
  const long without_waiting = ::send(tcp_ends()[0], bytes.data(), kHuge, MSG_DONTWAIT);
  HOLDS(without_waiting > 0 && without_waiting < kHuge);
  catch_signal(SIGUSR1, SA_RESTART);
  const Ends pipe = make_pipe();
  GIVES_AFTER(interrupt(), put(pipe.out, bytes), 65536);
}

PROBE(APipeHasTheSizeThatItWasGiven) {
  const Ends pipe = make_pipe(O_NONBLOCK);
  GIVES(::fcntl(pipe.out, F_SETPIPE_SZ, 5000), 8192);
  GIVES(::fcntl(pipe.in, F_GETPIPE_SZ), 8192);
  GIVES(put(pipe.out, std::string(10'000, 'x')), 8192);
  GIVES(::fcntl(pipe.out, F_SETPIPE_SZ, 4096), -EBUSY);
  GIVES(take(pipe.in, 10).size(), 10);
  GIVES(put(pipe.out, std::string(100, 'y')), -EAGAIN);  // all of it or nothing
  GIVES(::fcntl(pipe.in, F_GETFL) & O_ACCMODE, O_RDONLY);
  GIVES(::fcntl(pipe.out, F_GETFL) & O_ACCMODE, O_WRONLY);
}

PROBE(FlagsOfAReceiveOnAStream) {
  const auto [client, server] = tcp_ends();
  std::array<char, 8> bytes{};
  GIVES(put(client, "abcde"), 5);
  GIVES(::recv(server, bytes.data(), 2, MSG_TRUNC), 2);  // It drops them.
  GIVES(bytes[0], 0);
  GIVES(::recv(server, bytes.data(), 1, MSG_OOB), -EINVAL);
  GIVES(::recv(server, bytes.data(), bytes.size(), MSG_WAITALL | MSG_DONTWAIT), 3);
  READS(bytes.data(), "cde");
}

PROBE(SeveralMessagesGoInOneCall) {
  const Ends pair = make_pair(SOCK_DGRAM);
  char byte = 'x';
  iovec piece{&byte, 1};
  std::array<mmsghdr, 3> messages{};
  for (mmsghdr& one : messages) one.msg_hdr = {nullptr, 0, &piece, 1};
  GIVES(::sendmmsg(pair.out, messages.data(), 2, 0), 2);
  GIVES(::recvmmsg(pair.in, messages.data(), 3, MSG_WAITFORONE, nullptr), 2);
  GIVES(::sendmmsg(pair.out, messages.data(), 2, 0), 2);
  GIVES_AFTER(put(pair.out, "y"), ::recvmmsg(pair.in, messages.data(), 3, 0, nullptr), 3);
  GIVES(byte, 'y');
}

PROBE(TheOwnerOfAnAsynchronousFileGetsASignal) {
  catch_signal(SIGIO);
  for (const Ends ends : {make_pair(SOCK_STREAM), make_pipe()}) {
    GIVES(::fcntl(ends.in, F_SETOWN, ::getpid()), 0);
    GIVES(::fcntl(ends.in, F_GETOWN), ::getpid());
    GIVES(::fcntl(ends.in, F_SETFL, O_ASYNC), 0);
    GIVES(put(ends.out, "x"), 1);
    settle();
    GIVES(caught(), 1);
  }
}

PROBE(NewerCallsAndOtherNamesOfEventsWorkOnSockets) {
  const Ends pair = make_pair(SOCK_STREAM);
  char byte = 'x';
  const iovec piece{&byte, 1};
  GIVES(::preadv2(pair.in, &piece, 1, -1, RWF_NOWAIT), -EAGAIN);
  GIVES(::pwritev2(pair.out, &piece, 1, -1, 0), 1);
  pollfd asked{pair.in, POLLRDNORM | POLLWRNORM, 0};
  GIVES(::poll(&asked, 1, 0), 1);
  GIVES(asked.revents, POLLRDNORM | POLLWRNORM);
  GIVES(::preadv2(pair.in, &piece, 1, -1, 0), 1);
}

PROBE(SpliceMovesBytesThroughAPipe) {
  const auto [client, server] = tcp_ends();
  const Ends pipe = make_pipe();
  const int file = make_file("file", "abcdef");
  off_t at = 2;
  GIVES(::splice(file, &at, pipe.out, nullptr, 100, 0), 4);
  GIVES(::splice(pipe.in, nullptr, client, nullptr, 3, 0), 3);
  GIVES(::splice(server, nullptr, pipe.out, nullptr, 100, 0), 3);
  GIVES(::splice(pipe.in, nullptr, file, &at, 100, 0), 4);
  READS(text_at("file"), "abcdeffcde");
  GIVES(::splice(pipe.in, nullptr, client, nullptr, 1, SPLICE_F_NONBLOCK), -EAGAIN);
  GIVES(::splice(server, nullptr, file, nullptr, 1, 0), -EINVAL);
  for (const char* const path : {"file", "/dev/null"}) {
    GIVES(put(pipe.out, "x"), 1);
    GIVES(::splice(pipe.in, nullptr, ::open(path, O_WRONLY | O_SYNC), nullptr, 1, 0), 1);
  }
}

PROBE(TeeCopiesBytesFromOnePipeIntoAnother) {
  const Ends from = make_pipe();
  const Ends to = make_pipe();
  GIVES(::tee(from.in, to.out, 9, SPLICE_F_NONBLOCK), -EAGAIN);
  GIVES_AFTER(put(from.out, "abc"), ::tee(from.in, to.out, 2, 0), 2);
  GIVES(::tee(from.in, to.out, 9, 0), 3);
  READS(take(to.in), "ababc");
  GIVES(::tee(from.in, to.out, 0, 0), 0);
  GIVES(::tee(from.in, to.out, 9, 0x100), -EINVAL);
  GIVES(::tee(from.in, from.out, 9, 0), -EINVAL);
  GIVES(::tee(from.in, make_file("file"), 9, 0), -EINVAL);
  GIVES(::tee(from.out, to.out, 9, 0), -EBADF);
  const Ends full = make_pipe(O_NONBLOCK);
  fill(full.out);
  GIVES(::tee(from.in, full.out, 9, 0), -EAGAIN);
  ::fcntl(full.out, F_SETFL, 0);
  GIVES_AFTER(take(full.in), ::tee(from.in, full.out, 9, 0), 3);
  catch_signal(SIGPIPE);
  ::close(full.in);
  GIVES(::tee(from.in, full.out, 9, 0), -EPIPE);
  GIVES(caught(), 1);
  READS(take(from.in), "abc");
  ::close(from.out);
  GIVES(::tee(from.in, to.out, 9, 0), 0);
}

PROBE(ASocketOfUdpCanBeDisconnected) {
  const int socket = bound_socket(SOCK_DGRAM);
  GIVES(connect_to(socket, Name::of(socket)), 0);
  GIVES(connect_to(socket, Name()), 0);
  READS(peer_of(socket), "ENOTCONN");
}

}  // namespace
}  // namespace faultline::virtual_time::probes::socket_flags

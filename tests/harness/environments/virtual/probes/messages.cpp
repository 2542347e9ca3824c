// Messages of Unix sockets, with the files and credentials that come beside their bytes.
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <initializer_list>

#include "tests/harness/environments/virtual/probes/probe.hpp"
#include "tests/harness/environments/virtual/probes/socket_calls.hpp"

namespace faultline::virtual_time::probes {
namespace {

// A message of up to four bytes, with room for what comes beside them.
struct Letter {
  std::array<char, 4> bytes{'t', 'e', 'x', 't'};
  alignas(cmsghdr) std::array<char, 128> control{};
  iovec piece{bytes.data(), bytes.size()};
  mmsghdr many{{nullptr, 0, &piece, 1, control.data()}, 0};
  msghdr& header = many.msg_hdr;

  cmsghdr& first() { return *reinterpret_cast<cmsghdr*>(control.data()); }
  int number(std::size_t index) const {
    int found = 0;
    std::memcpy(&found, &control.at(CMSG_LEN(index * sizeof found)), sizeof found);
    return found;
  }
  void enclose(std::initializer_list<int> numbers, int type = SCM_RIGHTS) {
    const std::size_t size = numbers.size() * sizeof(int);
    first() = {CMSG_LEN(size), SOL_SOCKET, type};
    std::memcpy(&control.at(CMSG_LEN(0)), numbers.begin(), size);
    header.msg_controllen = CMSG_SPACE(size);
  }
  long send(int socket) const { return ::sendmsg(socket, &header, 0); }
  long receive(int socket, std::size_t room, int flags = 0) {
    control = {};
    header.msg_controllen = room;
    return ::recvmsg(socket, &header, flags);
  }
};

PROBE(PassedFilesStayTheSameOpenFiles) {
  const Ends pair = make_pair(SOCK_STREAM);
  const Ends pipe = make_pipe(O_NONBLOCK);
  const int file = make_file("file", "abcdef");
  Letter letter;
  letter.enclose({pipe.out, file});
  GIVES(letter.send(pair.out), 4);
  ::close(pipe.out);
  READS(take(pipe.in), "EAGAIN");
  GIVES(letter.receive(pair.in, 128, MSG_CMSG_CLOEXEC), 4);
  GIVES(letter.header.msg_controllen, CMSG_SPACE(2 * sizeof(int)));
  GIVES(letter.number(0), pipe.out);
  GIVES(letter.number(1), file + 1);
  GIVES(::fcntl(file + 1, F_GETFD), FD_CLOEXEC);
  GIVES(::fcntl(file + 2, F_GETFD), -EBADF);
  GIVES(put(letter.number(0), take(letter.number(1), 3)), 3);
  READS(take(pipe.in) + take(file), "abcdef");
}

PROBE(BadControlMessagesAreRefused) {
  const Ends pair = make_pair(SOCK_DGRAM);
  Letter letter;
  letter.enclose({kClosed});
  GIVES(letter.send(pair.out), -EBADF);
  letter.enclose({pair.in});
  letter.first().cmsg_len = 100;
  GIVES(letter.send(pair.out), -EINVAL);
  letter.header.msg_control = nowhere();
  GIVES(letter.send(pair.out), -EFAULT);
  GIVES(events_of(pair.in), POLLOUT);
}

PROBE(WhatDoesNotFitIntoAMessageIsFlagged) {
  const Ends pair = make_pair(SOCK_DGRAM);
  const int file = make_file("file");
  Letter letter;
  letter.enclose({pair.out, pair.out});
  letter.send(pair.out);
  GIVES(letter.receive(pair.in, CMSG_LEN(sizeof(int))), 4);
  GIVES(letter.header.msg_flags, MSG_CTRUNC);
  GIVES(letter.header.msg_controllen, CMSG_LEN(sizeof(int)));
  GIVES(::fcntl(file + 2, F_GETFD), -EBADF);
  for (const int passed : {file, pair.out}) {
    letter.enclose({passed});
    letter.send(pair.out);
    const NoDescriptors limit;
    GIVES(letter.receive(pair.in, 128), 4);
    GIVES(letter.header.msg_controllen, 0);
  }
  put(pair.out, "longer");
  GIVES(letter.receive(pair.in, 0), 4);
  GIVES(letter.header.msg_flags, MSG_TRUNC);
  put(pair.out, "longer");
  GIVES(letter.receive(pair.in, 0, MSG_TRUNC), 6);
}

PROBE(AReceiverIsToldWhoSentADatagram) {
  const Ends pair = make_pair(SOCK_DGRAM);
  set_option(pair.in, SOL_SOCKET, SO_PASSCRED, 1);
  const std::array<int, 3> own{::getpid(), static_cast<int>(::getuid()),
                               static_cast<int>(::getgid())};
  Letter letter;
  letter.enclose({own[0], own[1], own[2]}, SCM_CREDENTIALS);
  GIVES(letter.send(pair.out), 4);
  GIVES(letter.receive(pair.in, 128), 4);
  GIVES(letter.header.msg_controllen, CMSG_SPACE(sizeof own));
  for (std::size_t i = 0; i < own.size(); ++i) GIVES(letter.number(i), own.at(i));
  put(pair.out, "x");
  GIVES(letter.receive(pair.in, CMSG_LEN(4)), 1);
  GIVES(letter.header.msg_flags, MSG_CTRUNC);
}

PROBE(SeveralMessagesAtOnceAreCounted) {
  const Ends pair = make_pair(SOCK_DGRAM | SOCK_NONBLOCK);
  Letter letter;
  GIVES(::recvmmsg(pair.in, &letter.many, 1, 0, nullptr), -EAGAIN);
  GIVES(::sendmmsg(pair.out, &letter.many, 1, 0), 1);
  letter.many.msg_len = 0;
  GIVES(::recvmmsg(pair.in, &letter.many, 1, 0, nullptr), 1);
  GIVES(letter.many.msg_len, 4);
}

}  // namespace
}  // namespace faultline::virtual_time::probes

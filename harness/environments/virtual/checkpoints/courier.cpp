#include "harness/environments/virtual/checkpoints/courier.hpp"

#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <stdexcept>

#include "harness/environments/linux/channel.hpp"
#include "harness/environments/virtual/checkpoints/must.hpp"

namespace faultline::virtual_time {
namespace {

constexpr const char* kNotDelivered = "files cannot be handed to a program";

// A cmsghdr with its data.
struct Parcel {
  std::size_t length = 0;
  int level = 0;
  int type = 0;
  std::array<int, local::Channel::kMostFiles> numbers{};
};
static_assert(offsetof(Parcel, numbers) == CMSG_LEN(0));

// Returns the numbers that the files have got in the process. The message's text is dropped.
Parcel receive_parcel(int socket, std::size_t count, Errands& errands) {
  const std::uint64_t place = errands.put(Parcel());
  msghdr message{};
  message.msg_control = reinterpret_cast<void*>(place);  // NOLINT(performance-no-int-to-ptr)
  message.msg_controllen = sizeof(Parcel);
  errands.add(SYS_recvmsg, socket, errands.put(message), MSG_DONTWAIT);
  errands.run();
  const auto parcel = errands.get<Parcel>(place);
  if (parcel.length != CMSG_LEN(count * sizeof(int))) {
    throw std::runtime_error("a program has too many open files");
  }
  return parcel;
}

}  // namespace

void deliver(pid_t process, const std::vector<Delivery>& deliveries, Errands& errands) {
  using Ends = std::array<int, 2>;
  const std::uint64_t place = errands.put(Ends{});
  errands.add(SYS_socketpair, AF_UNIX, SOCK_SEQPACKET, 0, place);
  errands.run();
  const auto ends = errands.get<Ends>(place);
  const FileDescriptor handle = must_open(::syscall(SYS_pidfd_open, process, 0), kNotDelivered);
  local::Channel channel(
      must_open(::syscall(SYS_pidfd_getfd, handle.get(), ends[0], 0), kNotDelivered));
  for (std::span<const Delivery> left = deliveries; !left.empty();) {
    const auto some = left.first(std::min(left.size(), local::Channel::kMostFiles));
    left = left.subspan(some.size());
    std::vector<int> files;
    for (const Delivery& delivery : some) files.push_back(delivery.file);
    must(channel.send(nullptr, files) ? 0 : -1, kNotDelivered);
    const Parcel parcel = receive_parcel(ends[1], some.size(), errands);
    for (std::size_t i = 0; i < some.size(); ++i) {
      some[i].use(parcel.numbers.at(i));
      errands.add(SYS_close, parcel.numbers.at(i));
    }
  }
  for (const int end : ends) errands.add(SYS_close, end);
}

}  // namespace faultline::virtual_time

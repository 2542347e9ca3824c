#include "harness/environments/containers/claim.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <thread>

#include "harness/environments/linux/system_failure.hpp"

namespace faultline::containers {
namespace {

// A socket with an abstract name, which only one can have, and which ends with its last descriptor.
// Nobody speaks to it.
Result<bool> take(const local::FileDescriptor& socket, const std::string& id) {
  const std::string name = "faultline-container-" + id;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::size_t size = std::min(name.size(), sizeof address.sun_path - 1);
  std::copy_n(name.begin(), size, address.sun_path + 1);
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + size);
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), length) == 0) return true;
  if (errno == EADDRINUSE) return false;
  return local::system_failure("a container cannot be claimed");
}

}  // namespace

Result<std::vector<local::FileDescriptor>> claim(std::vector<std::string> ids,
                                                 std::chrono::milliseconds patience) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::seconds kShort(3);  // as the end of a run takes
  const auto begin = Clock::now();
  bool told = false;
  std::ranges::sort(ids);  // so that no two runs wait for each other
  std::vector<local::FileDescriptor> claims;
  for (const std::string& id : ids) {
    local::FileDescriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    if (!socket.is_open()) return local::system_failure("socket");
    for (;;) {
      const Result<bool> taken = take(socket, id);
      if (!taken) return taken.error();
      if (*taken) break;
      if (!told && Clock::now() >= begin + kShort) {
        fmt::print(stderr, "note: waiting for another run of Faultline with these containers\n");
        told = true;
      }
      if (Clock::now() >= begin + patience) {
        return Error{fmt::format(
            "another run of Faultline is using the container {}; wait until it ends, or stop it",
            id.substr(0, 12))};
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    claims.push_back(std::move(socket));
  }
  return claims;
}

}  // namespace faultline::containers

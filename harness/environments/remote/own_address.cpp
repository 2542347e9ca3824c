#include "harness/environments/remote/own_address.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>

#include "harness/environments/linux/file_descriptor.hpp"

namespace faultline::remote {

std::string own_address_toward(const std::string& address) {
  constexpr std::uint16_t kAnyPort = 9;
  const local::FileDescriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(kAnyPort);
  if (::inet_pton(AF_INET, address.c_str(), &to.sin_addr) != 1) return "";
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0) return "";
  sockaddr_in own{};
  socklen_t size = sizeof own;
  if (::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size) != 0) return "";
  std::array<char, INET_ADDRSTRLEN> text{};
  const char* const made = ::inet_ntop(AF_INET, &own.sin_addr, text.data(), text.size());
  return made == nullptr ? "" : made;
}

}  // namespace faultline::remote

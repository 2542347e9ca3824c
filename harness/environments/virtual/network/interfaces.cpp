#include "harness/environments/virtual/network/interfaces.hpp"

#include <arpa/inet.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string_view>

namespace faultline::virtual_time {
namespace {

sockaddr socket_address(std::uint32_t ip) {
  sockaddr_in inet{};
  inet.sin_family = AF_INET;
  inet.sin_addr.s_addr = htonl(ip);
  sockaddr raw{};
  std::memcpy(&raw, &inet, sizeof raw);
  return raw;
}

sockaddr hardware_address(const Interface& interface) {
  sockaddr raw{};
  raw.sa_family = interface.kind;
  std::ranges::copy(interface.hardware, raw.sa_data);
  return raw;
}

// Returns false if it is no such request.
bool tell(const Interface& interface, std::uint64_t request, ifreq& about) {
  switch (request) {
    case SIOCGIFFLAGS: about.ifr_flags = static_cast<short>(interface.flags); return true;
    case SIOCGIFADDR: about.ifr_addr = socket_address(interface.address); return true;
    case SIOCGIFNETMASK: about.ifr_netmask = socket_address(interface.mask()); return true;
    case SIOCGIFBRDADDR: about.ifr_broadaddr = socket_address(interface.broadcast()); return true;
    case SIOCGIFHWADDR: about.ifr_hwaddr = hardware_address(interface); return true;
    case SIOCGIFMTU: about.ifr_mtu = interface.mtu; return true;
    case SIOCGIFINDEX: about.ifr_ifindex = interface.index; return true;
    case SIOCGIFMETRIC: about.ifr_metric = 0; return true;
    case SIOCGIFTXQLEN: about.ifr_qlen = 1000; return true;
    case SIOCGIFNAME: return true;
    default: return false;
  }
}

}  // namespace

Interfaces interfaces_of(std::uint32_t address, int prefix) {
  constexpr unsigned kHasCarrier = 1 << 16;  // IFF_LOWER_UP
  constexpr unsigned kRuns = IFF_UP | IFF_RUNNING | kHasCarrier;
  const auto byte = [address](int shift) { return static_cast<std::uint8_t>(address >> shift); };
  return {Interface{"lo", 1, kRuns | IFF_LOOPBACK, ARPHRD_LOOPBACK, 65536, {}, INADDR_LOOPBACK, 8},
          Interface{"eth0",
                    2,
                    kRuns | IFF_BROADCAST | IFF_MULTICAST,
                    ARPHRD_ETHER,
                    1500,
                    {2, 0, byte(24), byte(16), byte(8), byte(0)},
                    address,
                    prefix}};
}

std::optional<long> ask_interface(const Interfaces& all, std::uint64_t request, ifreq& about) {
  const std::string_view name(about.ifr_name, ::strnlen(about.ifr_name, IFNAMSIZ));
  const auto* const found = std::ranges::find_if(all, [&](const Interface& one) {
    return request == SIOCGIFNAME ? one.index == about.ifr_ifindex : one.name == name;
  });
  if (found == all.end()) {
    return tell(all[0], request, about) ? std::optional<long>(-ENODEV) : std::nullopt;
  }
  if (!tell(*found, request, about)) return {};
  if (request == SIOCGIFNAME) ::strncpy(about.ifr_name, found->name, IFNAMSIZ);
  return 0;
}

}  // namespace faultline::virtual_time

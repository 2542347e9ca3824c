// The network interfaces that a host has, as its programs are told of them: lo and eth0. Plain
// values.
#pragma once

#include <net/if.h>

#include <array>
#include <cstdint>
#include <optional>

namespace faultline::virtual_time {

struct Interface {
  const char* name;
  int index;
  unsigned flags;      // IFF_UP, ...
  std::uint16_t kind;  // ARPHRD_LOOPBACK, ...
  int mtu;
  std::array<std::uint8_t, 6> hardware;
  std::uint32_t address;
  int prefix;  // so many bits of it are the network's

  std::uint32_t mask() const { return ~std::uint32_t{0} << (32 - prefix); }
  std::uint32_t broadcast() const { return address | ~mask(); }
  bool is_loopback() const { return (flags & IFF_LOOPBACK) != 0; }
};

using Interfaces = std::array<Interface, 2>;
Interfaces interfaces_of(std::uint32_t address, int prefix);

// Carries out an ioctl() that asks for something of one interface, such as SIOCGIFADDR. Returns an
// error number below 0, or 0; nothing: it is no such request.
std::optional<long> ask_interface(const Interfaces& all, std::uint64_t request, ifreq& about);

}  // namespace faultline::virtual_time

#include "harness/environments/virtual/network/netlink.hpp"

#include <arpa/inet.h>
#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "harness/environments/virtual/network/interfaces.hpp"

namespace faultline::virtual_time {
namespace {

template <class T>
std::string_view bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

void align(std::string& text) {
  text.resize(NLMSG_ALIGN(text.size()));
}

// One message of an answer: its kind, a fixed part, and attributes.
class NetlinkPart {
 public:
  template <class T>
  NetlinkPart(std::uint16_t kind, const T& fixed) : kind_(kind), content_(bytes_of(fixed)) {
    align(content_);
  }
  template <class T>
  NetlinkPart& add(std::uint16_t name, const T& value) {
    return add_bytes(name, bytes_of(value));
  }
  NetlinkPart& add_text(std::uint16_t name, std::string_view text) {
    return add_bytes(name, std::string(text) + '\0');
  }
  // `ends`: nothing follows, as there is only one.
  std::string whole(const nlmsghdr& request, bool ends) const {
    nlmsghdr header{};
    header.nlmsg_len = static_cast<std::uint32_t>(sizeof header + content_.size());
    header.nlmsg_type = kind_;
    header.nlmsg_flags = ends ? 0 : NLM_F_MULTI;
    header.nlmsg_seq = request.nlmsg_seq;
    header.nlmsg_pid = request.nlmsg_pid;
    return std::string(bytes_of(header)) + content_;
  }

 private:
  NetlinkPart& add_bytes(std::uint16_t name, std::string_view value) {
    const rtattr about{static_cast<std::uint16_t>(RTA_LENGTH(value.size())), name};
    content_.append(bytes_of(about));
    content_.append(value);
    align(content_);
    return *this;
  }

  std::uint16_t kind_;
  std::string content_;
};

NetlinkPart link_of(const Interface& interface) {
  constexpr std::uint8_t kUp = 6;  // IF_OPER_UP
  ifinfomsg fixed{};
  fixed.ifi_type = interface.kind;
  fixed.ifi_index = interface.index;
  fixed.ifi_flags = interface.flags;
  std::array<std::uint8_t, 6> all{};
  if (!interface.is_loopback()) all.fill(UINT8_MAX);
  NetlinkPart part(RTM_NEWLINK, fixed);
  return part.add_text(IFLA_IFNAME, interface.name)
      .add(IFLA_TXQLEN, std::uint32_t{1000})
      .add(IFLA_OPERSTATE, kUp)
      .add(IFLA_MTU, static_cast<std::uint32_t>(interface.mtu))
      .add(IFLA_ADDRESS, interface.hardware)
      .add(IFLA_BROADCAST, all);
}

NetlinkPart address_of(const Interface& interface) {
  ifaddrmsg fixed{};
  fixed.ifa_family = AF_INET;
  fixed.ifa_prefixlen = static_cast<std::uint8_t>(interface.prefix);
  fixed.ifa_flags = IFA_F_PERMANENT;
  fixed.ifa_scope = interface.is_loopback() ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  fixed.ifa_index = static_cast<std::uint32_t>(interface.index);
  NetlinkPart part(RTM_NEWADDR, fixed);
  part.add(IFA_ADDRESS, htonl(interface.address)).add(IFA_LOCAL, htonl(interface.address));
  if (!interface.is_loopback()) part.add(IFA_BROADCAST, htonl(interface.broadcast()));
  return part.add_text(IFA_LABEL, interface.name);
}

NetlinkPart ipv6_loopback(const Interface& interface) {
  const ifaddrmsg fixed{AF_INET6, 128, IFA_F_PERMANENT, RT_SCOPE_HOST,
                        static_cast<std::uint32_t>(interface.index)};
  return NetlinkPart(RTM_NEWADDR, fixed).add(IFA_ADDRESS, in6addr_loopback);
}

// To the network of the interface, or by it to everywhere else.
NetlinkPart route_by(const Interface& interface, bool is_default) {
  rtmsg fixed{};
  fixed.rtm_family = AF_INET;
  fixed.rtm_dst_len = static_cast<std::uint8_t>(is_default ? 0 : interface.prefix);
  fixed.rtm_table = RT_TABLE_MAIN;
  fixed.rtm_protocol = is_default ? RTPROT_BOOT : RTPROT_KERNEL;
  fixed.rtm_scope = is_default ? RT_SCOPE_UNIVERSE : RT_SCOPE_LINK;
  fixed.rtm_type = RTN_UNICAST;
  NetlinkPart part(RTM_NEWROUTE, fixed);
  part.add(RTA_TABLE, std::uint32_t{RT_TABLE_MAIN});
  if (is_default) {
    part.add(RTA_GATEWAY, htonl(interface.broadcast() - 1));
  } else {
    part.add(RTA_DST, htonl(interface.address & interface.mask()))
        .add(RTA_PREFSRC, htonl(interface.address));
  }
  return part.add(RTA_OIF, interface.index);
}

NetlinkPart failure(const nlmsghdr& request, int error) {
  return {NLMSG_ERROR, nlmsgerr{-error, request}};
}

// Which interface a request names by its number or its name.
bool is_meant(const Interface& interface, std::string_view content) {
  ifinfomsg fixed{};
  std::memcpy(&fixed, content.data(), std::min(content.size(), sizeof fixed));
  if (fixed.ifi_index != 0) return fixed.ifi_index == interface.index;
  return content.find(std::string(interface.name) + '\0', sizeof fixed) != std::string_view::npos;
}

}  // namespace

// Of all that are asked for (NLM_F_DUMP), or of the one that is named.
std::string RouteSocket::answer(const nlmsghdr& request, std::string_view content) const {
  const bool wants_all = (request.nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
  const bool wants_ipv6 = !content.empty() && content[0] == AF_INET6;
  const auto interfaces = interfaces_of(exchange_.ip_of(host()), exchange_.prefix);
  std::vector<NetlinkPart> parts;
  for (const Interface& interface : interfaces) {
    if (request.nlmsg_type == RTM_GETLINK && (wants_all || is_meant(interface, content))) {
      parts.push_back(link_of(interface));
    }
    if (request.nlmsg_type == RTM_GETADDR && !wants_ipv6) parts.push_back(address_of(interface));
  }
  if (request.nlmsg_type == RTM_GETADDR && (content.empty() || content[0] != AF_INET)) {
    parts.push_back(ipv6_loopback(interfaces.front()));
  }
  if (request.nlmsg_type == RTM_GETROUTE && !wants_ipv6) {
    parts.push_back(route_by(interfaces.back(), true));
    if (wants_all) parts.push_back(route_by(interfaces.back(), false));
  }
  if (!wants_all) {
    const bool is_known = request.nlmsg_type == RTM_GETLINK || request.nlmsg_type == RTM_GETROUTE;
    if (parts.empty()) parts.push_back(failure(request, is_known ? ENODEV : EOPNOTSUPP));
    return parts.front().whole(request, true);
  }
  parts.emplace_back(NLMSG_DONE, int{0});
  std::string all;
  for (const NetlinkPart& part : parts) all += part.whole(request, false);
  return all;
}

long RouteSocket::send(const Message& message) {
  std::string_view rest = message.bytes;
  nlmsghdr request{};
  while (rest.size() >= sizeof request) {
    std::memcpy(&request, rest.data(), sizeof request);
    if (request.nlmsg_len < sizeof request || request.nlmsg_len > rest.size()) break;
    const auto content = rest.substr(sizeof request, request.nlmsg_len - sizeof request);
    request.nlmsg_pid = number_;
    answers_.push_back(answer(request, content));
    rest.remove_prefix(std::min<std::size_t>(rest.size(), NLMSG_ALIGN(request.nlmsg_len)));
  }
  changed();
  return std::ssize(message.bytes);
}

long RouteSocket::receive(Received& to, std::size_t most, bool only_look) {
  if (answers_.empty()) return -EAGAIN;
  to.bytes = answers_.front().substr(0, most);
  to.size = answers_.front().size();
  if (!only_look) answers_.pop_front();
  return std::ssize(to.bytes);
}

}  // namespace faultline::virtual_time

// What a TCP socket says of its state, as getsockopt(TCP_INFO) and /proc/net/tcp show it.
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <bit>

#include "harness/environments/virtual/network/stream.hpp"

namespace faultline::virtual_time {

int Stream::tcp_state() const {
  if (state_ == State::listening) return TCP_LISTEN;
  if (state_ == State::connecting) return TCP_SYN_SENT;
  if (state_ != State::connected || (end_arrived_ && out_ended_)) return TCP_CLOSE;
  if (out_ended_) return under_way_.empty() ? TCP_FIN_WAIT2 : TCP_FIN_WAIT1;
  return end_arrived_ ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
}

// There is no congestion control here, so the windows are those of a new connection of Linux.
std::string Stream::info() const {
  constexpr std::size_t kSizeInLinux = 232;  // of version 6.1; the C library knows fewer fields
  constexpr Duration kShortestTimeout = 200 * kMillisecond;
  constexpr Duration kWithinHost = 50 * kMicrosecond;
  const auto in = [](Duration unit, Duration time) {
    return static_cast<std::uint32_t>(time / unit);
  };
  tcp_info about{};
  about.tcpi_state = static_cast<std::uint8_t>(tcp_state());
  about.tcpi_snd_cwnd = 10;
  about.tcpi_reordering = 3;
  about.tcpi_unacked = static_cast<std::uint32_t>(is_open() ? waiting_.size() : under_way_.size());
  if (is_open()) about.tcpi_sacked = SOMAXCONN;  // A listener has its backlog there.
  if (state_ == State::connected) {
    const Duration trip = other_host() == host_ ? 0 : 2 * exchange_.latency;
    const Duration timeout = std::max(under_way_.empty() ? 0 : patience_, kShortestTimeout);
    const int doublings = static_cast<int>(std::bit_width(in(kShortestTimeout, timeout))) - 1;
    about.tcpi_retransmits = about.tcpi_backoff = static_cast<std::uint8_t>(doublings);
    about.tcpi_probes = static_cast<std::uint8_t>(probes_);
    about.tcpi_rto = in(kMicrosecond, timeout);
    about.tcpi_rtt = in(kMicrosecond, std::max(trip, kWithinHost));
    about.tcpi_rttvar = about.tcpi_rtt / 2;
    about.tcpi_last_data_recv = about.tcpi_last_ack_recv =
        in(kMillisecond, exchange_.world.now() - heard_);
    about.tcpi_snd_mss = about.tcpi_rcv_mss = about.tcpi_advmss =
        static_cast<std::uint32_t>(options.number(IPPROTO_TCP, TCP_MAXSEG));
    about.tcpi_pmtu = 1500;
    about.tcpi_snd_ssthresh = INT32_MAX;
    about.tcpi_rcv_space = about.tcpi_snd_cwnd * about.tcpi_advmss;
  }
  std::string bytes(reinterpret_cast<const char*>(&about), sizeof about);
  bytes.resize(std::max(bytes.size(), kSizeInLinux));
  return bytes;
}

}  // namespace faultline::virtual_time

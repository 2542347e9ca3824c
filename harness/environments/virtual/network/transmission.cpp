// How a stream's bytes reach the other side, and when it is given up: TCP's timers, as tcp(7) and
// Linux have them.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

#include "harness/environments/virtual/network/stream.hpp"

namespace faultline::virtual_time {
namespace {

// TCP sends a lost segment again after 200 ms, then each time after twice as long.
constexpr Duration kFirstPatience = 200 * kMillisecond;
constexpr Duration kLongestPatience = 120 * kSecond;
// 15 retransmissions take this long: Linux's limit (tcp_retries2) without TCP_USER_TIMEOUT.
constexpr Duration kLongestResending = 924'600 * kMillisecond;

}  // namespace

void Stream::draw_arrival(Segment& segment) const {
  const NodeId other = other_host();
  const auto delay = other == host_
                         ? exchange_.world.delay_up_to(
                               transport_ == Transport::tcp ? exchange_.world.pace.loopback : 0)
                         : exchange_.delay(host_, other, segment.bytes.size());
  segment.lost = !delay;
  // Only the first segment backs off. The others are sent again as soon as it has got through.
  const bool is_first = !under_way_.empty() && &segment == &under_way_.front();
  segment.arrival = exchange_.world.now() +
                    (delay ? *delay : until_resent(is_first ? patience_ : kFirstPatience));
}

// With TCP_CORK or MSG_MORE, less than a full segment waits for more, but only for 200 ms.
void Stream::send_data(const Message& message, Writes writes, const Fate& fate) {
  constexpr Duration kMaxCorked = 200 * kMillisecond;
  exchange_.note_taken(writes);
  const bool may_wait = transport_ == Transport::tcp && (is_corked_ || message.has_more);
  if (!may_wait && corked_.empty()) {
    return send_segment({.bytes = std::string(message.bytes),
                         .files = message.files,
                         .sender = message.sender,
                         .writes = std::move(writes)},
                        fate);
  }
  const bool is_first = corked_.empty();
  if (is_first) corked_writes_.clear();
  corked_ += message.bytes;
  corked_writes_.insert(corked_writes_.end(), writes.begin(), writes.end());
  const bool is_struck = fate.kind != Fate::Kind::usual || fate.delay > 0;
  const bool is_full = std::ssize(corked_) >= options.number(IPPROTO_TCP, TCP_MAXSEG);
  if (!may_wait || is_struck || is_full) return send_corked(fate);
  if (!is_first) return;
  exchange_.world.after(kMaxCorked, [this, me = self(), number = ++corks_] {
    if (number == corks_ && !closed_) uncork();
  });
}

void Stream::send_corked(const Fate& fate) {
  if (corked_.empty()) return;
  send_segment({.bytes = std::exchange(corked_, {}), .writes = std::exchange(corked_writes_, {})},
               fate);
}

// In the order of sending: what arrives before something that was lost waits for it.
void Stream::send_segment(Segment segment, const Fate& fate) {
  if (under_way_.empty()) patience_ = kFirstPatience;
  draw_arrival(segment);
  segment.arrival += fate.delay;
  if (!segment.bytes.empty()) {
    segment.traced = exchange_.note_sent(host_, other_host(), segment.bytes, segment.writes);
  }
  if (resending_since_ != kNever) {
    exchange_.note_lost(segment.traced, exchange_.is_cut(host_, other_host())
                                            ? exchange_.why_lost(host_, other_host())
                                            : "it waits until TCP resends earlier data");
  }
  const bool is_near = other_host() == host_;
  under_way_.push_back(std::move(segment));
  if (fate.kind == Fate::Kind::passes_cuts) {
    for (Segment& one : under_way_) one.passes_cuts = !one.lost;
  }
  if (under_way_.size() > 1) return;
  is_near ? deliver() : wait_for_arrival();
}

void Stream::wait_for_arrival() {
  const Time when = std::max(exchange_.world.now(), under_way_.front().arrival);
  exchange_.world.at(when, [this, me = self(), number = ++arrivals_] {
    if (number == arrivals_) deliver();
  });
}

void Stream::deliver() {
  const Time now = exchange_.world.now();
  while (!under_way_.empty() && under_way_.front().arrival <= now && deliver_first()) continue;
  if (!under_way_.empty() && !is_holding()) wait_for_arrival();
}

bool Stream::deliver_first() {
  if (has_lost_power_) return deliver_last_packet();
  Segment& first = under_way_.front();
  const bool passes_cuts = first.passes_cuts && exchange_.has_power(other_host());
  if (is_holding()) return false;
  if (first.lost || (exchange_.is_cut(host_, other_host()) && !passes_cuts)) {
    if (!first.taken && exchange_.drops_all(first.writes)) {
      drop_with_connection(first);
      return false;
    }
    if (resending_since_ == kNever) note_all_lost(exchange_.why_lost(host_, other_host()));
    if (gives_up()) {
      break_off(ETIMEDOUT);
      return false;
    }
    patience_ = std::min(2 * patience_, kLongestPatience);
    draw_arrival(first);
    return false;
  }
  const auto other = other_.lock();
  const bool is_reset = first.kind == Segment::Kind::reset;
  const bool is_refused = !is_reset && other && other->state_ == State::broken;
  const bool is_unwanted = !other || other->closed_ || (other->in_ended_ && other->out_ended_);
  if (is_refused || (first.kind == Segment::Kind::data && is_unwanted)) {
    reset_both();
    return false;
  }
  if (!passes_filter()) return false;
  if (other && !other->closed_ && !first.taken) {
    exchange_.note_arrived(first.traced, first.writes);
    other->take_in(first);
  }
  first.taken = true;
  first.bytes.clear();
  first.files.clear();
  const bool is_unheard = !is_reset && !first.passes_cuts && exchange_.is_cut(other_host(), host_);
  if (is_unheard) {
    first.lost = true;
    first.arrival = exchange_.world.now() + until_resent(patience_);
    return false;
  }
  hear();
  return true;
}

void Stream::take_in(const Segment& segment) {
  if (segment.kind == Segment::Kind::reset) return be_reset();
  if (segment.kind == Segment::Kind::end) in_ended_ = end_arrived_ = true;
  const bool is_packet = has_packets() && segment.kind == Segment::Kind::data;
  if (is_packet || !segment.files.empty() || segment.sender) {
    const std::uint64_t begin = read_ + unread();
    borders_.push_back({begin, begin + segment.bytes.size(), segment.files, segment.sender});
  }
  in_ += segment.bytes;
  last_arrival_ = exchange_.world.now();
  end_deferral();
  hear();
  changed();
}

void Stream::hear() {
  heard_ = exchange_.world.now();
  probes_ = 0;
  if (under_way_.empty() || !under_way_.front().taken) return;
  under_way_.pop_front();
  patience_ = kFirstPatience;
  resending_since_ = kNever;
  if (!under_way_.empty()) wait_for_arrival();
}

Duration Stream::user_timeout() const {
  return options.number(IPPROTO_TCP, TCP_USER_TIMEOUT) * kMillisecond;
}

void Stream::note_all_lost(std::string_view why) const {
  for (const Segment& segment : under_way_) {
    if (!segment.taken) exchange_.note_lost(segment.traced, why);
  }
}

bool Stream::gives_up() {
  const Time now = exchange_.world.now();
  if (resending_since_ == kNever) resending_since_ = now;
  const Duration longest = user_timeout() > 0 ? user_timeout() : kLongestResending;
  return now - resending_since_ >= longest;
}

Duration Stream::until_resent(Duration patience) const {
  if (exchange_.resend_interval > 0) patience = std::min(patience, exchange_.resend_interval);
  if (resending_since_ == kNever || user_timeout() == 0) return patience;
  return std::min(patience, resending_since_ + user_timeout() - exchange_.world.now());
}

void Stream::watch_silence() {
  const std::uint64_t number = ++watches_for_silence_;
  const bool is_watched = transport_ == Transport::tcp && state_ == State::connected && !closed_ &&
                          options.number(SOL_SOCKET, SO_KEEPALIVE) != 0;
  if (!is_watched) return;
  const Duration idle = options.number(IPPROTO_TCP, TCP_KEEPIDLE) * kSecond;
  const Duration silence = exchange_.world.now() - heard_;
  Duration next = idle;  // while something is under way, that tells whether the other side is there
  if (under_way_.empty() && silence < idle) {
    next = idle - silence;
  } else if (under_way_.empty()) {
    const bool is_over = user_timeout() > 0 ? probes_ > 0 && silence >= user_timeout()
                                            : probes_ >= options.number(IPPROTO_TCP, TCP_KEEPCNT);
    if (is_over) return end_silence();
    probe();
    next = options.number(IPPROTO_TCP, TCP_KEEPINTVL) * kSecond;
  }
  exchange_.world.after(next, [weak = weak_from_this(), number] {
    const auto me = std::static_pointer_cast<Stream>(weak.lock());
    if (me && me->watches_for_silence_ == number) me->watch_silence();
  });
}

void Stream::probe() {
  constexpr std::size_t kBytes = 60;
  ++probes_;
  const bool is_answered =
      exchange_.delay(host_, other_host(), kBytes) && exchange_.delay(other_host(), host_, kBytes);
  if (!is_answered) return;
  const auto other = other_.lock();
  const bool is_forgotten = other ? other->state_ == State::broken : !end_arrived_;
  if (is_forgotten) return break_off(ECONNRESET);
  hear();
}

void Stream::end_silence() {
  const auto other = other_.lock();
  break_off(ETIMEDOUT);
  if (other && !exchange_.is_cut(host_, other_host())) other->break_off(ECONNRESET);
}

}  // namespace faultline::virtual_time

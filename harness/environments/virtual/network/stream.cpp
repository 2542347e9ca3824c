#include "harness/environments/virtual/network/stream.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

#include "harness/messages/message_tap.hpp"

namespace faultline::virtual_time {
namespace {

constexpr Duration kFirstKnock =
    kSecond;  // a connection is asked for again after that, as in Linux
constexpr int kMostTries = 20;

}  // namespace

std::pair<std::shared_ptr<Stream>, std::shared_ptr<Stream>> Stream::make_pair(Exchange& exchange,
                                                                              NodeId host,
                                                                              Transport transport) {
  auto one = std::make_shared<Stream>(exchange, host, transport);
  auto other = std::make_shared<Stream>(exchange, host, transport);
  one->state_ = other->state_ = State::connected;
  one->other_ = other;
  other->other_ = one;
  return {one, other};
}

std::uint32_t Stream::ready() const {
  switch (state_) {
    case State::fresh: return kWritable | kHungUp;
    case State::listening: return when(first_acceptable() != waiting_.end(), kReadable);
    case State::connecting: return 0;
    case State::broken: return kReadable | kWritable | kHungUp | kInputEnded | ready_by_ends();
    case State::connected: break;
  }
  const std::size_t least = transport_ == Transport::tcp ? low_water_mark_ : 1;
  return when(unread() >= least || !borders_.empty(), kReadable) |
         when(not_taken_ < window(), kWritable) | ready_by_ends();
}

// Linux uses half of each buffer of TCP for its own data, and lets a buffer grow unless its size is
// set. Here it grows only for a sender that would wait: two of them could wait for each other.
std::size_t Stream::window() const {
  constexpr std::size_t kGrownBuffer = 8 << 20;
  if (transport_ != Transport::tcp) return send_buffer_;
  const auto other = other_.lock();
  const std::size_t own = nonblocking || has_set_buffer_ ? send_buffer_ : kGrownBuffer;
  return (own + (other ? other->receive_buffer_ : kDefaultBuffer)) / 2;
}

std::size_t Stream::unsent() const {
  if (transport_ != Transport::tcp) return not_taken_;
  const auto other = other_.lock();
  return not_taken_ - (other ? std::min(other->unread(), other->receive_buffer_ / 2) : 0);
}

std::size_t Stream::room() const {
  const bool is_plain = state_ == State::connected && !out_ended_ && !in_ended_ && !needs_sender();
  return is_plain && not_taken_ < window() ? window() - not_taken_ - 1 : 0;
}

const File* Stream::echo() const {
  const auto other = other_.lock();
  const bool is_near = state_ == State::connected && other && other_host() == host_;
  const bool is_seen_at_once =
      is_near && exchange_.world.pace.loopback == 0 && !is_corked_ && other->low_water_mark_ == 1;
  return is_seen_at_once && under_way_.empty() && corked_.empty() && !other->closed_ ? other.get()
                                                                                     : nullptr;
}

bool Stream::needs_sender() const {
  const auto other = is_local(transport_) ? other_.lock() : nullptr;
  return other && other->wants_sender_;
}

void Stream::apply_options() {
  Socket::apply_options();
  const auto size_of = [&](int name) {
    return static_cast<std::size_t>(options.number(SOL_SOCKET, name));
  };
  const bool could_read = (ready() & kReadable) != 0;
  send_buffer_ = size_of(SO_SNDBUF);
  receive_buffer_ = size_of(SO_RCVBUF);
  has_set_buffer_ = options.is_set(SOL_SOCKET, SO_SNDBUF);
  constexpr std::size_t kMaxMark = 3 << 20;  // half of the largest buffer in net.ipv4.tcp_rmem
  low_water_mark_ = std::min(
      size_of(SO_RCVLOWAT), options.is_set(SOL_SOCKET, SO_RCVBUF) ? receive_buffer_ / 2 : kMaxMark);
  receive_buffer_ = std::max(receive_buffer_, 2 * low_water_mark_);
  wants_sender_ = options.is_on(SOL_SOCKET, SO_PASSCRED);
  linger patience{};
  options.get(SOL_SOCKET, SO_LINGER).copy(reinterpret_cast<char*>(&patience), sizeof patience);
  abort_at_close(patience.l_onoff != 0 && patience.l_linger == 0);
  is_corked_ = options.is_on(IPPROTO_TCP, TCP_CORK);
  const std::array keepalive{options.number(SOL_SOCKET, SO_KEEPALIVE),
                             options.number(IPPROTO_TCP, TCP_KEEPIDLE)};
  if (std::exchange(keepalive_, keepalive) != keepalive) watch_silence();
  for (const auto& end : {other_.lock(), self()}) {
    if (!end) continue;
    end->forget();
    end->check_room();
  }
  if (!could_read && (ready() & kReadable) != 0) changed();
}

// The reader may wait for more than half of the window.
void Stream::check_room() {
  const auto other = other_.lock();
  const std::size_t awaited = other ? other->low_water_mark_ : 0;
  if (not_taken_ >= window()) {
    wants_room_ = true;
  } else if (wants_room_ && not_taken_ < std::max(window() / 2, awaited)) {
    wants_room_ = false;
    changed();
  }
}

std::deque<std::shared_ptr<Stream>>::const_iterator Stream::first_acceptable() const {
  return std::ranges::find_if(waiting_,
                              [](const auto& one) { return one->deferred_from_.expired(); });
}

void Stream::end_deferral() {
  if (const auto listener = std::exchange(deferred_from_, {}).lock()) listener->changed();
}

long Stream::listen() {
  if (state_ == State::listening) return 0;
  if (state_ != State::fresh) return -EINVAL;
  if (local_ == Address{}) bind({});
  state_ = State::listening;
  return 0;
}

long Stream::accept(std::shared_ptr<Stream>& accepted) {
  if (state_ != State::listening) return -EINVAL;
  const auto first = first_acceptable();
  if (first == waiting_.end()) return -EAGAIN;
  accepted = *first;
  waiting_.erase(first);
  const Fate fate = exchange_.fate_of({PointCall::accept, host_, accepted->other_host()});
  if (fate.kind == Fate::Kind::reset) accepted->reset_both();
  return 0;
}

long Stream::connect(const Address& address) {
  if (state_ == State::connected) return -EISCONN;
  if (state_ == State::connecting) return -EALREADY;
  if (state_ == State::broken && !was_connected_) {
    state_ = State::fresh;  // for another try, once the program knows how the last one ended
    if (error_ != 0) return -take_error();
  }
  if (state_ != State::fresh) return -ECONNABORTED;
  if (!exchange_.host_of(address, host_)) return -ENETUNREACH;
  peer_ = address;
  if (is_local(transport_)) {  // at once
    const auto accepted = open_door();
    if (!accepted) return -ECONNREFUSED;
    be_answered(accepted);
    return 0;
  }
  if (local_.port == 0) bind({});
  local_.ip = exchange_.ip_for(host_, address);
  local_.is_ipv6 = address.is_ipv6;
  if (peer_.ip == 0) peer_.ip = local_.ip;
  const Fate fate = exchange_.fate_of({PointCall::connect, host_, other_host()});
  if (fate.kind == Fate::Kind::reset) return -ECONNREFUSED;
  state_ = State::connecting;
  has_lost_power_ = false;
  if (other_host() != host_) exchange_.add_connection(self());
  if (fate.delay > 0) {
    exchange_.world.after(fate.delay, [me = self()] { me->knock(kFirstKnock); });
  } else {
    knock(kFirstKnock);
  }
  return -EINPROGRESS;
}

std::shared_ptr<Stream> Stream::open_door() {
  const NodeId host = other_host();
  auto* const listener = static_cast<Stream*>(exchange_.find(host, transport_, peer_, local_));
  if (listener == nullptr) return nullptr;
  auto accepted = std::make_shared<Stream>(exchange_, listener->host(), transport_);
  accepted->local_ = peer_;
  accepted->peer_ = local_;
  accepted->state_ = State::connected;
  accepted->other_ = self();
  accepted->speaks_ipv6 = listener->speaks_ipv6;
  accepted->options = listener->options;
  accepted->peer_credentials = credentials;
  peer_credentials = listener->credentials;
  accepted->heard_ = exchange_.world.now();
  accepted->apply_options();
  if (const int seconds = listener->options.number(IPPROTO_TCP, TCP_DEFER_ACCEPT); seconds > 0) {
    accepted->deferred_from_ = listener->self();
    exchange_.world.after(seconds * kSecond, [accepted] { accepted->end_deferral(); });
  }
  if (host != host_) exchange_.add_connection(accepted);
  if (exchange_.tap) accepted->tapped_ = tapped_ = exchange_.tap->connect(host_, host);
  listener->waiting_.push_back(accepted);
  listener->changed();
  return accepted;
}

void Stream::knock(Duration patience) {
  if (other_host() == host_) return be_answered(open_door());  // Linux does it within the call.
  const auto again = [this, me = self(), patience] {
    if (closed_ || state_ != State::connecting) return;
    const int tries = std::min(options.number(IPPROTO_TCP, TCP_SYNCNT), kMostTries);
    // It gives up after the same time, however often it has knocked.
    const Duration waited = exchange_.resend_interval > 0 ? exchange_.resend_interval : patience;
    if (patience + waited >= 2 * kFirstKnock << tries || gives_up()) return break_off(ETIMEDOUT);
    knock(patience + waited);
  };
  constexpr std::size_t kBytes = 60;
  const auto there = exchange_.delay(host_, other_host(), kBytes);
  if (!there) return exchange_.world.after(until_resent(patience), again);
  exchange_.world.after(*there, [this, me = self(), again, patience] {
    if (closed_ || state_ != State::connecting) return;
    const NodeId other = other_host();
    const auto back = exchange_.delay(other, host_, kBytes);
    if (exchange_.is_cut(host_, other) || !back) {
      return exchange_.world.after(until_resent(patience), again);
    }
    const auto accepted = open_door();
    exchange_.world.after(*back, [this, me, accepted] { be_answered(accepted); });
  });
}

void Stream::be_answered(const std::shared_ptr<Stream>& accepted) {
  if (closed_ || state_ == State::broken) {
    if (accepted && !has_lost_power_) accepted->break_off(ECONNRESET);
  } else if (!accepted) {
    break_off(ECONNREFUSED);
  } else {
    other_ = accepted;
    state_ = State::connected;
    was_connected_ = true;
    resending_since_ = kNever;
    hear();
    watch_silence();
    changed();
  }
}

long Stream::send(const Message& message) {
  forget();
  if (state_ == State::broken) return error_ != 0 ? -take_error() : -EPIPE;
  if (state_ == State::connecting) return -EAGAIN;
  if (state_ != State::connected) return -ENOTCONN;
  if (has_packets() && error_ != 0) return -take_error();
  if (out_ended_) return -EPIPE;
  if (has_packets() && message.bytes.size() > window()) return -EMSGSIZE;
  if (message.bytes.empty() && !has_packets()) return 0;
  if (not_taken_ >= window()) {
    wants_room_ = true;
    return -EAGAIN;
  }
  Message part = message;
  if (!has_packets()) part.bytes = message.bytes.substr(0, window() - not_taken_);
  Transmission transmission = transmission_of(part.bytes);
  Writes writes = tapped_ ? exchange_.read(transmission, tapped_) : Writes();
  const Fate fate = exchange_.fate_of(transmission);
  if (fate.kind == Fate::Kind::reset) {
    reset_both();
    return fate.has_returned ? std::ssize(part.bytes) : -take_error();
  }
  if (fate.kind != Fate::Kind::dropped) {
    not_taken_ += part.bytes.size();
    wants_room_ = not_taken_ >= window();
    send_data(part, std::move(writes), fate);
  }
  return std::ssize(part.bytes);
}

long Stream::receive(Received& to, std::size_t most, bool only_look) {
  to.from = peer_;
  to.sender = peer_credentials;
  if (transport_ != Transport::local) to.arrived = last_arrival_;
  forget();
  if (has_packets() && error_ != 0) return -take_error();
  if (unread() > 0 || !borders_.empty()) {
    take_out(to, most, only_look);
    return std::ssize(to.bytes);
  }
  if (error_ != 0 && !end_arrived_) return -take_error();
  if (in_ended_ || state_ == State::broken) return 0;
  return state_ == State::connected || state_ == State::connecting ? -EAGAIN : -ENOTCONN;
}

void Stream::take_out(Received& to, std::size_t most, bool only_look) {
  const std::size_t whole = borders_.empty() ? unread() : borders_.front().end - read_;
  to.bytes = in_.substr(taken_, std::min(most, whole));
  to.size = has_packets() ? whole : to.bytes.size();
  const bool crosses_border =
      !borders_.empty() && (has_packets() || read_ + to.size > borders_.front().begin);
  if (crosses_border) {
    Border& border = borders_.front();
    to.files = only_look ? border.files : std::exchange(border.files, {});
    to.sender = border.sender.value_or(to.sender);
    if (!only_look && (!border.sender || read_ + to.size == border.end)) borders_.pop_front();
  }
  if (only_look) return;
  read_ += to.size;
  taken_ += to.size;
  if (taken_ == in_.size()) {
    in_.clear();
    taken_ = 0;
  }
  const auto other = other_.lock();  // that its bytes were taken it learns at once
  if (!other) return;
  other->check_room();  // It may have become non-blocking, which makes its window smaller.
  other->not_taken_ -= to.size;
  other->check_room();
}

long Stream::shutdown(int how) {
  if (state_ == State::listening) {  // who waits to accept() is told
    exchange_.release(*this);
    state_ = State::broken;
    changed();
    return 0;
  }
  if (state_ != State::connected) return -ENOTCONN;
  if (is_local(transport_)) {
    Socket::shutdown(how);
    tell_local_peer();
    return 0;
  }
  if (out_ended_ && end_arrived_ && under_way_.empty()) return -ENOTCONN;  // it is over
  if (how != SHUT_RD) uncork();
  if (how != SHUT_RD && !std::exchange(out_ended_, true)) send_segment({Segment::Kind::end});
  return Socket::shutdown(how);
}

// The other end of a Unix socket learns at once what this one has ended. If this one was closed
// with unread bytes, the other gets an error.
void Stream::tell_local_peer() {
  const auto other = other_.lock();
  if (!other) return;
  other->in_ended_ |= out_ended_;
  other->out_ended_ |= in_ended_;
  if (closed_) {
    if (unread() > 0) other->error_ = ECONNRESET;
    other->not_taken_ = 0;
  }
  other->changed();
}

void Stream::close() {
  closed_ = true;
  exchange_.release(*this);
  for (const auto& stream : std::exchange(waiting_, {})) stream->close();
  borders_.clear();
  if (state_ != State::connected) return;
  if (is_local(transport_)) {
    in_ended_ = out_ended_ = true;
    tell_local_peer();
  } else if (unread() > 0 || aborts_) {
    send_segment({Segment::Kind::reset});
  } else if (!std::exchange(out_ended_, true)) {
    uncork();
    send_segment({Segment::Kind::end});
  }
}

// The error depends on how far the connection has ended already, as in Linux's tcp_reset().
void Stream::be_reset() {
  if (!end_arrived_) return break_off(ECONNRESET);
  break_off(out_ended_ ? 0 : EPIPE);
}

void Stream::reset_both() {
  const auto other = other_.lock();
  if (other && !other->closed_) other->be_reset();
  be_reset();
}

void Stream::break_off(int error) {
  if (state_ == State::broken) return;
  state_ = State::broken;
  error_ = error;
  other_.reset();
  note_all_lost(error == ETIMEDOUT ? "the connection timed out" : "the connection was reset");
  under_way_.clear();
  corked_.clear();
  changed();
}

}  // namespace faultline::virtual_time

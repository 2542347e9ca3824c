// A power failure ends a host's connections silently. Packets that have left the host still arrive,
// but its kernel loses all that it still had to send. The other side finds out by a timeout, or by
// the reset with which the host answers once it has booted again.
#include <algorithm>
#include <cerrno>

#include "harness/environments/virtual/network/stream.hpp"

namespace faultline::virtual_time {

void Exchange::add_connection(const std::shared_ptr<Stream>& end) {
  if (connections_.size() == connections_.capacity()) {
    std::erase_if(connections_, [](const auto& one) { return one.expired(); });
    connections_.reserve(2 * connections_.size());
  }
  connections_.push_back(end);
}

void Exchange::cut_power(NodeId host) {
  without_power_.insert(host);
  for (const auto& connection : connections_) {
    if (const auto end = connection.lock()) end->note_power_failure(host);
  }
}

void Exchange::restore_power(NodeId host) {
  if (without_power_.erase(host) == 0) return;
  for (const auto& connection : connections_) {
    if (const auto end = connection.lock()) end->note_boot(host);
  }
}

void Stream::note_boot(NodeId host) {
  if (host_ == kClients && state_ == State::connected && other_host() == host) be_reset();
}

void Stream::note_power_failure(NodeId host) {
  if (host == host_) {
    lose_power();
  } else if (host == other_host()) {
    drop_unsent_input();
  }
}

void Stream::lose_power() {
  if (state_ != State::connected && state_ != State::connecting) return;
  has_lost_power_ = true;
  state_ = State::broken;
  error_ = ECONNRESET;  // A command of the target may outlive the node's program.
  corked_.clear();
  const auto first_lost = std::ranges::find_if(under_way_, &Segment::lost);
  for (auto segment = first_lost; segment != under_way_.end(); ++segment) {
    if (!segment->taken) exchange_.note_lost(segment->traced, "the sender's power failed");
  }
  under_way_.erase(first_lost, under_way_.end());
  changed();
}

// Stands in for deliver_first(). Nothing is acknowledged or sent again.
bool Stream::deliver_last_packet() {
  const auto other = other_.lock();
  if (is_holding()) return false;
  const bool is_cut = exchange_.is_cut(host_, other_host()) && !under_way_.front().passes_cuts;
  if (is_cut || !other || other->closed_ || other->state_ == State::broken) {
    note_all_lost(is_cut ? exchange_.why_lost(host_, other_host()) : "the connection is closed");
    under_way_.clear();
    return false;
  }
  if (!passes_filter()) return false;
  const Segment first = std::move(under_way_.front());
  under_way_.pop_front();
  if (first.taken) return true;
  exchange_.note_arrived(first.traced, first.writes);
  other->take_in(first);
  other->drop_unsent_input();
  return true;
}

// `in_` has all that was sent. On Linux, what does not fit into the receiver's buffer waits on the
// sending host, and so does the end of the stream behind it.
void Stream::drop_unsent_input() {
  const std::size_t capacity = receive_buffer_ / 2;
  if (state_ != State::connected || unread() <= capacity) return;
  forget();
  in_.resize(taken_ + capacity);
  if (std::exchange(end_arrived_, false)) in_ended_ = false;
  if (const auto other = other_.lock()) other->under_way_.clear();
}

}  // namespace faultline::virtual_time

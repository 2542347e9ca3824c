// Messages between hosts are read as they are sent, and filtered just before they arrive. TCP keeps
// their order, so a held message holds all behind it, and it loses data only with the connection.
#include <algorithm>
#include <utility>

#include "harness/environments/virtual/debugging/message_text.hpp"
#include "harness/environments/virtual/network/stream.hpp"
#include "harness/messages/message_tap.hpp"

namespace faultline::virtual_time {
namespace {

constexpr const char* kDroppedByStep = "a step drops it";

// Only these are read in every run, and a trace must not change the run.
bool are_between_nodes(const Writes& writes) {
  return !writes.empty() && writes.front()->is_between_nodes;
}

}  // namespace

Writes Exchange::read(Transmission& send, const Connection& connection, std::size_t foreseen) {
  if (!tap) return {};
  const messages::MessageTap::Route route{
      connection, send.is_reply ? messages::Side::acceptor : messages::Side::opener, send.host,
      send.other};
  const Time now = run_time();
  messages::WritePtr write = foreseen == kNotForeseen
                                 ? tap->read(route, send.bytes, now)
                                 : tap->foresee(route, send.bytes, foreseen, now);
  if (!write) return {};
  if (write->is_between_nodes) send.kind = write->point;
  return {std::move(write)};
}

void Exchange::note_taken(const Writes& writes) {
  for (const auto& write : writes) tap->note_sent(write, run_time());
}

// Plain text says more than its fields, unless it is a message of the protocol.
sim::Trace::MessageId Exchange::note_sent(NodeId from, NodeId to, std::string_view bytes,
                                          const Writes& writes) const {
  if (trace == nullptr || from == to) return 0;
  std::string text;
  bool is_of_protocol = false;
  for (const auto& write : writes) {
    text += (text.empty() || write->text.empty() ? "" : "; ") + write->text;
    is_of_protocol |= std::ranges::any_of(
        write->messages, [](const MessagePtr& one) { return one->kind != MessageKind::other; });
    for (const messages::ReadPtr& message : write->messages) {
      // Groups have a leader each.
      if (tap->reads_raft() && message->group.empty()) trace->says(from, *message);
    }
  }
  if (text.empty() || (!is_of_protocol && is_plain_text(bytes))) text = summarize_message(bytes);
  return trace->sent_bytes(from, to, text, escape_message(bytes));
}

void Exchange::note_arrived(sim::Trace::MessageId message, const Writes& writes) const {
  if (message != 0) trace->arrived(message);
  for (const auto& write : writes) tap->note_arrived(write);
}

void Exchange::note_start(NodeId node) const {
  if (tap) tap->note_start(node);
}

std::vector<std::string> Exchange::kinds_in(const Writes& writes) const {
  tap->catch_up();
  std::vector<std::string> kinds;
  for (const auto& write : writes)
    kinds.insert(kinds.end(), write->kinds.begin(), write->kinds.end());
  return kinds;
}

MessageFilter::Action Exchange::decide(const Writes& writes) {
  if (!filters_messages || !are_between_nodes(writes)) return MessageFilter::Action::pass;
  if (at_next_count) std::exchange(at_next_count, nullptr)();
  return filter.decide(kinds_in(writes), writes.front()->from, writes.front()->to);
}

MessageFilter::Action Exchange::reconsider(const Writes& writes) {
  return filter.reconsider(kinds_in(writes), writes.front()->from, writes.front()->to);
}

bool Exchange::drops_all(const Writes& writes) const {
  return filter.has_rules() && are_between_nodes(writes) &&
         filter.drops_all(kinds_in(writes), writes.front()->from, writes.front()->to);
}

void Exchange::filter_datagram(HeldDatagram datagram, MessageFilter::Action action) {
  if (action == MessageFilter::Action::pass) return datagram.arrive();
  if (action == MessageFilter::Action::drop) return note_lost(datagram.traced, kDroppedByStep);
  held_datagrams_.push_back(std::move(datagram));
}

void Exchange::set_message_rules(std::vector<MessageRule> rules) {
  filter.set_rules(std::move(rules));
  for (const auto& connection : connections_) {
    if (const auto end = connection.lock()) end->apply_message_rules();
  }
  std::erase_if(holding_, [](const auto& end) { return !end->is_holding(); });
  for (HeldDatagram& datagram : std::exchange(held_datagrams_, {})) {
    const MessageFilter::Action action = reconsider(datagram.writes);
    filter_datagram(std::move(datagram), action);
  }
}

Transmission Stream::foresee(std::string_view bytes, std::size_t earlier) const {
  Transmission send = transmission_of(bytes);
  exchange_.read(send, tapped_, earlier);
  return send;
}

bool Stream::is_holding() const {
  return !under_way_.empty() && under_way_.front().action == MessageFilter::Action::hold;
}

bool Stream::passes_filter() {
  Segment& first = under_way_.front();
  if (first.taken) return true;
  if (!first.action) {
    first.action = exchange_.decide(first.writes);
    if (is_holding()) exchange_.keep_holding(self());
  }
  if (first.action != MessageFilter::Action::drop) return !is_holding();
  drop_with_connection(first);
  return false;
}

void Stream::drop_with_connection(Segment& segment) {
  if (!segment.action) exchange_.decide(segment.writes);  // It counts.
  exchange_.note_lost(segment.traced, kDroppedByStep);
  reset_both();
  under_way_.clear();
}

void Stream::apply_message_rules() {
  if (is_holding()) {
    Segment& first = under_way_.front();
    first.action = exchange_.reconsider(first.writes);
    if (first.action == MessageFilter::Action::drop) return drop_with_connection(first);
    if (!is_holding()) wait_for_arrival();
  }
  const auto dropped = std::ranges::find_if(under_way_, [this](const Segment& one) {
    return !one.taken && exchange_.drops_all(one.writes);
  });
  if (dropped != under_way_.end()) drop_with_connection(*dropped);
}

}  // namespace faultline::virtual_time

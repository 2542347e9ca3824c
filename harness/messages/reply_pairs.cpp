#include "harness/messages/reply_pairs.hpp"

#include <algorithm>

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxOpenRequests = 4096;

// Replies to appends, heartbeats and snapshots look alike, and so do those to both kinds of votes.
bool may_answer(MessageKind reply, MessageKind request) {
  if (reply == MessageKind::other || reply_to(request) == reply) return true;
  return request < MessageKind::prepare &&
         (reply <= MessageKind::vote_reply) == (request <= MessageKind::vote);
}

void note_id(const std::string& id, const ReadPtr& request, RequestsById& open) {
  if (open.size() >= kMaxOpenRequests) open.clear();
  RequestWithId& known = open[{request->from, request->to, id}];
  known.request = known.unanswered++ == 0 ? request : nullptr;
}

ReadPtr take_id(const std::string& id, const SentMessage& reply, RequestsById& open) {
  const auto known = open.find({reply.to, reply.from, id});
  if (known == open.end()) return nullptr;
  ReadPtr request = known->second.request;
  if (--known->second.unanswered == 0) open.erase(known);
  return request;
}

}  // namespace

ReplyPairs::ReplyPairs(const Mapping& mapping)
    : mapping_(mapping),
      keeps_appends_(mapping.field(MessageKind::append_reply, FieldRole::refused_index) !=
                     nullptr) {}

void ReplyPairs::note_request(const WireMessage& wire, FieldFinder& finder, const ReadPtr& request,
                              OpenRequests& open) {
  constexpr std::size_t kMaxAppends = 64;
  open.has_snapshot |= request->kind == MessageKind::snapshot;
  if (keeps_appends_ && request->kind == MessageKind::append) {
    std::deque<ReadPtr>& appends = appends_[{request->from, request->to, request->group}];
    if (appends.size() == kMaxAppends) appends.pop_front();
    appends.push_back(request);
  }
  if (const std::string id = finder.text(FieldRole::id); !id.empty()) {
    note_id(id, request, by_id_);
    if (wire.channel != 0) note_id(id + " " + std::to_string(wire.channel), request, open.by_id);
    return;
  }
  if (open.channels.size() >= kMaxOpenRequests) open.channels.erase(open.channels.begin());
  OpenRequests::Channel& channel = open.channels[{wire.channel, request->from}];
  ++channel.unanswered;
  if (channel.requests.size() < kMaxOpenRequests) channel.requests.push_back(request);
}

// Requests that overlap on one channel may be answered in any order, or not at all.
ReadPtr ReplyPairs::request_for(const WireMessage& wire, const KindGuess& guess,
                                FieldFinder& finder, const SentMessage& reply, OpenRequests& open) {
  if (const std::string id = finder.text(FieldRole::id); !id.empty()) {
    ReadPtr request = wire.is_reply && wire.channel != 0
                          ? take_id(id + " " + std::to_string(wire.channel), reply, open.by_id)
                          : take_id(id, reply, by_id_);
    return request && may_answer(guess.kind, request->kind) ? request : nullptr;
  }
  const auto found = open.channels.find({wire.channel, reply.to});
  if (found == open.channels.end()) return nullptr;
  OpenRequests::Channel& channel = found->second;
  const bool says_something = guess.kind != MessageKind::other ||
                              finder.has(round_role(mapping_.protocol)) ||
                              finder.has(FieldRole::ok);
  if (!wire.is_reply && !says_something) return nullptr;
  // A reply that names its own kind or index needs no request, so it may take any connection.
  const bool stands_alone = guess.is_named || finder.has(FieldRole::match_index);
  const bool is_in_order = mapping_.replies_in_order.value_or(false);
  if (!wire.is_reply && stands_alone && !is_in_order) return nullptr;
  const bool is_certain =
      channel.requests.size() == channel.unanswered && (channel.unanswered == 1 || is_in_order);
  ReadPtr request = is_certain ? channel.requests.front() : nullptr;
  if (is_certain) channel.requests.pop_front();
  if (--channel.unanswered == 0) open.channels.erase(found);
  const bool is_answer = request && !wire.is_failure && (says_something || wire.is_protobuf);
  return is_answer && may_answer(guess.kind, request->kind) ? request : nullptr;
}

ReadPtr ReplyPairs::refused_request(const ReadMessage& reply, std::int64_t previous) {
  std::deque<ReadPtr>& appends = appends_[{reply.to, reply.from, reply.group}];
  const auto found = std::ranges::find_if(appends, [&](const ReadPtr& one) {
    return one->arrived_order != 0 && one->term == reply.term && one->index == previous;
  });
  if (found == appends.end()) return nullptr;
  ReadPtr request = *found;
  appends.erase(found);
  return request;
}

}  // namespace faultline::messages

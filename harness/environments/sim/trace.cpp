#include "harness/environments/sim/trace.hpp"

#include <fmt/format.h>
#include <fmt/ostream.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/protocol/protocol_message.hpp"

namespace faultline::sim {
namespace {

// As JSON; what is no UTF-8 becomes U+FFFD.
std::string quoted(std::string_view text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain)) return fmt::format("\"{}\"", text);
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

Result<std::unique_ptr<Trace>> Trace::create(const std::string& path, const Clock& clock, int nodes,
                                             const std::vector<std::string>& services) {
  std::unique_ptr<Trace> trace(new Trace(path, clock, nodes, services));
  const Result<void> begun = trace->finish();
  if (!begun) return begun.error();
  return trace;
}

Trace::Trace(const std::string& path, const Clock& clock, int nodes,
             const std::vector<std::string>& services)
    : path_(path), clock_(clock), last_(static_cast<std::size_t>(nodes)) {
  file_.rdbuf()->pubsetbuf(buffer_.data(), std::ssize(buffer_));
  file_.open(path, std::ios::binary | std::ios::trunc);
  const std::string others =
      services.empty() ? "" : ",\"services\":" + nlohmann::json(services).dump();
  fmt::print(file_, "{{\"faultline-trace\":1,\"nodes\":{}{}}}\n", nodes, others);
}

Trace::MessageId Trace::sent(NodeId from, NodeId to, std::string_view text,
                             std::string_view message) {
  fmt::print(file_, "{{\"at\":{},\"sent\":{},\"from\":{},\"to\":{},\"text\":{}{}{}}}\n",
             clock_.now(), next_message_, from, to, quoted(text),
             message.empty() ? "" : ",\"message\":", message);
  return next_message_++;
}

Trace::MessageId Trace::sent_bytes(NodeId from, NodeId to, std::string_view text,
                                   std::string_view bytes) {
  return sent(from, to, text, quoted(bytes));
}

void Trace::arrived(MessageId message) {
  fmt::print(file_, "{{\"at\":{},\"arrived\":{}}}\n", clock_.now(), message);
}

void Trace::lost(MessageId message, std::string_view why) {
  fmt::print(file_, "{{\"at\":{},\"lost\":{},\"why\":{}}}\n", clock_.now(), message, quoted(why));
}

void Trace::node_is(NodeId node, std::string_view state) {
  if (state == "down" && std::cmp_less(node, said_.size()))
    said_[static_cast<std::size_t>(node)] = {};
  fmt::print(file_, "{{\"at\":{},\"node\":{},\"is\":{}}}\n", clock_.now(), node, quoted(state));
}

void Trace::status(NodeId node, const NodeStatus& now) {
  NodeStatus& last = last_[static_cast<std::size_t>(node)];
  if (now.leader == last.leader && now.term == last.term && now.commit == last.commit) return;
  last = now;
  fmt::print(file_, "{{\"at\":{},\"node\":{},\"leader\":{},\"term\":{},\"commit\":{}}}\n",
             clock_.now(), node, now.leader, now.term, now.commit);
}

// The term of a pre-vote is not that of its sender. Within one term, the log of the leader only
// grows, and so does the part of a follower's log that matches it.
void Trace::says(NodeId node, const ProtocolMessage& message) {
  using enum MessageKind;
  constexpr Duration kRepeatAfter = 10 * kMillisecond;
  const MessageKind kind = message.kind;
  if (kind < vote || kind > snapshot_reply || node < 0 ||
      std::cmp_greater_equal(node, said_.size()))
    return;
  Said& last = said_[static_cast<std::size_t>(node)];
  if (message.term < std::max<std::int64_t>(last.term, 0)) return;
  Said now = message.term == last.term ? last : Said{.term = message.term, .commit = last.commit};
  const bool is_of_leader = kind == append || kind == heartbeat || kind == snapshot;
  now.leads |= is_of_leader;
  if (is_of_leader) now.commit = std::max(now.commit, message.commit);
  if (is_of_leader || (kind == append_reply && message.is_ok))
    now.log = std::max(now.log, message.index);
  if (is_of_leader && !message.entries.empty())
    now.log = std::max(now.log, message.entries.back().index);
  if (now == last && (!is_of_leader || clock_.now() < last.at + kRepeatAfter)) return;
  now.at = clock_.now();
  last = now;
  fmt::print(file_,
             R"({{"at":{},"node":{},"says":{{"term":{},"leads":{},"log":{},"commit":{}}}}})"
             "\n",
             now.at, node, now.term, is_of_leader, now.log, now.commit);
}

Result<void> Trace::finish() {
  file_.flush();
  if (file_) return {};
  return Error{fmt::format("{}: cannot write the trace", path_)};
}

}  // namespace faultline::sim

#include "targets/maelstrom/body_tap.hpp"

#include <algorithm>

namespace faultline::maelstrom {

messages::WritePtr BodyTap::note_sent(NodeId from, NodeId to, Json body, Time now) {
  const bool is_answer = !body.value("in_reply_to", Json()).is_null();
  if (is_answer) body[kPairingField] = Json(body["in_reply_to"]);
  body.erase("in_reply_to");
  if (!pairs_replies_) body.erase(kPairingField);
  messages::WritePtr write = tap_.read(
      {nullptr, {}, from, to}, body.dump(-1, ' ', false, Json::error_handler_t::replace), now);
  tap_.note_sent(write, now);
  // A leader may answer a refusal with its next append. That request is now known by another node's
  // number, so later replies could be paired wrongly.
  const auto is_request = [](const MessagePtr& one) {
    return one->kind < MessageKind::chosen && !is_reply(one->kind);
  };
  if (is_answer && write && std::ranges::any_of(write->messages, is_request))
    pairs_replies_ = false;
  return write;
}

}  // namespace faultline::maelstrom

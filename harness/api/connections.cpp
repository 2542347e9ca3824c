#include "harness/api/connections.hpp"

namespace faultline::api {
namespace {

bool says_failure(const FailureField& field, const Json& body) {
  const Json::json_pointer pointer(field.pointer);
  if (!body.is_structured() || !body.contains(pointer)) return false;
  const Json& value = body.at(pointer);
  if (field.unless) return value != *field.unless;
  if (value.is_string()) return !value.get_ref<const std::string&>().empty();
  return !value.empty() && value != false && value != 0;
}

}  // namespace

Task<Reply> Connections::send(NodeId node, const Call& call, const Json& arguments,
                              Duration timeout) {
  OfNode& its = nodes_[node];
  if (its.idle.empty()) its.idle.push_back(make_(node, its.count++));
  std::unique_ptr<Transport> transport = std::move(its.idle.back());
  its.idle.pop_back();
  Reply reply = co_await transport->send(call, arguments, timeout);
  its.idle.push_back(std::move(transport));
  if (call.is_read && (reply.status == "503" || reply.status == "UNAVAILABLE"))
    reply.kind = Reply::Kind::unserved;
  // Such an error may be a time-out as well as a refusal, so the effect of a write is open.
  if (reply.kind == Reply::Kind::done && api_.failure && says_failure(*api_.failure, reply.body)) {
    reply.status = kStatusOfFailure;
    reply.kind = call.is_read ? Reply::Kind::refused : Reply::Kind::unknown;
  }
  const auto stated = api_.statuses.find(reply.status);
  if (stated != api_.statuses.end() && reply.kind != Reply::Kind::silent)
    reply.kind = stated->second;
  co_return reply;
}

}  // namespace faultline::api

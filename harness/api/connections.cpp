#include "harness/api/connections.hpp"

namespace faultline::api {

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
  const auto stated = api_.statuses.find(reply.status);
  if (stated != api_.statuses.end() && reply.kind != Reply::Kind::silent)
    reply.kind = stated->second;
  co_return reply;
}

}  // namespace faultline::api

#include "targets/engine/node_requests.hpp"

#include <algorithm>
#include <charconv>

namespace faultline {

Task<HttpAnswer> NodeRequests::ask(NodePort& server, HttpRequest request, Time deadline,
                                   const std::function<bool(const HttpAnswer&)>& follows) {
  constexpr int kMaxHops = 5;
  HttpAnswer answer;
  for (int hops = 0; hops < kMaxHops; ++hops) {
    const Duration left = std::max<Duration>(deadline - environment_.clock().now(), kMillisecond);
    const HttpTimeouts timeouts{connect_timeout_, left};
    auto& connection = connections_[server];
    if (!connection) {
      connection = std::make_unique<HttpConnection>(*environment_.powers().launching, server.node,
                                                    server.port,
                                                    server.has_tls ? api::Tls(tls_) : std::nullopt);
    }
    answer = co_await connection->ask(request, timeouts);
    if (!follows(answer) || !follow(answer.location, server, request)) break;
  }
  co_return answer;
}

// Returns false unless the location is at a node, as "http://10.99.0.2:7000/kv/7" or "/kv/7" is.
bool NodeRequests::follow(std::string_view location, NodePort& server, HttpRequest& request) const {
  if (location.starts_with('/') && !location.starts_with("//")) {
    request.path = location;
    return true;
  }
  const bool has_tls = server.has_tls && location.starts_with("https://");
  if (!has_tls && !location.starts_with("http://")) return false;
  location.remove_prefix(location.find("//") + 2);
  const std::string_view authority = location.substr(0, location.find('/'));
  const std::size_t colon = std::min(authority.find(':'), authority.size());
  std::uint16_t port = has_tls ? 443 : 80;
  const char* const end = authority.data() + authority.size();
  if (colon < authority.size() &&
      std::from_chars(authority.data() + colon + 1, end, port).ptr != end) {
    return false;
  }
  for (NodeId node = 0; node < environment_.size(); ++node) {
    if (environment_.powers().launching->address(node) != authority.substr(0, colon)) continue;
    server = {node, port, has_tls};
    location.remove_prefix(authority.size());
    request.path = location.empty() ? "/" : location;
    return true;
  }
  return false;
}

}  // namespace faultline

// NodeRequests: the HTTP requests of one client. It keeps its connections, and follows a redirect
// only if that leads to a node of the test. One request at a time, on the event loop.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "targets/engine/http_connection.hpp"

namespace faultline {

struct NodePort {
  NodeId node;
  std::uint16_t port;
  bool has_tls = false;
  friend auto operator<=>(const NodePort&, const NodePort&) = default;
};

class NodeRequests {
 public:
  // The environment must outlive it.
  NodeRequests(Environment& environment, api::TlsFiles tls,
               Duration connect_timeout = HttpTimeouts().connect)
      : environment_(environment), tls_(std::move(tls)), connect_timeout_(connect_timeout) {}

  // `follows` says which answers are redirects. `server` becomes the one that was asked last. The
  // references must outlive the task.
  Task<HttpAnswer> ask(NodePort& server, HttpRequest request, Time deadline,
                       const std::function<bool(const HttpAnswer&)>& follows);

 private:
  bool follow(std::string_view location, NodePort& server, HttpRequest& request) const;

  Environment& environment_;
  const api::TlsFiles tls_;
  const Duration connect_timeout_;
  std::map<NodePort, std::unique_ptr<HttpConnection>> connections_;
};

}  // namespace faultline

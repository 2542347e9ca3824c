// QuestionConnections: carry questions such as 'leader' by HTTP. A new connection costs a server
// several times as much as an answer, so one to each port may stay open. On the event loop; refers
// to the power, which must outlive it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "targets/engine/node_requests.hpp"

namespace faultline::folder {

class QuestionConnections {
 public:
  explicit QuestionConnections(LaunchingPower& launching, api::TlsFiles tls = {})
      : launching_(launching), tls_(std::move(tls)) {}

  // Asks on a new connection, which shows that the node still accepts one. The server may have no
  // thread to spare, so the idle connection is closed first.
  Task<HttpAnswer> ask_once(NodePort server, HttpRequest request, Duration timeout);
  // Asks on the idle connection if there is one, and leaves one open. The request may be sent
  // twice.
  Task<HttpAnswer> ask_again(NodePort server, HttpRequest request, Duration timeout);

 private:
  struct Port {
    std::unique_ptr<HttpConnection> idle;
    // An idle connection would block a server that takes one at a time. This is empty until we
    // know.
    std::optional<bool> serves_several;
  };

  std::unique_ptr<HttpConnection> connection_to(NodePort server) const;

  LaunchingPower& launching_;
  const api::TlsFiles tls_;
  std::map<NodePort, Port> ports_;
};

}  // namespace faultline::folder

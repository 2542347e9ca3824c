// QuestionConnections: carry questions such as 'leader' by HTTP. A new connection costs a server
// several times as much as an answer, so one to each port may stay open. On the event loop; refers
// to the power, which must outlive it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "targets/engine/http_connection.hpp"

namespace faultline::folder {

class QuestionConnections {
 public:
  // Unless it `keeps` them, each question has a connection of its own.
  QuestionConnections(LaunchingPower& launching, bool keeps)
      : launching_(launching), keeps_(keeps) {}

  // The request may be sent twice. Questions may overlap.
  Task<HttpAnswer> ask(NodeId node, std::uint16_t port, HttpRequest request, Duration timeout);

 private:
  struct Port {
    std::unique_ptr<HttpConnection> idle;
    // Otherwise an idle connection would lock the clients out. It has no value until it is known.
    std::optional<bool> serves_several;
  };

  LaunchingPower& launching_;
  const bool keeps_;
  std::map<std::pair<NodeId, std::uint16_t>, Port> ports_;
};

}  // namespace faultline::folder

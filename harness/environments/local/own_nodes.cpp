#include "harness/environments/local/own_nodes.hpp"

#include <fmt/format.h>

#include <iterator>
#include <stdexcept>
#include <utility>

namespace faultline::local {
namespace {

constexpr int kNodePort = 7000;
constexpr Duration kStatusTimeout = 200 * kMillisecond;

}  // namespace

Result<void> OwnNodes::install(HostedProgram program) {
  addresses_.clear();
  for (NodeId node = 0; node < place_.nodes; ++node) {
    addresses_.push_back(fmt::format("{}:{}", place_.launching.address(node), kNodePort));
  }
  connections_.clear();
  for (NodeId node = 0; node < place_.nodes; ++node) {
    Result<void> launched = replace(node, program);
    if (!launched) return launched;
    connections_.push_back(std::make_unique<NodeConnection>(
        place_.loop, place_.clock, addresses_[static_cast<std::size_t>(node)],
        [this] { return place_.launching.open_socket(); }));
  }
  return {};
}

Result<void> OwnNodes::replace(NodeId node, const HostedProgram& program) {
  std::vector<std::string> argv = place_.program();
  std::ranges::move(
      node_arguments(program, node, addresses_, place_.launching.directory(node), place_.seed),
      std::back_inserter(argv));
  return place_.launching.launch(node, std::move(argv));
}

Task<Answer> OwnNodes::request(NodeId node, Bytes request, Duration timeout) {
  if (connections_.empty()) throw std::logic_error("no built-in node was installed");
  NodeConnection& connection = *connections_[static_cast<std::size_t>(node)];
  Answer answer = co_await connection.request(std::move(request), timeout);
  co_return answer;
}

Task<std::optional<NodeStatus>> OwnNodes::status(NodeId node) {
  if (connections_.empty()) co_return std::nullopt;
  NodeConnection& connection = *connections_[static_cast<std::size_t>(node)];
  std::optional<NodeStatus> status = co_await connection.status(kStatusTimeout);
  co_return status;
}

}  // namespace faultline::local

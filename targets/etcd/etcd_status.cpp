#include "targets/etcd/etcd_status.hpp"

#include <cassert>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/tools/all_of.hpp"
#include "targets/etcd/fields.hpp"

namespace faultline::etcd {
namespace {

using nlohmann::json;

bool says_healthy(const HttpAnswer& answer) {
  if (answer.kind != HttpAnswer::Kind::answered || answer.status != 200) return false;
  const json body = json::parse(answer.body, nullptr, false);
  return body.is_object() && body.contains("health") && body["health"] == "true";
}

Task<std::optional<EtcdStatus>> ask_one(HttpConnection& connection, AskFor what, Duration timeout) {
  const HttpTimeouts timeouts{timeout, timeout};
  const HttpRequest status_request{"/v3/maintenance/status", "{}"};
  const HttpAnswer answer = co_await connection.ask(status_request, timeouts);
  if (answer.kind != HttpAnswer::Kind::answered || answer.status != 200) co_return std::nullopt;
  std::optional<EtcdStatus> status = parse_status(answer.body);
  if (status && what == AskFor::status_and_health) {
    const HttpRequest health_request{"/health", ""};
    const HttpAnswer health = co_await connection.ask(health_request, timeouts);
    status->healthy = says_healthy(health);
  }
  co_return status;
}

}  // namespace

std::optional<EtcdStatus> parse_status(const std::string& body) {
  const json answer = json::parse(body, nullptr, false);
  if (!answer.is_object() || !answer.contains("header")) return std::nullopt;
  const std::optional<std::uint64_t> member = number(answer["header"], "member_id");
  const std::optional<std::uint64_t> leader = number(answer, "leader");
  const std::optional<std::uint64_t> term = number(answer, "raftTerm");
  if (!member || *member == 0 || !leader || !term) return std::nullopt;
  EtcdStatus status{*member, *leader, *term};
  status.applied = number(answer, "raftAppliedIndex").value_or(0);
  status.revision = number(answer["header"], "revision").value_or(0);
  return status;
}

std::optional<EtcdStatus> latest_of_those_led(const EtcdStatuses& statuses) {
  std::optional<EtcdStatus> latest;
  for (const std::optional<EtcdStatus>& status : statuses) {
    if (!status || status->leader == 0 || (latest && status->term <= latest->term)) continue;
    latest = status;
  }
  return latest;
}

StatusConnections status_connections(Environment& environment, std::uint16_t port) {
  LaunchingPower* const launching = environment.powers().launching;
  assert(launching != nullptr);
  StatusConnections connections;
  for (NodeId node = 0; node < environment.size(); ++node) {
    connections.push_back(std::make_unique<HttpConnection>(*launching, node, port));
  }
  return connections;
}

Task<EtcdStatuses> ask_all(StatusConnections& connections, AskFor what, Duration timeout) {
  std::vector<Task<std::optional<EtcdStatus>>> questions;
  for (const auto& connection : connections) {
    questions.push_back(ask_one(*connection, what, timeout));
  }
  EtcdStatuses statuses = co_await all_of(std::move(questions));
  co_return statuses;
}

Task<EtcdStatuses> ask_all(Environment& environment, std::uint16_t port, AskFor what,
                           Duration timeout) {
  StatusConnections connections = status_connections(environment, port);
  EtcdStatuses statuses = co_await ask_all(connections, what, timeout);
  co_return statuses;
}

Task<std::string> why_unhealthy(Environment& environment, std::uint16_t port, NodeId node) {
  StatusConnections one;
  one.push_back(std::make_unique<HttpConnection>(*environment.powers().launching, node, port));
  const EtcdStatuses statuses = co_await ask_all(one, AskFor::status_and_health, kSecond);
  if (!statuses.front()) co_return "it does not answer";
  co_return statuses.front()->healthy ? "" : "it says that it is not healthy";
}

}  // namespace faultline::etcd

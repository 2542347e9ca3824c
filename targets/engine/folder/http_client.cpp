#include "targets/engine/folder/http_client.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "targets/engine/folder/grpc_calls.hpp"
#include "targets/engine/folder/http_outcome.hpp"
#include "targets/engine/folder/value_text.hpp"
#include "targets/engine/node_requests.hpp"

namespace faultline::folder {
namespace {

// Where a part of an op's argument stands: {old} and {new} of [old, new].
std::optional<std::size_t> position_of(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, std::size_t>, 5> kParts{
      {{"old", 0}, {"new", 1}, {"from", 0}, {"to", 1}, {"amount", 2}}};
  for (const auto& [part, position] : kParts) {
    if (part == name) return position;
  }
  return std::nullopt;
}

class HttpClient final : public Client {
 public:
  HttpClient(Environment& environment, NodeId home, const ClientDescription& client, Places places,
             HttpClientOptions options)
      : environment_(environment),
        launching_(*environment.powers().launching),
        home_(home),
        client_(client),
        places_(std::move(places)),
        options_(std::move(options)) {}

  Task<Op> invoke(Op op) override {
    const auto found = client_.http.find(op.f.name());
    if (found == client_.http.end()) {
      co_return completion(op, OpType::fail, Symbol::of("unsupported"));
    }
    const HttpCall& call = found->second;
    const Time deadline = environment_.clock().now() + options_.op_timeout;
    TakenValues taken;
    if (call.first) {
      const std::optional<Symbol> error = co_await ask_first(op, *call.first, deadline, taken);
      if (error) co_return completion(op, OpType::fail, *error);  // nothing was changed
    }
    const HttpAnswer answer = co_await ask(call, request_of(op, call, taken), deadline);
    co_return outcome(op, options_.object, call, answer);
  }

 private:
  // Returns an error if the main request is not to be sent.
  Task<std::optional<Symbol>> ask_first(const Op& op, const FirstRequest& first, Time deadline,
                                        TakenValues& taken) {
    const HttpAnswer answer = co_await ask(first.call, request_of(op, first.call, taken), deadline);
    const std::optional<Symbol> error = take_values(first, answer, taken);
    if (error) co_return error;
    for (const auto& [name, expected] : first.expect) {
      if (value_text(taken.at(name), Quoting::none) != expected.fill(values_of(op, taken))) {
        co_return Symbol::of(first.otherwise);
      }
    }
    if (environment_.clock().now() >= deadline) co_return kTimeout;
    co_return std::nullopt;
  }

  // A node is left for the next one only if the request has certainly had no effect there.
  Task<HttpAnswer> ask(const HttpCall& call, HttpRequest request, Time deadline) {
    const auto is_sent_on = [&call](const HttpAnswer& one) {
      return one.kind == HttpAnswer::Kind::answered && call.next.contains(one.status);
    };
    HttpAnswer answer = co_await ask_node(home_, call, request, deadline);
    const int nodes = environment_.size();
    for (int i = 1; i < nodes && is_sent_on(answer) && environment_.clock().now() < deadline; ++i) {
      HttpAnswer other = co_await ask_node((home_ + i) % nodes, call, request, deadline);
      if (other.kind != HttpAnswer::Kind::refused) answer = std::move(other);
    }
    co_return answer;
  }

  Task<HttpAnswer> ask_node(NodeId node, const HttpCall& call, HttpRequest request, Time deadline) {
    NodePort server{node, call.url.port, call.url.has_tls};
    const std::function<bool(const HttpAnswer&)> follows = [&call](const HttpAnswer& one) {
      const int status = one.status;
      return (status == 307 || status == 308) && !call.fail.contains(status) &&
             !call.ok.contains(status);
    };
    const Duration left = std::max<Duration>(deadline - environment_.clock().now(), kMillisecond);
    Task<HttpAnswer> asking = call.grpc
                                  ? ask_by_grpc(grpc_connection_to(server, call), request, left)
                                  : requests_.ask(server, request, deadline, follows);
    HttpAnswer answer = co_await std::move(asking);
    co_return answer;
  }

  // The result refers to both arguments.
  Template::Fill values_of(const Op& op, const TakenValues& taken) const {
    return [this, &op, &taken](const Placeholder& placeholder, Quoting quoting) {
      const std::string& name = placeholder.name;
      if (name == "key") return value_text(op.key, quoting);
      if (name == "process") return value_text(op.process, quoting);
      if (name == "request") return value_text(request_id_, quoting);
      if (name == "value") return value_text(op.value, quoting);
      if (name == "taken") return value_text(taken.at(placeholder.argument), quoting);
      const auto position = position_of(name);
      if (!position) return value_text(places_.value_of(placeholder, home_), quoting);
      const Value::List parts = op.value.items();
      return value_text(*position < parts.size() ? parts[*position] : Value(), quoting);
    };
  }

  HttpRequest request_of(const Op& op, const HttpCall& call, const TakenValues& taken) {
    // Ids follow the clock, since `doctor` uses several targets on one cluster, one after another.
    std::int64_t& last = *options_.last_request;
    request_id_ = last = std::max(last + 1, environment_.clock().now() / kMicrosecond);
    const Template::Fill value = values_of(op, taken);
    HttpRequest request{call.url.path.fill(value), call.body.fill(value), call.method};
    // A token must arrive as it is, also with a '=' in it.
    const auto in_header = [&](const Placeholder& placeholder, Quoting quoting) {
      return placeholder.name == "secret" ? printable(value(placeholder, Quoting::none))
                                          : value(placeholder, quoting);
    };
    for (const auto& [name, text] : call.headers) {
      request.headers.emplace_back(name, text.fill(in_header));
    }
    return request;
  }

  api::GrpcConnection& grpc_connection_to(const NodePort& server, const HttpCall& call) {
    const auto entry = grpc_connections_.try_emplace(
        server, launching_, server.node, server.port, call.grpc, api::BytesAs::text,
        options_.connect_timeout, server.has_tls ? api::Tls(options_.tls) : std::nullopt);
    return entry.first->second;
  }

  Environment& environment_;
  LaunchingPower& launching_;
  const NodeId home_;
  const ClientDescription& client_;
  const Places places_;
  const HttpClientOptions options_;
  std::int64_t request_id_ = 0;
  NodeRequests requests_{environment_, options_.tls, options_.connect_timeout};
  std::map<NodePort, api::GrpcConnection> grpc_connections_;
};

}  // namespace

std::unique_ptr<Client> make_http_client(Environment& environment, NodeId home,
                                         const ClientDescription& client, Places places,
                                         HttpClientOptions options) {
  return std::make_unique<HttpClient>(environment, home, client, std::move(places),
                                      std::move(options));
}

}  // namespace faultline::folder

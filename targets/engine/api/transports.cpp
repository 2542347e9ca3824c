#include "targets/engine/api/transports.hpp"

#include "harness/api/answer_body.hpp"
#include "harness/api/grpc/grpc_transport.hpp"
#include "harness/api/names.hpp"
#include "harness/api/openapi/http_request.hpp"
#include "harness/core/api_driver.hpp"
#include "targets/engine/node_requests.hpp"

namespace faultline::folder {
namespace {

using api::Reply;

Reply::Kind meaning_of_status(int status) {
  using enum Reply::Kind;
  if (status < 300) return done;
  if (status == 307 || status == 308 || status == 421 || status == 429) return unserved;
  if (status == 304 || status == 501) return refused;
  return status < 400 || status >= 499 || status == 408 ? unknown : refused;
}

// A follower that sends a write on names another host, and the same path.
bool is_sent_to_other_node(const HttpAnswer& answer, const std::string& target) {
  return answer.location.find("//") != std::string::npos && answer.location.ends_with(target);
}

class HttpTransport final : public api::Transport {
 public:
  HttpTransport(const ApiDescription& api, Environment& environment, NodeId node)
      : api_(api),
        clock_(environment.clock()),
        requests_(environment, api.tls_files),
        node_(node) {}

  void set_headers(const api::Headers& headers) override { headers_ = headers; }

  Task<Reply> send(const api::Call& call, const Json& arguments, Duration timeout) override {
    const api::EncodedRequest encoded = api::encode_request(api_.base, call.route, arguments);
    HttpRequest request{encoded.target, encoded.body, encoded.method, encoded.headers};
    request.headers.insert(request.headers.begin(), {"Accept", "application/json, */*;q=0.5"});
    for (auto [name, value] : headers_) {
      const auto drawn = std::ranges::find(request.headers, name, &api::Headers::value_type::first);
      if (name == "Cookie" && drawn != request.headers.end()) value += "; " + drawn->second;
      request.headers.emplace_back(name, value);
    }
    // Some followers redirect with 301 or 302. With another path, these may follow a success
    // instead.
    const std::function<bool(const HttpAnswer&)> follows = [&encoded](const HttpAnswer& one) {
      return one.status == 307 || one.status == 308 ||
             ((one.status == 301 || one.status == 302) && one.location.ends_with(encoded.target));
    };
    NodePort server{node_, api_.port, api_.has_tls};
    const HttpAnswer answer =
        co_await requests_.ask(server, request, clock_.now() + timeout, follows);
    Reply reply;
    if (server.node != node_) reply.redirected_to = server.node;
    if (answer.kind == HttpAnswer::Kind::answered) {
      reply.kind = meaning_of_status(answer.status);
      reply.status = std::to_string(answer.status);
      reply.headers = answer.headers;
      if (!answer.body.empty()) reply.body = api::body_of_answer(answer.body, call.returns_stream);
      // The result of a write is at that place (RFC 9110, 15.4.4).
      if (answer.status == 303 && !call.is_read && !is_sent_to_other_node(answer, encoded.target))
        reply.kind = Reply::Kind::done;
      // Many services name what they have created only in this header.
      const std::string place =
          answer.location.substr(0, answer.location.find_last_not_of('/') + 1);
      if (answer.status == 201 && answer.body.empty() && !place.empty())
        reply.body["id"] = place.substr(place.rfind('/') + 1);
    } else if (answer.kind == HttpAnswer::Kind::refused) {
      reply.kind = Reply::Kind::unserved;
      reply.status = "refused";
    } else {
      reply.status = answer.kind == HttpAnswer::Kind::lost ? "connection-lost" : kTimeout.name();
    }
    // A mistake in the certificates shows only here.
    if (api_.has_tls && !answer.reason.empty()) reply.body = answer.reason;
    co_return reply;
  }

 private:
  const ApiDescription& api_;
  const Clock& clock_;
  NodeRequests requests_;
  const NodeId node_;
  api::Headers headers_;
};

// See LineClientOptions::has_json_values. The program has its own timeout.
class ProgramTransport final : public api::Transport {
 public:
  ProgramTransport(std::unique_ptr<Client> client, Process process, const Clock& clock)
      : client_(std::move(client)), process_(process), clock_(clock) {}

  Task<Reply> send(const api::Call& call, const Json& arguments, Duration timeout) override {
    const Time begin = clock_.now();
    shortest_timeout_ = std::min(shortest_timeout_, timeout);
    Op op = invocation(Symbol::of(call.name), api::json_text(arguments));
    op.process = process_;
    const Op done = co_await client_->invoke(op);
    Reply reply{Reply::Kind::unknown,
                done.error.empty() ? to_string(done.type) : done.error.name()};
    if (done.type == OpType::ok) {
      reply.kind = done.error.empty() ? Reply::Kind::done : Reply::Kind::refused;
      reply.body = api::body_of_answer(done.value.text());
    } else if (done.error == kTimeout ||
               (done.type == OpType::info && clock_.now() - begin >= shortest_timeout_)) {
      reply.kind = Reply::Kind::silent;
    } else if (done.type == OpType::fail) {
      reply.kind = Reply::Kind::unserved;
    }
    co_return reply;
  }

 private:
  const std::unique_ptr<Client> client_;
  const Process process_;
  Duration shortest_timeout_ = kNever;  // It is the one that the program knows.
  const Clock& clock_;
};

}  // namespace

api::MakeTransport transports_of(const ApiDescription& api, Environment& environment,
                                 Target& target) {
  return [&](NodeId node, int count) -> std::unique_ptr<api::Transport> {
    if (api.proto) {
      return api::make_grpc_transport(*environment.powers().launching, node, api.port, api.proto,
                                      {}, api.has_tls ? api::Tls(api.tls_files) : std::nullopt);
    }
    if (api.client.empty()) return std::make_unique<HttpTransport>(api, environment, node);
    const Process process = node + count * target.layout(environment.size()).nodes_with_clients;
    return std::make_unique<ProgramTransport>(target.connect(environment, node, process), process,
                                              environment.clock());
  };
}

}  // namespace faultline::folder

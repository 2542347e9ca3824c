#include "targets/engine/folder/question_connections.hpp"

namespace faultline::folder {

std::unique_ptr<HttpConnection> QuestionConnections::connection_to(NodePort server) const {
  return std::make_unique<HttpConnection>(launching_, server.node, server.port,
                                          server.has_tls ? api::Tls(tls_) : std::nullopt);
}

Task<HttpAnswer> QuestionConnections::ask_once(NodePort server, HttpRequest request,
                                               Duration timeout) {
  ports_[server].idle.reset();
  const std::unique_ptr<HttpConnection> connection = connection_to(server);
  const HttpTimeouts timeouts{timeout, timeout};
  HttpAnswer answer = co_await connection->ask(std::move(request), timeouts);
  co_return answer;
}

Task<HttpAnswer> QuestionConnections::ask_again(NodePort server, HttpRequest request,
                                                Duration timeout) {
  using Kind = HttpAnswer::Kind;
  constexpr HttpTimeouts kOfProbe{250 * kMillisecond, 250 * kMillisecond};
  const HttpTimeouts timeouts{timeout, timeout};
  Port& known = ports_[server];
  std::unique_ptr<HttpConnection> connection = std::move(known.idle);
  const bool was_kept = connection != nullptr;
  if (!was_kept) connection = connection_to(server);
  HttpAnswer answer = co_await connection->ask(request, timeouts);
  // A host that has lost power resets the old connection only when it is used.
  if (was_kept && answer.kind == Kind::lost) answer = co_await connection->ask(request, timeouts);
  if (!connection->is_open()) co_return answer;
  if (!known.serves_several) {
    const std::unique_ptr<HttpConnection> second = connection_to(server);
    const HttpAnswer beside = co_await second->ask(request, kOfProbe);
    known.serves_several = beside.kind == Kind::answered;
  }
  if (*known.serves_several) known.idle = std::move(connection);
  co_return answer;
}

}  // namespace faultline::folder

#include "targets/engine/folder/question_connections.hpp"

namespace faultline::folder {

Task<HttpAnswer> QuestionConnections::ask_once(NodeId node, std::uint16_t port, HttpRequest request,
                                               Duration timeout) {
  ports_[{node, port}].idle.reset();
  HttpConnection connection(launching_, node, port);
  const HttpTimeouts timeouts{timeout, timeout};
  HttpAnswer answer = co_await connection.ask(std::move(request), timeouts);
  co_return answer;
}

Task<HttpAnswer> QuestionConnections::ask_again(NodeId node, std::uint16_t port,
                                                HttpRequest request, Duration timeout) {
  using Kind = HttpAnswer::Kind;
  constexpr HttpTimeouts kOfProbe{250 * kMillisecond, 250 * kMillisecond};
  const HttpTimeouts timeouts{timeout, timeout};
  Port& known = ports_[{node, port}];
  std::unique_ptr<HttpConnection> connection = std::move(known.idle);
  const bool was_kept = connection != nullptr;
  if (!was_kept) connection = std::make_unique<HttpConnection>(launching_, node, port);
  HttpAnswer answer = co_await connection->ask(request, timeouts);
  // A host that has lost power resets the old connection only when it is used.
  if (was_kept && answer.kind == Kind::lost) answer = co_await connection->ask(request, timeouts);
  if (!connection->is_open()) co_return answer;
  if (!known.serves_several) {
    HttpConnection second(launching_, node, port);
    const HttpAnswer beside = co_await second.ask(request, kOfProbe);
    known.serves_several = beside.kind == Kind::answered;
  }
  if (*known.serves_several) known.idle = std::move(connection);
  co_return answer;
}

}  // namespace faultline::folder

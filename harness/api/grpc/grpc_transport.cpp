#include "harness/api/grpc/grpc_transport.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "harness/api/grpc/grpc_session.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace {

Reply grpc_failure(Reply::Kind kind, std::string_view status, std::string_view why) {
  return {kind, std::string(status), printable(why)};
}

Reply grpc_error(const GrpcSession::Answer& answer) {
  constexpr std::array<std::string_view, 8> kRefusals{
      "INVALID_ARGUMENT",    "NOT_FOUND",    "ALREADY_EXISTS", "PERMISSION_DENIED",
      "FAILED_PRECONDITION", "OUT_OF_RANGE", "UNIMPLEMENTED",  "UNAUTHENTICATED"};
  std::string_view name = "UNKNOWN";
  for (std::size_t code = 1; code < kGrpcStatuses.size(); ++code) {
    if (answer.status == std::to_string(code)) name = kGrpcStatuses[code];
  }
  const bool is_refusal = std::ranges::count(kRefusals, name) > 0;
  return grpc_failure(is_refusal ? Reply::Kind::refused : Reply::Kind::unknown, name, answer.error);
}

Reply grpc_reply(const GrpcSession::Answer& answer, const ProtoFiles& files,
                 const std::string& path, BytesAs bytes_as) {
  if (answer.status != "0") return grpc_error(answer);
  const auto malformed = [](std::string_view why) {
    return grpc_failure(Reply::Kind::unknown, "malformed-answer", why);
  };
  const bool is_stream = returns_stream(files, path);
  const std::optional<std::vector<std::string>> messages = answer.messages();
  if (!messages) return malformed("a message is cut off, or is compressed in an unknown way");
  if (!is_stream && messages->size() != 1) return malformed("the answer is not one message");
  Json all = Json::array();
  for (const std::string& message : *messages) {
    Result<Json> body = decode_answer(files, path, message, bytes_as);
    if (!body) return malformed(body.error().message);
    all.push_back(std::move(*body));
  }
  return {Reply::Kind::done, "OK", std::move(is_stream ? all : all.front())};
}

Reply grpc_silence(const NodeLink::Transfer& last) {
  return grpc_failure(Reply::Kind::silent, last.has_timed_out ? "timeout" : "connection-lost",
                      last.error.empty() ? "the answer has no gRPC status" : last.error);
}

// There is no grpc-timeout: the server's DEADLINE_EXCEEDED would hide a call that never ends.
GrpcHeaders request_headers(const std::string& authority, const std::string& path, bool has_tls,
                            const GrpcHeaders& more) {
  GrpcHeaders all{
      {":method", "POST"},       {":scheme", has_tls ? "https" : "http"}, {":path", path},
      {":authority", authority}, {"content-type", "application/grpc"},    {"te", "trailers"}};
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

class GrpcTransport final : public Transport {
 public:
  GrpcTransport(LaunchingPower& launching, NodeId node, std::uint16_t port,
                std::shared_ptr<const ProtoFiles> files, GrpcHeaders headers, Tls tls)
      : connection_(launching, node, port, std::move(files), BytesAs::base64, 500 * kMillisecond,
                    std::move(tls)),
        headers_(std::move(headers)) {}

  void set_headers(const Headers& headers) override { headers_ = headers; }
  Task<Reply> send(const Call& call, const Json& arguments, Duration timeout) override {
    return connection_.call(call.route.path, arguments, headers_, timeout);
  }

 private:
  GrpcConnection connection_;
  GrpcHeaders headers_;
};

}  // namespace

struct GrpcConnection::Link : NodeLink {
  // Reads what has come since the last call, such as a PING, a GOAWAY or the end of the connection.
  bool is_usable() {
    constexpr int kMaxReads = 16;
    for (int i = 0; i < kMaxReads; ++i) {
      const std::optional<std::size_t> size = read_now(buffer);
      if (size == 0U) return session.can_call();
      if (!size || !session.receive({buffer.data(), *size})) break;
    }
    return false;
  }

  // Sends and receives until the call is over, or until there is an error.
  Task<Transfer> exchange() {
    Transfer step;
    sent_bytes = 0;
    while (step.error.empty()) {
      const std::string output = session.take_output();
      if (!output.empty()) {
        step = co_await write(output);
        sent_bytes += step.size;
      }
      if (!step.error.empty() || session.answer().is_over) break;
      // A session that has found a violation of HTTP/2 ends once it has sent its GOAWAY.
      step = {};
      if (session.receive("")) step = co_await read_some(buffer);
      if (step.error.empty() && !session.receive({buffer.data(), step.size}))
        step.error = "the answer is not HTTP/2, or has more than 16 MiB";
    }
    co_return step;
  }

  GrpcSession session;
  std::array<char, 16'384> buffer{};
  std::size_t sent_bytes = 0;  // in the current call
};

GrpcConnection::GrpcConnection(LaunchingPower& launching, NodeId node, std::uint16_t port,
                               std::shared_ptr<const ProtoFiles> files, BytesAs bytes_as,
                               Duration connect_timeout, Tls tls)
    : launching_(launching),
      destination_{node, port, std::move(tls), "h2"},
      files_(std::move(files)),
      bytes_as_(bytes_as),
      connect_timeout_(connect_timeout) {}

GrpcConnection::~GrpcConnection() = default;

Task<Reply> GrpcConnection::call(const std::string& path, const Json& request,
                                 const GrpcHeaders& headers, Duration timeout) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::nanoseconds(timeout);
  const Result<std::string> bytes = encode_request(*files_, path, request, bytes_as_);
  if (!bytes) co_return grpc_failure(Reply::Kind::refused, "bad-arguments", bytes.error().message);
  // The connection closes with this frame, unless it is put back after a whole answer.
  std::unique_ptr<Link> link = std::move(link_);
  if (link && !link->is_usable()) link.reset();
  if (!link) {
    link = std::make_unique<Link>();
    const Duration limit = std::min(connect_timeout_, timeout);
    const std::string why = co_await link->connect(launching_, destination_, limit, deadline);
    if (!why.empty()) co_return grpc_failure(Reply::Kind::unserved, "refused", why);
  }
  const std::string authority =
      fmt::format("{}:{}", launching_.address(destination_.node), destination_.port);
  link->session.call(request_headers(authority, path, destination_.tls.has_value(), headers),
                     *bytes);
  link->expire_at(deadline);
  const NodeLink::Transfer last = co_await link->exchange();
  const GrpcSession::Answer& answer = link->session.answer();
  // A write that has timed out is not taken as proof that nothing was sent.
  if (answer.is_unprocessed || (link->sent_bytes == 0 && !last.has_timed_out)) {
    co_return grpc_failure(Reply::Kind::unserved, "refused", "the node did not accept the call");
  }
  if (answer.status.empty()) co_return grpc_silence(last);
  if (last.error.empty()) link_ = std::move(link);
  co_return grpc_reply(answer, *files_, path, bytes_as_);
}

bool is_grpc_status(std::string_view name) {
  return std::ranges::count(kGrpcStatuses, name) > 0;
}

std::unique_ptr<Transport> make_grpc_transport(LaunchingPower& launching, NodeId node,
                                               std::uint16_t port,
                                               std::shared_ptr<const ProtoFiles> files,
                                               GrpcHeaders headers, Tls tls) {
  return std::make_unique<GrpcTransport>(launching, node, port, std::move(files),
                                         std::move(headers), std::move(tls));
}

}  // namespace faultline::api

#include "targets/engine/folder/grpc_calls.hpp"

#include <algorithm>

namespace faultline::folder {
namespace {

constexpr int kGrpcOk = 200;
constexpr int kGrpcErrorBase = 1000;  // beyond the statuses of HTTP

HttpAnswer as_http_answer(const api::Reply& reply) {
  using Kind = api::Reply::Kind;
  if (reply.kind == Kind::done) return {HttpAnswer::Kind::answered, kGrpcOk, reply.body.dump()};
  if (reply.kind == Kind::unserved) return {HttpAnswer::Kind::refused};
  if (reply.kind == Kind::silent) {
    return {reply.status == "timeout" ? HttpAnswer::Kind::timed_out : HttpAnswer::Kind::lost};
  }
  const int own = reply.kind == Kind::refused ? kBadGrpcRequest : kBadGrpcAnswer;
  return {HttpAnswer::Kind::answered, grpc_status_number(reply.status).value_or(own),
          reply.body.get<std::string>()};
}

}  // namespace

std::optional<int> grpc_status_number(std::string_view name) {
  if (!api::is_grpc_status(name)) return std::nullopt;
  const auto code = std::ranges::find(api::kGrpcStatuses, name) - api::kGrpcStatuses.begin();
  return code == 0 ? kGrpcOk : kGrpcErrorBase + static_cast<int>(code);
}

std::string_view grpc_status_name(int number) {
  return api::kGrpcStatuses.at(number == kGrpcOk ? 0 : number - kGrpcErrorBase);
}

Task<HttpAnswer> ask_by_grpc(api::GrpcConnection& connection, const HttpRequest& request,
                             Duration timeout) {
  Json body;
  if (!request.body.empty()) body = Json::parse(request.body, nullptr, false);
  const api::Reply reply = co_await connection.call(request.path, body, request.headers, timeout);
  co_return as_http_answer(reply);
}

}  // namespace faultline::folder

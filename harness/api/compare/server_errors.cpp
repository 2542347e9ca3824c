#include "harness/api/compare/server_errors.hpp"

namespace faultline::api {

void ServerErrors::see(const Request& request, const Reply& reply, bool was_healed) {
  OfCall& call = calls_[request.call->name];
  if (reply.kind == Reply::Kind::done) {
    call.worked_after = faults_;
    call.failed.reset();
  }
  // If the user has listed the status, it is there by design.
  if (reply.kind != Reply::Kind::unknown || api_.statuses.contains(reply.status)) return;
  call.errs_by_rule |= faults_ == 0 && call.worked_after.has_value();
  if (was_healed && call.worked_after.value_or(faults_) < faults_) call.failed = request;
}

std::vector<Request> ServerErrors::suspects() const {
  std::vector<Request> all;
  for (const auto& [name, call] : calls_) {
    if (call.failed && !call.errs_by_rule) all.push_back(*call.failed);
  }
  return all;
}

}  // namespace faultline::api

// ServerErrors: keeps the writes that have worked before some fault, and only get errors such as
// 500 since then. Some systems refuse a call by their rules in that way, so these are only
// suspects.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/api/compare/readings.hpp"

namespace faultline::api {

class ServerErrors {
 public:
  explicit ServerErrors(const TestedApi& api) : api_(api) {}  // It must outlive this.

  void see_fault() { ++faults_; }
  // Takes each write, and whether no fault was in force meanwhile.
  void see(const Request& request, const Reply& reply, bool was_healed);
  // Returns the latest failed request of each such call.
  std::vector<Request> suspects() const;

 private:
  struct OfCall {
    std::optional<std::int64_t> worked_after;  // So many faults came before its latest success.
    bool errs_by_rule = false;  // It has worked, and then had an error, before any fault.
    std::optional<Request> failed;
  };

  const TestedApi& api_;
  std::int64_t faults_ = 0;
  std::map<std::string, OfCall> calls_;
};

}  // namespace faultline::api

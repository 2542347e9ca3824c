#include "harness/registry/workloads/transaction_workloads.hpp"

#include <fmt/format.h>

#include "checkers/transactions/levels.hpp"
#include "workloads/transactions.hpp"

namespace faultline {
namespace {

Result<std::unique_ptr<Workload>> make(const TestPlan& plan, TransactionObject object) {
  const auto known = check_isolation(plan.consistency);
  if (!known) return known.error();
  const TransactionShape shape{plan.key_count, plan.max_txn_length, plan.max_writes_per_key};
  return make_transaction_workload(object, plan.consistency, shape);
}

}  // namespace

bool is_of_transactions(std::string_view workload) {
  return workload == "append" || workload == "wr";
}

Result<void> check_isolation(std::string_view level) {
  if (transactions::find_level(level) != nullptr) return {};
  std::string names;
  for (const transactions::Level& known : transactions::levels()) {
    names += fmt::format("{}{}", names.empty() ? "" : ", ", known.name);
  }
  return Error{fmt::format("--consistency {}: it does not apply to transactions; there are: {}",
                           level, names)};
}

Result<std::unique_ptr<Workload>> make_append(const TestPlan& plan) {
  return make(plan, TransactionObject::lists);
}

Result<std::unique_ptr<Workload>> make_wr(const TestPlan& plan) {
  return make(plan, TransactionObject::registers);
}

}  // namespace faultline

#include "harness/api/twin/failing_calls.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "harness/api/call_op.hpp"
#include "harness/api/compare/outcome.hpp"

namespace faultline::api {
namespace {

// Returns the invocations of the writes with these outcomes, in the order of their ends.
std::vector<Op> writes_in(const History& history, const TestedApi& api,
                          const std::set<OpType>& outcomes) {
  std::vector<Op> writes;
  std::map<Process, Op> open;
  for (const Op& event : history) {
    const std::optional<CallOp> op = CallOp::of(event);
    const Call* const call = op ? api.find(op->name) : nullptr;
    if (call == nullptr || call->is_read) continue;
    if (event.type == OpType::invoke) open.insert_or_assign(event.process, event);
    if (outcomes.contains(event.type)) writes.push_back(open.at(event.process));
  }
  return writes;
}

// Leaves in `suspects` those that a twin answers after these writes, and never with an error.
void try_on_twin(std::vector<Op> calls, Time begin, const Twin& twin,
                 std::vector<Anomaly>& suspects) {
  const std::size_t writes = calls.size();
  // Without earlier calls, there is nothing that an argument could refer to.
  for (const Anomaly& one : suspects) {
    const Json arguments = Json::parse(writes == 0 ? one.arguments : one.drawn_arguments);
    calls.push_back(invocation(kApiCall, CallOp{one.call, arguments}.value()));
  }
  for (Op& op : calls) {
    op.time = begin += kMillisecond;
    op.process = 0;
    op.key = kTwinKey;
  }
  std::set<std::string> answered;
  std::set<std::string> failed;
  std::size_t position = 0;
  for (const Op& event : twin({.calls = std::move(calls)})) {
    const std::optional<CallOp> done = CallOp::of(event);
    if (!done || event.type == OpType::invoke) continue;
    const bool is_answer = event.type == OpType::ok || event.error == kRefusedCall;
    if (position++ >= writes && is_answer) answered.insert(done->name);
    if (event.type == OpType::info) failed.insert(done->name);
  }
  std::erase_if(suspects, [&](const Anomaly& one) {
    return !answered.contains(one.call) || failed.contains(one.call);
  });
}

}  // namespace

std::vector<std::string> calls_that_work_on_twins(const History& history, const TestedApi& api,
                                                  const Twin& twin) {
  std::vector<Anomaly> suspects;
  History before;
  for (auto event = history.begin(); event != history.end() && suspects.empty(); ++event) {
    suspects = Outcome::of(*event).value_or(Outcome()).failing;
    before.push_back(*event);
  }
  const auto first = std::ranges::find(history, kApiCall, &Op::f);
  using Outcomes = std::set<OpType>;
  for (const Outcomes& outcomes : {Outcomes(), {OpType::ok}, {OpType::ok, OpType::info}}) {
    if (!suspects.empty())
      try_on_twin(writes_in(before, api, outcomes), first->time, twin, suspects);
  }
  std::vector<std::string> names;
  names.reserve(suspects.size());
  for (const Anomaly& one : suspects) names.push_back(one.call);
  return names;
}

}  // namespace faultline::api

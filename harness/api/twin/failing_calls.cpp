#include "harness/api/twin/failing_calls.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>

#include "harness/api/call_op.hpp"

namespace faultline::api {
namespace {

// Returns the invocations of the writes with these outcomes, in the order of their ends.
std::vector<Op> writes_in(std::span<const Op> history, const TestedApi& api,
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

// These have the names of calls.
struct TwinAnswers {
  std::set<std::string> failed;      // A twin has given them an error, or no answer.
  std::set<std::string> unanswered;  // A twin has not got to their failing request.
};

void ask_twin(std::vector<Op> calls, const std::vector<FailingCall>& suspects, Time begin,
              const Twin& twin, TwinAnswers& answers) {
  const std::size_t writes = calls.size();
  std::set<std::string> open;
  // Without earlier calls, there is nothing that an argument could refer to.
  for (const FailingCall& one : suspects) {
    const Json arguments = Json::parse(writes == 0 ? one.arguments : one.drawn_arguments);
    calls.push_back(invocation(kApiCall, CallOp{one.name, arguments}.value()));
    open.insert(one.name);
  }
  for (Op& op : calls) {
    op.time = begin += kMillisecond;
    op.process = 0;
    op.key = kTwinKey;
  }
  std::size_t position = 0;
  for (const Op& event : twin({.calls = std::move(calls)})) {
    const std::optional<CallOp> done = CallOp::of(event);
    if (!done || event.type == OpType::invoke) continue;
    const bool is_answer = event.type == OpType::ok || event.error == kRefusedCall;
    if (position++ >= writes && is_answer) open.erase(done->name);
    if (event.type == OpType::info) answers.failed.insert(done->name);
  }
  answers.unanswered.merge(open);
}

}  // namespace

std::vector<TriedCall> try_failing_calls(const History& history, const TestedApi& api,
                                         const Twin& twin) {
  using Outcomes = std::set<OpType>;
  const auto first = std::ranges::find(history, kApiCall, &Op::f);
  std::vector<TriedCall> tried;
  for (std::size_t event = 0; event < history.size(); ++event) {
    const std::vector<FailingCall> suspects = FailingCall::in(history[event]);
    TwinAnswers answers;
    const auto is_excused = [&](const FailingCall& one) {
      return answers.failed.contains(one.name);
    };
    for (const Outcomes& outcomes : {Outcomes(), {OpType::ok}, {OpType::ok, OpType::info}}) {
      if (std::ranges::all_of(suspects, is_excused)) break;
      ask_twin(writes_in(std::span(history).first(event), api, outcomes), suspects, first->time,
               twin, answers);
    }
    for (const FailingCall& one : suspects) {
      if (is_excused(one) || !answers.unanswered.contains(one.name))
        tried.push_back({event, one.name, !is_excused(one)});
    }
  }
  return tried;
}

}  // namespace faultline::api

#include "harness/models/accepted_steps.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>

namespace faultline {
namespace {

// Changes every part, and keeps its type if it can, so that the model can still read it.
Json falsified(Json json) {
  constexpr std::int64_t kFarOff = 1'000'003;
  if (json.is_structured() && !json.empty()) {
    for (Json& part : json) part = falsified(std::move(part));
    return json;
  }
  if (json.is_boolean()) return !json.get<bool>();
  if (json.is_string()) return json.get<std::string>() + "?";
  if (json.is_array()) return Json::array({kFarOff});
  return json == kFarOff ? kFarOff + 1 : kFarOff;
}

// A model may take what a read has returned from its value.
std::vector<Call> with_wrong_results(const Call& call) {
  if (call.outcome != Outcome::ok) return {};
  std::vector<Call> calls{call};
  calls[0].result = any_value(falsified(to_json(call.result))).value_or(Value());
  const auto [key, value] = key_and_value(call.argument);
  if (value != call.result) return calls;
  const Value wrong = calls[0].result;
  calls.emplace_back(Call(calls[0])).argument = key.is_nothing() ? wrong : with_key(key, wrong);
  return calls;
}

}  // namespace

// The sample has the first steps of each function, and ever fewer of the later ones.
void AcceptedSteps::add(const Value& state, const Call& call) {
  constexpr std::ptrdiff_t kOfFunction = 4;
  constexpr std::size_t kMaxSteps = 64;
  const auto is_alike = [&call](const auto& step) { return step.second.f == call.f; };
  const bool is_due = std::has_single_bit(++seen_);
  if (steps_.size() < kMaxSteps &&
      (is_due || std::ranges::count_if(steps_, is_alike) < kOfFunction))
    steps_.emplace_back(state, call);
}

bool AcceptedSteps::are_accepted_even_if_wrong(OwnModel& model) const {
  std::vector<std::pair<Value, Call>> questions;
  for (const auto& [state, call] : steps_) {
    for (Call& wrong : with_wrong_results(call)) questions.emplace_back(state, std::move(wrong));
  }
  for (const auto& step : steps_) {
    for (const auto& other : steps_) questions.emplace_back(other.first, step.second);
  }
  constexpr int kMaxFailures = 8;
  int failures = 0;
  for (const auto& [state, call] : questions) {
    try {
      if (model.after(state, call).empty()) return false;
    } catch (const ModelError&) {
      if (++failures == kMaxFailures) break;
      model.introduce();  // This starts it again.
    }
  }
  return !steps_.empty();
}

}  // namespace faultline

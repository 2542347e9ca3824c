// Random concurrent histories of a small store that generates ids, with a twin and a brute-force
// check for them.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "harness/api/call_op.hpp"
#include "harness/api/names.hpp"
#include "harness/api/twin/twin_check.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/rng.hpp"

namespace faultline::api::toy {

inline const TestedApi& described() {
  static const TestedApi kApi = [] {
    TestedApi api;
    for (const char* const name : {"create", "swap", "remove", "push", "pop"})
      api.calls.push_back({name});
    for (const char* const name : {"get", "list"}) api.calls.push_back({name, 0, true});
    return api;
  }();
  return kApi;
}

struct Store {
  std::map<std::string, int> items;
  std::vector<int> stack;
  int noise = 0;  // Each answer has it, and new ids are made of it.

  // Sets the status and the answer.
  CallOp apply(CallOp call) {
    const std::string id = call.arguments.value("id", "");
    const int value = call.arguments.value("value", 0);
    call.status = "200";
    call.answer = {{"noise", noise}};
    if (call.name == "create") {
      const std::string fresh = "item-" + call.label + "-" + std::to_string(noise);
      call.answer["id"] = fresh;
      items[fresh] = value;
    } else if (call.name == "list") {
      for (const auto& [its_id, its_value] : items) call.answer["ids"].push_back(its_id);
      if (noise % 2 == 1 && !items.empty())
        std::ranges::reverse(call.answer["ids"].get_ref<Json::array_t&>());
    } else if (call.name == "push") {
      stack.push_back(value);
    } else if (call.name == "pop" && !stack.empty()) {
      call.answer["value"] = stack.back();
      stack.pop_back();
    } else if (items.contains(id)) {
      call.answer["value"] = items[id];
      if (call.name == "swap") items[id] = value;
      if (call.name == "remove") items.erase(id);
    } else {
      call.status = "404";
    }
    return call;
  }
};

inline Op ended(const Op& invoked, const CallOp& done) {
  Op op = done.status == "200"   ? completion(invoked, OpType::ok)
          : done.status == "404" ? completion(invoked, OpType::fail, kRefusedCall)
                                 : completion(invoked, OpType::info);
  op.value = done.value();
  return op;
}

// With a bug, one write is lost or applied twice, or one read is answered from an older state.
class Run {
 public:
  Run(Rng rng, std::size_t calls, bool has_bug) : rng_(rng) {
    if (has_bug) bug_ = static_cast<std::size_t>(rng_.between(1, 5));
    while (steps_.size() < calls || std::ranges::any_of(steps_, &Step::is_running)) {
      const auto choice = static_cast<std::size_t>(rng_.between(0, std::ssize(steps_)));
      if (choice < steps_.size()) {
        go_on(choice);
      } else if (steps_.size() < calls && std::ranges::count_if(steps_, &Step::is_running) < 3) {
        invoke();
      }
    }
    Op mark = invocation(kCompareAnswers, kTwinOccasion);
    mark.process = kNemesis;
    record(mark);
  }

  const History& history() const { return history_; }

  History twin(const TwinRun& run) const {
    History history(history_.begin(), history_.begin() + static_cast<std::ptrdiff_t>(run.cut));
    Store store = states_[run.cut];
    store.noise = static_cast<int>(run.variant) + 1;
    LabelledAnswers answers;
    for (const Op& event : history) {
      if (event.type == OpType::ok) answers[CallOp::of(event)->label] = CallOp::of(event)->answer;
    }
    for (const Op& op : run.calls) {
      CallOp call = *CallOp::of(op);
      if (const std::optional<Json> arguments = resolved(call.arguments, answers)) {
        call.arguments = *arguments;
        call = store.apply(call);
        answers[call.label] = call.answer;
      }
      history.insert(history.end(), {op, ended(op, call)});
    }
    return history;
  }

  // Tries every order of the calls, and knows nothing of twins.
  bool is_linearizable() const { return extends(Store(), std::vector<bool>(steps_.size())); }

 private:
  struct Step {
    Op invoked;
    CallOp call;
    std::size_t begin = 0;
    std::size_t end = SIZE_MAX;  // A write that has timed out has none.
    bool has_happened = false;
    bool is_running = true;
  };

  void record(Op event) {
    event.time = std::ssize(history_) * kMillisecond;
    history_.push_back(std::move(event));
    states_.push_back(store_);
  }

  void invoke() {
    const Call& drawn = rng_.pick(described().calls);
    const Call& call = created_.empty() && drawn.name != "push" ? described().calls[0] : drawn;
    CallOp op{call.name, {{"value", rng_.between(1, 3)}}, "c" + std::to_string(steps_.size())};
    if (!created_.empty()) op.arguments["id"] = reference_to(rng_.pick(created_), "/id");
    Op invoked = invocation(call.is_read ? f::kRead : kApiCall, op.value());
    invoked.process = static_cast<Process>(steps_.size());
    op.arguments = *resolved(op.arguments, answers_);
    steps_.push_back({invoked, op, history_.size()});
    record(invoked);
  }

  // A write may time out before it takes effect, or without ever doing so.
  void go_on(std::size_t index) {
    Step& step = steps_[index];
    const bool is_read = step.invoked.f == f::kRead;
    if (step.is_running && !is_read && rng_.chance(1, 12)) {
      step.is_running = false;
      record(
          ended(step.invoked, {step.call.name, step.call.arguments, step.call.label, "timeout"}));
    } else if (!std::exchange(step.has_happened, true)) {
      Store other = is_read ? rng_.pick(states_) : store_;
      const bool is_hit = index == bug_;
      step.call = (is_hit && (is_read || rng_.chance(1, 2)) ? other : store_).apply(step.call);
      if (is_hit && !is_read && rng_.chance(1, 2)) store_.apply(step.call);
    } else if (std::exchange(step.is_running, false)) {
      step.end = history_.size();
      answers_[step.call.label] = step.call.answer;
      if (step.call.name == "create") created_.push_back(step.call.label);
      record(ended(step.invoked, step.call));
    }
  }

  bool extends(const Store& store, std::vector<bool> is_placed) const {
    std::size_t first_end = SIZE_MAX;
    for (std::size_t i = 0; i < steps_.size(); ++i)
      first_end = is_placed[i] ? first_end : std::min(first_end, steps_[i].end);
    if (first_end == SIZE_MAX) return true;
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      if (is_placed[i] || steps_[i].begin > first_end) continue;
      Store next = store;
      const CallOp done = next.apply(steps_[i].call);
      if (steps_[i].end != SIZE_MAX && done.value() != steps_[i].call.value()) continue;
      is_placed[i] = true;
      if (extends(next, is_placed)) return true;
      is_placed[i] = false;
    }
    return false;
  }

  Rng rng_;
  std::size_t bug_ = SIZE_MAX;  // It hits this call.
  Store store_;
  History history_;
  std::vector<Store> states_{Store()};  // before each event
  std::vector<Step> steps_;
  LabelledAnswers answers_;
  std::vector<std::string> created_;
};

}  // namespace faultline::api::toy

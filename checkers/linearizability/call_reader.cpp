#include "checkers/linearizability/call_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/utf8.hpp"

namespace faultline {

CallReader::CallReader(const History& history, const Model& model)
    : history_(history), model_(model) {
  for (std::string_view name : model.functions) functions_.push_back(Symbol::of(name));
}

OpResult<std::optional<Call>> CallReader::read(const Operation& operation) const {
  // Operations are read in the order of the history, which may be far larger than the caches.
  constexpr std::size_t kAhead = 96;
  const std::size_t ahead =
      std::min<std::size_t>(operation.invocation + kAhead, history_.size() - 1);
  __builtin_prefetch(&history_[ahead]);
  __builtin_prefetch(&history_[ahead].value);
  __builtin_prefetch(&history_[ahead - std::min<std::size_t>(ahead, 1)]);
  const Op& invoked = history_[operation.invocation];
  if (std::find(functions_.begin(), functions_.end(), invoked.f) == functions_.end()) {
    return OpError{
        operation.invocation,
        fmt::format("the model {} does not know {}; it knows {}", model_.name,
                    invoked.f.empty() ? "an op without a function" : printable(invoked.f.name()),
                    fmt::join(model_.functions, ", "))};
  }
  if (model_.per_key && invoked.key.is_nothing()) {
    return OpError{operation.invocation,
                   fmt::format("the model {} needs a key in every op", model_.name)};
  }
  const bool crashed = is_crashed(operation);
  if (!crashed) {
    const Op& completed = history_[operation.completion];
    // The operation was filed under the key of its invocation.
    if (!completed.key.is_nothing() && completed.key != invoked.key) {
      return OpError{operation.completion,
                     fmt::format("this {} completes with the key {}, but was invoked with {}",
                                 printable(invoked.f.name()), completed.key.to_string(),
                                 invoked.key.to_string())};
    }
    const bool mismatch = completed.f == model_.mismatch_f && completed.error == kMismatch;
    if (completed.type == OpType::fail && !mismatch) return std::optional<Call>();
  }
  Call call = call_of(model_, invoked, crashed ? nullptr : &history_[operation.completion]);
  if (const auto problem = model_.validate(call)) {
    return OpError{crashed ? operation.invocation : operation.completion, *problem};
  }
  return std::optional<Call>(std::move(call));
}

bool CallReader::is_crashed(const Operation& operation) const {
  return operation.completion == Operation::kOpen ||
         history_[operation.completion].type == OpType::info;
}

}  // namespace faultline

// Finds the counterexample that some evidence is about; see counterexample_view.hpp.
#include <algorithm>

#include "checkers/linearizability/counterexample_view.hpp"
#include "checkers/models/models.hpp"

namespace faultline {

std::optional<CounterexampleView> view_counterexample(const History& history,
                                                      const Evidence& evidence,
                                                      const Limits& limits) {
  const Model* model = find_model(evidence.model);
  return model == nullptr ? std::nullopt : view_counterexample(history, evidence, *model, limits);
}

std::optional<CounterexampleView> view_counterexample(const History& history,
                                                      const Evidence& evidence, const Model& model,
                                                      const Limits& limits) {
  const auto part = std::find_if(evidence.parts.begin(), evidence.parts.end(),
                                 [](const auto& p) { return p.verdict == Verdict::invalid; });
  const auto partitions = split_by_key(history);
  if (part == evidence.parts.end() || !partitions) return std::nullopt;
  for (const Partition& partition : *partitions) {
    if (partition.key != part->key) continue;
    const auto object =
        read_object(history, partition, model, evidence.initial, {evidence.nil_read_unconstrained});
    if (!object) return std::nullopt;
    const Decision decision = decide(*object, model, limits);
    if (!decision.failure) return std::nullopt;
    const auto is_there = [&](std::size_t invoked) {
      return std::any_of(object->ops.begin(), object->ops.end(),
                         [&](const ObjectHistory::Op& op) { return op.invoked == invoked; });
    };
    if (part->core && !std::all_of(part->core->ops.begin(), part->core->ops.end(), is_there)) {
      return std::nullopt;
    }
    return view_counterexample(history, partition.key, *object, model, decision, part->core);
  }
  return std::nullopt;
}

}  // namespace faultline

#include "harness/search/shrink/call_edits.hpp"

#include <algorithm>
#include <utility>

#include "harness/api/call_op.hpp"
#include "harness/api/compare/quiet.hpp"
#include "harness/api/draw/arguments.hpp"
#include "harness/api/names.hpp"
#include "harness/registry/api_targets.hpp"
#include "harness/search/shrink/retelling.hpp"

namespace faultline {
namespace {

// Returns the value without each one of its optional parts in turn. Without a lifetime, for
// example, a correct system could fail in the same way.
std::vector<Json> without_one_part(const api::TestedApi& api, const std::string& field,
                                   const Json& json) {
  std::vector<Json> all;
  for (std::ptrdiff_t i = 0; json.is_structured() && i < std::ssize(json); ++i) {
    const auto part = std::next(json.begin(), i);
    const std::string inner = field + (json.is_array() ? "/*" : api::pointer_step(part.key()));
    if (!is_always_sent(api, inner)) {
      Json& fewer = all.emplace_back(json);
      fewer.erase(std::next(fewer.begin(), i));
    }
    for (Json& smaller : without_one_part(api, inner, *part))
      *std::next(all.emplace_back(json).begin(), i) = std::move(smaller);
  }
  return all;
}

// `edit` takes the name and the arguments of a call, and returns other arguments.
std::vector<Draft> with_other_arguments(
    const Draft& draft, const std::function<std::vector<Json>(const std::string&, Json)>& edit) {
  std::vector<Draft> all;
  const StepList& steps = draft.scenario.steps;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (steps[i].verb != scenario::Verb::call || !steps[i].has("with")) continue;
    for (const Json& arguments : edit(scenario::plain_text(steps[i].get("value")),
                                      api::json_or_text(steps[i].get("with").text()))) {
      StepList changed = steps;
      std::ranges::find(changed[i].fields, "with", &scenario::Field::name)->value =
          api::json_text(arguments);
      all.push_back(draft.with_steps(with_tidy_labels(changed)));
    }
  }
  return all;
}

}  // namespace

std::vector<Draft> with_fewer_references(const Draft& draft, const History& history) {
  api::LabelledAnswers answers;
  for (const Op& event : history) {
    if (const auto call = api::CallOp::of(event)) add_answer(*call, answers);
  }
  return with_other_arguments(draft, [&answers](const std::string& /*name*/, const Json& before) {
    Json arguments = before;
    api::for_each_leaf(before, [&](const api::Leaf& leaf, const Json& value) {
      const std::optional<Json> sent = api::resolved(value, answers);
      if (sent && api::bare_text(*sent).size() < 4)
        arguments[Json::json_pointer(leaf.pointer)] = *sent;
    });
    std::vector<Json> changed;
    if (arguments != before) changed.push_back(std::move(arguments));
    return changed;
  });
}

std::vector<Draft> with_one_argument_less(const Draft& draft) {
  return with_other_arguments(draft, [&draft](const std::string& name, const Json& arguments) {
    return without_one_part(*api_of(draft.options), name + " ", arguments);
  });
}

}  // namespace faultline

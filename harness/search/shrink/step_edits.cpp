#include "harness/search/shrink/step_edits.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/scenario/language.hpp"
#include "harness/search/shrink/retelling.hpp"

namespace faultline {
namespace {

using scenario::Step;
using scenario::Verb;
using scenario::VerbForm;

bool any_step(const StepList& steps, const std::function<bool(const Step&)>& holds) {
  return std::ranges::any_of(all_steps(steps), [&](const Step* step) { return holds(*step); });
}

// Calls `edit` for each step in the order of the file, and keeps it if that returns true.
StepList edited(StepList steps, const std::function<bool(Step&)>& edit) {
  StepList kept;
  for (Step& step : steps) {
    const bool stays = edit(step);
    step.steps = edited(std::move(step.steps), edit);
    const bool is_empty = verb_of(step).kind == VerbForm::Kind::group && step.steps.empty();
    if (stays && !is_empty) kept.push_back(std::move(step));
  }
  return kept;
}

// Going backwards, a name stays wanted until the nearest step that gives it.
void keep_givers_of_names(const std::vector<const Step*>& all, std::vector<bool>& is_kept) {
  std::map<std::string, std::size_t> first_kept_giver;
  for (std::size_t i = all.size(); i-- > 0;) {
    if (!is_kept[i] || all[i]->verb != Verb::name) continue;
    for (const scenario::Field& field : all[i]->fields) first_kept_giver[field.name] = i;
  }
  std::set<std::string> wanted;
  for (std::size_t i = all.size(); i-- > 0;) {
    for (const scenario::Field& field : all[i]->fields) {
      if (all[i]->verb == Verb::name && wanted.erase(field.name) > 0) is_kept[i] = true;
    }
    for (const scenario::Field& field : all[i]->fields) {
      if (!is_kept[i] || (!names_nodes(*all[i], field) && all[i]->verb != Verb::nemesis)) continue;
      scenario::with_words_replaced(scenario::plain_text(field.value), [&](const auto& word) {
        const auto giver = first_kept_giver.find(word);
        if (giver == first_kept_giver.end() || giver->second >= i) wanted.insert(word);
        return word;
      });
    }
  }
}

// A load that never ends would make each later run many times as expensive.
void keep_ends_of_loads(const std::vector<const Step*>& all, std::vector<bool>& is_kept) {
  bool is_on = false;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i]->verb != Verb::load) continue;
    const bool ends = scenario::is_among(scenario::plain_text(all[i]->get("state")), "off false");
    if (ends) is_kept[i] = is_on;
    if (is_kept[i]) is_on = !ends;
  }
}

// A function of the workload, such as `write: 7` or `call: createBox`.
bool is_function(const Step& step) {
  return verb_of(step).name.empty();
}

bool is_sure_write(const Step& step) {
  return step.verb == Verb::writes && step.fields.size() <= 1 && !step.has("via");
}

bool is_write(const Step& step) {
  return is_function(step) || is_sure_write(step) || step.verb == Verb::load;
}

bool is_fault(const Step& step) {
  return verb_of(step).kind == VerbForm::Kind::fault ||
         verb_of(step).kind == VerbForm::Kind::action;
}

std::size_t count_safeguards(const StepList& steps) {
  return static_cast<std::size_t>(std::ranges::count_if(all_steps(steps), [](const Step* step) {
    const VerbForm::Kind kind = verb_of(*step).kind;
    return kind == VerbForm::Kind::control || kind == VerbForm::Kind::action ||
           kind == VerbForm::Kind::heal;
  }));
}

}  // namespace

std::size_t count_steps(const StepList& steps) {
  return all_steps(steps).size();
}

StepList kept_steps(const StepList& steps, const std::function<bool(std::size_t)>& keeps) {
  const std::vector<const Step*> all = all_steps(steps);
  std::vector<bool> is_kept(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) is_kept[i] = keeps(i);
  keep_givers_of_names(all, is_kept);
  keep_ends_of_loads(all, is_kept);
  std::size_t position = 0;
  return with_tidy_labels(edited(steps, [&](Step&) -> bool { return is_kept[position++]; }));
}

StepList without_expectations(const StepList& steps) {
  return edited(steps, [](Step& step) {
    if (step.verb == Verb::name) return true;
    // A wait or a fault that must happen keeps doing so, but the system is no longer blamed.
    const bool is_operation = verb_of(step).kind == VerbForm::Kind::operation;
    std::erase_if(step.fields, [&](const scenario::Field& field) {
      return field.name == "returns" ||
             (field.name == "expect" && field.value == Value("ok") && !is_operation);
    });
    for (scenario::Field& field : step.fields) {
      if (field.name == "expect") field.value = "any";
    }
    return step.verb != Verb::expect;
  });
}

bool destroys_data(const StepList& steps) {
  return any_step(steps, [](const Step& step) {
    const Symbol f = step.verb == Verb::nemesis
                         ? Symbol::of(scenario::plain_text(step.get("function")))
                         : verb_of(step).function;
    const FaultKind* const kind = fault_kind_of(f);
    return f == kStartCorruption || (kind != nullptr && kind->has(FaultKind::damages_data));
  });
}

bool is_fair(const StepList& fewer, const StepList& steps) {
  if (destroys_data(fewer) && count_safeguards(fewer) < count_safeguards(steps)) return false;
  // Only the first writes are sure to meet a healthy cluster, so the verdict may rest on them.
  if (is_sure_write(steps.front()))
    return !fewer.empty() && to_string(fewer.front()) == to_string(steps.front());
  return any_step(fewer, is_write) || !any_step(steps, is_write);
}

bool can_loop(const StepList& steps) {
  // Most checkers take a value for one operation, so `add: 7` must not come twice.
  const auto is_unique = [](const Step& step) {
    return step.verb == Verb::trap ||
           (is_function(step) && step.verb != Verb::call && step.has("value"));
  };
  return !destroys_data(steps) && !any_step(steps, is_unique);
}

bool has_look(const StepList& steps) {
  return any_step(steps, [](const Step& step) {
    return step.verb.is_among({Verb::read, Verb::compare});
  });
}

StepList in_loop(StepList steps, int turns) {
  const bool has_writes = !steps.empty() && is_sure_write(steps.front());
  if (!has_writes && !any_step(steps, is_function))
    steps.insert(steps.begin(), {Verb::writes, {{"count", 2}}});
  if (turns == 1) return steps;
  const auto heals_all = [](const Step& step) {
    return step.verb == Verb::heal && step.fields.empty();
  };
  const auto last_heal = std::find_if(steps.rbegin(), steps.rend(), heals_all);
  if (any_step({last_heal.base(), steps.end()}, is_fault)) steps.push_back({Verb::heal});
  return {{Verb::repeat, {{"times", turns}}, std::move(steps)}};
}

StepList with_optional_steps(const StepList& steps, const std::vector<std::string>& texts) {
  return edited(steps, [&texts](Step& step) {
    if (std::ranges::count(texts, to_string(step)) == 0 || step.verb == Verb::name) return true;
    if (std::ranges::count(verb_of(step).field_names(), "expect") == 0) return false;
    if (!step.has("expect")) step.fields.push_back({"expect", "any"});
    return true;
  });
}

std::string kind_of_step(const Step& step) {
  std::string kind = step.verb.word();
  if (step.verb == Verb::call) kind += " " + scenario::plain_text(step.get("value"));
  if (step.verb == Verb::await && !step.fields.empty()) kind += " " + step.fields.front().name;
  for (const char* field : {"kind", "function", "name", "at", "fault", "message"}) {
    if (is_fault(step) && step.has(field)) kind += " " + scenario::plain_text(step.get(field));
  }
  return kind;
}

std::vector<std::string> frequent_kinds(const StepList& steps) {
  std::map<std::string, std::size_t> counts;
  for (const Step* step : all_steps(steps)) {
    if (is_function(*step) ? step->verb == Verb::read : !is_fault(*step))
      ++counts[kind_of_step(*step)];
  }
  std::vector<std::string> kinds;
  for (const auto& [kind, count] : counts) {
    if (count > 1 && 16 * count >= count_steps(steps)) kinds.push_back(kind);
  }
  std::ranges::stable_sort(kinds, std::greater(), [&](const auto& kind) { return counts[kind]; });
  return kinds;
}

}  // namespace faultline

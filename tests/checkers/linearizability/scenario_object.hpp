// A scenario of one key, read as the object that the parts of the search work on.
#pragma once

#include <string_view>
#include <utility>

#include "checkers/linearizability/crash_usage.hpp"
#include "checkers/linearizability/object_history.hpp"
#include "checkers/linearizability/problem.hpp"
#include "checkers/linearizability/transition_table.hpp"
#include "checkers/models/models.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline {

struct ScenarioObject {
  ScenarioObject(Model of, std::string_view text)
      : model(std::move(of)),
        history(parse_scenario(text)),
        key(split_by_key(history)->front()),
        object(*read_object(history, key, model, *model.parse_initial(model.default_initial), {})) {
  }
  ScenarioObject(const char* name, std::string_view text)
      : ScenarioObject(*find_model(name), text) {}

  Model model;
  History history;
  Partition key;
  ObjectHistory object;
};

inline constexpr Reductions kAsRecorded{.merge_values = false, .tighten = false};

// Holds everything that a search refers to. The scenario must outlive it.
struct CompiledScenario {
  explicit CompiledScenario(const ScenarioObject& scenario,
                            const Reductions& reductions = kAsRecorded)
      : problem(compile(scenario.object, scenario.model, reductions)),
        table(scenario.model, problem) {}

  Problem problem;
  TransitionTable table;
  CrashUsage usages;
};

}  // namespace faultline

// A scenario of one key, read as the object that the parts of the search work on.
#pragma once

#include <string_view>

#include "checkers/linearizability/object_history.hpp"
#include "checkers/models/models.hpp"
#include "tests/checkers/scenario.hpp"

namespace faultline {

struct ScenarioObject {
  ScenarioObject(const Model& of, std::string_view text)
      : model(of),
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

}  // namespace faultline

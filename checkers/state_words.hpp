// Lets a model that is made at run time describe its states. Model::show_state cannot, since it
// gets no call through which it could reach the model's data.
#pragma once

#include <string>

#include "checkers/model.hpp"

namespace faultline {

class DataWithStateWords : public ModelData {
 public:
  virtual std::string words_for(const Value& state) const = 0;
};

inline std::string words_for_state(const Model& model, const Value& state) {
  const auto* const data = dynamic_cast<const DataWithStateWords*>(model.data.get());
  return data != nullptr ? data->words_for(state) : model.show_state(state);
}

}  // namespace faultline

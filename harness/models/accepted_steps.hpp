// AcceptedSteps: a sample of the steps that a user's model has accepted. A model that refuses
// nothing would pass any history, so these are asked again with mistakes in them. One thread.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "harness/models/own_model.hpp"

namespace faultline {

class AcceptedSteps {
 public:
  void add(const Value& state, const Call& call);
  // Asks for each step with another result, and in the states of the other steps. Returns false if
  // there is no step, or if the model refuses one. Throws ModelError if it cannot start again.
  bool are_accepted_even_if_wrong(OwnModel& model) const;

 private:
  std::vector<std::pair<Value, Call>> steps_;
  std::size_t seen_ = 0;
};

}  // namespace faultline

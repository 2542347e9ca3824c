// Judges a history by a user's model, and uses the evidence of that check without the model's
// program. Any thread.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "checkers/linearizability/counterexample_view.hpp"
#include "checkers/verify.hpp"
#include "harness/core/checker.hpp"
#include "harness/models/own_model.hpp"

namespace faultline {

struct OwnCheck {
  Limits limits = {};
  std::optional<Value> initial = {};  // instead of the model's
  bool has_independent_keys = false;  // whatever the model says
  // Keeping the model's answers costs a second pass. Without them the evidence is of no use.
  bool keeps_answers = true;
};

// Returns a checker like make_linearizable(). Its verdict is unknown if the model fails.
std::unique_ptr<Checker> make_own_checker(std::shared_ptr<OwnModel> model, OwnCheck how);

// Verifies evidence that has answers. It trusts these, unless `model` is given to be asked again.
// Throws ModelError.
OpResult<std::vector<Verification>> verify_by_answers(const History& history,
                                                      const Evidence& evidence,
                                                      std::shared_ptr<OwnModel> model = nullptr);

// Works like view_counterexample(), for evidence that has answers.
std::optional<CounterexampleView> view_by_answers(const History& history, const Evidence& evidence,
                                                  const Limits& limits);

}  // namespace faultline

// Judging a history that somebody else recorded. Called from the main thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/linearizability/decide.hpp"
#include "harness/core/checker.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline {

struct ConsistencyLevel;

struct HowToJudge {
  std::optional<std::string> model;    // its name; otherwise it is found by itself
  std::optional<std::string> initial;  // otherwise the model's
  Limits limits;
  // Weaker than linearizable: then the history is of registers, and has no model. Null: none.
  const ConsistencyLevel* level = nullptr;
  std::string_view isolation = {};  // of transactions; empty: the strictest
  // The history was read with these two, and is again if a guess is checked.
  bool independent = false;
  Schema given = {};
};

struct RecordedJudgement {
  std::string_view model;  // or level
  Report report;
};

// The history is put in the terms of the model, and notes say what was decided on the way. Throws
// UsageError, naming `file`, if the history cannot be judged by the model, or by any.
RecordedJudgement judge_recorded(const std::string& file, RecordedHistory& history,
                                 const HowToJudge& how);

}  // namespace faultline

// Judging a history that somebody else recorded. Called from the main thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/linearizability/decide.hpp"
#include "harness/core/checker.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline {

// The checker of a workload, or of a consistency level that is weaker than linearizable.
struct WorkloadChecker {
  std::string_view name;
  std::function<std::unique_ptr<Checker>()> make_checker;
  std::string_view object = "register";  // see Workload::object()
  bool is_of_run = false;                // the history has the form and the marks of a run
  // If the checker needs final reads, this is the time that replicas have to agree.
  std::optional<Duration> settle = {};
  bool is_settle_given = false;
  bool of_clients = false;         // it promises something to each client
  bool sees_ended_writes = false;  // a read must see the writes that ended before it began
};

// This is the `object` of a checker that asks a user's model. It is `of_clients` if the model wants
// to know who owns what.
inline constexpr std::string_view kObjectOfOwnModel = "own model";

struct HowToJudge {
  std::optional<std::string> model;    // its name; otherwise it is found by itself
  std::optional<std::string> initial;  // otherwise the model's
  Limits limits;
  std::optional<WorkloadChecker> level = {};  // if it is set, the history has no model
  std::string_view isolation = {};  // of transactions; empty: the strictest
  // The history was read with these two, and is again if a guess is checked.
  bool independent = false;
  Schema given = {};
  // Is called once for each check, since a file may be judged in several readings.
  std::function<Watch()> make_watch = [] { return Watch(); };
};

struct RecordedJudgement {
  std::string_view model;  // or level
  Report report;
  // If the report is about a weaker reading, this is the evidence for the file as it was read.
  std::optional<Evidence> evidence_as_read = {};

  // Makes the verdict unknown, since the file can be read in another way.
  void doubt_reading(std::string reason);
};

// The history is put in the terms of the model, and notes say what was decided on the way. Throws
// UsageError, naming `file`, if the history cannot be judged by the model, or by any.
RecordedJudgement judge_recorded(const std::string& file, RecordedHistory& history,
                                 const HowToJudge& how);

}  // namespace faultline

// A Trial is a run that a search wants, and a TrialOutcome is what came of it. Both are plain
// values, so a search can be tested with outcomes that are made up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/point_coverage.hpp"
#include "harness/run/schedule.hpp"
#include "harness/search/engine/reached.hpp"
#include "harness/session/checkpoints.hpp"
#include "harness/session/single_run.hpp"

namespace faultline {

struct Trial {
  // Says which runs are stored. A failure is a run that is not valid, or breaks a requirement.
  enum class Keep : std::uint8_t { nothing, failures, all };

  ScheduledTest test;  // It is run once, whatever its `runs` are.
  std::size_t id = 0;  // No other trial that is under way may have it.
  Keep keep = Keep::nothing;
  std::string results = {};      // It is stored below this folder.
  std::vector<Time> saves = {};  // Later trials may go on from these moments of it.
  bool uses_checkpoints = true;
  bool wants_history = false;
  // A run is done once more if it is invalid after a checkpoint, since users repeat it without
  // one, or if the machine was too busy for it.
  bool is_confirmed = false;
  // These are the keys of signs that earlier runs have confirmed. A run with no others is done
  // once.
  std::set<std::string> confirmed_signs = {};
  std::optional<SharedPast> past = {};  // It uses and saves the checkpoints of that run.
};

// The faults and options that a run had, by the names that --avoid takes. Each has a weight that
// says how likely it is to have caused the run's failure; see seeds/ingredients.hpp.
using Ingredients = std::map<std::string, int>;

// trial_bytes.cpp sends this between processes, so all of its parts must be plain aggregates.
struct TrialOutcome {
  // Says why a run has no verdict of its own. Each kind is an exception in rethrow().
  enum class Trouble : std::uint8_t {
    none,
    usage,
    system,
    dead_worker,
    untrusted_client,
    out_of_memory
  };

  Judgement judgement;  // After trouble it is unknown, and has the message as its reason.
  Tally tally;
  Trouble trouble = Trouble::none;
  std::string directory = {};  // The run is stored there, unless this is empty.
  // The worker ended while it repeated the run in this directory. The runner removes it.
  std::string unfinished = {};
  PointCoverage points = {};
  std::vector<Reached> reached = {};
  Ingredients ingredients = {};
  History history = {};     // It is empty unless the trial wants it.
  std::size_t played_steps = 0;  // the lines of kStepsFile
  std::string survey = {};  // It is empty unless the plan asks for it.
  std::string machine_files = {};  // A scenario on real programs has this file of its run.
  std::string output = {};  // This is what its worker printed.
  std::string system = {};  // This is the name and the version, or empty in the simulator.
  double wall_seconds = 0;
  double cpu_seconds = 0;      // with that of all nodes and clients
  double install_cpu_seconds = 0;  // The target's `install` took this besides, before the run.
  bool was_cut_short = false;  // The search ended, or no longer wanted it.
  bool is_overdue = false;     // It was ended because it took longer than a run may.

  const Report& report() const { return judgement.report; }
  Verdict verdict() const { return judgement.report.verdict; }
  bool passes() const { return verdict() == Verdict::valid && judgement.meets_requirements(); }

  void set_trouble(Trouble kind, const std::string& message);
  // Throws what the run has thrown, if anything.
  void rethrow() const;
  // Returns the run, which must have been stored. Throws as rethrow() does.
  StoredRun stored() &&;
  // Removes the stored run, if there is one.
  void discard();
};

struct FinishedTrial {
  Trial trial;
  TrialOutcome outcome;
};

// These are for processes of one program. The second one takes only what the first has returned.
std::string to_bytes(const TrialOutcome& outcome);
TrialOutcome outcome_from_bytes(std::string_view bytes);

}  // namespace faultline

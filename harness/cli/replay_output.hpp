// ReplayOutput: reports what comes of a replay, as text or as JSON, and at the end also in the
// files for CI. For the main thread.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/cli/result_files.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/session/single_run.hpp"

namespace faultline::cli {

class ReplayOutput {
 public:
  // The references must outlive the object.
  ReplayOutput(const RecordedRun& recorded, bool json, const ResultFiles& files)
      : recorded_(recorded), json_(json), files_(files) {}

  // These two print only text. A null `plan` stands for that of the recorded run.
  void say(const std::string& line) const;
  void show(const StoredRun& done, const TestPlan* plan = nullptr) const;
  // Adds a run that was stored.
  void add(const StoredRun& done, const TestPlan* plan = nullptr);
  // Writes the summary and the files, and returns the verdict. `meaning` says in a sentence what
  // that means for the recorded run, and `more` has further fields of the summary.
  Verdict conclude(Verdict verdict, const std::string& meaning, std::size_t planned,
                   const Json* more = nullptr);
  std::string path_of_recorded() const { return recorded_.run.path().string(); }

 private:
  const RecordedRun& recorded_;
  const bool json_;
  const ResultFiles& files_;
  std::vector<RunResult> runs_;
};

}  // namespace faultline::cli

#include "harness/search/engine/trial.hpp"

#include <filesystem>
#include <new>
#include <system_error>
#include <utility>

#include "harness/core/client.hpp"
#include "harness/core/errors.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {

void TrialOutcome::set_trouble(Trouble kind, const std::string& message) {
  trouble = kind;
  judgement = {};
  judgement.report = conclude("run", {}, {{DoubtKind::undecided, message}});
}

void TrialOutcome::rethrow() const {
  switch (trouble) {
    case Trouble::none: return;
    case Trouble::usage: throw UsageError(report().reason);
    case Trouble::system:
    case Trouble::dead_worker: throw SystemError(report().reason);
    case Trouble::untrusted_client: throw UntrustedClient(report().reason);
    case Trouble::out_of_memory: throw std::bad_alloc();
  }
}

StoredRun TrialOutcome::stored() && {
  rethrow();
  return {require(RunDirectory::open("", directory)), std::move(judgement), std::move(tally),
          wall_seconds, cpu_seconds};
}

void TrialOutcome::discard() {
  std::error_code ignored;
  if (!directory.empty()) std::filesystem::remove_all(std::exchange(directory, {}), ignored);
}

}  // namespace faultline

#include "harness/failures/failure_signs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

bool is_symptom(const RunFailure& failure) {
  const std::string& kind = failure.kind;
  return kind == run_kind::kNoRecovery || kind == run_kind::kOutage ||
         kind == run_kind::kNodeBehind || kind == run_kind::kLowAvailability ||
         (kind == run_kind::kNodeDown && failure.identity == run_kind::kNotReady);
}

FailureSign sign_of(const RunFailure& failure) {
  const std::string& kind = failure.kind;
  const bool is_end = kind == run_kind::kNodeCrashed || kind == run_kind::kNodeExited ||
                      (kind == run_kind::kNodeDown && !is_symptom(failure));
  if (is_end) return {fmt::format("end\n{}\n{}", failure.identity, failure.variant), true, failure};
  return {fmt::format("{}\n{}\n{}", failure.check, kind, failure.identity),
          kind == run_kind::kBrokenAssertion, failure};
}

}  // namespace

std::vector<FailureSign> signs_of(const RunFailures& failures) {
  std::vector<FailureSign> signs;
  for (const RunFailure& failure : failures.all) {
    if (failure.kind.empty() || is_symptom(failure)) continue;
    FailureSign sign = sign_of(failure);
    if (std::ranges::count(signs, sign.key, &FailureSign::key) == 0)
      signs.push_back(std::move(sign));
  }
  const auto symptom = std::ranges::find_if(failures.all, is_symptom);
  if (signs.empty() && symptom != failures.all.end()) signs.push_back(sign_of(*symptom));
  // A symptom is a sign only if the run has nothing but symptoms, so it stands for all of them.
  for (FailureSign& sign : signs) {
    std::set<std::string> bugs;
    for (const RunFailure& failure : failures.all) {
      if (is_symptom(sign.failure) || sign_of(failure).key == sign.key) {
        bugs.insert(failure.known_bugs.begin(), failure.known_bugs.end());
      }
    }
    sign.failure.known_bugs.assign(bugs.begin(), bugs.end());
  }
  return signs;
}

}  // namespace faultline

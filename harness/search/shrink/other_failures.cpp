#include "harness/search/shrink/other_failures.hpp"

#include <fmt/format.h>

#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/schedule_file.hpp"
#include "harness/search/shrink/shrink_candidates.hpp"

namespace faultline {

void OtherFailures::add(const FoundFailure& found, const ScheduledTest& test) {
  const FailureName name = found.name();
  constexpr std::size_t kLargerThanSchedules = 1'000'000;
  const std::size_t size =
      test.random ? kLargerThanSchedules + test.plan.scenario.text().size() : ops_of(test).size();
  const auto known = smallest_.find(name);
  if (known != smallest_.end() && known->second.size <= size) return;
  const std::string reason = printable(found.finding().reason);
  const std::string schedule =
      schedule_text(test, {"Another failure that faultline shrink met on its way.",
                           fmt::format("{}: {}", name.check, reason)});
  smallest_[name] = {name, reason, schedule, size};
}

std::vector<OtherFailure> OtherFailures::all() const {
  std::vector<OtherFailure> all;
  all.reserve(smallest_.size());
  for (const auto& [name, failure] : smallest_) all.push_back(failure);
  return all;
}

}  // namespace faultline

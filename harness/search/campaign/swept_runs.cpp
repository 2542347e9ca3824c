#include "harness/search/campaign/swept_runs.hpp"

#include <utility>

namespace faultline {

bool SweptRuns::has_room() const {
  const auto shards = static_cast<std::size_t>(campaign_.shard.count);
  return !is_beside_seeds_ || sweeps_.runs() * shards < campaign_.size();
}

std::optional<Trial> SweptRuns::propose() {
  return has_room() ? sweeps_.propose(part_) : std::nullopt;
}

bool SweptRuns::see(FinishedTrial finished) {
  RunRecord record = record_of(campaign_, finished);
  const sweep::Label& label = record.swept.emplace(sweeps_.take(finished));
  record.is_optional = !campaign_.is_only_sweep;
  if (label.number > 0 && !label.has_struck && record.verdict == Verdict::valid) {
    record.verdict = Verdict::unknown;
    record.reason = "the strike hit another point, so the scenario does not repeat exactly";
  }
  keep_(finished, std::move(record));
  return true;
}

}  // namespace faultline

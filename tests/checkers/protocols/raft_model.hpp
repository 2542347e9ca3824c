// A small Raft with pre-votes, pipelines, snapshots, and leaders that write while they send.
// Its variants change the members, or have replies that the leader must not take at their word.
#pragma once

#include <cstdint>

#include "tests/checkers/protocols/model_cluster.hpp"

namespace faultline::protocols {

enum class RaftMistake : std::uint8_t {
  none,
  forgets_vote,
  forgets_term,
  forgets_entry,
  votes_for_any_log,
  leads_with_minority,
  follows_old_leader,
  skips_consistency_check,
  counts_heartbeats,
  commits_with_minority,
  commits_old_entries
};

ModelOutcome run_raft_model(const ModelSetup& setup, RaftMistake mistake);

}  // namespace faultline::protocols

// Bugs: rules of Raft that can be left out on purpose. Plain values.
#pragma once

#include <span>

#include "targets/engine/bug.hpp"

namespace faultline::raft {

struct Bugs {
  bool stale_read = false;
  bool ack_before_commit = false;
  bool commit_old_term = false;
  bool forget_vote = false;
  bool volatile_term = false;
  bool vote_without_log = false;
  bool pre_vote_counts = false;
  bool half_quorum = false;
  bool vote_after_compaction = false;
  bool late_votes = false;
  bool step_down_frees_vote = false;
  bool compaction_drops_vote = false;
  bool ack_before_sync = false;
  bool count_before_sync = false;
  bool old_leader = false;
  bool old_reply = false;
  bool no_conflict_check = false;
  bool old_append_truncates = false;
  bool commit_beyond_match = false;
  bool match_whole_log = false;
  bool answer_by_index = false;
  bool read_before_noop = false;
  bool deposed_read = false;
  bool read_joins_round = false;
  bool follower_read = false;
  bool lease_drift = false;
  bool lease_no_promise = false;
  bool transfer_keeps_lease = false;
  bool snapshot_ahead = false;
  bool snapshot_drops_sessions = false;
  bool snapshot_drops_members = false;
  bool snapshot_match = false;
  bool snapshot_over_newer = false;
  bool snapshot_keeps_tail = false;
  bool snapshot_current_term = false;
  bool snapshot_lags = false;
  bool retry_applies_twice = false;
  bool cas_at_proposal = false;
  bool member_change_early = false;
  bool member_change_overlap = false;
  bool learner_counts = false;
  bool truncated_members = false;
  bool timeout_as_failure = false;
  bool lost_update = false;
  bool write_skew = false;
  bool fractured_read = false;
  bool aborted_write = false;
  bool swapped_fields = false;
  bool ack_names_next = false;
};

std::span<const BugOf<Bugs>> known_bugs();  // in the order in which to show them

}  // namespace faultline::raft

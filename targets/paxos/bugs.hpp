// Bugs: rules of Paxos that can be left out on purpose. Plain values.
#pragma once

#include <span>

#include "targets/engine/bug.hpp"

namespace faultline::paxos {

struct Bugs {
  bool equal_ballots = false;
  bool forget_promise = false;
  bool accept_before_sync = false;
  bool accept_below_promise = false;
  bool own_value = false;
  bool first_value = false;
  bool noop_over_value = false;
  bool any_ballot = false;
  bool minority_quorum = false;
  bool local_read = false;
  bool stale_promise = false;
  bool report_undecided_only = false;
  bool snapshot_drops_accepted = false;
  bool answer_by_slot = false;
  bool forget_accepted = false;
  bool members_at_once = false;
  bool teach_accepted = false;
  bool accept_without_promise = false;
  bool reuse_ballot = false;
};

std::span<const BugOf<Bugs>> known_bugs();  // in the order in which to show them

}  // namespace faultline::paxos

// Bugs: rules of the Dynamo-style store that can be left out on purpose. Plain values.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "targets/engine/bug.hpp"

namespace faultline::dynamo {

struct Bugs {
  bool no_write_back = false;
  bool ack_on_send = false;
  bool count_hints = false;
  bool equal_stamps = false;
  bool reuse_stamps = false;
  bool stale_handoff = false;
  bool forget_hints = false;
  bool overwrite_siblings = false;
  bool count_answers = false;
  bool version_from_one = false;
  bool periodic_sync = false;
  bool drop_sent_hints = false;
  bool assume_seen = false;
  bool drop_newer_hint = false;
  bool first_hint_stays = false;
  bool digest_of_keys = false;
  bool partial_write_fails = false;
};

std::span<const BugOf<Bugs>> known_bugs();  // in the order in which to show them

// The settings ("name=value") without which these bugs break nothing that is promised.
std::vector<std::string> settings_for(std::span<const std::string> bugs);

}  // namespace faultline::dynamo

// Rarity: how often a run has events like a given one. A vote says more than a heartbeat, so rare
// events are tried and shown first. Nothing is claimed because of it. A plain value.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/report/content/event_log.hpp"

namespace faultline::explain {

// Returns the text without the words that have digits: "AppendEntries" for "AppendEntries 12..14".
std::string pattern_of(const RunEvent& event);

bool is_of_clients(const RunEvent& event);  // It is a message from or to a client.
// Returns the log lines that only repeat a fault, such as "killed" or "-- started again".
std::set<const RunEvent*> echoes_of_faults(const std::vector<RunEvent>& events);

class Rarity {
 public:
  explicit Rarity(const std::vector<RunEvent>& events);

  int count_like(const RunEvent& event) const;  // of messages and log lines; at least 1

 private:
  std::map<std::string, int> counts_;  // by pattern
};

}  // namespace faultline::explain

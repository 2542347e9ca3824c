// Labels: how the text of a report names events and processes, where the caller knows more than the
// history does. They reach a checker as Watch::labels, and change no verdict and no finding.
#pragma once

#include <cstdint>
#include <span>

#include "harness/core/checker.hpp"

namespace faultline {

struct Labels {
  // The line of each event in the file that it was read from. The caller owns them. If there are
  // none, events have the lines of a run's history.jsonl.
  std::span<const std::uint32_t> lines = {};
  // Process p is a client of node p % nodes, and drawings name that node. If this is 0, clients
  // have no node of their own.
  int nodes = 0;
};

inline Labels labels_of(const Watch& watch) {
  return watch.labels == nullptr ? Labels() : *watch.labels;
}

}  // namespace faultline

// ProcessorWaits: for how long programs were ready to run, but had no processor, because others had
// them, or by a quota of their control group. Reads /proc alone, which needs no rights. One thread.
#pragma once

#include <sys/types.h>

#include <boost/unordered/unordered_flat_map.hpp>
#include <optional>
#include <vector>

#include "harness/core/time.hpp"

namespace faultline::local {

class ProcessorWaits {
 public:
  // Since the last call, of these processes and all that descend from them: the one that waited
  // longest, all its threads together. All processes together would say too much: nodes wait beside
  // one another. What a thread did that has ended since is left out. Nothing: the kernel does not
  // tell.
  std::optional<Duration> take(const std::vector<pid_t>& processes);

 private:
  boost::unordered_flat_map<pid_t, Duration> by_thread_;  // in all, when last seen
};

}  // namespace faultline::local

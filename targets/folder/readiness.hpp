// Readiness: says whether nodes are up, as 'ready' in target.json defines it. On the event loop;
// options, environment and places must outlive it.
#pragma once

#include <string>

#include "harness/core/environment.hpp"
#include "targets/folder/folder_target.hpp"
#include "targets/folder/places.hpp"

namespace faultline::folder {

// Without 'ready' nodes are up when they have lived so long.
inline constexpr Duration kTrialTime = kSecond;

// Returns whether the target says when a node is up.
bool has_ready(const Ready& ready);

class Readiness {
 public:
  Readiness(const FolderOptions& options, Environment& environment, const Places& places)
      : options_(options), environment_(environment), places_(places) {}

  // Asks every node in turn until it is up. Returns an error if one ends, or the time is up.
  Task<Result<void>> wait_until_up() const;
  // Returns an empty text if the node is up.
  Task<std::string> why_down(NodeId node) const;
  // Returns an empty text if all nodes are up. Those that ended by themselves are judged elsewhere.
  Task<std::string> why_any_down() const;

 private:
  const FolderOptions& options_;
  Environment& environment_;
  const Places& places_;
};

}  // namespace faultline::folder

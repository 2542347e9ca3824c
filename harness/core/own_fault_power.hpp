// The power to inject the faults that only one target has, such as a step-down of its leader. On
// the event loop.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/node.hpp"
#include "harness/core/result.hpp"

namespace faultline {

struct OwnFault {
  enum class On : std::uint8_t {
    any,  // one node, often the leader
    leader,
    all,
  };

  std::string name;  // of its nemesis
  On on = On::any;
  std::vector<NodeId> nodes;  // It makes sense only on these. They are in order.
  bool lasts = false;         // until it is healed; otherwise it is over when inject() returns
  bool is_default = false;    // a seed may draw it without --nemesis
};

// Returns whether a built-in nemesis carries out the target's fault of this name, through
// MaintenancePower or LogPower. Only `nodes` and `is_default` of such a fault count.
inline bool has_built_in_nemesis(std::string_view name) {
  constexpr std::array<std::string_view, 3> kNames{"compaction", "defragmentation", kLagNemesis};
  return std::ranges::count(kNames, name) > 0;
}

class OwnFaultPower {
 public:
  virtual ~OwnFaultPower() = default;
  virtual std::vector<OwnFault> faults() const = 0;
  // Both take the name of one of faults(). After an error nobody knows whether they had an effect.
  virtual Task<Result<void>> inject(std::string name, NodeId node) = 0;
  virtual Task<Result<void>> heal(std::string name, NodeId node) = 0;
};

}  // namespace faultline

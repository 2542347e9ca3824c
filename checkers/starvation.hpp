// Starvation: how much of a time a run lost because its machine had no processor for it, by the
// controller's marks (kStarved in harness/core/nemesis_op.hpp). Who missed a bound of time may have
// been in time on a machine that keeps up. Plain values; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/core/nemesis_op.hpp"

namespace faultline {

class Starvation {
 public:
  explicit Starvation(const History& history);

  // At most so much of that time; 0 if it is not known.
  Duration between(Time from, Time to) const;
  // Why what was late then may be the machine's fault, to follow what was late; empty if less than
  // half of the time was lost. Bounds leave that much room.
  std::string excuse(Time from, Time to) const;
  // The same sentence, of so much.
  static std::string told(Duration lost);

 private:
  std::vector<StarvedMark> marks_;
};

}  // namespace faultline

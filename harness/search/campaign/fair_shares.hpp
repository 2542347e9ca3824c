// FairShares: divides the budget of a campaign evenly between its kinds of runs. A plain value.
#pragma once

#include <array>
#include <cstdint>

namespace faultline {

class FairShares {
 public:
  // If they have had the same share, they come in this order.
  enum Kind : std::uint8_t { scenarios, seeds, cases, kinds };

  void begin(Kind kind) { ++shares_.at(kind).running; }
  // A run that an earlier campaign has done needs no begin().
  void end(Kind kind, double cost);
  // Returns the kinds, beginning with the one that has had least.
  std::array<Kind, kinds> order() const;

 private:
  struct Share {
    double cost = 0;  // of the runs that have ended
    int ended = 0;
    int running = 0;
  };

  std::array<Share, kinds> shares_{};
};

}  // namespace faultline

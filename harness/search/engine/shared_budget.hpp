// SharedBudget: makes one source of several, which share the search by their weights. The ids of
// their trials must differ. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "harness/search/engine/search.hpp"

namespace faultline {

class SharedBudget final : public RunSource {
 public:
  enum class Unit : std::uint8_t { cpu_seconds, runs };

  explicit SharedBudget(Unit unit) : unit_(unit) {}

  // The source must outlive this object. Of those that have had the same share, the one that was
  // added first comes next.
  void add(RunSource& source, double weight = 1) { shares_.push_back({&source, weight}); }
  // Counts a run that the source did before the search was resumed, if it has been added.
  void charge(const RunSource& source, double cpu_seconds);

  // Asks the source that has had least first.
  std::optional<Trial> propose() override;
  bool see(FinishedTrial finished) override;
  bool awaits_others() const override;

 private:
  struct Share {
    RunSource* source = nullptr;
    double weight = 1;
    double cost = 0;  // of the runs that have ended
    int ended = 0;
    int running = 0;
  };

  const Unit unit_;
  std::vector<Share> shares_;
  std::map<std::size_t, std::size_t> owners_;  // This has the share of each trial, by its id.
};

}  // namespace faultline

#include "harness/search/engine/search.hpp"

#include <chrono>
#include <thread>
#include <utility>

namespace faultline {

void search(Runner& runner, RunSource& source, Outcomes outcomes) {
  bool goes_on = true;
  const auto propose = [&] { return goes_on ? source.propose() : std::nullopt; };
  const auto see = [&](FinishedTrial finished) {
    goes_on = source.see(std::move(finished)) && goes_on;
    return goes_on;
  };
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
    outcomes == Outcomes::in_order ? runner.run_in_order(propose, see) : runner.run(propose, see);
    if (!goes_on || runner.is_stopped() || !source.awaits_others()) return;
  }
}

}  // namespace faultline

// RunSeries: what came of several runs of `faultline test` with seeds in a row. For the main
// thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/search/engine/run_tally.hpp"
#include "harness/session/judge.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline::cli {

class RunSeries {
 public:
  // `planned` is 0 if the time decides on the number of runs.
  RunSeries(std::uint64_t first_seed, int planned) : first_(first_seed), planned_(planned) {}

  void add(std::uint64_t seed, const Judgement& judgement, bool is_known_failure);
  // The runs that are still to come do not take place.
  void cut_short() { tally_.missing = std::max(size(), tally_.runs() + 1) - tally_.runs(); }

  const RunTally& tally() const { return tally_; }
  // "1 of 3 runs (seed 3)"
  std::string reason() const;
  void print_verdict() const;
  std::size_t size() const {
    return planned_ > 0 ? static_cast<std::size_t>(planned_) : tally_.runs();
  }
  // `repeat` is the command of the whole series.
  void print_places(const RunDirectory& last, const std::string& repeat) const;

 private:
  std::string summary() const;

  const std::uint64_t first_;
  const int planned_;
  std::uint64_t last_ = 0;
  RunTally tally_;
  std::map<Verdict, std::vector<std::uint64_t>> seeds_;
};

}  // namespace faultline::cli

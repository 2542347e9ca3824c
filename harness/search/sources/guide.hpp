// RunGuide: chooses the next run by what those before it reached. It remembers the runs that
// reached something first, as a fuzzer keeps a corpus, and leads others the same way to what few
// have reached, where the faults become others: a Branch. It also keeps the runs that came closest
// to the limit of a numeric assertion, and climbs on from them. A value; all random numbers come
// from seeds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "harness/core/rng.hpp"
#include "harness/plan/plan.hpp"
#include "harness/search/engine/reached.hpp"

namespace faultline {

// A run, and what it reached before any other that was known.
struct Pioneer {
  TestPlan plan;
  std::vector<Reached> first;
};

class RunGuide {
 public:
  static constexpr std::size_t kMost = 100'000;  // things that it knows of, and no more

  // What the run is the first to reach; empty: it need not be kept.
  std::vector<Reached> learn(const TestPlan& plan, const std::vector<Reached>& reached);
  // The same of a run that was kept.
  void learn(const Pioneer& pioneer) { learn(pioneer.plan, pioneer.first); }

  // The run in the place of `fresh`: often that one itself.
  TestPlan next(const TestPlan& fresh);

  std::size_t known() const { return known_.size() + records_.size(); }

 private:
  struct Known {
    Reached first;
    std::size_t plan = 0;     // of the run that was the first
    std::uint64_t runs = 0;   // that reached it
    std::uint64_t tried = 0;  // how often others were led there
  };

  // The moments of one guidance that no other beats by being both earlier and closer. The closest
  // comes first; it may be so late that an earlier one has better prospects.
  using Records = std::vector<Known>;

  bool add_record(const Reached& step);
  Known& choose_rare(Rng& rng);
  Known& choose_record(Rng& rng);

  std::vector<TestPlan> plans_;
  std::map<std::uint64_t, Known> known_;
  std::map<std::uint64_t, Records> records_;
  std::size_t runs_ = 0;
};

}  // namespace faultline

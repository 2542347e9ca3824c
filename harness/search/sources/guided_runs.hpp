// GuidedRuns: the runs of a guided campaign: each is chosen by what those before it reached, in its
// own cell, and what it reached itself is learned. One thread.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/search/sources/corpus.hpp"
#include "harness/search/sources/guide.hpp"
#include "harness/search/sources/seed_search.hpp"

namespace faultline {

class GuidedRuns {
 public:
  // The test of a cell: its options, the plan of any of its seeds, and that of each.
  struct Cell {
    std::string options;
    TestPlan example;
    SeedSearch::Draw plan;
  };

  // Begins with what is in the corpus, and looks there again from time to time. Throws UsageError
  // if a cell's runs cannot be guided.
  GuidedRuns(const std::vector<Cell>& cells, Corpus corpus);

  // Returns the plan of a run, which is `fresh` if nothing is known. A guided run branches off from
  // an earlier one, whereas all steps of a walk are drawn at once. So `fresh` must be a timed run.
  TestPlan choose(std::size_t cell, const TestPlan& fresh);
  // Returns how much of it no run of the cell had reached before.
  std::size_t learn(std::size_t cell, const TestPlan& plan, const std::vector<Reached>& reached);

  std::size_t known() const;  // of what the runs of all cells reached
  Corpus& corpus() { return corpus_; }
  const Corpus& corpus() const { return corpus_; }

 private:
  void look_for_new();

  struct GuidedCell {
    Cell cell;
    RunGuide guide;
  };
  std::vector<GuidedCell> cells_;
  Corpus corpus_;
  std::size_t chosen_ = 0;
};

}  // namespace faultline

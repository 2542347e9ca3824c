// Small random histories of transactions on a store that keeps its promises more or less.
#pragma once

#include "harness/core/op.hpp"
#include "harness/core/rng.hpp"

namespace faultline {

struct RandomTransactionShape {
  bool lists = true;
  int transactions = 4;
  int processes = 3;
  int keys = 2;
  int longest = 3;          // micro-ops of one
  int crashes_percent = 0;  // end in info; half of them took effect
  int fails_percent = 0;
  int stale_percent = 0;     // read what there was when they began, or what was there earlier
  int wrong_percent = 0;     // read something that never was; failed ones that took effect
  int split_percent = 0;     // take effect step by step, while others do
  int repeated_percent = 0;  // write what had been written before
  bool reads_all = false;    // at the end one reads every key
};

RandomTransactionShape random_shape(Rng& rng);
History random_transactions(const RandomTransactionShape& shape, Rng& rng);

// Each transaction sees a random set of the earlier ones, and mostly those of its own process, as
// in a store that replicates in no order. Only the numbers of things in `shape` count.
History random_views(const RandomTransactionShape& shape, Rng& rng);

// Gives most reads and writes a revision, as databases do: the more often the later a write was
// asked for, so that some contradict what was read. Every value has to be written once.
void add_revisions(History& history, Rng& rng);

}  // namespace faultline

// The check in which a system is its own model, after Line-Up (Burckhardt and others, PLDI 2010): a
// history is linearizable if some order of its calls gives the same answers on a twin.
//
// One twin goes through all episodes, and keeps the first order of each that fits. If it gets to
// the end, it has shown an order for the whole history. If it is stuck, an earlier choice may be to
// blame. So further twins begin with the very state that the run had some episodes before, and try
// all orders from there. Only they can make a finding, once variants have given the same answers.
#pragma once

#include "harness/api/tested_api.hpp"
#include "harness/api/twin/twin.hpp"
#include "harness/core/twin_outcome.hpp"

namespace faultline::api {

struct TwinSetup {
  const TestedApi& api;
  Twin twin;
  bool takes_all_reads = false;  // It also checks the reads that are not linearizable.
  int nodes_with_clients = 1;
};

TwinOutcome check_with_twin(const History& history, const TwinSetup& setup);

}  // namespace faultline::api

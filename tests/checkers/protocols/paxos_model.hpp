// A small Multi-Paxos, in which each node is a proposer, an acceptor and a learner.
#pragma once

#include <cstdint>

#include "tests/checkers/protocols/model_cluster.hpp"

namespace faultline::protocols {

enum class PaxosMistake : std::uint8_t {
  none,
  forgets_promise,
  forgets_values,
  shares_ballots,
  leads_with_minority,
  accepts_old_ballot,
  ignores_reports,
  reuses_slot,
  chooses_with_minority
};

ModelOutcome run_paxos_model(const ModelSetup& setup, PaxosMistake mistake);

}  // namespace faultline::protocols

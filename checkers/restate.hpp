// restate: a history that somebody else recorded, in the terms of a model. Who judges it and who
// verifies the evidence do the same to it first. Pure functions.
//
// * Push and pop, of what is judged as a queue, become enqueue and dequeue; of a stack the other
//   way round.
// * A drain, with which tests of queues end, becomes dequeues; see drains.hpp and split_drains.hpp.
// * A dequeue that failed with `empty` found nothing, which is an observation.
// * The value of an acquire or a release is the owner of the lock, unless no release has the value
//   of an acquire: then they are requests, or tokens, and the processes are the owners.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/drains.hpp"
#include "checkers/model.hpp"
#include "harness/core/op.hpp"

namespace faultline {

struct Circumstances {
  Value initial = {};  // the state of the model at first
  // Whatever the reason is that an op gives for its failure, it did not happen, as in Jepsen.
  bool failures_say_nothing = false;
};

// `lines`, which tell where each op is in its file, are kept in step.
void restate(History& history, std::vector<std::uint32_t>& lines, const Model& model,
             const Circumstances& circumstances = {});

// Prepares a history that ends with drains for the checker of queue.hpp: they become dequeues, and
// all faults count as healed when the first one begins.
void restate_final_drains(History& history, std::vector<std::uint32_t>& lines);

// In Jepsen's workload "sequential", a write of 4 inserts the subkeys 4_0, 4_1, ..., and a read
// looks for them from the last to the first: [4 ("4_2" nil "4_0")]. Makes an operation of each
// step, for the checker of sequential.hpp. Returns false, and changes nothing, for other histories.
bool take_subkeys_apart(History& history, std::vector<std::uint32_t>& lines);

}  // namespace faultline

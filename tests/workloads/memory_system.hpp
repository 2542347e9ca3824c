// A system in memory that can carry out what the workloads of collections ask for: correct, but for
// one fault at most. Each op takes effect at once and answers after 1 to 5 ms; some fail and some
// have an unknown outcome. One thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/workload.hpp"

namespace faultline {

enum class StoreFlaw : std::uint8_t {
  none,
  forgets,  // an op is acknowledged but changes nothing; a transfer only takes
  stale,    // a read does not know of the last change
  repeats,  // a read lists an element twice; what was dequeued or generated comes again
  invents,  // an answer names what there never was
};

struct FaultyOp {
  StoreFlaw fault = StoreFlaw::none;
  Symbol f = {};   // the function that has it,
  int every = 97;  // every so many calls
};

class MemorySystem {
 public:
  MemorySystem(std::string object, FaultyOp faulty, std::uint64_t seed)
      : object_(std::move(object)), faulty_(faulty), rng_(seed) {}

  Op carry_out(const Op& invocation);
  // From now on reads know of all that was changed.
  void heal() {
    if (faulty_.fault == StoreFlaw::stale) faulty_ = {};
  }

 private:
  using State = std::vector<std::int64_t>;  // elements, the sum, the next id, or the balances

  State first() const;
  // Fills in the type, the value and the error.
  void take_effect(Op& op, StoreFlaw fault, State& state);
  void read(Op& op, StoreFlaw fault, const State& state) const;

  const std::string object_;
  FaultyOp faulty_;
  Rng rng_;
  int calls_ = 0;  // of the faulty function
  std::map<Value, State> states_;
  std::map<Value, State> before_;  // the last change
};

// What is recorded if the workload runs on it: about `ops` ops, then everything is healed, then the
// final ops.
History run_in_memory(const Workload& workload, const FaultyOp& faulty, std::uint64_t seed,
                      int ops = 1500);

}  // namespace faultline

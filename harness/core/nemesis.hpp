// Nemesis: breaks the system under test, and mends it. It runs as a process of its own whose ops
// are in the history, each an invoke and an info, with their exact parameters.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/op.hpp"
#include "harness/core/rng.hpp"

namespace faultline {

class Nemesis {
 public:
  virtual ~Nemesis() = default;
  // The functions this nemesis answers to, e.g. start-partition and stop-partition.
  virtual std::vector<Symbol> functions() const = 0;
  // The next thing to do: break something, or mend what is broken. No effect but on `rng`: it may
  // be asked again before the op is carried out. Nothing if it has nothing to do.
  virtual std::optional<Op> propose(Rng& rng) const = 0;
  // Returns the nemesis that answers to one of these functions, if this one is made of others.
  virtual const Nemesis& part_with([[maybe_unused]] Symbol f) const { return *this; }
  // Why it could never carry out `op`, as its value is none that it knows: an op may be written by
  // hand. Empty if there is nothing to say before it is tried.
  virtual std::string objection([[maybe_unused]] const Op& op) const { return {}; }
  // Carries out `op` and returns its completion, whose value says exactly what was done.
  virtual Task<Op> invoke(Op op) = 0;
  // The ops that undo everything that is broken now, in order; empty if all is well.
  virtual std::vector<Op> healing() const = 0;
};

}  // namespace faultline

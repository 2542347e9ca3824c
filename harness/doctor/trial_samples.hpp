// The operations with which `doctor --target` tries a client, and what their answers must show.
// Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/op.hpp"

namespace faultline::doctor {

// Returns an operation of each function that an object may have, on that key. In this order each
// one finds something. `appends`: transactions append to lists, and do not write registers.
std::vector<Op> sample_operations(std::string_view object, std::int64_t key, bool appends);

// Returns the operation that undoes the sample cas or dequeue, and nullopt for any other sample.
std::optional<Op> undoing_of(const Op& sample);

// Returns what an answer lacks after the samples before it, or an empty text. `written` is the
// value that a register must have.
std::string missing_in_answer(std::string_view object, const Op& done, const Value& written,
                              NodeId asked);

// An operation with only one right outcome. A client that gets it wrong causes false alarms.
struct Probe {
  const char* name;  // Probes with the same name make one step of the trial.
  Op op;
  OpType type = OpType::ok;
  std::optional<Value> result = {};
  const char* because = "";  // This explains the right outcome.
  const char* remedy = "";

  bool is_met_by(const Op& done) const;
};

// Returns the probes that follow the samples on `key`. They use further keys unless `has_one_key`.
std::vector<Probe> probes_after_samples(std::string_view object, std::int64_t key,
                                        const Value& written, bool has_one_key);

}  // namespace faultline::doctor

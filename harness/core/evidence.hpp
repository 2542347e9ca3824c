// Evidence: what makes a verdict verifiable without believing the checker: for valid a
// linearization, for invalid a core, for unknown what was decided. A plain value; checkers make it,
// verify checks it (checkers/verify.hpp), and harness/store keeps it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/value.hpp"
#include "harness/core/verdict.hpp"

namespace faultline {

// The few ops of a history that show that it is not linearizable; the others are left out, in a way
// that cannot make a linearizable history one that is not. checkers/README.md says which those are.
struct Core {
  static constexpr std::uint32_t kEnd = UINT32_MAX;
  // The part of the history in view, as positions in it: up to, but without, `to`.
  std::uint32_t from = 0;
  std::uint32_t to = kEnd;
  std::vector<std::size_t> ops;  // positions of their invocations, in order
};

// Shows what is wrong with a few transactions: a cycle, in which each came before the next one and
// the last before the first, or a read that no order explains. It is a graph that can be drawn,
// whose edges are the steps. checkers/transactions/README.md says what each kind of step claims.
struct TransactionAnomaly {
  struct Transaction {
    std::size_t invoked = 0;  // the position of its first event
    std::string text;         // "append 1 to x, read x = [1 2]"
  };
  struct Step {
    std::string kind;      // ww, wr, rw, process, realtime; or the anomaly's name
    std::size_t from = 0;  // places in `transactions`
    std::size_t to = 0;
    Value key;        // that both read or wrote, if any
    Value earlier;    // what `from` wrote or read
    Value later;      // what `to` wrote
    std::string why;  // "T1 read x without 3, which T2 appended"
    // If only real time tells that `earlier` came before `later`: the transactions that show it, by
    // their first events. One knew `earlier` when it ended, the other began then, with `later`.
    std::vector<std::size_t> witnesses = {};
  };
  std::string name;                       // "G-single-item"
  std::vector<Transaction> transactions;  // T1, T2, ...
  std::vector<Step> steps;
};

struct Evidence {
  // The evidence on one object.
  struct Part {
    Value key;  // nothing if the ops name no key
    Verdict verdict = Verdict::unknown;
    std::vector<std::size_t> linearization;     // valid: positions of invocations, in its order
    std::optional<Core> core;                   // invalid; nothing if none was found
    std::string reason;                         // unknown, or why there is no core
    std::optional<TransactionAnomaly> anomaly;  // invalid, of transactions: instead of a core
    // The isolation level that an order of transactions shows; empty if that is the strictest.
    // With snapshots each transaction is in it twice: where it begins and where it ends.
    std::string level;
  };

  std::string model;
  Value initial;
  bool nil_read_unconstrained = false;
  std::vector<Part> parts;
  // If the model is a program, these are the lines that it was asked and that it answered, as far
  // as the evidence needs them. So nobody has to start it again; see harness/models.
  std::vector<std::pair<std::string, std::string>> answers = {};
};

}  // namespace faultline

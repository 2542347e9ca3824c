// Checker: decides what a recorded history shows, with evidence. It sees the history and nothing
// else. Checkers may run on any thread; one checker is used by one thread at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/evidence.hpp"
#include "harness/core/finding.hpp"
#include "harness/core/op.hpp"
#include "harness/core/verdict.hpp"

namespace faultline {

struct Report {
  std::string checker;  // its name, e.g. "linearizable"
  Verdict verdict = Verdict::unknown;
  std::string reason;                                // one sentence; for valid it may be empty
  std::vector<std::pair<std::string, Value>> facts;  // figures and evidence, for results.json
  std::string text;  // evidence for people (a counterexample), many lines; may be empty
  std::optional<Evidence> evidence;  // for verify, of checkers whose verdict can be verified
  std::vector<Report> parts;         // of a composed checker
  // Why it is invalid, the finding that `reason` is about first. A composed checker has those of
  // its parts. A checker may leave them out: check_safely() then adds one, with its name as the
  // kind.
  std::vector<Finding> findings = {};
  std::vector<Doubt> doubts = {};  // why it is unknown, in the same way
};

struct Labels;  // checkers/labels.hpp

// Lets the caller follow a check that takes long. Checkers call both functions several times a
// second, on the thread that called check().
struct Watch {
  // True ends the check: what is not decided by then is unknown.
  std::function<bool()> should_stop = [] { return false; };
  // How much is done, from 0 to 1.
  std::function<void(double done)> progress = [](double) {};
  // How the text of a report names processes and events. Null: by their numbers in the history.
  const Labels* labels = nullptr;
};

class Checker {
 public:
  virtual ~Checker() = default;
  virtual std::string name() const = 0;
  virtual Report check(const History& history, const Watch& watch) const = 0;
  Report check(const History& history) const { return check(history, Watch()); }
};

// Runs `checker`; if it throws, the verdict is unknown, with the reason. A report that is invalid
// has a finding afterwards, and one that is unknown has a doubt.
Report check_safely(const Checker& checker, const History& history, const Watch& watch = {});

// All of `checkers`, each safely; the verdict is the worst of theirs, the reason that one's.
std::unique_ptr<Checker> compose(std::vector<std::unique_ptr<Checker>> checkers);

}  // namespace faultline

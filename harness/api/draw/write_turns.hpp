// WriteTurns: lets the writes of a run with a twin take turns. Such a run has only a few writes
// during each fault, so drawing them at random would leave most calls untried with that fault.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "harness/api/draw/subject.hpp"
#include "harness/api/tested_api.hpp"
#include "harness/core/op.hpp"
#include "harness/core/rng.hpp"

namespace faultline::api {

// A call is given by its position in the API. The API must outlive the turns.
class WriteTurns {
 public:
  explicit WriteTurns(const TestedApi& api);

  void leave_out(std::size_t call) { calls_.at(call).share = 0; }
  // Takes the completion of a fault or a heal. Each has its own count of turns, which continues if
  // the same fault is injected again.
  void see_fault(const Op& completion);
  void see_invocation(std::size_t call) { calls_.at(call).sent_during = fault_; }
  // A write that is refused keeps its turn.
  void see_outcome(std::size_t call, bool is_refused);
  // Takes the subject of a write that has succeeded, unless that write was a deletion.
  void see_existing(Subject subject);

  // Returns the next few writes, beginning with the one that is furthest behind its share.
  std::vector<std::size_t> next(Rng& rng) const;
  // Aims a call at something that a recent write has shown to exist. Returns false if the call was
  // just refused and no write has touched its things since, because it would be refused again.
  bool aim(std::size_t call, Json& arguments, Rng& rng) const;

 private:
  struct Standing {
    double share = 0;              // 0 for a read
    int refusals = 0;              // in a row
    std::int64_t refused_at = 0;   // the value of `successes_` at the latest refusal
    std::string sent_during = {};  // the value of `fault_` at the latest invocation
  };

  const TestedApi* api_;
  std::vector<Standing> calls_;
  std::map<std::string, std::vector<int>> turns_;  // by fault and call
  std::string fault_;                              // the latest fault or heal
  std::deque<Subject> recent_;                     // latest first
  std::int64_t successes_ = 0;                     // the number of subjects seen
};

}  // namespace faultline::api

// ReadChoice: chooses the reads that show the state of a system, from the calls that a run has
// made.
#pragma once

#include <map>
#include <vector>

#include "harness/api/compare/readings.hpp"
#include "harness/api/draw/memory.hpp"

namespace faultline::api {

class ReadChoice {
 public:
  explicit ReadChoice(const TestedApi& api) : api_(api) {}

  // The latest reads of clients are compared, too. So a scenario can name one.
  void see(const Request& read);
  // The result does not depend on the run's seed.
  std::vector<Request> choose(const Memory& memory, const LabelledAnswers& answers) const;

 private:
  const TestedApi& api_;
  std::vector<Request> of_clients_;
};

}  // namespace faultline::api

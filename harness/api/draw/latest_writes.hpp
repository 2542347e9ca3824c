// LatestWrites: follows the writes of a run, and chooses the reads that show what they have done.
#pragma once

#include <deque>
#include <vector>

#include "harness/api/draw/memory.hpp"
#include "harness/api/draw/subject.hpp"
#include "harness/api/tested_api.hpp"

namespace faultline::api {

// The chosen reads have this label. No call can refer to it.
inline constexpr const char* kUnusedLabel = "*";

class LatestWrites {
 public:
  // The API must outlive it. It chooses reads that are not linearizable only if it `takes_all`.
  LatestWrites(const TestedApi& api, bool takes_all) : api_(api), takes_all_(takes_all) {}

  // Takes every event of a client, in order.
  void see(const Op& event);
  // Returns invocations without a process. They are about the writes since the previous choice, or
  // about the same ones if there were none.
  std::vector<Op> choose_reads(const Memory& memory, Rng& rng);

 private:
  struct Write {
    Process process;
    Subject subject;
  };

  const TestedApi& api_;
  const bool takes_all_;
  std::deque<Write> writes_;  // The latest comes first.
  bool were_read_ = false;
};

}  // namespace faultline::api

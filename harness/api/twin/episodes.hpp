// Reads the calls of a history for the twin's check, and divides them into episodes. An episode
// begins at a calm moment before a write: no call is open or may still take effect, and no fault is
// in force. So each episode can be put in order by itself. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/api/call_op.hpp"
#include "harness/api/tested_api.hpp"

namespace faultline::api {

struct RecordedCall {
  Op invocation;  // Its arguments have references.
  CallOp done;    // These are the arguments as they were sent, and the answer.
  // It may take effect between these two positions of the history.
  std::size_t begin = 0;
  std::size_t end = 0;
  Duration took = 0;
  bool is_read = false;
  bool is_ok = false;
  bool is_open = false;    // It is a write that may or may not have happened.
  bool has_error = false;  // Its status leaves the effect open, as 500 does.
  bool met_fault = false;  // A fault was in force meanwhile, or shortly before.
  std::size_t rank = 0;    // Of concurrent writes, that with the lowest rank has most likely won.

  bool precedes(const RecordedCall& other) const { return end < other.begin; }
};

struct Episode {
  std::size_t cut = 0;    // It begins at this position of the history,
  std::size_t first = 0;  // and with this call.
};

struct Episodes {
  std::vector<RecordedCall> calls;  // in the order of their invocations
  std::vector<Episode> all;
  std::size_t wanted = 0;    // So many calls came before the last `compare: twin`.
  std::string why_not_more;  // It says why some of those are left out.

  // Returns the number of the calls up to the end of that episode.
  std::size_t end_of(std::size_t episode) const {
    return episode + 1 < all.size() ? all[episode + 1].first : calls.size();
  }
};

// Returns whether no answer came.
bool is_silent(const CallOp& done);

// Some systems refuse a call by their rules with an error such as 500. So the error of a write
// counts as an answer unless it has met a fault, and a twin must give it, too. Reads that are not
// linearizable are left out, unless `takes_all_reads` is set.
Episodes episodes_of(const History& history, const TestedApi& api, bool takes_all_reads);

}  // namespace faultline::api

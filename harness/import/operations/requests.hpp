// Uses the ids of requests: they pair each return with its call, and show that a request was sent
// again. An id is known by its values alone, whatever its field is named. One thread.
#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/import/formats/edn.hpp"
#include "harness/import/operations/process_names.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

struct Parts;

// Returns the last invocation of the process, or an empty op.
Op call_of(Process process, const History& before);

// Returns whether each completion follows a call of its process, which has no other one open.
bool are_events_paired(const History& ops);

// Pairs events by the field with the role `id`. A client gets further processes for calls that it
// makes while another one is open.
class OpenCalls {
 public:
  // Changes the op's process from that of its client to that of its call. Returns false if the id
  // is missing, fits no open call, or is in use for another call.
  bool pair(const Parts& parts, Op& op, ProcessNames& processes, RecordedHistory& history);

 private:
  std::multimap<std::string, Op> calls_;          // by id
  std::map<Process, std::vector<Process>> idle_;  // by client
};

// Finds out whether one field is the id of a request: all calls that have the same value in it ask
// for the same. Clients may also count their requests separately.
class RequestId {
 public:
  void see_call(const Edn& value, const Parts& parts, const Op& op, bool is_read,
                std::uint32_t line);
  // Adds the field to the history's `retries` if it is an id.
  void finish(const std::string& name, RecordedHistory& history) const;

 private:
  struct Scope {
    bool is_id = true;
    // The hash and the line of the first call with each recent id.
    boost::unordered_flat_map<std::size_t, std::pair<std::size_t, std::uint32_t>> firsts;
    std::map<std::uint32_t, std::uint32_t> retries;
  };
  std::array<Scope, 2> scopes_;  // all clients together, and each by itself
  std::size_t values_ = 0;       // different ones
  bool is_plausible_ = false;    // a value has digits, or a call timed out
};

}  // namespace faultline::formats

// Effects: tells whether the answer to a read shows the effect of a write. Equal answers prove
// nothing if they would be the same in a system that has lost all its data.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/api/call_op.hpp"
#include "harness/api/compare/noise.hpp"

namespace faultline::api {

struct Request;

class Effects {
 public:
  void see_fault() { latest_.clear(); }
  // Takes each call of a client.
  void see(const Request& request, const Reply& reply);
  // Takes the answer about something that was never written.
  void see_unused(const std::string& call, const Reply& reply);
  // docs/reference/api.md lists the three ways in which an answer can show a write.
  bool are_shown_by(const Request& read, const Reply& reply, Noise& noise);

 private:
  struct Answer {
    Reply reply;
    std::int64_t writes = 0;  // the number of acknowledged writes before it
  };

  void see_read(const Request& read, const Reply& reply);
  bool was_written(const std::string& value) const;
  bool has_written_value(const Json& data) const;

  std::int64_t writes_ = 0;
  std::map<std::string, int> successes_;  // by call
  // These two have the texts, and the numbers with the names of their fields.
  std::set<std::string> sent_;
  std::map<std::string, std::string> answered_;  // with the call, or empty if several had it
  std::map<std::string, Answer> latest_;         // by call and arguments, since the last fault
  std::map<std::string, std::vector<std::pair<Reply, Reply>>> changes_;  // by call
  std::map<std::string, Reply> unused_;                                  // by call
};

}  // namespace faultline::api

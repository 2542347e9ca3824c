// Effects: tells whether the answer to a read shows the effect of a write. Equal answers prove
// nothing if they would be the same in a system that has lost all its data.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/api/compare/noise.hpp"
#include "harness/api/compare/readings.hpp"

namespace faultline::api {

class Effects {
 public:
  // Takes each call of a client.
  void see(const Request& request, const Reply& reply);
  // Returns whether the answer has a value that was written, is about a thing that a write has
  // named, or differs from an answer before the latest write. Noise does not count.
  bool are_shown_by(const Request& read, const Reply& reply, Noise& noise);

 private:
  struct FirstAnswer {
    Reply reply;
    int writes = 0;  // So many had come before.
  };

  const FirstAnswer* first_answer(const Request& read, const Reply& reply);
  bool was_written(const std::string& value) const;
  bool has_written_value(const Json& data) const;

  int writes_ = 0;                        // that may have had an effect
  std::map<std::string, int> successes_;  // by call
  // These two have the texts, and the numbers with the names of their fields.
  std::set<std::string> sent_;
  std::map<std::string, std::string>
      answered_;  // with the call, or empty if several answers had it
  std::map<std::string, FirstAnswer> first_answers_;  // by call and arguments
};

}  // namespace faultline::api

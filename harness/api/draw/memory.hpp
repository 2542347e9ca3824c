// Memory: the names, ids and tokens of the calls that have succeeded lately, so that later calls
// can use them. As in RESTler (Atlidakis and others, ICSE 2019), fields and arguments meet by their
// names.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "harness/api/api.hpp"
#include "harness/api/call_op.hpp"

namespace faultline::api {

struct KnownValue {
  Json value;
  std::string reference;  // It is empty if the value is one that Faultline has chosen.
  std::string field;      // of the answer; it is empty for an argument
};

// The values of one call and its answer.
struct Exchange {
  std::vector<KnownValue> values;
  std::multimap<std::string, std::size_t> by_key;  // positions in `values`
};

// Returns whether the word does not say what it identifies, as "id" does not.
bool is_identifier(const std::string& word);

// Returns the keys under which values for an argument are found, the most exact one first. The
// argument "id" of GET /items/{id} has "itemid" and "id", and "if_version" ends with "version".
std::vector<std::string> keys_of_argument(const Call& call, const std::string& parent,
                                          const std::string& name);

// Returns whether a field of the body stands for the same thing as a parameter of the path. For
// "/jobs/{jobId}", these are "job_id" and the "id" in "job".
bool repeats_parameter(const Call& call, const std::string& parent, const std::string& name,
                       const std::string& parameter);

class Memory {
 public:
  // Takes the completion of a call that has succeeded.
  void add(const Call& call, const CallOp& done);

  const std::deque<Exchange>& exchanges() const { return exchanges_; }  // The latest comes first.
  // Some answers have names or ids as their keys, such as "aaa", "17" or "orders.new".
  bool is_data_key(const std::string& key) const;

 private:
  std::deque<Exchange> exchanges_;
  std::map<std::string, std::string> origins_;  // For each text, the first reference to it.
};

}  // namespace faultline::api

// Memory: the names, ids and tokens of the calls that have succeeded lately, so that later calls
// can use them, and what the service has accepted so far. `candidates` says which value fits where.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/api/api.hpp"
#include "harness/api/call_op.hpp"
#include "harness/api/draw/acceptance.hpp"

namespace faultline::api {

struct KnownValue {
  Json value;
  // These three are empty if the value is one that Faultline has chosen.
  std::string reference = {};
  std::string source = {};  // the field in which the service first gave it, such as "add /id"
  std::string thing = {};   // the same for all values that name one thing
  std::string field = {};   // of the answer; it is empty for an argument
  bool is_made_up = false;  // We chose it, and only a read or a deletion has taken it.
};

// A field of answers in which the service gives values of its own.
struct Source {
  std::string name;        // of the field: "id"
  std::string type;        // the name of the schema that has the field, if it is known
  std::string collection;  // the last fixed segment of the call's path: "notes"
  Json sample;
  std::string path;          // of the field: "/meta/node"
  bool is_accepted = false;  // A call has succeeded with one of its values.
};

// The values of one call and its answer.
struct Exchange {
  std::vector<KnownValue> values;
  // Positions in `values`, by keys_of_argument() and by the results of the next three functions.
  std::multimap<std::string, std::size_t> by_key;
};
inline std::string key_of_source(const std::string& source) {
  return "from " + source;
}
// An argument's field is written like "add ?/body/name".
inline std::string key_of_field(const std::string& field) {
  return "at " + field;
}
inline std::string key_of_collection(const std::string& collection) {
  return "in " + collection;
}

bool is_deletion(const Call& call);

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
  // Takes the completion of a call that has succeeded. `drawn` has its arguments with references.
  void add(const Call& call, const CallOp& done, const Json& drawn = nullptr);
  // Takes each call that was answered, before add() does.
  void see_outcome(const Call& call, const CallOp& done, const Json& drawn, bool is_accepted);

  const Acceptance& acceptance() const { return acceptance_; }
  const std::map<std::string, Source>& sources() const { return sources_; }
  // Returns whether writes mostly answer with known texts at this path, as with a state or the name
  // of a node. The key of a new thing would be new.
  bool mostly_repeats(const std::string& path) const;
  const std::set<std::string>& fields() const { return fields_; }  // that have had a value
  struct State {
    std::string last_write = {};  // that has had the thing among its arguments
    bool is_deleted = false;
    int misses = 0;  // the calls that have not found it since it was last seen
  };
  State state_of(const std::string& thing) const;
  const std::deque<Exchange>& exchanges() const { return exchanges_; }  // The latest comes first.
  // Some answers have names or ids as their keys, such as "aaa", "17" or "orders.new".
  bool is_data_key(const std::string& key) const;

 private:
  class ExchangeBuilder;
  struct Origin {
    std::string reference;
    std::string source;
    std::string thing;
  };

  const Origin* origin_of(const Json& drawn) const;
  void count_choice(const Call& call, const std::string& path, const Json& value, bool is_accepted,
                    bool is_missing);

  std::deque<Exchange> exchanges_;
  std::map<std::string, Origin> origins_;     // For each text, the first place that had it.
  std::map<std::string, Origin> references_;  // by the references that were handed out
  std::map<std::string, Source> sources_;
  std::set<std::string> fields_;
  std::map<std::string, int> novelty_;   // by path: the new texts less the known ones
  std::map<std::string, State> states_;  // by thing
  Acceptance acceptance_;
};

}  // namespace faultline::api

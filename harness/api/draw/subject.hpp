// Subject: the things that one call is about, such as an item and its namespace. Other calls can be
// aimed at them, so that they race with that call, or show what it has done.
#pragma once

#include <map>
#include <string>

#include "harness/api/call_op.hpp"
#include "harness/api/tested_api.hpp"
#include "harness/core/rng.hpp"

namespace faultline::api {

class Subject {
 public:
  // With `names`, a call keeps its own data. With `all`, it may get that of the subject, too.
  enum class Fields : std::uint8_t { all, names };

  // The arguments may have references, as in an invocation.
  Subject(const Call& call, const Json& arguments);

  // Takes the completion of the call, which may name what the call has created.
  void see_answer(const CallOp& done);
  // Replaces those arguments of another call that name such things, and returns whether there were
  // any.
  bool aim(const TestedApi& api, const Call& other, Json& arguments, Rng& rng,
           Fields fields = Fields::all) const;

 private:
  void add(const std::string& parent, const std::string& name, const Json& value);

  const Call* call_;
  std::map<std::string, Json> values_;  // by the keys of keys_of_argument()
};

}  // namespace faultline::api

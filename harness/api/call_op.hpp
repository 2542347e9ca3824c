// CallOp: a call as the value of an operation. An invocation has [name, arguments, label], and a
// completion adds the status, the answer, and perhaps headers. The arguments and the last two are
// texts of JSON.
//
// A system makes other ids when calls are left out. So an invocation does not hold an id, but
// refers to it: "${c7/item/id}" is that field in the answer of the call with the label c7. The
// completion has the arguments as they were sent. "${c7/~header/etag}" is a header of that answer,
// and "${$}" is a dollar sign.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/api/transport.hpp"
#include "harness/core/op.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::api {

struct CallOp {
  std::string name;
  Json arguments = Json::object();
  std::string label = {};
  std::string status = {};
  Json answer = {};
  Json headers = {};  // as passed_headers() returns them

  Value value() const;
  // Returns nullopt if the operation names no call.
  static std::optional<CallOp> of(const Op& op);
};

std::string reference_to(const std::string& label, const std::string& pointer);

// Returns a value that stands for itself in arguments, also if a text in it looks like a reference.
Json as_literal(Json value);

// Returns the headers whose values later calls may need, or null if there are none. The location
// "/jobs/7" becomes {"jobs": {"id": "7"}}.
Json passed_headers(const Call& call, const Reply& reply);

using LabelledAnswers = std::map<std::string, Json>;
// Takes the completion of a call that has succeeded.
void add_answer(const CallOp& done, LabelledAnswers& answers);
// Replaces the references. Returns nullopt if one of them names nothing.
std::optional<Json> resolved(Json arguments, const LabelledAnswers& answers);

}  // namespace faultline::api

// CallOp: a call as the value of an operation. An invocation has [name, arguments, label], and a
// completion adds the status and the answer. The arguments and the answer are texts of JSON.
//
// A system makes other ids when calls are left out. So an invocation does not hold an id, but
// refers to it: "${c7/item/id}" is that field in the answer of the call with the label c7. The
// completion has the arguments as they were sent.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/core/op.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::api {

struct CallOp {
  std::string name;
  Json arguments = Json::object();
  std::string label = {};
  std::string status = {};
  Json answer = {};

  Value value() const;
  // Returns nullopt if the operation names no call.
  static std::optional<CallOp> of(const Op& op);
};

std::string reference_to(const std::string& label, const std::string& pointer);

using LabelledAnswers = std::map<std::string, Json>;
// Replaces the references. Returns nullopt if one of them names nothing.
std::optional<Json> resolved(Json arguments, const LabelledAnswers& answers);

}  // namespace faultline::api

// The lines between us and a client program: a question for each op, an answer to each question,
// both an object of JSON. Pure functions.
//
//   {"f":"write","key":7,"value":3}    {"type":"ok"}
//   {"f":"read","key":7}               {"type":"ok","value":3}
//   {"f":"cas","key":7,"value":[3,4]}  {"type":"fail","error":"mismatch"}
//
// An answer may repeat what it was asked (f, key), and must then repeat it right. Anything else in
// it is refused: a misspelt "value" would make a read return nothing.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/core/op.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::folder {

// Returns the line with its end. A program that outlives its process is told whose op it is.
std::string question(const Op& op, bool names_process = false, bool has_json_value = false);

// Returns nullopt if the line is no JSON object, or is nested too deeply.
std::optional<Json> object_in(std::string_view line);

struct LineAnswer {
  Op completion;
  std::string fault;  // why the line is no answer to the op; the completion is then the same as if
                      // there had been none
};

// `object` as in Workload::object(). A fail that says "timeout" is taken for info: of an op that
// may write it is, by the rule in op.hpp, and whose program is ended is retired.
LineAnswer read_answer(std::string_view object, const Op& op, std::string_view line);

// Does the same for a call of an API, whose values are texts of any JSON. An answer of the type
// "refused" becomes an ok that has an error.
LineAnswer read_json_answer(const Op& op, std::string_view line);

// The completion of an op that was asked and not answered: info.
Op unanswered(const Op& op, std::string_view reason);

// Whether text that nobody asked for, a line or part of one, may be an answer.
bool may_be_answer(std::string_view text);

// Text of a client as it is told of: the beginning of its first line, in quotes.
std::string excerpt(std::string_view text);

}  // namespace faultline::folder

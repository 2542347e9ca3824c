// What clients ask nodes for each operation, and what the answers mean: Maelstrom's workloads as
// messages. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/core/op.hpp"
#include "harness/json/json_value.hpp"
#include "targets/engine/ability.hpp"

namespace faultline::maelstrom {

// The objects that clients can work on (Workload::object()), and what they can do with each.
std::vector<Ability> client_abilities();

// The body of the request, without `msg_id`.
Json request_of(std::string_view object, const Op& op);

struct Understood {
  Op completion;
  std::string fault;  // why the answer is none that the protocol has; then the op is unknown
};

Understood understand(std::string_view object, const Op& op, const Json& answer);

// Returns why Maelstrom's schema refuses the type or the fields of an answer to a request of the
// type `asked`, or "" if it does not. `result` is the answer's own field, or null if it has none.
std::string fault_of_fields(const Json& answer, const std::string& asked, const char* result);
// Maelstrom takes null for an empty list, and Go writes it so.
bool is_list(const Json& json);

// The completion by an answer with that fault.
Op misunderstood(const Op& op, const std::string& fault);
// The completion by an answer of the type error.
Op completion_of_error(const Op& op, const Json& answer);
// The completion of an operation that was not answered in time.
Op unanswered(const Op& op);

// Any JSON: what is no value otherwise is its text.
Value value_of(const Json& json);

}  // namespace faultline::maelstrom

// Message: what nodes, clients and services send one another: a line of JSON with `src`, `dest` and
// `body`, as Maelstrom's protocol has it. Plain values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/core/result.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::maelstrom {

struct Message {
  std::string src;
  std::string dest;
  Json body;         // an object
  std::string line;  // all of it as it was written, without the end of the line
  bool has_id = false;  // beside its body
};

// Error: why the line is no message: "it is not JSON".
Result<Message> read_message(std::string_view line);
Message make_message(std::string src, std::string dest, Json body);

// Returns the line that a node reads. Maelstrom numbers all messages, and some nodes require that.
std::string line_with_id(const Message& message, std::int64_t id);
// Returns the body with integers of more than 64 bits as texts. In `body` they are rounded, so that
// two ids of 128 bits may look the same.
Json body_with_exact_numbers(const Message& message);

// The fields that every body may have. Nothing, or "": there is none, or it is of another kind.
std::string type_of(const Json& body);
std::optional<std::int64_t> number_in(const Json& body, const char* name);

// Returns whether it is init or topology, or the answer to one. A node that misses these never
// works, so no fault strikes them.
bool is_setup(const Message& message);

// "broadcast message=3", for drawings and reports: the type and what comes with it, cut short.
// Fields that would begin after `room` characters are left out.
std::string brief(const Json& body, std::size_t room = 60);

// An error that a node may answer with. A definite one says that the operation did not happen, and
// never will.
struct ErrorCode {
  int code;
  std::string_view name;
  bool is_definite;
};
inline constexpr int kNotSupported = 10;
inline constexpr int kMalformedRequest = 12;
inline constexpr int kKeyDoesNotExist = 20;
inline constexpr int kPreconditionFailed = 22;

// Of a code that nobody defined nothing is known: it is called "unknown", and is indefinite.
ErrorCode error_of(std::int64_t code);
Json error_body(int code, std::string text);

}  // namespace faultline::maelstrom

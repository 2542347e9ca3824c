// Api: the calls of a system and the shapes of their arguments, whichever file has described them.
// Plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/json/json_value.hpp"

namespace faultline::api {

inline constexpr std::size_t kMaxCalls = 5'000;
inline constexpr std::size_t kMaxDescriptionBytes = std::size_t{16} << 20;  // of all its files

using ShapeId =
    std::size_t;  // A position in Api::shapes. Shapes may refer to each other in cycles.

// Says which JSON values an argument, or a part of one, may have.
struct Shape {
  enum class Kind : std::uint8_t {
    any,
    constant,  // one of `values`
    boolean,
    integer,  // It stands for numbers with a fraction, too.
    text,
    list,    // of `parts[0]`
    map,     // from any names to `parts[0]`
    record,  // with `members`
    choice,  // one of `parts`
    // Only a list of operations has the following kinds.
    tuple,   // a list with one value of each of `parts`
    joined,  // a text that consists of `parts`
    unique,  // a new number each time
    answer,  // what an earlier answer had in the field `format`, or else `parts[0]`
  };
  struct Member {
    std::string name;
    ShapeId shape = 0;
    bool is_required = false;
    int group = 0;  // Of the members with the same positive number, one is sent (`oneof`).
  };

  Kind kind = Kind::any;
  std::vector<Json> values = {};  // Unless the kind is `constant`, these are examples.
  // These limit a number, or the length of a text or a list. Both ends are allowed.
  std::optional<std::int64_t> min = {};
  std::optional<std::int64_t> max = {};
  // A text may have a format of OpenAPI, such as "uuid", "byte" or "int64". "seconds" is a duration
  // such as "5s", and "pattern" says that only the examples are known to be valid.
  std::string format = {};
  std::vector<ShapeId> parts = {};
  std::vector<Member> members = {};
};

// Says where the arguments of a call go in an HTTP request. The argument "body" is the body.
struct HttpRoute {
  struct Parameter {
    enum class In : std::uint8_t { path, query, header, cookie };
    std::string argument;  // It differs from `name` only if two parameters have the same name.
    std::string name;
    In in = In::query;
    std::string separator =
        {};  // between the items of a list; without one, a query repeats the name
    bool keeps_slashes = false;  // A slash in the value is not percent-encoded.
  };

  std::string method;  // in capitals
  std::string path;    // It begins with a slash, and has "{name}" for each parameter in it.
  std::vector<Parameter> parameters = {};
  std::string content_type = "application/json";  // of the body
};

struct Call {
  std::string name;       // It is unique, and has only letters, digits, '_', '-' and '.'.
  ShapeId arguments = 0;  // For HTTP this is a record of the parameters and "body".
  bool is_read = false;   // It changes nothing.
  HttpRoute route = {};   // gRPC has only a path, and the calls of a client program have nothing.
  std::uint32_t weight = 1;
  bool may_wait = false;  // It may block for ever by design, as a call that takes a lock does.
  bool is_linearizable = true;  // Otherwise it may be stale, not atomic, or depend on time.
};

// A call that the description has, but Faultline cannot send.
struct UnusableCall {
  std::string name;
  std::string why;  // "it returns a stream"
};

struct Api {
  std::vector<Shape> shapes;
  std::vector<Call> calls;
  std::vector<UnusableCall> unusable;
  std::string base;        // All paths follow this one, such as "/v1". It has no slash at its end.
  std::uint16_t port = 0;  // The description names it, or it is 0.

  ShapeId add(Shape shape) {
    shapes.push_back(std::move(shape));
    return shapes.size() - 1;
  }
};

}  // namespace faultline::api

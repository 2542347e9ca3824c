// Api: the calls of a system and the shapes of their arguments, whichever file has described them.
// Plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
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
  std::string pattern = {};               // a regular expression that a text must match
  std::vector<std::string> matches = {};  // a few texts that do; they replace those of the pool
  std::vector<std::string> quoted = {};   // in the prose about a text, where they may be examples
  std::int64_t step = 1;                  // of a number (`multipleOf`)
  bool has_unique_items = false;

  bool is_special(const char* way) const { return kind == Kind::constant && format == way; }
};

// A constant with one of these formats is drawn in its own way. Those of a description have none.
inline constexpr const char* kFieldMask =
    "field-mask";                                     // It names a field of the object beside it.
inline constexpr const char* kLifetime = "lifetime";  // The first value that works is taken.

// Returns the first few short texts that stand in quotes, such as US in `a country, e.g. "US"`.
inline std::vector<std::string> quoted_in(std::string_view prose) {
  constexpr std::size_t kMaxQuoted = 3;
  constexpr std::size_t kMaxBytes = 60;
  std::vector<std::string> all;
  for (std::size_t open = 0; all.size() < kMaxQuoted;) {
    open = prose.find_first_of("\"`", open);
    const std::size_t close =
        open == std::string_view::npos ? open : prose.find(prose[open], open + 1);
    if (close == std::string_view::npos) break;
    if (close - open <= kMaxBytes) all.emplace_back(prose.substr(open + 1, close - open - 1));
    open = close + 1;
  }
  return all;
}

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
    std::string prefix = {};     // of the styles `label` and `matrix`: "." or ";name="
    bool is_exploded = false;    // An object in a path is "a=1,b=2" and not "a,1,b,2".
    std::string file_type = {};  // If it is not empty, this part of a form is sent as such a file.
  };

  std::string method;  // in capitals
  std::string path;    // It begins with a slash, and has "{name}" for each parameter in it.
  std::vector<Parameter> parameters = {};
  std::string content_type = "application/json";  // of the body
  std::vector<Parameter> form = {};               // the fields of the body with their own encoding
};

// A header of an answer counts as its field below this step, which no JSON pointer can have.
inline constexpr std::string_view kHeaderStep = "/~header";

// The description's own statement that an argument takes a value of an earlier call.
struct Link {
  std::string argument;  // such as "/body/owner"
  std::string field;     // a pattern such as "add /handle", or "add ?/body/name" for an argument
};

struct Call {
  std::string name;       // It is unique, and has only letters, digits, '_', '-' and '.'.
  ShapeId arguments = 0;  // For HTTP this is a record of the parameters and "body".
  bool is_read = false;   // It changes nothing.
  HttpRoute route = {};   // gRPC has only a path, and the calls of a client program have nothing.
  std::uint32_t weight = 1;
  bool may_wait = false;  // It may block for ever by design, as a call that takes a lock does.
  bool is_linearizable = true;  // Otherwise it may be stale, not atomic, or depend on time.
  bool returns_stream = false;  // Its answer is a list, if it ever ends.
  bool is_secured = false;      // The description says that it needs credentials.
  std::vector<Link> links = {};
  // These arguments are needed. Some have a form in which '*' is one segment: "racks/*".
  std::map<std::string, std::string> forms = {};
  // The names of the schemas in its answer, by paths such as "" and "/items/*".
  std::map<std::string, std::string> answer_types = {};
  std::vector<std::string> answer_headers = {};  // that later calls may need, in lower case
  std::string cursor = {};       // the argument that asks for a later page, such as "/page_token"
  std::string next_cursor = {};  // the field of the answer with its value, if the user has named it
  bool has_pages = true;         // If not, only its first answer is read.
};

// Says where a request has its token.
struct SecurityScheme {
  HttpRoute::Parameter::In in = HttpRoute::Parameter::In::header;
  std::string name = "Authorization";
  std::string prefix = "Bearer ";
};

// A call that the description has, but Faultline cannot send.
struct UnusableCall {
  std::string name;
  std::string why;  // "it takes a stream"
  std::optional<Call> as_a_read =
      {};  // It can be sent after all if the user says that it only reads.
};
inline constexpr const char* kUnreadStream =
    "it returns a stream; if that ends by itself and changes nothing, list the call in 'reads'";

struct Api {
  std::vector<Shape> shapes;
  std::vector<Call> calls;
  std::vector<UnusableCall> unusable;
  std::string base;        // All paths follow this one, such as "/v1". It has no slash at its end.
  std::uint16_t port = 0;  // The description names it, or it is 0.
  SecurityScheme scheme;
  std::string token_path;  // where OAuth 2 gives out tokens, if the description says so

  ShapeId add(Shape shape) {
    shapes.push_back(std::move(shape));
    return shapes.size() - 1;
  }
};

}  // namespace faultline::api

// Transport: sends the calls of an API to one node, one at a time. On the run's event loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/api/api.hpp"
#include "harness/core/clock.hpp"
#include "harness/core/node.hpp"
#include "harness/core/op.hpp"

namespace faultline::api {

using Headers = std::vector<std::pair<std::string, std::string>>;

struct Reply {
  enum class Kind : std::uint8_t {
    done,      // The call has succeeded.
    refused,   // The system has said no by its rules, as with 404 or 409.
    unserved,  // The call has had no effect, since the node is down or cannot serve now.
    unknown,   // The system has answered with an error that leaves the effect open.
    silent,    // The call was sent, and no answer came.
  };

  Kind kind = Kind::silent;
  std::string status = {};  // "404", "NOT_FOUND", "timeout"
  Json body = {};           // A body that is not JSON is a text.
  std::optional<NodeId> redirected_to = {};
  Headers headers = {};    // Their names are in lower case.
  bool is_joined = false;  // The body was put together from the pages of a listing.

  // Returns an empty text if there is no such header.
  std::string header(std::string_view name) const {
    const auto found = std::ranges::find(headers, name, &Headers::value_type::first);
    return found == headers.end() ? "" : found->second;
  }

  bool is_answer() const { return kind == Kind::done || kind == Kind::refused; }
  // Returns the outcome of a write with this reply.
  OpType type() const {
    if (kind == Kind::done) return OpType::ok;
    return kind == Kind::refused || kind == Kind::unserved ? OpType::fail : OpType::info;
  }
};

class Transport {
 public:
  virtual ~Transport() = default;
  // The following calls have these headers. A transport that has no such thing ignores them.
  virtual void set_headers([[maybe_unused]] const Headers& headers) {}
  // The references must outlive the task.
  virtual Task<Reply> send(const Call& call, const Json& arguments, Duration timeout) = 0;
};

}  // namespace faultline::api

// TestedApi: an API together with what the user has said about testing it. A plain value.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/api/api.hpp"
#include "harness/api/transport.hpp"

namespace faultline::api {

// Each of these lists has patterns of fields; see names.hpp.
struct NoiseRules {
  std::vector<std::string> varies;
  std::vector<std::string> unordered;
  std::vector<std::string> data;
};

struct FixedArgument {
  std::string pattern;
  std::optional<ShapeId> shape;  // Without one, the argument is never sent.
};

// A field of a successful answer that says that the call has failed all the same.
struct FailureField {
  std::string pointer;
  std::optional<Json> unless = {};  // It means success. By default, any empty value or 0 does.
};
// A call that has failed in that way gets this status.
inline constexpr const char* kStatusOfFailure = "error";

// The call that gets a token or a cookie. It is not a part of the history.
struct Login {
  Call call;
  Json arguments = Json::object();
  Headers headers = {};
  // Where the answer has each secret: a JSON pointer, or kHeaderStep and "/name". Without any, the
  // secret "token" is the text of the answer that looks most like one.
  std::map<std::string, std::string> take = {};
  std::set<std::string> expired = {"401", "UNAUTHENTICATED"};  // the statuses that ask for a login
  bool is_stated = false;  // The user has named it. Otherwise it is used only if it is needed.
};
// A call gets this status, and is not sent, if the login that the user has named is refused.
inline constexpr const char* kLoginRefused = "login-refused";

struct TestedApi : Api {
  // These texts, and those among the arguments, may have {secret:NAME}.
  Headers headers;
  std::string token;  // It is sent as `scheme` says, unless it is empty.
  std::optional<Login> login;
  std::optional<FailureField> failure;
  std::vector<FixedArgument> fixed;
  std::set<std::string>
      avoided_arguments;  // These optional ones are not sent; see argument_name().
  std::map<std::string, Reply::Kind> statuses;  // These replace the usual meanings.
  NoiseRules noise;
  Duration settle = kSecond;  // Answers may change by themselves for so long after a write.
  // The arguments or the user say how long things live. Otherwise anything that shows a lifetime
  // may expire at any moment.
  bool knows_lifetimes = false;

  // Returns null if there is no such call.
  const Call* find(std::string_view name) const {
    const auto found = std::ranges::find(calls, name, &Call::name);
    return found == calls.end() ? nullptr : &*found;
  }
};

}  // namespace faultline::api

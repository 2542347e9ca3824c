#include "targets/engine/api/login_description.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/api/credentials.hpp"
#include "harness/api/draw/arguments.hpp"
#include "harness/api/grpc/grpc_transport.hpp"
#include "harness/api/names.hpp"
#include "harness/core/tools/closest_name.hpp"
#include "harness/core/tools/lower_ascii.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::folder {
namespace {

constexpr const char* kLoginForm =
    R"(a call's name, or {"call": "login", "with": {"body": {"password": "test"}}})";

api::Headers read_header_texts(const std::optional<Place>& place) {
  api::Headers headers;
  if (!place) return headers;
  for (const auto& [name, value] : Fields(*place, "an object of strings").all()) {
    const std::string text = value.text("a string").value_or("");
    if (name.empty() || name.find_first_of(" :") != std::string::npos ||
        printable(name + text) != name + text)
      value.refuse("a header needs a name without blanks, and a value on one line");
    headers.emplace_back(name, text);
  }
  return headers;
}

// Returns the required arguments, from 'arguments' and the description's examples.
Json usual_arguments(const api::TestedApi& api, const api::Call& call) {
  api::TestedApi plain = api;
  for (api::Shape& shape : plain.shapes) {
    if (shape.kind != api::Shape::Kind::text || shape.values.empty()) continue;
    shape.kind = api::Shape::Kind::constant;
    shape.values.resize(1);
  }
  Rng rng(0);
  return api::resolved(draw_arguments(plain, call, {}, rng, api::Optionals::none), {}).value();
}

std::optional<api::Call> read_login_call(const Place& place, ApiDescription& api) {
  const std::string name = place.text(R"(the name of a call, or "POST /login")").value_or("");
  std::vector<std::string> names;
  for (auto call = api.calls.begin(); call != api.calls.end(); ++call) {
    names.push_back(call->name);
    if (call->name != name && call->route.method + " " + call->route.path != name) continue;
    api::Call found = std::move(*call);
    api.unusable.push_back({found.name, "it is the login, and not a random call"});
    api.calls.erase(call);
    return found;
  }
  if (const std::size_t blank = name.find(" /"); blank != std::string::npos && !api.proto) {
    return api::Call{
        "(login)", api.add({}), false, {name.substr(0, blank), name.substr(blank + 1), {}, ""}};
  }
  const std::string meant = closest_name(name, names);
  place.refuse(fmt::format("there is no call '{}'{}", printable(name),
                           meant.empty() ? "" : fmt::format("; did you mean '{}'?", meant)));
  return std::nullopt;
}

void read_taken(const Place& place, const DescriptionParts& parts, api::Login& login) {
  for (const auto& [name, from] : Fields(place, R"({"token": "/access_token"})").all()) {
    check_name(name, from);
    if (!from.value().is_object()) {
      login.take[name] = from.value() == Json("") ? "" : parts.pointer(from);
      continue;
    }
    Fields fields(from, "");
    if (const auto header = fields.need("header", "the header of the answer that has the value")) {
      login.take[name] =
          fmt::format("{}/{}", api::kHeaderStep, lower_ascii(header->text("a name").value_or("")));
    }
    fields.refuse_unknown();
  }
}

void read_expired(const Place& place, const ApiDescription& api, api::Login& login) {
  login.expired.clear();
  for (const Place& item :
       place.value().is_array() ? place.items("statuses") : std::vector{place}) {
    const std::string status = api::bare_text(item.value());
    // The call is sent again, so the status must rule out an effect.
    const bool is_of_http = status.size() == 3 && status >= "400" && status <= "499";
    if (api.proto ? !api::is_grpc_status(status) || status == "OK" : !is_of_http)
      item.refuse(api.proto ? R"(expected a status such as "UNAUTHENTICATED")"
                            : "expected a status such as 401 or 403");
    login.expired.insert(status);
  }
}

void read_login(const Place& place, const DescriptionParts& parts, ApiDescription& api) {
  const bool is_short = place.value().is_string();
  std::optional<Fields> fields;
  if (!is_short) fields.emplace(place, kLoginForm);
  if (!is_short && !place.value().is_object()) return;
  const auto name = is_short ? place : fields->need("call", "the call that logs in");
  const std::optional<api::Call> call = name ? read_login_call(*name, api) : std::nullopt;
  if (!call) return;
  api::Login& login = api.login.emplace(api::Login{.call = *call, .is_stated = true});
  if (call->route.path.empty()) place.refuse("a client program must log in by itself");
  const bool is_described = api.shapes[call->arguments].kind != api::Shape::Kind::any;
  if (is_described) login.arguments = usual_arguments(api, *call);
  if (is_short) return;
  if (const auto with = fields->find("with")) {
    login.arguments = with->value();
    const auto& members = api.shapes[call->arguments].members;
    for (const auto& [argument, value] : Fields(*with, R"({"body": {"password": "test"}})").all()) {
      if (is_described && std::ranges::count(members, argument, &api::Shape::Member::name) == 0)
        value.refuse(fmt::format(R"({} has no such argument{})", call->name,
                                 api.proto ? "" : R"(; the fields of its body go into "body")"));
    }
  }
  login.headers = read_header_texts(fields->find("headers"));
  if (const auto take = fields->find("take")) read_taken(*take, parts, login);
  if (const auto expired = fields->find("expired")) read_expired(*expired, api, login);
  fields->refuse_unknown();
}

// Returns 0 for a call that cannot be the login.
int likeness_to_login(const api::Api& api, const api::Call& call) {
  if (call.is_read || call.is_secured || call.route.path.empty() ||
      call.route.path.find('{') != std::string::npos)
    return 0;
  const std::string& path = call.route.path;
  if (!api.token_path.empty() && ("/" + api.token_path).ends_with(path)) return 3;
  std::string words = " ";
  for (const std::string& word : api::words_in(call.name + " " + path)) words += word + " ";
  const auto has = [&words](const char* word) { return words.find(word) != std::string::npos; };
  if (has(" refresh ") || has(" logout ") || has(" out ") || api::is_deletion(call)) return 0;
  if (has(" login ") || has(" log in ") || has(" signin ") || has(" sign in ")) return 2;
  const bool has_secured = std::ranges::any_of(api.calls, &api::Call::is_secured);
  const bool may_be = has(" authenticate ") || has(" auth ") || has(" token ") || has(" session ");
  return has_secured && may_be ? 1 : 0;
}

}  // namespace

void check_secrets(const Place& place, const DescriptionParts& parts) {
  const Json& value = place.value();
  for (std::size_t i = 0; value.is_array() && i < value.size(); ++i)
    check_secrets(place.at(i), parts);
  for (auto one = value.begin(); value.is_object() && one != value.end(); ++one)
    check_secrets(place.at(one.key()), parts);
  if (!value.is_string()) return;
  for (const Placeholder& one : Template(value.get<std::string>()).placeholders()) {
    if (one.name == "secret") (void)parts.text(place, one.text(), {"secret"});
  }
}

void read_credentials(Fields& fields, const DescriptionParts& parts, ApiDescription& api) {
  api.headers = read_header_texts(fields.find("headers"));
  if (const auto token = fields.find("token")) api.token = token->text("a text").value_or("");
  const auto login = fields.find("login");
  api.may_find_login = !login && api.headers.empty() && api.token.empty();
  if (!login || login->value() == Json(false)) return;
  read_login(*login, parts, api);
  const std::string usual = secret_placeholder(api::kTokenSecret);
  const auto has_token = [&usual](const auto& header) {
    return header.second.find(usual) != std::string::npos;
  };
  if (api.token.empty() && std::ranges::none_of(api.headers, has_token)) api.token = usual;
}

void find_login(ApiDescription& api) {
  if (!api.may_find_login) return;
  std::vector<int> likenesses;
  for (const api::Call& call : api.calls) likenesses.push_back(likeness_to_login(api, call));
  const auto best = std::ranges::max_element(likenesses);
  if (best == likenesses.end() || *best == 0) return;
  const api::Call& call = api.calls[static_cast<std::size_t>(best - likenesses.begin())];
  api.login = api::Login{call, usual_arguments(api, call)};
  api.token = secret_placeholder(api::kTokenSecret);
}

}  // namespace faultline::folder

#include "harness/api/credentials.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "harness/api/names.hpp"
#include "harness/core/tools/base64.hpp"
#include "harness/core/tools/lower_ascii.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace {

// A shorter value could be in an answer by chance.
constexpr std::size_t kMinHiddenBytes = 8;

void change_texts(Json& json, const std::function<void(std::string&)>& change) {
  if (json.is_string()) change(json.get_ref<std::string&>());
  if (!json.is_structured()) return;
  for (Json& part : json) change_texts(part, change);
}

// OAuth 2 calls it "access_token" (RFC 6749, 5.1). Returns 0 for a text that cannot be the token.
std::size_t likeness_to_token(const Leaf& leaf, const std::string& text) {
  constexpr std::size_t kAnyLength = 1'000'000;
  const std::vector<std::string> words = words_in(leaf.name);  // without a final 's': "acces"
  const auto has = [&words](const char* word) { return std::ranges::count(words, word) > 0; };
  if (has("refresh") || has("type") || text.find(' ') != std::string::npos) return 0;
  const bool is_named = has("token") || has("jwt") || has("key") || has("session") || has("secret");
  return text.size() + (is_named ? kAnyLength : 0) + (is_named && has("acces") ? kAnyLength : 0);
}

void keep_cookies(const Reply& reply, std::map<std::string, std::string>& cookies) {
  for (const auto& [header, text] : reply.headers) {
    const std::string pair = text.substr(0, text.find(';'));
    const std::size_t sign = pair.find('=');
    if (header != "set-cookie" || sign == std::string::npos) continue;
    const std::string name(trimmed(pair.substr(0, sign)));
    const std::string value(trimmed(pair.substr(sign + 1)));
    cookies[name] = value;
    const std::string about = lower_ascii(text.substr(pair.size())) + ";";
    if (value.empty() || about.find("max-age=0;") != std::string::npos ||
        about.find("1970 00:") != std::string::npos)
      cookies.erase(name);
  }
}

// The description of an API may be a file of its own, which `export` does not see.
void note_given_secrets(const TestedApi& api) {
  const auto note = [](const std::string& name, const std::string& text) {
    const std::string lower = lower_ascii(name);
    const auto is_in_name = [&lower](const char* word) {
      return lower.find(word) != std::string::npos;
    };
    const std::string value = text.substr(text.rfind(' ') + 1);  // without "Bearer"
    if (value.size() >= kMinHiddenBytes && text.find("{secret:") == std::string::npos &&
        std::ranges::any_of(std::array{"auth", "token", "key", "secret", "passw"}, is_in_name))
      cluster_secrets().others.emplace(value, name);
  };
  note(kTokenSecret, api.token);
  for (const auto& [name, value] : api.headers) note(name, value);
  if (!api.login) return;
  for (const auto& [name, value] : api.login->headers) note(name, value);
  for_each_leaf(api.login->arguments, [&note](const Leaf& leaf, const Json& value) {
    note(leaf.name, bare_text(value));
  });
}

}  // namespace

SecretValues secrets_in(const Login& login, const Reply& reply) {
  SecretValues secrets;
  for (const auto& [name, place] : login.take) {
    std::string value;
    if (place.starts_with(kHeaderStep)) {
      value = reply.header(place.substr(kHeaderStep.size() + 1));
    } else if (const Json::json_pointer pointer(place); reply.body.contains(pointer)) {
      if (!reply.body.at(pointer).is_null()) value = trimmed(bare_text(reply.body.at(pointer)));
    }
    if (!value.empty()) secrets[name] = value;
  }
  std::size_t best = 0;
  for_each_leaf(reply.body, [&](const Leaf& leaf, const Json& value) {
    const std::string text(trimmed(bare_text(value)));
    if (!value.is_string()) return;
    if (words_in(leaf.name) == words_in("refresh_token")) secrets.emplace("refresh_token", text);
    if (!login.take.empty() || likeness_to_token(leaf, text) <= best) return;
    best = likeness_to_token(leaf, text);
    secrets[kTokenSecret] = text;
  });
  // A login by cookie may answer with the user's name, or with "ok".
  if (login.take.empty() && best < 2 * kMinHiddenBytes) secrets.erase(kTokenSecret);
  return secrets;
}

Credentials::Signed Credentials::sign(NodeId node, const Call& call, const Json& arguments) const {
  using In = HttpRoute::Parameter::In;
  const bool is_login = api_.login && &call == &api_.login->call;
  Session session = own_.contains(node) ? own_.at(node) : shared_;
  session.secrets.insert(cluster_secrets().latest.begin(), cluster_secrets().latest.end());
  const auto filled = [&session](const std::string& text) {
    return with_values(text, session.secrets);
  };
  note_given_secrets(api_);
  Signed result{arguments};
  if (!session.secrets.empty())
    change_texts(result.arguments, [&](std::string& text) { text = filled(text); });
  const auto is_known = [](const std::string& text) {
    return !text.empty() && text.find("{secret:") == std::string::npos;
  };
  for (const Headers& headers : {api_.headers, is_login ? api_.login->headers : Headers()}) {
    for (const auto& [name, value] : headers) {
      // An old token in a login can make it fail.
      const bool has_old_token = is_login && with_values(value, shared_.secrets) != value;
      if (is_known(filled(value)) && !has_old_token)
        result.headers.emplace_back(name, printable(filled(value)));
    }
  }
  if (const std::string token = printable(filled(api_.token)); is_known(token) && !is_login) {
    const SecurityScheme& scheme = api_.scheme;
    if (scheme.in == In::query && result.arguments.is_object())
      result.arguments[scheme.name] = token;
    if (scheme.in == In::cookie) session.cookies.emplace(scheme.name, token);
    if (scheme.in == In::header) {
      const std::string sent = scheme.prefix.starts_with("Basic") ? base64_encode(token) : token;
      if (sent != token) cluster_secrets().others.emplace(sent, "basic");
      result.headers.emplace_back(scheme.name, scheme.prefix + sent);
    }
  }
  std::string cookies;
  for (const auto& [name, value] : session.cookies)
    cookies += fmt::format("{}{}={}", cookies.empty() ? "" : "; ", name, value);
  const bool is_given = std::ranges::any_of(
      api_.headers, [](const auto& header) { return lower_ascii(header.first) == "cookie"; });
  if (!cookies.empty() && !is_given) result.headers.emplace_back("Cookie", cookies);
  return result;
}

bool Credentials::renew(NodeId node, const Reply& reply) {
  Session session = own_.contains(node) ? own_.at(node) : shared_;
  session.secrets = secrets_in(*api_.login, reply);
  for (const auto& [name, value] : session.secrets) cluster_secrets().set(name, value);
  keep_cookies(reply, session.cookies);
  for (const auto& [name, value] : session.cookies) {
    if (value.size() >= 2 * kMinHiddenBytes) cluster_secrets().others.emplace(value, name);
  }
  if (std::exchange(has_session_, true)) own_[node] = session;
  if (own_.empty()) shared_ = session;
  return std::ranges::all_of(api_.login->take,
                             [&](const auto& one) { return session.secrets.contains(one.first); });
}

void Credentials::see(NodeId node, const Call& call, Reply& reply) {
  // A random write may log in as somebody else, which one node must not do alone.
  if (call.is_read || !has_session_)
    keep_cookies(reply, (own_.contains(node) ? own_.at(node) : shared_).cookies);
  if (has_session_ && call.name == api_.login->call.name && reply.kind == Reply::Kind::done) {
    for (const auto& [name, value] : secrets_in(*api_.login, reply))
      cluster_secrets().names.emplace(value, name);
  }
  hide_secrets(reply);
}

void hide_secrets(Reply& reply) {
  const ClusterSecrets& secrets = cluster_secrets();
  const auto hide = [&secrets](std::string& text) {
    if (text.size() < kMinHiddenBytes) return;
    const auto known = secrets.names.find(text);
    if (known != secrets.names.end()) text = secret_placeholder(known->second);
    for (const auto& [name, value] : secrets.latest) {
      const std::string placeholder = secret_placeholder(name);
      for (std::size_t at = 0;
           value.size() >= kMinHiddenBytes && (at = text.find(value, at)) != std::string::npos;
           at += placeholder.size())
        text.replace(at, value.size(), placeholder);
    }
  };
  if (secrets.names.empty()) return;
  change_texts(reply.body, hide);
  for (auto& [name, value] : reply.headers) hide(value);
}

}  // namespace faultline::api

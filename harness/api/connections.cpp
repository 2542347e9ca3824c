#include "harness/api/connections.hpp"

#include "harness/api/names.hpp"
#include "harness/api/pages.hpp"

namespace faultline::api {
namespace {

constexpr int kMaxLoginsInVain = 3;  // for a call that has never got past its check

bool says_failure(const FailureField& field, const Json& body) {
  const Json::json_pointer pointer(field.pointer);
  if (!body.is_structured() || !body.contains(pointer)) return false;
  const Json& value = body.at(pointer);
  if (field.unless) return value != *field.unless;
  if (value.is_string()) return !value.get_ref<const std::string&>().empty();
  return !value.empty() && value != false && value != 0;
}

bool has_items(const Json& page) {
  bool has_one = false;
  for_each_leaf(
      page, [&](const Leaf& leaf, const Json& /*value*/) { has_one |= leaf.path != leaf.pointer; });
  return has_one;
}

// A web application answers like this instead of with 401.
bool is_sent_to(const Login& login, const Reply& reply) {
  const std::string place = reply.header("location");
  return (reply.status == "302" || reply.status == "303") &&
         place.substr(0, place.find('?')).ends_with(login.call.route.path);
}

// Returns the reply to a call that was not sent, since its login has failed.
Reply without_login(const Reply& login) {
  const std::string body = login.body.is_null() ? "" : " " + bare_text(login.body);
  const bool is_answered = login.is_answer() || login.status == kStatusOfFailure;
  return {Reply::Kind::unserved, is_answered ? kLoginRefused : "login-failed", login.status + body};
}

}  // namespace

Task<Reply> Connections::send_once(NodeId node, const Call& call, const Json& arguments,
                                   Duration timeout) {
  OfNode& its = nodes_[node];
  if (its.idle.empty()) its.idle.push_back(make_(node, its.count++));
  std::unique_ptr<Transport> transport = std::move(its.idle.back());
  its.idle.pop_back();
  const Credentials::Signed request = credentials_.sign(node, call, arguments);
  transport->set_headers(request.headers);
  Reply reply = co_await transport->send(call, request.arguments, timeout);
  its.idle.push_back(std::move(transport));
  if (call.is_read && (reply.status == "503" || reply.status == "UNAVAILABLE"))
    reply.kind = Reply::Kind::unserved;
  // Such an error may be a time-out as well as a refusal, so the effect of a write is open.
  if (reply.kind == Reply::Kind::done && api_.failure && says_failure(*api_.failure, reply.body)) {
    reply.status = kStatusOfFailure;
    reply.kind = call.is_read ? Reply::Kind::refused : Reply::Kind::unknown;
  }
  const auto stated = api_.statuses.find(reply.status);
  if (stated != api_.statuses.end() && reply.kind != Reply::Kind::silent)
    reply.kind = stated->second;
  if (api_.login && is_sent_to(*api_.login, reply)) reply = {Reply::Kind::refused, "401"};
  if (!api_.login || &call != &api_.login->call) credentials_.see(node, call, reply);
  co_return reply;
}

Task<Reply> Connections::log_in(NodeId node, Duration timeout) {
  const Json arguments = login_arguments_;
  Reply reply = co_await send_once(node, api_.login->call, arguments, timeout);
  // A form of a web page answers with a redirect.
  if (reply.status == "302" && !reply.header("set-cookie").empty()) reply.kind = Reply::Kind::done;
  if (reply.kind != Reply::Kind::done) {
    hide_secrets(reply);
  } else if (credentials_.renew(node, reply)) {
    ++logins_;
  } else {
    reply = {Reply::Kind::refused, reply.status, "without a value for each entry of 'take'"};
  }
  co_return reply;
}

Task<Reply> Connections::send(NodeId node, const Call& call, const Json& arguments,
                              Duration timeout) {
  const bool may_log_in = api_.login && call.name != api_.login->call.name;
  if (may_log_in && logins_ == 0 && (api_.login->is_stated || call.is_secured)) {
    Reply reply = co_await send_after_login(node, call, arguments, timeout);
    co_return reply;
  }
  Reply reply = co_await send_once(node, call, arguments, timeout);
  if (!may_log_in) {
    // A random call may have made the account, and another one has found its password.
    if (api_.login && logins_ == 0 && reply.kind == Reply::Kind::done) login_arguments_ = arguments;
  } else if (!api_.login->expired.contains(reply.status)) {
    if (reply.is_answer()) admitted_.insert(call.name);
  } else if (admitted_.contains(call.name) || turned_away_[call.name] < kMaxLoginsInVain) {
    reply = co_await send_after_login(node, call, arguments, timeout);
  }
  co_return reply;
}

// A call that is turned away has had no effect, so it may be sent again.
Task<Reply> Connections::send_after_login(NodeId node, const Call& call, const Json& arguments,
                                          Duration timeout) {
  const Reply login = co_await log_in(node, timeout);
  const bool has_token = login.kind == Reply::Kind::done;
  if (!has_token && (api_.login->is_stated || logins_ > 0)) co_return without_login(login);
  const int logins = logins_;
  Reply reply = co_await send_once(node, call, arguments, timeout);
  if (!api_.login->expired.contains(reply.status)) {
    if (reply.is_answer()) admitted_.insert(call.name);
  } else if (has_token) {
    // The token may not have reached this node yet, or another login may have replaced it.
    reply.kind = Reply::Kind::unserved;
    if (logins == logins_) ++turned_away_[call.name];
  }
  co_return reply;
}

Task<Reply> Connections::read_to_end(NodeId node, const Call& call, const Json& arguments,
                                     Duration timeout) {
  constexpr std::size_t kMaxPages = 100;
  Reply all = co_await send(node, call, arguments, timeout);
  if (all.kind != Reply::Kind::done) co_return all;
  const Json first = all.body;
  std::optional<Json> next = take_next_page(api_, call, arguments, all);
  all.is_joined = next || all.body != first;
  std::set<std::string> asked{json_text(arguments)};
  for (Json previous = all.body; next && asked.size() < kMaxPages;) {
    if (!asked.insert(json_text(*next)).second) break;
    const Json current = *next;
    Reply page = co_await send(node, call, current, timeout);
    // A page that was merely slow must not cut the listing short.
    if (page.kind == Reply::Kind::silent) page = co_await send(node, call, current, timeout);
    if (page.kind != Reply::Kind::done) {
      // A feed may block at its end. Any other failure may mean that this was not a cursor.
      const bool is_end = page.kind == Reply::Kind::silent ||
                          (page.kind != Reply::Kind::unserved && !paged_.contains(call.name));
      if (is_end) break;
      if (page.is_answer()) page.kind = Reply::Kind::unknown;
      co_return page;
    }
    paged_.insert(call.name);
    next = take_next_page(api_, call, current, page);
    if (page.body == previous && has_items(page.body)) break;  // The cursor has no effect.
    append_page(all.body, page.body);
    previous = std::move(page.body);
  }
  co_return all;
}

}  // namespace faultline::api

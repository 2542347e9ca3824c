#include "targets/engine/folder/http_outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "harness/core/op_error.hpp"
#include "harness/core/tools/base64.hpp"
#include "harness/json/json_value.hpp"
#include "targets/engine/folder/grpc_calls.hpp"
#include "targets/engine/folder/line_protocol.hpp"
#include "targets/engine/folder/ok_value.hpp"

namespace faultline::folder {
namespace {

// A read has no effect however it ends.
Op unknown_outcome(const Op& op, Symbol error) {
  return completion(op, is_pure_read(op) ? OpType::fail : OpType::info, error);
}

// Many stores keep texts: "3" is 3.
Value with_integers(const Value& value) {
  if (value.is_text()) {
    const std::string& text = value.text();
    std::int64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, number);
    const bool whole = error == std::errc() && stop == end && std::to_string(number) == text;
    return whole ? Value(number) : value;
  }
  if (!value.is_list()) return value;
  Value::List items;
  for (const Value& item : value.list()) items.push_back(with_integers(item));
  return items;
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  const std::size_t begin = text.find_first_not_of(kBlanks);
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(kBlanks) - begin + 1);
}

// Nothing: it is not there, or can be no value.
std::optional<Value> value_in(const std::string& body, const std::optional<std::string>& pointer,
                              decltype(&to_value) read = to_value) {
  const std::string_view text = trimmed(body);
  const Json json = Json::parse(text, nullptr, false);
  std::optional<Value> value;
  if (pointer) {
    const Json::json_pointer where(*pointer);
    if (!json.is_discarded() && json.contains(where)) value = read(json.at(where));
  } else if (text.empty()) {
    value = Value();
  } else {
    value = json.is_discarded() ? Value(text) : read(json);
  }
  return value;
}

std::optional<Value> result_in(const std::string& body, const std::optional<std::string>& pointer) {
  const std::optional<Value> value = value_in(body, pointer);
  return value ? std::optional(with_integers(*value)) : std::nullopt;
}

// Returns the text by which `outcomes` decides, or nullopt if the body has nothing at the pointer.
std::optional<std::string> deciding_text(const std::string& body, const BodyOutcomes& outcomes) {
  if (!outcomes.json) return std::string(trimmed(body));
  const Json json = Json::parse(body, nullptr, false);
  const Json::json_pointer where(*outcomes.json);
  if (json.is_discarded() || !json.contains(where)) return std::nullopt;
  const Json& part = json.at(where);
  return part.is_string() ? part.get<std::string>() : part.dump();
}

// Returns the completion if the body does not say that the operation happened.
std::optional<Op> unless_ok(const Op& op, const BodyOutcomes& outcomes, const std::string& body) {
  const std::optional<std::string> text = deciding_text(body, outcomes);
  if (text && outcomes.ok.contains(*text)) return std::nullopt;
  if (text && outcomes.fail.contains(*text)) {
    return completion(op, OpType::fail, Symbol::of(outcomes.fail.at(*text)));
  }
  return unknown_outcome(
      op, Symbol::of(fmt::format("in no list of 'outcomes': {}", excerpt(trimmed(body)))));
}

// A null stays a null: Consul has one in the place of an empty value.
std::optional<Value> taken_from(const std::string& body, const FirstRequest::Take& take) {
  std::optional<Value> value =
      value_in(body, take.json.empty() ? std::nullopt : std::optional(take.json));
  if (!value || !take.is_base64 || value->is_nothing()) return value;
  const auto bytes = value->is_text() ? base64_decode(value->text()) : std::nullopt;
  return bytes ? std::optional(Value(*bytes)) : std::nullopt;
}

bool has_ok_status(const HttpCall& call, const HttpAnswer& answer) {
  const bool is_success = answer.status >= 200 && answer.status < 300;
  return answer.kind == HttpAnswer::Kind::answered &&
         (call.ok.empty() ? is_success : call.ok.contains(answer.status));
}

// Protocol Buffers have no null. In its place, a string is empty, a message is not set, or a list
// lacks the item. The pointer is not misspelt, since it was checked against the .proto file.
bool is_unset(const HttpCall& call, const HttpAnswer& answer, const std::string& pointer) {
  if (!call.grpc) return false;
  const Json json = Json::parse(answer.body, nullptr, false);
  const Json::json_pointer where(pointer);
  return !json.is_discarded() && (!json.contains(where) || json.at(where) == Json(""));
}

bool finds_nothing(const Op& op, const HttpCall& call, const HttpAnswer& answer) {
  const bool may_find_nothing =
      op.f == f::kRead || op.f.name() == "get" || op.f.name() == "dequeue";
  return may_find_nothing && call.json && is_unset(call, answer, *call.json);
}

Op without_value(const Op& op, std::string_view object) {
  Op done = completion(op, OpType::ok);
  done.value = value_of_none(object, op);
  return done;
}

Op with_unlisted_status(const Op& op, const HttpCall& call, const HttpAnswer& answer) {
  if (!call.grpc) return unknown_outcome(op, Symbol::of(fmt::format("http-{}", answer.status)));
  if (answer.status == kBadGrpcRequest) {
    return completion(op, OpType::fail, Symbol::of("bad-arguments: " + answer.body));
  }
  if (answer.status == kBadGrpcAnswer) return unknown_outcome(op, malformed_answer(answer.body));
  return unknown_outcome(op, Symbol::of(grpc_status_name(answer.status)));
}

// An answer of another shape says nothing of the op.
Op malformed(const Op& op, std::string_view object, const HttpCall& call, const std::string& body) {
  const std::string place = call.json.value_or("").empty() ? "" : " at " + *call.json;
  return unknown_outcome(
      op, malformed_answer(fmt::format("expected {}{}, but the answer is {}",
                                       expected_value(object, op), place, excerpt(trimmed(body)))));
}

// What an acquire answers may be anything; but a number is the token of the lock.
Value token_in(const std::string& body) {
  const std::optional<Value> said = result_in(body, std::nullopt);
  return said && said->is_integer() ? *said : Value();
}

Op success(const Op& op, std::string_view object, const HttpCall& call, const HttpAnswer& answer) {
  if (finds_nothing(op, call, answer)) return without_value(op, object);
  std::optional<Value> said = Value();
  if (object == kOfOwnModel) {
    said = value_in(answer.body, call.json, any_value);
  } else if (op.f.name() == "acquire" && !call.json) {
    said = token_in(answer.body);
  } else if (call.json || returns_value(object, op)) {
    said = result_in(answer.body, call.json);
  }
  if (!said) return malformed(op, object, call, answer.body);
  const Result<Value> value = ok_value(object, op, *said);
  if (!value) return malformed(op, object, call, answer.body);
  Op done = completion(op, OpType::ok);
  done.value = *value;
  return done;
}

}  // namespace

Op outcome(const Op& op, std::string_view object, const HttpCall& call, const HttpAnswer& answer) {
  switch (answer.kind) {
    case HttpAnswer::Kind::refused: return completion(op, OpType::fail, Symbol::of("refused"));
    case HttpAnswer::Kind::lost: return unknown_outcome(op, Symbol::of("connection-lost"));
    case HttpAnswer::Kind::timed_out: return unknown_outcome(op, kTimeout);
    case HttpAnswer::Kind::answered: break;
  }
  if (const auto failed = call.fail.find(answer.status); failed != call.fail.end()) {
    return completion(op, OpType::fail, Symbol::of(failed->second));
  }
  if (call.nothing.contains(answer.status)) return without_value(op, object);
  if (!has_ok_status(call, answer)) return with_unlisted_status(op, call, answer);
  const auto other = call.outcomes ? unless_ok(op, *call.outcomes, answer.body) : std::nullopt;
  return other ? *other : success(op, object, call, answer);
}

std::optional<Symbol> take_values(const FirstRequest& first, const HttpAnswer& answer,
                                  TakenValues& taken) {
  if (!has_ok_status(first.call, answer) || first.call.fail.contains(answer.status)) {
    return outcome(invocation(f::kRead), "register", first.call, answer).error;
  }
  for (const auto& [name, take] : first.take) {
    const std::optional<Value> value =
        is_unset(first.call, answer, take.json) ? Value() : taken_from(answer.body, take);
    if (!value) {
      return malformed_answer(fmt::format("expected {} at '{}', but the first answer is {}",
                                          take.is_base64 ? "base64" : "a value", take.json,
                                          excerpt(trimmed(answer.body))));
    }
    taken[name] = *value;
  }
  return std::nullopt;
}

}  // namespace faultline::folder

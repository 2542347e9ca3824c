#include "targets/folder/http_outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "harness/core/op_error.hpp"
#include "harness/json/json_value.hpp"
#include "targets/folder/line_protocol.hpp"
#include "targets/folder/ok_value.hpp"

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
std::optional<Value> result_in(const std::string& body, const std::optional<std::string>& pointer) {
  const std::string_view text = trimmed(body);
  const Json json = Json::parse(text, nullptr, false);
  std::optional<Value> value;
  if (pointer) {
    const Json::json_pointer where(*pointer);
    if (!json.is_discarded() && json.contains(where)) value = to_value(json.at(where));
  } else if (text.empty()) {
    value = Value();
  } else {
    value = json.is_discarded() ? Value(text) : to_value(json);
  }
  if (value) value = with_integers(*value);
  return value;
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
  std::optional<Value> said = Value();
  if (op.f.name() == "acquire" && !call.json) {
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
  if (call.nothing.contains(answer.status)) {
    Op done = completion(op, OpType::ok);
    done.value = value_of_none(object, op);
    return done;
  }
  const bool is_success = answer.status >= 200 && answer.status < 300;
  if (call.ok.empty() ? is_success : call.ok.contains(answer.status)) {
    return success(op, object, call, answer);
  }
  return unknown_outcome(op, Symbol::of(fmt::format("http-{}", answer.status)));
}

}  // namespace faultline::folder

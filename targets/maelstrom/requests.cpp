#include "targets/maelstrom/requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "harness/core/op_error.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/maelstrom/message.hpp"

namespace faultline::maelstrom {
namespace {

const Symbol kEcho = Symbol::of("echo");
const Symbol kBroadcast = Symbol::of("broadcast");
const Symbol kAssignment = Symbol::of("assign");
const Symbol kTransaction = Symbol::of("txn");

enum class Shape : std::uint8_t { nothing, any, id, integer, list, transaction };

// One operation on one object, as a message.
struct Request {
  std::string_view object;
  Symbol f;
  const char* argument;  // the field of the request that has the op's value; null: none
  const char* result;    // the field of the answer that has the result; null: none
  Shape shape = Shape::nothing;
};

const std::vector<Request>& requests() {
  static const std::vector<Request> all{
      {"echo", kEcho, "echo", "echo", Shape::any},
      {"ids", f::kGenerate, nullptr, "id", Shape::id},
      {"broadcast", kBroadcast, "message", nullptr},
      {"broadcast", f::kRead, nullptr, "messages", Shape::list},
      {"g-set", f::kAdd, "element", nullptr},
      {"g-set", f::kRead, nullptr, "value", Shape::list},
      {"pn-counter", f::kAdd, "delta", nullptr},
      {"pn-counter", f::kRead, nullptr, "value", Shape::integer},
      {"register", f::kRead, nullptr, "value", Shape::any},
      {"register", f::kWrite, "value", nullptr},
      {"register", f::kCas, nullptr, nullptr},
      {"txn", kTransaction, "txn", "txn", Shape::transaction},
  };
  return all;
}

const Request& find(std::string_view object, Symbol f) {
  const auto found = std::ranges::find_if(requests(), [&](const Request& request) {
    return request.object == object && request.f == f;
  });
  if (found == requests().end()) throw std::logic_error("no such request: " + f.name());
  return *found;
}

// A timeout or an error of one of these leaves nothing open.
bool only_reads(const Op& op) {
  return op.f == f::kRead || op.f == kAssignment;
}

// The same steps on the same keys, with what was read filled in.
bool fits_transaction(const Value& asked, const Value& said) {
  const Value::List before = asked.items();
  const Value::List after = said.items();
  return std::ranges::equal(before, after, [](const Value& a, const Value& b) {
    const Value::List step = a.items();
    const Value::List done = b.items();
    if (done.size() != 3 || done[0] != step[0] || done[1] != step[1]) return false;
    return step[0] == Value("r") || done[2] == step[2];
  });
}

bool fits(Shape shape, const Op& op, const Json& json, const Value& value) {
  switch (shape) {
    case Shape::nothing:
    case Shape::any:
    case Shape::id: return true;
    case Shape::integer: return value.is_integer();
    case Shape::list: return is_list(json);
    case Shape::transaction: return json.is_array() && fits_transaction(op.value, value);
  }
  return false;
}

const char* expected(Shape shape) {
  switch (shape) {
    case Shape::integer: return "an integer";
    case Shape::list: return "a list";
    case Shape::transaction: return "the steps that were asked for, with what was read";
    default: return "a value";
  }
}

// The order in which an object has its fields makes no difference.
std::string text_of(const Json& json) {
  if (json.is_string()) return json.get<std::string>();
  return nlohmann::json(json).dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

Op completion_of_error(const Op& op, const Json& answer) {
  const auto code = number_in(answer, "code");
  const ErrorCode error = error_of(code.value_or(-1));
  const bool is_missing = error.code == kKeyDoesNotExist && error.name != "unknown";
  if (op.f == f::kRead && is_missing && !op.key.is_nothing()) {  // that is what it read
    Op done = completion(op, OpType::ok);
    done.value = {};
    return done;
  }
  std::string why(error.name);
  const auto text = answer.find("text");
  const bool has_text = text != answer.end() && text->is_string();
  const bool is_rule = is_missing || error.code == kPreconditionFailed;
  if (has_text && !is_rule) {
    constexpr std::size_t kMost = 100;
    why += ": " + printable(text->get<std::string>().substr(0, kMost));
  }
  const bool did_not_happen = error.is_definite || only_reads(op);
  return completion(op, did_not_happen ? OpType::fail : OpType::info, Symbol::of(why));
}

std::vector<Ability> client_abilities() {
  std::vector<Ability> abilities{
      {"log",
       {Symbol::of("send"), Symbol::of("poll"), Symbol::of("assign"), Symbol::of("rewind")}}};
  for (const Request& request : requests()) {
    if (abilities.empty() || abilities.back().object != request.object) {
      abilities.push_back({std::string(request.object), {}});
    }
    abilities.back().functions.push_back(request.f);
  }
  return abilities;
}

Value value_of(const Json& json) {
  if (json.is_array()) {
    Value::List items;
    for (const Json& item : json) items.push_back(value_of(item));
    return items;
  }
  if (auto value = to_value(json)) return std::move(*value);
  return text_of(json);
}

Json request_of(std::string_view object, const Op& op) {
  const Request& request = find(object, op.f);
  Json body{{"type", op.f.name()}};
  if (!op.key.is_nothing()) body["key"] = to_json(op.key);
  if (request.argument != nullptr) body[request.argument] = to_json(op.value);
  if (op.f == f::kCas) {
    const Value::List values = op.value.items();
    body["from"] = to_json(values.at(0));
    body["to"] = to_json(values.at(1));
  }
  return body;
}

bool is_list(const Json& json) {
  return json.is_array() || json.is_null();
}

std::string fault_of_fields(const Json& answer, const std::string& asked, const char* result) {
  if (type_of(answer) != asked + "_ok") return fmt::format("expected the type {}_ok", asked);
  if (result != nullptr && !answer.contains(result)) {
    return fmt::format("expected the field '{}'", result);
  }
  for (const auto& [name, value] : answer.items()) {
    if (name == "type" || name == "in_reply_to" || (result != nullptr && name == result)) continue;
    if (name != "msg_id") return fmt::format("{}_ok has no field '{}'", asked, printable(name));
    if (!value.is_number_integer()) return "expected 'msg_id' with an integer, or none";
  }
  return "";
}

Understood understand(std::string_view object, const Op& op, const Json& answer) {
  const Request& request = find(object, op.f);
  if (type_of(answer) == "error") return {completion_of_error(op, answer), ""};
  std::string fault = fault_of_fields(answer, op.f.name(), request.result);
  Op done = completion(op, OpType::ok);
  if (fault.empty() && request.result != nullptr) {
    const Json& result = answer[request.result];
    const bool is_empty = request.shape == Shape::list && result.is_null();
    done.value = is_empty ? Value(Value::List()) : value_of(result);
    if (request.shape == Shape::id && !done.value.is_integer()) done.value = text_of(result);
    if (!fits(request.shape, op, result, done.value)) {
      fault = fmt::format("expected '{}' with {}", request.result, expected(request.shape));
    }
  }
  if (fault.empty()) return {std::move(done), ""};
  return {misunderstood(op, fault), fault};
}

Op misunderstood(const Op& op, const std::string& fault) {
  return completion(op, only_reads(op) ? OpType::fail : OpType::info, malformed_message(fault));
}

Op unanswered(const Op& op) {
  return completion(op, only_reads(op) ? OpType::fail : OpType::info, kTimeout);
}

}  // namespace faultline::maelstrom

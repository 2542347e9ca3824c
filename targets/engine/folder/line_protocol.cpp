#include "targets/engine/folder/line_protocol.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/core/op_error.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/json/json_value.hpp"
#include "targets/engine/folder/ok_value.hpp"

namespace faultline::folder {
namespace {

constexpr std::size_t kMostOfAText = 200;
constexpr int kDeepestAnswer = 20;  // copies of what is nested deeply could exhaust the stack

std::optional<OpType> type_in(const Json& answer) {
  const auto found = answer.find("type");
  if (found == answer.end()) return std::nullopt;
  for (const OpType type : {OpType::ok, OpType::fail, OpType::info}) {
    if (*found == to_string(type)) return type;
  }
  return std::nullopt;
}

// What is wrong with an answer, whatever its type; empty: nothing.
std::string fault_in(const Json& answer, const Op& op) {
  if (!type_in(answer)) return "its type is not ok, fail or info";
  for (const auto& [name, value] : answer.items()) {
    if (name == "type" || name == "value") continue;
    if (name == "error") {
      if (!value.is_string() && !value.is_null()) return "its error is no text";
    } else if (name == "f") {
      if (value != op.f.name()) return "it answers another question";
    } else if (name == "key") {
      if (value != to_json(op.key)) return "it answers another question";
    } else if (name == "process") {
      if (value != op.process) return "it answers another question";
    } else {
      return fmt::format("{} is none of type, value and error", excerpt(name));
    }
  }
  return "";
}

Symbol error_in(const Json& answer) {
  const auto found = answer.find("error");
  if (found == answer.end() || !found->is_string()) return {};
  return foreign_error(printable(found->get_ref<const std::string&>().substr(0, kMostOfAText)));
}

}  // namespace

std::optional<Json> object_in(std::string_view line) {
  bool too_deep = false;
  const auto look = [&too_deep](int depth, Json::parse_event_t, const Json&) {
    too_deep = too_deep || depth > kDeepestAnswer;
    return !too_deep;
  };
  Json json = Json::parse(line.begin(), line.end(), look, false);
  if (too_deep || !json.is_object()) return std::nullopt;
  return json;
}

std::string question(const Op& op, bool names_process, bool has_json_value) {
  Json json{{"f", op.f.name()}};
  if (!op.key.is_nothing()) json["key"] = to_json(op.key);
  if (!op.value.is_nothing()) json["value"] = to_json(op.value);
  if (has_json_value) json["value"] = Json::parse(op.value.text());
  if (names_process) json["process"] = op.process;
  return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

LineAnswer read_answer(std::string_view object, const Op& op, std::string_view line) {
  const auto refuse = [&](std::string_view why) {
    const std::string fault = stray_line(excerpt(line), fmt::format(": {}", why));
    return LineAnswer{unanswered(op, fault), fault};
  };
  const std::optional<Json> answer = object_in(line);
  if (!answer) return refuse("no answer (all else belongs on standard error)");
  const std::string fault = fault_in(*answer, op);
  if (!fault.empty()) return refuse(fault);
  const OpType type = *type_in(*answer);
  const Symbol error = error_in(*answer);
  if (type != OpType::ok) {
    const bool unknown = type == OpType::fail && error == kTimeout;
    return {completion(op, unknown ? OpType::info : type, error), ""};
  }
  const auto given = answer->find("value");
  const auto read = object == kOfOwnModel ? any_value : to_value;
  const std::optional<Value> said = given == answer->end() ? Value() : read(*given);
  const Result<Value> value = ok_value(object, op, said.value_or(Value()));
  if (!value) return refuse("expected " + value.error().message);
  if (!said && object == kOfOwnModel) return refuse("expected " + expected_value(object, op));
  if (!said) return refuse("a value is null, an integer, a text, or a list of these");
  Op done = completion(op, OpType::ok);
  done.value = *value;
  return {std::move(done), ""};
}

LineAnswer read_json_answer(const Op& op, std::string_view line) {
  std::optional<Json> answer = object_in(line);
  const bool is_refusal = answer && answer->value("type", Json()) == "refused";
  if (is_refusal) (*answer)["type"] = "ok";
  if (!answer || !fault_in(*answer, op).empty() || type_in(*answer) != OpType::ok)
    return read_answer("", op, line);
  Op done = completion(op, OpType::ok);
  if (is_refusal)
    done.error = error_in(*answer).empty() ? Symbol::of("refused") : error_in(*answer);
  done.value = answer->value("value", Json()).dump();
  return {std::move(done), ""};
}

Op unanswered(const Op& op, std::string_view reason) {
  return completion(op, OpType::info, Symbol::of(reason));
}

bool may_be_answer(std::string_view text) {
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return text.starts_with('{');
  const std::optional<Json> json = object_in(text.substr(0, end));
  return json && type_in(*json);
}

std::string excerpt(std::string_view text) {
  text = text.substr(0, text.find('\n'));
  const bool is_long = text.size() > kMostOfAText;
  return fmt::format("'{}{}'", printable(text.substr(0, kMostOfAText)), is_long ? "..." : "");
}

}  // namespace faultline::folder

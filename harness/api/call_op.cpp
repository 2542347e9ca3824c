#include "harness/api/call_op.hpp"

#include <algorithm>

#include "harness/api/names.hpp"
#include "harness/core/tools/answer_label.hpp"

namespace faultline::api {
namespace {

const Json* referred_by(const std::string& reference, const LabelledAnswers& answers) {
  const std::size_t slash = std::min(reference.find('/'), reference.size());
  const auto answer = answers.find(reference.substr(0, slash));
  if (answer == answers.end()) return nullptr;
  try {
    return &answer->second.at(Json::json_pointer(reference.substr(slash)));
  } catch (const Json::exception&) {
    return nullptr;
  }
}

bool resolve_in(Json& json, const LabelledAnswers& answers) {
  if (json.is_structured()) {
    return std::all_of(json.begin(), json.end(),
                       [&](Json& part) { return resolve_in(part, answers); });
  }
  if (!json.is_string()) return true;
  auto& text = json.get_ref<std::string&>();
  for (std::size_t begin = 0; (begin = text.find("${", begin)) != std::string::npos;) {
    const std::size_t end = text.find('}', begin);
    if (end == std::string::npos) break;
    if (label_at(text, begin).empty()) {
      begin = end;
      continue;
    }
    const Json* const value = referred_by(text.substr(begin + 2, end - begin - 2), answers);
    if (value == nullptr) return false;
    if (begin == 0 && end + 1 == text.size()) {
      json = *value;
      break;
    }
    const std::string part = bare_text(*value);
    text.replace(begin, end + 1 - begin, part);
    begin += part.size();
  }
  return true;
}

}  // namespace

Value CallOp::value() const {
  Value::List parts{name, json_text(arguments), label};
  if (!status.empty()) parts.insert(parts.end(), {status, json_text(answer)});
  return parts;
}

std::optional<CallOp> CallOp::of(const Op& op) {
  const Value::List parts = op.value.items();
  if (op.is_nemesis() || parts.empty() || !std::ranges::all_of(parts, &Value::is_text))
    return std::nullopt;
  CallOp call{parts[0].text()};
  if (parts.size() > 1) call.arguments = json_or_text(parts[1].text());
  if (parts.size() > 2) call.label = parts[2].text();
  if (parts.size() > 3) call.status = parts[3].text();
  if (parts.size() > 4) call.answer = json_or_text(parts[4].text());
  return call;
}

std::string reference_to(const std::string& label, const std::string& pointer) {
  return "${" + label + pointer + "}";
}

std::optional<Json> resolved(Json arguments, const LabelledAnswers& answers) {
  if (!resolve_in(arguments, answers)) return std::nullopt;
  return std::optional<Json>(std::in_place, std::move(arguments));
}

}  // namespace faultline::api
